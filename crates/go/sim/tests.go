package sim

// This file runs a package's own tests as one node.

import (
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

// UseVirtualTime makes the tests run deterministically, with the seed in RAFTWORKS_SEED. `raftworks go
// test` adds a call to the package under test, whose import path is implementation.
func UseVirtualTime(implementation string) {
	seed, err := strconv.ParseUint(os.Getenv("RAFTWORKS_SEED"), 10, 64)
	if err != nil {
		// The tests are only being listed.
		return
	}
	yieldPercent := []uint32{0, 10, 50}[seed/2%3]
	s := newScheduler(implementation, seed, func(_ *operation, holdsLock bool) {
		if seed%2 == 1 && !holdsLock && runtime.RwChoose(stallOdds) == 0 {
			time.Sleep(time.Duration(runtime.RwChoose(uint32(maxTestStall))))
		}
		if runtime.RwChoose(100) < yieldPercent {
			runtime.Gosched()
		}
	})
	s.cpu = &cpu{node: s.node, isCharged: map[uintptr]bool{}}
	s.node.IsNoisy = true
	// Tests get the kind of timer that go.mod selects, as under `go test`.
	os.Unsetenv("GODEBUG")
	runtime.RwMayExit = true
	runtime.RwRunMain = func(main func()) { s.runTests(main, epoch+int64(seed%1e9)) }
}

// runTests runs the main function that `go test` has generated, which ends the process.
func (s *scheduler) runTests(main func(), start int64) {
	s.node.Go(main)
	for now := start; ; collectGarbage() {
		s.node.SliceEnd = now + int64(timeSlice)
		next := s.run(now)
		s.checkDeadlock(now, 3*time.Second, false)
		switch {
		case s.failure != nil:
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
		now = next
	}
}

func (s *scheduler) exitStuck(text string) {
	all := s.node.Blocked()
	sortByTime(all)
	running := stacks("A goroutine is running", s.node.Runnable())
	exit(1, text, append(running, stacks("A goroutine is blocked", all)...))
}
