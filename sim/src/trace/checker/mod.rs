//! Checks a sequence of observations from any Raft implementation against the safety invariants.
//!
//! The checker assumes nothing beyond what the trace states. A commit index, for example, is only
//! one server's report and may contradict another's. Each result includes the number of checks
//! made, and an invariant for which the trace has too little data is reported as not checked.
//!
//! ```
//! use raftworks_sim::trace::{Claim, Observation, ObservedRole, Review, Verdict};
//!
//! let mut checker = Review::new();
//! for (line, server) in [(1, "a"), (2, "b")] {
//!     let observation = Observation {
//!         server: server.into(),
//!         role: Some(ObservedRole::Leader),
//!         term: Some(3),
//!         ..Observation::default()
//!     };
//!     checker.observe(line, &observation);
//! }
//! let result = &checker.finish()[0];
//! assert_eq!(result.claim, Claim::ElectionSafety);
//! assert!(matches!(result.verdict, Verdict::Violated { .. }));
//! ```

mod pending;
mod quorum;

use std::collections::BTreeMap;
use std::sync::Arc;

use self::quorum::Question;
use super::evidence::Evidence;
use super::invariant::{Breach, CLAIMS, Claim, Judgement, Untold, Verdict};
use super::observation::{LogPart, Name, Observation, ObservedRole, Voters};
use super::observed_server::Known;

/// Budget for comparing committed entries with new leaders' logs, the only check whose cost is
/// quadratic.
const MAX_COMPARED: u64 = 50_000_000;
/// Maximum number of violations reported per invariant.
const MAX_BREACHES: usize = 10;

/// An incremental invariant checker for a stream of observations.
#[derive(Clone, Debug, Default)]
pub struct Review {
    servers: BTreeMap<Name, Known>,
    /// The first observed leader of each term.
    leaders: BTreeMap<u64, Name>,
    votes: BTreeMap<(Name, u64), Name>,
    /// Maps an entry's `(index, term)` to the term of the preceding entry.
    before: BTreeMap<(u64, u64), u64>,
    committed: BTreeMap<u64, Commit>,
    applied: BTreeMap<u64, (Arc<str>, Name)>,
    looks: BTreeMap<Claim, u64>,
    breaches: BTreeMap<Claim, Vec<Breach>>,
    untold: BTreeMap<Claim, Untold>,
    /// Quorum checks that later observations may still satisfy.
    open: Vec<Question>,
    /// The most recently reported voters, from any server.
    members: Option<Arc<[Voters]>>,
    /// Whether the trace reports votes at all.
    tells_votes: bool,
    now_us: Option<u64>,
    compared: u64,
    line: u64,
}

/// An entry that some server reported as committed.
#[derive(Clone, Debug)]
struct Commit {
    term: u64,
    /// The first server to report it.
    by: Name,
    /// The lowest term in which it was reported.
    in_term: u64,
}

impl Review {
    /// Creates a checker with no observations.
    pub fn new() -> Review {
        Review::default()
    }

    /// Checks one observation. Observations must be passed in chronological order. `line` is used
    /// only to report results.
    pub fn observe(&mut self, line: u64, seen: &Observation) {
        self.go_on_to(seen);
        self.line = line;
        let mut known = self.servers.remove(&seen.server).unwrap_or_default();
        let members = known.members.clone();
        known.begin(seen);
        let (led, committed) = (known.leads, known.commit_index);
        self.look_at_term(&mut known, seen);
        self.look_at_vote(&known, seen);
        self.look_at_role(&mut known, seen);
        self.look_at_log(&mut known, led, seen);
        self.look_at_leader(&known, led, seen);
        self.look_at_commit(&mut known, seen);
        self.look_at_applied(&mut known, seen);
        let elected = known.leads.filter(|_| known.leads != led);
        let commits = known.commits_since(committed).filter(|_| !seen.started);
        let question = |term: u64, entry: Option<(u64, Option<u64>)>| Question {
            line,
            server: Arc::clone(&seen.server),
            term,
            entry,
            members: self.members_of(&known, members.clone()),
        };
        let elected = elected.map(|term| question(term, None));
        let commits = commits.zip(known.leads);
        let commits =
            commits.map(|(index, term)| question(term, Some((index, known.term_at(index)))));
        self.servers.insert(Arc::clone(&seen.server), known);
        elected
            .into_iter()
            .chain(commits)
            .for_each(|q| self.require_majority(q));
    }

    /// Returns the result for each invariant, in the order of [`INVARIANTS`].
    pub fn finish(mut self) -> Vec<Judgement> {
        self.settle();
        let judge = |claim: Claim| {
            let breaches = self.breaches.remove(&claim);
            let looks = self.looks.get(&claim).copied().unwrap_or(0);
            let verdict = match breaches {
                Some(breaches) => Verdict::Violated { breaches },
                None if looks > 0 => Verdict::Held { looks },
                None => Verdict::NotJudged,
            };
            Judgement {
                claim,
                verdict,
                untold: self.untold.remove(&claim),
            }
        };
        CLAIMS.map(judge).into()
    }

    fn look_at_term(&mut self, known: &mut Known, seen: &Observation) {
        let Some(term) = seen.term else { return };
        if let Some(before) = known.term {
            self.look(Claim::TermsGrow, before <= term, || {
                let server = Arc::clone(&seen.server);
                Evidence::OlderTerm {
                    server,
                    before,
                    term,
                }
            });
        }
        if known.term != Some(term) {
            known.leads = None;
        }
        known.term = Some(term);
    }

    fn look_at_vote(&mut self, known: &Known, seen: &Observation) {
        let (Some(Some(candidate)), Some(term)) = (&seen.voted_for, known.term) else {
            return;
        };
        let key = (Arc::clone(&seen.server), term);
        let own = || Arc::clone(candidate);
        let first = Arc::clone(self.votes.entry(key).or_insert_with(own));
        self.look(Claim::OneVote, first == *candidate, || {
            let (server, second) = (Arc::clone(&seen.server), Arc::clone(candidate));
            Evidence::TwoVotes {
                server,
                term,
                first: Arc::clone(&first),
                second,
            }
        });
    }

    fn look_at_role(&mut self, known: &mut Known, seen: &Observation) {
        known.role = seen.role.or(known.role);
        if known.role != Some(ObservedRole::Leader) {
            known.leads = None;
            return;
        }
        let Some(term) = known.term else { return };
        if known.leads == Some(term) {
            return;
        }
        known.leads = Some(term);
        let own = || Arc::clone(&seen.server);
        let first = Arc::clone(self.leaders.entry(term).or_insert_with(own));
        self.look(Claim::ElectionSafety, first == seen.server, || {
            let (first, second) = (Arc::clone(&first), Arc::clone(&seen.server));
            Evidence::TwoLeaders {
                term,
                first,
                second,
            }
        });
    }

    fn look_at_log(&mut self, known: &mut Known, led: Option<u64>, seen: &Observation) {
        if let Some(snapshot) = seen.snapshot {
            known.restore(snapshot);
        }
        let mut removed = None;
        if let Some(part) = &seen.log {
            removed = known.replace(part);
            self.match_logs(known, part, seen);
        }
        if let Some(last) = seen.last_index {
            removed = removed.or(known.end_at(last));
        }
        known.remember_end();
        let still = known.leads.filter(|_| known.leads == led);
        if let (Some(term), true) = (still, seen.log.is_some() || seen.last_index.is_some()) {
            self.look(Claim::LeaderAppendOnly, removed.is_none(), || {
                let (server, index) = (Arc::clone(&seen.server), removed.unwrap_or(0));
                Evidence::LeaderRemoved {
                    server,
                    term,
                    index,
                }
            });
        }
    }

    /// Checks Log Matching: entries with the same index and term must have predecessors with the
    /// same term.
    fn match_logs(&mut self, known: &Known, part: &LogPart, seen: &Observation) {
        let from = part.from.max(1);
        let mut previous = known.term_at(from - 1);
        for (&term, index) in part.terms.iter().zip(from..) {
            if let Some(previous) = previous {
                let expected = *self.before.entry((index, term)).or_insert(previous);
                self.look(Claim::LogMatching, expected == previous, || {
                    Evidence::LogsDiffer {
                        server: Arc::clone(&seen.server),
                        index,
                        term,
                        before: previous,
                        elsewhere: expected,
                    }
                });
            }
            previous = Some(term);
        }
    }

    /// Checks Leader Completeness: a new leader must have every entry committed in earlier terms.
    fn look_at_leader(&mut self, known: &Known, led: Option<u64>, seen: &Observation) {
        let Some(term) = known.leads.filter(|_| known.leads != led) else {
            return;
        };
        let Some(last) = known.last() else { return };
        let mut missing = None;
        let mut looked = false;
        for (&index, commit) in self.committed.range(known.base() + 1..) {
            self.compared += 1;
            if self.compared > MAX_COMPARED {
                return;
            }
            // If the term is unknown, an entry is provably missing only beyond the end of the log.
            let has = match known.term_at(index) {
                Some(own) => own == commit.term,
                None if index > last => false,
                None => continue,
            };
            if commit.in_term < term {
                looked = true;
                if !has {
                    missing = Some((index, commit.in_term));
                    break;
                }
            }
        }
        if looked {
            self.look(Claim::LeaderCompleteness, missing.is_none(), || {
                let (index, in_term) = missing.unwrap_or_default();
                Evidence::LeaderLacks {
                    server: Arc::clone(&seen.server),
                    term,
                    index,
                    in_term,
                }
            });
        }
    }

    fn look_at_commit(&mut self, known: &mut Known, seen: &Observation) {
        let before = known.commit_index;
        let server = &seen.server;
        if let Some(commit) = seen.commit_index {
            if let Some(before) = before {
                self.look(Claim::CommitGrows, before <= commit, || {
                    Evidence::CommitFell {
                        server: Arc::clone(server),
                        before,
                        commit,
                    }
                });
            }
            if let Some(last) = known.last() {
                self.look(Claim::IndicesInOrder, commit <= last, || {
                    Evidence::CommittedNotThere {
                        server: Arc::clone(server),
                        commit,
                        last,
                    }
                });
            }
            known.commit_index = Some(commit);
        }
        let Some(commit) = known.commit_index else {
            return;
        };
        let in_term = known.term.unwrap_or(u64::MAX);
        let first = before.unwrap_or(0).max(known.base()) + 1;
        let last = commit.min(known.last().unwrap_or(0));
        for index in first..=last {
            // The known terms are contiguous, so all later ones are unknown too.
            let Some(term) = known.term_at(index) else {
                break;
            };
            self.claim_committed(index, term, in_term, seen);
        }
        for &(index, term) in seen.has.iter().filter(|(index, _)| *index <= commit) {
            self.claim_committed(index, term, in_term, seen);
        }
    }

    fn claim_committed(&mut self, index: u64, term: u64, in_term: u64, seen: &Observation) {
        let commit = self.committed.entry(index).or_insert_with(|| Commit {
            term,
            by: Arc::clone(&seen.server),
            in_term,
        });
        commit.in_term = commit.in_term.min(in_term);
        let (other, by) = (commit.term, Arc::clone(&commit.by));
        if by == seen.server && other == term {
            return;
        }
        self.look(Claim::CommitsAgree, other == term, || {
            Evidence::CommitsDiffer {
                server: Arc::clone(&seen.server),
                index,
                term,
                other: by,
                other_term: other,
            }
        });
    }

    fn look_at_applied(&mut self, known: &mut Known, seen: &Observation) {
        let server = &seen.server;
        for applied in &seen.applied {
            let index = applied.index;
            let own = || (Arc::clone(&applied.value), Arc::clone(server));
            let (value, by) = self.applied.entry(index).or_insert_with(own).clone();
            if by == *server && value == applied.value {
                continue;
            }
            self.look(Claim::StateMachineSafety, value == applied.value, || {
                Evidence::AppliedDiffer {
                    server: Arc::clone(server),
                    index,
                    other: by,
                }
            });
        }
        let Some(last) = seen.last_applied else {
            return;
        };
        let is_known = seen.commit_index.is_some() || !known.is_sampled();
        if let Some(commit) = known.commit_index.filter(|_| is_known) {
            self.look(Claim::IndicesInOrder, last <= commit, || {
                Evidence::AppliedNotCommitted {
                    server: Arc::clone(server),
                    applied: last,
                    commit,
                }
            });
        }
        if let Some(before) = known.last_applied {
            self.look(Claim::IndicesInOrder, before <= last, || {
                Evidence::AppliedFell {
                    server: Arc::clone(server),
                    before,
                    applied: last,
                }
            });
        }
        known.last_applied = Some(last);
    }

    fn look(&mut self, claim: Claim, holds: bool, detail: impl FnOnce() -> Evidence) {
        *self.looks.entry(claim).or_default() += 1;
        if holds {
            return;
        }
        let breaches = self.breaches.entry(claim).or_default();
        if breaches.len() < MAX_BREACHES {
            breaches.push(Breach {
                line: self.line,
                detail: detail(),
            });
        }
    }
}
