//! Builds the rows of the panel that lists a simulation's next events. A row can be an in-flight
//! message, a pending disk write, a timer or a scheduled action.

use raftworks_scenario::{Run, ScenarioWorld, Schedule, UpcomingStep};
use raftworks_sim::{
    Action, Address, Body, DeliveryOutcome, Fault, Host, InFlightMessage, MessageId, Packet,
    Selector, ServerId, Time, UpcomingEvent, UpcomingKind,
};

use crate::describe::{self, client_name, lane, message_name};
use crate::i18n::{self, duration};
use crate::markup::term_colors::term_class;
use crate::selection::Selection;
use crate::t;

/// Maximum number of upcoming simulator events to list.
const MAX_ROWS: usize = 80;

/// A pending event. An earlier event can still cancel or move it.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct UpcomingRow {
    /// Unique key of the row.
    pub key: String,
    /// Virtual microseconds until the event, or `None` if it has no scheduled time, like a held
    /// message.
    pub in_us: Option<u64>,
    /// The formatted time of the event, or empty if it has none.
    pub time: String,
    /// CSS class for the kind of event: `message`, `write`, `timer`, `client` or `plan`.
    pub class: &'static str,
    /// CSS class for the color of a message.
    pub term_class: String,
    /// Description of the event.
    pub text: String,
    /// The selection to make when the row is clicked.
    pub selection: Selection,
    /// The row's buttons, each with its action.
    pub buttons: Vec<(UpcomingButton, Action)>,
}

/// A button on an upcoming event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum UpcomingButton {
    /// Triggers the event now.
    Now,
    /// Holds the message in flight.
    Hold,
    /// Releases a held message.
    Release,
    /// Drops the message.
    Drop,
}

/// The list of upcoming events.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct UpcomingView {
    /// The rows in time order. Events without a scheduled time come last.
    pub rows: Vec<UpcomingRow>,
    /// Number of further events that are not listed.
    pub omitted: usize,
}

/// Returns the events that are pending at the playhead, with delays measured from `now_us`.
pub fn upcoming_events(run: &Run, now_us: u64) -> UpcomingView {
    let steps = run.world().upcoming_steps();
    let events = run.world().upcoming();
    let omitted = (steps.len() + events.len()).saturating_sub(MAX_ROWS);

    let mut steps = steps.iter().peekable();
    let mut events = events.iter().peekable();
    let due = |at: Option<Time>| at.unwrap_or(Time(u64::MAX));
    let merged = std::iter::from_fn(|| {
        let event_at = due(events.peek().and_then(|event| event.at));
        // A step runs before the events that are due at the same time.
        match steps.next_if(|step| due(step.at) <= event_at) {
            Some(step) => Some(step_row(now_us, step)),
            None => Some(event_row(run, now_us, events.next()?)),
        }
    });
    let mut rows: Vec<UpcomingRow> = merged.take(MAX_ROWS).collect();

    insert_recorded_actions(&mut rows, run, now_us);
    UpcomingView { rows, omitted }
}

/// Inserts a row for each of the user's actions that will be replayed after a rewind.
fn insert_recorded_actions(rows: &mut Vec<UpcomingRow>, run: &Run, now_us: u64) {
    let moment = run.moment();
    for action in run.actions() {
        if action.number < moment {
            continue;
        }

        let is_earlier =
            |row: &UpcomingRow| row.in_us.is_some_and(|us| now_us + us < action.time.0);
        let index = if action.number == moment {
            0
        } else {
            rows.iter()
                .position(|row| !is_earlier(row))
                .unwrap_or(rows.len())
        };

        let mut row = empty_row(format!("own-{}", action.number), "plan");
        row.text = describe::planned_action(&action.action);
        rows.insert(index, with_time(row, now_us, Some(action.time)));
    }
}

fn empty_row(key: String, class: &'static str) -> UpcomingRow {
    UpcomingRow {
        key,
        class,
        ..UpcomingRow::default()
    }
}

fn step_row(now_us: u64, upcoming: &UpcomingStep) -> UpcomingRow {
    // A repeating line with `<->` can have two pending steps, the second of which is immediate.
    let is_immediate = upcoming.step.when == Schedule::Now;
    let mut row = empty_row(
        format!("step-{}-{is_immediate}", upcoming.step.line),
        "plan",
    );
    row.text = describe::planned_step(&upcoming.step);
    with_time(row, now_us, upcoming.at)
}

fn with_time(mut row: UpcomingRow, now_us: u64, at: Option<Time>) -> UpcomingRow {
    row.in_us = at.map(|at| at.0.saturating_sub(now_us));
    row.time = at.map(|at| i18n::time(at.0)).unwrap_or_default();
    row
}

fn event_row(run: &Run, now_us: u64, upcoming: &UpcomingEvent) -> UpcomingRow {
    let row = match &upcoming.kind {
        UpcomingKind::Operator(action) => {
            let mut row = empty_row("operator".to_owned(), "plan");
            row.text = describe::planned_join_step(action);
            row
        }
        UpcomingKind::Write(server, write) => {
            let key = format!("write-{server}-{}", write.0);
            server_row(key, *server, t!("panel-coming-write", server))
        }
        UpcomingKind::Applied(server) => {
            let key = format!("applied-{server}");
            server_row(key, *server, t!("panel-coming-applied", server))
        }
        UpcomingKind::Poll(server) => {
            let key = format!("poll-{server}");
            server_row(key, *server, t!("panel-coming-poll", server))
        }
        UpcomingKind::Deadline(server) => deadline_row(run, *server),
        UpcomingKind::Message(id) => message_row(run, *id),
        UpcomingKind::Client(client) => client_row(run, client.0),
    };
    with_time(row, now_us, upcoming.at)
}

/// Returns a row for a server's local work, all of which is styled like a disk write.
fn server_row(key: String, server: ServerId, text: String) -> UpcomingRow {
    let mut row = empty_row(key, "write");
    row.text = text;
    row.selection = Selection::Server(server);
    row
}

fn client_row(run: &Run, id: u32) -> UpcomingRow {
    let client = run.world().clients().get(id as usize);
    let is_waiting = client.is_some_and(|client| client.current().is_some());

    let mut row = empty_row(format!("client-{id}"), "client");
    row.text = client_text(id, is_waiting);
    row.selection = Selection::Client(id);
    row
}

fn deadline_row(run: &Run, server: ServerId) -> UpcomingRow {
    let mut row = empty_row(format!("deadline-{server}"), "timer");
    row.selection = Selection::Server(server);
    let Some(node) = run.world().host(server).map(Host::node) else {
        return row;
    };

    // A leadership transfer or a read can time out before the election or heartbeat timer fires.
    let is_own_timer = node.deadline() == node.timer();
    row.text = if node.is_external() {
        t!("external-timer", server)
    } else if !is_own_timer && node.transfer_target().is_some() {
        t!("panel-coming-transfer-timeout", server)
    } else if !is_own_timer {
        t!("panel-coming-read-timeout", server)
    } else if node.is_leader() {
        t!("panel-coming-heartbeats", server)
    } else {
        let now = Action::TimeOut(Selector::Server(server));
        row.buttons.push((UpcomingButton::Now, now));
        t!("panel-coming-timeout", server)
    };
    row
}

fn message_row(run: &Run, id: MessageId) -> UpcomingRow {
    let mut row = empty_row(id.to_string(), "message");
    row.selection = Selection::Message(id);
    let Some(in_flight) = run.world().in_flight_message(id) else {
        return row;
    };

    row.text = message_text(run.world(), in_flight);
    row.term_class = match (id.from, id.to) {
        (Address::Server(_), Address::Server(_)) => term_class(id.term),
        _ => "of-client".to_owned(),
    };

    row.buttons
        .push((UpcomingButton::Now, Action::Fault(Fault::Deliver(id))));
    row.buttons.push(match in_flight.held_at {
        Some(_) => (UpcomingButton::Release, Action::Release(id)),
        None => (UpcomingButton::Hold, Action::Hold(id)),
    });
    if in_flight.outcome == DeliveryOutcome::Arrives {
        row.buttons.push((UpcomingButton::Drop, Action::Drop(id)));
    }
    row
}

/// Formats the delay until an event, with a leading plus sign.
pub fn format_delay(us: u64) -> String {
    "+".to_owned() + &duration(us)
}

/// Returns whether `in_flight` is addressed to a server that is down.
pub(crate) fn is_receiver_down(world: &ScenarioWorld, in_flight: &InFlightMessage) -> bool {
    let Address::Server(id) = in_flight.id.to else {
        return false;
    };
    world.host(id).is_some_and(|host| !host.is_up())
}

/// Describes a client's next action: a retry if it is waiting for a response, a new request
/// otherwise.
fn client_text(client: u32, is_waiting: bool) -> String {
    if is_waiting {
        t!("panel-coming-retry", client = client_name(client))
    } else {
        t!("panel-coming-request", client = client_name(client))
    }
}

/// Describes an in-flight message: its kind, endpoints, contents and delivery outcome.
fn message_text(world: &ScenarioWorld, in_flight: &InFlightMessage) -> String {
    let id = in_flight.id;
    let endpoint = |address: Address| match address {
        Address::Server(server) => format!("S{server}"),
        Address::Client(client) => lane(client.0 as usize, 0),
    };
    let outcome = match (in_flight.held_at, in_flight.clogged, in_flight.outcome) {
        (Some(_), ..) => t!("panel-held"),
        (_, true, _) => t!("panel-clogged"),
        (_, _, DeliveryOutcome::Arrives) if is_receiver_down(world, in_flight) => {
            t!("panel-receiver-down")
        }
        (_, _, DeliveryOutcome::Arrives) => t!("panel-arrives"),
        (_, _, DeliveryOutcome::Lost) => t!("panel-lost"),
        (_, _, DeliveryOutcome::Cut) => t!("panel-cut"),
        (_, _, DeliveryOutcome::Corrupt) => t!("panel-corrupt"),
        (_, _, DeliveryOutcome::Evicted) => t!("panel-link-full"),
    };

    let endpoints = endpoint(id.from) + "→" + &endpoint(id.to);
    let contents = contents_text(&in_flight.packet);
    t!(
        "panel-coming-message",
        message = message_name(id.kind),
        endpoints,
        contents,
        outcome
    )
}

/// Summarizes a packet's contents as a suffix for the message's name. The result may be empty.
fn contents_text(packet: &Packet) -> String {
    match packet.entry_range() {
        Some((index, last)) if index == last => return t!("panel-entry", index),
        Some((first, last)) => return t!("panel-entries", first, last),
        None => {}
    }

    let text = match packet {
        Packet::Raft(message) => match &message.body {
            Body::AppendEntries { .. } => t!("panel-a-heartbeat"),
            Body::AppendEntriesAccepted { match_index, .. } => {
                return t!("panel-acknowledged", match_index);
            }
            Body::AppendEntriesRejected { .. } => t!("panel-refused"),
            Body::RequestVoteReply { granted } | Body::RequestPreVoteReply { granted, .. } => {
                if *granted {
                    t!("panel-yes")
                } else {
                    t!("panel-no")
                }
            }
            _ => "",
        },
        Packet::Request(request) => return format!(", {}", request.invocation),
        Packet::Response(_) | Packet::External(_) => "",
    };
    text.to_owned()
}

/// Returns the label and tooltip of a button.
pub fn button_labels(button: UpcomingButton) -> (&'static str, &'static str) {
    match button {
        UpcomingButton::Now => (t!("panel-action-now"), t!("panel-action-now.description")),
        UpcomingButton::Hold => (t!("panel-action-hold"), t!("panel-action-hold.description")),
        UpcomingButton::Release => (
            t!("panel-action-release"),
            t!("panel-action-release.description"),
        ),
        UpcomingButton::Drop => (t!("panel-action-drop"), t!("panel-action-drop.description")),
    }
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;
    use raftworks_sim::EventKind;

    use super::*;
    use crate::run_of;

    const TEXT: &str = "servers 3\nclient pause 20ms\nat 600ms crash leader\n";

    #[test]
    fn first_row_is_the_next_event_and_every_button_works() {
        let mut run = run_of(TEXT, 0);
        let mut done = [0; 3];
        while run.world().now().0 < 900_000 {
            let now = run.world().now().0;
            let view = upcoming_events(&run, now);
            assert!(
                view.rows
                    .windows(2)
                    .all(|pair| match (pair[0].in_us, pair[1].in_us) {
                        (Some(a), Some(b)) => a <= b,
                        (None, Some(_)) => false,
                        _ => true,
                    })
            );
            let keys: std::collections::BTreeSet<_> =
                view.rows.iter().map(|row| &row.key).collect();
            assert_eq!(keys.len(), view.rows.len());
            assert!(
                view.rows.iter().all(|row| row.text.ends_with('.')),
                "{:?}",
                view.rows
            );

            for row in view.rows.iter().filter(|_| run.moment() % 50 == 7) {
                for (button, action) in &row.buttons {
                    let mut other = run.clone();
                    let event = other.act(run.world().now(), action.clone()).unwrap();
                    let EventKind::Acted { skipped, .. } = &event.kind else {
                        panic!("an action is an event");
                    };
                    assert_eq!(*skipped, None, "{action}");
                    done[*button as usize / 2] += 1;
                }
            }

            let first = view.rows[0].clone();
            let event = run.step_forward().unwrap();
            assert_eq!(first.in_us, Some(event.time.0 - now));
        }
        assert!(done[0] > 10 && done[1] > 3, "{done:?}");
    }

    #[test]
    fn delivering_now_makes_a_message_the_next_one() {
        let mut run = run_of(TEXT, 400_000);
        let last_message = |run: &Run| {
            let rows = upcoming_events(run, run.world().now().0).rows;
            rows.into_iter()
                .rfind(|row| row.class == "message")
                .unwrap()
        };
        while run.world().in_flight_messages().count() < 2 {
            run.step_forward();
        }
        let row = last_message(&run);
        run.act(run.world().now(), row.buttons[0].1.clone());
        assert_eq!(
            upcoming_events(&run, run.world().now().0).rows[0].key,
            row.key
        );
    }

    #[test]
    fn recorded_user_actions_are_listed_after_a_rewind() {
        let mut run = run_of(TEXT, 300_000);
        let at = run.moment();
        run.act(run.world().now(), parse_action("crash 2").unwrap());
        run.seek(at);
        let first = &upcoming_events(&run, run.world().now().0).rows[0];
        assert!(
            first.class == "plan" && first.text.contains("Crash S2"),
            "{first:?}"
        );
        run.seek(at - 5);
        let rows = upcoming_events(&run, run.world().now().0).rows;
        assert!(rows.iter().any(|row| row.text.contains("Crash S2")));
    }

    /// Returns the text of every row that is listed during the first second of a scenario.
    fn all_rows(text: &str) -> std::collections::BTreeSet<String> {
        let mut run = run_of(text, 0);
        let mut rows = std::collections::BTreeSet::new();
        while run.next_event_by(raftworks_sim::Time(1_000_000)).is_some() {
            let view = upcoming_events(&run, run.world().now().0);
            rows.extend(view.rows.into_iter().map(|row| row.text));
        }
        rows
    }

    #[test]
    fn timeouts_that_a_heartbeat_prevents_are_conditional() {
        let text = "servers 3\nat 1ms timeout 1\n";
        let term = run_of(text, 1_000_000).world().hosts()[1].node().term();
        assert_eq!(term.0, 1, "no follower timed out");
        let rows = all_rows(text);
        let timeouts: Vec<_> = rows
            .iter()
            .filter(|row| row.contains("election timeout"))
            .collect();
        assert!(timeouts.len() >= 2 && timeouts.iter().all(|row| row.contains("unless")));
    }

    #[test]
    fn read_deadline_is_not_an_election_timeout() {
        let rows = all_rows(
            "servers 2\nmembers 1 learners 2\nat 500ms cut 2 -> 1\nat 510ms read x index to 2\n",
        );
        assert!(
            rows.iter().any(|row| row.starts_with("A read on S2")),
            "{rows:?}"
        );
        assert!(!rows.iter().any(|row| row.starts_with("S2's election")));
    }

    #[test]
    fn message_to_a_crashed_server_does_not_arrive() {
        let rows = all_rows("servers 3\nat 0s crash 3\nat 1ms timeout 1\n");
        let to_crashed: Vec<_> = rows.iter().filter(|row| row.contains("→S3")).collect();
        assert!(!to_crashed.is_empty());
        assert!(
            to_crashed
                .iter()
                .all(|row| row.ends_with("the receiver is still down."))
        );
    }
}
