//! Runs one of the security lab's attacks on the user's own simulated cluster.
//!
//! The built-in scenarios assume the default latencies, timeouts and quorums. On any other cluster,
//! a forged vote would come too late or go to a server that cannot campaign. So the attacker here
//! watches a simulation of the cluster and reacts to it. Its actions are recorded with their times,
//! which gives a plain scenario that replays the user's run and then the attack.
//!
//! - `recorder`: the simulation that the attacker watches and acts on.
//! - `safety`: the attacks on safety.
//! - `availability`: the attacks on availability, and eavesdropping.

mod availability;
mod recorder;
mod safety;

use std::sync::Arc;

use raftworks_sim::{Protection, Run, Scenario, Time};
use recorder::Recorder;

use super::{AttackOutcome, AttackResult, NotApplicable, Threat};

/// Number of start times to try. An attack can miss by chance, for example if a vote is lost.
const ATTEMPTS: u64 = 8;

/// An attack on the user's cluster.
#[derive(Clone, Debug)]
pub struct AdaptedAttack {
    /// A scenario that replays the user's run and then performs the attack.
    pub scenario: Arc<Scenario>,
    /// The result of running `scenario`.
    pub result: AttackResult,
}

impl Threat {
    /// Attacks the cluster of `run` at the given protection level, starting at `now`. The remaining
    /// steps of the run's own scenario are dropped.
    ///
    /// # Errors
    ///
    /// Fails if the attack says nothing about this cluster, for example because it has no target.
    pub fn adapt_to(
        self,
        run: &Run,
        now: Time,
        protection: Protection,
    ) -> Result<AdaptedAttack, NotApplicable> {
        let mut recorder = Recorder::new(run, now, protection)?;
        let mut reason = NotApplicable::Missed;
        for attempt in 0..ATTEMPTS {
            match recorder.await_leader() {
                // A leader has committed before, so the earlier attempts are the better reason.
                Err(_) if attempt > 0 => break,
                result => result?,
            }
            match self.attempt(recorder.clone(), attempt) {
                Ok(attack) => return Ok(attack),
                Err(it) if it.depends_on_timing() => reason = it,
                Err(it) => return Err(it),
            }
            recorder.wait(recorder.timeout_us() / 3);
        }
        Err(reason)
    }

    fn attempt(self, mut recorder: Recorder, attempt: u64) -> Result<AdaptedAttack, NotApplicable> {
        let it = &mut recorder;
        it.attempt = attempt;
        if it.followers().is_empty() {
            return Err(NotApplicable::NoFollower);
        }
        match self {
            Threat::Eavesdrop => availability::eavesdrop(it),
            Threat::CutLinks => availability::cut_links(it),
            Threat::ForgeTerm => availability::forge_term(it),
            Threat::ForgeVotes => safety::forge_votes(it),
            Threat::ForgeEntry => safety::forge_entry(it),
            Threat::AlterCommit => safety::alter_commit(it),
            Threat::ReplayHeartbeat => availability::replay_heartbeat(it),
            Threat::DelayHeartbeats => availability::delay_heartbeats(it),
            Threat::RedirectVote => safety::redirect_vote(it),
            Threat::Reflect => availability::reflect(it),
            Threat::Flood => availability::flood(it),
            Threat::Sybil => safety::sybil(it),
            Threat::StaleKeys => availability::stale_keys(it),
            Threat::DoubleVote => safety::double_vote(it),
            Threat::FalseAcknowledgement => safety::false_acknowledgement(it),
            Threat::Equivocate => safety::equivocate(it),
            Threat::IgnoreLogs => safety::ignore_logs(it),
            Threat::InflateTerms => availability::inflate_terms(it),
            Threat::InsiderFlood => availability::insider_flood(it),
            Threat::RateLimitedFlood => availability::limited_flood(it),
            Threat::Silent => availability::silent(it),
            Threat::DiskRollback => safety::disk_rollback(it),
        }?;
        let trial = recorder.finish(self)?;
        let result = trial.run();
        match result.outcome {
            AttackOutcome::NotApplicable(reason) => Err(reason),
            _ => Ok(AdaptedAttack {
                scenario: trial.scenario,
                result,
            }),
        }
    }
}
