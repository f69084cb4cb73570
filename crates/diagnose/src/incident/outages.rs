//! The starts of each member's process, and the periods in which it took no part in Raft.
//!
//! Both come from the member's own log. A refused connection alone proves nothing, because a
//! firewall can cause one too.

use std::collections::BTreeSet;

use super::index::{Index, after};
use super::windows::BURST_US;
use crate::observation::ConnectionError::{Closed, Refused};
use crate::observation::{Kind, MemberId, Observation, Observations, System};

/// The end of one run of a member, and the time until the next.
#[derive(Debug)]
pub(super) struct Outage<'a> {
    /// The first line at which the member no longer took part.
    pub(super) start: &'a Observation,
    /// The line with which Raft started again, if any.
    pub(super) end: Option<&'a Observation>,
    /// Whether the member's own log shows `start`. Otherwise that log has fallen silent, and `start`
    /// is another member's failure to connect.
    pub(super) is_certain: bool,
    /// Whether the member has logged a shutdown.
    pub(super) is_stop: bool,
    /// The first line of the next process.
    pub(super) restart: Option<&'a Observation>,
}

/// Marks the first recognized line of each process. The list must be sorted.
pub(super) fn mark_launches(input: &mut Observations) {
    for member in 0..input.names.len() {
        let own = input
            .list
            .iter_mut()
            .filter(|line| line.member.index() == member);
        let mut own: Vec<&mut Observation> = own.filter(|line| line.is_recognized()).collect();
        // The messages of the start in progress. If one repeats, the process has started again.
        let mut messages = BTreeSet::new();
        let mut logs_launches = false;

        for position in 0..own.len() {
            match own[position].kind {
                Kind::Launch | Kind::SealedLaunch => {
                    let signature = own[position].signature;
                    if messages.contains(&signature) {
                        messages.clear();
                    }
                    own[position].is_launch = messages.is_empty();
                    messages.insert(signature);
                    logs_launches = true;
                }
                // A bare library logs only the start of Raft. Vault logs that whenever it is unsealed.
                Kind::Start if !logs_launches && !own[position].text.contains("storage.raft") => {
                    let preamble = own[..position].iter().rev().take_while(|line| {
                        input.system != System::Hashicorp
                            && matches!(line.kind, Kind::Configuration | Kind::Follower)
                            && own[position].at_us - line.at_us <= BURST_US
                    });
                    let first = position - preamble.count();
                    own[first].is_launch = true;
                }
                _ => messages.clear(),
            }
        }
    }
}

/// Returns the outages of `member`.
pub(super) fn outages<'a>(index: &Index<'a>, member: MemberId) -> Vec<Outage<'a>> {
    // A run ends before a new process, or before Vault starts Raft again after a seal.
    let mut is_sealed = false;
    let runs = index.own(member).chunk_by(|line, next| {
        is_sealed |= line.kind == Kind::Sealed;
        let is_new =
            next.is_launch || (is_sealed && matches!(next.kind, Kind::Identity | Kind::Start));
        is_sealed &= !is_new;
        !is_new
    });
    let runs: Vec<&[&Observation]> = runs.collect();

    let mut outages = Vec::new();
    for (position, run) in runs.iter().enumerate() {
        let next = runs.get(position + 1).copied().unwrap_or_default();
        // The lines before the first start may be those of the starting process.
        if next.is_empty()
            || run
                .iter()
                .any(|line| line.is_recognized() || line.is_fatal())
        {
            outages.extend(outage_between(index, run, next));
        }
    }
    outages
}

/// Returns the outage after `run`, if there is a sign of one. `next` is empty after the last run.
fn outage_between<'a>(
    index: &Index<'a>,
    run: &[&'a Observation],
    next: &[&'a Observation],
) -> Option<Outage<'a>> {
    let first = next.first().copied();
    let raft_start = next.iter().copied().find(|line| line.kind == Kind::Start);
    let start = own_end(run)
        .or_else(|| first_refusal(index, run, first))
        .or(first)?;
    Some(Outage {
        start,
        end: raft_start.or(first),
        is_certain: start.member == run[0].member,
        is_stop: run.iter().any(|line| line.kind == Kind::Stop),
        restart: first.filter(|line| line.is_launch),
    })
}

/// Returns the line of `run` from which it shows that Raft did not run.
fn own_end<'a>(run: &[&'a Observation]) -> Option<&'a Observation> {
    let timed = run.iter().copied().filter(|line| line.has_time());
    let mut known = timed.filter(|line| line.is_recognized() || line.is_fatal());
    let last = known.clone().next_back()?;

    // Raft keeps running for a part of a shutdown, so only the last line counts.
    let has_ended = known.any(|line| match line.kind {
        Kind::Stop | Kind::Sealed => true,
        _ => line.is_fatal() && last.at_us - line.at_us <= BURST_US,
    });
    if !has_ended && last.kind != Kind::SealedLaunch {
        return None;
    }

    // The process has failed or stayed sealed before it got to Raft.
    let mut recognized = run.iter().filter(|line| line.is_recognized());
    let never_ran = run[0].is_launch
        && recognized.all(|line| matches!(line.kind, Kind::Launch | Kind::SealedLaunch))
        && (last.kind == Kind::SealedLaunch || last.at_us - run[0].at_us <= BURST_US);
    Some(if never_ran { run[0] } else { last })
}

/// Returns the first refused or closed connection after the last sign of life of `run`.
fn first_refusal<'a>(
    index: &Index<'a>,
    run: &[&'a Observation],
    next: Option<&Observation>,
) -> Option<&'a Observation> {
    let last = run.iter().rfind(|line| {
        line.is_recognized() || next.is_none_or(|next| next.at_us - line.at_us > BURST_US)
    })?;

    // A running member also closes connections, so that takes a second sign.
    let mut is_confirmed = next.is_some();
    let mut first = None;
    for &line in after(index.about(last.member), last) {
        if next.is_some_and(|next| !index.precedes(line, next)) {
            break;
        }
        is_confirmed |= matches!(line.kind, Kind::LostLeader | Kind::Unreachable(Refused));
        match line.kind {
            Kind::Reachable | Kind::Vote(_) | Kind::Reply { .. } | Kind::Leader => first = None,
            // hashicorp/raft also closes connections that are idle or slow.
            Kind::Unreachable(Closed) if index.input.system == System::Hashicorp => {}
            Kind::Unreachable(Refused | Closed) => first = first.or(Some(line)),
            _ => {}
        }
    }
    first.filter(|_| is_confirmed)
}
