// These tests never let all goroutines wait. Those whose names begin with TestBusy have no bug.

package kvraft

import (
	"context"
	"encoding/gob"
	"fmt"
	"io"
	"log"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"busy/wire"
)

func TestBusyClientSeesTimer(t *testing.T) {
	var isReady atomic.Bool
	time.AfterFunc(time.Second, func() { isReady.Store(true) })
	requests := 0
	for ; !wire.Ask(isReady.Load); requests++ {
		if os.Getenv("VERBOSE") != "" && requests < 2000 {
			log.Print("asking again")
		}
	}
	fmt.Println("Requests:", requests, time.Now().UnixNano())
}

func TestBusyPollingOfClock(t *testing.T) {
	for start := time.Now(); time.Since(start) < time.Second; {
	}
}

func TestBusyPollingWithoutBlocking(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	for ctx.Err() == nil {
	}

	var lock sync.RWMutex
	lock.Lock()
	for _, try := range []func() bool{lock.TryLock, lock.TryRLock} {
		time.AfterFunc(time.Second, lock.Unlock)
		for !try() {
		}
	}
}

func TestFailsAfterWork(t *testing.T) {
	TestBusyPollingOfClock(t)
	t.Fail()
}

func TestFailsAfterSleep(t *testing.T) {
	time.Sleep(time.Minute)
	TestFailsAfterWork(t)
}

func TestBusyPollingWithLock(t *testing.T) {
	var outer, inner sync.Mutex
	outer.Lock()
	// This goroutine waits for longer than a deadlock needs to be reported.
	go outer.Lock()
	for start := time.Now(); time.Since(start) < 70*time.Second; {
		inner.Lock()
		inner.Unlock()
	}
	outer.Unlock()
}

func TestBusyEncodingSlowsDownUntilIdle(t *testing.T) {
	state := make([]byte, 100_000)
	persist := func() time.Duration {
		start := time.Now()
		wire.Ask(func() bool { return gob.NewEncoder(io.Discard).Encode(state) == nil })
		return time.Since(start)
	}
	first := persist()
	for i := 0; i < 1000; i++ {
		persist()
	}
	busy := persist()
	time.Sleep(time.Second)
	rested := persist()
	if first < 300*time.Microsecond || busy < 7*first || busy > 9*first || rested > 2*first {
		t.Fatal(first, busy, rested)
	}
}

func TestNeverEnds(t *testing.T) {
	var outer, inner sync.Mutex
	outer.Lock()
	for {
		inner.Lock()
		inner.Unlock()
	}
}

func TestPollsAtomic(t *testing.T) {
	var isReady atomic.Bool
	time.AfterFunc(time.Second, func() { isReady.Store(true) })
	for !isReady.Load() {
	}
}

func TestStaleTick(t *testing.T) {
	timer := time.NewTimer(time.Millisecond)
	time.Sleep(100 * time.Millisecond)
	timer.Reset(time.Hour)
	fmt.Println("Stale ticks:", len(timer.C))
}
