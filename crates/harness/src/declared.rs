//! Runs an implementation according to the capabilities that it declares, or to different ones.

use raftworks_sim::Action;
use raftworks_sim::external::{
    Capabilities, External, Implementation, Input, Node, NodeError, Opaque, Output, Setup,
    StepResult,
};

/// An implementation that declares `capabilities` in place of its own.
///
/// If the capabilities name the library's fixed timeouts, each node's clock is scaled so that those
/// fit the scenario. A `Declared` may wrap another with the same timeouts: the inner scale is then
/// 1.
pub(crate) struct Declared {
    pub(crate) inner: External,
    pub(crate) capabilities: Capabilities,
}

impl Declared {
    /// Returns `implementation`, with scaled clocks if it needs them.
    pub(crate) fn wrap(implementation: External) -> External {
        let capabilities = implementation.capabilities();
        match capabilities.timeouts {
            Some(_) => External::new(Declared {
                inner: implementation,
                capabilities,
            }),
            None => implementation,
        }
    }
}

impl Implementation for Declared {
    fn name(&self) -> &str {
        self.inner.name()
    }

    fn capabilities(&self) -> Capabilities {
        self.capabilities
    }

    fn supports(&self, action: &Action) -> bool {
        self.inner.supports(action) && self.capabilities.supports(action)
    }

    fn start(
        &self,
        setup: &Setup,
        disk: &[Opaque],
    ) -> Result<(Box<dyn Node>, StepResult), NodeError> {
        let Some(timeouts) = self.capabilities.timeouts else {
            return self.inner.start(setup, disk);
        };

        // Scale the clock so that the library's shortest election timeout lasts as long as the
        // scenario's.
        let scale = Scale {
            library: timeouts.election_min_us.max(1).into(),
            simulator: setup.election_timeout_min_us.max(1).into(),
        };
        let mut setup = setup.clone();
        setup.now_us = scale.library_time(setup.now_us);
        setup.election_timeout_min_us = timeouts.election_min_us;
        setup.election_timeout_max_us = timeouts.election_max_us;
        setup.heartbeat_us = timeouts.heartbeat_us;

        let (inner, result) = self.inner.start(&setup, disk)?;
        Ok((Box::new(ScaledNode { inner, scale }), scale.convert(result)))
    }

    fn isolated(&self) -> Option<External> {
        Some(External::new(Declared {
            inner: self.inner.isolated()?,
            capabilities: self.capabilities,
        }))
    }
}

/// The lengths of one period on the library's clock and on the simulator's.
#[derive(Clone, Copy)]
struct Scale {
    library: u128,
    simulator: u128,
}

impl Scale {
    fn library_time(self, us: u64) -> u64 {
        u64::try_from(u128::from(us) * self.library / self.simulator).unwrap_or(u64::MAX)
    }

    /// Rounds up, so that a node is never woken before its deadline.
    fn simulator_time(self, us: u64) -> u64 {
        u64::try_from((u128::from(us) * self.simulator).div_ceil(self.library)).unwrap_or(u64::MAX)
    }

    fn convert(self, mut result: StepResult) -> StepResult {
        for output in &mut result.outputs {
            if let Output::WakeAt(us)
            | Output::Stalled {
                duration_us: us, ..
            } = output
            {
                *us = self.simulator_time(*us);
            }
        }
        if let Some(status) = &mut result.status {
            status.election_deadline_us = status
                .election_deadline_us
                .map(|us| self.simulator_time(us));
        }
        result
    }
}

/// A node that sees only the library's clock.
struct ScaledNode {
    inner: Box<dyn Node>,
    scale: Scale,
}

impl Node for ScaledNode {
    fn stacks(&mut self) -> Vec<String> {
        self.inner.stacks()
    }

    fn step(&mut self, now_us: u64, input: &Input<Opaque>) -> Result<StepResult, NodeError> {
        let mut input = input.clone();
        if let Input::Stall(stall) = &mut input {
            stall.duration_us = self.scale.library_time(stall.duration_us);
        }
        let result = self.inner.step(self.scale.library_time(now_us), &input)?;
        Ok(self.scale.convert(result))
    }
}
