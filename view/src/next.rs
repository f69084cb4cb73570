//! View model of the list of upcoming events, for users who step through a run: in-flight messages,
//! pending disk writes, timers and scheduled actions.

use raftworks_sim::{
    Action, Address, Coming, Fate, Fault, MessageId, Run, Selector, ServerId, Upcoming,
};

use super::pointed::Pointed;
use super::{Selection, term_class};
use crate::i18n;
use crate::t;
use crate::words;

/// Maximum number of upcoming simulator events to list.
const MOST_ROWS: usize = 80;

/// An event that will happen unless the user intervenes.
#[derive(Clone, PartialEq, Debug)]
pub struct NextRow {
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
    /// The servers and log entries to highlight on hover.
    pub of: Option<Pointed>,
    /// The row's buttons, each with its action.
    pub acts: Vec<(NextAct, Action)>,
}

/// A button on an upcoming event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NextAct {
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
pub struct NextView {
    /// The rows in time order. Events without a scheduled time come last.
    pub rows: Vec<NextRow>,
    /// Number of further events that are not listed.
    pub more: usize,
}

/// Returns the events that are pending at the playhead, with delays measured from `now_us`.
pub fn next(run: &Run, now_us: u64) -> NextView {
    let mut coming = run.world().upcoming();
    let more = coming.len().saturating_sub(MOST_ROWS);
    coming.truncate(MOST_ROWS);
    let mut rows: Vec<NextRow> = coming
        .iter()
        .map(|coming| row(run, now_us, coming))
        .collect();
    // After a rewind, the user's recorded actions will be replayed, so list them too.
    let moment = run.moment();
    for action in run
        .actions()
        .iter()
        .filter(|action| action.number >= moment)
    {
        let before = |row: &NextRow| row.in_us.is_some_and(|us| now_us + us < action.time.0);
        let place = if action.number == moment {
            0
        } else {
            rows.iter()
                .position(|row| !before(row))
                .unwrap_or(rows.len())
        };
        let mut own = blank(format!("own-{}", action.number), "plan");
        own.in_us = Some(action.time.0.saturating_sub(now_us));
        own.time = i18n::time(action.time.0);
        own.text = words::your_action(&action.action);
        rows.insert(place, own);
    }
    NextView { rows, more }
}

fn blank(key: String, class: &'static str) -> NextRow {
    NextRow {
        key,
        in_us: None,
        time: String::new(),
        class,
        term_class: String::new(),
        text: String::new(),
        selection: Selection::Nothing,
        of: None,
        acts: Vec::new(),
    }
}

fn row(run: &Run, now_us: u64, coming: &Upcoming) -> NextRow {
    let mut row = match &coming.what {
        Coming::Step(step) => {
            let mut row = blank(format!("step-{}", step.line), "plan");
            row.text = words::planned_step(step, |text| super::told(run.world(), text));
            row
        }
        Coming::Write(server, write) => {
            let mut row = blank(format!("write-{server}-{}", write.0), "write");
            row.text = t!("panel-coming-write", server);
            row.selection = Selection::Server(*server);
            row
        }
        Coming::Applied(server) => {
            let mut row = blank(format!("applied-{server}"), "write");
            row.text = t!("panel-coming-applied", server);
            row.selection = Selection::Server(*server);
            row
        }
        Coming::Deadline(server) => deadline(run, *server),
        Coming::Message(id) => message(run, *id),
        Coming::Client(client) => {
            let mut row = blank(format!("client-{}", client.0), "client");
            let waits = run.world().clients().get(client.0 as usize);
            let waits = waits.is_some_and(|client| client.current().is_some());
            row.text = words::coming_client(client.0, waits);
            row.selection = Selection::Client(client.0);
            row
        }
    };
    let servers = run.world().hosts().len();
    row.of = match &coming.what {
        Coming::Message(id) => {
            let flight = run.world().flight(*id);
            flight.map(|flight| Pointed::flight(flight, servers))
        }
        _ => Pointed::selection(row.selection, servers),
    };
    row.in_us = coming.at.map(|at| at.0.saturating_sub(now_us));
    row.time = coming.at.map(|at| i18n::time(at.0)).unwrap_or_default();
    row
}

fn deadline(run: &Run, server: ServerId) -> NextRow {
    let mut row = blank(format!("deadline-{server}"), "timer");
    let leads = run
        .world()
        .host(server)
        .is_some_and(raftworks_sim::Host::leads);
    row.text = words::coming_deadline(server, leads);
    row.selection = Selection::Server(server);
    if !leads {
        let now = Action::TimeOut(Selector::Server(server));
        row.acts.push((NextAct::Now, now));
    }
    row
}

fn message(run: &Run, id: MessageId) -> NextRow {
    let mut row = blank(id.to_string(), "message");
    row.selection = Selection::Message(id);
    let Some(flight) = run.world().flight(id) else {
        return row;
    };
    row.text = words::coming_message(flight);
    row.term_class = match (id.from, id.to) {
        (Address::Server(_), Address::Server(_)) => term_class(id.term),
        _ => "of-client".to_owned(),
    };
    row.acts
        .push((NextAct::Now, Action::Fault(Fault::Deliver(id))));
    row.acts.push(match flight.held_at {
        Some(_) => (NextAct::Release, Action::Release(id)),
        None => (NextAct::Hold, Action::Hold(id)),
    });
    if flight.fate == Fate::Arrives {
        row.acts.push((NextAct::Drop, Action::Drop(id)));
    }
    row
}

#[cfg(test)]
mod tests {
    use super::super::run_of;
    use super::*;
    use raftworks_sim::EventKind;
    use raftworks_sim::scenario::parse_action;

    const TEXT: &str = "servers 3\nclient pause 20ms\nat 600ms crash leader\n";

    #[test]
    fn what_comes_first_happens_first_and_every_act_can_be_done() {
        let mut run = run_of(TEXT, 0);
        let mut done = [0; 3];
        while run.world().now().0 < 900_000 {
            let now = run.world().now().0;
            let view = next(&run, now);
            assert!(
                view.rows
                    .windows(2)
                    .all(|pair| match (pair[0].in_us, pair[1].in_us) {
                        (Some(a), Some(b)) => a <= b,
                        (None, Some(_)) => false,
                        _ => true,
                    })
            );
            let keys: std::collections::BTreeSet<_> = view.rows.iter().map(|r| &r.key).collect();
            assert_eq!(keys.len(), view.rows.len());
            assert!(
                view.rows.iter().all(|row| row.text.ends_with('.')),
                "{:?}",
                view.rows
            );
            for row in view.rows.iter().filter(|_| run.moment() % 50 == 7) {
                for (act, action) in &row.acts {
                    let mut other = run.clone();
                    let event = other.act(run.world().now(), action.clone()).unwrap();
                    let EventKind::Acted { skipped, .. } = &event.kind else {
                        panic!("an action is an event");
                    };
                    assert_eq!(*skipped, None, "{action}");
                    done[*act as usize / 2] += 1;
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
        let late = |run: &Run| {
            let rows = next(run, run.world().now().0).rows;
            let mut messages = rows.into_iter().filter(|row| row.class == "message");
            messages.next_back().unwrap()
        };
        while late_is_first(&run) {
            run.step_forward();
        }
        let row = late(&run);
        run.act(run.world().now(), row.acts[0].1.clone());
        assert_eq!(next(&run, run.world().now().0).rows[0].key, row.key);
    }

    fn late_is_first(run: &Run) -> bool {
        let rows = next(run, run.world().now().0).rows;
        rows.iter().filter(|row| row.class == "message").count() < 2
    }

    #[test]
    fn in_the_past_the_readers_own_actions_come_again() {
        let mut run = run_of(TEXT, 300_000);
        let at = run.moment();
        run.act(run.world().now(), parse_action("crash 2").unwrap());
        run.seek(at);
        let first = &next(&run, run.world().now().0).rows[0];
        assert!(
            first.class == "plan" && first.text.contains("Crash of server 2"),
            "{first:?}"
        );
        run.seek(at - 5);
        let rows = next(&run, run.world().now().0).rows;
        assert!(
            rows.iter()
                .any(|row| row.text.contains("Crash of server 2"))
        );
    }
}
