//! The starts, stops, step-downs and changes of membership. Each event restates one line.

use std::collections::BTreeMap;

use super::Incident;
use super::index::Index;
use super::windows::BURST_US;
use crate::observation::{Kind, Observation};

/// Returns the events in the time range, in order.
pub(super) fn events<'a>(incident: &Incident<'a>) -> Vec<(&'a Observation, String)> {
    let index = &incident.index;
    let mut events: BTreeMap<u32, (&Observation, String)> = BTreeMap::new();
    let mut add = |line: &'a Observation, action: &str| {
        if index.is_in_range(line) {
            let text = format!("{} {action}", index.name(line.member));
            events.entry(line.order).or_insert((line, text));
        }
    };

    for member in index.logged.iter() {
        let mut previous = Kind::Boundary;
        for &line in index.own(member) {
            if line.is_launch {
                let is_restart = incident.is_restart(line);
                add(line, if is_restart { "restarted" } else { "started" });
                previous = Kind::Launch;
            } else if let Some((kind, action)) = action(incident, line) {
                // A shutdown and a removal are each logged several times.
                if kind != previous || !matches!(kind, Kind::Stop | Kind::Removed) {
                    add(line, &action);
                }
                previous = kind;
            }
        }
    }
    for line in incident
        .tenures
        .iter()
        .filter_map(|tenure| tenure.step_down)
    {
        add(line, "stepped down");
    }
    for pair in index.configurations.windows(2) {
        let (line, voters) = pair[1];
        if voters != pair[0].1 && line.kind == Kind::Configuration {
            add(
                line,
                &format!("listed the voters as {}", index.names(voters)),
            );
        }
    }
    events.into_values().collect()
}

/// Returns the kind of event that `line` is, and a phrase for what its writer did.
fn action(incident: &Incident<'_>, line: &Observation) -> Option<(Kind, String)> {
    let index = &incident.index;
    let leader = incident.tenure_before(line).map(|tenure| tenure.member);
    let kind = if is_shutdown(index, line) {
        Kind::Stop
    } else {
        line.kind
    };
    let action = match (kind, line.peer) {
        // The signal is printed without a timestamp, and the line after it has one.
        (Kind::Stop, _)
            if !line.has_time()
                && index
                    .own_after(line)
                    .first()
                    .is_some_and(|next| is_shutdown(index, next)) =>
        {
            return None;
        }
        (Kind::Stop, _) => "began to shut down",
        (Kind::Sealed, _) => "was sealed",
        (Kind::Unsealed, _) => "was unsealed",
        (Kind::Removed, _) => "logged its removal from the voters",
        (Kind::Recovery, _) => "began a recovery from peers.json",
        (Kind::ForcedCluster, _) => "was started with --force-new-cluster",
        (Kind::QuorumLost, _) => "stepped down because it did not hear from a majority",
        (Kind::Handover, _) => "began to transfer leadership",
        (Kind::Transfer, Some(peer)) => &format!("was asked by {} to take over", index.name(peer)),
        // These reveal a leader whose election is not in the logs.
        (Kind::Deposed, _) if leader.is_none() => "lost its leadership",
        (Kind::LostLeader, Some(peer)) if leader.is_none() && peer == line.member => {
            "lost its leadership"
        }
        (Kind::LostLeader, Some(peer)) if leader != Some(peer) && peer != line.member => {
            &format!("lost the leader {}", index.name(peer))
        }
        _ => return None,
    };
    Some((kind, action.to_owned()))
}

/// Returns whether `line` is part of a shutdown. Vault seals itself during one.
fn is_shutdown(index: &Index<'_>, line: &Observation) -> bool {
    let before = index.own_before(line).iter().rev();
    let mut recent =
        before.take_while(|other| !other.has_time() || line.at_us - other.at_us <= BURST_US);
    line.kind == Kind::Stop
        || (line.kind == Kind::Sealed && recent.any(|other| other.kind == Kind::Stop))
}
