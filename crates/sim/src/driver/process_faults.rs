//! Process faults: crashes, restarts, pauses, slowness and wrong clocks.
//!
//! Each function returns whether it changed anything.

use crate::action::{ClockFault, SurvivingWrites};
use crate::driver::Driver;

impl Driver<'_> {
    pub(crate) fn crash(&mut self) -> bool {
        if !self.hosts[self.index].up {
            return false;
        }
        self.before_crash();

        let host = &mut self.hosts[self.index];
        host.commit_at_crash = host.committed();
        host.up = false;
        host.paused = false;
        host.pending_commands.clear();
        host.pending_reads.clear();
        host.busy_until = self.cx.now;

        let lost_acked_writes = host.disk.lose_pending();
        if lost_acked_writes {
            self.report_disk_replaced();
        }

        // While the host is down, its node shows the state on its disk.
        self.start_from_disk();

        // Buffered messages are now lost, because the receiver is down.
        self.network.release_buffered(self.cx, self.id());
        true
    }

    /// Crashes a server after letting some of its pending writes reach the disk.
    pub(crate) fn crash_with_surviving_writes(&mut self, surviving: SurvivingWrites) -> bool {
        if !self.hosts[self.index].up {
            return false;
        }
        self.keep_writes(surviving);
        self.crash()
    }

    pub(crate) fn restart(&mut self) -> bool {
        if self.hosts[self.index].up {
            return false;
        }

        let is_usable = self.recover_disk();
        if !is_usable {
            return false;
        }

        let host = &mut self.hosts[self.index];
        host.up = true;
        host.incarnation += 1;
        self.start_from_disk();
        self.after_restart();
        true
    }

    /// Sets the processing delay per input.
    pub(crate) fn slow_down(&mut self, delay_us: u64) -> bool {
        std::mem::replace(&mut self.hosts[self.index].slow_us, delay_us) != delay_us
    }

    pub(crate) fn clock_fault(&mut self, fault: ClockFault) -> bool {
        self.observer.on_timing_changed();
        self.hosts[self.index].clock.inject(self.cx.now, fault)
    }

    pub(crate) fn pause(&mut self) -> bool {
        let host = &mut self.hosts[self.index];
        if !host.is_running() {
            return false;
        }
        host.paused = true;
        true
    }

    pub(crate) fn resume(&mut self) -> bool {
        let host = &mut self.hosts[self.index];
        let was_paused = std::mem::take(&mut host.paused);
        self.network.release_buffered(self.cx, self.id());

        if was_paused {
            self.after_resume();
        }
        was_paused
    }
}
