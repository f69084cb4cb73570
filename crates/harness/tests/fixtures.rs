//! Implementations with deliberate faults, and other helpers for testing the harness.

#[path = "../examples/textbook/adapter.rs"]
mod adapter;
#[path = "../examples/textbook/raft.rs"]
pub(crate) mod raft;

use std::path::PathBuf;
use std::time::Duration;

use raftworks_harness::{Adapter, Capabilities, Harness, Input, RaftNode, Scenario, Setup};
use raftworks_sim::external::{External, Implementation, Node, NodeError, Opaque, StepResult};
use raftworks_sim::{ClusterSettings, Rule, Setting};

pub(crate) use self::adapter::Textbook;
use crate::core_adapter;

/// Returns a harness that saves its failures in a directory for the calling test. It stops at a
/// broken rule, since most tests are about the check that notices a bug first.
pub(crate) fn harness(implementation: impl Implementation + 'static) -> Harness {
    let test = std::thread::current()
        .name()
        .unwrap_or("main")
        .replace("::", "-");
    let directory = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(test);

    // Lift both default time limits, so that no result depends on the speed of the machine.
    Harness::with_implementation(implementation)
        .seeds(Harness::DEFAULT_SEEDS)
        .shrink_time_limit(Duration::MAX)
        .fail_fast(true)
        .threads(1)
        .output_dir(directory)
}

pub(crate) fn harness_for<N: RaftNode>() -> Harness {
    harness(Adapter::<N>::new())
}

/// Returns a harness for our core with one rule disabled.
pub(crate) fn core_without(rule: &str) -> Harness {
    let mut settings = ClusterSettings::default();
    settings.options.catch_up = false;
    settings.set(Setting::Rule(Rule::find(rule).expect(rule), false));
    harness(core_adapter::with_settings(settings))
}

pub(crate) fn scenario(text: &str) -> Scenario {
    Scenario::parse(text).expect(text)
}

/// Asserts that `text` contains `part`, however its lines are wrapped.
#[track_caller]
pub(crate) fn assert_contains(text: &impl ToString, part: &str) {
    let text = text.to_string();
    let words: Vec<&str> = text.split_whitespace().collect();
    assert!(words.join(" ").contains(part), "no {part:?} in:\n{text}");
}

/// A correct implementation with a mistake between it and the simulator.
#[derive(Clone)]
pub(crate) struct Tampered {
    pub(crate) inner: External,
    pub(crate) capabilities: Capabilities,
    /// Changes the setup and the disk.
    pub(crate) start: fn(&mut Setup, &mut Vec<Opaque>),
    /// Returns whether to drop an input.
    pub(crate) drops: fn(&Setup, &Input<Opaque>) -> bool,
    /// Changes the result of an input, or of the start.
    pub(crate) result: fn(Option<&Input<Opaque>>, &mut StepResult),
}

impl Tampered {
    pub(crate) fn new<N: RaftNode>() -> Tampered {
        Tampered {
            inner: External::new(Adapter::<N>::new()),
            capabilities: N::CAPABILITIES,
            start: |_, _| {},
            drops: |_, _| false,
            result: |_, _| {},
        }
    }
}

impl Implementation for Tampered {
    fn name(&self) -> &str {
        self.inner.name()
    }

    fn capabilities(&self) -> Capabilities {
        self.capabilities
    }

    fn start(
        &self,
        setup: &Setup,
        disk: &[Opaque],
    ) -> Result<(Box<dyn Node>, StepResult), NodeError> {
        let mut setup = setup.clone();
        let mut disk = disk.to_vec();
        (self.start)(&mut setup, &mut disk);

        let (inner, mut result) = self.inner.start(&setup, &disk)?;
        (self.result)(None, &mut result);

        let node = TamperedNode {
            inner,
            setup,
            mistakes: self.clone(),
        };
        Ok((Box::new(node), result))
    }
}

struct TamperedNode {
    inner: Box<dyn Node>,
    setup: Setup,
    mistakes: Tampered,
}

impl Node for TamperedNode {
    fn step(&mut self, now_us: u64, input: &Input<Opaque>) -> Result<StepResult, NodeError> {
        if (self.mistakes.drops)(&self.setup, input) {
            return Ok(StepResult::default());
        }
        let mut result = self.inner.step(now_us, input)?;
        (self.mistakes.result)(Some(input), &mut result);
        Ok(result)
    }
}
