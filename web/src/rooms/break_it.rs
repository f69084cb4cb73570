//! *Break it*: take a rule of Raft away, and see what it was for.
//!
//! The known example of the rule plays at once, beside what the reader played. Other ways to
//! fail are looked for from the reader's own cluster, by workers, while the page goes on.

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

/// How long it takes until the harm is done, in seconds of the reader's.
const SECONDS: f64 = 6.0;

/// Properties of [`BreakIt`].
#[derive(Properties, PartialEq)]
struct BreakItProps {
    ui: Ui,
    /// What went wrong, while time stands still.
    account: Option<Rc<Broken>>,
}

/// The room.
pub(crate) fn room(ui: &Ui, account: Option<Rc<Broken>>) -> Html {
    html! { <BreakIt ui={ui.clone()} {account} /> }
}

/// The rules, or what comes of it that one is missing.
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
    // Which rule was put back, and in which run: in any other it means nothing.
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

/// The same run with the rule: what is said, and where to go from there.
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

/// For whoever took the rule away in a chapter.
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

/// Goes back to what the reader played before a rule was taken away.
fn go_back(player: &Player) {
    player.set_pace(raftworks_view::pace::Pace::Reading);
    if let Some(branch) = before(player) {
        player.switch_branch(branch);
    }
}

/// Plays the same run with the rule, beside what the reader played.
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

/// Takes a rule away: plays the known run that fails without it.
pub(crate) fn take_away(player: &Player, rule: Rule) {
    play(player, example(rule), rule);
}

/// The branch that the reader played before a rule was taken away.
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

/// Plays a scenario in which harm is done for lack of a rule, so that it comes in a few
/// seconds, however long the run takes. Who wants no motion sees it at once.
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
        // What comes after the harm would only take room on the bar of time.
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

/// Properties of [`Rules`].
#[derive(Properties, PartialEq)]
struct RulesProps {
    ui: Ui,
    take: Callback<Rule>,
}

/// All rules by group, and a field to find one by what it says or prevents.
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

/// Properties of [`Missing`].
#[derive(Properties, PartialEq)]
struct MissingProps {
    ui: Ui,
    rule: Rule,
    account: Option<Rc<Broken>>,
    /// The rule was put back, and the same plays with it.
    put_back: Callback<Rule>,
}

/// How the search for another way stands.
enum Search {
    /// It goes on.
    Works {
        /// They end with it.
        _workers: WorkerPool,
        /// What each of them has tried, or nothing when it has given up.
        tried: Vec<Option<u64>>,
    },
    /// It found this scenario, while the reader watched the known example.
    Found(String),
    /// There is none that is found easily.
    Failed,
}

impl Search {
    /// What a worker says. The text of what it found, if it did.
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

/// What comes of it that a rule is missing.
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
                // Nobody asked for the first search: what is being read stays.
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
