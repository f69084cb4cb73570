//! Challenges: scenarios that prepare a cluster, and then ask the user to reach a goal in few
//! moves.

use raftworks_core::Position;
use raftworks_sim::{Action, Selector};

use super::{Condition, Trigger};

/// The lines of a scenario that make it a challenge.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Challenge {
    /// The goals, which must be met in this order. A scenario without goals is not a challenge.
    pub goals: Vec<Goal>,
    /// The permitted moves, or none if all actions are permitted.
    pub moves: Vec<MoveKind>,
    /// The number of moves in the author's solution.
    pub par: Option<u32>,
    /// A hint, which the user can ask for.
    pub hint: String,
    /// The text to show once the challenge is solved.
    pub explanation: String,
    /// The explanations of failed attempts. If several of one kind apply, the first is shown.
    pub setbacks: Vec<Setback>,
    /// The author's solution, which may be empty.
    pub solution: Vec<SolutionStep>,
}

/// A way in which an attempt can fail.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Setback {
    /// The consequence for the attempt.
    pub kind: SetbackKind,
    /// The explanation for the user.
    pub text: String,
    /// The condition under which the explanation is true.
    pub condition: GoalCondition,
}

/// The consequence of a [`Setback`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SetbackKind {
    /// The goals can no longer be met.
    Lost,
    /// A near miss, after which the user may still win.
    Missed,
    /// Nothing happens until the user makes another move.
    Stuck,
}

/// One step of a solution.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SolutionStep {
    /// A move. Links are cut or restored in both directions.
    Move(Action),
    /// A press of "Run to next change".
    Run,
}

/// One goal of a challenge.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Goal {
    /// The instruction for the user.
    pub text: String,
    /// The condition that meets the goal.
    pub condition: GoalCondition,
}

/// The condition of a goal or a setback.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum GoalCondition {
    /// A condition that an expectation could check, other than an event count.
    Holds(Condition),
    /// At least this many running servers are leaders.
    Leaders(u32),
    /// Every running server has voted in the same term, and none of its candidates has a majority.
    SplitVote,
    /// There has been neither a leader nor a move for this many microseconds.
    NoLeaderFor(u64),
    /// A leader has appended a client's command since the challenge began.
    WriteAppended,
    /// A command that a leader has appended since the challenge began is now in no log, and no
    /// server has compacted its index.
    WriteRemoved,
    /// At least this many logs contain the entry, including those of crashed servers.
    Stored(Position, u32),
    /// A server has committed an entry with this index and a different term.
    Replaced(Position),
    /// The latest event matches the trigger.
    When(Trigger),
    /// The condition does not hold.
    Not(Box<GoalCondition>),
    /// All of the conditions hold.
    All(Vec<GoalCondition>),
}

/// A kind of action that a challenge can permit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MoveKind {
    /// Starts an election.
    Election,
    /// Cuts the link between two servers.
    Cut,
    /// Isolates a server, or partitions the network.
    Partition,
    /// Restores one or more links.
    Heal,
    /// Crashes a server.
    Crash,
    /// Restarts a server.
    Restart,
    /// Sends a write.
    Write,
    /// Sends a read.
    Read,
}

impl MoveKind {
    /// Returns the kind of `action`, if any. For example, `crash all` has none, because it would be
    /// several moves.
    fn of(action: &Action) -> Option<MoveKind> {
        use Selector::{All, Server};
        Some(match action {
            Action::TimeOut(Server(_)) | Action::Campaign(Server(_)) => MoveKind::Election,
            Action::Cut { from, to, .. } => match (from, to) {
                (Server(_), Server(_)) => MoveKind::Cut,
                (Server(_), All) | (All, Server(_)) => MoveKind::Partition,
                _ => return None,
            },
            Action::Partition(..) => MoveKind::Partition,
            Action::Heal | Action::Restore { .. } => MoveKind::Heal,
            Action::Crash(Server(_)) => MoveKind::Crash,
            Action::Restart(Server(_)) => MoveKind::Restart,
            Action::Write { .. } | Action::WriteOnce { .. } => MoveKind::Write,
            Action::Read { .. } | Action::ReadOnce { .. } => MoveKind::Read,
            _ => return None,
        })
    }
}

impl Challenge {
    /// Returns whether the user may perform `action`.
    pub fn permits(&self, action: &Action) -> bool {
        self.moves.is_empty()
            || matches!(action, Action::Abandon(_) | Action::StopRetrying)
            || MoveKind::of(action).is_some_and(|kind| self.moves.contains(&kind))
    }
}
