//! The syntax tree of a scenario, which is a script for a simulation run. A scenario sets up a
//! cluster, lists steps such as crashing the leader at a given time, and states what to check
//! during the run.

mod challenge;
mod expectation;

use std::sync::Arc;

use raftworks_check::{Property, Violation};
use raftworks_core::{Index, ServerId, Time};
use raftworks_sim::external::External;
use raftworks_sim::world::InitialLink;
use raftworks_sim::{Action, ClientId, ClusterSettings, ReplyKind, Selector};

pub use self::challenge::{
    Challenge, Goal, GoalCondition, MoveKind, Setback, SetbackKind, SolutionStep,
};
pub use self::expectation::{Condition, CountBound, Expectation, ServerScope, TimeConstraint};
use crate::Details;

/// A parsed scenario: cluster settings, steps and expectations.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Scenario {
    /// A short title.
    pub title: String,
    /// A summary of what the scenario demonstrates, in a sentence or two.
    pub description: String,
    /// The parts of the cluster view that are drawn at first. Captions can add more.
    pub details: Details,
    /// The author's labels for servers, such as "Frankfurt". The last one for a server counts.
    pub server_labels: Vec<(ServerId, String)>,
    /// The goals that the user is asked to meet, if any, and the rules for doing so.
    pub challenge: Challenge,
    /// The default seed.
    pub seed: u64,
    /// End time of a non-interactive run.
    pub until: Time,
    /// Initial settings of the servers, network and clients.
    pub cluster: ClusterSettings,
    /// Links whose initial settings differ from `cluster.link`.
    pub links: Vec<InitialLink>,
    /// The steps, in source order.
    pub steps: Vec<ScenarioStep>,
    /// The user's captions that were saved with a run, in order of position.
    pub captions: Vec<RunCaption>,
    /// The assertions to check during the run.
    pub expectations: Vec<Expectation>,
    /// Whether a tool wrote the scenario, as the shrinker's header says. Its lines then make no
    /// claims of the user, and need not take effect.
    pub is_generated: bool,
    /// The implementation that the servers run, or `None` for the core. It is not part of the
    /// scenario's text.
    pub implementation: Option<External>,
}

impl Scenario {
    /// Returns whether the scenario asks the user to meet a goal.
    pub fn is_challenge(&self) -> bool {
        !self.challenge.goals.is_empty()
    }

    /// Returns whether an expectation requires or permits a violation of `property`.
    ///
    /// Expecting any one violation also permits violations of the supporting invariants, which tend
    /// to fail before the paper's guarantees do.
    pub fn expects_violation(&self, property: Property) -> bool {
        self.expectations
            .iter()
            .any(|expectation| match &expectation.condition {
                Condition::Violated {
                    property: expected,
                    also,
                } => *expected == property || also.contains(&property) || !property.is_theorem(),
                Condition::ViolatedAny => true,
                _ => false,
            })
    }

    /// Returns the violations that the scenario does not expect. These fail the run.
    pub fn unexpected_violations<'a>(
        &self,
        violations: &'a [Violation],
    ) -> impl Iterator<Item = &'a Violation> {
        violations
            .iter()
            .filter(move |violation| !self.expects_violation(violation.property))
    }

    /// Returns all user-facing strings: the title, the description and the text of each step.
    pub fn texts(&self) -> impl Iterator<Item = &str> {
        let steps = self.steps.iter().flat_map(|step| step.directive.texts());
        [self.title.as_str(), self.description.as_str()]
            .into_iter()
            .chain(steps)
    }
}

impl Default for Scenario {
    /// Returns a fault-free scenario that runs five servers for ten seconds.
    fn default() -> Self {
        Scenario {
            title: String::new(),
            description: String::new(),
            details: Details::default(),
            server_labels: Vec::new(),
            challenge: Challenge::default(),
            seed: 1,
            until: Time(10_000_000),
            cluster: ClusterSettings::default(),
            links: Vec::new(),
            steps: Vec::new(),
            captions: Vec::new(),
            expectations: Vec::new(),
            is_generated: false,
            implementation: None,
        }
    }
}

/// A scheduled line of a scenario, such as `at 1s crash leader`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ScenarioStep {
    /// Source line number, starting at 1, or 0 for a generated step.
    pub line: u32,
    /// Whether the step is armed only after the preceding step has run.
    pub then: bool,
    /// The time or trigger that fires the step.
    pub when: Schedule,
    /// Additional delay after `when`, in microseconds.
    pub delay_us: u64,
    /// The directive to execute.
    pub directive: Directive,
}

impl ScenarioStep {
    /// Creates a generated step that performs `action` at `time`.
    pub fn at(time: Time, action: Action) -> ScenarioStep {
        ScenarioStep {
            line: 0,
            then: false,
            when: Schedule::At(time),
            delay_us: 0,
            directive: Directive::Act(action),
        }
    }

    /// Returns whether the step repeats an action of the user.
    pub fn is_saved_action(&self) -> bool {
        matches!(self.when, Schedule::Saved { .. })
    }
}

/// The time or trigger that fires a step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Schedule {
    /// At the given time, or immediately if that time has passed.
    At(Time),
    /// At the position in a run where the user took the step's action. The action counts as theirs.
    Saved {
        /// Time of the action.
        time: Time,
        /// Number of events before the action. It only decides the order among the events at
        /// `time`, so the step still makes sense after an edit or with another seed.
        event: u64,
    },
    /// Periodically until the scenario ends.
    Every {
        /// Time of the first occurrence.
        from: Time,
        /// Interval between occurrences, in microseconds.
        every_us: u64,
    },
    /// The next time the trigger matches an event.
    On(Trigger),
    /// As soon as the step is armed.
    Now,
}

/// The operation that a step performs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Directive {
    /// Performs an action on the cluster.
    Act(Action),
    /// Prompts the user to perform an action, and performs it automatically if they do not.
    Invite(Action),
    /// Shows a caption.
    Say {
        /// The caption text.
        text: Arc<str>,
        /// The aspect of the cluster view to highlight while the caption is shown.
        about: Option<CaptionTopic>,
        /// The parts of the cluster view that are drawn from this caption on.
        reveals: Details,
        /// Up to two groups of servers to draw an outline around, such as two majorities.
        outlines: Vec<Selector>,
        /// An optional prediction that the user is asked to make.
        bet: Option<Arc<Bet>>,
    },
    /// Asks the user a multiple-choice question.
    Ask(Arc<QuizQuestion>),
    /// Shows the lesson's one-sentence takeaway.
    Takeaway(Arc<str>),
    /// Binds a name to a set of servers, for use in later steps.
    Name {
        /// The servers to name.
        target: Selector,
        /// The name to bind.
        name: String,
    },
}

impl Directive {
    /// Returns the action that this directive performs or prompts the user to perform.
    pub fn action(&self) -> Option<&Action> {
        match self {
            Directive::Act(action) | Directive::Invite(action) => Some(action),
            _ => None,
        }
    }

    /// Returns the directive's user-facing strings, in source order.
    pub fn texts(&self) -> Vec<&str> {
        match self {
            Directive::Say { text, bet, .. } => {
                let explanation = bet.as_ref().and_then(|bet| bet.explanation.as_deref());
                [&**text].into_iter().chain(explanation).collect()
            }
            Directive::Takeaway(text) => vec![text],
            Directive::Ask(question) => {
                let choices = question.choices.iter().map(String::as_str);
                let mut texts = vec![&*question.text];
                texts.extend(choices);
                texts.push(&question.explanation);
                texts
            }
            Directive::Act(_) | Directive::Invite(_) | Directive::Name { .. } => Vec::new(),
        }
    }
}

/// A prediction that the user makes by picking a server.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Bet {
    /// The correct answers, evaluated when the next caption appears.
    pub winners: Selector,
    /// The servers on offer, or `None` for all running servers.
    pub among: Option<Selector>,
    /// Explanation to show after a wrong answer.
    pub explanation: Option<String>,
}

/// A multiple-choice question that asks the user to predict what happens next.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct QuizQuestion {
    /// The question text.
    pub text: Arc<str>,
    /// The aspect of the cluster view to highlight while the question is shown.
    pub topic: Option<CaptionTopic>,
    /// Two to five possible answers, in source order.
    pub choices: Vec<String>,
    /// Index of the correct answer in `choices`.
    pub correct_index: usize,
    /// Explanation of the correct answer.
    pub explanation: String,
}

/// The subject of a caption, which the cluster view highlights while the caption is shown.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CaptionTopic {
    /// Client requests and their responses.
    Writes,
    /// Messages between servers.
    Messages,
    /// Election timers.
    ElectionTimer,
    /// Vote requests and votes.
    Votes,
    /// The servers' current terms.
    Terms,
    /// Log entries.
    Logs,
    /// The contents of the state machines.
    Values,
    /// Network connectivity.
    Links,
    /// Cluster membership and voting rights.
    Members,
    /// The leader's `nextIndex` and `matchIndex` for each follower.
    Progress,
}

/// A pattern that matches events, optionally restricted to certain servers or to one client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Trigger {
    /// The kind of event to match.
    pub kind: TriggerKind,
    /// The servers at which the event must occur, or `None` for any server.
    pub at: Option<Selector>,
    /// The client that the event must involve, or `None` for any client.
    pub client: Option<ClientId>,
}

/// A kind of event that a step can wait for or an expectation can count.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TriggerKind {
    /// A server starts an election.
    Election,
    /// A candidate's election ends without a winner and it starts another.
    SplitVote,
    /// A server grants its vote.
    Vote,
    /// A server refuses its vote.
    VoteRefused,
    /// A leader is elected.
    Leader,
    /// A leader or candidate steps down.
    StepDown,
    /// A server refuses an `AppendEntries` request.
    AppendRefused,
    /// A server removes entries that conflict with the leader's.
    Truncate,
    /// A leader advances its commit index to at least this index.
    Commit(Index),
    /// A leader does not commit an entry from an earlier term, although a majority stores it
    /// (§5.4.2).
    CommitWithheld,
    /// A state machine applies entries up to at least this index.
    Apply(Index),
    /// A server redirects a client to the leader.
    Redirect,
    /// A client request completes with the given kind of reply, or with any reply if `None`.
    Reply(Option<ReplyKind>),
    /// A client abandons a request without learning its outcome.
    GiveUp,
    /// A client's request times out and the client retries it.
    Retry,
    /// A server starts a PreVote round.
    PreVote,
    /// A server refuses a pre-vote.
    PreVoteRefused,
    /// A server learns that a configuration is committed.
    Configuration,
    /// A server removes a configuration entry and reverts to the previous configuration.
    FallBack,
    /// A leader finds that a new server has caught up.
    CaughtUp,
    /// A leader starts a leadership transfer.
    Transfer,
    /// A server takes a snapshot.
    Snapshot,
    /// A server installs a snapshot that it received.
    Install,
    /// A server refuses a read.
    ReadRefused,
    /// A server refuses a write.
    WriteRefused,
    /// A leader detects that a follower lost entries that it had acknowledged.
    Regressed,
}

/// A user action and its position in a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RunAction {
    /// Event index that the action occupies.
    pub number: u64,
    /// Time of the action.
    pub time: Time,
    /// The action to perform.
    pub action: Action,
}

/// A caption that the user has added, and its position in a run. It is not an event.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RunCaption {
    /// Time at which the caption appears.
    pub time: Time,
    /// Number of events before the caption. It only decides the order among the events at `time`.
    pub event: u64,
    /// The text, which is shown as written.
    pub text: Arc<str>,
}

impl RunCaption {
    /// Returns the key that orders captions. A caption precedes each event whose time and number
    /// are at least this.
    pub fn position(&self) -> (Time, u64) {
        (self.time, self.event)
    }

    /// Adds the caption to the ordered `captions`, after any with the same position.
    pub(crate) fn insert_into(self, captions: &mut Vec<RunCaption>) {
        let index = captions.partition_point(|other| other.position() <= self.position());
        captions.insert(index, self);
    }
}
