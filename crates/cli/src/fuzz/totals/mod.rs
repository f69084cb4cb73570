//! Adds up the records of a search, which may come from several result files.

mod text;

use std::collections::BTreeMap;
use std::path::Path;

use raftworks_fuzz::Verdict;
use raftworks_harness::{SeedQuota, Tally};
use serde_json::{Value, json};

use super::failure::FuzzFailure;
use super::result_file::{self, FuzzRecord};
use super::run_seed::FuzzSource;
use super::seeds::SeedRange;
use super::setup::FuzzSetup;
use crate::diagnostic::with_help;

/// The sum of records that have the same setup and disjoint seeds.
#[derive(Default)]
pub(crate) struct FuzzTotals {
    /// The setup that the records share, or `None` before the first record.
    setup: Option<FuzzSetup>,
    /// The digest of each record, by which a duplicate is recognized.
    records: BTreeMap<SeedRange, u64>,
    pub(crate) events: u64,
    digest: u64,
    coverage: BTreeMap<String, u64>,
    pub(crate) tally: Tally,
    /// The failures by their seed, and then by the order in which they were added.
    failures: BTreeMap<(u64, usize), FuzzFailure>,
    /// The number of duplicate records that were ignored.
    pub(crate) duplicates: u64,
}

impl FuzzTotals {
    /// Adds the records of a result file.
    pub(crate) fn add_file(&mut self, path: &Path) -> Result<(), String> {
        let name = path.display().to_string();
        result_file::read(path, |record| self.add(record, &name))
    }

    /// Adds a record from the file `name`. An exact duplicate is ignored; any other overlap is
    /// an error.
    pub(crate) fn add(&mut self, record: &FuzzRecord, name: &str) -> Result<(), String> {
        let expected = self.setup.get_or_insert_with(|| record.setup.clone());
        if *expected != record.setup {
            let FuzzRecord { seeds, setup, .. } = record;
            let problem =
                format!("{name}: cannot merge seeds {seeds} of {setup} with results of {expected}");
            let help = format!(
                "{}; run them again with the same setup as the others, or merge each search on its own",
                setup.difference(expected)
            );
            return Err(with_help(&problem, &help));
        }

        if self.records.get(&record.seeds) == Some(&record.digest) {
            self.duplicates += 1;
            return Ok(());
        }

        // The records are sorted and disjoint, so checking the two neighbors is enough.
        let before = self.records.range(..record.seeds).next_back();
        let after = self.records.range(record.seeds..).next();
        for (other, _) in before.into_iter().chain(after) {
            if other.from < record.seeds.to && record.seeds.from < other.to {
                return Err(format!(
                    "{name}: seeds {} overlap with {other}",
                    record.seeds
                ));
            }
        }

        self.records.insert(record.seeds, record.digest);
        self.events += record.events;
        self.digest = self.digest.wrapping_add(record.digest);
        merge_counts(&mut self.coverage, &record.coverage);
        self.tally.merge(&record.tally);
        for failure in &record.failures {
            let key = (failure.seed, self.failures.len());
            self.failures.insert(key, failure.clone());
        }
        Ok(())
    }

    /// Checks that the records come from `source` and from this version of the simulator.
    pub(crate) fn check_source(&self, source: &FuzzSource) -> Result<(), String> {
        let current = FuzzSetup::of(source);
        match &self.setup {
            Some(saved) if *saved != current => {
                let problem = format!("cannot resume {current} from results of {saved}");
                let help = format!(
                    "{}; to start over, name a new file after --json-lines, or delete this one first",
                    current.difference(saved)
                );
                Err(with_help(&problem, &help))
            }
            _ => Ok(()),
        }
    }

    /// Returns the number of seeds that have results.
    pub(crate) fn seeds(&self) -> u64 {
        self.tally.seeds
    }

    /// Returns the failures, sorted by seed.
    pub(crate) fn failures(&self) -> impl ExactSizeIterator<Item = &FuzzFailure> {
        self.failures.values()
    }

    /// Returns the sorted ranges that have results.
    pub(crate) fn ranges(&self) -> Vec<SeedRange> {
        self.records.keys().copied().collect()
    }

    /// Returns the smallest range that contains every record.
    pub(crate) fn span(&self) -> Option<SeedRange> {
        let from = self.records.keys().next()?.from;
        let to = self.records.keys().map(|seeds| seeds.to).max()?;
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

    /// Warns if the verdict cannot take skipped faults into account.
    pub(crate) fn warn_of_missing_counts(&self) {
        if self.lacks_fault_counts() {
            crate::output::warning(
                "an earlier version of Raftworks wrote these results, and did not check for skipped \
                 faults or waived liveness; run the search again for that",
            );
        }
    }

    fn lacks_fault_counts(&self) -> bool {
        self.setup
            .as_ref()
            .is_some_and(FuzzSetup::lacks_fault_counts)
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
        value["failures"] = json!(self.failures().collect::<Vec<_>>());

        // The tally stores each missed check with the number of seeds from which it is worth
        // reporting. That total is now final, so keep just the names that reach it.
        value["never_checked"] = json!(self.tally.never_checked.names(self.seeds()));
        value["checks_off"] = json!(self.tally.checks_off.names(self.seeds()));

        // The records store the account in a form that merges. What follows from it is now final.
        if let Some(fields) = value.as_object_mut() {
            fields.retain(|name, _| !matches!(name.as_str(), "idle_steps" | "flaws"));
        }
        value["untested_lines"] = json!(self.tally.untested_lines());
        value["skipped_faults"] = json!(self.tally.account.skipped_faults());
        if self.lacks_fault_counts() {
            value["skipped_faults"] = Value::Null;
            value["fault_steps"] = Value::Null;
        }

        value["ok"] = json!(verdict == Verdict::Passed);
        value["verdict"] = json!(verdict.key());
        value["summary"] = json!(self.tally.summary(quota));
        if coverage {
            value["coverage"] = json!(self.coverage);
        }
        value
    }
}

fn merge_counts(sum: &mut BTreeMap<String, u64>, more: &BTreeMap<String, u64>) {
    for (name, count) in more {
        *sum.entry(name.clone()).or_default() += count;
    }
}
