//! The result file of `raftworks fuzz`. Each line is a JSON record that summarizes one range of
//! seeds, and records can be added up into totals.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Write as _};
use std::path::Path;

use raftworks_fuzz::Verdict;
use raftworks_harness::{InconclusiveRun, SeedQuota, Tally, wrap};
use raftworks_scenario::replay::fingerprint::engine_digest;
use raftworks_view::i18n::time;
use serde::Deserialize;
use serde_json::{Value, json};

use super::run_seed::{EXPECTATION, FuzzFailure, FuzzSource, SeedResult, is_rule};
use super::seeds::SeedRange;
use crate::diagnostic::with_help;
use crate::json_lines::LineReader;
use crate::output::counted;

/// The version of the record format.
const VERSION: u64 = 5;
/// After this many failures, a record stores only new kinds. `failing` still counts every seed.
const MAX_FAILURES: usize = 100;
/// After this many failures, only new kinds are printed as text.
const MAX_SHOWN: usize = 20;

const SAME_SETUP_HELP: &str =
    "use the same scenario, options and Raftworks version for every range";

/// The setup of a search. Only results with equal setups can be combined.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
pub(crate) struct FuzzSetup {
    source: String,
    engine: String,
}

impl FuzzSetup {
    /// Returns the setup for `source` with this version of the simulator.
    pub(crate) fn of(source: &FuzzSource) -> FuzzSetup {
        FuzzSetup {
            source: source.name(),
            engine: engine_digest().to_string(),
        }
    }
}

impl fmt::Display for FuzzSetup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{}\" (engine {})", self.source, self.engine)
    }
}

/// The results for a range of seeds.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct FuzzRecord {
    setup: FuzzSetup,
    pub(crate) seeds: SeedRange,
    pub(crate) events: u64,
    /// Combines every seed's digest, independently of how the seeds are split into ranges.
    pub(crate) digest: u64,
    pub(crate) coverage: BTreeMap<String, u64>,
    tally: Tally,
    pub(crate) failures: Vec<FuzzFailure>,
}

impl FuzzRecord {
    /// Creates an empty record that starts at seed `from`.
    pub(crate) fn new(setup: &FuzzSetup, from: u64) -> FuzzRecord {
        FuzzRecord {
            setup: setup.clone(),
            seeds: SeedRange { from, to: from },
            events: 0,
            digest: 0,
            coverage: BTreeMap::new(),
            tally: Tally::default(),
            failures: Vec::new(),
        }
    }

    /// Adds the result of the next seed.
    pub(crate) fn add(&mut self, result: SeedResult) {
        let seed = self.seeds.to;
        self.seeds.to += 1;
        self.events += result.events;
        self.digest = self
            .digest
            .wrapping_add(hash_seed_and_digest(seed, result.digest));
        self.tally.merge(&result.tally);

        // Broken rules must leave room for the harm that a later seed may show.
        let limit = if result.tally.harmless > 0 {
            MAX_FAILURES / 2
        } else {
            MAX_FAILURES
        };
        for failure in result.failures {
            let is_alike = |other: &FuzzFailure| other.key == failure.key;
            if self.failures.len() < limit || !self.failures.iter().any(is_alike) {
                self.failures.push(failure);
            }
        }
    }

    pub(crate) fn to_json(&self) -> Value {
        let mut value = json!(self.tally);
        value["fuzz"] = json!(VERSION);
        value["engine"] = json!(self.setup.engine);
        value["source"] = json!(self.setup.source);
        value["from"] = json!(self.seeds.from);
        value["to"] = json!(self.seeds.to);
        value["events"] = json!(self.events);
        value["digest"] = json!(format!("{:016x}", self.digest));
        value["coverage"] = json!(self.coverage);
        value["failures"] = json!(self.failures);
        value
    }

    fn from_json(value: &Value) -> Option<FuzzRecord> {
        if value["fuzz"] != VERSION {
            return None;
        }

        let from = value["from"].as_u64()?;
        let to = value["to"].as_u64()?;
        let tally = Tally::deserialize(value).ok()?;
        if tally.seeds != to.checked_sub(from)? || !tally.is_consistent() {
            return None;
        }

        Some(FuzzRecord {
            setup: FuzzSetup::deserialize(value).ok()?,
            seeds: SeedRange { from, to },
            events: value["events"].as_u64()?,
            digest: u64::from_str_radix(value["digest"].as_str()?, 16).ok()?,
            coverage: BTreeMap::deserialize(&value["coverage"]).ok()?,
            tally,
            failures: Vec::deserialize(&value["failures"]).ok()?,
        })
    }
}

/// Reads a result file. A truncated last line, left by a killed process, is ignored.
pub(crate) fn read(path: &Path) -> Result<Vec<FuzzRecord>, String> {
    let mut lines = LineReader::open(path)?;
    let mut records = Vec::new();
    while let Some(value) = lines.next_ignoring_truncation()? {
        let record = FuzzRecord::from_json(&value);
        records.push(record.ok_or_else(|| {
            lines.error(&format!(
                "expected a result from raftworks fuzz --json-lines (format version {VERSION})"
            ))
        })?);
    }
    Ok(records)
}

/// Hashes a seed together with its digest.
fn hash_seed_and_digest(seed: u64, digest: u64) -> u64 {
    raftworks_sim::digest::avalanche(seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) ^ digest)
}

fn merge_counts(sum: &mut BTreeMap<String, u64>, more: &BTreeMap<String, u64>) {
    for (name, count) in more {
        *sum.entry(name.clone()).or_default() += count;
    }
}

/// Totals over several records.
#[derive(Default)]
pub(crate) struct FuzzTotals {
    setup: Option<FuzzSetup>,
    records: Vec<(SeedRange, u64)>,
    pub(crate) events: u64,
    digest: u64,
    coverage: BTreeMap<String, u64>,
    pub(crate) tally: Tally,
    pub(crate) failures: Vec<FuzzFailure>,
    /// The number of duplicate records that were ignored.
    pub(crate) duplicates: u64,
}

impl FuzzTotals {
    /// Adds a record from the file `name`. An exact duplicate is ignored; any other overlap is
    /// an error.
    pub(crate) fn add(&mut self, record: &FuzzRecord, name: &str) -> Result<(), String> {
        let expected = self.setup.get_or_insert_with(|| record.setup.clone());
        if *expected != record.setup {
            let FuzzRecord { seeds, setup, .. } = record;
            let problem =
                format!("{name}: cannot merge seeds {seeds} of {setup} with results of {expected}");
            return Err(with_help(&problem, SAME_SETUP_HELP));
        }
        let index = self
            .records
            .partition_point(|(seeds, _)| *seeds < record.seeds);
        if self.records.get(index) == Some(&(record.seeds, record.digest)) {
            self.duplicates += 1;
            return Ok(());
        }
        let before = index
            .checked_sub(1)
            .and_then(|index| self.records.get(index));
        let neighbors = before.into_iter().chain(self.records.get(index));
        for (other, _) in neighbors {
            if other.from < record.seeds.to && record.seeds.from < other.to {
                return Err(format!(
                    "{name}: seeds {} overlap with {other}",
                    record.seeds
                ));
            }
        }

        self.records.insert(index, (record.seeds, record.digest));
        self.events += record.events;
        self.digest = self.digest.wrapping_add(record.digest);
        merge_counts(&mut self.coverage, &record.coverage);
        self.tally.merge(&record.tally);
        self.failures.extend(record.failures.iter().cloned());
        self.failures.sort_by_key(|failure| failure.seed);
        Ok(())
    }

    /// Checks that the records come from `source` and from this version of the simulator.
    pub(crate) fn check_source(&self, source: &FuzzSource) -> Result<(), String> {
        let current = FuzzSetup::of(source);
        match &self.setup {
            Some(saved) if *saved != current => {
                let problem = format!("cannot resume {current} from results of {saved}");
                Err(with_help(&problem, SAME_SETUP_HELP))
            }
            _ => Ok(()),
        }
    }

    /// Returns the number of seeds that have results.
    pub(crate) fn seeds(&self) -> u64 {
        self.tally.seeds
    }

    /// Returns the sorted ranges that have results.
    pub(crate) fn ranges(&self) -> Vec<SeedRange> {
        self.records.iter().map(|(seeds, _)| *seeds).collect()
    }

    /// Returns the smallest range that contains every record.
    pub(crate) fn span(&self) -> Option<SeedRange> {
        let from = self.records.first()?.0.from;
        let to = self.records.iter().map(|(seeds, _)| seeds.to).max()?;
        Some(SeedRange { from, to })
    }

    /// Warns if the totals include seeds outside `range`, which `--seeds` selected.
    pub(crate) fn warn_of_seeds_outside(&self, range: SeedRange) {
        let is_wider = |span: &SeedRange| span.from < range.from || span.to > range.to;
        if let Some(span) = self.span().filter(is_wider) {
            crate::output::warning(&format!(
                "the totals cover all results in {span}, including those outside --seeds {range}"
            ));
        }
    }

    /// Returns the quota of a search that needs a result for every seed in `range`.
    pub(crate) fn quota(&self, range: SeedRange) -> SeedQuota {
        SeedQuota {
            minimum: range.count(),
            missing: self.missing(range).into_iter().map(SeedRange::count).sum(),
        }
    }

    /// Returns the parts of `range` that have no results.
    pub(crate) fn missing(&self, range: SeedRange) -> Vec<SeedRange> {
        range.without(&self.ranges())
    }

    pub(crate) fn to_json(&self, range: SeedRange, quota: SeedQuota, coverage: bool) -> Value {
        let gaps = self.missing(range);
        let gaps: Vec<Value> = gaps.iter().map(|gap| json!([gap.from, gap.to])).collect();
        let verdict = self.tally.verdict(quota);

        let mut value = json!(self.tally);
        value["source"] = json!(self.setup.as_ref().map(|setup| &setup.source));
        value["engine"] = json!(self.setup.as_ref().map(|setup| &setup.engine));
        value["from"] = json!(range.from);
        value["to"] = json!(range.to);
        value["missing"] = json!(gaps);
        value["duplicates"] = json!(self.duplicates);
        value["events"] = json!(self.events);
        value["digest"] = json!(format!("{:016x}", self.digest));
        value["failures"] = json!(self.failures);

        // No more seeds will be added, so it is known which gaps count.
        value["never_checked"] = json!(self.tally.never_checked.names(self.seeds()));
        value["checks_off"] = json!(self.tally.checks_off.names(self.seeds()));

        value["ok"] = json!(verdict == Verdict::Passed);
        value["verdict"] = json!(verdict.key());
        value["summary"] = json!(self.tally.summary(quota));
        if coverage {
            value["coverage"] = json!(self.coverage);
        }
        value
    }

    /// Formats everything that precedes the verdict line.
    pub(crate) fn to_text(&self, range: SeedRange, coverage: bool) -> String {
        let source = self
            .setup
            .as_ref()
            .map_or("no results", |setup| &setup.source);
        let mut out = self.heading(source, range);
        let _ = writeln!(out, "digest {:016x}", self.digest);
        if coverage {
            self.add_coverage(&mut out);
        }
        self.add_failing_seeds(&mut out);
        self.add_excused(&mut out);
        self.add_inconclusive(&mut out);
        out
    }

    /// Formats the lines above the report on the program called `name`.
    pub(crate) fn program_text(&self, name: &str, range: SeedRange, coverage: bool) -> String {
        let mut out = self.heading(name, range);
        if coverage {
            self.add_coverage(&mut out);
        }
        if self.tally.failing == 0 {
            self.add_excused(&mut out);
        }
        self.add_inconclusive(&mut out);
        wrap(&out) + &self.tally.failures_text()
    }

    fn heading(&self, source: &str, range: SeedRange) -> String {
        let runs = counted(self.seeds() as usize, "run");
        let mut out = format!("{source}, seeds {range}: {runs}, {} events\n", self.events);
        for gap in self.missing(range) {
            let _ = writeln!(out, "missing: seeds {gap}");
        }
        if self.duplicates > 0 {
            let duplicates = counted(self.duplicates as usize, "duplicate result");
            let _ = writeln!(out, "ignored {duplicates}");
        }
        out
    }

    fn add_coverage(&self, out: &mut String) {
        out.push_str("coverage:\n");
        for (name, count) in &self.coverage {
            let _ = writeln!(out, "{count:>12}  {name}");
        }
    }

    fn add_failing_seeds(&self, out: &mut String) {
        // Harm leads the report, so the seeds that only broke a rule must not bury it.
        let lists_rules = !self.tally.has_harm_among_rules();
        let mut kinds = BTreeSet::new();
        let listed = self
            .failures
            .iter()
            .filter(|failure| lists_rules || !is_rule(&failure.property))
            .enumerate()
            .filter(move |&(i, failure)| kinds.insert(&failure.key) || i < MAX_SHOWN)
            .map(|(_, failure)| failure);
        for failure in listed.clone() {
            let FuzzFailure {
                seed,
                property,
                event,
                time_us,
                detail,
                ..
            } = failure;
            // The description of an expectation already includes the time.
            let _ = if property == EXPECTATION {
                writeln!(out, "seed {seed}: {detail}")
            } else {
                let time = time(*time_us);
                // A stack may follow, which only the full report shows.
                let detail = detail.lines().next().unwrap_or_default();
                writeln!(
                    out,
                    "seed {seed}, event {event} at {time}: {property}: {detail}"
                )
            };
        }
        // Count from `failing`, because each record stores a limited number of failures.
        let mut shown: Vec<u64> = listed.map(|failure| failure.seed).collect();
        shown.dedup();
        let hidden = self.tally.failing.saturating_sub(shown.len() as u64);
        if hidden > 0 {
            let _ = writeln!(out, "and {}", counted(hidden as usize, "more seed"));
        }
    }

    fn add_excused(&self, out: &mut String) {
        if self.tally.excused > 0 {
            let runs = counted(self.seeds() as usize, "run");
            let _ = writeln!(
                out,
                "recovery waived in {} of {runs}: the settings or faults do not guarantee it",
                self.tally.excused
            );
        }
    }

    fn add_inconclusive(&self, out: &mut String) {
        if let Some(InconclusiveRun { seed, reason }) = &self.tally.first_inconclusive {
            let runs = counted(self.tally.inconclusive as usize, "inconclusive run");
            let _ = writeln!(out, "{runs}, first with seed {seed}: {reason}");
        }
    }

    /// Lists the checks that were off, for results that come from a file.
    pub(crate) fn checks_off_text(&self) -> String {
        let names = self.tally.checks_off.names(self.seeds()).join("; ");
        if names.is_empty() || self.tally.failing > 0 {
            return String::new();
        }
        wrap(&format!(
            "checks off: {names}\na new search says why, and how to turn them on"
        ))
    }
}
