package main

import (
	"cmp"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"

	"raftworks"
)

// proposeChange proposes a membership change, unless it would leave no voter. The operator retries
// a change that is dropped.
func (n *node) proposeChange(request raftworks.Change) {
	if !n.canChangeMembers() || n.isJoint() {
		return
	}

	// Adding a voter as a learner demotes it.
	members := n.store.members
	leaving := cmp.Or(request.Remove, request.AddLearner)
	if len(members.Voters) == 1 && members.Voters[0] == leaving {
		return
	}

	_ = n.raw.ProposeConfChange(confChange(request, members))
}

func confChange(request raftworks.Change, members *pb.ConfState) *pb.ConfChangeV2 {
	change := &pb.ConfChangeV2{}
	add := func(kind pb.ConfChangeType, ids ...uint64) {
		for _, id := range ids {
			change.Changes = append(change.Changes, &pb.ConfChangeSingle{Type: kind.Enum(), NodeId: new(id)})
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
		// The library leaves the joint configuration by itself.
		change.Transition = pb.ConfChangeTransitionJointImplicit.Enum()
		add(pb.ConfChangeRemoveNode, removedBy(request.Replace, members)...)
		add(pb.ConfChangeAddNode, request.Replace.Voters...)
		add(pb.ConfChangeAddLearnerNode, request.Replace.Learners...)
	}
	return change
}

func removedBy(next *raftworks.Membership, members *pb.ConfState) (removed []uint64) {
	for _, ids := range [][]uint64{members.Voters, members.Learners} {
		for _, id := range ids {
			if !slices.Contains(next.Voters, id) && !slices.Contains(next.Learners, id) {
				removed = append(removed, id)
			}
		}
	}
	return removed
}

// canChangeMembers returns whether the library would accept a change. It replaces one that it
// refuses with a no-op entry.
func (n *node) canChangeMembers() bool {
	if !n.isLeader() || must(n.store.Term(n.store.applied)) != n.raw.BasicStatus().GetTerm() {
		return false
	}

	// Only one change may be pending.
	for _, entry := range n.store.suffix(n.store.applied + 1) {
		if entry.GetType() != pb.EntryNormal {
			return false
		}
	}
	return true
}

func (n *node) isJoint() bool { return len(n.store.members.VotersOutgoing) > 0 }
