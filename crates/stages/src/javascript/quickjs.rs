//! The native build of QuickJS.

use std::cell::Cell;
use std::fmt;
use std::rc::Rc;

use rquickjs::{Context, Function, Object, Persistent, Runtime};

use super::{Engine, EngineError, MAX_INTERRUPTS, MAX_MEMORY_BYTES, RUNTIME};
use crate::program::ProgramError;

/// Native stack frames are larger than those in WebAssembly. A Rust thread has 2 MiB.
const MAX_STACK_BYTES: usize = 512 << 10;

/// A QuickJS instance without access to files, the network or processes.
pub struct QuickJs {
    // This must be dropped before the context.
    functions: Persistent<Object<'static>>,
    context: Context,
    /// The calls of the interrupt handler during the current [`Engine::invoke`].
    interrupts: Rc<Cell<u32>>,
}

impl QuickJs {
    /// Starts an engine.
    pub fn new() -> Result<QuickJs, ProgramError> {
        let failed =
            |error| ProgramError::Failed(format!("cannot start the JavaScript engine: {error}"));
        let runtime = Runtime::new().map_err(failed)?;
        runtime.set_memory_limit(MAX_MEMORY_BYTES);
        runtime.set_max_stack_size(MAX_STACK_BYTES);

        let interrupts = Rc::new(Cell::new(0));
        let count = Rc::clone(&interrupts);
        let on_interrupt = move || {
            count.set(count.get() + 1);
            count.get() > MAX_INTERRUPTS
        };
        runtime.set_interrupt_handler(Some(Box::new(on_interrupt)));

        let context = Context::full(&runtime).map_err(failed)?;
        let functions = context.with(|context| {
            let functions: Object<'_> = context.eval(RUNTIME)?;
            Ok(Persistent::save(&context, functions))
        });
        Ok(QuickJs {
            functions: functions.map_err(failed)?,
            context,
            interrupts,
        })
    }
}

impl Engine for QuickJs {
    fn invoke(&self, function: &str, argument: &str) -> Result<String, EngineError> {
        self.interrupts.set(0);
        self.context.with(|context| {
            let reply = self
                .functions
                .clone()
                .restore(&context)
                .and_then(|functions| functions.get::<_, Function<'_>>(function))
                .and_then(|function| function.call((argument,)))
                .map_err(|_| {
                    // This clears the pending exception.
                    context.catch();
                    EngineError::OutOfMemory
                });

            // Some built-in functions swallow the interruption, so check even after a reply.
            if self.interrupts.get() > MAX_INTERRUPTS {
                return Err(EngineError::Interrupted);
            }
            reply
        })
    }
}

impl fmt::Debug for QuickJs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("QuickJs").finish_non_exhaustive()
    }
}
