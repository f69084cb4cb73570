//! The text for everything but a failure: a pass, the progress, and code that cannot be tested.

use raftworks_fuzz::Verdict;
use raftworks_view::i18n::join;

use super::record::Record;
use super::{SourceLanguage, Text, errors};
use crate::api::{Call, CallError};
use crate::check::Note;
use crate::javascript::{LoadError, MAX_SOURCE_BYTES};
use crate::trial::Origin;
use crate::{ProgramError, Progress, Replay, Stage, Totals, Trial, t};

/// The name of a run, for the corner of the cluster view.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RunLabel {
    /// The title of the scenario, or a text such as "Seed 4".
    pub title: String,
    /// A text such as "shrunk to 4 steps" or "passed".
    pub status: String,
}

/// The text for a passed stage.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PassSummary {
    /// A text such as "Stage 3 passed."
    pub headline: String,
    /// The behavior that the tests have observed.
    pub details: Text,
    /// The counts, each as a formatted number and its label.
    pub counts: Vec<(String, String)>,
    /// A sentence on the next stage's work.
    pub outlook: Text,
    /// Risks that do not fail the stage, and inconclusive runs.
    pub notes: Vec<Text>,
}

/// The reason why the code has neither passed nor failed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Notice {
    /// One sentence on what went wrong.
    pub headline: Text,
    /// Advice, which may be empty.
    pub details: Text,
    /// The message of the parser, engine or process, verbatim.
    pub quote: Option<String>,
}

impl RunLabel {
    /// Names the run of `replay`. For a failure, use the label of its explanation.
    pub fn new(replay: &Replay) -> RunLabel {
        let status = match replay.verdict {
            Verdict::Passed => t!("label-passed"),
            Verdict::Inconclusive => t!("label-inconclusive"),
            Verdict::Failed => t!("label-failed"),
        };
        RunLabel {
            title: trial_title(&replay.trial),
            status: status.to_owned(),
        }
    }
}

impl PassSummary {
    /// Describes `pass`.
    pub fn new(pass: &Totals, language: SourceLanguage) -> PassSummary {
        let (details, outlook) = stage_text(pass.stage);
        let counts = [
            (pass.scenarios, t!("pass-scenarios", count = pass.scenarios)),
            (pass.seeds, t!("pass-seeds", count = pass.seeds)),
            (pass.calls, t!("pass-calls").to_owned()),
            (0, t!("pass-violations").to_owned()),
        ];
        let notes = pass_notes(pass);

        PassSummary {
            headline: t!("pass-headline", stage = pass.stage),
            details: Text::new(details, language),
            counts: counts.map(|(count, label)| (grouped(count), label)).into(),
            outlook: Text::new(outlook, language),
            notes: notes.iter().map(|note| Text::new(note, language)).collect(),
        }
    }
}

impl Notice {
    /// Describes a JavaScript file that cannot be loaded.
    pub fn load_error(error: &LoadError) -> Notice {
        match error {
            LoadError::Syntax { line, message, .. } => {
                Notice::new(&t!("notice-syntax", line), "", Some(message))
            }
            LoadError::Async { line } => {
                Notice::new(&t!("notice-async", line), t!("notice-async.details"), None)
            }
            LoadError::TypeScript { line } => {
                let details = t!("notice-typescript.details");
                Notice::new(&t!("notice-typescript", line), details, None)
            }
            LoadError::TooLarge => {
                let details = t!("notice-large.details", limit = MAX_SOURCE_BYTES / 1_000);
                Notice::new(t!("notice-large"), &details, None)
            }
        }
    }

    /// Describes [`Report::Inconclusive`](crate::Report::Inconclusive).
    pub fn inconclusive(totals: &Totals) -> Notice {
        let stage = totals.stage;
        let mut details = vec![t!(
            "notice-inconclusive.details",
            count = totals.verdicts.inconclusive,
            total = totals.verdicts.total(),
            title = trial_title(&totals.example.0)
        )];
        if totals.replaced > 0 {
            details.push(t!("notice-inconclusive-replaced", count = totals.replaced));
        }

        let advice = match stage {
            Stage::Replication | Stage::Commit => t!("notice-inconclusive-leader"),
            Stage::Repair => t!("notice-inconclusive-restriction"),
            _ => t!("notice-inconclusive-extension"),
        };
        details.push(advice.to_owned());
        Notice::new(&t!("notice-inconclusive", stage), &details.join(" "), None)
    }

    /// Describes [`Report::NotRepeatable`](crate::Report::NotRepeatable).
    pub fn not_repeatable(trial: &Trial) -> Notice {
        let details = t!("notice-not-repeatable.details", title = trial_title(trial));
        Notice::new(t!("notice-not-repeatable"), &details, None)
    }

    /// Describes [`Report::Error`](crate::Report::Error).
    pub fn program_error(error: &ProgramError) -> Notice {
        match error {
            ProgramError::Failed(description) => {
                Notice::new(t!("notice-error"), "", Some(description))
            }
            ProgramError::Unresponsive => Notice::new(
                t!("notice-unresponsive"),
                t!("notice-unresponsive.details"),
                None,
            ),
        }
    }

    /// Describes a test that has reached its time limit.
    pub fn timed_out(limit: &str) -> Notice {
        Notice::new(
            &t!("notice-time-limit", limit),
            t!("notice-time-limit.details"),
            None,
        )
    }

    /// Describes the `error` of a JavaScript handler that has failed outside the tests.
    pub(crate) fn failed_call(call: &Call, error: &CallError) -> Notice {
        let story = errors::describe(&Record::alone(call), error);
        Notice::new(&story.headline, &story.details, story.quote.as_ref())
    }

    pub(crate) fn new(headline: &str, details: &str, quote: Option<&String>) -> Notice {
        Notice {
            headline: Text::new(headline, SourceLanguage::JavaScript),
            details: Text::new(details, SourceLanguage::JavaScript),
            quote: quote.cloned(),
        }
    }
}

/// Returns a text such as "Testing seed 87 of 200".
pub fn progress_text(progress: &Progress) -> String {
    match *progress {
        Progress::Testing {
            ref origin,
            done,
            total,
        } => match *origin {
            Origin::Scenario(ref key) => t!("progress-scenario", title = scenario_title(key)),
            // The scenarios precede the seeds, unless a seed is the last failure.
            Origin::Seed(seed) if done == 0 => t!("progress-retry", seed),
            Origin::Seed(seed) => {
                // The seeds are consecutive and come last, so `seeds` is the highest one.
                let remaining = total.saturating_sub(done + 1);
                let seeds = seed as usize + remaining;
                t!("progress-seed", seed, seeds)
            }
        },
        Progress::Shrinking => t!("progress-shrinking").to_owned(),
        Progress::Finishing => t!("progress-finishing").to_owned(),
    }
}

/// Returns the title of a hand-written scenario, or a text such as "Seed 4".
pub fn trial_title(trial: &Trial) -> String {
    match &trial.origin {
        Origin::Scenario(key) => scenario_title(key).to_owned(),
        Origin::Seed(seed) => t!("label-seed", seed),
    }
}

/// Returns the title of the hand-written scenario `key`, or `key` itself if there is no such
/// scenario.
pub fn scenario_title(key: &str) -> &str {
    macro_rules! titles {
        ($($key:literal)+) => {
            match key {
                $($key => t!(concat!("scenario.", $key)),)+
                _ => key,
            }
        };
    }
    titles!(
        "first-leader" "split-vote" "isolated-leader" "stable-leader" "deposed-leader"
        "late-candidate" "lagging-follower" "idle-leader" "diverged-log" "figure-8"
        "disruptive-candidate" "power-failure" "stale-leader" "late-replies" "late-votes"
        "missing-entries" "reelected-leader" "outdated-candidate" "longer-log" "former-leader"
        "new-leader-read" "minority-leader" "quick-failover" "pending-read" "no-majority"
        "extra-entry" "late-request" "newer-conflict" "silent-candidate" "expired-timers"
        "long-repair" "inherited-entry" "repeated-election" "slow-successor" "restarted-follower"
    )
}

fn pass_notes(pass: &Totals) -> Vec<String> {
    let mut notes: Vec<String> = pass.notes.iter().map(note).collect();

    let scenarios = pass.inconclusive_scenarios.len();
    if scenarios > 0 {
        let quoted = |trial| t!("pass-quoted", title = trial_title(trial));
        let titles = join(pass.inconclusive_scenarios.iter().map(quoted), ", ");
        notes.push(t!("pass-inconclusive-scenarios", count = scenarios, titles));
    }

    // The verdicts leave out the seeds that were replaced.
    let seeds = pass.verdicts.inconclusive - scenarios as u64 + pass.replaced;
    if seeds > 0 {
        let mut note = t!("pass-inconclusive", count = seeds, stage = pass.stage);
        if pass.replaced > 0 {
            note = format!("{note} {}", t!("pass-replaced", count = pass.replaced));
        }
        notes.push(note);
    }
    notes
}

fn note((note, trial): (&Note, &Trial)) -> String {
    let title = trial_title(trial);
    match note {
        Note::VoteKeptTimer => t!("pass-note-vote-timer", title),
        Note::ElectionBlocked => t!("pass-note", title),
        Note::TimeoutReused => t!("pass-note-timeout", title),
        Note::OldTermIgnored => t!("pass-note-old-term", title),
        Note::CommitIndexDecreased => t!("pass-note-commit-index", title),
    }
}

/// Returns the achievement of `stage`, and the outlook.
fn stage_text(stage: Stage) -> (&'static str, &'static str) {
    match stage {
        Stage::Election => (t!("pass-1"), t!("pass-1.outlook")),
        Stage::Heartbeats => (t!("pass-2"), t!("pass-2.outlook")),
        Stage::Replication => (t!("pass-3"), t!("pass-3.outlook")),
        Stage::Commit => (t!("pass-4"), t!("pass-4.outlook")),
        Stage::Repair => (t!("pass-5"), t!("pass-5.outlook")),
        Stage::Restriction => (t!("pass-6"), t!("pass-6.outlook")),
        Stage::Persistence => (t!("pass-7"), t!("pass-7.outlook")),
        Stage::Reads => (t!("pass-8"), t!("pass-8.outlook")),
    }
}

/// Formats a number with thousands separators.
pub(super) fn grouped(number: u64) -> String {
    if number < 1_000 {
        return number.to_string();
    }
    let thousands = grouped(number / 1_000);
    let separator = t!("thousands-separator");
    format!("{thousands}{separator}{:03}", number % 1_000)
}
