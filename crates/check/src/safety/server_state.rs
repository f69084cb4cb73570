//! Checks invariants on a server's state after each event, for example that its term has not
//! decreased and that its commit index is justified.
//!
//! These are properties I4, I6, I9, I14 and I16, and the use of the latest configuration (I18).

use raftworks_core::{Configuration, Index, Role, ServerId, Term};

use super::leader_record::{ObservedProgress, ProgressCheck};
use super::property::{Property, Severity};
use super::quorum::QuorumConfig;
use super::results::CheckResults;
use super::server_record::{DeliveredRequest, ObservedState, VoteRequest};
use super::violation::{ConfigurationRule, ViolationDetail};
use super::{Checker, server_slot};

/// Number of evaluations of I16 per follower: one for each condition in a [`ProgressCheck`].
const CHECKS_PER_FOLLOWER: u64 = 3;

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

        self.check_term_monotonic(server, before.term, observed.term);
        if let Some(request) = vote_request {
            self.check_vote_if_granted(server, request, before, observed);
        }
        self.check_indexes(server, before, observed);
        if observed.role == Role::Leader {
            self.check_followers(server, observed.last, followers);
        }
        if configuration_dirty {
            self.check_configuration(server, configuration);
        }
    }

    /// Checks the election restriction if `voter` has granted `request` in this event.
    #[inline]
    fn check_vote_if_granted(
        &mut self,
        voter: ServerId,
        request: DeliveredRequest,
        before: ObservedState,
        after: ObservedState,
    ) {
        // The server may repeat an earlier vote without comparing the logs again.
        let vote = (request.term, Some(request.candidate));
        let had_voted = (before.term, before.voted_for) == vote;
        if had_voted || (after.term, after.voted_for) != vote {
            return;
        }

        let granted = VoteRequest {
            candidate: request.candidate,
            term: request.term,
            theirs: request.last,
            own: self.record(voter).memory.last(),
        };
        self.check_vote_up_to_date(voter, granted);
    }

    #[inline]
    fn check_indexes(&mut self, server: ServerId, before: ObservedState, observed: ObservedState) {
        let commit = observed.commit;
        self.check_index_order(server, observed.applied, commit, commit, observed.last);

        // Both indexes share one evaluation, which reports the commit index first.
        let (from, to) = if commit < before.commit {
            (before.commit, commit)
        } else {
            (before.applied, observed.applied)
        };
        self.check_index_monotonic(Severity::Violation, server, from, to);

        if commit > before.commit {
            self.check_commit(server, commit);
        }
    }

    /// Checks a leader's progress for each follower. `last` is the end of its log.
    #[inline]
    fn check_followers(
        &mut self,
        leader: ServerId,
        last: Index,
        followers: impl Iterator<Item = ObservedProgress>,
    ) {
        let leadership = &mut self.servers[server_slot(leader)].leadership;
        leadership.begin_pass();

        let mut passed = 0;
        for progress in followers {
            let Some(check) = leadership.observe_progress(progress, last.next()) else {
                continue;
            };
            if check.truthful && check.monotonic && check.in_range {
                passed += CHECKS_PER_FOLLOWER;
            } else {
                report_match_acknowledged(&mut self.results, leader, check);
                report_progress(&mut self.results, Severity::Violation, leader, last, check);
            }
        }
        self.results.record_passes(Property::MatchTruthful, passed);
    }

    pub(super) fn check_configuration(&mut self, server: ServerId, in_use: &Configuration) {
        self.record_mut(server).configuration_dirty = false;
        let in_use = QuorumConfig::new(Index::ZERO, in_use);
        self.check_uses_latest_configuration(server, |latest| in_use.is_identical(latest));
    }
}

/// The rules for both the core and external nodes.
impl Checker {
    /// Checks that a server's term has not decreased (§5.1).
    #[inline]
    pub(super) fn check_term_monotonic(&mut self, server: ServerId, before: Term, term: Term) {
        self.results
            .check(Property::TermMonotonicity, term >= before, || {
                ViolationDetail::TermWrong {
                    server,
                    term,
                    before,
                }
            });
    }

    /// Checks the election restriction for a request that `voter` has granted (§5.4.1).
    pub(super) fn check_vote_up_to_date(&mut self, voter: ServerId, request: VoteRequest) {
        self.results
            .check(Property::UpToDateVote, request.is_up_to_date(), || {
                ViolationDetail::VoteForOutdated {
                    voter,
                    candidate: request.candidate,
                    theirs: request.theirs,
                    own: request.own,
                }
            });
    }

    /// Checks that a server has applied only entries that it committed, and committed only entries
    /// that it has. `highest_commit` exceeds `commit` if the server may lower its commit index.
    #[inline]
    pub(super) fn check_index_order(
        &mut self,
        server: ServerId,
        applied: Index,
        commit: Index,
        highest_commit: Index,
        last: Index,
    ) {
        debug_assert!(commit <= highest_commit);
        let ordered = applied <= highest_commit && commit <= last;
        self.results.check(Property::IndexOrder, ordered, || {
            ViolationDetail::IndicesOutOfOrder {
                server,
                applied,
                commit,
                last,
            }
        });
    }

    /// Checks that a commit index or applied index has not decreased (Figure 2).
    #[inline]
    pub(super) fn check_index_monotonic(
        &mut self,
        severity: Severity,
        server: ServerId,
        from: Index,
        to: Index,
    ) {
        self.results
            .check_as(severity, Property::IndexOrder, to >= from, || {
                ViolationDetail::IndexDecreased { server, from, to }
            });
    }

    /// Checks that the entries up to a server's commit index are really committed.
    #[inline]
    pub(super) fn check_commit(&mut self, server: ServerId, commit: Index) {
        let justified = self.is_committed_up_to(server, commit);
        let committed = self.committed.last();
        self.results
            .check(Property::CommitJustified, justified, || {
                ViolationDetail::CommitUnjustified {
                    server,
                    commit,
                    committed,
                }
            });
    }

    /// Checks that a server uses the latest configuration in its log, committed or not (§6).
    pub(super) fn check_uses_latest_configuration(
        &mut self,
        server: ServerId,
        is_in_use: impl FnOnce(&QuorumConfig) -> bool,
    ) {
        let latest = *self.record(server).configurations.latest();
        self.results
            .check(Property::ConfigurationRules, is_in_use(&latest), || {
                ViolationDetail::ConfigurationBreaksRule {
                    server,
                    index: latest.index,
                    rule: ConfigurationRule::EffectiveOnAppend,
                }
            });
    }
}

/// Reports a match index that the follower has not acknowledged (I16).
#[cold]
fn report_match_acknowledged(results: &mut CheckResults, leader: ServerId, check: ProgressCheck) {
    results.check(Property::MatchTruthful, check.truthful, || {
        ViolationDetail::MatchUnacknowledged {
            leader,
            follower: check.progress.id,
            match_index: check.progress.match_index,
            acknowledged: check.acknowledged,
        }
    });
}

/// Reports a match index that has decreased, and a next index that is out of range (I16). `last` is
/// the end of the leader's log.
pub(super) fn report_progress(
    results: &mut CheckResults,
    severity: Severity,
    leader: ServerId,
    last: Index,
    check: ProgressCheck,
) {
    let ObservedProgress {
        id: follower,
        match_index,
        next_index,
        ..
    } = check.progress;

    results.check_as(severity, Property::MatchTruthful, check.monotonic, || {
        ViolationDetail::MatchDecreased {
            leader,
            follower,
            from: check.previous_match_index,
            to: match_index,
        }
    });
    results.check_as(severity, Property::MatchTruthful, check.in_range, || {
        ViolationDetail::NextOutOfRange {
            leader,
            follower,
            next_index,
            match_index,
            last,
        }
    });
}
