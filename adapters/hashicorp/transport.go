package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"math/rand"
	"raftworks"
	"raftworks/sim"
	"time"

	"github.com/hashicorp/raft"
)

// maxInFlight is the default of NetworkTransport, less the two requests that need no room in a channel.
const maxInFlight = raft.DefaultMaxRPCsInFlight - 2

var errNoReply = errors.New("no reply")

// transport implements raft.Transport and raft.WithPreVote, as NetworkTransport does over TCP.
type transport struct {
	node      *sim.Node
	timeout   time.Duration
	requests  chan raft.RPC
	heartbeat func(raft.RPC)
	// handled has a channel for each request of a pipeline, which is closed once it was handled.
	handled map[uint64]chan struct{}
}

// request is the body of a message. Exactly one of its pointers is set.
type request struct {
	Append   *raft.AppendEntriesRequest   `json:",omitempty"`
	Vote     *raft.RequestVoteRequest     `json:",omitempty"`
	PreVote  *raft.RequestPreVoteRequest  `json:",omitempty"`
	Timeout  *raft.TimeoutNowRequest      `json:",omitempty"`
	Snapshot *raft.InstallSnapshotRequest `json:",omitempty"`
	Data     []byte                       `json:",omitempty"`
	// In a pipeline, ID identifies the request, and After the one before it.
	ID, After uint64 `json:",omitempty"`
}

func newTransport(node *sim.Node) *transport {
	// Applications usually pass 10 s to NetworkTransport, and the default election timeout is 1 s.
	timeout := 10 * time.Duration(node.Setup.ElectionTimeoutMinUs) * time.Microsecond
	return &transport{
		node:     node,
		timeout:  timeout,
		requests: make(chan raft.RPC),
		handled:  map[uint64]chan struct{}{},
	}
}

// start sends a request, and returns a function that waits for the response.
func (t *transport) start(to raft.ServerID, r request, response any) func() error {
	wait := t.node.StartCall(number(to), sim.Message{Body: encode(r), Info: describeRequest(&r)}, t.timeout)
	return func() error {
		reply, ok := wait()
		if !ok {
			return errNoReply
		}
		return json.Unmarshal(reply.Body, response)
	}
}

func (t *transport) call(to raft.ServerID, r request, response any) error {
	// The scheduling point is the library's call of the transport's method.
	sim.Point(1)
	return t.start(to, r, response)()
}

// Serve implements sim.Server.
func (t *transport) Serve(_ uint64, message sim.Message) (sim.Message, bool) {
	var r request
	check(json.Unmarshal(message.Body, &r))

	// A connection handles one request at a time, and ends at the first that is lost.
	if r.After != 0 {
		select {
		case <-t.whenHandled(r.After):
		case <-time.After(t.timeout):
			return sim.Message{}, false
		}
	}

	responses := make(chan raft.RPCResponse, 1)
	rpc := raft.RPC{Command: r.command(), Reader: bytes.NewReader(r.Data), RespChan: responses}
	if isHeartbeat(r.Append) && !*noFastPath {
		t.heartbeat(rpc)
	} else {
		t.requests <- rpc
	}
	response := <-responses
	if r.ID != 0 {
		close(t.whenHandled(r.ID))
	}

	reply := sim.Message{Body: encode(response.Response), Info: describeResponse(&r, response.Response)}
	return reply, response.Error == nil
}

func (t *transport) whenHandled(id uint64) chan struct{} {
	if t.handled[id] == nil {
		t.handled[id] = make(chan struct{})
	}
	return t.handled[id]
}

func (r *request) command() any {
	switch {
	case r.Append != nil:
		return r.Append
	case r.Vote != nil:
		return r.Vote
	case r.PreVote != nil:
		return r.PreVote
	case r.Timeout != nil:
		return r.Timeout
	}
	return r.Snapshot
}

// isHeartbeat recognizes a heartbeat by its empty fields, as NetworkTransport does.
func isHeartbeat(r *raft.AppendEntriesRequest) bool {
	return r != nil && r.PrevLogEntry == 0 && r.PrevLogTerm == 0 && len(r.Entries) == 0 && r.LeaderCommitIndex == 0
}

func (t *transport) Consumer() <-chan raft.RPC                               { return t.requests }
func (t *transport) LocalAddr() raft.ServerAddress                           { return address(t.node.Setup.ID) }
func (t *transport) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }
func (t *transport) DecodePeer(data []byte) raft.ServerAddress               { return raft.ServerAddress(data) }
func (t *transport) SetHeartbeatHandler(handler func(raft.RPC))              { t.heartbeat = handler }

func (t *transport) AppendEntries(to raft.ServerID, _ raft.ServerAddress, args *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	return t.call(to, request{Append: args}, response)
}

func (t *transport) RequestVote(to raft.ServerID, _ raft.ServerAddress, args *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	return t.call(to, request{Vote: args}, response)
}

func (t *transport) RequestPreVote(to raft.ServerID, _ raft.ServerAddress, args *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse) error {
	return t.call(to, request{PreVote: args}, response)
}

func (t *transport) TimeoutNow(to raft.ServerID, _ raft.ServerAddress, args *raft.TimeoutNowRequest, response *raft.TimeoutNowResponse) error {
	return t.call(to, request{Timeout: args}, response)
}

func (t *transport) InstallSnapshot(to raft.ServerID, _ raft.ServerAddress, args *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse, reader io.Reader) error {
	data, err := io.ReadAll(reader)
	check(err)
	return t.call(to, request{Snapshot: args, Data: data}, response)
}

// AppendEntriesPipeline opens a pipeline in half of the runs.
func (t *transport) AppendEntriesPipeline(to raft.ServerID, _ raft.ServerAddress) (raft.AppendPipeline, error) {
	if t.node.Setup.ClusterSeed/9%2 == 0 {
		return nil, raft.ErrPipelineReplicationNotSupported
	}

	p := &pipeline{
		transport: t,
		to:        to,
		inFlight:  make(chan *future, maxInFlight),
		done:      make(chan raft.AppendFuture, maxInFlight),
		closed:    make(chan struct{}),
	}
	go p.receive()
	return p, nil
}

// pipeline implements raft.AppendPipeline.
type pipeline struct {
	transport *transport
	to        raft.ServerID
	lastID    uint64
	inFlight  chan *future
	done      chan raft.AppendFuture
	closed    chan struct{}
}

func (p *pipeline) AppendEntries(args *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	// The ID must not be 0, which marks a request outside a pipeline.
	r := request{Append: args, ID: rand.Uint64() | 1, After: p.lastID}
	p.lastID = r.ID

	f := &future{
		start:    time.Now(),
		request:  args,
		response: response,
		wait:     p.transport.start(p.to, r, response),
		isDone:   make(chan struct{}),
	}
	select {
	case p.inFlight <- f:
		return f, nil
	case <-p.closed:
		return nil, raft.ErrPipelineShutdown
	}
}

// receive delivers the responses in order.
func (p *pipeline) receive() {
	for {
		select {
		case f := <-p.inFlight:
			f.err = f.wait()
			close(f.isDone)
			select {
			case p.done <- f:
			case <-p.closed:
				return
			}
		case <-p.closed:
			return
		}
	}
}

func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.done }

func (p *pipeline) Close() error {
	close(p.closed)
	return nil
}

// future implements raft.AppendFuture.
type future struct {
	start    time.Time
	request  *raft.AppendEntriesRequest
	response *raft.AppendEntriesResponse
	wait     func() error
	err      error
	isDone   chan struct{}
}

func (f *future) Start() time.Time                      { return f.start }
func (f *future) Request() *raft.AppendEntriesRequest   { return f.request }
func (f *future) Response() *raft.AppendEntriesResponse { return f.response }

func (f *future) Error() error {
	<-f.isDone
	return f.err
}

type info = raftworks.Object

func describeRequest(r *request) info {
	switch m := r.command().(type) {
	case *raft.AppendEntriesRequest:
		if isHeartbeat(m) {
			return info{"type": "Heartbeat", "term": m.Term}
		}
		return info{
			"type": "AppendEntries", "term": m.Term, "prev_log_index": m.PrevLogEntry, "prev_log_term": m.PrevLogTerm,
			"entries": len(m.Entries), "leader_commit": m.LeaderCommitIndex,
		}
	case *raft.RequestVoteRequest:
		return info{"type": "RequestVote", "term": m.Term, "last_log_index": m.LastLogIndex, "last_log_term": m.LastLogTerm}
	case *raft.InstallSnapshotRequest:
		return info{"type": "InstallSnapshot", "term": m.Term, "last_included_index": m.LastLogIndex, "last_included_term": m.LastLogTerm}
	case *raft.RequestPreVoteRequest:
		return info{"type": "RequestPreVote"}
	}
	return info{"type": "TimeoutNow"}
}

// describeResponse attributes a vote or an acknowledgment to the request's term, as its receiver does. The
// response has an older term if a heartbeat has raised the server's term since the handler began.
func describeResponse(r *request, response any) info {
	switch m := response.(type) {
	case *raft.AppendEntriesResponse:
		if isHeartbeat(r.Append) {
			return info{"type": "HeartbeatReply"}
		}
		described := info{"type": "AppendEntriesReply", "term": max(m.Term, r.Append.Term), "success": m.Success}
		if count := len(r.Append.Entries); m.Success && count > 0 {
			described["match_index"] = r.Append.Entries[count-1].Index
		}
		return described
	case *raft.RequestVoteResponse:
		term := m.Term
		if m.Granted {
			term = r.Vote.Term
		}
		return info{"type": "RequestVoteReply", "term": term, "granted": m.Granted}
	case *raft.RequestPreVoteResponse:
		return info{"type": "RequestPreVoteReply", "granted": m.Granted}
	case *raft.InstallSnapshotResponse:
		return info{"type": "InstallSnapshotReply", "term": m.Term}
	}
	return info{"type": "Other"}
}
