//! Lets the user click a point on the chart of failover times and replay the simulated leader crash
//! that produced it.

use std::sync::Arc;

use raftworks_scenario::{Scenario, ScenarioStep};
use raftworks_sim::{Action, Selector, Time};
use raftworks_view::markup::svg::Point;

use super::{ElectionReport, format_failover, time_scale};
use crate::experiment::charts::{CdfPlot, ChartSize};
use crate::experiment::idle_cluster::crash_leader;
use crate::t;

/// A button on the user's curve that replays a crash.
#[derive(Clone, PartialEq, Debug)]
pub struct CrashMarker {
    /// The position in the chart.
    pub at: Point,
    /// The seed of the run.
    pub seed: u64,
    /// The accessible name.
    pub label: String,
    /// The short text next to the marker.
    pub caption: &'static str,
}

/// A measured crash, ready to be played.
#[derive(Clone, PartialEq, Debug)]
pub struct CrashReplay {
    /// The scenario, with its seed and title set.
    pub scenario: Scenario,
    /// The time of the crash, or zero if there never was a leader to crash.
    pub crash_time: Time,
}

impl ElectionReport {
    /// Returns the markers for a chart of this size.
    pub fn markers(&self, size: ChartSize) -> Vec<CrashMarker> {
        let scale = time_scale();
        let plot = CdfPlot::new(&scale, size);
        let marker = |(fraction, caption)| {
            let ms = self.current.times_ms.quantile(fraction);
            let label = format_failover(ms).map(|time| t!("elections-watch-one", time));
            Some(CrashMarker {
                seed: self.nearest_seed(ms)?,
                at: plot.point(ms, fraction),
                caption,
                label: label.unwrap_or_else(|| t!("elections-watch-never").to_owned()),
            })
        };
        let quantiles = [
            (0.5, t!("elections-watch-median")),
            (1.0, t!("elections-watch-slowest")),
        ];
        quantiles.into_iter().filter_map(marker).collect()
    }

    /// Returns the seed of the run whose failover time is closest to an x coordinate.
    pub fn seed_at(&self, size: ChartSize, x: f64) -> Option<u64> {
        self.nearest_seed(CdfPlot::new(&time_scale(), size).value_at(x))
    }

    /// Prepares the run with this seed for playback.
    pub fn replay(&self, seed: u64) -> CrashReplay {
        let mut scenario = self.current.cluster.scenario();
        let crash = crash_leader(&Arc::new(scenario.clone()), seed);
        let failover_us = crash.and_then(|crash| crash.failover_us);
        let time = failover_us.and_then(|us| format_failover(us as f64 / 1_000.0));
        let title = time.map(|time| t!("elections-replay-title", time));
        scenario.seed = seed;
        scenario.title =
            title.unwrap_or_else(|| t!("elections-replay-title-incomplete").to_owned());
        let steps = crash.map(|crash| {
            ScenarioStep::at(crash.time, Action::Crash(Selector::Server(crash.leader)))
        });
        scenario.steps.extend(steps);
        CrashReplay {
            scenario,
            crash_time: crash.map_or(Time(0), |crash| crash.time),
        }
    }

    fn nearest_seed(&self, failover_ms: f64) -> Option<u64> {
        let run = self.current.times_ms.nearest_run(failover_ms)?;
        self.current.seeds.get(run).copied()
    }
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::Run;
    use raftworks_sim::Host;

    use super::*;
    use crate::experiment::{Runner, report_of};
    use crate::failover::elections::ElectionLab;
    use crate::failover::elections::tests::unchanged;

    const SIZE: ChartSize = (800.0, 600.0);

    #[test]
    fn markers_refer_to_finished_runs_only() {
        let mut runner = Runner::new(unchanged().into());
        let markers = |runner: &mut Runner<ElectionLab>| {
            runner.evaluation().report.as_ref().unwrap().markers(SIZE)
        };
        assert_eq!(markers(&mut runner), []);
        let [_unfinished, second] = [(); 2].map(|()| runner.next_batch(10).unwrap());
        runner.record(second.run());
        let markers = markers(&mut runner);
        assert_eq!(markers.len(), 2);
        assert!(markers.iter().all(|marker| (10..20).contains(&marker.seed)));
    }

    #[test]
    fn a_replay_takes_as_long_as_was_measured() {
        let report = report_of::<ElectionLab>(unchanged()).unwrap();
        let markers = report.markers(SIZE);
        let [median, longest] = &markers[..] else {
            panic!("{markers:?}");
        };
        assert!(median.at.x < longest.at.x && median.at.y > longest.at.y);
        assert_eq!(report.seed_at(SIZE, longest.at.x), Some(longest.seed));
        assert_eq!(report.seed_at(SIZE, 1e6), Some(longest.seed));
        let CrashReplay {
            scenario,
            crash_time,
        } = report.replay(longest.seed);
        let failover_us = (report.current.times_ms.quantile(1.0) * 1_000.0).round() as u64;
        let seed = scenario.seed;
        let mut run = Run::new(Arc::new(scenario), seed);
        run.seek_time(crash_time);
        assert!(run.world().leader().is_none());
        let committed = |run: &Run| run.world().hosts().iter().map(Host::committed).max();
        run.seek_time(crash_time.after_us(failover_us - 1));
        let before = committed(&run);
        run.seek_time(crash_time.after_us(failover_us));
        assert!(committed(&run) > before);
    }
}
