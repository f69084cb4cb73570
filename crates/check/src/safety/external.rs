//! Translates the reports of external nodes into calls of the rules that also check the core.
//!
//! A rule that applies to both belongs in the file for its subject, such as `logs.rs`. This file
//! holds only what exists for external nodes alone.
//!
//! **Exemptions.** The core is stricter than Raft, while any safe design must pass here:
//!
//! - A commit index or match index that decreases causes only a warning. So does a next index that
//!   is not above the match index.
//! - Only the messages that make a promise need durable state: a granted vote, an acknowledgement,
//!   and a leader's requests.
//! - A node may drop an entry above its commit index that it has not stored, even if others have
//!   committed it.
//! - A change of the learners follows no rule and delays no other change. Joint consensus follows
//!   fewer rules.
//! - A node with threads can pass through a term between two reports. Its messages from that term
//!   need no reported leadership if it had the votes, and no entry that it has replaced since.
//! - Such a node may compare a candidate's log with any that it has had since the request arrived.
//!
//! **Rules that make up for what the checker cannot see:**
//!
//! - A change of membership need not take effect on append, so disk writes do not tell when an
//!   entry is committed. It enters the ghost log when a node *reports* it as committed, which a
//!   quorum must justify: one of the membership that the node reports before or after the step, or
//!   of the one that precedes the entry in its log.
//! - A node's records on disk are opaque, so its promises are checked again after a restart.
//! - Messages may be undescribed, so a match index is compared with the follower's disk, not with
//!   its acknowledgements.
//! - A node reports its log and its applied entries separately, so the two are compared.
//! - Snapshots are opaque, so only their last index and term are checked.

use raftworks_core::{Entry, Index, Payload, Position, Role, ServerId, Term};
use raftworks_sim::external::{Capabilities, CommitQuorum, MembershipModel, MessageInfo};
use raftworks_sim::host::ExternalNode;
use raftworks_sim::{Command, PendingWrite};

use super::hashed_log::{HashedEntry, HashedLog};
use super::quorum::{QuorumConfig, ServerSet, server_bit};
use super::reads::{ReadRecords, VectorClock};
use super::server_record::{ObservedState, ReceivedVotes, VoteRequest};
use super::server_state::report_progress;
use super::violation::{ConfigurationRule, SnapshotFault, ViolationDetail};
use super::{ApplySummary, Checker, Property, Requirement, Severity, server_slot};

/// The number of a node's past terms whose acknowledgements can still be verified.
const PAST_TERMS: usize = 16;

/// The checker's record of an external node, in addition to its `ServerRecord`.
#[derive(Clone, Debug, Default)]
pub(super) struct ExternalRecord {
    /// The node's quorums after the last finished step.
    finished_quorums: Option<QuorumConfig>,
    /// The node's quorums in its latest report.
    reported_quorums: Option<QuorumConfig>,
    /// The node's state after the last finished step.
    finished: ObservedState,
    /// Whether the current step has reported anything.
    has_reported: bool,
    /// The highest commit index since the node started.
    highest_commit: Index,
    /// The last entry of the node's snapshot.
    snapshot: Position,
    /// The last entry of a snapshot that became durable before the log was replaced.
    durable_snapshot: Option<Position>,
    /// The latest vote request from each candidate.
    vote_requests: Vec<VoteRequest>,
    /// Whether the node has ever reported a vote. Some libraries do not reveal it.
    reports_votes: bool,
    /// The senders of undescribed messages in the node's current term. Each may have sent a vote.
    possible_votes: ReceivedVotes,
    promises: Promises,
    /// All that the node has heard. Its disk can carry that across a restart.
    pub(super) clock: VectorClock,
    /// The node's log at the end of each recent term, oldest first.
    past_logs: Vec<(Term, HashedLog)>,
    /// The highest index whose entry the node may have sent since it started.
    highest_sent: Index,
    /// The changes that the node has appended as leader in the current step: its term, and the
    /// configurations before and after.
    appended: Vec<(Term, QuorumConfig, QuorumConfig)>,
}

impl ExternalRecord {
    /// Returns the quorums that the node may have used in the current step, oldest first.
    fn quorums(&self) -> impl DoubleEndedIterator<Item = QuorumConfig> + use<> {
        self.finished_quorums
            .into_iter()
            .chain(self.reported_quorums)
    }

    /// Keeps `request`, unless an earlier one from the same candidate takes precedence.
    fn add_vote_request(&mut self, request: VoteRequest) {
        let mut requests = self.vote_requests.iter_mut();
        let Some(earlier) = requests.find(|other| other.candidate == request.candidate) else {
            self.vote_requests.push(request);
            return;
        };
        if earlier.term > request.term {
            return;
        }
        // A repeated request may be granted without a new comparison. It may also pass one that
        // the first copy failed, because the voter's log has changed.
        if earlier.term == request.term && earlier.is_up_to_date() {
            return;
        }
        *earlier = request;
    }

    /// Compares the vote requests with a log that now ends at `own`, where that permits the vote. A
    /// thread may handle a request long after its delivery, when a leader has replaced entries.
    fn reconsider_vote_requests(&mut self, own: Position) {
        for request in &mut self.vote_requests {
            let current = VoteRequest { own, ..*request };
            if current.is_up_to_date() || own.term >= request.term {
                *request = current;
            }
        }
    }
}

/// The state that a node's messages have promised to be durable.
#[derive(Clone, Copy, Debug, Default)]
struct Promises {
    term: Term,
    vote: Option<(Term, ServerId)>,
    /// The acknowledgement with the highest term and index.
    ack: Option<Acknowledgement>,
}

/// A node's claim to `leader` that it has persisted `entry` at `index`.
#[derive(Clone, Copy, Debug)]
struct Acknowledgement {
    leader: ServerId,
    term: Term,
    index: Index,
    entry: HashedEntry,
}

/// Starts, stops and disk writes.
impl Checker {
    /// Switches to the checks for external nodes.
    pub(crate) fn set_external(&mut self, capabilities: Capabilities) {
        self.external = Some(capabilities);
        let unchecked = super::PROPERTIES.into_iter();
        let unchecked = unchecked
            .filter(|&property| Requirement::missing_for(property, &capabilities).is_some());
        self.results.disable(unchecked);
        if Requirement::missing_for(Property::ReadRules, &capabilities).is_none() {
            self.reads = Some(ReadRecords::default());
        }
    }

    /// Records that a node has lost its memory.
    pub(crate) fn on_external_stop(&mut self, server: ServerId) {
        self.forget_private_entries(server);
        let record = self.record_mut(server);
        record.start();
        record.external.vote_requests.clear();
    }

    /// Forgets the entries that a crashing leader has neither stored nor sent. If it continues in
    /// its term after the restart, it may safely create others in their place.
    fn forget_private_entries(&mut self, server: ServerId) {
        let record = &self.servers[server_slot(server)];
        for index in (record.external.highest_sent.0 + 1..=record.memory.len()).map(Index) {
            if let Some(entry) = record.memory.get(index)
                && self.elections.leader(entry.term) == Some(server)
                && self.ghost_entries.holders(index, entry) == 0
            {
                self.ghost_entries.forget(index, entry);
            }
        }
    }

    /// Records the state that a node has recovered, and checks that it keeps its promises.
    ///
    /// With `is_bootstrap`, the disk was empty. The state is then the library's way to start a
    /// cluster, so its commit index is accepted without a check.
    pub(crate) fn on_external_start(&mut self, node: &ExternalNode, is_bootstrap: bool) {
        let server = node.config.id;
        self.load_recovered_log(node, is_bootstrap);
        if is_bootstrap && self.reports_log() {
            self.extend_committed(server, node.commit, node.term);
        }
        if !self.faults.data_lost {
            self.check_promises_kept(node);
        }
        let record = self.record_mut(server);
        record.durable = record.memory.clone();
        record.hard_state = node.hard_state();
        record.observed = ObservedState {
            term: node.term,
            ..ObservedState::default()
        };
        let old = std::mem::take(&mut *record.external);
        record.external.finished = record.observed;
        record.external.snapshot = node.log.base();
        record.external.reports_votes = old.reports_votes;
        record.external.promises = old.promises;
        record.external.clock = old.clock;
        // The disk may hold the results of a step that the crash interrupted. That step committed
        // its entries under the membership from before.
        if !is_bootstrap {
            record.external.finished_quorums = old.finished_quorums;
        }
    }

    fn load_recovered_log(&mut self, node: &ExternalNode, is_bootstrap: bool) {
        let server = node.config.id;
        let base = node.log.base();
        if is_bootstrap {
            self.record_mut(server).wipe();
            self.fill_log(server, base);
        } else if base.index > Index::ZERO && self.reports_log() {
            self.check_snapshot_base(server, base, true);
            let quorums = *self.committed.configuration_at(base.index);
            self.record_mut(server).configurations.reset(quorums);
        }
        let record = self.record_mut(server);
        record.memory.truncate_from(base.index.next());
        record.configurations.truncate_from(base.index.next());
        for entry in node.log.suffix(Index::ZERO) {
            self.append(server, entry);
        }
    }

    /// Checks that a restarted node still has the term, vote and entries that it promised.
    fn check_promises_kept(&mut self, node: &ExternalNode) {
        let server = node.config.id;
        let promises = self.record(server).external.promises;
        self.check_term_monotonic(server, promises.term, node.term);
        let record = &self.servers[server_slot(server)];
        if let Some((term, candidate)) = promises.vote
            && term == node.term
            && record.external.reports_votes
        {
            // Some libraries replace their vote with the leader once they know it.
            let kept = [Some(candidate), self.elections.leader(term)];
            let is_kept = node.voted_for.is_some() && kept.contains(&node.voted_for);
            self.results.check(Property::VoteDurable, is_kept, || {
                ViolationDetail::VoteNotDurable {
                    voter: server,
                    candidate,
                    term,
                }
            });
        }
        // Only the leader of a later term may have replaced the acknowledged entries.
        if let Some(ack) = promises.ack
            && record.observed.term == ack.term
        {
            let is_kept = record.memory.get(ack.index) == Some(ack.entry);
            self.results.check(Property::AckTruthful, is_kept, || {
                ViolationDetail::FalseAck {
                    server,
                    leader: ack.leader,
                    term: ack.term,
                    claimed: ack.index,
                }
            });
        }
    }

    /// Records that the state in `write` is durable.
    pub(crate) fn on_external_write(&mut self, server: ServerId, write: &PendingWrite) {
        if let Some(snapshot) = write.installed() {
            let prefix = self.prefix_up_to(server, snapshot.last);
            self.record_mut(server).durable =
                prefix.unwrap_or_else(|| placeholder_log(snapshot.last));
        }
        let record = &mut self.servers[server_slot(server)];
        record.hard_state = write.hard_state.unwrap_or(record.hard_state);
        // A write from before a durable snapshot may continue a log that the snapshot has replaced.
        if let Some(log) = write.log
            && (record.external.durable_snapshot.is_none()
                || log.first.0 <= record.durable.len() + 1)
        {
            record.durable.truncate_from(log.first);
            for entry in &write.entries {
                let hashed = record.durable.append(entry);
                self.ghost_entries.add_holder(entry.index, hashed, server);
            }
        }
        self.cover_durable_snapshot(server);
    }

    /// Records that the snapshot of `node` is durable, although its log has not been replaced yet.
    pub(crate) fn on_external_snapshot_durable(&mut self, node: &ExternalNode) {
        let server = node.config.id;
        self.record_mut(server).external.durable_snapshot = Some(node.log.base());
        self.cover_durable_snapshot(server);
    }

    /// Replaces the durable log with the prefix that such a snapshot covers, unless it contains that.
    fn cover_durable_snapshot(&mut self, server: ServerId) {
        let record = self.record(server);
        if let Some(last) = record.external.durable_snapshot
            && !record.durable.has_position(last)
            && let Some(prefix) = self.prefix_up_to(server, last)
        {
            self.record_mut(server).durable = prefix;
        }
    }
}

/// Reports.
impl Checker {
    /// Checks a node's latest report. Its log has changed from index `first` on.
    pub(crate) fn on_external_report(&mut self, node: &ExternalNode, first: Option<Index>) {
        let server = node.config.id;
        let quorums = QuorumConfig::new(Index::ZERO, &node.configuration);
        if let Some(reads) = &mut self.reads {
            reads.use_quorums(server, quorums);
        }
        let record = self.record_mut(server);
        let before = record.observed;
        record.external.reported_quorums = Some(quorums);
        record.external.has_reported = true;
        record.external.reports_votes |= node.voted_for.is_some();
        if node.term > before.term {
            let past_logs = &mut record.external.past_logs;
            past_logs.drain(..past_logs.len().saturating_sub(PAST_TERMS - 1));
            past_logs.push((before.term, record.memory.clone()));
        }
        self.check_term_monotonic(server, before.term, node.term);
        let base = node.log.base();
        if self.reports_log() && base != self.record(server).external.snapshot {
            self.check_snapshot_base(server, base, false);
        }
        let was_leader = before.role == Role::Leader && before.term == node.term;
        self.replay_log_change(node, first, was_leader);
        let has_threads = self.has_threads();
        let record = self.record_mut(server);
        if has_threads {
            record
                .external
                .reconsider_vote_requests(record.memory.last());
        }
        record.observed.term = node.term;
        record.observed.role = node.role;
        record.external.snapshot = base;
        self.accept_justified_commit(node);
    }

    /// Records the change to a node's log from `first` on, and any election that it has won.
    fn replay_log_change(&mut self, node: &ExternalNode, first: Option<Index>, was_leader: bool) {
        let changed = first.into_iter().flat_map(|first| node.log.suffix(first));
        let entries: Vec<_> = changed.cloned().collect();
        let is_leader = node.role == Role::Leader;
        let leads_again =
            is_leader && !was_leader && self.elections.leader(node.term) == Some(node.config.id);
        // A leader wins with the log that it has before it appends its first entry.
        if is_leader && !was_leader {
            let old = entries
                .iter()
                .take_while(|entry| entry.term < node.term)
                .count();
            self.replace_suffix(node, first, &entries[..old], false);
            self.on_external_elected(node.config.id, node.term);
        }
        self.replace_suffix(node, first, &entries, is_leader);
        // A leader that resumes its term may have missed later terms, but not its own commits.
        if leads_again {
            let next_term = Term(node.term.0.saturating_add(1));
            self.check_repeated_leader(node.config.id, node.term, next_term);
        }
    }

    fn replace_suffix(
        &mut self,
        node: &ExternalNode,
        first: Option<Index>,
        entries: &[Entry<Command>],
        is_leader: bool,
    ) {
        if let Some(first) = first {
            let first = first.max(node.log.base().index.next());
            self.on_log_changed(node.config.id, node.term, is_leader, first, entries);
        }
    }

    fn on_external_elected(&mut self, leader: ServerId, term: Term) {
        // A library may let a leader continue in its term after a restart.
        if self.elections.leader(term) != Some(leader) {
            self.record_vote(leader, term, leader);
            let record = &self.servers[server_slot(leader)];
            let votes = record.received_votes.in_term(term) | server_bit(leader);
            let possible = record.external.possible_votes.in_term(term);
            self.check_election_quorum(leader, term, votes, possible, record.external.quorums());
        }
        self.record_election(leader, term);
    }

    /// Checks the indexes of a node once all outputs of its step are performed. They may depend on
    /// a sync in that step.
    pub(crate) fn on_external_step_finished(&mut self, node: &ExternalNode) {
        let server = node.config.id;
        let record = &mut self.servers[server_slot(server)];
        let before = record.external.finished;
        if !std::mem::take(&mut record.external.has_reported) && node.applied == before.applied {
            return;
        }
        self.check_external_indexes(node, before.commit);
        if self.reports_log() {
            if node.commit > before.commit {
                self.check_external_commit(node);
            }
            self.check_external_progress(node);
            self.check_external_configuration(node);
        }
        let record = self.record_mut(server);
        record.observed.commit = node.commit;
        record.observed.applied = node.applied;
        record.external.finished = record.observed;
        record.external.finished_quorums = record.external.reported_quorums;
    }

    fn check_external_indexes(&mut self, node: &ExternalNode, previous_commit: Index) {
        let server = node.config.id;
        let commit = Index(node.status.commit_index).max(node.log.base().index);
        let last = if self.reports_log() {
            node.log.last().index
        } else {
            commit.max(Index(node.status.last_index))
        };
        let external = &mut self.record_mut(server).external;
        let highest_commit = external.highest_commit.max(commit);
        external.highest_commit = highest_commit;
        self.check_index_order(server, node.applied, commit, highest_commit, last);
        self.check_index_monotonic(Severity::Warning, server, previous_commit, commit);
    }

    fn check_external_progress(&mut self, node: &ExternalNode) {
        let leader = node.config.id;
        let last = node.log.last().index;
        self.record_mut(leader).leadership.begin_pass();
        for progress in &node.followers {
            let leadership = &mut self.record_mut(leader).leadership;
            // Only a next index that is too low is reported, because it causes needless resends.
            let Some(check) = leadership.check_progress(progress.into(), Index(u64::MAX)) else {
                continue;
            };
            if progress.match_index > check.previous_match_index {
                self.check_match_stored(leader, progress.id, progress.match_index);
            }
            report_progress(&mut self.results, Severity::Warning, leader, last, check);
        }
    }

    /// Checks that `follower` has stored the leader's entry at `match_index`.
    fn check_match_stored(&mut self, leader: ServerId, follower: ServerId, match_index: Index) {
        let entry = self.record(leader).memory.get(match_index);
        let stored = entry.is_some_and(|entry| self.has_stored(follower, match_index, entry));
        self.results.check(Property::MatchTruthful, stored, || {
            ViolationDetail::MatchNotStored {
                leader,
                follower,
                match_index,
            }
        });
    }

    fn has_threads(&self) -> bool {
        self.external
            .is_some_and(|capabilities| capabilities.stalls)
    }

    fn followers_send_snapshots(&self) -> bool {
        self.external
            .is_some_and(|capabilities| capabilities.snapshots_from_followers)
    }

    fn reports_log(&self) -> bool {
        self.external
            .is_some_and(|capabilities| capabilities.reports_status && capabilities.reports_log)
    }
}

/// Commitment.
impl Checker {
    /// Adds as much of a node's committed log to the ghost log as is justified already. Its
    /// messages can tell others about it before the step is finished.
    fn accept_justified_commit(&mut self, node: &ExternalNode) {
        if !self.reports_log() {
            return;
        }
        let new = self.committed.last().next().0..=node.commit.0;
        let mut newest_first = new.rev().map(Index);
        if let Some(index) = newest_first.find(|&index| self.has_commit_quorum(node, index)) {
            self.extend_committed(node.config.id, index, node.term);
        }
    }

    fn check_external_commit(&mut self, node: &ExternalNode) {
        let server = node.config.id;
        let commit = node.commit;
        let is_known = self.is_committed_up_to(server, commit);
        let position = self.violations().len();
        if !is_known && self.has_commit_quorum(node, commit) {
            // This report is what commits the entries, so the ghost log cannot have them yet.
            self.results.record_passes(Property::CommitJustified, 1);
        } else {
            self.check_commit(server, commit);
        }
        if self.violations().len() > position {
            let cause = self.unjustified_commit_cause(node);
            self.causes.push((position, cause));
        }
        // Also accept an unjustified commit. The node acts on it, so later leaders must honor it.
        if !is_known || node.role == Role::Leader {
            self.extend_committed(server, commit, node.term);
        }
    }

    /// Explains why the node's commit index is not justified.
    fn unjustified_commit_cause(&self, node: &ExternalNode) -> String {
        let server = node.config.id;
        let commit = node.commit;
        let record = self.record(server);
        let Some(entry) = record.memory.get(commit) else {
            return format!("The log of S{server} has no entry {commit}.");
        };
        let shared = commit.min(self.committed.last());
        if !self.is_committed_up_to(server, shared) {
            return format!("Entry {shared} of S{server} conflicts with the committed log.");
        }
        let holders = self.holders(commit, entry);
        let stored = format!("Entry {commit} has been stored by {}", list(holders));
        if record
            .external
            .quorums()
            .any(|quorums| quorums.is_commit_quorum(holders))
        {
            return format!(
                "{stored}, which is a quorum. But it is from term {}, and S{server} is in \
                 term {}. A leader may count replicas only for entries from its own term (§5.4.2, \
                 Figure 8).",
                entry.term, node.term
            );
        }
        let needed = match record.external.quorums().next_back() {
            Some(quorums) if quorums.is_joint() => "both the old and the new voters".to_owned(),
            Some(quorums) if quorums.voters() != 0 => list(quorums.voters()),
            _ => "the voters".to_owned(),
        };
        if self
            .external
            .is_some_and(|declared| declared.commit_quorum != CommitQuorum::Majority)
        {
            return format!("{stored}, which is not the declared quorum of {needed}.");
        }
        format!("{stored}, but a quorum is a majority of {needed}.")
    }

    /// Returns whether a quorum has stored the node's entry at `index`, and the entry is from the
    /// node's term (§5.4.2). An entry that every voter has stored may be from any term.
    fn has_commit_quorum(&self, node: &ExternalNode, index: Index) -> bool {
        let record = self.record(node.config.id);
        let Some(entry) = record.memory.get(index) else {
            return false;
        };
        let holders = self.holders(index, entry);
        let is_own_term = [node.term, record.external.finished.term].contains(&entry.term);
        // The configuration that precedes the entry in the log suffices too, since a server that
        // lacks the entry has no later one. hashicorp/raft may commit a change of membership so.
        let preceding = record.configurations.at(Index(index.0.saturating_sub(1)));
        let preceding = preceding.declared_by(self.external.as_ref());
        let preceding = self.appends_configurations().then_some(preceding);
        record.external.quorums().chain(preceding).any(|quorums| {
            let is_on_all_voters = quorums.voters() & !holders == 0;
            quorums.is_commit_quorum(holders) && (is_own_term || is_on_all_voters)
        })
    }

    /// Returns the servers on which `entry` is or once was durable.
    fn holders(&self, index: Index, entry: HashedEntry) -> ServerSet {
        let servers = (1..=self.servers.len() as u64).map(ServerId);
        let holders = servers.filter(|&id| self.has_stored(id, index, entry));
        holders.fold(0, |set, id| set | server_bit(id))
    }

    /// Returns whether `entry` is or once was durable on `server`.
    fn has_stored(&self, server: ServerId, index: Index, entry: HashedEntry) -> bool {
        self.ghost_entries.holders(index, entry) & server_bit(server) != 0
            || self.record(server).durable.get(index) == Some(entry)
    }

    fn extend_committed(&mut self, server: ServerId, index: Index, term: Term) {
        if index > Index::ZERO {
            self.commit_log(server, index, term, false);
        }
    }
}

/// Snapshots and the state machine.
impl Checker {
    /// Checks that a new snapshot ends with an entry of the node's log or with a committed one. In
    /// the second case, the snapshot replaces the log.
    fn check_snapshot_base(&mut self, server: ServerId, last: Position, is_recovered: bool) {
        let prefix = if let Some(prefix) = self.prefix_up_to(server, last) {
            self.check_snapshot(server, last, None);
            prefix
        } else {
            self.check_snapshot(server, last, Some(SnapshotFault::LastEntry));
            placeholder_log(last)
        };
        if self.record(server).memory.agrees_with(&prefix, last.index) {
            return;
        }
        if !is_recovered {
            self.truncate_conflicts(server, last.term, &prefix);
        }
        let quorums = *self.committed.configuration_at(last.index);
        self.record_mut(server).replace_log(prefix, quorums);
    }

    /// Returns the log that a snapshot ending at `last` covers, or `None` if neither the server nor
    /// the committed log has that entry.
    fn prefix_up_to(&self, server: ServerId, last: Position) -> Option<HashedLog> {
        let known = [self.committed.log(), &self.record(server).memory];
        let mut prefix = known
            .into_iter()
            .find(|log| log.has_position(last))?
            .clone();
        prefix.truncate_from(last.index.next());
        Some(prefix)
    }

    /// Appends no-op entries up to `last`, for the snapshot that a cluster starts from.
    fn fill_log(&mut self, server: ServerId, last: Position) {
        for index in (1..=last.index.0).map(Index) {
            let entry = Entry {
                index,
                term: last.term,
                payload: Payload::Noop,
            };
            self.append(server, &entry);
        }
    }

    /// Checks an applied entry against the node's own log and the entries that others applied.
    pub(crate) fn on_external_apply(
        &mut self,
        node: &ExternalNode,
        entry: &Entry<Command>,
        effect: ApplySummary,
        digest: u64,
    ) {
        let server = node.config.id;
        let index = entry.index;
        // The log is only a description, so a mismatch breaks a rule, not a guarantee.
        if let Some(logged) = node.log.get(index) {
            let is_same = logged.command() == entry.command();
            self.results.check(Property::IndexOrder, is_same, || {
                ViolationDetail::AppliedUnlikeLog { server, index }
            });
        }
        self.on_applied(server, entry, effect, digest);
    }

    /// Checks that a node restores a state that some server has had, and that is not older than its
    /// own, which was at index `previous`.
    pub(crate) fn on_external_restore(
        &mut self,
        node: &ExternalNode,
        previous: Index,
        index: Index,
    ) {
        let entry = self.committed.log().get(index);
        let term = entry.map_or(node.log.base().term, |entry| entry.term);
        let was_applied = index.0 <= self.applied.len() as u64;
        let fault = if was_applied {
            None
        } else {
            Some(SnapshotFault::State)
        };
        self.check_restore(node.config.id, previous, Position { term, index }, fault);
    }
}

/// Membership changes that take effect on append.
impl Checker {
    /// Records a change that `leader` has just appended, to check it at the end of the step.
    pub(super) fn on_external_configuration(
        &mut self,
        leader: ServerId,
        term: Term,
        next: QuorumConfig,
    ) {
        let configurations = &self.record(leader).configurations;
        let before = configurations
            .voter_change_at(next.index.previous())
            .declared_by(self.external.as_ref());
        // A change to the learners is always safe, and the first voters have no predecessors.
        if !self.appends_configurations() || next.has_same_voters(&before) || before.voters() == 0 {
            return;
        }
        let external = &mut self.record_mut(leader).external;
        external.appended.push((term, before, next));
    }

    /// Checks the configurations that a node has appended in this step, now that its commit index
    /// is known, and that it uses the latest one.
    fn check_external_configuration(&mut self, node: &ExternalNode) {
        if !self.appends_configurations() {
            return;
        }
        let server = node.config.id;
        for (term, before, next) in std::mem::take(&mut self.record_mut(server).external.appended) {
            let broken = self.broken_external_change_rule(server, term, &before, &next);
            self.check_change(server, &next, broken);
        }
        let record = self.record(server);
        // A node that installs a snapshot in the background adopts its members with its state.
        if let Some(in_use) = record.external.reported_quorums
            && node.applied >= node.log.base().index
            && record.configurations.latest().index > Index::ZERO
        {
            self.check_uses_latest_configuration(server, |latest| in_use.has_same_voters(latest));
        }
    }

    /// Exempts joint consensus from the rules that it does not need, and applies the others.
    fn broken_external_change_rule(
        &self,
        leader: ServerId,
        term: Term,
        before: &QuorumConfig,
        next: &QuorumConfig,
    ) -> Option<ConfigurationRule> {
        // A joint configuration needs a quorum of its predecessor, so it need not wait for that.
        if next.is_joint() && next.may_follow(before) {
            return None;
        }
        // Joint consensus is safe without an entry from the leader's term, if the quorums overlap.
        if (before.is_joint() || next.is_joint()) && self.is_committed_up_to(leader, before.index) {
            if next.has_overlap_hazard(before) {
                return Some(ConfigurationRule::OneVoter);
            }
            return None;
        }
        self.broken_change_rule(leader, term, before, next)
    }

    fn appends_configurations(&self) -> bool {
        self.external
            .is_some_and(|capabilities| capabilities.membership == MembershipModel::OnAppend)
    }
}

/// Messages.
impl Checker {
    /// Records a message just before the node handles it.
    pub(crate) fn on_external_delivery(&mut self, from: ServerId, to: ServerId, info: MessageInfo) {
        let record = self.record_mut(to);
        match info {
            MessageInfo::RequestVote {
                term,
                last_log_index,
                last_log_term,
            } => {
                record.external.add_vote_request(VoteRequest {
                    candidate: from,
                    term: Term(term),
                    theirs: position(last_log_index, last_log_term),
                    own: record.memory.last(),
                });
            }
            MessageInfo::RequestVoteReply {
                term,
                granted: true,
            } => {
                record.received_votes.add(Term(term), from);
            }
            // The role does not matter, because some libraries report a candidate as a follower.
            MessageInfo::Other => {
                let term = record.observed.term;
                record.external.possible_votes.add(term, from);
            }
            _ => {}
        }
    }

    /// Checks a message that a node sends.
    pub(crate) fn on_external_send(&mut self, from: ServerId, to: ServerId, info: MessageInfo) {
        if !self
            .external
            .is_some_and(|capabilities| capabilities.reports_status)
        {
            return;
        }
        self.stamp_message(from);
        self.record_sent_entries(from, info);
        match info {
            // A candidate's own vote binds it once that vote is durable or has elected it.
            MessageInfo::RequestVote { term, .. }
                if self.record(from).has_durable_vote(Term(term), from) =>
            {
                self.record_vote(from, Term(term), from);
            }
            MessageInfo::RequestVoteReply {
                term,
                granted: true,
            } => {
                self.check_external_vote(from, Term(term), to);
            }
            MessageInfo::AppendEntries {
                term,
                prev_log_index,
                prev_log_term,
                ..
            } => {
                self.promise_term(from, Term(term));
                let previous = position(prev_log_index, prev_log_term);
                self.check_append_sent("AppendEntries", from, Term(term), previous, &[]);
            }
            MessageInfo::Heartbeat { term } => {
                self.promise_term(from, Term(term));
                self.check_append_sent("Heartbeat", from, Term(term), Position::default(), &[]);
            }
            // The snapshot itself is checked when its receiver installs it.
            MessageInfo::InstallSnapshot { term, .. } if !self.followers_send_snapshots() => {
                let term = Term(term);
                self.promise_term(from, term);
                self.check_append_sent("InstallSnapshot", from, term, Position::default(), &[]);
            }
            MessageInfo::AppendEntriesReply {
                term,
                success: true,
                match_index: Some(index),
            }
            | MessageInfo::InstallSnapshotReply {
                term,
                match_index: Some(index),
            } => {
                self.check_external_ack(from, to, Term(term), Index(index));
            }
            _ => {}
        }
    }

    /// Returns whether any message has been described as a granted vote.
    pub(super) fn has_seen_granted_vote(&self) -> bool {
        let mut records = self.servers.iter();
        records.any(|record| record.external.promises.vote.is_some())
    }

    fn record_sent_entries(&mut self, server: ServerId, info: MessageInfo) {
        let record = self.record_mut(server);
        let last = match info {
            MessageInfo::AppendEntries {
                prev_log_index,
                entries,
                ..
            } => prev_log_index.saturating_add(entries),
            MessageInfo::Other => record.memory.len(),
            _ => return,
        };
        let last = Index(last.min(record.memory.len()));
        record.external.highest_sent = record.external.highest_sent.max(last);
    }

    /// Records that a message relies on `term`, which must therefore be durable.
    fn promise_term(&mut self, server: ServerId, term: Term) {
        let promises = &mut self.record_mut(server).external.promises;
        promises.term = promises.term.max(term);
        self.check_term_durable(server, term);
    }

    fn check_external_vote(&mut self, voter: ServerId, term: Term, candidate: ServerId) {
        let earlier_vote = self.record(voter).votes.get(term);
        // Another vote for a server that has already won the term cannot elect a second leader.
        let has_voted_for_other = earlier_vote.is_some_and(|other| other != candidate);
        if has_voted_for_other && self.elections.leader(term) == Some(candidate) {
            return;
        }
        self.promise_vote(voter, term, candidate);
        let mut requests = self.record(voter).external.vote_requests.iter();
        let request =
            requests.find(|request| request.candidate == candidate && request.term == term);
        // A voter with entries from this term already follows the candidate.
        if let Some(&request) = request
            && request.own.term < term
            && earlier_vote.is_none()
        {
            self.check_vote_up_to_date(voter, request);
        }
        self.record_vote(voter, term, candidate);
    }

    /// Records that a message grants a vote, which must therefore be durable.
    fn promise_vote(&mut self, voter: ServerId, term: Term, candidate: ServerId) {
        let record = self.record_mut(voter);
        let promises = &mut record.external.promises;
        promises.term = promises.term.max(term);
        promises.vote = promises.vote.max(Some((term, candidate)));
        let durable_term = record.hard_state.term;
        // If the node hides its vote, a durable term proves too little to count as an evaluation.
        if !record.external.reports_votes && durable_term >= term {
            return;
        }
        // A node with a later term on its disk can never vote in this one again.
        if durable_term > term {
            self.results.record_passes(Property::VoteDurable, 1);
            return;
        }
        self.check_vote_durable(voter, term, candidate);
    }

    fn check_external_ack(
        &mut self,
        server: ServerId,
        leader: ServerId,
        term: Term,
        claimed: Index,
    ) {
        // A reply to a deposed leader only tells it the new term, whatever else it contains.
        let is_deposed = self
            .elections
            .leader(term)
            .is_some_and(|winner| winner != leader);
        if claimed == Index::ZERO || is_deposed || !self.reports_log() {
            return;
        }
        self.promise_term(server, term);
        if let Some(entry) = self.superseded_entry(server, leader, term, claimed) {
            self.ghost_entries.add_holder(claimed, entry, server);
            return self.results.record_passes(Property::AckTruthful, 1);
        }
        // A later leader may have replaced the entry before any report showed it.
        if self.may_have_missed_term(server, term)
            && !self.has_entry_of(server, leader, term, claimed)
        {
            return;
        }
        self.check_acknowledgement(server, leader, term, claimed);
        let record = self.record_mut(server);
        let promised = &mut record.external.promises.ack;
        if promised.is_none_or(|ack| (term, claimed) > (ack.term, ack.index)) {
            let entry = record.durable.get(claimed);
            *promised = entry.map(|entry| Acknowledgement {
                leader,
                term,
                index: claimed,
                entry,
            });
        }
    }

    /// Returns whether the reports of `server` may lack its last state in `term`. When a stall ends,
    /// a node handles all the inputs that have waited for it in one step.
    fn may_have_missed_term(&self, server: ServerId, term: Term) -> bool {
        self.has_threads() && self.record(server).observed.term > term
    }

    /// Returns whether `server` may have won and left `term` between two reports.
    pub(super) fn may_have_led_unreported(&self, server: ServerId, term: Term) -> bool {
        if !self.may_have_missed_term(server, term) {
            return false;
        }
        let record = self.record(server);
        let mut votes = server_bit(server);
        for received in [&record.received_votes, &record.external.possible_votes] {
            if received.has_forgotten(term) {
                return true;
            }
            votes |= received.in_term(term);
        }
        let mut configurations = record.external.quorums();
        configurations.any(|quorums| quorums.is_election_quorum(votes))
    }

    /// Returns whether `server` has, in memory or on disk, the entry that `leader` had at `index` in
    /// `term`.
    fn has_entry_of(&self, server: ServerId, leader: ServerId, term: Term, index: Index) -> bool {
        let Some(election) = self.elections.won_by(term, leader) else {
            return false;
        };
        let record = self.record(server);
        let copies = [record.memory.get(index), record.durable.get(index)];
        copies
            .into_iter()
            .flatten()
            .any(|entry| election.leader_had(index, entry))
    }

    /// Returns the entry at `index` that `server` had from `leader` at the end of `term`, if a later
    /// term is durable on it.
    ///
    /// With background writes, one flush can cover both an entry and its replacement from a later
    /// term. The acknowledgement that waited for the flush is then no worse than a delayed one.
    fn superseded_entry(
        &self,
        server: ServerId,
        leader: ServerId,
        term: Term,
        index: Index,
    ) -> Option<HashedEntry> {
        let record = self.record(server);
        if record.hard_state.term <= term {
            return None;
        }
        let mut past_logs = record.external.past_logs.iter();
        let (_, log) = past_logs.find(|(past_term, _)| *past_term == term)?;
        let entry = log.get(index)?;
        if !self
            .elections
            .won_by(term, leader)?
            .leader_had(index, entry)
        {
            return None;
        }
        Some(entry)
    }
}

/// Formats `servers` for use in a sentence.
fn list(servers: ServerSet) -> String {
    let ids =
        (1..=u64::from(ServerSet::BITS)).filter(|&id| servers & server_bit(ServerId(id)) != 0);
    let ids: Vec<String> = ids.map(|id| id.to_string()).collect();
    match ids.as_slice() {
        [] => "no server".to_owned(),
        [id] => format!("server {id}"),
        _ => format!("servers {}", ids.join(" ")),
    }
}

fn position(index: u64, term: u64) -> Position {
    Position {
        term: Term(term),
        index: Index(index),
    }
}

/// Returns a log that ends at `last`, to stand in for the unknown entries of a snapshot.
fn placeholder_log(last: Position) -> HashedLog {
    let mut log = HashedLog::default();
    for _ in 0..last.index.0 {
        log.append_hashed(last.term, 0);
    }
    log
}
