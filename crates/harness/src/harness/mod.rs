//! The entry point: the settings of a test, and the methods that run it.
//!
//! - `environment`: the variables that override the settings.
//! - `harm`: continues past a broken rule.
//! - `search`: runs a range of seeds.
//! - `investigate`: confirms a failure and reports it.
//! - `shrink`: makes its scenario smaller.
//! - `save`: writes its files.

mod environment;
mod harm;
mod investigate;
mod save;
mod search;
mod shrink;

use std::io;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use raftworks_fuzz::external;
use raftworks_fuzz::external::{Filter, Outcome};
use raftworks_fuzz::shrink::ShrinkTarget;
use raftworks_fuzz::swarm;
use raftworks_scenario::{MAX_TEXT_BYTES, Scenario};
use raftworks_sim::external::{Capabilities, External, Implementation};

use self::search::SearchGoal;
use crate::declared::Declared;
use crate::report::{AdapterWording, OnBrokenRule, Report, Wording};
use crate::trial::Trial;
use crate::{Adapter, Pool, RaftNode};

const DEFAULT_SHRINK_RUNS: u64 = 20_000;

/// Tests one Raft implementation.
///
/// A test returns a [`Report`] even if it cannot run, for example because of an invalid setting.
/// See [`Report::error`]. A panic in the implementation is reported as a failure.
///
/// These environment variables override the builder methods of the same names, so that one test
/// serves for quick checks, triage and long campaigns:
///
/// | Variable | Example |
/// |---|---|
/// | `RAFTWORKS_SEEDS` | `0..100000`, or `17` for one seed. It also lifts the time limit. |
/// | `RAFTWORKS_THREADS` | `1` |
/// | `RAFTWORKS_IGNORE` | `liveness,ack-durable-and-truthful` |
/// | `RAFTWORKS_SET_ASIDE` | `up-to-date-vote` |
#[derive(Clone, Debug)]
#[must_use]
pub struct Harness {
    pub(crate) implementation: External,
    /// The selection of the failures to report.
    pub(crate) filter: Filter,
    pub(crate) pool: Pool,
    /// If neither this nor `time_limit` is set, a search uses the defaults for both.
    pub(crate) seeds: Option<Range<u64>>,
    pub(crate) time_limit: Option<Duration>,
    pub(crate) shrink_runs: u64,
    pub(crate) shrink_time_limit: Option<Duration>,
    pub(crate) output_dir: Option<PathBuf>,
    /// See [`Harness::run_command`]. If it is set, advice names options of the command line and
    /// fields of the process protocol instead of the Rust API.
    pub(crate) run_command: Option<String>,
    on_broken_rule: OnBrokenRule,
    wording: &'static dyn Wording,
    stop: Arc<AtomicBool>,
}

/// Settings.
impl Harness {
    /// The seeds of a search for which neither seeds nor a time limit are set.
    pub const DEFAULT_SEEDS: Range<u64> = 0..20_000;
    /// The time limit of such a search.
    pub const DEFAULT_TIME_LIMIT: Duration = Duration::from_secs(60);
    /// The number of seeds that such a search must reach before its time limit applies, so that a
    /// slow machine does not miss an early failure.
    pub const MIN_DEFAULT_SEEDS: u64 = 200;

    /// Creates a harness for the adapter `N`.
    pub fn new<N: RaftNode>() -> Harness {
        Harness::with_implementation(Adapter::<N>::new())
    }

    /// Creates a harness for any implementation, such as an [`Adapter`] with options or a
    /// [`Program`](crate::Program).
    pub fn with_implementation(implementation: impl Implementation + 'static) -> Harness {
        Harness {
            implementation: Declared::wrap(External::new(implementation)),
            filter: Filter::default(),
            pool: Pool::default(),
            seeds: None,
            time_limit: None,
            shrink_runs: DEFAULT_SHRINK_RUNS,
            shrink_time_limit: None,
            output_dir: None,
            run_command: None,
            on_broken_rule: OnBrokenRule::SeekHarm,
            wording: &AdapterWording,
            stop: Arc::default(),
        }
    }

    /// Sets the seeds to search. Without this or a [time limit](Harness::time_limit), a search ends
    /// after 20,000 seeds or 60 seconds, whichever comes first, but not before 200 seeds.
    pub fn seeds(mut self, seeds: Range<u64>) -> Harness {
        self.seeds = Some(seeds);
        self
    }

    /// Sets the real time after which a search ends. Shrinking has [its
    /// own](Harness::shrink_time_limit).
    ///
    /// A search that this limit ends before 200 seeds cannot pass.
    pub fn time_limit(mut self, limit: Duration) -> Harness {
        self.time_limit = Some(limit);
        self
    }

    /// Sets the number of threads. The default is one per CPU core.
    pub fn threads(mut self, threads: usize) -> Harness {
        self.pool.threads = threads;
        self
    }

    /// Lets each run and the search continue past a known failure. Can be called repeatedly.
    ///
    /// `pattern` is a property's key, such as `log-matching`, or `liveness`, or the key of a
    /// [`Cause`](crate::Cause), or else any part of a panic's message or location. There, `N`
    /// stands for the numbers. A run cannot continue past a panic, but the search does.
    pub fn ignore(mut self, pattern: &str) -> Harness {
        self.filter.ignored.push(pattern.to_owned());
        self
    }

    /// Like [`ignore`](Harness::ignore), but ends each run at the known failure, so that its
    /// consequences are not reported either.
    pub fn set_aside(mut self, pattern: &str) -> Harness {
        self.filter.set_aside.push(pattern.to_owned());
        self
    }

    /// Uses only these capabilities, which must be among those that the implementation declares.
    ///
    /// If a known bug needs one feature, a search without that feature has no failure to exclude,
    /// and so finds other bugs with the same symptom.
    pub fn capabilities(mut self, capabilities: Capabilities) -> Harness {
        self.implementation = External::new(Declared {
            inner: self.implementation,
            capabilities,
        });
        self
    }

    /// Ignores every failure of the library except `target`.
    pub fn only(mut self, target: ShrinkTarget) -> Harness {
        self.filter.only = Some(target);
        self.stopping_at_rules()
    }

    /// Sets whether a broken [rule](crate::PropertyClass::Rule) ends the test at once, which suits
    /// an implementation that follows the paper. By default, a test other than `conformance`
    /// continues to search for a violated guarantee. It fails either way.
    pub fn fail_fast(mut self, fails_fast: bool) -> Harness {
        self.on_broken_rule = if fails_fast {
            OnBrokenRule::Fail
        } else if self.filter.only.is_some() {
            OnBrokenRule::Explain
        } else {
            OnBrokenRule::SeekHarm
        };
        self
    }

    /// Sets the directory for the scenario and the recording of a failure. The default is
    /// `raftworks` in Cargo's target directory.
    pub fn output_dir(mut self, directory: impl Into<PathBuf>) -> Harness {
        self.output_dir = Some(directory.into());
        self
    }

    /// Sets the maximum number of runs that shrinking may take. The default is 20,000, and 0 turns
    /// shrinking off.
    pub fn shrink_runs(mut self, runs: u64) -> Harness {
        self.shrink_runs = runs;
        self
    }

    /// Sets the real time after which shrinking ends with the smallest scenario so far. The default
    /// is 30 seconds, or up to two minutes while steps are still being removed.
    pub fn shrink_time_limit(mut self, limit: Duration) -> Harness {
        self.shrink_time_limit = Some(limit);
        self
    }

    /// Sets the real time after which one call of a [`RaftNode`] counts as a hang. The default is
    /// 10 seconds.
    pub fn step_timeout(mut self, timeout: Duration) -> Harness {
        self.pool.step_timeout = timeout;
        self
    }

    /// Sets the command that a report suggests for reproducing a failure. `{file}` stands for the
    /// path of the scenario.
    pub fn run_command(mut self, command: impl Into<String>) -> Harness {
        self.run_command = Some(command.into());
        self
    }

    /// Sets the advice in reports, for a tool whose users do not write the adapter themselves.
    pub fn wording(mut self, wording: &'static dyn Wording) -> Harness {
        self.wording = wording;
        self
    }

    /// Ends searching and shrinking early once `flag` is set, for example by Ctrl-C. A search that
    /// is stopped before 200 seeds, or within the range of [`seeds`](Harness::seeds), cannot pass.
    pub fn stop_flag(mut self, flag: Arc<AtomicBool>) -> Harness {
        self.stop = flag;
        self
    }
}

/// Tests.
impl Harness {
    /// Runs a random scenario for each seed, up to the lowest seed that fails. That failure is
    /// confirmed, shrunk and recorded. Seeds 0 to 3, 6, 17 and 18 are scripted scenarios for reads
    /// and snapshots, if the implementation has those. In seed 19, a deposed leader is elected
    /// again, if the cluster may have at least five servers.
    ///
    /// A seed that only breaks a rule does not end the search. It is reported if no seed fails in
    /// another way.
    pub fn fuzz(&self) -> Report {
        self.test(|harness, report| harness.search(report, SearchGoal::FindFailure))
    }

    /// Searches past failing seeds, and [counts](Report::failure_counts) their failures by kind
    /// without shrinking any. A hang still ends the search.
    pub fn count_failures(&self) -> Report {
        self.test(|harness, report| harness.search(report, SearchGoal::CountFailures))
    }

    /// Runs `scenario` with its own seed, and checks its expectations too. A failure is confirmed
    /// and recorded, but not shrunk.
    pub fn run(&self, scenario: &Scenario) -> Report {
        self.clone().shrink_runs(0).shrink(scenario)
    }

    /// Like [`run`](Harness::run), for a scenario file. If the file cannot be read or parsed, the
    /// report fails with that [error](Report::error).
    pub fn run_file(&self, path: impl AsRef<Path>) -> Report {
        match read_scenario(path.as_ref()) {
            Ok(scenario) => self.run(&scenario),
            Err(error) => self.test(|_, _| Err(error)),
        }
    }

    /// Like [`run`](Harness::run), but also shrinks a failure.
    pub fn shrink(&self, scenario: &Scenario) -> Report {
        self.test(|harness, report| {
            report.note_unsupported_steps(scenario);
            let trial = harness.trial(&harness.attach(scenario))?;
            report.add(&trial.result);
            harness.investigate(&trial, report);
            Ok(())
        })
    }

    /// Runs `test` with the settings from the environment.
    pub(crate) fn test(
        &self,
        test: impl FnOnce(&Harness, &mut Report) -> Result<(), String>,
    ) -> Report {
        let start = Instant::now();
        let mut report = self.empty_report();

        let result = match self.implementation.capabilities().invalid_number() {
            Some(reason) => Err(reason.to_owned()),
            None => environment::apply(self.clone()).and_then(|harness| {
                report.filter = harness.filter.clone();
                test(&harness, &mut report)
            }),
        };

        report.error = result.err();
        report.elapsed = start.elapsed();
        report
    }

    pub(crate) fn is_stopped(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }
}

/// Single runs on the current thread, for programs that keep their own results. See [`Pool`]. These
/// methods do not read the environment.
impl Harness {
    /// Returns the implementation under test.
    pub fn implementation(&self) -> &External {
        &self.implementation
    }

    /// Returns the filter for known failures.
    pub fn filter(&self) -> &Filter {
        &self.filter
    }

    /// Runs the scenario that a search uses for `seed`.
    pub fn run_seed(&self, seed: u64) -> Trial {
        Trial::new(&self.generate(seed))
    }

    /// Runs `scenario` with `seed` in place of its own.
    pub fn run_with_seed(&self, scenario: &Scenario, seed: u64) -> Trial {
        let mut scenario = self.attach(scenario);
        Arc::make_mut(&mut scenario).seed = seed;
        Trial::new(&self.pursue(|filter| external::run(&scenario, filter)))
    }

    /// Returns a report without runs. [`Report::add`] adds them.
    pub fn empty_report(&self) -> Report {
        let mut report = Report::new(&*self.implementation, self.wording);
        report.on_broken_rule = self.on_broken_rule;
        report.run_command.clone_from(&self.run_command);
        report.filter = self.filter.clone();
        report
    }

    /// Returns the report of one run. Its failure, if any, is confirmed, shrunk and recorded.
    pub fn explain(&self, trial: &Trial) -> Report {
        let mut report = self.empty_report();
        report.add(&trial.result);
        self.investigate(trial, &mut report);
        report
    }

    /// Like [`explain`](Harness::explain), for a run from [`run_seed`](Harness::run_seed). As in
    /// [`fuzz`](Harness::fuzz), later seeds are tried if the failure does not shrink well.
    pub fn explain_seed(&self, trial: &Trial) -> Report {
        let mut report = self.empty_report();
        report.first_seed = Some(trial.result.seed);
        report.add(&trial.result);
        self.investigate(trial, &mut report);
        report
    }

    pub(crate) fn generate(&self, seed: u64) -> Outcome {
        self.pursue(|filter| swarm::external::generate(&self.implementation, seed, filter))
    }

    /// Returns `scenario` with this implementation on its servers.
    pub(crate) fn attach(&self, scenario: &Scenario) -> Arc<Scenario> {
        Arc::new(Scenario {
            implementation: Some(self.implementation.clone()),
            ..scenario.clone()
        })
    }
}

fn read_scenario(path: &Path) -> Result<Scenario, String> {
    let name = path.display();
    let read = || {
        // One byte beyond the limit is enough for the parser to report it.
        let mut file = io::Read::take(std::fs::File::open(path)?, MAX_TEXT_BYTES as u64 + 1);
        io::read_to_string(&mut file)
    };
    let text = read().map_err(|error| format!("cannot read {name}: {error}"))?;

    Scenario::parse(&text).map_err(|error| {
        format!(
            "{name}:{}:{}: {}",
            error.line,
            error.column,
            error.message()
        )
    })
}
