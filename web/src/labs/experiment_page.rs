//! The page shared by the failover lab and the performance lab. Both labs take measurements from
//! many simulation runs. The page starts those runs, shows a form for their settings, and updates a
//! chart as results arrive.

use std::rc::Rc;

use raftworks_labs::LabParameters;
use raftworks_labs::experiment::charts::ChartSize;
use raftworks_labs::experiment::{Evaluation, ExperimentReport, MeasuringLab};
use raftworks_view::t;
use web_sys::Element;
use yew::prelude::*;

use super::LabNotice;
use super::cluster_source::{ClusterSource, use_cluster_source};
use super::export::SaveMenu;
use super::trial_scheduler::use_experiment;
use crate::components::caption::headline;
use crate::components::caption::prose;
use crate::components::{UiContext, use_size, use_view_model};
use crate::player::{Player, UpdateRate};

/// The parts of the page that are specific to one lab.
pub(super) trait LabControls: MeasuringLab + Sized {
    /// The `data-part` attribute of the form's section.
    const DATA_PART: &str;
    /// The URL of the page in the book that explains the lab.
    const BOOK_PAGE: &str;

    /// Renders the inputs, and any results that are not in the chart.
    fn form(&self, ui: &UiContext, report: Option<&Self::Report>) -> Html;

    /// Renders the buttons that precede the Save menu. `is_mine` is set if the lab shows Explore's
    /// cluster, to which its results can then be applied.
    fn buttons(
        self: &Rc<Self>,
        _ui: &UiContext,
        _report: Option<&Self::Report>,
        _is_mine: bool,
    ) -> Html {
        Html::default()
    }

    /// Renders interactive elements on top of the chart.
    fn overlay(_ui: &UiContext, _evaluation: &Rc<Evaluation<Self>>, _size: ChartSize) -> Html {
        Html::default()
    }
}

/// Runs a lab's experiment and shows the results as they arrive.
#[component]
pub(super) fn ExperimentPage<L>(ui: &UiContext) -> Html
where
    L: LabControls,
{
    // The cluster is hidden while the lab is open.
    use_effect_with(ui.player.clone(), Player::pause);
    let is_mine = use_cluster_source(ui) == ClusterSource::Explore;
    let parameters = L::Parameters::of(&ui.state);
    let lab = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        parameters,
        |parameters, run, _| L::new(parameters, run),
    );
    // Stopping applies to one experiment, so changing the parameters starts measuring again.
    let stopped = use_state(|| None::<Rc<L>>);
    let is_stopped = stopped.as_ref() == Some(&lab);
    let (latest, progress) = use_experiment(&lab, is_stopped);
    let evaluation = use_last_non_empty(latest);
    let (chart, size) = use_chart(&evaluation);
    let summary = use_memo(Rc::clone(&evaluation), |evaluation| {
        evaluation.experiment.summary(evaluation.report.as_ref())
    });

    let report = evaluation.report.as_ref();
    let reading = report.and_then(ExperimentReport::reading);
    let status = lab.status(report, progress);
    let toggle_stopped = {
        let lab = Rc::clone(&lab);
        Callback::from(move |_: MouseEvent| stopped.set((!is_stopped).then(|| Rc::clone(&lab))))
    };
    html! {
        <>
            <section class="narration" aria-label={t!("player-caption")}>
                <div class="breadcrumb">
                    <span>{ status.text }</span>
                    if !status.is_finished {
                        <button
                            type="button"
                            class="plain"
                            data-command="stop"
                            onclick={toggle_stopped}
                        >
                            {
                                if is_stopped { raftworks_labs::t!("experiment-continue") }
                                else { raftworks_labs::t!("experiment-stop") }
                            }
                        </button>
                    }
                </div>
                <div
                    class="sentence"
                    data-part="sentence"
                    aria-live="polite"
                    aria-busy={(!status.is_finished).to_string()}
                >
                    { headline(&summary.headline) }
                    <p class="more">{ prose(&summary.details) }</p>
                </div>
                <LabNotice ..ui.clone() />
            </section>
            <section class="sidebar lab has-no-timeline" data-part={L::DATA_PART}>
                { lab.form(ui, report) }
                <div class="button-row">
                    { lab.buttons(ui, report, is_mine) }
                    if report.is_some() {
                        <SaveMenu<L> command={lab.command()} evaluation={Rc::clone(&evaluation)} />
                    }
                    <a class="plain" href={L::BOOK_PAGE} target="_blank" rel="noopener">
                        { raftworks_labs::t!("experiment-how") }
                    </a>
                </div>
            </section>
            <section class="stage figure">
                <p class="reading" data-part="reading">{ reading.clone() }</p>
                <div class="plot">
                    <svg
                        class="chart"
                        ref={chart}
                        role="img"
                        aria-label={reading.unwrap_or_else(|| raftworks_labs::t!("performance-measuring").to_owned())}
                    />
                    { L::overlay(ui, &evaluation, size) }
                </div>
            </section>
        </>
    }
}

/// Returns `latest`, or the previous evaluation while the report of `latest` is empty.
#[hook]
fn use_last_non_empty<L>(latest: Rc<Evaluation<L>>) -> Rc<Evaluation<L>>
where
    L: MeasuringLab,
{
    let shown = use_mut_ref(|| Rc::clone(&latest));
    if !latest
        .report
        .as_ref()
        .is_some_and(ExperimentReport::is_empty)
    {
        shown.replace(latest);
    }
    Rc::clone(&shown.borrow())
}

/// Draws the chart into an `<svg>` element. Returns the reference to attach to it, and its size.
#[hook]
fn use_chart<L>(evaluation: &Rc<Evaluation<L>>) -> (NodeRef, ChartSize)
where
    L: MeasuringLab,
{
    let node = use_node_ref();
    let size = use_size(&node);
    let svg = node.clone();
    use_effect_with((Rc::clone(evaluation), size), move |(evaluation, size)| {
        if let Some(svg) = svg.cast::<Element>() {
            let chart = evaluation
                .report
                .as_ref()
                .and_then(|report| report.chart(*size));
            svg.set_inner_html(&chart.map_or(String::new(), |chart| chart.drawing));
        }
    });
    (node, size)
}
