//! The "Break it" tab: disables one of Raft's rules to show the failure that it prevents.
//!
//! Each rule has a handwritten scenario that fails without it, which plays in the tab's own run.
//! Like a chapter, it pauses when the user acts, and the cluster's status replaces its story.

mod rule_list;
mod rule_search;

use std::rc::Rc;

use raftworks_scenario::{Run, Scenario};
use raftworks_sim::Rule;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::sandbox::DEFAULT_SERVERS;
use raftworks_view::app::state::{Tab, UiChange};
use raftworks_view::explain::counterexample::{Counterexample, CounterexampleStep};
use raftworks_view::explain::rule_story::{
    RuleStory, enabled_rule, forbidden_step, prevented_step, repaired_rule,
};
use raftworks_view::markup::emphasis;
use raftworks_view::timeline::join_sentences;
use raftworks_view::{describe, t};
use rule_list::RuleList;
use yew::prelude::*;

use crate::components::caption::{CaptionPane, with_identifiers};
use crate::components::{UiContext, text_button, use_player, use_view_model};
use crate::platform;
use crate::player::{Playback, Player, UpdateRate};
use crate::tabs::counterexample::render_counterexample;
use crate::tabs::experiment::paused_notice;

/// Properties of [`BreakIt`].
#[derive(Properties, PartialEq)]
struct BreakItProps {
    ui: UiContext,
    /// The counterexample, while it is displayed.
    counterexample: Option<Rc<Counterexample>>,
}

/// Renders the tab.
pub(crate) fn render(ui: &UiContext, counterexample: Option<Rc<Counterexample>>) -> Html {
    html! { <BreakIt ui={ui.clone()} {counterexample} /> }
}

#[derive(PartialEq)]
struct BreakItView {
    disabled_rules: Vec<Rule>,
    /// The rule that the user has enabled again, for a second run of its scenario.
    enabled_rule: Option<Rule>,
    /// That rule, if the second run is unchanged and nothing has gone wrong in it.
    repaired_rule: Option<Rule>,
    /// The title and the description, unless the run differs from the one that they describe.
    story: Option<(String, String)>,
    /// Whether the user has paused the example. It stays paused if they rewind, because the story
    /// tells how the run ends.
    is_paused: bool,
    generation: u64,
    /// Whether playback is heading for a stop, to which the user can skip.
    has_stop: bool,
}

impl BreakItView {
    fn new(playback: &Playback, generation: u64) -> BreakItView {
        let run = playback.run();
        let text = playback.work.source.text();
        BreakItView {
            disabled_rules: run.world().disabled_rules(),
            enabled_rule: enabled_rule(text),
            repaired_rule: repaired_rule(text, run),
            story: run.is_as_written().then(|| title_and_description(run)),
            is_paused: playback.takeover().is_some(),
            generation,
            has_stop: playback.has_stop(),
        }
    }
}

/// Shows the list of rules, or the consequences of the one that is disabled.
#[component]
fn BreakIt(props: &BreakItProps) -> Html {
    let ui = &props.ui;
    let player = &ui.player;
    let view = use_player(player, |player, _, _| {
        player.read(|playback| BreakItView::new(playback, player.generation()))
    });

    let forbidden = use_memo(view.generation, |_| {
        player.with(|run, _| forbidden_step(run))
    });
    let forbidden_text = use_view_model(
        player,
        UpdateRate::Throttled,
        Rc::clone(&forbidden),
        |forbidden, run, _| describe_if_taken(Option::as_ref(forbidden)?, run),
    );
    let prevented = use_memo((view.generation, view.repaired_rule), |&(_, rule)| {
        player.with(|run, _| Some(prevented_step(run, rule?)?.sentence))
    });

    if view.disabled_rules.is_empty() && view.enabled_rule.is_none() && !view.is_paused {
        return html! { <RuleList ..ui.clone() /> };
    }

    // Without a replacement, the pane describes the cluster.
    let replacement = if let Some(rule) = view.repaired_rule {
        Some(verdict(rule, prevented.as_deref()))
    } else if let Some(counterexample) = &props.counterexample {
        Some(render_counterexample(player, counterexample))
    } else if let Some((title, description)) = &view.story
        && !view.disabled_rules.is_empty()
    {
        let details = forbidden_text.as_deref().unwrap_or(description);
        Some(story(title, details))
    } else {
        None
    };

    html! {
        <CaptionPane ui={ui.clone()} {replacement} footer={buttons(ui, &view)}>
            if view.is_paused {
                { paused_notice(
                    t!("break-it-paused"),
                    Some(text_button("plain", "resume-example", t!("break-it-resume"), ui.update_on_click(resume))),
                ) }
            }
        </CaptionPane>
    }
}

fn story(title: &str, details: &str) -> Html {
    html! {
        <div class="sentence">
            <h1 class="headline" data-announce={title.to_owned()}>{ with_identifiers(title) }</h1>
            <p class="more" data-announce={details.to_owned()}>{ with_identifiers(details) }</p>
        </div>
    }
}

fn buttons(ui: &UiContext, view: &BreakItView) -> Html {
    let player = &ui.player;
    html! {
        <div class="button-row">
            if let Some(rule) = view.enabled_rule {
                { another_rule_button(player, "pill") }
                { ui.plain_button("disable-again", t!("break-it-disable"), UiCommand::DisableRule(rule)) }
            } else {
                if let [rule] = view.disabled_rules[..] {
                    { text_button("pill", "enable-rule", t!("break-it-enable"), on_enable_rule(player, rule)) }
                }
                { another_rule_button(player, "plain") }
                if view.has_stop {
                    { text_button("plain", "skip", t!("break-it-skip"), ui.update_on_click(Playback::skip)) }
                }
            }
            { exit_buttons(ui) }
        </div>
    }
}

fn describe_if_taken(step: &CounterexampleStep, run: &Run) -> Option<String> {
    (step.event < run.moment()).then(|| t!("break-it-forbidden", step = step.sentence))
}

/// Undoes the user's actions, and plays the rest of the example.
fn resume(playback: &mut Playback) {
    if !playback.undo_takeover() {
        return;
    }

    let run = playback.run();
    let stop = RuleStory::new(Scenario {
        seed: run.seed(),
        ..Scenario::clone(run.scenario())
    })
    .stop;
    if playback.playhead().time_us < stop.time().0 {
        playback.play_to(stop);
    } else {
        playback.pause();
    }
}

/// Returns a click handler that plays the scenario with `rule` enabled.
fn on_enable_rule(player: &Player, rule: Rule) -> Callback<MouseEvent> {
    let player = player.clone();
    Callback::from(move |_: MouseEvent| {
        let story = player.with(|run, _| RuleStory::repaired(run.scenario(), rule));
        play(&player, story);
    })
}

fn title_and_description(run: &Run) -> (String, String) {
    let count = run.world().disabled_rules().len();
    if count > 1 {
        // A link can disable more rules. The example's own text may then be false.
        return (
            t!("break-it-several", count),
            t!("break-it-several-more").to_owned(),
        );
    }

    let scenario = run.scenario();
    (
        emphasis::plain(&scenario.title),
        emphasis::plain(&scenario.description),
    )
}

/// Renders the caption of the rerun with the rule enabled again.
fn verdict(rule: Rule, prevented: Option<&str>) -> Html {
    let details = match prevented {
        Some(step) => t!("break-it-prevented", step),
        None => describe::rule_text(rule).sentence.to_owned(),
    };
    let spoken = join_sentences(&[t!("break-it-holds"), &details]);
    html! {
        <div class="sentence" data-part="with-the-rule" data-announce={spoken}>
            <h1 class="headline">{ t!("break-it-holds") }</h1>
            <p class="more">{ with_identifiers(&details) }</p>
        </div>
    }
}

/// Renders the button that returns to a healthy cluster and the list of rules.
fn another_rule_button(player: &Player, class: &'static str) -> Html {
    let player = player.clone();
    let onclick = Callback::from(move |_: MouseEvent| {
        player.open_new_cluster(DEFAULT_SERVERS);
        player.autoplay();
    });
    text_button(class, "another-rule", t!("break-it-another-rule"), onclick)
}

/// Renders the buttons that lead to Explore, and back to the course if the user came from there.
fn exit_buttons(ui: &UiContext) -> Html {
    html! {
        <>
            { ui.plain_button("open-in-explore", t!("command-open-in-explore"), UiCommand::OpenInExplore) }
            if ui.state.previous_tab == Tab::Learn {
                <button
                    type="button"
                    class="plain back-to-course"
                    data-command="back-to-the-course"
                    onclick={ui.change_on_click(UiChange::SwitchTab(Tab::Learn))}
                >
                    { t!("break-it-back-to-the-course") }
                </button>
            }
        </>
    }
}

/// Plays the counterexample for `rule` up to its failure.
///
/// If the user prefers reduced motion, skips straight to the failure.
pub(crate) fn disable_rule(player: &Player, rule: Rule) {
    let Some(story) = RuleStory::broken(rule) else {
        return;
    };
    play(player, story);
    if platform::prefers_reduced_motion() {
        player.update(Playback::skip);
    }
}

fn play(player: &Player, story: RuleStory) {
    let text = story.text();
    player.open_with_text(story.scenario, text);
    player.seek_time(story.start.0);
    player.update(|playback| playback.play_to(story.stop));
}
