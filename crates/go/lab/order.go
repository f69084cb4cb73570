package lab

// This file explains a message that arrives on applyCh out of order.

import (
	"fmt"
	"raftworks/sim"
	"reflect"
	"runtime"
	"slices"
)

const (
	// maxHistory is the number of messages that a report lists up to the wrong one.
	maxHistory = 4
	// maxLookahead is the number of messages that it may list after that.
	maxLookahead = 2
)

var orderAdvice = []string{
	"Why it matters: The service applies messages as they arrive, so it would miss or repeat commands.",
	"Related rule: Each command on applyCh has the index after that of the previous command or",
	"snapshot. Goroutines that unlock before they send can overtake each other, so let one send all.",
	"A send that gives up, in a select with a timeout or a default, loses its command.",
	"If one goroutine sends all, look for an index that is off by one, as in the entries of AppendEntries.",
}

var lateSnapshotAdvice = []string{
	"Why it matters: A snapshot replaces the service's state, so an old one undoes the commands after it.",
	"Related rule: Ignore a snapshot that does not exceed what you have committed. Comparing it with",
	"your own snapshot is not enough, because later entries can overtake InstallSnapshot.",
	"If you check that already, let one goroutine send all messages, so that none overtakes a snapshot.",
}

var restartAdvice = []string{
	"Why it matters: The service restarts from the Persister's snapshot, and needs every later command in order.",
	trimRule,
	"After a restart, lastApplied begins at the index of the Persister's snapshot.",
}

// applyMessage is a command or a snapshot that the service has accepted from applyCh.
type applyMessage struct {
	isSnapshot bool
	index      int64
	sender     sim.Sender
}

func (m applyMessage) String() string {
	if m.isSnapshot {
		return fmt.Sprintf("snapshot up to index %d, sent at %s", m.index, m.sender)
	}
	return fmt.Sprintf("command at index %d, sent at %s", m.index, m.sender)
}

func (s *server) remember(m applyMessage) {
	s.history = append(s.history, m)
	if len(s.history) > maxHistory {
		s.history = s.history[1:]
	}
}

// failOrder stops the server because of a command that is not the next one.
func (s *server) failOrder(command applyMessage) {
	if len(s.history) == 0 && s.applied == 0 {
		s.checkNotErased("skipped commands after a restart")
	}

	explanation, advice := s.explainOrder(command.index)
	next := s.nextMessages()
	if s.mayLackSnapshot(command, next) {
		explanation = "This is the first command after a restart, and the Persister has no snapshot that reaches up to it."
		advice = restartAdvice
	}

	lines := []string{explanation, "The last messages on applyCh, oldest first:"}
	s.remember(command)
	for _, m := range append(s.history, next...) {
		lines = append(lines, "  "+m.String())
	}

	text := fmt.Sprintf("the reader of applyCh got index %d after index %d", command.index, s.applied)
	s.node.FailOrder(text, command.sender, append(lines, advice...))
}

// mayLackSnapshot returns whether command skips ahead after a restart, and none of the next messages fills
// the gap. If the log can be read, checkRestoredLog has already ruled out a missing snapshot.
func (s *server) mayLackSnapshot(command applyMessage, next []applyMessage) bool {
	isCommand := func(m applyMessage) bool { return !m.isSnapshot }
	isOvertaken := func(m applyMessage) bool { return m.index < command.index }
	stored := s.learnSnapshot(s.persisted().Snapshot).index

	isFirst := s.hasRestarted && s.applied == stored && !slices.ContainsFunc(s.history, isCommand)
	skipsAhead := command.index > int64(stored) && !slices.ContainsFunc(next, isOvertaken)
	return s.lab.parts.snapshots && s.lab.layout.log == nil && isFirst && skipsAhead
}

// nextMessages receives the messages that are about to arrive, which may include the overtaken one.
func (s *server) nextMessages() (all []applyMessage) {
	cases := []reflect.SelectCase{{Dir: reflect.SelectRecv, Chan: s.applyCh}, {Dir: reflect.SelectDefault}}
	for range maxLookahead {
		runtime.Gosched()
		_, value, ok, sender := sim.Select(cases)
		if !ok {
			continue
		}

		switch {
		case isSnapshot(value):
			index := value.FieldByName("SnapshotIndex").Int()
			all = append(all, applyMessage{isSnapshot: true, index: index, sender: sender})
		case value.FieldByName("CommandValid").Bool():
			index := value.FieldByName("CommandIndex").Int()
			all = append(all, applyMessage{index: index, sender: sender})
		}
	}
	return all
}

func isSnapshot(message reflect.Value) bool {
	flag := message.FieldByName("SnapshotValid")
	return flag.IsValid() && flag.Bool()
}

func (s *server) explainOrder(index int64) (explanation string, advice []string) {
	applied := int64(s.applied)
	stored := int64(s.learnSnapshot(s.persisted().Snapshot).index)
	followsSnapshot := len(s.history) > 0 && s.history[len(s.history)-1].isSnapshot

	switch {
	case index <= applied && len(s.history) == 0 && applied > 0:
		return "After a restart, the service begins with the persisted snapshot, which covers this command.", orderAdvice
	case index <= applied && followsSnapshot:
		return "The command arrived after a snapshot that already covers it.", orderAdvice
	case index <= applied:
		return "The service had already passed this index.", orderAdvice
	case followsSnapshot && s.applied < s.highest:
		return fmt.Sprintf("A late snapshot had moved the service back from index %d.", s.highest), lateSnapshotAdvice
	case applied < stored && stored < index:
		return fmt.Sprintf("The command overtook the snapshot up to index %d, which is persisted but has not arrived.", stored), orderAdvice
	}
	return fmt.Sprintf("Neither the command at index %d nor a snapshot that covers it has arrived.", applied+1), orderAdvice
}
