//! Applies an action, such as crashing a server or partitioning the network, to the simulated
//! cluster. An action names its servers with selectors, such as `leader`.
//!
//! An action runs in two phases: its selectors are resolved to server IDs, and then it is applied
//! to those servers. Helpers that return `bool` report whether they changed anything, so that an
//! action without effect is recorded as skipped.

use raftworks_core::ServerId;

use crate::action::{
    Action, Attack, Author, FailedPrecondition, Fault, InFlightPolicy, MemberChange, MessageFilter,
    Recipient, Selector, SkipReason, Topology, require_change,
};
use crate::client::{Client, Route, load_client, manual_client};
use crate::driver::Driver;
use crate::event::EventKind;
use crate::host::{Host, NodeInput, host_index};
use crate::kv::ClientId;
use crate::message::MessageId;
use crate::net::link::Link;
use crate::observer::Observer;
use crate::settings::MemberSettings;
use crate::world::World;

/// The servers that an action's selectors resolved to, one group per selector:
///
/// - An action on servers or a client request: its target, unless that is left to the default.
/// - An action on links: the senders, the receivers, and any new receivers of a redirected message.
/// - A transfer or membership change: its target, and the recipients of the request. A change
///   without a single target has an empty first group.
/// - A partition: its sides.
type Groups = Vec<Vec<ServerId>>;

#[expect(
    clippy::redundant_closure_for_method_calls,
    reason = "a method of `Driver` is not generic over the driver's lifetime"
)]
impl World {
    /// Returns whether `action` would have an effect now. Tries it on a clone of the world, to avoid
    /// duplicating each action's preconditions.
    pub fn has_effect(&self, action: &Action) -> bool {
        let mut trial = self.clone();
        trial.perform_action(action.clone(), Author::User, &mut ());
        matches!(trial.cx.event.kind, EventKind::Acted { skipped: None, .. })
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

        self.cx.event.kind = EventKind::Acted {
            action,
            groups,
            author,
            skipped,
        };
    }

    /// Returns the servers that each of the action's selectors matches now.
    ///
    /// # Errors
    ///
    /// Fails if the servers do not support the action, or if a selector matches no suitable server.
    pub fn resolve_action(&self, action: &Action) -> Result<Groups, SkipReason> {
        if !self.supports(action) {
            return Err(SkipReason::NotPossible(FailedPrecondition::Unsupported));
        }

        match action {
            Action::ForceMembers { members, on } => {
                self.check_hosts_exist(members)?;
                Ok(vec![self.resolve_nonempty(on)?])
            }
            Action::Transfer { to, by } => {
                let recipient = self.resolve_nonempty(by.as_ref().unwrap_or(&Selector::Leader))?;
                Ok(vec![self.resolve_nonempty(to)?, recipient])
            }
            Action::Change { change, by } => {
                let recipient = self.resolve_nonempty(by.as_ref().unwrap_or(&Selector::Leader))?;
                let target = change
                    .target()
                    .map(|target| self.resolve_single(target))
                    .transpose()?;
                if let MemberChange::Replace { members, .. } = change {
                    self.check_hosts_exist(members)?;
                }
                Ok(vec![target.unwrap_or_default(), recipient])
            }
            Action::AddServer => Ok(vec![vec![self.next_server_id()?]]),
            Action::Partition(groups, _) => self.resolve_groups(groups),
            Action::Settle => Ok(vec![self.choose_healed_quorum()?]),
            Action::SettleAll => Ok(vec![self.resolve(&Selector::All)]),
            Action::Fault(fault) => self.resolve_fault(fault),
            Action::Attack(attack) => self.resolve_attack(attack),
            // The other actions have no defaults or special rules for their selectors.
            _ => action
                .selectors()
                .into_iter()
                .flatten()
                .map(|target| self.resolve_nonempty(target))
                .collect(),
        }
    }

    /// Checks that client `id` can send a request, and creates it if it is the next one.
    fn prepare_manual_client(&mut self, id: ClientId) -> Result<(), SkipReason> {
        if id.0 as usize == self.clients.len() {
            self.add_client(manual_client);
        }
        match self.clients.get(id.0 as usize) {
            Some(client) if self.is_manual_client(id) && client.current().is_none() => Ok(()),
            _ => {
                let reason = FailedPrecondition::ClientUnavailable(id);
                Err(SkipReason::NotPossible(reason))
            }
        }
    }

    /// Returns the route of a submitted request. `servers` are those that `recipient` selects.
    fn route_to(&self, recipient: &Recipient, servers: &[ServerId], client: ClientId) -> Route {
        let home = match recipient {
            Recipient::Server(_) => return Route::to_server(servers[0]),
            Recipient::LeaderNear(_) => servers[0],
            Recipient::Leader => self
                .leader()
                .unwrap_or(self.clients[client.0 as usize].leader_hint()),
        };
        Route::to_leader_near(home, self.cx.now)
    }

    fn add_client(&mut self, create: fn(ClientId) -> Client) -> ClientId {
        let id = ClientId(self.clients.len() as u32);
        self.clients.push(create(id));
        self.network.add_client(&self.cx);
        id
    }

    /// Starts or stops the steady load, creating its client if needed. Returns whether it changed.
    fn switch_load(&mut self, is_on: bool, observer: &mut dyn Observer) -> bool {
        if self.has_steady_load() == is_on {
            return false;
        }

        // The load must not take ID 1. That is kept for a manual client, through which the user
        // reaches the other side of a partition.
        if self.clients.len() == 1 {
            self.add_client(manual_client);
        }
        let id = match self.load_client() {
            Some(client) => client.id(),
            None => self.add_client(load_client),
        };

        // A load that starts during a partition joins the side of the leader.
        if let Some(leader) = self.leader()
            && is_on
            && self.sides().len() > 1
        {
            let client = &mut self.clients[id.0 as usize];
            if client.in_flight.is_empty() {
                client.leader_hint = leader;
            }
        }

        self.client_driver(id, observer).set_generating(is_on);
        self.needs_routing = true;
        true
    }

    fn resolve_fault(&self, fault: &Fault) -> Result<Vec<Vec<ServerId>>, SkipReason> {
        match fault {
            Fault::Clog { from, to }
            | Fault::Unclog { from, to }
            | Fault::Flap { from, to, .. } => Ok(vec![
                self.resolve_nonempty(from)?,
                self.resolve_nonempty(to)?,
            ]),
            Fault::Shape(Topology::Bridge(target))
            | Fault::Crash { target, .. }
            | Fault::Slow { target, .. }
            | Fault::PauseApply(target)
            | Fault::ResumeApply(target)
            | Fault::Stall(target, _)
            | Fault::Backup(target)
            | Fault::RollBack(target)
            | Fault::Disk { target, .. }
            | Fault::Clock { target, .. } => Ok(vec![self.resolve_nonempty(target)?]),
            Fault::Shape(Topology::Ring | Topology::Chain) => {
                Ok(vec![self.resolve(&Selector::All)])
            }
            Fault::Delay(..) | Fault::Deliver(_) => Ok(Vec::new()),
        }
    }

    fn resolve_attack(&self, attack: &Attack) -> Result<Vec<Vec<ServerId>>, SkipReason> {
        let endpoints = |message: &MessageFilter| {
            let from = self.resolve_nonempty(&message.from)?;
            Ok(vec![from, self.resolve_nonempty(&message.to)?])
        };
        match attack {
            Attack::Tap { from, to } => Ok(vec![
                self.resolve_nonempty(from)?,
                self.resolve_nonempty(to)?,
            ]),
            Attack::Replay(message)
            | Attack::Alter { message, .. }
            | Attack::Forge { message, .. }
            | Attack::Hold(message)
            | Attack::Release(message) => endpoints(message),
            Attack::Redirect { message, to } => {
                let mut groups = endpoints(message)?;
                groups.push(self.resolve_nonempty(to)?);
                Ok(groups)
            }
            Attack::ForgeChange(change) => {
                let change = change.clone();
                self.resolve_action(&Action::Change { change, by: None })
            }
            Attack::StealKeys(servers) => Ok(vec![self.resolve_nonempty(servers)?]),
            Attack::RenewKeys => Ok(Vec::new()),
        }
    }

    fn resolve_nonempty(&self, selector: &Selector) -> Result<Vec<ServerId>, SkipReason> {
        let servers = self.resolve(selector);
        if !servers.is_empty() {
            return Ok(servers);
        }
        match selector {
            Selector::Server(id) => Err(SkipReason::NoSuchServer(*id)),
            other => Err(SkipReason::NoMatch(other.clone())),
        }
    }

    fn check_hosts_exist(&self, members: &MemberSettings) -> Result<(), SkipReason> {
        for &id in members.voters.iter().chain(&members.learners) {
            if self.host(id).is_none() {
                return Err(SkipReason::NoSuchServer(id));
            }
        }
        Ok(())
    }

    /// Resolves the target of a single-server membership change, which must match exactly one
    /// server.
    fn resolve_single(&self, selector: &Selector) -> Result<Vec<ServerId>, SkipReason> {
        let servers = self.resolve_nonempty(selector)?;
        if servers.len() > 1 {
            return Err(SkipReason::Ambiguous(selector.clone()));
        }
        Ok(servers)
    }

    /// Resolves the groups of a partition. [`Selector::Rest`] adds the servers that no group names.
    fn resolve_groups(&self, groups: &[Vec<Selector>]) -> Result<Groups, SkipReason> {
        let mut explicit: Groups = Vec::new();
        for group in groups {
            let mut servers = Vec::new();
            for selector in group.iter().filter(|&selector| *selector != Selector::Rest) {
                servers.extend(self.resolve_nonempty(selector)?);
            }
            explicit.push(servers);
        }

        let named: Vec<ServerId> = explicit.iter().flatten().copied().collect();
        let resolved = groups.iter().zip(&explicit).map(|(group, servers)| {
            let has_rest = group.contains(&Selector::Rest);
            let belongs = |id: &ServerId| servers.contains(id) || (has_rest && !named.contains(id));
            self.hosts
                .iter()
                .map(|host| host.id)
                .filter(belongs)
                .collect()
        });
        Ok(resolved.collect())
    }

    fn execute_action(
        &mut self,
        action: &Action,
        groups: &Groups,
        observer: &mut dyn Observer,
    ) -> Result<(), SkipReason> {
        let first = groups.first().map_or(&[][..], Vec::as_slice);
        let changed = match action {
            Action::Crash(_) => self.for_each_host(first, observer, |host| host.crash()),
            Action::Restart(_) => return self.restart(first, observer),
            Action::Pause(_) => self.for_each_host(first, observer, |host| host.pause()),
            Action::Resume(_) => self.for_each_host(first, observer, |host| host.resume()),
            Action::TimeOut(_) => self.for_each_host(first, observer, |host| {
                host.start_election(NodeInput::TimeOut)
            }),
            Action::Campaign(_) => self.for_each_host(first, observer, |host| {
                host.start_election(NodeInput::Campaign)
            }),
            Action::Snapshot(_) => self.for_each_host(first, observer, |host| host.snapshot_now()),
            Action::Wipe(_) => self.for_each_host(first, observer, |host| host.wipe()),

            Action::Cut { in_flight, .. } => self.cut(groups, *in_flight),
            Action::Restore { .. } => self.network.for_each_link(groups, Link::restore),
            Action::SetLink { change, .. } => self.network.change_links(groups, *change),
            Action::Partition(_, in_flight) => self.partition(groups, *in_flight),
            Action::Heal => {
                let has_healed = self.network.heal_links(&self.cx);
                let had_taps = self.network.remove_taps();
                has_healed || had_taps
            }
            Action::Settle | Action::SettleAll => {
                self.start_recovery_phase(first, *action == Action::SettleAll, observer);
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
                if !user.submit_user_request(action, first.first().copied()) {
                    return Err(SkipReason::ClientBusy);
                }
                true
            }
            Action::SendAgain { .. } => self
                .client_driver(ClientId::USER, observer)
                .resend_user_request(first.first().copied()),
            Action::WriteOnce {
                client, key, value, ..
            } => {
                self.prepare_manual_client(*client)?;
                self.client_driver(*client, observer)
                    .write_once(key, value, first[0]);
                true
            }
            Action::ReadOnce {
                client, key, mode, ..
            } => {
                self.prepare_manual_client(*client)?;
                self.client_driver(*client, observer)
                    .read_once(key, *mode, first[0]);
                true
            }
            Action::Submit {
                client,
                key,
                value,
                to,
            } => {
                // An existing manual client skips the check, because here it need not be idle.
                let exists = (client.0 as usize) < self.clients.len();
                if !exists || !self.is_manual_client(*client) {
                    self.prepare_manual_client(*client)?;
                }

                let route = self.route_to(to, first, *client);
                if !self
                    .client_driver(*client, observer)
                    .submit(key, value.as_deref(), route)
                {
                    return Err(SkipReason::ClientBusy);
                }
                self.needs_routing = true;
                true
            }
            Action::StopRetrying => self.client_driver(ClientId::USER, observer).stop_retrying(),
            Action::Load(is_on) => self.switch_load(*is_on, observer),
            &Action::Abandon(client) => {
                let exists = (client.0 as usize) < self.clients.len();
                if !exists || !self.is_manual_client(client) {
                    return Err(SkipReason::NothingToDo);
                }
                self.client_driver(client, observer).abandon_user_request()
            }

            Action::Transfer { .. } => return self.transfer(groups, observer),
            Action::Change { change, .. } => return self.change_members(change, groups, observer),
            Action::AddServer => return self.add_server(observer),
            Action::ForceMembers { members, on } => {
                return self.force_members(members, on, first, observer);
            }
            Action::Readmit(_) => return self.readmit(first, observer),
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
        if has_restarted {
            return Ok(());
        }

        let is_corrupt = |&&id: &&ServerId| self.hosts[host_index(id)].disk.is_corrupt();
        match servers.iter().find(is_corrupt) {
            Some(&id) => Err(SkipReason::CorruptDisk(id)),
            None => Err(SkipReason::NothingToDo),
        }
    }

    fn inject(
        &mut self,
        fault: &Fault,
        groups: &Groups,
        observer: &mut dyn Observer,
    ) -> Result<(), SkipReason> {
        let first = groups.first().map_or(&[][..], Vec::as_slice);
        let changed = match *fault {
            Fault::Clog { .. } => self.network.clog(&self.cx, groups),
            Fault::Unclog { .. } => self.network.unclog(&self.cx, groups),
            Fault::Flap { duty_cycle, .. } => self.network.flap(&self.cx, groups, duty_cycle),
            Fault::Shape(ref shape) => self.network.shape_links(shape, first),
            Fault::Delay(id, us) => self.network.delay_message(self.find_message(id)?, us),
            Fault::Deliver(id) => self
                .network
                .deliver_message(&self.cx, self.find_message(id)?),
            Fault::Crash { surviving, .. } => self.for_each_host(first, observer, |host| {
                host.crash_with_surviving_writes(surviving)
            }),
            Fault::Slow { us, .. } => {
                self.for_each_host(first, observer, |host| host.slow_down(us))
            }
            Fault::PauseApply(_) => {
                self.for_each_host(first, observer, |host| host.set_apply_paused(true))
            }
            Fault::ResumeApply(_) => {
                self.for_each_host(first, observer, |host| host.set_apply_paused(false))
            }
            Fault::Stall(_, stall) => self.for_each_host(first, observer, |host| host.stall(stall)),
            Fault::Backup(_) => self.for_each_host(first, observer, |host| host.back_up()),
            Fault::RollBack(_) => self.for_each_host(first, observer, |host| host.roll_back()),
            Fault::Disk { fault, .. } => {
                self.for_each_host(first, observer, |host| host.disk_fault(fault))
            }
            Fault::Clock { fault, .. } => {
                self.for_each_host(first, observer, |host| host.clock_fault(fault))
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

    /// Explains why an action had no effect. Returns [`SkipReason::NothingToDo`] if no precondition
    /// failed.
    fn diagnose_skip(&self, action: &Action, groups: &[Vec<ServerId>]) -> SkipReason {
        let servers = groups.first().into_iter().flatten();
        let mut hosts = servers.filter_map(|&id| self.host(id));
        let precondition = match action {
            Action::Abandon(_) | Action::StopRetrying | Action::SendAgain { .. } => {
                Some(FailedPrecondition::NoRequest)
            }
            Action::TimeOut(_) | Action::Campaign(_) => hosts.next().map(election_blocker),
            Action::Pause(_) | Action::Resume(_) => hosts.find_map(check_up),
            Action::Snapshot(_) => hosts.next().map(|host| {
                check_running(host).unwrap_or(FailedPrecondition::NothingApplied(host.id()))
            }),
            Action::Cut { .. } | Action::Fault(Fault::Clog { .. }) => match groups.concat()[..] {
                [from, to] if from == to => Some(FailedPrecondition::SelfLink(from)),
                _ => None,
            },
            Action::Attack(Attack::StealKeys(_) | Attack::Tap { .. }) => None,
            Action::Attack(_) => Some(FailedPrecondition::NoSuchMessage),
            Action::Fault(Fault::RollBack(_)) => hosts
                .next()
                .map(|host| FailedPrecondition::NoBackup(host.id())),
            _ => None,
        };
        precondition.map_or(SkipReason::NothingToDo, SkipReason::NotPossible)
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

fn check_up(host: &Host) -> Option<FailedPrecondition> {
    (!host.is_up()).then_some(FailedPrecondition::Down(host.id()))
}

fn check_running(host: &Host) -> Option<FailedPrecondition> {
    if !host.is_up() {
        Some(FailedPrecondition::Down(host.id()))
    } else if host.is_paused() {
        Some(FailedPrecondition::Paused(host.id()))
    } else {
        None
    }
}

/// Returns the reason why `host` did not start an election when it was told to.
fn election_blocker(host: &Host) -> FailedPrecondition {
    if let Some(precondition) = check_running(host) {
        precondition
    } else if host.node().is_leader() {
        FailedPrecondition::IsLeader(host.id())
    } else if host.node().may_campaign() {
        // With the other reasons ruled out, the leader's lease is the one that remains.
        FailedPrecondition::LeaseActive(host.id())
    } else {
        FailedPrecondition::MayNotLead(host.id())
    }
}
