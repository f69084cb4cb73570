//! The numbered steps of an explanation. A click on one moves the playhead to it.

use raftworks_stages::explain::{Explanation, Step};
use raftworks_stages::t;
use yew::prelude::*;

use crate::build::controller::change;
use crate::build::editor::JumpTarget;
use crate::build::state::{State, TestResult};
use crate::build::text::rich;
use crate::build::view::Frame;

pub(super) fn render(
    frame: &Frame<'_>,
    result: &TestResult,
    explanation: &Explanation,
    jump: &Callback<JumpTarget>,
) -> Html {
    let current = frame.moment.and_then(|moment| explanation.step_at(moment));
    let folded = folded_count(result, explanation, current);

    // A phone shows the text of only one step.
    let last = explanation.steps.len().saturating_sub(1);
    let open = current.unwrap_or(last);

    let item = |(index, step): (usize, &Step)| {
        let player = frame.ui.player.clone();
        let moment = step.moment;
        let onclick = jump.reform(move |_: MouseEvent| {
            player.pause_at(moment);
            JumpTarget::Mark
        });

        let class = classes!(
            (index == last).then_some("decisive"),
            (index == open).then_some("is-open")
        );
        html! {
            <li key={index} {class}>
                <button
                    type="button"
                    data-step={(index + 1).to_string()}
                    aria-current={(current == Some(index)).then_some("step")}
                    {onclick}
                >
                    <span class="number">{ index + 1 }</span><span class="step-text">{ rich(&step.text) }</span>
                </button>
            </li>
        }
    };

    let unfold = |_: MouseEvent| change(State::unfold_steps);
    html! {
        <>
            if folded > 0 {
                <button
                    type="button"
                    class="plain unfold"
                    data-command="unfold-steps"
                    onclick={unfold}
                >
                    { t!("tab-earlier-steps", count = folded) }
                </button>
            }
            <ol class="cause-steps" start={(folded + 1).to_string()}>
                { for explanation.steps.iter().enumerate().skip(folded).map(item) }
            </ol>
            if let Some(step) = explanation.steps.get(open) {
                <p class={classes!("open-step", (open == last).then_some("is-failure"))} aria-hidden="true">
                    { rich(&step.text) }
                </p>
            }
        </>
    }
}

fn folded_count(result: &TestResult, explanation: &Explanation, current: Option<usize>) -> usize {
    if result.is_unfolded {
        return 0;
    }

    // A folded step is listed as soon as the playhead is at it.
    let folded = explanation.folded_steps();
    current.map_or(folded, |current| folded.min(current))
}
