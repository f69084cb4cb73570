package raft

import (
	"sync"
	"time"
)

const pollInterval = 20 * time.Millisecond

// synchronization uses a mutex, and loops that sleep.
type synchronization struct{ mutex sync.RWMutex }

func (r *Replica) startSynchronization() {}
func (r *Replica) wakeApplier()          {}

func (r *Replica) exclusively(f func()) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	f()
}

func (r *Replica) awaitCommitted() {
	for {
		r.mutex.RLock()
		isReady := r.hasCommitted()
		r.mutex.RUnlock()
		if isReady {
			return
		}
		time.Sleep(pollInterval)
	}
}

func (r *Replica) runTimers() {
	for {
		r.tick()
		time.Sleep(pollInterval)
	}
}
