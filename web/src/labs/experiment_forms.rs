//! Renders the input form and the buttons of each failover or performance lab. The page layout that
//! these labs share is in `experiment_page`.

use std::rc::Rc;

use raftworks_labs::LabParameters;
use raftworks_labs::experiment::Evaluation;
use raftworks_labs::experiment::charts::ChartSize;
use raftworks_labs::failover::elections::{
    CrashMarker, CrashReplay, ElectionLab, ElectionParameters, ElectionReport, TimingSlider,
};
use raftworks_labs::failover::reproduction::{
    Figure16Parameters, Figure16Row, ReproductionLab, ReproductionReport,
};
use raftworks_labs::failover::timeout_advice::TimeoutReport;
use raftworks_labs::failover::timeout_lab::{ConditionField, TimeoutLab, TimeoutParameters};
use raftworks_labs::performance::{
    PerformanceGoal, PerformanceLab, PerformanceParameters, PerformanceReport,
};
use raftworks_scenario::Scenario;
use raftworks_sim::Action;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{Tab, UiChange};
use raftworks_view::timeline::playback_rate::DEFAULT_SPEED;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::experiment_page::{ExperimentPage, LabControls};
use super::open_replay;
use crate::components::UiContext;
use crate::platform::{prefers_reduced_motion, value_unless_focused};

/// Renders the measuring lab that is open.
pub(super) fn page(ui: &UiContext) -> Html {
    let ui = ui.clone();
    match ui.state.tab {
        PerformanceParameters::TAB => html! { <ExperimentPage<PerformanceLab> ..ui /> },
        ElectionParameters::TAB => html! { <ExperimentPage<ElectionLab> ..ui /> },
        TimeoutParameters::TAB => html! { <ExperimentPage<TimeoutLab> ..ui /> },
        Figure16Parameters::TAB => html! { <ExperimentPage<ReproductionLab> ..ui /> },
        _ => Html::default(),
    }
}

/// Returns a callback that sets a lab's parameters from an event.
fn set_parameters<E: 'static, P: LabParameters>(
    ui: &UiContext,
    from_event: impl Fn(E) -> P + 'static,
) -> Callback<E> {
    ui.run
        .reform(move |event| UiCommand::Ui(from_event(event).into_change()))
}

fn target_value(event: &Event) -> String {
    let input = event.target_dyn_into::<HtmlInputElement>();
    input.map_or(String::new(), |input| input.value())
}

/// Renders the button that applies timeouts to Explore's run and shows it, unless the cluster has
/// them already.
fn apply_timeouts_button(ui: &UiContext, actions: Vec<Action>) -> Html {
    if actions.is_empty() {
        return Html::default();
    }
    let ui = ui.clone();
    let onclick = Callback::from(move |_: MouseEvent| {
        ui.run
            .emit(UiCommand::Ui(UiChange::SwitchTab(Tab::Explore)));
        ui.run.emit(UiCommand::Act(actions.clone()));
        ui.player
            .notify(raftworks_labs::t!("elections-in-use").to_owned());
    });
    html! {
        <button type="button" class="pill" data-command="apply" {onclick}>
            { raftworks_labs::t!("experiment-apply") }
        </button>
    }
}

/// The id of the text field for overrides.
const OVERRIDES_ID: &str = "overrides";

/// Returns the label and the overrides of each ready-made sweep.
fn sweeps() -> [(&'static str, &'static str); 6] {
    use raftworks_labs::t;
    [
        (t!("performance-vary-nothing"), ""),
        (t!("performance-vary-disk"), "disk 1ms,5ms,10ms,20ms"),
        (t!("performance-vary-latency"), "latency 1ms,5ms,20ms,50ms"),
        (t!("performance-vary-loss"), "loss 0%,1%,5%,10%"),
        (t!("performance-vary-servers"), "servers 3,5,7,9"),
        (
            t!("performance-vary-timeout"),
            "election-timeout 100ms..200ms,150ms..300ms,300ms..600ms",
        ),
    ]
}

/// Renders a list of ready-made sweeps, which fill in the overrides.
fn sweep_selector(ui: &UiContext, parameters: &PerformanceParameters) -> Html {
    let (goal, current) = (parameters.goal, &parameters.overrides);
    let onchange = set_parameters(ui, move |event: Event| {
        let select = event.target_dyn_into::<HtmlSelectElement>();
        PerformanceParameters {
            goal,
            overrides: select.map_or(String::new(), |select| select.value()),
        }
    });
    let is_custom = sweeps().iter().all(|(_, overrides)| overrides != current);
    let custom = is_custom.then(|| {
        (
            raftworks_labs::t!("performance-vary-custom"),
            current.as_str(),
        )
    });
    let option = |(label, overrides): (&str, &str)| {
        html! { <option value={overrides.to_owned()} selected={overrides == current}>{ label }</option> }
    };
    let options: Vec<Html> = sweeps()
        .map(option)
        .into_iter()
        .chain(custom.map(option))
        .collect();
    html! {
        <label>
            <span>{ raftworks_labs::t!("performance-vary") }</span>
            <select data-part="sweep" {onchange}>{ for options }</select>
        </label>
    }
}

impl LabControls for PerformanceLab {
    const DATA_PART: &str = "performance";
    const BOOK_PAGE: &str = "book/measure.html";

    fn form(&self, ui: &UiContext, _: Option<&PerformanceReport>) -> Html {
        let goal = self.parameters.goal;
        let parameters = self.parameters.clone();
        let on_goal = set_parameters(ui, move |event: Event| {
            let select = event.target_dyn_into::<HtmlSelectElement>();
            let index = select.and_then(|select| usize::try_from(select.selected_index()).ok());
            let selected = index.and_then(|index| PerformanceGoal::all().nth(index));
            PerformanceParameters {
                goal: selected.unwrap_or(goal),
                ..parameters.clone()
            }
        });
        let on_overrides = set_parameters(ui, move |event: Event| PerformanceParameters {
            goal,
            overrides: target_value(&event),
        });
        let option = |choice: PerformanceGoal| html! { <option selected={choice == goal}>{ choice.label() }</option> };
        html! {
            <div class="lab-form">
                <label>
                    <span>{ raftworks_labs::t!("performance-metric") }</span>
                    <select data-part="metric" onchange={on_goal}>
                        { for PerformanceGoal::all().map(option) }
                    </select>
                </label>
                if goal != PerformanceGoal::MaxLoad {
                    { sweep_selector(ui, &self.parameters) }
                    <label>
                        <span>{ raftworks_labs::t!("performance-settings") }</span>
                        <input
                            type="text"
                            id={OVERRIDES_ID}
                            placeholder={raftworks_labs::t!("performance-example")}
                            autocomplete="off"
                            spellcheck="false"
                            value={value_unless_focused(OVERRIDES_ID, &self.parameters.overrides)}
                            onchange={on_overrides}
                        />
                    </label>
                }
                if let Some(error) = self.error() {
                    <p role="alert">{ error }</p>
                }
            </div>
        }
    }

    /// Offers to play the scenario that the summary describes.
    fn buttons(
        self: &Rc<Self>,
        ui: &UiContext,
        report: Option<&PerformanceReport>,
        _: bool,
    ) -> Html {
        let scenario = report.and_then(|report| self.summarized_scenario(report));
        let disabled = scenario.is_none();
        let ui = ui.clone();
        let onclick = Callback::from(move |_: MouseEvent| {
            if let Some(scenario) = &scenario {
                open_replay(&ui, Scenario::clone(scenario));
                // The scenario need not have captions, which set the pace of other replays.
                ui.player.set_speed(DEFAULT_SPEED);
                ui.player.set_playing(!prefers_reduced_motion());
            }
        });
        html! {
            <button type="button" class="pill" data-command="play-run" {disabled} {onclick}>
                { raftworks_labs::t!("performance-play") }
            </button>
        }
    }
}

impl LabControls for ElectionLab {
    const DATA_PART: &str = "failover";
    const BOOK_PAGE: &str = "book/failover.html";

    fn form(&self, ui: &UiContext, _: Option<&ElectionReport>) -> Html {
        html! { <div class="parameters">{ for TimingSlider::ALL.map(|slider| timing_slider(ui, slider, self)) }</div> }
    }

    fn buttons(self: &Rc<Self>, ui: &UiContext, _: Option<&ElectionReport>, is_mine: bool) -> Html {
        let timing = ElectionParameters::of(&ui.state).timing;
        let (label, baseline) = match self.baseline {
            None => (raftworks_labs::t!("elections-compare"), Some(self.timing)),
            Some(_) => (raftworks_labs::t!("elections-stop-comparing"), None),
        };
        let toggle_baseline =
            ui.change_on_click(ElectionParameters { timing, baseline }.into_change());
        html! {
            <>
                <button type="button" class="plain" data-command="compare" onclick={toggle_baseline}>{ label }</button>
                if is_mine {
                    { apply_timeouts_button(ui, self.actions()) }
                }
            </>
        }
    }

    /// Makes the chart clickable: each point replays the crash with the nearest failover time.
    fn overlay(ui: &UiContext, evaluation: &Rc<Evaluation<Self>>, size: ChartSize) -> Html {
        let replay = {
            let (ui, evaluation) = (ui.clone(), Rc::clone(evaluation));
            Callback::from(move |seed: u64| {
                if let Some(replay) = evaluation.report.as_ref().map(|report| report.replay(seed)) {
                    play_crash(&ui, replay);
                }
            })
        };
        let onclick = {
            let (replay, evaluation) = (replay.clone(), Rc::clone(evaluation));
            Callback::from(move |event: MouseEvent| {
                let chart = event
                    .current_target()
                    .and_then(|target| target.dyn_into::<Element>().ok());
                let left = chart.map_or(0.0, |chart| chart.get_bounding_client_rect().left());
                let x = f64::from(event.client_x()) - left;
                if let Some(seed) = evaluation
                    .report
                    .as_ref()
                    .and_then(|report| report.seed_at(size, x))
                {
                    replay.emit(seed);
                }
            })
        };
        let markers = evaluation
            .report
            .as_ref()
            .map_or(Vec::new(), |report| report.markers(size));
        let class = classes!("marks", (!markers.is_empty()).then_some("is-ready"));
        html! { <svg {class} {onclick}>{ for markers.into_iter().map(|marker| crash_marker(marker, &replay)) }</svg> }
    }
}

fn timing_slider(ui: &UiContext, slider: TimingSlider, lab: &ElectionLab) -> Html {
    let (steps_us, timing, baseline) = (slider.steps_us(), lab.timing, lab.baseline);
    let last = steps_us.len() - 1;
    // The cluster or a link may set a value between two steps.
    let position = steps_us
        .iter()
        .position(|us| *us >= slider.value_us(timing));
    let oninput = set_parameters(ui, move |event: InputEvent| {
        let position = target_value(&event).parse::<usize>().ok();
        let us = position.and_then(|position| steps_us.get(position));
        ElectionParameters {
            timing: Some(us.map_or(timing, |us| slider.set(timing, *us))),
            baseline,
        }
    });
    let value = slider.value_text(timing);
    html! {
        <label class="parameter" key={slider.label()}>
            <span>{ slider.label() }</span>
            <input
                type="range"
                min="0"
                max={last.to_string()}
                value={position.unwrap_or(last).to_string()}
                aria-valuetext={value.clone()}
                {oninput}
            />
            <output>{ value }</output>
        </label>
    }
}

fn crash_marker(marker: CrashMarker, replay: &Callback<u64>) -> Html {
    let CrashMarker {
        at,
        seed,
        label,
        caption,
    } = marker;
    let onclick = replay.reform(move |event: MouseEvent| {
        event.stop_propagation();
        seed
    });
    let replay = replay.clone();
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            event.stop_propagation();
            replay.emit(seed);
        }
    });
    let transform = format!("translate({:.1} {:.1})", at.x, at.y);
    html! {
        <g
            class="mark"
            role="button"
            tabindex="0"
            aria-label={format!("{caption}. {label}")}
            data-run={seed.to_string()}
            {transform}
            {onclick}
            {onkeydown}
        >
            <title>{ label }</title><circle class="around" r="22" /><circle r="11" /><path d="M-3 -5.5 6 0 -3 5.5Z" />
            <text x="-16" y="-5" text-anchor="end">{ caption }</text>
        </g>
    }
}

/// Opens a run on the replay page, at the crash of its leader.
fn play_crash(
    ui: &UiContext,
    CrashReplay {
        scenario,
        crash_time,
    }: CrashReplay,
) {
    open_replay(ui, scenario);
    ui.player.seek_time(crash_time.0);
}

impl LabControls for TimeoutLab {
    const DATA_PART: &str = "timeout-tuning";
    const BOOK_PAGE: &str = "book/election-timeouts.html";

    fn form(&self, ui: &UiContext, _: Option<&TimeoutReport>) -> Html {
        let input = |field: ConditionField| {
            let parameters = TimeoutParameters::of(&ui.state);
            let value = match parameters.text(field) {
                "" => value_unless_focused(field.name(), &self.value(field)),
                text => value_unless_focused(field.name(), text),
            };
            let onchange = set_parameters(ui, move |event: Event| {
                parameters.clone().with(field, &target_value(&event))
            });
            html! {
                <label key={field.name()}>
                    <span>{ field.label() }</span>
                    <input type="text" id={field.name()} {value} {onchange} autocomplete="off" spellcheck="false" />
                </label>
            }
        };
        html! {
            <div class="lab-form">
                { for ConditionField::ALL.map(input) }
                if let Some(error) = &self.error {
                    <p role="alert">{ error }</p>
                }
                <p class="quiet">{ raftworks_labs::t!("timeouts-spurious-meaning") }</p>
            </div>
        }
    }

    fn buttons(
        self: &Rc<Self>,
        ui: &UiContext,
        report: Option<&TimeoutReport>,
        is_mine: bool,
    ) -> Html {
        report
            .filter(|_| is_mine)
            .map_or_else(Html::default, |report| {
                apply_timeouts_button(ui, self.actions(report))
            })
    }
}

impl LabControls for ReproductionLab {
    const DATA_PART: &str = "figure-16";
    const BOOK_PAGE: &str = "book/failover.html";

    fn form(&self, _: &UiContext, report: Option<&ReproductionReport>) -> Html {
        let halves = report
            .into_iter()
            .flat_map(ReproductionReport::figure_16_halves);
        let half = |(heading, rows): (&'static str, Vec<Figure16Row>)| {
            html! {
                <tbody key={heading}>
                    <tr><th colspan="5" scope="rowgroup">{ heading }</th></tr>
                    { for rows.iter().map(figure_16_row) }
                </tbody>
            }
        };
        html! {
            <>
                <p class="quiet">{ raftworks_labs::t!("reproduction-symbols") }</p>
                <table class="published">
                    <thead>
                        <tr>
                            <td />
                            { for [
                                raftworks_labs::t!("reproduction-p50"),
                                raftworks_labs::t!("reproduction-p90"),
                                raftworks_labs::t!("reproduction-p99"),
                            ].map(|name| html! {
                                <th scope="col">{ name }</th>
                            }) }
                            <td />
                        </tr>
                    </thead>
                    { for halves.map(half) }
                </table>
                <p class="quiet">{ raftworks_labs::t!("reproduction-fitted") }</p>
            </>
        }
    }
}

fn figure_16_row(row: &Figure16Row) -> Html {
    let cell = |(simulated, published): &(String, String)| html! { <td>{ simulated }<small>{ published }</small></td> };
    let verdict = row.verdict.map(|(symbol, label)| {
        html! { <abbr title={label} aria-label={label}>{ symbol }</abbr> }
    });
    html! {
        <tr key={row.name.clone()}>
            <th scope="row">{ &row.name }</th>
            { for row.quantiles.iter().map(cell) }
            <td>{ verdict }</td>
        </tr>
    }
}
