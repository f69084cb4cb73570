//! The oracles for the rows about a server's decision.

use raftworks_sim::host::host_index;
use raftworks_sim::{
    Action, Body, Command, Entry, EventKind, Host, Index, Position, Role, ServerId, SimNode,
};
use raftworks_view::describe::role_name;

use super::phrases::Phrase;
use super::{Row, RowOracle};

pub(super) const ELECTIONS: &[Phrase<RowOracle>] = &[
    ("S# * and requests votes for term #.", |row| {
        row.node().term() == row.term(1) && row.part_holds(0)
    }),
    ("S# * and requests pre-votes for term #.", |row| {
        row.node().role() == Role::PreCandidate
            && row.node().term() < row.term(1)
            && row.part_holds(0)
    }),
    ("times out waiting for a leader", |row| {
        !row.old().is_leader()
    }),
    ("times out without receiving enough votes", |row| {
        is_campaigning(row.old())
    }),
    ("is forced to time out", |row| {
        matches!(
            row.event().kind,
            EventKind::Acted {
                action: Action::Campaign(_) | Action::TimeOut(_),
                ..
            }
        )
    }),
    ("wins the pre-vote", |row| {
        row.old().term() < row.node().term()
    }),
    ("receives TimeoutNow", |row| {
        matches!(row.body(), Some(Body::TimeoutNow))
    }),
    ("S# votes for S# in term #.", |row| {
        row.node().voted_for() == Some(row.id(1)) && row.node().term() == row.term(2)
    }),
    ("S# grants S# a non-binding pre-vote.", |row| {
        matches!(row.body_from(1), Some(Body::RequestPreVote { .. }))
            && [None, row.old().voted_for()].contains(&row.node().voted_for())
    }),
    ("S# counts its own vote: # of # needed.", counts_own_vote),
    (
        "S# has persisted its own vote and counts it: # of # needed.",
        |row| {
            let stored = row.host().disk().hard_state();
            counts_own_vote(row)
                && (stored.term, stored.voted_for) == (row.node().term(), Some(row.server))
        },
    ),
    ("S# receives S#'s vote: # of # needed.", |row| {
        matches!(
            row.body_from(1),
            Some(Body::RequestVoteReply { granted: true })
        )
    }),
    ("S# is denied a vote by S#: still # of # needed.", |row| {
        matches!(
            row.body_from(1),
            Some(Body::RequestVoteReply { granted: false })
        )
    }),
    ("S# receives S#'s pre-vote: # of # needed.", |row| {
        matches!(
            row.body_from(1),
            Some(Body::RequestPreVoteReply { granted: true, .. })
        )
    }),
    (
        "S# is denied a pre-vote by S#: still # of # needed.",
        |row| {
            matches!(
                row.body_from(1),
                Some(Body::RequestPreVoteReply { granted: false, .. })
            )
        },
    ),
    (
        "S# wins the election and becomes leader of term #.",
        |row| row.node().is_leader() && row.node().term() == row.term(1),
    ),
    ("S# recognizes S# as the leader of term #.", |row| {
        row.node().leader() == Some(row.id(1)) && row.node().term() == row.term(2)
    }),
    ("S# steps down as *: *.", |row| {
        row.text(0) == role_name(row.old().role()) && row.part_holds(1)
    }),
    ("it sees term #", |row| {
        row.old().term() < row.term(0) && row.node().term() >= row.term(0)
    }),
    ("S# steps down as *: S# is in term #.", |row| {
        row.text(0) == role_name(row.old().role())
            && row.old().term() < row.term(2)
            && row.peer(1).term() == row.term(2)
    }),
    ("it has heard from the leader, S#", |row| {
        row.body_from(0).is_some()
    }),
    ("it has lost contact with a quorum", |row| {
        row.old().is_leader() && !row.node().is_leader()
    }),
    ("its removal in entry # is committed", |row| {
        !row.node().configuration().is_voter(row.server)
    }),
    (
        "it was only an interim leader, and another server can now take over",
        |row| row.old().is_leader() && !row.node().is_leader(),
    ),
    ("it is not a member, and its election timed out", |row| {
        is_campaigning(row.old()) && !row.node().configuration().is_voter(row.server)
    }),
    ("S# refuses to vote for S#", |row| {
        matches!(row.body_from(1), Some(Body::RequestVote { .. }))
    }),
    ("S# denies S# a pre-vote", |row| {
        matches!(row.body_from(1), Some(Body::RequestPreVote { .. }))
    }),
    ("*: the request is stale (the current term is #).", |row| {
        row.part_holds(0) && row.node().term() == row.term(0)
    }),
    ("*: it already voted for S#.", |row| {
        row.part_holds(0) && row.node().voted_for() == Some(row.id(0))
    }),
    (
        "*: the candidate's log (last index #, term #) is less up to date than its own (last index #, term #).",
        |row| {
            let (theirs, own) = (position(row, 0), position(row, 2));
            row.part_holds(0)
                && candidates_last(row) == Some(theirs)
                && (theirs.term, theirs.index) < (own.term, own.index)
        },
    ),
    (
        "*: the candidate's log (last index #) is shorter than its own (last index #).",
        |row| {
            row.part_holds(0)
                && candidates_last(row).is_some_and(|last| last.index == row.index(0))
                && row.index(0) < row.index(1)
        },
    ),
    ("*: it is the current leader.", |row| {
        row.part_holds(0) && row.old().is_leader()
    }),
    ("*: it recently heard from the leader, S#.", |row| {
        row.part_holds(0) && row.id(0) != row.server
    }),
    ("*: a leader's lease may still be valid.", |row| {
        row.part_holds(0)
    }),
];

pub(super) const LOGS: &[Phrase<RowOracle>] = &[
    ("S# appends * to its log.", |row| {
        row.range(0)
            .is_some_and(|(_, last)| last <= row.node().log().last().index)
    }),
    ("S# removes * from its log.", removes),
    ("S# removes * from its log because of *.", |row| {
        let first = row.range(0).map(|(first, _)| first);
        removes(row) && first_conflict(row).map(|entry| entry.index) == first && row.part_holds(1)
    }),
    ("a conflict with the entries that it received", |row| {
        first_conflict(row).is_some()
    }),
    ("a conflict with the leader's log", |row| {
        let is_leaders = |entry: &Entry<Command>| {
            row.world.hosts().iter().map(Host::node).any(|node| {
                node.is_leader()
                    && node.term() == row.node().term()
                    && node.log().get(entry.index) == Some(entry)
            })
        };
        first_conflict(row).is_some_and(is_leaders)
    }),
    ("S# refuses AppendEntries from S#", |row| {
        matches!(
            row.body_from(1),
            Some(Body::AppendEntries { .. } | Body::InstallSnapshot { .. })
        )
    }),
    (
        "*: its log ends at index #, so entry # is missing.",
        |row| {
            row.part_holds(0)
                && row.node().log().last().index == row.index(0)
                && row.index(0) < row.index(1)
        },
    ),
    (
        "*: its entry # has term #, but the leader's has term #.",
        |row| {
            row.part_holds(0)
                && row.node().log().term_at(row.index(0)) == Some(row.term(1))
                && row.term(1) != row.term(2)
        },
    ),
    (
        "S# records that S#'s log matches up to index #.",
        records_match,
    ),
    ("S# learns that S#'s log matches up to index #.", |row| {
        records_match(row) && has_entry_of(row.peer(1), row.node(), row.index(2))
    }),
    (
        "S# lowers S#'s nextIndex to # to find where their logs match.",
        |row| {
            matches!(row.body_from(1), Some(Body::AppendEntriesRejected { .. }))
                && row.node().is_leader()
        },
    ),
    ("S# commits entry #.", |row| {
        row.node().is_leader() && commits(row, 1)
    }),
    (
        "S# commits entry #: it counts enough replicas for a quorum.",
        |row| commits(row, 1) && has_quorum(row, row.index(1)),
    ),
    ("S# marks its log as committed up to index #.", |row| {
        commits(row, 1)
    }),
    (
        "S# learns from S# that the entries up to index # are committed.",
        |row| {
            commits(row, 2)
                && row.body_from(1).is_some()
                && row.peer(1).commit_index() >= row.index(2)
                && has_entry_of(row.peer(1), row.node(), row.index(2))
        },
    ),
    (
        "S# counts a quorum for entry #, but does not commit it, because it is from an earlier term (#).",
        |row| row.node().commit_index() < row.index(1) && row.term(2) < row.node().term(),
    ),
];

pub(super) const EXTENSIONS: &[Phrase<RowOracle>] = &[
    (
        "S# detects that S# lost entries after acknowledging index #, and stops counting it toward commits.",
        |row| row.node().is_leader() && row.body_from(1).is_some(),
    ),
    (
        "S# starts using the configuration in entry # without waiting for it to commit.",
        |row| row.node().configuration_index() >= row.index(1),
    ),
    ("S# falls back to the configuration in entry #.", falls_back),
    (
        "S# falls back to the configuration in entry #: it removed a later one because of *.",
        |row| falls_back(row) && row.part_holds(0),
    ),
    (
        "S# marks the configuration in entry # as committed.",
        |row| row.node().commit_index() >= row.index(1),
    ),
    (
        "S# learns that the configuration in entry # is committed.",
        |row| {
            let index = row.index(1);
            let is_backed = match row.message() {
                Some(message) if matches!(message.body, Body::AppendEntries { .. }) => {
                    row.world.host(message.from).unwrap().node().commit_index() >= index
                }
                _ => has_quorum(row, row.node().commit_index()),
            };
            commits(row, 1) && is_backed
        },
    ),
    (
        "S# detects that S# has caught up at attempt # and can become a voter.",
        |row| row.node().is_leader() && row.node().follower(row.id(1)).is_some(),
    ),
    (
        "S# stops accepting writes and starts transferring leadership to S#.",
        |row| row.node().transfer_target() == Some(row.id(1)),
    ),
    (
        "S# has caught up, so S# tells it to start an election immediately.",
        |row| {
            let leader = row.before[host_index(row.id(1))].node();
            leader.is_leader() && row.id(0) != row.id(1)
        },
    ),
    ("S# aborts the leadership transfer to S#: *.", |row| {
        row.old().transfer_target() == Some(row.id(1)) && row.part_holds(0)
    }),
    ("the transfer timed out", |row| {
        row.node().transfer_target().is_none()
    }),
    (
        "S# takes a snapshot at index # and compacts its log up to index #.",
        |row| {
            row.node()
                .snapshot()
                .is_some_and(|snapshot| snapshot.last.index >= row.index(1))
        },
    ),
    (
        "S# needs entries that have been compacted, so S# sends a snapshot up to index #.",
        |row| row.peer(1).is_leader() && row.peer(1).snapshot().is_some(),
    ),
    ("S# learns that S# has the snapshot up to index #.", |row| {
        row.node().is_leader() && row.body_from(1).is_some()
    }),
    (
        "S# installs the snapshot up to index # and keeps the entries after it.",
        |row| installs(row) && row.node().log().last() == row.old().log().last(),
    ),
    (
        "S# installs the snapshot up to index # and discards its log.",
        |row| installs(row) && row.node().log().last().index == row.index(1),
    ),
    (
        "S# must confirm its leadership with a quorum before it serves the read at index #.",
        |row| row.node().is_leader(),
    ),
    (
        "S# can serve the read once it has applied entry #.",
        |row| row.node().is_leader() || matches!(row.body(), Some(Body::ReadIndexReply { .. })),
    ),
    ("S# refuses a read: *.", |row| {
        row.before[host_index(row.server)].is_up()
    }),
];

fn is_campaigning(node: &SimNode) -> bool {
    matches!(node.role(), Role::Candidate | Role::PreCandidate)
}

fn counts_own_vote(row: &Row<'_>) -> bool {
    row.node().votes().any(|vote| vote == (row.server, true))
}

/// Returns the position whose index and term are the numbers from `first` on.
fn position(row: &Row<'_>, first: usize) -> Position {
    Position {
        index: row.index(first),
        term: row.term(first + 1),
    }
}

fn candidates_last(row: &Row<'_>) -> Option<Position> {
    match row.body()? {
        Body::RequestVote { last, .. } | Body::RequestPreVote { last, .. } => Some(*last),
        _ => None,
    }
}

fn removes(row: &Row<'_>) -> bool {
    let old_last = row.old().log().last().index;
    row.range(0).is_some_and(|(_, last)| last >= old_last)
}

/// Returns the first delivered entry for whose index the server had an entry of another term.
fn first_conflict<'a>(row: &Row<'a>) -> Option<&'a Entry<Command>> {
    let Body::AppendEntries { entries, .. } = row.body()? else {
        return None;
    };
    entries.iter().find(|entry| {
        let own = row.old().log().get(entry.index);
        own.is_some_and(|own| own.term != entry.term)
    })
}

fn records_match(row: &Row<'_>) -> bool {
    let follower = row.node().follower(row.id(1));
    follower.is_some_and(|follower| follower.match_index == row.index(2))
}

/// Returns whether `node` has compacted `index`, or has the same term there as `original`.
fn has_entry_of(node: &SimNode, original: &SimNode, index: Index) -> bool {
    index < node.log().base().index || node.log().term_at(index) == original.log().term_at(index)
}

fn commits(row: &Row<'_>, position: usize) -> bool {
    row.node().commit_index() >= row.index(position)
}

/// Returns whether the entry is from the server's term, and each set of voters has enough copies.
fn has_quorum(row: &Row<'_>, index: Index) -> bool {
    let leader = row.node();
    let has_copy = |id: &&ServerId| {
        let host = row.world.host(**id);
        host.is_some_and(|host| has_entry_of(host.node(), leader, index))
    };
    let configuration = leader.configuration();
    let mut sets = configuration
        .members()
        .into_iter()
        .chain(configuration.outgoing());
    leader.log().term_at(index) == Some(leader.term())
        && sets.all(|set| set.voters().iter().filter(has_copy).count() >= set.quorums().commit)
}

fn falls_back(row: &Row<'_>) -> bool {
    row.old().configuration_index() > row.index(1)
}

fn installs(row: &Row<'_>) -> bool {
    let snapshot = row.node().snapshot();
    snapshot.is_some_and(|snapshot| snapshot.last.index == row.index(1))
}
