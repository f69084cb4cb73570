package main

// This file translates the library's state and messages into the terms of the protocol.

import (
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"raftworks"
)

var roles = map[raft.StateType]string{
	raft.StateFollower:     "follower",
	raft.StatePreCandidate: "pre_candidate",
	raft.StateCandidate:    "candidate",
	raft.StateLeader:       "leader",
}

func (n *node) status() *raftworks.Status {
	basic := n.raw.BasicStatus()
	members := n.store.members
	snapshotIndex := n.store.snapshotIndex()

	status := &raftworks.Status{
		Term:          basic.GetTerm(),
		Role:          roles[basic.RaftState],
		VotedFor:      basic.GetVote(),
		Leader:        basic.Lead,
		CommitIndex:   basic.GetCommit(),
		LastIndex:     must(n.store.LastIndex()),
		SnapshotIndex: snapshotIndex,
		SnapshotTerm:  must(n.store.Term(snapshotIndex)),
		Membership: &raftworks.Membership{
			Voters:         members.Voters,
			OutgoingVoters: members.VotersOutgoing,
			Learners:       append(append([]uint64{}, members.Learners...), members.LearnersNext...),
		},
	}
	if basic.RaftState == raft.StateLeader {
		status.Followers = n.followers(basic.ID)
	}
	return status
}

func (n *node) followers(leader uint64) (all []raftworks.Progress) {
	n.raw.WithProgress(func(id uint64, _ raft.ProgressType, progress tracker.Progress) {
		if id != leader {
			all = append(all, raftworks.Progress{ID: id, MatchIndex: progress.Match, NextIndex: progress.Next})
		}
	})
	return all
}

// takeLogChange returns the part of the log that has changed since the last call, if any.
func (s *storage) takeLogChange() *raftworks.Log {
	if s.changedFrom == 0 {
		return nil
	}

	change := &raftworks.Log{First: max(s.changedFrom, s.snapshotIndex()+1), Entries: []raftworks.Entry{}}
	for _, entry := range s.suffix(change.First) {
		change.Entries = append(change.Entries, describeEntry(entry))
	}
	s.changedFrom = 0
	return change
}

func describeEntry(entry *pb.Entry) raftworks.Entry {
	described := raftworks.Entry{Term: entry.GetTerm()}
	if entry.GetType() != pb.EntryNormal {
		described.Membership = &raftworks.Membership{}
	} else if len(entry.Data) > 0 {
		described.Command = decodeNumber(entry.Data)
	}
	return described
}

func describeMessage(m *pb.Message) raftworks.Object {
	type info = raftworks.Object
	switch m.GetType() {
	case pb.MsgVote:
		return info{"type": "RequestVote", "term": m.GetTerm(), "last_log_index": m.GetIndex(), "last_log_term": m.GetLogTerm()}
	case pb.MsgVoteResp:
		return info{"type": "RequestVoteReply", "term": m.GetTerm(), "granted": !m.GetReject()}
	case pb.MsgPreVote:
		return info{"type": "RequestPreVote"}
	case pb.MsgPreVoteResp:
		return info{"type": "RequestPreVoteReply", "granted": !m.GetReject()}
	case pb.MsgApp:
		return info{
			"type": "AppendEntries", "term": m.GetTerm(), "prev_log_index": m.GetIndex(), "prev_log_term": m.GetLogTerm(),
			"entries": len(m.Entries), "leader_commit": m.GetCommit(),
		}
	case pb.MsgAppResp:
		if m.GetReject() {
			return info{"type": "AppendEntriesReply", "term": m.GetTerm(), "success": false}
		}
		return info{"type": "AppendEntriesReply", "term": m.GetTerm(), "success": true, "match_index": m.GetIndex()}
	case pb.MsgHeartbeat:
		return info{"type": "Heartbeat", "term": m.GetTerm()}
	case pb.MsgHeartbeatResp:
		return info{"type": "HeartbeatReply"}
	case pb.MsgSnap:
		last := m.GetSnapshot().GetMetadata()
		return info{
			"type": "InstallSnapshot", "term": m.GetTerm(),
			"last_included_index": last.GetIndex(), "last_included_term": last.GetTerm(),
		}
	case pb.MsgTimeoutNow:
		return info{"type": "TimeoutNow"}
	case pb.MsgReadIndex:
		return info{"type": "ReadIndex"}
	case pb.MsgReadIndexResp:
		return info{"type": "ReadIndexReply"}
	}
	return info{"type": "Other"}
}
