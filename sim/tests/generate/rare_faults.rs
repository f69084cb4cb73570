//! Proptest strategy for the less common network, disk and clock faults.

use proptest::prelude::*;
use raftworks_core::Index;
use raftworks_sim::{ClockFault, DiskFault, DutyCycle, Fault, SurvivingWrites, Topology};

use super::{message, selector, spread};

pub(super) fn rare_fault() -> impl Strategy<Value = Fault> {
    let who = selector;
    let time = || 1..9_000_000_u64;
    let rhythm =
        (time(), 0..=1_000_000_u32).prop_map(|(period_us, up_ppm)| DutyCycle { period_us, up_ppm });
    let keeps = prop_oneof![
        (0..9_u32).prop_map(|writes| SurvivingWrites { writes, torn: true }),
        (1..9_u32).prop_map(|writes| SurvivingWrites {
            writes,
            torn: false
        }),
        any::<bool>().prop_map(|torn| SurvivingWrites {
            writes: u32::MAX,
            torn
        }),
    ];
    let disk = prop_oneof![
        spread().prop_map(DiskFault::Latency),
        (1..99_u64).prop_map(|index| DiskFault::Truncate(Index(index))),
        prop::sample::select(vec![
            DiskFault::Stuck,
            DiskFault::Full,
            DiskFault::Failing,
            DiskFault::Lying,
            DiskFault::Corrupt,
            DiskFault::Healthy,
        ]),
    ];
    let clock = prop_oneof![
        (0..=10_000_u32).prop_map(ClockFault::Rate),
        time().prop_map(ClockFault::Ahead),
        time().prop_map(ClockFault::Back),
        Just(ClockFault::Reset),
    ];
    prop_oneof![
        (who(), who()).prop_map(|(from, to)| Fault::Clog { from, to }),
        (who(), who()).prop_map(|(from, to)| Fault::Unclog { from, to }),
        (who(), who(), rhythm).prop_map(|(from, to, rhythm)| Fault::Flap {
            from,
            to,
            duty_cycle: rhythm
        }),
        who().prop_map(|who| Fault::Shape(Topology::Bridge(who))),
        Just(Fault::Shape(Topology::Ring)),
        Just(Fault::Shape(Topology::Chain)),
        (message(), time()).prop_map(|(id, us)| Fault::Delay(id, us)),
        message().prop_map(Fault::Deliver),
        (who(), keeps).prop_map(|(who, keeps)| Fault::Crash {
            who,
            surviving: keeps
        }),
        (who(), 0..9_000_u64).prop_map(|(who, us)| Fault::Slow { who, us }),
        who().prop_map(Fault::Backup),
        who().prop_map(Fault::RollBack),
        (who(), disk).prop_map(|(who, fault)| Fault::Disk { who, fault }),
        (who(), clock).prop_map(|(who, fault)| Fault::Clock { who, fault }),
    ]
}
