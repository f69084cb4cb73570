package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"os"
	"raftworks"
	"raftworks/sim"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// maxAppendEntries is the largest value of Config.MaxAppendEntries that the library accepts.
const maxAppendEntries = 1024

// server plays the part of an application such as Consul. It is also the library's FSM.
type server struct {
	node *sim.Node
	// raft is nil until Start has returned.
	raft *raft.Raft
	*transport
	store   *store
	applied uint64
}

func newServer(node *sim.Node, setup *raftworks.Setup) sim.Server {
	return &server{node: node, transport: newTransport(node), store: recoverStore(node, setup)}
}

// Start implements sim.Server.
func (s *server) Start() {
	var err error
	s.raft, err = raft.NewRaft(newConfig(&s.node.Setup), s, s.store, s.store, s.store, s.transport)
	check(err)
}

func newConfig(setup *raftworks.Setup) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID = serverID(setup.ID)
	config.PreVoteDisabled = !setup.PreVote
	config.MaxAppendEntries = int(min(setup.MaxEntriesPerMessage, maxAppendEntries))
	// With few trailing entries, a follower soon needs a snapshot.
	config.TrailingLogs = []uint64{0, 2, config.TrailingLogs}[setup.ClusterSeed/3%3]
	// A server that was removed can then be added again.
	config.ShutdownOnRemove = false

	timeout := time.Duration(setup.ElectionTimeoutMinUs) * time.Microsecond
	config.HeartbeatTimeout = timeout
	config.ElectionTimeout = timeout
	config.LeaderLeaseTimeout = timeout
	config.CommitTimeout = timeout / 3

	config.Logger = hclog.NewNullLogger()
	if *isVerbose {
		config.Logger = hclog.New(&hclog.LoggerOptions{
			Name:       "S" + string(config.LocalID),
			Output:     os.Stderr,
			Level:      hclog.Debug,
			TimeFormat: "05.000",
		})
	}
	return config
}

// Handle implements sim.Server.
func (s *server) Handle(in *raftworks.Input) {
	switch in.Type {
	case "propose":
		s.propose(in.Command)
	case "read":
		s.read(in.Read)
	case "compact":
		s.raft.Snapshot()
	case "transfer_leadership":
		s.raft.LeadershipTransferToServer(serverID(in.Target), address(in.Target))
	case "change_membership":
		s.changeMembership(in.Change)
	}
}

func (s *server) propose(command uint64) {
	switch err := s.raft.Apply(encode(command), 0).Error(); {
	case err == nil:
		s.node.Outputs.Acknowledge(command)
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		s.node.Outputs.Reject(command)
	default:
		// The command may still be committed, so it must not be rejected.
	}
}

// read follows the ReadIndex protocol (dissertation §6.4), with VerifyLeader as its round of heartbeats.
func (s *server) read(read uint64) {
	term, index := s.raft.CurrentTerm(), s.raft.CommitIndex()
	if s.store.termAt(index) == term && s.raft.VerifyLeader().Error() == nil && s.raft.CurrentTerm() == term {
		s.node.Outputs.ReadAt(read, index)
	} else {
		s.node.Outputs.Reject(read)
	}
}

func (s *server) changeMembership(change raftworks.Change) {
	id := cmp.Or(change.AddVoter, change.AddLearner, change.Remove)
	switch {
	case change.AddVoter != 0:
		s.raft.AddVoter(serverID(id), address(id), 0, 0)
	case change.Remove != 0:
		s.raft.RemoveServer(serverID(id), 0, 0)
	case s.store.isVoter(id):
		s.raft.DemoteVoter(serverID(id), 0, 0)
	default:
		s.raft.AddNonvoter(serverID(id), address(id), 0, 0)
	}
}

// Report implements sim.Server. The library keeps its term, vote and log in the stores.
func (s *server) Report() (raftworks.Status, []raftworks.Entry) {
	status, entries := s.store.report()
	status.CommitIndex = max(status.SnapshotIndex, s.applied)
	if s.raft == nil {
		return status, entries
	}
	status.CommitIndex = max(status.CommitIndex, min(s.raft.CommitIndex(), status.LastIndex))

	// The library stores a new term before it adopts it. Until then, its role is that of the old term.
	if s.raft.CurrentTerm() != status.Term {
		return status, entries
	}
	switch state := s.raft.State(); {
	case state == raft.Leader:
		status.Role = "leader"
	case state == raft.Candidate && status.VotedFor == s.node.Setup.ID:
		status.Role = "candidate"
	}
	return status, entries
}

// Apply implements raft.FSM.
func (s *server) Apply(entry *raft.Log) any {
	s.applied = entry.Index
	s.node.Outputs.Apply(entry.Index, number(entry.Data))
	return nil
}

// Snapshot implements raft.FSM.
func (s *server) Snapshot() (raft.FSMSnapshot, error) { return appliedIndex(s.applied), nil }

// Restore implements raft.FSM.
func (s *server) Restore(data io.ReadCloser) error {
	check(json.NewDecoder(data).Decode(&s.applied))
	if s.applied > 0 {
		s.node.Outputs.Restore(s.applied)
	}
	return nil
}

// appliedIndex identifies the state of the simulator's state machine. It implements raft.FSMSnapshot.
type appliedIndex uint64

func (appliedIndex) Release() {}

func (index appliedIndex) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(encode(index)); err != nil {
		return err
	}
	return sink.Close()
}
