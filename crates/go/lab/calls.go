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

// The amounts by which a field may differ from its expected value.
var (
	noOffset = []int64{0}
	// indexOffsets allows for a solution that counts from 0, or that sends the next index.
	indexOffsets = []int64{0, 1, -1}
)

// sent returns the messages of an RPC that have left their servers, without pre-votes.
func (t *trial) sent(r *rpc) []*call {
	return filter(t.lab.calls, func(c *call) bool {
		return c.sender != nil && c.method == r.method && !r.isPreVote(c.args)
	})
}

func (t *trial) requests(r *rpc) []*call {
	return filter(t.sent(r), func(c *call) bool { return !c.isReply })
}

func (t *trial) replies(r *rpc) []*call {
	return filter(t.sent(r), func(c *call) bool { return c.isReply })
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
	hasLog := view != nil
	if hasLog {
		for i := range t.samples {
			for _, c := range t.samples[i].sent {
				_, c.state.LastIndex = view(&t.samples[i])
			}
		}
	}

	t.findElectionRPCs()

	for _, kind := range rpcKinds {
		for _, method := range slices.Sorted(maps.Keys(t.lab.rpcs)) {
			if r := t.lab.rpcs[method]; r.kind == kind && !r.isOnlyPreVote {
				t.inferFields(r, hasLog)
			}
		}
	}
}

// findElectionRPCs recognizes the RPCs for votes and pre-votes by their part in the first election.
func (t *trial) findElectionRPCs() {
	first, winning := t.firstCampaign()
	if winning == nil {
		return
	}
	t.findRequestVote(winning)
	t.findPreVote(first, winning)
}

// findRequestVote tries to identify RequestVote from the last request that the first leader sent
// before it won, unless that RPC is known already.
func (t *trial) findRequestVote(winning *call) {
	if t.lab.chosen(requestVote.name) != "" {
		return
	}
	for _, r := range t.lab.rpcs {
		if r.kind == requestVote && !r.isOnlyPreVote {
			return
		}
	}

	switch r := t.lab.rpcs[winning.method]; {
	case r.kind == nil && len(t.lab.rpcs) > 1:
		t.lab.matchFields(r, requestVote)
	case r.kind != requestVote:
		// One method carries every kind of message.
		r.kind = nil
	}
}

// findPreVote tries to tell pre-votes from votes, if the first request of the trial left its
// sender's term unchanged.
func (t *trial) findPreVote(first, winning *call) {
	early := t.lab.rpcs[first.method]
	vote := t.lab.rpcs[winning.method]
	hasKeptTerm := first.state.Term == 0 && winning.state.Term > 0
	if vote.kind != requestVote || !hasKeptTerm || early.isPreVote(first.args) {
		return
	}

	if early != vote {
		if early.kind == nil || early.kind == requestVote {
			t.lab.matchFields(early, requestVote)
			early.isOnlyPreVote = true
		}
		return
	}

	// Votes and pre-votes share a method, so an argument must tell them apart.
	for _, f := range vote.arguments {
		f.accepted = literal(f.in(first.args))
		if f.isCode && f.accepted != literal(f.in(winning.args)) && vote.isUnusedArgument(f) {
			vote.preVote = &f
			return
		}
	}

	// Taking a pre-vote for a vote would cause false alarms.
	vote.kind = nil
}

// firstCampaign returns the first request of the trial, and the last one that its first leader sent before
// it won.
func (t *trial) firstCampaign() (first, winning *call) {
	latest := map[uint64]*call{}
	for _, s := range t.samples {
		if s.isLeader {
			return first, latest[s.id]
		}
		for _, c := range s.sent {
			if c.isReply {
				continue
			}
			latest[s.id] = c
			if first == nil {
				first = c
			}
		}
	}
	return nil, nil
}

func (t *trial) inferFields(r *rpc, hasLog bool) {
	requests := filter(t.requests(r), func(c *call) bool { return c.state.isCurrent })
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
	senderTerm := func(c *call) (uint64, bool) { return c.state.Term, true }
	t.findArgument(r, "term", firstOfEachTerm(requests), senderTerm, noOffset)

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

	// A field that was found by its name alone has not been verified yet.
	r.reject("term", r.termDisagreement(requests))
}

func (t *trial) inferLastEntry(r *rpc, requests []*call) {
	for _, c := range requests {
		if index := r.argument(c, "lastLogIndex"); index != c.state.LastIndex {
			r.reject("lastLogIndex", fmt.Sprintf("was %d when the candidate's log ended at index %d", index, c.state.LastIndex))
		}
	}

	lastTerm := func(c *call) (uint64, bool) { return t.termAt(c.state.LastIndex) }
	t.findArgument(r, "lastLogTerm", requests, lastTerm, noOffset)

	// The trial's candidates have committed their whole logs, so only its name tells a commit index
	// from the last index.
	r.arguments = filter(r.arguments, func(f messageField) bool {
		return !hasWord(normalize(f.name), "commit", "appl")
	})
	lastIndex := func(c *call) (uint64, bool) { return c.state.LastIndex, true }
	t.findArgument(r, "lastLogIndex", requests, lastIndex, indexOffsets)
}

func (t *trial) inferPreviousEntry(r *rpc, requests []*call) {
	r.reject("prevLogIndex", r.previousIndexDisagreement(requests))
	isFamiliar := r.problems["prevLogIndex"] == ""

	previousIndex := func(c *call) (uint64, bool) {
		first, isClaimed := t.claims[c.firstCommand]
		return first.index - 1, isClaimed
	}
	t.findArgument(r, "prevLogIndex", requests, previousIndex, indexOffsets)

	// The search by values has seen only the requests that begin with a command.
	r.reject("prevLogIndex", r.previousIndexDisagreement(requests))
	if r.problems["prevLogIndex"] != "" {
		return
	}

	// Under familiar names, a term that does not fit the index is a bug for the search to report.
	previousTerm := func(c *call) (uint64, bool) { return t.termAt(r.argument(c, "prevLogIndex")) }
	if !isFamiliar && !r.fields["prevLogTerm"].agrees(requests, previousTerm) {
		r.reject("prevLogTerm", "was not always the term of the previous entry")
	}
	t.findArgument(r, "prevLogTerm", requests, previousTerm, noOffset)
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
func (t *trial) findArgument(r *rpc, name string, requests []*call, expected expectation, offsets []int64) {
	for _, offset := range offsets {
		var matches []messageField
		for _, f := range r.arguments {
			f.offset = offset
			if isInteger(f.kind) && r.isUnusedArgument(f) && f.agrees(requests, expected) {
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
		// A field that has the next index is never 0. This one's entries may start one too early instead.
		if number, _ := scalar(f.in(c.args)); f.offset < 0 && number+f.offset < 0 {
			return false
		}

		value, isKnown := expected(c)
		if !isKnown {
			continue
		}
		if f.number(c.args) != value {
			return false
		}
		seen[value] = true
	}
	return len(seen) > 1
}

// isSought returns whether an RPC has a parameter that is unread, and that the student has not named.
func (t *trial) isSought(r *rpc, name string) bool {
	return r.problems[name] != "" && t.lab.chosen(r.kind.name+"."+name) == ""
}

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
		r.rejected[name] = true
		delete(r.fields, name)
	}
}

func (r *rpc) isUnusedArgument(f messageField) bool {
	return !slices.ContainsFunc(r.kind.parameters, func(p parameter) bool {
		return !p.isResult && r.fields[p.name].name == f.name
	})
}

func (r *rpc) isUnusedResult(f messageField) bool {
	return !slices.ContainsFunc(r.kind.parameters, func(p parameter) bool {
		return p.isResult && r.fields[p.name].name == f.name
	})
}

// argument returns a parameter of a request, or 0 if it is not read.
func (r *rpc) argument(c *call, name string) uint64 { return r.fields[name].number(c.args) }

// termDisagreement says how the term in the requests contradicts their senders, or returns "".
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

// previousIndexDisagreement notices requests whose entries do not follow prevLogIndex, as applyCh counts it.
func (r *rpc) previousIndexDisagreement(requests []*call) string {
	var hasSentEntries, hasReachedEnd bool
	for _, c := range requests {
		f := r.fields["prevLogIndex"]
		previous, _ := scalar(f.in(c.args))
		count := int64(r.argument(c, "entries"))
		end := previous + f.offset + count
		last := int64(c.state.LastIndex)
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
