//! The account of a scenario's lines: which steps took effect, and which lines cannot test what
//! they say. A run or a search without a failure passes only if its account is in order.
//!
//! - `monitor`: follows one run, and draws up its account.
//! - `faults`: tells faults from other actions.
//! - `advice`: says why a step had no effect, and what to write instead.

mod advice;
mod faults;
mod monitor;

use serde::{Deserialize, Serialize};

pub use self::monitor::AccountMonitor;

/// The account of one scenario in any number of runs. It is empty for a random scenario.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Account {
    /// The faults that took effect or matched no server, sorted by step.
    #[serde(default)]
    fault_steps: Vec<FaultStep>,
    /// The lines whose action took effect in no run, sorted by step.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    idle_steps: Vec<IdleStep>,
    /// The lines that cannot test what they say, whatever the seed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    flaws: Vec<UntestedLine>,
}

/// The results of one step that injects a fault. A repeating step can have several in one run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct FaultStep {
    /// The position among the scenario's steps. Unlike the line, it does not depend on comments.
    step: usize,
    line: u32,
    /// The number of times that the fault took effect.
    applied: u64,
    /// The number of times that it was skipped because a selector matched no server.
    skipped: u64,
}

/// A line whose action never took effect.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct IdleStep {
    /// The position of the line's first step.
    step: usize,
    line: u32,
    need: Need,
    /// `None` if every run had canceled the step or ruled out its trigger.
    reason: Option<String>,
}

/// The condition under which a pass needs a step to have taken effect.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Need {
    /// A fault in a file with expectations, which presume it.
    Always,
    /// A fault in a file without expectations, which must test at least one.
    IfNoOtherFault,
    /// Any other step. It may be meant to fail, like a membership change that must be refused.
    Never,
}

/// A line that keeps a result from being a pass.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct UntestedLine {
    /// The line in the scenario's text.
    pub line: u32,
    /// The problem, and the text to write instead.
    pub reason: String,
}

/// The kind of test that an account belongs to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Scope {
    /// A single run, whose seed may not suit each fault.
    Run,
    /// A search, in some run of which each fault must find its servers.
    Search,
}

impl Account {
    /// Adds the account of other runs of the same scenario. Both must have at least one run.
    pub fn merge(&mut self, other: &Account) {
        // A comment may have moved the lines before a search was resumed, so `other` has the say.
        for new in &other.fault_steps {
            let own = self.fault_step(new.step, new.line);
            own.line = new.line;
            own.applied = own.applied.saturating_add(new.applied);
            own.skipped = own.skipped.saturating_add(new.skipped);
        }
        self.flaws.clone_from(&other.flaws);

        // One run in which a step takes effect is enough.
        self.idle_steps.retain_mut(|own| {
            let idle = &other.idle_steps;
            let Ok(position) = idle.binary_search_by_key(&own.step, |new| new.step) else {
                return false;
            };
            let new = &idle[position];
            own.line = new.line;
            // Any choice will do that does not depend on the order of the runs.
            own.reason = own.reason.iter().chain(&new.reason).min().cloned();
            true
        });
    }

    /// Returns the number of times that a fault was skipped because it matched no server.
    pub fn skipped_faults(&self) -> u64 {
        let counts = self.fault_steps.iter().map(|step| step.skipped);
        counts.fold(0, u64::saturating_add)
    }

    /// Returns whether a step has not taken effect yet, so that another run could add something.
    pub fn has_idle_steps(&self) -> bool {
        !self.idle_steps.is_empty()
    }

    /// Returns whether the scenario has tested what it says.
    pub fn is_in_order(&self, scope: Scope) -> bool {
        self.flaws.is_empty() && self.missing_faults(scope).is_empty()
    }

    /// Returns the lines that keep the result from being a pass, in the order of the text.
    pub fn untested_lines(&self, scope: Scope) -> Vec<UntestedLine> {
        let mut lines = self.flaws.clone();
        lines.extend(self.missing_faults(scope));
        lines.sort_by_key(|untested| untested.line);
        lines
    }

    /// Names the [untested lines](Account::untested_lines), as parts of a report's last line.
    pub fn objections(&self, scope: Scope) -> Vec<String> {
        let numbers = |lines: &[UntestedLine]| -> Vec<u32> {
            let mut numbers: Vec<u32> = lines.iter().map(|untested| untested.line).collect();
            numbers.sort_unstable();
            numbers
        };

        let mut parts = Vec::from_iter(never_took_effect(
            "fault",
            &numbers(&self.missing_faults(scope)),
        ));
        let flawed = numbers(&self.flaws);
        if let Some(lines) = line_list(&flawed) {
            let subject = if flawed.len() == 1 {
                "it says"
            } else {
                "they say"
            };
            parts.push(format!("{lines} cannot test what {subject}"));
        }
        parts
    }

    /// Names the steps that never took effect, and that a pass does not need.
    pub fn remark(&self, scope: Scope) -> Option<String> {
        let needed = self.missing_faults(scope);
        let is_needed = |line| {
            needed
                .binary_search_by_key(line, |fault| fault.line)
                .is_ok()
        };
        let idle = self.idle_steps.iter().filter(|idle| idle.reason.is_some());
        let lines: Vec<u32> = idle.map(|idle| idle.line).collect();
        let others: Vec<u32> = lines
            .iter()
            .filter(|&line| !is_needed(line))
            .copied()
            .collect();
        never_took_effect("step", &others)
    }

    /// Returns the faults that a pass needs and that never took effect, sorted by line.
    fn missing_faults(&self, scope: Scope) -> Vec<UntestedLine> {
        let has_fault = self.fault_steps.iter().any(|step| step.applied > 0);
        let is_needed = |idle: &&IdleStep| match idle.need {
            Need::Always => true,
            Need::IfNoOtherFault => !has_fault,
            Need::Never => false,
        };
        let needed = self.idle_steps.iter().filter(is_needed);
        let mut lines: Vec<UntestedLine> = needed
            .filter_map(|idle| {
                let (line, reason) = (idle.line, idle.reason.clone()?);
                Some(UntestedLine { line, reason })
            })
            .collect();

        if scope == Scope::Search {
            let unmatched = self.fault_steps.iter().filter(|step| step.applied == 0);
            lines.extend(unmatched.map(|step| UntestedLine {
                line: step.line,
                reason: advice::unmatched("no server matched"),
            }));
        }
        lines.sort_by_key(|untested| untested.line);
        lines.dedup_by_key(|untested| untested.line);
        lines
    }

    fn fault_step(&mut self, step: usize, line: u32) -> &mut FaultStep {
        let steps = &mut self.fault_steps;
        let position = steps.partition_point(|other| other.step < step);
        if steps.get(position).is_none_or(|other| other.step != step) {
            let new = FaultStep {
                step,
                line,
                applied: 0,
                skipped: 0,
            };
            steps.insert(position, new);
        }
        &mut steps[position]
    }
}

fn never_took_effect(noun: &str, lines: &[u32]) -> Option<String> {
    let plural = if lines.len() == 1 { "" } else { "s" };
    let lines = line_list(lines)?;
    Some(format!("the {noun}{plural} on {lines} never took effect"))
}

/// Returns a phrase such as `lines 3, 4 and 7`, unless there are no `lines`.
fn line_list(lines: &[u32]) -> Option<String> {
    const MAX_NAMED: usize = 8;

    let join = |lines: &[u32]| {
        let numbers: Vec<String> = lines.iter().map(u32::to_string).collect();
        numbers.join(", ")
    };
    Some(match lines {
        [] => return None,
        [line] => format!("line {line}"),
        [others @ .., last] if lines.len() <= MAX_NAMED => {
            format!("lines {} and {last}", join(others))
        }
        _ => {
            let (named, others) = lines.split_at(MAX_NAMED - 1);
            format!("lines {} and {} others", join(named), others.len())
        }
    })
}
