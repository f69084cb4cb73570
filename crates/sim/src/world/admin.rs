//! Administrative actions: leadership transfer, membership changes and changes to settings.

use std::sync::Arc;

use raftworks_core::{Change, ChangeRefusal, Leave, ServerId, Term};

use super::World;
use crate::action::{AdminRefusal, FailedPrecondition, MemberChange, Selector, SkipReason};
use crate::host::{Disk, NodeInput, NodeReply, PendingWrite, host_index};
use crate::observer::Observer;
use crate::settings::{MemberSettings, Setting};

impl World {
    /// Asks a server to transfer its leadership. `groups` holds the targets, then the recipients of
    /// the request.
    pub(super) fn transfer(
        &mut self,
        groups: &[Vec<ServerId>],
        observer: &mut dyn Observer,
    ) -> Result<(), SkipReason> {
        let [targets, recipients] = groups else {
            return Err(SkipReason::NothingToDo);
        };

        // Transfer to the first target other than the server that receives the request.
        let by = self.first_running(recipients)?;
        let target = match targets.iter().copied().find(|&target| target != by) {
            Some(target) => target,
            None if self.hosts[host_index(by)].is_leader() => return Err(SkipReason::NothingToDo),
            // Let the server itself report that it is not the leader.
            None => by,
        };
        self.run_operator_request(by, NodeInput::TransferLeadership(target), observer)
    }

    /// Asks a server to change the membership. `groups` holds the target of the change, then the
    /// recipients of the request.
    pub(super) fn change_members(
        &mut self,
        change: &MemberChange,
        groups: &[Vec<ServerId>],
        observer: &mut dyn Observer,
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

        let before = self.hosts[host_index(by)].node.configuration().all();
        match self.run_operator_request(by, NodeInput::ChangeMembership(change), observer) {
            Ok(()) => {}
            // Removing a joining server that is not a member yet only calls off its addition.
            Err(reason @ SkipReason::Refused(AdminRefusal::Change(ChangeRefusal::NoEffect))) => {
                let was_joining = self.operator.cancel(|id| Some(id) == removed);
                if !was_joining {
                    return Err(reason);
                }
            }
            Err(reason) => return Err(reason),
        }

        // If this change removed a joining server, the operator must not add it again.
        let after = self.hosts[host_index(by)].node.configuration().members();
        let has_left =
            |id| before.contains(&id) && !after.is_some_and(|members| members.contains(id));
        self.operator.cancel(has_left);
        Ok(())
    }

    /// Crashes a server and restarts it with `members` as its configuration, bypassing consensus.
    pub(super) fn force_members(
        &mut self,
        members: &MemberSettings,
        on: &Selector,
        servers: &[ServerId],
        observer: &mut dyn Observer,
    ) -> Result<(), SkipReason> {
        let &[id] = servers else {
            return Err(SkipReason::Ambiguous(on.clone()));
        };

        let refused = |error| SkipReason::Refused(AdminRefusal::Members(error));
        let members = members.build().map_err(refused)?;
        let initial = self.cx.settings.initial_members().into();
        if self.hosts[host_index(id)].disk.is_corrupt() {
            return Err(SkipReason::CorruptDisk(id));
        }

        // This server will have the most up-to-date log, so no other could be elected. It must
        // therefore be eligible itself.
        let node = &self.hosts[host_index(id)].node;
        if !members.voters().contains(&id) || !node.config().campaigns {
            return Err(SkipReason::NotPossible(FailedPrecondition::MayNotLead(id)));
        }

        let force = |disk: &Disk| disk.saved().force_members(&initial, members.clone());
        // Validate first, so that a refused request does not crash the server. The crash can only
        // remove data from the disk, which cannot cause a new refusal.
        force(&self.hosts[host_index(id)].disk).map_err(refused)?;

        self.driver(id, observer).crash();
        let disk = &mut self.hosts[host_index(id)].disk;
        let (write, entry) = force(disk).map_err(refused)?;
        self.operator.cancel(|_| true);

        disk.begin(PendingWrite {
            id: write.id,
            hard_state: write.hard_state,
            log: write.log,
            snapshot: write.snapshot,
            compact: write.compact,
            done_at: self.cx.now,
            entries: vec![entry],
            // No leader created this entry, so the write counts toward no quorum.
            term: Term(0),
            issued_in: self.cx.event.number,
            removes_stale_log: false,
            records: None,
        });
        disk.finish(|write| observer.on_write_completed(id, write));

        observer.on_forced_reconfiguration(id);
        self.driver(id, observer).restart();
        Ok(())
    }

    /// Tells the leader to count `servers` toward quorums again.
    pub(super) fn readmit(
        &mut self,
        servers: &[ServerId],
        observer: &mut dyn Observer,
    ) -> Result<(), SkipReason> {
        let leader = self.leader().ok_or(SkipReason::NoMatch(Selector::Leader))?;
        self.run_operator_request(leader, NodeInput::Readmit(servers.to_vec()), observer)
    }

    /// Applies a setting to all servers, including crashed ones. Changes nothing if any server's
    /// resulting settings would be invalid.
    pub(super) fn change_setting(
        &mut self,
        setting: Setting,
        observer: &mut dyn Observer,
    ) -> Result<(), SkipReason> {
        let mut settings = (*self.cx.settings).clone();
        settings.set(setting);
        if settings == *self.cx.settings {
            return Err(SkipReason::NothingToDo);
        }

        for host in &self.hosts {
            settings
                .server_config(host.id)
                .check()
                .map_err(|error| SkipReason::Refused(AdminRefusal::Settings(error)))?;
        }

        self.cx.settings = Arc::new(settings);
        observer.on_timing_changed();
        self.network.init_transport_security(&self.cx);
        for id in self.resolve(&Selector::All) {
            self.driver(id, observer).reconfigure();
        }
        Ok(())
    }

    /// Passes an operator's request to a node, and converts a refusal into a reason for skipping.
    fn run_operator_request(
        &mut self,
        id: ServerId,
        input: NodeInput,
        observer: &mut dyn Observer,
    ) -> Result<(), SkipReason> {
        match self.driver(id, observer).operate(input) {
            NodeReply::Refused(refusal) => Err(SkipReason::Refused(refusal)),
            NodeReply::Ignored => Err(SkipReason::NothingToDo),
            _ => Ok(()),
        }
    }

    fn first_running(&self, servers: &[ServerId]) -> Result<ServerId, SkipReason> {
        let is_running = |&id: &ServerId| self.hosts[host_index(id)].is_running();
        servers
            .iter()
            .copied()
            .find(is_running)
            .ok_or(SkipReason::NothingToDo)
    }
}

/// Converts `change` for the core, given the servers that its target resolved to.
///
/// # Errors
///
/// Fails if the change has no target, or if its members are invalid.
pub fn to_core_change(change: &MemberChange, target: &[ServerId]) -> Result<Change, SkipReason> {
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
