// These tests reproduce bugs in etcd/raft 3.7.0. They use only the library's public API and nothing
// of the adapter, so `go test findings_test.go` runs them on their own. Each passes while its bug
// exists.

package main_test

import (
	"io"
	"log"
	"testing"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// server handles each Ready as the library's documentation describes.
type server struct {
	*raft.RawNode
	storage *raft.MemoryStorage
	reads   []raft.ReadState
}

// cluster delivers messages in order, and sets aside those that `blocks` matches.
type cluster struct {
	servers []*server // The server with ID i is at index i; index 0 is unused.
	blocks  func(*pb.Message) bool
	blocked []*pb.Message
}

// newCluster starts `size` voters from a snapshot at index 1, and elects server 1.
func newCluster(size uint64) *cluster {
	c := &cluster{servers: []*server{nil}}
	members := &pb.ConfState{}
	for id := uint64(1); id <= size; id++ {
		members.Voters = append(members.Voters, id)
	}

	for _, id := range members.Voters {
		storage := raft.NewMemoryStorage()
		metadata := &pb.SnapshotMetadata{Index: proto.Uint64(1), Term: proto.Uint64(1), ConfState: members}
		storage.ApplySnapshot(&pb.Snapshot{Metadata: metadata})
		storage.SetHardState(&pb.HardState{Term: proto.Uint64(1), Commit: proto.Uint64(1)})
		c.servers = append(c.servers, start(id, storage))
	}

	c.servers[1].Campaign()
	c.settle()
	return c
}

func start(id uint64, storage *raft.MemoryStorage) *server {
	node, _ := raft.NewRawNode(&raft.Config{
		ID: id, ElectionTick: 10, HeartbeatTick: 1, Storage: storage,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
	return &server{RawNode: node, storage: storage}
}

func (s *server) handleReady() []*pb.Message {
	ready := s.Ready()
	s.storage.Append(ready.Entries)
	if !raft.IsEmptyHardState(ready.HardState) {
		s.storage.SetHardState(ready.HardState)
	}

	for _, entry := range ready.CommittedEntries {
		if entry.GetType() == pb.EntryConfChangeV2 {
			change := &pb.ConfChangeV2{}
			proto.Unmarshal(entry.Data, change)
			s.ApplyConfChange(change)
		}
	}
	s.reads = append(s.reads, ready.ReadStates...)

	s.Advance(ready)
	return ready.Messages
}

// settle runs the cluster until no server has anything left to do.
func (c *cluster) settle() {
	for busy := true; busy; {
		busy = false
		for _, s := range c.servers[1:] {
			if s.HasReady() {
				busy = true
				for _, m := range s.handleReady() {
					c.deliver(m)
				}
			}
		}
	}
}

func (c *cluster) deliver(m *pb.Message) {
	if c.blocks != nil && c.blocks(m) {
		c.blocked = append(c.blocked, m)
	} else {
		c.servers[m.GetTo()].Step(m)
	}
}

func (c *cluster) isolate(id uint64) {
	c.blocks = func(m *pb.Message) bool { return m.GetFrom() == id || m.GetTo() == id }
}

// commitAt elects a server, and returns the index of a write that it has committed.
func (c *cluster) commitAt(t *testing.T, id uint64) uint64 {
	s := c.servers[id]
	s.Campaign()
	c.settle()
	err := s.Propose([]byte("write"))
	c.settle()

	last, _ := s.storage.LastIndex()
	if err != nil || s.Status().GetCommit() != last {
		t.Fatalf("server %d did not commit the write: %v", id, err)
	}
	return last
}

func removal(id uint64) *pb.ConfChangeV2 {
	remove := &pb.ConfChangeSingle{Type: pb.ConfChangeRemoveNode.Enum(), NodeId: new(id)}
	return &pb.ConfChangeV2{Changes: []*pb.ConfChangeSingle{remove}}
}

// This bug needs the default configuration, in which StepDownOnRemoval is off.
func TestRemovedLeaderServesStaleRead(t *testing.T) {
	c := newCluster(2)
	removed := c.servers[1]
	removed.ProposeConfChange(removal(1))
	c.settle()
	c.isolate(1)
	written := c.commitAt(t, 2)

	removed.ReadIndex([]byte("read"))
	c.settle()
	if len(removed.reads) != 1 || removed.reads[0].Index >= written {
		t.Errorf("reads %v do not miss the write at index %d", removed.reads, written)
	}
}

func TestRestartedSoleVoterServesStaleRead(t *testing.T) {
	c := newCluster(1)
	s := c.servers[1]
	s.Propose([]byte("write"))
	s.handleReady()

	// The write is applied and acknowledged, but its commit index does not have to be synced.
	ready := s.Ready()
	if ready.MustSync || len(ready.CommittedEntries) != 1 {
		t.Fatalf("the write did not commit without a sync: %v", ready)
	}
	written := ready.CommittedEntries[0].GetIndex()

	// A crash loses that commit index. The read arrives before the next no-op entry commits.
	s = start(1, s.storage)
	c.servers[1] = s
	s.Campaign()
	s.handleReady()
	s.ReadIndex([]byte("read"))
	c.settle()
	if len(s.reads) != 1 || s.reads[0].Index >= written {
		t.Errorf("reads %v do not miss the write at index %d", s.reads, written)
	}
}

func TestRemovedServerWithLongerLogBlocksElectionsForever(t *testing.T) {
	c := newCluster(2)
	// Server 2 stores the removal of server 1, but neither the next entry nor the commit index.
	c.blocks = func(m *pb.Message) bool { return m.GetFrom() == 2 }
	c.servers[1].ProposeConfChange(removal(1))
	c.settle()
	acknowledgment := c.blocked[0]
	c.isolate(1)
	c.servers[1].Propose([]byte("write"))
	c.servers[1].Step(acknowledgment)
	c.settle()

	// Server 1 restarts, and from now on nothing fails.
	c.servers[1] = start(1, c.servers[1].storage)
	c.blocks = nil
	for range 10_000 {
		c.settle()
		for id, s := range c.servers[1:] {
			if s.Status().RaftState == raft.StateLeader {
				t.Fatalf("server %d has become leader", id+1)
			}
			s.Tick()
		}
	}

	if term := c.servers[2].Status().GetTerm(); term < 500 {
		t.Errorf("server 2 has campaigned only up to term %d", term)
	}
}
