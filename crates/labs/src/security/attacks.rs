//! Lists the attacks that the user can try in the security lab. Each attack has a scenario that
//! demonstrates it, and an attacker who controls either the network or a server.

use raftworks_scenario::{ParseError, Scenario};
use raftworks_sim::Protection::{AntiReplay, Encryption, Mac};
use raftworks_sim::{Protection, Setting};

use super::{AttackOutcome, captions};

/// The attacker's position, which determines its capabilities.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Attacker {
    /// A network attacker, who controls the links between servers.
    Network,
    /// An attacker who controls a server or holds its keys.
    Insider,
}

/// Defines `Threat` from a table of variants, scenario names, attackers, the outcomes without
/// protection, and the weakest protections that stop the attacks.
macro_rules! threats {
    ($($(#[$doc:meta])* $Threat:ident: $name:literal, $attacker:ident, $damage:ident, $defense:expr;)*) => {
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

            /// Returns the weakest message protection that stops the attack, if any does.
            pub const fn defense(self) -> Option<Protection> {
                match self { $(Threat::$Threat => $defense,)* }
            }

            const fn unprotected_outcome(self) -> AttackOutcome {
                match self { $(Threat::$Threat => AttackOutcome::$damage,)* }
            }
        }
    };
}

threats! {
    /// Eavesdrops on the commands that clients write.
    Eavesdrop: "eavesdrop", Network, Leak, Some(Encryption);
    /// Cuts the links between servers.
    CutLinks: "cut-links", Network, Outage, None;
    /// Forges a message with a higher term.
    ForgeTerm: "forge-term", Network, Outage, Some(Mac);
    /// Forges votes.
    ForgeVotes: "forge-votes", Network, Unsafe, Some(Mac);
    /// Forges a log entry.
    ForgeEntry: "forge-entry", Network, Unsafe, Some(Mac);
    /// Raises the commit index in a message.
    AlterCommit: "alter-commit", Network, Unsafe, Some(Mac);
    /// Replays the last heartbeat of a crashed leader.
    ReplayHeartbeat: "replay-heartbeat", Network, Outage, Some(AntiReplay);
    /// Delays heartbeats and releases them after the leader has crashed.
    DelayHeartbeats: "delay-heartbeats", Network, Outage, None;
    /// Redirects a vote to another candidate.
    RedirectVote: "redirect-vote", Network, Unsafe, Some(Mac);
    /// Reflects a server's messages back to it.
    Reflect: "reflect", Network, Safe, Some(Mac);
    /// Floods a server with more messages than it can process.
    Flood: "flood", Network, Outage, Some(Mac);
    /// Adds attacker-controlled voters to the cluster (a Sybil attack).
    Sybil: "sybil", Network, Unsafe, None;
    /// Impersonates a removed server, using its old keys.
    StaleKeys: "stale-keys", Network, Outage, Some(Mac);
    /// Votes for two candidates in the same term.
    DoubleVote: "double-vote", Insider, Unsafe, None;
    /// Acknowledges entries that it has not stored.
    FalseAcknowledgment: "false-ack", Insider, Unsafe, None;
    /// Equivocates as leader, by sending different entries to different followers.
    Equivocate: "equivocate", Insider, Unsafe, None;
    /// Votes for candidates whose logs are behind its own.
    IgnoreLogs: "ignore-logs", Insider, Unsafe, None;
    /// Repeatedly increments the term.
    InflateTerms: "inflate-terms", Insider, Outage, None;
    /// Floods the other servers with more messages than they can process.
    InsiderFlood: "insider-flood", Insider, Outage, None;
    /// Floods servers that enforce a per-peer rate limit.
    RateLimitedFlood: "limited-flood", Insider, Safe, None;
    /// Stops sending messages.
    Silent: "silent", Insider, Safe, None;
    /// Rolls its disk back to an old copy.
    DiskRollback: "disk-rollback", Insider, Unsafe, None;
}

impl Threat {
    /// Returns whether the attack fails only because the simulator drops a message at no cost. A
    /// real server spends bandwidth and CPU time on every message of a flood.
    pub fn fails_only_in_simulation(self, protection: Protection) -> bool {
        let is_flood = matches!(self, Threat::Flood | Threat::RateLimitedFlood);
        is_flood && self.outcome(protection) == AttackOutcome::Safe
    }

    /// Returns the outcome of the simulated attack. A test runs every combination.
    pub fn outcome(self, protection: Protection) -> AttackOutcome {
        if self.is_stopped_by(protection) {
            return AttackOutcome::Safe;
        }
        self.unprotected_outcome()
    }

    /// Returns whether `protection` rejects the attacker's messages, or hides the traffic from it.
    pub(super) fn is_stopped_by(self, protection: Protection) -> bool {
        self.defense().is_some_and(|defense| protection >= defense)
    }

    /// Returns the source text of the attack's scenario, which has no message protection.
    pub fn text(self) -> &'static str {
        // Each attack has a built-in scenario, which the test of the table runs.
        raftworks_builtin_scenarios::ATTACKS
            .get(self.name())
            .unwrap_or_default()
    }

    /// Returns the attack's scenario at the given protection level, with a caption to match.
    pub fn scenario(self, protection: Protection) -> Result<Scenario, ParseError> {
        let mut scenario = Scenario::parse(self.text())?;
        scenario.cluster.set(Setting::Protection(protection));
        captions::state_outcome(&mut scenario, self, protection);
        Ok(scenario)
    }
}
