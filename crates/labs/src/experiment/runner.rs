//! Splits an experiment into jobs, and collects their results.

use super::{Series, Trial};

/// Runs an experiment on this thread, and returns the trials of each series.
pub fn run_all(series: &[Series]) -> Vec<Vec<Trial>> {
    series.iter().map(Series::run).collect()
}

/// A running experiment. It performs no work itself, so the caller decides where jobs run.
#[derive(Default)]
pub struct Runner {
    jobs: Vec<Job>,
    series_count: usize,
    /// The number of jobs that [`Self::next_job`] has handed out, which are the first in `jobs`.
    started: usize,
}

/// Consecutive trials of one series.
struct Job {
    series_index: usize,
    batch: Series,
    /// The results, or `None` until the job has finished.
    trials: Option<Vec<Trial>>,
}

impl Runner {
    /// Splits the series into jobs.
    pub fn new(all: &[Series]) -> Runner {
        let mut jobs = Vec::new();
        for (series_index, series) in all.iter().enumerate() {
            let size = series.probe.batch_size();
            for first in series.seeds.clone().step_by(size as usize) {
                let seeds = first..first.saturating_add(size).min(series.seeds.end);
                let batch = Series {
                    seeds,
                    ..series.clone()
                };
                jobs.push(Job {
                    series_index,
                    batch,
                    trials: None,
                });
            }
        }

        Runner {
            jobs,
            series_count: all.len(),
            started: 0,
        }
    }

    /// Hands out the next job, as its number and the trials to run.
    pub fn next_job(&mut self) -> Option<(usize, Series)> {
        let number = self.started;
        let job = self.jobs.get(number)?;
        self.started += 1;
        Some((number, job.batch.clone()))
    }

    /// Returns the first job without a result, even if a worker that has since died had taken it.
    pub fn unfinished_job(&self) -> Option<(usize, Series)> {
        let number = self.jobs.iter().position(|job| job.trials.is_none())?;
        Some((number, self.jobs[number].batch.clone()))
    }

    /// Stores the result of a job.
    pub fn record(&mut self, number: usize, trials: Vec<Trial>) {
        self.jobs[number].trials = Some(trials);
    }

    /// Returns the share of the jobs that have finished, in percent, rounded down.
    pub fn percent_done(&self) -> usize {
        let finished = self.jobs.iter().filter(|job| job.trials.is_some()).count();
        (100 * finished).checked_div(self.jobs.len()).unwrap_or(100)
    }

    /// Returns the finished trials of each series, in the order of their seeds.
    pub fn into_results(self) -> Vec<Vec<Trial>> {
        let mut results = vec![Vec::new(); self.series_count];
        for job in self.jobs {
            results[job.series_index].extend(job.trials.unwrap_or_default());
        }
        results
    }
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::Scenario;

    use super::*;
    use crate::experiment::Probe;

    #[test]
    fn results_do_not_depend_on_the_order_of_jobs_or_on_a_lost_one() {
        let series = [0..45, u64::MAX - 2..u64::MAX].map(|seeds| Series {
            scenario: Scenario::parse("servers 3").unwrap().into(),
            probe: Probe::LeaderCrash,
            seeds,
        });
        let mut runner = Runner::new(&series);

        let jobs: Vec<_> = std::iter::from_fn(|| runner.next_job()).collect();
        for (number, batch) in jobs[1..].iter().rev() {
            runner.record(*number, batch.run());
        }
        // In batches of 20, the series make three jobs and one. Only the first has no result.
        assert_eq!(runner.percent_done(), 75);

        let (number, batch) = runner.unfinished_job().unwrap();
        runner.record(number, batch.run());
        assert_eq!(runner.unfinished_job(), None);
        assert_eq!(runner.into_results(), run_all(&series));
    }
}
