//! The buttons below the brief.

use raftworks_stages::t;
use raftworks_stages::task::Task;
use yew::prelude::*;

use crate::build::controller::{self, change};
use crate::build::state::{Brief, Hint, Outcome, State};
use crate::build::view::Frame;

/// The tutorial's suggestions for after the last stage.
const NEXT_STEPS_URL: &str = "book/write-your-own-raft.html#next-steps";

pub(super) fn render(frame: &Frame<'_>) -> Vec<Html> {
    let toggle = |label| link("toggle-task", label, || change(State::toggle_task));
    let result = match frame.state.brief() {
        Brief::Result(result) => result,
        Brief::Task if frame.state.result().is_some() => {
            return vec![toggle(t!("tab-show-result"))];
        }
        Brief::Task | Brief::Progress(_) => return Vec::new(),
    };

    let mut buttons = match &*result.outcome {
        Outcome::Failed(_) => vec![hint_button(result.hint)],
        Outcome::Passed(..) if result.code.stage.next().is_none() => {
            vec![
                next_steps_link(),
                link("play-with-cluster", t!("tab-play"), frame.play()),
                link(
                    "download-code",
                    &controller::download_label(),
                    controller::download,
                ),
            ]
        }
        Outcome::Passed(..) => {
            let play = link("play-with-cluster", t!("tab-play"), frame.play());
            next_stage_button(frame).into_iter().chain([play]).collect()
        }
        _ => Vec::new(),
    };
    buttons.push(toggle(t!("tab-show-task")));
    buttons
}

fn next_steps_link() -> Html {
    html! {
        <a
            key="next-steps"
            class="pill is-line"
            data-command="next-steps"
            href={NEXT_STEPS_URL}
            target="_blank"
            rel="noopener"
        >
            { t!("tab-next-steps") }
        </a>
    }
}

fn hint_button(shown: Option<Hint>) -> Html {
    let label = match shown {
        None => t!("tab-show-hint"),
        Some(Hint::Question) => t!("tab-show-next-hint"),
        Some(Hint::Rule) => t!("tab-hide-hint"),
    };
    link("hint", label, || change(State::next_hint))
}

fn next_stage_button(frame: &Frame<'_>) -> Option<Html> {
    let stage = frame.next_stage()?;
    let class = classes!("pill", frame.is_edited.then_some("is-line"));
    let onclick = move |_: MouseEvent| controller::open_stage(stage);
    Some(html! {
        <button type="button" key="next-stage" {class} data-command="next-stage" {onclick}>
            { t!("tab-start-stage", stage, title = Task::of(stage).title) }
        </button>
    })
}

/// Renders a link-like button. It keeps the focus while its label changes.
fn link(name: &'static str, label: &str, act: impl Fn() + 'static) -> Html {
    let onclick = move |_: MouseEvent| act();
    html! {
        <button type="button" key={name} class="plain" data-command={name} {onclick}>
            { label }
        </button>
    }
}
