// These tests reproduce bugs in hashicorp/raft. They use only the library's public API, and neither the
// adapter nor the simulator. Each passes while its bug exists.

package findings

import (
	"bytes"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

const timeout = 200 * time.Millisecond

// server is one real server. Its transport and store let a test intervene.
type server struct {
	*raft.Raft
	*raft.InmemTransport
	store *raft.InmemStore

	requests  chan raft.RPC
	heartbeat func(raft.RPC)
	// answer, if set, plays the other servers. They grant every vote.
	answer func(to raft.ServerID, request *raft.AppendEntriesRequest) (term uint64)
	// beforeResponse, if set, is called when a real server has handled a request.
	beforeResponse func(request *raft.AppendEntriesRequest)
	// beforeTerm, if set, is called before a term is stored.
	beforeTerm func(term uint64)
	// beforeRead, if set, is called before an entry is read.
	beforeRead func(index uint64)
	// pipelines, if set, opens the pipelines to server 3.
	pipelines *raft.NetworkTransport
	// isMonotonic is set if the log store cannot have gaps, like raft-wal.
	isMonotonic bool
	usesPreVote bool
	// notify, if set, receives each change of leadership. The main goroutine waits for that.
	notify chan bool
}

// start bootstraps a cluster of the voters on this server, and runs it until the test ends.
func (s *server) start(t *testing.T, id raft.ServerID, electionTimeout time.Duration, voters ...raft.ServerID) *server {
	config := raft.DefaultConfig()
	config.LocalID = id
	config.Logger = hclog.NewNullLogger()
	config.PreVoteDisabled = !s.usesPreVote
	config.HeartbeatTimeout = electionTimeout
	config.ElectionTimeout = electionTimeout
	config.LeaderLeaseTimeout = electionTimeout
	config.NotifyCh = s.notify

	var members raft.Configuration
	for _, voter := range voters {
		members.Servers = append(members.Servers, raft.Server{ID: voter, Address: raft.ServerAddress(voter)})
	}

	_, s.InmemTransport = raft.NewInmemTransport(raft.ServerAddress(id))
	s.store = raft.NewInmemStore()
	snapshots := raft.NewInmemSnapshotStore()

	err := raft.BootstrapCluster(config, s.store, s.store, snapshots, s.InmemTransport, members)
	if err == nil {
		s.Raft, err = raft.NewRaft(config, emptyFSM{}, store{s.store, s}, store{s.store, s}, snapshots, transport{s.InmemTransport, s})
	}
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { s.Shutdown() })
	return s
}

// deliver passes a request to the server's main goroutine, and returns the channel for the response.
func (s *server) deliver(request any) <-chan raft.RPCResponse {
	responses := make(chan raft.RPCResponse, 1)
	s.requests <- raft.RPC{Command: request, Reader: bytes.NewReader(nil), RespChan: responses}
	return responses
}

type transport struct {
	*raft.InmemTransport
	*server
}

func (t transport) SetHeartbeatHandler(handler func(raft.RPC)) { t.heartbeat = handler }

func (t transport) Consumer() <-chan raft.RPC {
	if t.requests != nil {
		return t.requests
	}
	return t.InmemTransport.Consumer()
}

func (t transport) AppendEntriesPipeline(to raft.ServerID, address raft.ServerAddress) (raft.AppendPipeline, error) {
	if t.pipelines != nil && to == "3" {
		return t.pipelines.AppendEntriesPipeline(to, address)
	}
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (t transport) AppendEntries(to raft.ServerID, address raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	if t.beforeResponse != nil {
		defer t.beforeResponse(request)
	}
	if t.answer == nil {
		return t.InmemTransport.AppendEntries(to, address, request, response)
	}
	response.Term = t.answer(to, request)
	response.Success = response.Term == request.Term
	return nil
}

func (t transport) RequestVote(to raft.ServerID, address raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	if t.answer == nil {
		return t.InmemTransport.RequestVote(to, address, request, response)
	}
	response.Term, response.Granted = request.Term, true
	return nil
}

type store struct {
	*raft.InmemStore
	*server
}

func (s store) IsMonotonic() bool { return s.isMonotonic }

func (s store) GetLog(index uint64, entry *raft.Log) error {
	if s.beforeRead != nil {
		s.beforeRead(index)
	}
	return s.InmemStore.GetLog(index, entry)
}

func (s store) SetUint64(key []byte, value uint64) error {
	if s.beforeTerm != nil && string(key) == "CurrentTerm" {
		s.beforeTerm(value)
	}
	return s.InmemStore.SetUint64(key, value)
}

// pipes is a raft.StreamLayer in memory that dials itself.
type pipes chan net.Conn

func (p pipes) Accept() (net.Conn, error) { return <-p, nil }
func (p pipes) Close() error              { return nil }
func (p pipes) Addr() net.Addr            { return &net.UnixAddr{} }

func (p pipes) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) {
	near, far := net.Pipe()
	p <- far
	return near, nil
}

type emptyFSM struct{}

func (emptyFSM) Apply(*raft.Log) any                 { return nil }
func (emptyFSM) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.ErrUnsupported }
func (emptyFSM) Restore(io.ReadCloser) error         { return nil }

func from(id string) raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: []byte(id)}
}

func connect(a, b *server) {
	a.Connect(b.LocalAddr(), b.InmemTransport)
	b.Connect(a.LocalAddr(), a.InmemTransport)
}

func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(100 * timeout); !holds(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("timed out waiting for", what)
		}
	}
}

func TestHeartbeatRacesWithMainGoroutineAndTermDecreases(t *testing.T) {
	isWriting, mayWrite := make(chan bool), make(chan bool)
	s := &server{requests: make(chan raft.RPC), beforeTerm: func(term uint64) {
		if term == 5 {
			close(isWriting)
			<-mayWrite
		}
	}}
	s.start(t, "1", time.Hour, "1", "2", "3")

	// The main goroutine is about to store term 5 when a heartbeat of term 6 arrives.
	old := s.deliver(&raft.AppendEntriesRequest{RPCHeader: from("2"), Term: 5, PrevLogEntry: 1, PrevLogTerm: 1})
	<-isWriting
	s.heartbeat(raft.RPC{Command: &raft.AppendEntriesRequest{RPCHeader: from("3"), Term: 6}, RespChan: make(chan raft.RPCResponse, 1)})
	before := s.CurrentTerm()
	close(mayWrite)
	<-old

	if stored, _ := s.store.GetUint64([]byte("CurrentTerm")); before != 6 || s.CurrentTerm() != 5 || stored != 5 {
		t.Errorf("the term went from %d to %d, and %d is stored", before, s.CurrentTerm(), stored)
	}
}

func TestHeartbeatRacesWithNewLeaderWhichAppendsInAnotherLeadersTerm(t *testing.T) {
	s := &server{notify: make(chan bool)}
	s.answer = func(_ raft.ServerID, request *raft.AppendEntriesRequest) uint64 { return request.Term }
	s.start(t, "1", timeout, "1", "2", "3")

	// The server has won, but server 3 wins the next term before the main goroutine continues.
	<-s.LeaderCh()
	next := s.CurrentTerm() + 1
	s.heartbeat(raft.RPC{Command: &raft.AppendEntriesRequest{RPCHeader: from("3"), Term: next}, RespChan: make(chan raft.RPCResponse, 1)})
	<-s.notify

	var entry raft.Log
	await(t, "the no-op entry", func() bool { return s.store.GetLog(2, &entry) == nil })
	if entry.Term != next {
		t.Errorf("the entry has term %d, and server 3 leads term %d", entry.Term, next)
	}
}

// appendUpToFive gives a follower the entries 2 to 5 of term 2.
func (s *server) appendUpToFive(t *testing.T, commitIndex uint64) {
	request := &raft.AppendEntriesRequest{RPCHeader: from("2"), Term: 2, PrevLogEntry: 1, PrevLogTerm: 1, LeaderCommitIndex: commitIndex}
	for index := uint64(2); index <= 5; index++ {
		request.Entries = append(request.Entries, &raft.Log{Index: index, Term: 2, Type: raft.LogNoop})
	}
	if !(<-s.deliver(request)).Response.(*raft.AppendEntriesResponse).Success {
		t.Fatal("the entries were refused")
	}
}

// installUpToThree gives a follower a snapshot that ends with entry 3 of the leader's term.
func (s *server) installUpToThree(t *testing.T, leader string, term uint64) {
	installed := <-s.deliver(&raft.InstallSnapshotRequest{
		RPCHeader: from(leader), SnapshotVersion: raft.SnapshotVersionMax, Term: term, LastLogIndex: 3, LastLogTerm: term,
		Configuration: raft.EncodeConfiguration(s.GetConfiguration().Configuration()), ConfigurationIndex: 1,
	})
	if !installed.Response.(*raft.InstallSnapshotResponse).Success {
		t.Fatal("the snapshot was refused:", installed.Error)
	}
}

func TestLateSnapshotUndoesAppliedAndAcknowledgedEntries(t *testing.T) {
	for _, isMonotonic := range []bool{false, true} {
		s := (&server{requests: make(chan raft.RPC), isMonotonic: isMonotonic}).start(t, "1", time.Hour, "1", "2", "3")
		s.appendUpToFive(t, 5)

		// The leader gave up on this request long ago, and has sent another since.
		s.installUpToThree(t, "2", 2)

		if s.AppliedIndex() != 3 {
			t.Errorf("the applied index is %d", s.AppliedIndex())
		}
		if isLost := s.store.GetLog(5, &raft.Log{}) != nil; isLost != isMonotonic {
			t.Errorf("monotonic: %t, but entry 5 is lost: %t", isMonotonic, isLost)
		}

		// Without entry 3 in its log, it refuses what follows the snapshot, so the leader sends that again.
		next := &raft.AppendEntriesRequest{RPCHeader: from("2"), Term: 2, PrevLogEntry: 3, PrevLogTerm: 2}
		if isAccepted := (<-s.deliver(next)).Response.(*raft.AppendEntriesResponse).Success; isAccepted == isMonotonic {
			t.Errorf("monotonic: %t, but the next request is accepted: %t", isMonotonic, isAccepted)
		}
	}
}

func TestSnapshotKeepsConflictingEntries(t *testing.T) {
	s := (&server{requests: make(chan raft.RPC)}).start(t, "1", time.Hour, "1", "2", "3")
	s.appendUpToFive(t, 0)

	// The next leader has replaced those entries, and has compacted its log.
	s.installUpToThree(t, "3", 3)

	var kept raft.Log
	if err := s.store.GetLog(5, &kept); err != nil || kept.Term != 2 {
		t.Errorf("entry 5 has term %d: %v", kept.Term, err)
	}

	// The server now refuses the entry that follows its own snapshot.
	next := &raft.AppendEntriesRequest{RPCHeader: from("3"), Term: 3, PrevLogEntry: 3, PrevLogTerm: 3, Entries: []*raft.Log{{Index: 4, Term: 3}}}
	if (<-s.deliver(next)).Response.(*raft.AppendEntriesResponse).Success {
		t.Error("the entry was accepted")
	}
}

func TestFollowerRefusesEntriesThatFollowItsSnapshot(t *testing.T) {
	s := (&server{requests: make(chan raft.RPC)}).start(t, "1", time.Hour, "1", "2", "3")
	config := s.ReloadableConfig()
	config.TrailingLogs = 2
	if err := s.ReloadConfig(config); err != nil {
		t.Fatal(err)
	}

	// The snapshot agrees with the log, which keeps only the uncommitted entries 4 and 5.
	s.appendUpToFive(t, 0)
	s.installUpToThree(t, "2", 2)

	// The next leader must replace those, and tries each previous entry that the two have in common.
	entries := []*raft.Log{{Index: 1, Term: 1}, {Index: 2, Term: 2}, {Index: 3, Term: 2}, {Index: 4, Term: 3}}
	for previous, term := range []uint64{0, 1, 2, 2} {
		request := &raft.AppendEntriesRequest{RPCHeader: from("3"), Term: 3, PrevLogEntry: uint64(previous), PrevLogTerm: term, Entries: entries[previous:]}
		if (<-s.deliver(request)).Response.(*raft.AppendEntriesResponse).Success {
			t.Errorf("the entries after %d were accepted", previous)
		}
	}
}

func TestFailedTransferBlocksWritesInLaterTerms(t *testing.T) {
	var isSlow atomic.Bool
	isWaiting, mayAnswer := make(chan bool), make(chan bool)
	s := &server{answer: func(to raft.ServerID, request *raft.AppendEntriesRequest) uint64 {
		if to == "3" && len(request.Entries) > 0 && isSlow.Swap(false) {
			close(isWaiting)
			<-mayAnswer
			return request.Term + 1
		}
		return request.Term
	}}
	s.start(t, "1", timeout, "1", "2", "3")
	isSlow.Store(true)
	<-isWaiting
	term := s.CurrentTerm()

	// Two transfers to the slow server time out. The second one never notices.
	timeouts := 0
	await(t, "two transfers", func() bool {
		if err := s.LeadershipTransferToServer("3", "3").Error(); err != nil && err != raft.ErrLeadershipTransferInProgress {
			timeouts++
		}
		return timeouts == 2
	})
	close(mayAnswer)
	await(t, "another term as leader", func() bool { return s.CurrentTerm() > term && s.State() == raft.Leader })

	time.Sleep(10 * timeout)
	if err := s.Apply(nil, 0).Error(); err != raft.ErrLeadershipTransferInProgress {
		t.Errorf("the write ended with %v", err)
	}
}

func TestLeaderThatRemovesItselfCanBlockElections(t *testing.T) {
	leader := (&server{}).start(t, "1", timeout, "1", "2")
	other := (&server{}).start(t, "2", timeout, "1", "2")
	connect(leader, other)

	await(t, "a leader", func() bool { return leader.State() == raft.Leader || other.State() == raft.Leader })
	if other.State() == raft.Leader {
		leader, other = other, leader
	}
	if err := leader.Barrier(0).Error(); err != nil {
		t.Fatal(err)
	}

	// The leader appends its own removal, but the link fails before the other server gets it.
	leader.DisconnectAll()
	other.DisconnectAll()
	leader.RemoveServer(raft.ServerID(leader.LocalAddr()), 0, 0).Error()

	// The former leader may retry once more, which only a newer term makes harmless.
	await(t, "a newer term", func() bool { return other.CurrentTerm() > leader.CurrentTerm() })
	connect(leader, other)

	term := other.CurrentTerm()
	await(t, "ten more elections", func() bool {
		if leader.State() == raft.Leader || other.State() == raft.Leader {
			t.Fatal("a leader was elected")
		}
		return other.CurrentTerm() > term+10
	})
}

func TestLeaderThatIsRemovingItselfVerifiesItsLeadershipAlone(t *testing.T) {
	// The response to the removal never arrives. The long timeout stands for a slow clock.
	old := &server{beforeResponse: func(request *raft.AppendEntriesRequest) {
		if count := len(request.Entries); count > 0 && request.Entries[count-1].Type == raft.LogConfiguration {
			<-t.Context().Done()
		}
	}}
	old.start(t, "1", time.Hour, "1", "2")
	other := (&server{}).start(t, "2", timeout, "1", "2")
	connect(old, other)

	await(t, "a transfer to server 1", func() bool { return other.LeadershipTransfer().Error() == nil })
	await(t, "a write on server 1", func() bool { return old.Apply(nil, 0).Error() == nil })

	old.RemoveServer("1", 0, 0)
	await(t, "a write on server 2", func() bool { return other.Apply(nil, 0).Error() == nil })

	if err := old.VerifyLeader().Error(); err != nil {
		t.Errorf("the verification ended with %v", err)
	}
}

func TestResponseFromBeforeTheCallVerifiesDeposedLeader(t *testing.T) {
	var isDelayed atomic.Bool
	release := make(chan struct{})
	old := &server{beforeResponse: func(*raft.AppendEntriesRequest) {
		if isDelayed.Load() {
			<-release
		}
	}}

	// The long timeout stands for a slow clock.
	old.start(t, "1", time.Hour, "1", "2", "3")
	second := (&server{}).start(t, "2", timeout, "1", "2", "3")
	third := (&server{}).start(t, "3", timeout, "1", "2", "3")
	connect(old, second)
	connect(old, third)
	connect(second, third)

	await(t, "a write on server 1", func() bool {
		second.LeadershipTransferToServer("1", "1").Error()
		third.LeadershipTransferToServer("1", "1").Error()
		return old.Apply(nil, 0).Error() == nil
	})

	second.Disconnect("1")
	third.Disconnect("1")
	isDelayed.Store(true)
	await(t, "a write on a new leader", func() bool {
		return second.Apply(nil, 0).Error() == nil || third.Apply(nil, 0).Error() == nil
	})

	old.DisconnectAll()
	time.AfterFunc(timeout, func() { close(release) })
	if err := old.VerifyLeader().Error(); err != nil {
		t.Errorf("the verification ended with %v", err)
	}
}

func TestRefusalInPipelineStopsReplication(t *testing.T) {
	var requests atomic.Int64
	s := &server{pipelines: raft.NewNetworkTransport(make(pipes), 1, timeout, io.Discard)}
	s.answer = func(to raft.ServerID, request *raft.AppendEntriesRequest) uint64 {
		if isHeartbeat := request.PrevLogEntry == 0; to == "3" && !isHeartbeat {
			requests.Add(1)
		}
		return request.Term
	}

	// Server 3 refuses every request in a pipeline, after which the leader should retry without one.
	go func() {
		for rpc := range s.pipelines.Consumer() {
			requests.Add(1)
			time.Sleep(5 * time.Millisecond)
			rpc.Respond(&raft.AppendEntriesResponse{Term: rpc.Command.(*raft.AppendEntriesRequest).Term}, nil)
		}
	}()
	s.start(t, "1", timeout, "1", "2", "3")
	await(t, "a leader", func() bool { return s.State() == raft.Leader })

	// Each refusal has an even chance of blocking the goroutine that sends the entries.
	count, countedAt := requests.Load(), time.Now()
	await(t, "replication to server 3 to stop", func() bool {
		if err := s.Apply(nil, 0).Error(); err != nil {
			t.Fatal(err)
		}
		if requests.Load() > count {
			count, countedAt = requests.Load(), time.Now()
		}
		return time.Since(countedAt) > 10*timeout
	})
}

func TestDeposedLeaderSendsItsSuccessorsEntries(t *testing.T) {
	var hasPaused atomic.Bool
	isReading, mayRead := make(chan bool), make(chan bool)
	mixed := make(chan raft.AppendEntriesRequest, 1)
	s := &server{requests: make(chan raft.RPC)}
	s.beforeRead = func(index uint64) {
		if index == 3 && !hasPaused.Swap(true) {
			close(isReading)
			<-mayRead
		}
	}
	s.answer = func(_ raft.ServerID, request *raft.AppendEntriesRequest) uint64 {
		if len(request.Entries) > 0 && request.Entries[0].Term > request.Term {
			mixed <- *request
		}
		return request.Term
	}

	s.start(t, "1", timeout, "1", "2")
	await(t, "the no-op entry", func() bool { return s.CommitIndex() == 2 })
	term := s.CurrentTerm()

	// The goroutine that replicates entry 3 is slow to read it, and a new leader replaces it meanwhile.
	s.Apply(nil, 0)
	<-isReading
	entries := []*raft.Log{{Index: 3, Term: term + 1, Type: raft.LogNoop}}
	<-s.deliver(&raft.AppendEntriesRequest{RPCHeader: from("2"), Term: term + 1, PrevLogEntry: 2, PrevLogTerm: term, Entries: entries})
	close(mayRead)

	await(t, "a request with an entry from a later term than its own", func() bool { return len(mixed) > 0 })
}

func TestCandidateThatInstallsSnapshotRefusesPreVotesPermanently(t *testing.T) {
	s := (&server{requests: make(chan raft.RPC), usesPreVote: true}).start(t, "1", timeout, "1", "2", "3")
	await(t, "a pre-vote", func() bool { return s.State() == raft.Candidate })
	isGranted := func() bool {
		request := &raft.RequestPreVoteRequest{RPCHeader: from("3"), Term: 2, LastLogIndex: 9, LastLogTerm: 1}
		return (<-s.deliver(request)).Response.(*raft.RequestPreVoteResponse).Granted
	}
	if !isGranted() {
		t.Fatal("the pre-vote was refused from the start")
	}

	// This is the last request of the current term's leader before it crashes.
	s.installUpToThree(t, "2", 1)

	time.Sleep(10 * timeout)
	if isGranted() {
		t.Error("the pre-vote was granted")
	}
}
