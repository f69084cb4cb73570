//! Execution of actions.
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
use crate::world::action::{Action, Author, Hindrance, MemberChange, Selector, Skipped};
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
                let outcome = self.carry_out(&action, &groups);
                let skipped = outcome.err().map(|skipped| match skipped {
                    Skipped::NothingToDo => self.why_nothing(&action, &groups),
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

    pub(crate) fn resolve_action(&self, action: &Action) -> Result<Groups, Skipped> {
        match action {
            Action::ForceMembers { members, on } => {
                self.known(members)?;
                Ok(vec![self.somebody(on)?])
            }
            Action::Transfer { to, by } => {
                let asked = self.somebody(by.as_ref().unwrap_or(&Selector::Leader))?;
                Ok(vec![self.somebody(to)?, asked])
            }
            Action::Change { change, by } => {
                let asked = self.somebody(by.as_ref().unwrap_or(&Selector::Leader))?;
                let who = change.whom().map(|who| self.member(who)).transpose()?;
                if let MemberChange::Replace { members, .. } = change {
                    self.known(members)?;
                }
                Ok(vec![who.unwrap_or_default(), asked])
            }
            Action::Partition(groups) => self.resolve_groups(groups),
            Action::Settle => Ok(vec![self.choose_core()?]),
            Action::Fault(fault) => self.resolve_fault(fault),
            Action::Attack(attack) => self.resolve_attack(attack),
            _ => {
                let selectors = action.selectors().into_iter().flatten();
                selectors.map(|who| self.somebody(who)).collect()
            }
        }
    }

    pub(crate) fn somebody(&self, selector: &Selector) -> Result<Vec<ServerId>, Skipped> {
        let servers = self.resolve(selector);
        match selector {
            _ if !servers.is_empty() => Ok(servers),
            Selector::Server(id) => Err(Skipped::NoSuchServer(*id)),
            other => Err(Skipped::Nobody(other.clone())),
        }
    }

    /// Checks that every voter and learner in `members` has a host.
    fn known(&self, members: &MemberSettings) -> Result<(), Skipped> {
        let mut all = members.voters.iter().chain(&members.learners);
        let unknown = all.find(|id| self.host(**id).is_none());
        unknown.map_or(Ok(()), |id| Err(Skipped::NoSuchServer(*id)))
    }

    /// Resolves the target of a single-server membership change, which must match exactly one
    /// server.
    fn member(&self, who: &Selector) -> Result<Vec<ServerId>, Skipped> {
        let servers = self.somebody(who)?;
        if servers.len() > 1 {
            return Err(Skipped::Several(who.clone()));
        }
        Ok(servers)
    }

    fn resolve_groups(&self, groups: &[Vec<Selector>]) -> Result<Groups, Skipped> {
        let mut named: Groups = Vec::new();
        for group in groups {
            let mut servers = Vec::new();
            for selector in group.iter().filter(|&s| *s != Selector::Rest) {
                servers.extend(self.somebody(selector)?);
            }
            named.push(servers);
        }
        let all: Vec<ServerId> = named.iter().flatten().copied().collect();
        let everybody = || self.hosts.iter().map(|host| host.id);
        let resolved = groups.iter().zip(&named).map(|(group, servers)| {
            let rest = group.contains(&Selector::Rest);
            let belongs = |id: &ServerId| servers.contains(id) || (rest && !all.contains(id));
            everybody().filter(belongs).collect()
        });
        Ok(resolved.collect())
    }

    fn carry_out(&mut self, action: &Action, groups: &Groups) -> Result<(), Skipped> {
        let first = groups.first().map_or(&[][..], Vec::as_slice);
        match action {
            Action::Crash(_) => self.each(first, World::crash),
            Action::Restart(_) => self.each(first, World::restart).map_err(|skipped| {
                let rotten = |id: &&ServerId| self.host(**id).is_some_and(|h| h.disk.is_rotten());
                first
                    .iter()
                    .find(rotten)
                    .map_or(skipped, |id| Skipped::Unreadable(*id))
            }),
            Action::Pause(_) => self.each(first, World::pause),
            Action::Resume(_) => self.each(first, World::resume),
            Action::TimeOut(_) => self.each(first, |world, place| {
                world.start_election(place, NodeInput::TimeOut)
            }),
            Action::Campaign(_) => self.each(first, |world, place| {
                world.start_election(place, NodeInput::Campaign)
            }),
            Action::Cut { .. } => {
                self.each_link(groups, |link| !std::mem::replace(&mut link.cut, true))
            }
            Action::Restore { .. } => self.each_link(groups, Link::restore),
            Action::SetLink { change, .. } => self.each_link(groups, |link| {
                let before = link.settings;
                link.settings.change(*change);
                link.settings != before
            }),
            Action::Partition(_) => self.partition(groups),
            Action::Heal => something(self.heal_links() | self.throw_out()),
            Action::Settle => {
                self.settle(first);
                Ok(())
            }
            Action::Write { .. } | Action::Read { .. } | Action::CompareAndSet { .. } => {
                let taken = self.reader_wants(action, first.first().copied());
                taken.then_some(()).ok_or(Skipped::ClientBusy)
            }
            Action::SendAgain { .. } => something(self.reader_sends_again(first.first().copied())),
            Action::Abandon => something(self.reader_gives_up()),
            Action::Transfer { .. } => self.transfer(groups),
            Action::Change { change, .. } => self.change_members(change, groups),
            Action::ForceMembers { members, on } => self.force_members(members, on, first),
            Action::Snapshot(_) => self.each(first, World::snapshot_now),
            Action::Wipe(_) => self.each(first, World::wipe),
            Action::Readmit(_) => self.readmit(first),
            Action::Switch(setting) => self.switch(*setting),
            Action::Drop(id) => self.on_message(*id, World::drop_message),
            Action::Duplicate(id) => self.on_message(*id, World::duplicate_message),
            Action::Hold(id) => self.on_message(*id, World::hold_message),
            Action::Release(id) => self.on_message(*id, World::release_message),
            Action::Fault(fault) => self.inject(fault, groups),
            Action::Attack(attack) => self.attack(attack, groups),
            Action::TakeOver => {
                self.caption = None;
                Ok(())
            }
        }
    }

    pub(crate) fn each(
        &mut self,
        servers: &[ServerId],
        mut act: impl FnMut(&mut World, usize) -> bool,
    ) -> Result<(), Skipped> {
        let mut did = false;
        for &server in servers {
            did |= act(self, World::place_of(server));
        }
        something(did)
    }

    pub(super) fn each_link(
        &mut self,
        groups: &Groups,
        mut act: impl FnMut(&mut Link) -> bool,
    ) -> Result<(), Skipped> {
        let mut did = false;
        if let [from, to] = groups.as_slice() {
            for &from in from {
                for &to in to.iter().filter(|&&to| to != from) {
                    let link = self.link_mut(Address::Server(from), Address::Server(to));
                    did |= act(link);
                    link.look_again();
                }
            }
        }
        something(did)
    }

    fn start_election(&mut self, place: usize, input: NodeInput) -> bool {
        let host = &self.hosts[place];
        if !host.up || host.paused || host.node.is_leader() || !host.node.may_campaign() {
            return false;
        }
        self.drive(place, input) == NodeReply::Accepted
    }

    /// Explains why an action had no effect. Returns [`SkipReason::NothingToDo`] if no precondition
    /// failed.
    fn why_nothing(&self, action: &Action, groups: &[Vec<ServerId>]) -> Skipped {
        let servers = groups.first().into_iter().flatten();
        let mut hosts = servers.filter_map(|&id| self.host(id));
        let obstacle = match action {
            Action::Abandon | Action::SendAgain { .. } => Some(Hindrance::NothingAsked),
            Action::TimeOut(_) | Action::Campaign(_) => hosts.find_map(keeps_from_election),
            Action::Pause(_) | Action::Resume(_) => hosts.find_map(is_down),
            Action::Snapshot(_) => hosts
                .next()
                .map(|it| rests(it).unwrap_or(Hindrance::NothingApplied(it.id()))),
            Action::Cut { .. } | Action::Fault(Fault::Clog { .. }) => match groups.concat()[..] {
                [from, to] if from == to => Some(Hindrance::NoLink(from)),
                _ => None,
            },
            Action::Attack(Attack::StealKeys(_) | Attack::Tap { .. }) => None,
            Action::Attack(_) => Some(Hindrance::NoSuchMessage),
            Action::Fault(Fault::RollBack(_)) => hosts.next().map(|h| Hindrance::NoCopy(h.id())),
            _ => None,
        };
        obstacle.map_or(Skipped::NothingToDo, Skipped::NotPossible)
    }
}

pub(crate) fn something(did: bool) -> Result<(), Skipped> {
    did.then_some(()).ok_or(Skipped::NothingToDo)
}

fn is_down(host: &Host) -> Option<Hindrance> {
    (!host.is_up()).then_some(Hindrance::Down(host.id()))
}

fn rests(host: &Host) -> Option<Hindrance> {
    let is_paused = host.is_paused().then_some(Hindrance::Paused(host.id()));
    is_down(host).or(is_paused)
}

fn keeps_from_election(host: &Host) -> Option<Hindrance> {
    let id = host.id();
    rests(host).or(match host.node() {
        server if server.is_leader() => Some(Hindrance::Leads(id)),
        server if !server.may_campaign() => Some(Hindrance::MayNotLead(id)),
        _ => Some(Hindrance::Promised(id)),
    })
}
