//! Administrative actions: leadership transfer, membership changes, snapshots and changes to
//! settings.

use std::sync::Arc;

use raftworks_core::{Change, ChangeRefusal, Leave, ServerId, Term};

use super::World;
use crate::node::disk::{Disk, PendingWrite};
use crate::node::host::initial_members;
use crate::node::raft::{NodeInput, NodeReply};
use crate::world::action::{AdminRefusal, MemberChange, Selector, SkipReason};
use crate::world::settings::{MemberSettings, Setting};

impl World {
    pub(crate) fn transfer(&mut self, groups: &[Vec<ServerId>]) -> Result<(), SkipReason> {
        let [targets, recipients] = groups else {
            return Err(SkipReason::NothingToDo);
        };
        // Transfer to the first target other than the server that receives the request.
        let by = self.first_running(recipients)?;
        let id = self.hosts[by].id;
        let target = targets.iter().copied().find(|&target| target != id);
        let target = match target {
            Some(target) => target,
            None if self.hosts[by].is_leader() => return Err(SkipReason::NothingToDo),
            // Let the server itself report that it is not the leader.
            None => id,
        };
        self.run_operator_request(by, NodeInput::TransferLeadership(target))
    }

    pub(crate) fn change_members(
        &mut self,
        change: &MemberChange,
        groups: &[Vec<ServerId>],
    ) -> Result<(), SkipReason> {
        let [target, recipients] = groups else {
            return Err(SkipReason::NothingToDo);
        };
        let by = self.first_running(recipients)?;
        let change = to_core_change(change, target)?;
        let removed = match change {
            Change::Remove(id) => Some(id),
            _ => None,
        };
        let before = self.hosts[by].node.configuration().all();
        match self.run_operator_request(by, NodeInput::ChangeMembership(change)) {
            // Removing a joining server that is not a member yet only calls off its addition.
            Err(SkipReason::Refused(AdminRefusal::Change(ChangeRefusal::NoEffect)))
                if self.operator.cancel(|id| Some(id) == removed) => {}
            result => result?,
        }
        let after = self.hosts[by].node.configuration().members();
        let has_left = |id| before.contains(&id) && !after.is_some_and(|it| it.contains(id));
        self.operator.cancel(has_left);
        Ok(())
    }

    /// Crashes a server and restarts it with `members` as its configuration, bypassing consensus.
    pub(super) fn force_members(
        &mut self,
        members: &MemberSettings,
        on: &Selector,
        servers: &[ServerId],
    ) -> Result<(), SkipReason> {
        let &[id] = servers else {
            return Err(SkipReason::Ambiguous(on.clone()));
        };
        let refused = |error| SkipReason::Refused(AdminRefusal::Members(error));
        let members = members.build().map_err(refused)?;
        let initial = initial_members(&self.settings).into();
        let host_index = World::host_index(id);
        if self.hosts[host_index].disk.is_corrupt() {
            return Err(SkipReason::CorruptDisk(id));
        }
        // This server will have the most up-to-date log, so no other could be elected. It must
        // therefore be eligible itself.
        let node = &self.hosts[host_index].node;
        if !members.voters().contains(&id) || !node.config().campaigns {
            return Err(SkipReason::NotPossible(
                crate::world::action::FailedPrecondition::MayNotLead(id),
            ));
        }
        let force = |disk: &Disk| disk.saved().force_members(&initial, members.clone());
        // Validate first, so that a refused request does not crash the server. The crash can only
        // remove data from the disk, which cannot cause a new refusal.
        force(&self.hosts[host_index].disk).map_err(refused)?;
        self.crash(host_index);
        let disk = &mut self.hosts[host_index].disk;
        let (write, entry) = force(disk).map_err(refused)?;
        self.forced_terms.push(entry.term);
        self.operator.cancel(|_| true);
        disk.begin(PendingWrite {
            id: write.id,
            hard_state: write.hard_state,
            log: write.log,
            snapshot: write.snapshot,
            compact: write.compact,
            done_at: self.now,
            entries: vec![entry],
            // No leader created this entry, so the write counts toward no quorum.
            term: Term(0),
            issued_in: self.event.number,
            removes_stale_log: false,
            records: None,
        });
        disk.finish(|write| self.checker.on_write_completed(id, write));
        self.checker.on_forced_reconfiguration(id);
        self.restart(host_index);
        Ok(())
    }

    pub(super) fn snapshot_now(&mut self, host_index: usize) -> bool {
        let is_running = self.hosts[host_index].is_running();
        if let Some(driver) = self.external_driver() {
            return is_running && (driver.compact)(self, host_index);
        }
        if !is_running || !self.take_snapshot(host_index) {
            return false;
        }
        // Poll the server for the disk write that records the snapshot.
        self.drain_outputs(host_index);
        true
    }

    /// Tells the leader to count `servers` toward quorums again.
    pub(super) fn readmit(&mut self, servers: &[ServerId]) -> Result<(), SkipReason> {
        let leader = self.leader();
        let leader = leader.ok_or(SkipReason::NoMatch(Selector::Leader))?;
        self.run_operator_request(
            World::host_index(leader),
            NodeInput::Readmit(servers.to_vec()),
        )
    }

    /// Applies a setting to all servers, including crashed ones. Changes nothing if any server's
    /// resulting settings would be invalid.
    pub(super) fn change_setting(&mut self, setting: Setting) -> Result<(), SkipReason> {
        let mut settings = (*self.settings).clone();
        settings.set(setting);
        if settings == *self.settings {
            return Err(SkipReason::NothingToDo);
        }
        for host in &self.hosts {
            let result = settings.server_config(host.id).check();
            result.map_err(|error| SkipReason::Refused(AdminRefusal::Settings(error)))?;
        }
        self.settings = Arc::new(settings);
        self.checker.on_timing_changed();
        self.init_transport_security();
        for host in self.hosts.iter_mut().filter(|_| self.external.is_none()) {
            let config = self.settings.server_config(host.id);
            let reply = host.step(self.now, NodeInput::SetConfig(config));
            debug_assert_eq!(reply, NodeReply::Accepted, "it was checked");
            host.set_apply_latency(self.now, self.settings.server_apply_latency(host.id));
        }
        Ok(())
    }

    /// Passes an operator's request to a node, and converts a refusal into a reason for skipping.
    fn run_operator_request(
        &mut self,
        host_index: usize,
        input: NodeInput,
    ) -> Result<(), SkipReason> {
        match self.operate(host_index, input) {
            NodeReply::Refused(refusal) => Err(SkipReason::Refused(refusal)),
            NodeReply::Ignored => Err(SkipReason::NothingToDo),
            _ => Ok(()),
        }
    }

    /// Returns the host index of the first of `servers` that is up and not paused.
    fn first_running(&self, servers: &[ServerId]) -> Result<usize, SkipReason> {
        let mut host_indexes = servers.iter().map(|&id| World::host_index(id));
        let is_running =
            |host_index: &usize| self.hosts[*host_index].up && !self.hosts[*host_index].paused;
        host_indexes.find(is_running).ok_or(SkipReason::NothingToDo)
    }
}

pub(crate) fn to_core_change(
    change: &MemberChange,
    target: &[ServerId],
) -> Result<Change, SkipReason> {
    let target = || target.first().copied().ok_or(SkipReason::NothingToDo);
    Ok(match change {
        MemberChange::AddVoter(_) => Change::AddVoter(target()?),
        MemberChange::AddLearner(_) => Change::AddLearner(target()?),
        MemberChange::Remove(_) => Change::Remove(target()?),
        MemberChange::Leave => Change::Leave,
        MemberChange::Quorums(quorums) => Change::SetQuorums(*quorums),
        MemberChange::Replace { members, stay } => Change::Replace {
            members: members
                .build()
                .map_err(|error| SkipReason::Refused(AdminRefusal::Members(error)))?,
            leave: if *stay {
                Leave::OnRequest
            } else {
                Leave::Automatic
            },
        },
    })
}
