// This is a correct cluster of one server, with the API of the library in docs/go.md. It stores each
// entry while it holds its lock, and applies it as soon as Store has returned.

package raft

import (
	"encoding/json"
	"sync"
)

type Host interface {
	Load() (state, snapshot []byte)
	Store(state, snapshot []byte)
	DeliverCommand(index int, command any)
}

type Replica struct {
	lock sync.Mutex
	host Host
	Term int
	Log  []any
}

func Launch(host Host, self, size int) *Replica {
	r := &Replica{host: host}
	state, _ := host.Load()
	json.Unmarshal(state, r)
	r.Term++
	r.store()
	for i, command := range r.Log {
		host.DeliverCommand(i+1, command)
	}
	return r
}

func (r *Replica) store() {
	state, _ := json.Marshal(r)
	r.host.Store(state, nil)
}

func (r *Replica) Leadership() (term int, leads bool) {
	r.lock.Lock()
	defer r.lock.Unlock()
	return r.Term, true
}

func (r *Replica) Submit(command any) (index, term int) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.Log = append(r.Log, command)
	r.store()
	r.host.DeliverCommand(len(r.Log), command)
	return len(r.Log), r.Term
}
