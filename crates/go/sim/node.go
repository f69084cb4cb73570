package sim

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
	maxStartup      = 10 * time.Second
	timerResolution = time.Millisecond
	// maxOutputBytes is what a step may print. The protocol allows twice as much.
	maxOutputBytes = 512 << 10
)

// Node is the environment of one server. Its methods are for the node's goroutines, except where they
// say otherwise.
type Node struct {
	// Setup has the settings of the input "start".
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
	// served has the sender and the number of each call that was received.
	served map[[2]uint64]bool

	// lastWrite and lastFlushed are tokens. flushed is closed and replaced after each flush.
	lastWrite, lastFlushed uint64
	flushed                chan struct{}

	stall stallRequest

	status  *raftworks.Status
	entries []raftworks.Entry
}

// stallRequest is the latest input "stall".
type stallRequest struct {
	raftworks.Stall
	// used has the points at which a goroutine has been paused already.
	used map[*point]bool
	// ended is closed to end the pauses in progress.
	ended chan struct{}
}

// envelope is a message on the network. A reply has the number of its request.
type envelope struct {
	Call    uint64 `json:"call"`
	IsReply bool   `json:"is_reply,omitempty"`
	Message
}

// NewNode returns a node that waits for the input "start". [Serve] calls it.
func NewNode(config *Config) *Node {
	return &Node{config: config, calls: map[uint64]chan Message{}, served: map[[2]uint64]bool{}}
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
	call, replies, deadline := n.lastCall, make(chan Message, 1), time.Now().Add(timeout)
	n.calls[call] = replies
	n.Outputs.SendNamed(to, request.Name, envelope{Call: call, Message: request}, request.Info)
	return func() (Message, bool) {
		defer delete(n.calls, call)
		if len(replies) > 0 {
			return <-replies, true
		}
		select {
		case reply := <-replies:
			return reply, true
		case <-time.After(time.Until(deadline)):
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
			replies <- message.Message
		}
		return
	}
	// An RPC library delivers a request at most once.
	key := [2]uint64{from, message.Call}
	if n.served[key] {
		return
	}
	n.served[key] = true
	<-n.started
	if reply, ok := n.server.Serve(from, message.Message); ok {
		n.Outputs.SendNamed(from, reply.Name, envelope{message.Call, true, reply}, reply.Info)
	}
}

// Write appends a record, which can be any JSON value, to the disk and starts making it durable. From
// now on, Report must include its effect. Report may call Write too.
func (n *Node) Write(record any) {
	n.lastWrite++
	n.Outputs.Write(record)
	n.Outputs.Flush(n.lastWrite)
}

// Sync blocks the goroutine until all records so far are durable. Other goroutines keep running.
func (n *Node) Sync() {
	for write := n.lastWrite; n.lastFlushed < write; {
		<-n.flushed
	}
}

// Observe lets Report run f in a goroutine of the node, which is not delayed. It returns whether f has
// finished. If f has blocked instead, it continues in a later step, and counts as a deadlock if it never does.
func (n *Node) Observe(f func()) (hasFinished bool) {
	isDone := false
	n.scheduler.node.Go(func() {
		n.scheduler.observers++
		f()
		n.scheduler.observers--
		n.scheduler.deadlock.blockedObservations, isDone = 0, true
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
	electionTimeout := time.Duration(n.Setup.ElectionTimeoutMaxUs) * time.Microsecond
	n.scheduler.checkDeadlock(n.now, electionTimeout, n.lastFlushed < n.lastWrite)
	if n.scheduler.failure == nil {
		n.report(out)
	}
	next := n.scheduler.run(n.now)
	if failure := n.scheduler.failure; failure != nil {
		*out = raftworks.Reply{Seq: out.Seq, Error: failure.text, Stack: failure.stack, ApplyOrder: failure.isApplyOrder}
		return
	}
	if check := n.scheduler.deadlock.nextCheck; next == 0 || next > check+int64(electionTimeout) {
		next = check
	}
	// Timers are no finer than on a real machine, so a loop with a tiny sleep does not flood the simulator.
	resolution, due := int64(timerResolution), max(next-1, n.now+1)-n.origin
	if us := uint64((due+resolution-1)/resolution*resolution) / 1000; us != n.wakeAtUs {
		n.wakeAtUs = us
		n.Outputs.WakeAt(us)
	}
	out.Outputs, n.Outputs.Outputs = n.Outputs.Outputs, nil
}

// Drop implements raftworks.Dropper.
func (n *Node) Drop() { n.scheduler.node.Drop() }

func (n *Node) start(in *raftworks.Input) {
	n.Setup = in.Setup
	// Clocks differ in their last digits, because many servers seed a generator with the time.
	n.origin = epoch + in.Seed%int64(time.Millisecond)
	n.lastCall = in.Incarnation << 32
	n.scheduler = newScheduler(n.config.Package, uint64(in.Seed), n.stallAt)
}

func (n *Node) dispatch(in *raftworks.Input) {
	start := n.scheduler.node.Go
	switch in.Type {
	case "start":
		start(func() {
			n.started, n.flushed, n.stall.ended = make(chan struct{}), make(chan struct{}), make(chan struct{})
			n.server = n.config.New(n, &n.Setup)
			n.Setup.Disk = nil
			n.server.Start()
			n.hasStarted = true
			close(n.started)
		})
		n.skipTime(maxStartup, func() bool { return n.hasStarted || n.lastWrite > 0 })
	case "timer":
		n.wakeAtUs = 0
	case "election_timeout":
		// Raft is safe with any clock, so this cannot cause a false alarm.
		calls, writes, isLeader := n.lastCall, n.lastWrite, n.status.Role == "leader"
		limit := time.Duration(n.Setup.ElectionTimeoutMaxUs) * time.Microsecond
		n.skipTime(limit, func() bool { return isLeader || n.lastCall > calls || n.lastWrite > writes })
	case "message":
		start(func() { n.receive(in.From, in.Message) })
	case "flushed":
		start(func() {
			close(n.flushed)
			n.lastFlushed, n.flushed = in.Token, make(chan struct{})
		})
	case "stall":
		n.stall.Stall, n.stall.used = in.Stall, map[*point]bool{}
		if in.DurationUs == 0 {
			start(func() {
				close(n.stall.ended)
				n.stall.ended = make(chan struct{})
			})
		}
	default:
		start(func() {
			<-n.started
			n.server.Handle(in)
		})
	}
}

// skipTime moves the clock from timer to timer until isDone, by at most limit.
func (n *Node) skipTime(limit time.Duration, isDone func() bool) {
	end := n.now + int64(limit)
	for next := n.scheduler.run(n.now); !isDone() && next > n.now && next <= end; next = n.scheduler.run(n.now) {
		skipped := max(next-n.now, int64(timerResolution))
		n.origin += skipped
		n.now += skipped
	}
}

// stallAt pauses the goroutine if the scenario says so. Otherwise, goroutines run in the order in which
// they became ready, so that a report can name each delay that a race needs.
func (n *Node) stallAt(op *operation, holdsLock bool) {
	request := &n.stall
	if holdsLock || request.DurationUs == 0 {
		return
	}
	p := n.scheduler.point(op)
	if p.number < request.FirstPoint || p.number > request.LastPoint || request.used[p] {
		return
	}
	request.used[p] = true
	n.Outputs.Stalled(request.DurationUs, p.place)
	select {
	case <-time.After(time.Duration(min(request.DurationUs, 1<<50)) * time.Microsecond):
	case <-request.ended:
	}
}

// report adds what has changed in the status and the log.
func (n *Node) report(out *raftworks.Reply) {
	status, entries := n.server.Report()
	hasSameStart := n.status != nil && n.status.SnapshotIndex == status.SnapshotIndex && n.status.SnapshotTerm == status.SnapshotTerm
	if n.status == nil || !reflect.DeepEqual(*n.status, status) {
		n.status, out.Status = &status, &status
	}
	if n.config.Capabilities["reports_log"] != true {
		return
	}
	same := 0
	for hasSameStart && same < min(len(entries), len(n.entries)) && isSame(entries[same], n.entries[same]) {
		same++
	}
	if !hasSameStart || same < max(len(entries), len(n.entries)) {
		n.entries = slices.Clone(entries)
		out.Log = &raftworks.Log{First: status.SnapshotIndex + uint64(same) + 1, Entries: append([]raftworks.Entry{}, entries[same:]...)}
	}
}

func isSame(a, b raftworks.Entry) bool {
	return a == b || a.Membership != nil && reflect.DeepEqual(a, b)
}
