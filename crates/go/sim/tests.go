package sim

// This file runs a package's own tests as one node.

import (
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"
)

const (
	// maxTestTime is the virtual time after which a test counts as stuck.
	maxTestTime = time.Hour
	// maxTestWork is the same limit for time spent working. It is the default timeout of `go test`.
	maxTestWork = 10 * time.Minute
	// timeSlice is the time after which busy goroutines are interrupted, so that timers can fire. It is
	// also the shortest step, which keeps a loop with a tiny sleep from slowing down a test.
	timeSlice = 100 * time.Microsecond
	// With an odd seed, one in stallOdds scheduling points pauses for up to maxTestStall. A busy
	// machine does the same, so a test must tolerate it.
	stallOdds    = 100
	maxTestStall = 5 * time.Millisecond
	// testDeadlockInterval is the time between two checks for a deadlock.
	testDeadlockInterval = 3 * time.Second
	// A failure mentions work that has taken at least this long, and this share of the test's time.
	notableWork        = 10 * time.Millisecond
	notableWorkPercent = 25
)

// The virtual time that work takes.
const (
	pointCost = time.Microsecond
	// A lab spends most of its time encoding its log, which passes no scheduling point.
	encodedByteCost = 3 * time.Nanosecond
	// The slowdown grows by one for each slowdownInterval of load, up to maxSlowdown.
	slowdownInterval = 50 * time.Millisecond
	maxSlowdown      = 8
)

// cpu makes work take virtual time, so that a client that never sleeps cannot stop the clock.
//
// At a realistic speed, such a client would need a real second for each virtual one. The CPU therefore
// slows down while it works more than it waits. The slowdown is limited, so that heartbeats
// stay on time and the course's speed tests pass.
type cpu struct {
	node *runtime.RwNode
	// load rises with busy time, and falls with idle time.
	load time.Duration
	// busy is the total time spent working.
	busy time.Duration
	// occupied also counts the pauses of busy loops, of which the latest ends at pausedUntil.
	occupied    time.Duration
	pausedUntil int64
	// isCharged caches the results of charges.
	isCharged map[uintptr]bool
}

// charges returns whether the point at pc takes time. Those of the standard library do not, because they
// depend on print statements and on the garbage collector.
func (c *cpu) charges(pc uintptr) bool {
	isCharged, isKnown := c.isCharged[pc]
	if !isKnown {
		isCharged = !strings.HasPrefix(frameAt(pc).File, standardLibrary)
		c.isCharged[pc] = isCharged
	}
	return isCharged
}

// work advances the clock for one scheduling point, and for the bytes encoded since the previous one.
func (c *cpu) work() {
	cost := pointCost + time.Duration(c.node.EncodedBytes)*encodedByteCost
	c.node.EncodedBytes = 0

	slowdown := min(1+c.load/slowdownInterval, maxSlowdown)
	c.node.Advance(int64(cost * slowdown))
	if c.node.IsSliceOver() {
		runtime.Gosched()
	}
}

// record accounts for one step, and for the wait until the next.
func (c *cpu) record(busy, idle time.Duration) {
	c.busy += busy
	c.load = min(max(c.load+busy-idle, 0), maxSlowdown*slowdownInterval)
}

// noteWork warns that a failure may be due to the cost of work, if that was much of the time since start.
func (c *cpu) noteWork(start int64) {
	percent := 100 * int64(c.occupied) / max(c.node.Now()-start, 1)
	if c.occupied >= notableWork && percent >= notableWorkPercent {
		fmt.Fprintf(stderr, "note: busy code took %d%% of this test's virtual time, and may be much faster on a real machine.\n", percent)
		fmt.Fprintln(stderr, "help: if the test failed for being slow, confirm that with plain `go test`.")
	}
}

// UseVirtualTime makes the tests run deterministically, with the seed in RAFTWORKS_SEED. `raftworks go
// test` adds a call to the package under test, whose import path is implementation.
func UseVirtualTime(implementation string) {
	seed, err := strconv.ParseUint(os.Getenv("RAFTWORKS_SEED"), 10, 64)
	if err != nil {
		// The tests are only being listed.
		return
	}

	s := newScheduler(implementation, seed, randomDelay(seed))
	s.cpu = &cpu{node: s.node, isCharged: map[uintptr]bool{}}
	s.node.IsNoisy = true

	// Tests get the kind of timer that go.mod selects, as under `go test`.
	os.Unsetenv("GODEBUG")
	runtime.RwMayExit = true
	runtime.RwRunMain = func(main func()) { s.runTests(main, epoch+int64(seed%1e9)) }
}

// randomDelay returns the policy for scheduling points. Six consecutive seeds cover each combination of
// stalls and yields.
func randomDelay(seed uint64) func(*operation, bool) {
	hasStalls := seed%2 == 1
	yieldPercent := []uint32{0, 10, 50}[seed/2%3]

	return func(_ *operation, holdsLock bool) {
		if hasStalls && !holdsLock && runtime.RwChoose(stallOdds) == 0 {
			time.Sleep(time.Duration(runtime.RwChoose(uint32(maxTestStall))))
		}
		if runtime.RwChoose(100) < yieldPercent {
			runtime.Gosched()
		}
	}
}

// runTests runs the main function that `go test` has generated, which ends the process.
func (s *scheduler) runTests(main func(), start int64) {
	runtime.RwTestsFailed = func() { s.cpu.noteWork(start) }
	s.node.Go(main)

	now := start
	for {
		s.node.SliceEnd = now + int64(timeSlice)
		next := s.run(now)
		s.checkDeadlock(now, testDeadlockInterval)

		switch {
		case s.failure != nil:
			s.cpu.noteWork(start)
			exit(1, "panic: "+s.failure.text, s.failure.stack)
		case next == 0:
			s.exitStuck("deadlock: all goroutines are blocked, and no timer is set")
		case next > start+int64(maxTestTime):
			s.exitStuck("the test has not ended after an hour of virtual time")
		case s.cpu.busy > maxTestWork:
			s.exitStuck("the test has not ended after working for ten minutes of virtual time")
		}

		end := s.node.Now()
		next = max(next, end, s.node.SliceEnd)
		s.cpu.record(time.Duration(end-now), time.Duration(next-end))
		s.cpu.occupied += time.Duration(min(max(end, s.cpu.pausedUntil), next) - now)

		now = next
		collectGarbage()
	}
}

func (s *scheduler) exitStuck(text string) {
	running := stacks("A goroutine is running", s.node.Runnable())
	exit(1, text, append(running, s.blockedStacks()...))
}
