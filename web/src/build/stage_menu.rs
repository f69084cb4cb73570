//! The menu with the stages and the commands for the file.

use raftworks_stages::task::Task;
use raftworks_stages::{Stage, t};
use yew::prelude::*;

use super::file::{self, SavedFile};
use super::state::ReadOnly;
use super::view::Frame;
use super::{controller, open_file};
use crate::components::icons::{Icon, icon};
use crate::components::menu::{menu_with, on_choice};

/// Renders the name of the stage, which opens the menu, and its number.
pub(super) fn render(frame: &Frame<'_>) -> Html {
    let stage = frame.code.stage;
    let read_only = frame.state.read_only();
    let player = frame.ui.player.clone();
    let items = html! {
        <>
            { for Stage::ALL.map(|item| stage_item(item, item == stage)) }
            <hr />
            { item("play-with-cluster", t!("tab-play"), frame.play()) }
            if read_only.is_none() {
                { item("reset-file", t!("tab-reset"), controller::reset_file) }
            }
            if !matches!(read_only, Some(ReadOnly::Solution(_))) {
                { item("show-solution", t!("tab-show-solution"), controller::show_solution) }
            }
            { item("open-file", t!("tab-open-file"), move || open_file::choose(&player)) }
            { item("download", &controller::download_label(), controller::download) }
            if read_only.is_none() {
                { file::backup_items(SavedFile::get()) }
            }
        </>
    };

    let title = Task::of(stage).title;
    let summary = html! { <><b>{ title }</b>{ icon(Icon::ChevronDown) }</> };
    html! {
        <div class="breadcrumb" data-part="where">
            { menu_with("stages", &t!("tab-stage-menu", title), summary, items) }
            <span>{ t!("tab-stage-of", stage, stages = Stage::ALL.len()) }</span>
        </div>
    }
}

fn stage_item(stage: Stage, is_current: bool) -> Html {
    let onclick = on_choice(Callback::from(move |()| controller::open_stage(stage)));
    html! {
        <button
            type="button"
            data-stage={stage.to_string()}
            aria-current={is_current.then_some("step")}
            {onclick}
        >
            <span><span class="muted">{ stage.number() }</span>{ " " }{ Task::of(stage).title }</span>
            if SavedFile::get().has_passed(stage) {
                { icon(Icon::Check) }<span class="hidden">{ t!("tab-stage-passed") }</span>
            }
        </button>
    }
}

fn item(name: &'static str, label: &str, act: impl Fn() + 'static) -> Html {
    let onclick = on_choice(Callback::from(move |()| act()));
    html! { <button type="button" data-action={name} {onclick}>{ label }</button> }
}
