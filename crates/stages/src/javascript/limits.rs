//! The limits on a learner's code, which are the same in the playground and the CLI.

/// The size of the largest file.
pub const MAX_SOURCE_BYTES: usize = 200_000;

/// The memory that an engine may allocate, for all servers together.
pub const MAX_MEMORY_BYTES: usize = 32 << 20;

/// The number of loop iterations and function calls after which a handler is stopped.
pub const MAX_STEPS: u32 = 2_000_000;

/// [`MAX_STEPS`] in calls of the engine's interrupt handler, which runs every 10,000 steps.
pub const MAX_INTERRUPTS: u32 = MAX_STEPS / 10_000;
