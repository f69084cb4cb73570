// This is a Raft with goroutines for testing `raftworks go`. It has its own API, and the tests generate
// the lab's around it. One of the files in ../styles supplies the synchronization.
//
// The tests also generate the constant `flaw`. It selects a bug, or a harmless oddity that once caused a
// false alarm. From the index `hiddenFrom` on, each command follows a no-op that the lab's API hides.

package raft

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"math/rand"
	"net"
	"os"
	"time"
)

const (
	heartbeatInterval = 100 * time.Millisecond
	minTimeout        = 300 * time.Millisecond
	nobody            = -1
)

// Host is everything around a replica.
type Host interface {
	Invoke(peer int, method string, request, response interface{}) bool
	Load() (state, snapshot []byte)
	Store(state, snapshot []byte)
	DeliverCommand(index int, command interface{})
	DeliverSnapshot(index, term int, data []byte)
}

// Entry is an entry of the log.
type Entry struct {
	Term    int
	Command interface{}
}

type indexedEntry struct {
	Term, Index int
	Command     interface{}
}

type role int

const (
	follower role = iota
	candidate
	leader
)

// Replica is one server. Only functions passed to exclusively may access its state.
type Replica struct {
	synchronization
	host       Host
	self, size int

	currentTerm, votedFor int
	// log begins with a placeholder for the entry at base.
	log      []Entry
	base     int
	snapshot []byte
	// tail is a copy of the log in another layout, for the flaw "indexed-log".
	tail []indexedEntry

	role                  role
	commitIndex, applied  int
	deadline              time.Time
	ballots               map[int]bool
	nextIndex, matchIndex []int
}

// Launch starts a replica.
func Launch(host Host, self, size int) *Replica {
	r := &Replica{host: host, self: self, size: size, votedFor: nobody, log: []Entry{{}}}
	r.load()
	r.resetDeadline()
	r.startSynchronization()
	go r.runTimers()
	go r.runApplier()
	return r
}

type durableState struct {
	Term, Vote, Base int
	Log              []Entry
}

func (r *Replica) updateTail() {
	r.tail = nil
	for index := r.base + 1; flaw == "indexed-log" && index <= r.lastIndex(); index++ {
		r.tail = append(r.tail, indexedEntry{r.termAt(index), index, r.log[index-r.base].Command})
	}
}

func (r *Replica) store() {
	r.updateTail()
	state := durableState{r.currentTerm, r.votedFor, r.base, r.log}
	if flaw == "vote-not-stored" {
		state.Vote = nobody
	}
	var buffer bytes.Buffer
	gob.NewEncoder(&buffer).Encode(state)
	r.host.Store(buffer.Bytes(), r.snapshot)
}

func (r *Replica) load() {
	data, snapshot := r.host.Load()
	var state durableState
	if gob.NewDecoder(bytes.NewReader(data)).Decode(&state) == nil {
		r.currentTerm, r.votedFor, r.base, r.log = state.Term, state.Vote, state.Base, state.Log
		r.snapshot, r.commitIndex, r.applied = snapshot, r.base, r.base
		r.updateTail()
	}
}

func (r *Replica) lastIndex() int        { return r.base + len(r.log) - 1 }
func (r *Replica) termAt(index int) int  { return r.log[index-r.base].Term }
func (r *Replica) leads(term int) bool   { return r.role == leader && r.currentTerm == term }
func (r *Replica) isMajority(n int) bool { return 2*n > r.size }

func (r *Replica) resetDeadline() {
	r.deadline = time.Now().Add(minTimeout + time.Duration(rand.Int63n(int64(minTimeout))))
}

// observeTerm steps down if term is newer, and returns whether term is current.
func (r *Replica) observeTerm(term int) bool {
	if term > r.currentTerm {
		if r.role == leader {
			r.resetDeadline()
		}
		r.currentTerm, r.votedFor, r.role = term, nobody, follower
		r.store()
	}
	return term == r.currentTerm
}

// Leadership returns the current term, and whether the replica leads it.
func (r *Replica) Leadership() (term int, leads bool) {
	r.exclusively(func() { term, leads = r.currentTerm, r.role == leader })
	return term, leads
}

// Submit appends a command if the replica leads. Otherwise, index is 0.
func (r *Replica) Submit(command interface{}) (index, term int) {
	var hasLed bool
	if flaw == "race-appends-after-step-down" {
		_, hasLed = r.Leadership()
	}
	r.exclusively(func() {
		if term = r.currentTerm; r.role == leader || hasLed {
			if r.lastIndex() >= hiddenFrom {
				r.log = append(r.log, Entry{Term: term})
			}
			r.log = append(r.log, Entry{term, command})
			r.store()
			index = r.lastIndex()
			r.replicate()
		}
	})
	r.misbehave(index)
	return index, term
}

// misbehave shows the flaws that are not about Raft, once the log is long enough.
func (r *Replica) misbehave(index int) {
	if index < 12 {
		return
	}
	switch flaw {
	case "endless-loop":
		for index > 0 {
			index |= 1
		}
	case "endless-recursion":
		r.misbehave(index)
	case "deadlock":
		r.exclusively(func() { r.Leadership() })
	case "panic":
		fmt.Println(r.log[len(r.log)])
	case "file":
		os.Open("settings")
	case "socket":
		net.Listen("tcp", "127.0.0.1:0")
	}
}

// tick starts an election or sends heartbeats if that is due, and returns when to call it again.
func (r *Replica) tick() (next time.Time) {
	r.exclusively(func() {
		if now := time.Now(); !now.Before(r.deadline) && r.role == leader {
			r.deadline = now.Add(heartbeatInterval)
			r.replicate()
			if flaw == "sleeps-with-lock" {
				time.Sleep(20 * time.Millisecond)
			}
		} else if !now.Before(r.deadline) {
			r.campaign()
		}
		next = r.deadline
	})
	return next
}

// Ballot is the request for a vote.
type Ballot struct{ Term, Candidate, LastLogIndex, LastLogTerm int }

// BallotResult is its response.
type BallotResult struct {
	Term    int
	Granted bool
}

func (r *Replica) campaign() {
	r.currentTerm, r.votedFor, r.role = r.currentTerm+1, r.self, candidate
	r.ballots = map[int]bool{r.self: true}
	r.store()
	r.resetDeadline()
	ballot := Ballot{r.currentTerm, r.self, r.lastIndex(), r.termAt(r.lastIndex())}
	r.forEachPeer(func(peer int) {
		var result BallotResult
		if r.host.Invoke(peer, "OnBallot", &ballot, &result) {
			r.exclusively(func() { r.countBallot(peer, &ballot, &result) })
		}
	})
}

func (r *Replica) forEachPeer(f func(peer int)) {
	for peer := 0; peer < r.size; peer++ {
		if peer != r.self {
			go f(peer)
		}
	}
}

func (r *Replica) countBallot(peer int, ballot *Ballot, result *BallotResult) {
	r.observeTerm(result.Term)
	if r.role != candidate || ballot.Term != r.currentTerm && flaw != "counts-old-votes" {
		return
	}
	if !result.Granted {
		if flaw == "withdraws-own-vote" {
			r.role, r.votedFor = follower, nobody
		}
		return
	}
	if r.ballots[peer] = true; r.isMajority(len(r.ballots)) {
		r.role, r.nextIndex, r.matchIndex = leader, make([]int, r.size), make([]int, r.size)
		for peer := range r.nextIndex {
			r.nextIndex[peer] = r.lastIndex() + 1
		}
		r.deadline = time.Now().Add(heartbeatInterval)
		r.replicate()
	}
}

// OnBallot handles the request for a vote.
func (r *Replica) OnBallot(ballot *Ballot, result *BallotResult) {
	r.exclusively(func() {
		if flaw == "candidate-forgets-vote" && r.role == candidate && ballot.Term == r.currentTerm {
			r.role, r.votedFor = follower, nobody
		}
		isNewTerm, lastTerm := ballot.Term > r.currentTerm, r.termAt(r.lastIndex())
		isUpToDate := ballot.LastLogTerm > lastTerm || ballot.LastLogTerm == lastTerm && ballot.LastLogIndex >= r.lastIndex()
		result.Granted = r.observeTerm(ballot.Term) && isUpToDate && (r.votedFor == nobody || r.votedFor == ballot.Candidate)
		if result.Term = r.currentTerm; !result.Granted {
			return
		}
		r.votedFor = ballot.Candidate
		r.resetDeadline()
		switch {
		case flaw == "replies-before-storing":
			go r.exclusively(r.store)
		case flaw == "stores-vote-only-in-new-term" && !isNewTerm, flaw == "vote-not-stored-before-reply":
		default:
			r.store()
		}
	})
}

// Batch carries entries, or is a heartbeat.
type Batch struct {
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                       []Entry
}

// BatchResult is the response to a Batch or an Image. Next is the index to send after a refusal.
type BatchResult struct {
	Term, Next int
	Success    bool
}

// Image carries a snapshot.
type Image struct {
	Term, LastIncludedIndex, LastIncludedTerm int
	Data                                      []byte
}

func (r *Replica) replicate() {
	term := r.currentTerm
	r.forEachPeer(func(peer int) { r.replicateTo(peer, term) })
}

func (r *Replica) replicateTo(peer, term int) {
	var request interface{}
	var method string
	var last int
	r.exclusively(func() {
		// Another term may have begun since the caller released the lock.
		if flaw == "race-sends-in-later-term" {
			term = r.currentTerm
		} else if !r.leads(term) {
			return
		}
		if previous := r.nextIndex[peer] - 1; previous < r.base {
			request, method, last = &Image{term, r.base, r.log[0].Term, r.snapshot}, "OnImage", r.base
		} else if previous <= r.lastIndex() {
			entries := append([]Entry(nil), r.log[previous+1-r.base:]...)
			request, method, last = &Batch{term, previous, r.termAt(previous), r.commitIndex, entries}, "OnBatch", r.lastIndex()
		}
	})
	var result BatchResult
	if request == nil || !r.host.Invoke(peer, method, request, &result) {
		return
	}
	r.exclusively(func() {
		if r.observeTerm(result.Term); !r.leads(term) {
			return
		}
		if !result.Success {
			r.nextIndex[peer] = larger(r.matchIndex[peer]+1, smaller(result.Next, r.nextIndex[peer]))
			return
		}
		r.matchIndex[peer] = larger(r.matchIndex[peer], last)
		r.nextIndex[peer] = r.matchIndex[peer] + 1
		r.commitUpTo(last)
	})
}

func (r *Replica) commitUpTo(index int) {
	holders := 1
	for _, match := range r.matchIndex {
		if match >= index {
			holders++
		}
	}
	isHeld := r.isMajority(holders) || flaw == "commits-with-half" && 2*holders == r.size
	if isHeld && index > r.commitIndex && r.termAt(index) == r.currentTerm {
		r.commitIndex = index
		r.wakeApplier()
	}
}

// acceptLeader returns whether a leader's request is current.
func (r *Replica) acceptLeader(term int, result *BatchResult) bool {
	isCurrent := r.observeTerm(term)
	if result.Term = r.currentTerm; isCurrent {
		r.role = follower
		r.resetDeadline()
	}
	return isCurrent
}

// OnBatch handles entries from the leader.
func (r *Replica) OnBatch(batch *Batch, result *BatchResult) {
	r.exclusively(func() {
		previous := batch.PrevLogIndex
		if !r.acceptLeader(batch.Term, result) {
			return
		}
		if previous > r.lastIndex() || previous >= r.base && r.termAt(previous) != batch.PrevLogTerm {
			result.Next = r.commitIndex + 1
			return
		}
		for i, entry := range batch.Entries {
			if index := previous + 1 + i; index > r.lastIndex() || index > r.base && r.termAt(index) != entry.Term {
				r.log = append(r.log[:index-r.base], batch.Entries[i:]...)
				r.store()
				break
			}
		}
		result.Success = true
		r.commitIndex = larger(r.commitIndex, smaller(batch.LeaderCommit, previous+len(batch.Entries)))
		r.wakeApplier()
	})
}

// OnImage handles a snapshot from the leader.
func (r *Replica) OnImage(image *Image, result *BatchResult) {
	r.exclusively(func() {
		index := image.LastIncludedIndex
		if result.Success = r.acceptLeader(image.Term, result); !result.Success {
			return
		}
		isRepeated := index == r.base && flaw == "repeated-snapshot-erases-log"
		if index <= r.commitIndex && !isRepeated || flaw == "ignores-snapshots" {
			return
		}
		var kept []Entry
		if index < r.lastIndex() && !isRepeated && (r.termAt(index) == image.LastIncludedTerm || flaw == "keeps-conflicting-suffix") {
			kept = r.log[index+1-r.base:]
		}
		r.log = append([]Entry{{Term: image.LastIncludedTerm}}, kept...)
		r.base, r.snapshot, r.commitIndex = index, image.Data, index
		r.store()
		r.wakeApplier()
	})
}

// Compact replaces the entries up to index by a snapshot.
func (r *Replica) Compact(index int, data []byte) {
	r.exclusively(func() {
		if index <= r.base {
			return
		}
		placeholder := Entry{Term: r.termAt(index)}
		if flaw == "placeholder-keeps-old-term" && r.base > 0 {
			placeholder = r.log[0]
		}
		r.log, r.base, r.snapshot = append([]Entry{placeholder}, r.log[index+1-r.base:]...), index, data
		if flaw == "compacts-before-storing" {
			go r.exclusively(r.store)
		} else {
			r.store()
		}
	})
}

func (r *Replica) runApplier() {
	for {
		r.awaitCommitted()
		var deliver func()
		r.exclusively(func() {
			if index, term, data := r.base, r.log[0].Term, r.snapshot; r.applied < index {
				r.applied, deliver = index, func() { r.host.DeliverSnapshot(index, term, data) }
			} else {
				r.applied++
				index, command := r.applied, r.log[r.applied-r.base].Command
				deliver = func() { r.host.DeliverCommand(index, command) }
			}
		})
		if flaw == "race-delivers-out-of-order" {
			go deliver()
		} else {
			deliver()
		}
	}
}

func (r *Replica) hasCommitted() bool { return r.applied < r.commitIndex }

func smaller(a, b int) int {
	if a < b {
		return a
	}
	return b
}

func larger(a, b int) int { return a + b - smaller(a, b) }
