//! The result file of `raftworks fuzz`. Each line is a JSON record that summarizes one range of
//! seeds, and records can be added up into totals.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Write as _};
use std::path::Path;

use raftworks_check::Property;
use raftworks_fuzz::{Verdict, VerdictCounts};
use raftworks_harness::Report;
use raftworks_scenario::replay::fingerprint::engine_digest;
use raftworks_view::i18n::time;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::gaps::Gaps;
use super::run_seed::{EXPECTATION, FuzzFailure, FuzzSource, SeedResult, is_rule};
use super::seeds::SeedRange;
use crate::diagnostic::with_help;
use crate::json_lines::LineReader;
use crate::output::counted;

/// The version of the record format.
const VERSION: u64 = 3;
/// After this many failures, a record stores only new kinds. `failing` still counts every seed.
const MAX_FAILURES: usize = 100;
/// After this many failures, only new kinds are printed as text.
const MAX_SHOWN: usize = 20;

const SAME_SETUP_HELP: &str =
    "use the same scenario, options and Raftworks version for every range";

/// The setup of a search. Only results with equal setups can be combined.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct FuzzSetup {
    source: String,
    engine: String,
    /// The safety property that `--property` selects.
    property: Option<Property>,
}

impl FuzzSetup {
    /// Returns the setup for `source` with this version of the simulator.
    pub(crate) fn of(source: &FuzzSource) -> FuzzSetup {
        FuzzSetup {
            source: source.name(),
            engine: engine_digest().to_string(),
            property: source.property(),
        }
    }
}

impl fmt::Display for FuzzSetup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{}\" (engine {})", self.source, self.engine)
    }
}

/// An inconclusive run. The order is that of the seeds.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
struct InconclusiveRun {
    seed: u64,
    reason: String,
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
    verdicts: VerdictCounts,
    first_inconclusive: Option<InconclusiveRun>,
    /// The number of runs that did not have to recover.
    excused: u64,
    /// The number of failing runs that only broke a rule, although they searched for harm.
    harmless: u64,
    has_known_harm: bool,
    /// The guarantees that the search must check, and that none of these runs did.
    never_checked: Gaps,
    checks_off: Gaps,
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
            verdicts: VerdictCounts::default(),
            first_inconclusive: None,
            excused: 0,
            harmless: 0,
            has_known_harm: false,
            never_checked: Gaps::default(),
            checks_off: Gaps::default(),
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
        let verdict = Verdict::of_run(!result.failures.is_empty(), result.inconclusive);
        self.verdicts.add(verdict);
        if verdict == Verdict::Inconclusive && self.first_inconclusive.is_none() {
            self.first_inconclusive = result.inconclusive.map(|reason| InconclusiveRun {
                seed,
                reason: reason.to_string(),
            });
        }
        self.excused += u64::from(result.is_excused);
        self.harmless += u64::from(result.is_harmless);
        self.has_known_harm |= result.has_known_harm;
        let is_first = seed == self.seeds.from;
        self.never_checked.add(&result.unchecked, is_first);
        self.checks_off.add(&result.checks_off, is_first);
        // Broken rules must leave room for the harm that a later seed may show.
        let limit = if result.is_harmless {
            MAX_FAILURES / 2
        } else {
            MAX_FAILURES
        };
        for failure in result.failures {
            let is_alike = |other: &FuzzFailure| other.property == failure.property;
            if self.failures.len() < limit || !self.failures.iter().any(is_alike) {
                self.failures.push(failure);
            }
        }
    }

    pub(crate) fn to_json(&self) -> Value {
        json!({
            "fuzz": VERSION,
            "engine": self.setup.engine,
            "source": self.setup.source,
            "property": self.setup.property.map(Property::key),
            "from": self.seeds.from,
            "to": self.seeds.to,
            "events": self.events,
            "digest": format!("{:016x}", self.digest),
            "coverage": self.coverage,
            "failing": self.verdicts.failed,
            "inconclusive": self.verdicts.inconclusive,
            "first_inconclusive": self.first_inconclusive,
            "excused": self.excused,
            "harmless": self.harmless,
            "known_harm": self.has_known_harm,
            "never_checked": self.never_checked,
            "checks_off": self.checks_off,
            "failures": self.failures.iter().map(FuzzFailure::to_json).collect::<Vec<_>>(),
        })
    }

    fn from_json(value: &Value) -> Option<FuzzRecord> {
        let number = |name: &str| value[name].as_u64();
        let text = |name: &str| value[name].as_str().map(str::to_owned);
        let coverage = value["coverage"].as_object()?.iter();
        let coverage = coverage.map(|(name, count)| Some((name.clone(), count.as_u64()?)));
        let failures = value["failures"].as_array()?.iter();
        if value["fuzz"] != VERSION {
            return None;
        }
        let from = number("from")?;
        let to = number("to")?;
        let failed = number("failing")?;
        let inconclusive = number("inconclusive")?;
        // A record whose counts do not fit into its range is invalid.
        let passed = to
            .checked_sub(from)?
            .checked_sub(failed)?
            .checked_sub(inconclusive)?;
        let property = match &value["property"] {
            Value::Null => None,
            key => Some(Property::from_name(key.as_str()?)?),
        };
        Some(FuzzRecord {
            setup: FuzzSetup {
                source: text("source")?,
                engine: text("engine")?,
                property,
            },
            seeds: SeedRange { from, to },
            events: number("events")?,
            digest: u64::from_str_radix(&text("digest")?, 16).ok()?,
            coverage: coverage.collect::<Option<_>>()?,
            verdicts: VerdictCounts {
                passed,
                failed,
                inconclusive,
            },
            first_inconclusive: Option::deserialize(&value["first_inconclusive"]).ok()?,
            excused: number("excused").filter(|&excused| excused <= to - from)?,
            harmless: number("harmless").filter(|&harmless| harmless <= failed)?,
            has_known_harm: value["known_harm"].as_bool()?,
            never_checked: Gaps::deserialize(&value["never_checked"]).ok()?,
            checks_off: Option::deserialize(&value["checks_off"])
                .ok()?
                .unwrap_or_default(),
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
    verdicts: VerdictCounts,
    first_inconclusive: Option<InconclusiveRun>,
    /// The number of runs that did not have to recover.
    excused: u64,
    /// The number of failing runs that only broke a rule, although they searched for harm.
    harmless: u64,
    has_known_harm: bool,
    /// The guarantees that the search must check, and that none of these runs did.
    never_checked: Gaps,
    checks_off: Gaps,
    pub(crate) failures: Vec<FuzzFailure>,
    /// The number of seeds that a pass needs. Only an interrupted search has fewer.
    pub(super) min_seeds: u64,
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
        let is_first = self.records.is_empty();
        self.never_checked.add(&record.never_checked, is_first);
        self.checks_off.add(&record.checks_off, is_first);
        self.excused += record.excused;
        self.harmless += record.harmless;
        self.has_known_harm |= record.has_known_harm;
        self.records.insert(index, (record.seeds, record.digest));
        self.events += record.events;
        self.digest = self.digest.wrapping_add(record.digest);
        merge_counts(&mut self.coverage, &record.coverage);
        self.verdicts.merge(record.verdicts);
        let firsts = [
            self.first_inconclusive.take(),
            record.first_inconclusive.clone(),
        ];
        self.first_inconclusive = firsts.into_iter().flatten().min();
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
        self.verdicts.total()
    }

    /// Returns the verdict on the seeds that have results.
    pub(crate) fn verdict(&self) -> Verdict {
        if self.nothing_checked().is_some() || self.shortfall().is_some() {
            return Verdict::Inconclusive;
        }
        self.verdicts.verdict()
    }

    /// Returns why a search without failures has covered too little to pass, if it has.
    fn shortfall(&self) -> Option<String> {
        if self.verdicts.failed > 0 {
            return None;
        }
        if self.seeds() < self.min_seeds {
            return Some(format!("interrupted before {} seeds", self.min_seeds));
        }
        let names = self.never_checked.names(self.seeds()).join(", ");
        (!names.is_empty()).then(|| format!("never checked {names}"))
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

    /// Returns why the results say nothing about what the search was meant to check, if they do not.
    pub(crate) fn nothing_checked(&self) -> Option<String> {
        if self.seeds() == 0 {
            return Some("no seed finished".to_owned());
        }
        let property = self.setup.as_ref()?.property?;
        let evaluations = self
            .coverage
            .get(&format!("property {}", property.number()));
        if self.verdicts.failed > 0 || evaluations.is_some_and(|&count| count > 0) {
            return None;
        }
        Some(format!(
            "nothing in these runs exercised {}",
            property.name()
        ))
    }

    /// Returns the parts of `range` that have no results.
    pub(crate) fn missing(&self, range: SeedRange) -> Vec<SeedRange> {
        range.without(&self.ranges())
    }

    pub(crate) fn to_json(&self, range: SeedRange, verdict: Verdict, coverage: bool) -> Value {
        let gaps = self.missing(range);
        let gaps: Vec<Value> = gaps.iter().map(|gap| json!([gap.from, gap.to])).collect();
        let mut value = json!({
            "source": self.setup.as_ref().map(|setup| &setup.source),
            "engine": self.setup.as_ref().map(|setup| &setup.engine),
            "from": range.from,
            "to": range.to,
            "seeds": self.seeds(),
            "missing": gaps,
            "duplicates": self.duplicates,
            "events": self.events,
            "digest": format!("{:016x}", self.digest),
            "failing": self.verdicts.failed,
            "inconclusive": self.verdicts.inconclusive,
            "first_inconclusive": self.first_inconclusive,
            "excused": self.excused,
            "harmless": self.harmless,
            "known_harm": self.has_known_harm,
            "never_checked": self.never_checked.names(self.seeds()),
            "checks_off": self.checks_off.names(self.seeds()),
            "failures": self.failures.iter().map(FuzzFailure::to_json).collect::<Vec<_>>(),
            "ok": verdict == Verdict::Passed,
            "verdict": verdict.key(),
        });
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
        let runs = counted(self.seeds() as usize, "run");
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
        // Harm leads the report, so the seeds that only broke a rule must not bury it.
        let lists_rules = self.harm_among_rules().is_empty();
        let mut kinds = BTreeSet::new();
        let listed = self
            .failures
            .iter()
            .filter(|failure| lists_rules || !is_rule(&failure.property))
            .enumerate()
            .filter(move |&(i, failure)| kinds.insert(&failure.property) || i < MAX_SHOWN)
            .map(|(_, failure)| failure);
        for failure in listed.clone() {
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
        let hidden = self.verdicts.failed.saturating_sub(shown.len() as u64);
        if hidden > 0 {
            let _ = writeln!(out, "and {}", counted(hidden as usize, "more seed"));
        }
        if self.excused > 0 {
            let _ = writeln!(
                out,
                "recovery waived in {} of {runs}: the settings or faults do not guarantee it",
                self.excused
            );
        }
        if let Some(InconclusiveRun { seed, reason }) = &self.first_inconclusive {
            let runs = counted(self.verdicts.inconclusive as usize, "inconclusive run");
            let _ = writeln!(out, "{runs}, first with seed {seed}: {reason}");
        }
        out
    }

    /// Summarizes the results for the verdict line.
    pub(crate) fn summary(&self, range: SeedRange) -> String {
        if let Some(reason) = self.nothing_checked() {
            return reason;
        }
        let seeds = counted(self.seeds() as usize, "seed");
        let mut summary = match self.verdicts.failed {
            0 => format!("{seeds}, no failures"),
            failing => format!("{failing} of {seeds}"),
        };
        if self.verdicts.inconclusive > 0 {
            let _ = write!(summary, "; {} inconclusive", self.verdicts.inconclusive);
        }
        if let Some(shortfall) = self.shortfall() {
            let _ = write!(summary, "; {shortfall}");
        }
        let missing: u64 = self.missing(range).into_iter().map(SeedRange::count).sum();
        if missing > 0 {
            let _ = write!(summary, "; {} missing", counted(missing as usize, "seed"));
        }
        let harm = Vec::from_iter(self.harm_among_rules()).join(" and ");
        if !harm.is_empty() {
            let _ = write!(summary, "; harm was shown: {harm}");
        } else if self.harmless > 0 && self.harmless == self.verdicts.failed {
            summary += Report::no_harm_text(self.has_known_harm);
        }
        let checks_off = self.checks_off.names(self.seeds()).len();
        if checks_off > 0 && self.verdict() == Verdict::Passed {
            let _ = write!(summary, "; {} off", counted(checks_off, "check"));
        }
        summary
    }

    /// Lists the checks that were off, for results that come from a file.
    pub(crate) fn checks_off_text(&self) -> String {
        let names = self.checks_off.names(self.seeds()).join("; ");
        if names.is_empty() {
            return names;
        }
        format!("checks off: {names}\na new search says why, and how to turn them on\n")
    }

    /// Returns the names of the violated guarantees, if other seeds only broke a rule.
    fn harm_among_rules(&self) -> BTreeSet<&str> {
        let names = self.failures.iter().map(|failure| &*failure.property);
        names
            .filter(|&name| self.harmless > 0 && !is_rule(name) && name != EXPECTATION)
            .collect()
    }
}
