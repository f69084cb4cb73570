//! Three-valued quorum checks for a leader's election and commits.
//!
//! Each voter is known to have contributed, known not to have, or unknown. A check fails only if
//! the known non-contributors make a quorum impossible, whatever the unknown voters did.

use std::sync::Arc;

use crate::trace::evidence::{Evidence, Missing};
use crate::trace::invariant::Claim;
use crate::trace::observation::{Name, Voters};

/// An election or commit that requires a quorum.
#[derive(Clone, Debug)]
pub(super) struct Question {
    /// Line number in the trace.
    pub line: u64,
    /// The leader.
    pub server: Name,
    /// The leader's term.
    pub term: u64,
    /// Index and, if known, term of the committed entry. `None` for an election.
    pub entry: Option<(u64, Option<u64>)>,
    /// The configurations that may apply. There are two if the configuration changed in the same
    /// observation, and a quorum in either is enough.
    pub members: Vec<Arc<[Voters]>>,
}

/// A voter's contribution to a quorum, as far as the trace shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Part {
    /// It voted for the leader or stored the entry.
    Done,
    /// It provably did not.
    NotDone,
    /// The trace does not show either.
    Unknown,
}

/// The result of a [`QuorumCheck`].
#[derive(Clone, Debug)]
pub(super) enum Answer {
    /// A quorum is confirmed.
    Yes,
    /// A quorum is impossible.
    No(Evidence),
    /// The result depends on information that is not in the trace.
    Unknown(Missing),
}

impl Question {
    /// Returns the invariant that this check belongs to.
    pub(super) fn claim(&self) -> Claim {
        match self.entry {
            None => Claim::ElectedByMajority,
            Some(_) => Claim::CommittedByMajority,
        }
    }

    /// Evaluates the check, given each voter's status.
    pub(super) fn answer(&self, part: impl Fn(&Name) -> Part) -> Answer {
        let mut answer = None;
        for members in &self.members {
            match self.answer_of(members, &part) {
                Answer::Yes => return Answer::Yes,
                Answer::No(_) if answer.is_some() => {}
                other => answer = Some(other),
            }
        }
        answer.unwrap_or(Answer::Unknown(Missing::Members))
    }

    /// Evaluates the check for one configuration. Joint consensus needs a quorum in both voter
    /// sets.
    fn answer_of(&self, members: &[Voters], part: &impl Fn(&Name) -> Part) -> Answer {
        // Some implementations always report two voter sets and leave one empty.
        let groups = || members.iter().filter(|voters| !voters.names.is_empty());
        if groups().next().is_none() {
            return Answer::Unknown(Missing::Members);
        }
        let mut unknown = Vec::new();
        let mut is_open = false;
        for voters in groups() {
            let needed = self.entry.map_or(voters.election, |_| voters.commit);
            let of = |wanted: Part| {
                let names = voters.names.iter().filter(|name| part(name) == wanted);
                names.cloned().collect::<Vec<Name>>()
            };
            let without = of(Part::NotDone);
            if voters.names.len() - without.len() < needed {
                return Answer::No(self.evidence(without, voters.names.len()));
            }
            if of(Part::Done).len() < needed {
                is_open = true;
                unknown.extend(of(Part::Unknown));
            }
        }
        if !is_open {
            return Answer::Yes;
        }
        unknown.sort_unstable();
        unknown.dedup();
        Answer::Unknown(self.missing(unknown))
    }

    fn evidence(&self, without: Vec<Name>, voters: usize) -> Evidence {
        let server = Arc::clone(&self.server);
        match self.entry {
            None => Evidence::NotElected {
                server,
                term: self.term,
                without,
                voters,
            },
            Some((index, _)) => Evidence::NotOnMajority {
                server,
                index,
                without,
                voters,
            },
        }
    }

    fn missing(&self, of: Vec<Name>) -> Missing {
        match self.entry {
            None => Missing::Votes {
                server: Arc::clone(&self.server),
                term: self.term,
                of,
            },
            Some((index, _)) => Missing::Entry { index, of },
        }
    }
}
