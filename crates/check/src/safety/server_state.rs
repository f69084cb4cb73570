//! Checks invariants on a server's state after each event, for example that its term has not
//! decreased and that its commit index is justified.
//!
//! These are properties I4, I6, I9, I14 and I16, and the use of the latest configuration (I18).

use raftworks_core::{Configuration, Role, ServerId};

use super::property::Property;
use super::quorum::QuorumConfig;
use super::results::CheckResults;
use super::server_record::{ObservedProgress, ObservedState, ProgressCheck};
use super::violation::{ConfigurationRule, ViolationDetail};
use super::{Checker, server_slot};

impl Checker {
    /// Checks a server's state after an event against its previous state and the checker's records.
    pub(crate) fn observe(
        &mut self,
        server: ServerId,
        observed: ObservedState,
        configuration: &Configuration,
        followers: impl Iterator<Item = ObservedProgress>,
    ) {
        let record = self.record_mut(server);
        let before = std::mem::replace(&mut record.observed, observed);
        let vote_request = record.vote_request.take();
        let configuration_dirty =
            record.configuration_dirty || observed.configuration != before.configuration;
        self.results.check(
            Property::TermMonotonicity,
            observed.term >= before.term,
            || ViolationDetail::TermWrong {
                server,
                term: observed.term,
                before: before.term,
            },
        );
        let voted = (observed.term, observed.voted_for) != (before.term, before.voted_for);
        if voted && let Some((candidate, term, theirs)) = vote_request {
            let granted = observed.term == term && observed.voted_for == Some(candidate);
            if granted {
                self.check_vote(server, candidate, theirs);
            }
        }
        self.check_index_order(server, before, observed);
        if observed.commit > before.commit {
            self.check_commit(server, observed);
        }
        if observed.role == Role::Leader {
            let leadership = &mut self.servers[server_slot(server)].leadership;
            leadership.begin_pass();
            let mut passed = 0;
            for progress in followers {
                match leadership.check_progress(progress, observed.last) {
                    Some(check) if check.truthful && check.monotonic && check.in_range => {
                        passed += 3;
                    }
                    Some(check) => {
                        report_progress_violations(&mut self.results, server, observed, check);
                    }
                    None => {}
                }
            }
            self.results.record_passes(Property::MatchTruthful, passed);
        }
        if configuration_dirty {
            self.check_configuration(server, configuration);
        }
    }

    fn check_vote(
        &mut self,
        voter: ServerId,
        candidate: ServerId,
        theirs: raftworks_core::Position,
    ) {
        let own = self.record(voter).memory.last();
        let up_to_date = (theirs.term, theirs.index) >= (own.term, own.index);
        self.results.check(Property::UpToDateVote, up_to_date, || {
            ViolationDetail::VoteForOutdated {
                voter,
                candidate,
                theirs,
                own,
            }
        });
    }

    fn check_index_order(
        &mut self,
        server: ServerId,
        before: ObservedState,
        observed: ObservedState,
    ) {
        let ObservedState {
            applied,
            commit,
            last,
            ..
        } = observed;
        let ordered = applied <= commit && commit <= last;
        self.results.check(Property::IndexOrder, ordered, || {
            ViolationDetail::IndicesOutOfOrder {
                server,
                applied,
                commit,
                last,
            }
        });
        let monotonic = applied >= before.applied && commit >= before.commit;
        self.results.check(Property::IndexOrder, monotonic, || {
            let (from, to) = if commit < before.commit {
                (before.commit, commit)
            } else {
                (before.applied, applied)
            };
            ViolationDetail::IndexDecreased { server, from, to }
        });
    }

    fn check_commit(&mut self, server: ServerId, observed: ObservedState) {
        let committed = self.committed.log();
        let justified = committed.agrees_with(&self.record(server).memory, observed.commit);
        let last_committed = self.committed.last();
        self.results
            .check(Property::CommitJustified, justified, || {
                ViolationDetail::CommitUnjustified {
                    server,
                    commit: observed.commit,
                    committed: last_committed,
                }
            });
    }

    /// Checks that the server uses the latest configuration in its log.
    pub(super) fn check_configuration(&mut self, server: ServerId, in_use: &Configuration) {
        let record = self.record_mut(server);
        record.configuration_dirty = false;
        let latest = *record.configurations.latest();
        let uses_latest = QuorumConfig::new(latest.index, in_use).hash == latest.hash;
        self.results
            .check(Property::ConfigurationRules, uses_latest, || {
                ViolationDetail::ConfigurationBreaksRule {
                    server,
                    index: latest.index,
                    rule: ConfigurationRule::EffectiveOnAppend,
                }
            });
    }
}

/// Reports the I16 violations in a leader's progress for one follower.
#[cold]
fn report_progress_violations(
    results: &mut CheckResults,
    leader: ServerId,
    observed: ObservedState,
    check: ProgressCheck,
) {
    let ObservedProgress {
        id: follower,
        match_index,
        next_index,
        ..
    } = check.progress;
    results.check(Property::MatchTruthful, check.truthful, || {
        ViolationDetail::MatchUnacknowledged {
            leader,
            follower,
            match_index,
            acknowledged: check.acknowledged,
        }
    });
    results.check(Property::MatchTruthful, check.monotonic, || {
        ViolationDetail::MatchDecreased {
            leader,
            follower,
            from: check.previous_match_index,
            to: match_index,
        }
    });
    results.check(Property::MatchTruthful, check.in_range, || {
        ViolationDetail::NextOutOfRange {
            leader,
            follower,
            next_index,
            match_index,
            last: observed.last,
        }
    });
}
