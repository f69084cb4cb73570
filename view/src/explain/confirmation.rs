//! Builds a warning for the user if an action, such as crashing a server, would make the cluster
//! unavailable or endanger committed entries. The user sees the warning before the action is
//! performed.
//!
//! The check simulates copies of the cluster with and without the action, and warns only about
//! problems that the action causes.

use raftworks_sim::analysis::diagnosis::{Diagnosis, Forecast, Outlook, Problem};
use raftworks_sim::check::availability::QuorumAnalysis;
use raftworks_sim::{Action, Host, Index, Run, ServerId, Term, World};

use super::status::{Claim, problem_claims, remedy_label};
use crate::describe::action_label;
use crate::{i18n, t};

/// Number of election timeouts for which to simulate a copy before looking for endangered entries.
const DRY_RUN_TIMEOUTS: u64 = 3;
/// Maximum number of events to simulate in that time.
const MAX_DRY_RUN_EVENTS: u32 = 5_000;

/// The harm that some actions would do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Hazard {
    /// No new write would commit.
    WritesStop,
    /// A trial write did not complete, but another might.
    WritesMayStall,
    /// A server that lacks committed entries could lead, or two leaders could commit at once.
    MayLoseWrites,
}

/// A warning against performing some actions now.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PreflightWarning {
    /// The predicted outcome.
    pub hazard: Hazard,
    /// The predicted outcome as a sentence.
    pub headline: &'static str,
    /// Explanation of the state that the cluster would be in.
    pub details: String,
    /// A button label and actions that, if performed first, would keep the cluster available.
    pub precaution: Option<(String, Vec<Action>)>,
    /// A button label and the original actions, for proceeding despite the warning.
    pub proceed_anyway: (String, Vec<Action>),
    /// The server that would be crashed or paused, if any.
    pub server: Option<ServerId>,
}

/// Returns a copy of `world` just after `actions`.
fn after(world: &World, actions: &[Action]) -> World {
    let mut copy = world.clone();
    // Stop the scenario's script, so that it injects no faults of its own.
    for action in [Action::TakeOver].iter().chain(actions) {
        copy.act(world.now(), action.clone());
    }
    copy
}

/// Returns a copy of `world` that has run for a short time after `actions`.
fn dry_run(world: &World, actions: &[Action]) -> World {
    let mut copy = after(world, actions);
    let timeout_us = world.settings().election_timeout.max_us;
    let until = copy.now().after_us(DRY_RUN_TIMEOUTS * timeout_us);
    for _ in 0..MAX_DRY_RUN_EVENTS {
        if copy.next_event_by(until).is_none() {
            break;
        }
    }
    copy
}

/// Returns the index and term of the last entry known to be committed.
fn last_committed(world: &World) -> Option<(Index, Term)> {
    let most_advanced = world.hosts().iter().max_by_key(|host| host.committed())?;
    let index = most_advanced.committed();
    Some((index, most_advanced.node().log().term_at(index)?))
}

/// Returns whether a server that lacks this entry could lead, or whether several leaders can commit
/// at once.
fn is_at_risk(world: &World, (index, term): (Index, Term)) -> bool {
    let analysis = QuorumAnalysis::new(world);
    let commits = |host: &&Host| host.is_leader() && analysis.can_commit(host);
    let mut could_lead = world.hosts().iter().filter(|host| {
        let (log, commit_index) = (host.node().log(), host.node().commit_index());
        // The term of a compacted entry is unknown, so rely on the commit index.
        let has_entry = log
            .term_at(index)
            .map_or(commit_index >= index, |it| it == term);
        !has_entry && (commits(host) || analysis.could_win(host.id()))
    });
    could_lead.next().is_some() || world.hosts().iter().filter(commits).count() > 1
}

/// Returns a warning if `actions` would make the cluster unavailable or put committed entries at
/// risk.
///
/// Returns `None` for client requests, and for problems that would also exist without the actions.
///
/// ```
/// use std::sync::Arc;
///
/// use raftworks_sim::scenario::parse_action;
/// use raftworks_sim::{Run, Scenario, Time};
/// use raftworks_view::explain::confirmation::preflight;
///
/// let scenario = Scenario::parse("servers 3\nat 1s crash 3\n").unwrap();
/// let mut run = Run::new(Arc::new(scenario), 1).with_event_index();
/// run.seek_time(Time(2_000_000));
///
/// // A second crash would leave no majority.
/// assert!(preflight(&run, &[parse_action("crash 2").unwrap()]).is_some());
/// assert!(preflight(&run, &[parse_action("restart 3").unwrap()]).is_none());
/// ```
pub fn preflight(run: &Run, actions: &[Action]) -> Option<PreflightWarning> {
    // The warnings assume that the servers follow the core's rules.
    if actions.iter().all(Action::is_request) || run.world().capabilities().is_some() {
        return None;
    }
    let world = run.world();
    let endangers = |entry| {
        is_at_risk(&dry_run(world, actions), entry) && !is_at_risk(&dry_run(world, &[]), entry)
    };
    let (hazard, details, precaution) = if last_committed(world).is_some_and(endangers) {
        (
            Hazard::MayLoseWrites,
            t!("preflight-why-lost").to_owned(),
            None,
        )
    } else {
        let changed = after(world, actions);
        let diagnosis = Diagnosis::new(&changed);
        let hazard = match diagnosis.outlook {
            Outlook::Blocked => Hazard::WritesStop,
            Outlook::Stalled if diagnosis.forecast.completed_us.is_none() => Hazard::WritesMayStall,
            _ => return None,
        };
        let current = Diagnosis::new(world);
        current.forecast.completed_us?;
        let is_serving = matches!(current.outlook, Outlook::Serving(_));
        // With unsuitable timeouts, an election in the forecast succeeds only by chance.
        let may_fail_to_elect = current.problems.iter().any(|it| {
            matches!(
                it,
                Problem::TimeoutTooShort { .. } | Problem::TimeoutNotRandom
            )
        });
        let precaution = current
            .remedies
            .into_iter()
            .filter(|_| is_serving)
            .find(|remedy| {
                let forecast = Forecast::new(world, &[&remedy.actions, actions].concat());
                forecast.ends_stable
                    && !forecast.violates
                    && !(forecast.elects && may_fail_to_elect)
            });
        let claims = diagnosis
            .causes
            .iter()
            .flat_map(|it| problem_claims(&changed, it));
        let state = i18n::join(claims.map(|claim| Claim::text(&claim)), " ");
        let details = match &*state {
            "" => state,
            _ => t!("preflight-afterwards", state),
        };
        (hazard, details, precaution)
    };
    let label = actions.first().map_or_else(String::new, action_label);
    let server = actions.iter().find_map(|action| match action {
        Action::Crash(target) | Action::Pause(target) => world.resolve(target).first().copied(),
        _ => None,
    });
    Some(PreflightWarning {
        hazard,
        headline: match hazard {
            Hazard::WritesStop => t!("preflight-writes-stop"),
            Hazard::WritesMayStall => t!("preflight-writes-may-stall"),
            Hazard::MayLoseWrites => t!("preflight-may-lose-writes"),
        },
        details,
        precaution: precaution.map(|it| {
            let remedy = remedy_label(&it.problems);
            (t!("preflight-first", remedy), it.actions)
        }),
        proceed_anyway: (t!("preflight-anyway", label), actions.to_vec()),
        server,
    })
}

#[cfg(test)]
mod tests {
    use raftworks_sim::scenario::parse_action;

    use super::*;
    use crate::run_of;

    fn warning_for(text: &str, action: &str) -> Option<PreflightWarning> {
        preflight(&run_of(text, 2_000_000), &[parse_action(action).unwrap()])
    }

    #[test]
    fn crash_warns_only_if_it_makes_the_cluster_unavailable() {
        let five = "servers 5\n";
        assert_eq!(warning_for(five, "crash leader"), None);
        assert_eq!(warning_for(five, "crash 3"), None);
        let two_down = "servers 5\nat 1s crash 4\nat 1s crash 5\n";
        let preflight = warning_for(two_down, "crash leader").unwrap();
        assert_eq!(preflight.headline, "This would stop all writes.");
        let (label, first) = preflight.precaution.unwrap();
        assert!(matches!(first[..], [Action::Restart(_)]), "{label}");
        assert!(label.ends_with(" first"), "{label}");
        assert!(preflight.server.is_some());
        // The cluster is already unavailable, so there is nothing to warn about.
        assert_eq!(
            warning_for("servers 3\nat 1s crash 2\nat 1s crash 3\n", "crash 1"),
            None
        );
    }

    #[test]
    fn warns_if_committed_entries_could_be_lost() {
        let lost = |text: &str, action: &str| {
            let preflight = warning_for(text, action);
            preflight.is_some_and(|preflight| preflight.hazard == Hazard::MayLoseWrites)
        };
        // The other servers continue, so there are two leaders.
        assert!(lost("servers 5\n", "force members 1 on 1"));
        // Server 3 was down and lacks the entries that the others committed.
        let lags = "servers 3\nclient pause 20ms\nat 500ms crash 3\nat 1500ms crash 1\n\
                    at 1500ms crash 2\nat 1600ms restart 3\n";
        assert!(lost(lags, "force members 3 on 3"));
        assert!(!lost(lags, "force members 1 on 1"));
        let spare = "servers 4\nmembers 1 2 3\nclient pause 20ms\n";
        for harmless in ["crash leader", "wipe 2", "add learner 4", "transfer 2"] {
            assert_eq!(warning_for(spare, harmless), None, "{harmless}");
        }
    }

    #[test]
    fn partition_warns_only_if_no_side_has_a_quorum() {
        assert_eq!(warning_for("servers 5\n", "partition 1 2 | rest"), None);
        assert!(warning_for("servers 4\n", "partition 1 2 | rest").is_some());
        assert_eq!(warning_for("servers 4\n", "write x=1"), None);
    }
}
