//! Formats a [`Tally`] for the end of a report, such as `200 seeds, no failures; 2 checks off`.

use raftworks_check::liveness;
use raftworks_fuzz::{Scope, UntestedLine, Verdict};

use super::{SeedQuota, Tally};
use crate::layout::{shorten, wrap};

impl Tally {
    /// Returns the text that follows the verdict on the last line.
    pub fn summary(&self, quota: SeedQuota) -> String {
        if let Some(reason) = self.nothing_checked() {
            let mut parts = vec![reason];
            parts.extend(self.set_aside_part());
            parts.extend(skipped_faults_text(self.account.skipped_faults()));
            return parts.join("; ");
        }

        let mut parts = self.failure_parts();
        parts.extend(self.set_aside_part());
        if self.inconclusive > 0 {
            parts.push(format!("{} inconclusive", self.inconclusive));
        }
        parts.extend(self.shortfall(quota));
        if quota.missing > 0 {
            parts.push(format!("{} missing", counted(quota.missing, "seed")));
        }
        parts.extend(skipped_faults_text(self.account.skipped_faults()));
        if self.failing == 0 {
            parts.extend(self.account.objections(Scope::Search));
            parts.extend(self.account.remark(Scope::Search));
            // The shortfall may have named it.
            if !self
                .never_checked
                .names(self.seeds)
                .contains(&liveness::NAME)
            {
                parts.extend(self.unchecked_recovery_part());
            }
        }

        // Only a pass could be taken to promise more than was checked.
        if self.verdict(quota) == Verdict::Passed {
            parts.extend(self.caveats.iter().cloned());
            let checks_off = self.checks_off.names(self.seeds).len() as u64;
            if checks_off > 0 {
                parts.push(format!("{} off", counted(checks_off, "check")));
            }
        }

        parts.join("; ") + self.no_harm_suffix()
    }

    fn failure_parts(&self) -> Vec<String> {
        let seeds = counted(self.seeds, "seed");
        let Some((first, others)) = self.failing_by_key.split_first() else {
            return vec![format!("{seeds}, {}", self.no_failures_text())];
        };

        let mut parts = vec![format!("{} in {} of {seeds}", first.name, first.runs)];
        let other_runs: u64 = others.iter().map(|other| other.runs).sum();
        if other_runs > 0 {
            parts.push(format!("other failures in {other_runs}"));
        }
        parts
    }

    fn set_aside_part(&self) -> Option<String> {
        if self.set_aside == 0 {
            return None;
        }

        let mut part = format!("{} ended at a known failure", self.set_aside);
        if self.failing == 0 && self.is_mostly_set_aside() {
            part += " (more than half)";
        }
        Some(part)
    }

    pub(crate) fn unchecked_recovery_part(&self) -> Option<String> {
        if !self.unchecked_recovery {
            return None;
        }
        if self.excused == self.seeds {
            return Some("liveness waived in every run".to_owned());
        }

        // The last line already counts these runs.
        if self.inconclusive + self.set_aside >= self.seeds {
            return None;
        }
        Some(format!("never checked {}", liveness::NAME))
    }

    /// Lists the failures by key, unless the last line already says everything.
    pub fn failures_text(&self) -> String {
        if self.failing_by_key.len() < 2 {
            return String::new();
        }

        let mut text = "Failures:\n".to_owned();
        for failing in &self.failing_by_key {
            let key = shorten(&failing.key);
            let runs = counted(failing.runs, "run");
            let seed = failing.seed;
            text += &wrap(&format!("  {key} in {runs}, first with seed {seed}"));
        }
        text
    }

    /// Returns the line that precedes `verdict`, if that is a pass without the library's own
    /// replies.
    pub fn replies_note(&self, verdict: Verdict) -> &'static str {
        if verdict != Verdict::Passed || !self.unseen_replies {
            return "";
        }
        "The library's own replies were not seen. If it answers clients, call `acknowledge`.\n"
    }

    pub(crate) fn no_failures_text(&self) -> &'static str {
        if self.known_failures {
            "only known failures"
        } else {
            "no failures"
        }
    }

    pub(crate) fn no_harm_suffix(&self) -> &'static str {
        if self.harmless == 0 || self.harmless < self.failing {
            return "";
        }
        if self.known_harm {
            return "; an invariant was violated, but no harm was shown beyond the known failures";
        }
        "; an invariant was violated, but no harm was shown"
    }
}

/// Returns the part of a last line that counts the faults whose selectors matched no server.
pub fn skipped_faults_text(count: u64) -> Option<String> {
    if count == 0 {
        return None;
    }
    let faults = counted(count, "fault");
    Some(format!("{faults} skipped (no matching server)"))
}

/// Lists the `lines` that keep a result from being a pass, each with its reason.
pub fn untested_lines_text(lines: &[UntestedLine]) -> String {
    let rows = lines.iter();
    rows.map(|UntestedLine { line, reason }| wrap(&format!("? line {line}: {reason}")))
        .collect()
}

pub(crate) fn counted(count: u64, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
