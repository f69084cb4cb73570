//! The metrics panel: one small chart per metric, on the same time axis as the timeline.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_view::markup::number::tenths;
use raftworks_view::panels::metrics;
use raftworks_view::panels::metrics::{HEIGHT, MetricChart, MetricsCollector, MetricsView};
use raftworks_view::t;
use raftworks_view::timeline::{WIDTH, end_us};
use yew::prelude::*;

use super::events::PanelProps;
use crate::components::timeline::use_scrubbing;
use crate::components::timeline_playhead::use_playhead_marker;
use crate::components::use_view_model;
use crate::player::UpdateRate;

/// The metrics panel. Dragging across the charts scrubs through the run.
#[component]
pub(crate) fn MetricsPanel(props: &PanelProps) -> Html {
    let player = &props.player;
    let collector = use_memo((), |()| RefCell::new(MetricsCollector::default()));
    let key = (player.clone(), collector);
    let view: Rc<MetricsView> = use_view_model(
        player,
        UpdateRate::Throttled,
        key,
        |(player, collector), run, playhead| {
            let mut collector = collector.borrow_mut();
            collector.update(run, player.generation());
            collector.view(run, end_us(run), playhead.time_us)
        },
    );
    let charts_ref = use_node_ref();
    let marker = use_node_ref();
    use_playhead_marker(player, &marker, view.duration_us, WIDTH);
    let no_labels = Callback::from(|_| None);
    let (onpointerdown, onpointermove, onpointerup) =
        use_scrubbing(player, &charts_ref, view.duration_us, &no_labels);
    html! {
        <section class="panel metrics" data-part="metrics" aria-label={t!("panel-metrics")}>
            <div class="metrics-body">
                <div class="metrics-names">{ for view.charts.iter().map(chart_summary) }</div>
                <div class="metrics-charts" ref={charts_ref} {onpointerdown} {onpointermove}
                    onpointerup={onpointerup.clone()} onpointercancel={onpointerup}>
                    { for view.charts.iter().map(chart_svg) }
                    <svg class="metrics-needle" viewBox={format!("0 0 {} 1", tenths(WIDTH))} preserveAspectRatio="none" aria-hidden="true">
                        <line ref={marker} class="needle" x1="0" x2="0" y1="0" y2="1" />
                    </svg>
                </div>
            </div>
            <p class="panel-foot quiet">{ t!("panel-metrics-hint") }</p>
        </section>
    }
}

fn chart_summary(view: &MetricChart) -> Html {
    let (name, description) = metrics::chart_labels(view.metric);
    html! {
        <dl key={name} title={description} data-chart={name}>
            <dt>{ name }</dt>
            <dd><b>{ &view.current }</b>{ " " }<span class="quiet">{ t!("panel-last-second") }</span></dd>
            <dd>{ &view.overall }{ " " }<span class="quiet">{ t!("panel-so-far") }</span></dd>
        </dl>
    }
}

fn chart_svg(view: &MetricChart) -> Html {
    let (name, description) = metrics::chart_labels(view.metric);
    html! {
        <div key={name} class="metrics-chart">
            <svg viewBox={format!("0 0 {} {}", tenths(WIDTH), tenths(HEIGHT))} preserveAspectRatio="none" role="img" aria-label={description}>
                <path d={view.path.clone()} />
            </svg>
            <span class="metrics-most" aria-hidden="true">{ &view.max }</span>
        </div>
    }
}
