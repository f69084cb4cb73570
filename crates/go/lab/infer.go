package lab

// This file finds the private fields. Names and types only suggest candidates. A field is used if it has
// agreed with GetState, Start and applyCh at every step of the trial.

import (
	"raftworks/sim"
	"reflect"
	"slices"
	"strings"
)

// maxDepth is the number of nested structs that are searched.
const maxDepth = 3

// evidence is what the trial has observed.
type evidence struct {
	scalars []*field
	slices  []entrySlice
	// samples has the states in which no update was in progress. The first is that of a new server.
	samples []sample
	// claims has the position of each command, according to Start and applyCh.
	claims      map[uint64]position
	lastClaimed uint64
	// lastSnapshot is the highest index at which a snapshot was requested so far.
	lastSnapshot uint64
	// requesters has the terms in which each server has sent requests.
	requesters map[[2]uint64]bool
	// kinds has the types of the messages.
	kinds map[string]bool
}

type sample struct {
	id, term                         uint64
	isLeader                         bool
	applied, persisted, lastSnapshot uint64
	// hasApplied is set if the server has applied something since its previous sample. Only then must its
	// log reach that far. A log that loses entries later is a bug for the fuzzer to report.
	hasApplied bool
	// scalars and logs have the values of the candidates.
	scalars []int64
	logs    []rawLog
	sent    []*description
}

// description has the fields of a message's description that are verified.
type description struct {
	Type         string
	Term         uint64
	LastLogIndex uint64 `json:"last_log_index"`
	PrevLogIndex uint64 `json:"prev_log_index"`
	Entries      uint64
}

func (e *evidence) noteRequest(m *member) {
	if e.requesters == nil {
		e.requesters = map[[2]uint64]bool{}
	}
	e.requesters[[2]uint64{m.id, m.server.state.Term}] = true
}

func (e *evidence) record(m *member, sent []*description) {
	s := m.server
	if e.claims == nil {
		e.claims, e.kinds = map[uint64]position{}, map[string]bool{}
		e.findCandidates(reflect.ValueOf(s.raft), field{})
	}
	for _, claim := range s.claims {
		if known := e.claims[claim.command]; claim.command != 0 {
			e.claims[claim.command] = position{claim.index, max(claim.term, known.term)}
			e.lastClaimed = max(e.lastClaimed, claim.index)
		}
	}
	s.claims = nil
	for _, message := range sent {
		e.kinds[message.Type] = true
	}
	if !s.state.isCurrent {
		return
	}
	next := sample{
		id: m.id, term: s.state.Term, isLeader: s.state.Role == "leader", sent: sent,
		applied: s.applied, persisted: s.learnSnapshot(s.saved.Snapshot).index, lastSnapshot: e.lastSnapshot,
	}
	next.hasApplied, m.sampledApplied = s.applied > m.sampledApplied, s.applied
	for _, f := range e.scalars {
		next.scalars = append(next.scalars, f.number(s))
	}
	for i := range e.slices {
		next.logs = append(next.logs, e.slices[i].read(s))
	}
	e.samples = append(e.samples, next)
}

func (e *evidence) findCandidates(value reflect.Value, parent field) {
	if value = reflect.Indirect(value); value.Kind() != reflect.Struct || len(parent.index) >= maxDepth {
		return
	}
	for i := range value.NumField() {
		name := strings.TrimPrefix(parent.name+"."+value.Type().Field(i).Name, ".")
		f := field{name, append(slices.Clone(parent.index), i)}
		if _, ok := scalar(value.Field(i)); ok {
			e.scalars = append(e.scalars, &f)
		} else if log, ok := asEntrySlice(f, value.Field(i).Type()); ok {
			e.slices = append(e.slices, log)
		} else if inner := reflect.Indirect(value.Field(i)); inner.IsValid() && !isStandard(inner.Type().PkgPath()) {
			e.findCandidates(inner, f)
		}
	}
}

func isStandard(path string) bool {
	return slices.Contains([]string{"sync", "time", "log", "math/rand", "math/rand/v2", "os", "context"}, path)
}

// asEntrySlice returns whether t is a slice of structs that have a term and a command.
func asEntrySlice(f field, t reflect.Type) (log entrySlice, ok bool) {
	if t.Kind() != reflect.Slice {
		return log, false
	}
	if t = t.Elem(); t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return log, false
	}
	log.field = f
	var otherNumber []int
	for i := range t.NumField() {
		member := t.Field(i)
		name, isNumber := normalize(member.Name), reflect.Zero(member.Type).CanInt() || reflect.Zero(member.Type).CanUint()
		switch {
		case member.Type.Kind() == reflect.Interface && log.command == nil:
			log.command = member.Index
		case isNumber && strings.Contains(name, "term") && log.term == nil:
			log.term = member.Index
		case isNumber && (strings.Contains(name, "index") || strings.Contains(name, "idx")) && log.entryIndex == nil:
			log.entryIndex = member.Index
		case isNumber && otherNumber == nil:
			otherNumber = member.Index
		}
	}
	if log.term == nil {
		log.term = otherNumber
	}
	return log, log.term != nil && log.command != nil
}

// infer returns the layout that agrees with all samples.
func (t *trial) infer() (l layout) {
	if t.lab.PublicAPI || len(t.samples) == 0 {
		return l
	}
	l.term = t.firstScalar(t.candidates("", "currentterm", "term", ""), func(i int) bool {
		return t.always(func(s *sample) bool { return s.scalars[i] == int64(s.term) })
	})
	if leader := slices.IndexFunc(t.samples, func(s sample) bool { return s.isLeader }); leader >= 0 {
		l.role = t.firstScalar(t.candidates("", "state", "role", "status", "leader", ""), func(i int) bool {
			l.leaderRole, l.candidateRole = t.samples[leader].scalars[i], t.valueBeforeWinning(i)
			return t.always(func(s *sample) bool { return s.isLeader == (s.scalars[i] == l.leaderRole) })
		})
	}
	// Without the term, a vote could be attributed to the wrong one while GetState is blocked.
	if l.term == nil {
		return l
	}
	l.vote = t.firstScalar(t.candidates("vote", "votedfor", "votefor", "votedto", "vote"), t.isVote)
	var view func(*sample) (uint64, uint64)
	if l.log, view = t.findLog(); l.log == nil {
		return l
	}
	l.commit = t.firstScalar(t.candidates("commit", "commit"), func(i int) bool {
		l.commitOffset = max(-t.samples[0].scalars[i], 0)
		return t.always(func(s *sample) bool {
			base, last := view(s)
			commit := uint64(max(s.scalars[i]+l.commitOffset, int64(base)))
			return !s.hasApplied || s.applied <= commit && commit <= last
		})
	})
	// A server applies entries later than it commits them, possibly in another term. Taking one for the
	// other would make a correct commit look unjustified.
	if l.commit == nil && t.lab.parts.replication {
		l.log, l.lacksOnlyCommit = nil, true
		return l
	}
	l.describesMessages = t.messagesAgree(view)
	return l
}

func (e *evidence) always(holds func(*sample) bool) bool {
	for i := range e.samples {
		if !holds(&e.samples[i]) {
			return false
		}
	}
	return true
}

// chosenName returns the name that the student has given for a role, or "".
func (t *trial) chosenName(role string) string {
	for _, pair := range strings.Fields(t.lab.Fields) {
		if name, ok := strings.CutPrefix(pair, role+"="); ok {
			isScalar := slices.ContainsFunc(t.scalars, func(f *field) bool { return f.name == name })
			isSlice := slices.ContainsFunc(t.slices, func(log entrySlice) bool { return log.name == name })
			if role == "log" && !isSlice {
				sim.Fatal("Raft has no field %s that is a slice of entries, each with a term and a command", name)
			} else if role != "log" && !isScalar {
				sim.Fatal("Raft has no field %s that is a number", name)
			}
			return name
		}
	}
	return ""
}

// candidates returns the scalars whose names contain one of the words, in the order of the words. Every
// name contains "".
func (t *trial) candidates(role string, words ...string) (all []int) {
	chosen := t.chosenName(role)
	for _, word := range words {
		for i, f := range t.scalars {
			name := normalize(f.name[strings.LastIndex(f.name, ".")+1:])
			if (f.name == chosen || chosen == "" && strings.Contains(name, word)) && !slices.Contains(all, i) {
				all = append(all, i)
			}
		}
	}
	return all
}

func (e *evidence) firstScalar(candidates []int, agrees func(int) bool) *field {
	if i := slices.IndexFunc(candidates, agrees); i >= 0 {
		return e.scalars[candidates[i]]
	}
	return nil
}

// valueBeforeWinning returns the value that a scalar had on each server just before it became leader. It
// returns nil if those differ, or if a new server has the same value.
func (t *trial) valueBeforeWinning(i int) (value *int64) {
	latest := map[uint64]sample{}
	for _, s := range t.samples {
		if before, ok := latest[s.id]; ok && s.isLeader && !before.isLeader && before.term == s.term {
			own := before.scalars[i]
			if own == t.samples[0].scalars[i] || value != nil && *value != own {
				return nil
			}
			value = &own
		}
		latest[s.id] = s
	}
	return value
}

// isVote returns whether a scalar only ever names a server that has campaigned in the current term, and
// names each of the two leaders that a complete trial has.
func (t *trial) isVote(i int) bool {
	named := map[int64]bool{}
	return t.always(func(s *sample) bool {
		vote := s.scalars[i]
		if s.term == 0 || vote < 0 || vote >= 3 {
			return true
		}
		named[vote] = true
		return t.requesters[[2]uint64{uint64(vote) + 1, s.term}]
	}) && (len(named) >= 2 || len(named) == 1 && t.hasFailed)
}

// findLog returns the first layout that agrees with all samples, and a function that returns the
// snapshot index and the last index in a sample.
func (t *trial) findLog() (*logLayout, func(*sample) (uint64, uint64)) {
	type guess struct {
		origin origin
		scalar int
	}
	guesses := []guess{{fromEntry, 0}, {fromZero, 0}}
	if t.chosenName("snapshot") != "" {
		guesses = nil
	}
	for _, i := range t.candidates("snapshot", "includ", "snap", "first", "base", "offset", "start", "") {
		guesses = append(guesses, guess{fromField, i})
	}
	guesses = append(guesses, guess{fromPersistedSnapshot, 0})
	// Without a snapshot in the trial, every guess would agree.
	if t.lab.parts.snapshots && t.always(func(s *sample) bool { return s.persisted == 0 }) {
		return nil, nil
	}
	chosen := t.chosenName("log")
	for i, entries := range t.slices {
		for _, guess := range guesses {
			// Some logs have a placeholder only until their first snapshot.
			initial := int64(len(t.samples[0].logs[i].entries))
			for _, numbers := range [][2]int64{{initial, 0}, {initial, 1}, {initial, 2}, {0, 0}, {0, 1}} {
				l := &logLayout{entries, numbers[0], guess.origin, t.scalars[guess.scalar], numbers[1]}
				isPossible := (chosen == "" || chosen == entries.name) && (guess.origin != fromEntry || entries.entryIndex != nil)
				if isPossible && t.always(func(s *sample) bool { return t.logAgrees(l, s, i, guess.scalar) }) && t.hasEntries(i, l) {
					return l, func(s *sample) (uint64, uint64) {
						base, log := l.interpret(s.logs[i], s.scalars[guess.scalar], s.persisted)
						return base, base + uint64(len(log))
					}
				}
			}
		}
	}
	return nil, nil
}

// hasEntries returns whether a slice has grown in the trial, unless there was nothing to append.
func (t *trial) hasEntries(slice int, l *logLayout) bool {
	isEmpty := t.always(func(s *sample) bool { return int64(len(s.logs[slice].entries)) <= l.placeholders })
	return !isEmpty || !t.lab.parts.replication
}

// logAgrees returns whether a log reaches the entry that was just applied, and has each of its commands
// where Start and applyCh have said.
func (e *evidence) logAgrees(l *logLayout, s *sample, slice, scalar int) bool {
	base, entries := l.interpret(s.logs[slice], s.scalars[scalar], s.persisted)
	if base > s.lastSnapshot || s.hasApplied && base+uint64(len(entries)) < s.applied {
		return false
	}
	for i, entry := range entries {
		claimed, isClaimed := e.claims[entry.Command]
		index := base + uint64(i) + 1
		if entry.Term == 0 || isClaimed && (claimed.index != index || claimed.term != 0 && claimed.term != entry.Term) {
			return false
		}
	}
	return true
}

// messagesAgree returns whether the requests and replies of Figure 2 were recognized, and count their
// indexes as the log does.
func (e *evidence) messagesAgree(view func(*sample) (uint64, uint64)) bool {
	for _, kind := range []string{"RequestVote", "RequestVoteReply", "AppendEntries", "AppendEntriesReply"} {
		if !e.kinds[kind] {
			return false
		}
	}
	hasCampaigned := map[[2]uint64]bool{}
	return e.always(func(s *sample) bool {
		_, last := view(s)
		return !slices.ContainsFunc(s.sent, func(m *description) bool {
			// A pre-vote under another name carries a term that neither server has yet.
			if m.Term > s.term {
				return true
			}
			if m.Term < s.term {
				return false
			}
			// Only the first request counts, because the log may grow before a lost one is repeated.
			if campaign := [2]uint64{s.id, s.term}; m.Type == "RequestVote" && !hasCampaigned[campaign] {
				hasCampaigned[campaign] = true
				return m.LastLogIndex != last
			}
			return m.Type == "AppendEntries" && m.PrevLogIndex+m.Entries > last
		})
	})
}
