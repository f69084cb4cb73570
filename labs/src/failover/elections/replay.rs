//! One of the crashes that were measured, to be watched: the chart has marks on the reader's
//! curve, and every other place of it leads to a crash, too.

use raftworks_sim::{Scenario, Time};

use super::{Results, TICKS};
use crate::experiment::charts::{Field, Scale, Unit};
use crate::failover::words;
use raftworks_view::picture::Point;

/// Which crashes have a mark: one that is as long as half of them at most, and the longest.
const MARKED: [f64; 2] = [0.5, 1.0];

/// A place in the chart that leads to a crash.
#[derive(Clone, PartialEq, Debug)]
pub struct Mark {
    /// The place.
    pub at: Point,
    /// The crash.
    pub run: u64,
    /// What can be watched there.
    pub summary: String,
}

/// A crash as it is played.
#[derive(Clone, PartialEq, Debug)]
pub struct Watched {
    /// The scenario, with its seed.
    pub scenario: Scenario,
    /// When the leader is gone.
    pub gone: Time,
}

impl Results {
    /// The crash that left the cluster without a leader for about so many milliseconds.
    fn run_of(&self, ms: f64) -> Option<u64> {
        let place = self.now()?.took.run_near(ms)?;
        self.over.get(place as usize).map(|run| *run as u64)
    }

    /// The marks in a chart of this size.
    pub fn marks(&self, size: (f64, f64)) -> Vec<Mark> {
        let scale = Scale::times(&TICKS, Unit::Ms);
        let field = Field::new(&scale, size);
        let took = self.now().map(|now| &now.took);
        let marks = took.into_iter().flat_map(|took| {
            MARKED.into_iter().filter_map(|part| {
                let ms = took.quantile(part);
                Some(Mark {
                    at: field.at(ms, part),
                    run: self.run_of(ms)?,
                    summary: watch(ms),
                })
            })
        });
        marks.collect()
    }

    /// The crash whose length belongs to this place, counted from the left of a chart of this
    /// size.
    pub fn run_at(&self, size: (f64, f64), x: f64) -> Option<u64> {
        let scale = Scale::times(&TICKS, Unit::Ms);
        self.run_of(Field::new(&scale, size).value_at(x))
    }

    /// A crash, to be played.
    pub fn watched(&self, run: u64) -> Option<Watched> {
        let (line, _) = self.lines.first()?;
        let scenario = line.scenario().ok()?;
        let (ms, _) = line.run(&scenario, run);
        let mut scenario = Scenario::clone(&scenario);
        scenario.seed = run;
        scenario.title = title(ms);
        let gone = Time(line.gone_us(run));
        Some(Watched { scenario, gone })
    }
}

fn span(ms: f64) -> Option<String> {
    let us = ms.is_finite().then_some((ms * 1_000.0) as u64)?;
    Some(words::span(us))
}

fn watch(ms: f64) -> String {
    let words = words::elections();
    span(ms).map_or(words.watch_never.to_owned(), |ms| {
        words.watch_one.with([&ms])
    })
}

fn title(ms: f64) -> String {
    let words = words::elections();
    span(ms).map_or(words.without_end.to_owned(), |ms| words.without.with([&ms]))
}

#[cfg(test)]
mod tests {
    use super::super::{Experiment, Measuring};
    use crate::worker::{Measures, measure};
    use raftworks_sim::Run;
    use std::sync::Arc;

    #[test]
    fn each_place_of_the_curve_leads_to_a_crash_that_took_so_long() {
        let mut measuring = Measuring::default();
        measuring.want(&Experiment::default());
        assert_eq!(measuring.results().marks((800.0, 600.0)), []);
        // Somebody else measures the first ones, and is not done yet.
        measuring.next(500);
        let some = crate::failover::lines::work(&measuring.next(10).unwrap()).unwrap();
        assert!(measuring.hear(&some));
        let marks = measuring.results().marks((800.0, 600.0));
        assert!(marks.iter().all(|mark| (500..510).contains(&mark.run)));
        measure(&mut measuring, &Experiment::default());
        let (results, size) = (measuring.results(), (800.0, 600.0));
        let marks = results.marks(size);
        let [half, longest] = &marks[..] else {
            panic!("{marks:?}");
        };
        assert!(half.at.x < longest.at.x && half.at.y > longest.at.y);
        assert_eq!(results.run_at(size, longest.at.x), Some(longest.run));
        assert_eq!(results.run_at(size, 1e6), Some(longest.run));
        // The leader is gone for as long as was measured.
        let watched = results.watched(longest.run).unwrap();
        let all = &results.now().unwrap().took;
        let took_us = (all.quantile(1.0) * 1_000.0) as u64;
        let seed = watched.scenario.seed;
        let mut run = Run::new(Arc::new(watched.scenario), seed);
        let leads = |run: &Run| run.world().leader().is_some();
        run.seek_time(watched.gone);
        assert!(!leads(&run) && !run.world().hosts()[0].is_up());
        run.seek_time(watched.gone.after_us(took_us + 1_000));
        assert!(leads(&run));
    }
}
