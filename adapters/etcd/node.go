package main

import (
	cryptorand "crypto/rand"
	"encoding/json"
	"io"
	"log"
	"math/rand"
	"strconv"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"

	"raftworks"
)

// entryBytes is the approximate encoded size of an entry.
const entryBytes = 12

// node is one server.
type node struct {
	raw               *raft.RawNode
	store             *storage
	rng               *rand.Rand
	tickUs            uint64
	stepDownOnRemoval bool
}

// Step implements raftworks.Node.
func (n *node) Step(in *raftworks.Input, out *raftworks.Reply) {
	if in.Type == "start" {
		n.rng = rand.New(rand.NewSource(in.Seed))
	}
	// The library draws its election timeouts from this global reader. Only one node runs at a
	// time, so each can substitute its own seeded generator.
	cryptorand.Reader = n.rng

	n.handle(in, out)
	n.handleReadys(out)

	out.Status = n.status()
	out.Log = n.store.takeLogChange()
}

func (n *node) start(in *raftworks.Input, out *raftworks.Reply) {
	n.store = recoverStorage(&in.Setup)
	n.tickUs = in.HeartbeatUs

	// A tick is one heartbeat interval. The first can come at once, so it does not count toward the
	// minimum timeout. The library draws each timeout from [ElectionTick, 2*ElectionTick).
	minTimeoutTicks := (in.ElectionTimeoutMinUs + n.tickUs - 1) / n.tickUs
	n.raw = must(raft.NewRawNode(&raft.Config{
		ID:            in.ID,
		HeartbeatTick: 1,
		ElectionTick:  int(minTimeoutTicks) + 1,
		Storage:       n.store,
		Applied:       n.store.applied,
		MaxSizePerMsg: in.MaxEntriesPerMessage * entryBytes,
		// Half of the runs have a window that is small enough to fill up.
		MaxInflightMsgs:           []int{8, 256}[in.ClusterSeed%2],
		CheckQuorum:               in.CheckQuorum,
		PreVote:                   in.PreVote,
		DisableProposalForwarding: true,
		StepDownOnRemoval:         n.stepDownOnRemoval,
		Logger:                    quietLogger{&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}},
	}))

	if n.store.applied > 0 {
		out.Restore(n.store.applied)
	}

	// A random phase keeps the servers from ticking at the same times.
	out.WakeAt(in.NowUs + 1 + uint64(n.rng.Int63n(int64(n.tickUs))))
}

func (n *node) handle(in *raftworks.Input, out *raftworks.Reply) {
	switch in.Type {
	case "start":
		n.start(in, out)
	case "timer":
		out.WakeAt(in.NowUs + n.tickUs)
		n.tick()
	case "election_timeout":
		check(n.raw.Campaign())
	case "message":
		// An error means a response from a server that is not a member.
		_ = n.raw.Step(decodeMessage(in.Message))
	case "propose":
		if n.raw.Propose(encodeNumber(in.Command)) != nil {
			out.Reject(in.Command)
		}
	case "read":
		// The library silently drops a read if it knows no leader.
		if n.raw.BasicStatus().Lead == raft.None {
			out.Reject(in.Read)
		} else {
			n.raw.ReadIndex(encodeNumber(in.Read))
		}
	case "transfer_leadership":
		n.raw.TransferLeader(in.Target)
	case "change_membership":
		n.proposeChange(in.Change)
	case "compact":
		if n.store.applied > n.store.snapshotIndex() {
			n.write(record{Compact: must(n.store.Snapshot())}, out)
		}
	}
}

func (n *node) tick() {
	// If a snapshot was lost, the follower rejects the next entries, and the leader sends another.
	n.raw.WithProgress(func(id uint64, _ raft.ProgressType, progress tracker.Progress) {
		if progress.State == tracker.StateSnapshot {
			n.raw.ReportSnapshot(id, raft.SnapshotFinish)
		}
	})
	n.raw.Tick()
}

// handleReadys handles all pending Readys. They share one sync, which precedes all their effects.
func (n *node) handleReadys(out *raftworks.Reply) {
	var effects raftworks.Reply
	mustSync := false
	for n.raw.HasReady() {
		ready := n.raw.Ready()
		n.persist(&ready, out)
		mustSync = mustSync || ready.MustSync || !raft.IsEmptySnap(ready.Snapshot)
		n.perform(&ready, &effects)
		n.raw.Advance(ready)
	}

	if mustSync {
		out.Sync()
	}
	out.Outputs = append(out.Outputs, effects.Outputs...)
}

func (n *node) persist(ready *raft.Ready, out *raftworks.Reply) {
	r := record{Entries: ready.Entries}
	if !raft.IsEmptySnap(ready.Snapshot) {
		r.Snapshot = ready.Snapshot
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		r.HardState = ready.HardState
	}

	if len(r.Entries) > 0 || r.Snapshot != nil || r.HardState != nil {
		n.write(r, out)
	}
}

func (n *node) write(r record, out *raftworks.Reply) {
	n.store.update(r)
	out.Write(r)
}

func (n *node) perform(ready *raft.Ready, out *raftworks.Reply) {
	if !raft.IsEmptySnap(ready.Snapshot) {
		out.Restore(ready.Snapshot.Metadata.GetIndex())
	}

	for _, m := range ready.Messages {
		out.Send(m.GetTo(), must(proto.Marshal(m)), describeMessage(m))
	}

	for _, entry := range ready.CommittedEntries {
		n.apply(entry, out)
	}

	for _, read := range ready.ReadStates {
		out.ReadAt(decodeNumber(read.RequestCtx), read.Index)
	}
}

func (n *node) apply(entry *pb.Entry, out *raftworks.Reply) {
	out.Apply(entry.GetIndex(), describeEntry(entry).Command)
	n.store.applied = entry.GetIndex()

	if entry.GetType() == pb.EntryConfChangeV2 {
		change := &pb.ConfChangeV2{}
		check(proto.Unmarshal(entry.Data, change))
		n.store.members = n.raw.ApplyConfChange(change)
	}
}

func (n *node) isLeader() bool { return n.raw.BasicStatus().RaftState == raft.StateLeader }

// decodeMessage decodes a protocol buffer, which travels as a Base64 string.
func decodeMessage(encoded json.RawMessage) *pb.Message {
	var data []byte
	check(json.Unmarshal(encoded, &data))

	m := &pb.Message{}
	check(proto.Unmarshal(data, m))
	return m
}

func encodeNumber(number uint64) []byte { return strconv.AppendUint(nil, number, 10) }

func decodeNumber(data []byte) uint64 { return must(strconv.ParseUint(string(data), 10, 64)) }

// quietLogger discards the library's log without formatting its most frequent lines.
type quietLogger struct{ raft.Logger }

func (quietLogger) Infof(string, ...any)    {}
func (quietLogger) Warningf(string, ...any) {}
