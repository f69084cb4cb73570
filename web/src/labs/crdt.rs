//! Renders the playground's lab that compares Raft with CRDTs (conflict-free replicated data
//! types). The user picks an example application, such as a shopping cart, and sees how it behaves
//! with each.
//!
//! An application runs on its own cluster or on one like Explore's. The chart shows that run next to the same
//! workload replicated without Raft.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use raftworks_labs::crdt;
use raftworks_labs::crdt::view::{
    APP_ORDER, ComparisonCell, ComparisonRow, ComparisonView, CrdtComparison, ExampleApp,
    comparison, cues, draw, playback_speed, playback_start, view,
};
use raftworks_scenario::{Run, RunAction, Scenario};
use raftworks_sim::{Action, Time};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::t;
use raftworks_view::timeline::playback_rate::PlaybackRate;
use web_sys::{Element, HtmlSelectElement};
use yew::prelude::*;

use super::LabNotice;
use super::cluster_source::ClusterSource;
use crate::components::caption::{CaptionPane, headline};
use crate::components::{UiContext, use_size, use_view_model};
use crate::platform::{prefers_reduced_motion, scroll_into_view};
use crate::player::{Player, UpdateRate};

/// Renders the Raft vs. CRDTs lab.
pub(crate) fn render(ui: &UiContext) -> Html {
    html! { <CrdtLab ..ui.clone() /> }
}

/// The inputs that identify a run, and its results with and without Raft.
struct CachedComparison {
    scenario: Arc<Scenario>,
    seed: u64,
    actions: Vec<RunAction>,
    result: Option<Rc<CrdtComparison>>,
}

/// Cache for the comparison of the most recent run.
#[derive(Default)]
struct ComparisonCache(RefCell<Option<CachedComparison>>);

impl ComparisonCache {
    /// Returns the results with and without Raft, or `None` if the run has no application.
    fn get(&self, run: &Run) -> Option<Rc<CrdtComparison>> {
        let mut cache = self.0.borrow_mut();
        let is_same = |cached: &&CachedComparison| {
            let is_same_run =
                Arc::ptr_eq(&cached.scenario, run.scenario()) && cached.seed == run.seed();
            is_same_run && cached.actions == run.actions()
        };
        if let Some(cached) = cache.as_ref().filter(is_same) {
            return cached.result.clone();
        }
        let (scenario, seed, actions) = (run.scenario(), run.seed(), run.actions().to_vec());
        let result = comparison(run).map(Rc::new);
        *cache = Some(CachedComparison {
            scenario: Arc::clone(scenario),
            seed,
            actions,
            result: result.clone(),
        });
        result
    }
}

/// Starts an application, on a cluster like Explore's or on its own.
fn start_application(player: &Player, app: ExampleApp, uses_my_cluster: bool) {
    let adapted = player.with_explore_run(|run, _| app.adapt_to(run.world()));
    let is_too_small = uses_my_cluster && adapted.is_none();
    let adapted = adapted.filter(|_| uses_my_cluster);
    if let Some(scenario) = adapted.map(Arc::new).or_else(|| app.scenario().ok()) {
        player.open_in_current_tab((*scenario).clone());
        player.seek_time(playback_start(&scenario).0);
        player.set_playing(!prefers_reduced_motion());
        if is_too_small {
            player.notify(raftworks_labs::t!("crdt-default-cluster").to_owned());
        }
    }
}

/// Starts the current application again, or else the first.
pub(super) fn restart(player: &Player, uses_my_cluster: bool) {
    let app = player.with(|run, _| ExampleApp::from_scenario(run.scenario()));
    start_application(player, app.unwrap_or(APP_ORDER[0]), uses_my_cluster);
}

/// Returns the source of the cluster on which `run` plays its application.
///
/// If Explore's cluster has the settings of the example, both are true and the user's choice counts.
pub(super) fn source(player: &Player, run: &Run, uses_my_cluster: bool) -> ClusterSource {
    let Some(app) = ExampleApp::from_scenario(run.scenario()) else {
        return ClusterSource::Example;
    };
    let text = run.scenario().to_string();
    let is_example = app
        .scenario()
        .is_ok_and(|scenario| scenario.to_string() == text);
    let adapted = player.with_explore_run(|own, _| app.adapt_to(own.world()));
    match adapted {
        Some(adapted) if adapted.to_string() == text && (uses_my_cluster || !is_example) => {
            ClusterSource::Explore
        }
        _ if is_example => ClusterSource::Example,
        _ => ClusterSource::Other,
    }
}

#[component]
fn CrdtLab(ui: &UiContext) -> Html {
    let player = &ui.player;
    let cache = use_memo((), |()| ComparisonCache::default());
    let result = player.with(|run, _| cache.get(run));
    use_effect_with((player.clone(), result), |(player, result)| {
        player.set_cues(result.as_deref().map(cues).unwrap_or_default());
        let player = player.clone();
        move || player.set_cues(Vec::new())
    });
    // The scenario's own captions take precedence.
    let has_caption = use_view_model(player, UpdateRate::Throttled, (), |(), run, _| {
        run.world().caption().is_some()
    });
    let shown = use_view_model(
        player,
        UpdateRate::Throttled,
        cache,
        |cache, run, playhead| {
            let result = cache.get(run)?;
            Some(view(&result, Time(playhead.time_us)))
        },
    );
    let is_embed = ui.state.is_embed();
    let speed = player.with(|run, _| {
        ExampleApp::from_scenario(run.scenario()).map(|_| playback_speed(run.scenario()))
    });
    use_effect_with((player.clone(), speed), move |(player, speed)| {
        if let Some(speed) = speed.filter(|_| !is_embed) {
            player.set_playback_rate(PlaybackRate::Fixed(speed));
        }
    });
    let is_over = shown.as_ref().as_ref().is_some_and(|view| view.is_over);
    use_effect_with((player.clone(), is_over), |(player, is_over)| {
        if *is_over {
            player.pause();
        }
    });
    let (summary, details) = match &*shown {
        Some(view) => (view.headline, view.explanation.as_str()),
        None if speed.is_some() => (raftworks_labs::t!("crdt-too-long"), ""),
        None => return Html::default(),
    };
    let controls = shown.as_ref().as_ref().filter(|_| !is_embed);
    let (selector, results) = controls.map(|view| self::controls(ui, view)).unzip();
    html! {
        <>
            if *has_caption {
                <CaptionPane ui={ui.clone()} />
            } else {
                <section class="narration" aria-label={t!("player-caption")}>
                    <div class="breadcrumb">{ selector }</div>
                    <div class="sentence" data-part="sentence" aria-live="polite">
                        { headline(summary) }
                        <p class="more">{ details }</p>
                    </div>
                    <LabNotice ..ui.clone() />
                </section>
            }
            { results }
            <section class="stage"><ComparisonChart view={Rc::clone(&shown)} /></section>
        </>
    }
}

/// Renders the application selector, and the results below the caption.
fn controls(ui: &UiContext, view: &ComparisonView) -> (Html, Html) {
    let player = &ui.player;
    let switch_app = {
        let (player, uses_my_cluster) = (player.clone(), ui.state.lab_uses_my_cluster);
        Callback::from(move |app: ExampleApp| {
            start_application(&player, app, uses_my_cluster);
        })
    };
    let onchange = switch_app.reform(|event: Event| {
        let list = event.target_dyn_into::<HtmlSelectElement>();
        let index = list.map_or(0, |list| list.selected_index());
        let app = usize::try_from(index)
            .ok()
            .and_then(|index| APP_ORDER.get(index));
        app.copied().unwrap_or(APP_ORDER[0])
    });
    let next = {
        let app = view.next.0;
        switch_app.reform(move |_: MouseEvent| app)
    };
    let option = |app: ExampleApp| {
        let name = crdt::labels::app_texts(app).description;
        html! { <option selected={name == view.app}>{ name }</option> }
    };
    let selector = html! {
        <select aria-label={raftworks_labs::t!("crdt-application")} {onchange}>
            { for APP_ORDER.map(option) }
        </select>
    };
    let heal = ui.run_on_click(UiCommand::Act(vec![Action::Heal]));
    let skip = view.skip_to.map(|time| {
        let player = player.clone();
        Callback::from(move |_: MouseEvent| player.seek_time(time.0))
    });
    let results = html! {
        <section class="sidebar lab" data-part="crdt">
            { table(&view.rows) }
            <div class="button-row">
                if view.is_partitioned {
                    <button
                        type="button"
                        class={button_class(view.awaits_healing)}
                        data-command="heal"
                        onclick={heal}
                    >
                        { raftworks_labs::t!("crdt-heal") }
                    </button>
                }
                <button
                    type="button"
                    class={button_class(view.is_over)}
                    data-command="next-application"
                    onclick={next}
                >
                    { view.next.1 }
                </button>
                if let Some(onclick) = skip {
                    <button type="button" class="plain" data-command="skip-to-end" {onclick}>
                        { raftworks_labs::t!("crdt-skip") }
                    </button>
                }
            </div>
            <details class="folded" data-part="ending" ontoggle={|_| scroll_into_view("[data-part=ending]")}>
                <summary>{ raftworks_labs::t!("crdt-verdicts") }</summary>
                { table(&view.results) }
                { for view.conflicts.iter().map(|conflict| html! { <p class="quiet">{ conflict }</p> }) }
                <a class="plain" href="book/crdts.html" target="_blank" rel="noopener">
                    { raftworks_labs::t!("experiment-how") }
                </a>
            </details>
        </section>
    };
    (selector, results)
}

/// Returns the CSS class for a primary or a secondary button.
fn button_class(is_primary: bool) -> &'static str {
    if is_primary { "pill" } else { "plain" }
}

/// Renders a table that compares the results with and without Raft.
fn table(rows: &[ComparisonRow]) -> Html {
    let cell = |cell: &ComparisonCell| html! { <td class={cell.is_violation.then_some("is-bad")}>{ &cell.text }</td> };
    let row = |(index, row): (usize, &ComparisonRow)| {
        html! { <tr key={index}><th scope="row">{ &row.name }</th>{ for row.cells.iter().map(cell) }</tr> }
    };
    html! {
        <table class="crdt-comparison">
            <thead>
                <tr>
                    <td></td>
                    <th scope="col">{ raftworks_labs::t!("crdt-with-raft") }</th>
                    <th scope="col">{ raftworks_labs::t!("crdt-with-crdts") }</th>
                </tr>
            </thead>
            <tbody>{ for rows.iter().enumerate().map(row) }</tbody>
        </table>
    }
}

#[derive(Properties, PartialEq)]
struct ComparisonChartProps {
    view: Rc<Option<ComparisonView>>,
}

/// Chart of both runs, sized to fill its container.
#[component]
fn ComparisonChart(props: &ComparisonChartProps) -> Html {
    let svg_ref = use_node_ref();
    let size = use_size(&svg_ref);
    {
        let svg_ref = svg_ref.clone();
        use_effect_with((Rc::clone(&props.view), size), move |(view, size)| {
            if let (Some(svg), Some(view)) = (svg_ref.cast::<Element>(), &**view) {
                svg.set_inner_html(&draw(view, *size).drawing);
            }
        });
    }
    let summary = props.view.as_ref().as_ref().map(|view| view.headline);
    html! { <svg class="chart comparison" ref={svg_ref} role="img" aria-label={summary} /> }
}
