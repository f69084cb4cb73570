//! Checks the invariants on external nodes, as far as their reports allow.
//!
//! The checks for the core are stricter than Raft, and assume that a configuration takes effect
//! when it is appended. These checks accept any safe design:
//!
//! - An entry enters the ghost log when a server *reports* it as committed. That report must be
//!   justified by a quorum of the membership that the server reports before or after the step.
//! - A commit index or match index that decreases causes only a warning. So does a next index that
//!   falls below the match index.
//! - Only the messages that make a promise need durable state: a granted vote, an acknowledgement,
//!   and a leader's requests. The promises are checked again after a restart.

use raftworks_core::{
    Configuration, Entry, HardState, Index, Payload, Position, Role, ServerId, Term,
};
use raftworks_sim::external::{Capabilities, MembershipModel, MessageInfo};
use raftworks_sim::host::ExternalNode;
use raftworks_sim::{Command, PendingWrite};

use super::hashed_log::{HashedEntry, HashedLog};
use super::quorum::{QuorumConfig, ServerSet, server_bit};
use super::server_record::{ObservedState, ReceivedVotes};
use super::violation::{ConfigurationRule, SnapshotFault, ViolationDetail};
use super::{ApplySummary, Checker, Property, server_slot};
use crate::safety::Requirement;

/// The number of a node's past terms whose acknowledgements can still be verified.
const PAST_TERMS: usize = 16;

/// The checker's record of an external node, in addition to its `ServerRecord`.
#[derive(Clone, Debug, Default)]
pub(super) struct ExternalRecord {
    /// The node's quorums after the last finished step and in its latest report.
    quorums: [Option<QuorumConfig>; 2],
    /// The node's state after the last finished step.
    finished: ObservedState,
    /// Whether the current step has reported anything.
    has_reported: bool,
    /// The highest commit index since the node started.
    highest_commit: Index,
    /// The last entry of the node's snapshot.
    snapshot: Position,
    /// The match index of each follower in the latest report.
    matched: Vec<(ServerId, Index)>,
    /// The latest vote request from each candidate.
    vote_requests: Vec<VoteRequest>,
    /// Whether the node has ever reported a vote. Some libraries do not reveal it.
    reports_votes: bool,
    /// The senders of undescribed messages in the node's current term. Each may have sent a vote.
    possible_votes: ReceivedVotes,
    promises: Promises,
    /// The node's log at the end of each recent term, oldest first.
    past_logs: Vec<(Term, HashedLog)>,
    /// The highest index whose entry the node may have sent since it started.
    highest_sent: Index,
    /// The changes that the node has appended as leader in the current step: its term, and the
    /// configurations before and after.
    appended: Vec<(Term, QuorumConfig, QuorumConfig)>,
}

#[derive(Clone, Copy, Debug)]
struct VoteRequest {
    candidate: ServerId,
    term: Term,
    theirs: Position,
    /// The end of the voter's log when the request arrived.
    own: Position,
}

impl VoteRequest {
    /// Returns whether the candidate's log is at least as up to date as the voter's (§5.4.1).
    fn is_up_to_date(&self) -> bool {
        (self.theirs.term, self.theirs.index) >= (self.own.term, self.own.index)
    }
}

/// The state that a node's messages have promised to be durable.
#[derive(Clone, Copy, Debug, Default)]
struct Promises {
    term: Term,
    vote: Option<(Term, ServerId)>,
    /// The latest acknowledgement: its leader, term, index and entry.
    ack: Option<(ServerId, Term, Index, HashedEntry)>,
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
        let (server, base) = (node.config.id, node.log.base());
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
        *record.external = ExternalRecord {
            // The disk may hold the results of a step that the crash interrupted. That step
            // committed its entries under the membership from before.
            quorums: [record.external.quorums[0].filter(|_| !is_bootstrap), None],
            finished: record.observed,
            snapshot: base,
            reports_votes: record.external.reports_votes,
            promises: record.external.promises,
            ..ExternalRecord::default()
        };
    }

    fn check_promises_kept(&mut self, node: &ExternalNode) {
        let (server, term) = (node.config.id, node.term);
        let record = &self.servers[server_slot(server)];
        let promises = record.external.promises;
        let before = promises.term;
        self.results
            .check(Property::TermMonotonicity, term >= before, || {
                ViolationDetail::TermWrong {
                    server,
                    term,
                    before,
                }
            });
        if let Some((_, candidate)) = promises.vote.filter(|(voted_in, _)| *voted_in == term)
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
        if let Some((leader, term, claimed, entry)) = promises.ack
            && record.observed.term == term
        {
            let is_kept = record.memory.get(claimed) == Some(entry);
            self.results.check(Property::AckTruthful, is_kept, || {
                ViolationDetail::FalseAck {
                    server,
                    leader,
                    term,
                    claimed,
                }
            });
        }
    }

    /// Records that the state in `write` is durable.
    pub(crate) fn on_external_write(&mut self, server: ServerId, write: &PendingWrite) {
        let prefix = write.installed().map(|snapshot| snapshot.last);
        let prefix = prefix.map(|last| self.prefix_up_to(server, last));
        let record = &mut self.servers[server_slot(server)];
        record.hard_state = write.hard_state.unwrap_or(record.hard_state);
        if let Some(prefix) = prefix {
            record.durable = prefix.unwrap_or_else(|placeholder| placeholder);
        }
        let Some(log) = write.log else { return };
        record.durable.truncate_from(log.first);
        for entry in &write.entries {
            let hashed = record.durable.append(entry);
            self.ghost_entries.add_holder(entry.index, hashed, server);
        }
    }
}

/// Reports.
impl Checker {
    /// Checks a node's latest report. Its log has changed from index `first` on.
    pub(crate) fn on_external_report(&mut self, node: &ExternalNode, first: Option<Index>) {
        let (server, term) = (node.config.id, node.term);
        let record = &mut self.servers[server_slot(server)];
        let before = record.observed;
        let quorums = QuorumConfig::new(Index::ZERO, &node.configuration);
        record.external.quorums[1] = Some(quorums);
        record.external.has_reported = true;
        record.external.reports_votes |= node.voted_for.is_some();
        if term > before.term {
            let past_logs = &mut record.external.past_logs;
            past_logs.drain(..past_logs.len().saturating_sub(PAST_TERMS - 1));
            past_logs.push((before.term, record.memory.clone()));
        }
        self.results
            .check(Property::TermMonotonicity, term >= before.term, || {
                ViolationDetail::TermWrong {
                    server,
                    term,
                    before: before.term,
                }
            });
        let is_leader = node.role == Role::Leader;
        let was_leader = (before.role, before.term) == (Role::Leader, term);
        let base = node.log.base();
        if self.reports_log() && base != self.record(server).external.snapshot {
            self.check_snapshot_base(server, base, false);
        }
        // A leader wins with the log that it has before it appends its first entry.
        if is_leader && !was_leader {
            let old = first.into_iter().flat_map(|first| node.log.suffix(first));
            let old: Vec<_> = old.take_while(|entry| entry.term < term).cloned().collect();
            self.replace_suffix(node, first, &old, false);
            self.on_external_elected(server, term);
        }
        let entries = first.into_iter().flat_map(|first| node.log.suffix(first));
        let entries: Vec<_> = entries.cloned().collect();
        self.replace_suffix(node, first, &entries, is_leader);
        let record = self.record_mut(server);
        (record.observed.term, record.observed.role) = (term, node.role);
        record.external.snapshot = base;
        if !was_leader {
            record.external.matched.clear();
        }
        self.accept_justified_commit(node);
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
            let possible = votes | record.external.possible_votes.in_term(term);
            let mut quorums = record.external.quorums.iter().flatten();
            let elected = quorums.any(|quorums| quorums.is_election_quorum(possible));
            self.results.check(Property::LeadershipQuorum, elected, || {
                ViolationDetail::LeadsWithoutQuorum {
                    leader,
                    term,
                    votes,
                }
            });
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
        let commit = Index(node.status.commit_index).max(node.log.base().index);
        record.external.highest_commit = record.external.highest_commit.max(commit);
        self.check_external_indexes(node, before.commit, commit);
        if self.reports_log() {
            if node.commit > before.commit {
                self.check_external_commit(node);
            }
            self.check_external_progress(node);
            self.check_external_configuration(node);
        }
        let record = self.record_mut(server);
        (record.observed.commit, record.observed.applied) = (node.commit, node.applied);
        record.external.finished = record.observed;
        record.external.quorums[0] = record.external.quorums[1];
    }

    fn check_external_indexes(&mut self, node: &ExternalNode, from: Index, commit: Index) {
        let (server, applied) = (node.config.id, node.applied);
        let last = if self.reports_log() {
            node.log.last().index
        } else {
            commit.max(Index(node.status.last_index))
        };
        let highest = self.record(server).external.highest_commit;
        let ordered = applied <= highest && commit <= last;
        self.results.check(Property::IndexOrder, ordered, || {
            ViolationDetail::IndicesOutOfOrder {
                server,
                applied,
                commit,
                last,
            }
        });
        if commit < from {
            let detail = ViolationDetail::IndexDecreased {
                server,
                from,
                to: commit,
            };
            self.results.warn(Property::IndexOrder, detail);
        }
    }

    fn check_external_progress(&mut self, node: &ExternalNode) {
        let leader = node.config.id;
        let mut matched = std::mem::take(&mut self.record_mut(leader).external.matched);
        for progress in &node.followers {
            let (follower, match_index) = (progress.id, progress.match_index);
            let from = matched.iter().find(|(id, _)| *id == follower);
            let from = from.map_or(Index::ZERO, |(_, index)| *index);
            if match_index > from {
                let entry = self.record(leader).memory.get(match_index);
                let stored = entry.is_some_and(|it| self.has_stored(follower, match_index, it));
                self.results.check(Property::MatchTruthful, stored, || {
                    ViolationDetail::MatchNotStored {
                        leader,
                        follower,
                        match_index,
                    }
                });
            } else if match_index < from {
                let to = match_index;
                let detail = ViolationDetail::MatchDecreased {
                    leader,
                    follower,
                    from,
                    to,
                };
                self.results.warn(Property::MatchTruthful, detail);
            }
        }
        self.check_next_indexes(node);
        matched.clear();
        matched.extend(node.followers.iter().map(|it| (it.id, it.match_index)));
        self.record_mut(leader).external.matched = matched;
    }

    /// Warns about a next index that makes the leader resend entries that a follower has.
    fn check_next_indexes(&mut self, node: &ExternalNode) {
        for progress in node
            .followers
            .iter()
            .filter(|it| it.next_index <= it.match_index)
        {
            let detail = ViolationDetail::NextOutOfRange {
                leader: node.config.id,
                follower: progress.id,
                next_index: progress.next_index,
                match_index: progress.match_index,
                last: node.log.last().index,
            };
            self.results.warn(Property::MatchTruthful, detail);
        }
    }

    fn reports_log(&self) -> bool {
        self.external
            .is_some_and(|it| it.reports_status && it.reports_log)
    }
}

/// Commitment.
impl Checker {
    /// Adds as much of a node's committed log to the ghost log as is justified already. Its
    /// messages can tell others about it before the step is finished.
    fn accept_justified_commit(&mut self, node: &ExternalNode) {
        if self.reports_log() {
            let mut new = (self.committed.last().0 + 1..=node.commit.0)
                .rev()
                .map(Index);
            if let Some(index) = new.find(|&index| self.has_commit_quorum(node, index)) {
                self.extend_committed(node.config.id, index, node.term);
            }
        }
    }

    fn check_external_commit(&mut self, node: &ExternalNode) {
        let (server, commit) = (node.config.id, node.commit);
        let is_known = self
            .committed
            .log()
            .agrees_with(&self.record(server).memory, commit);
        let justified = is_known || self.has_commit_quorum(node, commit);
        let (committed, position) = (self.committed.last(), self.violations().len());
        self.results
            .check(Property::CommitJustified, justified, || {
                ViolationDetail::CommitUnjustified {
                    server,
                    commit,
                    committed,
                }
            });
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
        let (server, commit) = (node.config.id, node.commit);
        let record = self.record(server);
        let Some(entry) = record.memory.get(commit) else {
            return format!("The log of server {server} has no entry {commit}.");
        };
        let shared = commit.min(self.committed.last());
        if !self.committed.log().agrees_with(&record.memory, shared) {
            return format!("Entry {shared} of server {server} conflicts with the committed log.");
        }
        let holders = self.holders(commit, entry);
        let stored = format!("Entry {commit} has been stored by {}", list(holders));
        let quorums = || record.external.quorums.iter().flatten();
        if quorums().any(|it| it.is_commit_quorum(holders)) {
            return format!(
                "{stored}, which is a quorum. But it is from term {}, and server {server} is in \
                 term {}. A leader may count replicas only for entries from its own term (§5.4.2, \
                 Figure 8).",
                entry.term, node.term
            );
        }
        let needed = match quorums().next_back() {
            Some(it) if !it.is_joint() && it.voters() != 0 => list(it.voters()),
            Some(it) if it.is_joint() => "both the old and the new voters".to_owned(),
            _ => "the voters".to_owned(),
        };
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
        record.external.quorums.iter().flatten().any(|quorums| {
            quorums.is_commit_quorum(holders) && (is_own_term || quorums.voters() & !holders == 0)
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
        let prefix = self.prefix_up_to(server, last);
        self.results
            .check(Property::SnapshotConsistency, prefix.is_ok(), || {
                let fault = SnapshotFault::LastEntry;
                ViolationDetail::SnapshotWrong {
                    server,
                    last,
                    fault,
                }
            });
        let prefix = prefix.unwrap_or_else(|placeholder| placeholder);
        let record = self.record(server);
        if record.memory.agrees_with(&prefix, last.index) {
            return;
        }
        let mut indexes = (1..=record.memory.len()).map(Index);
        let conflict = indexes.find(|&index| !record.memory.agrees_with(&prefix, index));
        if let Some(first) = conflict.filter(|_| !is_recovered) {
            self.truncate_log(server, last.term, first);
        }
        let quorums = *self.committed.configuration_at(last.index);
        let record = self.record_mut(server);
        record.memory = prefix;
        record.configurations.reset(quorums);
    }

    /// Returns the log that a snapshot ending at `last` covers, or a placeholder of the same length
    /// if neither the server nor the committed log has that entry.
    fn prefix_up_to(&self, server: ServerId, last: Position) -> Result<HashedLog, HashedLog> {
        let has_last =
            |log: &&HashedLog| log.get(last.index).is_some_and(|it| it.term == last.term);
        let known = [self.committed.log(), &self.record(server).memory];
        let mut log = known.into_iter().find(has_last).cloned().ok_or_else(|| {
            let mut log = HashedLog::default();
            for _ in 0..last.index.0 {
                log.append_hashed(last.term, 0);
            }
            log
        })?;
        log.truncate_from(last.index.next());
        Ok(log)
    }

    /// Appends no-op entries up to `last`, for the snapshot that a cluster starts from.
    fn fill_log(&mut self, server: ServerId, last: Position) {
        for index in (1..=last.index.0).map(Index) {
            let (term, payload) = (last.term, Payload::Noop);
            self.append(
                server,
                &Entry {
                    index,
                    term,
                    payload,
                },
            );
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
        let (server, index) = (node.config.id, entry.index);
        if let Some(logged) = node.log.get(index) {
            let is_same = logged.command() == entry.command();
            self.results
                .check(Property::StateMachineSafety, is_same, || {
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
        let server = node.config.id;
        self.record_mut(server).applied = index;
        let fault = if index < previous {
            Some(SnapshotFault::LowersIndices)
        } else {
            (index.0 > self.applied.len() as u64).then_some(SnapshotFault::State)
        };
        let entry = self.committed.log().get(index);
        let term = entry.map_or(node.log.base().term, |entry| entry.term);
        self.results
            .check(Property::SnapshotConsistency, fault.is_none(), || {
                let (last, fault) = (
                    Position { term, index },
                    fault.unwrap_or(SnapshotFault::State),
                );
                ViolationDetail::SnapshotWrong {
                    server,
                    last,
                    fault,
                }
            });
    }
}

/// Membership changes that take effect on append.
impl Checker {
    /// Checks a configuration entry that `leader` has just appended.
    ///
    /// Joint consensus is safe without an entry from the leader's own term, and a change to the
    /// learners is always safe.
    pub(super) fn on_external_configuration(
        &mut self,
        leader: ServerId,
        term: Term,
        index: Index,
        configuration: &Configuration,
    ) {
        let record = self.record(leader);
        let next = QuorumConfig::new(index, configuration);
        let before = *record.configurations.at(index.previous());
        if !self.appends_configurations() || next.has_same_voters(&before) || before.voters() == 0 {
            return;
        }
        self.record_mut(leader)
            .external
            .appended
            .push((term, before, next));
    }

    /// Checks the configurations that a node has appended in this step, now that its commit index
    /// is known, and that it uses the latest one.
    fn check_external_configuration(&mut self, node: &ExternalNode) {
        if !self.appends_configurations() {
            return;
        }
        let server = node.config.id;
        for (term, before, next) in std::mem::take(&mut self.record_mut(server).external.appended) {
            let rule = self.broken_change_rule(server, term, &before, &next);
            self.check_configuration_rule(server, next.index, rule);
            self.check_overlap(server, &next);
        }
        let record = self.record(server);
        let latest = *record.configurations.latest();
        if let Some(in_use) = record.external.quorums[1].filter(|_| latest.index > Index::ZERO) {
            let rule = ConfigurationRule::EffectiveOnAppend;
            let rule = (!in_use.has_same_voters(&latest)).then_some(rule);
            self.check_configuration_rule(server, latest.index, rule);
        }
    }

    fn broken_change_rule(
        &self,
        leader: ServerId,
        term: Term,
        before: &QuorumConfig,
        next: &QuorumConfig,
    ) -> Option<ConfigurationRule> {
        let (committed, log) = (self.committed.log(), &self.record(leader).memory);
        let own_term_committed = self
            .elections
            .find(term)
            .is_none_or(|election| committed.agrees_with(log, Index(election.log.len()).next()));
        // A joint configuration needs a quorum of its predecessor, so it need not wait for that.
        if next.is_joint() && next.may_follow(before) {
            None
        } else if !committed.agrees_with(log, before.index) {
            let is_joint = before.is_joint();
            Some(if is_joint {
                ConfigurationRule::JointCommitted
            } else {
                ConfigurationRule::OneAtATime
            })
        } else if before.is_joint() || next.is_joint() {
            next.has_overlap_hazard(before)
                .then_some(ConfigurationRule::OneVoter)
        } else if !own_term_committed {
            Some(ConfigurationRule::OwnTermFirst)
        } else {
            (!next.may_follow(before)).then_some(ConfigurationRule::OneVoter)
        }
    }

    fn check_configuration_rule(
        &mut self,
        server: ServerId,
        index: Index,
        broken: Option<ConfigurationRule>,
    ) {
        match broken {
            None => self.results.record_passes(Property::ConfigurationRules, 1),
            Some(rule) => {
                let detail = ViolationDetail::ConfigurationBreaksRule {
                    server,
                    index,
                    rule,
                };
                self.results
                    .record_failure(Property::ConfigurationRules, detail);
            }
        }
    }

    fn appends_configurations(&self) -> bool {
        self.external
            .is_some_and(|it| it.membership == MembershipModel::OnAppend)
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
                let (term, requests) = (Term(term), &mut record.external.vote_requests);
                // A repeated request may be granted without a new comparison. It may also pass one
                // that the first copy failed, because the voter's log has changed.
                let is_settled =
                    |it: &VoteRequest| it.term > term || (it.term == term && it.is_up_to_date());
                if !requests
                    .iter()
                    .any(|it| it.candidate == from && is_settled(it))
                {
                    requests.retain(|request| request.candidate != from);
                    requests.push(VoteRequest {
                        candidate: from,
                        term,
                        theirs: position(last_log_index, last_log_term),
                        own: record.memory.last(),
                    });
                }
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
        if !self.external.is_some_and(|it| it.reports_status) {
            return;
        }
        self.record_sent_entries(from, info);
        match info {
            // A candidate's own vote binds it once that vote is durable or has elected it.
            MessageInfo::RequestVote { term, .. }
                if self.record(from).hard_state == vote(Term(term), from) =>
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
                self.check_term_durable(from, Term(term));
                let previous = position(prev_log_index, prev_log_term);
                self.check_append_sent(from, Term(term), previous, &[]);
            }
            MessageInfo::Heartbeat { term } | MessageInfo::InstallSnapshot { term, .. } => {
                self.check_term_durable(from, Term(term));
                self.check_append_sent(from, Term(term), Position::default(), &[]);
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

    fn check_term_durable(&mut self, server: ServerId, term: Term) {
        let record = self.record_mut(server);
        let durable = record.hard_state.term;
        record.external.promises.term = term.max(record.external.promises.term);
        self.results
            .check(Property::TermMonotonicity, term <= durable, || {
                ViolationDetail::TermNotDurable {
                    server,
                    term,
                    durable,
                }
            });
    }

    fn check_external_vote(&mut self, voter: ServerId, term: Term, candidate: ServerId) {
        let record = &mut self.servers[server_slot(voter)];
        // Another vote for a server that has already won the term cannot elect a second leader.
        let has_voted_for_other = record.votes.get(term).is_some_and(|it| it != candidate);
        if has_voted_for_other && self.elections.leader(term) == Some(candidate) {
            return;
        }
        let (stored, external) = (record.hard_state, &mut record.external);
        let durable = stored.term > term
            || stored == vote(term, candidate)
            || (stored.term == term && !external.reports_votes);
        external.promises.term = term.max(external.promises.term);
        external.promises.vote = external.promises.vote.max(Some((term, candidate)));
        // If the node hides its vote, a durable term proves too little to count as an evaluation.
        if external.reports_votes || !durable {
            self.results.check(Property::VoteDurable, durable, || {
                ViolationDetail::VoteNotDurable {
                    voter,
                    candidate,
                    term,
                }
            });
        }
        let mut requests = external.vote_requests.iter();
        let request = requests.find(|it| (it.candidate, it.term) == (candidate, term));
        // A voter with entries from this term already follows the candidate.
        if let Some(request) = request.filter(|it| it.own.term < term)
            && record.votes.get(term).is_none()
        {
            let (theirs, own, up_to_date) = (request.theirs, request.own, request.is_up_to_date());
            self.results.check(Property::UpToDateVote, up_to_date, || {
                ViolationDetail::VoteForOutdated {
                    voter,
                    candidate,
                    theirs,
                    own,
                }
            });
        }
        self.record_vote(voter, term, candidate);
    }

    fn check_external_ack(
        &mut self,
        server: ServerId,
        leader: ServerId,
        term: Term,
        claimed: Index,
    ) {
        // A reply to a deposed leader only tells it the new term, whatever else it contains.
        let is_deposed = self.elections.leader(term).is_some_and(|it| it != leader);
        if claimed == Index::ZERO || is_deposed || !self.reports_log() {
            return;
        }
        self.check_term_durable(server, term);
        if let Some(entry) = self.superseded_entry(server, leader, term, claimed) {
            self.ghost_entries.add_holder(claimed, entry, server);
            return self.results.record_passes(Property::AckTruthful, 1);
        }
        self.check_acknowledgement(server, leader, term, claimed);
        let record = self.record_mut(server);
        let promised = &mut record.external.promises.ack;
        if promised.is_none_or(|(_, acked_in, index, _)| (term, claimed) > (acked_in, index)) {
            *promised = record
                .durable
                .get(claimed)
                .map(|entry| (leader, term, claimed, entry));
        }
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
        let record = Some(self.record(server)).filter(|it| it.hard_state.term > term)?;
        let (_, log) = record.external.past_logs.iter().find(|it| it.0 == term)?;
        let election = self.elections.won_by(term, leader)?;
        log.get(index).filter(|&it| election.leader_had(index, it))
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
    let (index, term) = (Index(index), Term(term));
    Position { term, index }
}

fn vote(term: Term, candidate: ServerId) -> HardState {
    let voted_for = Some(candidate);
    HardState { term, voted_for }
}
