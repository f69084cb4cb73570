//! The result file of `raftworks fuzz`. Each line is a JSON record that summarizes one range of
//! seeds, and records can be added up into totals.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Write as _};
use std::path::Path;

use raftworks_fuzz::Verdict;
use raftworks_harness::{InconclusiveRun, SeedQuota, Tally, wrap};
use raftworks_scenario::replay::fingerprint::engine_digest;
use raftworks_view::i18n::time;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::run_seed::{EXPECTATION, FuzzFailure, FuzzSource, SeedResult, is_rule};
use super::seeds::SeedRange;
use crate::diagnostic::with_help;
use crate::json_lines::LineReader;
use crate::output::counted;

const VERSION: u64 = 5;
/// After this many failures, a record stores only new kinds. `failing` still counts every seed.
const MAX_FAILURES: usize = 100;
/// After this many failures, only new kinds are printed as text.
const MAX_SHOWN: usize = 20;

const SAME_SETUP_HELP: &str =
    "use the same scenario, options and Raftworks version for every range";

/// The setup of a search. Only results with equal setups can be combined.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct FuzzSetup {
    /// The [name](FuzzSource::name) of the source of the scenarios.
    source: String,
    /// The digest that identifies the simulator's behavior.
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

/// The results for a range of seeds, which are one line of the file.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct FuzzRecord {
    #[serde(rename = "fuzz")]
    version: u64,
    #[serde(flatten)]
    setup: FuzzSetup,
    #[serde(flatten)]
    pub(crate) seeds: SeedRange,
    pub(crate) events: u64,
    /// Combines every seed's digest, independently of how the seeds are split into ranges.
    #[serde(with = "hex")]
    pub(crate) digest: u64,
    pub(crate) coverage: BTreeMap<String, u64>,
    #[serde(flatten)]
    tally: Tally,
    pub(crate) failures: Vec<FuzzFailure>,
}

impl FuzzRecord {
    /// Creates an empty record that starts at seed `from`.
    pub(crate) fn new(setup: &FuzzSetup, from: u64) -> FuzzRecord {
        FuzzRecord {
            version: VERSION,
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

        // A harmless seed broke one of Raft's rules, but violated no guarantee. Harmless seeds get
        // half of the list, which leaves room for later seeds that do violate one.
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

    /// Returns the record as a JSON object, with its keys in alphabetical order.
    pub(crate) fn to_json(&self) -> Value {
        json!(self)
    }

    fn is_valid(&self) -> bool {
        self.version == VERSION
            && self.seeds.to.checked_sub(self.seeds.from) == Some(self.tally.seeds)
            && self.tally.is_consistent()
    }
}

mod hex {
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serializer};

    #[allow(
        clippy::trivially_copy_pass_by_ref,
        reason = "serde passes a reference"
    )]
    pub(super) fn serialize<S: Serializer>(digest: &u64, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&format!("{digest:016x}"))
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
        let digits = String::deserialize(deserializer)?;
        u64::from_str_radix(&digits, 16).map_err(Error::custom)
    }
}

/// Reads a result file. A truncated last line, left by a killed process, is ignored.
pub(crate) fn read(path: &Path) -> Result<Vec<FuzzRecord>, String> {
    let mut lines = LineReader::open(path)?;
    let mut records = Vec::new();
    while let Some(value) = lines.next_ignoring_truncation()? {
        match FuzzRecord::deserialize(&value) {
            Ok(record) if record.is_valid() => records.push(record),
            _ => {
                return Err(lines.error(&format!(
                    "expected a result from raftworks fuzz --json-lines (format version {VERSION})"
                )));
            }
        }
    }
    Ok(records)
}

fn hash_seed_and_digest(seed: u64, digest: u64) -> u64 {
    // 2^64 divided by the golden ratio, which spreads consecutive seeds over all bits.
    const GOLDEN_GAMMA: u64 = 0x9E37_79B9_7F4A_7C15;

    raftworks_sim::digest::avalanche(seed.wrapping_mul(GOLDEN_GAMMA) ^ digest)
}

fn merge_counts(sum: &mut BTreeMap<String, u64>, more: &BTreeMap<String, u64>) {
    for (name, count) in more {
        *sum.entry(name.clone()).or_default() += count;
    }
}

#[derive(Default)]
pub(crate) struct FuzzTotals {
    /// The setup that the records share, or `None` before the first record.
    setup: Option<FuzzSetup>,
    /// The seeds and the digest of each record, sorted by seeds.
    records: Vec<(SeedRange, u64)>,
    pub(crate) events: u64,
    digest: u64,
    coverage: BTreeMap<String, u64>,
    pub(crate) tally: Tally,
    /// Sorted by seed.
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

        // The records are sorted and disjoint, so checking the two neighbors is enough.
        let before = self.records[..index].last();
        let after = self.records.get(index);
        for (other, _) in before.into_iter().chain(after) {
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
        if let Some(span) = self.span()
            && (span.from < range.from || span.to > range.to)
        {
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
        let gaps: Vec<Value> = self
            .missing(range)
            .iter()
            .map(|gap| json!([gap.from, gap.to]))
            .collect();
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

        // The tally stores each missed check with the number of seeds from which it is worth
        // reporting. That total is now final, so keep just the names that reach it.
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
        // Seeds that only broke a rule must not bury those that violated a guarantee.
        let lists_rules = !self.tally.has_harm_among_rules();
        let candidates = self
            .failures
            .iter()
            .filter(|failure| lists_rules || !is_rule(&failure.property));

        let mut keys = BTreeSet::new();
        let mut shown = Vec::new();
        for (index, failure) in candidates.enumerate() {
            let is_new_key = keys.insert(&failure.key);
            if is_new_key || index < MAX_SHOWN {
                add_failure(out, failure);
                shown.push(failure.seed);
            }
        }

        // Count from `failing`, because each record stores a limited number of failures.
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

fn add_failure(out: &mut String, failure: &FuzzFailure) {
    let FuzzFailure {
        seed,
        property,
        event,
        time_us,
        detail,
        ..
    } = failure;

    // The description of an expectation already includes the time.
    if property == EXPECTATION {
        let _ = writeln!(out, "seed {seed}: {detail}");
        return;
    }

    // A stack trace may follow, which only the full report shows.
    let detail = detail.lines().next().unwrap_or_default();
    let time = time(*time_us);
    let _ = writeln!(
        out,
        "seed {seed}, event {event} at {time}: {property}: {detail}"
    );
}
