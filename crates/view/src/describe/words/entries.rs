//! The text of log entries, and which of them a viewer cares about.

use raftworks_scenario::{Details, ScenarioWorld};
use raftworks_sim::{
    Command, CommandKind, Configuration, Entry, Host, Index, LogView, Payload, ServerId, Term,
};

use crate::markup::shorten;
use crate::server_names::server_name;
use crate::t;

/// Maximum length of the text in a cell: a key and a value of eight characters each.
pub(crate) const MAX_CELL_CHARS: usize = 17;
/// Length of the shortest key: its initial and an ellipsis.
const SHORT_KEY_CHARS: usize = 2;
/// Maximum number of entries that one search of a log looks at.
const MAX_SEARCHED: usize = 2_000;

/// A log entry that a message carries.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EntryCell {
    /// The entry's index.
    pub index: Index,
    /// The entry's term.
    pub term: Term,
    /// See [`cell_text`].
    pub text: String,
    /// Whether it is a no-op entry.
    pub is_noop: bool,
    /// Whether no other entry of the message is of more interest.
    pub is_main: bool,
}

/// Returns the text of an entry's cell, such as `x=1`, `no-op`, `+S4` or `joint`.
///
/// It is empty if the command means nothing to the viewer, because it is generated load or only
/// fills a scenario's initial log.
pub fn cell_text(world: &ScenarioWorld, entry: &Entry<Command>) -> String {
    match &entry.payload {
        Payload::Noop => t!("cell-noop").to_owned(),
        Payload::Command(command) => {
            if !world.is_manual_client(command.client()) || is_filler(entry, command) {
                return String::new();
            }
            shorten_command(&command_text(command), MAX_CELL_CHARS)
        }
        Payload::Configuration(_) => match Change::of(world, entry) {
            Change::AddLearner(server) | Change::AddVoter(server) => {
                format!("+{}", server_name(server))
            }
            Change::Promote(server) => format!("↑{}", server_name(server)),
            Change::Demote(server) => format!("↓{}", server_name(server)),
            Change::Remove(server) => format!("−{}", server_name(server)),
            Change::EnterJoint => t!("cell-joint").to_owned(),
            Change::LeaveJoint | Change::Other => t!("cell-configuration").to_owned(),
        },
    }
}

/// Shortens the `text` of a command. The key gives way first, unless the value is long too.
pub(crate) fn shorten_command(text: &str, max_chars: usize) -> String {
    let Some((key, value)) = text.split_once('=') else {
        return shorten(text, max_chars);
    };
    let for_value = value.chars().count().min(MAX_CELL_CHARS / 2);
    let key = shorten_key(key, max_chars.saturating_sub(for_value + 1));
    shorten(&[&key, "=", value].concat(), max_chars)
}

/// Shortens a key to its initial and its end, which tell paths and numbered keys apart.
pub(crate) fn shorten_key(key: &str, max_chars: usize) -> String {
    let letters: Vec<char> = key.chars().collect();
    let max_chars = max_chars.max(SHORT_KEY_CHARS);
    if letters.len() <= max_chars {
        return key.to_owned();
    }
    let end = &letters[letters.len() + SHORT_KEY_CHARS - max_chars..];
    [letters[0], '…'].iter().chain(end).collect()
}

pub(super) fn command_text(command: &Command) -> String {
    match command.kind() {
        CommandKind::Set { value } => [command.key(), "=", value].concat(),
        CommandKind::CompareAndSet { value, .. } => [command.key(), "?=", value].concat(),
        CommandKind::Get => t!("says-read", key = command.key()),
    }
}

/// Returns whether the simulator made up `command` to fill a scenario's initial log.
///
/// A filler has sequence number 0 and sets `x` to `<index>.<term>`. The sequence number alone is
/// not enough, because a forged command also has 0.
pub(crate) fn is_filler(entry: &Entry<Command>, command: &Command) -> bool {
    command.sequence() == 0 && command_text(command) == format!("x={}.{}", entry.index, entry.term)
}

/// Names the entries `first..=last` by their indexes or, if those are hidden, by their number.
pub(super) fn range_text(world: &ScenarioWorld, first: Index, last: Index) -> String {
    if !world.details().contains(Details::INDEXES) {
        t!("says-entries", count = last.0.saturating_sub(first.0) + 1)
    } else if first == last {
        t!("says-entry", index = first)
    } else {
        t!("says-entry-range", first, last)
    }
}

/// The importance of an entry to a viewer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Interest {
    /// A no-op that the cluster view leaves out.
    Hidden,
    /// A command of generated load.
    Load,
    /// A no-op that the cluster view shows.
    Noop,
    /// A manual client's command, or a configuration.
    Content,
}

impl Interest {
    pub(super) fn of(world: &ScenarioWorld, entry: &Entry<Command>) -> Interest {
        match &entry.payload {
            Payload::Noop if world.details().contains(Details::LOGS | Details::INDEXES) => {
                Interest::Noop
            }
            Payload::Noop => Interest::Hidden,
            Payload::Command(command) if !world.is_manual_client(command.client()) => {
                Interest::Load
            }
            _ => Interest::Content,
        }
    }

    pub(super) fn is_routine(self) -> bool {
        self <= Interest::Load
    }
}

/// Returns the last of the most interesting entries in `first..=last`.
pub(super) fn main_entry<'a>(
    world: &ScenarioWorld,
    log: LogView<'a>,
    first: Index,
    last: Index,
) -> Option<&'a Entry<Command>> {
    let first = first.max(Index(last.0.saturating_sub(MAX_SEARCHED as u64)));
    log.range(first, last)
        .max_by_key(|entry| Interest::of(world, entry))
}

/// Returns whether an earlier entry of `log` holds the same request, as it may after a retry.
pub(super) fn is_duplicate(log: LogView<'_>, entry: &Entry<Command>) -> bool {
    log.range(Index(1), entry.index)
        .rev()
        .skip(1)
        .take(MAX_SEARCHED)
        .filter_map(Entry::command)
        .any(|command| Some(command) == entry.command())
}

/// The difference between a configuration entry and the configuration before it.
#[derive(Clone, Copy)]
pub(super) enum Change {
    AddLearner(ServerId),
    AddVoter(ServerId),
    Promote(ServerId),
    Demote(ServerId),
    Remove(ServerId),
    EnterJoint,
    LeaveJoint,
    /// A change of quorum sizes or of several servers, or an unknown one.
    Other,
}

impl Change {
    pub(super) fn of(world: &ScenarioWorld, entry: &Entry<Command>) -> Change {
        match entry.configuration() {
            Some(new) if new.is_joint() => Change::EnterJoint,
            // Another implementation need not report the members in its entries and snapshots.
            Some(new) if new.members().is_some() => match configuration_before(world, entry) {
                Some(old) if old.members().is_some() => Change::between(&old, new),
                _ => Change::Other,
            },
            _ => Change::Other,
        }
    }

    fn between(old: &Configuration, new: &Configuration) -> Change {
        if old.is_joint() {
            return Change::LeaveJoint;
        }

        let mut changed = new.all();
        changed.retain(|&id| !old.contains(id) || old.is_voter(id) != new.is_voter(id));
        changed.extend(old.all().into_iter().filter(|&id| !new.contains(id)));
        let [server] = changed[..] else {
            return Change::Other;
        };

        match (old.contains(server), new.is_voter(server)) {
            _ if !new.contains(server) => Change::Remove(server),
            (false, false) => Change::AddLearner(server),
            (false, true) => Change::AddVoter(server),
            (true, true) => Change::Promote(server),
            (true, false) => Change::Demote(server),
        }
    }
}

/// Returns the configuration that `entry` replaces, if it can still be found.
fn configuration_before(world: &ScenarioWorld, entry: &Entry<Command>) -> Option<Configuration> {
    let node = world
        .hosts()
        .iter()
        .map(Host::node)
        .find(|node| node.log().get(entry.index) == Some(entry))?;

    let newest_first = node.log().range(Index(1), entry.index).rev().skip(1);
    for (searched, earlier) in newest_first.enumerate() {
        if let Some(configuration) = earlier.configuration() {
            return Some(Configuration::clone(configuration));
        }
        if searched == MAX_SEARCHED {
            return None;
        }
    }

    // No earlier entry is a configuration, so the one in effect at the log's base still applies.
    if node.log().base().index == Index::ZERO {
        return Some(world.scenario().cluster.initial_members().into());
    }
    let snapshot = node.snapshot()?;
    (snapshot.last.index < entry.index).then(|| Configuration::clone(&snapshot.configuration))
}
