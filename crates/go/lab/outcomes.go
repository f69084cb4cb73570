package lab

// This file finds the field in which a reply says yes. It repeats requests from the trial to new servers,
// in orders in which Figure 2 decides each reply, and looks for the value that only an acceptance has.

import (
	"encoding/json"
	"raftworks"
	"reflect"
	"slices"
)

func (t *trial) inferOutcome(r *rpc) {
	name, problem := "success", "never accepted a request, although commands were committed"
	if r.kind == requestVote {
		name, problem = "voteGranted", "never granted a vote, although a leader was elected"
	}

	// Without progress, the field may be right and the solution wrong.
	replies := t.replies(r)
	if r.acceptingTerms(r.fields[name], replies) == 0 && t.hasAppliedAny() {
		r.reject(name, problem)
	}
	if !t.isSought(r, name) {
		return
	}

	accepted, refused := t.probe(r)
	if accepted == nil || slices.Contains(refused, nil) {
		return
	}

	var matches []messageField
	for _, f := range r.results {
		f.accepted = literal(f.in(accepted.reply))
		// Unlike a code, an index or a term changes with the leader.
		isSteady := f.isCode || r.acceptingTerms(f, replies) > 1
		if isSteady && r.isUnusedResult(f) && r.acceptingTerms(f, refused) == 0 {
			matches = append(matches, f)
		}
	}

	// The first adoption that succeeds counts, so a boolean beats another code, and a code beats a number.
	t.adopt(r, name, filter(matches, func(f messageField) bool { return f.kind == reflect.Bool }))
	t.adopt(r, name, filter(matches, func(f messageField) bool { return f.isCode }))
	t.adopt(r, name, matches)
}

// acceptingTerms returns the number of terms in which f says that a request was accepted.
func (r *rpc) acceptingTerms(f messageField, replies []*call) int {
	terms := map[uint64]bool{}
	for _, c := range replies {
		if f.accepts(c.reply) {
			terms[r.argument(c, "term")] = true
		}
	}
	return len(terms)
}

// probe returns a reply that must be an acceptance, and some that must be refusals. Any may be nil.
func (t *trial) probe(r *rpc) (accepted *call, refused []*call) {
	requests := t.requests(r)
	if r.kind == appendEntries {
		requests = filter(requests, func(c *call) bool { return r.argument(c, "entries") > 0 })
	}
	// A candidate from a larger cluster is unknown in that of the probe.
	requests = filter(requests, func(c *call) bool { return c.sender.id <= trialServers })
	if len(requests) == 0 {
		return nil, nil
	}

	// A new server must accept the first request, but refuse it once it has seen a later term.
	first, last := requests[0], requests[len(requests)-1]
	if r.argument(first, "term") >= r.argument(last, "term") {
		return nil, nil
	}
	accepted = t.lastReply(first)
	stale := t.lastReply(last, first)

	// A field could mark only stale requests, so a current one must be refused too: entries that leave
	// a gap, or a second candidate. With pre-votes, the trial has no second candidate.
	rival := slices.IndexFunc(requests, func(c *call) bool {
		return c.sender.id != first.sender.id && r.argument(c, "term") == r.argument(first, "term")
	})
	switch {
	case len(filter(r.results, r.isUnusedResult)) == 1:
		return accepted, []*call{stale}
	case r.kind == appendEntries:
		return accepted, []*call{stale, t.lastReply(last)}
	case rival >= 0:
		return accepted, []*call{stale, t.lastReply(first, requests[rival])}
	}
	return nil, nil
}

// lastReply sends one or two requests to a new server, and returns its reply to the last, or nil.
func (t *trial) lastReply(requests ...*call) (reply *call) {
	// The new server needs an ID that none of the senders has.
	m := &member{id: 1}
	for slices.ContainsFunc(requests, func(c *call) bool { return c.sender.id == m.id }) {
		m.id++
	}

	known := len(t.lab.calls)
	alone := startAlone(t.lab, m, 0)
	for number, request := range requests {
		// Requests from different trials may have the same number, and would count as duplicates.
		reply = alone.repeat(m, request, number)
	}

	m.node.Drop()
	t.lab.calls = t.lab.calls[:known]
	return reply
}

// repeat sends a request to m under a new number, and returns the reply, or nil.
func (t *trial) repeat(m *member, request *call, number int) (reply *call) {
	envelope, err := json.Marshal(raftworks.Object{"call": number, "method": request.method, "body": request.body})
	check(err)
	before := len(t.lab.calls)
	t.step(m, raftworks.Input{Type: "message", From: request.sender.id, Message: envelope})

	t.runUntil(t.lab.timeouts.ElectionMaxUs, func() bool {
		recent := t.lab.calls[before:]
		if i := slices.IndexFunc(recent, func(c *call) bool { return c.isReply }); i >= 0 {
			reply = recent[i]
			reply.sender = m
		}
		return reply != nil
	})
	return reply
}
