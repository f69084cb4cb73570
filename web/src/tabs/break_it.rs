//! The "Break it" tab: disables one Raft rule to show the failure that it prevents.
//!
//! A known counterexample plays immediately, on a new branch. Meanwhile, Web Workers fuzz the
//! user's own cluster for another way to fail.

use std::rc::Rc;
use std::sync::Arc;

use raftworks_labs::worker::{WorkerRequest, WorkerResponse};
use raftworks_sim::scenario::Directive;
use raftworks_sim::{Action, Rule, Run, Scenario, Setting, Time};
use raftworks_view::app::branches::SavedRun;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::counterexample_search::{CounterexampleProgress, CounterexampleQuery};
use raftworks_view::app::share_link::ScenarioSource;
use raftworks_view::controls::rule_switches::rules;
use raftworks_view::explain::counterexample::{
    Counterexample, find_counterexample, property_violated_without,
};
use raftworks_view::i18n::localize;
use raftworks_view::scenarios::chapter;
use raftworks_view::scenarios::rule_examples::example;
use raftworks_view::{describe, i18n, t};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::components::caption::CaptionPane;
use crate::components::icons::{Icon, icon};
use crate::components::{UiContext, use_view_model};
use crate::platform;
use crate::platform::WorkerPool;
use crate::player::{Player, UpdateRate};
use crate::tabs::counterexample::render_counterexample;
use crate::tabs::learn;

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

/// Shows the list of rules, or the consequences of the one that is disabled.
#[component]
fn BreakIt(props: &BreakItProps) -> Html {
    let (ui, player) = (&props.ui, &props.ui.player);
    let view = use_view_model(
        player,
        UpdateRate::Throttled,
        player.clone(),
        |player, run, _| {
            (
                run.world().disabled_rules().first().copied(),
                player.generation(),
            )
        },
    );
    let (disabled, generation) = *view;
    // The re-enabled rule, and the player generation for which that is valid.
    let restored = use_state(|| None::<(Rule, u64)>);
    let restored_rule = restored.filter(|(_, run)| *run == generation);
    let disable = ui.run.reform(UiCommand::DisableRule);
    match (disabled, restored_rule) {
        (None, None) => html! { <RuleList ui={ui.clone()} {disable} /> },
        (None, Some((rule, _))) => {
            let disable_again = {
                let player = player.clone();
                Callback::from(move |_: MouseEvent| {
                    return_to_original(&player);
                    disable.emit(rule);
                })
            };
            let player = player.clone();
            let show_all = Callback::from(move |_: MouseEvent| return_to_original(&player));
            html! { <CaptionPane ui={ui.clone()} replacement={rule_restored_caption(ui, rule, disable_again, show_all)} /> }
        }
        (Some(rule), _) => {
            let (counterexample, player) = (props.counterexample.clone(), player.clone());
            let on_restore =
                Callback::from(move |rule| restored.set(Some((rule, player.generation()))));
            html! { <DisabledRule key={rule.name()} ui={ui.clone()} {rule} {counterexample} {on_restore} /> }
        }
    }
}

/// Renders the caption and buttons for the rerun with the rule enabled again.
fn rule_restored_caption(
    ui: &UiContext,
    rule: Rule,
    disable_again: Callback<MouseEvent>,
    show_all: Callback<MouseEvent>,
) -> Html {
    html! {
        <>
            <div class="sentence" data-part="with-the-rule">
                <h1 class="headline">{ t!("break-it-holds") }</h1>
                <p class="more">{ describe::rule_text(rule).sentence }{ " " }{ t!("break-it-holds-more") }</p>
            </div>
            <div class="button-row">
                <button type="button" class="pill" data-command="all-rules" onclick={show_all}>{ t!("break-it-all-rules") }</button>
                <button type="button" class="plain" data-command="take-again" onclick={disable_again}>{ t!("break-it-disable") }</button>
                { back_to_tutorial_button(ui) }
            </div>
        </>
    }
}

/// Renders a button back to the tutorial, if the user disabled the rule from a chapter.
fn back_to_tutorial_button(ui: &UiContext) -> Html {
    let is_chapter = |run: &SavedRun| matches!(run.source, ScenarioSource::BuiltIn(key) if chapter(key).is_some());
    let is_from_chapter = original_branch(&ui.player).is_some_and(|branch| {
        ui.player.with_tree(|tree| {
            tree.get(branch)
                .and_then(|it| it.stored.as_ref())
                .is_some_and(is_chapter)
        })
    });
    html! {
        if is_from_chapter {
            <button type="button" class="plain back-to-course" data-command="back-to-the-course" onclick={ui.run_on_click(UiCommand::OpenScenario(learn::saved_chapter().key))}>{ t!("break-it-back-to-the-course") }</button>
        }
    }
}

/// Switches back to the branch that was active before a rule was disabled.
fn return_to_original(player: &Player) {
    player.set_playback_rate(raftworks_view::timeline::playback_rate::PlaybackRate::Reading);
    if let Some(branch) = original_branch(player) {
        player.switch_branch(branch);
    }
}

/// Plays the same scenario with `rule` enabled, on a new branch of the user's original run.
fn rerun_with_rule(player: &Player, rule: Rule) {
    let mut scenario = player.with(|run, _| Scenario::clone(run.scenario()));
    let off = Directive::Act(Action::Switch(Setting::Rule(rule, false)));
    let others = player.with(|run, _| run.world().disabled_rules());
    scenario.cluster.options.rules = raftworks_sim::Rules::default();
    for other in others.into_iter().filter(|other| *other != rule) {
        scenario.cluster.set(Setting::Rule(other, false));
    }
    scenario.steps.retain(|step| step.directive != off);
    let speed = scenario.until.0 as f64 / 1_000_000.0 / PLAYBACK_SECS;
    return_to_original(player);
    player.open_on_new_branch(scenario, t!("break-it-holds"));
    player.set_speed(speed);
    player.set_playing(!platform::prefers_reduced_motion());
}

/// Plays the known counterexample for disabling `rule`.
pub(crate) fn disable_rule(player: &Player, rule: Rule) {
    play_counterexample(player, example(rule), rule);
}

/// Returns the nearest ancestor branch in which all rules are enabled.
fn original_branch(player: &Player) -> Option<u32> {
    player.with_tree(|tree| {
        let mut branch = tree.get(tree.current())?;
        loop {
            branch = tree.get(branch.fork?.parent)?;
            let stored = branch.stored.as_ref()?;
            if stored.run.world().disabled_rules().is_empty() {
                return Some(branch.id);
            }
        }
    })
}

/// Plays a counterexample on a new branch, at a speed that reaches the violation in a few seconds.
///
/// If the user prefers reduced motion, seeks straight to the violation.
fn play_counterexample(player: &Player, text: &str, rule: Rule) {
    let Ok(mut scenario) = Scenario::parse(text) else {
        return;
    };
    let mut run = Run::new(Arc::new(scenario.clone()), scenario.seed).with_event_index();
    run.seek_time(scenario.until);
    let counterexample = find_counterexample(&run);
    let last = counterexample
        .as_ref()
        .and_then(|counterexample| counterexample.steps.last());
    let (event, time_us) = last.map_or((0, scenario.until.0), |step| (step.event, step.time_us));
    if property_violated_without(rule).is_some() {
        // End soon after the violation. The rest would only take up space on the timeline.
        scenario.until = Time(time_us / 1_000 * 6 / 5 * 1_000 + 1_000);
        scenario.expectations.clear();
    }
    player.open_on_new_branch(scenario, describe::rule_text(rule).sentence);
    if platform::prefers_reduced_motion() {
        player.seek(event + 1);
    } else {
        player.set_speed(time_us as f64 / 1_000_000.0 / PLAYBACK_SECS);
        player.play();
    }
}

/// Properties of [`RuleList`].
#[derive(Properties, PartialEq)]
struct RuleListProps {
    ui: UiContext,
    disable: Callback<Rule>,
}

/// Lists the rules by group, with a search field that matches their names and descriptions.
#[component]
fn RuleList(props: &RuleListProps) -> Html {
    let ui = &props.ui;
    let query = use_state_eq(String::new);
    let groups = use_view_model(&ui.player, UpdateRate::Throttled, (), |(), run, _| {
        rules(run.world())
    });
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
        let (name, disable) = (rule.name(), props.disable.clone());
        let text = describe::rule_text(rule);
        let haystack = i18n::fold_case(&[text.sentence, text.keywords, name].join(" "));
        if !haystack.contains(&needle) {
            return None;
        }
        let onclick = Callback::from(move |_: MouseEvent| disable.emit(rule));
        Some(html! {
            <li key={name}>
                <span id={["rule-", name].concat()}>{ text.sentence }</span>
                <button type="button" data-rule={name} aria-describedby={["rule-", name].concat()} {onclick}>{ t!("player-disable-rule") }</button>
            </li>
        })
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
            <h1 class="headline">{ t!("break-it-invitation") }</h1>
            <p class="more">{ t!("break-it-what-happens") }</p>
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

/// Properties of [`DisabledRule`].
#[derive(Properties, PartialEq)]
struct DisabledRuleProps {
    ui: UiContext,
    rule: Rule,
    counterexample: Option<Rc<Counterexample>>,
    /// Called when the scenario is rerun with the rule enabled again.
    on_restore: Callback<Rule>,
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

/// Shows the consequences of a disabled rule, and searches for other counterexamples.
#[component]
fn DisabledRule(props: &DisabledRuleProps) -> Html {
    let (ui, player, rule) = (&props.ui, &props.ui.player, props.rule);
    let search = use_mut_ref(|| None::<CounterexampleSearch>);
    let attempt = use_mut_ref(|| 0_u32);
    let update = use_force_update();
    let texts = use_view_model(player, UpdateRate::Throttled, (), |(), run, _| {
        let scenario = run.scenario();
        [&scenario.title, &scenario.description].map(|text| localize(run.world(), text))
    });
    let title = if texts[0].is_empty() {
        t!("break-it-found")
    } else {
        &texts[0]
    };
    let restore = {
        let (player, restore) = (player.clone(), props.on_restore.clone());
        Callback::from(move |_: MouseEvent| {
            if original_branch(&player).is_some() {
                rerun_with_rule(&player, rule);
                restore.emit(rule);
            } else {
                player.set_playback_rate(
                    raftworks_view::timeline::playback_rate::PlaybackRate::Reading,
                );
                player.act(Action::Switch(Setting::Rule(rule, true)));
            }
        })
    };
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
                    play_counterexample(&player, &text, rule);
                }
            }
            update.force_update();
        })
    };
    let start_search = {
        let (search, player) = (search.clone(), player.clone());
        Callback::from(move |()| {
            if let Some(CounterexampleSearch::Found(text)) = search.take() {
                play_counterexample(&player, &text, rule);
                return update.force_update();
            }
            let from = original_branch(&player).and_then(|branch| player.mirror(branch));
            let link = from.as_ref().unwrap_or(&player).link();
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
        let (start_search, player) = (start_search.clone(), player.clone());
        use_effect_with((), move |()| {
            if original_branch(&player).is_some() && property_violated_without(rule).is_some() {
                start_search.emit(());
            }
        });
    }
    let caption = match &props.counterexample {
        Some(counterexample) => render_counterexample(player, counterexample),
        None => html! {
            <div class="sentence"><h1 class="headline">{ title }</h1><p class="more">{ &texts[1] }</p></div>
        },
    };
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
    let can_search = !matches!(&*state, Some(CounterexampleSearch::Running { .. }))
        && property_violated_without(rule).is_some();
    let replacement = html! {
        <>
            { caption }
            <div class="button-row">
                <button type="button" class="pill" data-command="put-back" onclick={restore}>{ t!("break-it-enable") }</button>
                if can_search {
                    <button type="button" class="plain" data-command="another-way" onclick={start_search.reform(drop)}>{ if is_found { t!("break-it-in-your-cluster") } else { t!("break-it-another-way") } }</button>
                }
                { back_to_tutorial_button(ui) }
            </div>
            { progress }
        </>
    };
    html! { <CaptionPane ui={ui.clone()} {replacement} /> }
}
