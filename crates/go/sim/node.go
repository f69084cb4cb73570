package sim

// This file connects the goroutines of a server to the inputs and outputs of the protocol.

import (
	"encoding/json"
	"raftworks"
	"reflect"
	"runtime"
	"slices"
	"time"
)

const (
	// maxStartup is the time for which Start may sleep before the node first reports its status.
	maxStartup = 10 * time.Second
	// Timers are no finer than on a real machine, so a loop with a tiny sleep does not flood the simulator.
	timerResolution = time.Millisecond
	// maxOutputBytes is what a step may print. The protocol allows twice as much.
	maxOutputBytes = 512 << 10
)

// Node is the environment of one server. Its methods are for the node's goroutines, except where they
// say otherwise.
type Node struct {
	// Setup has the settings of the input "start". Its Disk is released once Start has returned.
	Setup raftworks.Setup
	// Outputs collects the outputs of the current step. Use it to apply entries and to answer clients.
	Outputs raftworks.Reply

	config    *Config
	server    Server
	scheduler *scheduler
	// started is closed when Start has returned.
	started    chan struct{}
	hasStarted bool
	// now is the time on the node's clock, and origin that time at now_us 0, in nanoseconds.
	now, origin int64
	wakeAtUs    uint64

	// calls has a channel for the reply to each pending call, by its number.
	calls    map[uint64]chan Message
	lastCall uint64
	// lastReplier is the server whose reply has ended a call most recently.
	lastReplier uint64
	// lateCalls counts the calls that a stall keeps waiting beyond their timeouts.
	lateCalls int
	// served has each call that was received.
	served map[callID]bool

	// lastWrite and lastFlushed are tokens. flushed is closed and replaced after each flush.
	lastWrite, lastFlushed uint64
	flushed                chan struct{}
	// records counts the calls of Write and Persist.
	records uint64

	stall stallRequest

	status  *raftworks.Status
	entries []raftworks.Entry
}

type callID struct{ from, call uint64 }

// envelope is a message on the network. A reply has the number of its request.
type envelope struct {
	Call    uint64 `json:"call"`
	IsReply bool   `json:"is_reply,omitempty"`
	Message
}

// NewNode returns a node that waits for the input "start". [Serve] calls it.
func NewNode(config *Config) *Node {
	return &Node{config: config, calls: map[uint64]chan Message{}, served: map[callID]bool{}}
}

// Call sends a request and waits for the reply. It returns false if none arrives in time.
func (n *Node) Call(to uint64, request Message, timeout time.Duration) (Message, bool) {
	return n.StartCall(to, request, timeout)()
}

// StartCall sends a request, and returns a function that waits for the reply as Call does.
func (n *Node) StartCall(to uint64, request Message, timeout time.Duration) func() (Message, bool) {
	if to == n.Setup.ID {
		return func() (Message, bool) { return n.server.Serve(to, request) }
	}

	n.lastCall++
	call := n.lastCall
	replies := make(chan Message, 1)
	deadline := time.Now().Add(timeout)
	n.calls[call] = replies
	awaitLateReply := n.lengthenCall(to)
	n.Outputs.SendNamed(to, request.Name, envelope{Call: call, Message: request}, request.Info)

	return func() (Message, bool) {
		defer delete(n.calls, call)
		// After the deadline, a select could choose the timer although the reply has arrived.
		if len(replies) > 0 {
			return <-replies, true
		}
		select {
		case reply := <-replies:
			return reply, true
		case <-time.After(time.Until(deadline)):
			if awaitLateReply != nil {
				return awaitLateReply(replies)
			}
			return Message{}, false
		}
	}
}

func (n *Node) receive(from uint64, encoded json.RawMessage) {
	var message envelope
	if err := json.Unmarshal(encoded, &message); err != nil {
		panic(err)
	}

	if message.IsReply {
		if replies := n.calls[message.Call]; replies != nil {
			delete(n.calls, message.Call)
			n.lastReplier = from
			replies <- message.Message
		}
		return
	}

	// An RPC library delivers a request at most once.
	id := callID{from, message.Call}
	if n.served[id] {
		return
	}
	n.served[id] = true

	<-n.started
	if reply, ok := n.server.Serve(from, message.Message); ok {
		n.Outputs.SendNamed(from, reply.Name, envelope{Call: message.Call, IsReply: true, Message: reply}, reply.Info)
	}
}

// Write appends a record, which can be any JSON value, to the disk and starts making it durable. From
// now on, Report must include its effect. Report may call Write too.
func (n *Node) Write(record any) {
	n.records++
	n.lastWrite++
	n.Outputs.Write(record)
	n.Outputs.Flush(n.lastWrite)
}

// Sync blocks the goroutine until all records so far are durable. Other goroutines keep running.
// Under a lock that Report needs, call Outputs.Sync instead, or the reported status goes stale.
func (n *Node) Sync() {
	for write := n.lastWrite; n.lastFlushed < write; {
		<-n.flushed
	}
}

// Persist appends a record to the disk, for storage that has no latency. It returns at once, but later
// outputs, the step's commit index and further inputs wait until the record is durable.
func (n *Node) Persist(record any) {
	n.records++
	n.Outputs.Write(record)
	n.Outputs.Sync()
}

// Observe lets Report run f in a goroutine of the node, which is not delayed. It returns whether f has
// finished. If f has blocked instead, it continues in a later step, and counts as a deadlock if it never does.
func (n *Node) Observe(f func()) (hasFinished bool) {
	isDone := false
	n.scheduler.node.Go(func() {
		n.scheduler.observers++
		f()
		n.scheduler.observers--
		n.scheduler.deadlock.blockedObservations = 0
		isDone = true
	})
	n.Atomically(func() { n.scheduler.run(n.now) })
	return isDone
}

// Atomically calls f without stalls. Report may call it too.
func (n *Node) Atomically(f func()) {
	before := n.scheduler.isAtomic
	n.scheduler.isAtomic = true
	f()
	n.scheduler.isAtomic = before
}

// Step implements raftworks.Node. It handles one input, and runs the node until all goroutines are
// blocked.
func (n *Node) Step(in *raftworks.Input, out *raftworks.Reply) {
	if in.Type == "stacks" {
		out.Stack = n.scheduler.blockedStacks()
		return
	}

	collectGarbage()
	runtime.RwOutputBudget = maxOutputBytes
	if in.Type == "start" {
		n.start(in)
	}

	// Each step takes a nanosecond, which is the time by which a timer fires after its deadline.
	n.origin++
	n.now = n.origin + int64(in.NowUs)*1000
	n.dispatch(in)
	n.scheduler.run(n.now)

	n.scheduler.deadlock.mayHoldLock = n.lastFlushed < n.lastWrite || n.lateCalls > 0
	n.scheduler.checkDeadlock(n.now, n.electionTimeout())
	if n.scheduler.failure == nil {
		n.report(out)
	}

	// Report may have run goroutines through Observe, so the next timer is known only now.
	next := n.scheduler.run(n.now)
	if failure := n.scheduler.failure; failure != nil {
		*out = raftworks.Reply{Seq: out.Seq, Error: failure.text, Stack: failure.stack, ApplyOrder: failure.isApplyOrder}
		return
	}
	n.setTimer(next)
	out.Outputs, n.Outputs.Outputs = n.Outputs.Outputs, nil
}

// setTimer asks the simulator to wake the node for its next timer, which is 0 if it has none.
func (n *Node) setTimer(next int64) {
	// A deadlocked node may have no timer, but must still be checked.
	check := n.scheduler.deadlock.nextCheck
	if next == 0 || next > check+int64(n.electionTimeout()) {
		next = check
	}

	// The next step adds the last nanosecond itself.
	due := max(next-1, n.now+1) - n.origin
	resolution := int64(timerResolution)
	roundedUp := (due + resolution - 1) / resolution * resolution
	if us := uint64(roundedUp) / 1000; us != n.wakeAtUs {
		n.wakeAtUs = us
		n.Outputs.WakeAt(us)
	}
}

func (n *Node) electionTimeout() time.Duration {
	return time.Duration(n.Setup.ElectionTimeoutMaxUs) * time.Microsecond
}

// Drop implements raftworks.Dropper.
func (n *Node) Drop() { n.scheduler.node.Drop() }

func (n *Node) start(in *raftworks.Input) {
	n.Setup = in.Setup
	// Clocks differ in their last digits, because many servers seed a generator with the time.
	n.origin = epoch + in.Seed%int64(time.Millisecond)
	// A restarted server must not reuse the number of a call, which its peers would take for a duplicate.
	n.lastCall = in.Incarnation << 32
	n.scheduler = newScheduler(n.config.Package, uint64(in.Seed), n.stallAt)
}

// dispatch begins to handle an input. Whatever uses a channel of the node runs in one of its goroutines.
func (n *Node) dispatch(in *raftworks.Input) {
	spawn := n.scheduler.node.Go
	switch in.Type {
	case "start":
		spawn(n.startServer)
		n.skipTime(maxStartup, func() bool { return n.hasStarted || n.lastWrite > 0 })
	case "timer":
		n.wakeAtUs = 0
	case "election_timeout":
		n.skipToElection()
	case "message":
		spawn(func() { n.receive(in.From, in.Message) })
	case "flushed":
		spawn(func() { n.finishFlush(in.Token) })
	case "stall":
		n.stall.Stall = in.Stall
		n.stall.used = map[*point]bool{}
		n.stall.hasChosenCall = false
		if in.DurationUs == 0 {
			spawn(n.endStalls)
		}
	default:
		spawn(func() {
			<-n.started
			n.server.Handle(in)
		})
	}
}

func (n *Node) startServer() {
	n.started = make(chan struct{})
	n.flushed = make(chan struct{})
	n.stall.ended = make(chan struct{})

	n.server = n.config.New(n, &n.Setup)
	n.server.Start()
	n.Setup.Disk = nil

	n.hasStarted = true
	close(n.started)
}

// finishFlush wakes the goroutines that wait in Sync.
func (n *Node) finishFlush(token uint64) {
	close(n.flushed)
	n.lastFlushed = token
	n.flushed = make(chan struct{})
}

// skipToElection moves the clock by up to an election timeout. Raft is safe with any clock, so this
// cannot cause a false alarm.
func (n *Node) skipToElection() {
	isLeader := n.status.Role == "leader"
	calls, records := n.lastCall, n.records
	n.skipTime(n.electionTimeout(), func() bool { return isLeader || n.lastCall > calls || n.records > records })
}

// skipTime moves the clock from timer to timer until isDone, by at most limit.
func (n *Node) skipTime(limit time.Duration, isDone func() bool) {
	end := n.now + int64(limit)
	for {
		next := n.scheduler.run(n.now)
		if isDone() || next <= n.now || next > end {
			return
		}

		skipped := max(next-n.now, int64(timerResolution))
		n.origin += skipped
		n.now += skipped
	}
}

// report adds what has changed in the status and the log.
func (n *Node) report(out *raftworks.Reply) {
	status, entries := n.server.Report()
	previous := n.status
	if previous == nil || !reflect.DeepEqual(*previous, status) {
		n.status, out.Status = &status, &status
	}
	if n.config.Capabilities["reports_log"] != true {
		return
	}

	// After a new snapshot, the whole log is reported again.
	same := 0
	if previous != nil && previous.SnapshotIndex == status.SnapshotIndex && previous.SnapshotTerm == status.SnapshotTerm {
		same = commonPrefix(entries, n.entries)
		if same == len(entries) && same == len(n.entries) {
			return
		}
	}

	n.entries = slices.Clone(entries)
	out.Log = &raftworks.Log{
		First:   status.SnapshotIndex + uint64(same) + 1,
		Entries: append([]raftworks.Entry{}, entries[same:]...),
	}
}

func commonPrefix(a, b []raftworks.Entry) int {
	count := 0
	for count < min(len(a), len(b)) && isSame(a[count], b[count]) {
		count++
	}
	return count
}

func isSame(a, b raftworks.Entry) bool {
	return a == b || a.Membership != nil && reflect.DeepEqual(a, b)
}
