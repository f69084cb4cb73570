package main

import (
	"encoding/json"
	"io"
	"log"
	"strconv"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"

	raftworks "../../clients/go"
)

// entryBytes is the approximate encoded size of an entry.
const entryBytes = 12

// node is one server.
type node struct {
	raw            *raft.RawNode
	config         raft.Config
	store          *storage
	timer          electionTimer
	tickUs         uint64
	forwardedReads map[uint64]bool
	disabled       map[workaround]bool
}

// Step implements raftworks.Node.
func (n *node) Step(in *raftworks.Input, out *raftworks.Reply) {
	if in.Type == "start" {
		n.start(in, out)
	}
	before := n.raw.BasicStatus()
	n.handle(in, out)
	n.handleReadys(out)
	if n.isLeader() && !n.isVoter() && !n.disabled[stepDown] {
		// RawNode has no method to step down, but a new one starts as a follower.
		n.newRawNode()
	}
	if after := n.raw.BasicStatus(); after.Term != before.Term || after.RaftState != before.RaftState {
		n.timer.reset()
	}
	out.Status, out.Log = n.status(), n.store.takeLogChange()
}

func (n *node) start(in *raftworks.Input, out *raftworks.Reply) {
	n.store, n.timer = recoverStorage(&in.Setup), newElectionTimer(&in.Setup)
	n.tickUs, n.forwardedReads = in.HeartbeatUs, map[uint64]bool{}
	n.config = raft.Config{
		ID:            in.ID,
		HeartbeatTick: 1,
		ElectionTick:  n.timer.min,
		Storage:       n.store,
		MaxSizePerMsg: in.MaxEntriesPerMessage * entryBytes,
		// Half of the runs have a window that is small enough to fill up.
		MaxInflightMsgs:           []int{8, 256}[in.ClusterSeed%2],
		CheckQuorum:               in.CheckQuorum,
		PreVote:                   in.PreVote,
		DisableProposalForwarding: true,
		Logger:                    quietLogger{&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}},
	}
	n.newRawNode()
	if n.store.applied > 0 {
		out.Restore(n.store.applied)
	}
	out.WakeAt(in.NowUs + 1 + uint64(n.timer.random.Int63n(int64(n.tickUs))))
}

func (n *node) newRawNode() {
	n.config.Applied = n.store.applied
	n.raw = must(raft.NewRawNode(&n.config))
}

func (n *node) handle(in *raftworks.Input, out *raftworks.Reply) {
	switch in.Type {
	case "timer":
		out.WakeAt(in.NowUs + n.tickUs)
		n.tick()
	case "election_timeout":
		n.timer.reset()
		check(n.raw.Campaign())
	case "message":
		n.receive(decodeMessage(in.Message))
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
			snapshot := must(n.store.Snapshot())
			n.write(record{Compact: &snapshot}, out)
		}
	}
}

func (n *node) tick() {
	if !n.isLeader() {
		n.raw.TickQuiesced()
		if n.timer.tick() {
			check(n.raw.Campaign())
		}
		return
	}
	// If a snapshot was lost, the follower rejects the next entries, and the leader sends another.
	n.raw.WithProgress(func(id uint64, _ raft.ProgressType, progress tracker.Progress) {
		if progress.State == tracker.StateSnapshot {
			n.raw.ReportSnapshot(id, raft.SnapshotFinish)
		}
	})
	n.raw.Tick()
}

func (n *node) receive(m pb.Message) {
	if m.Type == pb.MsgReadIndex && !n.disabled[dropDuplicateReads] {
		read := decodeNumber(m.Entries[0].Data)
		if n.forwardedReads[read] {
			return
		}
		n.forwardedReads[read] = true
	}
	// An error means a response from a server that is not a member.
	_ = n.raw.Step(m)
	isFromLeader := m.Type == pb.MsgApp || m.Type == pb.MsgHeartbeat || m.Type == pb.MsgSnap
	if isFromLeader && m.Term == n.raw.BasicStatus().Term {
		n.timer.reset()
	}
}

// handleReadys handles all pending Readys. They share one sync, which precedes all their effects.
func (n *node) handleReadys(out *raftworks.Reply) {
	var effects raftworks.Reply
	mustSync := false
	for n.raw.HasReady() || n.proposeLeave() {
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
		r.Snapshot = &ready.Snapshot
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		r.HardState = &ready.HardState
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
		out.Restore(ready.Snapshot.Metadata.Index)
	}
	for _, m := range ready.Messages {
		if m.Type == pb.MsgVoteResp && !m.Reject {
			n.timer.reset()
		}
		out.Send(m.To, must(m.Marshal()), describeMessage(&m))
	}
	for _, entry := range ready.CommittedEntries {
		out.Apply(entry.Index, describeEntry(&entry).Command)
		n.store.applied = entry.Index
		if entry.Type == pb.EntryConfChangeV2 {
			var change pb.ConfChangeV2
			check(change.Unmarshal(entry.Data))
			n.store.members = *n.raw.ApplyConfChange(change)
		}
	}
	for _, read := range ready.ReadStates {
		out.ReadAt(decodeNumber(read.RequestCtx), read.Index)
	}
}

func (n *node) isLeader() bool { return n.raw.BasicStatus().RaftState == raft.StateLeader }

func (n *node) isVoter() bool {
	members := &n.store.members
	return contains(members.Voters, n.config.ID) || contains(members.VotersOutgoing, n.config.ID)
}

// decodeMessage decodes a protocol buffer, which travels as a Base64 string.
func decodeMessage(encoded json.RawMessage) (m pb.Message) {
	var data []byte
	check(json.Unmarshal(encoded, &data))
	check(m.Unmarshal(data))
	return m
}

func encodeNumber(number uint64) []byte { return strconv.AppendUint(nil, number, 10) }

func decodeNumber(data []byte) uint64 { return must(strconv.ParseUint(string(data), 10, 64)) }

// quietLogger discards the library's log without formatting its most frequent lines.
type quietLogger struct{ raft.Logger }

func (quietLogger) Infof(string, ...any)    {}
func (quietLogger) Warningf(string, ...any) {}
