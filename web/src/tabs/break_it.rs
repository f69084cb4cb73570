//! The "Break it" tab: disables Raft rules to show the failures that they prevent.
//!
//! Each rule has a handwritten scenario that fails without it, which plays in the tab's own run.

use std::rc::Rc;
use std::sync::Arc;

use raftworks_scenario::{Directive, Run, Scenario};
use raftworks_sim::{Action, Rule, Setting, Time};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::sandbox::DEFAULT_SERVERS;
use raftworks_view::app::state::{Tab, UiChange};
use raftworks_view::controls::rule_switches::rules;
use raftworks_view::explain::counterexample::{
    Counterexample, demonstration, fails, find_counterexample,
};
use raftworks_view::markup::emphasis;
use raftworks_view::timeline::playback_rate::DEFAULT_SPEED;
use raftworks_view::{describe, i18n, t};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::components::caption::CaptionPane;
use crate::components::icons::{Icon, icon};
use crate::components::{UiContext, use_view_model};
use crate::platform;
use crate::player::{Player, UpdateRate};
use crate::tabs::counterexample::render_counterexample;

/// Wall-clock playback time until the violation, in seconds.
const PLAYBACK_SECS: f64 = 6.0;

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

/// A screen that the user has asked for, which lasts until another run is opened.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Screen {
    /// The list of rules, although some are disabled.
    List,
    /// The rerun with this rule enabled again.
    Enabled(Rule),
}

/// Shows the list of rules, or the consequences of those that are disabled.
#[component]
fn BreakIt(props: &BreakItProps) -> Html {
    let (ui, player) = (&props.ui, &props.ui.player);
    let view = use_view_model(
        player,
        UpdateRate::Throttled,
        player.clone(),
        |player, run, _| (run.world().disabled_rules(), player.generation()),
    );
    let (disabled, generation) = &*view;
    let requested = use_state(|| None::<(Screen, u64)>);
    let screen = requested
        .filter(|(_, at)| at == generation)
        .map(|request| request.0);
    let show = {
        let player = player.clone();
        Callback::from(move |screen| requested.set(Some((screen, player.generation()))))
    };
    match screen {
        Some(Screen::Enabled(rule)) => {
            html! { <CaptionPane ui={ui.clone()} replacement={rule_enabled_caption(ui, rule)} /> }
        }
        None if !disabled.is_empty() => {
            let key = i18n::join(disabled.iter().map(|rule| rule.name()), " ");
            html! {
                <DisabledRules
                    {key}
                    ui={ui.clone()}
                    rules={disabled.clone()}
                    counterexample={props.counterexample.clone()}
                    {show}
                />
            }
        }
        _ => html! { <RuleList ..ui.clone() /> },
    }
}

/// Renders the caption and buttons for the rerun with the rule enabled again.
fn rule_enabled_caption(ui: &UiContext, rule: Rule) -> Html {
    let player = ui.player.clone();
    let show_all = Callback::from(move |_: MouseEvent| play_without(&player, &[]));
    html! {
        <>
            <div class="sentence" data-part="with-the-rule">
                <h1 class="headline">{ t!("break-it-holds") }</h1>
                <p class="more">{ describe::rule_text(rule).sentence }{ " " }{ t!("break-it-holds-more") }</p>
            </div>
            <div class="button-row">
                <button type="button" class="pill" data-command="all-rules" onclick={show_all}>
                    { t!("break-it-all-rules") }
                </button>
                <button
                    type="button"
                    class="plain"
                    data-command="disable-again"
                    onclick={ui.run_on_click(UiCommand::DisableRule(rule))}
                >
                    { t!("break-it-disable") }
                </button>
                { exit_buttons(ui) }
            </div>
        </>
    }
}

/// Renders the buttons that lead to Explore, and back to the course if the user came from there.
fn exit_buttons(ui: &UiContext) -> Html {
    html! {
        <>
            <button
                type="button"
                class="plain"
                data-command="open-in-explore"
                onclick={ui.run_on_click(UiCommand::OpenInExplore)}
            >
                { t!("command-open-in-explore") }
            </button>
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

/// Plays the same scenario with `rule` enabled, and returns whether it is free of failures.
fn rerun_with_rule(player: &Player, rule: Rule) -> bool {
    let mut scenario = player.with(|run, _| Scenario::clone(run.scenario()));
    let off = Directive::Act(Action::Switch(Setting::Rule(rule, false)));
    scenario.cluster.set(Setting::Rule(rule, true));
    scenario.steps.retain(|step| step.directive != off);
    let (speed, holds) = (
        scenario.until.0 as f64 / 1_000_000.0 / PLAYBACK_SECS,
        !fails(&scenario),
    );
    player.open_in_current_tab(scenario);
    player.set_speed(speed);
    player.set_playing(!platform::prefers_reduced_motion());
    holds
}

/// Plays the known counterexample for disabling `rule`.
pub(crate) fn disable_rule(player: &Player, rule: Rule) {
    play_without(player, &[rule]);
}

/// Plays a known counterexample with exactly these rules disabled, or a healthy cluster if there
/// are none.
fn play_without(player: &Player, rules: &[Rule]) {
    if let Some(scenario) = demonstration(rules) {
        return play_counterexample(player, scenario);
    }
    player.open_new_cluster(DEFAULT_SERVERS);
    player.set_speed(DEFAULT_SPEED);
    player.set_playing(!platform::prefers_reduced_motion());
}

/// Plays a counterexample at a speed that reaches the violation in a few seconds.
///
/// If the user prefers reduced motion, seeks straight to the violation.
fn play_counterexample(player: &Player, mut scenario: Scenario) {
    let mut run = Run::new(Arc::new(scenario.clone()), scenario.seed).with_event_index();
    run.seek_time(scenario.until);
    let counterexample = find_counterexample(&run);
    let last = counterexample
        .as_ref()
        .and_then(|counterexample| counterexample.steps.last());
    let (event, time_us) = last.map_or((0, scenario.until.0), |step| (step.event, step.time_us));
    if last.is_some() && !run.world().violations().is_empty() {
        // End soon after the violation. The rest would only take up space on the timeline.
        scenario.until = Time(time_us / 1_000 * 6 / 5 * 1_000 + 1_000);
        scenario.expectations.clear();
        if run.world().disabled_rules().len() > 1 {
            // The run may fail in another way than the example that it is based on.
            t!("break-it-disabled-rules").clone_into(&mut scenario.title);
            scenario.description.clear();
        }
    }
    player.open_in_current_tab(scenario);
    player.set_speed(time_us as f64 / 1_000_000.0 / PLAYBACK_SECS);
    if platform::prefers_reduced_motion() {
        player.pause_after_event(event);
    } else {
        player.play();
    }
}

/// Renders a row that disables `rule` in addition to those in `disabled`, or enables it again.
fn rule_row(player: &Player, rule: Rule, disabled: &[Rule]) -> Html {
    let is_disabled = disabled.contains(&rule);
    let mut next = disabled.to_vec();
    next.retain(|other| *other != rule);
    next.extend((!is_disabled).then_some(rule));
    let player = player.clone();
    let onclick = Callback::from(move |_: MouseEvent| play_without(&player, &next));
    html! {
        <li key={rule.name()}>
            <button
                type="button"
                class={is_disabled.then_some("is-disabled")}
                data-rule={rule.name()}
                {onclick}
            >
            <span>{ describe::rule_text(rule).sentence }</span>{ " " }
            <b>{ if is_disabled { t!("break-it-enable-row") } else { t!("break-it-disable-row") } }</b>
        </button></li>
    }
}

/// Lists the rules by group, with a search field that matches their names and descriptions.
#[component]
fn RuleList(ui: &UiContext) -> Html {
    let query = use_state_eq(String::new);
    let groups = use_view_model(&ui.player, UpdateRate::Throttled, (), |(), run, _| {
        (rules(run.world()), run.world().disabled_rules())
    });
    let (groups, disabled) = &*groups;
    let oninput = {
        let query = query.setter();
        Callback::from(move |event: InputEvent| {
            if let Some(field) = event.target_dyn_into::<HtmlInputElement>() {
                query.set(field.value());
            }
        })
    };
    let needle = query.trim().to_ascii_lowercase();
    let row = |rule: Rule| {
        let text = describe::rule_text(rule);
        let haystack = [text.sentence, text.keywords, rule.name()]
            .join(" ")
            .to_ascii_lowercase();
        haystack
            .contains(&needle)
            .then(|| rule_row(&ui.player, rule, disabled))
    };
    let groups = groups.iter().filter_map(|(heading, group)| {
        let rows: Vec<Html> = group.iter().filter_map(|rule| row(rule.rule)).collect();
        (!rows.is_empty()).then(|| {
            html! {
                <section key={*heading}>
                    <h2 class="group">{ *heading }</h2>
                    <ul class="list">{ for rows }</ul>
                </section>
            }
        })
    });
    let groups: Vec<Html> = groups.collect();
    let replacement = html! {
        <div class="sentence">
            if disabled.is_empty() {
                <h1 class="headline">{ t!("break-it-invitation") }</h1>
                <p class="more">{ t!("break-it-what-happens") }</p>
            } else {
                <h1 class="headline">{ t!("break-it-add-invitation") }</h1>
                <p class="more">{ t!("break-it-stay-disabled", count = disabled.len()) }</p>
            }
        </div>
    };
    html! {
        <>
            <CaptionPane ui={ui.clone()} {replacement} />
            <section class="sidebar rules" data-part="rules">
                <label class="find-rule">
                    { icon(Icon::Search) }
                    <input
                        type="search"
                        placeholder={t!("break-it-find")}
                        aria-label={t!("break-it-find")}
                        value={(*query).clone()}
                        {oninput}
                    />
                </label>
                if groups.is_empty() {
                    <p class="more">{ t!("break-it-none") }</p>
                }
                { for groups }
            </section>
        </>
    }
}

/// Properties of [`DisabledRules`].
#[derive(Properties, PartialEq)]
struct DisabledRulesProps {
    ui: UiContext,
    rules: Vec<Rule>,
    counterexample: Option<Rc<Counterexample>>,
    /// Switches to another screen.
    show: Callback<Screen>,
}

/// Shows the consequences of the disabled rules.
#[component]
fn DisabledRules(props: &DisabledRulesProps) -> Html {
    let (ui, player, rules) = (&props.ui, &props.ui.player, &props.rules[..]);
    let key = (player.clone(), rules.len());
    // The step that the cluster view shows is marked, so this depends on the position.
    let view = use_view_model(
        player,
        UpdateRate::Throttled,
        key,
        |(player, count), run, at| {
            (
                introduction(run, *count),
                player.generation(),
                (!at.playing).then(|| run.moment()),
            )
        },
    );
    let ([title, description], generation, _) = &*view;
    let is_masked = use_memo(*generation, |_| {
        rules.len() > 1 && !player.with(|run, _| fails(run.scenario()))
    });
    let description = if *is_masked {
        t!("break-it-masked")
    } else {
        description
    };
    let disable_another = {
        let player = player.clone();
        props.show.reform(move |_: MouseEvent| {
            player.pause();
            Screen::List
        })
    };
    let replacement = html! {
        <>
            if let Some(counterexample) = &props.counterexample {
                { render_counterexample(player, counterexample) }
            } else {
                <div class="sentence"><h1 class="headline">{ title }</h1><p class="more">{ description }</p></div>
            }
            if rules.len() > 1 {
                <h2 class="group">{ t!("break-it-disabled-rules") }</h2>
                <ul class="list" data-part="disabled-rules">
                    { for rules.iter().map(|rule| rule_row(player, *rule, rules)) }
                </ul>
            }
            <div class="button-row">
                if let [rule] = rules {
                    { enable_button(player, *rule, &props.show) }
                }
                <button
                    type="button"
                    class="plain"
                    data-command="disable-another"
                    onclick={disable_another}
                >
                    { t!("break-it-disable-another") }
                </button>
                { exit_buttons(ui) }
            </div>
        </>
    };
    html! { <CaptionPane ui={ui.clone()} {replacement} /> }
}

/// Returns the headline and the details to show while a run with `count` disabled rules plays.
fn introduction(run: &Run, count: usize) -> [String; 2] {
    let scenario = run.scenario();
    if count > 1 {
        // The example's own text may no longer be true.
        [
            t!("break-it-several", count),
            t!("break-it-several-more").to_owned(),
        ]
    } else {
        [&scenario.title, &scenario.description].map(|text| emphasis::plain(text))
    }
}

/// Renders the button that plays the same scenario with `rule` enabled.
fn enable_button(player: &Player, rule: Rule, show: &Callback<Screen>) -> Html {
    let (player, show) = (player.clone(), show.clone());
    let onclick = Callback::from(move |_: MouseEvent| {
        if rerun_with_rule(&player, rule) {
            show.emit(Screen::Enabled(rule));
        }
    });
    html! { <button type="button" class="pill" data-command="enable-rule" {onclick}>{ t!("break-it-enable") }</button> }
}
