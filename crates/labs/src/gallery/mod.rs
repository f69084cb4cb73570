//! Lists the playground's labs.

use raftworks_view::app::commands::{CommandCategory, CommandItem, UiCommand};
use raftworks_view::app::share_link::{self, LinkError};
use raftworks_view::app::state::{Tab, UiChange};

use crate::crdt::CrdtParameters;
use crate::form::{Form, Inputs};
use crate::parameters::LabParameters;
use crate::security::view::AttackCase;
use crate::{failover, performance, quorum, t};

/// The tabs of the labs. They are apart from [`labs`], so that routing a URL does not pull the labs
/// into the main WebAssembly module.
pub const LAB_TABS: [Tab; 5] = [
    quorum::TAB,
    failover::TAB,
    performance::TAB,
    CrdtParameters::TAB,
    AttackCase::TAB,
];

/// A card in the gallery.
pub struct Lab {
    /// The tab, whose key names the lab in URLs.
    pub tab: Tab,
    /// The name.
    pub title: &'static str,
    /// A description in one sentence.
    pub summary: &'static str,
    /// A small SVG drawing.
    pub thumbnail: &'static str,
    /// Further search terms for the command palette.
    keywords: &'static str,
}

/// Builds a [`Lab`] from its tab, its message ID and the file of its thumbnail.
macro_rules! lab {
    ($tab:expr, $id:literal, $thumbnail:literal) => {
        Lab {
            tab: $tab,
            title: t!($id),
            summary: t!(concat!($id, ".summary")),
            thumbnail: include_str!($thumbnail),
            keywords: t!(concat!($id, ".also")),
        }
    };
}

/// Returns the labs in the order of the gallery.
pub fn labs() -> [Lab; LAB_TABS.len()] {
    [
        lab!(quorum::TAB, "lab-tolerance", "tolerance.svg"),
        lab!(failover::TAB, "lab-failover", "failover.svg"),
        lab!(performance::TAB, "lab-performance", "performance.svg"),
        lab!(CrdtParameters::TAB, "lab-crdt", "crdt.svg"),
        lab!(AttackCase::TAB, "lab-security", "security.svg"),
    ]
}

/// Returns the form of a lab, unless the lab has a page of its own.
pub fn form(tab: Tab) -> Option<Form> {
    match tab {
        quorum::TAB => Some(quorum::form()),
        failover::TAB => Some(failover::form()),
        performance::TAB => Some(performance::form()),
        _ => None,
    }
}

/// Returns the commands that open the labs from the command palette.
pub fn commands() -> Vec<CommandItem> {
    let commands = labs().map(|lab| CommandItem {
        name: t!("labs-command", lab = lab.title),
        keywords: lab.keywords,
        shortcut: "",
        category: CommandCategory::View,
        command: UiCommand::Ui(UiChange::SwitchTab(lab.tab)),
    });
    commands.into()
}

/// Returns the UI change that restores a lab's inputs from a URL fragment.
pub fn restore_from_url(fragment: &str) -> Result<UiChange, LinkError> {
    let query = share_link::pairs(fragment)?;
    let tab = share_link::tab(fragment, &LAB_TABS).unwrap_or(Tab::Labs);
    if let Some(form) = form(tab) {
        let inputs = Inputs::from_query(&form, &query);
        return Ok(UiChange::SetLabState(inputs.into_state(&form)));
    }

    Ok(match tab {
        CrdtParameters::TAB => CrdtParameters::from_query(&query)?.into_change(),
        AttackCase::TAB => AttackCase::from_query(&query)?.into_change(),
        // The link names no lab, so there are no inputs to restore.
        _ => UiChange::SetPendingLabQuery(None),
    })
}
