//! Explains why an event happened by following its causes back in time. For example, a message
//! arrived because a server sent it, and an election started because a follower missed heartbeats.

use raftworks_core::{ElectionReason, Note, ServerId, Term, VoteRefusal};

use super::{
    CausalFact, ExplanationStep, client_lane, event_step, lane_of, last_action, last_before,
    last_downtime, step,
};
use crate::check::safety::{Property, Violation};
use crate::replay::event_index::{EventFlags, EventIndex, EventSummary, EventTag};
use crate::replay::run::Run;
use crate::world::event::{Event, EventKind};

/// Maximum number of causal links to follow.
const MAX_CHAIN_LEN: usize = 10;

/// Returns the causal chain of the event with index `number`, starting with that event.
pub(super) fn explain_event(run: &Run, number: u64) -> Vec<ExplanationStep> {
    let votes = explain_double_vote(run, number);
    if !votes.is_empty() {
        return event_step(run, number).into_iter().chain(votes).collect();
    }
    let mut steps = Vec::new();
    let mut next = Some(number);
    for _ in 0..MAX_CHAIN_LEN {
        let Some(event) = next.and_then(|number| run.event_at(number)) else {
            break;
        };
        let number = event.number;
        steps.push(step(
            Some(number),
            CausalFact::Happened(Box::new(event.clone())),
        ));
        let extra = side_causes(run, &event);
        let is_root = extra.1;
        for other in extra.0 {
            let is_duplicate =
                other.event.is_some() && steps.iter().any(|s| s.event == other.event);
            if !is_duplicate {
                steps.push(other);
            }
        }
        next = if is_root {
            None
        } else {
            direct_cause(run, &event)
        };
        debug_assert!(next.is_none_or(|next| next < number), "causes come first");
    }
    steps
}

/// Explains an Election Safety or one-vote violation at event `number`. Returns both votes of the
/// server that voted twice, and any crash between them that made it forget the first.
fn explain_double_vote(run: &Run, number: u64) -> Vec<ExplanationStep> {
    let is_double_vote = |violation: &Violation| {
        let property = violation.property;
        violation.event == number
            && matches!(
                property,
                Property::ElectionSafety | Property::OneVotePerTerm
            )
    };
    let Some(summaries) = run.event_index().map(EventIndex::summaries) else {
        return Vec::new();
    };
    let Some(last) = summaries.get(number as usize) else {
        return Vec::new();
    };
    if !run.world().violations().iter().any(is_double_vote) {
        return Vec::new();
    }
    let term = last.term();
    let is_vote = |summary: &EventSummary| {
        summary
            .flags
            .intersects(EventFlags::VOTE | EventFlags::ELECTION)
            && summary.term() == term
    };
    let mut first_votes: Vec<(ServerId, ServerId, u64)> = Vec::new();
    for (_, event_number) in summaries
        .iter()
        .zip(0..=number)
        .filter(|(summary, _)| is_vote(summary))
    {
        let Some(event) = run.event_at(event_number) else {
            continue;
        };
        for (voter, candidate) in votes_in(&event, term) {
            let Some(&(_, first, at)) = first_votes.iter().find(|(other, ..)| *other == voter)
            else {
                first_votes.push((voter, candidate, event_number));
                continue;
            };
            if first != candidate {
                let crash = last_action(run, event_number, EventTag::Crash, Some(voter));
                let all = [
                    Some(at),
                    crash.filter(|&crash| crash > at),
                    Some(event_number),
                ];
                let steps = all.into_iter().flatten();
                return steps.filter_map(|number| event_step(run, number)).collect();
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
                term: note_term,
            } if *note_term == term => Some((*server, *candidate)),
            Note::ElectionStarted {
                term: note_term, ..
            } if *note_term == term => Some((*server, *server)),
            _ => None,
        })
}

/// Returns the index of the event that directly caused `event`.
fn direct_cause(run: &Run, event: &Event) -> Option<u64> {
    event.cause.or_else(|| match &event.kind {
        // A retry is caused by the client's previous attempt.
        EventKind::ClientActed { client } => {
            let lane = client_lane(run, *client);
            let is_request = |summary: &EventSummary| {
                summary.tag == EventTag::Client && summary.lane() == Some(lane)
            };
            let retried = event.effects.iter();
            let mut retried =
                retried.filter(|e| matches!(e, crate::world::event::Effect::Retried { .. }));
            retried
                .next()
                .and_then(|_| last_before(run, event.number, is_request))
        }
        _ => None,
    })
}

/// Returns additional causes of `event`, and whether they explain it fully and so end the chain.
fn side_causes(run: &Run, event: &Event) -> (Vec<ExplanationStep>, bool) {
    for (server, note) in &event.notes {
        match note {
            Note::ElectionStarted { reason, .. } | Note::PreElectionStarted { reason, .. } => {
                match reason {
                    ElectionReason::TimedOut => {
                        return (explain_timeout(run, event, *server), true);
                    }
                    ElectionReason::NoWinner => {
                        return (explain_split_vote(run, event, *server), true);
                    }
                    _ => {}
                }
            }
            Note::VoteRefused { reason, .. } | Note::PreVoteRefused { reason, .. } => {
                return (explain_refusal(run, event, *server, reason), false);
            }
            _ => {}
        }
    }
    (Vec::new(), false)
}

/// Explains why `server` did not hear from a leader before its election timeout (§5.2).
fn explain_timeout(run: &Run, event: &Event, server: ServerId) -> Vec<ExplanationStep> {
    let lane = lane_of(server);
    let reset = last_timer_reset(run, event.number, server);
    let since = reset.and_then(|number| {
        let summary = run.event_index()?.summaries().get(number as usize)?;
        Some((number, summary.time))
    });
    let mut steps = Vec::new();
    let from = since.map_or(0, |(number, _)| number);
    if let Some((number, time)) = since {
        let fact = CausalFact::TimedOut {
            server,
            since: time,
        };
        steps.push(step(Some(number), fact));
    }
    // Find the first `AppendEntries` lost since the timer was reset, and the latest fault.
    let find_since_reset = |predicate: &dyn Fn(&EventSummary) -> bool| {
        let summaries = run.event_index()?.summaries();
        let later = summaries
            .iter_from(from as usize)
            .take((event.number - from) as usize);
        let offset = later.into_iter().position(predicate)?;
        Some(from + offset as u64)
    };
    let lost = find_since_reset(&|summary| {
        let is_lost = matches!(summary.tag, EventTag::Lost | EventTag::ReceiverDown)
            && summary.lane() == Some(lane);
        let is_append = summary.message() == Some(crate::net::message::MessageKind::AppendEntries);
        is_lost && is_append
    });
    steps.extend(lost.and_then(|number| event_step(run, number)));
    let fault = [EventTag::Crash, EventTag::Pause, EventTag::Cut]
        .into_iter()
        .filter_map(|tag| last_action(run, event.number, tag, None))
        .max();
    // A fault also counts if it happened while the last heartbeat was in flight.
    let summaries = run
        .event_index()
        .map(crate::replay::event_index::EventIndex::summaries);
    let heartbeat = summaries.and_then(|summaries| summaries.get(from as usize)?.cause());
    let recent = fault.filter(|&fault| fault >= heartbeat.unwrap_or(from) || lost.is_some());
    steps.extend(recent.and_then(|number| event_step(run, number)));
    steps
}

/// Returns the last event that reset the election timer of `server`. A restart does so without
/// setting the `TIMER` flag.
fn last_timer_reset(run: &Run, before: u64, server: ServerId) -> Option<u64> {
    let lane = lane_of(server);
    let is_reset = |summary: &EventSummary| {
        summary.flags.intersects(EventFlags::TIMER) && summary.lane() == Some(lane)
    };
    let reset = last_before(run, before, is_reset);
    reset.max(last_downtime(run, before, server).map(|downtime| downtime.up))
}

/// Explains why the previous election had no winner: its start, the last refusal and the last lost
/// message.
fn explain_split_vote(run: &Run, event: &Event, server: ServerId) -> Vec<ExplanationStep> {
    let lane = lane_of(server);
    let is_election = |summary: &EventSummary| {
        summary.flags.intersects(EventFlags::ELECTION) && summary.lane() == Some(lane)
    };
    let Some(number) = last_before(run, event.number, is_election) else {
        return Vec::new();
    };
    let mut steps: Vec<ExplanationStep> = event_step(run, number).into_iter().collect();
    let is_refusal = |summary: &EventSummary| {
        summary.flags.intersects(EventFlags::REFUSED)
            && summary.sender_lane() == Some(lane)
            && summary.lane().is_some()
    };
    let refusal = last_before(run, event.number, is_refusal).filter(|&refusal| refusal > number);
    steps.extend(refusal.and_then(|number| event_step(run, number)));
    let lost = |summary: &EventSummary| {
        matches!(summary.tag, EventTag::Lost | EventTag::ReceiverDown)
            && (summary.sender_lane() == Some(lane) || summary.lane() == Some(lane))
    };
    let lost = last_before(run, event.number, lost).filter(|&lost| lost > number);
    steps.extend(lost.and_then(|number| event_step(run, number)));
    steps
}

/// Returns the earlier event that led `voter` to refuse its vote.
fn explain_refusal(
    run: &Run,
    event: &Event,
    voter: ServerId,
    reason: &VoteRefusal,
) -> Vec<ExplanationStep> {
    let lane = lane_of(voter);
    let at_voter = |flags: EventFlags| {
        let is_match = move |summary: &EventSummary| {
            summary.flags.intersects(flags) && summary.lane() == Some(lane)
        };
        last_before(run, event.number, is_match)
    };
    let cause = match reason {
        VoteRefusal::AlreadyVoted { for_candidate } if *for_candidate == voter => {
            at_voter(EventFlags::ELECTION)
        }
        VoteRefusal::AlreadyVoted { .. } => at_voter(EventFlags::VOTE),
        VoteRefusal::LogBehind { .. } => at_voter(EventFlags::APPENDED),
        VoteRefusal::LeaderAlive { .. } => last_timer_reset(run, event.number, voter),
        VoteRefusal::StaleTerm { .. } => at_voter(EventFlags::TERM | EventFlags::ELECTION),
        VoteRefusal::Leading => at_voter(EventFlags::LEADER),
        _ => None,
    };
    cause
        .and_then(|number| event_step(run, number))
        .into_iter()
        .collect()
}
