//! Exports a run in the Raftworks trace format: a header with all inputs of the run, one line per
//! event, and a footer with the result. The schema is `docs/trace.schema.json`.

use raftworks_core::Time;
use serde_json::{Value, json};

use super::{events, observation};
use crate::analysis::report::ViolationReport;
use crate::replay::run::Run;
use crate::trace::{ClusterObserver, Observation, engine_digest};
use crate::world::World;

/// Version of the Raftworks trace format.
pub const VERSION: u64 = 1;

/// Steps through a run from its start and produces its trace line by line.
#[derive(Debug)]
pub struct TraceWriter {
    run: Run,
    observer: ClusterObserver,
    initial: Vec<Observation>,
    captions_shown: u32,
    until: Time,
}

impl TraceWriter {
    /// Creates a writer that traces `run` up to time `until`. The playhead of `run` must be at the
    /// start.
    pub fn new(run: Run, until: Time) -> TraceWriter {
        debug_assert_eq!(run.moment(), 0, "it is told from the beginning");
        let (observer, initial) = ClusterObserver::new(run.world());
        TraceWriter {
            captions_shown: caption_count(run.world()),
            run,
            observer,
            initial,
            until,
        }
    }

    /// Returns the header line, which has all inputs needed to replay the run. `text` is the
    /// scenario source.
    pub fn header(&self, text: &str) -> Value {
        let actions = self.run.actions().iter().map(ToString::to_string);
        json!({
            "trace": "raftworks",
            "version": VERSION,
            "engine": engine_digest().to_string(),
            "program": env!("CARGO_PKG_VERSION"),
            "scenario": text,
            // The seed is a string because some JSON parsers lose precision on 64-bit integers.
            "seed": self.run.seed().to_string(),
            "until_us": self.until.0,
            "actions": actions.collect::<Vec<_>>(),
            "observed": observation::all_to_json(&self.initial),
        })
    }

    /// Simulates the next event and returns its line, or `None` if the run is over.
    pub fn next_line(&mut self) -> Option<Value> {
        self.run.next_event_by(self.until)?;
        let world = self.run.world();
        let event = world.last_event()?;
        let before = std::mem::replace(&mut self.captions_shown, caption_count(world));
        let caption = world.caption().filter(|_| before != self.captions_shown);
        let mut line = events::json_line(event, caption.map(|caption| &*caption.text));
        line["observed"] = observation::all_to_json(&self.observer.observe(world));
        line["digest"] = json!(world.digest().to_string());
        Some(line)
    }

    /// Returns the footer line with the result of the run, or `None` if events remain.
    pub fn footer(&self) -> Option<Value> {
        self.is_over().then(|| footer(self.run.world()))
    }

    /// Returns the run, positioned after the last traced event.
    pub fn run(&self) -> &Run {
        &self.run
    }

    /// Consumes the writer and returns the run.
    pub fn into_run(self) -> Run {
        self.run
    }

    fn is_over(&self) -> bool {
        self.run.next_time().is_none_or(|time| time > self.until)
    }
}

fn footer(world: &World) -> Value {
    let violations = world.violations().iter().map(ViolationReport::from);
    json!({
        "end": {
            "events": world.events(),
            "digest": world.digest().to_string(),
            "violations": violations.collect::<Vec<_>>(),
            "finding": world.abort_reason().map(ToString::to_string),
        }
    })
}

/// Returns the number of captions shown so far.
pub fn caption_count(world: &World) -> u32 {
    world.caption().map_or(0, |caption| caption.number)
}
