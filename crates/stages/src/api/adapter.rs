//! Presents the learner's handlers to the simulator as an external implementation.
//!
//! The adapter maps two timers onto the simulator's one, pairs each reply with its request, and
//! describes the state and messages for the checkers.
//!
//! A forced timeout first calls `onElectionTimeout`. Some designs ignore that call, because they
//! clear a flag, count ticks or compare the time with a deadline. The adapter then moves that
//! server's clock from one timer to the next, until the server starts an election.

use std::cell::{Cell, RefCell};
use std::fmt;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use raftworks_sim::external::{
    Capabilities, EntryInfo, EntryKind, External, Implementation, Input, LogChange, MessageInfo,
    Node, NodeError, NodeErrorKind, NodeRole, Opaque, Output, Progress, Setup, Status, StepResult,
};
use raftworks_sim::{Role, ServerId, Time};
use send_wrapper::SendWrapper;
use serde_json::Value;

use super::decode::decode;
use super::{Call, EffectKind, Entry, Reply, Request, Rpc, Saved, State, Timer, Trigger};
use crate::program::{Invocation, Program, ProgramError, Server, Timing};
use crate::random::Rng;
use crate::stage::Stage;

/// The time that one forced timeout may skip.
const MAX_SKIPPED_US: u64 = 1_500_000;
/// The number of timers that one forced timeout may fire early.
const MAX_SKIPPED_CALLS: u32 = 200;
/// The time by which an election timer is postponed while it is held back.
const POSTPONE_US: u64 = 150_000;
/// The extra delay per server ID, so that released timers do not cause a split vote.
const STAGGER_US: u64 = 27_000;

static NEXT_NODE: AtomicU64 = AtomicU64::new(1);

/// The servers that run one program. Use it only on the thread that created it.
///
/// Unless its election timers are held back, the [implementation](Cluster::implementation) is
/// deterministic, so a run of it can be cloned, rewound and branched.
#[derive(Clone)]
pub struct Cluster(Rc<Shared>);

struct Shared {
    program: Rc<dyn Program>,
    name: String,
    stage: Stage,
    is_traced: bool,
    /// The calls since [`Cluster::take_calls`].
    calls: RefCell<Vec<Call>>,
    reply_bytes: Cell<usize>,
    /// The first failure of the program itself. The simulator gets only its message.
    error: RefCell<Option<ProgramError>>,
    /// The servers whose election timers are postponed when they expire.
    postponed: RefCell<Vec<ServerId>>,
    /// The servers that also ignore a forced election timeout.
    barred: RefCell<Vec<ServerId>>,
}

impl Cluster {
    /// Creates a cluster with the features of `stage`: restarts from stage 7, and reads in stage 8.
    /// Reports show it as `name`. See [`Server::trace`] for `is_traced`.
    pub fn new(program: Rc<dyn Program>, name: &str, stage: Stage, is_traced: bool) -> Cluster {
        Cluster(Rc::new(Shared {
            program,
            name: name.to_owned(),
            stage,
            is_traced,
            calls: RefCell::default(),
            reply_bytes: Cell::new(0),
            error: RefCell::default(),
            postponed: RefCell::default(),
            barred: RefCell::default(),
        }))
    }

    /// Returns the value for [`Scenario::implementation`](raftworks_scenario::Scenario::implementation).
    pub fn implementation(&self) -> External {
        External::new(Adapter(SendWrapper::new(Rc::clone(&self.0))))
    }

    /// Removes and returns the calls so far. Their `moment` and `time` are not set.
    pub fn take_calls(&self) -> Vec<Call> {
        self.0.calls.take()
    }

    /// Returns the first failure of the program itself.
    pub fn error(&self) -> Option<ProgramError> {
        self.0.error.borrow().clone()
    }

    /// Returns the total size of the program's replies.
    pub(crate) fn reply_bytes(&self) -> usize {
        self.0.reply_bytes.get()
    }

    /// Keeps the election timers of `postponed` from firing by themselves, and those of `barred`
    /// from firing at all.
    pub(crate) fn hold_elections(&self, postponed: Vec<ServerId>, barred: Vec<ServerId>) {
        self.0.postponed.replace(postponed);
        self.0.barred.replace(barred);
    }
}

impl fmt::Debug for Cluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Cluster").field(&self.0.name).finish()
    }
}

struct Adapter(SendWrapper<Rc<Shared>>);

impl Implementation for Adapter {
    fn name(&self) -> &str {
        &self.0.name
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            reports_status: true,
            reports_log: true,
            reports_messages: true,
            reports_progress: true,
            forced_elections: true,
            persistence: self.0.stage >= Stage::Persistence,
            reads: self.0.stage >= Stage::Reads,
            // `ReadChecker` works out how long a lease may last.
            always_leases: self.0.stage >= Stage::Reads,
            ..Capabilities::NONE
        }
    }

    fn start(
        &self,
        setup: &Setup,
        disk: &[Opaque],
    ) -> Result<(Box<dyn Node>, StepResult), NodeError> {
        let saved = disk.last().and_then(Opaque::get::<Arc<Saved>>).cloned();
        let mut node = Box::new(HandlerNode {
            shared: self.0.clone(),
            number: NEXT_NODE.fetch_add(1, Ordering::Relaxed),
            setup: setup.clone(),
            state: Arc::new(State::initial(saved)),
            election_at_us: None,
            heartbeat_at_us: None,
            last_request_us: setup.now_us,
            calls_in_term: 0,
            clock_offset_us: 0,
            fast_forward: None,
        });

        let result = node.call(setup.now_us, Trigger::Start, None)?;
        Ok((node, result))
    }
}

/// A request or reply on the network.
struct Message {
    request: Arc<Request>,
    /// `None` if the message is the request itself.
    reply: Option<Reply>,
    /// The incarnation (which of its starts) of the server that sent the request. A reply echoes it.
    incarnation: u32,
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.reply {
            Some(reply) => write!(f, "{}Reply {}", self.request.name, reply.json),
            None => write!(f, "{} {}", self.request.name, self.request.json),
        }
    }
}

/// One server, from a start to the next crash.
struct HandlerNode {
    shared: SendWrapper<Rc<Shared>>,
    /// The [`Invocation::node`] by which the program knows this server.
    number: u64,
    setup: Setup,
    state: Arc<State>,
    /// The deadlines of the two timers, in the simulator's time. `None` if a timer is not set.
    election_at_us: Option<u64>,
    heartbeat_at_us: Option<u64>,
    /// The time at which the server last received a request from a peer, or else started.
    last_request_us: u64,
    /// With the term, this keys the random numbers. Removing a fault from a scenario then leaves
    /// the timeouts of other terms unchanged, which helps the shrinker.
    calls_in_term: u64,
    /// The time by which forced timeouts have moved the server's clock ahead.
    clock_offset_us: u64,
    /// While this is set, the server is woken up at once, and each wake-up fires its next timer.
    fast_forward: Option<FastForward>,
}

/// A forced timeout that has not started an election yet.
#[derive(Clone, Copy, Default)]
struct FastForward {
    skipped_us: u64,
    calls: u32,
}

impl Node for HandlerNode {
    fn step(&mut self, now_us: u64, input: &Input<Opaque>) -> Result<StepResult, NodeError> {
        let message = match input {
            Input::Message { message, .. } => message.get::<Message>(),
            _ => None,
        };
        let Some(trigger) = self.on_input(now_us, input, message) else {
            return Ok(StepResult {
                outputs: self.schedule_wake_up(now_us).into_iter().collect(),
                status: Some(self.status()),
                log: None,
            });
        };

        let incarnation = message.map(|message| message.incarnation);
        self.call(now_us, trigger, incarnation)
    }
}

impl Drop for HandlerNode {
    fn drop(&mut self) {
        self.shared.program.drop_node(self.number);
    }
}

impl HandlerNode {
    fn id(&self) -> ServerId {
        ServerId(self.setup.id)
    }

    /// Updates the timers for `input`, and returns the call that it causes, if any.
    fn on_input(
        &mut self,
        now_us: u64,
        input: &Input<Opaque>,
        message: Option<&Message>,
    ) -> Option<Trigger> {
        let is_barred = self.shared.barred.borrow().contains(&self.id());
        match *input {
            Input::Timer if self.fast_forward.is_some() => self.skip_to_next_timer(now_us),
            Input::Timer => self.expire_timer(now_us, is_barred),
            Input::ElectionTimeout if !is_barred => {
                self.election_at_us = None;
                self.fast_forward = Some(FastForward::default());
                Some(Trigger::ElectionTimeout { is_forced: true })
            }
            Input::Message { from, .. } => {
                let from = ServerId(from);
                let message = message?;
                let request = Arc::clone(&message.request);
                let Some(reply) = message.reply.clone() else {
                    self.last_request_us = now_us;
                    return Some(Trigger::Request { from, request });
                };

                // A server that has restarted no longer knows the request.
                if message.incarnation != self.setup.incarnation {
                    return None;
                }
                Some(Trigger::Reply {
                    from,
                    request,
                    reply,
                })
            }
            Input::Propose(command) => Some(Trigger::ClientRequest(command)),
            Input::Read(read) => Some(Trigger::ClientRead(read)),
            _ => None,
        }
    }

    /// Continues a forced timeout by firing the earlier timer at once.
    fn skip_to_next_timer(&mut self, now_us: u64) -> Option<Trigger> {
        let mut progress = self.fast_forward.take()?;
        let skip_us = self.next_deadline_us()?.saturating_sub(now_us);
        progress.skipped_us += skip_us;
        progress.calls += 1;
        if progress.skipped_us > MAX_SKIPPED_US || progress.calls > MAX_SKIPPED_CALLS {
            return None;
        }
        self.fast_forward = Some(progress);

        // Deadlines are in the simulator's time, so they come closer as the server's clock jumps.
        self.clock_offset_us += skip_us;
        let deadlines = [&mut self.election_at_us, &mut self.heartbeat_at_us];
        for at_us in deadlines.into_iter().flatten() {
            *at_us -= skip_us;
        }

        if self.heartbeat_at_us.is_some_and(|at_us| at_us <= now_us) {
            self.heartbeat_at_us = None;
            return Some(Trigger::HeartbeatTimeout);
        }
        self.election_at_us = None;
        Some(Trigger::ElectionTimeout { is_forced: true })
    }

    /// Fires a timer that is due, unless it is held back. The heartbeat timer goes first.
    fn expire_timer(&mut self, now_us: u64, is_barred: bool) -> Option<Trigger> {
        let is_due = |at_us: &mut u64| *at_us <= now_us;
        if self.heartbeat_at_us.take_if(is_due).is_some() {
            if is_barred && self.is_ticking_toward_election(now_us) {
                self.heartbeat_at_us = Some(now_us + self.setup.heartbeat_us);
                return None;
            }
            return Some(Trigger::HeartbeatTimeout);
        }

        self.election_at_us.take_if(is_due)?;
        if is_barred || self.shared.postponed.borrow().contains(&self.id()) {
            self.election_at_us = Some(now_us + POSTPONE_US + STAGGER_US * self.setup.id);
            return None;
        }
        Some(Trigger::ElectionTimeout { is_forced: false })
    }

    /// Returns whether the heartbeat timer may be about to start an election, in a stage that has only
    /// one leader. Some designs never set the election timer, and count these ticks instead.
    ///
    /// A follower that hears from its leader gets its ticks, which it may need to apply entries.
    fn is_ticking_toward_election(&self, now_us: u64) -> bool {
        self.shared.stage.has_one_leader()
            && self.state.role == Role::Follower
            && self.election_at_us.is_none()
            && now_us > self.last_request_us + 2 * self.setup.heartbeat_us
    }

    /// Calls a handler. `incarnation` is that of the [`Message`] that causes the call, if one does.
    fn call(
        &mut self,
        now_us: u64,
        trigger: Trigger,
        incarnation: Option<u32>,
    ) -> Result<StepResult, NodeError> {
        let call = self.invoke(now_us, trigger).map_err(|error| {
            let message = error.to_string();
            self.shared.error.borrow_mut().get_or_insert(error);
            NodeError::new(NodeErrorKind::Process, message)
        })?;

        let result = match &call.after {
            Ok(after) => Ok(self.accept(now_us, &call, after, incarnation)),
            Err(error) => Err(NodeError::new(
                NodeErrorKind::Panic,
                call.error_message(error),
            )),
        };
        self.shared.calls.borrow_mut().push(call);
        result
    }

    fn invoke(&self, now_us: u64, trigger: Trigger) -> Result<Call, ProgramError> {
        let key = [self.setup.seed, self.state.term, self.calls_in_term];
        let server = (trigger == Trigger::Start).then(|| self.server());
        let last = last_argument(&trigger, &self.state);
        let reply = self.shared.program.call(&Invocation {
            node: self.number,
            now_ms: (now_us + self.clock_offset_us) / 1_000,
            random: Rng::new(&key).bits() as u32,
            handler: &trigger.handler(),
            args: &arguments(&trigger, last.as_ref()),
            server: server.as_ref(),
        })?;

        let bytes = &self.shared.reply_bytes;
        bytes.set(bytes.get().saturating_add(reply.len()));

        let servers = self.setup.voters.len() as u64;
        let decoded = decode(&reply, &trigger, &self.state, self.id(), servers)?;
        Ok(Call {
            // A node does not know the number of the event. See `Cluster::take_calls`.
            moment: 0,
            time: Time(0),
            server: self.id(),
            trigger,
            before: Arc::clone(&self.state),
            after: decoded.after,
            result: decoded.result,
            reply: decoded.reply,
            effects: decoded.effects,
        })
    }

    fn server(&self) -> Server {
        let setup = &self.setup;
        Server {
            me: setup.id,
            peers: setup
                .voters
                .iter()
                .copied()
                .filter(|&id| id != setup.id)
                .collect(),
            timing: Timing {
                election_min: setup.election_timeout_min_us / 1_000,
                election_max: setup.election_timeout_max_us / 1_000,
                heartbeat: setup.heartbeat_us / 1_000,
            },
            trace: self.shared.is_traced,
        }
    }

    /// Adopts the state after `call`, and returns the step's result for the simulator.
    fn accept(
        &mut self,
        now_us: u64,
        call: &Call,
        after: &Arc<State>,
        incarnation: Option<u32>,
    ) -> StepResult {
        if after.term == call.before.term {
            self.calls_in_term += 1;
        } else {
            self.calls_in_term = 0;
        }
        self.state = Arc::clone(after);
        self.update_timers(now_us, call, after);

        let mut outputs = self.outputs(call, after, incarnation);
        outputs.extend(self.schedule_wake_up(now_us));
        StepResult {
            outputs,
            status: Some(self.status()),
            log: log_change(&call.before, after),
        }
    }

    fn update_timers(&mut self, now_us: u64, call: &Call, after: &State) {
        // A leader has no election to start, even if this call has made it step down.
        let has_campaigned = after.term > call.before.term || call.sent().next().is_some();
        if has_campaigned || call.before.role == Role::Leader {
            self.fast_forward = None;
        }

        // A timer that the call has not set keeps its deadline.
        if let Some(delay_us) = call.timer_delay_us(Timer::Election) {
            self.election_at_us = Some(now_us + delay_us);
        }
        if let Some(delay_us) = call.timer_delay_us(Timer::Heartbeat) {
            self.heartbeat_at_us = Some(now_us + delay_us);
        }
    }

    fn outputs(&self, call: &Call, after: &State, incarnation: Option<u32>) -> Vec<Output> {
        let mut outputs = Vec::new();

        // The call is atomic, so the disk is written before anything leaves the server.
        if call.saves()
            && self.shared.stage >= Stage::Persistence
            && let Some(saved) = &after.saved
        {
            outputs.push(Output::Save(Opaque::new(Arc::clone(saved))));
        }

        outputs.extend(
            call.effects
                .iter()
                .filter_map(|effect| self.output(&effect.kind)),
        );
        outputs.extend(response(call, incarnation));
        outputs
    }

    fn output(&self, effect: &EffectKind) -> Option<Output> {
        Some(match *effect {
            EffectKind::Send(to, ref request) => {
                send(to, Arc::clone(request), None, self.setup.incarnation)
            }
            EffectKind::Apply(index, command) => Output::Apply { index, command },
            // The handler has already waited for its entries, so there is no index to wait for.
            EffectKind::Answer(read) => Output::ReadAt { read, index: 0 },
            EffectKind::SetTimer(..) | EffectKind::Save | EffectKind::Print(_) => return None,
        })
    }

    fn next_deadline_us(&self) -> Option<u64> {
        self.election_at_us
            .into_iter()
            .chain(self.heartbeat_at_us)
            .min()
    }

    /// Sets the simulator's timer to the earlier deadline, or to now during a forced timeout.
    fn schedule_wake_up(&mut self, now_us: u64) -> Option<Output> {
        let Some(deadline_us) = self.next_deadline_us() else {
            // A forced timeout ends when it has no timer left to fire.
            self.fast_forward = None;
            return None;
        };
        match self.fast_forward {
            Some(_) => Some(Output::WakeAt(now_us)),
            None => Some(Output::WakeAt(deadline_us)),
        }
    }

    fn status(&self) -> Status {
        let state = &self.state;
        let progress = |&(id, match_index): &(ServerId, u64)| Progress {
            id: id.0,
            match_index,
            next_index: state
                .next_index
                .iter()
                .find(|(server, _)| *server == id)
                .map(|&(_, index)| index),
        };

        Status {
            term: state.term,
            role: match state.role {
                Role::Leader => NodeRole::Leader,
                Role::Candidate => NodeRole::Candidate,
                _ => NodeRole::Follower,
            },
            voted_for: state.voted_for.map(|id| id.0),
            commit_index: state.commit_index,
            last_index: state.log.last_index(),
            followers: state.match_index.iter().map(progress).collect(),
            election_deadline_us: match state.role {
                Role::Leader => None,
                _ => self.election_at_us,
            },
            ..Status::default()
        }
    }
}

/// Returns the one argument of a handler that its trigger does not hold as JSON.
fn last_argument(trigger: &Trigger, state: &State) -> Option<Value> {
    Some(match *trigger {
        Trigger::Start => state.saved.as_ref().map(|saved| saved.json.clone()).into(),
        Trigger::ElectionTimeout { .. } | Trigger::HeartbeatTimeout => return None,
        Trigger::Request { from, .. } | Trigger::Reply { from, .. } => from.0.into(),
        Trigger::ClientRequest(command) => super::command_text(command).into(),
        Trigger::ClientRead(read) => read.into(),
    })
}

fn arguments<'a>(trigger: &'a Trigger, last: Option<&'a Value>) -> Vec<&'a Value> {
    let mut arguments = match trigger {
        Trigger::Request { request, .. } => vec![&request.json],
        Trigger::Reply { request, reply, .. } => vec![&*reply.json, &request.json],
        _ => Vec::new(),
    };
    arguments.extend(last);
    arguments
}

/// Returns the output that the handler's return value stands for.
fn response(call: &Call, incarnation: Option<u32>) -> Option<Output> {
    match call.trigger {
        Trigger::Request { from, ref request } => {
            let reply = Some(call.reply.clone()?);
            Some(send(from, Arc::clone(request), reply, incarnation?))
        }
        Trigger::ClientRequest(number) | Trigger::ClientRead(number) if call.result != true => {
            Some(Output::Reject(number))
        }
        _ => None,
    }
}

fn send(to: ServerId, request: Arc<Request>, reply: Option<Reply>, incarnation: u32) -> Output {
    Output::Send {
        to: to.0,
        info: describe(&request.rpc, reply.as_ref()),
        message: Opaque::new(Message {
            request,
            reply,
            incarnation,
        }),
    }
}

fn describe(rpc: &Rpc, reply: Option<&Reply>) -> MessageInfo {
    // A vote or an acknowledgment counts for the term of its request.
    let term = |reply: &Reply| match rpc.term() {
        Some(term) if reply.is_positive => term,
        _ => reply.term,
    };

    match (rpc, reply) {
        (Rpc::RequestVote(request), None) => MessageInfo::RequestVote {
            term: request.term,
            last_log_index: request.last_log_index,
            last_log_term: request.last_log_term,
        },
        (Rpc::RequestVote(_), Some(reply)) => MessageInfo::RequestVoteReply {
            term: term(reply),
            granted: reply.is_positive,
        },
        (Rpc::AppendEntries(request), None) => MessageInfo::AppendEntries {
            term: request.term,
            prev_log_index: request.prev_log_index,
            prev_log_term: request.prev_log_term,
            entries: request.entries.len() as u64,
            leader_commit: request.leader_commit,
        },
        (Rpc::AppendEntries(request), Some(reply)) => MessageInfo::AppendEntriesReply {
            term: term(reply),
            success: reply.is_positive,
            match_index: reply.is_positive.then(|| request.last_index()),
        },
        (Rpc::Custom, _) => MessageInfo::Other,
    }
}

fn log_change(before: &State, after: &State) -> Option<LogChange> {
    let first = after.log.first_difference(&before.log)?;
    let describe = |entry: &Entry| EntryInfo {
        term: entry.term,
        kind: entry.command.map_or(EntryKind::Noop, EntryKind::Command),
    };
    let entries = after.log.entries()[first as usize - 1..]
        .iter()
        .map(describe)
        .collect();
    Some(LogChange { first, entries })
}
