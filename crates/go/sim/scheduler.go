package sim

// This file finds the points at which a goroutine can be delayed.

import (
	"fmt"
	"hash/fnv"
	"path"
	"runtime"
	"slices"
	"strings"
	"time"
)

const (
	// pointNumbers is the number of values that the protocol has for scheduling points.
	pointNumbers = 1000
	// A goroutine that passes maxSpins points without waiting is polling in a busy loop. It then sleeps
	// for spinPause, so that time passes. So does every goroutine once a step has had maxPoints.
	maxSpins  = 1000
	maxPoints = 100_000
	spinPause = 5 * time.Millisecond
	// laterSpins replaces maxSpins where that has happened before, or a search would be too slow.
	laterSpins = 20
	// epoch is the virtual time at which runs begin, in nanoseconds since 1970.
	epoch int64 = runtime.RwEpochSeconds * 1e9
)

// operation is a lock, a channel operation or a call in the implementation.
type operation struct {
	pc    uintptr
	kind  runtime.RwPointKind
	frame runtime.Frame
	// points has an entry for each caller that was seen, by its program counter.
	points map[uintptr]*point
}

// point is an operation together with the call of the function that contains it. Code that takes its
// lock in a helper function would otherwise have only one point.
type point struct {
	// number does not depend on lines, so that a scenario keeps its effect when the user adds print
	// statements.
	number uint64
	place  string
}

var operationNames = map[runtime.RwPointKind]string{
	runtime.RwLocking: "the lock",
	runtime.RwChannel: "the channel operation",
	runtime.RwYield:   "the yield",
	runtime.RwCall:    "the call",
}

// operations has an entry for each program counter that was seen. It is nil outside the implementation.
// Other packages have caches, so the operations in them depend on what the process has done before.
var operations = map[uintptr]*operation{}

// scheduler runs the goroutines of one node.
type scheduler struct {
	node *runtime.RwNode
	// implementation is the import path of the code under test.
	implementation string
	// delay may pause the goroutine before an operation, or let another go first.
	delay func(op *operation, holdsLock bool)
	// points counts the points in the current step.
	points int
	// polled has the operations at which a busy loop was paused.
	polled map[*operation]bool
	// isAtomic is set while nothing may be delayed.
	isAtomic bool
	// observers is the number of calls of Node.Observe that have not finished.
	observers int
	// cpu is set in a test. In a search, work takes no time.
	cpu      *cpu
	failure  *failure
	deadlock deadlockWatch
}

func newScheduler(implementation string, seed uint64, delay func(*operation, bool)) *scheduler {
	s := &scheduler{implementation: implementation, delay: delay, polled: map[*operation]bool{}}
	s.node = runtime.RwNew(seed, s)
	return s
}

// run runs the node at this time until all goroutines are blocked. It returns the time of the next
// timer, or 0.
func (s *scheduler) run(now int64) int64 {
	s.points = 0
	next, stuck := s.node.Run(now)
	if stuck != nil {
		exitInterrupted(stack(stuck))
	}
	return next
}

// Point implements runtime.RwHooks.
func (s *scheduler) Point(pc uintptr, kind runtime.RwPointKind, holdsLock bool) {
	op := s.operationAt(pc, kind)
	isWork := s.cpu != nil && (op != nil || kind == runtime.RwPolling || s.cpu.charges(pc))
	if isWork {
		s.cpu.work()
	} else if op == nil || s.isAtomic {
		return
	}

	s.points++
	spins := runtime.RwSpin(kind)
	isBusy := spins > s.spinLimit(op) || s.points > maxPoints
	if isBusy && !holdsLock {
		s.pauseBusyLoop(op)
	}

	if op != nil {
		s.delay(op, holdsLock)
	}
}

// operationAt returns the operation at pc, or nil outside the implementation.
func (s *scheduler) operationAt(pc uintptr, kind runtime.RwPointKind) *operation {
	op, isKnown := operations[pc]
	if !isKnown {
		if frame := frameAt(pc); s.isInImplementation(frame) {
			op = &operation{pc: pc, kind: kind, frame: frame, points: map[uintptr]*point{}}
		}
		operations[pc] = op
	}
	return op
}

// spinLimit returns the number of points without waiting after which a goroutine is paused at op.
func (s *scheduler) spinLimit(op *operation) int {
	if s.cpu == nil && s.polled[op] {
		return laterSpins
	}
	return maxSpins
}

func (s *scheduler) pauseBusyLoop(op *operation) {
	s.polled[op] = true
	if s.cpu != nil {
		s.cpu.pausedUntil = s.node.Now() + int64(spinPause)
	}
	time.Sleep(spinPause)
}

// point returns the point at which the goroutine is about to perform op.
func (s *scheduler) point(op *operation) *point {
	// Skip Callers, this function, stallAt and Point.
	var pcs [12]uintptr
	stack := pcs[:runtime.Callers(4, pcs[:])]
	var callerPC uintptr
	if i := slices.Index(stack, op.pc); 0 <= i && i+1 < len(stack) {
		callerPC = stack[i+1]
	}
	if p := op.points[callerPC]; p != nil {
		return p
	}

	hash := fnv.New64a()
	fmt.Fprint(hash, op.frame.Function, op.kind)
	place := fmt.Sprintf("before %s at %s", operationNames[op.kind], position(op.frame))
	if caller := frameAt(callerPC); s.isInImplementation(caller) {
		fmt.Fprint(hash, caller.Function)
		place += ", called from " + position(caller)
	}

	p := &point{number: hash.Sum64() % pointNumbers, place: place}
	op.points[callerPC] = p
	return p
}

func frameAt(pc uintptr) runtime.Frame {
	frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	return frame
}

// isInImplementation returns whether a frame is in the package under test, in its tests, or below it.
func (s *scheduler) isInImplementation(frame runtime.Frame) bool {
	// The linker escapes the dots in the last element of a path.
	rest, ok := strings.CutPrefix(strings.ReplaceAll(frame.Function, "%2e", "."), s.implementation)
	return ok && strings.IndexAny(strings.TrimPrefix(rest, "_test"), "./") == 0
}

func position(frame runtime.Frame) string {
	return fmt.Sprintf("%s:%d", path.Base(frame.File), frame.Line)
}

// Point makes the call of the function that calls it a scheduling point. Use it at the start of an
// adapter's methods, so that a goroutine can stall between preparing a request and sending it.
// skip is the number of further calls between that function and the implementation.
func Point(skip int) {
	var pcs [1]uintptr
	runtime.Callers(3+skip, pcs[:])
	runtime.RwPoint(pcs[0])
}
