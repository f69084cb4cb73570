//! The reference checker's history checks. They compare a server's applied entries, state machine,
//! elections and commits with everything that happened earlier in the run.

use std::collections::BTreeSet;
use std::rc::Rc;

use raftworks_check::Property;
use raftworks_sim::{Effect, Event};

use super::NaiveChecker;
use crate::differential::plain::has_prefix;
use crate::differential::view::{PlainEntry, ServerView};

impl NaiveChecker {
    /// Checks I13 (State Machine Safety), and that entries and snapshots are applied in order (I14
    /// and I20).
    pub(super) fn check_state_machines(&mut self, event: &Event, before: &[ServerView]) {
        for effect in &event.effects {
            match *effect {
                Effect::Restored { server, last } => {
                    let applied = self.last_applied.insert(server, last.0).unwrap_or(0);
                    self.check(Property::SnapshotConsistency, applied <= last.0);
                }
                Effect::Applied {
                    server,
                    first,
                    last,
                } => {
                    let applied = self.last_applied.insert(server, last.0).unwrap_or(0);
                    self.check(Property::IndexOrder, first.0 == applied + 1);

                    let view = &self.servers[server.0 as usize - 1];
                    let entries = view.log.get(first.0 as usize - 1..last.0 as usize);
                    let mut same = true;
                    for (index, item) in (first.0..).zip(entries.unwrap_or_default()) {
                        let known = self.applied.entry(index).or_insert_with(|| item.clone());
                        same &= known == item;
                    }
                    self.check(Property::StateMachineSafety, same);
                }
                _ => {}
            }
        }

        let mut same = true;
        for (old, new) in before.iter().zip(&self.servers) {
            let moved = new.applied != old.applied && new.applied > 0;
            if new.up && moved {
                let known = self.states.entry(new.applied);
                same &= *known.or_insert_with(|| new.values.clone()) == new.values;
            }
        }
        self.check(Property::StateMachineSafety, same);
    }

    /// Checks I1, I10 and I11 over all pairs of elections and committed entries.
    pub(super) fn check_history(&mut self) {
        let elections: BTreeSet<_> = self
            .elections
            .iter()
            .map(|election| (election.term, election.leader))
            .collect();
        let terms: BTreeSet<u64> = elections.iter().map(|(term, _)| *term).collect();
        self.check(Property::ElectionSafety, terms.len() == elections.len());

        let logs: Vec<&Rc<Vec<PlainEntry>>> = self
            .directly_committed
            .iter()
            .map(|key| &self.prefixes[key])
            .collect();
        let comparable = logs
            .iter()
            .all(|a| logs.iter().all(|b| has_prefix(a, b) || has_prefix(b, a)));
        let complete = self.elections.iter().all(|election| {
            self.directly_committed
                .iter()
                .filter(|(_, term)| *term < election.term)
                .all(|key| has_prefix(&election.log, &self.prefixes[key]))
        });
        self.check(Property::CommitConsistent, comparable);
        self.check(Property::LeaderCompleteness, complete);
    }
}
