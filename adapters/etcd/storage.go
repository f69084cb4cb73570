package main

import (
	"encoding/json"
	"math"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raftworks"
)

// record is one atomic write to the disk.
type record struct {
	// Snapshot is a snapshot from the leader, which replaces the log.
	Snapshot *pb.Snapshot `json:",omitempty"`
	// Compact is the server's own snapshot, which replaces a prefix of the log.
	Compact   *pb.Snapshot  `json:",omitempty"`
	Entries   []*pb.Entry   `json:",omitempty"`
	HardState *pb.HardState `json:",omitempty"`
}

// storage holds the log and the state that results from applying it.
type storage struct {
	*raft.MemoryStorage
	applied uint64
	members *pb.ConfState
	// changedFrom is the first index that has changed since the last report, or 0.
	changedFrom uint64
}

func recoverStorage(setup *raftworks.Setup) *storage {
	members := &pb.ConfState{Voters: setup.Voters, Learners: setup.Learners, AutoLeave: new(false)}
	s := &storage{MemoryStorage: raft.NewMemoryStorage(), members: members, changedFrom: 1}

	for _, encoded := range setup.Disk {
		var r record
		check(json.Unmarshal(encoded, &r))
		s.update(r)
	}
	return s
}

// InitialState implements raft.Storage.
func (s *storage) InitialState() (*pb.HardState, *pb.ConfState, error) {
	hardState, _, err := s.MemoryStorage.InitialState()
	return hardState, s.members, err
}

// Snapshot implements raft.Storage. Like the etcd server, it sends the current state, because a new
// member ignores an older snapshot that does not list it.
func (s *storage) Snapshot() (*pb.Snapshot, error) {
	term, err := s.Term(s.applied)
	metadata := &pb.SnapshotMetadata{Index: new(s.applied), Term: new(term), ConfState: s.members}
	return &pb.Snapshot{Metadata: metadata}, err
}

// update applies a record in memory. Writing and recovery both use it.
func (s *storage) update(r record) {
	if r.Snapshot != nil {
		check(s.ApplySnapshot(r.Snapshot))
		s.adopt(r.Snapshot.Metadata)
	}
	if r.Compact != nil {
		check(s.Compact(r.Compact.Metadata.GetIndex()))
		s.adopt(r.Compact.Metadata)
	}

	if len(r.Entries) > 0 {
		check(s.Append(r.Entries))
		if first := r.Entries[0].GetIndex(); s.changedFrom == 0 || first < s.changedFrom {
			s.changedFrom = first
		}
	}

	if r.HardState != nil {
		check(s.SetHardState(r.HardState))
	}
}

func (s *storage) adopt(snapshot *pb.SnapshotMetadata) {
	s.applied = snapshot.GetIndex()
	s.members = snapshot.ConfState
	s.changedFrom = 1
}

func (s *storage) snapshotIndex() uint64 { return must(s.FirstIndex()) - 1 }

// suffix returns the entries from index first on.
func (s *storage) suffix(first uint64) []*pb.Entry {
	end := must(s.LastIndex()) + 1
	if first == end {
		return nil
	}
	return must(s.Entries(first, end, math.MaxUint64))
}
