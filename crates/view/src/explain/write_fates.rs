//! States the fate of the writes that the clients on the two sides of a partition have sent.

use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::significant::{SingleWrite, WriteFate};
use raftworks_sim::{Host, Position};

use super::narration::InlineCell;
use super::status::{Claim, ClusterStatus};
use crate::describe::{self, number_word};
use crate::markup::shorten;
use crate::markup::term_colours::term_class;
use crate::{i18n, t};

/// A caption that reports one or two writes.
pub(super) struct WriteFates {
    pub(super) headline: String,
    pub(super) details: String,
    pub(super) cells: Vec<InlineCell>,
}

/// Returns the caption, if the writes are the latest news and no property has been violated.
pub(super) fn write_fates(world: &ScenarioWorld, status: &ClusterStatus) -> Option<WriteFates> {
    let clients = world.side_clients()?;
    if !clients.are_latest_news || !world.violations().is_empty() {
        return None;
    }
    let is_committed = |write: &&SingleWrite| matches!(write.fate, WriteFate::Committed(_));
    let (mut writes, others): (Vec<_>, Vec<_>) = clients.writes.iter().partition(is_committed);
    writes.extend(others);
    let (headlines, mut details): (Vec<_>, Vec<_>) = writes
        .iter()
        .map(|write| describe_fate(world, write))
        .unzip();
    let leadership = status.claims.iter().filter(|claim| {
        matches!(
            claim,
            Claim::Leads(_)
                | Claim::WritesStalled
                | Claim::LeadsWithoutQuorum(_)
                | Claim::OtherLeader(..)
                | Claim::NoLeader
                | Claim::NoRunningLeader
        )
    });
    details.extend(leadership.map(Claim::text));
    details.retain(|sentence| !sentence.is_empty());
    Some(WriteFates {
        headline: i18n::join(headlines, " "),
        details: i18n::join(details, " "),
        cells: writes.into_iter().filter_map(cell).collect(),
    })
}

fn name(write: &SingleWrite) -> String {
    format!(
        "{} = {}",
        shorten(&write.key, 10),
        shorten(&write.value, 10)
    )
}

/// Returns a sentence for the headline, and one for the details, which may be empty.
fn describe_fate(world: &ScenarioWorld, single: &SingleWrite) -> (String, String) {
    let (write, server) = (name(single), single.server);
    let copies = |entry: Position, is_committed: bool| {
        let has_entry = |host: &&Host| {
            let log = host.node().log();
            let is_compacted = is_committed && log.base().index >= entry.index;
            is_compacted
                || log
                    .get(entry.index)
                    .is_some_and(|stored| stored.term == entry.term)
        };
        let copies = number_word(world.hosts().iter().filter(has_entry).count());
        let (entry, servers) = (describe::entry(entry), number_word(world.hosts().len()));
        t!("fate-copies", write, entry, copies, servers)
    };
    match single.fate {
        WriteFate::Sent => (t!("fate-sent", write, server), String::new()),
        WriteFate::Refused => (
            t!("fate-refused", write),
            t!("fate-refused-details", server),
        ),
        WriteFate::Uncommitted(entry, _) => (t!("fate-uncommitted", write), copies(entry, false)),
        WriteFate::Committed(entry) => (t!("fate-committed", write), copies(entry, true)),
        WriteFate::Lost(entry) => (
            t!("fate-lost", write),
            t!("fate-lost-details", write, index = entry.index),
        ),
    }
}

fn cell(write: &SingleWrite) -> Option<InlineCell> {
    let (entry, state) = match write.fate {
        WriteFate::Sent | WriteFate::Refused => return None,
        WriteFate::Uncommitted(entry, _) => (entry, ""),
        WriteFate::Committed(entry) => (entry, " committed"),
        WriteFate::Lost(entry) => (entry, " overwritten"),
    };
    Some(InlineCell {
        text: name(write),
        class: term_class(entry.term) + state,
    })
}
