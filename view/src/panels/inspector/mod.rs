//! View model of the inspector panel, which lists the fields of the selected server, message or
//! client.

mod message;

use std::borrow::Cow;

use raftworks_sim::{Host, Index, Role, ServerId, Time, World};

use crate::{Selection, term_class};
use crate::t;
use crate::describe;

/// A named value in the inspector.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InspectorField {
    /// The field's name. Fields that appear in the Raft paper use the paper's name.
    pub name: Cow<'static, str>,
    /// The formatted value.
    pub value: String,
}

fn field(name: &'static str, value: &(impl ToString + ?Sized)) -> InspectorField {
    InspectorField {
        name: name.into(),
        value: value.to_string(),
    }
}

/// The contents of the inspector panel.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum InspectorView {
    /// Nothing is selected.
    Nothing,
    /// The selected message is no longer in flight.
    Gone {
        /// Description of the message.
        title: String,
    },
    /// A server.
    Server {
        /// The server's id.
        id: ServerId,
        /// Heading with the server's id and status.
        title: String,
        /// CSS class for the color of the server's term.
        term_class: String,
        /// The server's Raft state.
        fields: Vec<InspectorField>,
        /// The key-value pairs in the server's state machine.
        state: Vec<(String, String)>,
    },
    /// An in-flight message.
    Message {
        /// Heading with the message's kind and number.
        title: String,
        /// The message's fields.
        fields: Vec<InspectorField>,
    },
    /// A link between two servers.
    Link {
        /// The first endpoint.
        a: ServerId,
        /// The second endpoint.
        b: ServerId,
    },
    /// A client.
    Client {
        /// The client's name.
        title: String,
        /// The client's state.
        fields: Vec<InspectorField>,
    },
    /// The whole cluster.
    Cluster,
}

/// A compact card with a title and a few fields.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InfoCard {
    /// The card's heading.
    pub title: String,
    /// CSS class for the term color, or empty if no term applies.
    pub term_class: String,
    /// The fields to show.
    pub fields: Vec<InspectorField>,
}

/// Maximum number of fields in an [`InfoCard`] for a selection.
const MAX_SUMMARY_FIELDS: usize = 6;

/// Returns a short summary of the selected server, message or client, or `None` for any other
/// selection.
pub fn selection_summary(world: &World, now_us: u64, selection: Selection) -> Option<InfoCard> {
    let (title, term_class, mut fields) = match inspector(world, now_us, selection) {
        InspectorView::Server {
            title,
            term_class,
            fields,
            ..
        } => {
            let in_summary = |field: &InspectorField| SUMMARY_FIELDS.contains(&&*field.name);
            let (first, _): (Vec<InspectorField>, Vec<InspectorField>) =
                fields.into_iter().partition(in_summary);
            (title, term_class, first)
        }
        InspectorView::Message { title, fields } | InspectorView::Client { title, fields } => {
            (title, String::new(), fields)
        }
        InspectorView::Gone { title } => (title, String::new(), Vec::new()),
        InspectorView::Link { .. } | InspectorView::Nothing | InspectorView::Cluster => {
            return None;
        }
    };
    fields.truncate(MAX_SUMMARY_FIELDS);
    Some(InfoCard {
        title,
        term_class,
        fields,
    })
}

/// The server fields included in a summary. The paper's names are not translated, so they can be
/// matched in any language.
const SUMMARY_FIELDS: [&str; 4] = ["currentTerm", "votedFor", "commitIndex", "lastApplied"];

/// Returns the inspector's contents for `selection` at virtual time `now_us`.
pub fn inspector(world: &World, now_us: u64, selection: Selection) -> InspectorView {
    match selection {
        Selection::Nothing => InspectorView::Nothing,
        Selection::Server(id) => match world.host(id) {
            Some(host) => server(host, now_us),
            None => InspectorView::Nothing,
        },
        Selection::Message(id) => match world.in_flight_message(id) {
            Some(flight) => message::message(flight, now_us),
            None => InspectorView::Gone {
                title: describe::message(id),
            },
        },
        Selection::Link(a, b) => InspectorView::Link { a, b },
        Selection::Cluster => InspectorView::Cluster,
        Selection::Client(id) => client(world, id),
    }
}

fn server(host: &Host, now_us: u64) -> InspectorView {
    let core = host.node();
    let or_none =
        |id: Option<ServerId>| id.map_or(t!("inspector-nobody").to_owned(), |id| id.to_string());
    // Volatile state is lost in a crash.
    let in_memory = |index: Index| {
        if host.is_up() {
            index.to_string()
        } else {
            t!("inspector-lost").to_owned()
        }
    };
    let last = core.log().last();
    let mut fields = vec![
        field("currentTerm", &core.term()),
        field("votedFor", &or_none(core.voted_for())),
        field(t!("inspector-leader"), &or_none(core.leader())),
        field(
            t!("inspector-log"),
            &t!("inspector-position", index = last.index, term = last.term),
        ),
        field("commitIndex", &in_memory(core.commit_index())),
        field("lastApplied", &in_memory(core.last_applied())),
        field(
            t!("inspector-on-disk"),
            &t!("inspector-to-index", index = core.stable_index()),
        ),
        field(t!("inspector-pending"), &host.disk().pending().count()),
        field(t!("inspector-starts"), &(host.incarnation() + 1)),
        field(
            t!("inspector-voters"),
            &describe::configuration(core.configuration()),
        ),
    ];
    if let Some(snapshot) = core.snapshot() {
        let (last, size) = (snapshot.last.index, snapshot.size_bytes);
        fields.push(field(
            t!("inspector-snapshot"),
            &&t!("inspector-snapshot-to", last, size),
        ));
    }
    if let Some(snapshot) = core.incoming_snapshot() {
        let (received, size) = (snapshot.received_bytes, snapshot.size_bytes);
        fields.push(field(
            t!("inspector-receives"),
            &&t!("inspector-bytes-of", received, size),
        ));
    }
    if let Some(target) = core.transfer_target() {
        fields.push(field(
            t!("inspector-transfers-to"),
            &t!("inspector-server", server = target),
        ));
    }
    if let Some(until) = core.lease_until() {
        let remaining = until.0.saturating_sub(now_us) / 10_000 * 10;
        fields.push(field(
            t!("inspector-lease"),
            &t!("inspector-lease-for", ms = remaining),
        ));
    }
    if host.is_up() && !host.is_paused() {
        fields.extend(timer(host, now_us));
    }
    if core.role() == Role::Leader && host.is_up() {
        for progress in core.followers() {
            fields.push(InspectorField {
                name: t!("inspector-server", server = progress.id).into(),
                value: t!(
                    "inspector-progress",
                    match_index = progress.match_index,
                    next_index = progress.next_index,
                    mode = describe::mode(&progress)
                ),
            });
        }
    }
    let state = match (host.is_up(), host.is_paused()) {
        (false, _) => t!("inspector-down").to_owned(),
        (true, true) => t!("inspector-paused", role = describe::role_name(core.role())),
        (true, false) => t!(
            "inspector-in-term",
            role = describe::role_name(core.role()),
            term = core.term()
        ),
    };
    let values = host.store().values();
    InspectorView::Server {
        id: host.id(),
        title: t!("inspector-server-title", server = host.id(), state),
        term_class: term_class(core.term()),
        fields,
        state: values.map(|(k, v)| (k.to_owned(), v.to_owned())).collect(),
    }
}

/// Returns the time until the next heartbeat or election timeout, or `None` if the server has no
/// timer running.
fn timer(host: &Host, now_us: u64) -> Option<InspectorField> {
    let core = host.node();
    let now = host.clock().local_time(Time(now_us));
    let remaining = core.timer()?.0.saturating_sub(now.0);
    let name = if core.is_leader() {
        t!("inspector-next-heartbeat")
    } else {
        t!("inspector-election-timeout")
    };
    // Round down to 10 ms. The ring around the server shows finer progress.
    Some(field(
        name,
        &t!("inspector-in-ms", ms = remaining / 10_000 * 10),
    ))
}

fn client(world: &World, id: u32) -> InspectorView {
    let Some(client) = world.clients().get(id as usize) else {
        return InspectorView::Nothing;
    };
    let hint = t!("inspector-server", server = client.leader_hint());
    let mut fields = vec![
        field(t!("inspector-completed"), &client.completed()),
        field(t!("inspector-assumed-leader"), &hint),
    ];
    if let Some(operation) = client.current() {
        fields.push(field(t!("inspector-waits-for"), &operation.invocation));
        fields.push(field(
            t!("inspector-asked"),
            &t!("inspector-server", server = operation.target),
        ));
        fields.push(field(t!("inspector-attempts"), &operation.attempts));
    }
    if let Some((invocation, answer)) = client.last_completed() {
        fields.push(field(
            t!("inspector-last"),
            &&format!("{invocation}: {}", describe::answer_name(answer)),
        ));
    }
    let waiting = client.queued().count();
    if waiting > 0 {
        fields.push(field(
            t!("inspector-after-that"),
            &t!("inspector-more", count = waiting),
        ));
    }
    InspectorView::Client {
        title: describe::client_name(id),
        fields,
    }
}

#[cfg(test)]
mod tests {
    use crate::run_of;
    use super::*;
    use raftworks_sim::MessageId;

    fn value(fields: &[InspectorField], name: &str) -> Option<String> {
        fields
            .iter()
            .find(|f| f.name == name)
            .map(|f| f.value.clone())
    }

    #[test]
    fn a_server_shows_its_whole_state() {
        let run = run_of("servers 3\nclient pause 50ms\n", 1_000_000);
        let leader = run.world().leader().unwrap();
        let view = inspector(run.world(), 1_000_000, Selection::Server(leader));
        let InspectorView::Server {
            title,
            fields,
            state,
            ..
        } = view
        else {
            panic!("no server");
        };
        assert!(title.contains("leader of term 1"), "{title}");
        assert_eq!(value(&fields, "currentTerm").as_deref(), Some("1"));
        assert_eq!(value(&fields, "votedFor"), Some(leader.to_string()));
        assert!(value(&fields, "next heartbeat").is_some());
        assert_eq!(
            fields
                .iter()
                .filter(|f| f.value.starts_with("match "))
                .count(),
            2
        );
        assert!(!state.is_empty());
    }

    #[test]
    fn in_flight_messages_show_the_papers_fields() {
        let mut run = run_of(crate::scenarios::LIST[0].text(), 0);
        let mut names = std::collections::BTreeSet::new();
        for _ in 0..600 {
            run.step_forward();
            let world = run.world();
            for flight in world.in_flight_messages() {
                let selection = Selection::Message(flight.id);
                match inspector(world, world.now().0, selection) {
                    InspectorView::Message { fields, .. } => {
                        names.extend(fields.into_iter().map(|f| f.name));
                    }
                    other => panic!("{other:?}"),
                }
            }
        }
        for name in [
            "lastLogIndex",
            "voteGranted",
            "prevLogTerm",
            "leaderCommit",
            "matchIndex",
            "answer",
        ] {
            assert!(names.contains(name), "{name} was never shown");
        }
    }

    #[test]
    fn message_no_longer_in_flight_is_shown_as_gone() {
        let run = run_of("servers 3\n", 1_100_000);
        let flight = run.world().in_flight_messages().next().unwrap().id;
        let gone = MessageId {
            number: 9_999,
            ..flight
        };
        let view = inspector(run.world(), 0, Selection::Message(gone));
        assert!(matches!(view, InspectorView::Gone { .. }));
    }
}
