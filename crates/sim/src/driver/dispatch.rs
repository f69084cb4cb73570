//! The operations that differ between the core and an external implementation.
//!
//! This is the only part of the driver that asks which of the two a host runs.

use crate::action::SurvivingWrites;
use crate::driver::Driver;
use crate::host::{NodeInput, NodeReply};
use crate::kv::Request;

enum Backend {
    Core,
    External,
}

impl Driver<'_> {
    #[inline]
    fn backend(&self) -> Backend {
        match self.external {
            None => Backend::Core,
            Some(_) => Backend::External,
        }
    }

    /// Starts the node of a new host.
    pub(crate) fn boot(&mut self) {
        match self.backend() {
            // A host is created with a running core.
            Backend::Core => self.update_apply_latency(),
            Backend::External => self.reset_external(),
        }
    }

    /// Replaces the node with one that has only the contents of the disk.
    pub(super) fn start_from_disk(&mut self) {
        match self.backend() {
            Backend::Core => self.reset_core(),
            Backend::External => self.reset_external(),
        }
    }

    pub(crate) fn serve(&mut self, request: &Request) {
        match self.backend() {
            Backend::Core => self.serve_core(request),
            Backend::External => self.serve_external(request),
        }
    }

    /// Passes an operator's request to the node.
    pub(crate) fn operate(&mut self, request: NodeInput) -> NodeReply {
        match self.backend() {
            Backend::Core => self.drive(request),
            Backend::External => self.operate_external(request),
        }
    }

    /// Asks the node for a snapshot. Returns `false` if it has nothing new to include.
    pub(super) fn compact(&mut self) -> bool {
        match self.backend() {
            Backend::Core => self.compact_core(),
            Backend::External => self.compact_external(),
        }
    }

    /// Tells the node that the settings have changed.
    pub(crate) fn reconfigure(&mut self) {
        match self.backend() {
            Backend::Core => self.reconfigure_core(),
            // An external node gets its settings when it starts.
            Backend::External => {}
        }
    }

    #[inline]
    pub(super) fn fire_timer(&mut self) {
        match self.backend() {
            Backend::Core => drop(self.drive(NodeInput::Timer)),
            Backend::External => self.fire_external_timer(),
        }
    }

    /// Makes the oldest pending write durable, and tells the node.
    #[inline]
    pub(super) fn complete_write(&mut self) {
        match self.backend() {
            Backend::Core => self.finish_core_write(),
            Backend::External => self.finish_sync(),
        }
    }

    /// Makes the node continue without the entries that it failed to write. Returns `false` if it
    /// cannot.
    pub(super) fn discard_unwritten(&mut self) -> bool {
        match self.backend() {
            Backend::Core => self.discard_core_entries(),
            Backend::External => false,
        }
    }

    /// Lets some pending writes survive the crash that follows.
    pub(super) fn keep_writes(&mut self, surviving: SurvivingWrites) {
        match self.backend() {
            Backend::Core => self.keep_core_writes(surviving),
            Backend::External => self.keep_records(surviving),
        }
    }

    pub(super) fn before_crash(&mut self) {
        match self.backend() {
            Backend::Core => self.maybe_persist_state_machine(),
            Backend::External => {}
        }
    }

    pub(super) fn after_restart(&mut self) {
        match self.backend() {
            // With rules disabled, a server may treat its whole log as committed and apply it
            // before hearing from a leader.
            Backend::Core if !self.cx.settings.options.rules.never_disabled() => {
                self.drain_outputs();
            }
            Backend::Core | Backend::External => {}
        }
    }

    pub(super) fn after_resume(&mut self) {
        match self.backend() {
            Backend::Core => {}
            // Operator inputs, such as a stall, may have been queued during the pause.
            Backend::External => self.drain_external(),
        }
    }
}
