//! The share dialog, which provides links and embed code that reproduce the current state of the
//! playground.

use raftworks_view::app::share_link::{decode, from_start, with_tab};
use raftworks_view::app::state::Tab;
use raftworks_view::markup::escape;
use raftworks_view::recording::examples;
use raftworks_view::t;
use yew::prelude::*;

use super::editor::run_text;
use super::run_file::save_scenario;
use crate::components::copied_link::{CopiedLink, snippet};
use crate::components::{UiContext, button};
use crate::player::Player;

/// The share dialog: links and embed code for the current state.
#[component]
pub(super) fn ShareDialog(ui: &UiContext) -> Html {
    // Embeds have no tabs, so their snippets use the link without one.
    let bare = use_memo((), |()| ui.player.link());
    let link = use_memo((), |()| match bare.split_once('#') {
        Some((base, fragment)) if ui.state.tab != Tab::Explore => {
            let fragment = with_tab(ui.state.tab, "", fragment);
            [base, "#", &fragment].concat()
        }
        _ => (*bare).clone(),
    });

    // A lab has inputs, but no run to embed.
    if ui.state.tab.belongs_to(Tab::Labs) {
        let link =
            crate::platform::playground_url(&with_tab(ui.state.tab, ui.state.lab_query(), ""));
        return html! {
            <div class="share-form">
                <CopiedLink {link} copied={t!("page-copied")} not_copied={t!("page-copy-this")} />
            </div>
        };
    }

    let (url, fragment) = bare.split_once('#').unwrap_or((&bare, ""));
    let start_fragment = decode(fragment)
        .map(|link| from_start(ui.state.tab, link))
        .unwrap_or_default();
    let start_link = [url, "#", &start_fragment].concat();

    let dir = escape::html(directory(url));
    let fragment = escape::html(fragment);
    let element = format!(
        "<script type=\"module\" src=\"{dir}/raft-playground.js\"></script> <raft-playground link=\"#{fragment}\"></raft-playground>"
    );
    let iframe = format!(
        "<iframe src=\"{dir}/embed.html?autoplay=0#{fragment}\" title=\"Raft\" width=\"100%\" height=\"480\" style=\"height: 480px\" loading=\"lazy\" allow=\"fullscreen\"></iframe>"
    );

    html! {
        <div class="share-form">
            <CopiedLink
                link={(*link).clone()}
                copied={t!("page-copied")}
                not_copied={t!("page-copy-this")}
            />
            { snippet(t!("page-link-from-start"), "link-from-start", start_link) }
            { snippet(t!("page-embed-code"), "embed-code", element) }
            { snippet(t!("page-iframe-code"), "frame-code", iframe) }
        </div>
    }
}

/// Renders the share dialog of a run that is too long for a link.
pub(super) fn as_file(player: &Player) -> Html {
    let player = player.clone();
    let save = Callback::from(move |()| {
        let title = player.read(|playback| playback.work.title.clone());
        save_scenario(&title, &run_text(&player));
    });
    html! {
        <div class="share-form">
            <p data-part="no-link">{ t!("page-too-long-for-link") }{ " " }{ t!("runs-share-file") }</p>
            <div class="actions">{ button(t!("runs-save-file"), "save-run", "", save) }</div>
        </div>
    }
}

/// Renders the share dialog of a recording. Only the examples have a link.
pub(super) fn recording(player: &Player) -> Html {
    let example = player
        .recording()
        .and_then(|recording| examples::find(recording.example?));
    let Some(example) = example else {
        return html! { <p data-part="no-link">{ t!("recording-share-file") }</p> };
    };

    let link = player.link();
    let url = link.split('#').next().unwrap_or_default();
    let dir = escape::html(directory(url));
    let element = format!(
        "<script type=\"module\" src=\"{dir}/raft-playground.js\"></script> <raft-playground recording=\"{dir}/{}\"></raft-playground>",
        example.path()
    );

    html! {
        <div class="share-form">
            { snippet(t!("page-link"), "link", link) }
            { snippet(t!("page-embed-code"), "embed-code", element) }
        </div>
    }
}

fn directory(url: &str) -> &str {
    url.rsplit_once('/').map_or("", |(dir, _)| dir)
}
