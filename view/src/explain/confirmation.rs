//! Builds a warning for the user if an action, such as crashing a server, would make the cluster
//! unavailable or endanger committed entries. The user sees the warning before the action is
//! performed.
//!
//! The check simulates two copies of the cluster for a short time, one with the action and one
//! without. It warns only about problems that the action causes.

use raftworks_sim::check::availability::{Availability, QuorumAnalysis};
use raftworks_sim::{Action, Host, Index, Run, ServerId, Term, World};

use super::status::labels::remedy;
use crate::describe::action_label;
use crate::explain::status::cluster_status;
use crate::t;

/// How long to simulate each copy, in virtual microseconds. Membership changes need time to take
/// effect.
const DRY_RUN_US: u64 = 1_000_000;
/// Maximum number of events to simulate on each copy.
const MAX_DRY_RUN_EVENTS: u32 = 5_000;

/// A warning against performing some actions now.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PreflightWarning {
    /// The predicted outcome.
    pub headline: &'static str,
    /// Explanation of the state that the cluster would be in.
    pub details: String,
    /// A button label and an action that, if performed first, would keep the cluster available.
    pub precaution: Option<(String, Action)>,
    /// A button label and the original actions, for proceeding despite the warning.
    pub proceed_anyway: (String, Vec<Action>),
    /// The server that would be crashed or paused, if any.
    pub server: Option<ServerId>,
}

/// Returns a copy of `world` that has run for a short time after `actions`.
fn dry_run(world: &World, actions: &[Action]) -> World {
    let mut copy = world.clone();
    let until = copy.now().0 + DRY_RUN_US;
    // Stop the scenario's script, so that it injects no faults of its own.
    let now = copy.now();
    copy.act(now, Action::TakeOver);
    for action in actions {
        let now = copy.now();
        copy.act(now, action.clone());
    }
    for _ in 0..MAX_DRY_RUN_EVENTS {
        if copy.next_time().is_none_or(|time| time.0 > until) {
            break;
        }
        copy.step();
    }
    copy
}

/// Returns whether the cluster can neither commit nor elect a leader that could.
fn is_unavailable(world: &World) -> bool {
    QuorumAnalysis::new(world).availability() == Availability::Unavailable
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
    if actions.iter().all(Action::is_request) {
        return None;
    }
    let world = run.world();
    let with_actions = dry_run(world, actions);
    let endangered = last_committed(world).filter(|entry| is_at_risk(&with_actions, *entry));
    let unavailable = is_unavailable(&with_actions);
    if !unavailable && endangered.is_none() {
        return None;
    }
    let without_actions = dry_run(world, &[]);
    let risks_loss = endangered.is_some_and(|entry| !is_at_risk(&without_actions, entry));
    if !risks_loss && (!unavailable || is_unavailable(&without_actions)) {
        return None;
    }
    let mut remedies = QuorumAnalysis::new(&with_actions).remedies().into_iter();
    let precaution = remedies.find(|precaution| {
        let trial = [std::slice::from_ref(precaution), actions].concat();
        !risks_loss && !actions.contains(precaution) && !is_unavailable(&dry_run(world, &trial))
    });
    let mut trial = run.fork();
    for action in actions {
        let now = trial.world().now();
        trial.act(now, action.clone());
    }
    let (headline, details) = if risks_loss {
        (t!("status-could-be-lost"), t!("status-why-lost").to_owned())
    } else {
        (
            t!("status-nobody-could-write"),
            cluster_status(&trial).headline,
        )
    };
    let label = actions.first().map_or_else(String::new, action_label);
    let server = actions.iter().find_map(|action| match action {
        Action::Crash(target) | Action::Pause(target) => world.resolve(target).first().copied(),
        _ => None,
    });
    Some(PreflightWarning {
        headline,
        details,
        precaution: precaution.map(|action| (t!("status-first", remedy = remedy(&action)), action)),
        proceed_anyway: (t!("status-anyway", label), actions.to_vec()),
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
        assert_eq!(preflight.headline, "Then nobody can write.");
        let (label, first) = preflight.precaution.unwrap();
        assert!(matches!(first, Action::Restart(_)), "{label}");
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
            preflight.is_some_and(|preflight| preflight.headline == t!("status-could-be-lost"))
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
