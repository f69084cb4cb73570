//! Checks the winner of an election: Election Safety (I1), Quorum for Leadership (I5) and Leader
//! Completeness (I11).

use std::sync::Arc;

use raftworks_core::{ServerId, Term};

use super::election_history::WonElection;
use super::hashed_log::HashedLog;
use super::property::Property;
use super::quorum::{QuorumConfig, ServerSet, server_bit};
use super::violation::ViolationDetail;
use super::{Checker, server_slot};

impl Checker {
    /// Records that `leader` won the election for `term`. Its recorded log must still be the one it
    /// won with.
    pub(crate) fn on_elected(&mut self, leader: ServerId, term: Term) {
        let record = &mut self.servers[server_slot(leader)];
        if record.has_durable_vote(term, leader) {
            record.received_votes.add(term, leader);
            self.record_vote(leader, term, leader);
        }

        let votes = self.delivered_votes(leader, term);
        let configuration = *self.record(leader).configurations.latest();
        // Every vote of the core is observed, so none has to be assumed.
        let possible_votes = 0;
        self.check_election_quorum(leader, term, votes, possible_votes, [configuration]);

        // The core wins a term twice only after a loss of state. Terms then no longer order the
        // elections, so a commit in any term counts.
        if self.elections.leader(term) == Some(leader) {
            self.check_repeated_leader(leader, term, Term(u64::MAX));
        }
        self.record_election(leader, term);
    }

    /// Checks that a server that leads `term` again has the entries that were committed in terms
    /// below `before`.
    pub(super) fn check_repeated_leader(&mut self, leader: ServerId, term: Term, before: Term) {
        let log = self.record(leader).memory.clone();
        self.check_completeness(leader, term, &log, before);
    }

    /// Checks that `leader` is the only one of `term`, and has all committed entries.
    pub(super) fn record_election(&mut self, leader: ServerId, term: Term) {
        self.record_mut(leader).leadership.begin(term);
        let election = WonElection {
            term,
            leader,
            log: Arc::new(self.record(leader).memory.clone()),
        };
        self.check_completeness(leader, term, &election.log, term);

        let oldest = self.oldest_term().min(self.committed.latest_term());
        let first = self.elections.add(election, oldest);
        self.results
            .check(Property::ElectionSafety, first == leader, || {
                ViolationDetail::TwoLeaders {
                    term,
                    first,
                    second: leader,
                }
            });
    }

    /// Returns the servers that voted for `leader` in `term`, and whose votes were delivered to it.
    fn delivered_votes(&self, leader: ServerId, term: Term) -> ServerSet {
        let arrived = self.record(leader).received_votes.in_term(term);
        let cast: ServerSet = (1..=self.servers.len() as u64)
            .map(ServerId)
            .filter(|&voter| self.record(voter).votes.get(term) == Some(leader))
            .fold(0, |votes, voter| votes | server_bit(voter));
        arrived & cast
    }

    /// Checks that a quorum of one of `configurations` has elected `leader` (§5.2).
    /// `possible_votes` count toward the quorum, but a violation lists only `votes`.
    pub(super) fn check_election_quorum(
        &mut self,
        leader: ServerId,
        term: Term,
        votes: ServerSet,
        possible_votes: ServerSet,
        configurations: impl IntoIterator<Item = QuorumConfig>,
    ) {
        let elected = configurations
            .into_iter()
            .any(|quorums| quorums.is_election_quorum(votes | possible_votes));
        self.results.check(Property::LeadershipQuorum, elected, || {
            ViolationDetail::LeadsWithoutQuorum {
                leader,
                term,
                votes,
            }
        });
    }

    /// Checks that a leader's `log` has the entries that were committed in terms below `before`.
    pub(super) fn check_completeness(
        &mut self,
        leader: ServerId,
        term: Term,
        log: &HashedLog,
        before: Term,
    ) {
        if self.forced.origin_in(log, log.last().index).is_some() {
            // Any entries that this leader lacks are reported when its forced entry commits.
            return;
        }

        let missing = self.committed.first_missing(log, before);
        let violation = missing.map(|(index, committed_in)| ViolationDetail::LeaderLacks {
            leader,
            term,
            index,
            committed_in,
        });
        self.results.record(Property::LeaderCompleteness, violation);
    }
}
