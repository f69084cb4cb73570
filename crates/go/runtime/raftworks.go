// An overlay adds this file to package runtime, and src/patch.rs lists the edits that call it. It gives
// each simulated node its own clock, run queue and random numbers. All policy is in package sim.
//
// The process must run on one thread, and collect garbage only between steps.

package runtime

// RwPointKind is the operation at a scheduling point.
type RwPointKind uint8

const (
	RwLocking RwPointKind = iota
	RwChannel
	RwYield
	RwCall
	// RwPolling is a reading of the clock or a context, or a TryLock, by a goroutine that does nothing else.
	RwPolling
)

// RwHooks are called in a goroutine of the node, and have no scheduling points themselves.
type RwHooks interface {
	// Point is called before an operation at pc that the scheduler may delay.
	Point(pc uintptr, kind RwPointKind, holdsLock bool)
	// Fail is called instead of ending the process. The node never runs again.
	Fail(value any)
	// Use is called before the node uses something that is not simulated.
	Use(what string)
}

// RwNode is a set of goroutines that run only inside Run.
type RwNode struct {
	// IsNoisy makes runnable goroutines run in a random order, and not first in, first out. Starting or
	// resuming one then takes up to a microsecond, so that two of them never read the same time.
	IsNoisy bool
	// SliceEnd, if set, is the time at which Run returns although goroutines are runnable.
	SliceEnd int64
	// EncodedBytes counts the output of encoding/gob.
	EncodedBytes int64

	bubble     synctestBubble
	hooks      RwHooks
	runnable   guintptr // A list that is linked through schedlink, newest first.
	count      uint64   // The length of that list.
	seed, step uint64
	// The scheduler and math/rand have separate streams of random numbers.
	schedulerRandom, userRandom uint64
	hasFailed                   bool
}

// rwGoroutine is a field of each goroutine.
type rwGoroutine struct {
	parkedAt int64
	locks    int32 // The locks that it holds or waits for.
	spins    int32 // The calls of RwSpin since it last waited.
	readings int32 // Its readings of the clock since it last waited or passed another kind of point.
	isInHook bool
	// sender, if set, gets the stack of the goroutine from which this one receives a value.
	sender []uintptr
}

// RwEpochSeconds is the time outside nodes, in seconds since 1970. No node's clock starts earlier.
const RwEpochSeconds = 1_700_000_000

const (
	// The checks of sysmon, 10 ms apart, after which a step is interrupted.
	rwMaxChecks = 500
	// The size of the heap at which that happens earlier.
	rwMaxHeap = 2 << 30
	// The size of a goroutine's stack, in bytes, above which a recursion counts as endless.
	rwMaxStack = 32 << 20
	// The readings of the clock in a row that are not scheduling points. A logger reads the clock, and
	// adding a print statement must not change a run.
	rwFreeReadings = 1000
)

var (
	// RwRunMain, if set, replaces the main function, which it receives.
	RwRunMain func(main func())
	// RwMayExit is set while os.Exit ends the process, and not only the node.
	RwMayExit bool
	// RwTestsFailed is called after the tests have run, if one has failed.
	RwTestsFailed = func() {}
	// RwStackOverflowed is set once a step was interrupted because of the size of a stack.
	RwStackOverflowed bool
	// RwOutputBudget is the number of bytes that nodes may still print.
	RwOutputBudget int64 = 1<<63 - 1

	rwCurrent    *RwNode  // The node inside Run.
	rwDriver     guintptr // The caller of Run.
	rwLatest     guintptr // The goroutine that was scheduled last.
	rwScheduling bool     // Whether the driver is waiting for the node.
	rwInStep     bool
	rwChecks     int // The number of sysmon's checks in this step.
	rwIsStuck    bool
)

// rwMix is the output function of SplitMix64.
//
//go:nosplit
func rwMix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// rwNext advances a SplitMix64 generator.
//
//go:nosplit
func rwNext(state *uint64) uint64 {
	*state += 0x9e3779b97f4a7c15
	return rwMix(*state)
}

// rwNodeOf returns the node of a goroutine, or nil.
//
//go:nosplit
func rwNodeOf(gp *g) *RwNode {
	if gp.bubble == nil {
		return nil
	}
	return gp.bubble.rw
}

// RwNew creates a node without goroutines.
func RwNew(seed uint64, hooks RwHooks) *RwNode {
	// Most goroutines are short-lived, and would spend much of their time growing their stacks.
	debug.adaptivestackstart, startingStackSize = 0, 16<<10

	n := &RwNode{
		hooks:           hooks,
		seed:            rwNext(&seed),
		schedulerRandom: rwNext(&seed),
		userRandom:      rwNext(&seed),
	}
	n.bubble.rw = n
	return n
}

// Go starts a goroutine in the node. It runs in the next call of Run.
func (n *RwNode) Go(f func()) {
	// A new goroutine inherits the bubble of its creator.
	gp := getg()
	outer := gp.bubble
	gp.bubble = &n.bubble
	go f()
	gp.bubble = outer
}

// Run sets the node's clock, and runs its goroutines until all are blocked or the slice is over. It
// returns the time at which it has more to do, or 0. If the watchdog interrupts it, it returns the stack
// of the goroutine that ran last.
func (n *RwNode) Run(now int64) (next int64, stuck []uintptr) {
	b := &n.bubble
	b.now = max(b.now, now)
	n.step++
	rwCurrent = n
	rwChecks = 0
	rwIsStuck = false

	rwInStep = true
	for !n.hasFailed && !rwIsStuck {
		systemstack(func() { b.timers.check(now, b) })

		// A goroutine that a package has started, such as a logger, belongs to no node. One may wait for it.
		for n.isDone() && !runqempty(getg().m.p.ptr()) && !rwIsStuck {
			mcall(gosched_m)
		}
		if n.isDone() {
			break
		}

		// The scheduler now calls pick, which resumes this goroutine when the node is done.
		rwDriver.set(getg())
		rwScheduling = true
		gopark(nil, nil, waitReasonSynctestRun, traceBlockSynctest, 0)
	}
	rwInStep = false

	if rwIsStuck {
		return 0, rwStack(rwLatest.ptr())
	}
	if n.count > 0 && n.IsSliceOver() {
		return b.now, nil
	}

	// Discard the timers that were stopped, so that nobody wakes the node for them.
	systemstack(func() {
		b.timers.lock()
		b.timers.adjust(b.now, true)
		b.timers.unlock()
	})
	return b.timers.wakeTime(), nil
}

func (n *RwNode) isDone() bool { return n.count == 0 || n.IsSliceOver() }

// IsSliceOver returns whether Run returns as soon as the current goroutine yields.
func (n *RwNode) IsSliceOver() bool { return n.SliceEnd != 0 && n.bubble.now >= n.SliceEnd }

// Now returns the time on the node's clock.
func (n *RwNode) Now() int64 { return n.bubble.now }

// Advance moves the node's clock. The timers that become due fire in the next call of Run.
func (n *RwNode) Advance(nanoseconds int64) { n.bubble.now += nanoseconds }

func (n *RwNode) passTime() { n.Advance(int64(1 + rwNext(&n.schedulerRandom)%1000)) }

// rwSpawn prepares a new goroutine, which may reuse the memory of an old one.
func rwSpawn(gp *g) {
	gp.rw = rwGoroutine{}
	if n := rwNodeOf(gp); n != nil && n.IsNoisy {
		n.passTime()
	}
}

func (n *RwNode) put(gp *g) {
	gp.schedlink = n.runnable
	n.runnable.set(gp)
	n.count++
}

// pick returns the next runnable goroutine, or else the driver.
func (n *RwNode) pick() *g {
	if n.isDone() || n.hasFailed || rwIsStuck {
		rwScheduling = false
		casgstatus(rwDriver.ptr(), _Gwaiting, _Grunnable)
		return rwDriver.ptr()
	}

	// The oldest goroutine is the last in the list.
	skip := n.count - 1
	if n.IsNoisy {
		n.passTime()
		skip = rwNext(&n.schedulerRandom) % n.count
	}

	link := &n.runnable
	for ; skip > 0; skip-- {
		link = &link.ptr().schedlink
	}
	gp := link.ptr()
	*link, gp.schedlink = gp.schedlink, 0
	n.count--
	rwLatest.set(gp)
	return gp
}

// rwWatch runs on sysmon's thread, and interrupts a step that does not end. It always returns true.
func rwWatch() bool {
	// A goroutine may wait for any time to print to a pipe.
	if gp := rwLatest.ptr(); rwInStep && gp != nil && readgstatus(gp) != _Gsyscall {
		rwChecks++
		if rwChecks > rwMaxChecks || RwHeap() > rwMaxHeap {
			rwIsStuck = true
			preemptone(allp[0])
		}
	}
	return true
}

// rwStackGrew interrupts a step in which a goroutine's stack has become too large.
func rwStackGrew(gp *g) {
	if rwScheduling && gp.stack.hi-gp.stack.lo > rwMaxStack {
		rwIsStuck, RwStackOverflowed = true, true
		gp.preempt, gp.stackguard0 = true, stackPreempt
	}
}

// Drop frees the node's goroutines without running their deferred calls, as a crash would. It follows
// gdestroy. Goroutines that wait for a semaphore are in a global table, and so are leaked.
func (n *RwNode) Drop() {
	systemstack(func() {
		pp := getg().m.p.ptr()
		forEachGRace(func(gp *g) {
			if gp.bubble != &n.bubble {
				return
			}
			status := readgstatus(gp)
			if status == _Gwaiting && rwIsSemaphoreWait(gp.waitreason) {
				return
			}

			// Its channels may outlive it, and must not point into its stack.
			for waiting := gp.waiting; waiting != nil; waiting = waiting.waitlink {
				waiting.elem.set(nil)
			}

			casgstatus(gp, status, _Gdead)
			gcController.addScannableStack(pp, -int64(gp.stack.hi-gp.stack.lo))
			rwReset(gp)
			gfput(pp, gp)
		})
	})
}

func rwIsSemaphoreWait(reason waitReason) bool {
	return reason.isMutexWait() || reason == waitReasonSemacquire ||
		reason == waitReasonSyncWaitGroupWait || reason == waitReasonSynctestWaitGroupWait
}

// rwReset clears the fields of a dead goroutine, so that the runtime can reuse it.
func rwReset(gp *g) {
	gp._defer = nil
	gp._panic = nil
	gp.param = nil
	gp.timer = nil
	gp.bubble = nil
	gp.waiting = nil
	gp.waitreason = waitReasonZero
	gp.activeStackChans = false
	gp.schedlink = 0
	gp.labels = nil
	gp.parkingOnChan.Store(false)
	gp.selectDone.Store(0)
}

// RwBlocked describes a goroutine that is blocked.
type RwBlocked struct {
	Since                   int64
	WaitsForLock, HoldsLock bool
	g                       *g
}

// Stack returns the goroutine's program counters. It is valid until the node runs again.
func (b RwBlocked) Stack() []uintptr { return rwStack(b.g) }

// Blocked returns the node's goroutines between two steps.
func (n *RwNode) Blocked() (all []RwBlocked) {
	forEachGRace(func(gp *g) {
		if gp.bubble == &n.bubble && readgstatus(gp) == _Gwaiting {
			waits := gp.waitreason.isMutexWait()
			// The count includes the lock that it waits for.
			holds := gp.rw.locks > 1 || gp.rw.locks == 1 && !waits
			all = append(all, RwBlocked{Since: gp.rw.parkedAt, WaitsForLock: waits, HoldsLock: holds, g: gp})
		}
	})
	return all
}

// Runnable returns the goroutines that the end of a slice has interrupted.
func (n *RwNode) Runnable() (all []RwBlocked) {
	for gp := n.runnable.ptr(); gp != nil; gp = gp.schedlink.ptr() {
		all = append(all, RwBlocked{Since: n.bubble.now, HoldsLock: gp.rw.locks > 0, g: gp})
	}
	return all
}

func rwStack(gp *g) []uintptr {
	pcs := make([]uintptr, 64)
	if readgstatus(gp) == _Gdead {
		return pcs[:0]
	}
	return pcs[:gcallers(gp, 0, pcs)]
}

// rwPark notes that the current goroutine begins to wait.
func rwPark() {
	if gp := getg(); gp.bubble != nil {
		gp.rw.parkedAt = gp.bubble.now
		gp.rw.spins, gp.rw.readings = 0, 0
	}
}

// RwSpin counts a scheduling point, and returns their number since the goroutine last waited.
func RwSpin(kind RwPointKind) int {
	gp := getg()
	if kind != RwPolling {
		gp.rw.readings = 0
	}
	gp.rw.spins++
	return int(gp.rw.spins)
}

// rwEnterHook returns the node if the goroutine may call a hook now.
func rwEnterHook(gp *g) *RwNode {
	n := rwNodeOf(gp)
	// The functions of timers run on the system stack.
	if n == nil || gp.rw.isInHook || gp != gp.m.curg || gp.m.locks > 0 {
		return nil
	}
	gp.rw.isInHook = true
	return n
}

func rwPoint(pc uintptr, kind RwPointKind) {
	gp := getg()
	if n := rwEnterHook(gp); n != nil {
		n.hooks.Point(pc, kind, gp.rw.locks > 0)
		gp.rw.isInHook = false
	}
}

// RwPoll counts an operation with which a loop may wait for time to pass.
func RwPoll() {
	if gp := getg(); gp.rw.readings < rwFreeReadings {
		gp.rw.readings++
	} else {
		rwPoint(0, RwPolling)
	}
}

// RwCountEncoded adds to the current node's EncodedBytes.
func RwCountEncoded(bytes int) {
	if n := rwNodeOf(getg()); n != nil {
		n.EncodedBytes += int64(bytes)
	}
}

// RwPoint is a scheduling point for the call at pc.
func RwPoint(pc uintptr) { rwPoint(pc, RwCall) }

// RwLock is a scheduling point, after which the goroutine has this many more locks.
func RwLock(pc uintptr, locks int32) {
	rwPoint(pc, RwLocking)
	getg().rw.locks += locks
}

// RwUnlock counts the release of a lock.
func RwUnlock() {
	if gp := getg(); gp.rw.locks > 0 {
		gp.rw.locks--
	}
}

// RwFail ends the current node. Outside a node, it returns.
func RwFail(value any) {
	gp := getg()
	if n := rwNodeOf(gp); n != nil {
		gp.rw.isInHook = true
		n.hooks.Fail(value)
		n.hasFailed = true
		gopark(nil, nil, waitReasonSelectNoCases, traceBlockForever, 0)
	}
}

// RwUse reports that the current node is about to use something that is not simulated.
func RwUse(what string) {
	gp := getg()
	if n := rwEnterHook(gp); n != nil {
		n.hooks.Use(what)
		gp.rw.isInHook = false
	}
}

// RwRecordSender sets the buffer for the stack of each goroutine that hands the caller a value through an
// unbuffered channel. It must be on the heap, or nil.
func RwRecordSender(pcs []uintptr) { getg().rw.sender = pcs }

// rwHandOver records the stack of the sender, if the receiver has asked for it.
func rwHandOver(sender, receiver *g) {
	switch pcs := receiver.rw.sender; {
	case pcs == nil:
	case sender == getg():
		callers(0, pcs)
	default:
		gcallers(sender, 0, pcs)
	}
}

// RwDropsOutput counts a write to the file with this name, and returns whether it exceeds the budget.
func RwDropsOutput(name string, bytes int) bool {
	if !RwInNode() || name != "/dev/stdout" && name != "/dev/stderr" {
		return false
	}

	// The budget turns negative with this write, so the warning is printed once per step.
	if 0 <= RwOutputBudget && RwOutputBudget < int64(bytes) {
		print("raftworks: the server prints too much at once, so the rest of this step's output is dropped\n")
	}
	RwOutputBudget -= int64(bytes)
	return RwOutputBudget < 0
}

// RwUnseededRand returns a number that differs between calls and between runs.
func RwUnseededRand() uint64 { return rwMix(uint64(nanotime())) }

// RwInNode returns whether the goroutine belongs to a node.
func RwInNode() bool { return rwNodeOf(getg()) != nil }

// RwRand is the source of math/rand and crypto/rand.
func RwRand() uint64 {
	if n := rwNodeOf(getg()); n != nil {
		return rwNext(&n.userRandom)
	}
	return rand()
}

// RwChoose returns a random number below limit, for a decision of the scheduler.
func RwChoose(limit uint32) uint32 {
	if n := rwNodeOf(getg()); n != nil {
		return uint32(rwNext(&n.schedulerRandom) % uint64(limit))
	}
	return cheaprandn(limit)
}

// RwHeap returns the size of the heap, including garbage.
func RwHeap() uint64 { return gcController.heapLive.Load() }
