//! The result file of `raftworks fuzz`. Each line is a JSON record that summarizes one range of
//! seeds, and records can be added up into totals.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;

use raftworks_sim::Property;
use raftworks_sim::replay::fingerprint::engine_digest;
use raftworks_view::i18n::time;
use serde_json::{Value, json};

use super::run_seed::{EXPECTATION, FuzzFailure, SeedResult};
use super::seeds::SeedRange;
use crate::diagnostic::with_help;
use crate::json_lines::LineReader;
use crate::output::counted;

/// The version of the record format.
const VERSION: u64 = 1;
/// The maximum number of failures stored in a record. `failing` still counts every seed.
const MAX_FAILURES: usize = 100;
/// The maximum number of failures printed as text.
const MAX_SHOWN: usize = 20;

const SAME_SETUP_HELP: &str =
    "use the same scenario, options and Raftworks version for every range";

/// The results for a range of seeds.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct FuzzRecord {
    pub(crate) source: String,
    pub(crate) engine: String,
    pub(crate) seeds: SeedRange,
    pub(crate) events: u64,
    /// Combines every seed's digest, independently of how the seeds are split into ranges.
    pub(crate) digest: u64,
    pub(crate) coverage: BTreeMap<String, u64>,
    pub(crate) failing: u64,
    pub(crate) failures: Vec<FuzzFailure>,
}

impl FuzzRecord {
    /// Creates an empty record that starts at seed `from`.
    pub(crate) fn new(source: &str, engine: &str, from: u64) -> FuzzRecord {
        FuzzRecord {
            source: source.to_owned(),
            engine: engine.to_owned(),
            seeds: SeedRange { from, to: from },
            events: 0,
            digest: 0,
            coverage: BTreeMap::new(),
            failing: 0,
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
        self.failing += u64::from(!result.failures.is_empty());
        let capacity = MAX_FAILURES.saturating_sub(self.failures.len());
        self.failures
            .extend(result.failures.into_iter().take(capacity));
    }

    pub(crate) fn to_json(&self) -> Value {
        json!({
            "fuzz": VERSION,
            "engine": self.engine,
            "source": self.source,
            "from": self.seeds.from,
            "to": self.seeds.to,
            "events": self.events,
            "digest": format!("{:016x}", self.digest),
            "coverage": self.coverage,
            "failing": self.failing,
            "failures": self.failures.iter().map(FuzzFailure::to_json).collect::<Vec<_>>(),
        })
    }

    fn from_json(value: &Value) -> Option<FuzzRecord> {
        let number = |name: &str| value[name].as_u64();
        let text = |name: &str| value[name].as_str().map(str::to_owned);
        let coverage = value["coverage"].as_object()?.iter();
        let coverage = coverage.map(|(name, count)| Some((name.clone(), count.as_u64()?)));
        let failures = value["failures"].as_array()?.iter();
        let (from, to) = (number("from")?, number("to")?);
        (value["fuzz"] == VERSION && from <= to).then_some(())?;
        Some(FuzzRecord {
            source: text("source")?,
            engine: text("engine")?,
            seeds: SeedRange { from, to },
            events: number("events")?,
            digest: u64::from_str_radix(&text("digest")?, 16).ok()?,
            coverage: coverage.collect::<Option<_>>()?,
            failing: number("failing")?,
            failures: failures
                .map(FuzzFailure::from_json)
                .collect::<Option<_>>()?,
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
    let mut hash = seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) ^ digest;
    hash = (hash ^ (hash >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    hash = (hash ^ (hash >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    hash ^ (hash >> 31)
}

fn merge_counts(sum: &mut BTreeMap<String, u64>, more: &BTreeMap<String, u64>) {
    for (name, count) in more {
        *sum.entry(name.clone()).or_default() += count;
    }
}

/// Totals over several records.
#[derive(Default)]
pub(crate) struct FuzzTotals {
    source_and_engine: Option<(String, String)>,
    records: Vec<(SeedRange, u64)>,
    pub(crate) seeds: u64,
    pub(crate) events: u64,
    digest: u64,
    coverage: BTreeMap<String, u64>,
    pub(crate) failing: u64,
    pub(crate) failures: Vec<FuzzFailure>,
    /// The number of duplicate records that were ignored.
    pub(crate) duplicates: u64,
}

impl FuzzTotals {
    /// Adds a record from the file `name`. An exact duplicate is ignored; any other overlap is
    /// an error.
    pub(crate) fn add(&mut self, record: &FuzzRecord, name: &str) -> Result<(), String> {
        let source_and_engine = (record.source.clone(), record.engine.clone());
        let expected = self
            .source_and_engine
            .get_or_insert_with(|| source_and_engine.clone());
        if *expected != source_and_engine {
            let (seeds, ((source, engine), (other, other_engine))) =
                (record.seeds, (source_and_engine, expected));
            return Err(with_help(
                &format!(
                    "{name}: cannot merge seeds {seeds} of \"{source}\" (engine {engine}) with \
                     results of \"{other}\" (engine {other_engine})"
                ),
                SAME_SETUP_HELP,
            ));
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
        self.seeds += record.seeds.count();
        self.events += record.events;
        self.digest = self.digest.wrapping_add(record.digest);
        merge_counts(&mut self.coverage, &record.coverage);
        self.failing += record.failing;
        self.failures.extend(record.failures.iter().cloned());
        self.failures.sort_by_key(|failure| failure.seed);
        Ok(())
    }

    /// Checks that the records come from `source` and from this version of the simulator.
    pub(crate) fn check_source(&self, source: &str) -> Result<(), String> {
        let current = (source.to_owned(), engine_digest().to_string());
        match &self.source_and_engine {
            Some(setup) if *setup != current => Err(with_help(
                &format!(
                    "cannot resume \"{}\" (engine {}) from results of \"{}\" (engine {})",
                    current.0, current.1, setup.0, setup.1
                ),
                SAME_SETUP_HELP,
            )),
            _ => Ok(()),
        }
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

    /// Returns why the results say nothing about `property`, or about any property if it is `None`.
    pub(crate) fn nothing_checked(&self, property: Option<Property>) -> Option<String> {
        let is_unchecked = |property: &Property| {
            let count = self
                .coverage
                .get(&format!("property {}", property.number()));
            self.failing == 0 && count.is_none_or(|count| *count == 0)
        };
        if self.seeds == 0 {
            return Some("no seed finished".to_owned());
        }
        let name = property.filter(is_unchecked)?.name();
        Some(format!("nothing in these runs exercised {name}"))
    }

    /// Returns the parts of `range` that have no results.
    pub(crate) fn missing(&self, range: SeedRange) -> Vec<SeedRange> {
        range.without(&self.ranges())
    }

    pub(crate) fn to_json(&self, range: SeedRange, passed: bool, coverage: bool) -> Value {
        let gaps = self.missing(range);
        let gaps: Vec<Value> = gaps.iter().map(|gap| json!([gap.from, gap.to])).collect();
        let mut value = json!({
            "source": self.source_and_engine.as_ref().map(|setup| &setup.0),
            "engine": self.source_and_engine.as_ref().map(|setup| &setup.1),
            "from": range.from,
            "to": range.to,
            "seeds": self.seeds,
            "missing": gaps,
            "duplicates": self.duplicates,
            "events": self.events,
            "digest": format!("{:016x}", self.digest),
            "failing": self.failing,
            "failures": self.failures.iter().map(FuzzFailure::to_json).collect::<Vec<_>>(),
            "ok": passed,
        });
        if coverage {
            value["coverage"] = json!(self.coverage);
        }
        value
    }

    /// Formats everything that precedes the verdict line.
    pub(crate) fn to_text(&self, range: SeedRange, coverage: bool) -> String {
        let source = self
            .source_and_engine
            .as_ref()
            .map_or("no results", |setup| &setup.0);
        let runs = counted(self.seeds as usize, "run");
        let mut out = format!("{source}, seeds {range}: {runs}, {} events\n", self.events);
        for gap in self.missing(range) {
            let _ = writeln!(out, "missing: seeds {gap}");
        }
        if self.duplicates > 0 {
            let duplicates = counted(self.duplicates as usize, "duplicate result");
            let _ = writeln!(out, "ignored {duplicates}");
        }
        let _ = writeln!(out, "digest {:016x}", self.digest);
        if coverage {
            out.push_str("coverage:\n");
            for (name, count) in &self.coverage {
                let _ = writeln!(out, "{count:>12}  {name}");
            }
        }
        for failure in self.failures.iter().take(MAX_SHOWN) {
            let FuzzFailure {
                seed,
                property,
                event,
                time_us,
                detail,
            } = failure;
            // The description of an expectation already includes the time.
            let _ = if property == EXPECTATION {
                writeln!(out, "seed {seed}: {detail}")
            } else {
                let time = time(*time_us);
                writeln!(
                    out,
                    "seed {seed}, event {event} at {time}: {property}: {detail}"
                )
            };
        }
        // Count from `failing`, because each record stores a limited number of failures.
        let mut shown: Vec<u64> = self
            .failures
            .iter()
            .take(MAX_SHOWN)
            .map(|it| it.seed)
            .collect();
        shown.dedup();
        let hidden = self.failing.saturating_sub(shown.len() as u64);
        if hidden > 0 {
            let _ = writeln!(out, "and {}", counted(hidden as usize, "more seed"));
        }
        out
    }

    /// Summarizes the results for the verdict line.
    pub(crate) fn summary(&self, range: SeedRange) -> String {
        let seeds = counted(self.seeds as usize, "seed");
        let mut summary = match self.failing {
            0 => format!("{seeds}, no failures"),
            failing => format!("{failing} of {seeds}"),
        };
        let missing: u64 = self.missing(range).into_iter().map(SeedRange::count).sum();
        if missing > 0 {
            let _ = write!(summary, "; {} missing", counted(missing as usize, "seed"));
        }
        summary
    }
}
