//! Exports a run as a log for `ShiViz`, which draws space-time diagrams. Each record carries a
//! vector clock, from which `ShiViz` derives the happens-before relation.

use std::collections::BTreeMap;
use std::fmt::{self, Write as _};

use crate::net::message::{Address, MessageId};
use crate::world::World;
use crate::world::event::{Event, EventKind};

/// File header: the regular expression for a record, then an empty line, which means that the file
/// contains a single execution.
pub const SHIVIZ_HEADER: &str = "(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})\n\n";

/// A vector clock: the number of events known from each host.
type VectorClock = BTreeMap<Address, u64>;

/// Converts a run, event by event, into `ShiViz` records.
#[derive(Clone, Debug, Default)]
pub struct ShiViz {
    clocks: BTreeMap<Address, VectorClock>,
    /// The sender's vector clock for each in-flight message.
    sent: BTreeMap<MessageId, VectorClock>,
}

impl ShiViz {
    /// Creates an exporter with all clocks at zero.
    pub fn new() -> ShiViz {
        ShiViz::default()
    }

    /// Returns the records for the latest event in `world`, one per host involved. Call this after
    /// every event.
    pub fn observe(&mut self, world: &World) -> String {
        let mut out = String::new();
        let Some(event) = world.last_event() else {
            return out;
        };
        match &event.kind {
            EventKind::Delivered { message, .. } => {
                let sent = self.sent.remove(message).unwrap_or_default();
                let clock = self.clocks.entry(message.to).or_default();
                for (host, count) in sent {
                    let known = clock.entry(host).or_default();
                    *known = (*known).max(count);
                }
            }
            EventKind::Lost { message, .. } => {
                self.sent.remove(message);
            }
            _ => {}
        }
        for host in hosts_of(event) {
            let clock = self.clocks.entry(host).or_default();
            *clock.entry(host).or_default() += 1;
            let _ = writeln!(out, "{}", description(event, host));
            let _ = writeln!(out, "{} {}", HostName(host), ClockJson(clock));
        }
        for &message in &event.sent {
            let clock = self.clocks.get(&message.from).cloned().unwrap_or_default();
            self.sent.insert(message, clock);
        }
        out
    }
}

/// Returns the hosts involved in `event`: its target, and every host that made a decision or sent a
/// message.
fn hosts_of(event: &Event) -> Vec<Address> {
    let mut hosts: Vec<Address> = Vec::new();
    match &event.kind {
        EventKind::Delivered { message, .. } => hosts.push(message.to),
        EventKind::DeadlinePassed { server }
        | EventKind::Written { server, .. }
        | EventKind::Applied { server }
        | EventKind::Polled { server } => {
            hosts.push(Address::Server(*server));
        }
        EventKind::ClientActed { client } => hosts.push(Address::Client(*client)),
        EventKind::Acted {
            groups,
            skipped: None,
            ..
        } => {
            let first = groups.first().into_iter().flatten();
            hosts.extend(first.map(|server| Address::Server(*server)));
        }
        _ => {}
    }
    let notes = event.notes.iter();
    hosts.extend(notes.map(|(server, _)| Address::Server(*server)));
    hosts.extend(event.sent.iter().map(|message| message.from));
    hosts.sort_unstable();
    hosts.dedup();
    hosts
}

/// Describes `event` on a single line, from the point of view of `host`.
fn description(event: &Event, host: Address) -> String {
    let mut description = match &event.kind {
        EventKind::Delivered { message, .. } => format!("receives {message}"),
        EventKind::Lost { message, .. } => format!("loses {message}"),
        EventKind::DeadlinePassed { .. } => "times out".to_owned(),
        EventKind::Written { write, .. } => format!("completes write {}", write.0),
        EventKind::Polled { .. } => "handles a batch of outputs".to_owned(),
        EventKind::Applied { .. } => "finishes applying entries".to_owned(),
        EventKind::Acted { action, .. } => action.to_string(),
        _ => "acts".to_owned(),
    };
    let sent = event.sent.iter().filter(|message| message.from == host);
    let sent: Vec<String> = sent.map(ToString::to_string).collect();
    if !sent.is_empty() {
        let _ = write!(description, "; sends {}", sent.join(", "));
    }
    // The record pattern is a JavaScript regular expression, where U+2028 and U+2029 also end a line.
    description.replace(
        |c: char| c.is_control() || "\u{2028}\u{2029}".contains(c),
        " ",
    )
}

/// Displays a host name without spaces, such as `server-1`.
struct HostName(Address);

impl fmt::Display for HostName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Address::Server(server) => write!(f, "server-{server}"),
            Address::Client(client) => write!(f, "client-{}", client.0),
        }
    }
}

struct ClockJson<'a>(&'a VectorClock);

impl fmt::Display for ClockJson<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let parts = self
            .0
            .iter()
            .map(|(host, count)| format!("\"{}\": {count}", HostName(*host)));
        write!(f, "{{{}}}", parts.collect::<Vec<_>>().join(", "))
    }
}
