//! Whether a majority stands behind what a leader does: its election, and what it commits.
//!
//! Of each voter it is known that it did its part, that it did not, or neither. A claim is
//! violated only when those who did not are enough to prevent it, whatever the others did.

use std::sync::Arc;

use crate::trace::claim::Claim;
use crate::trace::evidence::{Evidence, Missing};
use crate::trace::observation::{Name, Voters};

/// Something that takes a majority.
#[derive(Clone, Debug)]
pub(super) struct Question {
    /// The place in the trace.
    pub line: u64,
    /// Who did it.
    pub server: Name,
    /// In which term it leads.
    pub term: u64,
    /// What it commits, an index and the term of that entry; nothing when it was elected.
    pub entry: Option<(u64, Option<u64>)>,
    /// Who votes: several when that changed at the same moment, and any of them will do.
    pub members: Vec<Arc<[Voters]>>,
}

/// What is known of a voter.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Part {
    /// It voted for the leader, or has the entry.
    Done,
    /// It did not, or has it not.
    NotDone,
    /// Nobody knows.
    Unknown,
}

/// What comes of a question.
#[derive(Clone, Debug)]
pub(super) enum Answer {
    /// A majority is known.
    Yes,
    /// There can be none.
    No(Evidence),
    /// It depends on what is not known.
    Unknown(Missing),
}

impl Question {
    /// What it asks about.
    pub(super) fn claim(&self) -> Claim {
        match self.entry {
            None => Claim::ElectedByMajority,
            Some(_) => Claim::CommittedByMajority,
        }
    }

    /// The answer, with what is known of each voter.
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

    /// While the members change, both groups must agree.
    fn answer_of(&self, members: &[Voters], part: &impl Fn(&Name) -> Part) -> Answer {
        // Some programs always name two groups, and leave one empty.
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
