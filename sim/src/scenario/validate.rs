//! Validation across the lines of a parsed scenario.
//!
//! Checks that names are defined, that servers and clients exist, that heartbeats are shorter than
//! election timeouts, that repeated attacks are bounded, and that expectation deadlines are within
//! the run.

use raftworks_core::{ServerId, Time};

use super::error::{ParseError, nearest, shorten};
use super::expected_input::{Expected, Limit, Thing};
use super::keywords::SELECTORS;
use super::{Order, Scenario};
use crate::client::ClientId;
use crate::security::attack::Attack;
use crate::world::action::{Action, Selector};

/// Maximum number of messages per millisecond that a repeating attack may send.
const MOST_PER_MS: u64 = 100;

/// A token whose validity depends on other lines.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Mention {
    pub(super) line: u32,
    pub(super) column: u32,
    /// Source text of the token.
    pub(super) found: String,
    pub(super) what: Mentioned,
}

/// The meaning of a [`Reference`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Mentioned {
    /// A use of a name for a group of servers.
    Name,
    /// The definition of such a name.
    NewName,
    /// A server ID.
    Server(ServerId),
    /// A client ID.
    Client(ClientId),
    /// The interval of a repeating step, in microseconds.
    Every(u64),
    /// The deadline of an expectation.
    Deadline(Time),
    /// The heartbeat interval of one server, or of all servers if `None`.
    Heartbeat(Option<ServerId>),
    /// The election timeout of one server, or of all servers if `None`.
    ElectionTimeout(Option<ServerId>),
}

/// Returns an error for each invalid reference.
///
/// `unparsed` lists the first words of the lines that failed to parse. Checks that depend on those
/// lines are skipped.
pub(super) fn check(
    scenario: &Scenario,
    mentions: &[Mention],
    unread: &[&str],
) -> impl Iterator<Item = ParseError> {
    let names = mentions.iter().filter(|m| m.what == Mentioned::NewName);
    let names: Vec<&str> = names.map(|mention| mention.found.as_str()).collect();
    let last_timer = |whose: Option<ServerId>| {
        let whose = [
            Mentioned::Heartbeat(whose),
            Mentioned::ElectionTimeout(whose),
        ];
        mentions.iter().rfind(|m| whose.contains(&m.what))
    };
    let known = |words: &[&str]| !words.iter().any(|word| unread.contains(word));
    mentions.iter().filter_map(move |mention| {
        let misfit = match mention.what {
            Mentioned::Name => unknown_name(mention, &names),
            Mentioned::Server(id) if known(&["servers"]) => unknown_server(id, scenario),
            Mentioned::Client(id) if known(&["client"]) => unknown_client(id, scenario),
            Mentioned::Every(every_us) if known(&["servers"]) => {
                too_often(mention.line, every_us, scenario)
            }
            Mentioned::Deadline(time) if known(&["until"]) => too_late(time, scenario),
            Mentioned::Heartbeat(whose) | Mentioned::ElectionTimeout(whose)
                if known(&["heartbeat", "election-timeout"]) =>
            {
                let is_last = last_timer(whose) == Some(mention);
                let misfit = || misfit_of(mention, whose, scenario);
                is_last.then(misfit).flatten()
            }
            _ => None,
        };
        let (expected, nearest) = misfit?;
        Some(ParseError {
            line: mention.line,
            column: mention.column,
            found: Some(shorten(&mention.found)),
            expected,
            nearest,
        })
    })
}

/// The expected input and a suggested correction, or `None` if the reference is valid.
type Misfit = Option<(Expected, Option<String>)>;

fn unknown_name(mention: &Mention, names: &[&str]) -> Misfit {
    if names.contains(&mention.found.as_str()) {
        return None;
    }
    let selectors = SELECTORS.iter().map(|&(word, _)| word);
    let known: Vec<&str> = names.iter().copied().chain(selectors).collect();
    let nearest = nearest(&mention.found, &known);
    Some((Thing::NamedServers.into(), nearest))
}

fn unknown_server(id: ServerId, scenario: &Scenario) -> Misfit {
    let servers = scenario.cluster.servers;
    (id.0 > servers).then(|| ((Limit::Server, servers).into(), None))
}

fn unknown_client(id: ClientId, scenario: &Scenario) -> Misfit {
    let clients = scenario.cluster.clients.len() as u64;
    (u64::from(id.0) > clients).then(|| ((Limit::Client, clients).into(), None))
}

/// Rejects a repeating attack that would send enough messages to exhaust memory.
fn too_often(line: u32, every_us: u64, scenario: &Scenario) -> Misfit {
    let step = scenario.steps.iter().find(|step| step.line == line)?;
    let Some(Action::Attack(attack)) = step.order.action() else {
        return None;
    };
    let (Attack::Replay(message)
    | Attack::Redirect { message, .. }
    | Attack::Forge { message, .. }) = attack
    else {
        return None;
    };
    let messages = most_meant(&message.from, scenario) * most_meant(&message.to, scenario);
    let least_ms = messages.div_ceil(MOST_PER_MS);
    (every_us < least_ms * 1_000 && messages > 1).then(|| ((Limit::Pause, least_ms).into(), None))
}

/// Returns an upper bound on the number of servers that `selector` matches.
fn most_meant(who: &Selector, scenario: &Scenario) -> u64 {
    let servers = scenario.cluster.servers;
    let most = match who {
        Selector::Server(_)
        | Selector::Leader
        | Selector::Follower
        | Selector::Newest
        | Selector::Oldest => 1,
        Selector::Several(all) => all.iter().map(|who| most_meant(who, scenario)).sum(),
        Selector::Named(name) => {
            let given = scenario.steps.iter().filter_map(|step| match &step.order {
                Order::Name { who, name: known } if known == name => Some(who),
                _ => None,
            });
            let plain = given.map(|who| match who {
                Selector::Named(_) | Selector::Several(_) => servers,
                who => most_meant(who, scenario),
            });
            plain.max().unwrap_or(servers)
        }
        _ => servers,
    };
    most.min(servers)
}

fn too_late(time: Time, scenario: &Scenario) -> Misfit {
    let until = scenario.until;
    (time > until).then_some((Expected::BeforeTheEnd(until), None))
}

/// Checks that the heartbeat interval is shorter than the minimum election timeout.
///
/// The error is reported on the later of the two lines. A per-server override is checked against
/// the settings that the server inherits.
fn misfit_of(mention: &Mention, whose: Option<ServerId>, scenario: &Scenario) -> Misfit {
    let cluster = &scenario.cluster;
    let fits = match whose.map(|id| cluster.config_of(id)) {
        Some(own) => own.heartbeat_interval_us < own.election_timeout_min_us,
        None => cluster.heartbeat_us < cluster.election_timeout.min_us,
    };
    if fits {
        return None;
    }
    let expected = if matches!(mention.what, Mentioned::Heartbeat(_)) {
        Thing::ShortHeartbeat
    } else {
        Thing::LongTimeout
    };
    Some((expected.into(), None))
}
