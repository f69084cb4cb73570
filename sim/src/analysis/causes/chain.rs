//! Traces an event back through its causes: a delivery to the send, a completed write to the event
//! that issued it, and an election to the missed heartbeats before it.

use raftworks_core::{ElectionReason, Note, ServerId, Term, VoteRefusal};

use super::{Fact, Step, happened, lane_of, last_before, last_done, last_start, step};
use crate::check::safety::{Property, Violation};
use crate::replay::event_index::{Brief, Marks, Outline, What};
use crate::replay::run::Run;
use crate::world::event::{Event, EventKind};

/// Maximum number of causal links to follow.
const MOST_LINKS: usize = 10;

/// Returns the causal chain of the event with index `number`, starting with that event.
pub(super) fn of_event(run: &Run, number: u64) -> Vec<Step> {
    let votes = both_votes(run, number);
    if !votes.is_empty() {
        return happened(run, number).into_iter().chain(votes).collect();
    }
    let mut steps = Vec::new();
    let mut next = Some(number);
    for _ in 0..MOST_LINKS {
        let Some(event) = next.and_then(|number| run.event_at(number)) else {
            break;
        };
        let number = event.number;
        steps.push(step(Some(number), Fact::Happened(Box::new(event.clone()))));
        let beside = beside(run, &event);
        let ended = beside.1;
        for other in beside.0 {
            let known = other.event.is_some() && steps.iter().any(|s| s.event == other.event);
            if !known {
                steps.push(other);
            }
        }
        next = if ended { None } else { before(run, &event) };
        debug_assert!(next.is_none_or(|next| next < number), "causes come first");
    }
    steps
}

/// Explains an Election Safety or one-vote violation at event `number`. Returns both votes of the
/// server that voted twice, and any crash between them that made it forget the first.
fn both_votes(run: &Run, number: u64) -> Vec<Step> {
    let two_lead = |violation: &Violation| {
        let property = violation.property;
        violation.event == number
            && matches!(
                property,
                Property::ElectionSafety | Property::OneVotePerTerm
            )
    };
    let Some(briefs) = run.outline().map(Outline::briefs) else {
        return Vec::new();
    };
    let Some(last) = briefs.get(number as usize) else {
        return Vec::new();
    };
    if !run.world().violations().iter().any(two_lead) {
        return Vec::new();
    }
    let term = last.term();
    let votes =
        |brief: &Brief| brief.marks.has(Marks::VOTE | Marks::ELECTION) && brief.term() == term;
    let mut firsts: Vec<(ServerId, ServerId, u64)> = Vec::new();
    for (_, place) in briefs
        .iter()
        .zip(0..=number)
        .filter(|(brief, _)| votes(brief))
    {
        let Some(event) = run.event_at(place) else {
            continue;
        };
        for (voter, candidate) in votes_in(&event, term) {
            let Some(&(_, first, at)) = firsts.iter().find(|(other, ..)| *other == voter) else {
                firsts.push((voter, candidate, place));
                continue;
            };
            if first != candidate {
                let crash = last_done(run, place, What::Crash, Some(voter));
                let all = [Some(at), crash.filter(|&crash| crash > at), Some(place)];
                let steps = all.into_iter().flatten();
                return steps.filter_map(|number| happened(run, number)).collect();
            }
        }
    }
    Vec::new()
}

/// Returns the `(voter, candidate)` pairs for `term` in `event`. A candidate votes for itself.
fn votes_in(event: &Event, term: Term) -> impl Iterator<Item = (ServerId, ServerId)> {
    event
        .notes
        .iter()
        .filter_map(move |(server, note)| match note {
            Note::VoteGranted {
                candidate,
                term: of,
            } if *of == term => Some((*server, *candidate)),
            Note::ElectionStarted { term: of, .. } if *of == term => Some((*server, *server)),
            _ => None,
        })
}

/// Returns the index of the event that directly caused `event`.
fn before(run: &Run, event: &Event) -> Option<u64> {
    event.cause.or_else(|| match &event.kind {
        // A retry is caused by the client's previous attempt.
        EventKind::ClientActed { client } => {
            let lane = run.world().hosts().len() + client.0 as usize;
            let asks = |brief: &Brief| brief.what == What::Client && brief.lane() == Some(lane);
            let retried = event.effects.iter();
            let mut retried =
                retried.filter(|e| matches!(e, crate::world::event::Effect::Retried { .. }));
            retried
                .next()
                .and_then(|_| last_before(run, event.number, asks))
        }
        _ => None,
    })
}

/// Returns additional causes of `event`, and whether they explain it fully and so end the chain.
fn beside(run: &Run, event: &Event) -> (Vec<Step>, bool) {
    for (server, note) in &event.notes {
        match note {
            Note::ElectionStarted { reason, .. } | Note::PreElectionStarted { reason, .. } => {
                match reason {
                    ElectionReason::TimedOut => return (silence_before(run, event, *server), true),
                    ElectionReason::NoWinner => {
                        return (election_before(run, event, *server), true);
                    }
                    _ => {}
                }
            }
            Note::VoteRefused { reason, .. } | Note::PreVoteRefused { reason, .. } => {
                return (refusal(run, event, *server, reason), false);
            }
            _ => {}
        }
    }
    (Vec::new(), false)
}

/// Explains why `server` did not hear from a leader before its election timeout (§5.2).
fn silence_before(run: &Run, event: &Event, server: ServerId) -> Vec<Step> {
    let lane = lane_of(server);
    let set = timer_set(run, event.number, server);
    let since = set.and_then(|number| {
        let brief = run.outline()?.briefs().get(number as usize)?;
        Some((number, brief.time))
    });
    let mut steps = Vec::new();
    let from = since.map_or(0, |(number, _)| number);
    if let Some((number, time)) = since {
        let fact = Fact::HeardNothing {
            server,
            since: time,
        };
        steps.push(step(Some(number), fact));
    }
    // Find the first `AppendEntries` lost since the timer was reset, and the latest fault.
    let inside = |wanted: &dyn Fn(&Brief) -> bool| {
        let briefs = run.outline()?.briefs();
        let later = briefs
            .iter_from(from as usize)
            .take((event.number - from) as usize);
        let place = later.into_iter().position(wanted)?;
        Some(from + place as u64)
    };
    let lost = inside(&|brief| {
        let heard = matches!(brief.what, What::Lost | What::Missed) && brief.lane() == Some(lane);
        let append = brief.message() == Some(crate::net::message::MessageKind::AppendEntries);
        heard && append
    });
    steps.extend(lost.and_then(|number| happened(run, number)));
    let fault = [What::Crash, What::Pause, What::Cut]
        .into_iter()
        .filter_map(|what| last_done(run, event.number, what, None))
        .max();
    // A fault also counts if it happened while the last heartbeat was in flight.
    let briefs = run
        .outline()
        .map(crate::replay::event_index::Outline::briefs);
    let heartbeat = briefs.and_then(|briefs| briefs.get(from as usize)?.cause());
    let recent = fault.filter(|&fault| fault >= heartbeat.unwrap_or(from) || lost.is_some());
    steps.extend(recent.and_then(|number| happened(run, number)));
    steps
}

/// Returns the last event that reset the election timer of `server`. A restart does so without
/// setting the `TIMER` flag.
fn timer_set(run: &Run, before: u64, server: ServerId) -> Option<u64> {
    let lane = lane_of(server);
    let timer = |brief: &Brief| brief.marks.has(Marks::TIMER) && brief.lane() == Some(lane);
    let set = last_before(run, before, timer);
    set.max(last_start(run, before, server).map(|start| start.up))
}

/// Explains why the previous election had no winner: its start, the last refusal and the last lost
/// message.
fn election_before(run: &Run, event: &Event, server: ServerId) -> Vec<Step> {
    let lane = lane_of(server);
    let began = |brief: &Brief| brief.marks.has(Marks::ELECTION) && brief.lane() == Some(lane);
    let Some(number) = last_before(run, event.number, began) else {
        return Vec::new();
    };
    let mut steps: Vec<Step> = happened(run, number).into_iter().collect();
    let refused = |brief: &Brief| {
        brief.marks.has(Marks::REFUSED) && brief.other() == Some(lane) && brief.lane().is_some()
    };
    let refusal = last_before(run, event.number, refused).filter(|&refusal| refusal > number);
    steps.extend(refusal.and_then(|number| happened(run, number)));
    let lost = |brief: &Brief| {
        matches!(brief.what, What::Lost | What::Missed)
            && (brief.other() == Some(lane) || brief.lane() == Some(lane))
    };
    let lost = last_before(run, event.number, lost).filter(|&lost| lost > number);
    steps.extend(lost.and_then(|number| happened(run, number)));
    steps
}

/// Returns the earlier event that led `voter` to refuse its vote.
fn refusal(run: &Run, event: &Event, voter: ServerId, reason: &VoteRefusal) -> Vec<Step> {
    let lane = lane_of(voter);
    let at_voter = |marks: Marks| {
        let found = move |brief: &Brief| brief.marks.has(marks) && brief.lane() == Some(lane);
        last_before(run, event.number, found)
    };
    let cause = match reason {
        VoteRefusal::AlreadyVoted { for_candidate } if *for_candidate == voter => {
            at_voter(Marks::ELECTION)
        }
        VoteRefusal::AlreadyVoted { .. } => at_voter(Marks::VOTE),
        VoteRefusal::LogBehind { .. } => at_voter(Marks::APPENDED),
        VoteRefusal::LeaderAlive { .. } => timer_set(run, event.number, voter),
        VoteRefusal::StaleTerm { .. } => at_voter(Marks::TERM | Marks::ELECTION),
        VoteRefusal::Leading => at_voter(Marks::LEADER),
        _ => None,
    };
    cause
        .and_then(|number| happened(run, number))
        .into_iter()
        .collect()
}
