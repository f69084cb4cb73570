//! Opens and shows recordings: finished runs of other Raft implementations. This module is loaded
//! on demand.
//!
//! - `open`: reads, plays and verifies a recording without blocking the page.
//! - `dialog`: the file picker and the examples.
//! - `caption`: the name, the caption, and the row below the cluster view.
//! - `panels`: the tabs, with the properties and the steps.

mod caption;
pub(crate) mod dialog;
pub(crate) mod open;
mod panels;

pub(crate) use panels::properties;
use yew::prelude::*;

use crate::components::UiContext;

/// A part of the player that looks different for a recording.
pub(crate) enum Part {
    /// The name and the caption.
    Caption,
    /// The tabs and the open panel. The contents that are not specific to recordings are downloaded
    /// separately, and are empty until then.
    Panels {
        /// The open panel, unless it is Properties or Steps.
        other_panel: Html,
        /// The details of the selection.
        inspector: Html,
    },
    /// The row below the cluster view.
    Toolbar,
}

/// Renders a part of the open recording.
pub(crate) fn render(ui: &UiContext, part: Part) -> Html {
    let ui = ui.clone();
    match part {
        Part::Caption => html! { <caption::Caption ..ui /> },
        Part::Panels {
            other_panel,
            inspector,
        } => html! { <panels::Panels {ui} {other_panel} {inspector} /> },
        Part::Toolbar => html! { <caption::Toolbar ..ui /> },
    }
}
