//! Prints faults and attacks.

use std::fmt::{self, Display, Formatter};

use crate::action::{
    Attack, ClockFault, DiskFault, Fault, Forgery, MessageFilter, SurvivingWrites, Topology,
};
use crate::notation::{DisplayMicros, MaybeQuoted, Percent, kind_keyword};

impl Display for Fault {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Fault::Clog { from, to } => write!(f, "clog {from} -> {to}"),
            Fault::Unclog { from, to } => write!(f, "unclog {from} -> {to}"),
            Fault::Flap {
                from,
                to,
                duty_cycle,
            } => {
                let period = DisplayMicros(duty_cycle.period_us);
                let up = Percent(duty_cycle.up_ppm);
                write!(f, "flap {from} -> {to} every {period} up {up}")
            }
            Fault::Shape(Topology::Bridge(target)) => write!(f, "bridge {target}"),
            Fault::Shape(Topology::Ring) => f.write_str("ring"),
            Fault::Shape(Topology::Chain) => f.write_str("chain"),
            Fault::Delay(id, us) => write!(f, "delay {id} by {}", DisplayMicros(*us)),
            Fault::Deliver(id) => write!(f, "deliver {id}"),
            Fault::Crash { target, surviving } => write!(f, "crash {target}{surviving}"),
            Fault::Slow { target, us: 0 } => write!(f, "slow {target} off"),
            Fault::Slow { target, us } => write!(f, "slow {target} {}", DisplayMicros(*us)),
            Fault::PauseApply(target) => write!(f, "pause-apply {target}"),
            Fault::ResumeApply(target) => write!(f, "resume-apply {target}"),
            Fault::Stall(target, stall) if stall.duration_us == 0 => {
                write!(f, "stall {target} off")
            }
            Fault::Stall(target, stall) => {
                let (first, last) = (stall.first_point, stall.last_point);
                let duration = DisplayMicros(stall.duration_us);
                write!(f, "stall {target} {duration} points {first} to {last}")
            }
            Fault::Backup(target) => write!(f, "backup {target}"),
            Fault::RollBack(target) => write!(f, "rollback {target}"),
            Fault::Disk { target, fault } => write!(f, "disk {target} {fault}"),
            Fault::Clock { target, fault } => write!(f, "clock {target} {fault}"),
        }
    }
}

impl Display for SurvivingWrites {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self.writes {
            0 => {}
            u32::MAX => f.write_str(" keeping all")?,
            writes => write!(f, " keeping {writes}")?,
        }
        f.write_str(if self.torn { " torn" } else { "" })
    }
}

impl Display for DiskFault {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            DiskFault::Latency(latency) => write!(f, "latency {latency}"),
            DiskFault::Stuck => f.write_str("stuck"),
            DiskFault::Full => f.write_str("full"),
            DiskFault::Failing => f.write_str("failing"),
            DiskFault::Lying => f.write_str("lying"),
            DiskFault::Corrupt => f.write_str("corrupt"),
            DiskFault::Truncate(index) => write!(f, "truncate {index}"),
            DiskFault::Healthy => f.write_str("ok"),
        }
    }
}

impl Display for ClockFault {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            // `Percent` takes parts per million.
            ClockFault::Rate(permille) => write!(f, "rate {}", Percent(permille * 1_000)),
            ClockFault::Ahead(us) => write!(f, "ahead {}", DisplayMicros(*us)),
            ClockFault::Back(us) => write!(f, "back {}", DisplayMicros(*us)),
            ClockFault::Reset => f.write_str("reset"),
        }
    }
}

impl Display for Attack {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Attack::Tap { from, to } => write!(f, "tap {from} -> {to}"),
            Attack::Replay(message) => write!(f, "replay {message}"),
            Attack::Redirect { message, to } => write!(f, "redirect {message} to {to}"),
            Attack::Alter { message, forgery } => write!(f, "alter {message}{forgery}"),
            Attack::Forge { message, forgery } => write!(f, "forge {message}{forgery}"),
            Attack::ForgeChange(change) => write!(f, "forge {change}"),
            Attack::Hold(message) => write!(f, "hold {message}"),
            Attack::Release(message) => write!(f, "release {message}"),
            Attack::StealKeys(target) => write!(f, "steal-keys {target}"),
            Attack::RenewKeys => f.write_str("rotate-keys"),
        }
    }
}

impl Display for MessageFilter {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let kind = kind_keyword(self.kind);
        write!(f, "{kind} from {} to {}", self.from, self.to)
    }
}

impl Display for Forgery {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if let Some(term) = self.term {
            write!(f, " in term {term}")?;
        }
        if let Some((key, value)) = &self.entry {
            write!(f, " entry {}={}", MaybeQuoted(key), MaybeQuoted(value))?;
        }
        f.write_str(if self.committed { " committed" } else { "" })
    }
}
