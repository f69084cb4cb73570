//! Administrative actions: leadership transfer, membership changes, snapshots and changes to
//! settings.

use std::sync::Arc;

use raftworks_core::{Change, Leave, ServerId, Term};

use super::World;
use crate::node::disk::{Disk, PendingWrite};
use crate::node::host::{Host, members_of};
use crate::node::raft::{NodeInput, NodeReply};
use crate::world::action::{MemberChange, Refusal, Selector, Skipped};
use crate::world::settings::{MemberSettings, Setting};

impl World {
    pub(crate) fn transfer(&mut self, groups: &[Vec<ServerId>]) -> Result<(), Skipped> {
        let [targets, asked] = groups else {
            return Err(Skipped::NothingToDo);
        };
        // Transfer to the first target other than the server that receives the request.
        let by = self.running(asked)?;
        let id = self.hosts[by].id;
        let target = targets.iter().copied().find(|&target| target != id);
        let target = match target {
            Some(target) => target,
            None if self.hosts[by].leads() => return Err(Skipped::NothingToDo),
            // Let the server itself report that it is not the leader.
            None => id,
        };
        self.run_operator_request(by, NodeInput::TransferLeadership(target))
    }

    pub(crate) fn change_members(
        &mut self,
        change: &MemberChange,
        groups: &[Vec<ServerId>],
    ) -> Result<(), Skipped> {
        let [who, asked] = groups else {
            return Err(Skipped::NothingToDo);
        };
        let by = self.running(asked)?;
        let change = change_of(change, who)?;
        self.run_operator_request(by, NodeInput::ChangeMembership(change))
    }

    /// Crashes a server and restarts it with `members` as its configuration, bypassing consensus.
    pub(super) fn force_members(
        &mut self,
        members: &MemberSettings,
        on: &Selector,
        servers: &[ServerId],
    ) -> Result<(), Skipped> {
        let &[id] = servers else {
            return Err(Skipped::Several(on.clone()));
        };
        let refused = |error| Skipped::Refused(Refusal::Members(error));
        let members = members.build().map_err(refused)?;
        let founders = members_of(&self.settings).into();
        let place = World::place_of(id);
        if self.hosts[place].disk.is_rotten() {
            return Err(Skipped::Unreadable(id));
        }
        // This server will have the most up-to-date log, so no other could be elected. It must
        // therefore be eligible itself.
        let server = &self.hosts[place].node;
        let leads = members.voters().contains(&id) && !members.witnesses().contains(&id);
        if !leads || !server.has_commands() || !server.config().campaigns {
            return Err(Skipped::NotPossible(
                crate::world::action::Hindrance::MayNotLead(id),
            ));
        }
        let force = |disk: &Disk| disk.saved().force_members(&founders, members.clone());
        // Validate first, so that a refused request does not crash the server. The crash can only
        // remove data from the disk, which cannot cause a new refusal.
        force(&self.hosts[place].disk).map_err(refused)?;
        self.crash(place);
        let disk = &mut self.hosts[place].disk;
        let (write, entry) = force(disk).map_err(refused)?;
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
            asked_in: self.event.number,
        });
        disk.finish(|write| self.checks.written(id, write));
        self.checks.members_forced(id);
        self.restart(place);
        Ok(())
    }

    pub(super) fn snapshot_now(&mut self, place: usize) -> bool {
        let running = |host: &Host| host.up && !host.paused;
        if !running(&self.hosts[place]) || !self.take_snapshot(place) {
            return false;
        }
        // Poll the server for the disk write that records the snapshot.
        self.drain_outputs(place);
        true
    }

    /// Tells the leader to count `servers` toward quorums again.
    pub(super) fn readmit(&mut self, servers: &[ServerId]) -> Result<(), Skipped> {
        let leader = self.leader();
        let leader = leader.ok_or(Skipped::Nobody(Selector::Leader))?;
        self.run_operator_request(
            World::place_of(leader),
            NodeInput::Readmit(servers.to_vec()),
        )
    }

    /// Applies a setting to all servers, including crashed ones. Changes nothing if any server's
    /// resulting settings would be invalid.
    pub(super) fn switch(&mut self, setting: Setting) -> Result<(), Skipped> {
        let mut settings = (*self.settings).clone();
        settings.set(setting);
        if settings == *self.settings {
            return Err(Skipped::NothingToDo);
        }
        for host in &self.hosts {
            let checked = settings.config_of(host.id).check();
            checked.map_err(|error| Skipped::Refused(Refusal::Settings(error)))?;
        }
        self.settings = Arc::new(settings);
        self.look_after_wire();
        for host in &mut self.hosts {
            let config = self.settings.config_of(host.id);
            let reply = host.step(self.now, NodeInput::SetConfig(config));
            debug_assert_eq!(reply, NodeReply::Accepted, "it was checked");
            host.set_pace(self.now, self.settings.pace_of(host.id));
        }
        Ok(())
    }

    /// Passes an operator's request to a node, and converts a refusal into a reason for skipping.
    fn run_operator_request(&mut self, place: usize, input: NodeInput) -> Result<(), Skipped> {
        match self.drive(place, input) {
            NodeReply::Refused(refusal) => Err(Skipped::Refused(refusal)),
            NodeReply::Ignored => Err(Skipped::NothingToDo),
            _ => Ok(()),
        }
    }

    /// Returns the host index of the first of `servers` that is up and not paused.
    fn running(&self, servers: &[ServerId]) -> Result<usize, Skipped> {
        let mut places = servers.iter().map(|&id| World::place_of(id));
        let runs = |place: &usize| self.hosts[*place].up && !self.hosts[*place].paused;
        places.find(runs).ok_or(Skipped::NothingToDo)
    }
}

fn change_of(change: &MemberChange, who: &[ServerId]) -> Result<Change, Skipped> {
    let who = || who.first().copied().ok_or(Skipped::NothingToDo);
    Ok(match change {
        MemberChange::AddVoter(_) => Change::AddVoter(who()?),
        MemberChange::AddLearner(_) => Change::AddLearner(who()?),
        MemberChange::AddWitness(_) => Change::AddWitness(who()?),
        MemberChange::Remove(_) => Change::Remove(who()?),
        MemberChange::Leave => Change::Leave,
        MemberChange::Quorums(quorums) => Change::SetQuorums(*quorums),
        MemberChange::Replace { members, stay } => Change::Replace {
            members: members
                .build()
                .map_err(|error| Skipped::Refused(Refusal::Members(error)))?,
            leave: if *stay {
                Leave::OnRequest
            } else {
                Leave::Automatic
            },
        },
    })
}
