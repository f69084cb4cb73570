package main

import (
	pb "go.etcd.io/etcd/raft/raftpb"

	raftworks "../../clients/go"
)

// proposeChange proposes a membership change, unless it would leave no voter. The operator retries
// a change that is dropped.
func (n *node) proposeChange(request raftworks.Change) {
	members := &n.store.members
	leaving := request.Remove + request.AddLearner
	if !n.canChangeMembers() || n.isJoint() || len(members.Voters) == 1 && members.Voters[0] == leaving {
		return
	}
	var change pb.ConfChangeV2
	add := func(kind pb.ConfChangeType, ids ...uint64) {
		for _, id := range ids {
			change.Changes = append(change.Changes, pb.ConfChangeSingle{Type: kind, NodeID: id})
		}
	}
	switch {
	case request.AddVoter != 0:
		add(pb.ConfChangeAddNode, request.AddVoter)
	case request.AddLearner != 0:
		add(pb.ConfChangeAddLearnerNode, request.AddLearner)
	case request.Remove != 0:
		add(pb.ConfChangeRemoveNode, request.Remove)
	default:
		change.Transition = pb.ConfChangeTransitionJointExplicit
		if n.disabled[explicitLeave] {
			change.Transition = pb.ConfChangeTransitionJointImplicit
		}
		add(pb.ConfChangeRemoveNode, removedBy(request.Replace, members)...)
		add(pb.ConfChangeAddNode, request.Replace.Voters...)
		add(pb.ConfChangeAddLearnerNode, request.Replace.Learners...)
	}
	_ = n.raw.ProposeConfChange(change)
}

func removedBy(next *raftworks.Membership, members *pb.ConfState) (removed []uint64) {
	for _, ids := range [][]uint64{members.Voters, members.Learners} {
		for _, id := range ids {
			if !contains(next.Voters, id) && !contains(next.Learners, id) {
				removed = append(removed, id)
			}
		}
	}
	return removed
}

// proposeLeave proposes to leave the joint configuration if that is due, and returns whether it did.
func (n *node) proposeLeave() bool {
	isDue := n.isJoint() && !n.store.members.AutoLeave && n.canChangeMembers()
	return isDue && n.raw.ProposeConfChange(pb.ConfChangeV2{}) == nil
}

// canChangeMembers returns whether the library would accept a change. It replaces one that it
// refuses with a no-op entry.
func (n *node) canChangeMembers() bool {
	if !n.isLeader() || must(n.store.Term(n.store.applied)) != n.raw.BasicStatus().Term {
		return false
	}
	for _, entry := range n.store.suffix(n.store.applied + 1) {
		if entry.Type != pb.EntryNormal {
			return false
		}
	}
	return true
}

func (n *node) isJoint() bool { return len(n.store.members.VotersOutgoing) > 0 }
