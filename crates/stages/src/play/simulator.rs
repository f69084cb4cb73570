//! The worker's side of a stream: runs the learner's code and collects its new replies.

use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::rc::Rc;
use std::sync::Arc;

use raftworks_scenario::{Scenario, ScenarioWorld, parse_action};
use raftworks_sim::Time;

use super::{
    ALL_EVENTS, Batch, CallKeys, EncodedAction, MAX_STREAM_BYTES, Request, StreamError, hash,
    scenario,
};
use crate::api::Cluster;
use crate::program::{Invocation, Program, ProgramError};
use crate::stage::Stage;

/// The simulator that serves the requests of one [`Stream`](super::Stream).
///
/// It has one world, which only moves forward. A request for another run starts a new one.
pub struct Simulator {
    collector: Rc<Collector>,
    cluster: Cluster,
    scenario: Arc<Scenario>,
    /// The run of the last request. [`Simulator::serve`] takes it out while it works on it.
    world: Option<ScenarioWorld>,
    /// The actions that `world` has performed: a prefix of those in the last request.
    performed: Vec<EncodedAction>,
}

impl Simulator {
    /// Creates a simulator that runs `program` with the features of `stage`.
    pub fn new(program: Rc<dyn Program>, stage: Stage) -> Simulator {
        let collector = Rc::new(Collector::new(program));
        let cluster = Cluster::new(Rc::clone(&collector) as _, "", stage, false);
        Simulator {
            scenario: scenario(&cluster, stage, Rc::default()),
            collector,
            cluster,
            world: None,
            performed: Vec::new(),
        }
    }

    /// Works on `request` until it is done, or until `has_time` returns `false` after an event.
    pub fn serve(&mut self, request: &Request, mut has_time: impl FnMut() -> bool) -> Batch {
        let mut world = self.take_world_for(request);
        self.discard_calls();
        let mut batch = Batch::default();

        let mut result = self.check();
        while result.is_ok() && world.events() < request.until && !self.is_over(&world, request) {
            result = self.advance(&mut world, request, &mut batch.ready);
            self.discard_calls();
            if !has_time() {
                break;
            }
        }

        batch.reached = match result {
            Ok(()) if self.is_over(&world, request) => ALL_EVENTS,
            Ok(()) => world.events(),
            Err(_) => 0,
        };
        batch.error = result.err();
        batch.replies = self.collector.new_replies.take();
        self.world = Some(world);
        batch
    }

    /// Takes the current world if `request` continues its run, or else returns a new one.
    fn take_world_for(&mut self, request: &Request) -> ScenarioWorld {
        let remaining = request.actions.strip_prefix(&self.performed[..]);
        let continues = |world: &ScenarioWorld| {
            let is_ahead = |&(number, ..): &EncodedAction| number >= world.events();
            world.seed() == request.seed
                && remaining.is_some_and(|actions| actions.iter().all(is_ahead))
        };
        if let Some(world) = self.world.take().filter(continues) {
            return world;
        }

        self.performed.clear();
        ScenarioWorld::new(Arc::clone(&self.scenario), request.seed)
    }

    /// Returns the action of `request` that is the next event of `world`, if any.
    fn next_action<'a>(
        &self,
        world: &ScenarioWorld,
        request: &'a Request,
    ) -> Option<&'a EncodedAction> {
        request
            .actions
            .get(self.performed.len())
            .filter(|(number, ..)| *number == world.events())
    }

    fn is_over(&self, world: &ScenarioWorld, request: &Request) -> bool {
        world.next_time().is_none() && self.next_action(world, request).is_none()
    }

    /// Simulates one event. Unless that is an action, adds the state before it to `ready`.
    fn advance(
        &mut self,
        world: &mut ScenarioWorld,
        request: &Request,
        ready: &mut Vec<u64>,
    ) -> Result<(), StreamError> {
        if let Some(next @ (_, time_us, text)) = self.next_action(world, request) {
            let invalid = |_| StreamError::Engine(Some(format!("invalid action: {text}")));
            world.act(Time(*time_us), parse_action(text).map_err(invalid)?);
            self.performed.push(next.clone());
            return self.check();
        }

        let digest = world.digest().value();
        world.step();
        self.check()?;
        ready.push(digest);
        Ok(())
    }

    /// Frees the cluster's records of calls. The worker needs only the replies, which `collector`
    /// has.
    fn discard_calls(&self) {
        self.cluster.take_calls();
    }

    fn check(&self) -> Result<(), StreamError> {
        if self.collector.has_diverged.get() {
            return Err(StreamError::NotRepeatable);
        }
        if let Some(error) = self.cluster.error() {
            return Err(StreamError::Engine(Some(error.to_string())));
        }
        if self.collector.bytes.get() > MAX_STREAM_BYTES {
            return Err(StreamError::Full);
        }
        Ok(())
    }
}

/// A program that collects the new replies of another, and checks that the others are unchanged.
struct Collector {
    program: Rc<dyn Program>,
    keys: CallKeys,
    /// The hash of each reply so far, by its key.
    known: RefCell<HashMap<u64, u64>>,
    /// The replies for the next batch, each with its key.
    new_replies: RefCell<Vec<(u64, String)>>,
    /// The total size of the replies in `known`.
    bytes: Cell<usize>,
    /// Whether a repeated call has given a different reply.
    has_diverged: Cell<bool>,
}

impl Collector {
    fn new(program: Rc<dyn Program>) -> Collector {
        Collector {
            program,
            keys: CallKeys::default(),
            known: RefCell::default(),
            new_replies: RefCell::default(),
            bytes: Cell::new(0),
            has_diverged: Cell::new(false),
        }
    }
}

impl Program for Collector {
    fn call(&self, invocation: &Invocation<'_>) -> Result<String, ProgramError> {
        let key = self.keys.advance(invocation);
        let reply = self.program.call(invocation)?;

        let current = hash(&reply);
        match self.known.borrow_mut().insert(key, current) {
            Some(earlier) if earlier != current => self.has_diverged.set(true),
            Some(_) => {}
            None => {
                self.bytes.set(self.bytes.get() + reply.len());
                self.new_replies.borrow_mut().push((key, reply.clone()));
            }
        }
        Ok(reply)
    }

    fn drop_node(&self, node: u64) {
        self.keys.remove(node);
        self.program.drop_node(node);
    }
}
