//! Resolves the selectors of an action to the servers that it applies to.

use raftworks_core::ServerId;

use crate::action::{
    Action, Attack, FailedPrecondition, Fault, MemberChange, MessageFilter, Selector, SkipReason,
    Topology,
};
use crate::settings::MemberSettings;
use crate::world::World;

/// The servers that an action applies to, in groups. The main layouts are:
///
/// - An action on servers or a client request: its target, unless that is left to the default.
/// - An action on links: the senders, the receivers, and any new receivers of a redirected message.
/// - A transfer or membership change: its target, and the recipients of the request. A change
///   without a single target has an empty first group.
/// - A partition: its sides.
pub(super) type Groups = Vec<Vec<ServerId>>;

impl World {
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
            _ => action
                .selectors()
                .into_iter()
                .flatten()
                .map(|target| self.resolve_nonempty(target))
                .collect(),
        }
    }

    fn resolve_fault(&self, fault: &Fault) -> Result<Groups, SkipReason> {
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

    fn resolve_attack(&self, attack: &Attack) -> Result<Groups, SkipReason> {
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
}
