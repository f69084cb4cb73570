//! Runs an attack on a simulated cluster and classifies the result. For example, the attack may be
//! blocked, leave the cluster without a leader, or break one of Raft's safety properties.
//!
//! Every outcome needs evidence. Damage counts only if a control run without the attack does not
//! show it, and a cluster counts as safe only if the attack reached it.

use std::collections::BTreeSet;
use std::sync::Arc;

use AttackOutcome::{Broken, Caught, Harmless, NoLeader, Read, Stopped};
use raftworks_check::Property;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{
    Action, Attack, Client, Digest, EquivocationProof, Event, EventKind, FailedPrecondition, Fault,
    Host, Index, LossReason, MessageId, SkipReason, Time,
};

use crate::experiment::outage::run_to_end;

/// Time without a leader after which an attack counts as a denial of service. A normal
/// election takes about a third of this.
pub const LEADERLESS_LIMIT_US: u64 = 2_000_000;

/// Time after the start of an attack at which a cluster that is still available is considered to
/// have withstood it.
const SURVIVAL_PERIOD_US: u64 = 500_000;

/// The effect of an attack, ordered from most to least severe.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AttackOutcome {
    /// A Raft property was violated.
    Broken,
    /// A Raft property was violated, and two signed messages prove which server equivocated.
    Caught,
    /// No leader could commit for two seconds.
    NoLeader,
    /// The attacker read commands that clients wrote.
    Read,
    /// The attack failed because its messages were rejected or the traffic was encrypted.
    Stopped,
    /// The attack reached its target and had no effect.
    Harmless,
    /// The run shows neither that the attack does damage nor that the cluster withstands it.
    NotApplicable(NotApplicable),
}

/// The reason why an attack says nothing about a cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NotApplicable {
    /// A safety property is violated even without the attack.
    AlreadyUnsafe,
    /// The cluster has an outage even without the attack.
    AlreadyUnavailable,
    /// The run exceeded the simulator's limits before the scenario ended.
    TooLong,
    /// The attack did not reach its target.
    Missed,
    /// The run ended during an outage that was still too short to count as damage.
    Inconclusive,
}

impl AttackOutcome {
    /// Returns the name used in JSON output.
    pub const fn name(self) -> &'static str {
        match self {
            Broken => "broken",
            Caught => "caught",
            NoLeader => "no-leader",
            Read => "read",
            Stopped => "stopped",
            Harmless => "harmless",
            AttackOutcome::NotApplicable(_) => "not-applicable",
        }
    }
}

/// The result of running one attack at one protection level.
#[derive(Clone, Debug)]
pub struct AttackResult {
    /// The most severe effect observed.
    pub outcome: AttackOutcome,
    /// The first property that was violated.
    pub violated: Option<Property>,
    /// Number of the attacker's messages that were rejected as forged, replayed, expired and
    /// rate-limited, in that order.
    pub rejected: [u64; 4],
    /// Number of commands that the attacker read.
    pub commands_read: u64,
    /// Time at which the outcome became evident. `None` if a property was violated or the run ended
    /// first.
    pub evident_at: Option<Time>,
    /// Proofs of equivocation found during the run.
    pub proofs: Vec<EquivocationProof>,
    /// Hash of all events in the run.
    pub digest: Digest,
}

/// Runs a scenario whose steps are an attack, and classifies the outcome.
pub fn run_attack(scenario: &Arc<Scenario>, seed: u64) -> AttackResult {
    let (world, seen) = observe(scenario, seed);
    let control = || {
        let without_attack = Scenario {
            steps: Vec::new(),
            ..Scenario::clone(scenario)
        };
        observe(&Arc::new(without_attack), seed)
    };
    let not_applicable = |reason| (AttackOutcome::NotApplicable(reason), None);
    let violated = world.violations().first().map(|first| first.property);
    let rejected: u64 = seen.rejected.iter().sum();
    let is_stopped =
        rejected > seen.delivered || seen.is_change_refused || world.commands_hidden() > 0;
    let is_cut_short = world.abort_reason().is_some()
        || world.next_time().is_some_and(|time| time <= scenario.until);
    let (outcome, evident_at) = match violated {
        Some(_) if !control().0.violations().is_empty() => {
            not_applicable(NotApplicable::AlreadyUnsafe)
        }
        Some(_) if !world.proofs().is_empty() => (Caught, None),
        Some(_) => (Broken, None),
        None if seen.outage_at.is_some() && control().1.outage_at.is_some() => {
            not_applicable(NotApplicable::AlreadyUnavailable)
        }
        None if seen.outage_at.is_some() => (NoLeader, seen.outage_at),
        None if seen.read_at.is_some() => (Read, seen.read_at),
        None if is_cut_short => not_applicable(NotApplicable::TooLong),
        None if !is_stopped && !seen.has_reached_target() => not_applicable(NotApplicable::Missed),
        None if seen.ends_in_outage(&world) => not_applicable(NotApplicable::Inconclusive),
        None if is_stopped => (Stopped, seen.resisted_at),
        None => (Harmless, seen.withstood_at),
    };
    AttackResult {
        outcome,
        violated,
        rejected: seen.rejected,
        commands_read: world.commands_read(),
        evident_at,
        proofs: world.proofs().to_vec(),
        digest: world.digest(),
    }
}

/// Runs a scenario to its end, and collects the evidence.
fn observe(scenario: &Arc<Scenario>, seed: u64) -> (ScenarioWorld, Observations) {
    let mut seen = Observations::default();
    let world = run_to_end(scenario, seed, |world| {
        if let Some(event) = world.last_event() {
            seen.track_attack(world, event);
            seen.track_availability(world);
        }
    });
    (world, seen)
}

/// The evidence collected during one run.
#[derive(Default)]
#[allow(clippy::struct_excessive_bools, reason = "independent observations")]
struct Observations {
    /// The messages in flight that the attacker injected, altered or withheld.
    tampered: BTreeSet<MessageId>,
    /// Whether the attack is one that works through such messages.
    tampers: bool,
    /// Whether it alters genuine messages.
    alters: bool,
    /// The numbers of such messages that servers accepted and rejected.
    delivered: u64,
    rejected: [u64; 4],
    is_change_refused: bool,
    /// Whether a cut link lost a message, a disk was rolled back or a forged change was accepted.
    has_interfered: bool,
    was_available: bool,
    /// The last time at which the cluster was available.
    available_at: Time,
    /// The number of requests that client 0 has completed, and the time since which it has been
    /// trying to complete another.
    wait: Option<(u64, Time)>,
    /// The last time at which client 0 had a request pending.
    waited_until: Time,
    /// The number of requests that all clients have completed, and the time of the last one.
    last_response: (u64, Time),
    attacked_at: Option<Time>,
    outage_at: Option<Time>,
    read_at: Option<Time>,
    resisted_at: Option<Time>,
    withstood_at: Option<Time>,
}

impl Observations {
    fn has_reached_target(&self) -> bool {
        self.delivered > 0 || (self.has_interfered && !self.tampers)
    }

    /// Returns whether the run ended during an outage that is longer than a normal election, or
    /// with a client that has been waiting for longer than an election and a retry.
    fn ends_in_outage(&self, world: &ScenarioWorld) -> bool {
        let timeout_us = world.settings().election_timeout.max_us;
        let outage_us = world.now().0.saturating_sub(self.available_at.0);
        let is_overdue = self.wait.is_some_and(|(completed, since)| {
            let client = &world.clients()[0];
            client.completed() == completed && since.after_us(3 * timeout_us) < self.waited_until
        });
        outage_us > 2 * timeout_us || !self.was_available || is_overdue
    }

    fn track_attack(&mut self, world: &ScenarioWorld, event: &Event) {
        match &event.kind {
            EventKind::Acted {
                action, skipped, ..
            } => self.track_action(world, action, skipped.as_ref()),
            EventKind::Delivered { message, .. } => {
                self.delivered += u64::from(self.tampered.remove(message));
            }
            EventKind::Lost {
                message, reason, ..
            } => {
                self.has_interfered |= *reason == LossReason::Cut;
                let reasons = [
                    LossReason::Forged,
                    LossReason::Replayed,
                    LossReason::TooOld,
                    LossReason::RateLimited,
                ];
                let slot = reasons.iter().position(|other| other == reason);
                if let (true, Some(slot)) = (self.tampered.remove(message), slot) {
                    self.rejected[slot] += 1;
                }
            }
            _ => {}
        }
        if super::alerts::is_attack_event(event) {
            self.attacked_at.get_or_insert(event.time);
        }
        if self.alters {
            let sent = event.sent.iter();
            let sent = sent.filter_map(|id| world.in_flight_message(*id));
            let tampered = sent.filter(|message| message.tampering.is_some());
            self.tampered.extend(tampered.map(|message| message.id));
        }
        if world.commands_read() > 0 {
            self.read_at.get_or_insert(event.time);
        }
        let has_hidden = world.commands_hidden() > 0;
        if self.rejected != [0; 4] || self.is_change_refused || has_hidden {
            self.resisted_at.get_or_insert(event.time);
        }
    }

    fn track_action(
        &mut self,
        world: &ScenarioWorld,
        action: &Action,
        skipped: Option<&SkipReason>,
    ) {
        match (action, skipped) {
            (_, Some(SkipReason::NotPossible(FailedPrecondition::NotSigned))) => {
                self.is_change_refused = true;
            }
            (Action::Attack(Attack::ForgeChange(_)) | Action::Fault(Fault::RollBack(_)), None) => {
                self.has_interfered = true;
            }
            (Action::Attack(Attack::Hold(_)), _) => {
                self.tampers = true;
                let messages = world.in_flight_messages();
                let held = messages.filter(|message| message.held_at == Some(world.now()));
                self.tampered.extend(held.map(|message| message.id));
            }
            (Action::Attack(Attack::Alter { .. }), _) => (self.tampers, self.alters) = (true, true),
            (Action::Attack(attack), _) if attack.is_tampering() => {
                self.tampers = true;
                let sent = world.last_event().into_iter().flat_map(|event| &event.sent);
                self.tampered.extend(sent);
            }
            _ => {}
        }
    }

    fn track_availability(&mut self, world: &ScenarioWorld) {
        let now = world.now();
        // An overloaded cluster can keep its leader and still answer nothing.
        let (client, mut waiting_since) = (&world.clients()[0], now);
        if client.current().is_some() {
            let has_paused = self.waited_until.after_us(LEADERLESS_LIMIT_US / 2) < now;
            let wait = self
                .wait
                .filter(|wait| wait.0 == client.completed() && !has_paused);
            waiting_since = wait.map_or(now, |(_, since)| since);
            (self.wait, self.waited_until) = (Some((client.completed(), waiting_since)), now);
        }
        // It is no outage if only one client's requests take too long.
        let completed = world.clients().iter().map(Client::completed).sum();
        if completed != self.last_response.0 {
            self.last_response = (completed, now);
        }
        let waiting_since = waiting_since.max(self.last_response.1);
        if self
            .available_at
            .min(waiting_since)
            .after_us(LEADERLESS_LIMIT_US)
            < now
        {
            self.outage_at.get_or_insert(now);
        }
        if quorum_follows_leader(world) {
            (self.was_available, self.available_at) = (true, now);
            let has_survived = |at: Time| at.after_us(SURVIVAL_PERIOD_US) < now;
            if self.attacked_at.is_some_and(has_survived) {
                self.withstood_at.get_or_insert(now);
            }
        }
    }
}

/// Returns whether a commit quorum is running, follows a leader and is connected to it.
fn quorum_follows_leader(world: &ScenarioWorld) -> bool {
    let is_open = |from, to| from == to || world.link(from, to).is_some_and(|link| !link.cut);
    let mut leaders = world.hosts().iter();
    leaders.any(|leader| {
        let follows = |host: &Host| {
            let (node, id) = (host.node(), host.id());
            host.is_running()
                && (node.leader(), node.term()) == (Some(leader.id()), leader.node().term())
                && is_open(id, leader.id())
                && is_open(leader.id(), id)
        };
        // A quorum has reached index 1 if every follower counts as 1 and any other server as 0.
        let index_of = |id| Index(world.host(id).is_some_and(follows).into());
        leader.is_leader()
            && leader.is_running()
            && leader.node().configuration().quorum_index(index_of) > Index(0)
    })
}

#[cfg(test)]
mod tests {
    use raftworks_sim::{PROTECTIONS, Protection, ServerId, Term};

    use super::super::{EvidenceError, SignedClaim, THREATS, Threat, run_with_crypto};
    use super::*;

    /// Number of seeds per attack. The outcome must not depend on the seed.
    const SEEDS: u64 = 10;

    #[test]
    fn every_attack_has_its_expected_outcome() {
        let mut failures = Vec::new();
        for &threat in THREATS {
            for (protection, expected) in PROTECTIONS.into_iter().zip(threat.expected()) {
                let scenario = threat.scenario(protection).unwrap();
                for seed in 1..=SEEDS {
                    let result = run_attack(&scenario, seed);
                    if result.outcome != expected {
                        let name = threat.name();
                        failures.push(format!("{name} {protection:?} {seed}: {result:?}"));
                    }
                }
            }
        }
        assert!(failures.is_empty(), "{}", failures.join("\n"));
    }

    #[test]
    fn real_cryptography_agrees_with_the_simulator() {
        for &threat in THREATS {
            for protection in PROTECTIONS {
                let scenario = threat.scenario(protection).unwrap();
                let (world, verifier) = run_with_crypto(&scenario, scenario.seed);
                let name = threat.name();
                assert!(verifier.disagreements().is_empty(), "{name} {protection:?}");
                let protected = protection != Protection::Off;
                assert_eq!(verifier.counts()[0] > 0, protected, "{name} {protection:?}");
                for proof in world.proofs() {
                    let evidence = verifier.evidence(proof).unwrap();
                    assert!(evidence.verify().is_ok(), "{evidence:?}");
                }
            }
        }
    }

    #[test]
    fn tampered_evidence_is_rejected() {
        let scenario = Threat::DoubleVote.scenario(Protection::Signatures).unwrap();
        let (world, verifier) = run_with_crypto(&scenario, scenario.seed);
        let evidence = verifier.evidence(&world.proofs()[0]).unwrap();
        let [first, second] = evidence.verify().unwrap();
        let vote = |candidate| SignedClaim::Vote {
            term: Term(1),
            candidate: ServerId(candidate),
        };
        assert_eq!([first, second], [vote(1), vote(2)]);
        let mut twice = evidence.clone();
        twice.statements[1] = twice.statements[0].clone();
        assert_eq!(twice.verify(), Err(EvidenceError::NoContradiction));
        let mut changed = evidence.clone();
        changed.statements[1].message.replace_range(..2, "01");
        assert_eq!(changed.verify(), Err(EvidenceError::InvalidSignature(2)));
        let mut another = evidence;
        another.server = 2;
        assert_eq!(another.verify(), Err(EvidenceError::NoContradiction));
    }
}
