package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"

	raftworks "../../clients/go"
)

var roles = map[raft.StateType]string{
	raft.StateFollower:     "follower",
	raft.StatePreCandidate: "pre_candidate",
	raft.StateCandidate:    "candidate",
	raft.StateLeader:       "leader",
}

func (n *node) status() *raftworks.Status {
	basic, members, snapshotIndex := n.raw.BasicStatus(), &n.store.members, n.store.snapshotIndex()
	status := &raftworks.Status{
		Term:          basic.Term,
		Role:          roles[basic.RaftState],
		VotedFor:      basic.Vote,
		Leader:        basic.Lead,
		CommitIndex:   basic.Commit,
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
		n.raw.WithProgress(func(id uint64, _ raft.ProgressType, progress tracker.Progress) {
			if id != basic.ID {
				follower := raftworks.Progress{ID: id, MatchIndex: progress.Match, NextIndex: progress.Next}
				status.Followers = append(status.Followers, follower)
			}
		})
	}
	return status
}

// takeLogChange returns the part of the log that has changed since the last call, if any.
func (s *storage) takeLogChange() *raftworks.Log {
	if s.changedFrom == 0 {
		return nil
	}
	change := &raftworks.Log{First: s.changedFrom, Entries: []raftworks.Entry{}}
	if first := s.snapshotIndex() + 1; change.First < first {
		change.First = first
	}
	for _, entry := range s.suffix(change.First) {
		change.Entries = append(change.Entries, describeEntry(&entry))
	}
	s.changedFrom = 0
	return change
}

func describeEntry(entry *pb.Entry) raftworks.Entry {
	described := raftworks.Entry{Term: entry.Term}
	if entry.Type != pb.EntryNormal {
		described.Membership = &raftworks.Membership{}
	} else if len(entry.Data) > 0 {
		described.Command = decodeNumber(entry.Data)
	}
	return described
}

func describeMessage(m *pb.Message) raftworks.Object {
	type info = raftworks.Object
	switch m.Type {
	case pb.MsgVote:
		return info{"type": "RequestVote", "term": m.Term, "last_log_index": m.Index, "last_log_term": m.LogTerm}
	case pb.MsgVoteResp:
		return info{"type": "RequestVoteReply", "term": m.Term, "granted": !m.Reject}
	case pb.MsgPreVote:
		return info{"type": "RequestPreVote"}
	case pb.MsgPreVoteResp:
		return info{"type": "RequestPreVoteReply", "granted": !m.Reject}
	case pb.MsgApp:
		return info{
			"type": "AppendEntries", "term": m.Term, "prev_log_index": m.Index, "prev_log_term": m.LogTerm,
			"entries": len(m.Entries), "leader_commit": m.Commit,
		}
	case pb.MsgAppResp:
		if m.Reject {
			return info{"type": "AppendEntriesReply", "term": m.Term, "success": false}
		}
		return info{"type": "AppendEntriesReply", "term": m.Term, "success": true, "match_index": m.Index}
	case pb.MsgHeartbeat:
		return info{"type": "Heartbeat", "term": m.Term}
	case pb.MsgHeartbeatResp:
		return info{"type": "HeartbeatReply"}
	case pb.MsgSnap:
		last := m.Snapshot.Metadata
		return info{
			"type": "InstallSnapshot", "term": m.Term,
			"last_included_index": last.Index, "last_included_term": last.Term,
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
