//! Counts the user's moves in a challenge, and checks its goals and setbacks.
//!
//! The challenge begins once the scenario's last step has run. From then on, the next goal is
//! checked after every event, so any sequence of permitted moves that meets the goals in order is a
//! solution.
//!
//! ```
//! use std::sync::Arc;
//!
//! use raftworks_scenario::{Run, Scenario, parse_action};
//! use raftworks_sim::Time;
//!
//! let text = "election-timeout 10min..11min\ngoal \"Elect S2.\" leader 2\npar 1";
//! let mut run = Run::new(Arc::new(Scenario::parse(text).unwrap()), 1);
//! run.act(Time(0), parse_action("timeout 2").unwrap());
//! run.seek_time(Time(100_000));
//! let progress = run.world().challenge_progress().unwrap();
//! assert_eq!((progress.goals_met, progress.moves), (1, 1));
//! ```

use raftworks_core::{Position, Role, Time};
use raftworks_sim::{Action, Author, EventKind, Host};

use super::ScenarioWorld;
use super::conditions::evaluate;
use crate::significant::logs_with;
use crate::trigger::is_triggered;
use crate::{Challenge, GoalCondition, SetbackKind};

/// The user's progress in a challenge. It no longer changes once all goals are met.
#[derive(Clone, Debug, Default)]
pub struct ChallengeProgress {
    /// The number of goals that have been met.
    pub goals_met: usize,
    /// The number of moves. Cutting or restoring both directions of a link is one move.
    pub moves: u32,
    /// Whether the user has acted before the start, or in a way that is not permitted. No further
    /// goal can then be met.
    pub is_void: bool,
    /// Whether the moves are the author's. A `take-over` after the start marks such a run, so that
    /// the mark survives in a link.
    pub is_demonstration: bool,
    /// Once the attempt is lost: the topmost `lost` line that has applied so far, and the moment at
    /// which the attempt was first lost.
    pub loss: Option<SetbackHit>,
    /// The latest near miss, until the next move or goal.
    pub miss: Option<SetbackHit>,
    /// Whether the condition of each setback holds.
    pub setbacks: Vec<bool>,
    /// Whether the scenario had steps left before the latest event.
    was_preparing: bool,
    /// The last time at which the user moved, there was a leader, or the scenario had steps left.
    undisturbed_since: Time,
    /// The action of the previous event, if it was a move.
    previous_move: Option<Action>,
    /// The entries in which leaders have appended commands.
    writes: Vec<Position>,
    /// The last entry of each log before the latest event.
    log_ends: Vec<Position>,
}

/// A setback that has occurred in an attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SetbackHit {
    /// The setback's position in [`Challenge::setbacks`].
    pub position: usize,
    /// The number of events up to and including the one that caused it.
    pub moment: u64,
}

impl ChallengeProgress {
    /// Starts an attempt. `is_preparing` is whether the scenario has steps to run first.
    pub(super) fn new(is_preparing: bool) -> ChallengeProgress {
        ChallengeProgress {
            was_preparing: is_preparing,
            ..ChallengeProgress::default()
        }
    }

    /// Records the latest event of `world`, and checks the next goals.
    pub(crate) fn observe(&mut self, world: &ScenarioWorld) {
        let challenge = &world.scenario().challenge;
        if self.is_void || self.goals_met == challenge.goals.len() {
            return;
        }

        // `count_move` needs the value of `was_preparing` from before this event.
        self.count_move(challenge, world);
        self.was_preparing = world.is_preparing();

        self.record_writes(world);
        if world.is_preparing() || world.hosts().iter().any(Host::is_leader) {
            self.undisturbed_since = world.now();
        }

        // One event can meet several goals.
        while !world.is_preparing()
            && !self.is_void
            && let Some(goal) = challenge.goals.get(self.goals_met)
            && self.is_met(&goal.condition, world)
        {
            self.goals_met += 1;
            self.miss = None;
        }

        if !self.is_void && self.goals_met < challenge.goals.len() {
            self.check_setbacks(challenge, world);
        }
    }

    fn check_setbacks(&mut self, challenge: &Challenge, world: &ScenarioWorld) {
        self.setbacks.resize(challenge.setbacks.len(), false);

        // Going backward lets the first line that applies have the last word.
        for (position, setback) in challenge.setbacks.iter().enumerate().rev() {
            let holds = self.is_met(&setback.condition, world);
            let held_before = self.setbacks[position];
            self.setbacks[position] = holds;
            if !holds || world.is_preparing() {
                continue;
            }

            let moment = world.events();
            let hit = SetbackHit { position, moment };
            match setback.kind {
                SetbackKind::Lost => {
                    let loss = self.loss.get_or_insert(hit);
                    loss.position = loss.position.min(position);
                }
                SetbackKind::Missed if !held_before => self.miss = Some(hit),
                SetbackKind::Missed | SetbackKind::Stuck => {}
            }
        }
    }

    /// Counts the latest event if it is a move. One that is not permitted voids the attempt.
    fn count_move(&mut self, challenge: &Challenge, world: &ScenarioWorld) {
        // Two directions of a link are one move only if no other event comes between them.
        let previous = self.previous_move.take();
        let EventKind::Acted {
            action,
            author: Author::User,
            skipped,
            ..
        } = &world.event().kind
        else {
            return;
        };

        if *action == Action::TakeOver && !self.was_preparing {
            self.is_demonstration = true;
            return;
        }
        if skipped.is_some() {
            return;
        }

        // A `take-over` gets here only if it has interrupted the preparation of the challenge.
        let is_early = world.is_preparing() || *action == Action::TakeOver;
        self.miss = None;
        self.is_void = is_early || !challenge.permits(action);
        self.undisturbed_since = world.now();

        let is_way_back = previous.is_some_and(|previous| is_other_direction(&previous, action));
        if !is_way_back && !matches!(action, Action::Abandon(_) | Action::StopRetrying) {
            self.moves += 1;
            self.previous_move = Some(action.clone());
        }
    }

    /// Once the challenge has begun, remembers a leader's new last entry if it is a command.
    fn record_writes(&mut self, world: &ScenarioWorld) {
        let log_end = |host: &Host| host.node().log().last();
        for (host, before) in world.hosts().iter().zip(&self.log_ends) {
            let last = log_end(host);
            if world.is_preparing() || !host.is_leader() || last.index <= before.index {
                continue;
            }
            let entry = host.node().log().get(last.index);
            if entry.is_some_and(|entry| entry.command().is_some()) {
                self.writes.push(last);
            }
        }

        self.log_ends = world.hosts().iter().map(log_end).collect();
    }

    fn is_met(&self, condition: &GoalCondition, world: &ScenarioWorld) -> bool {
        let hosts = || world.hosts().iter();
        match *condition {
            GoalCondition::Holds(ref condition) => evaluate(condition, world),
            GoalCondition::When(ref trigger) => is_triggered(trigger, world),
            GoalCondition::Not(ref condition) => !self.is_met(condition, world),
            GoalCondition::All(ref all) => all.iter().all(|part| self.is_met(part, world)),
            GoalCondition::Leaders(count) => {
                hosts().filter(|host| host.is_leader()).count() >= count as usize
            }
            GoalCondition::SplitVote => has_split_vote(world.hosts()),
            GoalCondition::NoLeaderFor(duration_us) => {
                world.now() >= self.undisturbed_since.after_us(duration_us)
            }
            GoalCondition::WriteAppended => !self.writes.is_empty(),
            GoalCondition::WriteRemoved => self.writes.iter().any(|&entry| {
                // An entry in a snapshot has not been removed.
                let is_compacted = |host: &Host| host.node().log().base().index >= entry.index;
                logs_with(world, entry) == 0 && !hosts().any(is_compacted)
            }),
            GoalCondition::Stored(entry, count) => logs_with(world, entry) >= count as usize,
            GoalCondition::Replaced(entry) => hosts().any(|host| {
                let stored = host.node().log().get(entry.index);
                host.committed() >= entry.index
                    && stored.is_some_and(|stored| stored.term != entry.term)
            }),
        }
    }
}

/// Returns whether `second` repeats `first` on the opposite direction of its links.
fn is_other_direction(first: &Action, second: &Action) -> bool {
    match (first, second) {
        (Action::Cut { .. }, Action::Cut { .. })
        | (Action::Restore { .. }, Action::Restore { .. }) => {
            let [from, to] = first.selectors();
            second.selectors() == [to, from]
        }
        _ => false,
    }
}

/// Returns whether there are several candidates, every server that is up has voted in the same
/// term, and no server has a majority.
fn has_split_vote(hosts: &[Host]) -> bool {
    let running = || hosts.iter().filter(|host| host.is_up());
    let is_candidate = |host: &&Host| host.node().role() == Role::Candidate;
    let candidates: Vec<&Host> = running().filter(is_candidate).collect();
    let [first, _, ..] = candidates[..] else {
        return false;
    };

    let vote_of = |host: &Host| {
        let node = host.node();
        if node.term() == first.node().term() {
            node.voted_for()
        } else {
            None
        }
    };

    // A crashed server's vote counts, because it may have been sent before the crash.
    let has_quorum = |candidate: &Host| {
        let has_voted = |id| {
            hosts
                .iter()
                .any(|voter| voter.id() == id && vote_of(voter) == Some(candidate.id()))
        };
        let voters = candidate.node().configuration().voters();
        2 * voters.iter().filter(|id| has_voted(**id)).count() > voters.len()
    };

    running().all(|host| vote_of(host).is_some()) && !hosts.iter().any(has_quorum)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::Scenario;

    #[test]
    fn taking_over_at_the_first_event_voids_only_a_challenge_with_steps() {
        for (steps, is_void) in [("at 1s crash 2", true), ("", false)] {
            let text = format!("goal \"Elect S2.\" leader 2\npar 1\n{steps}");
            let mut world = ScenarioWorld::new(Arc::new(Scenario::parse(&text).unwrap()), 1);
            world.act(Time(0), Action::TakeOver);

            let progress = world.challenge_progress().unwrap();
            assert_eq!(progress.is_void, is_void, "{text}");
            assert_eq!(progress.is_demonstration, !is_void, "{text}");
        }
    }
}
