package lab

// This file reads the state of Figure 2 from private fields. infer.go finds out which they are.

import (
	"fmt"
	"hash/fnv"
	"raftworks"
	"raftworks/sim"
	"reflect"
	"strings"
)

// state is what is known about a server at the end of a step.
type state struct {
	raftworks.Status
	// entries is the log after the snapshot.
	entries []raftworks.Entry
	// isCurrent is set if GetState has returned, so that no update is in progress.
	isCurrent bool
}

func (s *state) setRole(term uint64, isLeader bool) {
	s.Term = term
	s.Role = ""
	if isLeader {
		s.Role = "leader"
	}
}

func (s *state) entry(index uint64) (entry raftworks.Entry, isKnown bool) {
	if index <= s.SnapshotIndex || index > s.SnapshotIndex+uint64(len(s.entries)) {
		return entry, false
	}
	return s.entries[index-s.SnapshotIndex-1], true
}

// field is a private field of Raft, or of a struct inside it.
type field struct {
	// name is its path, such as "log.entries".
	name  string
	index []int
}

// baseName returns the last element of the field's path, normalized.
func (f *field) baseName() string { return normalize(f.name[strings.LastIndex(f.name, ".")+1:]) }

// in returns the field of a server, which is invalid if a pointer on the way is nil.
func (f *field) in(s *server) reflect.Value {
	value := reflect.ValueOf(s.raft)
	for _, i := range f.index {
		if value = reflect.Indirect(value); !value.IsValid() {
			break
		}
		value = value.Field(i)
	}
	return value
}

// scalar returns a number for an integer, a boolean, a string, an atomic or a pointer to one of them. A
// nil pointer is -1.
func scalar(value reflect.Value) (int64, bool) {
	switch {
	case !value.IsValid():
		return -1, false
	case value.CanInt():
		return value.Int(), true
	case value.CanUint():
		return int64(value.Uint()), true
	case value.Kind() == reflect.Bool:
		if value.Bool() {
			return 1, true
		}
		return 0, true
	case value.Kind() == reflect.String:
		hash := fnv.New64a()
		hash.Write([]byte(value.String()))
		return int64(hash.Sum64()), true
	case value.Kind() == reflect.Pointer && value.IsNil():
		zero := reflect.Zero(value.Type().Elem())
		return -1, zero.CanInt() || zero.CanUint()
	case value.Kind() == reflect.Pointer, value.Kind() == reflect.Interface:
		return scalar(value.Elem())
	case value.Kind() == reflect.Struct && value.Type().PkgPath() == "sync/atomic":
		return scalar(value.FieldByName("v"))
	}
	return -1, false
}

// isKeptByTerm returns whether a value could have a number for each term, as a map of votes does.
func isKeptByTerm(value reflect.Value) bool {
	return value.Kind() == reflect.Map && isInteger(value.Type().Key().Kind()) && isInteger(value.Type().Elem().Kind())
}

// number returns the value of the field. For a map, that is its value for the current term.
func (f *field) number(s *server) int64 {
	value := f.in(s)
	if isKeptByTerm(value) {
		value = value.MapIndex(reflect.ValueOf(s.state.Term).Convert(value.Type().Key()))
	}
	number, _ := scalar(value)
	return number
}

// layout has the fields that the trial has confirmed. Any of them may be nil.
type layout struct {
	term, role, commit, vote *field
	// leaderRole is the value of role on a leader.
	leaderRole int64
	// candidateRole is its value on a candidate, if that is known.
	candidateRole *int64
	// firstPeer is the value of vote that stands for peers[0].
	firstPeer int64
	// commitOffset is 1 if the solution counts from 0 internally, and -1 if it keeps the next index.
	commitOffset int64
	log          *logLayout
	// lacksOnlyCommit is set if the log was found, but is not used without the commit index.
	lacksOnlyCommit bool
	// problems says for a role why its most likely field is not read.
	problems map[string]problem
}

// problem is the reason why a field is not read.
type problem struct {
	text string
	// advice is empty if the student can do nothing about it.
	advice string
}

// describesMessages returns whether RPCs are checked. That needs the term while GetState is blocked.
func (l *layout) describesMessages() bool { return l.term != nil }

// logLayout says how to read the log.
type logLayout struct {
	entries entrySlice
	// placeholders is the length of an empty log.
	placeholders int64
	// The index of the first element is origin plus offset.
	origin      origin
	originField *field
	offset      int64
	// end plus endOffset is the last index, if a field has it. The slice may keep removed entries after it.
	end       *field
	endOffset int64
}

// origin is a way to know the indexes of a log's entries.
type origin int

const (
	// fromZero is for a log that is never compacted.
	fromZero origin = iota
	// fromEntry is for entries that store their own indexes.
	fromEntry
	// fromField counts from a private field, such as lastIncludedIndex.
	fromField
	// fromPersistedSnapshot counts from the index of the snapshot in the Persister.
	fromPersistedSnapshot
)

// entrySlice is a field that looks like a log.
type entrySlice struct {
	field
	// The fields of an entry. entryIndex may be nil.
	term, command, entryIndex []int
}

// rawLog is the contents of an entrySlice.
type rawLog struct {
	entries []raftworks.Entry
	// lastIndex is the index that the last element has in its own field.
	lastIndex int64
}

func (l *entrySlice) read(s *server) (raw rawLog) {
	slice := l.in(s)
	if !slice.IsValid() {
		return raw
	}

	raw.entries = make([]raftworks.Entry, slice.Len())
	for i := range raw.entries {
		entry := reflect.Indirect(slice.Index(i))
		if !entry.IsValid() {
			continue
		}

		term, _ := scalar(entry.FieldByIndex(l.term))
		raw.entries[i].Term = uint64(max(term, 0))
		if command := entry.FieldByIndex(l.command).Elem(); command.Kind() == reflect.Int {
			raw.entries[i].Command = commandNumber(command.Int())
		}
		if l.entryIndex != nil {
			raw.lastIndex, _ = scalar(entry.FieldByIndex(l.entryIndex))
		}
	}
	return raw
}

// read returns the index of a server's snapshot and the entries after it.
func (l *logLayout) read(s *server) (base uint64, entries []raftworks.Entry) {
	var originValue int64
	if l.origin == fromField {
		originValue = l.originField.number(s)
	}
	base, entries = l.interpret(l.entries.read(s), originValue, s.learnSnapshot(s.saved.Snapshot).index)

	if l.end != nil {
		count := l.end.number(s) + l.endOffset - int64(base)
		if 0 <= count && count < int64(len(entries)) {
			entries = entries[:count]
		}
	}
	return base, entries
}

// interpret returns the index of the snapshot and the entries after it. The log and the persisted
// snapshot need not change together, so the later of the two counts.
func (l *logLayout) interpret(raw rawLog, originValue int64, persisted uint64) (uint64, []raftworks.Entry) {
	length := int64(len(raw.entries))
	first := l.offset
	switch l.origin {
	case fromEntry:
		if length == 0 {
			return persisted, nil
		}
		first += raw.lastIndex - (length - 1)
	case fromField:
		first += originValue
	case fromPersistedSnapshot:
		first += int64(persisted)
	}

	base := max(first+l.placeholders-1, int64(persisted))
	return uint64(base), raw.entries[min(base+1-first, length):]
}

// knowsCandidates returns whether a field tells candidates from followers, which GetState does not.
func (l *layout) knowsCandidates() bool { return l.role != nil && l.candidateRole != nil }

// read updates the state of a server.
func (l *layout) read(s *server) {
	l.readRole(s)
	s.state.VotedFor = l.readVote(s)

	if l.log == nil {
		s.state.CommitIndex, s.state.LastIndex = s.highest, s.highest
		return
	}
	l.readLog(s)
}

// readRole adds what GetState has not said about the term and the role of a server.
func (l *layout) readRole(s *server) {
	state := &s.state
	if !state.isCurrent && l.term != nil {
		term := uint64(max(l.term.number(s), 0))
		isLeader := state.Role == "leader"
		if l.role != nil {
			isLeader = l.role.number(s) == l.leaderRole
		}
		// The server may be halfway through a step-down, with the new term and the old role.
		state.setRole(term, isLeader && term == state.Term)
	}

	if state.Role == "" && l.knowsCandidates() && l.role.number(s) == *l.candidateRole {
		state.Role = "candidate"
	}
}

// readVote returns the ID of the candidate that a server has voted for, or 0.
func (l *layout) readVote(s *server) uint64 {
	if l.vote == nil || s.state.Term == 0 {
		return 0
	}

	voters := s.node.Setup.Voters
	peer := l.vote.number(s) - l.firstPeer
	if peer < 0 || peer >= int64(len(voters)) {
		return 0
	}
	return voters[peer]
}

// readLog updates the log, the snapshot and the commit index of a server.
func (l *layout) readLog(s *server) {
	state := &s.state
	base, entries := l.log.read(s)

	// Halfway through an update, the entries may have made way for a snapshot that we cannot see yet.
	isHalfway := !state.isCurrent && (!s.knowsTermAt(base) || len(entries) == 0 && base <= state.SnapshotIndex)
	if !isHalfway {
		state.SnapshotIndex, state.entries = base, entries
	}

	// A solution may deliver a snapshot before it replaces its log.
	if s.compacted > state.SnapshotIndex {
		entry, isKnown := state.entry(s.compacted)
		if !isKnown || entry.Term != s.snapshotTerms[s.compacted] {
			state.SnapshotIndex, state.entries = s.compacted, nil
		}
	}

	// The protocol has no way to say that a term is unknown, and the checks would take 0 for a fact.
	if !s.knowsTermAt(state.SnapshotIndex) {
		sim.Fatal(unreadableLog+" the private fields disagree with the snapshots: the log starts after index %d, "+
			"but no snapshot with that index was seen", state.SnapshotIndex)
	}
	state.SnapshotTerm = s.snapshotTerms[state.SnapshotIndex]
	state.LastIndex = state.SnapshotIndex + uint64(len(state.entries))

	if !isHalfway {
		state.CommitIndex = l.readCommit(s)
	}
	state.CommitIndex = max(state.CommitIndex, s.highest, state.SnapshotIndex)
}

func (l *layout) readCommit(s *server) uint64 {
	if l.commit == nil {
		return 0
	}

	// A solution may commit a snapshot before it replaces its log. The entries in the log are then not
	// the committed ones.
	commit := uint64(max(l.commit.number(s)+l.commitOffset, 0))
	if commit > s.state.LastIndex {
		return 0
	}
	return commit
}

// describe says which fields are read, and what is not checked without the others.
func (l *layout) describe(lab *lab) string {
	const withoutLog = "Log Matching and the other invariants about entries are not checked"
	const withoutCandidates = "Candidates are shown as followers, because neither GetState nor a field was seen to tell them apart.\n"
	if lab.PublicAPI {
		return "Reading no private fields, so votes, the RPCs, " + withoutLog + ".\n" + withoutCandidates
	}

	notes := fieldNotes{problems: l.problems}
	if !l.knowsCandidates() {
		notes.missing = withoutCandidates
	}
	if l.term == nil {
		notes.add("term", nil, "votes, the RPCs, "+withoutLog)
		return notes.String()
	}

	if lab.chosen("role") != "" {
		notes.add("role", l.role, "only GetState shows it")
	}
	notes.add("vote", l.vote, "a forgotten vote is noticed later, if at all")

	switch {
	case l.log != nil:
		notes.add("log", &l.log.entries.field, "")
		if lab.parts.replication {
			notes.add("commit", l.commit, "")
		}
		if l.log.origin == fromField {
			notes.add("snapshot", l.log.originField, "")
		}
	case l.lacksOnlyCommit:
		notes.add("commit", nil, withoutLog)
	case lab.parts.replication:
		notes.add("log", nil, withoutLog)
	}
	return notes.String()
}

type fieldNotes struct {
	problems map[string]problem
	// found has items such as "log=entries".
	found []string
	// missing has the lines that say what cannot be read.
	missing string
}

var roleNames = map[string]string{"term": "term", "role": "role", "vote": "vote", "log": "log", "commit": "commit index"}

// add notes the field for a role. If f is nil, loss says what is not checked without it.
func (n *fieldNotes) add(role string, f *field, loss string) {
	if f != nil {
		n.found = append(n.found, role+"="+f.name)
		return
	}
	p, isKnown := n.problems[role]
	if !isKnown {
		p = problem{unrecognized, nameIt(role)}
	}
	line := fmt.Sprintf("Cannot read the %s, so %s: %s. %s", roleNames[role], loss, p.text, p.advice)
	n.missing += strings.TrimSpace(line) + "\n"
}

func nameIt(role string) string { return "Name it with --field " + role + "=NAME." }

func (n *fieldNotes) String() string {
	if len(n.found) == 0 {
		return n.missing
	}
	return "Reading the fields: " + strings.Join(n.found, ", ") + "\n" + n.missing
}
