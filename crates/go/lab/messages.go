package lab

// This file translates requests and replies into the terms of Figure 2.

import (
	"fmt"
	"raftworks"
	"reflect"
	"strings"
)

// message is a request, or a reply together with its request.
type message struct {
	IsReply, IsPreVote bool
	// Values has the parameters that can be read. An outcome is 0 or 1, and entries are counted.
	Values map[string]uint64
}

// describeMessage returns the protocol's description of a request, or of its reply.
func (l *lab) describeMessage(c call) raftworks.Object {
	if !l.isInTrial && !l.layout.describesMessages() {
		return nil
	}
	r := l.rpcOf(&c)

	// The trial describes a message by its position in calls, so that it can tell which ones were sent.
	if l.isInTrial {
		l.calls = append(l.calls, &call{
			method:       c.method,
			args:         shallowCopy(c.args),
			reply:        c.reply,
			isReply:      c.isReply,
			body:         encode(c.args),
			firstCommand: commandIn(r.fields["entries"].in(c.args)),
		})
		return raftworks.Object{"call": len(l.calls) - 1}
	}
	if r.kind == nil {
		return undescribed
	}

	m := r.read(&c)
	// Without the log, no check reads these, but the candidate's own vote still counts.
	if r.kind == requestVote && l.layout.log == nil && r.problems["voteGranted"] == "" {
		m.Values["lastLogIndex"], m.Values["lastLogTerm"] = m.number("lastLogIndex"), m.number("lastLogTerm")
	}
	return m.describe(r.kind)
}

func (l *lab) rpcOf(c *call) *rpc {
	if r := l.rpcs[c.method]; r != nil {
		return r
	}

	r := l.recognize(c.method, c.args, c.reply)
	// The trial has not verified this method. No check relies on the indexes of a snapshot.
	if !l.isInTrial && r.kind != installSnapshot {
		r.kind = nil
	}
	l.rpcs[c.method] = r
	return r
}

var undescribed = raftworks.Object{"type": "Other"}

// read returns the parameters of a request, or those of a reply and its request.
func (r *rpc) read(c *call) *message {
	m := &message{IsReply: c.isReply, IsPreVote: r.isPreVote(c.args), Values: map[string]uint64{}}
	for _, p := range r.kind.parameters {
		source := c.args
		if p.isResult {
			source = c.reply
		}
		f, isKnown := r.fields[p.name]
		if !isKnown || p.isResult && !c.isReply || !f.in(source).IsValid() {
			continue
		}

		switch {
		case !p.isOutcome():
			m.Values[p.name] = f.number(source)
		case f.accepts(source):
			m.Values[p.name] = 1
		default:
			m.Values[p.name] = 0
		}
	}
	return m
}

// number returns the value of an integer field, but at least 0, or the length of a slice.
func (f messageField) number(source any) uint64 {
	value := f.in(source)
	if value.Kind() == reflect.Slice {
		return uint64(value.Len())
	}
	number, _ := scalar(value)
	return uint64(max(number+f.offset, 0))
}

func (f messageField) accepts(source any) bool { return literal(f.in(source)) == f.accepted }

// in returns the field of a request or a reply, which is invalid if a pointer on the way is nil.
func (f messageField) in(source any) reflect.Value {
	value := reflect.Indirect(reflect.ValueOf(source))
	for name := range strings.SplitSeq(f.name, ".") {
		if value.Kind() != reflect.Struct {
			return reflect.Value{}
		}
		value = reflect.Indirect(value.FieldByName(name))
	}
	return value
}

// literal formats a value without calling the solution's String methods.
func literal(value reflect.Value) string {
	switch value.Kind() {
	case reflect.String:
		return value.String()
	case reflect.Bool:
		return fmt.Sprint(value.Bool())
	}
	number, _ := scalar(value)
	return fmt.Sprint(number)
}

func (m *message) has(names ...string) bool {
	for _, name := range names {
		if _, ok := m.Values[name]; !ok {
			return false
		}
	}
	return true
}

func (m *message) number(name string) uint64 { return m.Values[name] }

// outcome returns whether the reply accepts the request, and the term in which it does so. Many handlers
// fill in the reply's term before they adopt the request's, which is harmless.
func (m *message) outcome(name string) (bool, uint64) {
	if m.Values[name] == 1 {
		return true, m.number("term")
	}
	return false, m.number("replyTerm")
}

func (m *message) describe(kind *rpcKind) raftworks.Object {
	switch {
	case !m.has("term"):
		return undescribed
	case kind == requestVote:
		return m.describeVote()
	case kind == appendEntries:
		return m.describeAppend()
	case m.IsReply:
		return raftworks.Object{"type": "InstallSnapshotReply", "term": m.number("replyTerm")}
	}
	return raftworks.Object{
		"type": "InstallSnapshot", "term": m.number("term"),
		"last_included_index": m.number("lastIncludedIndex"), "last_included_term": m.number("lastIncludedTerm"),
	}
}

func (m *message) describeVote() raftworks.Object {
	granted, term := m.outcome("voteGranted")
	switch {
	case m.IsReply && !m.has("voteGranted"):
		return undescribed
	case m.IsReply && m.IsPreVote:
		return raftworks.Object{"type": "RequestPreVoteReply", "granted": granted}
	case m.IsReply:
		return raftworks.Object{"type": "RequestVoteReply", "term": term, "granted": granted}
	case m.IsPreVote:
		return raftworks.Object{"type": "RequestPreVote"}
	case !m.has("lastLogIndex", "lastLogTerm"):
		return undescribed
	}
	return raftworks.Object{
		"type": "RequestVote", "term": m.number("term"),
		"last_log_index": m.number("lastLogIndex"), "last_log_term": m.number("lastLogTerm"),
	}
}

// describeAppend falls back on the protocol's heartbeats, which make no claim about the log.
func (m *message) describeAppend() raftworks.Object {
	hasEntries := m.has("entries", "prevLogIndex", "prevLogTerm")
	previous := m.number("prevLogIndex")
	count := m.number("entries")
	switch {
	case !m.IsReply && !hasEntries:
		return raftworks.Object{"type": "Heartbeat", "term": m.number("term")}
	case !m.IsReply:
		return raftworks.Object{
			"type": "AppendEntries", "term": m.number("term"), "entries": count, "prev_log_index": previous,
			"prev_log_term": m.number("prevLogTerm"), "leader_commit": m.number("leaderCommit"),
		}
	case !m.has("success"):
		return raftworks.Object{"type": "HeartbeatReply"}
	}

	success, term := m.outcome("success")
	info := raftworks.Object{"type": "AppendEntriesReply", "term": term, "success": success}
	// Some solutions accept every heartbeat, and then ignore the reply.
	if success && hasEntries && count > 0 {
		info["match_index"] = previous + count
	}
	return info
}
