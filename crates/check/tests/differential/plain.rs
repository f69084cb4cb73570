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

fn quorum(set: &Members, servers: &BTreeSet<ServerId>, election: bool) -> bool {
    let has = set.voters().iter().filter(|id| servers.contains(id));
    let voters = set.voters().len();
    let (elect, commit) = (set.quorums().election, set.quorums().commit);
    let sound = 2 * elect > voters && elect + commit > voters;
    let needed = match (sound, election) {
        (false, _) => voters / 2 + 1,
        (true, true) => elect,
        (true, false) => commit,
    };
    has.count() >= needed
}

pub(crate) fn has_quorum(
    configuration: &Configuration,
    servers: &BTreeSet<ServerId>,
    election: bool,
) -> bool {
    let sets = configuration.members().into_iter();
    let sets = sets.chain(configuration.outgoing());
    configuration.members().is_some() && { sets }.all(|set| quorum(set, servers, election))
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
            .is_some_and(|m| m.voters() == outgoing.voters()),
        (Some(_), None) => before.voters() == after.voters(),
        (Some(_), Some(_)) => false,
    }
}
