//! Builds the rows of the panel that lists a simulation's next events. A row can be an in-flight
//! message, a pending disk write, a timer or a scheduled action.

use raftworks_scenario::{Run, ScenarioWorld, Schedule, UpcomingStep};
use raftworks_sim::{
    Action, Address, Body, Command, DeliveryOutcome, Fault, Host, InFlightMessage, Packet,
    Selector, ServerId, Time, UpcomingEvent, UpcomingKind,
};

use crate::describe::{self, client_in, client_name, message_name};
use crate::i18n::{self, duration};
use crate::markup::term_colors::term_class;
use crate::selection::Selection;
use crate::server_names::server_name;
use crate::t;

/// Maximum number of upcoming simulator events to list.
const MAX_ROWS: usize = 80;

/// A pending event. An earlier event can still cancel or move it.
#[derive(Clone, PartialEq, Debug)]
pub struct UpcomingRow {
    /// Unique key of the row.
    pub key: String,
    /// Virtual microseconds until the event, or `None` if it has no scheduled time, like a held
    /// message.
    pub in_us: Option<u64>,
    /// The formatted time of the event, or empty if it has none.
    pub time: String,
    /// Determines how the row is styled.
    pub kind: RowKind,
    /// CSS class for the color of a message. Empty for the other kinds of rows.
    pub term_class: String,
    /// Description of the event.
    pub text: String,
    /// The selection to make when the row is clicked.
    pub selection: Selection,
    /// The row's buttons, each with its action.
    pub buttons: Vec<(UpcomingButton, Action)>,
}

/// A group of upcoming events whose rows look alike.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RowKind {
    /// A message is delivered or lost.
    Message,
    /// A server completes a disk write, finishes applying an entry or a snapshot, or is polled.
    LocalWork,
    /// A server's timer fires.
    Timer,
    /// A client's timer fires, for example to send or retry a request.
    Client,
    /// A step of the scenario, a recorded action of the user, or a step in joining a server.
    Planned,
}

impl RowKind {
    /// Returns the CSS class of the row, which is also its `data-next` attribute.
    pub fn class(self) -> &'static str {
        match self {
            RowKind::Message => "message",
            RowKind::LocalWork => "write",
            RowKind::Timer => "timer",
            RowKind::Client => "client",
            RowKind::Planned => "plan",
        }
    }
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

#[derive(Clone, Copy)]
struct Timing {
    /// The time from which the row's delay is measured.
    now_us: u64,
    /// `None` if the event has no scheduled time.
    at: Option<Time>,
}

impl UpcomingRow {
    fn plain(key: String, kind: RowKind, text: String, timing: Timing) -> UpcomingRow {
        let Timing { now_us, at } = timing;
        UpcomingRow {
            key,
            in_us: at.map(|at| at.0.saturating_sub(now_us)),
            time: at.map_or_default(|at| i18n::time(at.0)),
            kind,
            term_class: String::new(),
            text,
            selection: Selection::Nothing,
            buttons: Vec::new(),
        }
    }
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
            None => event_row(run.world(), now_us, events.next()?),
        }
    });
    let mut rows: Vec<UpcomingRow> = merged.take(MAX_ROWS).collect();

    insert_recorded_actions(&mut rows, run, now_us);
    UpcomingView { rows, omitted }
}

/// Inserts a row for each of the user's actions that will be replayed after a rewind.
fn insert_recorded_actions(rows: &mut Vec<UpcomingRow>, run: &Run, now_us: u64) {
    let moment = run.moment();
    let mut after_previous = 0;
    for action in run.actions() {
        if action.number < moment {
            continue;
        }

        // An action that is the very next event goes first, whatever else is due at its time.
        let index = if action.number == moment {
            0
        } else {
            first_row_from(rows, now_us, action.time).max(after_previous)
        };
        after_previous = index + 1;

        let key = format!("own-{}", action.number);
        let text = describe::planned_action(&action.action);
        let timing = Timing {
            now_us,
            at: Some(action.time),
        };
        rows.insert(
            index,
            UpcomingRow::plain(key, RowKind::Planned, text, timing),
        );
    }
}

fn first_row_from(rows: &[UpcomingRow], now_us: u64, time: Time) -> usize {
    rows.iter()
        .position(|row| row.in_us.is_none_or(|in_us| now_us + in_us >= time.0))
        .unwrap_or(rows.len())
}

fn step_row(now_us: u64, upcoming: &UpcomingStep) -> UpcomingRow {
    // A repeating line with `<->` can have two pending steps, the second of which is immediate.
    let is_immediate = upcoming.step.when == Schedule::Now;
    let key = format!("step-{}-{is_immediate}", upcoming.step.line);
    let text = describe::planned_step(&upcoming.step);
    let timing = Timing {
        now_us,
        at: upcoming.at,
    };
    UpcomingRow::plain(key, RowKind::Planned, text, timing)
}

fn event_row(world: &ScenarioWorld, now_us: u64, upcoming: &UpcomingEvent) -> Option<UpcomingRow> {
    let timing = Timing {
        now_us,
        at: upcoming.at,
    };
    let row = match &upcoming.kind {
        UpcomingKind::Operator(action) => {
            let text = describe::planned_join_step(action);
            UpcomingRow::plain("operator".to_owned(), RowKind::Planned, text, timing)
        }
        UpcomingKind::Write(server, write) => {
            let key = format!("write-{server}-{}", write.0);
            local_work_row(key, *server, t!("panel-coming-write", server), timing)
        }
        UpcomingKind::Applied(server) => {
            let key = format!("applied-{server}");
            local_work_row(key, *server, t!("panel-coming-applied", server), timing)
        }
        UpcomingKind::Poll(server) => {
            let key = format!("poll-{server}");
            local_work_row(key, *server, t!("panel-coming-poll", server), timing)
        }
        UpcomingKind::Deadline(server) => deadline_row(world.host(*server)?, timing),
        UpcomingKind::Message(id) => message_row(world, world.in_flight_message(*id)?, timing),
        UpcomingKind::Client(client) => client_row(world, client.0, timing),
    };
    Some(row)
}

fn local_work_row(key: String, server: ServerId, text: String, timing: Timing) -> UpcomingRow {
    UpcomingRow {
        selection: Selection::Server(server),
        ..UpcomingRow::plain(key, RowKind::LocalWork, text, timing)
    }
}

fn client_row(world: &ScenarioWorld, id: u32, timing: Timing) -> UpcomingRow {
    let client = world.clients().get(id as usize);
    let awaits_response = client.is_some_and(|client| client.current().is_some());
    let text = if describe::is_steady_load(world, id) {
        t!("panel-coming-load").to_owned()
    } else if awaits_response {
        t!("panel-coming-retry", client = client_name(id))
    } else {
        t!("panel-coming-request", client = client_name(id))
    };

    UpcomingRow {
        selection: Selection::Client(id),
        ..UpcomingRow::plain(format!("client-{id}"), RowKind::Client, text, timing)
    }
}

fn deadline_row(host: &Host, timing: Timing) -> UpcomingRow {
    let server = host.id();
    let node = host.node();

    let mut buttons = Vec::new();
    let text = if node.is_external() {
        t!("external-timer", server)
    } else if node.deadline() != node.timer() {
        // A leadership transfer or a read can time out before the regular timer fires.
        if node.transfer_target().is_some() {
            t!("panel-coming-transfer-timeout", server)
        } else {
            t!("panel-coming-read-timeout", server)
        }
    } else if node.is_leader() {
        t!("panel-coming-heartbeats", server)
    } else {
        let time_out = Action::TimeOut(Selector::Server(server));
        buttons.push((UpcomingButton::Now, time_out));
        t!("panel-coming-timeout", server)
    };

    UpcomingRow {
        selection: Selection::Server(server),
        buttons,
        ..UpcomingRow::plain(format!("deadline-{server}"), RowKind::Timer, text, timing)
    }
}

fn message_row(world: &ScenarioWorld, in_flight: &InFlightMessage, timing: Timing) -> UpcomingRow {
    let id = in_flight.id;
    let text = message_text(world, in_flight);
    let is_between_servers = matches!((id.from, id.to), (Address::Server(_), Address::Server(_)));

    UpcomingRow {
        term_class: if is_between_servers {
            term_class(id.term)
        } else {
            "of-client".to_owned()
        },
        selection: Selection::Message(id),
        buttons: message_buttons(in_flight),
        ..UpcomingRow::plain(id.to_string(), RowKind::Message, text, timing)
    }
}

fn message_buttons(in_flight: &InFlightMessage) -> Vec<(UpcomingButton, Action)> {
    let id = in_flight.id;
    let mut buttons = Vec::with_capacity(3);
    buttons.push((UpcomingButton::Now, Action::Fault(Fault::Deliver(id))));
    if in_flight.held_at.is_some() {
        buttons.push((UpcomingButton::Release, Action::Release(id)));
    } else {
        buttons.push((UpcomingButton::Hold, Action::Hold(id)));
    }
    if in_flight.outcome == DeliveryOutcome::Arrives {
        buttons.push((UpcomingButton::Drop, Action::Drop(id)));
    }
    buttons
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

/// Describes an in-flight message: its kind, endpoints, contents and delivery outcome.
fn message_text(world: &ScenarioWorld, in_flight: &InFlightMessage) -> String {
    let id = in_flight.id;
    let endpoint = |address: Address| match address {
        Address::Server(server) => server_name(server),
        Address::Client(client) => client_in(world, client.0),
    };

    let outcome = outcome_text(world, in_flight);
    let contents = contents_text(&in_flight.packet);
    if let Some(tampering) = in_flight.tampering {
        let message = describe::capitalize(&describe::tampered_message(id, tampering));
        return t!("tampered-coming", message, contents, outcome);
    }

    let endpoints = endpoint(id.from) + "→" + &endpoint(id.to);
    t!(
        "panel-coming-message",
        message = message_name(id.kind),
        endpoints,
        contents,
        outcome
    )
}

fn outcome_text(world: &ScenarioWorld, in_flight: &InFlightMessage) -> &'static str {
    if in_flight.held_at.is_some() {
        return t!("panel-held");
    }
    if in_flight.clogged {
        return t!("panel-clogged");
    }

    let is_receiver_paused = match in_flight.id.to {
        Address::Server(id) => world.host(id).is_some_and(Host::is_paused),
        Address::Client(_) => false,
    };
    match in_flight.outcome {
        DeliveryOutcome::Arrives if is_receiver_down(world, in_flight) => t!("panel-receiver-down"),
        DeliveryOutcome::Arrives if is_receiver_paused => t!("panel-receiver-paused"),
        DeliveryOutcome::Arrives => t!("panel-arrives"),
        DeliveryOutcome::Lost => t!("panel-lost"),
        DeliveryOutcome::Cut => t!("panel-cut"),
        DeliveryOutcome::Corrupt => t!("panel-corrupt"),
        DeliveryOutcome::Evicted => t!("panel-link-full"),
    }
}

/// Summarizes a packet's contents as a suffix for the message's name. The result may be empty.
fn contents_text(packet: &Packet) -> String {
    match (packet.entry_range(), packet) {
        (Some((index, last)), _) if index == last => t!("panel-entry", index),
        (Some((first, last)), _) => t!("panel-entries", first, last),
        (None, Packet::Raft(message)) => text_without_entries(&message.body),
        (None, Packet::Request(request)) => format!(", {}", request.invocation),
        (None, Packet::Response(_) | Packet::External(_)) => String::new(),
    }
}

fn text_without_entries(body: &Body<Command>) -> String {
    match body {
        Body::AppendEntries { .. } => t!("panel-a-heartbeat").to_owned(),
        Body::AppendEntriesAccepted { match_index, .. } => t!("panel-acknowledged", match_index),
        Body::AppendEntriesRejected { .. } => t!("panel-refused").to_owned(),
        Body::RequestVoteReply { granted } | Body::RequestPreVoteReply { granted, .. } => {
            if *granted {
                t!("panel-yes").to_owned()
            } else {
                t!("panel-no").to_owned()
            }
        }
        // The row omits the contents of any other message.
        _ => String::new(),
    }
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
    use std::collections::BTreeSet;

    use raftworks_scenario::parse_action;
    use raftworks_sim::EventKind;

    use super::*;
    use crate::run_of;

    const TEXT: &str = "servers 3\nclient pause 20ms\nat 600ms crash leader\n";

    /// Leaves time for an election after the crash in `TEXT`.
    const END_US: u64 = 900_000;

    fn rows_of(run: &Run) -> Vec<UpcomingRow> {
        upcoming_events(run, run.world().now().0).rows
    }

    #[test]
    fn a_message_that_waits_at_a_paused_server_is_not_in_flight() {
        let run = run_of("servers 3\nat 1ms timeout 1\nat 500ms pause 2\n", 600_000);
        let rows = rows_of(&run);
        let row = rows.iter().find(|row| row.text.contains("S1→S2")).unwrap();
        assert!(row.text.contains("receiver is paused"), "{}", row.text);
    }

    #[test]
    fn recorded_actions_at_one_instant_keep_their_order() {
        let mut run = run_of(TEXT, 0);
        let now = run.world().now();
        for text in ["crash 1", "crash 2"] {
            run.act(now, parse_action(text).unwrap());
        }

        run.seek(0);

        let keys: Vec<String> = rows_of(&run).into_iter().map(|row| row.key).collect();
        assert_eq!(keys[..2], ["own-0", "own-1"]);
    }

    /// Calls `check` before each event of `TEXT`, until `END_US`.
    fn before_each_event(mut check: impl FnMut(&Run)) {
        let mut run = run_of(TEXT, 0);
        while run.world().now().0 < END_US {
            check(&run);
            run.step_forward().unwrap();
        }
    }

    #[test]
    fn first_row_is_the_next_event() {
        let mut run = run_of(TEXT, 0);
        while run.world().now().0 < END_US {
            let now_us = run.world().now().0;
            let predicted_us = rows_of(&run)[0].in_us;
            let event = run.step_forward().unwrap();
            assert_eq!(predicted_us, Some(event.time.0 - now_us));
        }
    }

    #[test]
    fn rows_are_in_time_order_with_unscheduled_ones_last() {
        before_each_event(|run| {
            let rows = rows_of(run);
            assert!(
                rows.is_sorted_by_key(|row| row.in_us.unwrap_or(u64::MAX)),
                "{rows:?}"
            );
        });
    }

    #[test]
    fn each_row_has_a_unique_key_and_a_full_sentence() {
        before_each_event(|run| {
            let rows = rows_of(run);
            let keys: BTreeSet<_> = rows.iter().map(|row| &row.key).collect();
            assert_eq!(keys.len(), rows.len(), "{rows:?}");
            assert!(rows.iter().all(|row| row.text.ends_with('.')), "{rows:?}");
        });
    }

    #[test]
    fn the_action_of_a_button_is_not_skipped() {
        // Each press needs its own copy of the run, so try only a sample of the moments.
        const FIRST_SAMPLE: u64 = 7;
        const SAMPLE_INTERVAL: u64 = 50;

        let mut pressed = Vec::new();
        before_each_event(|run| {
            if run.moment() % SAMPLE_INTERVAL != FIRST_SAMPLE {
                return;
            }
            for (button, action) in rows_of(run).into_iter().flat_map(|row| row.buttons) {
                let mut copy = run.clone();
                let event = copy.act(run.world().now(), action.clone()).unwrap();
                let EventKind::Acted { skipped, .. } = &event.kind else {
                    panic!("an action is an event");
                };
                assert_eq!(*skipped, None, "{action}");
                pressed.push(button);
            }
        });

        // The scenario holds no message, so there is none to release.
        for button in [
            UpcomingButton::Now,
            UpcomingButton::Hold,
            UpcomingButton::Drop,
        ] {
            let count = pressed.iter().filter(|other| **other == button).count();
            assert!(count > 3, "{button:?} was pressed only {count} times");
        }
    }

    #[test]
    fn delivering_now_makes_a_message_the_next_one() {
        let mut run = run_of(TEXT, 400_000);
        while run.world().in_flight_messages().count() < 2 {
            run.step_forward();
        }
        let rows = rows_of(&run);
        let last_message = rows
            .iter()
            .rfind(|row| row.kind == RowKind::Message)
            .unwrap();
        let (button, deliver) = &last_message.buttons[0];
        assert_eq!(*button, UpcomingButton::Now);

        run.act(run.world().now(), deliver.clone());
        assert_eq!(rows_of(&run)[0].key, last_message.key);
    }

    #[test]
    fn recorded_user_actions_are_listed_after_a_rewind() {
        let mut run = run_of(TEXT, 300_000);
        let before_crash = run.moment();
        run.act(run.world().now(), parse_action("crash 2").unwrap());

        run.seek(before_crash);
        let first = &rows_of(&run)[0];
        assert_eq!(first.kind, RowKind::Planned);
        assert!(first.text.contains("Crash S2"), "{first:?}");

        run.seek(before_crash - 5);
        assert!(
            rows_of(&run)
                .iter()
                .any(|row| row.text.contains("Crash S2"))
        );
    }

    /// Returns the text of every row that is listed during the first second of a scenario.
    fn all_rows(text: &str) -> BTreeSet<String> {
        let mut run = run_of(text, 0);
        let mut rows = BTreeSet::new();
        while run.next_event_by(Time(1_000_000)).is_some() {
            rows.extend(rows_of(&run).into_iter().map(|row| row.text));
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
