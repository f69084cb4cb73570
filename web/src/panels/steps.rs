//! The numbered steps that led to a failure.

use std::rc::Rc;

use raftworks_view::explain::counterexample::{Counterexample, CounterexampleStep};
use yew::prelude::*;

use crate::components::caption::with_identifiers;
use crate::components::use_view_model;
use crate::player::{Player, UpdateRate};

/// Renders a button for each step that seeks to it. The step that the cluster view shows is marked
/// as current.
pub(crate) fn step_list(player: &Player, counterexample: &Counterexample) -> Html {
    let counterexample = Rc::new(counterexample.clone());
    html! { <StepList player={player.clone()} {counterexample} /> }
}

#[derive(Properties, PartialEq)]
struct StepListProps {
    player: Player,
    counterexample: Rc<Counterexample>,
}

/// The steps, followed by a copy of the text of one of them. Where space is short, the style sheet
/// shows only the steps' numbers and that copy.
#[component]
fn StepList(props: &StepListProps) -> Html {
    let steps = &props.counterexample.steps;
    let current = *use_view_model(
        &props.player,
        UpdateRate::Throttled,
        Rc::clone(&props.counterexample),
        |counterexample, run, _| counterexample.step_at(run.moment()),
    );
    let has_chosen = use_state_eq(|| false);

    // Playback stops at the failure, but the step to read first is the one that caused it.
    let is_at_failure = current.is_none_or(|index| index + 1 == steps.len());
    let decisive = steps.iter().position(|step| step.objection.is_some());
    let open = match decisive {
        Some(index) if is_at_failure && !*has_chosen => index,
        _ => current.unwrap_or(steps.len().saturating_sub(1)),
    };

    let item = |(index, step): (usize, &CounterexampleStep)| {
        let player = props.player.clone();
        let has_chosen = has_chosen.setter();
        let event = step.event;
        let onclick = Callback::from(move |_: MouseEvent| {
            has_chosen.set(true);
            player.pause_after_event(event);
        });

        let class = classes!(decisive_class(step), (index == open).then_some("is-open"));
        html! {
            <li key={index} {class}>
                <button
                    type="button"
                    data-step={event.to_string()}
                    aria-current={(current == Some(index)).then_some("step")}
                    {onclick}
                >
                    <span class="number">{ index + 1 }</span>
                    <span class="step-text">{ step_text(step) }</span>
                </button>
            </li>
        }
    };

    html! {
        <>
            <ol class="cause-steps">{ for steps.iter().enumerate().map(item) }</ol>
            if let Some(step) = steps.get(open) {
                <p class={classes!("open-step", decisive_class(step))} aria-hidden="true">
                    { step_text(step) }
                </p>
            }
        </>
    }
}

fn decisive_class(step: &CounterexampleStep) -> Option<&'static str> {
    step.objection.is_some().then_some("decisive")
}

fn step_text(step: &CounterexampleStep) -> Html {
    html! {
        <>
            { with_identifiers(&step.sentence) }
            if let Some(objection) = &step.objection { <small>{ with_identifiers(objection) }</small> }
        </>
    }
}
