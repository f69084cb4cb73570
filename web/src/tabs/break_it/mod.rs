//! The "Break it" tab: disables one of Raft's rules to show the failure that it prevents.
//!
//! Each rule has a handwritten scenario that fails without it, which plays in the tab's own run.

mod rule_list;
mod rule_search;

use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_sim::Rule;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::sandbox::DEFAULT_SERVERS;
use raftworks_view::app::state::{Tab, UiChange};
use raftworks_view::explain::counterexample::{Counterexample, CounterexampleStep};
use raftworks_view::explain::rule_story::{
    RuleStory, forbidden_step, prevented_step, repaired_rule,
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

/// Properties of [`BreakIt`].
#[derive(Properties, PartialEq)]
struct BreakItProps {
    ui: UiContext,
    /// The counterexample, while playback is paused.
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
    repaired_rule: Option<Rule>,
    title: String,
    description: String,
    generation: u64,
    /// Whether playback is heading for a stop, to which the user can skip.
    has_stop: bool,
}

impl BreakItView {
    fn new(player: &Player, run: &Run) -> BreakItView {
        let (title, description) = title_and_description(run);
        BreakItView {
            disabled_rules: run.world().disabled_rules(),
            repaired_rule: player.read(|playback| repaired_rule(playback.work.source.text(), run)),
            title,
            description,
            generation: player.generation(),
            has_stop: player.read(Playback::has_stop),
        }
    }
}

/// Shows the list of rules, or the consequences of the one that is disabled.
#[component]
fn BreakIt(props: &BreakItProps) -> Html {
    let ui = &props.ui;
    let player = &ui.player;
    let view = use_player(player, |player, run, _| BreakItView::new(player, run));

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

    if let Some(rule) = view.repaired_rule {
        return rule_enabled_caption(ui, rule, prevented.as_deref());
    }
    if view.disabled_rules.is_empty() {
        return html! { <RuleList ..ui.clone() /> };
    }

    let description = forbidden_text.as_deref().unwrap_or(&view.description);
    let replacement = match &props.counterexample {
        Some(counterexample) => render_counterexample(player, counterexample),
        None => html! {
            <div class="sentence">
                <h1 class="headline" data-announce={view.title.clone()}>{ with_identifiers(&view.title) }</h1>
                <p class="more" data-announce={description.to_owned()}>{ with_identifiers(description) }</p>
            </div>
        },
    };

    let footer = html! {
        <div class="button-row">
            if let [rule] = view.disabled_rules[..] {
                { text_button("pill", "enable-rule", t!("break-it-enable"), on_enable_rule(player, rule)) }
            }
            { another_rule_button(player, "plain") }
            if view.has_stop {
                { text_button("plain", "skip", t!("break-it-skip"), ui.update_on_click(Playback::skip)) }
            }
            { exit_buttons(ui) }
        </div>
    };
    html! { <CaptionPane ui={ui.clone()} {replacement} {footer} /> }
}

fn describe_if_taken(step: &CounterexampleStep, run: &Run) -> Option<String> {
    // The step belongs to the unchanged example, from which an action may have led away.
    let has_happened = step.event < run.moment() && run.actions().is_empty();
    has_happened.then(|| t!("break-it-forbidden", step = step.sentence))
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
        // A link or a command can disable more rules. The example's own text may then be false.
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

/// Renders the caption and buttons for the rerun with the rule enabled again.
fn rule_enabled_caption(ui: &UiContext, rule: Rule, prevented: Option<&str>) -> Html {
    let details = match prevented {
        Some(step) => t!("break-it-prevented", step),
        None => describe::rule_text(rule).sentence.to_owned(),
    };
    let spoken = join_sentences(&[t!("break-it-holds"), &details]);
    let replacement = html! {
        <div class="sentence" data-part="with-the-rule" data-announce={spoken}>
            <h1 class="headline">{ t!("break-it-holds") }</h1>
            <p class="more">{ with_identifiers(&details) }</p>
        </div>
    };

    let footer = html! {
        <div class="button-row">
            { another_rule_button(&ui.player, "pill") }
            { ui.plain_button("disable-again", t!("break-it-disable"), UiCommand::DisableRule(rule)) }
            { exit_buttons(ui) }
        </div>
    };
    html! { <CaptionPane ui={ui.clone()} {replacement} {footer} /> }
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
