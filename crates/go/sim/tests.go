package sim

// This file runs a package's own tests as one node.

import (
	"os"
	"runtime"
	"strconv"
	"time"
)

const (
	// maxTestTime is the virtual time after which a test counts as stuck.
	maxTestTime = time.Hour
	// minTestStep keeps a loop with a tiny sleep from slowing down a test.
	minTestStep = 100 * time.Microsecond
	// With an odd seed, one in stallOdds scheduling points pauses for up to maxTestStall. A busy
	// machine does the same, so a test must tolerate it.
	stallOdds    = 100
	maxTestStall = 5 * time.Millisecond
)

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
	s.isTest, s.node.IsNoisy = true, true
	runtime.RwMayExit = true
	runtime.RwRunMain = func(main func()) { s.runTests(main, epoch+int64(seed%1e9)) }
}

// runTests runs the main function that `go test` has generated, which ends the process.
func (s *scheduler) runTests(main func(), start int64) {
	s.node.Go(main)
	for now := start; ; collectGarbage() {
		next := s.run(now)
		s.checkDeadlock(now, 3*time.Second, false)
		switch {
		case s.failure != nil:
			exit(1, "panic: "+s.failure.text, s.failure.stack)
		case next == 0:
			s.exitStuck("deadlock: all goroutines are blocked, and no timer is set")
		case next > start+int64(maxTestTime):
			s.exitStuck("the test has not ended after an hour of virtual time")
		}
		now = max(next, now+int64(minTestStep))
	}
}

func (s *scheduler) exitStuck(text string) {
	all := s.node.Blocked()
	sortByTime(all)
	exit(1, text, stacks("A goroutine is blocked", all))
}
