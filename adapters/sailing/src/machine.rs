//! The state machine that the library drives. The adapter replays its calls on the simulator's.

use std::cell::RefCell;
use std::convert::Infallible;

use sailing_proto::{Index, StateMachine};

/// Queues what the library does to the state machine.
#[derive(Default)]
pub(crate) struct Machine {
    applied: u64,
    /// A `RefCell`, because the adapter reaches the machine through a shared reference.
    calls: RefCell<Vec<MachineCall>>,
}

pub(crate) enum MachineCall {
    Apply { index: u64, command: u64 },
    Restore { applied: u64 },
}

impl Machine {
    pub(crate) fn take_calls(&self) -> Vec<MachineCall> {
        self.calls.take()
    }
}

impl StateMachine for Machine {
    type Command = u64;
    type Response = ();
    type Snapshot = u64;
    type Error = Infallible;

    fn apply(&mut self, index: Index, command: u64) -> Result<(), Infallible> {
        self.applied = index.get();
        self.calls.get_mut().push(MachineCall::Apply {
            index: index.get(),
            command,
        });
        Ok(())
    }

    fn snapshot(&self) -> Result<u64, Infallible> {
        Ok(self.applied)
    }

    fn restore(&mut self, applied: u64) -> Result<(), Infallible> {
        self.applied = applied;
        self.calls.get_mut().push(MachineCall::Restore { applied });
        Ok(())
    }
}
