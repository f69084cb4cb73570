//! The dialog at the end of the course, which links each rule of Raft to its chapter.

use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{Tab, UiChange};
use raftworks_view::scenarios::{chapter_file, recap};
use raftworks_view::t;
use yew::prelude::*;

use super::close_and_run;
use crate::components::UiContext;
use crate::components::caption::with_identifiers;
use crate::progress;

/// Renders the recap.
pub(super) fn recap(ui: &UiContext) -> Html {
    let explore = close_and_run(ui, UiCommand::Ui(UiChange::SwitchTab(Tab::Explore)));
    let build = close_and_run(ui, UiCommand::Ui(UiChange::SwitchTab(Tab::Build)));

    html! {
        <div class="recap" data-part="recap">
            if progress::is_course_finished() {
                <p data-part="course-complete"><b>{ t!("recap-complete") }</b></p>
            }
            <p>{ t!("recap-introduction") }</p>
            { for recap::sections().into_iter().map(|section| html! {
                <section>
                    <h3>{ with_identifiers(section.heading) }</h3>
                    <ul>
                        { for section.lines.into_iter().filter_map(|(text, chapter)| line(ui, text, chapter)) }
                    </ul>
                </section>
            }) }
            <div class="button-row">
                <button type="button" class="pill" data-command="build" onclick={build}>
                    { raftworks_stages::t!("tab-invitation") }
                </button>
                <button type="button" class="plain" data-command="explore" onclick={explore}>
                    { t!("player-explore-on-your-own") }
                </button>
            </div>
        </div>
    }
}

fn line(ui: &UiContext, text: &'static str, chapter: usize) -> Option<Html> {
    let file = chapter_file(chapter)?;
    let onclick = close_and_run(ui, UiCommand::OpenScenario(file.key));
    Some(html! {
        <li>
            <span>{ with_identifiers(text) }</span>
            <button
                type="button"
                class="plain"
                data-scenario={file.key}
                title={file.title()}
                {onclick}
            >
                { t!("recap-chapter", chapter) }
            </button>
        </li>
    })
}
