//! Preflight check that warns the user before an action makes the cluster unavailable or endangers
//! committed entries.
//!
//! The check simulates two copies of the cluster for a short time, one with the action and one
//! without. It warns only about problems that the action causes.

use raftworks_sim::check::availability::{Outlook, Standing};
use raftworks_sim::{Action, Host, Index, Run, ServerId, Term, World};

use crate::command::verb_of;
use crate::situation::situation;
use crate::t;
use crate::words::situations::remedy;

/// How long to simulate each copy, in virtual microseconds. Membership changes need time to take
/// effect.
const TRIED_US: u64 = 1_000_000;
/// Maximum number of events to simulate on each copy.
const TRIED_EVENTS: u32 = 5_000;

/// A warning against performing some actions now.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Gate {
    /// The predicted outcome.
    pub headline: &'static str,
    /// Explanation of the state that the cluster would be in.
    pub more: String,
    /// A button label and an action that, if performed first, would keep the cluster available.
    pub first: Option<(String, Action)>,
    /// A button label and the original actions, for proceeding despite the warning.
    pub anyway: (String, Vec<Action>),
    /// The server that would be crashed or paused, if any.
    pub at: Option<ServerId>,
}

/// Returns a copy of `world` that has run for a short time after `actions`.
fn after(world: &World, actions: &[Action]) -> World {
    let mut tried = world.clone();
    let until = tried.now().0 + TRIED_US;
    // Stop the scenario's script, so that it injects no faults of its own.
    let now = tried.now();
    tried.act(now, Action::TakeOver);
    for action in actions {
        let now = tried.now();
        tried.act(now, action.clone());
    }
    for _ in 0..TRIED_EVENTS {
        if tried.next_time().is_none_or(|time| time.0 > until) {
            break;
        }
        tried.step();
    }
    tried
}

/// Returns whether the cluster can neither commit nor elect a leader that could.
fn is_stuck(world: &World) -> bool {
    Outlook::new(world).standing() == Standing::Stuck
}

/// Returns the index and term of the last entry known to be committed.
fn committed(world: &World) -> Option<(Index, Term)> {
    let knows = world.hosts().iter().max_by_key(|host| host.committed())?;
    let index = knows.committed();
    Some((index, knows.node().log().term_at(index)?))
}

/// Returns whether a server that lacks this entry could lead, or whether several leaders can commit
/// at once.
fn is_in_danger(world: &World, (index, term): (Index, Term)) -> bool {
    let outlook = Outlook::new(world);
    let commits = |host: &&Host| host.leads() && outlook.commits(host);
    let mut could_lead = world.hosts().iter().filter(|host| {
        let (log, commit_index) = (host.node().log(), host.node().commit_index());
        // The term of a compacted entry is unknown, so rely on the commit index.
        let has_it = log
            .term_at(index)
            .map_or(commit_index >= index, |it| it == term);
        !has_it && (commits(host) || outlook.could_win(host.id()))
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
/// use raftworks_view::gate::gate;
///
/// let scenario = Scenario::parse("servers 3\nat 1s crash 3\n").unwrap();
/// let mut run = Run::new(Arc::new(scenario), 1).with_outline();
/// run.seek_time(Time(2_000_000));
///
/// // A second crash would leave no majority.
/// assert!(gate(&run, &[parse_action("crash 2").unwrap()]).is_some());
/// assert!(gate(&run, &[parse_action("restart 3").unwrap()]).is_none());
/// ```
pub fn gate(run: &Run, actions: &[Action]) -> Option<Gate> {
    if actions.iter().all(Action::is_request) {
        return None;
    }
    let world = run.world();
    let then = after(world, actions);
    let endangered = committed(world).filter(|known| is_in_danger(&then, *known));
    let stops = is_stuck(&then);
    if !stops && endangered.is_none() {
        return None;
    }
    let otherwise = after(world, &[]);
    let is_lost = endangered.is_some_and(|known| !is_in_danger(&otherwise, known));
    if !is_lost && (!stops || is_stuck(&otherwise)) {
        return None;
    }
    let mut helpful = Outlook::new(&then).remedies().into_iter();
    let first = helpful.find(|first| {
        let done = [std::slice::from_ref(first), actions].concat();
        !is_lost && !actions.contains(first) && !is_stuck(&after(world, &done))
    });
    let mut done = run.fork();
    for action in actions {
        let now = done.world().now();
        done.act(now, action.clone());
    }
    let (headline, more) = if is_lost {
        (t!("status-could-be-lost"), t!("status-why-lost").to_owned())
    } else {
        (t!("status-nobody-could-write"), situation(&done).headline)
    };
    let label = actions.first().map_or_else(String::new, verb_of);
    let at = actions.iter().find_map(|action| match action {
        Action::Crash(who) | Action::Pause(who) => world.resolve(who).first().copied(),
        _ => None,
    });
    Some(Gate {
        headline,
        more,
        first: first.map(|action| (t!("status-first", remedy = remedy(&action)), action)),
        anyway: (t!("status-anyway", label), actions.to_vec()),
        at,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;
    use raftworks_sim::scenario::parse_action;

    fn asked(text: &str, action: &str) -> Option<Gate> {
        gate(&run_of(text, 2_000_000), &[parse_action(action).unwrap()])
    }

    #[test]
    fn a_crash_is_stopped_only_where_it_stops_the_cluster() {
        let five = "servers 5\n";
        assert_eq!(asked(five, "crash leader"), None);
        assert_eq!(asked(five, "crash 3"), None);
        let two_down = "servers 5\nat 1s crash 4\nat 1s crash 5\n";
        let gate = asked(two_down, "crash leader").unwrap();
        assert_eq!(gate.headline, "Then nobody can write.");
        let (label, first) = gate.first.unwrap();
        assert!(matches!(first, Action::Restart(_)), "{label}");
        assert!(label.ends_with(" first"), "{label}");
        assert!(gate.at.is_some());
        // The cluster is already unavailable, so there is nothing to warn about.
        assert_eq!(
            asked("servers 3\nat 1s crash 2\nat 1s crash 3\n", "crash 1"),
            None
        );
    }

    #[test]
    fn what_is_committed_is_not_given_up_unasked() {
        let lost = |text: &str, action: &str| {
            let gate = asked(text, action);
            gate.is_some_and(|gate| gate.headline == t!("status-could-be-lost"))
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
            assert_eq!(asked(spare, harmless), None, "{harmless}");
        }
    }

    #[test]
    fn a_cut_is_judged_by_its_sides() {
        assert_eq!(asked("servers 5\n", "partition 1 2 | rest"), None);
        assert!(asked("servers 4\n", "partition 1 2 | rest").is_some());
        assert_eq!(asked("servers 4\n", "write x=1"), None);
    }
}
