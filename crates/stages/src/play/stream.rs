//! The page's side of a stream: keeps the worker's replies, and decides what to request next.
//!
//! The learner's code runs only in the worker. The page simulates the same run, from the same seed
//! and actions, with servers that replay the worker's replies. It cannot make a call before the
//! worker has, so the stream requests events in advance, and holds back commands that need replies.
//!
//! Positions in a run are event counts:
//!
//! - The *playhead* ([`Run::moment`]) is the position that the page shows.
//! - The *frontier* ([`Run::frontier`]) is how far the page has simulated. A rewind leaves it ahead
//!   of the playhead.
//! - A request asks the worker to simulate `until` a position. Its batch reports the position
//!   `reached`, which may fall short.

use std::cell::RefCell;
use std::collections::{HashMap, VecDeque};
use std::rc::Rc;
use std::sync::Arc;

use raftworks_scenario::{Run, RunAction, Scenario, ScenarioWorld};
use raftworks_sim::external::NodeErrorKind;
use raftworks_sim::{AbortReason, Action, ClientId, ServerId, Time};

use super::{Batch, CallKeys, MAX_EVENTS, ReadyStates, Request, StreamError, scenario};
use crate::api::{Call, CallError, Cluster};
use crate::program::{Invocation, Program, ProgramError};
use crate::stage::Stage;

/// The number of events beyond the frontier to request in advance.
const BATCH_EVENTS: u64 = 256;
/// The number of events in reserve below which more are requested.
const RESERVE_EVENTS: u64 = 128;

/// Creates runs that replay the worker's replies, and requests the replies that they will need.
/// At most one request is in flight at a time.
///
/// It performs no I/O. Call [`Stream::poll`] until it returns `None`, after every change to the run
/// and after every other call.
pub struct Stream {
    stage: Stage,
    /// The replies of all batches so far. Shared with `cluster`, which calls it as its program.
    replies: Rc<Replies>,
    /// The digests of the states that the worker has stepped from. Shared with the servers of
    /// `scenario`, which make a run wait in any other state.
    ready: ReadyStates,
    cluster: Cluster,
    scenario: Arc<Scenario>,
    /// The commands that have not been executed yet, oldest first.
    commands: VecDeque<Command>,
    /// The run that the worker is simulating, until it responds.
    requested: Option<RunId>,
    /// The run of the latest batch, and the number of events that it reached.
    confirmed: Option<(RunId, u64)>,
    /// The calls that have aborted a run, by their server and [`Call::error_message`], because an
    /// aborted world does not keep the call itself.
    failed_calls: HashMap<(ServerId, String), (Call, CallError)>,
    /// The first error. Once it is set, no more requests are sent.
    error: Option<StreamError>,
}

/// A change to the run, which may have to wait for the worker.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Command {
    /// Starts a new run with this seed.
    Start(u64),
    /// Performs these actions at the playhead.
    Act(Vec<Action>),
}

/// The next thing that the owner of a [`Stream`] must do.
#[derive(Debug)]
pub enum Output {
    /// Pass this request to the worker, and its response to [`Stream::receive`].
    Send(Request),
    /// Show this new run.
    Open(Box<Run>),
    /// Perform these actions at the playhead, which has not moved since the poll.
    Act(Vec<Action>),
    /// Tell the user that a command was dropped, for this reason.
    Refuse(Ending),
}

/// The reason why a run does not continue.
#[derive(Clone, PartialEq, Debug)]
pub enum Ending {
    /// This call has no valid result, for this reason.
    FailedCall(Box<Call>, CallError),
    /// The simulator has aborted the run, with this message from a server, if there is one.
    Aborted(AbortReason, Option<String>),
    /// The run has [`MAX_EVENTS`] events.
    TooLong,
    /// The stream has ended.
    Error(StreamError),
}

/// The seed and the actions, which determine a run.
#[derive(PartialEq)]
struct RunId {
    seed: u64,
    actions: Vec<RunAction>,
}

impl Stream {
    /// Creates a stream with the features of `stage`. Images show its runs as `name`.
    pub fn new(stage: Stage, name: &str) -> Stream {
        let replies = Rc::new(Replies::default());
        let ready = ReadyStates::default();
        let program: Rc<dyn Program> = Rc::<Replies>::clone(&replies);
        let is_traced = false;
        let cluster = Cluster::new(program, name, stage, is_traced);

        Stream {
            stage,
            scenario: scenario(&cluster, stage, Rc::clone(&ready)),
            replies,
            ready,
            cluster,
            commands: VecDeque::new(),
            requested: None,
            confirmed: None,
            failed_calls: HashMap::new(),
            error: None,
        }
    }

    /// Returns the stage.
    pub fn stage(&self) -> Stage {
        self.stage
    }

    /// Queues `command`.
    pub fn submit(&mut self, command: Command) {
        self.commands.push_back(command);
    }

    /// Returns whether a command is waiting for the worker. Playback should hold until it is done.
    pub fn is_busy(&self) -> bool {
        !self.commands.is_empty()
    }

    /// Takes over the response to the latest request.
    pub fn receive(&mut self, batch: Batch) {
        self.replies.by_key.borrow_mut().extend(batch.replies);
        self.ready.borrow_mut().extend(batch.ready);
        self.confirmed = self.requested.take().map(|id| (id, batch.reached));
        if self.error.is_none() {
            self.error = batch.error;
        }
    }

    /// Returns the next thing to do, if any.
    ///
    /// `shown` is the current run and the time of its playhead, once there is a run. Events are
    /// requested ahead of its frontier.
    pub fn poll(&mut self, shown: Option<(&Run, Time)>) -> Option<Output> {
        self.drain_calls();
        match (self.commands.front().cloned(), shown) {
            (Some(Command::Start(seed)), _) => self.start(seed),
            (Some(Command::Act(actions)), Some((run, time))) => self.act(run, time, actions),
            (None, Some((run, _))) => {
                if self.has_diverged(run) {
                    self.error.get_or_insert(StreamError::NotRepeatable);
                }
                self.look_ahead(run)
            }
            (_, None) => None,
        }
    }

    /// Returns whether the latest batch is for `run`, and has reached beyond `position`.
    pub fn has_event(&self, run: &Run, position: u64) -> bool {
        self.has_reached(run.seed(), run.actions(), position + 1)
    }

    /// Returns whether further events can arrive for a run that waits at `position`.
    pub fn may_pass(&self, position: u64) -> bool {
        self.error.is_none() && position < MAX_EVENTS
    }

    /// Returns the reason why `run` cannot continue from its playhead, if it never will.
    pub fn ending(&mut self, run: &Run) -> Option<Ending> {
        self.drain_calls();
        match run.world().abort_reason() {
            Some(&reason) => Some(self.explain_abort(run.world(), reason)),
            None if run.moment() >= MAX_EVENTS => Some(Ending::TooLong),
            None if run.is_waiting() => self.error.clone().map(Ending::Error),
            None => None,
        }
    }

    fn explain_abort(&self, world: &ScenarioWorld, reason: AbortReason) -> Ending {
        let Some(error) = world.node_error() else {
            return Ending::Aborted(reason, None);
        };
        if let Some(server) = error.server
            && let Some((call, cause)) = self.failed_calls.get(&(server, error.message.clone()))
        {
            return Ending::FailedCall(Box::new(call.clone()), cause.clone());
        }
        // `Replies` fails only for a call that the worker has not made.
        if error.kind == NodeErrorKind::Process {
            return Ending::Error(StreamError::NotRepeatable);
        }
        Ending::Aborted(reason, Some(error.to_string()))
    }

    /// Removes all call records from the cluster, and saves the failed ones for `explain_abort`.
    fn drain_calls(&mut self) {
        for call in self.cluster.take_calls() {
            if let Err(error) = call.after.clone() {
                let key = (call.server, call.error_message(&error));
                self.failed_calls.insert(key, (call, error));
            }
        }
    }

    fn start(&mut self, seed: u64) -> Option<Output> {
        if !self.has_reached(seed, &[], 1) {
            let id = RunId {
                seed,
                actions: Vec::new(),
            };
            return self.request_for_command(id, BATCH_EVENTS);
        }

        self.commands.pop_front();
        let run = Run::new(Arc::clone(&self.scenario), seed).with_event_index();
        Some(Output::Open(Box::new(run)))
    }

    /// Handles the [`Command::Act`] at the front of the queue. `time` is that of the playhead.
    ///
    /// Hands `actions` to the owner, or refuses them if they can never be performed. While they
    /// wait for the worker, the command stays queued, and the next poll tries it again.
    fn act(&mut self, run: &Run, time: Time, mut actions: Vec<Action>) -> Option<Output> {
        if let Some(ending) = self.ending(run) {
            self.commands.pop_front();
            return Some(Output::Refuse(ending));
        }

        if self.is_blocked_write(run, &actions) {
            actions.insert(0, Action::Abandon(ClientId::USER));
        }

        // An action that calls a handler must wait until the worker has sent that call's reply.
        if actions.iter().any(calls_handler) {
            let id = RunId::after(run, time, &actions);
            let until = run.moment() + actions.len() as u64;
            if !self.has_reached(id.seed, &id.actions, until) {
                return self.request_for_command(id, until);
            }
        }

        self.commands.pop_front();
        Some(Output::Act(actions))
    }

    /// Returns whether `actions` is a write that would wait forever. Without commits, no write is
    /// ever answered, so the client does not get past its current request.
    fn is_blocked_write(&self, run: &Run, actions: &[Action]) -> bool {
        let is_waiting = run.world().clients()[0].current().is_some();
        let is_write = matches!(
            actions,
            [Action::Write { .. } | Action::CompareAndSet { .. }]
        );
        self.stage == Stage::Replication && is_waiting && is_write
    }

    /// Returns whether the worker has passed the frontier of `run`, but in another state.
    fn has_diverged(&self, run: &Run) -> bool {
        let latest = run.latest();
        if self.ready.borrow().contains(&latest.digest().value()) {
            return false;
        }
        latest.next_time().is_some() && self.has_event(run, run.frontier())
    }

    fn look_ahead(&mut self, run: &Run) -> Option<Output> {
        let seed = run.seed();
        let actions = run.actions();
        let frontier = run.frontier();
        if self.has_reached(seed, actions, MAX_EVENTS.min(frontier + RESERVE_EVENTS)) {
            return None;
        }
        let until = MAX_EVENTS.min(frontier + BATCH_EVENTS);
        let id = RunId {
            seed,
            actions: actions.to_vec(),
        };
        self.request(id, until)
    }

    /// Returns whether the latest batch is for this run, and has reached `position`.
    fn has_reached(&self, seed: u64, actions: &[RunAction], position: u64) -> bool {
        self.confirmed.as_ref().is_some_and(|(id, reached)| {
            id.seed == seed && id.actions == actions && *reached >= position
        })
    }

    /// Requests what the first command needs, or drops that command if the stream has ended.
    fn request_for_command(&mut self, id: RunId, until: u64) -> Option<Output> {
        let Some(error) = self.error.clone() else {
            return self.request(id, until);
        };
        self.commands.pop_front();
        Some(Output::Refuse(Ending::Error(error)))
    }

    fn request(&mut self, id: RunId, until: u64) -> Option<Output> {
        if self.requested.is_some() || self.error.is_some() {
            return None;
        }

        let encode = |action: &RunAction| (action.number, action.time.0, action.action.to_string());
        let request = Request {
            seed: id.seed,
            actions: id.actions.iter().map(encode).collect(),
            until,
        };
        self.requested = Some(id);
        Some(Output::Send(request))
    }
}

impl RunId {
    /// Identifies the branch of `run` that performs `actions` at its playhead, which is at `time`.
    fn after(run: &Run, time: Time, actions: &[Action]) -> RunId {
        let earlier = run
            .actions()
            .iter()
            .filter(|action| action.number < run.moment());
        let added = (run.moment()..)
            .zip(actions.iter().cloned())
            .map(|(number, action)| RunAction {
                number,
                time,
                action,
            });
        RunId {
            seed: run.seed(),
            actions: earlier.cloned().chain(added).collect(),
        }
    }
}

/// Returns whether `action` runs the learner's code in its own event. Other actions take effect
/// without waiting for the worker.
fn calls_handler(action: &Action) -> bool {
    matches!(
        action,
        Action::Restart(_) | Action::TimeOut(_) | Action::Campaign(_)
    )
}

/// A program that looks up the replies that the worker has sent.
#[derive(Default)]
struct Replies {
    keys: CallKeys,
    by_key: RefCell<HashMap<u64, String>>,
}

impl Program for Replies {
    fn call(&self, invocation: &Invocation<'_>) -> Result<String, ProgramError> {
        let key = self.keys.advance(invocation);
        let reply = self.by_key.borrow().get(&key).cloned();
        reply.ok_or_else(|| ProgramError::Failed("the worker has not made this call".to_owned()))
    }

    fn drop_node(&self, node: u64) {
        self.keys.remove(node);
    }
}
