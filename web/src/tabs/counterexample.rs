//! Shows the user how a run violated one of Raft's correctness properties, as a counterexample: the
//! numbered steps that led to the violation.
//!
//! Playback pauses at the violation, and the counterexample replaces the caption. The steps have
//! the same numbers in the text and on the timeline.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_view::app::state::Tab;
use raftworks_view::explain::counterexample::Counterexample;
use raftworks_view::explain::rule_story::counterexample_with_story;
use raftworks_view::timeline::join_sentences;
use raftworks_view::timeline::track_svg::StepMarker;
use yew::prelude::*;

use crate::components::caption::with_identifiers;
use crate::components::cluster_svg::DisplayOptions;
use crate::components::{UiContext, use_view_model};
use crate::panels::step_list;
use crate::player::{Playback, Player, UpdateRate};
use crate::tabs::lazy::Failures;

/// The function that builds the counterexample of a failed run. It is downloaded on first use.
#[derive(Clone, Copy)]
pub(crate) struct Analyzer(pub(super) fn(&Player, &Run) -> Option<Counterexample>);

/// There is only one such function, so all values are equal.
impl PartialEq for Analyzer {
    fn eq(&self, _: &Analyzer) -> bool {
        true
    }
}

/// View state for a violation.
#[derive(Clone, Default)]
pub(crate) struct FailureDisplay {
    /// The counterexample, while playback is paused.
    pub(crate) counterexample: Option<Rc<Counterexample>>,
    /// Servers and messages to highlight in the cluster view.
    pub(crate) highlights: Option<Rc<DisplayOptions>>,
    /// Step markers for the timeline.
    pub(crate) steps: Rc<Vec<StepMarker>>,
    /// Whether the playhead is at one of the steps.
    is_step: bool,
}

impl FailureDisplay {
    /// Creates the view state for a playhead that is paused at `moment`.
    fn new(counterexample: &Rc<Counterexample>, moment: u64) -> FailureDisplay {
        let steps = counterexample.steps.iter().map(|step| StepMarker {
            time_us: step.time_us,
            breaks_rule: step.objection.is_some(),
        });
        let highlights = counterexample.highlights_at(moment).map(|highlights| {
            Rc::new(DisplayOptions {
                violation_labels: highlights.servers.clone(),
                arrows: highlights.arrows.clone(),
                ..DisplayOptions::default()
            })
        });

        FailureDisplay {
            highlights,
            steps: Rc::new(steps.collect()),
            is_step: counterexample.step_at(moment).is_some(),
            counterexample: Some(Rc::clone(counterexample)),
        }
    }

    /// Returns the counterexample if it is displayed: at its steps, and throughout "Break it" if it
    /// tells the example's story.
    pub(crate) fn displayed(&self, tab: Tab) -> Option<Rc<Counterexample>> {
        let counterexample = self.counterexample.as_ref()?;
        let is_displayed = self.is_step || (counterexample.is_story && tab == Tab::BreakIt);
        is_displayed.then(|| Rc::clone(counterexample))
    }

    /// Returns the content that replaces the caption, if the playhead is at one of the steps.
    pub(crate) fn caption_override(
        &self,
        player: &Player,
        failures: Option<Failures>,
    ) -> Option<Html> {
        if !self.is_step {
            return None;
        }
        let counterexample = self.counterexample.as_ref()?;
        Some((failures?.render_counterexample)(player, counterexample))
    }
}

#[derive(Default)]
struct CounterexampleCache {
    key: Option<CacheKey>,
    counterexample: Option<Rc<Counterexample>>,
}

#[derive(Clone, Copy, PartialEq)]
struct CacheKey {
    generation: u64,
    /// An action can avert a failure that the analysis has found by simulating ahead.
    actions: usize,
    violations: usize,
    /// Whether a run in which a rule was disabled has reached the end of its scenario.
    is_over: bool,
}

impl CounterexampleCache {
    fn get_or_analyze(
        &mut self,
        player: &Player,
        run: &Run,
        analyze: fn(&Player, &Run) -> Option<Counterexample>,
    ) -> Option<Rc<Counterexample>> {
        let latest = run.latest();
        let until = run.scenario().until;
        let key = CacheKey {
            generation: player.generation(),
            actions: run.actions().len(),
            violations: latest.violations().len(),
            is_over: !latest.ever_disabled_rules().is_empty()
                && latest.next_time().is_some_and(|next| next > until),
        };
        if self.key == Some(key) {
            return self.counterexample.clone();
        }

        let may_have_failed = key.violations > 0 || key.is_over || player.shows_recording();
        self.key = Some(key);
        self.counterexample = if may_have_failed {
            analyze(player, run).map(Rc::new)
        } else {
            None
        };
        self.counterexample.clone()
    }
}

#[derive(PartialEq)]
struct ReachedFailure {
    counterexample: Rc<Counterexample>,
    moment: u64,
    is_playing: bool,
}

/// Returns the view state for the current run's violation, and pauses playback when a new one
/// occurs.
#[hook]
pub(crate) fn use_failure(ui: &UiContext, analyzer: Option<Analyzer>) -> FailureDisplay {
    let player = &ui.player;
    let cache = use_mut_ref(CounterexampleCache::default);
    let key: (Player, Option<Analyzer>, Rc<RefCell<CounterexampleCache>>) =
        (player.clone(), analyzer, cache);
    let view = use_view_model(
        player,
        UpdateRate::Throttled,
        key,
        |(player, analyzer, cache), run, playhead| {
            let Analyzer(analyze) = (*analyzer)?;
            let counterexample = cache.borrow_mut().get_or_analyze(player, run, analyze)?;
            if run.frontier() <= counterexample.failed_at() {
                return None;
            }
            Some(ReachedFailure {
                counterexample,
                moment: run.moment(),
                is_playing: playhead.playing,
            })
        },
    );

    let failure = (*view).as_ref();
    let failed_at = failure.map(|failure| failure.counterexample.failed_at());
    use_pause_at_new_failure(player, failed_at);

    match failure {
        Some(failure) if !failure.is_playing && ui.state.tab != Tab::Learn => {
            FailureDisplay::new(&failure.counterexample, failure.moment)
        }
        _ => FailureDisplay::default(),
    }
}

/// Pauses playback after the event `failed_at`, when that failure first appears.
#[hook]
fn use_pause_at_new_failure(player: &Player, failed_at: Option<u64>) {
    let player = player.clone();
    // An action after the failure may fork a branch, which does not make the failure new.
    let run_id = player.read(Playback::run_id);
    let failure = failed_at.map(|event| (run_id, event));
    let last_tab = use_mut_ref(|| player.tab());
    use_effect_with((player.tab(), failure), move |(tab, failure)| {
        let previous_tab = last_tab.replace(*tab);

        // A violation is not new if the user has merely returned to its tab.
        if previous_tab == *tab
            && player.playhead().playing
            && let Some((_, event)) = *failure
        {
            player.pause_after_event(event);
            player.update(Playback::idle);
        }
    });
}

/// Renders a counterexample: its headline and its steps.
pub(crate) fn render_counterexample(player: &Player, counterexample: &Counterexample) -> Html {
    let spoken = join_sentences(&[&counterexample.headline, &counterexample.details]);
    html! {
        <div class="sentence broken" data-part="broken">
            <div data-announce={spoken}>
                <h1 class="headline">{ with_identifiers(&counterexample.headline) }</h1>
                <p class="more">{ with_identifiers(&counterexample.details) }</p>
                { for counterexample.further_assumptions().map(|assumption| html! {
                    <p class="assumption" data-part="assumption" data-announce={assumption.clone()}>
                        { with_identifiers(&assumption) }
                    </p>
                }) }
            </div>
            { step_list(player, counterexample) }
        </div>
    }
}

/// Builds the counterexample of the player's `run`, if it has failed.
pub(crate) fn analyze(player: &Player, run: &Run) -> Option<Counterexample> {
    match (player.recording(), player.live()) {
        (Some(recorded), _) => recorded.counterexample().cloned(),
        (None, Some(live)) => live.counterexample(run),
        (None, None) => counterexample_with_story(run),
    }
}
