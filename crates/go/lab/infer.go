package lab

// This file finds the private fields. Names and types only suggest candidates. A field is used if it has
// agreed with GetState, Start and applyCh at every step of the trial.

import (
	"fmt"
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
	requesters map[serverTerm]bool
	// termName is the name of the term in the requests that were examined last.
	termName string
	// problems becomes that of the layout.
	problems map[string]problem
}

type serverTerm struct{ id, term uint64 }

// sample is the state of one server after a step of the trial.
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
	sent    []*call
}

// logView returns the snapshot index and the last index in a sample.
type logView func(*sample) (base, last uint64)

func (e *evidence) noteRequest(m *member) {
	if e.requesters == nil {
		e.requesters = map[serverTerm]bool{}
	}
	e.requesters[serverTerm{m.id, m.server.state.Term}] = true
}

func (e *evidence) record(m *member, sent []*call) {
	s := m.server
	if e.claims == nil {
		e.claims = map[uint64]position{}
		e.findCandidates(reflect.ValueOf(s.raft), field{})
	}

	for _, claim := range s.claims {
		if claim.command == 0 {
			continue
		}
		// Only Start gives a term, which a later claim from applyCh must not erase.
		term := max(claim.term, e.claims[claim.command].term)
		e.claims[claim.command] = position{claim.index, term}
		e.lastClaimed = max(e.lastClaimed, claim.index)
	}
	s.claims = nil

	if s.state.isCurrent {
		e.takeSample(m, sent)
	}
}

func (e *evidence) takeSample(m *member, sent []*call) {
	s := m.server
	next := sample{
		id:           m.id,
		term:         s.state.Term,
		isLeader:     s.state.Role == "leader",
		applied:      s.applied,
		persisted:    s.learnSnapshot(s.saved.Snapshot).index,
		lastSnapshot: e.lastSnapshot,
		hasApplied:   s.applied > m.sampledApplied,
		sent:         sent,
	}
	for _, f := range e.scalars {
		next.scalars = append(next.scalars, f.number(s))
	}
	for i := range e.slices {
		next.logs = append(next.logs, e.slices[i].read(s))
	}

	e.samples = append(e.samples, next)
	m.sampledApplied = s.applied
}

// findCandidates collects the scalars and the slices of entries in a struct, and in those inside it.
func (e *evidence) findCandidates(value reflect.Value, parent field) {
	value = reflect.Indirect(value)
	if value.Kind() != reflect.Struct || len(parent.index) >= maxDepth {
		return
	}

	for i := range value.NumField() {
		name := strings.TrimPrefix(parent.name+"."+value.Type().Field(i).Name, ".")
		f := field{name, append(slices.Clone(parent.index), i)}
		if _, ok := scalar(value.Field(i)); ok || isKeptByTerm(value.Field(i)) {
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

	log.field, log.command = f, commandPath(t)
	var otherNumber []int
	for i := range t.NumField() {
		member := t.Field(i)
		name := normalize(member.Name)
		isNumber := reflect.Zero(member.Type).CanInt() || reflect.Zero(member.Type).CanUint()
		switch {
		case isNumber && strings.Contains(name, "term") && log.term == nil:
			log.term = member.Index
		case isNumber && strings.Contains(name, "index") && log.entryIndex == nil:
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

// commandPath returns the field of type any in an entry or in a struct inside it, such as an ApplyMsg.
func commandPath(entry reflect.Type) []int {
	if entry.Kind() == reflect.Pointer {
		entry = entry.Elem()
	}

	for i := 0; entry.Kind() == reflect.Struct && i < entry.NumField(); i++ {
		switch member := entry.Field(i).Type; member.Kind() {
		case reflect.Interface:
			return []int{i}
		case reflect.Struct:
			if inner := commandPath(member); inner != nil {
				return append([]int{i}, inner...)
			}
		}
	}
	return nil
}

// infer returns the layout that agrees with all samples.
func (t *trial) infer() (l layout) {
	t.problems = map[string]problem{}
	l.problems = t.problems

	if t.lab.PublicAPI {
		return l
	}
	if len(t.samples) == 0 {
		t.noteProblem("term", "GetState never returned at once", "")
		return l
	}

	l.term = t.findScalar("term", t.termDisagreement, "currentterm", "term", "")
	t.findRole(&l)

	// Without the term, a vote could be attributed to the wrong one while GetState is blocked.
	if l.term == nil {
		return l
	}

	var view logView
	l.log, view = t.findLog()
	if l.log != nil {
		t.findEnd(l.log, view)
		t.findCommit(&l, view)
		// A server applies entries later than it commits them, possibly in another term. Taking one for
		// the other would make a correct commit look unjustified.
		if l.commit == nil && t.lab.parts.replication {
			l.log, view = nil, nil
			l.lacksOnlyCommit = true
		}
	}

	t.inferRPCs(view)
	t.findVote(&l)
	return l
}

func (t *trial) termDisagreement(i int) string {
	for _, s := range t.samples {
		if max(s.scalars[i], 0) != int64(s.term) {
			return fmt.Sprintf("was %d when GetState returned term %d", s.scalars[i], s.term)
		}
	}
	return ""
}

func (t *trial) findRole(l *layout) {
	leader := slices.IndexFunc(t.samples, func(s sample) bool { return s.isLeader })
	if leader < 0 {
		t.noteProblem("role", "no leader was elected on a reliable network", "")
		return
	}

	l.role = t.findScalar("role", func(i int) string {
		l.leaderRole = t.samples[leader].scalars[i]
		l.candidateRole = t.valueBeforeWinning(i)
		if t.always(func(s *sample) bool { return s.isLeader == (s.scalars[i] == l.leaderRole) }) {
			return ""
		}
		return "has no value that marks exactly the leaders"
	}, "state", "role", "status", "leader", "")
}

func (t *trial) findCommit(l *layout, view logView) {
	l.commit = t.findScalar("commit", func(i int) string {
		initial := t.samples[0].scalars[i]
		l.commitOffset = max(-initial, 0)
		disagreement := t.commitDisagreement(i, l.commitOffset, view)

		// It may be the first index that is not committed.
		if disagreement != "" && initial == 1 && t.commitDisagreement(i, -1, view) == "" {
			l.commitOffset = -1
			return ""
		}
		return disagreement
	}, "commitindex", "commit")
}

func (t *trial) commitDisagreement(i int, offset int64, view logView) string {
	for _, s := range t.samples {
		base, last := view(&s)
		commit := uint64(max(s.scalars[i]+offset, int64(base)))
		if s.hasApplied && (commit < s.applied || last < commit) {
			return fmt.Sprintf("was %d when applyCh had reached index %d and the log ended at index %d", s.scalars[i], s.applied, last)
		}
	}
	return ""
}

func (e *evidence) always(holds func(*sample) bool) bool {
	for i := range e.samples {
		if !holds(&e.samples[i]) {
			return false
		}
	}
	return true
}

func (e *evidence) hasAppliedAny() bool {
	return !e.always(func(s *sample) bool { return s.applied == 0 })
}

// chosenName returns the private field that the student has named for a role, or "".
func (t *trial) chosenName(role string) string {
	name := t.lab.chosen(role)
	if name == "" {
		return ""
	}

	isScalar := slices.ContainsFunc(t.scalars, func(f *field) bool { return f.name == name })
	isSlice := slices.ContainsFunc(t.slices, func(log entrySlice) bool { return log.name == name })
	switch {
	case role == "log" && !isSlice:
		sim.Fatal("Raft has no field %s that is a slice of entries, each with a term and a command", name)
	case role != "log" && !isScalar:
		sim.Fatal("Raft has no field %s that is a number", name)
	}
	return name
}

// candidates returns the scalars whose names contain one of the words, in the order of the words. Every
// name contains "".
func (t *trial) candidates(role string, words ...string) (all []int) {
	chosen := t.chosenName(role)
	for _, word := range words {
		for i, f := range t.scalars {
			isMatch := f.name == chosen || chosen == "" && strings.Contains(f.baseName(), word)
			if isMatch && !slices.Contains(all, i) {
				all = append(all, i)
			}
		}
	}
	return all
}

// findScalar returns the first candidate for which disagreement returns "".
func (t *trial) findScalar(role string, disagreement func(int) string, words ...string) *field {
	for _, i := range t.candidates(role, words...) {
		problem := disagreement(i)
		if problem == "" {
			return t.scalars[i]
		}
		// It helps nobody to learn that an unrelated field is not the term.
		if slices.Contains(t.candidates(role, role), i) {
			t.noteProblem(role, t.scalars[i].name+" "+problem, t.advice(role, t.scalars[i]))
		}
	}
	return nil
}

// scalarRules has for each role the usual names of its field, and what a correct solution does with it.
var scalarRules = map[string]struct{ names, excuse, rule string }{
	"term":   {"currentterm curterm term", meansSomethingElse, "GetState must return currentTerm"},
	"role":   {"role", meansSomethingElse, "GetState must say whether the server is the leader"},
	"vote":   {"votedfor votefor", meansSomethingElse, "votedFor must be the candidate that has the server's vote in the current term"},
	"commit": {"commitindex committedindex", countsDifferently, "commitIndex must lie between the last applied index and the end of the log"},
}

// advice returns the advice on a field that has disagreed with the trial in a role.
func (t *trial) advice(role string, f *field) string {
	usual := scalarRules[role]
	if t.lab.chosen(role) == "" && !slices.Contains(strings.Fields(usual.names), f.baseName()) {
		return nameIt(role)
	}
	return t.lab.suspectBug(role, usual.excuse, usual.rule)
}

// noteProblem keeps the first problem of each role, because the likely fields are tried first.
func (e *evidence) noteProblem(role, text, advice string) {
	if _, isNoted := e.problems[role]; !isNoted {
		e.problems[role] = problem{text, advice}
	}
}

// valueBeforeWinning returns the value that a scalar had on each server just before it became leader. It
// returns nil if those differ, or if a follower has the same value.
func (t *trial) valueBeforeWinning(i int) (value *int64) {
	// A new server need not be a follower, because it may campaign at once.
	follower := slices.IndexFunc(t.samples, func(s sample) bool {
		return !s.isLeader && !t.requesters[serverTerm{s.id, s.term}]
	})
	if follower < 0 {
		return nil
	}

	latest := map[uint64]sample{}
	for _, s := range t.samples {
		if before, ok := latest[s.id]; ok && s.isLeader && !before.isLeader && before.term == s.term {
			own := before.scalars[i]
			if own == t.samples[follower].scalars[i] || value != nil && *value != own {
				return nil
			}
			value = &own
		}
		latest[s.id] = s
	}
	return value
}

// findLog returns a layout that agrees with all samples, preferably one that loses no applied entry.
func (t *trial) findLog() (*logLayout, logView) {
	if t.lab.chosen("log") == "none" {
		t.noteProblem("log", "it is turned off with log=none", "")
		return nil, nil
	}
	guesses := t.originGuesses()

	// Without a snapshot in the trial, every guess would agree.
	if t.lab.parts.snapshots && t.always(func(s *sample) bool { return s.persisted == 0 }) {
		t.noteProblem("log", "no server persisted a snapshot on a reliable network", "")
		return nil, nil
	}

	chosen := t.chosenName("log")
	suspect := ""
	for i, entries := range t.slices {
		if chosen != "" && chosen != entries.name {
			continue
		}
		if l, view := t.fitLog(i, guesses); l != nil {
			return l, view
		}
		// A slice with another name may be a queue for applyCh.
		if suspect == "" || !hasWord(normalize(suspect), "log") && hasWord(normalize(entries.name), "log") {
			suspect = entries.name
		}
	}

	// Naming a field would not help, because every slice has been tried.
	if suspect == "" {
		t.noteProblem("log", "no field is a slice of entries, each with a term and a command", "")
		return nil, nil
	}
	const rule = "every server must store each command at the index that Start returned, so look for an index that is off by one"
	t.noteProblem("log", suspect+" does not have the commands at the indexes and terms that Start and applyCh gave",
		t.lab.suspectBug("log", "your log has entries that they do not count", rule))
	return nil, nil
}

type originGuess struct {
	origin origin
	// scalar is the candidate for originField, which only fromField reads.
	scalar int
}

// originGuesses returns the origins to try, in order of preference.
func (t *trial) originGuesses() []originGuess {
	var guesses []originGuess
	if t.chosenName("snapshot") == "" {
		guesses = []originGuess{{origin: fromEntry}, {origin: fromZero}}
	}
	for _, i := range t.candidates("snapshot", "includ", "snap", "first", "base", "offset", "start", "") {
		guesses = append(guesses, originGuess{origin: fromField, scalar: i})
	}
	return append(guesses, originGuess{origin: fromPersistedSnapshot})
}

// fitLog returns a layout of a slice that agrees with all samples, or nil. It prefers one that
// loses no applied entry.
func (t *trial) fitLog(slice int, guesses []originGuess) (fallback *logLayout, fallbackView logView) {
	for _, guess := range guesses {
		for _, l := range t.possibleLayouts(slice, guess) {
			agrees := t.always(func(s *sample) bool { return t.logAgrees(l, s, slice, guess.scalar) })
			if !agrees || !t.hasEntries(slice, l) {
				continue
			}

			view := l.view(slice, guess.scalar)
			if t.keepsAppliedEntries(view) {
				return l, view
			}
			if fallback == nil {
				fallback, fallbackView = l, view
			}
		}
	}
	return fallback, fallbackView
}

// possibleLayouts returns the usual ways to number the entries of a slice from an origin.
func (t *trial) possibleLayouts(slice int, guess originGuess) []*logLayout {
	entries := t.slices[slice]
	if guess.origin == fromEntry && entries.entryIndex == nil {
		return nil
	}

	initial := int64(len(t.samples[0].logs[slice].entries))
	layouts := []*logLayout{
		{placeholders: initial, offset: 0},
		{placeholders: initial, offset: 1},
		{placeholders: initial, offset: 2},
		// Some logs have a placeholder only until their first snapshot.
		{placeholders: 0, offset: 0},
		{placeholders: 0, offset: 1},
	}
	for _, l := range layouts {
		l.entries = entries
		l.origin, l.originField = guess.origin, t.scalars[guess.scalar]
	}
	return layouts
}

// findEnd looks for a field that has moved together with the last index of the log.
func (t *trial) findEnd(l *logLayout, view logView) {
	if !t.hasAppliedAny() {
		return
	}

	for i, f := range t.scalars {
		offset := -t.samples[0].scalars[i]
		isEnd := t.always(func(s *sample) bool {
			_, last := view(s)
			return s.scalars[i]+offset == int64(last)
		})
		if isEnd {
			l.end, l.endOffset = f, offset
			return
		}
	}
}

func (l *logLayout) view(slice, scalar int) logView {
	return func(s *sample) (uint64, uint64) {
		base, log := l.interpret(s.logs[slice], s.scalars[scalar], s.persisted)
		return base, base + uint64(len(log))
	}
}

// keepsAppliedEntries returns whether a log always reaches the applied index. If the trial ends right
// after its first snapshot, only that tells the right layout from one that ignores snapshots.
func (e *evidence) keepsAppliedEntries(view logView) bool {
	return e.always(func(s *sample) bool {
		_, last := view(s)
		return last >= s.applied
	})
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
		index := base + uint64(i) + 1
		claimed, isClaimed := e.claims[entry.Command]
		fitsClaim := claimed.index == index && (claimed.term == 0 || claimed.term == entry.Term)
		if entry.Term == 0 || isClaimed && !fitsClaim {
			return false
		}
	}
	return true
}
