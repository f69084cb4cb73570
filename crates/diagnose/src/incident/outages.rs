//! The periods in which a member's process did not run.
//!
//! Only the member's own log, or a connection that it refused or closed, shows that.

use super::index::{Index, window};
use crate::observation::ConnectionError::{Closed, Refused, RefusedEarlier};
use crate::observation::{Kind, MemberId, Observation, SECOND_US, System};

/// The time for which etcd's prober may repeat an error, and the longest interval between the
/// errors about a member that stays unreachable.
pub(super) const ERROR_INTERVAL_US: i64 = 35 * SECOND_US;

/// A period in which a member's process did not run.
#[derive(Debug)]
pub(super) struct Outage<'a> {
    /// The first sign of the outage. Without one, the member's last line before it.
    pub(super) start: &'a Observation,
    /// The first sign of the member's return, or the last one of its absence. `None` if the outage
    /// lasts to the end of the logs.
    pub(super) end: Option<&'a Observation>,
    /// Whether `start` shows that the member was down at that time.
    pub(super) is_confirmed: bool,
    /// The last connection that the member refused.
    pub(super) refusal: Option<&'a Observation>,
    /// The line with which an orderly shutdown began.
    pub(super) stop: Option<&'a Observation>,
    /// A lower bound on the duration, if there is a positive one.
    pub(super) at_least_us: Option<i64>,
}

/// Returns the outages of `member`.
pub(super) fn outages<'a>(index: &Index<'a>, member: MemberId) -> Vec<Outage<'a>> {
    if index.logged.contains(member) {
        from_own_log(index, member)
    } else {
        from_other_logs(index, member)
    }
}

fn from_own_log<'a>(index: &Index<'a>, member: MemberId) -> Vec<Outage<'a>> {
    let mut outages = Vec::new();
    // The latest line that shows the process running, and its shutdown.
    let (mut last, mut stop): (Option<&Observation>, Option<&Observation>) = (None, None);
    let mut is_starting = false;
    for &line in index.own(member) {
        match line.kind {
            Kind::Launch | Kind::Start if line.kind == Kind::Launch || !is_starting => {
                if let Some(last) = last {
                    outages.push(between(index, last, Some(line), stop.take()));
                }
                is_starting = line.kind == Kind::Launch;
            }
            // The event that crashes a simulated server may have other effects on it too.
            _ if last.is_some_and(|last| last.kind == Kind::Crash) => continue,
            Kind::Start => is_starting = false,
            // Nomad and Consul print the signal without a timestamp, and then log the shutdown.
            Kind::Stop if stop.is_none_or(|stop| stop.time.latest_us().is_none()) => {
                stop = Some(line);
            }
            // These also precede the line that reports a start.
            Kind::Boundary
            | Kind::Identity
            | Kind::Configuration
            | Kind::Follower
            | Kind::ForcedCluster => continue,
            _ => {}
        }
        last = Some(line);
    }
    if let Some(last) = last {
        let end = index
            .own(member)
            .last()
            .filter(|_| last.kind != Kind::Crash);
        let outage = between(index, end.unwrap_or(&last), None, stop);
        if outage.is_confirmed || stop.is_some() {
            outages.push(outage);
        }
    }
    outages
}

/// Returns the outage between a member's last line and its next start.
fn between<'a>(
    index: &Index<'a>,
    last: &'a Observation,
    restart: Option<&'a Observation>,
    stop: Option<&'a Observation>,
) -> Outage<'a> {
    let member = last.member;
    let (since_us, until_us) = (
        last.at_us,
        restart.map_or(i64::MAX, |restart| restart.at_us),
    );
    // A peer may notice the end of a process just before that process writes its last line.
    let since_us = since_us - if stop.is_some() { SECOND_US } else { 0 };
    let mut signs: Vec<&Observation> = Vec::new();
    for &line in window(index.about(member), since_us, until_us) {
        // A process can also be killed within the clocks' uncertainty after its last line.
        let is_final = restart.is_none() && line.kind == Kind::Unreachable(Closed);
        let is_after_last = stop.is_some() || is_final || index.precedes(last, line);
        if is_sign_of_life(line) && restart.is_none_or(|restart| index.precedes(line, restart)) {
            signs.clear();
        } else if is_sign_of_life(line) && !signs.is_empty() {
            // This may be the return, on a clock that is behind. Later signs are of the next outage.
            break;
        } else if is_sign_of_absence(index, line) && is_after_last {
            signs.push(line);
        }
    }
    let mut outage = from_signs(index, &signs, restart).unwrap_or(Outage {
        start: last,
        end: restart,
        is_confirmed: false,
        refusal: None,
        stop,
        at_least_us: None,
    });
    outage.stop = stop;
    if last.kind == Kind::Crash {
        outage.is_confirmed = true;
        outage.at_least_us = restart.map(|restart| restart.at_us - last.at_us);
    }
    outage
}

fn from_other_logs<'a>(index: &Index<'a>, member: MemberId) -> Vec<Outage<'a>> {
    let mut outages = Vec::new();
    let mut signs: Vec<&Observation> = Vec::new();
    for &line in index.about(member) {
        let is_overdue = signs
            .last()
            .is_some_and(|last| line.at_us - last.at_us > ERROR_INTERVAL_US);
        if is_overdue && !index.names_leaders {
            outages.extend(from_signs(index, &signs, signs.last().copied()));
            signs.clear();
        }
        if is_sign_of_life(line) {
            // Only a leader of hashicorp/raft logs a connection, and only after a backoff.
            let end = if index.names_leaders {
                Some(line)
            } else {
                signs.last().copied()
            };
            outages.extend(from_signs(index, &signs, end));
            signs.clear();
        } else if is_sign_of_absence(index, line) {
            signs.push(line);
        }
    }
    let end = signs.last().copied().filter(|_| !index.names_leaders);
    outages.extend(from_signs(index, &signs, end));
    // Connections are refused while a cluster starts, until all members listen.
    outages.retain(|outage| {
        let observer = index.own(outage.start.member);
        let recent = window(
            observer,
            outage.start.at_us - 5 * SECOND_US,
            outage.start.at_us,
        );
        let is_brief = outage
            .end
            .is_some_and(|end| end.at_us - outage.start.at_us < 5 * SECOND_US);
        !is_brief || recent.iter().all(|line| line.kind != Kind::Start)
    });
    outages
}

/// Returns the outage that `signs` show, unless they have a more harmless explanation.
fn from_signs<'a>(
    index: &Index<'a>,
    signs: &[&'a Observation],
    end: Option<&'a Observation>,
) -> Option<Outage<'a>> {
    let &start = signs.first()?;
    let latest = |error| {
        signs
            .iter()
            .copied()
            .rfind(|line| line.kind == Kind::Unreachable(error))
    };
    let refusal = latest(Refused).or(latest(RefusedEarlier));
    let restart = end.filter(|end| matches!(end.kind, Kind::Launch | Kind::Start));
    if refusal.is_none() && restart.is_none() {
        // A running member also closes connections, but then accepts new ones at once.
        let last_lines = signs
            .iter()
            .filter_map(|sign| index.own(sign.member).last());
        let until = end.or(last_lines.copied().max_by_key(|line| line.order))?;
        if !index.is_apart(start, until, 2 * index.timeout_us) {
            return None;
        }
    }
    let refusals = signs
        .iter()
        .filter(|line| line.kind == Kind::Unreachable(Refused));
    let bounds = refusals.copied().chain(restart);
    let at_least_us = bounds
        .filter_map(|later| index.clocks.at_least_us(start, later))
        .max();
    Some(Outage {
        start,
        end,
        is_confirmed: true,
        refusal,
        stop: None,
        // A process runs for a moment before it logs anything or accepts connections.
        at_least_us: at_least_us
            .map(|us| us - SECOND_US)
            .filter(|&us| us >= SECOND_US),
    })
}

fn is_sign_of_life(line: &Observation) -> bool {
    matches!(
        line.kind,
        Kind::Reachable | Kind::Vote(_) | Kind::Reply { .. } | Kind::Leader
    )
}

fn is_sign_of_absence(index: &Index<'_>, line: &Observation) -> bool {
    let (Kind::Unreachable(error), Some(peer)) = (line.kind, line.peer) else {
        return false;
    };
    match error {
        Refused => true,
        // hashicorp/raft closes connections that are idle or slow.
        Closed => index.input.system != System::Hashicorp,
        RefusedEarlier => {
            let since_us = line.at_us - ERROR_INTERVAL_US;
            let mut recent = window(index.about(peer), since_us, line.at_us).iter().rev();
            let latest = recent.find(|other| {
                other.member == line.member
                    && other.kind != line.kind
                    && other.kind != Kind::Request
            });
            latest.is_none_or(|latest| !is_sign_of_life(latest))
        }
        _ => false,
    }
}
