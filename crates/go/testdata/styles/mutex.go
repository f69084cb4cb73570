package raft

import (
	"sync"
	"time"
)

// synchronization uses a mutex and a condition variable.
type synchronization struct {
	mutex     sync.Mutex
	committed *sync.Cond
}

func (r *Replica) startSynchronization() { r.committed = sync.NewCond(&r.mutex) }
func (r *Replica) wakeApplier()          { r.committed.Signal() }

func (r *Replica) exclusively(f func()) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	f()
}

func (r *Replica) awaitCommitted() {
	r.exclusively(func() {
		for !r.hasCommitted() {
			r.committed.Wait()
		}
	})
}

func (r *Replica) runTimers() {
	for {
		// A new leader's first heartbeat is due before the deadline that it had as a candidate.
		if wait := time.Until(r.tick()); wait < heartbeatInterval {
			time.Sleep(wait)
		} else {
			time.Sleep(heartbeatInterval)
		}
	}
}
