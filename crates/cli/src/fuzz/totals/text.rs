//! Formats the totals of a search as text.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use raftworks_harness::{InconclusiveRun, untested_lines_text, wrap};
use raftworks_view::i18n::time;

use super::FuzzTotals;
use crate::fuzz::failure::{EXPECTATION, FuzzFailure, is_rule};
use crate::fuzz::seeds::SeedRange;
use crate::output::counted;

/// After this many failures, only new kinds are printed as text.
const MAX_SHOWN: usize = 20;

impl FuzzTotals {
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
            .failures()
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
        out.push_str(&untested_lines_text(&self.tally.untested_lines()));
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
