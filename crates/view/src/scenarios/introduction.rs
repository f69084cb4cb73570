//! The cluster on the playground's first screen, which replicates writes for as long as it runs.

use std::sync::Arc;

use raftworks_scenario::{Run, Scenario};
use raftworks_sim::Time;

/// The scenario. Its network is slow and its heartbeats are rare, so that each write can be followed.
pub const TEXT: &str = "title \"Replicating writes\"
show commands
servers 5
seed 1
latency 22ms..28ms
heartbeat 200ms
election-timeout 600ms..900ms
client pause 10ms keys 1

at 0s timeout 2
";

/// Time at which the first screen starts. There is a leader by then, and a few entries.
const START: Time = Time(600_000);

/// Returns the run, at the position where the first screen starts.
pub fn run() -> Run {
    let scenario = Scenario::parse(TEXT).unwrap_or_default();
    let seed = scenario.seed;
    let mut run = Run::new(Arc::new(scenario), seed).with_event_index();
    run.seek_time(START);
    run
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_leader_keeps_committing() {
        let mut run = run();
        let leader = run.world().leader();
        assert!(leader.is_some());
        let committed = |run: &Run| run.world().hosts()[4].committed();
        for quarter in 1..200 {
            let before = committed(&run);
            run.seek_time(Time(START.0 + quarter * 250_000));
            assert!(committed(&run) > before && run.world().leader() == leader);
        }
    }
}
