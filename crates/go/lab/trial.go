package lab

// This file runs a solution on a reliable network, through each part of the lab, and records its state.
// A solution may fail at any point. The fuzzer then reports that, so the trial only ends early.

import (
	"encoding/json"
	"raftworks"
	"raftworks/sim"
	"slices"
)

const (
	latencyUs = 1_000
	// A first campaign within minTimeoutUs suggests that the server did not wait for a timeout.
	minTimeoutUs = 20 * latencyUs
	// maxTimeoutUs is the longest election timeout that is measured.
	maxTimeoutUs = 10_000_000
	// The timeouts of timeoutSamples servers are measured: the first, and laterTimeouts more.
	timeoutSamples = 3 * maxServers
	laterTimeouts  = 2
	// trialServers is the size of the trial's cluster, and maxServers that of the lab's largest.
	trialServers = 3
	maxServers   = 7
	// maxSteps limits a trial whose servers flood the network.
	maxSteps = 50_000
	// longLog is a number of commands after which the lab's tester has taken several snapshots.
	longLog = 30
)

// trial is a small cluster on a reliable network, with its own virtual clock.
type trial struct {
	lab     *lab
	config  sim.Config
	voters  []uint64
	members []*member
	nowUs   uint64
	pending []delivery
	// isolated is the ID of the server whose messages are lost, or 0.
	isolated  uint64
	steps     int
	hasFailed bool
	commands  uint64

	// parts has the parts that the solution attempts.
	parts parts
	evidence
}

// member is a server of the trial. It outlives a restart.
type member struct {
	id       uint64
	node     *sim.Node
	server   *server
	disk     []json.RawMessage
	wakeAtUs uint64
	// requestTimes has the times of its requests to one other server.
	requestTimes []uint64
	// sampledApplied is its applied index in its latest sample.
	sampledApplied uint64
}

type delivery struct {
	atUs  uint64
	to    *member
	input raftworks.Input
}

// output has the fields of the outputs that the trial performs.
type output struct {
	Type    string
	To      uint64
	TimeUs  uint64 `json:"time_us"`
	Message json.RawMessage
	Record  json.RawMessage
	Info    struct{ Call int }
}

// runTrial sets the timeouts of l, and returns the finished trial.
func runTrial(l *lab) *trial {
	l.timeouts = timeouts{ElectionMaxUs: 1_000_000}
	first, later := measureTimeouts(l)
	l.setTimeouts(measuredTimeouts{first, later})

	t := newTrial(l, trialServers)
	t.members = []*member{{id: 1}, {id: 2}, {id: 3}}
	for i, m := range t.members {
		t.start(m, int64(i))
	}
	t.run()
	for _, m := range t.members {
		m.node.Drop()
	}

	// Servers that always campaign within a heartbeat of their start have not waited for a timeout.
	own := &l.timeouts
	if len(later) > 0 && slices.Max(first) <= max(own.HeartbeatUs, minTimeoutUs) {
		l.setTimeouts(measuredTimeouts{laterUs: later})
	}

	// The simulator needs plausible settings, whatever was measured.
	own.HeartbeatUs = max(own.HeartbeatUs, own.ElectionMaxUs/100, 1)
	own.ElectionMinUs = max(own.ElectionMinUs, own.HeartbeatUs*3/2+1, own.ElectionMaxUs/10)
	own.ElectionMaxUs = max(own.ElectionMaxUs, own.ElectionMinUs)
	return t
}

func newTrial(l *lab, servers uint64) *trial {
	t := &trial{lab: l, config: l.config()}
	for id := range servers {
		t.voters = append(t.voters, id+1)
	}
	return t
}

// startAlone starts an isolated server, in the smallest of the lab's clusters that has its ID.
func startAlone(l *lab, m *member, seed int64) *trial {
	oddSize := m.id | 1
	t := newTrial(l, max(oddSize, trialServers))
	t.members = []*member{m}
	t.isolated = m.id
	t.start(m, seed)
	return t
}

// measureTimeouts returns the first and later times that an isolated server waits before it campaigns. It
// tries every ID, because some solutions seed their generator with it.
func measureTimeouts(l *lab) (first, later []uint64) {
	for seed := range int64(timeoutSamples) {
		m := &member{id: uint64(seed%maxServers) + 1}
		if times := startAlone(l, m, 7919*seed).awaitTimeouts(m); len(times) > 0 {
			first = append(first, times[0])
			later = append(later, times[1:]...)
		}
		m.node.Drop()
	}
	return first, later
}

func (l *lab) setTimeouts(measured measuredTimeouts) {
	l.measured = measured
	times := measured.all()
	if len(times) == 0 {
		times = []uint64{300_000, 600_000}
	}
	l.timeouts.ElectionMinUs = slices.Min(times)
	l.timeouts.ElectionMaxUs = max(slices.Max(times), minTimeoutUs)
}

// awaitTimeouts returns the first few timeouts of an isolated server. The first may differ from the rest.
func (t *trial) awaitTimeouts(m *member) []uint64 {
	// A follower with a bug may send heartbeats before it campaigns.
	initialTerm := m.server.state.Term
	earlier := len(t.lab.calls)
	hasCampaigned := func() bool {
		recent := t.lab.calls[earlier:]
		isHeartbeat := len(recent) > 0 && t.lab.rpcs[recent[len(recent)-1].method].kind == appendEntries
		return len(m.requestTimes) > 0 && (!isHeartbeat || m.server.state.Term > initialTerm)
	}
	if !t.runUntil(maxTimeoutUs, hasCampaigned) {
		return nil
	}
	times := []uint64{t.nowUs}

	// With pre-votes, the term never grows. Wait long only if the server has campaigned at once.
	limitUs := uint64(maxTimeoutUs)
	if t.nowUs >= minTimeoutUs {
		limitUs = min(limitUs, 5*t.nowUs)
	}
	for range laterTimeouts {
		startUs := t.nowUs
		term := m.server.state.Term
		if !t.runUntil(limitUs, func() bool { return m.server.state.Term > term }) {
			break
		}
		times = append(times, t.nowUs-startUs)
	}
	return times
}

func (t *trial) run() {
	first := t.awaitLeader()
	if first == nil {
		return
	}
	t.lab.timeouts.HeartbeatUs = t.measureHeartbeat(first)
	t.replicate(2)

	// The first leader misses an election, some commands and a snapshot.
	t.isolated = first.id
	t.replicate(3)
	t.compact()
	t.replicate(1)

	t.isolated = 0
	t.replicate(2)
	t.compact()
	t.replicate(1)

	// A solution may ignore a snapshot that would save only a few entries.
	if t.lab.parts.snapshots && !t.parts.snapshots {
		t.replicate(longLog)
		t.compact()
		t.replicate(1)
	}

	if t.parts.persistence && t.lab.parts.persistence && !t.hasFailed {
		t.restart(first)
		t.replicate(1)
	}
}

// measureHeartbeat returns the longest gap between an idle leader's next few requests to one peer, or 0.
func (t *trial) measureHeartbeat(leader *member) (longestUs uint64) {
	leader.requestTimes = nil
	t.runUntil(2*t.lab.timeouts.ElectionMaxUs, func() bool { return len(leader.requestTimes) >= 5 })

	for i := 1; i < len(leader.requestTimes); i++ {
		longestUs = max(longestUs, leader.requestTimes[i]-leader.requestTimes[i-1])
	}
	return longestUs
}

// restart crashes a server, and starts it from its disk with a seed that no member has had.
func (t *trial) restart(m *member) {
	m.node.Drop()
	t.pending = slices.DeleteFunc(t.pending, func(d delivery) bool { return d.to == m })
	t.start(m, trialServers)
}

// awaitLeader returns the leader whose term all connected servers have, or nil.
func (t *trial) awaitLeader() (leader *member) {
	t.runUntil(20*t.lab.timeouts.ElectionMaxUs, func() bool {
		for _, m := range t.members {
			state := &m.server.state
			hasSameTerm := func(s *server) bool { return s.state.Term == state.Term }
			if m.id != t.isolated && state.Role == "leader" && t.all(hasSameTerm) {
				leader = m
			}
		}
		return leader != nil
	})
	return leader
}

// all returns whether a condition holds on every connected server.
func (t *trial) all(holds func(*server) bool) bool {
	return !slices.ContainsFunc(t.members, func(m *member) bool { return m.id != t.isolated && !holds(m.server) })
}

// replicate submits commands, and waits until the connected servers have applied them.
func (t *trial) replicate(count int) {
	leader := t.awaitLeader()
	if leader == nil || !t.lab.parts.replication {
		return
	}

	for range count {
		t.commands++
		t.step(leader, raftworks.Input{Type: "propose", Command: t.commands})
		t.runUntil(t.lab.timeouts.ElectionMaxUs, func() bool { return leader.server.state.isCurrent })
	}

	t.parts.replication = len(t.claims) > 0 || t.hasFailed
	if len(t.claims) > 0 {
		t.runUntil(10*t.lab.timeouts.ElectionMaxUs, func() bool {
			return t.all(func(s *server) bool { return s.applied >= t.lastClaimed })
		})
	}
}

// compact takes a snapshot on the connected servers. It leaves out the last applied entry, so that the
// snapshot's index differs from all others that a server keeps.
func (t *trial) compact() {
	if !t.lab.parts.snapshots || !t.parts.replication || t.hasFailed {
		return
	}

	entriesBefore := t.countEntries()
	for _, m := range t.members {
		if s := m.server; m.id != t.isolated && s.applied > 1 {
			t.lastSnapshot = max(t.lastSnapshot, s.applied-1)
			m.node.Observe(func() { s.compact(s.applied - 1) })
			t.step(m, raftworks.Input{Type: "timer"})
		}
	}

	hasSnapshot := func(s *server) bool { return len(s.saved.Snapshot) > 0 || s.saved.ErasedIndex > 0 }
	t.runUntil(t.lab.timeouts.ElectionMaxUs, func() bool { return t.all(hasSnapshot) })

	// One snapshot shows that the part is attempted. A server that lacks one may have a bug, and so may
	// one that trims its log without persisting anything.
	hasStored := slices.ContainsFunc(t.members, func(m *member) bool { return hasSnapshot(m.server) })
	if hasStored || t.hasFailed || t.countEntries() < entriesBefore {
		t.parts.snapshots = true
	}
}

// countEntries returns the total length of all slices that could be logs, unless those may not be read.
func (t *trial) countEntries() (count int) {
	if t.lab.PublicAPI {
		return 0
	}
	for _, m := range t.members {
		for i := range t.slices {
			count += len(t.slices[i].read(m.server).entries)
		}
	}
	return count
}

func (t *trial) start(m *member, seed int64) {
	config := t.config
	config.New = func(node *sim.Node, setup *raftworks.Setup) sim.Server {
		m.server = newServer(t.lab, node, setup)
		return m.server
	}
	m.node = sim.NewNode(&config)
	m.wakeAtUs = 0

	t.step(m, raftworks.Input{Type: "start", Setup: raftworks.Setup{
		ID:                   m.id,
		Voters:               t.voters,
		Disk:                 m.disk,
		Incarnation:          uint64(min(len(m.disk), 1)),
		Seed:                 104729 * (seed + 1),
		ElectionTimeoutMaxUs: t.lab.timeouts.ElectionMaxUs,
	}})
}

// runUntil runs the cluster until isDone, and returns whether that happened in time.
func (t *trial) runUntil(limitUs uint64, isDone func() bool) bool {
	endUs := t.nowUs + limitUs
	for !t.hasFailed && t.steps < maxSteps {
		if isDone() {
			return true
		}

		next, ok := t.takeNext(endUs)
		if !ok {
			break
		}
		t.nowUs = max(t.nowUs, next.atUs)
		t.step(next.to, next.input)
	}
	return false
}

func (t *trial) takeNext(endUs uint64) (next delivery, ok bool) {
	next.atUs = endUs + 1
	for _, m := range t.members {
		if m.wakeAtUs != 0 && m.wakeAtUs < next.atUs {
			next = delivery{m.wakeAtUs, m, raftworks.Input{Type: "timer"}}
		}
	}

	// All pending inputs have the same latency, so the first is the earliest.
	if len(t.pending) > 0 && t.pending[0].atUs <= min(next.atUs, endUs) {
		next, t.pending = t.pending[0], t.pending[1:]
	}
	return next, next.to != nil
}

func (t *trial) step(m *member, in raftworks.Input) {
	if t.hasFailed && in.Type != "start" {
		return
	}

	in.NowUs = t.nowUs
	if in.Type == "timer" {
		m.wakeAtUs = 0
	}
	var reply raftworks.Reply
	m.node.Step(&in, &reply)
	t.steps++
	if reply.Error != "" || m.server.raft == nil {
		t.hasFailed = true
		return
	}

	var sent []*call
	for _, encoded := range reply.Outputs {
		var out output
		check(json.Unmarshal(encoded, &out))
		t.perform(m, &out)
		if out.Type == "send" {
			c := t.lab.calls[out.Info.Call]
			c.sender, c.to, c.state = m, out.To, m.server.state
			sent = append(sent, c)
			t.parts.snapshots = t.parts.snapshots || hasSnapshotData(c.body)
		}
	}

	if len(t.members) > 1 {
		t.record(m, sent)
	}
}

func (t *trial) perform(m *member, out *output) {
	switch out.Type {
	case "wake_at":
		m.wakeAtUs = out.TimeUs
	case "write":
		m.disk = []json.RawMessage{out.Record}
		t.parts.persistence = true
		t.parts.snapshots = t.parts.snapshots || hasSnapshotData(m.server.saved.State)
	case "send":
		// Only the requests to one peer are noted, so that a broadcast counts once.
		if !t.lab.calls[out.Info.Call].isReply && out.To == m.id%trialServers+1 {
			m.requestTimes = append(m.requestTimes, t.nowUs)
			t.noteRequest(m)
		}
		if m.id != t.isolated && out.To != t.isolated {
			input := raftworks.Input{Type: "message", From: m.id, Message: out.Message}
			t.pending = append(t.pending, delivery{t.nowUs + latencyUs, t.members[out.To-1], input})
		}
	}
}
