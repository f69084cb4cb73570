package lab

// This file compares the RPCs with what their senders did in the trial. That verifies the fields that
// have familiar names, and finds the others. For example, a request's term is the one field that always
// equals the term from its sender's GetState.

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
)

// call is a request or a reply that a server has sent in a trial.
type call struct {
	method      string
	args, reply any
	isReply     bool
	// body is the encoding of args.
	body []byte
	// firstCommand is the command in the request's first entry, or 0.
	firstCommand uint64

	// sender is nil until the message leaves its server.
	sender *member
	to     uint64
	// state is that of the sender. It has LastIndex once the log is found.
	state state
}

// expectation returns the value that a parameter must have in a request, if that is known.
type expectation func(*call) (value uint64, isKnown bool)

// sent returns the requests or the replies of an RPC, without pre-votes.
func (t *trial) sent(r *rpc, isReply bool) []*call {
	return filter(t.lab.calls, func(c *call) bool {
		return c.sender != nil && c.method == r.method && c.isReply == isReply && !r.isPreVote(c.args)
	})
}

func filter[T any](all []T, keeps func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(item T) bool { return !keeps(item) })
}

// firstOfEachTerm leaves out later requests, which may repeat one from before the sender's state changed.
func firstOfEachTerm(requests []*call) []*call {
	latest := map[*member]uint64{}
	return filter(requests, func(c *call) bool {
		isFirst := c.state.Term > latest[c.sender]
		latest[c.sender] = c.state.Term
		return isFirst
	})
}

// inferRPCs settles the kind and the fields of each RPC. view is nil without a log.
func (t *trial) inferRPCs(view logView) {
	for i := 0; view != nil && i < len(t.samples); i++ {
		for _, c := range t.samples[i].sent {
			_, c.state.LastIndex = view(&t.samples[i])
		}
	}
	t.findElectionRPCs()

	for _, kind := range rpcKinds {
		for _, method := range slices.Sorted(maps.Keys(t.lab.rpcs)) {
			if r := t.lab.rpcs[method]; r.kind == kind && !r.isOnlyPreVote {
				t.inferFields(r, view != nil)
			}
		}
	}
}

// findElectionRPCs recognizes RequestVote as the last request before a server first leads, and a
// pre-vote as a request for votes that leaves its sender's term unchanged.
func (t *trial) findElectionRPCs() {
	first, winning := t.firstCampaign()
	if winning == nil {
		return
	}
	r := t.lab.rpcs[winning.method]
	hasVotes := slices.ContainsFunc(slices.Collect(maps.Values(t.lab.rpcs)), func(other *rpc) bool {
		return other.kind == requestVote && !other.isOnlyPreVote
	})
	switch {
	case hasVotes || t.lab.chosen(requestVote.name) != "":
	case r.kind == nil && len(t.lab.rpcs) > 1:
		t.lab.matchFields(r, requestVote)
	case r.kind != requestVote:
		// One method carries every kind of message.
		r.kind = nil
	}

	early := t.lab.rpcs[first.method]
	hasKeptTerm := first.state.Term == 0 && winning.state.Term > 0
	if r.kind != requestVote || !hasKeptTerm || early.isPreVote(first.args) {
		return
	}
	if early != r {
		if early.kind == nil || early.kind == requestVote {
			t.lab.matchFields(early, requestVote)
			early.isOnlyPreVote = true
		}
		return
	}
	for _, f := range r.arguments {
		if f.accepted = literal(f.in(first.args)); f.isCode && f.accepted != literal(f.in(winning.args)) && r.isUnused(f, false) {
			r.preVote = &f
			return
		}
	}
	// Taking a pre-vote for a vote would cause false alarms.
	r.kind = nil
}

// firstCampaign returns the first request of the trial, and the last one that its first leader sent before
// it won.
func (t *trial) firstCampaign() (first, winning *call) {
	latest := map[uint64]*call{}
	for _, s := range t.samples {
		if s.isLeader {
			return first, latest[s.id]
		}
		for _, c := range filter(s.sent, func(c *call) bool { return !c.isReply }) {
			if latest[s.id] = c; first == nil {
				first = c
			}
		}
	}
	return nil, nil
}

func (t *trial) inferFields(r *rpc, hasLog bool) {
	requests := filter(t.sent(r, false), func(c *call) bool { return c.state.isCurrent })
	t.inferTerms(r, requests)
	if r.problems["term"] != "" {
		return
	}
	t.inferOutcome(r)
	if !hasLog {
		return
	}

	// A request from an earlier term describes an earlier log.
	requests = filter(requests, func(c *call) bool { return r.argument(c, "term") == c.state.Term })
	switch {
	case r.kind == requestVote:
		t.inferLastEntry(r, firstOfEachTerm(requests))
	case r.kind == appendEntries && r.problems["entries"] == "":
		t.inferPreviousEntry(r, requests)
	}
}

func (t *trial) inferTerms(r *rpc, requests []*call) {
	r.reject("term", r.termDisagreement(requests))
	t.findArgument(r, "term", firstOfEachTerm(requests), func(c *call) (uint64, bool) { return c.state.Term, true }, 0)

	// Snapshots and replies show too few terms, but a solution tends to use one name for all.
	if f, ok := r.fields["term"]; ok && r.kind != installSnapshot {
		t.termName = f.name
	}
	isTerm := func(f messageField) bool { return f.name == t.termName }
	if same := filter(r.arguments, isTerm); len(same) == 1 && t.lab.chosen(r.kind.name+".term") == "" {
		r.fields["term"] = same[0]
		delete(r.problems, "term")
	}
	t.adopt(r, "replyTerm", filter(r.results, isTerm))
	r.reject("term", r.termDisagreement(requests))
}

func (t *trial) inferLastEntry(r *rpc, requests []*call) {
	for _, c := range requests {
		if index := r.argument(c, "lastLogIndex"); index != c.state.LastIndex {
			r.reject("lastLogIndex", fmt.Sprintf("was %d when the candidate's log ended at index %d", index, c.state.LastIndex))
		}
	}
	t.findArgument(r, "lastLogTerm", requests, func(c *call) (uint64, bool) { return t.termAt(c.state.LastIndex) }, 0)

	// The trial's candidates have committed their whole logs, so only its name gives such a field away.
	r.arguments = filter(r.arguments, func(f messageField) bool { return !hasWord(normalize(f.name), "commit", "appl") })
	t.findArgument(r, "lastLogIndex", requests, func(c *call) (uint64, bool) { return c.state.LastIndex, true }, indexOffsets...)
}

// indexOffsets allows for a solution that counts from 0, or that sends the next index.
var indexOffsets = []int64{0, 1, -1}

func (t *trial) inferPreviousEntry(r *rpc, requests []*call) {
	r.reject("prevLogIndex", r.previousIndexDisagreement(requests))
	isFamiliar := r.problems["prevLogIndex"] == ""
	t.findArgument(r, "prevLogIndex", requests, func(c *call) (uint64, bool) {
		first, isClaimed := t.claims[c.firstCommand]
		return first.index - 1, isClaimed
	}, indexOffsets...)
	if r.problems["prevLogIndex"] != "" {
		return
	}

	// Under familiar names, a term that does not fit the index is a bug for the search to report.
	previousTerm := func(c *call) (uint64, bool) { return t.termAt(r.argument(c, "prevLogIndex")) }
	if !isFamiliar && !r.fields["prevLogTerm"].agrees(requests, previousTerm) {
		r.reject("prevLogTerm", "was not always the term of the previous entry")
	}
	t.findArgument(r, "prevLogTerm", requests, previousTerm, 0)
}

// termAt returns the term that Start gave for an index, unless it gave none or several.
func (e *evidence) termAt(index uint64) (term uint64, isKnown bool) {
	count := 0
	for _, claimed := range e.claims {
		if claimed.index == index && claimed.term != 0 {
			term = claimed.term
			count++
		}
	}
	return term, count == 1 || index == 0
}

// findArgument looks for the field of an unread parameter among those that have no other meaning.
func (t *trial) findArgument(r *rpc, name string, requests []*call, expected expectation, offsets ...int64) {
	for _, offset := range offsets {
		var matches []messageField
		for _, f := range r.arguments {
			if f.offset = offset; isInteger(f.kind) && r.isUnused(f, false) && f.agrees(requests, expected) {
				matches = append(matches, f)
			}
		}
		t.adopt(r, name, matches)
	}
}

// agrees returns whether a field always has the expected value. One value alone could be a coincidence.
func (f messageField) agrees(requests []*call, expected expectation) bool {
	seen := map[uint64]bool{}
	for _, c := range requests {
		if value, isKnown := expected(c); isKnown {
			if seen[value] = true; f.number(c.args) != value {
				return false
			}
		}
	}
	return len(seen) > 1
}

// isSought returns whether an RPC has a parameter that is unread, and that the student has not named.
func (t *trial) isSought(r *rpc, name string) bool {
	return r.problems[name] != "" && t.lab.chosen(r.kind.name+"."+name) == ""
}

// adopt reads such a parameter from the only matching field.
func (t *trial) adopt(r *rpc, name string, matches []messageField) {
	if t.isSought(r, name) && len(matches) == 1 {
		r.fields[name] = matches[0]
		delete(r.problems, name)
	}
}

// reject stops reading a parameter, if the RPC has it and disagreement is not empty.
func (r *rpc) reject(name, disagreement string) {
	if f, ok := r.fields[name]; ok && disagreement != "" {
		r.problems[name] = f.name + " " + disagreement
		delete(r.fields, name)
	}
}

func (r *rpc) isUnused(f messageField, isResult bool) bool {
	return !slices.ContainsFunc(r.kind.parameters, func(p parameter) bool {
		return p.isResult == isResult && r.fields[p.name].name == f.name
	})
}

// argument returns a parameter of a request, or 0 if it is not read.
func (r *rpc) argument(c *call, name string) uint64 { return r.fields[name].number(c.args) }

func (r *rpc) termDisagreement(requests []*call) string {
	hasAgreed := len(requests) == 0
	for _, c := range requests {
		term := r.argument(c, "term")
		if term > c.state.Term {
			return fmt.Sprintf("was %d when its sender was in term %d", term, c.state.Term)
		}
		hasAgreed = hasAgreed || term == c.state.Term
	}
	if !hasAgreed {
		return "was never the term of its sender"
	}
	return ""
}

// previousIndexDisagreement notices requests that count their indexes differently from applyCh.
func (r *rpc) previousIndexDisagreement(requests []*call) string {
	var hasSentEntries, hasReachedEnd bool
	for _, c := range requests {
		previous, _ := scalar(r.fields["prevLogIndex"].in(c.args))
		count := int64(r.argument(c, "entries"))
		end, last := previous+count, int64(c.state.LastIndex)
		if end > last {
			return fmt.Sprintf("plus the number of entries was %d when the leader's log ended at index %d", end, last)
		}
		if count > 0 {
			hasSentEntries = true
			hasReachedEnd = hasReachedEnd || end == last
		}
	}
	if hasSentEntries && !hasReachedEnd {
		return "plus the number of entries was never the leader's last index"
	}
	return ""
}

// commandIn returns the number of the client's command in an entry, or in the first of a slice.
func commandIn(value reflect.Value) uint64 {
	switch value = reflect.Indirect(value); {
	case value.Kind() == reflect.Interface && value.Elem().Kind() == reflect.Int:
		return commandNumber(value.Elem().Int())
	case value.Kind() == reflect.Slice && value.Len() > 0:
		return commandIn(value.Index(0))
	case value.Kind() == reflect.Struct:
		if path := commandPath(value.Type()); path != nil {
			return commandIn(value.FieldByIndex(path))
		}
	}
	return 0
}
