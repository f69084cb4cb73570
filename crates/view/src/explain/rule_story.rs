//! The runs that the Break it tab plays: a rule's example, first without the rule and then with it.

use std::sync::Arc;

use raftworks_scenario::{Directive, Run, Scenario};
use raftworks_sim::{Action, EventKind, Rule, Rules, Setting, Time};

use super::counterexample::{
    Counterexample, CounterexampleStep, failure_event, find_counterexample, story,
};
use crate::scenarios::rule_examples::{example, has_same_script};
use crate::timeline::{Pacer, Plan, Progress, Stop};

/// Maximum screen time of a story at 1×.
const MAX_STORY_MS: f64 = 30_000.0;
/// Maximum number of starts to try. A link can bring any scenario into the tab.
const MAX_STARTS: usize = 20;
/// Maximum virtual time that a story's timeline shows after its violation.
const MAX_AFTERMATH_US: u64 = 50_000;
/// Minimum ratio of the time before a violation to the time shown after it.
const MIN_LEAD_UP_RATIO: u64 = 5;
/// Maximum virtual time for which a repaired story continues to wait for a working leader.
const MAX_RECOVERY_US: u64 = 1_000_000;
/// Ratio of the time before a repaired story's recovery to the time shown after it.
const RECOVERY_RATIO: u64 = 2;

/// The start of the comment that names the rule in the text of a repaired scenario.
const REPAIR_COMMENT: &str = "# Enabled again: ";

/// A scenario, and the part of it to play.
#[derive(Clone, Debug)]
pub struct RuleStory {
    /// The scenario.
    pub scenario: Scenario,
    /// The time at which playback starts. A long story skips some of its preparation, to which the
    /// user can still rewind.
    pub start: Time,
    /// The failure, or else the end of the scenario.
    pub stop: Stop,
    /// Whether the run violates a property or stalls.
    pub fails: bool,
    /// The rule that the scenario once lacked.
    repaired_rule: Option<Rule>,
}

impl RuleStory {
    /// Returns the story of what goes wrong without `rule`.
    pub fn broken(rule: Rule) -> Option<RuleStory> {
        Scenario::parse(example(rule)).ok().map(RuleStory::new)
    }

    /// Returns the story of `scenario` with `rule` enabled throughout.
    pub fn repaired(scenario: &Scenario, rule: Rule) -> RuleStory {
        let mut scenario = with_rule(scenario, rule);
        scenario.until = end_after_recovery(&scenario);
        RuleStory {
            repaired_rule: Some(rule),
            ..RuleStory::new(scenario)
        }
    }

    /// Returns the scenario's text. If enabling a rule has repaired it, a comment says so, which
    /// lets [`repaired_rule`] recognize the run after a reload or in a link.
    pub fn text(&self) -> String {
        match self.repaired_rule {
            Some(rule) if !self.fails => {
                format!("{REPAIR_COMMENT}{}\n{}", rule.name(), self.scenario)
            }
            _ => self.scenario.to_string(),
        }
    }

    /// Returns the story of `scenario` as it is.
    pub fn new(mut scenario: Scenario) -> RuleStory {
        let mut run = Run::new(Arc::new(scenario.clone()), scenario.seed).with_event_index();
        run.seek_time(scenario.until);
        let failure = failure_event(&run);

        let mut stop = Stop::Time(scenario.until);
        if let Some(event) = failure {
            let moment = event + 1;
            run.seek(moment);
            let time = run.world().now();
            stop = Stop::Event { moment, time };

            // End soon after a violation. The rest would only take up space on the timeline.
            if !run.world().violations().is_empty() {
                let end_us = time.0 + (time.0 / MIN_LEAD_UP_RATIO).min(MAX_AFTERMATH_US);
                // Round up to a whole millisecond that lies strictly after the violation.
                scenario.until = Time((end_us + 1).next_multiple_of(1_000));
                scenario.expectations.clear();
            }
        }

        RuleStory {
            start: find_start(&mut run, stop),
            scenario,
            stop,
            fails: failure.is_some(),
            repaired_rule: None,
        }
    }
}

/// Returns the rule that was enabled again to make the scenario `text`.
pub fn enabled_rule(text: &str) -> Option<Rule> {
    Rule::find(text.strip_prefix(REPAIR_COMMENT)?.lines().next()?)
}

/// Returns the rule that has repaired the scenario `text`, if `run` plays that unchanged and nothing
/// has gone wrong.
pub fn repaired_rule(text: &str, run: &Run) -> Option<Rule> {
    let rule = enabled_rule(text)?;
    let holds = run.is_as_written()
        && run.latest().violations().is_empty()
        && !run.latest().ever_disabled_rules().contains(&rule);
    holds.then_some(rule)
}

/// Returns the step that `rule` prevents, if `run` plays that rule's example with the rule enabled.
pub fn prevented_step(run: &Run, rule: Rule) -> Option<CounterexampleStep> {
    let example = Scenario::parse(example(rule)).ok()?;
    let repaired = with_rule(&example, rule);
    if !has_same_story(&repaired, run) {
        return None;
    }
    objectionable_step(example)
}

/// Returns the step that breaks the disabled rule, if `run` plays that rule's example unchanged.
pub fn forbidden_step(run: &Run) -> Option<CounterexampleStep> {
    objectionable_step(unchanged_example(run)?.1)
}

fn objectionable_step(scenario: Scenario) -> Option<CounterexampleStep> {
    let example = Arc::new(scenario);
    let mut whole = Run::new(Arc::clone(&example), example.seed).with_event_index();
    whole.seek_time(example.until);

    find_counterexample(&whole)?
        .steps
        .into_iter()
        .find(|step| step.objection.is_some())
}

/// Builds the counterexample for `run`, if it has failed. A rule's unchanged example keeps its own
/// title and story, which explain the failure better than the checker can.
pub fn counterexample_with_story(run: &Run) -> Option<Counterexample> {
    let mut counterexample = find_counterexample(run)?;
    if let Some((rule, example)) = unchanged_example(run) {
        (counterexample.headline, counterexample.details) = story(&example, rule);
        counterexample.is_story = true;
    }
    Some(counterexample)
}

/// Returns the disabled rule and its example, if `run` plays that example unchanged.
fn unchanged_example(run: &Run) -> Option<(Rule, Scenario)> {
    let shown = run.scenario();
    let rule = *shown.cluster.options.rules.disabled().first()?;
    let example = Scenario::parse(example(rule)).ok()?;

    has_same_story(&example, run).then_some((rule, example))
}

fn has_same_story(example: &Scenario, run: &Run) -> bool {
    has_same_script(example, run.scenario()) && example.seed == run.seed() && run.is_as_written()
}

/// Returns `scenario` with `rule` enabled throughout.
fn with_rule(scenario: &Scenario, rule: Rule) -> Scenario {
    let mut scenario = scenario.clone();
    let disable = Directive::Act(Action::Switch(Setting::Rule(rule, false)));

    // Merely enabling the rule would leave the run marked as once having lacked it.
    let disabled = scenario.cluster.options.rules.disabled();
    scenario.cluster.options.rules = Rules::default();
    for other in disabled.into_iter().filter(|&other| other != rule) {
        scenario.cluster.set(Setting::Rule(other, false));
    }
    scenario.steps.retain(|step| step.directive != disable);
    scenario
}

/// Returns the time at which a repaired `scenario` ends. The failure that it no longer has may lie
/// in the middle of an election, so it continues until the timeline shows a working leader. If the
/// scenario's faults allow none, it keeps its end.
fn end_after_recovery(scenario: &Scenario) -> Time {
    let mut run = Run::new(Arc::new(scenario.clone()), scenario.seed);
    let limit = scenario.until.after_us(MAX_RECOVERY_US);
    let mut end = scenario.until;
    while end <= limit.after_us(MAX_RECOVERY_US) {
        run.seek_time(end);
        while run.downtime().outage_start().is_some() {
            if run.next_event_by(limit).is_none() {
                return scenario.until;
            }
        }

        let last_outage = run.downtime().outages().next_back();
        let recovered = last_outage.and_then(|outage| outage.end).unwrap_or(end);
        let shown_us = (recovered.0 / RECOVERY_RATIO).min(MAX_RECOVERY_US);
        let wanted = Time(recovered.after_us(shown_us).0.next_multiple_of(1_000));
        if wanted <= end {
            return end;
        }
        // The leader may fail again before then.
        end = wanted;
    }
    scenario.until
}

/// Looks for an early start from which playback reaches `stop` within [`MAX_STORY_MS`]. Moves the
/// playhead of `run`.
fn find_start(run: &mut Run, stop: Stop) -> Time {
    let mut starts = vec![Time(0)];
    run.seek(0);
    while let Some(event) = run.next_event_by(stop.time()) {
        if matches!(event.kind, EventKind::Acted { .. }) {
            starts.push(Time(event.time.0.saturating_sub(1)));
        }
    }
    starts.dedup();

    for start in starts.into_iter().take(MAX_STARTS) {
        let progress = play(run, start, stop);
        if progress == Progress::Stopped {
            return start;
        }
    }
    // None of these starts is late enough, so the story plays in full.
    Time(0)
}

fn play(run: &mut Run, start: Time, stop: Stop) -> Progress {
    run.seek_time(start);
    let mut pacer = Pacer::at(run, start);
    let mut left_ms = MAX_STORY_MS;
    loop {
        let progress = pacer.advance(run, &mut left_ms, Plan::to(stop));
        if !progress.can_continue() {
            return progress;
        }
    }
}
