//! Proptest strategy for the less common network, disk and clock faults.

use proptest::prelude::*;
use raftworks_core::Index;
use raftworks_sim::{ClockFault, DiskFault, DutyCycle, Fault, SurvivingWrites, Topology};

use super::{message, selector, spread};

pub(super) fn rare_fault() -> impl Strategy<Value = Fault> {
    let time = || 1..9_000_000_u64;
    let duty_cycle =
        (time(), 0..=1_000_000_u32).prop_map(|(period_us, up_ppm)| DutyCycle { period_us, up_ppm });
    let surviving = prop_oneof![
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
        (selector(), selector()).prop_map(|(from, to)| Fault::Clog { from, to }),
        (selector(), selector()).prop_map(|(from, to)| Fault::Unclog { from, to }),
        (selector(), selector(), duty_cycle).prop_map(|(from, to, duty_cycle)| Fault::Flap {
            from,
            to,
            duty_cycle
        }),
        selector().prop_map(|target| Fault::Shape(Topology::Bridge(target))),
        Just(Fault::Shape(Topology::Ring)),
        Just(Fault::Shape(Topology::Chain)),
        (message(), time()).prop_map(|(id, us)| Fault::Delay(id, us)),
        message().prop_map(Fault::Deliver),
        (selector(), surviving).prop_map(|(target, surviving)| Fault::Crash { target, surviving }),
        (selector(), 0..9_000_u64).prop_map(|(target, us)| Fault::Slow { target, us }),
        selector().prop_map(Fault::PauseApply),
        (selector(), 1..9_000_u64, 0..500_u64).prop_map(|(target, duration_us, first_point)| {
            let last_point = 2 * first_point;
            Fault::Stall(
                target,
                raftworks_sim::external::Stall {
                    duration_us,
                    first_point,
                    last_point,
                },
            )
        }),
        selector().prop_map(Fault::ResumeApply),
        selector().prop_map(Fault::Backup),
        selector().prop_map(Fault::RollBack),
        (selector(), disk).prop_map(|(target, fault)| Fault::Disk { target, fault }),
        (selector(), clock).prop_map(|(target, fault)| Fault::Clock { target, fault }),
    ]
}
