//! Lists the attacks that the user can try in the security lab. Each attack has a scenario that
//! demonstrates it, and an attacker who controls either the network or a server.

use std::sync::Arc;

use AttackOutcome::{Broken, Caught, Harmless, NoLeader, Read, Stopped};
use raftworks_scenario::{ParseError, Scenario};
use raftworks_sim::{Protection, Setting};

use super::AttackOutcome;

/// The attacker's position, which determines its capabilities.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Attacker {
    /// A network attacker, who controls the links between servers.
    Network,
    /// An attacker who controls a server or holds its keys.
    Insider,
}

/// Defines `Threat` from a table of variants, scenario names, attackers and expected outcomes.
macro_rules! threats {
    ($($(#[$doc:meta])* $Threat:ident: $name:literal, $attacker:ident, $expected:expr;)*) => {
        /// A built-in attack.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum Threat { $($(#[$doc])* $Threat,)* }

        /// All built-in attacks, with the network attacks first.
        pub const THREATS: &[Threat] = &[$(Threat::$Threat,)*];

        impl Threat {
            /// Returns the attack's stable, kebab-case name, which is also the name of its
            /// scenario.
            pub const fn name(self) -> &'static str {
                match self { $(Threat::$Threat => $name,)* }
            }

            /// Returns the kind of attacker that performs the attack.
            pub const fn attacker(self) -> Attacker {
                match self { $(Threat::$Threat => Attacker::$attacker,)* }
            }

            /// Returns the outcome that Raft and the cryptography predict at each protection level,
            /// weakest first.
            pub const fn expected(self) -> [AttackOutcome; 5] {
                match self { $(Threat::$Threat => $expected,)* }
            }

            /// Returns the source text of the attack's scenario, which has no message protection.
            pub fn text(self) -> &'static str {
                match self { $(Threat::$Threat => {
                    raftworks_builtin_scenarios::ATTACKS.get($name).unwrap_or_default()
                })* }
            }
        }
    };
}

threats! {
    /// Eavesdrops on the commands that clients write.
    Eavesdrop: "eavesdrop", Network, [Read, Read, Read, Stopped, Stopped];
    /// Cuts the links between servers.
    CutLinks: "cut-links", Network, [NoLeader; 5];
    /// Forges a message with a higher term.
    ForgeTerm: "forge-term", Network, [NoLeader, Stopped, Stopped, Stopped, Stopped];
    /// Forges votes.
    ForgeVotes: "forge-votes", Network, [Broken, Stopped, Stopped, Stopped, Stopped];
    /// Forges a log entry.
    ForgeEntry: "forge-entry", Network, [Broken, Stopped, Stopped, Stopped, Stopped];
    /// Raises the commit index in a message.
    AlterCommit: "alter-commit", Network, [Broken, Stopped, Stopped, Stopped, Stopped];
    /// Replays the last heartbeat of a crashed leader.
    ReplayHeartbeat: "replay-heartbeat", Network, [NoLeader, NoLeader, Stopped, Stopped, Stopped];
    /// Delays heartbeats and releases them after the leader has crashed.
    DelayHeartbeats: "delay-heartbeats", Network, [NoLeader, NoLeader, NoLeader, Stopped, Stopped];
    /// Redirects a vote to another candidate.
    RedirectVote: "redirect-vote", Network, [Broken, Stopped, Stopped, Stopped, Stopped];
    /// Reflects a server's messages back to it.
    Reflect: "reflect", Network, [Harmless, Stopped, Stopped, Stopped, Stopped];
    /// Floods a server with more messages than it can process.
    Flood: "flood", Network, [NoLeader, Stopped, Stopped, Stopped, Stopped];
    /// Adds attacker-controlled voters to the cluster (a Sybil attack).
    Sybil: "sybil", Network, [Broken, Broken, Broken, Broken, Stopped];
    /// Impersonates a removed server, using its old keys.
    StaleKeys: "stale-keys", Network, [NoLeader, Stopped, Stopped, Stopped, Stopped];
    /// Votes for two candidates in the same term.
    DoubleVote: "double-vote", Insider, [Broken, Broken, Broken, Broken, Caught];
    /// Acknowledges entries that it has not stored.
    FalseAcknowledgement: "false-ack", Insider, [Broken; 5];
    /// Equivocates as leader, by sending different entries to different followers.
    Equivocate: "equivocate", Insider, [Broken, Broken, Broken, Broken, Caught];
    /// Votes for candidates whose logs are behind its own.
    IgnoreLogs: "ignore-logs", Insider, [Broken; 5];
    /// Repeatedly increments the term.
    InflateTerms: "inflate-terms", Insider, [NoLeader; 5];
    /// Floods the other servers with more messages than they can process.
    InsiderFlood: "insider-flood", Insider, [NoLeader; 5];
    /// Floods servers that enforce a per-peer rate limit.
    RateLimitedFlood: "limited-flood", Insider, [Stopped; 5];
    /// Stops sending messages.
    Silent: "silent", Insider, [Harmless; 5];
    /// Rolls its disk back to an old copy.
    DiskRollback: "disk-rollback", Insider, [Broken, Broken, Broken, Broken, Caught];
}

impl Threat {
    /// Returns the variant of this attack in which the cluster has a defense other than message
    /// protection, if there is one.
    pub const fn with_mitigation(self) -> Option<Threat> {
        match self {
            Threat::InsiderFlood => Some(Threat::RateLimitedFlood),
            _ => None,
        }
    }

    /// Returns the attack's scenario at the given protection level.
    pub fn scenario(self, protection: Protection) -> Result<Arc<Scenario>, ParseError> {
        Ok(with_protection(&Scenario::parse(self.text())?, protection))
    }
}

/// Returns a copy of `scenario` that uses the given protection level.
pub fn with_protection(scenario: &Scenario, protection: Protection) -> Arc<Scenario> {
    let mut scenario = scenario.clone();
    scenario.cluster.set(Setting::Protection(protection));
    Arc::new(scenario)
}
