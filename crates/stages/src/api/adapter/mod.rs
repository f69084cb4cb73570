//! Presents the learner's handlers to the simulator as an external implementation.
//!
//! The adapter maps two timers onto the simulator's one, pairs each reply with its request, and
//! describes the state and messages for the checkers.

mod describe;
mod timers;

use std::cell::{Cell, RefCell};
use std::fmt;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use raftworks_sim::external::{
    Capabilities, External, Implementation, Input, Node, NodeError, NodeErrorKind, Opaque, Output,
    Setup, StepResult,
};
use raftworks_sim::{ServerId, Time};
use send_wrapper::SendWrapper;
use serde_json::Value;

use super::decode::decode;
use super::{Call, EffectKind, Reply, Request, Saved, State, Trigger};
use crate::program::{Invocation, Program, ProgramError, Server, Timing};
use crate::random::Rng;
use crate::stage::Stage;
use timers::FastForward;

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

    /// Returns the value for
    /// [`Scenario::implementation`](raftworks_scenario::Scenario::implementation).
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
    /// The incarnation (which of its starts) of the server that sent the request. A reply echoes
    /// it.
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
    /// While this is set, the server is woken up at once instead of at its next deadline.
    fast_forward: Option<FastForward>,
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
                status: Some(describe::status(&self.state, self.election_at_us)),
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
            is_top_level: decoded.is_top_level,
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
            status: Some(describe::status(&self.state, self.election_at_us)),
            log: describe::log_change(&call.before, after),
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
        info: describe::message_info(&request.rpc, reply.as_ref()),
        message: Opaque::new(Message {
            request,
            reply,
            incarnation,
        }),
    }
}
