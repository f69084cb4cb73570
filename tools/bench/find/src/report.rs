//! Prints a table of how quickly each testing strategy found each bug (a disabled Raft rule). It
//! shows the median time and number of attempts over all trials.

use raftworks_sim::Rule;

use crate::search::{Budget, Search, TrialResult};

/// Results of one strategy for one rule.
pub struct Score {
    /// Number of planned trials, or 0 if the strategy cannot detect the rule.
    trials: usize,
    results: Vec<TrialResult>,
}

/// Median number of attempts and median time over all trials.
#[derive(Clone, Copy)]
struct Median {
    attempts: u64,
    seconds: f64,
    found: Option<&'static str>,
}

impl Score {
    pub fn new(trials: usize) -> Score {
        Score {
            trials,
            results: Vec::new(),
        }
    }

    pub fn add(&mut self, result: TrialResult) {
        self.results.push(result);
    }

    fn found(&self) -> usize {
        let found = self.results.iter().filter(|result| result.found.is_some());
        found.count()
    }

    /// Returns whether another trial is needed. Once more than half of them have found nothing, the
    /// median is known to be a miss.
    pub fn needs_more_trials(&self) -> bool {
        let misses = self.results.len() - self.found();
        self.results.len() < self.trials && misses <= self.trials / 2
    }

    /// Returns the median, or `None` if no trial ran. Misses and skipped trials sort last.
    fn median(&self) -> Option<Median> {
        let middle = (self.trials / 2).min(self.results.len().checked_sub(1)?);
        let middle_by = |measure: fn(&TrialResult) -> f64| {
            let mut results: Vec<&TrialResult> = self.results.iter().collect();
            let order = |result: &TrialResult| (result.found.is_none(), measure(result));
            results.sort_by(|a, b| {
                let ((a_missed, a), (b_missed, b)) = (order(a), order(b));
                a_missed.cmp(&b_missed).then(a.total_cmp(&b))
            });
            results[middle]
        };
        let by_time = middle_by(|result| result.seconds);
        Some(Median {
            attempts: middle_by(|result| result.attempts as f64).attempts,
            seconds: by_time.seconds,
            found: by_time.found,
        })
    }

    /// Formats the median number of runs or states, the median time and its ratio to the swarm's.
    /// If the median is a miss, the first column counts the successful trials instead.
    fn cell(&self, swarm: Option<Median>) -> String {
        let Some(median) = self.median() else {
            return cell(["-", "-", "-"]);
        };
        let (attempts, bound) = match median.found {
            Some(_) => (median.attempts.to_string(), ""),
            None => (format!("{} of {}", self.found(), self.results.len()), ">"),
        };
        let time = format!("{bound}{}", time(median.seconds));
        let ratio = swarm.map(|swarm| (swarm.found, median.seconds / swarm.seconds));
        let ratio = match ratio {
            Some((Some(_), ratio)) => format!("{bound}{ratio:.1}"),
            Some((None, ratio)) if bound.is_empty() => format!("<{ratio:.1}"),
            _ => "-".to_owned(),
        };
        cell([&attempts, &time, &ratio])
    }
}

fn cell([attempts, time, ratio]: [&str; 3]) -> String {
    format!("{attempts:>9} {time:>8} {ratio:>7}")
}

fn time(seconds: f64) -> String {
    if seconds < 0.1 {
        format!("{:.1} ms", seconds * 1e3)
    } else {
        format!("{seconds:.2} s")
    }
}

/// Results of all strategies for one rule.
pub struct Row {
    pub rule: Rule,
    pub scores: Vec<Score>,
}

impl Row {
    pub fn print(&self) {
        let swarm = self.scores.first().and_then(Score::median);
        let cells: String = self.scores.iter().map(|score| score.cell(swarm)).collect();
        let mut medians = self.scores.iter().filter_map(Score::median);
        let found = medians.find_map(|median| median.found).unwrap_or("-");
        println!("{:<28}{cells}  {found}", self.rule.name());
    }
}

/// Prints the legend and the column headings.
pub fn print_header(searches: &[Box<dyn Search>], budget: &Budget) {
    let Budget {
        trials,
        runs,
        seconds,
        states,
    } = budget;
    println!(
        "Time to detect a disabled rule: median of {trials} trials, in CPU time of one thread.\n\
         Ratios are relative to the swarm, and lower is better.\n\
         A trial stops after {runs} runs or {seconds} s. The breadth-first search runs once and \
         stops after {states} states.\n\
         \"1 of 12\" counts successful trials if most found nothing. \"-\" means that the rule \
         does not affect the model.\n\
         The last column is the violated property, from the first strategy that found one.\n"
    );
    let names = searches.iter().map(|search| search.name());
    let names: String = names.map(|name| format!("{name:>26}")).collect();
    println!("{:<28}{names}", "");
    let columns = cell(["runs", "time", "ratio"]).repeat(searches.len());
    println!("{:<28}{columns}  property", "rule");
}

/// Totals over all rules, with one vector element per strategy.
#[derive(Default)]
pub struct Summary {
    /// Number of rules that the strategy was run on. `found` counts those that it detected.
    applicable: Vec<usize>,
    found: Vec<usize>,
    /// Median times relative to the swarm's, for the rules that both detected.
    ratios: Vec<Vec<f64>>,
    rules: usize,
}

impl Summary {
    pub fn add(&mut self, row: &Row) {
        let searches = row.scores.len();
        self.applicable.resize(searches, 0);
        self.found.resize(searches, 0);
        self.ratios.resize(searches, Vec::new());
        self.rules += 1;
        let swarm = row.scores[0]
            .median()
            .filter(|median| median.found.is_some());
        for (index, score) in row.scores.iter().enumerate() {
            let Some(median) = score.median() else {
                continue;
            };
            self.applicable[index] += 1;
            if median.found.is_none() {
                continue;
            }
            self.found[index] += 1;
            self.ratios[index].extend(swarm.map(|swarm| median.seconds / swarm.seconds));
        }
    }

    pub fn print(&mut self, searches: &[Box<dyn Search>]) {
        println!("\nof {} rules:", self.rules);
        for (index, search) in searches.iter().enumerate() {
            let ratios = &mut self.ratios[index];
            ratios.sort_by(f64::total_cmp);
            let (name, found, applicable) =
                (search.name(), self.found[index], self.applicable[index]);
            print!("  {name:<24} detected {found:>2} of {applicable} applicable");
            match ratios.get(ratios.len() / 2) {
                Some(ratio) if index > 0 => println!(
                    "; median ratio {ratio:.1} over the {} that the swarm also detected",
                    ratios.len()
                ),
                _ => println!(),
            }
        }
    }
}
