//! The help dialog.

use raftworks_view::app::commands::global_commands;
use raftworks_view::t;
use yew::prelude::*;

use crate::panels::inspector;

/// Renders the help dialog: keyboard shortcuts from the command table, and the legend.
pub(super) fn help() -> Html {
    let commands = global_commands();
    let keys = commands.iter().filter(|offer| !offer.shortcut.is_empty());
    html! {
        <div class="help">
            <h3>{ t!("help-keys-title") }</h3>
            <dl class="keys">
                { for keys.map(|offer| html! {
                    <div key={offer.shortcut}><dt><kbd>{ offer.shortcut }</kbd></dt><dd>{ &offer.name }</dd></div>
                }) }
            </dl>
            { inspector::legend() }
        </div>
    }
}
