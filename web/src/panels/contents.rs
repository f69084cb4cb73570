//! Table of contents: the tutorial chapters, and the built-in scenarios by category.

use raftworks_view::command::Command;
use raftworks_view::page::Change;
use raftworks_view::picture::sketch::{SIZE, sketch};
use raftworks_view::scenarios::{SHELVES, ScenarioFile, Shelf, chapter, on_shelf};
use raftworks_view::t;
use raftworks_view::words;
use yew::prelude::*;

use crate::browser;
use crate::ui::Ui;
use crate::ui::icons::{Icon, icon};

/// Lists every built-in scenario as a button that opens it.
#[component]
pub(crate) fn Contents(ui: &Ui) -> Html {
    let now = ui.player.scenario_key();
    let reached = browser::load(browser::CHAPTER).and_then(|key| chapter(&key));
    let entry = |file: &'static ScenarioFile| {
        let run = ui.run.clone();
        let onclick = Callback::from(move |_: MouseEvent| {
            run.emit(Command::Page(Change::Close));
            run.emit(Command::Scenario(file.key));
        });
        let current = (now == Some(file.key)).then_some("true");
        let is_read = chapter(file.key) < reached && file.shelf == Shelf::Course;
        html! {
            <li key={file.key}><button type="button" data-scenario={file.key} aria-current={current} {onclick}>
                { chapter(file.key).and_then(sketch).map(drawn) }
                <span>{ file.title() }</span>
                if is_read {
                    <span class="read">{ icon(Icon::Check) }<span class="hidden">{ t!("page-read") }</span></span>
                }
            </button></li>
        }
    };
    html! {
        <div class="toc" data-part="contents">
            { for SHELVES.into_iter().map(|shelf| html! {
                <section key={words::shelf(shelf)} class={classes!("shelf", (shelf == Shelf::Course).then_some("course"))}>
                    <h3>{ words::shelf(shelf) }</h3>
                    <ol>{ for on_shelf(shelf).map(entry) }</ol>
                    if shelf == Shelf::Course {
                        <p class="quiet">{ t!("page-easier-first") }</p>
                    }
                </section>
            }) }
        </div>
    }
}

/// Renders a chapter thumbnail. It only illustrates the title, so it is hidden from screen readers.
fn drawn(inside: String) -> Html {
    let (width, height) = SIZE;
    let text = format!(
        "<svg class=\"sketch\" viewBox=\"0 0 {width} {height}\" aria-hidden=\"true\">{inside}</svg>"
    );
    Html::from_html_unchecked(text.into())
}
