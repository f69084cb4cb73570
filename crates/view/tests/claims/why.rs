//! The oracles for the answer to "Why?". They compare the cluster's states at a cause and at its
//! effect, and ignore the event index and the recorded links, from which the answer is made.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raftworks_scenario::analysis::causes::{CausalLink, Cause, causes};
use raftworks_scenario::{EventFlags, EventTag, Run, Scenario, ScenarioWorld};
use raftworks_sim::{
    Action, Address, EventKind, Host, Index, MessageId, MessageKind, Note, ServerId, Term,
    TimerReason, WriteId,
};
use raftworks_view::explain::why::answer;

use super::Tally;
use super::runs::Rng;

/// Number of latest events from which the event to explain is chosen.
const RECENT_EVENTS: u64 = 300;

/// Checks the causes of a random recent event.
pub(crate) fn check(run: &Run, rng: &mut Rng, tally: &mut Tally) {
    let Some(number) = choose_event(run, rng) else {
        return;
    };
    let causes = causes(run, number);
    let states = States::around(run, number, &causes);
    check_causes(&causes, &states, tally);

    // The sentences take a replay each, so only some answers are checked.
    if rng.between(0, 3) == 0 {
        for step in answer(run, number) {
            let (before, after) = states.of(step.event);
            let is_true =
                after.now().0 == step.time_us && names_real_entries(&step.text, before, after);
            tally.check(&step, is_true);
        }
    }
}

/// Returns whether every "entry N (term T)" and "to N (last term T)" in `sentence` is in the log of
/// the server that the sentence starts with, before or after its event.
pub(crate) fn names_real_entries(
    sentence: &str,
    before: &ScenarioWorld,
    after: &ScenarioWorld,
) -> bool {
    let words: Vec<&str> = sentence.split(' ').collect();
    let number = |position: usize| words[position].trim_end_matches([')', '.']).parse().ok();

    words.iter().enumerate().all(|(position, word)| {
        let term = match *word {
            "(term" => number(position + 1),
            "(last" if words[position + 1] == "term" => number(position + 2),
            _ => return true,
        };
        let server = words[0].strip_prefix('S').and_then(|id| id.parse().ok());
        let (Some(server), Some(index)) = (server, number(position - 1)) else {
            return false;
        };
        [before, after].iter().any(|world| {
            let log = host(world, ServerId(server)).node().log();
            term.is_some() && log.term_at(Index(index)) == term.map(Term)
        })
    })
}

/// Prefers the rare events that have reasons of their own to the many ordinary deliveries.
fn choose_event(run: &Run, rng: &mut Rng) -> Option<u64> {
    let last = run.moment().checked_sub(1)?;
    let start = rng.between(last.saturating_sub(RECENT_EVENTS), last);
    let summaries = run.event_index()?.summaries();

    let flags = [
        EventFlags::ELECTION,
        EventFlags::LEADER,
        EventFlags::REFUSED,
        EventFlags::COMMIT | EventFlags::REMOVED,
    ];
    let wanted = flags.get(rng.between(0, flags.len() as u64) as usize);
    let rare = (start..=last).find(|&number| {
        let summary = summaries.get(number as usize).unwrap();
        match wanted {
            Some(&flags) => summary.flags.intersects(flags),
            None => matches!(summary.tag, EventTag::Lost | EventTag::ReceiverDown),
        }
    });
    Some(rare.unwrap_or(start))
}

/// The cluster's state before and after each event of an answer, by the number of events so far.
struct States(BTreeMap<u64, ScenarioWorld>);

impl States {
    fn around(run: &Run, number: u64, causes: &[Cause]) -> States {
        let events = causes.iter().map(|cause| cause.event).chain([number]);
        let moments: BTreeSet<u64> = events.flat_map(|event| [event, event + 1]).collect();

        let mut cursor = run.cursor_at(*moments.first().unwrap());
        let mut states = BTreeMap::new();
        for moment in moments {
            cursor.skip_to_checkpoint(run, moment);
            while cursor.moment() < moment {
                cursor.step(run).unwrap();
            }
            states.insert(moment, cursor.world().clone());
        }
        States(states)
    }

    fn of(&self, event: u64) -> (&ScenarioWorld, &ScenarioWorld) {
        (&self.0[&event], &self.0[&(event + 1)])
    }
}

fn check_causes(causes: &[Cause], states: &States, tally: &mut Tally) {
    for cause in causes {
        let is_true = cause.event < cause.effect
            && holds(cause.link, states.of(cause.event), states.of(cause.effect));
        tally.check(&(cause.link, cause.event, cause.effect), is_true);
    }
}

fn holds(
    link: CausalLink,
    cause: (&ScenarioWorld, &ScenarioWorld),
    effect: (&ScenarioWorld, &ScenarioWorld),
) -> bool {
    let (before, after) = cause;
    let times_out = |id| {
        let kind = &effect.1.last_event().unwrap().kind;
        matches!(*kind, EventKind::DeadlinePassed { server } if server == id)
    };
    let handled = message(effect.1);

    match link {
        CausalLink::Trigger => is_trigger(cause, effect.1),
        CausalLink::TimerReset(server) => {
            let timer = |world: &ScenarioWorld| {
                let host = world.host(server)?;
                Some((host.is_up(), host.incarnation(), host.node().timer()))
            };
            // A timeout without a random part can be reset to the same deadline.
            let notes = &after.last_event().unwrap().notes;
            let is_reset = timer(before) != timer(after)
                || notes
                    .iter()
                    .any(|(id, note)| *id == server && is_reset_note(note));
            // A server hides its timer for as long as it may not campaign.
            let is_hidden = host(after, server).node().timer().is_none();
            times_out(server) && is_reset && (is_hidden || timer(after) == timer(effect.0))
        }
        CausalLink::Unanswered(server) => times_out(server) && is_unanswered(server, cause),
        CausalLink::LeaderStopped(leader) => {
            let leads = |world| host(world, leader).is_leader() && !host(world, leader).is_paused();
            leads(before) && !leads(after)
        }
        CausalLink::EarlierVote(voter) => {
            let vote = |world| term_and_vote(world, voter);
            let is_for_another = handled.is_some_and(|request| {
                request.to == Address::Server(voter)
                    && vote(after)
                        .1
                        .is_some_and(|id| Address::Server(id) != request.from)
            });
            is_for_another && vote(before) != vote(after) && vote(after) == vote(effect.1)
        }
        CausalLink::ReceiverCrashed(server) => {
            let life = |world| {
                (
                    host(world, server).is_up(),
                    host(world, server).incarnation(),
                )
            };
            handled.is_some_and(|message| message.to == Address::Server(server))
                && host(before, server).is_up()
                && !host(after, server).is_up()
                && life(after) == life(effect.0)
        }
        CausalLink::LinkCut(from, to) => {
            let is_cut = |world: &ScenarioWorld| world.link(from, to).is_some_and(|link| link.cut);
            let is_sent_later = handled.is_some_and(|message| {
                message.servers() == Some((from, to)) && before.in_flight_message(message).is_none()
            });
            is_lost(effect.1) && is_sent_later && !is_cut(before) && is_cut(after)
        }
    }
}

/// Ignores the note about a server's start, which only appears in the server's next event.
fn is_reset_note(note: &Note) -> bool {
    matches!(note, Note::TimerReset { reason, .. } if *reason != TimerReason::Started)
}

/// Returns whether the `cause` produced what the last event of `effect` handles.
fn is_trigger(cause: (&ScenarioWorld, &ScenarioWorld), effect: &ScenarioWorld) -> bool {
    let (before, after) = cause;
    let issues_write = |server: ServerId| {
        let writes = |world: &ScenarioWorld| -> Vec<WriteId> {
            world
                .host(server)
                .into_iter()
                .flat_map(|host| host.disk().pending())
                .map(|write| write.id)
                .collect()
        };
        let (old, new) = (writes(before), writes(after));
        new.iter().any(|write| !old.contains(write))
    };

    if let EventKind::Written { server, .. } | EventKind::WriteFailed { server, .. } =
        effect.last_event().unwrap().kind
    {
        return issues_write(server);
    }

    let Some(message) = message(effect) else {
        return false;
    };
    if before.in_flight_message(message).is_some() {
        return false;
    }
    let waits_for_disk = matches!(message.from, Address::Server(sender) if issues_write(sender));
    after.in_flight_message(message).is_some() || waits_for_disk
}

/// Returns whether the `cause` lost a message of `server`, or denied it a vote.
fn is_unanswered(server: ServerId, (before, after): (&ScenarioWorld, &ScenarioWorld)) -> bool {
    let Some(message) = message(after) else {
        return false;
    };
    if is_lost(after) {
        return [message.from, message.to].contains(&Address::Server(server));
    }

    let Some((candidate, voter)) = message.servers() else {
        return false;
    };
    let vote = |world| term_and_vote(world, voter);
    let is_granted = message.kind == MessageKind::RequestVote
        && vote(after) != vote(before)
        && vote(after).1 == Some(candidate);
    candidate == server && !is_granted
}

fn term_and_vote(world: &ScenarioWorld, voter: ServerId) -> (Term, Option<ServerId>) {
    let node = host(world, voter).node();
    (node.term(), node.voted_for())
}

/// Returns the message that the last event of `world` delivered or lost.
fn message(world: &ScenarioWorld) -> Option<MessageId> {
    match world.last_event()?.kind {
        EventKind::Delivered { message, .. }
        | EventKind::Lost { message, .. }
        | EventKind::Acted {
            action: Action::Drop(message),
            ..
        } => Some(message),
        _ => None,
    }
}

fn is_lost(world: &ScenarioWorld) -> bool {
    let is_delivered = matches!(
        world.last_event().unwrap().kind,
        EventKind::Delivered { .. }
    );
    message(world).is_some() && !is_delivered
}

fn host(world: &ScenarioWorld, id: ServerId) -> &Host {
    world.host(id).unwrap()
}

/// Returns a run that ends with the timeout of server 2, whose link from the leader is cut.
fn timeout_after_a_cut() -> Run {
    let text = "servers 5\nat 0s timeout 1\nat 500ms cut 1 -> 2\nat 520ms crash 5\n";
    let scenario = Scenario::parse(text).unwrap();
    let mut run = Run::new(Arc::new(scenario), 1).with_event_index();
    while host(run.world(), ServerId(2)).node().term() < Term(2) {
        run.step_forward();
    }
    run
}

#[test]
fn detects_a_timeout_that_is_blamed_on_the_latest_fault() {
    let run = timeout_after_a_cut();
    let timeout = run.moment() - 1;
    let failures = |causes: &[Cause]| {
        let mut tally = Tally::default();
        check_causes(causes, &States::around(&run, timeout, causes), &mut tally);
        tally.failures
    };

    let mut causes = causes(&run, timeout);
    assert!(failures(&causes).is_empty());

    let crash = run.marks().rfind(|mark| mark.server == Some(ServerId(5)));
    causes.push(Cause {
        event: crash.unwrap().number,
        effect: timeout,
        link: CausalLink::LeaderStopped(ServerId(5)),
    });
    assert_eq!(failures(&causes).len(), 1);
}

#[test]
fn detects_an_entry_that_is_identified_by_its_index_alone() {
    let run = timeout_after_a_cut();
    let is_true = |sentence| names_real_entries(sentence, run.world(), run.world());
    assert!(is_true("S1 commits entry 1 (term 1)."));
    assert!(!is_true("S1 commits entry 1 (term 2)."));
}
