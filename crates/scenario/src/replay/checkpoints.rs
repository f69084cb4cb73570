//! Keeps copies of the cluster, from which a run replays to any position.
//!
//! A copy is made every 2,000 events. A large cluster keeps only a few of them permanently, and the
//! others while the playhead is near, because Undo and most seeks go back only a little. With 100
//! servers and the playhead after 215,000 events, there are copies after 0, 102,000 and 204,000
//! events, and those from 206,000 to 214,000.

use std::sync::Arc;

use raftworks_core::Time;

use crate::ScenarioWorld;

/// Number of events between checkpoints. Replaying this many takes a few milliseconds.
const INTERVAL_EVENTS: u64 = 2_000;
/// The distance from the playhead, in events, within which all checkpoints are kept.
const NEAR_EVENTS: u64 = 10_000;
/// Number of links that add [`INTERVAL_EVENTS`] to the distance between permanent checkpoints.
const LINKS_PER_INTERVAL: u64 = 200;

/// The cluster states at some positions of a run, in order. The first is that at the start.
#[derive(Clone, Debug)]
pub(super) struct Checkpoints {
    worlds: Vec<Arc<ScenarioWorld>>,
    /// Number of events between checkpoints.
    interval: u64,
    /// Number of events between permanent checkpoints, a multiple of `interval`.
    permanent_interval: u64,
}

impl Checkpoints {
    pub(super) fn new(start: &ScenarioWorld) -> Checkpoints {
        // A checkpoint copies every link, so its size grows with the square of the cluster's.
        let cluster = &start.scenario().cluster;
        let endpoints = cluster.servers + cluster.clients.len() as u64;
        let links = endpoints * endpoints;
        Checkpoints {
            worlds: vec![snapshot(start)],
            interval: INTERVAL_EVENTS,
            permanent_interval: INTERVAL_EVENTS * (links / LINKS_PER_INTERVAL).max(1),
        }
    }

    pub(super) fn replace_start(&mut self, start: &ScenarioWorld) {
        self.worlds[0] = snapshot(start);
    }

    /// Keeps only few of the future checkpoints permanently.
    pub(super) fn make_sparse(&mut self) {
        self.permanent_interval = self.permanent_interval.max(100 * INTERVAL_EVENTS);
    }

    /// Makes no further checkpoints.
    pub(super) fn disable(&mut self) {
        self.interval = u64::MAX;
        self.permanent_interval = u64::MAX;
    }

    /// Copies the state at the playhead if a checkpoint is due. Call this after every event, also
    /// after a replayed one.
    pub(super) fn observe(&mut self, world: &ScenarioWorld) {
        let moment = world.events();
        if !moment.is_multiple_of(self.interval) || self.at_moment(moment).events() == moment {
            return;
        }

        self.worlds
            .insert(self.count_until(moment), snapshot(world));
        let permanent_interval = self.permanent_interval;
        self.worlds.retain(|other| {
            other.events().is_multiple_of(permanent_interval)
                || other.events().abs_diff(moment) < NEAR_EVENTS
        });
    }

    /// Discards the checkpoints after `moment`.
    pub(super) fn truncate(&mut self, moment: u64) {
        self.worlds.truncate(self.count_until(moment));
    }

    /// Returns the last checkpoint at or before `moment`.
    pub(super) fn at_moment(&self, moment: u64) -> &ScenarioWorld {
        &self.worlds[self.count_until(moment) - 1]
    }

    /// Returns the last checkpoint at or before `time`.
    pub(super) fn at_time(&self, time: Time) -> &ScenarioWorld {
        let reached = self.worlds.partition_point(|world| world.now() <= time);
        &self.worlds[reached.saturating_sub(1)]
    }

    pub(super) fn iter(&self) -> impl DoubleEndedIterator<Item = &Arc<ScenarioWorld>> {
        self.worlds.iter()
    }

    fn count_until(&self, moment: u64) -> usize {
        self.worlds
            .partition_point(|world| world.events() <= moment)
    }
}

/// Copies `world` without the user's caption, which may yet be edited.
fn snapshot(world: &ScenarioWorld) -> Arc<ScenarioWorld> {
    let mut world = world.clone();
    world.user_caption = None;
    Arc::new(world)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Run, Scenario, parse_action};

    /// Returns a run that keeps every eighth checkpoint permanently.
    fn large_run() -> Run {
        let scenario = Scenario::parse("servers 40\nclient pause 10ms\n").unwrap();
        Run::new(Arc::new(scenario), 1)
    }

    fn count(run: &Run) -> usize {
        run.histories().count() - 1
    }

    #[test]
    fn large_cluster_has_a_checkpoint_near_the_playhead_and_few_others() {
        let mut run = large_run();
        for (moment, expected_count) in [(47_000, 8), (15_000, 8), (29_000, 8)] {
            run.seek(moment);
            for earlier in [moment, moment - 6_000] {
                assert_eq!(run.checkpoint(earlier).events(), earlier - 1_000);
            }
            assert_eq!(count(&run), expected_count, "at {moment}");
        }
    }

    #[test]
    fn undo_discards_the_checkpoints_that_follow_the_action() {
        let mut run = large_run();
        run.seek(13_000);
        let untouched = run.world().digest();

        run.seek(9_000);
        run.act(Time(0), parse_action("crash leader").unwrap());
        run.seek(13_000);
        assert_ne!(run.world().digest(), untouched);

        run.undo_action();
        run.seek(13_000);
        assert_eq!(run.world().digest(), untouched);
    }

    #[test]
    fn run_with_fewer_checkpoints_seeks_to_the_same_states() {
        let full = Run::new(Arc::new(Scenario::default()), 1);
        let sparse = full.fork().with_sparse_checkpoints();
        let none = full.fork().without_checkpoints();

        let mut runs = [Box::new(full), Box::new(sparse), Box::new(none)];
        for moment in [3_000, 30_000, 25_000, 4_000, 21_000] {
            for run in &mut runs {
                run.seek(moment);
            }
            let [full, sparse, none] = runs.each_ref().map(|run| run.world().digest());
            assert_eq!([sparse, none], [full, full], "at {moment}");
        }
        assert_eq!(runs.map(|run| count(&run)), [16, 6, 1]);
    }
}
