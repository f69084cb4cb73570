//! The result file of `raftworks fuzz`. Each line is a JSON record that summarizes one range of
//! seeds.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use raftworks_harness::Tally;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::command_digest::CommandDigest;
use super::failure::FuzzFailure;
use super::run_seed::SeedResult;
use super::seeds::SeedRange;
use super::setup::FuzzSetup;
use crate::diagnostic::with_help;
use crate::input::TextFile;
use crate::json_lines::{LineReader, MAX_LINE_BYTES};

const VERSION: u64 = 5;
/// The text with which every line starts.
const LINE_START: &str = r#"{"caveats":"#;
/// After this many failures, a record stores only new kinds. `failing` still counts every seed.
const MAX_FAILURES: usize = 100;

/// The results for a range of seeds, which are one line of the file.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct FuzzRecord {
    #[serde(rename = "fuzz")]
    version: u64,
    #[serde(flatten)]
    pub(super) setup: FuzzSetup,
    /// Present in the search of a program.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) command: Option<CommandDigest>,
    #[serde(flatten)]
    pub(crate) seeds: SeedRange,
    pub(crate) events: u64,
    /// Combines every seed's digest, independently of how the seeds are split into ranges.
    #[serde(with = "hex")]
    pub(crate) digest: u64,
    pub(crate) coverage: BTreeMap<String, u64>,
    #[serde(flatten)]
    pub(super) tally: Tally,
    pub(crate) failures: Vec<FuzzFailure>,
}

impl FuzzRecord {
    /// Creates an empty record that starts at seed `from`.
    pub(super) fn new(setup: &FuzzSetup, from: u64) -> FuzzRecord {
        FuzzRecord {
            version: VERSION,
            setup: setup.clone(),
            command: None,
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

        // A harmless seed broke one of Raft's rules, but violated no guarantee. Its lower limit
        // leaves room for later seeds that do violate one.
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

    /// Decodes one line of a file, unless it is no valid record.
    fn from_json(value: &Value) -> Option<FuzzRecord> {
        let mut record = FuzzRecord::deserialize(value).ok()?;
        if !record.is_valid() {
            return None;
        }

        // Earlier versions stored only the counts from which this follows.
        if value.get("unchecked_recovery").is_none() {
            let tally = &mut record.tally;
            let is_unchecked = tally.inconclusive >= tally.seeds - tally.excused;
            tally.unchecked_recovery = is_unchecked && record.setup.is_for_liveness();
        }
        Some(record)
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

/// Passes each record of a result file to `on_record`. A truncated last line, left by a killed
/// process, is ignored.
pub(super) fn read(
    path: &Path,
    mut on_record: impl FnMut(&FuzzRecord) -> Result<(), String>,
) -> Result<(), String> {
    let mut lines = LineReader::open(path)?;
    while let Some(value) = lines.next_ignoring_truncation()? {
        let Some(record) = FuzzRecord::from_json(&value) else {
            return Err(lines.error(&format!(
                "expected a result from raftworks fuzz --json-lines (format version {VERSION})"
            )));
        };
        on_record(&record)?;
    }
    Ok(())
}

/// Fails if writing results to `path` would destroy something else. `--json` takes no value, so
/// `--json-lines` is easily put in front of the scenario.
pub(super) fn refuse_other_file(path: &Path) -> Result<(), String> {
    if !has_contents(path) || holds_results(&as_input(path))? {
        return Ok(());
    }
    Err(with_help(
        &format!(
            "refusing to overwrite {}, which holds no fuzz results",
            path.display()
        ),
        "--json-lines takes the name of the file to write, as in --json-lines results.jsonl",
    ))
}

/// Fails if `path` holds a result that the search of `seeds` with `setup` would not write again.
/// Without `seeds`, the search may stop before any of them.
pub(super) fn refuse_other_search(
    path: &Path,
    setup: &FuzzSetup,
    seeds: Option<SeedRange>,
) -> Result<(), String> {
    const START_OVER: &str = "name a new file after --json-lines, or delete this one first";
    if !has_contents(path) {
        return Ok(());
    }
    let refuse = |contents: &str, help: &str| {
        let problem = format!(
            "refusing to overwrite {}, which holds {contents}",
            path.display()
        );
        Err(with_help(&problem, help))
    };

    let mut other_setup = None;
    let mut span: Option<SeedRange> = None;
    let reading = read(&as_input(path), |record| {
        if record.setup != *setup {
            other_setup.get_or_insert_with(|| record.setup.clone());
        }
        let span = span.get_or_insert(record.seeds);
        span.from = span.from.min(record.seeds.from);
        span.to = span.to.max(record.seeds.to);
        Ok(())
    });

    if reading.is_err() {
        return refuse("lines that this version cannot read", START_OVER);
    }
    if let Some(other) = other_setup {
        let help = format!("{}; {START_OVER}", setup.difference(&other));
        return refuse(&format!("the results of another search: {other}"), &help);
    }
    let Some(span) = span else {
        return Ok(());
    };

    let contents = match seeds {
        Some(seeds) if seeds.from <= span.from && span.to <= seeds.to => return Ok(()),
        Some(seeds) => format!("results for seeds {span}, but this search covers {seeds}"),
        None => format!("results for seeds {span}, but a search without --seeds can stop sooner"),
    };
    let help = format!("to add to them, use --resume with --seeds; to start over, {START_OVER}");
    refuse(&contents, &help)
}

fn has_contents(path: &Path) -> bool {
    path.metadata()
        .is_ok_and(|file| file.is_file() && file.len() > 0)
}

/// Returns the path that reads an output. As an output, `-` is a file and not standard input.
fn as_input(path: &Path) -> PathBuf {
    Path::new(".").join(path)
}

/// Returns whether a file starts with a record of any version, or with a truncated one. A byte
/// order mark alone also counts, because nothing can be lost.
fn holds_results(path: &Path) -> Result<bool, String> {
    let start = TextFile::read_start(path, MAX_LINE_BYTES)?.text;
    if start.is_empty() || start.starts_with(LINE_START) {
        return Ok(true);
    }
    // Another tool may have rewritten the lines.
    let first = start.trim_start().lines().next().unwrap_or_default();
    Ok(serde_json::from_str::<Value>(first).is_ok_and(|record| record["fuzz"].is_u64()))
}

fn hash_seed_and_digest(seed: u64, digest: u64) -> u64 {
    // 2^64 divided by the golden ratio, which spreads consecutive seeds over all bits.
    const GOLDEN_GAMMA: u64 = 0x9E37_79B9_7F4A_7C15;

    raftworks_sim::digest::avalanche(seed.wrapping_mul(GOLDEN_GAMMA) ^ digest)
}
