//! Sums up the errors that members have logged about their connections.
//!
//! An error does not tell which side is at fault, so each sentence names both.

use super::FindingKind::{
    self, CutLink, CutOff, LateVotes, NoAnswer, Refused, Rejected, SlowDisk, Stalled,
};
use super::{Findings, Occurrence};
use crate::incident::index::window;
use crate::incident::windows::{DETECTION, ERROR_INTERVAL_US, NEARBY_US};
use crate::incident::{Incident, bursts};
use crate::observation::{ConnectionError, Kind, MemberId, MemberSet, Observation};

pub(super) fn rejections<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for (error, reason) in [
        (ConnectionError::Tls, "TLS errors"),
        (ConnectionError::Dns, "failed DNS lookups"),
        (ConnectionError::ClusterId, "a cluster ID mismatch"),
    ] {
        let lines = index
            .input
            .list
            .iter()
            .filter(|line| line.kind == Kind::Unreachable(error));
        // Kubernetes removes the name of a pod that is not running.
        let lines: Vec<&Observation> = lines
            .filter(|line| error != ConnectionError::Dns || !is_expected(incident, line))
            .collect();
        for burst in bursts(&lines, NEARBY_US) {
            if burst.len() > 1 {
                let writers: MemberSet = burst.iter().map(|line| line.member).collect();
                let mut evidence = Vec::new();
                for writer in writers.iter() {
                    let mut own = burst.iter().copied().filter(|line| line.member == writer);
                    evidence.extend(own.next());
                    evidence.extend(own.next_back());
                }
                let text = format!(
                    "{} logged {reason} on connections to peers",
                    index.names(writers)
                );
                findings.push(Occurrence::new(Rejected, writers, evidence, text));
            }
        }
    }
}

/// Reports the refusals and timeouts that last, unless another finding already covers them.
pub(super) fn failures<'a>(incident: &Incident<'a>, findings: &mut Findings<'a>) {
    let index = &incident.index;
    for kind in [Refused, NoAnswer] {
        for peer in index.members.iter() {
            for period in index.about(peer).split(|line| line.kind == Kind::Reachable) {
                let errors = period.iter().copied().filter(|line| {
                    failure_kind(incident, line) == Some(kind)
                        && !is_expected(incident, line)
                        && !is_covered(findings, line, peer)
                });
                let errors: Vec<&Observation> = errors.collect();
                for burst in bursts(&errors, ERROR_INTERVAL_US) {
                    findings.0.extend(failure(incident, kind, peer, burst));
                }
            }
        }
    }
}

fn failure_kind(incident: &Incident<'_>, line: &Observation) -> Option<FindingKind> {
    let kind = match line.kind {
        Kind::Unreachable(ConnectionError::Refused) => Refused,
        Kind::Unreachable(ConnectionError::Timeout) => NoAnswer,
        _ => return None,
    };

    // etcd's prober repeats its last error for a while after the peer has returned.
    if is_probe(line) {
        let about = incident.index.about(line.peer?);
        let mut recent = window(about, line.at_us - ERROR_INTERVAL_US, line.at_us).iter();
        let latest = recent.rfind(|other| {
            other.member == line.member
                && matches!(other.kind, Kind::Reachable | Kind::Unreachable(_))
                && !is_probe(other)
        });
        if latest.is_some_and(|latest| latest.kind == Kind::Reachable) {
            return None;
        }
    }
    Some(kind)
}

fn is_probe(line: &Observation) -> bool {
    line.text.contains("prober") || line.text.contains("health check")
}

/// Returns whether the log of the peer in `error` shows that it was starting or stopped.
fn is_expected(incident: &Incident<'_>, error: &Observation) -> bool {
    let index = &incident.index;
    let Some(peer) = error.peer else { return false };
    let margin_us = index.margin_us(error, peer) + index.us(DETECTION);
    let Some(outage) = incident.outage_before(peer, error.at_us + margin_us) else {
        // The first members of a cluster dial the others before these listen.
        let first = index.own(peer).iter().find(|line| line.is_recognized());
        return first.is_some_and(|line| {
            line.is_launch && (line.at_us - error.at_us).abs() <= margin_us + index.us(DETECTION)
        });
    };
    match outage.end {
        Some(end) => error.at_us <= end.at_us + margin_us,
        None => outage.is_certain,
    }
}

fn is_covered(findings: &Findings<'_>, error: &Observation, peer: MemberId) -> bool {
    // A request that times out was sent a while before, and the fault may be the sender's.
    let since_us = error.at_us - ERROR_INTERVAL_US;
    let kinds = [CutOff, CutLink, SlowDisk, Stalled, LateVotes];
    let is_timeout = error.kind == Kind::Unreachable(ConnectionError::Timeout);
    findings.has(&[CutOff], error.member, since_us, error.at_us)
        || (is_timeout && findings.has(&[Refused], peer, since_us, error.at_us))
        || (is_timeout
            && [error.member, peer].iter().any(|&member| {
                findings.has(&kinds, member, since_us, error.at_us + ERROR_INTERVAL_US)
            }))
}

fn failure<'a>(
    incident: &Incident<'a>,
    kind: FindingKind,
    peer: MemberId,
    errors: &[&'a Observation],
) -> Option<Occurrence<'a>> {
    let index = &incident.index;
    let first = *errors.first()?;
    let last = *errors.iter().rfind(|line| line.member == first.member)?;
    // Brief failures matter only if they coincide with a period without a leader.
    if !index.is_apart(first, last, index.us(DETECTION)) && incident.gap_at(last).is_none() {
        return None;
    }

    let writers = index.names(errors.iter().map(|line| line.member).collect());
    let name = index.name(peer);
    let text = match kind {
        Refused => format!("Connections from {writers} to {name} were refused"),
        _ => format!("Requests from {writers} to {name} got no reply in time"),
    };
    Some(Occurrence::new(
        kind,
        MemberSet::of(peer),
        vec![first, last],
        text,
    ))
}
