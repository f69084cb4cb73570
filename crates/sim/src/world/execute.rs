//! Applies an action, such as crashing a server or partitioning the network, to the simulated
//! cluster. An action names its servers with selectors, such as `leader`.
//!
//! An action runs in two phases: its selectors are resolved to server IDs, and then it is applied
//! to those servers. Helpers that return `bool` report whether they changed anything, so that an
//! action without effect is recorded as skipped.

use raftworks_core::ServerId;

use crate::action::{Action, Attack, Author, Fault, InFlightPolicy, SkipReason, require_change};
use crate::driver::Driver;
use crate::event::EventKind;
use crate::host::{NodeInput, host_index};
use crate::kv::ClientId;
use crate::message::MessageId;
use crate::net::link::Link;
use crate::observer::Observer;
use crate::world::World;
use crate::world::targets::Groups;

#[expect(
    clippy::redundant_closure_for_method_calls,
    reason = "a method of `Driver` is not generic over the driver's lifetime"
)]
impl World {
    /// Returns whether `action` would have an effect now.
    pub fn has_effect(&self, action: &Action) -> bool {
        self.skip_reason(action).is_none()
    }

    /// Returns why `action` would be skipped now, if it would. Tries it on a clone of the world, to
    /// avoid duplicating each action's preconditions.
    pub fn skip_reason(&self, action: &Action) -> Option<SkipReason> {
        let mut trial = self.clone();
        trial.perform_action(action.clone(), Author::User, &mut ());
        match trial.cx.event.kind {
            EventKind::Acted { ref skipped, .. } => skipped.clone(),
            _ => Some(SkipReason::NothingToDo),
        }
    }

    /// Performs an action and records it in the current event.
    pub(super) fn perform_action(
        &mut self,
        action: Action,
        author: Author,
        observer: &mut dyn Observer,
    ) {
        let (groups, skipped) = match self.resolve_action(&action) {
            Ok(groups) => {
                let outcome = self.execute_action(&action, &groups, observer);
                let skipped = outcome.err().map(|skipped| match skipped {
                    SkipReason::NothingToDo => self.diagnose_skip(&action, &groups),
                    other => other,
                });
                (groups, skipped)
            }
            Err(skipped) => (Vec::new(), Some(skipped)),
        };

        if author == Author::User && skipped.is_none() {
            self.record_user_request(&action);
        }

        self.cx.event.kind = EventKind::Acted {
            action,
            groups,
            author,
            skipped,
        };
    }

    fn execute_action(
        &mut self,
        action: &Action,
        groups: &Groups,
        observer: &mut dyn Observer,
    ) -> Result<(), SkipReason> {
        let targets = groups.first().map_or(&[][..], Vec::as_slice);
        let changed = match action {
            Action::Crash(_) => self.for_each_host(targets, observer, |host| host.crash()),
            Action::Restart(_) => return self.restart(targets, observer),
            Action::Pause(_) => self.for_each_host(targets, observer, |host| host.pause()),
            Action::Resume(_) => self.for_each_host(targets, observer, |host| host.resume()),
            Action::TimeOut(_) => self.for_each_host(targets, observer, |host| {
                host.start_election(NodeInput::TimeOut)
            }),
            Action::Campaign(_) => self.for_each_host(targets, observer, |host| {
                host.start_election(NodeInput::Campaign)
            }),
            Action::Snapshot(_) => {
                self.for_each_host(targets, observer, |host| host.snapshot_now())
            }
            Action::Wipe(_) => self.for_each_host(targets, observer, |host| host.wipe()),

            Action::Cut { in_flight, .. } => self.cut(groups, *in_flight),
            Action::Restore { .. } => self.network.for_each_link(groups, Link::restore),
            Action::SetLink { change, .. } => self.network.change_links(&self.cx, groups, *change),
            Action::Partition(_, in_flight) => self.partition(groups, *in_flight),
            Action::Heal => {
                let has_healed = self.network.heal_links(&self.cx);
                let had_taps = self.network.remove_taps();
                has_healed || had_taps
            }
            Action::Settle | Action::SettleAll => {
                self.start_recovery_phase(targets, *action == Action::SettleAll, observer);
                true
            }

            Action::Drop(id) => {
                let slot = self.find_message(*id)?;
                self.network.drop_message(&mut self.cx, slot)
            }
            Action::Duplicate(id) => {
                let slot = self.find_message(*id)?;
                self.network
                    .duplicate_message(&mut self.cx, &self.hosts, slot)
            }
            Action::Hold(id) => self.network.hold_message(&self.cx, self.find_message(*id)?),
            Action::Release(id) => self
                .network
                .release_message(&self.cx, self.find_message(*id)?),

            Action::Write { .. } | Action::Read { .. } | Action::CompareAndSet { .. } => {
                let mut user = self.client_driver(ClientId::USER, observer);
                if !user.submit_user_request(action, targets.first().copied()) {
                    return Err(SkipReason::ClientBusy);
                }
                true
            }
            Action::SendAgain { .. } => {
                self.needs_routing = true;
                self.client_driver(ClientId::USER, observer)
                    .resend_user_request(targets.first().copied())
            }
            Action::WriteOnce {
                client, key, value, ..
            } => {
                self.prepare_manual_client(*client)?;
                self.client_driver(*client, observer)
                    .write_once(key, value, targets[0]);
                true
            }
            Action::ReadOnce {
                client, key, mode, ..
            } => {
                self.prepare_manual_client(*client)?;
                self.client_driver(*client, observer)
                    .read_once(key, *mode, targets[0]);
                true
            }
            Action::Submit {
                client,
                key,
                value,
                to,
            } => {
                // An existing manual client skips the check, because here it need not be idle.
                if !self.has_manual_client(*client) {
                    self.prepare_manual_client(*client)?;
                }

                let route = self.route_to(to, targets, *client);
                let mut driver = self.client_driver(*client, observer);
                if !driver.submit(key, value.as_deref(), route) {
                    return Err(SkipReason::ClientBusy);
                }
                self.needs_routing = true;
                true
            }
            Action::StopRetrying => self.client_driver(ClientId::USER, observer).stop_retrying(),
            Action::Load(is_on) => self.switch_load(*is_on, observer),
            &Action::Abandon(client) => {
                if !self.has_manual_client(client) {
                    return Err(SkipReason::NothingToDo);
                }
                self.client_driver(client, observer).abandon_user_request()
            }

            Action::Transfer { .. } => return self.transfer(groups, observer),
            Action::Change { change, .. } => return self.change_members(change, groups, observer),
            Action::AddServer => return self.add_server(observer),
            Action::ForceMembers { members, on } => {
                return self.force_members(members, on, targets, observer);
            }
            Action::Readmit(_) => return self.readmit(targets, observer),
            Action::Switch(setting) => return self.change_setting(*setting, observer),

            Action::Fault(fault) => return self.inject(fault, groups, observer),
            Action::Attack(attack) => return self.attack(attack, groups, observer),
            // This concerns only the script that is driving the world.
            Action::TakeOver => true,
        };
        require_change(changed)
    }

    fn cut(&mut self, groups: &Groups, in_flight: InFlightPolicy) -> bool {
        let mut changed = self
            .network
            .for_each_link(groups, |link| link.set_cut(true));
        if in_flight == InFlightPolicy::Drop {
            let is_cut = |from, to| groups[0].contains(&from) && groups[1].contains(&to);
            changed |= self.network.drop_in_flight(&self.cx, is_cut);
        }
        changed
    }

    fn partition(&mut self, groups: &Groups, in_flight: InFlightPolicy) -> bool {
        let mut changed = self.network.partition(groups);
        if in_flight == InFlightPolicy::Drop {
            let is_cut = |from, to| are_separated(groups, from, to);
            changed |= self.network.drop_in_flight(&self.cx, is_cut);
        }
        changed
    }

    fn restart(
        &mut self,
        servers: &[ServerId],
        observer: &mut dyn Observer,
    ) -> Result<(), SkipReason> {
        let has_restarted = self.for_each_host(servers, observer, |host| host.restart());

        let mut failed = servers.to_vec();
        failed.retain(|&id| {
            let host = &self.hosts[host_index(id)];
            !host.up && host.disk.is_corrupt()
        });
        self.cx.event.failed_restarts = failed;

        match self.cx.event.restart_failure() {
            _ if has_restarted => Ok(()),
            Some(reason) => Err(reason),
            None => Err(SkipReason::NothingToDo),
        }
    }

    fn inject(
        &mut self,
        fault: &Fault,
        groups: &Groups,
        observer: &mut dyn Observer,
    ) -> Result<(), SkipReason> {
        let targets = groups.first().map_or(&[][..], Vec::as_slice);
        let changed = match *fault {
            Fault::Clog { .. } => self.network.clog(&self.cx, groups),
            Fault::Unclog { .. } => self.network.unclog(&self.cx, groups),
            Fault::Flap { duty_cycle, .. } => self.network.flap(&self.cx, groups, duty_cycle),
            Fault::Shape(ref shape) => self.network.shape_links(shape, targets),
            Fault::Delay(id, us) => self.network.delay_message(self.find_message(id)?, us),
            Fault::Deliver(id) => self
                .network
                .deliver_message(&self.cx, self.find_message(id)?),
            Fault::Crash { surviving, .. } => self.for_each_host(targets, observer, |host| {
                host.crash_with_surviving_writes(surviving)
            }),
            Fault::Slow { us, .. } => {
                self.for_each_host(targets, observer, |host| host.slow_down(us))
            }
            Fault::PauseApply(_) => {
                self.for_each_host(targets, observer, |host| host.set_apply_paused(true))
            }
            Fault::ResumeApply(_) => {
                self.for_each_host(targets, observer, |host| host.set_apply_paused(false))
            }
            Fault::Stall(_, stall) => {
                self.for_each_host(targets, observer, |host| host.stall(stall))
            }
            Fault::Backup(_) => self.for_each_host(targets, observer, |host| host.back_up()),
            Fault::RollBack(_) => self.for_each_host(targets, observer, |host| host.roll_back()),
            Fault::Disk { fault, .. } => {
                self.for_each_host(targets, observer, |host| host.disk_fault(fault))
            }
            Fault::Clock { fault, .. } => {
                self.for_each_host(targets, observer, |host| host.clock_fault(fault))
            }
        };
        require_change(changed)
    }

    fn attack(
        &mut self,
        attack: &Attack,
        groups: &Groups,
        observer: &mut dyn Observer,
    ) -> Result<(), SkipReason> {
        // These three are not reported: an ordinary network can also delay messages, and
        // eavesdropping changes nothing.
        if !matches!(
            attack,
            Attack::Tap { .. } | Attack::Hold(_) | Attack::Release(_)
        ) {
            observer.on_attack();
        }

        self.network
            .attack(&mut self.cx, &self.hosts, attack, groups)?;
        match attack {
            Attack::ForgeChange(change) => self.change_members(change, groups, observer),
            _ => Ok(()),
        }
    }

    fn for_each_host(
        &mut self,
        servers: &[ServerId],
        observer: &mut dyn Observer,
        mut act: impl FnMut(&mut Driver<'_>) -> bool,
    ) -> bool {
        let mut changed = false;
        for &id in servers {
            changed |= act(&mut self.driver(id, observer));
        }
        changed
    }

    /// Returns the queue slot of a message that is in flight.
    fn find_message(&self, id: MessageId) -> Result<u32, SkipReason> {
        self.network
            .queue
            .find(id)
            .ok_or(SkipReason::NoSuchMessage(id))
    }
}

/// Returns whether a partition into `groups` cuts the links between two servers.
fn are_separated(groups: &Groups, a: ServerId, b: ServerId) -> bool {
    let group_of = |server| groups.iter().position(|group| group.contains(&server));
    match (group_of(a), group_of(b)) {
        (Some(one), Some(other)) => one != other,
        // Only a single group is also cut off from the servers that are in no group.
        (Some(_), None) | (None, Some(_)) => groups.len() == 1,
        (None, None) => false,
    }
}
