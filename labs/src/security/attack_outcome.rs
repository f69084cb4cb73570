//! Runs an attack on a simulated cluster and classifies the result. For example, the attack may be
//! blocked, leave the cluster without a leader, or break one of Raft's safety properties.

use std::sync::Arc;

use AttackOutcome::{Broken, Caught, Harmless, NoLeader, Read, Stopped};
use raftworks_sim::{Digest, EquivocationProof, Host, Property, Scenario, Time, World};

use super::alerts;
use crate::experiment::outage::{can_commit, run_to_end};

/// Time without a leader after which an attack counts as a denial of service. A normal election
/// takes about a third of this.
pub(super) const LEADERLESS_LIMIT_US: u64 = 2_000_000;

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
    /// No leader was followed by a majority for more than two seconds.
    NoLeader,
    /// The attacker read commands that clients wrote.
    Read,
    /// The attack failed because its messages were rejected or the traffic was encrypted.
    Stopped,
    /// The attack had no effect, although nothing blocked it.
    Harmless,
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
        }
    }
}

/// The result of running one attack at one protection level.
#[derive(Clone, Debug)]
pub struct AttackResult {
    /// The most severe effect observed.
    pub outcome: AttackOutcome,
    /// The first property that was violated after the attack started.
    pub violated: Option<Property>,
    /// Number of messages rejected as forged, replayed, expired and rate-limited, in that order.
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

/// Returns whether a majority of the voters is running and follows the current leader.
pub(super) fn majority_follows_leader(world: &World) -> bool {
    let Some(leader) = world.leader().and_then(|id| world.host(id)) else {
        return false;
    };
    let configuration = leader.node().configuration();
    let voters = world.hosts().iter();
    let voters: Vec<_> = voters
        .filter(|host| configuration.is_voter(host.id()))
        .collect();
    let follows = |host: &&&Host| {
        let is_running = host.is_up() && !host.is_paused();
        is_running && host.node().leader() == Some(leader.id())
    };
    2 * voters.iter().filter(follows).count() > voters.len()
}

/// Runs an attack scenario to its end and classifies the outcome.
pub fn run_attack(scenario: &Arc<Scenario>, seed: u64) -> AttackResult {
    run_attack_from(scenario, seed, Time(0))
}

/// Runs a scenario whose attack begins at `start`, ignoring earlier violations and earlier time
/// without a leader.
pub fn run_attack_from(scenario: &Arc<Scenario>, seed: u64, start: Time) -> AttackResult {
    let (mut last_available_us, mut longest_outage_us) = (start.0, 0);
    let mut attacked_at = None;
    let mut first_seen = [None; 4];
    let world = run_to_end(scenario, seed, |world| {
        let now = world.now();
        longest_outage_us = longest_outage_us.max(now.0.saturating_sub(last_available_us));
        if world.last_event().is_some_and(alerts::is_attack_event) {
            attacked_at.get_or_insert(now);
        }
        let is_available = can_commit(world) && majority_follows_leader(world);
        if is_available {
            last_available_us = now.0.max(start.0);
        }
        let withstands =
            is_available && attacked_at.is_some_and(|at| at.after_us(SURVIVAL_PERIOD_US) < now);
        let resists = world.rejected_message_counts() != [0; 4] || thwarted_attempts(world) > 0;
        let was_read = world.commands_read() > 0;
        let seen = [
            longest_outage_us > LEADERLESS_LIMIT_US,
            was_read,
            resists,
            withstands,
        ];
        for (first, _) in first_seen.iter_mut().zip(seen).filter(|(_, seen)| *seen) {
            first.get_or_insert(now);
        }
    });
    let [leaderless_at, read_at, resisted_at, withstood_at] = first_seen;
    let mut violations = world.violations().iter();
    let violated = violations.find(|violation| violation.time >= start);
    let violated = violated.map(|violation| violation.property);
    let (outcome, evident_at) = match violated {
        Some(_) if !world.proofs().is_empty() => (Caught, None),
        Some(_) => (Broken, None),
        None if leaderless_at.is_some() => (NoLeader, leaderless_at),
        None if read_at.is_some() => (Read, read_at),
        None if resisted_at.is_some() => (Stopped, resisted_at),
        None => (Harmless, withstood_at),
    };
    AttackResult {
        outcome,
        violated,
        rejected: world.rejected_message_counts(),
        commands_read: world.commands_read(),
        evident_at,
        proofs: world.proofs().to_vec(),
        digest: world.digest(),
    }
}

/// Returns the number of commands hidden by encryption plus the number of unsigned membership
/// changes rejected.
fn thwarted_attempts(world: &World) -> u64 {
    world.commands_hidden() + world.changes_refused()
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
