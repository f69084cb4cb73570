//! The page of the lab that compares Raft with CRDTs (conflict-free replicated data types), and the
//! embed that plays such a comparison.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use raftworks_labs::crdt::CrdtParameters;
use raftworks_labs::crdt::comparison::{APPS, CrdtComparison, compare};
use raftworks_labs::crdt::view::{
    ComparisonRow, answer, app_texts, comparison, counts_note, rows, view,
};
use raftworks_labs::{LabParameters, t};
use raftworks_scenario::{Run, RunAction, Scenario};
use raftworks_sim::Time;
use raftworks_view::app::share_link;
use raftworks_view::i18n;
use raftworks_view::timeline::join_sentences;
use yew::prelude::*;

use super::crdt_player::{ComparisonChart, CrdtPlayer};
use super::menu::menu;
use super::page::{LabPage, library_note};
use crate::components::caption::{CaptionPane, headline, prose};
use crate::components::{UiContext, use_player, use_view_model};
use crate::platform::label_id;
use crate::player::UpdateRate;

/// Renders the Raft vs. CRDTs lab.
pub(super) fn render(ui: &UiContext) -> Html {
    html! { <CrdtLab ..ui.clone() /> }
}

/// Renders the comparison for the run of an embedded player.
pub(crate) fn embed(ui: &UiContext) -> Html {
    html! { <CrdtEmbed ..ui.clone() /> }
}

#[component]
fn CrdtLab(ui: &UiContext) -> Html {
    let parameters = CrdtParameters::of(&ui.state);
    let result = use_memo(parameters, |parameters| {
        let scenario = parameters.scenario().ok()?;
        let seed = scenario.seed;
        let run = Run::new(Arc::new(scenario), seed);
        Some(Rc::new(compare(parameters.app, run)))
    });
    let Some(comparison) = &*result else {
        return Html::default();
    };

    let result = answer(comparison);
    let lesson = app_texts(parameters.app).lesson;

    // The key makes the player start over after each change.
    let key = share_link::query(&parameters.to_query());
    html! {
        <LabPage
            ui={ui.clone()}
            question={t!("crdt-question")}
            inputs={inputs(ui, parameters)}
            book_page="book/crdts.html"
        >
            <div data-part="answer" data-announce={join_sentences(&[&result, lesson])}>
                <h2 class="lab-result">{ prose(&result) }</h2>
                <p>{ lesson }</p>
            </div>
            <CrdtPlayer {key} {parameters} comparison={Rc::clone(comparison)} />
            <p class="lab-method">{ t!("crdt-the-difference") }</p>
            { table(&rows(comparison)) }
            if let Some(note) = counts_note(comparison) {
                <p class="lab-method">{ note }</p>
            }
            { library_note() }
        </LabPage>
    }
}

fn inputs(ui: &UiContext, current: CrdtParameters) -> Html {
    let apps = menu(
        ui,
        "application",
        t!("crdt-application"),
        |parameters: &mut CrdtParameters| &mut parameters.app,
        APPS.map(|app| (app_texts(app).name.to_owned(), app)).into(),
    );
    let latencies = menu(
        ui,
        "latency-ms",
        t!("crdt-latency"),
        |parameters: &mut CrdtParameters| &mut parameters.latency_ms,
        CrdtParameters::LATENCIES_MS
            .map(|ms| (i18n::duration(ms * 1_000), ms))
            .into(),
    );
    let sides = menu(
        ui,
        "sides",
        t!("crdt-sides"),
        |parameters: &mut CrdtParameters| &mut parameters.sides,
        CrdtParameters::SIDES
            .map(|sides| (sides.to_owned(), sides))
            .into(),
    );
    let lengths = menu(
        ui,
        "partition-ms",
        t!("crdt-duration"),
        |parameters: &mut CrdtParameters| &mut parameters.partition_ms,
        CrdtParameters::PARTITIONS_MS
            .map(|ms| (t!("crdt-seconds", count = ms / 1_000), ms))
            .into(),
    );

    html! {
        <>
            { apps }{ latencies }{ sides }{ lengths }
            <p class="lab-note">{ app_texts(current.app).workload }</p>
        </>
    }
}

fn table(rows: &[ComparisonRow]) -> Html {
    html! {
        <table class="lab-table">
            <thead>
                <tr>
                    <td></td>
                    <th scope="col">{ t!("crdt-with-raft") }</th>
                    <th scope="col">{ t!("crdt-with-crdts") }</th>
                </tr>
            </thead>
            <tbody>{ for rows.iter().map(table_row) }</tbody>
        </table>
    }
}

fn table_row(row: &ComparisonRow) -> Html {
    let cells = row.cells.iter().map(|cell| {
        html! { <td class={cell.is_violation.then_some("is-bad")}>{ &cell.text }</td> }
    });
    html! { <tr><th scope="row">{ &row.name }</th>{ for cells }</tr> }
}

/// The inputs that identify a run, and its results with and without Raft.
struct CachedComparison {
    scenario: Arc<Scenario>,
    seed: u64,
    actions: Vec<RunAction>,
    result: Option<Rc<CrdtComparison>>,
}

impl CachedComparison {
    fn is_for(&self, run: &Run) -> bool {
        Arc::ptr_eq(&self.scenario, run.scenario())
            && self.seed == run.seed()
            && self.actions == run.actions()
    }
}

#[derive(Default)]
struct ComparisonCache(RefCell<Option<CachedComparison>>);

impl ComparisonCache {
    /// Returns the results with and without Raft, or `None` if the run has no application or
    /// is too large.
    fn get(&self, run: &Run) -> Option<Rc<CrdtComparison>> {
        let mut cache = self.0.borrow_mut();
        if let Some(cached) = &*cache
            && cached.is_for(run)
        {
            return cached.result.clone();
        }

        let result = comparison(run).map(Rc::new);
        *cache = Some(CachedComparison {
            scenario: Arc::clone(run.scenario()),
            seed: run.seed(),
            actions: run.actions().to_vec(),
            result: result.clone(),
        });
        result
    }
}

#[component]
fn CrdtEmbed(ui: &UiContext) -> Html {
    let player = &ui.player;
    let cache = use_memo((), |()| ComparisonCache::default());
    // The scenario's own captions take precedence.
    let has_caption = use_player(player, |_, run, _| run.world().caption().is_some());
    let shown = use_view_model(
        player,
        UpdateRate::Throttled,
        cache,
        |cache, run, playhead| {
            let result = cache.get(run)?;
            Some(view(&result, Time(playhead.time_us)))
        },
    );

    let is_over = (*shown).as_ref().is_some_and(|view| view.is_over);
    use_effect_with((player.clone(), is_over), |(player, is_over)| {
        if *is_over {
            player.pause();
        }
    });

    let (summary, details) = match &*shown {
        Some(view) => (view.headline.as_str(), view.explanation),
        None => (t!("crdt-too-long"), ""),
    };
    html! {
        <>
            if *has_caption {
                <CaptionPane ui={ui.clone()} />
            } else {
                <section class="narration" aria-labelledby={label_id(raftworks_view::t!("player-caption"))}>
                    <div class="sentence" data-part="sentence" data-announce={[summary, details].join("\n")}>
                        { headline(summary) }
                        <p class="more">{ details }</p>
                    </div>
                </section>
            }
            <section class="stage"><ComparisonChart view={Rc::clone(&shown)} /></section>
        </>
    }
}
