//! An interactive cluster of the learner's servers, whose code runs in a worker.
//!
//! A run depends only on its seed and the user's actions, so both sides simulate it. The worker's
//! [`Simulator`] runs the learner's code a little ahead of the playhead, and returns each new reply
//! in a [`Batch`]. The page's [`Stream`] keeps the replies, and its servers only look them up.
//!
//! A reply is stored under a hash of all calls that its server has had since its start. It is
//! therefore valid in every run with those calls, and rewinding, undoing and branching need no
//! special cases. A batch also lists the digests of the states that the worker has stepped from. In
//! any other state, a run [waits](raftworks_scenario::Run::is_waiting), and so does a view that
//! simulates ahead on a fork.
//!
//! - `simulator`: the worker's side.
//! - `stream`: the page's side.
//! - `view`: the caption, the counterexample and the verdicts.

mod simulator;
mod stream;
mod view;

use std::cell::RefCell;
use std::collections::{HashMap, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::rc::Rc;
use std::sync::Arc;

use raftworks_scenario::Scenario;
use raftworks_sim::external::{
    Capabilities, External, Implementation, Node, NodeError, Opaque, Setup, StepResult,
};
use raftworks_sim::{Action, DelayDistribution, Digest, Fault, ReadMode};
use send_wrapper::SendWrapper;
use serde::{Deserialize, Serialize};
pub use simulator::Simulator;
pub use stream::{Command, Ending, Output, Stream};
pub use view::{counterexample, hint, properties, status};

use crate::api::Cluster;
use crate::javascript::LoadError;
use crate::program::Invocation;
use crate::stage::Stage;

/// The number of events after which a run ends. A server cannot be copied, so an action after a
/// rewind repeats all earlier calls, and this bounds the delay.
pub const MAX_EVENTS: u64 = 20_000;

/// The size of all replies, in all branches, at which a stream ends.
const MAX_STREAM_BYTES: usize = 32 << 20;

/// The [`Batch::reached`] of a finished run. It is at least as high as any event that is asked for.
const ALL_EVENTS: u64 = u64::MAX;

const SERVERS: u64 = 5;

/// The event number, the time in microseconds and the text of an action.
type EncodedAction = (u64, u64, String);

/// A request to simulate a run up to some event.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Request {
    seed: u64,
    actions: Vec<EncodedAction>,
    /// The number of events to reach.
    until: u64,
}

/// The response to a [`Request`]. It may cover only a part of it.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Batch {
    /// The replies that no earlier batch had, each with its key.
    replies: Vec<(u64, String)>,
    /// The digests of the states whose next event has been simulated.
    ready: Vec<u64>,
    /// The number of events that the worker has simulated, or [`ALL_EVENTS`] if the run has no
    /// more, or 0 if there is an `error`.
    reached: u64,
    error: Option<StreamError>,
}

/// The reason why no further events can be simulated.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum StreamError {
    /// The file cannot run.
    Load(LoadError),
    /// The engine or its worker cannot be loaded.
    Unavailable,
    /// The engine or its worker failed, with this message if there is one.
    Engine(Option<String>),
    /// The worker did not respond in time.
    Unresponsive,
    /// A repeated call gave a different reply.
    NotRepeatable,
    /// The replies have reached their size limit.
    Full,
}

impl From<StreamError> for Batch {
    fn from(error: StreamError) -> Batch {
        Batch {
            error: Some(error),
            ..Batch::default()
        }
    }
}

/// Returns the scenario that a stream of `stage` plays, with the servers of `cluster`.
fn scenario(cluster: &Cluster, stage: Stage, ready: ReadyStates) -> Arc<Scenario> {
    let servers = Servers {
        handlers: cluster.implementation(),
        stage,
        ready: SendWrapper::new(ready),
    };

    let mut scenario = Scenario {
        title: servers.name().to_owned(),
        implementation: Some(External::new(servers)),
        ..Scenario::default()
    };
    scenario.cluster.servers = SERVERS;
    // `save` takes no time, which the hints on the controls must know.
    scenario.cluster.disk = DelayDistribution::exactly(0);
    Arc::new(scenario)
}

/// The digests of the states whose next event has all its replies.
type ReadyStates = Rc<RefCell<HashSet<u64>>>;

/// The learner's servers, limited to the actions of a stage and to the events that are ready.
struct Servers {
    handlers: External,
    stage: Stage,
    ready: SendWrapper<ReadyStates>,
}

impl Implementation for Servers {
    fn name(&self) -> &str {
        self.handlers.name()
    }

    fn capabilities(&self) -> Capabilities {
        self.handlers.capabilities()
    }

    fn supports(&self, action: &Action) -> bool {
        match action {
            Action::Restart(_) => self.stage >= Stage::Persistence,
            Action::Read { mode, .. } => self.stage >= Stage::Reads && *mode == ReadMode::Index,
            Action::ReadOnce { .. } | Action::StopRetrying | Action::Load(_) => false,
            _ if action.is_request() => self.stage >= Stage::Replication,
            Action::Crash(_)
            | Action::Pause(_)
            | Action::Resume(_)
            | Action::TimeOut(_)
            | Action::Campaign(_)
            | Action::Cut { .. }
            | Action::Restore { .. }
            | Action::SetLink { .. }
            | Action::Partition(..)
            | Action::Heal
            | Action::Drop(_)
            | Action::Duplicate(_)
            | Action::Hold(_)
            | Action::Release(_)
            | Action::Fault(
                Fault::Clog { .. }
                | Fault::Unclog { .. }
                | Fault::Flap { .. }
                | Fault::Shape(_)
                | Fault::Delay(..)
                | Fault::Deliver(_),
            ) => true,
            _ => false,
        }
    }

    fn is_ready(&self, digest: Digest) -> bool {
        self.ready.borrow().contains(&digest.value())
    }

    fn start(
        &self,
        setup: &Setup,
        disk: &[Opaque],
    ) -> Result<(Box<dyn Node>, StepResult), NodeError> {
        self.handlers.start(setup, disk)
    }
}

/// The key of each node's latest call, by the node's number.
#[derive(Default)]
struct CallKeys(RefCell<HashMap<u64, u64>>);

impl CallKeys {
    /// Records `invocation`, and returns its key: a hash of it and of all earlier calls of its
    /// node.
    fn advance(&self, invocation: &Invocation<'_>) -> u64 {
        // The two sides number their nodes differently.
        let anonymous = Invocation {
            node: 0,
            ..invocation.clone()
        };
        let json = serde_json::to_string(&anonymous).expect("an invocation is plain data");

        let mut keys = self.0.borrow_mut();
        let key = keys.entry(invocation.node).or_default();
        *key = hash(&(*key, json));
        *key
    }

    fn remove(&self, node: u64) {
        self.0.borrow_mut().remove(&node);
    }
}

/// Hashes `value`. The page and its worker run the same build, so they agree on the result.
fn hash(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}
