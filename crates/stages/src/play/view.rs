//! The text next to a cluster of the learner's servers. It reports what was observed, because the
//! reasons that hold for the core need not hold for their code.

use raftworks_check::{PROPERTIES, Property, Requirement, Violation, ViolationDetail};
use raftworks_scenario::{MarkKind, Run, ScenarioWorld};
use raftworks_view::explain::counterexample::{
    Counterexample, RecordedFailure, explain_recording, worst_violation,
};
use raftworks_view::explain::status::observed_status;
use raftworks_view::recording::properties::{
    Check, Finding, PropertiesView, Reason, UncheckedGroup, Verdict, safety_verdict,
};
use raftworks_view::timeline::Playhead;
use raftworks_view::{describe, i18n};

use super::{Ending, MAX_EVENTS, StreamError};
use crate::explain::Notice;
use crate::stage::Stage;
use crate::t;

/// Returns a headline and its details: the latest event while stepping, or else who leads. The
/// details also mention what `stage` lacks, if the state shows it.
pub fn status(world: &ScenarioWorld, playhead: Playhead, stage: Stage) -> (String, String) {
    // Stepping puts the playhead exactly on an event, whereas pausing leaves it between two.
    let is_stepping = !playhead.playing && playhead.time_us == world.now().0;
    let (headline, details) = if is_stepping && world.events() > 0 {
        (describe::last_event_text(world), String::new())
    } else {
        observed_status(world)
    };

    let is_reelecting = world.hosts().iter().any(|host| host.node().term().0 > 1);
    let is_writing = world
        .clients()
        .iter()
        .any(|client| client.current().is_some());
    let has_crash = world.hosts().iter().any(|host| !host.is_up());

    let mut sentences = Vec::new();
    if !details.is_empty() {
        sentences.push(details.as_str());
    }
    if stage < Stage::Persistence && has_crash {
        sentences.push(t!("play-hint-restarts"));
    }
    if stage == Stage::Election && is_reelecting {
        sentences.push(t!("play-hint-heartbeats"));
    }
    if stage == Stage::Replication && is_writing {
        sentences.push(t!("play-hint-responses"));
    }
    (headline, i18n::join(sentences, " "))
}

/// Returns what the user should know about a cluster of `stage`.
pub fn hint(stage: Stage) -> String {
    let mut sentences = vec![t!("play-hint-select")];
    if stage < Stage::Replication {
        sentences.push(t!("play-hint-writes"));
    }
    if lacks_log_rules(stage) {
        sentences.push(t!("play-hint-elections"));
    }
    sentences.push(t!("play-hint-edits"));
    i18n::join(sentences, " ")
}

/// Returns whether `stage` has logs, but not yet the rules that protect them from any election.
fn lacks_log_rules(stage: Stage) -> bool {
    (Stage::Replication..Stage::Restriction).contains(&stage)
}

/// Explains the most serious violation in the simulated part of `run`, if it has one. An aborted
/// run is explained by its [`Ending`] instead.
pub fn counterexample(run: &Run, stage: Stage) -> Option<Counterexample> {
    let latest = run.latest();
    let violation = worst_violation(latest)
        .into_iter()
        .chain(latest.violations())
        .find(|violation| !matches!(violation.detail, ViolationDetail::Aborted(_)))?;

    let failure = RecordedFailure::Violation(violation.clone());
    let mut counterexample = explain_recording(run, &failure);
    if lacks_log_rules(stage) && may_need_log_rules(run, violation) {
        let note = t!("play-later-stage", stage);
        counterexample.details = format!("{} {note}", counterexample.details);
    }
    Some(counterexample)
}

/// Returns whether a missing log repair or election restriction could explain `violation`.
fn may_need_log_rules(run: &Run, violation: &Violation) -> bool {
    let is_about_terms = matches!(
        violation.property,
        Property::ElectionSafety
            | Property::OneVotePerTerm
            | Property::LeadershipQuorum
            | Property::TermMonotonicity
            | Property::AppendsFromLeaders
    );
    if is_about_terms {
        return false;
    }

    // Log repair and the election restriction matter only once an election has followed the first
    // leader.
    run.marks()
        .filter(|mark| mark.number <= violation.event)
        .skip_while(|mark| mark.kind != MarkKind::Leader)
        .any(|mark| mark.kind == MarkKind::Election)
}

/// Lists each property as violated, checked or not checked, for the events of `world` so far.
pub fn properties(world: &ScenarioWorld) -> PropertiesView {
    let mut view = PropertiesView::default();
    let mut all = PROPERTIES;
    all.sort_by_key(|property| !property.is_theorem());

    for property in all {
        match safety_verdict(world, property) {
            Verdict::Violated(RecordedFailure::Violation(violation)) => {
                view.violated.push(finding(violation));
            }
            // An interactive run has no recovery phase, so liveness is listed as unchecked below.
            Verdict::Violated(RecordedFailure::Liveness(..)) => {}
            Verdict::Warned(warning) => {
                view.warnings.push(finding(warning));
                view.checked.push(property.name());
            }
            Verdict::Held => view.checked.push(property.name()),
            Verdict::NotChecked(reason) => add_unchecked(&mut view, property.name(), reason),
        }
    }

    add_unchecked(&mut view, Check::Liveness.name(), Reason::NoRecovery);
    view.violated.sort_by_key(|finding| finding.event);
    view
}

fn finding(violation: Violation) -> Finding {
    Finding {
        name: violation.property.name(),
        event: violation.event,
        time: i18n::time(violation.time.0),
        detail: RecordedFailure::Violation(violation).observation(),
    }
}

fn add_unchecked(view: &mut PropertiesView, name: &'static str, reason: Reason) {
    let reason = match reason {
        Reason::NeverEvaluated => t!("play-unchecked-yet"),
        Reason::NoRecovery | Reason::NotGuaranteed => t!("play-unchecked-liveness"),
        Reason::Missing(Requirement::Persistence) => t!("play-unchecked-persistence"),
        Reason::Missing(Requirement::Core) => t!("play-unchecked-core"),
        Reason::Missing(_) => t!("play-unchecked-features"),
    };

    match view
        .unchecked
        .iter_mut()
        .find(|group| group.reason == reason)
    {
        Some(group) => group.names.push(name),
        None => view.unchecked.push(UncheckedGroup {
            reason: reason.to_owned(),
            names: vec![name],
        }),
    }
}

impl Ending {
    /// Describes the ending.
    pub fn notice(&self) -> Notice {
        match self {
            Ending::FailedCall(call, error) => Notice::failed_call(call, error),
            Ending::Aborted(_, Some(message)) => Notice::new(t!("play-invalid"), "", Some(message)),
            Ending::Aborted(reason, None) => {
                let details = t!("play-endless.details", reason);
                Notice::new(t!("play-endless"), &details, None)
            }
            Ending::TooLong => {
                let headline = t!("play-too-long", thousands = MAX_EVENTS / 1_000);
                Notice::new(&headline, t!("play-too-long.details"), None)
            }
            Ending::Error(error) => error.notice(),
        }
    }
}

impl StreamError {
    fn notice(&self) -> Notice {
        let (headline, details) = match self {
            StreamError::Load(error) => return Notice::load_error(error),
            StreamError::Engine(message) => {
                return Notice::new(t!("play-engine"), t!("play-reopen"), message.as_ref());
            }
            StreamError::Unavailable => (t!("play-unavailable"), t!("play-reopen")),
            StreamError::Unresponsive => (t!("play-unresponsive"), t!("play-unresponsive.details")),
            StreamError::NotRepeatable => {
                (t!("play-unrepeatable"), t!("play-unrepeatable.details"))
            }
            StreamError::Full => (t!("play-full"), t!("play-reopen")),
        };
        Notice::new(headline, details, None)
    }
}
