package raft

import "time"

// synchronization uses one goroutine that owns the state, and channels to reach it.
type synchronization struct {
	tasks     chan func()
	committed chan struct{}
	// changed tells the timers that the deadline may have moved.
	changed chan struct{}
}

func (r *Replica) startSynchronization() {
	r.tasks, r.committed, r.changed = make(chan func()), make(chan struct{}, 1), make(chan struct{}, 1)
	go func() {
		for task := range r.tasks {
			before := r.deadline
			if task(); r.deadline.Before(before) {
				notify(r.changed)
			}
		}
	}()
}

func notify(channel chan struct{}) {
	select {
	case channel <- struct{}{}:
	default:
	}
}

func (r *Replica) wakeApplier() { notify(r.committed) }

func (r *Replica) exclusively(f func()) {
	done := make(chan struct{})
	r.tasks <- func() {
		f()
		close(done)
	}
	<-done
}

func (r *Replica) awaitCommitted() {
	for {
		var isReady bool
		if r.exclusively(func() { isReady = r.hasCommitted() }); isReady {
			return
		}
		<-r.committed
	}
}

func (r *Replica) runTimers() {
	for {
		select {
		case <-time.After(time.Until(r.tick())):
		case <-r.changed:
		}
	}
}
