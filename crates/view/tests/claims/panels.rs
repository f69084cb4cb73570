//! The oracles for three of Explore's panels: Events, Requests and Failure detection.
//!
//! They read the panels' English text, and compare it with the servers before and after each event
//! and with the messages sent. They use neither the core's notes nor the event index.
//!
//! Some claims are no longer made, because they were false with a rule disabled. Their oracles stay,
//! in case the wording returns.

use std::collections::BTreeMap;

use raftworks_check::OperationRecord;
use raftworks_check::history::OperationStatus;
use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::host::host_index;
use raftworks_sim::{
    Address, Body, CommandKind, CommandResult, EventKind, Host, Index, Invocation, MessageKind,
    Packet, Role, ServerId, Time,
};
use raftworks_view::describe::event_sentence;
use raftworks_view::i18n;
use raftworks_view::panels::operations::describe_operation;
use raftworks_view::panels::state::state;
use raftworks_view::selection::Selection;

/// The number of requests to check at the end of a run. Each sentence reads the whole history.
const MAX_REQUESTS: usize = 40;

/// The facts about a run that outlast an event.
#[derive(Default)]
pub(super) struct Observations {
    servers: BTreeMap<ServerId, ServerFacts>,
}

#[derive(Default)]
struct ServerFacts {
    /// The leader that the server followed when it last timed out, and the time of that timeout.
    suspect: Option<(ServerId, Time)>,
    /// For each such timeout, the time since that leader had stopped, unless it still led.
    delays_us: Vec<Option<u64>>,
    has_led: bool,
    stopped_leading_at: Time,
}

impl Observations {
    /// Checks the panels after an event, and returns the first false statement.
    pub(super) fn check_event(&mut self, run: &Run, before: &[Host]) -> Result<(), String> {
        let world = run.world();
        let text = event_sentence(world.event()).text;
        if !is_event_true(&text, world, before) {
            return Err(format!("Events: {text}\n  {:?}", world.event()));
        }

        // The table changes only with a role, and is slow to build.
        let has_new_role = |(old, new): (&Host, &Host)| role(old) != role(new);
        if before.iter().zip(world.hosts()).any(has_new_role) {
            self.observe(world, before);
            self.check_failure_detection(run)?;
        }
        Ok(())
    }

    fn observe(&mut self, world: &ScenarioWorld, before: &[Host]) {
        for (old, new) in before.iter().zip(world.hosts()) {
            let facts = self.servers.entry(new.id()).or_default();
            facts.has_led |= is_leading(new);
            if is_leading(old) && !is_leading(new) {
                facts.stopped_leading_at = world.now();
            }
        }

        let EventKind::DeadlinePassed { server } = world.event().kind else {
            return;
        };
        let old = before[host_index(server)].node();
        let new = world.host(server).unwrap().node();
        let has_timed_out = old.role() == Role::Follower
            && matches!(new.role(), Role::Candidate | Role::PreCandidate);
        let Some(leader) = old.leader().filter(|_| has_timed_out) else {
            return;
        };
        let Some(facts) = self.servers.get(&leader).filter(|facts| facts.has_led) else {
            return;
        };

        let has_stopped = !is_leading(world.host(leader).unwrap());
        let delay_us = has_stopped.then(|| world.now().0 - facts.stopped_leading_at.0);
        let facts = self.servers.entry(server).or_default();
        facts.suspect = Some((leader, world.now()));
        facts.delays_us.push(delay_us);
    }

    fn check_failure_detection(&self, run: &Run) -> Result<(), String> {
        let columns = state(run, Selection::Nothing).failure_detection;
        for (id, facts) in &self.servers {
            let shown =
                [0, 1, 2].map(|column| columns.get(column)?.cells[host_index(*id)].value.clone());

            let suspect = facts
                .suspect
                .map(|(leader, since)| format!("S{leader}, since {}", i18n::time(since.0)));
            let delays_us = &facts.delays_us;
            let wrong = delays_us.iter().filter(|delay| delay.is_none()).count();
            let alarms = (!delays_us.is_empty()).then(|| format!("{wrong} of {}", delays_us.len()));
            let detection = delays_us
                .iter()
                .flatten()
                .last()
                .copied()
                .map(i18n::duration);

            // A suspicion is shown only while it lasts.
            let expected = [shown[0].as_ref().and(suspect), alarms, detection];
            if shown != expected {
                return Err(format!(
                    "Failure detection: S{id} {shown:?}, not {expected:?}"
                ));
            }
        }
        Ok(())
    }
}

fn role(host: &Host) -> (Role, bool) {
    (host.node().role(), host.is_running())
}

fn is_leading(host: &Host) -> bool {
    role(host) == (Role::Leader, true)
}

/// Returns whether the claims in `text`, a row of Events, are true. A row may make none of them.
fn is_event_true(text: &str, world: &ScenarioWorld, before: &[Host]) -> bool {
    let event = world.event();
    if text.contains("no effect") {
        return event.sent.is_empty();
    }

    // The other claims are about the server with which the row starts.
    let numbers: Vec<u64> = text
        .split(|c: char| !c.is_ascii_digit())
        .filter_map(|digits| digits.parse().ok())
        .collect();
    let name = text.split(' ').next().unwrap_or_default();
    let Some(Ok(server)) = name.strip_prefix('S').map(str::parse) else {
        return true;
    };
    let id = ServerId(server);
    let (Some(old), Some(host)) = (before.get(host_index(id)), world.host(id)) else {
        return true;
    };
    let (old, new) = (old.node(), host.node());

    let delivered = match &event.kind {
        EventKind::Delivered {
            packet: Some(Packet::Raft(message)),
            ..
        } => Some(message),
        _ => None,
    };
    let entries = match delivered.map(|message| &message.body) {
        Some(Body::AppendEntries { entries, .. }) => &entries[..],
        _ => &[],
    };
    let mut appends = event
        .sent
        .iter()
        .filter(|id| id.kind == MessageKind::AppendEntries);

    if text.contains("resets its election timer") {
        // A stopped clock and a fixed timeout can give the same deadline again.
        let is_plausible = |timer: Time| {
            let left_us = timer
                .0
                .saturating_sub(host.clock().local_time(world.now()).0);
            left_us >= new.config().election_timeout_min_us
        };
        // A learner keeps a deadline too, but reports none until it may campaign.
        old.timer() != new.timer() || new.timer().is_none_or(is_plausible)
    } else if text.contains("has persisted its own vote") {
        host.disk().hard_state().voted_for == Some(id)
    } else if text.contains("because of a conflict") {
        entries.iter().any(|entry| {
            let term = old.log().term_at(entry.index);
            term.is_some_and(|term| term != entry.term)
        })
    } else if text.contains("already has the entries") {
        entries
            .iter()
            .all(|entry| old.log().get(entry.index).is_none_or(|own| own == entry))
    } else if text.contains("receives entr") {
        entries.last().map(|entry| entry.index) == Some(Index(numbers[numbers.len() - 2]))
    } else if text.contains("refused an AppendEntries, and sends it another") {
        let body = delivered.map(|message| &message.body);
        matches!(body, Some(Body::AppendEntriesRejected { .. }))
            && appends.any(|sent| sent.to == Address::Server(ServerId(numbers[1])))
    } else if text.contains("sends heartbeats") {
        old.is_leader() && appends.next().is_some()
    } else if text.contains("steps down") && text.contains("is in term") {
        let other = world.host(ServerId(numbers[1]));
        other.is_some_and(|other| other.node().term().0 == numbers[2])
    } else if text.contains("it sees term") {
        old.term().0 < numbers[1] && new.term().0 >= numbers[1]
    } else if text.contains("is less up to date") {
        let [.., their_index, their_term, index, term] = numbers[..] else {
            return false;
        };
        (their_term, their_index) < (term, index)
    } else {
        true
    }
}

/// Checks the sentences of Requests at the end of a run, and returns the first false one.
///
/// The oracle compares values and times, while the panel orders events and indexes.
pub(super) fn check_requests(run: &Run) -> Result<(), String> {
    let history = run.world().history();
    let records: Vec<&OperationRecord> = history.records().collect();
    for record in records.iter().rev().take(MAX_REQUESTS) {
        let text = describe_operation(run, record.number).unwrap();
        if !is_request_true(&text, record, &records) {
            return Err(format!("Requests: {text}"));
        }
    }
    Ok(())
}

fn is_request_true(text: &str, record: &OperationRecord, all: &[&OperationRecord]) -> bool {
    if text.contains("may still take effect") {
        return written_value(record).is_some() && !text.contains("took effect");
    }
    let OperationStatus::Completed {
        at,
        outcome: CommandResult::Value { value },
        ..
    } = &record.status
    else {
        return !text.contains("stale:");
    };

    // The values of the key, each with the time from which it was current.
    let key = record.invocation.key();
    let mut writes: Vec<_> = all
        .iter()
        .filter(|write| write.invocation.key() == key)
        .filter_map(|write| {
            let effect = write
                .effect
                .as_ref()
                .filter(|effect| effect.outcome == CommandResult::Done)?;
            Some((
                effect.at.time,
                effect.index,
                written_value(write)?,
                write.returned(),
            ))
        })
        .collect();
    writes.sort_unstable();
    let value = value.as_deref();

    let (sent, returned) = (record.invoked.time, at.time);
    let is_current_at = |time: Time| {
        let earlier = writes.iter().rfind(|write| write.0 < time);
        earlier.map(|write| write.2) == value
            || writes
                .iter()
                .any(|write| write.0 == time && Some(write.2) == value)
    };
    let mut times = vec![sent];
    times.extend(writes.iter().map(|write| write.0));
    times.extend(record.effect.as_ref().map(|effect| effect.at.time));
    times.retain(|time| (sent..=returned).contains(time) && is_current_at(*time));

    if let Some((_, point)) = text.split_once("as of ").or(text.split_once("effect at ")) {
        let is_named = |time: &Time| point.starts_with(&i18n::time(time.0));
        return times.iter().any(is_named) && !text.contains("stale:");
    }
    if text.contains("stale:") {
        let replaces = |other: &&OperationRecord| {
            other.invocation.key() == key
                && written_value(other).is_some_and(|written| Some(written) != value)
                && other.returned().is_some_and(|at| at.time <= sent)
        };
        return all.iter().any(replaces);
    }
    true
}

fn written_value(record: &OperationRecord) -> Option<&str> {
    let Invocation::Command(command) = &record.invocation else {
        return None;
    };
    match command.kind() {
        CommandKind::Set { value } | CommandKind::CompareAndSet { value, .. } => Some(value),
        CommandKind::Get => None,
    }
}
