//! Chooses the servers and messages that the cluster view marks for a counterexample.

use raftworks_check::ViolationDetail;
use raftworks_sim::{Event, EventKind, MessageKind, Note, ServerId, Term};

use super::steps::KeyEvent;
use super::{Blame, Highlights, find_event};
use crate::cluster::CauseArrow;
use crate::{describe, t};

/// Returns the servers on which the violation is visible, each with its label.
pub(super) fn servers_to_highlight(detail: &ViolationDetail) -> Vec<(ServerId, String)> {
    match *detail {
        ViolationDetail::TwoLeaders { first, second, .. } => [first, second]
            .map(|leader| (leader, t!("counterexample-leader").to_owned()))
            .to_vec(),
        ViolationDetail::LeaderLacks { leader, index, .. } => {
            vec![(leader, t!("counterexample-lacks", index))]
        }
        ViolationDetail::AppliedDifferently { server, index } => {
            vec![(server, t!("counterexample-other-entry", index))]
        }
        _ => Vec::new(),
    }
}

/// Returns the marks for the failure, which is the last of `events`, and for the decisive event.
///
/// `violators` are marked at the failure. The culprit is marked at the decisive event, and at the
/// failure only if it still has the same term and role.
pub(super) fn highlights(
    events: &[KeyEvent],
    blame: &Blame,
    violators: &[(ServerId, String)],
) -> Vec<(u64, Highlights)> {
    let mut marks = Vec::new();
    if let Some(failure) = events.last() {
        let at_failure = highlights_after(failure, events, blame, violators);
        marks.push((failure.event.number, at_failure));
    }
    if let Some(decisive) = find_event(events, blame.event) {
        let at_decisive = highlights_after(decisive, events, blame, &[]);
        marks.push((decisive.event.number, at_decisive));
    }
    marks
}

fn highlights_after(
    shown: &KeyEvent,
    events: &[KeyEvent],
    blame: &Blame,
    violators: &[(ServerId, String)],
) -> Highlights {
    let mut servers = violators.to_vec();
    if let Some((culprit, label)) = &blame.culprit
        && let Some(decisive) = find_event(events, blame.event)
        && is_unchanged(*culprit, decisive, shown)
        && violators.iter().all(|(violator, _)| violator != culprit)
    {
        servers.push((*culprit, label.clone()));
    }

    let faulty_event = blame.culprit.is_some().then_some(blame.event);
    Highlights {
        servers,
        arrows: cause_arrows(events, faulty_event, shown),
    }
}

/// Returns whether server `id` has the same term and role after both events.
fn is_unchanged(id: ServerId, one: &KeyEvent, other: &KeyEvent) -> bool {
    one.server_state(id) == other.server_state(id)
}

/// Returns arrows for the votes granted in `events` and for the message delivered in the event
/// that broke a rule, as far as they describe the state after the event `shown`.
fn cause_arrows(
    events: &[KeyEvent],
    faulty_event: Option<u64>,
    shown: &KeyEvent,
) -> Vec<CauseArrow> {
    let mut votes: Vec<(ServerId, Term)> = Vec::new();
    let mut arrows: Vec<CauseArrow> = Vec::new();
    for key_event in events
        .iter()
        .filter(|key_event| key_event.event.number <= shown.event.number)
    {
        let is_faulty = Some(key_event.event.number) == faulty_event;

        if let Some(vote) = Vote::granted_in(&key_event.event) {
            let is_second_vote = votes.contains(&(vote.voter, vote.term));
            votes.push((vote.voter, vote.term));
            if vote.is_current_after(shown) {
                let mut arrow = vote.arrow(is_second_vote);
                arrow.is_faulty |= is_faulty;
                arrows.push(arrow);
            }
        } else if is_faulty && let Some(arrow) = faulty_delivery_arrow(key_event, shown) {
            arrows.retain(|other| (other.from, other.to) != (arrow.from, arrow.to));
            arrows.push(arrow);
        }
    }
    arrows
}

fn faulty_delivery_arrow(faulty: &KeyEvent, shown: &KeyEvent) -> Option<CauseArrow> {
    let EventKind::Delivered { message, .. } = &faulty.event.kind else {
        return None;
    };
    let (from, to) = message.servers()?;
    if !is_unchanged(from, faulty, shown) || !is_unchanged(to, faulty, shown) {
        return None;
    }

    let label = match message.kind {
        MessageKind::RequestVoteReply => t!("counterexample-vote"),
        other => describe::message_name(other),
    };
    Some(CauseArrow {
        from,
        to,
        label: label.to_owned(),
        is_faulty: true,
    })
}

struct Vote {
    voter: ServerId,
    candidate: ServerId,
    term: Term,
}

impl Vote {
    fn granted_in(event: &Event) -> Option<Vote> {
        event.notes.iter().find_map(|(voter, note)| match *note {
            Note::VoteGranted { candidate, term } => Some(Vote {
                voter: *voter,
                candidate,
                term,
            }),
            _ => None,
        })
    }

    fn is_current_after(&self, shown: &KeyEvent) -> bool {
        shown
            .server_state(self.candidate)
            .is_some_and(|(term, _)| term == self.term)
    }

    fn arrow(&self, is_second_vote: bool) -> CauseArrow {
        let label = if is_second_vote {
            t!("counterexample-second-vote")
        } else {
            t!("counterexample-vote")
        };
        CauseArrow {
            from: self.voter,
            to: self.candidate,
            label: label.to_owned(),
            is_faulty: is_second_vote,
        }
    }
}
