//! The fault tolerance lab: a playground page where the user explores fault tolerance, quorum sizes, leader
//! placement and membership changes.
//!
//! The lab answers what-if questions about a cluster. Hypothetical changes do not affect
//! the run until the user applies them.

use std::rc::Rc;

use raftworks_labs::quorum::view::{
    LabButton, LabDetails, MAX_EXTRA_DELAY_MS, PlanStepView, QuorumCache, QuorumLabView,
    QuorumQuestion, annual_downtimes, downtime_reading, downtime_ticks, quorum_lab_view,
    voter_advice,
};
use raftworks_scenario::Scenario;
use raftworks_sim::Quorums;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::UiChange;
use raftworks_view::{i18n, t};
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::cluster_source::{ClusterSource, apply_to_explore, use_cluster_source};
use super::{LabNotice, open_replay};
use crate::components::caption::headline;
use crate::components::cluster_pane::ClusterPane;
use crate::components::cluster_svg::DisplayOptions;
use crate::components::{UiContext, use_view_model};
use crate::platform::prefers_reduced_motion;
use crate::player::UpdateRate;

/// Selectable fractions of time for which each server is down.
const DOWN_FRACTIONS: [f64; 5] = [0.001, 0.005, 0.01, 0.02, 0.05];
/// Index of the default entry in `DOWN_FRACTIONS`.
const DEFAULT_DOWN_INDEX: usize = 2;
/// Playback speed at which a demonstration reaches its violation within a few seconds.
const DEMONSTRATION_SPEED: f64 = 0.025;

/// Renders the open section of the fault tolerance lab.
pub(super) fn render(ui: &UiContext) -> Html {
    html! { <QuorumLab ..ui.clone() /> }
}

#[component]
fn QuorumLab(ui: &UiContext) -> Html {
    let is_mine = use_cluster_source(ui) == ClusterSource::Explore;
    let key = (
        Rc::clone(&ui.state),
        use_memo((), |()| QuorumCache::default()),
    );
    let view = use_view_model(
        &ui.player,
        UpdateRate::Throttled,
        key,
        |(state, cache), run, _| {
            let question = QuorumQuestion::of(state, run.world()).unwrap_or_default();
            (quorum_lab_view(run.world(), &question, cache), question)
        },
    );
    let (lab, question) = &*view;
    let ui = &with_lab_commands(ui, question.clone(), is_mine);
    let highlights = Rc::new(DisplayOptions {
        what_if: Some(lab.overlay.clone()),
        ..DisplayOptions::default()
    });
    html! {
        <>
            <section class="narration" aria-label={t!("player-caption")}>
                <div class="sentence" data-part="sentence" aria-live="polite">
                    { headline(&lab.headline) }
                    <p class="more">{ &lab.explanation }</p>
                </div>
                <LabNotice ..ui.clone() />
            </section>
            <section class="sidebar lab" data-part="lab">
                { buttons(ui, lab, is_mine) }
                { match &lab.details {
                    LabDetails::Downtime => html! {
                        <DowntimeChart
                            ui={ui.clone()}
                            voters={lab.is_plain.then_some(lab.voters)}
                            is_real={*question == QuorumQuestion::default()}
                        />
                    },
                    LabDetails::Steps { strategies, steps } => plan_steps(ui, strategies, steps),
                    LabDetails::Delays(delays_ms) => html! {
                        <>{ delay_sliders(ui, delays_ms) }{ latency_table(&lab.link_latencies) }</>
                    },
                    LabDetails::Sizes(sizes) => quorum_sliders(ui, *sizes, lab.voters),
                } }
                <a class="plain" href="book/size-a-cluster.html" target="_blank" rel="noopener">
                    { raftworks_labs::t!("experiment-how") }
                </a>
            </section>
            <ClusterPane ui={ui.clone()} highlights={Some(highlights)} />
        </>
    }
}

/// Renders the latencies from which the commit latencies follow.
fn latency_table(latencies: &[Vec<String>]) -> Html {
    let name = |index: usize| format!("S{}", index + 1);
    let column = |index| html! { <th scope="col">{ name(index) }</th> };
    let row = |(index, cells): (usize, &Vec<String>)| {
        html! {
            <tr>
                <th scope="row">{ name(index) }</th>
                { for cells.iter().map(|cell| html! { <td>{ cell }</td> }) }
            </tr>
        }
    };
    html! {
        <table class="published" data-part="link-latencies">
            <caption>{ raftworks_labs::t!("quorum-link-latencies") }</caption>
            <thead><tr><td />{ for (0..latencies.len()).map(column) }</tr></thead>
            <tbody>{ for latencies.iter().enumerate().map(row) }</tbody>
        </table>
    }
}

/// Returns a context in which selecting a server or a link changes the question, and in which
/// actions go to Explore's run if the lab shows it.
fn with_lab_commands(ui: &UiContext, question: QuorumQuestion, is_mine: bool) -> UiContext {
    let outer = ui.clone();
    let run = Callback::from(move |command| match command {
        UiCommand::Ui(UiChange::Select(selection)) if outer.state.partition_side.is_none() => {
            let mut question = question.clone();
            question.on_click(selection);
            outer.run.emit(UiCommand::Ui(question.into_change()));
        }
        UiCommand::Act(actions) if is_mine => {
            apply_to_explore(&outer.player, actions);
            outer.run.emit(UiCommand::Ui(UiChange::ActionApplied));
        }
        other => outer.run.emit(other),
    });
    UiContext { run, ..ui.clone() }
}

/// Renders the buttons of an answer.
fn buttons(ui: &UiContext, lab: &QuorumLabView, is_mine: bool) -> Html {
    let button = |spec: &LabButton, class, disabled| {
        let mut spec = spec.clone();
        if spec.name == LabButton::APPLY && !is_mine {
            raftworks_labs::t!("labs-apply-here").clone_into(&mut spec.label);
        }
        button(ui, &spec, class, disabled)
    };
    html! {
        <div class="button-row lab-actions">
            { for lab.demonstration.iter().map(|scenario| demonstration_button(ui, scenario.clone())) }
            { for lab.primary.iter().map(|spec| button(spec, "pill", lab.disabled_reason.is_some())) }
            { for lab.secondary.iter().map(|spec| button(spec, "plain", false)) }
            if let Some(reason) = &lab.disabled_reason {
                <p class="quiet" role="status">{ reason }</p>
            }
        </div>
    }
}

fn button(ui: &UiContext, spec: &LabButton, class: &'static str, disabled: bool) -> Html {
    html! {
        <button
            key={spec.name}
            type="button"
            {class}
            data-command={spec.name}
            {disabled}
            onclick={ui.run_on_click(spec.command.clone())}
        >
            { &spec.label }
        </button>
    }
}

fn demonstration_button(ui: &UiContext, scenario: Scenario) -> Html {
    let ui = ui.clone();
    let onclick = Callback::from(move |_: MouseEvent| {
        open_replay(&ui, scenario.clone());
        ui.player.set_speed(DEMONSTRATION_SPEED);
        ui.player.set_playing(!prefers_reduced_motion());
    });
    html! {
        <button type="button" class="pill" data-command="watch" {onclick}>
            { raftworks_labs::t!("quorum-watch") }
        </button>
    }
}

/// Renders a slider for each server's hypothetical extra delay.
fn delay_sliders(ui: &UiContext, delays_ms: &[u64]) -> Html {
    let slider = |(index, ms): (usize, &u64)| {
        let delays_ms = delays_ms.to_vec();
        let oninput = ui.run.reform(move |event: InputEvent| {
            let mut extra_delays_ms = delays_ms.clone();
            let input = event.target_dyn_into::<HtmlInputElement>();
            extra_delays_ms[index] = input
                .and_then(|input| input.value().parse().ok())
                .unwrap_or(0);
            UiCommand::Ui(QuorumQuestion::Leader { extra_delays_ms }.into_change())
        });
        let text = format!("+{ms} ms");
        html! {
            <label class="parameter" key={index}>
                <span>{ raftworks_labs::t!("quorum-extra-delay", server = index + 1) }</span>
                <input
                    type="range"
                    min="0"
                    max={MAX_EXTRA_DELAY_MS.to_string()}
                    value={ms.to_string()}
                    aria-valuetext={text.clone()}
                    {oninput}
                />
                <output>{ text }</output>
            </label>
        }
    };
    html! {
        <div class="parameters">
            <h2>{ raftworks_labs::t!("quorum-extra-delays") }</h2>
            { for delays_ms.iter().enumerate().map(slider) }
        </div>
    }
}

/// Renders the choice of membership change strategy, and the steps of the selected one.
fn plan_steps(ui: &UiContext, strategies: &[(LabButton, bool)], steps: &[PlanStepView]) -> Html {
    let choice = |(strategy, chosen): &(LabButton, bool)| {
        html! {
            <button
                key={strategy.name}
                type="button"
                data-command={strategy.name}
                aria-pressed={chosen.to_string()}
                onclick={ui.run_on_click(strategy.command.clone())}
            >
                { &strategy.label }
            </button>
        }
    };
    let step = |(index, step): (usize, &PlanStepView)| {
        html! {
            <li key={index}>
                <span>{ &step.description }</span>
                <small>
                    { &step.fault_tolerance }
                    if let Some(warning) = step.warning { <b>{ ", " }{ warning }</b> }
                </small>
            </li>
        }
    };
    if steps.is_empty() {
        return Html::default();
    }
    html! {
        <>
            <div class="two" role="group" aria-label={raftworks_labs::t!("quorum-strategy")}>
                { for strategies.iter().map(choice) }
            </div>
            <ol class="steps">{ for steps.iter().enumerate().map(step) }</ol>
        </>
    }
}

/// Renders sliders for the election and commit quorum sizes.
fn quorum_sliders(ui: &UiContext, sizes: Quorums, voters: usize) -> Html {
    let slider = |name: &'static str, value: usize, with: fn(Quorums, usize) -> Quorums| {
        let run = ui.run.clone();
        let oninput = Callback::from(move |event: InputEvent| {
            let input = event.target_dyn_into::<HtmlInputElement>();
            if let Some(size) = input.and_then(|input| input.value().parse().ok()) {
                let question = QuorumQuestion::Sizes(with(sizes, size));
                run.emit(UiCommand::Ui(question.into_change()));
            }
        });
        html! {
            <label class="parameter" key={name}>
                <span>{ name }</span>
                <input type="range" min="1" max={voters.to_string()} value={value.to_string()} {oninput} />
                <output>{ value }</output>
            </label>
        }
    };
    html! {
        <div class="parameters">
            {
                slider(
                    raftworks_labs::t!("quorum-election-size"),
                    sizes.election,
                    |sizes, election| Quorums { election, ..sizes },
                )
            }
            {
                slider(
                    raftworks_labs::t!("quorum-commit-size"),
                    sizes.commit,
                    |sizes, commit| Quorums { commit, ..sizes },
                )
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct DowntimeChartProps {
    ui: UiContext,
    /// The size of the user's cluster, if the chart describes it.
    voters: Option<usize>,
    /// Whether the lab shows the actual cluster, with no hypothetical change.
    is_real: bool,
}

/// Chart of the expected downtime by cluster size.
#[component]
fn DowntimeChart(props: &DowntimeChartProps) -> Html {
    let chosen = use_state(|| DEFAULT_DOWN_INDEX);
    let onchange = {
        let chosen = chosen.clone();
        Callback::from(move |event: Event| {
            let select = event.target_dyn_into::<HtmlSelectElement>();
            chosen.set(select.map_or(DEFAULT_DOWN_INDEX, |select| {
                select.selected_index() as usize
            }));
        })
    };
    let down = DOWN_FRACTIONS
        .get(*chosen)
        .copied()
        .unwrap_or(DOWN_FRACTIONS[DEFAULT_DOWN_INDEX]);
    let advice = use_view_model(
        &props.ui.player,
        UpdateRate::Throttled,
        down,
        |down, run, _| voter_advice(run.world(), *down),
    );
    let option = |(index, part): (usize, f64)| {
        let percent = i18n::decimal(part * 100.0, 1);
        html! {
            <option key={percent.clone()} selected={index == *chosen}>
                { raftworks_labs::t!("quorum-percent", percent) }
            </option>
        }
    };
    let downtimes = annual_downtimes(down);
    let percent = |fraction: f64| format!("{:.0}%", 100.0 * fraction);
    let rows = downtimes.iter().map(|downtime| {
        let is_yours = Some(downtime.servers as usize) == props.voters;
        html! {
            <li key={downtime.servers.to_string()} class={is_yours.then_some("is-yours")}>
                <span>{ raftworks_labs::t!("quorum-of-servers", servers = downtime.servers) }</span>
                <svg aria-hidden="true">
                    <rect width={percent(downtime.log_fraction.max(0.01))} height="100%" rx="4" />
                </svg>
                <span>{ &downtime.duration }</span>
            </li>
        }
    });
    let tick = |(fraction, label): (f64, String)| html! { <text x={percent(fraction)} y="12">{ label }</text> };
    html! {
        <section class="outages">
            <div class="panel-head">
                <h2>{ raftworks_labs::t!("quorum-outage") }</h2>
                <select aria-label={raftworks_labs::t!("quorum-each-down")} {onchange}>
                    { for DOWN_FRACTIONS.into_iter().enumerate().map(option) }
                </select>
            </div>
            <ul>{ for rows }</ul>
            <svg class="outage-ticks" aria-hidden="true">{ for downtime_ticks().map(tick) }</svg>
            <p class="axis-title">{ raftworks_labs::t!("quorum-downtime-axis") }</p>
            <p class="more" data-part="reading">{ downtime_reading(&downtimes) }</p>
            if let Some((text, action)) = advice.as_ref().as_ref().filter(|_| props.is_real) {
                <p class="more" data-part="advice">{ text }</p>
                { button(&props.ui, action, "pill", false) }
            }
        </section>
    }
}
