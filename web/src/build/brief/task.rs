//! The task of a stage: its goal, and the rules to implement.

use raftworks_stages::explain::Text;
use raftworks_stages::task::{HANDLERS, Task, TaskRule};
use raftworks_stages::{Stage, t};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::scenarios;
use yew::prelude::*;

use super::headline;
use crate::build::editor::JumpTarget;
use crate::build::scenario_list;
use crate::build::tested_run::LANGUAGE;
use crate::build::text::rich;
use crate::build::view::Frame;

pub(super) fn render(frame: &Frame<'_>, jump: &Callback<JumpTarget>) -> Html {
    let stage = frame.code.stage;
    let task = Task::of(stage);
    let open_chapter = frame
        .ui
        .run_on_click(UiCommand::OpenScenario(task.chapter.key));

    html! {
        <>
            { headline(None, &Text::new(task.headline, LANGUAGE)) }
            <p class="more">{ rich(&Text::new(task.goal, LANGUAGE)) }</p>
            <div class="rules-heading">
                <h2>{ task.rules_heading }</h2>
                <p>
                    if let Some(chapter) = scenarios::chapter(task.chapter.key) {
                        <button
                            type="button"
                            data-command="open-chapter"
                            title={task.chapter.title()}
                            onclick={open_chapter}
                        >
                            { raftworks_view::t!("recap-chapter", chapter) }
                        </button>
                    }
                    <a href={task.book_url.clone()} target="_blank" rel="noopener">
                        { t!("tab-tutorial") }
                    </a>
                </p>
            </div>
            <dl class="task-rules">
                { for task.rules.iter().map(|rule| task_rule(rule, stage, jump)) }
            </dl>
        </>
    }
}

fn task_rule(rule: &TaskRule, stage: Stage, jump: &Callback<JumpTarget>) -> Html {
    let function = rule.function;
    // In the first stage, there is no earlier one to compare with.
    let is_new = stage != Stage::Election && HANDLERS.contains(&(function, stage));
    let onclick = jump.reform(move |_: MouseEvent| JumpTarget::Function(function));

    html! {
        <div>
            <dt>
                <button type="button" data-function={function} {onclick}>
                    <code>{ function }</code>
                </button>
                { scenario_list::new_tag(is_new) }
            </dt>
            <dd>
                { rich(&Text::new(rule.text, LANGUAGE)) }{ " " }
                <span class="muted">{ rule.section }</span>
            </dd>
        </div>
    }
}
