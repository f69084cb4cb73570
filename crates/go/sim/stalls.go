package sim

// This file pauses goroutines as the input "stall" demands.

import (
	"raftworks"
	"runtime"
	"time"
)

const (
	// maxStallUs keeps the duration of a stall from overflowing in nanoseconds.
	maxStallUs = 1 << 50
	// A stall of only callPoint pauses a goroutine at the timeout of a call, and nowhere else. Random stalls
	// have wider ranges, so only the opening leader-returns.raft has one.
	callPoint = pointNumbers - 1
)

// stallRequest is the latest input "stall".
type stallRequest struct {
	raftworks.Stall
	// used has the points at which a goroutine has been paused already.
	used map[*point]bool
	// hasChosenCall is set once a stall for a call has been assigned to one.
	hasChosenCall bool
	// ended is closed to end the pauses in progress.
	ended chan struct{}
}

func (r *stallRequest) isForCall() bool { return r.DurationUs > 0 && r.FirstPoint == callPoint }

func stallDuration(us uint64) time.Duration {
	return time.Duration(min(us, maxStallUs)) * time.Microsecond
}

// stallAt pauses the goroutine if the scenario says so. Otherwise, goroutines run in the order in which
// they became ready, so that a report can name each delay that a race needs.
func (n *Node) stallAt(op *operation, holdsLock bool) {
	request := &n.stall
	if holdsLock || request.DurationUs == 0 || request.isForCall() {
		return
	}
	p := n.scheduler.point(op)
	if p.number < request.FirstPoint || p.number > request.LastPoint || request.used[p] {
		return
	}

	request.used[p] = true
	n.Outputs.Stalled(request.DurationUs, p.place)
	select {
	case <-time.After(stallDuration(request.DurationUs)):
	case <-request.ended:
	}
}

// lengthenCall returns a function that waits for the reply to a new call after its timeout, or nil if no
// stall is for this call.
//
// The stall takes the next call to the server that has replied last. Other servers may be unreachable, and
// an implementation that has one call per peer would stop sending to them.
func (n *Node) lengthenCall(to uint64) func(<-chan Message) (Message, bool) {
	request := &n.stall
	if !request.isForCall() || request.hasChosenCall || to != n.lastReplier {
		return nil
	}
	request.hasChosenCall = true

	// The stall may be replaced or ended before the timeout.
	durationUs := request.DurationUs
	ended := request.ended
	place := "at the timeout of " + n.scheduler.describeCall() + ", to wait for a late reply"

	return func(replies <-chan Message) (Message, bool) {
		if ended != request.ended {
			return Message{}, false
		}
		n.Outputs.Stalled(durationUs, place)
		n.lateCalls++
		defer func() { n.lateCalls-- }()

		select {
		case reply := <-replies:
			return reply, true
		case <-time.After(stallDuration(durationUs)):
		case <-ended:
		}
		return Message{}, false
	}
}

// describeCall names the line of the implementation from which the goroutine makes a call.
func (s *scheduler) describeCall() string {
	var pcs [32]uintptr
	for _, pc := range pcs[:runtime.Callers(0, pcs[:])] {
		if frame := frameAt(pc); s.isInImplementation(frame) {
			return "the call at " + position(frame)
		}
	}
	return "a call"
}

// endStalls wakes the goroutines that a stall has paused.
func (n *Node) endStalls() {
	close(n.stall.ended)
	n.stall.ended = make(chan struct{})
}
