//! The simulator's copy of the state that an external node has reported.
//!
//! Reports are untrusted. [`ExternalNode::update`] validates each one before anything else in the
//! simulator sees it, so that a faulty adapter causes an error rather than a panic.

use std::sync::Arc;

use raftworks_core::{
    Config, Configuration, Entry, HardState, Index, Leave, Members, Mode, Payload, Position, Role,
    ServerId, Snapshot, Term, Time,
};

use crate::external::{
    Capabilities, EntryInfo, EntryKind, Input, LogChange, Membership, MembershipModel, MessageInfo,
    NodeError, NodeErrorKind, NodeRole, Status,
};
use crate::host::external_io::NodeIo;
use crate::host::{Disk, ExternalCluster, FollowerProgress, ReportedLog};
use crate::kv::Command;

/// The largest term, index or time that a node may report. Arithmetic on them cannot overflow.
pub(crate) const MAX_NUMBER: u64 = 1 << 48;

/// An external node as the rest of the simulator sees it.
#[derive(Clone, Debug)]
pub struct ExternalNode {
    /// The settings that the node was asked to run with.
    pub config: Config,
    pub(crate) capabilities: Capabilities,
    /// The node's role.
    pub role: Role,
    /// The node's current term.
    pub term: Term,
    /// The candidate that it has voted for in that term.
    pub voted_for: Option<ServerId>,
    /// The leader of the current term, as reported or as inferred from a received message.
    pub(crate) leader: Option<ServerId>,
    /// The log, as far as the node reports it.
    pub log: ReportedLog,
    pub(crate) snapshot: Option<Arc<Snapshot>>,
    /// The commit index, limited to the log if that is reported.
    pub commit: Index,
    /// The index of the last entry that it has applied.
    pub applied: Index,
    /// The index up to which the log is assumed to be durable. Nodes do not report it, so the
    /// driver derives it from the writes that have completed.
    pub(crate) stable: Index,
    /// The membership that it currently uses, with the declared quorum sizes.
    pub configuration: Arc<Configuration>,
    /// The last of `changes` that has taken effect, or zero. It can depend on `applied`, so call
    /// [`ExternalNode::update_configuration_index`] after applying an entry.
    pub(crate) configuration_index: Index,
    /// The indexes of the reported membership entries, in order. Compaction does not remove them.
    pub(crate) changes: Vec<Index>,
    /// The progress of each follower, if the node is leader and reports it.
    pub followers: Vec<FollowerProgress>,
    /// The replies to this candidate's latest vote request.
    pub(crate) votes: Vec<(ServerId, bool)>,
    /// The latest report, as it was received.
    pub status: Status,
    /// The driver's own state for this node, such as queued inputs and unanswered requests.
    pub(crate) io: NodeIo,
}

/// The effect of a report on the log.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct LogDelta {
    pub(crate) snapshot: SnapshotChange,
    /// The first and last index of the deleted entries.
    pub(crate) removed: Option<(Index, Index)>,
    /// The first index that was deleted, replaced or appended.
    pub(crate) first: Option<Index>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum SnapshotChange {
    #[default]
    Unchanged,
    /// The log contained the snapshot's last entry, so the later entries remain.
    KeptLog,
    /// The log lacked the snapshot's last entry, and was discarded (§7).
    DroppedLog,
}

impl ExternalNode {
    /// Returns the inputs that the node has worked on in the event with this number. There can be
    /// several, because they wait while the node is blocked on a sync.
    pub fn inputs_in(&self, event: u64) -> &[Input<MessageInfo>] {
        if self.io.inputs_event == event {
            &self.io.inputs
        } else {
            &[]
        }
    }

    /// Returns whether the node's last input in the event with this number was a duplicated or
    /// overtaken message, or the end of a chain of messages that one began.
    pub fn follows_disorder_in(&self, event: u64) -> bool {
        self.io.inputs_event == event && self.io.follows_disorder
    }

    /// Returns the numbers of the proposals that the node has neither applied nor rejected, in
    /// order. The oldest are forgotten if too many accumulate.
    pub fn unanswered_proposals(&self) -> impl Iterator<Item = u64> {
        self.io.proposals.keys().copied()
    }

    /// Returns the numbers of the reads that the node has neither answered nor rejected, in order.
    /// The oldest are forgotten if too many accumulate.
    pub fn unanswered_reads(&self) -> impl Iterator<Item = u64> {
        self.io.reads.keys().copied()
    }

    /// Returns the state that a node is expected to recover from `disk`. It is shown until the node
    /// starts and reports its own.
    pub(crate) fn stopped(
        config: Config,
        capabilities: Capabilities,
        configuration: &Configuration,
        disk: &Disk,
    ) -> ExternalNode {
        let mut log = ReportedLog::starting_after(disk.covered());
        for entry in disk.entries() {
            if entry.index == log.last().index.next() {
                log.push(entry.clone());
            }
        }

        let HardState { term, voted_for } = disk.hard_state();
        ExternalNode {
            config,
            capabilities,
            role: Role::Follower,
            term,
            voted_for,
            leader: None,
            commit: log.base().index,
            applied: Index::ZERO,
            stable: log.last().index,
            log,
            snapshot: disk.snapshot().cloned(),
            configuration: Arc::new(capabilities.commit_quorum.resize(configuration)),
            configuration_index: Index::ZERO,
            changes: Vec::new(),
            followers: Vec::new(),
            votes: Vec::new(),
            status: Status::default(),
            io: NodeIo::default(),
        }
    }

    /// Returns the last index that the node itself has applied or restored. `applied` also counts
    /// the entries without a command that it may have skipped since.
    pub fn reported_applied(&self) -> Index {
        self.io.applied_by_node
    }

    /// Returns the term and the vote.
    pub fn hard_state(&self) -> HardState {
        HardState {
            term: self.term,
            voted_for: self.voted_for,
        }
    }

    /// Returns the time of the node's timer, unless the node is blocked on its disk.
    pub(crate) fn deadline(&self) -> Option<Time> {
        if self.io.held.is_some() {
            return None;
        }
        self.io.wake_at
    }

    pub(crate) fn pending_reads(&self) -> usize {
        self.io.reads.len()
    }
}

/// Taking over reports.
impl ExternalNode {
    /// Validates a node's report and copies it. Without a `status`, the previous one still holds.
    /// `servers` is the number of hosts.
    pub(crate) fn update(
        &mut self,
        status: Option<&Status>,
        change: Option<&LogChange>,
        cluster: &ExternalCluster,
        servers: u64,
    ) -> Result<LogDelta, NodeError> {
        if let Some(status) = status {
            self.update_status(status, servers)?;
        }
        self.commit = Index(self.status.commit_index.max(self.status.snapshot_index));

        let delta = if cluster.capabilities.reports_log {
            self.update_snapshot_and_log(change, cluster, servers)?
        } else {
            self.update_snapshot(cluster)?;
            LogDelta::default()
        };

        self.update_configuration_index(cluster.capabilities.membership);
        Ok(delta)
    }

    fn update_status(&mut self, status: &Status, servers: u64) -> Result<(), NodeError> {
        let numbers = [status.term, status.snapshot_term, status.commit_index];
        if let Some(number) = numbers.into_iter().find(|&number| number > MAX_NUMBER) {
            return Err(adapter_error(format!(
                "reported a term or index of {number}"
            )));
        }

        let role = match status.role {
            NodeRole::Follower => Role::Follower,
            NodeRole::PreCandidate => Role::PreCandidate,
            NodeRole::Candidate => Role::Candidate,
            NodeRole::Leader => Role::Leader,
        };
        // The leader and the votes may have been inferred, and hold only for one role and term.
        if (role, Term(status.term)) != (self.role, self.term) {
            self.leader = None;
            self.votes.clear();
        }

        let server = |id: Option<u64>| id.map(|id| server_id(id, servers)).transpose();
        self.role = role;
        self.term = Term(status.term);
        self.voted_for = server(status.voted_for)?;
        self.leader = match role {
            Role::Leader => Some(self.config.id),
            _ => server(status.leader)?.or(self.leader),
        };

        if let Some(membership) = &status.membership
            && status.membership != self.status.membership
        {
            let reported = validated_configuration(membership, servers)?;
            self.configuration = Arc::new(self.capabilities.commit_quorum.resize(&reported));
        }

        self.update_followers(status, servers)?;
        self.status.clone_from(status);
        Ok(())
    }

    fn update_followers(&mut self, status: &Status, servers: u64) -> Result<(), NodeError> {
        self.followers.clear();
        if self.role != Role::Leader {
            return Ok(());
        }

        for progress in &status.followers {
            let id = server_id(progress.id, servers)?;
            let match_index = Index(progress.match_index.min(MAX_NUMBER));
            let next_index = progress.next_index.map(|next| Index(next.min(MAX_NUMBER)));
            // Nodes report at most the two indexes. Fill in the rest as for a follower in normal
            // replication with nothing in flight. `SimNode::next_index` hides a guessed index.
            self.followers.push(FollowerProgress {
                id,
                match_index,
                next_index: next_index.unwrap_or(match_index.next()),
                mode: Mode::Replicate,
                messages_in_flight: 0,
            });
        }

        // The report may include the leader itself, and need not be sorted.
        self.followers
            .retain(|follower| follower.id != self.config.id);
        self.followers.sort_unstable_by_key(|follower| follower.id);
        self.followers.dedup_by_key(|follower| follower.id);
        Ok(())
    }

    fn update_snapshot_and_log(
        &mut self,
        change: Option<&LogChange>,
        cluster: &ExternalCluster,
        servers: u64,
    ) -> Result<LogDelta, NodeError> {
        // Look up the commands first, because the snapshot removes them from the log.
        let commands = self.unapplied_commands(Index(self.status.snapshot_index));
        let snapshot = self.update_snapshot(cluster)?;
        if snapshot == SnapshotChange::KeptLog {
            self.io.compacted_commands.extend(commands);
        }

        let old_last = self.log.last().index;
        let first = self.update_log(change, cluster, servers)?;
        self.commit = self.commit.min(self.log.last().index);

        let first_removed = first.filter(|&first| first <= old_last);
        Ok(LogDelta {
            snapshot,
            removed: first_removed.map(|first| (first, old_last)),
            first,
        })
    }

    fn unapplied_commands(&self, last: Index) -> Vec<Index> {
        let first = self.applied.max(self.log.base().index).next();
        (first.0..=last.min(self.log.last().index).0)
            .map(Index)
            .filter(|&index| {
                self.log
                    .get(index)
                    .is_some_and(|entry| entry.command().is_some())
            })
            .collect()
    }

    fn update_snapshot(&mut self, cluster: &ExternalCluster) -> Result<SnapshotChange, NodeError> {
        let last = Position {
            index: Index(self.status.snapshot_index),
            term: Term(self.status.snapshot_term),
        };
        if last == self.log.base() {
            return Ok(SnapshotChange::Unchanged);
        }

        if last.index == Index::ZERO {
            return Err(adapter_error(
                "reported a `snapshot_index` of 0 with a snapshot",
            ));
        }
        cluster.check_index(last.index.0, self.log.last().index, "a snapshot at")?;

        // Nodes report only a snapshot's position. The current membership and this server stand in
        // for its own, and it has no size because the simulator never sees its data.
        self.snapshot = Some(Arc::new(Snapshot {
            last,
            configuration: Arc::clone(&self.configuration),
            taken_by: self.config.id,
            size_bytes: 0,
        }));

        let kept_log = self.log.rebase(last);
        Ok(if kept_log {
            SnapshotChange::KeptLog
        } else {
            SnapshotChange::DroppedLog
        })
    }

    /// Returns the first index that was deleted, replaced or appended, if any.
    fn update_log(
        &mut self,
        change: Option<&LogChange>,
        cluster: &ExternalCluster,
        servers: u64,
    ) -> Result<Option<Index>, NodeError> {
        let old_last = self.log.last().index;
        let reported_last = Index(self.status.last_index);
        let (first, entries) = match change {
            Some(change) => (Index(change.first), &change.entries[..]),
            // Without new entries, the log can only have become shorter.
            None => (old_last.min(reported_last).next(), &[][..]),
        };
        let last = self.check_log_change(first, entries.len())?;

        let mut first_changed = None;
        for (info, index) in entries.iter().zip((first.0..).map(Index)) {
            let entry = validated_entry(index, info, cluster, servers)?;
            // Entries that are reported again unchanged must not count as overwritten.
            if self.log.get(index) == Some(&entry) {
                continue;
            }

            first_changed.get_or_insert(index);
            self.truncate_from(index);
            if entry.configuration().is_some() {
                self.changes.push(index);
            }
            self.log.push(entry);
        }

        if last < old_last {
            first_changed.get_or_insert(last.next());
        }
        self.truncate_from(last.next());
        Ok(first_changed)
    }

    fn check_log_change(&self, first: Index, count: usize) -> Result<Index, NodeError> {
        let base = self.log.base().index;
        let old_last = self.log.last().index;
        if first <= base || first > old_last.next() {
            return Err(adapter_error(format!(
                "reported a log change at index {first}, but its snapshot ends at index {base} and \
                 its log at index {old_last}"
            )));
        }

        let reported_last = Index(self.status.last_index);
        let last = first.previous().plus(count as u64);
        if last != reported_last {
            return Err(adapter_error(format!(
                "reported a `last_index` of {reported_last}, but entries up to index {last}"
            )));
        }
        Ok(last)
    }

    fn truncate_from(&mut self, first: Index) {
        if first <= self.log.last().index {
            self.log.truncate_from(first);
            self.stable = self.stable.min(first.previous());
        }

        let kept = self.changes.partition_point(|&index| index < first);
        self.changes.truncate(kept);
    }

    pub(crate) fn update_configuration_index(&mut self, model: MembershipModel) {
        let is_in_effect =
            |index: &Index| model == MembershipModel::OnAppend || *index <= self.applied;
        let latest = self.changes.iter().copied().rfind(is_in_effect);
        self.configuration_index = latest.unwrap_or_default();
    }
}

fn validated_entry(
    index: Index,
    info: &EntryInfo,
    cluster: &ExternalCluster,
    servers: u64,
) -> Result<Entry<Command>, NodeError> {
    if info.term > MAX_NUMBER {
        return Err(adapter_error(format!("reported a term of {}", info.term)));
    }

    let payload = match &info.kind {
        EntryKind::Noop => Payload::Noop,
        EntryKind::Command(number) => Payload::Command(cluster.command(*number)?.clone()),
        EntryKind::Membership(Some(members)) => {
            Payload::Configuration(Arc::new(validated_configuration(members, servers)?))
        }
        EntryKind::Membership(None)
            if cluster.capabilities.membership == MembershipModel::OnAppend =>
        {
            return Err(adapter_error(format!(
                "reported membership entry {index} without its members, which \
                 `MembershipModel::OnAppend` requires"
            )));
        }
        // The members are unknown, so an empty configuration merely marks the entry as a change.
        EntryKind::Membership(None) => Payload::Configuration(Arc::new(Configuration::joining())),
    };

    Ok(Entry {
        index,
        term: Term(info.term),
        payload,
    })
}

fn validated_configuration(
    membership: &Membership,
    servers: u64,
) -> Result<Configuration, NodeError> {
    let voters = distinct_server_ids(&membership.voters, servers)?;
    let outgoing = distinct_server_ids(&membership.outgoing_voters, servers)?;
    let mut learners = distinct_server_ids(&membership.learners, servers)?;
    learners.retain(|id| !voters.contains(id));

    // The IDs are valid and distinct, so the only possible error is an empty set of voters.
    let members = Members::new(voters).and_then(|members| members.with_learners(learners));
    Ok(match (members, Members::new(outgoing)) {
        (Ok(members), Ok(outgoing)) => Configuration::joint(outgoing, members, Leave::Automatic),
        (Ok(members), Err(_)) | (Err(_), Ok(members)) => Configuration::from(members),
        (Err(_), Err(_)) => Configuration::joining(),
    })
}

fn distinct_server_ids(reported: &[u64], servers: u64) -> Result<Vec<ServerId>, NodeError> {
    let mut ids = reported
        .iter()
        .map(|&id| server_id(id, servers))
        .collect::<Result<Vec<_>, _>>()?;
    ids.sort_unstable();
    ids.dedup();
    Ok(ids)
}

pub(crate) fn server_id(id: u64, servers: u64) -> Result<ServerId, NodeError> {
    if (1..=servers).contains(&id) {
        return Ok(ServerId(id));
    }
    Err(adapter_error(format!(
        "named server {id}, but the servers are 1 to {servers}"
    )))
}

/// Returns an adapter error. `problem` continues a sentence that starts with the server's name.
pub(crate) fn adapter_error(problem: impl Into<String>) -> NodeError {
    NodeError::new(NodeErrorKind::Adapter, problem)
}
