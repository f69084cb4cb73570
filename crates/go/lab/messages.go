package lab

// This file translates RPCs into the terms of Figure 2, by the names of their fields.

import (
	"raftworks"
	"reflect"
	"slices"
	"strings"
)

// normalize returns a name in lower case and without underscores.
func normalize(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }

// named returns the field of a struct that has one of these normalized names.
func named(value reflect.Value, names ...string) reflect.Value {
	if value = reflect.Indirect(value); value.Kind() != reflect.Struct {
		return reflect.Value{}
	}
	return value.FieldByNameFunc(func(name string) bool { return slices.Contains(names, normalize(name)) })
}

// rpc is a request, and its reply if there is one yet.
type rpc struct {
	args, reply reflect.Value
	// isIncomplete is set once a field was missing.
	isIncomplete bool
}

func (r *rpc) number(value reflect.Value, names ...string) int64 {
	number, ok := scalar(named(value, names...))
	r.isIncomplete = r.isIncomplete || !ok
	return max(number, 0)
}

func (r *rpc) term() int64 {
	return r.number(r.args, "term", "currentterm", "leaderterm", "candidateterm")
}

// outcome returns whether the reply accepts the request, and the term in which it does so. Many handlers
// fill in the reply's term before they adopt the request's, which is harmless.
func (r *rpc) outcome(names ...string) (bool, int64) {
	if r.number(r.reply, names...) == 1 {
		return true, r.term()
	}
	return false, r.number(r.reply, "term", "currentterm")
}

// describe returns the description of a request, or of its reply if that is not nil.
func describe(method string, args, reply any) raftworks.Object {
	r := &rpc{args: reflect.ValueOf(args), reply: reflect.ValueOf(reply)}
	var info raftworks.Object
	switch entries := named(r.args, "entries", "logentries", "logs", "log"); {
	case entries.Kind() == reflect.Slice:
		info = r.appendEntries(int64(entries.Len()))
	case named(r.args, "lastlogterm").IsValid():
		isPreVote, _ := scalar(named(r.args, "prevote", "isprevote", "pre"))
		info = r.requestVote(isPreVote == 1 || strings.Contains(normalize(method), "pre"))
	case reply == nil:
		index, term := r.number(r.args, "lastincludedindex", "lastincludeindex"), r.number(r.args, "lastincludedterm", "lastincludeterm")
		info = raftworks.Object{"type": "InstallSnapshot", "term": r.term(), "last_included_index": index, "last_included_term": term}
	default:
		r.number(r.args, "lastincludedindex", "lastincludeindex")
		info = raftworks.Object{"type": "InstallSnapshotReply", "term": r.number(r.reply, "term", "currentterm")}
	}
	if r.isIncomplete {
		return raftworks.Object{"type": "Other"}
	}
	return info
}

func (r *rpc) appendEntries(count int64) raftworks.Object {
	previous := r.number(r.args, "prevlogindex", "prelogindex", "previndex", "prevlogidx")
	if !r.reply.IsValid() {
		return raftworks.Object{
			"type": "AppendEntries", "term": r.term(), "entries": count, "prev_log_index": previous,
			"prev_log_term": r.number(r.args, "prevlogterm", "prelogterm", "prevterm"),
			"leader_commit": r.number(r.args, "leadercommit", "leadercommitindex", "leadercommitidx", "commitindex", "committedindex"),
		}
	}
	success, term := r.outcome("success", "ok")
	info := raftworks.Object{"type": "AppendEntriesReply", "term": term, "success": success}
	// Some solutions accept every heartbeat, and then ignore the reply.
	if success && count > 0 {
		info["match_index"] = previous + count
	}
	return info
}

func (r *rpc) requestVote(isPreVote bool) raftworks.Object {
	if !r.reply.IsValid() {
		if isPreVote {
			return raftworks.Object{"type": "RequestPreVote"}
		}
		index, term := r.number(r.args, "lastlogindex", "lastlogidx"), r.number(r.args, "lastlogterm")
		return raftworks.Object{"type": "RequestVote", "term": r.term(), "last_log_index": index, "last_log_term": term}
	}
	granted, term := r.outcome("votegranted", "granted", "voted", "vote")
	if isPreVote {
		return raftworks.Object{"type": "RequestPreVoteReply", "granted": granted}
	}
	return raftworks.Object{"type": "RequestVoteReply", "term": term, "granted": granted}
}
