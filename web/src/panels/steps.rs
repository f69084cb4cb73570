//! The numbered steps that led to a failure.

use raftworks_view::explain::counterexample::{Counterexample, CounterexampleStep};
use yew::prelude::*;

use crate::player::Player;

/// Renders a button for each step that seeks to it. The step that the cluster view shows is marked
/// as current.
pub(crate) fn step_list(player: &Player, counterexample: &Counterexample) -> Html {
    let shown = player.with(|run, _| counterexample.step_at(run.moment()));
    let step = |(index, step): (usize, &CounterexampleStep)| {
        let (player, event) = (player.clone(), step.event);
        let onclick = Callback::from(move |_: MouseEvent| player.pause_after_event(event));
        html! {
            <li key={index} class={step.objection.is_some().then_some("decisive")}>
                <button
                    type="button"
                    data-step={event.to_string()}
                    aria-current={(shown == Some(index)).then_some("step")}
                    {onclick}
                >
                    <span class="number">{ index + 1 }</span>
                    <span>
                        { &step.sentence }
                        if let Some(objection) = &step.objection { <small>{ objection }</small> }
                    </span>
                </button>
            </li>
        }
    };
    html! { <ol class="cause-steps">{ for counterexample.steps.iter().enumerate().map(step) }</ol> }
}
