//! Decides which of the logged terms and votes are known to have been persisted.
//!
//! Both libraries log a change before they persist it, and send nothing until they have. A server
//! that logs a vote in term 5 and then crashes may therefore restart in term 4 and vote for another
//! candidate, and nothing is wrong. It is a violation only if the first vote left the server, which
//! the log of the candidate that counted it proves.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::trace::imported::{ImportedObservation, Segment};
use crate::trace::{Observation, ObservedRole, ServerName};

/// A term and a candidate.
type Vote = (u64, ServerName);

/// Sets [`Observation::tentative`] and [`Observation::persisted_term`].
pub(crate) fn mark_durability(segments: &mut [Segment]) {
    let mut counted: BTreeMap<ServerName, BTreeSet<Vote>> = BTreeMap::new();
    for observation in segments.iter().flat_map(|segment| observations(segment)) {
        if let (Some(voter), Some(term)) = (&observation.vote_from, observation.term) {
            let vote = (term, Arc::clone(&observation.server));
            counted.entry(Arc::clone(voter)).or_default().insert(vote);
        }
    }
    let none = BTreeSet::new();
    for segment in segments {
        let server = segment.first().map(|located| &located.observation.server);
        let counted = server.and_then(|server| counted.get(server));
        mark_segment(segment, counted.unwrap_or(&none));
    }
}

/// Marks the observations of one server. `counted` holds its votes that candidates have received.
fn mark_segment(segment: &mut Segment, counted: &BTreeSet<Vote>) {
    let mut lives: Vec<_> = segment
        .chunk_by_mut(|_, next| !next.observation.started)
        .collect();
    let mut future = Future::default();
    let mut persisted = Vec::new();
    for life in lives.iter_mut().rev() {
        let sent = sent_votes(life, counted, &future);
        mark_life(life, &sent, future.restart_term);
        future.prepend(life);
        persisted.push(sent.last().map(|(term, _)| *term).max(future.restart_term));
    }
    let mut known = None;
    for (life, persisted) in lives.iter_mut().zip(persisted.into_iter().rev()) {
        life[0].observation.persisted_term = known;
        known = known.max(persisted).or(Some(0));
        // A server that has lost its state is reported once, not at every later restart.
        if life[0].observation.term < life[0].observation.persisted_term {
            known = persisted;
        }
    }
}

/// The lives of a server after the one in question. A life lasts from a start to a crash.
#[derive(Default)]
struct Future {
    /// The term in which the next life starts.
    restart_term: Option<u64>,
    highest_term: Option<u64>,
    votes: BTreeSet<Vote>,
}

impl Future {
    fn prepend(&mut self, life: &[ImportedObservation]) {
        let start = observations(life)
            .next()
            .filter(|observation| observation.started);
        self.restart_term = start.and_then(|start| start.term);
        let terms = observations(life).map(|observation| observation.term);
        self.highest_term = terms.fold(self.highest_term, Option::max);
        self.votes.extend(observations(life).filter_map(vote));
    }
}

/// Returns the votes that were persisted in `life`, as far as other servers' reactions prove.
fn sent_votes(
    life: &[ImportedObservation],
    counted: &BTreeSet<Vote>,
    future: &Future,
) -> BTreeSet<Vote> {
    let is_sent = |observation: &&Observation| {
        let Some(vote) = vote(observation) else {
            return false;
        };
        // A later life may have cast the counted vote, if it repeats it or the log ends too early.
        let is_unique = !future.votes.contains(&vote) && future.highest_term >= Some(vote.0);
        observation.vote_from.is_some() || (counted.contains(&vote) && is_unique)
    };
    let sent = observations(life).filter(is_sent);
    sent.filter_map(vote).collect()
}

fn mark_life(life: &mut [ImportedObservation], sent: &BTreeSet<Vote>, restart_term: Option<u64>) {
    // Without a restart in the log, only the last election can have been cut short by a crash.
    let lost_from = restart_term.unwrap_or_else(|| {
        let terms = observations(life).filter_map(|observation| {
            let is_decided =
                observation.leader.is_some() || observation.role == Some(ObservedRole::Leader);
            Some(observation.term? + u64::from(is_decided))
        });
        terms.max().unwrap_or(0)
    });
    let mut candidates: BTreeMap<u64, usize> = BTreeMap::new();
    for (term, _) in observations(life).filter_map(vote).collect::<BTreeSet<_>>() {
        *candidates.entry(term).or_default() += 1;
    }
    for ImportedObservation { observation, .. } in life {
        let Some(term) = observation.term else {
            continue;
        };
        observation.tentative = if let Some(vote) = vote(observation) {
            // Two votes without a crash between them are a violation in any case.
            term >= lost_from && !sent.contains(&vote) && candidates[&term] == 1
        } else {
            // A single voter wins without sending anything.
            let own_vote = (term, Arc::clone(&observation.server));
            term > lost_from && !sent.contains(&own_vote)
        };
    }
}

fn observations(all: &[ImportedObservation]) -> impl Iterator<Item = &Observation> {
    all.iter().map(|located| &located.observation)
}

fn vote(observation: &Observation) -> Option<Vote> {
    Some((observation.term?, observation.voted_for.clone()??))
}
