//! The quorum lab: a playground page where the user explores fault tolerance, quorum sizes, leader
//! placement and membership changes.
//!
//! The lab answers what-if questions about the user's cluster. Hypothetical changes do not affect
//! the run until the user applies them.

use std::rc::Rc;

use raftworks_labs::LabParameters;
use raftworks_labs::quorum::view::{
    LabButton, LabDetails, PlanStepView, QuorumLabView, QuorumQuestion, annual_downtimes,
    voter_advice,
};
use raftworks_sim::Quorums;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::{i18n, t};
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::{LabNotice, question_menu};
use crate::components::caption::headline;
use crate::components::{UiContext, use_view_model};
use crate::platform;
use crate::player::UpdateRate;

/// Selectable fractions of time for which each server is down.
const DOWN_FRACTIONS: [f64; 5] = [0.001, 0.005, 0.01, 0.02, 0.05];
/// Index of the default entry in `DOWN_FRACTIONS`.
const DEFAULT_DOWN_INDEX: usize = 2;
/// Largest cluster size offered when the user guesses which size has the most downtime.
const MAX_QUIZ_SERVERS: u64 = 5;
/// Local storage key that records that the user has guessed, so that the quiz is shown only once.
const HAS_GUESSED_KEY: &str = "guessed";

/// Renders the quorum lab.
pub(crate) fn render(ui: &UiContext, lab: Rc<QuorumLabView>) -> Html {
    html! { <QuorumLab ui={ui.clone()} {lab} /> }
}

#[derive(Properties, PartialEq)]
struct QuorumLabProps {
    ui: UiContext,
    lab: Rc<QuorumLabView>,
}

#[component]
fn QuorumLab(props: &QuorumLabProps) -> Html {
    let (ui, lab) = (&props.ui, &props.lab);
    html! {
        <>
            <section class="narration" aria-label={t!("player-caption")}>
                <div class="breadcrumb">{ question_menu(ui, lab.question) }<span>{ raftworks_labs::t!("quorum-yours") }</span></div>
                <div class="sentence" data-part="sentence" aria-live="polite">
                    { headline(&lab.headline) }
                    <p class="more">{ &lab.explanation }</p>
                </div>
                <LabNotice ..ui.clone() />
            </section>
            <section class="sidebar lab" data-part="lab">
                { match &lab.details {
                    LabDetails::Downtime => html! { <DowntimeChart ui={ui.clone()} voters={lab.is_plain.then_some(lab.voters)} is_real={lab.primary.is_none()} /> },
                    LabDetails::Steps { strategies, steps } => plan_steps(ui, strategies, steps),
                    LabDetails::Nothing => Html::default(),
                    LabDetails::Sizes(sizes) => quorum_sliders(ui, *sizes, lab.voters),
                } }
                <div class="button-row">
                    if let Some(primary) = &lab.primary {
                        { button(ui, primary, "pill", lab.disabled_reason.is_some()) }
                    }
                    { for lab.secondary.iter().map(|other| button(ui, other, "plain", false)) }
                    <a class="plain" href="book/size-a-cluster.html" target="_blank" rel="noopener">{ raftworks_labs::t!("experiment-how") }</a>
                </div>
                if let Some(reason) = &lab.disabled_reason {
                    <p class="quiet" role="status">{ reason }</p>
                }
            </section>
        </>
    }
}

fn button(ui: &UiContext, it: &LabButton, class: &'static str, disabled: bool) -> Html {
    html! {
        <button key={it.name} type="button" {class} data-command={it.name} {disabled} onclick={ui.run_on_click(it.command.clone())}>{ &it.label }</button>
    }
}

/// Renders the choice of membership change strategy, and the steps of the selected one.
fn plan_steps(ui: &UiContext, strategies: &[(LabButton, bool)], steps: &[PlanStepView]) -> Html {
    let choice = |(strategy, chosen): &(LabButton, bool)| {
        html! {
            <button key={strategy.name} type="button" data-command={strategy.name} aria-pressed={chosen.to_string()} onclick={ui.run_on_click(strategy.command.clone())}>{ &strategy.label }</button>
        }
    };
    let step = |(index, step): (usize, &PlanStepView)| {
        html! {
            <li key={index}>
                <span>{ &step.description }</span>
                <small>{ &step.fault_tolerance }if let Some(warning) = step.warning { <b>{ ", " }{ warning }</b> }</small>
            </li>
        }
    };
    if steps.is_empty() {
        return Html::default();
    }
    html! {
        <>
            <div class="two" role="group" aria-label={raftworks_labs::t!("quorum-membership-plan")}>{ for strategies.iter().map(choice) }</div>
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
            { slider(raftworks_labs::t!("quorum-election-size"), sizes.election, |sizes, election| Quorums { election, ..sizes }) }
            { slider(raftworks_labs::t!("quorum-commit-size"), sizes.commit, |sizes, commit| Quorums { commit, ..sizes }) }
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

/// Chart of the expected downtime by cluster size. On the first visit, the user must first guess
/// which size is the worst.
#[component]
fn DowntimeChart(props: &DowntimeChartProps) -> Html {
    let chosen = use_state(|| DEFAULT_DOWN_INDEX);
    let is_quiz = use_state(|| platform::load(HAS_GUESSED_KEY).is_none());
    let answered = use_state(|| false);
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
        html! { <option key={percent.clone()} selected={index == *chosen}>{ raftworks_labs::t!("quorum-percent", percent) }</option> }
    };
    let guess = {
        let (is_quiz, answered) = (is_quiz.setter(), answered.setter());
        Callback::from(move |_: MouseEvent| {
            platform::store(HAS_GUESSED_KEY, "1");
            is_quiz.set(false);
            answered.set(true);
        })
    };
    let all = annual_downtimes(down).into_iter();
    let rows = all.filter(|downtime| !*is_quiz || downtime.servers <= MAX_QUIZ_SERVERS).map(|downtime| {
        let is_yours = Some(downtime.servers as usize) == props.voters;
        let part = format!("{:.0}%", 100.0 * downtime.log_fraction);
        let size = raftworks_labs::t!("quorum-of-servers", servers = downtime.servers);
        if *is_quiz {
            return html! { <li key={downtime.servers.to_string()}><button type="button" class="pill is-line" data-guess={downtime.servers.to_string()} onclick={guess.clone()}>{ size }</button></li> };
        }
        html! {
            <li key={downtime.servers.to_string()} class={is_yours.then_some("is-yours")}>
                <span>{ size }</span>
                <svg aria-hidden="true"><line x2={part.clone()} y1="50%" y2="50%" /><circle cx={part} cy="50%" r={if is_yours { "7" } else { "5" }} /></svg>
                <span>{ downtime.duration }if let Some(better) = downtime.worse_than { <small>{ raftworks_labs::t!("quorum-longer-than", duration = better) }</small> }</span>
            </li>
        }
    });
    html! {
        <section class={classes!("outages", is_quiz.then_some("asks"))}>
            <div class="panel-head">
                <h2>{ if *is_quiz { raftworks_labs::t!("quorum-guess") } else { raftworks_labs::t!("quorum-outage") } }</h2>
                <select aria-label={raftworks_labs::t!("quorum-each-down")} {onchange}>{ for DOWN_FRACTIONS.into_iter().enumerate().map(option) }</select>
            </div>
            <ul>{ for rows }</ul>
            if *answered {
                <p class="more" role="status">{ raftworks_labs::t!("quorum-guessed") }</p>
            }
            if let Some((text, action)) = advice.as_ref().as_ref().filter(|_| props.is_real && !*is_quiz) {
                <p class="more" data-part="advice">{ text }</p>
                { button(&props.ui, action, "pill", false) }
            }
        </section>
    }
}
