//! The "Break it" tab: disables one Raft rule to show the failure that it prevents.
//!
//! A known counterexample plays immediately, on a new branch. Meanwhile, Web Workers fuzz the
//! user's own cluster for another way to fail.

use std::rc::Rc;
use std::sync::Arc;

use raftworks_labs::worker::{WorkerRequest, WorkerResponse};
use raftworks_sim::scenario::Order;
use raftworks_sim::{Action, Rule, Run, Scenario, Setting, Time};
use raftworks_view::broken::{Broken, broken, failure_without};
use raftworks_view::command::Command;
use raftworks_view::i18n;
use raftworks_view::job::{CounterexampleProgress, CounterexampleQuery};
use raftworks_view::link::Source;
use raftworks_view::rules::{example, rules};
use raftworks_view::scenarios::chapter;
use raftworks_view::t;
use raftworks_view::tree::SavedRun;
use raftworks_view::{told, words};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::browser::{self, WorkerPool};
use crate::player::{Pace, Player};
use crate::rooms::failure::tell_failure;
use crate::rooms::learn;
use crate::ui::icons::{Icon, icon};
use crate::ui::words::Words;
use crate::ui::{Ui, use_view};

/// Wall-clock playback time until the violation, in seconds.
const SECONDS: f64 = 6.0;

/// Properties of [`BreakIt`].
#[derive(Properties, PartialEq)]
struct BreakItProps {
    ui: Ui,
    /// The counterexample, while playback is paused.
    account: Option<Rc<Broken>>,
}

/// Renders the tab.
pub(crate) fn room(ui: &Ui, account: Option<Rc<Broken>>) -> Html {
    html! { <BreakIt ui={ui.clone()} {account} /> }
}

/// Shows the list of rules, or the consequences of the one that is disabled.
#[component]
fn BreakIt(props: &BreakItProps) -> Html {
    let (ui, player) = (&props.ui, &props.ui.player);
    let view = use_view(player, Pace::Calm, player.clone(), |player, run, _| {
        (
            run.world().rules_off().first().copied(),
            player.generation(),
        )
    });
    let (missing, playing) = *view;
    // The re-enabled rule, and the player generation for which that is valid.
    let put_back = use_state(|| None::<(Rule, u64)>);
    let holds = put_back.filter(|(_, run)| *run == playing);
    let take = ui.run.reform(Command::TakeAway);
    match (missing, holds) {
        (None, None) => html! { <Rules ui={ui.clone()} {take} /> },
        (None, Some((rule, _))) => {
            let again = {
                let player = player.clone();
                Callback::from(move |_: MouseEvent| {
                    go_back(&player);
                    take.emit(rule);
                })
            };
            let player = player.clone();
            let all = Callback::from(move |_: MouseEvent| go_back(&player));
            html! { <Words ui={ui.clone()} instead={with_it(ui, rule, again, all)} /> }
        }
        (Some(rule), _) => {
            let (account, player) = (props.account.clone(), player.clone());
            let put_back =
                Callback::from(move |rule| put_back.set(Some((rule, player.generation()))));
            html! { <Missing key={rule.name()} ui={ui.clone()} {rule} {account} {put_back} /> }
        }
    }
}

/// Renders the caption and buttons for the rerun with the rule enabled again.
fn with_it(ui: &Ui, rule: Rule, again: Callback<MouseEvent>, all: Callback<MouseEvent>) -> Html {
    html! {
        <>
            <div class="sentence" data-part="with-the-rule">
                <h1 class="say">{ t!("break-it-holds") }</h1>
                <p class="more">{ words::rule_text(rule).sentence }{ " " }{ t!("break-it-holds-more") }</p>
            </div>
            <div class="do">
                <button type="button" class="pill" data-does="all-rules" onclick={all}>{ t!("break-it-all-rules") }</button>
                <button type="button" class="plain" data-does="take-again" onclick={again}>{ t!("break-it-take-again") }</button>
                { to_the_course(ui) }
            </div>
        </>
    }
}

/// Renders a button back to the tutorial, if the user disabled the rule from a chapter.
fn to_the_course(ui: &Ui) -> Html {
    let is_chapter =
        |run: &SavedRun| matches!(run.source, Source::Shipped(key) if chapter(key).is_some());
    let came_from_one = before(&ui.player).is_some_and(|branch| {
        ui.player.with_tree(|tree| {
            tree.get(branch)
                .and_then(|it| it.stored.as_ref())
                .is_some_and(is_chapter)
        })
    });
    html! {
        if came_from_one {
            <button type="button" class="plain to-course" data-does="back-to-the-course" onclick={ui.press(Command::Scenario(learn::kept_chapter().key))}>{ t!("break-it-back-to-the-course") }</button>
        }
    }
}

/// Switches back to the branch that was active before a rule was disabled.
fn go_back(player: &Player) {
    player.set_pace(raftworks_view::pace::Pace::Reading);
    if let Some(branch) = before(player) {
        player.switch_branch(branch);
    }
}

/// Plays the same scenario with `rule` enabled, on a new branch of the user's original run.
fn play_with(player: &Player, rule: Rule) {
    let mut scenario = player.with(|run, _| Scenario::clone(run.scenario()));
    let off = Order::Act(Action::Switch(Setting::Rule(rule, false)));
    let others = player.with(|run, _| run.world().rules_off());
    scenario.cluster.options.rules = raftworks_sim::Rules::default();
    for other in others.into_iter().filter(|other| *other != rule) {
        scenario.cluster.set(Setting::Rule(other, false));
    }
    scenario.steps.retain(|step| step.order != off);
    let speed = scenario.until.0 as f64 / 1_000_000.0 / SECONDS;
    go_back(player);
    player.play_apart(scenario, t!("break-it-holds"));
    player.set_speed(speed);
    player.set_playing(!browser::prefers_reduced_motion());
}

/// Plays the known counterexample for disabling `rule`.
pub(crate) fn take_away(player: &Player, rule: Rule) {
    play(player, example(rule), rule);
}

/// Returns the nearest ancestor branch in which all rules are enabled.
fn before(player: &Player) -> Option<u32> {
    player.with_tree(|tree| {
        let mut branch = tree.get(tree.current())?;
        loop {
            branch = tree.get(branch.fork?.of)?;
            let stored = branch.stored.as_ref()?;
            if stored.run.world().rules_off().is_empty() {
                return Some(branch.id);
            }
        }
    })
}

/// Plays a counterexample on a new branch, at a speed that reaches the violation in a few seconds.
///
/// If the user prefers reduced motion, seeks straight to the violation.
fn play(player: &Player, text: &str, rule: Rule) {
    let Ok(mut scenario) = Scenario::parse(text) else {
        return;
    };
    let mut run = Run::new(Arc::new(scenario.clone()), scenario.seed).with_outline();
    run.seek_time(scenario.until);
    let account = broken(&run);
    let last = account.as_ref().and_then(|account| account.steps.last());
    let (event, time_us) = last.map_or((0, scenario.until.0), |step| (step.event, step.time_us));
    if failure_without(rule).is_some() {
        // End soon after the violation. The rest would only take up space on the timeline.
        scenario.until = Time(time_us / 1_000 * 6 / 5 * 1_000 + 1_000);
        scenario.expectations.clear();
    }
    player.play_apart(scenario, words::rule_text(rule).sentence);
    if browser::prefers_reduced_motion() {
        player.seek(event + 1);
    } else {
        player.set_speed(time_us as f64 / 1_000_000.0 / SECONDS);
        player.play();
    }
}

/// Properties of [`RuleList`].
#[derive(Properties, PartialEq)]
struct RulesProps {
    ui: Ui,
    take: Callback<Rule>,
}

/// Lists the rules by group, with a search field that matches their names and descriptions.
#[component]
fn Rules(props: &RulesProps) -> Html {
    let ui = &props.ui;
    let typed = use_state_eq(String::new);
    let groups = use_view(&ui.player, Pace::Calm, (), |(), run, _| rules(run.world()));
    let oninput = {
        let typed = typed.setter();
        Callback::from(move |event: InputEvent| {
            if let Some(field) = event.target_dyn_into::<HtmlInputElement>() {
                typed.set(field.value());
            }
        })
    };
    let wanted = i18n::fold_case(typed.trim());
    let row = |rule: Rule| {
        let (name, take) = (rule.name(), props.take.clone());
        let text = words::rule_text(rule);
        let all = i18n::fold_case(&[text.sentence, text.also, name].join(" "));
        if !all.contains(&wanted) {
            return None;
        }
        let onclick = Callback::from(move |_: MouseEvent| take.emit(rule));
        Some(html! {
            <li key={name}>
                <span id={["rule-", name].concat()}>{ text.sentence }</span>
                <button type="button" data-rule={name} aria-describedby={["rule-", name].concat()} {onclick}>{ t!("player-take-away") }</button>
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
    let instead = html! {
        <div class="sentence">
            <h1 class="say">{ t!("break-it-invitation") }</h1>
            <p class="more">{ t!("break-it-what-happens") }</p>
        </div>
    };
    html! {
        <>
            <Words ui={ui.clone()} {instead} />
            <section class="facts rules" data-part="rules">
                <label class="find-rule">{ icon(Icon::Find) }<input type="search" placeholder={t!("break-it-find")} aria-label={t!("break-it-find")} value={(*typed).clone()} {oninput} /></label>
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
struct MissingProps {
    ui: Ui,
    rule: Rule,
    account: Option<Rc<Broken>>,
    /// Called when the scenario is rerun with the rule enabled again.
    put_back: Callback<Rule>,
}

/// State of the search for another counterexample.
enum Search {
    /// The workers are searching.
    Works {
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

impl Search {
    /// Handles a progress message from a worker. Returns the scenario text if it found a
    /// counterexample.
    fn hear(&mut self, worker: usize, news: CounterexampleProgress) -> Option<String> {
        let Search::Works { tried, .. } = self else {
            return None;
        };
        let place = tried.get_mut(worker)?;
        match news {
            CounterexampleProgress::Running(count) => *place = Some(count),
            CounterexampleProgress::NotFound => *place = None,
            CounterexampleProgress::Found(text) => return Some(text),
        }
        if tried.iter().all(Option::is_none) {
            *self = Search::Failed;
        }
        None
    }
}

/// Shows the consequences of a disabled rule, and searches for other counterexamples.
#[component]
fn Missing(props: &MissingProps) -> Html {
    let (ui, player, rule) = (&props.ui, &props.ui.player, props.rule);
    let search = use_mut_ref(|| None::<Search>);
    let turn = use_mut_ref(|| 0_u32);
    let update = use_force_update();
    let about = use_view(player, Pace::Calm, (), |(), run, _| {
        let scenario = run.scenario();
        [&scenario.title, &scenario.about].map(|text| told(run.world(), text))
    });
    let title = if about[0].is_empty() {
        t!("break-it-your-own")
    } else {
        &about[0]
    };
    let put_back = {
        let (player, put_back) = (player.clone(), props.put_back.clone());
        Callback::from(move |_: MouseEvent| {
            if before(&player).is_some() {
                play_with(&player, rule);
                put_back.emit(rule);
            } else {
                player.set_pace(raftworks_view::pace::Pace::Reading);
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
    let told = {
        let (player, search, update) = (player.clone(), search.clone(), update.clone());
        let turn = turn.clone();
        Callback::from(move |(worker, response): (usize, WorkerResponse)| {
            let news = match response {
                WorkerResponse::Counterexample(progress) => progress,
                WorkerResponse::Trials(_) | WorkerResponse::Failed => {
                    CounterexampleProgress::NotFound
                }
            };
            let mut state = search.borrow_mut();
            let found = state.as_mut().and_then(|search| search.hear(worker, news));
            if let Some(text) = found {
                // The first search starts automatically, so its result must not interrupt the user.
                let is_asked_for = *turn.borrow() > 1;
                *state = (!is_asked_for).then(|| Search::Found(text.clone()));
                drop(state);
                if is_asked_for {
                    play(&player, &text, rule);
                }
            }
            update.force_update();
        })
    };
    let look = {
        let (search, player) = (search.clone(), player.clone());
        Callback::from(move |()| {
            if let Some(Search::Found(text)) = search.take() {
                play(&player, &text, rule);
                return update.force_update();
            }
            let from = before(&player).and_then(|branch| player.mirror(branch));
            let link = from.as_ref().unwrap_or(&player).link();
            let link = link.split_once('#').map_or("", |(_, link)| link);
            *turn.borrow_mut() += 1;
            let turn = *turn.borrow();
            let workers = WorkerPool::start(&told);
            for worker in 0..workers.size() {
                let query = CounterexampleQuery {
                    rule: rule.name().to_owned(),
                    worker: worker as u32,
                    attempt: turn,
                    link: link.to_owned(),
                };
                workers.send(worker, &WorkerRequest::FindCounterexample(query));
            }
            let tried = vec![Some(0); workers.size()];
            *search.borrow_mut() = Some(Search::Works {
                _workers: workers,
                tried,
            });
            update.force_update();
        })
    };
    {
        let (look, player) = (look.clone(), player.clone());
        use_effect_with((), move |()| {
            if before(&player).is_some() && failure_without(rule).is_some() {
                look.emit(());
            }
        });
    }
    let sentence = match &props.account {
        Some(account) => tell_failure(player, account),
        None => html! {
            <div class="sentence"><h1 class="say">{ title }</h1><p class="more">{ &about[1] }</p></div>
        },
    };
    let state = search.borrow();
    let progress = match &*state {
        None | Some(Search::Found(_)) => Html::default(),
        Some(Search::Failed) => {
            html! { <p class="more" role="status">{ t!("break-it-not-found") }</p> }
        }
        Some(Search::Works { tried, .. }) => {
            let tried: u64 = tried.iter().flatten().sum();
            html! {
                <p class="more" role="status" data-part="searching">{ t!("break-it-searching", count = tried) }{ " " }
                    <button type="button" class="plain" data-does="cancel-search" onclick={cancel}>{ t!("player-cancel") }</button></p>
            }
        }
    };
    let is_found = matches!(&*state, Some(Search::Found(_)));
    let may_look =
        !matches!(&*state, Some(Search::Works { .. })) && failure_without(rule).is_some();
    let instead = html! {
        <>
            { sentence }
            <div class="do">
                <button type="button" class="pill" data-does="put-back" onclick={put_back}>{ t!("break-it-put-back") }</button>
                if may_look {
                    <button type="button" class="plain" data-does="another-way" onclick={look.reform(drop)}>{ if is_found { t!("break-it-in-your-cluster") } else { t!("break-it-another-way") } }</button>
                }
                { to_the_course(ui) }
            </div>
            { progress }
        </>
    };
    html! { <Words ui={ui.clone()} {instead} /> }
}
