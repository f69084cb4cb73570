//! Crashes are measured in portions, by the page itself or by its workers.

use crate::failover::presets::Line;

use super::{Experiment, Results, crashes};
use crate::experiment::portions::Measures;
use crate::failover::lines::Lines;

/// An experiment under way.
#[derive(Default)]
pub struct Measuring {
    experiment: Experiment,
    lines: Lines,
}

impl Measures for Measuring {
    type Asked = Experiment;
    type Results = Results;

    fn want(&mut self, experiment: &Experiment) {
        self.experiment = *experiment;
        let lines: Vec<Line> = experiment.timings().into_iter().map(crashes).collect();
        self.lines.want(&lines);
    }

    fn next(&mut self, most: usize) -> Option<String> {
        self.lines.next(most)
    }

    fn hear(&mut self, answer: &str) -> bool {
        self.lines.hear(answer)
    }

    fn results(&self) -> Results {
        let (outcomes, over) = (self.lines.outcomes(), self.lines.over(0));
        Results::new(self.experiment, outcomes, over)
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use super::*;
    use crate::failover::elections::{RUNS, Timing};
    use crate::worker::{measure, work};

    #[test]
    fn it_does_not_matter_who_measures() {
        let mut alone = Measuring::default();
        measure(&mut alone, &Experiment::default());
        let mut shared = Measuring::default();
        shared.want(&Experiment::default());
        let told = RefCell::new(Vec::new());
        // One of three never answers, and the others do so in another order.
        while let Some(first) = shared.next(30) {
            let [_, last] = [(); 2].map(|()| shared.next(30));
            for order in last.into_iter().chain([first]) {
                work(&order, &|answer| told.borrow_mut().push(answer.to_owned()));
                assert!(shared.hear(&told.take()[0]));
            }
        }
        assert_eq!(alone.results(), shared.results());
        // What is known is not measured again.
        let before = Some(Timing::PAPER);
        shared.want(&Experiment {
            before,
            ..Experiment::default()
        });
        assert_eq!(shared.next(1), None);
        assert_eq!(shared.results().runs(), RUNS);
    }

    #[test]
    fn what_is_no_answer_is_none() {
        let mut measuring = Measuring::default();
        measuring.want(&Experiment::default());
        for wrong in [
            "",
            "nothing",
            "measured 1 0 9\n1 2",
            "measured 1 9 0\n",
            "measured 1 0 2000",
        ] {
            assert!(!measuring.hear(wrong), "{wrong}");
        }
        assert_eq!(measuring.results().runs(), 0);
    }
}
