//! Membership changes, one server at a time or by joint consensus (§6; dissertation, chapter 4).
//!
//! Servers cannot all switch to a new configuration at the same instant. If a cluster grew from
//! three servers to five in one step, two servers that still use the old configuration could elect
//! one leader while the other three elect another (Figure 10). Raft has two ways to prevent this:
//!
//! - **Add or remove one voter at a time** (dissertation 4.1). Any majority of three servers
//!   overlaps any majority of the four that include them, so the two cannot decide separately.
//! - **Use joint consensus** (§6). The cluster passes through a *joint* configuration, in which
//!   every decision needs a quorum of the old voters and a quorum of the new ones.
//!
//! Either way, a configuration is a log entry, and a change takes these steps:
//!
//! 1. The leader checks that the previous change is committed, and that any new voter has caught
//!    up as a learner.
//! 2. It appends the new configuration, which is replicated like any other entry.
//! 3. Once a joint configuration is committed, the leader appends one with only the new members.
//!    With [`Leave::OnRequest`], it first waits for the application to ask.
//! 4. Once the final configuration is committed, a leader that is no longer a voter steps down.
//!
//! A server uses a configuration as soon as its entry is in the log, whether or not it is
//! committed. If that entry is truncated, the server falls back to the previous configuration. An
//! uncommitted configuration can therefore still be undone, so the leader keeps replicating to the
//! members of every *active* configuration: the last committed one and all later ones.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::configuration::{Configuration, Leave, Members, Quorums};
use crate::entry::{Command, Payload};
use crate::error::{ChangeRefusal, ConfigurationError};
use crate::log::Log;
use crate::note::{Note, Observer, StepDownReason, TimerReason, VoteRefusal};
use crate::progress::Progress;
use crate::role::RoleState;
use crate::rule::Rule;
use crate::server::Server;
use crate::types::{Index, Position, ServerId, Time};

/// The configurations in a log, with their indexes, in log order.
#[derive(Clone, Debug)]
pub(crate) struct LogConfigurations {
    /// The configuration in effect before `entries`, and the index from which it applies.
    base: (Index, Arc<Configuration>),
    entries: Vec<(Index, Arc<Configuration>)>,
}

impl LogConfigurations {
    pub(crate) fn new<C>(base: (Index, Arc<Configuration>), log: &Log<C>) -> LogConfigurations {
        let mut entries = Vec::new();
        for entry in log.range(base.0.next(), log.last().index) {
            if let Some(configuration) = entry.configuration() {
                entries.push((entry.index, Arc::clone(configuration)));
            }
        }
        LogConfigurations { base, entries }
    }

    pub(crate) fn latest(&self) -> &(Index, Arc<Configuration>) {
        self.entries.last().unwrap_or(&self.base)
    }

    /// Returns the configuration in effect at `index`.
    pub(crate) fn at(&self, index: Index) -> &Arc<Configuration> {
        let before = self.entries.iter().rev().find(|(at, _)| *at <= index);
        let (_, configuration) = before.unwrap_or(&self.base);
        configuration
    }

    /// Iterates over the active configurations: the last committed one and all later ones.
    pub(crate) fn active(&self, commit: Index) -> impl Iterator<Item = &Arc<Configuration>> {
        let later = self.entries.iter().filter(move |(at, _)| *at > commit);
        core::iter::once(self.at(commit)).chain(later.map(|(_, configuration)| configuration))
    }

    fn is_active_voter(&self, commit: Index, id: ServerId) -> bool {
        self.active(commit)
            .any(|configuration| configuration.is_voter(id))
    }

    /// Returns whether any known configuration includes the server.
    fn ever_contained(&self, id: ServerId) -> bool {
        core::iter::once(&self.base)
            .chain(&self.entries)
            .any(|(_, configuration)| configuration.contains(id))
    }

    /// Returns the members of all active configurations in ascending order, excluding `me` and
    /// locked-out servers.
    pub(crate) fn others(&self, commit: Index, me: ServerId) -> Vec<ServerId> {
        let (_, latest) = self.latest();
        let mut others = Vec::new();
        for configuration in self.active(commit) {
            configuration.add_all_to(&mut others);
        }
        others.retain(|&id| id != me && !latest.locks_out(id));
        others
    }

    pub(crate) fn push(&mut self, index: Index, configuration: Arc<Configuration>) {
        self.entries.push((index, configuration));
    }

    /// Removes the configurations at or after `first` and returns whether there were any.
    pub(crate) fn truncate_from(&mut self, first: Index) -> bool {
        let before = self.entries.len();
        self.entries.retain(|(index, _)| *index < first);
        before != self.entries.len()
    }

    /// Drops the configurations up to index `to`, except the last of them, which becomes the base.
    pub(crate) fn compact(&mut self, to: Index) {
        while let Some((index, _)) = self.entries.first()
            && *index <= to
        {
            self.base = self.entries.remove(0);
        }
    }

    /// Moves the base to `index` but keeps the configurations of the discarded log. Used only when
    /// a rule is disabled.
    pub(crate) fn rebase(&mut self, index: Index) {
        self.base.0 = index;
    }

    pub(crate) fn reset(&mut self, index: Index, configuration: &Arc<Configuration>) {
        self.entries.clear();
        self.base = (index, Arc::clone(configuration));
    }
}

/// A membership change, for [`Server::change_configuration`].
///
/// Adding or removing a voter resets custom quorums to majorities. A change of learners keeps them.
#[derive(Clone, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(not(feature = "ablation"), non_exhaustive)]
pub enum Change {
    /// Adds a voter, or promotes a learner.
    AddVoter(ServerId),
    /// Adds a learner, or demotes a voter.
    AddLearner(ServerId),
    /// Removes a server.
    Remove(ServerId),
    /// Changes the quorum sizes.
    SetQuorums(Quorums),
    /// Sets a server's [address](Members::with_address).
    ///
    /// Set the address before you add the server, so that any leader can reach it. Removing a
    /// server also removes its address, but the leader still sends it messages to announce the
    /// removal, so cache the address until then.
    SetAddress(ServerId, Arc<str>),
    /// Replaces any number of members at once, using joint consensus (§6).
    Replace {
        /// The new members.
        members: Members,
        /// Policy for leaving the joint configuration.
        leave: Leave,
    },
    /// Leaves a joint configuration that was entered with [`Leave::OnRequest`].
    Leave,
}

/// Computes the configuration that results from `change`, with the checks that do not depend on
/// server state.
pub(crate) fn apply_change(
    current: &Configuration,
    change: Change,
) -> Result<Configuration, ChangeRefusal> {
    let Some(members) = current.members() else {
        // A joining server has no members to change.
        return Err(ChangeRefusal::NoEffect);
    };

    // The only way out of a joint configuration is to its new members (§6).
    if matches!(change, Change::Leave) {
        return if current.is_joint() {
            Ok(Configuration::from(members.clone()))
        } else {
            Err(ChangeRefusal::NotJoint)
        };
    }
    if current.is_joint() {
        return Err(ChangeRefusal::Joint);
    }

    if let Change::Replace {
        members: next,
        leave,
    } = change
    {
        return enter_joint(members, next, leave);
    }

    let next = apply_simple_change(members, &change)?;
    if next == *members {
        return Err(ChangeRefusal::NoEffect);
    }

    // A single step is safe only if the old and new quorums overlap (dissertation 4.1). Majorities
    // that differ by one voter always do, but custom quorums may not.
    match members.disjoint_from(&next) {
        None => Ok(Configuration::from(next)),
        Some(pair) => Err(ChangeRefusal::Disjoint(pair)),
    }
}

/// Computes the joint configuration that replaces `old` with `new` (§6).
fn enter_joint(old: &Members, new: Members, leave: Leave) -> Result<Configuration, ChangeRefusal> {
    let new = new
        .inherit_from(old)
        .map_err(ChangeRefusal::Configuration)?;
    if new == *old {
        return Err(ChangeRefusal::NoEffect);
    }
    Ok(Configuration::joint(old.clone(), new, leave))
}

/// Computes the members after a change that does not use joint consensus (dissertation 4.1).
fn apply_simple_change(members: &Members, change: &Change) -> Result<Members, ChangeRefusal> {
    let voters = members.voters();
    let learners = members.learners();
    let (next_voters, next_learners) = match *change {
        Change::AddVoter(id) => (with(voters, id), without(learners, id)),
        Change::AddLearner(id) => (without(voters, id), with(learners, id)),
        Change::Remove(id) => (without(voters, id), without(learners, id)),
        Change::SetQuorums(quorums) => {
            return members
                .clone()
                .with_quorums(quorums)
                .map_err(ChangeRefusal::Configuration);
        }
        Change::SetAddress(id, ref address) => {
            return Ok(members.clone().with_address(id, Arc::clone(address)));
        }
        // `apply_change` handles these two itself, and never passes them here.
        Change::Replace { .. } | Change::Leave => return Ok(members.clone()),
    };

    if next_voters == voters && next_learners == learners {
        return Err(ChangeRefusal::NoEffect);
    }
    replace_servers(members, next_voters, next_learners).map_err(ChangeRefusal::Configuration)
}

fn replace_servers(
    members: &Members,
    voters: Vec<ServerId>,
    learners: Vec<ServerId>,
) -> Result<Members, ConfigurationError> {
    // Custom quorum sizes are valid only for the voters that they were set for.
    let next = if voters == members.voters() {
        Members::new(voters)?.with_quorums(members.quorums())?
    } else {
        Members::new(voters)?
    };
    next.with_learners(learners)?.inherit_from(members)
}

fn with(ids: &[ServerId], id: ServerId) -> Vec<ServerId> {
    let mut ids = ids.to_vec();
    if !ids.contains(&id) {
        ids.push(id);
    }
    ids
}

fn without(ids: &[ServerId], id: ServerId) -> Vec<ServerId> {
    ids.iter().copied().filter(|&other| other != id).collect()
}

/// Changing the membership.
impl<C: Command, O: Observer> Server<C, O> {
    /// Proposes a membership change and returns the position of its log entry.
    ///
    /// The new configuration takes effect immediately, but it is final only once that entry is
    /// committed.
    ///
    /// # Errors
    ///
    /// Returns a [`ChangeRefusal`] if this server is not the leader, if another change is in
    /// progress, or if the change is unsafe or has no effect.
    pub fn change_configuration(
        &mut self,
        now: Time,
        change: Change,
    ) -> Result<Position, ChangeRefusal> {
        self.set_now(now);
        self.check_change_allowed(&change)?;
        let next = apply_change(self.configuration(), change)?;

        // A joint configuration is left only once it is committed (§6), unless that rule is
        // disabled.
        let leave_immediately = next.is_joint() && !self.config.rule_enabled(Rule::LeaveCommitted);
        let position = self.append_as_leader(Payload::Configuration(Arc::new(next)));
        if leave_immediately && let Ok(next) = apply_change(self.configuration(), Change::Leave) {
            self.append_as_leader(Payload::Configuration(Arc::new(next)));
        }
        Ok(position)
    }

    fn check_change_allowed(&self, change: &Change) -> Result<(), ChangeRefusal> {
        let RoleState::Leader(leader) = &self.role else {
            let leader = self.leader();
            return Err(ChangeRefusal::NotLeader { leader });
        };

        // Until the leader has committed an entry from its own term, it may be unaware of a change
        // that an earlier leader started (dissertation 4.1, as corrected by Ongaro in July 2015).
        if self.commit < leader.first_index && self.config.rule_enabled(Rule::ChangeInOwnTerm) {
            return Err(ChangeRefusal::NothingCommittedYet {
                first: leader.first_index,
            });
        }

        // Only consecutive configurations are sure to have overlapping quorums, so changes must
        // not overlap in time (dissertation 4.1).
        let index = self.configuration_index();
        if index > self.commit && self.config.rule_enabled(Rule::OneChange) {
            return Err(ChangeRefusal::AnotherUnderWay { index });
        }

        // The target of a transfer must catch up, so the log stops growing (dissertation 3.10).
        if leader.transfer.is_some() {
            return Err(ChangeRefusal::TransferUnderWay);
        }

        // A new voter that is far behind could stall commits (dissertation 4.2.1).
        if self.config.require_catch_up
            && let Some(server) = self.lagging_new_voter(change)
        {
            let round = self
                .progress_of(server)
                .map(|progress| progress.catch_up().round);
            return Err(ChangeRefusal::NotCaughtUp { server, round });
        }
        Ok(())
    }

    fn lagging_new_voter(&self, change: &Change) -> Option<ServerId> {
        let voters: &[ServerId] = match change {
            Change::AddVoter(id) => core::slice::from_ref(id),
            Change::Replace { members, .. } => members.voters(),
            _ => &[],
        };

        let timeout_us = self.config.election_timeout_max_us;
        let is_ready = |progress: &Progress| progress.is_caught_up(self.now, timeout_us);
        voters.iter().copied().find(|&id| {
            id != self.config.id
                && !self.configuration().is_voter(id)
                && !self.progress_of(id).is_some_and(is_ready)
        })
    }

    /// Puts a newly appended configuration into effect, without waiting for it to commit (§6).
    pub(crate) fn configuration_appended(&mut self, index: Index, next: &Arc<Configuration>) {
        self.configurations.push(index, Arc::clone(next));
        self.note(Note::ConfigurationAppended { index });
        self.configuration_changed();
    }

    /// Recomputes whether this server may campaign and, on a leader, the set of followers.
    pub(crate) fn configuration_changed(&mut self) {
        let me = self.config.id;

        // A server that is being removed still campaigns, because it may be the only one that can
        // win until the change is committed (dissertation 4.2.2).
        let has_vote = if self.config.rule_enabled(Rule::RemovedCampaigns) {
            self.counted_as_voter || self.configurations.is_active_voter(self.commit, me)
        } else {
            self.configuration().is_voter(me)
        };
        self.may_campaign = has_vote && self.config.campaigns;
        self.was_member |= self.configurations.ever_contained(me);

        self.reconcile_followers();
    }

    fn reconcile_followers(&mut self) {
        let RoleState::Leader(leader) = &mut self.role else {
            return;
        };
        let others = self.configurations.others(self.commit, self.config.id);

        // A removed server may be erased and added again while its replies are still in flight.
        // A new round tells those replies from later ones.
        let before = leader.followers.len();
        leader
            .followers
            .retain(|follower| others.contains(&follower.id()));
        if leader.followers.len() < before {
            leader.increment_round();
            leader.round_after_removal = leader.round;
        }

        // Both lists are sorted by ID, so a mismatch means that the follower is new.
        let last = self.log.last().index;
        for (slot, id) in others.into_iter().enumerate() {
            let id_in_slot = leader.followers.get(slot).map(Progress::id);
            if id_in_slot != Some(id) {
                let follower = Progress::new(id, last, leader.round_after_removal, self.now);
                leader.followers.insert(slot, follower);
            }
        }
        self.replication_due = true;
    }

    /// Lets a learner or a removed server campaign if it has just refused a candidate that
    /// considers it a voter.
    ///
    /// The candidate's log is older than ours, but may have an entry that we lack, which makes us a
    /// voter and may never be committed. This can block the other servers: the candidate may need
    /// our vote, which we refuse, while the servers without the entry need the candidate's vote. We
    /// may then be the only server that can win.
    ///
    /// This does not apply if the candidate's log is a prefix of ours. It then has no entry that we
    /// lack, and is merely behind.
    pub(crate) fn consider_campaigning(&mut self, refusal: Option<VoteRefusal>) {
        let Some(VoteRefusal::LogBehind { candidate, .. }) = refusal else {
            return;
        };
        if self.may_campaign || self.counted_as_voter {
            return;
        }

        // A joining server has no members yet, so it could not win an election.
        let configuration = self.configuration();
        let is_non_voter =
            configuration.members().is_some() && !configuration.is_voter(self.config.id);
        if !is_non_voter || self.log.contains(candidate) {
            return;
        }

        self.counted_as_voter = true;
        self.configuration_changed();
        if self.may_campaign {
            self.reset_election_timer(TimerReason::CountedAsVoter);
        }
    }

    /// Returns whether this server is outside its configuration, and is a candidate only because of
    /// [`Self::consider_campaigning`].
    ///
    /// No leader will contact such a server, so it must give up when its election times out.
    /// Otherwise it would disrupt the cluster forever (dissertation 4.2.3).
    pub(crate) fn campaigns_as_non_member(&self) -> bool {
        if !self.counted_as_voter || matches!(self.role, RoleState::Follower { .. }) {
            return false;
        }

        // A voter whose removal is not yet committed has another reason to campaign.
        let me = self.config.id;
        !self.configuration().contains(me) && !self.configurations.is_active_voter(self.commit, me)
    }

    /// Reverses [`Self::consider_campaigning`].
    pub(crate) fn stop_campaigning_as_non_voter(&mut self) {
        if self.counted_as_voter {
            self.counted_as_voter = false;
            self.configuration_changed();
        }
    }

    /// Returns whether this server leads without being a voter in `latest`, and has committed an
    /// entry from its own term, so that a voter can take over.
    fn should_step_down(&self, latest: &Configuration) -> bool {
        matches!(&self.role, RoleState::Leader(leader) if self.commit >= leader.first_index)
            && !latest.is_voter(self.config.id)
    }

    /// Runs any actions that were waiting for a configuration to be committed. Called when the
    /// commit index advances or a leadership transfer ends.
    #[inline(always)]
    pub(crate) fn check_configuration_committed(&mut self) {
        let (index, latest) = self.configurations.latest();
        if *index > self.commit {
            // A follower can learn of several changes at once. If an earlier one is now committed,
            // the configuration in which this server could lead may no longer be active.
            if !self.is_leader() {
                self.configuration_changed();
            }
            return;
        }

        let is_announced = *index <= self.committed_configuration_index;
        let is_finished = !latest.is_joint() && !self.should_step_down(latest);
        if is_announced && is_finished {
            return;
        }

        let (index, latest) = (*index, Arc::clone(latest));
        self.on_configuration_committed(index, &latest);
    }

    /// Announces that `latest` is committed, and takes the leader's next step in the change.
    ///
    /// That step may have to wait, so this can run more than once for the same configuration.
    fn on_configuration_committed(&mut self, index: Index, latest: &Configuration) {
        let is_new = index > self.committed_configuration_index;
        if is_new {
            self.committed_configuration_index = index;
            self.note(Note::ConfigurationCommitted { index });
            // Send the commit index to removed servers before dropping them as followers.
            if self.is_leader() {
                self.send_heartbeats();
                self.replicate();
            }
            self.configuration_changed();
        }

        let RoleState::Leader(leader) = &self.role else {
            return;
        };
        // Leaving is a change too, so two of the conditions in `check_change_allowed` apply.
        let may_change = leader.transfer.is_none() && self.commit >= leader.first_index;
        if latest.is_joint() && latest.leave() == Leave::Automatic && may_change {
            // The old members can no longer decide alone, so the new ones can take over (§6).
            if let Ok(next) = apply_change(latest, Change::Leave) {
                self.append_as_leader(Payload::Configuration(Arc::new(next)));
            }
        } else if !latest.is_voter(self.config.id) {
            // A removed leader steps down once the change is committed (dissertation 4.2.2).
            // One that was elected after that has first committed an entry from its own term.
            let reason = if is_new {
                StepDownReason::Removed { index }
            } else {
                StepDownReason::OthersCanLead
            };
            self.become_follower(None, reason);
        }
    }
}

impl<C, O> Server<C, O> {
    /// Returns the configuration in use: the latest one in the log, whether or not it is committed.
    pub fn configuration(&self) -> &Configuration {
        &self.configurations.latest().1
    }

    /// Returns whether this server knows that its removal is committed, so that it can be shut down
    /// permanently.
    ///
    /// Check this after each [`Output::Apply`](crate::Output::Apply), and note these limitations:
    ///
    /// - If the leader's last message is lost, the server never learns of its removal. The
    ///   requester can shut it down instead, once the change is committed.
    /// - A server that is added back with its old disk returns `true` until it learns of the
    ///   addition.
    /// - A server that restarts from a snapshot that does not include it returns `false`, so
    ///   persist the result if you need it later.
    pub fn was_removed(&self) -> bool {
        let (index, latest) = self.configurations.latest();
        self.was_member && *index <= self.commit && !latest.contains(self.config.id)
    }

    /// Returns the log index of [`Server::configuration`].
    ///
    /// For a configuration that came from a snapshot, this is the snapshot's last index. For the
    /// initial configuration, it is 0.
    pub fn configuration_index(&self) -> Index {
        self.configurations.latest().0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn compaction_keeps_the_last_covered_configuration_as_base() {
        let with_voters = |voters: u64| {
            let voters = (1..=voters).map(ServerId).collect();
            Arc::new(Configuration::new(voters).expect("voters"))
        };
        let log = Log::<Vec<u8>>::default();
        let mut configurations = LogConfigurations::new((Index(0), with_voters(1)), &log);
        for index in 2..6 {
            configurations.push(Index(index), with_voters(index));
        }

        configurations.compact(Index(4));
        assert_eq!(configurations.base, (Index(4), with_voters(4)));
        assert_eq!(configurations.entries, [(Index(5), with_voters(5))]);
    }
}
