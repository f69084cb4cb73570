//! Simple, unoptimized definitions of quorums, log prefixes and valid configuration changes. The
//! reference checker that the differential tests compare against is built on them.

use std::collections::BTreeSet;

use raftworks_sim::{Address, Configuration, Event, EventKind, Members, ServerId};

use crate::differential::view::PlainEntry;

/// Returns whether `event` may have changed the state of `server`.
pub(crate) fn affects(event: &Event, server: ServerId) -> bool {
    match &event.kind {
        EventKind::Delivered { message, .. } => message.to == Address::Server(server),
        EventKind::DeadlinePassed { server: other }
        | EventKind::Written { server: other, .. }
        | EventKind::Applied { server: other }
        | EventKind::Polled { server: other }
        | EventKind::WriteFailed { server: other, .. } => *other == server,
        EventKind::Lost { .. } | EventKind::ClientActed { .. } | EventKind::Narrated => false,
        EventKind::Acted { .. } => true,
    }
}

/// Returns whether `log` starts with `prefix`.
pub(crate) fn has_prefix(log: &[PlainEntry], prefix: &[PlainEntry]) -> bool {
    log.len() >= prefix.len() && log[..prefix.len()] == *prefix
}

pub(crate) fn common_prefix_length(one: &[PlainEntry], other: &[PlainEntry]) -> usize {
    one.iter().zip(other).take_while(|(a, b)| a == b).count()
}

#[derive(Clone, Copy)]
pub(crate) enum QuorumKind {
    Election,
    Commit,
}

/// Returns whether `servers` are a quorum of `set`. Unsafe quorum sizes are replaced by a majority.
fn quorum(set: &Members, servers: &BTreeSet<ServerId>, kind: QuorumKind) -> bool {
    let voters = set.voters().len();
    let (elect, commit) = (set.quorums().election, set.quorums().commit);
    let sound = 2 * elect > voters && elect + commit > voters;
    let needed = match kind {
        _ if !sound => voters / 2 + 1,
        QuorumKind::Election => elect,
        QuorumKind::Commit => commit,
    };
    set.voters()
        .iter()
        .filter(|id| servers.contains(id))
        .count()
        >= needed
}

pub(crate) fn has_quorum(
    configuration: &Configuration,
    servers: &BTreeSet<ServerId>,
    kind: QuorumKind,
) -> bool {
    let is_quorum = |set: &Members| quorum(set, servers, kind);
    configuration.members().is_some_and(is_quorum) && configuration.outgoing().is_none_or(is_quorum)
}

/// Returns whether `after` may directly follow `before`: a single-server change, or entering or
/// leaving a joint configuration.
pub(crate) fn is_valid_change(before: &Configuration, after: &Configuration) -> bool {
    match (before.outgoing(), after.outgoing()) {
        (None, None) => {
            let (old, new) = (before.voters(), after.voters());
            let removed = old.iter().filter(|id| !new.contains(id)).count();
            let added = new.iter().filter(|id| !old.contains(id)).count();
            removed + added <= 1
        }
        (None, Some(outgoing)) => before
            .members()
            .is_some_and(|members| members.voters() == outgoing.voters()),
        (Some(_), None) => before.voters() == after.voters(),
        (Some(_), Some(_)) => false,
    }
}
