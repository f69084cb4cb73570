//! The table of contents dialog, from which the user opens a tutorial chapter or another built-in
//! scenario. The scenarios are grouped by category.

use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{Dialog, UiChange};
use raftworks_view::scenarios::{SCENARIO_CATEGORIES, ScenarioCategory, ScenarioFile, in_category};
use raftworks_view::{scenarios, t};
use yew::prelude::*;

use super::close_and_run;
use crate::components::UiContext;
use crate::components::caption::with_identifiers;
use crate::components::icons::{Icon, icon};
use crate::progress;

/// Lists every built-in scenario as a button that opens it.
#[component]
pub(crate) fn Contents(ui: &UiContext) -> Html {
    // Explore's own scenarios come before the course and the challenges.
    let mut categories = SCENARIO_CATEGORIES;
    if ui.is_sandbox() {
        categories.sort_by_key(|category| match category {
            ScenarioCategory::Course => 2,
            ScenarioCategory::Challenges => 1,
            _ => 0,
        });
    }

    html! {
        <div class="toc" data-part="contents">
            { for categories.into_iter().map(|category| section(ui, category)) }
        </div>
    }
}

fn section(ui: &UiContext, category: ScenarioCategory) -> Html {
    let label = scenarios::category_label(category);
    let is_course = category == ScenarioCategory::Course;
    let open_recap = UiCommand::Ui(UiChange::OpenDialog(Dialog::Recap));

    html! {
        <section key={label} class={classes!("shelf", is_course.then_some("course"))}>
            <h3>{ label }</h3>
            <ol>{ for in_category(category).map(|file| entry(ui, file)) }</ol>
            if is_course {
                { ui.plain_button("recap", t!("recap-title"), open_recap) }
                <p class="quiet">{ t!("page-easier-first") }</p>
            }
        </section>
    }
}

fn entry(ui: &UiContext, file: &'static ScenarioFile) -> Html {
    let onclick = close_and_run(ui, UiCommand::ResumeScenario(file.key));
    let current = (ui.player.scenario_key() == Some(file.key)).then_some("true");
    let is_finished = progress::is_finished(file.key);

    html! {
        <li key={file.key}>
            <button type="button" data-scenario={file.key} aria-current={current} {onclick}>
                <span>{ with_identifiers(file.title()) }</span>
                if is_finished {
                    <span class="read">
                        { icon(Icon::Check) }<span class="hidden">{ t!("page-read") }</span>
                    </span>
                }
            </button>
        </li>
    }
}
