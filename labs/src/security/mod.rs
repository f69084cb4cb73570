//! Who can harm a cluster: attacks on the messages between servers, each tried against each
//! way to protect them.

mod alarms;
mod evidence;
mod link;
mod retarget;
mod sealing;
pub mod view;
mod wire;
pub mod words;

pub use alarms::{ALARMS, Alarm, Score, score};
pub use evidence::{Claim, Evidence, NoEvidence, Statement};
pub use retarget::Missing;
pub use sealing::Keyring;
pub use wire::Wire;

use std::sync::Arc;

use raftworks_sim::scenario::ParseError;
use raftworks_sim::{Digest, Host, Proof, Property, Protection, Scenario, Setting, Time, World};

use crate::experiment::outage::{can_commit, run_to_end};

/// A cluster that is without a leader for longer than this, in microseconds, is kept from
/// having one: an election takes a third of it.
const LONG_US: u64 = 2_000_000;

/// A cluster that still works so long after an attack began withstands it, in microseconds.
const CALM_US: u64 = 500_000;

/// Who attacks.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Attacker {
    /// Somebody on the links.
    Stranger,
    /// Somebody who has a server, or its keys.
    Insider,
}

/// Declares the attacks, each with its name, which is that of its scenario, too.
macro_rules! threats {
    ($($(#[$doc:meta])* $Threat:ident: $name:literal, $who:ident, $expected:expr;)*) => {
        /// One attack.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum Threat { $($(#[$doc])* $Threat,)* }

        /// All of them, strangers first.
        pub const THREATS: &[Threat] = &[$(Threat::$Threat,)*];

        impl Threat {
            /// Its name, which stays the same for ever: small letters and hyphens.
            pub const fn name(self) -> &'static str {
                match self { $(Threat::$Threat => $name,)* }
            }

            /// Who does it.
            pub const fn attacker(self) -> Attacker {
                match self { $(Threat::$Threat => Attacker::$who,)* }
            }

            /// What has to come of it, by the rules of Raft and of cryptography, for each
            /// protection.
            pub const fn expected(self) -> [Outcome; 5] {
                match self { $(Threat::$Threat => $expected,)* }
            }

            /// The text of the scenario that shows it, without any protection.
            pub fn text(self) -> &'static str {
                match self { $(Threat::$Threat => {
                    raftworks_scenarios::ATTACKS.get($name).unwrap_or_default()
                })* }
            }
        }
    };
}

use Outcome::{Broken, Caught, Harmless, NoLeader, Read, Stopped};

threats! {
    /// Reads what clients write.
    Reads: "eavesdrop", Stranger, [Read, Read, Read, Stopped, Stopped];
    /// Cuts the links.
    Cuts: "cut-links", Stranger, [NoLeader; 5];
    /// Invents a later term.
    LaterTerm: "forge-term", Stranger, [NoLeader, Stopped, Stopped, Stopped, Stopped];
    /// Invents votes.
    Votes: "forge-votes", Stranger, [Broken, Stopped, Stopped, Stopped, Stopped];
    /// Invents an entry.
    Entries: "forge-entry", Stranger, [Broken, Stopped, Stopped, Stopped, Stopped];
    /// Says that more is committed than is.
    Commit: "alter-commit", Stranger, [Broken, Stopped, Stopped, Stopped, Stopped];
    /// Repeats a dead leader's last heartbeat.
    Heartbeat: "replay-heartbeat", Stranger, [NoLeader, NoLeader, Stopped, Stopped, Stopped];
    /// Holds heartbeats back, and lets them go when the leader is dead.
    Held: "delay-heartbeats", Stranger, [NoLeader, NoLeader, NoLeader, Stopped, Stopped];
    /// Sends a vote to another candidate.
    Redirected: "redirect-vote", Stranger, [Broken, Stopped, Stopped, Stopped, Stopped];
    /// Sends a server its own messages.
    Reflected: "reflect", Stranger, [Harmless, Stopped, Stopped, Stopped, Stopped];
    /// Sends more than a server can read.
    Flood: "flood", Stranger, [NoLeader, Stopped, Stopped, Stopped, Stopped];
    /// Adds voters of their own.
    Phantoms: "sybil", Stranger, [Broken, Broken, Broken, Broken, Stopped];
    /// Speaks for a server that was removed, with its keys.
    Removed: "stale-keys", Stranger, [NoLeader, Stopped, Stopped, Stopped, Stopped];
    /// Votes twice.
    VotesTwice: "double-vote", Insider, [Broken, Broken, Broken, Broken, Caught];
    /// Says that it stored what it did not.
    FalseAcknowledgement: "false-ack", Insider, [Broken; 5];
    /// Leads, and tells everybody something else.
    TwoStories: "equivocate", Insider, [Broken, Broken, Broken, Broken, Caught];
    /// Votes for candidates that know less than itself.
    IgnoresLogs: "ignore-logs", Insider, [Broken; 5];
    /// Begins a later term, again and again.
    InflatesTerms: "inflate-terms", Insider, [NoLeader; 5];
    /// Sends more than the others can read.
    Floods: "insider-flood", Insider, [NoLeader; 5];
    /// The same, but the others take only so much from each.
    FloodsLimited: "limited-flood", Insider, [Stopped; 5];
    /// Says nothing any more.
    Silent: "silent", Insider, [Harmless; 5];
    /// Has an old copy of its disk.
    OldDisk: "disk-rollback", Insider, [Broken, Broken, Broken, Broken, Caught];
}

/// What came of an attack, the worst first.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Outcome {
    /// A property of Raft is violated.
    Broken,
    /// The same, and two signed messages say who lied.
    Caught,
    /// Nobody leads a majority for longer than two seconds.
    NoLeader,
    /// Somebody read what clients wrote.
    Read,
    /// Nothing, since messages were refused or could not be read.
    Stopped,
    /// Nothing.
    Harmless,
}

impl Outcome {
    /// Its name in JSON.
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

/// What came of one attack against one protection.
#[derive(Clone, Debug)]
pub struct Trial {
    /// The worst of it.
    pub outcome: Outcome,
    /// The first property that was violated.
    pub violated: Option<Property>,
    /// How many messages were refused: as forged, as repeated, as too old, as too many.
    pub refused: [u64; 4],
    /// How many commands were read.
    pub commands_read: u64,
    /// When the outcome shows, if it does so before the end and violates nothing.
    pub shows_at: Option<Time>,
    /// Who is convicted.
    pub proofs: Vec<Proof>,
    /// The hash of all events.
    pub digest: Digest,
}

impl Threat {
    /// The same attack on a cluster that defends itself otherwise than by protecting messages.
    pub const fn defended(self) -> Option<Threat> {
        match self {
            Threat::Floods => Some(Threat::FloodsLimited),
            _ => None,
        }
    }

    /// The scenario that shows it against this protection.
    pub fn scenario(self, protection: Protection) -> Result<Arc<Scenario>, ParseError> {
        Ok(protect(&Scenario::parse(self.text())?, protection))
    }
}

/// The same scenario with its messages protected like this.
pub fn protect(scenario: &Scenario, protection: Protection) -> Arc<Scenario> {
    let mut scenario = scenario.clone();
    scenario.cluster.set(Setting::Protection(protection));
    Arc::new(scenario)
}

/// Whether a majority of the members follows the leader.
fn is_followed(world: &World) -> bool {
    let Some(leader) = world.leader().and_then(|id| world.host(id)) else {
        return false;
    };
    let configuration = leader.server().configuration();
    let voters = world.hosts().iter();
    let voters: Vec<_> = voters
        .filter(|host| configuration.is_voter(host.id()))
        .collect();
    let follows = |host: &&&Host| {
        let runs = host.is_up() && !host.is_paused();
        runs && host.server().leader() == Some(leader.id())
    };
    2 * voters.iter().filter(follows).count() > voters.len()
}

/// Plays an attack to its end.
pub fn try_out(scenario: &Arc<Scenario>, seed: u64) -> Trial {
    try_out_from(scenario, seed, Time(0))
}

/// The same with an attack that begins at this time. What was before does not count.
pub fn try_out_from(scenario: &Arc<Scenario>, seed: u64, begins: Time) -> Trial {
    let (mut led_at, mut longest_us) = (begins.0, 0);
    let mut attacked_at = None;
    let mut signs = [None; 4];
    let world = run_to_end(scenario, seed, |world| {
        let now = world.now();
        longest_us = longest_us.max(now.0.saturating_sub(led_at));
        if world.last_event().is_some_and(alarms::attacks) {
            attacked_at.get_or_insert(now);
        }
        let works = can_commit(world) && is_followed(world);
        if works {
            led_at = now.0.max(begins.0);
        }
        let withstands = works && attacked_at.is_some_and(|at| at.after_us(CALM_US) < now);
        let resists = world.refused() != [0; 4] || hidden(world) > 0;
        let was_read = world.commands_read() > 0;
        let seen = [longest_us > LONG_US, was_read, resists, withstands];
        for (sign, _) in signs.iter_mut().zip(seen).filter(|(_, seen)| *seen) {
            sign.get_or_insert(now);
        }
    });
    let [stuck_at, read_at, resisted_at, withstood_at] = signs;
    let mut violations = world.violations().iter();
    let violated = violations.find(|violation| violation.time >= begins);
    let violated = violated.map(|violation| violation.property);
    let (outcome, shows_at) = match violated {
        Some(_) if !world.proofs().is_empty() => (Caught, None),
        Some(_) => (Broken, None),
        None if stuck_at.is_some() => (NoLeader, stuck_at),
        None if read_at.is_some() => (Read, read_at),
        None if resisted_at.is_some() => (Stopped, resisted_at),
        None => (Harmless, withstood_at),
    };
    Trial {
        outcome,
        violated,
        refused: world.refused(),
        commands_read: world.commands_read(),
        shows_at,
        proofs: world.proofs().to_vec(),
        digest: world.digest(),
    }
}

/// How often somebody got nothing out of what was on the wire.
fn hidden(world: &World) -> u64 {
    world.commands_hidden() + world.changes_refused()
}

/// Plays an attack with all messages truly sealed and opened, and says what was on the wire.
pub fn follow(scenario: &Arc<Scenario>, seed: u64) -> (World, Wire) {
    let mut world = World::new(Arc::clone(scenario), seed);
    let mut wire = Wire::new(seed);
    while world.next_time().is_some_and(|time| time <= scenario.until) {
        let Some(event) = world.step().cloned() else {
            break;
        };
        wire.observe(&world, &event);
    }
    (world, wire)
}

#[cfg(test)]
mod tests {
    use super::*;
    use raftworks_sim::{PROTECTIONS, ServerId, Term};

    /// Whatever is drawn, it ends alike.
    const SEEDS: u64 = 10;

    #[test]
    fn every_attack_ends_as_it_must() {
        let mut wrong = Vec::new();
        for &threat in THREATS {
            for (protection, expected) in PROTECTIONS.into_iter().zip(threat.expected()) {
                let scenario = threat.scenario(protection).unwrap();
                for seed in 1..=SEEDS {
                    let trial = try_out(&scenario, seed);
                    if trial.outcome != expected {
                        let name = threat.name();
                        wrong.push(format!("{name} {protection:?} {seed}: {trial:?}"));
                    }
                }
            }
        }
        assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    }

    #[test]
    fn what_is_computed_is_what_was_said() {
        for &threat in THREATS {
            for protection in PROTECTIONS {
                let scenario = threat.scenario(protection).unwrap();
                let (world, wire) = follow(&scenario, scenario.seed);
                let name = threat.name();
                assert!(wire.disagreements().is_empty(), "{name} {protection:?}");
                let protected = protection != Protection::Nothing;
                assert_eq!(wire.counts()[0] > 0, protected, "{name} {protection:?}");
                for proof in world.proofs() {
                    let evidence = wire.evidence(proof).unwrap();
                    assert!(evidence.check().is_ok(), "{evidence:?}");
                }
            }
        }
    }

    #[test]
    fn evidence_convicts_nobody_else() {
        let scenario = Threat::VotesTwice.scenario(Protection::Signatures).unwrap();
        let (world, wire) = follow(&scenario, scenario.seed);
        let evidence = wire.evidence(&world.proofs()[0]).unwrap();
        let [first, second] = evidence.check().unwrap();
        let vote = |candidate| Claim::Vote {
            term: Term(1),
            candidate: ServerId(candidate),
        };
        assert_eq!([first, second], [vote(1), vote(2)]);
        let mut twice = evidence.clone();
        twice.statements[1] = twice.statements[0].clone();
        assert_eq!(twice.check(), Err(NoEvidence::NoContradiction));
        let mut changed = evidence.clone();
        changed.statements[1].message.replace_range(..2, "01");
        assert_eq!(changed.check(), Err(NoEvidence::NotSigned(2)));
        let mut another = evidence;
        another.server = 2;
        assert_eq!(another.check(), Err(NoEvidence::NoContradiction));
    }
}
