// One Raft server. README.md has the task of each stage.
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
	r.ResetElectionTimer()
}

func (r *Raft) ResetElectionTimer() {
	// TODO: Call r.SetTimer("election", ms) with a time between r.Timing.ElectionMin and
	// r.Timing.ElectionMax. Use r.Random().
}

// ObserveTerm must be called first for every request and every reply (§5.1).
func (r *Raft) ObserveTerm(term int) {
	// TODO: If term is higher than CurrentTerm, adopt it, clear your vote and become a follower.
}

func (r *Raft) OnElectionTimeout() {
	// TODO: Restart the timer. Unless you are the leader, become a candidate in the next term and
	// vote for yourself. Then, for each of your peers, call r.Send(peer, RequestVote{...}) with the
	// index and the term of your last log entry.
}

func (r *Raft) OnRequestVote(request RequestVote, peer int) RequestVoteReply {
	// TODO: Observe request.Term, and refuse an older term. Grant at most one vote per term: record
	// it in VotedFor and restart the election timer.
	return RequestVoteReply{Term: r.CurrentTerm, VoteGranted: false}
}

func (r *Raft) OnRequestVoteReply(reply RequestVoteReply, request RequestVote, peer int) {
	// TODO: Observe reply.Term. If you are still a candidate in request.Term, count a granted vote,
	// once per peer. With a majority, call r.BecomeLeader().
}

func (r *Raft) BecomeLeader() {
	r.Role = "leader"
}

// From stage 2 on

func (r *Raft) OnHeartbeatTimeout() {
}

func (r *Raft) OnAppendEntries(request AppendEntries, peer int) AppendEntriesReply {
	return AppendEntriesReply{Term: r.CurrentTerm, Success: false}
}

func (r *Raft) OnAppendEntriesReply(reply AppendEntriesReply, request AppendEntries, peer int) {
}

// From stage 3 on

func (r *Raft) OnClientRequest(command string) bool {
	return false
}

// In stage 8

func (r *Raft) OnClientRead(read int) bool {
	return false
}
