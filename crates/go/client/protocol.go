package raftworks

import "encoding/json"

// Hello names the implementation and declares its capabilities, such as {"persistence": true}.
type Hello struct {
	Name         string `json:"name"`
	Version      string `json:"version,omitempty"`
	Capabilities Object `json:"capabilities,omitempty"`
}

type helloReply struct {
	Seq      uint64 `json:"seq"`
	Protocol int    `json:"protocol"`
	Hello
}

// Input is something that happens to a server. Type determines which other fields are set.
type Input struct {
	Type                               string
	Seq, Node                          uint64
	NowUs                              uint64 `json:"now_us"`
	From, Command, Read, Token, Target uint64
	Message                            json.RawMessage
	Change                             Change
	Setup
	Stall
}

// Stall holds the fields of the input "stall".
type Stall struct {
	DurationUs uint64 `json:"duration_us"`
	FirstPoint uint64 `json:"first_point"`
	LastPoint  uint64 `json:"last_point"`
}

// Setup holds the fields of the input "start".
type Setup struct {
	ID, Incarnation      uint64
	Voters, Learners     []uint64
	Disk                 []json.RawMessage
	Seed                 int64
	ClusterSeed          int64   `json:"cluster_seed"`
	ElectionTimeoutMinUs uint64  `json:"election_timeout_min_us"`
	ElectionTimeoutMaxUs uint64  `json:"election_timeout_max_us"`
	HeartbeatUs          uint64  `json:"heartbeat_us"`
	MaxEntriesPerMessage uint64  `json:"max_entries_per_message"`
	PreVote              bool    `json:"pre_vote"`
	CheckQuorum          bool    `json:"check_quorum"`
	LeaseDriftPpm        *uint64 `json:"lease_drift_ppm"`
}

// Change is a requested membership change. Exactly one field is set.
type Change struct {
	AddVoter   uint64 `json:"add_voter"`
	AddLearner uint64 `json:"add_learner"`
	Remove     uint64
	Replace    *Membership
}

// Membership lists the members of a configuration.
type Membership struct {
	Voters         []uint64 `json:"voters,omitempty"`
	OutgoingVoters []uint64 `json:"outgoing_voters,omitempty"`
	Learners       []uint64 `json:"learners,omitempty"`
}

// Status is a node's state in memory. The server ID 0 means none.
type Status struct {
	Term               uint64      `json:"term,omitempty"`
	Role               string      `json:"role,omitempty"`
	VotedFor           uint64      `json:"voted_for,omitempty"`
	Leader             uint64      `json:"leader,omitempty"`
	CommitIndex        uint64      `json:"commit_index,omitempty"`
	LastIndex          uint64      `json:"last_index,omitempty"`
	SnapshotIndex      uint64      `json:"snapshot_index,omitempty"`
	SnapshotTerm       uint64      `json:"snapshot_term,omitempty"`
	Membership         *Membership `json:"membership,omitempty"`
	Followers          []Progress  `json:"followers,omitempty"`
	ElectionDeadlineUs uint64      `json:"election_deadline_us,omitempty"`
}

// Progress is a leader's replication progress for one follower.
type Progress struct {
	ID         uint64 `json:"id"`
	MatchIndex uint64 `json:"match_index"`
	NextIndex  uint64 `json:"next_index,omitempty"`
}

// Log replaces the reported entries from index First on. Entries must not be nil.
type Log struct {
	First   uint64  `json:"first"`
	Entries []Entry `json:"entries"`
}

// Entry describes a log entry. A no-op entry has neither a command nor a membership.
type Entry struct {
	Term       uint64      `json:"term"`
	Command    uint64      `json:"command,omitempty"`
	Membership *Membership `json:"membership,omitempty"`
}
