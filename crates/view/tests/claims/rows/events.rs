//! The oracles for the rows of Events that report no decision of the core.

use raftworks_sim::{
    Address, Body, Command, CommandResult, Effect, Entry, EventKind, LossReason, MessageId,
    MessageKind, Packet, ResponseBody, Role, Time,
};
use raftworks_view::describe::{address, client_name, role_name};

use super::phrases::Phrase;
use super::{Row, RowOracle};

pub(super) const SERVERS: &[Phrase<RowOracle>] = &[
    ("The scenario continues.", |row| {
        matches!(row.event().kind, EventKind::Narrated)
    }),
    ("S# sends heartbeats to maintain its leadership.", |row| {
        row.old().is_leader() && appends(row).next().is_some()
    }),
    (
        "A timer expires on S#.",
        |row| matches!(row.event().kind, EventKind::DeadlinePassed { server } if server == row.id(0)),
    ),
    (
        "S# completes a disk write and can send any messages that were waiting for it.",
        has_written,
    ),
    ("S# shuts down because a disk write failed.", |row| {
        matches!(row.event().kind, EventKind::WriteFailed { .. }) && !row.host().is_up()
    }),
    (
        "S# finishes applying entries to its state machine.",
        |row| matches!(row.event().kind, EventKind::Applied { server } if server == row.server),
    ),
    (
        "S# handles the outputs of a batch of inputs.",
        |row| matches!(row.event().kind, EventKind::Polled { server } if server == row.server),
    ),
    ("S# receives a heartbeat from S#.", |row| {
        entries(row).is_some_and(<[_]>::is_empty)
    }),
    (
        "S# receives a heartbeat from S# and resets its election timer.",
        |row| entries(row).is_some_and(<[_]>::is_empty) && resets_timer(row),
    ),
    ("S# receives * from S#.", |row| {
        let range = |all: &[Entry<Command>]| Some((all.first()?.index, all.last()?.index));
        row.range(0).is_some() && entries(row).and_then(range) == row.range(0)
    }),
    ("S# already has the entries that S# sent.", |row| {
        let had = |entry: &Entry<Command>| row.old().log().get(entry.index) == Some(entry);
        entries(row).is_some_and(|all| all.iter().all(had))
    }),
    ("S# acknowledges entries up to index # to S#.", |row| {
        let is_named = matches!(
            row.body_from(0),
            Some(Body::AppendEntriesAccepted { match_index, .. }) if *match_index == row.index(1)
        );
        (is_named || row.event().is_external) && reaches(row, Address::Server(row.id(2)))
    }),
    (
        "S# learns that S# refused an AppendEntries, and sends it another.",
        |row| {
            matches!(row.body_from(1), Some(Body::AppendEntriesRejected { .. }))
                && appends(row).any(|sent| sent.to == Address::Server(row.id(1)))
        },
    ),
    ("S# receives bytes # to # of a #-byte snapshot.", |row| {
        matches!(
            row.body(),
            Some(Body::InstallSnapshot { offset, data, .. })
                if (*offset, offset + data.len() as u64) == (row.number(1), row.number(2))
        )
    }),
    (
        "S# asks how much of the snapshot S# has received.",
        |row| matches!(row.body_from(0), Some(Body::InstallSnapshot { data, .. }) if data.is_empty()),
    ),
    ("S# reports that it has # bytes of the snapshot.", |row| {
        matches!(
            row.body_from(0),
            Some(Body::InstallSnapshotReply { received, .. }) if *received == row.number(1)
        )
    }),
    ("S# asks the leader for a read index.", |row| {
        matches!(row.body_from(0), Some(Body::ReadIndex { .. }))
    }),
    (
        "* from * reaches *.",
        |row| matches!(row.event().kind, EventKind::Delivered { message, .. } if has_route(row, message)),
    ),
    (
        "A reply from S# has no effect on S#: it is from an earlier term.",
        |row| {
            has_no_effect(row)
                && row
                    .message()
                    .is_some_and(|reply| reply.term < row.peer(1).term())
        },
    ),
    (
        "A reply from S# has no effect on S#, which is no longer a candidate.",
        |row| has_no_effect(row) && row.peer(1).role() != Role::Candidate,
    ),
];

pub(super) const CLIENTS: &[Phrase<RowOracle>] = &[
    ("* receives a client request (*).", |row| {
        is_request(row) && reaches(row, Address::Server(row.server))
    }),
    (
        "S# is not the leader and redirects the request (*) to S#.",
        |row| {
            is_request(row)
                && has_effect(
                    row,
                    |effect| matches!(effect, Effect::Redirected { leader, .. } if *leader == Some(row.id(1))),
                )
        },
    ),
    (
        "S# cannot serve or redirect the request (*): the leader is unknown.",
        |row| {
            has_effect(row, |effect| {
                matches!(effect, Effect::Redirected { leader: None, .. })
            })
        },
    ),
    ("S# refuses the request (*): *.", |row| {
        has_effect(
            row,
            |effect| matches!(effect, Effect::Refused { by, .. } if *by == row.server),
        )
    }),
    (
        "* reads * (as of entry #).",
        |row| matches!(response(row), Some(ResponseBody::Value { applied, .. }) if *applied == row.index(0)),
    ),
    (
        "* learns that its compare-and-set failed: the current value is *.",
        |row| {
            matches!(
                response(row),
                Some(ResponseBody::Done {
                    outcome: CommandResult::Mismatch { .. },
                    ..
                })
            )
        },
    ),
    ("* learns that its write succeeded.", |row| {
        matches!(
            response(row),
            Some(ResponseBody::Done {
                outcome: CommandResult::Done | CommandResult::Expired,
                ..
            })
        )
    }),
    (
        "* ignores a response to a request that it is no longer waiting for.",
        |row| response(row).is_some() && row.event().effects.is_empty(),
    ),
    (
        "* is redirected to S#.",
        |row| matches!(response(row), Some(ResponseBody::NotLeader { leader }) if *leader == Some(row.id(0))),
    ),
    ("* receives an error and must retry later.", |row| {
        matches!(
            response(row),
            Some(ResponseBody::NotLeader { leader: None } | ResponseBody::Busy)
        )
    }),
    (
        "* learns that its write was overwritten by another leader's entry.",
        |row| matches!(response(row), Some(ResponseBody::Overwritten)),
    ),
    ("* receives an error response to its request.", |row| {
        matches!(response(row), Some(ResponseBody::Failed))
    }),
    ("* sends a request to S#.", |row| {
        has_effect(
            row,
            |effect| matches!(effect, Effect::Invoked { to, .. } if *to == row.id(0)),
        )
    }),
    ("* resends its request to S#.", |row| {
        has_effect(
            row,
            |effect| matches!(effect, Effect::Retried { to, .. } if *to == row.id(0)),
        )
    }),
    (
        "* gives up: the outcome of its request is unknown.",
        |row| {
            has_effect(
                row,
                |effect| matches!(effect, Effect::Abandoned { client, .. } if client_name(client.0) == row.text(0)),
            )
        },
    ),
    ("A client waits.", |row| {
        matches!(row.event().kind, EventKind::ClientActed { .. })
    }),
];

pub(super) const LOSSES: &[Phrase<RowOracle>] = &[
    ("* is lost in the network.", |row| {
        is_lost(row, LossReason::Lost)
    }),
    ("* is lost: the link is cut.", |row| {
        is_lost(row, LossReason::Cut)
    }),
    ("* is lost: the receiver is down.", |row| {
        is_lost(row, LossReason::ReceiverDown)
    }),
    ("* is dropped: the link's queue is full.", |row| {
        is_lost(row, LossReason::LinkFull)
    }),
    ("* is discarded: its checksum does not match.", |row| {
        is_lost(row, LossReason::Corrupt)
    }),
    (
        "* is rejected as forged or altered: authentication failed.",
        |row| is_lost(row, LossReason::Forged),
    ),
    ("* is rejected as a replay.", |row| {
        is_lost(row, LossReason::Replayed)
    }),
    ("* is dropped: the sender exceeded its rate limit.", |row| {
        is_lost(row, LossReason::RateLimited)
    }),
];

/// The rows of the recordings that the test plays. No random run has another implementation.
pub(super) const EXTERNAL: &[Phrase<RowOracle>] = &[
    ("S# starts an election for term #.", |row| {
        row.node().term() == row.term(1)
    }),
    ("S# requests pre-votes for term #.", |row| {
        row.node().role() == Role::PreCandidate
    }),
    ("S# becomes leader of term #.", |row| {
        row.node().is_leader() && row.node().term() == row.term(1)
    }),
    ("S# steps down as * and moves to term #.", |row| {
        row.text(0) == role_name(row.old().role()) && row.node().term() == row.term(1)
    }),
    ("S# advances its commit index to #.", |row| {
        row.node().commit_index() == row.index(1)
    }),
    ("S# installs the snapshot up to index #.", |row| {
        row.node().log().base().index == row.index(1)
    }),
    ("S# restores its state machine to index #.", |row| {
        row.node().last_applied() >= row.index(1)
    }),
    ("S# completes a disk write.", has_written),
    ("S#'s timer fires.", |row| timer_sends(row, 0)),
    ("S#'s timer fires, and it sends a message.", |row| {
        timer_sends(row, 1)
    }),
    ("S#'s timer fires, and it sends # messages.", |row| {
        timer_sends(row, row.number(1))
    }),
];

fn appends<'a>(row: &Row<'a>) -> impl Iterator<Item = &'a MessageId> {
    let sent = row.event().sent.iter();
    sent.filter(|id| id.kind == MessageKind::AppendEntries)
}

fn has_written(row: &Row<'_>) -> bool {
    matches!(row.event().kind, EventKind::Written { server, .. } if server == row.server)
}

fn timer_sends(row: &Row<'_>, count: u64) -> bool {
    matches!(row.event().kind, EventKind::DeadlinePassed { server } if server == row.server)
        && row.event().sent.len() as u64 == count
}

/// Returns the entries of the delivered `AppendEntries`, if it is from the row's second server.
fn entries<'a>(row: &Row<'a>) -> Option<&'a [Entry<Command>]> {
    match row.body_from(1)? {
        Body::AppendEntries { entries, .. } => Some(entries),
        _ => None,
    }
}

fn resets_timer(row: &Row<'_>) -> bool {
    // A stopped clock and a fixed timeout can give the same deadline again.
    let now = row.host().clock().local_time(row.world.now());
    let is_plausible =
        |timer: Time| timer.0.saturating_sub(now.0) >= row.node().config().election_timeout_min_us;
    // A learner keeps a deadline too, but reports none until it may campaign.
    row.old().timer() != row.node().timer() || row.node().timer().is_none_or(is_plausible)
}

fn reaches(row: &Row<'_>, to: Address) -> bool {
    matches!(row.event().kind, EventKind::Delivered { message, .. } if message.to == to)
}

fn has_route(row: &Row<'_>, id: MessageId) -> bool {
    [row.text(1), row.text(2)] == [address(id.from), address(id.to)]
}

/// Returns whether the reply from the row's first server has left its second one as it was.
fn has_no_effect(row: &Row<'_>) -> bool {
    let receiver = Row {
        server: row.id(1),
        arguments: super::Arguments::default(),
        ..*row
    };
    let [old, new] = [receiver.old(), receiver.node()].map(|node| {
        (
            node.role(),
            node.term(),
            node.commit_index(),
            node.votes().count(),
        )
    });
    row.body_from(0).is_some() && row.event().sent.is_empty() && old == new
}

fn is_request(row: &Row<'_>) -> bool {
    matches!(row.packet(), Some(Packet::Request(_)))
}

fn has_effect(row: &Row<'_>, is_wanted: impl Fn(&Effect) -> bool) -> bool {
    row.event().effects.iter().any(is_wanted)
}

/// Returns the delivered response, if the row starts with the name of its client.
fn response<'a>(row: &Row<'a>) -> Option<&'a ResponseBody> {
    let EventKind::Delivered {
        message: MessageId {
            to: Address::Client(client),
            ..
        },
        packet: Some(Packet::Response(response)),
    } = &row.event().kind
    else {
        return None;
    };
    (client_name(client.0) == row.text(0)).then_some(&response.body)
}

fn is_lost(row: &Row<'_>, named: LossReason) -> bool {
    let EventKind::Lost {
        message, reason, ..
    } = row.event().kind
    else {
        return false;
    };
    let route = format!("from {} to {}", address(message.from), address(message.to));
    // `attacks` checks the route of an attacker's message.
    reason == named && (row.text(0).ends_with(&route) || row.event().tampering.is_some())
}
