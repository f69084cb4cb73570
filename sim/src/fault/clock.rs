//! Injects faults into a server's simulated clock. A fault makes the clock run too fast or too
//! slow, or makes it jump forward or back.

use crate::fault::ClockFault;
use crate::world::World;

impl World {
    pub(super) fn clock_fault(&mut self, host_index: usize, fault: ClockFault) -> bool {
        self.checker.on_timing_changed();
        let now = self.now;
        let clock = &mut self.hosts[host_index].clock;
        let rate = clock.rate_permille();
        match fault {
            ClockFault::Rate(permille) => clock.set_rate(now, permille),
            ClockFault::Ahead(us) => {
                clock.jump(now, us, 0);
                return true;
            }
            ClockFault::Back(us) => {
                clock.jump(now, 0, us);
                return true;
            }
            ClockFault::Reset => {
                let was_steady = clock.is_steady(now);
                clock.reset(now);
                return !was_steady;
            }
        }
        rate != clock.rate_permille()
    }
}
