//! Finds the assumptions of Raft that a run has broken, such as that disks keep their data.
//!
//! Without them, a property can be violated although every server acts correctly. They are listed
//! as things that happened. Whether one of them caused the violation is not examined.

use std::mem::discriminant;

use raftworks_scenario::{DataLoss, MarkKind, Run, ScenarioWorld};
use raftworks_sim::{
    Action, Attack, ClockFault, DiskFault, EventKind, Fault, Host, Rule, ServerId,
};

use super::lies::accepted_lies;
use super::text::disabled_rule_text;
use crate::{about_servers, describe, i18n, t};

/// Something that happened in a run although Raft assumes that it cannot.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum BrokenAssumption {
    /// Persistent state of these servers was erased.
    DataErased(Vec<ServerId>, DataLoss),
    /// The disks of these servers were made to ignore fsync.
    LyingDisks(Vec<ServerId>),
    /// A configuration was forced on these servers.
    ForcedConfiguration(Vec<ServerId>),
    /// The clocks of these servers drifted or jumped by more than lease reads allow for.
    ClockBeyondBound(Vec<ServerId>),
    /// A server accepted a message that an attacker had replayed or redirected, or had altered or
    /// forged without the sender's keys.
    Attack,
    /// A server accepted a message that an attacker had altered or forged with the keys of one of
    /// these servers.
    StolenKeys(Vec<ServerId>),
    /// An attacker requested a membership change.
    ForgedChange,
    /// These rules were disabled.
    DisabledRules(Vec<Rule>),
}

impl BrokenAssumption {
    /// Returns the sentence that reports it.
    pub fn text(&self) -> String {
        let happened = match self {
            BrokenAssumption::DataErased(servers, loss) => describe_data_loss(servers, *loss),
            BrokenAssumption::LyingDisks(servers) => about_servers!(servers, "assumption-lying"),
            BrokenAssumption::ForcedConfiguration(servers) => {
                t!("assumption-forced", servers = describe::servers(servers))
            }
            BrokenAssumption::ClockBeyondBound(servers) => {
                about_servers!(servers, "assumption-clock")
            }
            BrokenAssumption::Attack => t!("assumption-attack").to_owned(),
            BrokenAssumption::StolenKeys(servers) => {
                about_servers!(servers, "assumption-stolen-keys")
            }
            BrokenAssumption::ForgedChange => t!("assumption-forged-change").to_owned(),
            BrokenAssumption::DisabledRules(rules) => {
                if let [rule] = rules[..] {
                    return disabled_rule_text(rule);
                }
                let names = i18n::join(rules.iter().map(|rule| rule.name()), ", ");
                return t!("assumption-rules", names);
            }
        };
        t!("assumption-broken", happened)
    }

    /// Returns whether a server accepted a false message.
    pub(super) fn is_lie(&self) -> bool {
        matches!(self, Self::Attack | Self::StolenKeys(_))
    }

    fn is_same_kind(&self, other: &BrokenAssumption) -> bool {
        match (self, other) {
            (Self::DataErased(_, ours), Self::DataErased(_, theirs)) => ours == theirs,
            _ => discriminant(self) == discriminant(other),
        }
    }

    /// Adds the servers of `other`, which must be of the same kind.
    fn merge(&mut self, other: &BrokenAssumption) {
        let ((Self::DataErased(servers, _), Self::DataErased(more, _))
        | (Self::LyingDisks(servers), Self::LyingDisks(more))
        | (Self::ForcedConfiguration(servers), Self::ForcedConfiguration(more))
        | (Self::StolenKeys(servers), Self::StolenKeys(more))
        | (Self::ClockBeyondBound(servers), Self::ClockBeyondBound(more))) = (self, other)
        else {
            // The other kinds name no servers.
            return;
        };

        for &server in more {
            if let Err(position) = servers.binary_search(&server) {
                servers.insert(position, server);
            }
        }
    }
}

/// Returns the assumptions that `run` has broken up to and including event `failure`, in the order
/// in which each kind first occurred. Disabled rules come last.
pub(super) fn broken_assumptions(run: &Run, failure: u64) -> Vec<BrokenAssumption> {
    let mut all: Vec<BrokenAssumption> = Vec::new();
    let mut cursor = run.cursor_at(0);

    // Only actions break an assumption, so the replay skips the stretches without any.
    let actions = run
        .marks()
        .filter(|mark| {
            matches!(
                mark.kind,
                MarkKind::Crash | MarkKind::Restart | MarkKind::Other
            )
        })
        .map(|mark| mark.number)
        .take_while(|&number| number < failure);
    for number in actions.chain([failure]) {
        cursor.skip_to_checkpoint(run, number);
        while cursor.moment() <= number {
            if cursor.step(run).is_none() {
                break;
            }
        }

        let mut found = broken_by_last_event(cursor.world());
        found.extend(drifting_clocks(cursor.world()));
        for broken in found {
            add(&mut all, broken);
        }
    }

    // An attempt to tamper breaks an assumption only if a message gets past the protection.
    if let Some(attempt) = all.iter().position(BrokenAssumption::is_lie) {
        all.splice(attempt..=attempt, broken_by_lies(run, failure));
    }

    let rules = cursor.world().ever_disabled_rules();
    if !rules.is_empty() {
        all.push(BrokenAssumption::DisabledRules(rules));
    }
    all
}

fn add(all: &mut Vec<BrokenAssumption>, broken: BrokenAssumption) {
    match all.iter_mut().find(|known| known.is_same_kind(&broken)) {
        Some(known) => known.merge(&broken),
        None => all.push(broken),
    }
}

fn broken_by_lies(run: &Run, failure: u64) -> Vec<BrokenAssumption> {
    let mut all = Vec::new();
    for lie in accepted_lies(run, failure) {
        let broken = match lie.stolen_from {
            Some(server) => BrokenAssumption::StolenKeys(vec![server]),
            None => BrokenAssumption::Attack,
        };
        add(&mut all, broken);
    }
    all
}

fn broken_by_last_event(world: &ScenarioWorld) -> Vec<BrokenAssumption> {
    let Some(EventKind::Acted {
        action,
        groups,
        skipped: None,
        ..
    }) = world.last_event().map(|event| &event.kind)
    else {
        return Vec::new();
    };

    let targets = groups.first().cloned().unwrap_or_default();
    let mut broken = Vec::new();
    if let Some((servers, loss)) = DataLoss::in_last_event(world) {
        broken.push(BrokenAssumption::DataErased(servers, loss));
    }
    match action {
        Action::Fault(Fault::Disk {
            fault: DiskFault::Lying,
            ..
        }) => broken.push(BrokenAssumption::LyingDisks(targets)),
        Action::ForceMembers { .. } => broken.push(BrokenAssumption::ForcedConfiguration(targets)),
        Action::Attack(Attack::ForgeChange(_)) => broken.push(BrokenAssumption::ForgedChange),
        Action::Attack(attack) if attack.is_tampering() => broken.push(BrokenAssumption::Attack),
        Action::Fault(Fault::Clock {
            fault: ClockFault::Ahead(jump_us) | ClockFault::Back(jump_us),
            ..
        }) if exceeds_drift_bound(world, *jump_us, world.settings().election_timeout.min_us) => {
            broken.push(BrokenAssumption::ClockBeyondBound(targets));
        }
        _ => {}
    }
    broken
}

/// Returns the clocks that run at a wrong rate, if two rates differ by more than the bound.
fn drifting_clocks(world: &ScenarioWorld) -> Option<BrokenAssumption> {
    let rates = world
        .hosts()
        .iter()
        .map(|host| host.clock().rate_permille());
    let slowest = rates.clone().min()?;
    let fastest = rates.max()?;
    if !exceeds_drift_bound(world, (fastest - slowest).into(), slowest.into()) {
        return None;
    }

    let servers = world
        .hosts()
        .iter()
        .filter(|host| host.clock().rate_permille() != describe::STEADY_PERMILLE)
        .map(Host::id)
        .collect();
    Some(BrokenAssumption::ClockBeyondBound(servers))
}

/// Returns whether two clocks that differ by `error` after `period` exceed the drift bound. Only
/// lease reads assume a bound (dissertation §6.4.1).
fn exceeds_drift_bound(world: &ScenarioWorld, error: u64, period: u64) -> bool {
    let Some(bound_ppm) = world.settings().options.lease_drift_ppm else {
        return false;
    };
    u128::from(error) * 1_000_000 > u128::from(period) * u128::from(bound_ppm)
}

fn describe_data_loss(servers: &[ServerId], loss: DataLoss) -> String {
    match loss {
        DataLoss::Wiped => about_servers!(servers, "assumption-wiped"),
        DataLoss::RolledBack => about_servers!(servers, "assumption-rolled-back"),
        DataLoss::Truncated => about_servers!(servers, "assumption-truncated"),
    }
}
