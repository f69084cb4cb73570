package sim

// This file reports panics, deadlocks and the use of things that are not simulated.

import (
	"fmt"
	"path"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"
)

const (
	// unsupportedStatus is the exit status of code that cannot run in virtual time.
	unsupportedStatus = 3
	// deadlockChecks is the number of checks through which a lock must stay unavailable.
	deadlockChecks = 20
	// maxStacks is the number of different stacks that a deadlock lists for each role.
	maxStacks = 6
)

// failure is the reason why a node has stopped. Its text is the same in every process.
type failure struct {
	// text ends with the position in the implementation, if there is one.
	text         string
	stack        []string
	isApplyOrder bool
}

// addresses matches memory addresses, which differ between processes.
var addresses = regexp.MustCompile(`0x[0-9a-f]{8,}`)

// standardLibrary is the folder of the standard library, which also holds our packages.
var standardLibrary = func() string {
	_, file, _, _ := runtime.Caller(0)
	return path.Dir(path.Dir(path.Dir(file))) + "/"
}()

// frames returns the frames outside the standard library, innermost first.
func frames(pcs []uintptr) (own []runtime.Frame) {
	all := runtime.CallersFrames(pcs)
	for more := len(pcs) > 0; more; {
		var frame runtime.Frame
		frame, more = all.Next()
		if !strings.HasPrefix(frame.File, standardLibrary) && frame.Line > 1 {
			own = append(own, frame)
		}
	}
	return own
}

func stack(pcs []uintptr) (lines []string) {
	for _, frame := range frames(pcs) {
		lines = append(lines, fmt.Sprintf("  in %s at %s", path.Base(frame.Function), position(frame)))
	}
	// A recursive function would fill the screen.
	return slices.Compact(lines)
}

func callers() []uintptr {
	pcs := make([]uintptr, 64)
	return pcs[:runtime.Callers(2, pcs)]
}

// newFailure adds a position from pcs to the text, preferably one in the implementation.
func (s *scheduler) newFailure(text string, pcs []uintptr, lines []string) *failure {
	own := frames(pcs)
	if len(own) > 0 {
		first := max(slices.IndexFunc(own, s.isInImplementation), 0)
		text = fmt.Sprintf("%s (%s)", text, position(own[first]))
	}
	return &failure{text: addresses.ReplaceAllString(text, "0x…"), stack: lines}
}

// Fail implements runtime.RwHooks.
func (s *scheduler) Fail(value any) {
	if prepared, ok := value.(*failure); ok {
		s.failure = prepared
		return
	}
	pcs := callers()
	s.failure = s.newFailure(strings.TrimSpace(fmt.Sprint(value)), pcs, stack(pcs))
}

// Sender is the stack of a goroutine at the time when it sent a value on a channel.
type Sender []uintptr

// String returns the position of the send, and that of its caller.
func (s Sender) String() string {
	switch own := frames(s); len(own) {
	case 0:
		return "an unknown line"
	case 1:
		return position(own[0])
	default:
		return position(own[0]) + ", called from " + position(own[1])
	}
}

// Select is like reflect.Select. It also returns the sender of a value from an unbuffered channel.
func Select(cases []reflect.SelectCase) (chosen int, value reflect.Value, isOpen bool, sender Sender) {
	sender = make(Sender, 12)
	runtime.RwRecordSender(sender)
	chosen, value, isOpen = reflect.Select(cases)
	runtime.RwRecordSender(nil)
	return chosen, value, isOpen, slices.DeleteFunc(sender, func(pc uintptr) bool { return pc == 0 })
}

// Fail stops the node because of a value from sender, and adds lines to the report. It does not return.
func (n *Node) Fail(text string, sender Sender, lines []string) {
	runtime.RwFail(n.scheduler.newFailure(text, sender, lines))
}

// FailOrder is like Fail, for an entry that reaches the state machine out of order.
func (n *Node) FailOrder(text string, sender Sender, lines []string) {
	failure := n.scheduler.newFailure(text, sender, lines)
	failure.isApplyOrder = true
	runtime.RwFail(failure)
}

// exitInterrupted ends the process after a step that did not end. The limit on a step is in real time,
// and working code can reach it, so that is not a failure.
func exitInterrupted(stack []string) {
	if runtime.RwStackOverflowed {
		exit(1, "endless recursion: a goroutine's stack is too deep", stack)
	}

	text := "no result: virtual time stands still, and the code has reached a limit on real time or memory.\n" +
		"That may be an endless loop, but does not prove one: a long computation, a loop that polls\n" +
		"an atomic variable, or an overloaded machine can have the same effect.\n"
	if len(stack) > 0 {
		text += "The goroutine that ran last, which may not be the cause:"
	}
	exit(unsupportedStatus, strings.TrimSpace(text), stack)
}

// Use implements runtime.RwHooks.
func (s *scheduler) Use(what string) {
	pcs := callers()
	own := frames(pcs)
	isServer := len(own) > 0 && s.isInImplementation(own[0]) && !strings.HasSuffix(own[0].File, "_test.go")
	isTester := s.cpu != nil && !isServer
	isFile := strings.HasSuffix(what, "file")
	if isTester && isFile {
		return
	}

	var advice string
	switch {
	case isTester:
		advice = "Use `raftworks go fuzz`, which does not need this tester."
	case isFile:
		advice = "To log, print to standard output or standard error."
	default:
		advice = "Servers can reach each other only through the simulated network."
	}
	exit(unsupportedStatus, fmt.Sprintf("the code uses %s, which Raftworks does not simulate. %s", what, advice), stack(pcs))
}

// exit ends the process with a message, even from inside a node.
func exit(status int, text string, stack []string) {
	fmt.Fprintln(stderr, strings.Join(append([]string{text}, stack...), "\n"))
	syscall.Exit(status)
}

// Fatal ends the process with a message. Use it for a problem that says nothing about Raft.
func Fatal(format string, arguments ...any) { exit(1, fmt.Sprintf(format, arguments...), nil) }

// deadlockWatch counts the checks at which the locks of a node have not moved.
type deadlockWatch struct {
	nextCheck int64
	// since is the time of the first of those checks.
	since  int64
	checks int
	// blockedObservations counts the checks through which an observation has been blocked.
	blockedObservations int
	// mayHoldLock is set while a goroutine waits for the disk or for a late reply, which excuses the node.
	mayHoldLock bool
}

// checkDeadlock fails the node if one goroutine has waited for a lock through many checks, and no
// goroutine that holds a lock has run. Counting checks excuses a node that was paused as a whole.
func (s *scheduler) checkDeadlock(now int64, interval time.Duration) {
	watch := &s.deadlock
	if now < watch.nextCheck {
		return
	}
	watch.nextCheck = now + int64(interval)

	waiters, holders := s.lockUsers(watch.since)
	hasHolderRun := slices.ContainsFunc(holders, func(g runtime.RwBlocked) bool { return g.Since > watch.since })
	isExcused := watch.mayHoldLock || hasHolderRun

	// A deadlock on channels involves no lock, but blocks the observation.
	if s.observers > 0 && len(waiters) == 0 && !isExcused {
		watch.blockedObservations++
		if watch.blockedObservations >= deadlockChecks && s.failure == nil {
			s.failure = &failure{text: "deadlock: the server no longer reports its state", stack: s.blockedStacks()}
		}
	}

	if len(waiters) == 0 || isExcused {
		watch.since, watch.checks = now, 0
		return
	}
	watch.checks++
	if watch.checks >= deadlockChecks && s.failure == nil {
		s.failure = s.lockFailure(waiters, holders)
	}
}

func (s *scheduler) lockUsers(since int64) (waiters, holders []runtime.RwBlocked) {
	for _, g := range append(s.node.Blocked(), s.node.Runnable()...) {
		if g.WaitsForLock && g.Since <= since {
			waiters = append(waiters, g)
		}
		if g.HoldsLock {
			holders = append(holders, g)
		}
	}
	return waiters, holders
}

// lockFailure describes a deadlock. There must be at least one waiter.
func (s *scheduler) lockFailure(waiters, holders []runtime.RwBlocked) *failure {
	sortByTime(holders)
	sortByTime(waiters)

	lines := stacks("A goroutine that holds a lock is blocked", holders)
	lines = append(lines, stacks("A goroutine waits for a lock", waiters)...)
	suspect := waiters[0]
	if len(holders) > 0 {
		suspect = holders[0]
	} else {
		lines = append(lines, "No goroutine holds a lock, so one has probably returned without unlocking it.")
	}
	return s.newFailure("deadlock: a lock is never released", suspect.Stack(), lines)
}

// blockedStacks lists the goroutines that have waited longest.
func (s *scheduler) blockedStacks() []string {
	all := s.node.Blocked()
	sortByTime(all)
	return stacks("A goroutine is blocked", all)
}

// sortByTime puts goroutines in an order that is the same in every process.
func sortByTime(all []runtime.RwBlocked) {
	key := func(g runtime.RwBlocked) string { return fmt.Sprint(g.Since, stack(g.Stack())) }
	slices.SortFunc(all, func(a, b runtime.RwBlocked) int { return strings.Compare(key(a), key(b)) })
}

// stacks lists the first few different stacks, each under the heading.
func stacks(heading string, all []runtime.RwBlocked) (lines []string) {
	seen := map[string]bool{}
	for _, g := range all {
		own := stack(g.Stack())
		if key := fmt.Sprint(own); len(own) > 0 && !seen[key] && len(seen) < maxStacks {
			seen[key] = true
			lines = append(lines, heading)
			lines = append(lines, own...)
		}
	}
	return lines
}
