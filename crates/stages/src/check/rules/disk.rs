//! The rules on the disk. Before stage 7, memory counts as disk.
//!
//! The safety checks cannot read what a node saves, and assume that it is the whole state after the
//! call. These rules inspect the argument of `save`.

use raftworks_sim::{Role, ServerId};

use super::entries::check_created_entries;
use super::{RuleChecker, ServerRecord};
use crate::api::{Call, Log, Saved, State};
use crate::check::{Mistake, Persistent};
use crate::stage::Stage;

impl RuleChecker {
    fn checks_disk(&self) -> bool {
        self.stage >= Stage::Persistence
    }

    pub(super) fn check_term_saved(&self, state: &State) -> Result<(), Mistake> {
        let saved = state.saved.as_ref().map_or(0, |saved| saved.term);
        if self.checks_disk() && saved < state.term {
            Err(Mistake::NotSaved(Persistent::Term))
        } else {
            Ok(())
        }
    }

    pub(super) fn check_voted_for(
        &self,
        state: &State,
        candidate: ServerId,
    ) -> Result<(), Mistake> {
        let saved = state.saved.as_ref().and_then(|saved| saved.voted_for);
        if state.voted_for != Some(candidate) {
            Err(Mistake::VoteNotRecorded(candidate))
        } else if self.checks_disk() && saved != Some(candidate) {
            Err(Mistake::NotSaved(Persistent::Vote))
        } else {
            Ok(())
        }
    }

    pub(super) fn check_log_saved(&self, state: &State, last: u64) -> Result<(), Mistake> {
        if self.checks_disk()
            && let Some(index) = first_unsaved(state.saved.as_deref(), &state.log)
            && index <= last
        {
            return Err(Mistake::NotSaved(Persistent::Log(index)));
        }
        Ok(())
    }

    /// Checks that a leader counts itself toward a majority only for entries that it has saved.
    pub(super) fn check_commit_saved(&self, call: &Call, after: &State) -> Result<(), Mistake> {
        let index = after.commit_index;
        if after.role != Role::Leader || index <= call.before.commit_index {
            return Ok(());
        }

        let has_saved = |record: &&ServerRecord| {
            first_unsaved(record.saved.as_deref(), &after.log).is_none_or(|first| first > index)
        };
        if self.is_majority(self.servers.iter().filter(has_saved).count()) {
            Ok(())
        } else {
            self.check_log_saved(after, index.min(after.log.last_index()))
        }
    }
}

fn first_unsaved(saved: Option<&Saved>, log: &Log) -> Option<u64> {
    match saved {
        Some(saved) => saved.log.first_difference(log),
        None => (log.last_index() > 0).then_some(1),
    }
}

/// Checks that the server starts with exactly what it saved. The safety checks require only what
/// its messages have promised.
pub(super) fn check_restored(call: &Call, after: &State) -> Result<(), Mistake> {
    let Some(saved) = &call.before.saved else {
        return check_created_entries(call, after);
    };
    if after.term != saved.term {
        return Err(Mistake::NotRestored(Persistent::Term));
    }
    if after.voted_for != saved.voted_for {
        return Err(Mistake::NotRestored(Persistent::Vote));
    }
    if let Some(index) = after.log.first_difference(&saved.log) {
        return Err(Mistake::NotRestored(Persistent::Log(index)));
    }
    Ok(())
}
