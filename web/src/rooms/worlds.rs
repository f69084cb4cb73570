//! *Labs*: do I need Raft? An application runs in the player, beside the reader's own cluster,
//! and its picture shows two worlds: what the player plays, and the same without Raft.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use raftworks_sim::{Action, Run, RunAction, Scenario, Time};
use raftworks_view::command::Command;
use raftworks_view::pace::Pace as Speed;
use raftworks_view::words::{self, AppWords};
use raftworks_view::worlds::{
    App, Fact, ORDER, Outcome, Row, WorldsView, app_of, draw, play, view,
};
use web_sys::{Element, HtmlSelectElement};
use yew::prelude::*;

use super::labs::{Notice, questions};
use crate::browser::prefers_reduced_motion;
use crate::player::{Pace, Player};
use crate::ui::words::headline;
use crate::ui::{Ui, use_size, use_view};

/// How many virtual seconds pass in each: what is said can be read.
const SPEED: f64 = 0.2;
/// Where the picture begins: soon after that, the network is cut.
const START_US: u64 = 600_000;

/// The room.
pub(crate) fn room(ui: &Ui) -> Html {
    html! { <Worlds ..ui.clone() /> }
}

/// A run, and what came of it in both worlds.
struct Played {
    scenario: Arc<Scenario>,
    seed: u64,
    actions: Vec<RunAction>,
    outcome: Rc<Outcome>,
}

/// What was played last.
#[derive(Default)]
struct Known(RefCell<Option<Played>>);

impl Known {
    /// Both worlds, if the run is one of the applications.
    fn outcome(&self, run: &Run) -> Option<Rc<Outcome>> {
        let mut known = self.0.borrow_mut();
        let is_same = |it: &&Played| {
            let is_same_run = Arc::ptr_eq(&it.scenario, run.scenario()) && it.seed == run.seed();
            is_same_run && it.actions == run.actions()
        };
        if let Some(played) = known.as_ref().filter(is_same) {
            return Some(Rc::clone(&played.outcome));
        }
        let app = app_of(&run.scenario().title)?;
        let (scenario, seed, actions) = (run.scenario(), run.seed(), run.actions().to_vec());
        let again = Run::replay(Arc::clone(scenario), seed, actions.clone());
        let outcome = Rc::new(play(app, again));
        *known = Some(Played {
            scenario: Arc::clone(scenario),
            seed,
            actions,
            outcome: Rc::clone(&outcome),
        });
        Some(outcome)
    }
}

/// Plays an application, and keeps what was played before.
fn begin(player: &Player, app: App) {
    if let Ok(scenario) = app.scenario() {
        let title = scenario.in_language(words::language().code(), &scenario.title);
        player.play_apart((*scenario).clone(), title);
        player.seek_time(START_US);
        player.set_pace(Speed::Fixed(SPEED));
        player.set_playing(!prefers_reduced_motion());
    }
}

#[component]
fn Worlds(ui: &Ui) -> Html {
    let (player, words) = (&ui.player, words::worlds());
    let known = use_memo((), |()| Known::default());
    let shown = use_view(player, Pace::Calm, known, |known, run, head| {
        let outcome = known.outcome(run)?;
        Some(view(&outcome, Time(head.time_us)))
    });
    use_effect_with((player.clone(), shown.is_some()), |(player, is_there)| {
        // Whoever followed a link is there already.
        if !is_there {
            begin(player, ORDER[0]);
        }
    });
    let is_over = shown.as_ref().as_ref().is_some_and(|view| view.is_over);
    use_effect_with((player.clone(), is_over), |(player, is_over)| {
        if *is_over {
            player.pause();
        }
    });
    let Some(view) = &*shown else {
        return Html::default();
    };
    let change_to = {
        let player = player.clone();
        Callback::from(move |app: App| {
            player.leave_scenario();
            begin(&player, app);
        })
    };
    let onchange = change_to.reform(|event: Event| {
        let list = event.target_dyn_into::<HtmlSelectElement>();
        let place = list.map_or(0, |list| list.selected_index());
        let app = usize::try_from(place)
            .ok()
            .and_then(|place| ORDER.get(place));
        app.copied().unwrap_or(ORDER[0])
    });
    let next = {
        let app = view.next.0;
        change_to.reform(move |_: MouseEvent| app)
    };
    let option =
        |app: &AppWords| html! { <option selected={app.is == view.app}>{ app.is }</option> };
    let mend = ui.press(Command::Act(vec![Action::Heal]));
    html! {
        <>
            <section class="words" aria-label={words::player().words}>
                <div class="where">{ questions(ui, words.question) }<select aria-label={words.application} {onchange}>{ for words.apps.iter().map(option) }</select></div>
                <div class="sentence" data-part="sentence" aria-live="polite">
                    { headline(view.headline) }
                    <p class="more">{ view.more }</p>
                </div>
                <Notice ..ui.clone() />
            </section>
            <section class="facts lab" data-part="worlds">
                { table(&view.rows) }
                <div class="do">
                    if view.is_cut {
                        <button type="button" class={weight(view.is_told)} data-does="mend" onclick={mend}>{ words.mend }</button>
                    }
                    <button type="button" class={weight(view.is_over)} data-does="next-application" onclick={next}>{ view.next.1 }</button>
                    <a class="plain" href="worlds.html" target="_blank" rel="noopener">{ words::labs().how }</a>
                </div>
            </section>
            <section class="picture"><Picture view={Rc::clone(&shown)} /></section>
        </>
    }
}

/// What leads on stands out.
fn weight(leads_on: bool) -> &'static str {
    if leads_on { "pill" } else { "plain" }
}

/// The same facts of both worlds.
fn table(rows: &[Row]) -> Html {
    let words = words::worlds();
    let cell =
        |fact: &Fact| html! { <td class={fact.is_bad.then_some("is-bad")}>{ &fact.text }</td> };
    let row = |(place, row): (usize, &Row)| {
        html! { <tr key={place}><th scope="row">{ &row.name }</th>{ for row.cells.iter().map(cell) }</tr> }
    };
    html! {
        <table class="two-worlds">
            <thead><tr><td></td><th scope="col">{ words.with_raft }</th><th scope="col">{ words.without }</th></tr></thead>
            <tbody>{ for rows.iter().enumerate().map(row) }</tbody>
        </table>
    }
}

#[derive(Properties, PartialEq)]
struct PictureProps {
    view: Rc<Option<WorldsView>>,
}

/// Both worlds, drawn as large as there is room.
#[component]
fn Picture(props: &PictureProps) -> Html {
    let place = use_node_ref();
    let size = use_size(&place);
    {
        let place = place.clone();
        use_effect_with((Rc::clone(&props.view), size), move |(view, size)| {
            if let (Some(drawing), Some(view)) = (place.cast::<Element>(), &**view) {
                drawing.set_inner_html(&draw(view, *size));
            }
        });
    }
    let said = props.view.as_ref().as_ref().map(|view| view.headline);
    html! { <svg class="chart worlds" ref={place} role="img" aria-label={said} /> }
}
