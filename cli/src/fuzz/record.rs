//! Fuzz results: one record per range of seeds, stored as a line of JSON, and their sum.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;

use raftworks_sim::trace::engine;
use raftworks_view::i18n::time;
use serde_json::{Value, json};

use super::examine::{EXPECTATION, Examined, Failure};
use super::seeds::Seeds;
use crate::check::counted;
use crate::diagnostic::with_help;
use crate::lines::Lines;

/// The version of the record format.
const VERSION: u64 = 1;
/// The maximum number of failures stored in a record. `failing` still counts every seed.
const MAX_FAILURES: usize = 100;
/// The maximum number of failures printed as text.
const MAX_SHOWN: usize = 20;

const SAME_SETUP: &str = "use the same scenario, options and Raftworks version for every range";

/// The results for a range of seeds.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Record {
    pub(crate) source: String,
    pub(crate) engine: String,
    pub(crate) seeds: Seeds,
    pub(crate) events: u64,
    /// Combines every seed's digest, independently of how the seeds are split into ranges.
    pub(crate) digest: u64,
    pub(crate) coverage: BTreeMap<String, u64>,
    pub(crate) failing: u64,
    pub(crate) failures: Vec<Failure>,
}

impl Record {
    /// Creates an empty record that starts at seed `from`.
    pub(crate) fn new(source: &str, engine: &str, from: u64) -> Record {
        Record {
            source: source.to_owned(),
            engine: engine.to_owned(),
            seeds: Seeds { from, to: from },
            events: 0,
            digest: 0,
            coverage: BTreeMap::new(),
            failing: 0,
            failures: Vec::new(),
        }
    }

    /// Adds the result of the next seed.
    pub(crate) fn add(&mut self, examined: Examined) {
        let seed = self.seeds.to;
        self.seeds.to += 1;
        self.events += examined.events;
        self.digest = self.digest.wrapping_add(mixed(seed, examined.digest));
        self.failing += u64::from(!examined.failures.is_empty());
        let room = MAX_FAILURES.saturating_sub(self.failures.len());
        self.failures
            .extend(examined.failures.into_iter().take(room));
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
            "failures": self.failures.iter().map(Failure::to_json).collect::<Vec<_>>(),
        })
    }

    fn of(value: &Value) -> Option<Record> {
        let number = |name: &str| value[name].as_u64();
        let text = |name: &str| value[name].as_str().map(str::to_owned);
        let coverage = value["coverage"].as_object()?.iter();
        let coverage = coverage.map(|(name, times)| Some((name.clone(), times.as_u64()?)));
        let failures = value["failures"].as_array()?.iter();
        let (from, to) = (number("from")?, number("to")?);
        (value["fuzz"] == VERSION && from <= to).then_some(())?;
        Some(Record {
            source: text("source")?,
            engine: text("engine")?,
            seeds: Seeds { from, to },
            events: number("events")?,
            digest: u64::from_str_radix(&text("digest")?, 16).ok()?,
            coverage: coverage.collect::<Option<_>>()?,
            failing: number("failing")?,
            failures: failures.map(Failure::of).collect::<Option<_>>()?,
        })
    }
}

/// Reads a result file. A truncated last line, left by a killed process, is ignored.
pub(crate) fn read(path: &Path) -> Result<Vec<Record>, String> {
    let mut lines = Lines::open(path)?;
    let mut records = Vec::new();
    while let Some(value) = lines.next_or_cut()? {
        let record = Record::of(&value);
        records.push(record.ok_or_else(|| {
            lines.error(&format!(
                "expected a result from raftworks fuzz --json-lines (format version {VERSION})"
            ))
        })?);
    }
    Ok(records)
}

/// Hashes a seed together with its digest.
fn mixed(seed: u64, digest: u64) -> u64 {
    let mut hash = seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) ^ digest;
    hash = (hash ^ (hash >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    hash = (hash ^ (hash >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    hash ^ (hash >> 31)
}

fn add_up(sum: &mut BTreeMap<String, u64>, more: &BTreeMap<String, u64>) {
    for (name, times) in more {
        *sum.entry(name.clone()).or_default() += times;
    }
}

/// Totals over several records.
#[derive(Default)]
pub(crate) struct Sum {
    of: Option<(String, String)>,
    records: Vec<(Seeds, u64)>,
    pub(crate) seeds: u64,
    pub(crate) events: u64,
    digest: u64,
    coverage: BTreeMap<String, u64>,
    pub(crate) failing: u64,
    pub(crate) failures: Vec<Failure>,
    /// The number of duplicate records that were ignored.
    pub(crate) repeated: u64,
}

impl Sum {
    /// Adds a record from the file `name`. An exact duplicate is ignored; any other overlap is
    /// an error.
    pub(crate) fn add(&mut self, record: &Record, name: &str) -> Result<(), String> {
        let of = (record.source.clone(), record.engine.clone());
        let known = self.of.get_or_insert_with(|| of.clone());
        if *known != of {
            let (seeds, ((source, engine), (other, other_engine))) = (record.seeds, (of, known));
            return Err(with_help(
                &format!(
                    "{name}: cannot merge seeds {seeds} of \"{source}\" (engine {engine}) with \
                     results of \"{other}\" (engine {other_engine})"
                ),
                SAME_SETUP,
            ));
        }
        let place = self
            .records
            .partition_point(|(seeds, _)| *seeds < record.seeds);
        if self.records.get(place) == Some(&(record.seeds, record.digest)) {
            self.repeated += 1;
            return Ok(());
        }
        let before = place
            .checked_sub(1)
            .and_then(|place| self.records.get(place));
        let around = before.into_iter().chain(self.records.get(place));
        for (other, _) in around {
            if other.from < record.seeds.to && record.seeds.from < other.to {
                return Err(format!(
                    "{name}: seeds {} overlap with {other}",
                    record.seeds
                ));
            }
        }
        self.records.insert(place, (record.seeds, record.digest));
        self.seeds += record.seeds.count();
        self.events += record.events;
        self.digest = self.digest.wrapping_add(record.digest);
        add_up(&mut self.coverage, &record.coverage);
        self.failing += record.failing;
        self.failures.extend(record.failures.iter().cloned());
        self.failures.sort_by_key(|failure| failure.seed);
        Ok(())
    }

    /// Checks that the records come from `source` and from this version of the simulator.
    pub(crate) fn check_source(&self, source: &str) -> Result<(), String> {
        let own = (source.to_owned(), engine().to_string());
        match &self.of {
            Some(of) if *of != own => Err(with_help(
                &format!(
                    "cannot resume \"{}\" (engine {}) from results of \"{}\" (engine {})",
                    own.0, own.1, of.0, of.1
                ),
                SAME_SETUP,
            )),
            _ => Ok(()),
        }
    }

    /// Returns the sorted ranges that have results.
    pub(crate) fn ranges(&self) -> Vec<Seeds> {
        self.records.iter().map(|(seeds, _)| *seeds).collect()
    }

    /// Returns the smallest range that contains every record.
    pub(crate) fn span(&self) -> Option<Seeds> {
        let from = self.records.first()?.0.from;
        let to = self.records.iter().map(|(seeds, _)| seeds.to).max()?;
        Some(Seeds { from, to })
    }

    /// Returns the parts of `range` that have no results.
    pub(crate) fn missing(&self, range: Seeds) -> Vec<Seeds> {
        range.without(&self.ranges()).0
    }

    pub(crate) fn to_json(&self, range: Seeds, passed: bool, coverage: bool) -> Value {
        let gaps = self.missing(range);
        let gaps: Vec<Value> = gaps.iter().map(|gap| json!([gap.from, gap.to])).collect();
        let mut value = json!({
            "source": self.of.as_ref().map(|of| &of.0),
            "engine": self.of.as_ref().map(|of| &of.1),
            "from": range.from,
            "to": range.to,
            "seeds": self.seeds,
            "missing": gaps,
            "repeated": self.repeated,
            "events": self.events,
            "digest": format!("{:016x}", self.digest),
            "failing": self.failing,
            "failures": self.failures.iter().map(Failure::to_json).collect::<Vec<_>>(),
            "ok": passed,
        });
        if coverage {
            value["coverage"] = json!(self.coverage);
        }
        value
    }

    /// Formats everything that precedes the verdict line.
    pub(crate) fn to_text(&self, range: Seeds, coverage: bool) -> String {
        let source = self.of.as_ref().map_or("no results", |of| &of.0);
        let runs = counted(self.seeds as usize, "run");
        let mut out = format!("{source}, seeds {range}: {runs}, {} events\n", self.events);
        for gap in self.missing(range) {
            let _ = writeln!(out, "missing: seeds {gap}");
        }
        if self.repeated > 0 {
            let duplicates = counted(self.repeated as usize, "duplicate result");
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
            let Failure {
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
    pub(crate) fn summary(&self, range: Seeds) -> String {
        let seeds = counted(self.seeds as usize, "seed");
        let mut summary = match self.failing {
            0 => format!("{seeds}, no failures"),
            failing => format!("{failing} of {seeds}"),
        };
        let missing: u64 = self.missing(range).into_iter().map(Seeds::count).sum();
        if missing > 0 {
            let _ = write!(summary, "; {} missing", counted(missing as usize, "seed"));
        }
        summary
    }
}
