//! Applies an action, such as crashing a server or partitioning the network, to the simulated
//! cluster. An action names its servers with selectors, such as `leader`.
//!
//! An action runs in two phases: its selectors are resolved to server IDs, and then it is applied
//! to those servers. Helpers that return `bool` report whether they changed anything, so that an
//! action without effect is recorded as skipped.

use raftworks_core::ServerId;

use crate::fault::Fault;
use crate::net::link::Link;
use crate::net::message::Address;
use crate::node::host::Host;
use crate::node::raft::{NodeInput, NodeReply};
use crate::security::attack::Attack;
use crate::world::World;
use crate::world::action::{
    Action, Author, FailedPrecondition, MemberChange, Selector, SkipReason,
};
use crate::world::event::EventKind;
use crate::world::settings::MemberSettings;

/// The servers that an action's selectors resolved to, one group per selector.
type Groups = Vec<Vec<ServerId>>;

impl World {
    /// Performs an action and records it in the current event. An action that cannot be performed
    /// is recorded as skipped and has no effect.
    pub(crate) fn perform_action(&mut self, action: Action, author: Author) {
        let (groups, skipped) = match self.resolve_action(&action) {
            Ok(groups) => {
                let outcome = self.execute_action(&action, &groups);
                let skipped = outcome.err().map(|skipped| match skipped {
                    SkipReason::NothingToDo => self.diagnose_skip(&action, &groups),
                    other => other,
                });
                (groups, skipped)
            }
            Err(skipped) => (Vec::new(), Some(skipped)),
        };
        self.event.kind = EventKind::Acted {
            action,
            groups,
            author,
            skipped,
        };
    }

    pub(crate) fn resolve_action(&self, action: &Action) -> Result<Groups, SkipReason> {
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
            Action::Partition(groups) => self.resolve_groups(groups),
            Action::Settle => Ok(vec![self.choose_healed_quorum()?]),
            Action::SettleAll => Ok(vec![self.resolve(&Selector::All)]),
            Action::Fault(fault) => self.resolve_fault(fault),
            Action::Attack(attack) => self.resolve_attack(attack),
            _ => {
                let selectors = action.selectors().into_iter().flatten();
                selectors
                    .map(|target| self.resolve_nonempty(target))
                    .collect()
            }
        }
    }

    pub(crate) fn resolve_nonempty(
        &self,
        selector: &Selector,
    ) -> Result<Vec<ServerId>, SkipReason> {
        let servers = self.resolve(selector);
        match selector {
            _ if !servers.is_empty() => Ok(servers),
            Selector::Server(id) => Err(SkipReason::NoSuchServer(*id)),
            other => Err(SkipReason::NoMatch(other.clone())),
        }
    }

    /// Checks that every voter and learner in `members` has a host.
    fn check_hosts_exist(&self, members: &MemberSettings) -> Result<(), SkipReason> {
        let mut all = members.voters.iter().chain(&members.learners);
        let unknown = all.find(|id| self.host(**id).is_none());
        unknown.map_or(Ok(()), |id| Err(SkipReason::NoSuchServer(*id)))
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

    fn resolve_groups(&self, groups: &[Vec<Selector>]) -> Result<Groups, SkipReason> {
        let mut explicit: Groups = Vec::new();
        for group in groups {
            let mut servers = Vec::new();
            for selector in group.iter().filter(|&s| *s != Selector::Rest) {
                servers.extend(self.resolve_nonempty(selector)?);
            }
            explicit.push(servers);
        }
        let all: Vec<ServerId> = explicit.iter().flatten().copied().collect();
        let all_servers = || self.hosts.iter().map(|host| host.id);
        let resolved = groups.iter().zip(&explicit).map(|(group, servers)| {
            let rest = group.contains(&Selector::Rest);
            let belongs = |id: &ServerId| servers.contains(id) || (rest && !all.contains(id));
            all_servers().filter(belongs).collect()
        });
        Ok(resolved.collect())
    }

    fn execute_action(&mut self, action: &Action, groups: &Groups) -> Result<(), SkipReason> {
        let first = groups.first().map_or(&[][..], Vec::as_slice);
        match action {
            Action::Crash(_) => self.for_each_host(first, World::crash),
            Action::Restart(_) => self
                .for_each_host(first, World::restart)
                .map_err(|skipped| {
                    let corrupt =
                        |id: &&ServerId| self.host(**id).is_some_and(|h| h.disk.is_corrupt());
                    first
                        .iter()
                        .find(corrupt)
                        .map_or(skipped, |id| SkipReason::CorruptDisk(*id))
                }),
            Action::Pause(_) => self.for_each_host(first, World::pause),
            Action::Resume(_) => self.for_each_host(first, World::resume),
            Action::TimeOut(_) => self.for_each_host(first, |world, host_index| {
                world.start_election(host_index, NodeInput::TimeOut)
            }),
            Action::Campaign(_) => self.for_each_host(first, |world, host_index| {
                world.start_election(host_index, NodeInput::Campaign)
            }),
            Action::Cut { .. } => {
                self.for_each_link(groups, |link| !std::mem::replace(&mut link.cut, true))
            }
            Action::Restore { .. } => self.for_each_link(groups, Link::restore),
            Action::SetLink { change, .. } => self.for_each_link(groups, |link| {
                let before = link.settings;
                link.settings.change(*change);
                link.settings != before
            }),
            Action::Partition(_) => self.partition(groups),
            Action::Heal => require_change(self.heal_links() | self.remove_taps()),
            Action::Settle | Action::SettleAll => {
                self.start_recovery_phase(first, *action == Action::SettleAll);
                Ok(())
            }
            Action::Write { .. } | Action::Read { .. } | Action::CompareAndSet { .. } => {
                let accepted = self.submit_user_request(action, first.first().copied());
                accepted.then_some(()).ok_or(SkipReason::ClientBusy)
            }
            Action::SendAgain { .. } => {
                require_change(self.resend_user_request(first.first().copied()))
            }
            Action::Abandon => require_change(self.abandon_user_request()),
            Action::Transfer { .. } => self.transfer(groups),
            Action::Change { change, .. } => self.change_members(change, groups),
            Action::AddServer => self.add_server(),
            Action::ForceMembers { members, on } => self.force_members(members, on, first),
            Action::Snapshot(_) => self.for_each_host(first, World::snapshot_now),
            Action::Wipe(_) => self.for_each_host(first, World::wipe),
            Action::Readmit(_) => self.readmit(first),
            Action::Switch(setting) => self.change_setting(*setting),
            Action::Drop(id) => self.with_message(*id, World::drop_message),
            Action::Duplicate(id) => self.with_message(*id, World::duplicate_message),
            Action::Hold(id) => self.with_message(*id, World::hold_message),
            Action::Release(id) => self.with_message(*id, World::release_message),
            Action::Fault(fault) => self.inject(fault, groups),
            Action::Attack(attack) => self.attack(attack, groups),
            Action::TakeOver => {
                self.caption = None;
                Ok(())
            }
        }
    }

    pub(crate) fn for_each_host(
        &mut self,
        servers: &[ServerId],
        mut act: impl FnMut(&mut World, usize) -> bool,
    ) -> Result<(), SkipReason> {
        let mut changed = false;
        for &server in servers {
            changed |= act(self, World::host_index(server));
        }
        require_change(changed)
    }

    pub(super) fn for_each_link(
        &mut self,
        groups: &Groups,
        mut act: impl FnMut(&mut Link) -> bool,
    ) -> Result<(), SkipReason> {
        let mut changed = false;
        if let [from, to] = groups.as_slice() {
            for &from in from {
                for &to in to.iter().filter(|&&to| to != from) {
                    let link = self.link_mut(Address::Server(from), Address::Server(to));
                    changed |= act(link);
                    link.refresh_fast_path();
                }
            }
        }
        require_change(changed)
    }

    fn start_election(&mut self, host_index: usize, input: NodeInput) -> bool {
        let host = &self.hosts[host_index];
        if !host.up || host.paused || host.node.is_leader() || !host.node.may_campaign() {
            return false;
        }
        self.operate(host_index, input) == NodeReply::Accepted
    }

    /// Explains why an action had no effect. Returns [`SkipReason::NothingToDo`] if no precondition
    /// failed.
    fn diagnose_skip(&self, action: &Action, groups: &[Vec<ServerId>]) -> SkipReason {
        let servers = groups.first().into_iter().flatten();
        let mut hosts = servers.filter_map(|&id| self.host(id));
        let precondition = match action {
            Action::Abandon | Action::SendAgain { .. } => Some(FailedPrecondition::NoRequest),
            Action::TimeOut(_) | Action::Campaign(_) => hosts.find_map(election_blocker),
            Action::Pause(_) | Action::Resume(_) => hosts.find_map(check_up),
            Action::Snapshot(_) => hosts
                .next()
                .map(|it| check_running(it).unwrap_or(FailedPrecondition::NothingApplied(it.id()))),
            Action::Cut { .. } | Action::Fault(Fault::Clog { .. }) => match groups.concat()[..] {
                [from, to] if from == to => Some(FailedPrecondition::SelfLink(from)),
                _ => None,
            },
            Action::Attack(Attack::StealKeys(_) | Attack::Tap { .. }) => None,
            Action::Attack(_) => Some(FailedPrecondition::NoSuchMessage),
            Action::Fault(Fault::RollBack(_)) => {
                hosts.next().map(|h| FailedPrecondition::NoBackup(h.id()))
            }
            _ => None,
        };
        precondition.map_or(SkipReason::NothingToDo, SkipReason::NotPossible)
    }
}

pub(crate) fn require_change(changed: bool) -> Result<(), SkipReason> {
    changed.then_some(()).ok_or(SkipReason::NothingToDo)
}

fn check_up(host: &Host) -> Option<FailedPrecondition> {
    (!host.is_up()).then_some(FailedPrecondition::Down(host.id()))
}

fn check_running(host: &Host) -> Option<FailedPrecondition> {
    let is_paused = host
        .is_paused()
        .then_some(FailedPrecondition::Paused(host.id()));
    check_up(host).or(is_paused)
}

fn election_blocker(host: &Host) -> Option<FailedPrecondition> {
    let id = host.id();
    check_running(host).or(match host.node() {
        node if node.is_leader() => Some(FailedPrecondition::IsLeader(id)),
        node if !node.may_campaign() => Some(FailedPrecondition::MayNotLead(id)),
        _ => Some(FailedPrecondition::LeaseActive(id)),
    })
}
