// One Raft server that passes all eight stages. It follows crates/stages/js/solution.js.
package main

import "raft/stages"

// Entry is a log entry. The command of a no-op entry is empty.
type Entry struct {
	Term    int    `json:"term"`
	Command string `json:"command,omitempty"`
}

// The messages of Figure 2. You can add fields.
type (
	RequestVote struct {
		Term         int `json:"term"`
		CandidateID  int `json:"candidateId"`
		LastLogIndex int `json:"lastLogIndex"`
		LastLogTerm  int `json:"lastLogTerm"`
	}
	RequestVoteReply struct {
		Term        int  `json:"term"`
		VoteGranted bool `json:"voteGranted"`
	}
	AppendEntries struct {
		Term         int     `json:"term"`
		LeaderID     int     `json:"leaderId"`
		PrevLogIndex int     `json:"prevLogIndex"`
		PrevLogTerm  int     `json:"prevLogTerm"`
		Entries      []Entry `json:"entries"`
		LeaderCommit int     `json:"leaderCommit"`
		Round        int     `json:"round"`
	}
	AppendEntriesReply struct {
		Term    int  `json:"term"`
		Success bool `json:"success"`
	}
)

// Saved is the persistent state: the argument of Save, and of OnStart after a crash.
type Saved struct {
	CurrentTerm int     `json:"currentTerm"`
	VotedFor    int     `json:"votedFor"`
	Log         []Entry `json:"log"`
}

// Raft is one server, from its start until its crash.
type Raft struct {
	// Server provides Me, Peers, Timing, Send, SetTimer, Save, Apply, Answer and Random.
	*stages.Server

	// Persistent state on all servers
	CurrentTerm int
	VotedFor    int // 0 if there is no vote
	Log         []Entry

	// Volatile state on all servers
	Role        string // "follower", "candidate" or "leader"
	CommitIndex int
	LastApplied int

	// Volatile state on candidates and leaders
	Votes      map[int]bool
	NextIndex  map[int]int
	MatchIndex map[int]int
	Round      int // the number of the latest round of AppendEntries for a read
	Reads      []PendingRead
}

// PendingRead is a read that waits for its answer.
type PendingRead struct {
	Read, Round, Index int
	Confirmed          map[int]bool
}

func main() { stages.Serve(newRaft) }

func newRaft(server *stages.Server) *Raft {
	return &Raft{
		Server:     server,
		Log:        []Entry{{Term: 0}}, // placeholder: the first entry is Log[1]
		Role:       "follower",
		Votes:      map[int]bool{},
		NextIndex:  map[int]int{},
		MatchIndex: map[int]int{},
	}
}

func (r *Raft) LastIndex() int { return len(r.Log) - 1 }

func (r *Raft) IsMajority(count int) bool { return 2*count > len(r.Peers)+1 }

// OnStart runs first. saved is nil at the server's first start.
func (r *Raft) OnStart(saved *Saved) {
	if saved != nil {
		r.CurrentTerm, r.VotedFor, r.Log = saved.CurrentTerm, saved.VotedFor, saved.Log
	}
	r.ResetElectionTimer()
}

func (r *Raft) Persist() {
	r.Save(Saved{CurrentTerm: r.CurrentTerm, VotedFor: r.VotedFor, Log: r.Log})
}

func (r *Raft) ResetElectionTimer() {
	low, high := r.Timing.ElectionMin, r.Timing.ElectionMax
	r.SetTimer("election", low+r.Random()*(high-low))
}

// ObserveTerm must be called first for every request and every reply (§5.1).
func (r *Raft) ObserveTerm(term int) {
	if term > r.CurrentTerm {
		r.CurrentTerm, r.VotedFor, r.Role = term, 0, "follower"
		r.Persist()
	}
}

func (r *Raft) OnElectionTimeout() {
	// A leader keeps the timer running, because it may have to step down.
	r.ResetElectionTimer()
	if r.Role == "leader" {
		return
	}
	r.Role = "candidate"
	r.CurrentTerm++
	r.VotedFor = r.Me
	r.Votes = map[int]bool{r.Me: true}
	r.Persist()
	for _, peer := range r.Peers {
		r.Send(peer, RequestVote{
			Term:         r.CurrentTerm,
			CandidateID:  r.Me,
			LastLogIndex: r.LastIndex(),
			LastLogTerm:  r.Log[r.LastIndex()].Term,
		})
	}
}

func (r *Raft) OnRequestVote(request RequestVote, peer int) RequestVoteReply {
	r.ObserveTerm(request.Term)
	// At most one vote per term (§5.2).
	isFree := r.VotedFor == 0 || r.VotedFor == request.CandidateID
	if request.Term < r.CurrentTerm || !isFree || !r.IsUpToDate(request) {
		return RequestVoteReply{Term: r.CurrentTerm, VoteGranted: false}
	}
	r.VotedFor = request.CandidateID
	r.Persist()
	r.ResetElectionTimer()
	return RequestVoteReply{Term: r.CurrentTerm, VoteGranted: true}
}

// IsUpToDate reports whether the candidate's log is at least as up to date as ours (§5.4.1).
func (r *Raft) IsUpToDate(request RequestVote) bool {
	if ours := r.Log[r.LastIndex()].Term; request.LastLogTerm != ours {
		return request.LastLogTerm > ours
	}
	return request.LastLogIndex >= r.LastIndex()
}

func (r *Raft) OnRequestVoteReply(reply RequestVoteReply, request RequestVote, peer int) {
	r.ObserveTerm(reply.Term)
	if r.Role != "candidate" || request.Term != r.CurrentTerm {
		return
	}
	if reply.VoteGranted {
		r.Votes[peer] = true
	}
	if r.IsMajority(len(r.Votes)) {
		r.BecomeLeader()
	}
}

func (r *Raft) BecomeLeader() {
	r.Role = "leader"
	for _, peer := range r.Peers {
		r.NextIndex[peer], r.MatchIndex[peer] = r.LastIndex()+1, 0
	}
	r.Reads = nil
	r.OnHeartbeatTimeout()
}

func (r *Raft) OnHeartbeatTimeout() {
	if r.Role == "leader" {
		r.Replicate()
		r.SetTimer("heartbeat", r.Timing.Heartbeat)
	}
}

func (r *Raft) Replicate() {
	for _, peer := range r.Peers {
		r.ReplicateTo(peer)
	}
}

func (r *Raft) ReplicateTo(peer int) {
	previous := r.NextIndex[peer] - 1
	r.Send(peer, AppendEntries{
		Term:         r.CurrentTerm,
		LeaderID:     r.Me,
		PrevLogIndex: previous,
		PrevLogTerm:  r.Log[previous].Term,
		Entries:      r.Log[previous+1:],
		LeaderCommit: r.CommitIndex,
		Round:        r.Round,
	})
}

func (r *Raft) OnAppendEntries(request AppendEntries, peer int) AppendEntriesReply {
	r.ObserveTerm(request.Term)
	refusal := AppendEntriesReply{Term: r.CurrentTerm, Success: false}
	if request.Term < r.CurrentTerm {
		return refusal
	}

	// The sender is the leader of this term, so a candidate gives up (§5.2).
	r.Role = "follower"
	r.ResetElectionTimer()

	// The consistency check: the entry before the new ones must match (§5.3).
	previous := request.PrevLogIndex
	if previous > r.LastIndex() || r.Log[previous].Term != request.PrevLogTerm {
		return refusal
	}

	// The request may be late or a duplicate, so keep the entries that match.
	for offset, entry := range request.Entries {
		index := previous + 1 + offset
		if index <= r.LastIndex() && r.Log[index].Term != entry.Term {
			r.Log = r.Log[:index]
		}
		if index > r.LastIndex() {
			r.Log = append(r.Log, entry)
		}
	}
	if len(request.Entries) > 0 {
		r.Persist()
	}

	// Our entries beyond the end of the request may differ from the leader's.
	if verified := previous + len(request.Entries); verified < request.LeaderCommit {
		r.CommitUpTo(verified)
	} else {
		r.CommitUpTo(request.LeaderCommit)
	}
	return AppendEntriesReply{Term: r.CurrentTerm, Success: true}
}

func (r *Raft) OnAppendEntriesReply(reply AppendEntriesReply, request AppendEntries, peer int) {
	r.ObserveTerm(reply.Term)
	if r.Role != "leader" || request.Term != r.CurrentTerm {
		return
	}
	if reply.Success {
		// Use the request, because the log may have grown since it was sent.
		if stored := request.PrevLogIndex + len(request.Entries); stored > r.MatchIndex[peer] {
			r.MatchIndex[peer] = stored
		}
		r.NextIndex[peer] = r.MatchIndex[peer] + 1
		r.AdvanceCommitIndex()
	} else if request.PrevLogIndex == r.NextIndex[peer]-1 {
		// Retry one entry earlier, unless the refusal is outdated (§5.3).
		r.NextIndex[peer]--
		r.ReplicateTo(peer)
	}
	r.ConfirmReads(request.Round, peer)
}

func (r *Raft) OnClientRequest(command string) bool {
	if r.Role != "leader" {
		return false
	}
	r.Log = append(r.Log, Entry{Term: r.CurrentTerm, Command: command})
	r.Persist()
	r.Replicate()
	return true
}

// AdvanceCommitIndex commits the highest entry of our term that a majority stores (§5.3, §5.4.2).
func (r *Raft) AdvanceCommitIndex() {
	for index := r.LastIndex(); index > r.CommitIndex; index-- {
		copies := 1
		for _, peer := range r.Peers {
			if r.MatchIndex[peer] >= index {
				copies++
			}
		}
		if r.Log[index].Term == r.CurrentTerm && r.IsMajority(copies) {
			r.CommitUpTo(index)
		}
	}
}

func (r *Raft) CommitUpTo(index int) {
	if index > r.CommitIndex {
		r.CommitIndex = index
	}
	for r.LastApplied < r.CommitIndex {
		r.LastApplied++
		r.Apply(r.LastApplied, r.Log[r.LastApplied].Command)
	}
}

func (r *Raft) OnClientRead(read int) bool {
	if r.Role != "leader" {
		return false
	}
	// A leader knows what is committed only once an entry of its own term is (§8).
	if r.Log[r.LastIndex()].Term != r.CurrentTerm {
		r.OnClientRequest("")
	}
	r.Round++
	r.Reads = append(r.Reads, PendingRead{read, r.Round, r.LastIndex(), map[int]bool{r.Me: true}})
	r.Replicate()
	return true
}

// ConfirmReads answers each read that a majority has confirmed since it arrived (§8).
func (r *Raft) ConfirmReads(repliedRound, peer int) {
	var waiting []PendingRead
	for _, pending := range r.Reads {
		if repliedRound >= pending.Round {
			pending.Confirmed[peer] = true
		}
		if r.IsMajority(len(pending.Confirmed)) && r.LastApplied >= pending.Index {
			r.Answer(pending.Read)
		} else {
			waiting = append(waiting, pending)
		}
	}
	r.Reads = waiting
}
