//! The "Break it" tab: disables Raft rules to show the failures that they prevent.
//!
//! A known counterexample plays immediately, in the tab's own run. Meanwhile, Web Workers fuzz
//! Explore's cluster for another way to fail.

use std::rc::Rc;
use std::sync::Arc;

use raftworks_labs::worker::{WorkerRequest, WorkerResponse};
use raftworks_sim::scenario::Directive;
use raftworks_sim::{Action, Rule, Run, Scenario, Setting, Time};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::counterexample_search::{CounterexampleProgress, CounterexampleQuery};
use raftworks_view::app::sandbox::DEFAULT_SERVERS;
use raftworks_view::app::state::{Tab, UiChange};
use raftworks_view::controls::rule_switches::rules;
use raftworks_view::explain::counterexample::{
    Counterexample, demonstration, fails, find_counterexample, property_violated_without,
};
use raftworks_view::i18n::localize;
use raftworks_view::timeline::playback_rate::DEFAULT_SPEED;
use raftworks_view::{describe, i18n, t};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::components::caption::CaptionPane;
use crate::components::icons::{Icon, icon};
use crate::components::{UiContext, use_language, use_view_model};
use crate::platform;
use crate::platform::WorkerPool;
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
    let screen = requested.filter(|(_, at)| at == generation).map(|it| it.0);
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
            html! { <DisabledRules {key} ui={ui.clone()} rules={disabled.clone()} counterexample={props.counterexample.clone()} {show} /> }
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
                <button type="button" class="pill" data-command="all-rules" onclick={show_all}>{ t!("break-it-all-rules") }</button>
                <button type="button" class="plain" data-command="disable-again" onclick={ui.run_on_click(UiCommand::DisableRule(rule))}>{ t!("break-it-disable") }</button>
                { exit_buttons(ui) }
            </div>
        </>
    }
}

/// Renders the buttons that lead to Explore, and back to the course if the user came from there.
fn exit_buttons(ui: &UiContext) -> Html {
    html! {
        <>
            <button type="button" class="plain" data-command="open-in-explore" onclick={ui.run_on_click(UiCommand::OpenInExplore)}>{ t!("command-open-in-explore") }</button>
            if ui.state.previous_tab == Tab::Learn {
                <button type="button" class="plain back-to-course" data-command="back-to-the-course" onclick={ui.change_on_click(UiChange::SwitchTab(Tab::Learn))}>{ t!("break-it-back-to-the-course") }</button>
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
            scenario.translations.clear();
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
        <li key={rule.name()}><button type="button" class={is_disabled.then_some("is-disabled")} data-rule={rule.name()} {onclick}>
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
    let needle = i18n::fold_case(query.trim());
    let row = |rule: Rule| {
        let text = describe::rule_text(rule);
        let haystack = i18n::fold_case(&[text.sentence, text.keywords, rule.name()].join(" "));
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
                <label class="find-rule">{ icon(Icon::Search) }<input type="search" placeholder={t!("break-it-find")} aria-label={t!("break-it-find")} value={(*query).clone()} {oninput} /></label>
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

/// State of the search for another counterexample.
enum CounterexampleSearch {
    /// The workers are searching.
    Running {
        /// Dropping this terminates the workers.
        _workers: WorkerPool,
        /// Number of runs that each worker has tried, or `None` once it has given up.
        tried: Vec<Option<u64>>,
    },
    /// The background search found this scenario, which has not been played yet.
    Found(String),
    /// All workers gave up.
    Failed,
}

impl CounterexampleSearch {
    /// Handles a progress message from a worker. Returns the scenario text if it found a
    /// counterexample.
    fn on_progress(&mut self, worker: usize, progress: CounterexampleProgress) -> Option<String> {
        let CounterexampleSearch::Running { tried, .. } = self else {
            return None;
        };
        let attempts = tried.get_mut(worker)?;
        match progress {
            CounterexampleProgress::Running(count) => *attempts = Some(count),
            CounterexampleProgress::NotFound => *attempts = None,
            CounterexampleProgress::Found(text) => return Some(text),
        }
        if tried.iter().all(Option::is_none) {
            *self = CounterexampleSearch::Failed;
        }
        None
    }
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
                <ul class="list" data-part="disabled-rules">{ for rules.iter().map(|rule| rule_row(player, *rule, rules)) }</ul>
            }
            <div class="button-row">
                if let [rule] = rules {
                    { enable_button(player, *rule, &props.show) }
                }
                <button type="button" class="plain" data-command="disable-another" onclick={disable_another}>{ t!("break-it-disable-another") }</button>
                { exit_buttons(ui) }
                if let [rule] = rules {
                    <FuzzButton player={player.clone()} rule={*rule} />
                }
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
    } else if scenario.title.is_empty() {
        [t!("break-it-found").to_owned(), String::new()]
    } else {
        [&scenario.title, &scenario.description].map(|text| localize(run.world(), text).to_string())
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

/// Plays a failing scenario that a search has found.
fn play_found(player: &Player, text: &str) {
    if let Ok(scenario) = Scenario::parse(text) {
        play_counterexample(player, scenario);
    }
}

/// Properties of [`FuzzButton`].
#[derive(Properties, PartialEq)]
struct FuzzButtonProps {
    player: Player,
    rule: Rule,
}

/// Fuzzes Explore's cluster without a rule, and offers to play the failure that it finds.
#[component]
fn FuzzButton(props: &FuzzButtonProps) -> Html {
    let (player, rule) = (&props.player, props.rule);
    use_language(player);
    let search = use_mut_ref(|| None::<CounterexampleSearch>);
    let attempt = use_mut_ref(|| 0_u32);
    let update = use_force_update();
    let protects_property = *use_memo(rule, |rule| property_violated_without(*rule).is_some());
    let cancel = {
        let (search, update) = (search.clone(), update.clone());
        Callback::from(move |_: MouseEvent| {
            *search.borrow_mut() = None;
            update.force_update();
        })
    };
    let on_response = {
        let (player, search, update) = (player.clone(), search.clone(), update.clone());
        let attempt = attempt.clone();
        Callback::from(move |(worker, response): (usize, WorkerResponse)| {
            let progress = match response {
                WorkerResponse::Counterexample(progress) => progress,
                WorkerResponse::Trials(_) | WorkerResponse::Failed => {
                    CounterexampleProgress::NotFound
                }
            };
            let mut state = search.borrow_mut();
            let found = state
                .as_mut()
                .and_then(|search| search.on_progress(worker, progress));
            if let Some(text) = found {
                // The first search starts automatically, so its result must not interrupt the user.
                let is_requested = *attempt.borrow() > 1;
                *state = (!is_requested).then(|| CounterexampleSearch::Found(text.clone()));
                drop(state);
                if is_requested {
                    play_found(&player, &text);
                }
            }
            update.force_update();
        })
    };
    let start_search = {
        let (search, player) = (search.clone(), player.clone());
        Callback::from(move |()| {
            if let Some(CounterexampleSearch::Found(text)) = search.take() {
                play_found(&player, &text);
                return update.force_update();
            }
            let link = player.in_explore(Player::link);
            let link = link.split_once('#').map_or("", |(_, link)| link);
            *attempt.borrow_mut() += 1;
            let attempt = *attempt.borrow();
            let workers = WorkerPool::start(&on_response);
            for worker in 0..workers.size() {
                let query = CounterexampleQuery {
                    rule: rule.name().to_owned(),
                    worker: worker as u32,
                    attempt,
                    link: link.to_owned(),
                };
                workers.send(worker, &WorkerRequest::FindCounterexample(query));
            }
            let tried = vec![Some(0); workers.size()];
            *search.borrow_mut() = Some(CounterexampleSearch::Running {
                _workers: workers,
                tried,
            });
            update.force_update();
        })
    };
    {
        let start_search = start_search.clone();
        use_effect_with((), move |()| {
            if protects_property {
                start_search.emit(());
            }
        });
    }
    let state = search.borrow();
    let progress = match &*state {
        None | Some(CounterexampleSearch::Found(_)) => Html::default(),
        Some(CounterexampleSearch::Failed) => {
            html! { <p class="more" role="status">{ t!("break-it-not-found") }</p> }
        }
        Some(CounterexampleSearch::Running { tried, .. }) => {
            let tried: u64 = tried.iter().flatten().sum();
            html! {
                <p class="more" role="status" data-part="searching">{ t!("break-it-searching", count = tried) }{ " " }
                    <button type="button" class="plain" data-command="cancel-search" onclick={cancel}>{ t!("player-cancel") }</button></p>
            }
        }
    };
    let is_found = matches!(&*state, Some(CounterexampleSearch::Found(_)));
    let is_running = matches!(&*state, Some(CounterexampleSearch::Running { .. }));
    html! {
        <>
            if protects_property && !is_running {
                <button type="button" class="plain" data-command="another-failure" onclick={start_search.reform(drop)}>{ if is_found { t!("break-it-in-your-cluster") } else { t!("break-it-another-way") } }</button>
            }
            { progress }
        </>
    }
}
