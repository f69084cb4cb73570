//! The help dialog, which lists the keyboard shortcuts and shows a legend of the symbols.

use raftworks_view::app::commands::global_commands;
use raftworks_view::t;
use yew::prelude::*;

use crate::panels::inspector;

/// Renders the help dialog: keyboard shortcuts from the command table, and the legend.
pub(super) fn help() -> Html {
    let commands = global_commands();
    let keys = commands.iter().filter(|item| !item.shortcut.is_empty());
    html! {
        <div class="help">
            <h3>{ t!("help-keys-title") }</h3>
            <dl class="keys">
                { for keys.map(|item| html! {
                    <div key={item.shortcut}><dt><kbd>{ item.shortcut }</kbd></dt><dd>{ &item.name }</dd></div>
                }) }
            </dl>
            { inspector::legend() }
        </div>
    }
}
