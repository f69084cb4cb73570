//! *Labs*: how long is a cluster without a leader? A thousand crashes are measured for each
//! setting, again whenever the reader turns a dial.

use std::rc::Rc;

use raftworks_labs::LabParameters;
use raftworks_labs::experiment::charts::Chart;
use raftworks_labs::failover::elections::{
    DIALS, Dial, Experiment, Mark, Measuring, RUNS, Results, Timing, Watched, actions, command,
};
use raftworks_labs::{experiment, failover};
use raftworks_view::command::Command;
use raftworks_view::page::{Change, Room};
use raftworks_view::words;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use super::adopt_timeouts;
use super::experiment::{Answer, told, use_chart, use_results};
use super::save::{SAVED, Save, Saved};
use crate::player::Player;
use crate::ui::Ui;

/// The room.
pub(crate) fn room(ui: &Ui) -> Html {
    html! { <HowLong ..ui.clone() /> }
}

/// How long without a leader?
#[component]
fn HowLong(ui: &Ui) -> Html {
    let words = failover::words::elections();
    let experiment = Experiment::of(&ui.page);
    let (measured, turn_off, is_off) = use_results::<Measuring>(&experiment);
    // What was there before stays until there is something new.
    let kept = use_mut_ref(|| Rc::clone(&measured));
    if measured.runs() > 0 {
        *kept.borrow_mut() = measured;
    }
    let results = Rc::clone(&kept.borrow());
    // Nobody sees the cluster meanwhile.
    use_effect_with(ui.player.clone(), Player::pause);
    let measure = ui
        .run
        .reform(|it: Experiment| Command::Page(it.into_change()));
    let (place, size) = use_chart(&results, |results, size| Some(results.chart(size)));
    let said = results.headline();
    let differs = use_memo((Rc::clone(&results), words::language()), |(results, _)| {
        results.difference()
    });
    let use_these = {
        let ui = ui.clone();
        Callback::from(move |_: MouseEvent| adopt_timeouts(&ui, actions(experiment.now)))
    };
    let compare = measure.reform(move |_: MouseEvent| Experiment {
        before: experiment.before.is_none().then_some(experiment.now),
        ..experiment
    });
    let label = if experiment.before.is_none() {
        words.compare
    } else {
        words.compare_no_more
    };
    let is_busy = results.runs() < RUNS;
    let far = words.crashes.with([&results.runs()]);
    let turn = measure.reform(move |now| Experiment { now, ..experiment });
    let knob = |dial| knob(dial, experiment.now, turn.clone());
    let answer = Answer {
        question: words.elections,
        far,
        is_over: !is_busy,
        headline: &said,
        more: differs.as_deref().unwrap_or(words.chance).to_owned(),
    };
    html! {
        <>
            { told(ui, answer, (turn_off, is_off)) }
            <section class="facts lab" data-part="elections">
                <div class="knobs">{ for DIALS.into_iter().map(knob) }</div>
                <div class="do">
                    <button type="button" class="pill" data-does="use-these" onclick={use_these}>{ experiment::words::experiment().use_these }</button>
                    <button type="button" class="plain" data-does="compare" onclick={compare}>{ label }</button>
                    <button type="button" class="plain" data-does="figure-16" onclick={ui.change(Change::Room(raftworks_labs::failover::reproduction::FIGURE_16_ROOM))}>{ failover::words::published().question }</button>
                    <Save name="elections" again={command(experiment.now)} made={Rc::clone(&results) as Rc<dyn Saved>} />
                    <a class="plain" href="book/failover.html" target="_blank" rel="noopener">{ experiment::words::experiment().how }</a>
                </div>
            </section>
            <section class="picture">
                <svg class="chart" ref={place} role="img" aria-label={said.clone()} />
                <Marks ui={ui.clone()} {results} {size} />
            </section>
        </>
    }
}

#[derive(Properties, PartialEq)]
struct MarksProps {
    ui: Ui,
    results: Rc<Results>,
    size: (f64, f64),
}

/// The places of the chart that lead to a crash: it plays from where the leader is gone, and
/// the reader's own cluster is kept.
#[component]
fn Marks(props: &MarksProps) -> Html {
    let MarksProps { ui, results, size } = props;
    let watch = {
        let (ui, results) = (ui.clone(), Rc::clone(results));
        Callback::from(move |run: u64| {
            let Some(Watched { scenario, gone }) = results.watched(run) else {
                return;
            };
            let name = scenario.title.clone();
            ui.player.pause();
            ui.player.play_apart(scenario, &name);
            ui.player.seek_time(gone.0);
            ui.run.emit(Command::Page(Change::Room(Room::Explore)));
        })
    };
    let onclick = {
        let (watch, results, size) = (watch.clone(), Rc::clone(results), *size);
        Callback::from(move |event: MouseEvent| {
            let chart = event
                .current_target()
                .and_then(|it| it.dyn_into::<Element>().ok());
            let left = chart.map_or(0.0, |chart| chart.get_bounding_client_rect().left());
            if let Some(run) = results.run_at(size, f64::from(event.client_x()) - left) {
                watch.emit(run);
            }
        })
    };
    let mark = |mark: Mark| {
        let (onclick, onkeydown) = (watch.clone(), watch.clone());
        let onclick = Callback::from(move |event: MouseEvent| {
            event.stop_propagation();
            onclick.emit(mark.run);
        });
        let onkeydown = Callback::from(move |event: KeyboardEvent| {
            if matches!(event.key().as_str(), "Enter" | " ") {
                event.prevent_default();
                event.stop_propagation();
                onkeydown.emit(mark.run);
            }
        });
        let transform = format!("translate({:.1} {:.1})", mark.at.x, mark.at.y);
        html! {
            <g key={mark.run.to_string()} class="mark" role="button" tabindex="0" aria-label={mark.summary.clone()} data-run={mark.run.to_string()} {transform} {onclick} {onkeydown}>
                <title>{ mark.summary }</title><circle class="around" r="22" /><circle r="11" /><path d="M-3 -5.5 6 0 -3 5.5Z" />
            </g>
        }
    };
    let marks = results.marks(*size);
    let is_ready = (!marks.is_empty()).then_some("is-ready");
    html! { <svg class={classes!("marks", is_ready)} {onclick}>{ for marks.into_iter().map(mark) }</svg> }
}

/// What can be turned.
fn knob(dial: Dial, timing: Timing, turn: Callback<Timing>) -> Html {
    let (name, value) = dial.said(timing);
    let steps = dial.steps();
    let at = steps.iter().position(|us| *us >= dial.of(timing));
    let at = at.unwrap_or(steps.len() - 1);
    let oninput = Callback::from(move |event: InputEvent| {
        let slider = event.target_dyn_into::<HtmlInputElement>();
        let step = slider.and_then(|slider| slider.value().parse::<usize>().ok());
        if let Some(us) = step.and_then(|step| steps.get(step)) {
            turn.emit(dial.set(timing, *us));
        }
    });
    html! {
        <label class="knob" key={name}>
            <span>{ name }</span>
            <input type="range" min="0" max={(steps.len() - 1).to_string()} value={at.to_string()} aria-valuetext={value.clone()} {oninput} />
            <output>{ value }</output>
        </label>
    }
}

impl Saved for Results {
    fn chart(&self) -> Option<Chart> {
        Some(Results::chart(self, SAVED))
    }

    fn table(&self) -> String {
        Results::table(self)
    }
}
