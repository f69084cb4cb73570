//! Describes a simulation event, such as the delivery of a message, in one sentence for the user.
//! The sentences use the terminology of the Raft paper.

use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::significant::DataLoss;
use raftworks_sim::{
    Action, Address, Body, Command, CommandResult, Effect, Event, EventKind, Invocation,
    LossReason, Message, MessageId, MessageKind, Note, Packet, ResponseBody, ServerId, SkipReason,
    Tampering,
};

use super::actions::action_sentence;
use super::attacks::{tampered_delivery, tampered_message};
use super::decisions::{entry_range, log_decision, note_sentence, weight};
use super::external::{observed_delivery, observed_event, observed_note};
use super::names::{command, message, message_name, read_of, value_or_nothing};
use super::outcomes::{common_fault_sentence, performed_action, two_way_cut};
use super::participants::{address, client_name, subject};
use super::sentence::sentence;
use super::{Sentence, servers};
use crate::{about_servers, t};

/// Returns the sentence shown before the first event.
pub fn initial_sentence() -> Sentence {
    sentence!("event-nothing-yet")
}

/// Describes the latest event in `world`, or says that nothing has happened yet.
pub fn last_event_text(world: &ScenarioWorld) -> String {
    if world.last_event().is_none() && world.capabilities().is_some() {
        return t!("external-start").to_owned();
    }
    last_event_sentence(world).text
}

/// Describes the latest event in `world`, naming a committed entry by its index and term.
pub fn last_event_sentence(world: &ScenarioWorld) -> Sentence {
    let Some(event) = world.last_event() else {
        return initial_sentence();
    };
    let mut sentence = event_sentence(event);

    // Other servers may have a different entry at the same index, which is not committed.
    if let Some((server, note @ Note::CommitAdvanced { .. })) = main_note(event)
        && !event.is_external
        && event.tampering.is_none()
        && let Some(text) = log_decision(*server, note, world, world)
    {
        sentence.text = text;
    }

    if let EventKind::Acted {
        action: Action::Cut { .. },
        groups,
        skipped: None,
        ..
    } = &event.kind
        && let Some(text) = two_way_cut(world, groups)
    {
        sentence.text = text;
    }
    sentence
}

/// Describes an event. If it led to several decisions, the sentence covers the most important one.
pub fn event_sentence(event: &Event) -> Sentence {
    if let Some(sentence) = tampered_delivery(event) {
        return sentence;
    }
    if let Some((server, note)) = main_note(event) {
        return if event.is_external {
            observed_note(*server, note)
        } else {
            note_sentence(*server, note)
        };
    }
    if event.is_external
        && let Some(sentence) = observed_event(event)
    {
        return sentence;
    }

    match &event.kind {
        // The packet is missing only after `ScenarioWorld::omit_packets`, which is for bulk runs.
        EventKind::Delivered { message, packet } => {
            packet.as_ref().map_or_else(initial_sentence, |packet| {
                delivery_sentence(event, *message, packet)
            })
        }
        EventKind::Lost {
            message, reason, ..
        } => loss_sentence(*message, event.tampering, *reason),
        EventKind::DeadlinePassed { server } if append_receivers(event).next().is_some() => {
            sentence!("event-sends-heartbeats", server)
        }
        EventKind::DeadlinePassed { server } => sentence!("event-timer-expires", server),
        EventKind::Written { server, .. } => sentence!("event-written", server),
        EventKind::WriteFailed { server, .. } => sentence!("event-write-failed", server),
        EventKind::Polled { server } => sentence!("event-polled", server),
        EventKind::Applied { server } => sentence!("event-applied", server),
        EventKind::ClientActed { .. } => client_sentence(event),
        EventKind::Narrated => sentence!("event-narrated"),
        // A write without effects was queued. It will go to the leader that the client knows by
        // then, so the sentence does not name its target.
        EventKind::Acted {
            action: Action::Write { key, value, .. },
            skipped: None,
            ..
        } if event.effects.is_empty() => {
            let text = t!("action-write-queued", key, value);
            sentence!("action-from-outside", text)
        }
        EventKind::Acted {
            action,
            groups,
            skipped,
            ..
        } => match (
            event.restart_failure(),
            common_fault_sentence(action, groups),
        ) {
            (Some(reason), _) if skipped.is_none() => {
                partial_restart_sentence(event, &groups[0], &reason)
            }
            (_, Some(sentence)) if skipped.is_none() => sentence,
            _ => action_sentence(action, groups, skipped.as_ref()),
        },
    }
}

/// Describes a restart of `targets` that left some of them down.
fn partial_restart_sentence(event: &Event, targets: &[ServerId], reason: &SkipReason) -> Sentence {
    let mut started = targets.to_vec();
    started.retain(|id| !event.failed_restarts.contains(id));
    let text = t!("action-restart-partly", servers = servers(&started), reason);
    sentence!("action-from-outside", text)
}

/// Describes the event that led from `before` to `after`, for a list of events from different
/// times.
///
/// Such a list can mention several entries with the same index, so terms are added where possible.
pub fn event_with_terms(before: &ScenarioWorld, after: &ScenarioWorld) -> String {
    let Some(event) = after.last_event() else {
        return initial_sentence().text;
    };
    let with_terms = match main_note(event) {
        _ if event.tampering.is_some() => None,
        Some((server, note)) if !event.is_external => log_decision(*server, note, before, after),
        _ => completed_write(event, before).or_else(|| reported_action(after)),
    };
    with_terms.unwrap_or_else(|| event_sentence(event).text)
}

/// Reports the latest event of `world` as the history does, if it is an action whose own sentence
/// would read as an instruction.
fn reported_action(world: &ScenarioWorld) -> Option<String> {
    let EventKind::Acted {
        action,
        groups,
        skipped: None,
        ..
    } = &world.event().kind
    else {
        return None;
    };
    // These sentences have a subject.
    if action.is_request()
        || matches!(action, Action::Attack(_) | Action::TakeOver)
        || common_fault_sentence(action, groups).is_some()
    {
        return None;
    }

    if let Some((servers, DataLoss::RolledBack)) = DataLoss::in_last_event(world) {
        return Some(about_servers!(&servers, "happened-roll-back"));
    }
    let line = performed_action(action, groups, false, world.settings());
    Some([line.trim_end_matches('.'), "."].concat())
}

/// Names the write whose success `event` reports to a client, if there is one.
fn completed_write(event: &Event, before: &ScenarioWorld) -> Option<String> {
    let EventKind::Delivered {
        message: MessageId {
            to: to @ Address::Client(client),
            ..
        },
        packet: Some(Packet::Response(response)),
    } = &event.kind
    else {
        return None;
    };

    let is_success = matches!(
        response.body,
        ResponseBody::Done {
            outcome: CommandResult::Done,
            ..
        }
    );
    let operation = before
        .clients()
        .get(client.0 as usize)?
        .in_flight()
        .iter()
        .find(|pending| pending.invocation.sequence() == response.sequence)?;
    match &operation.invocation {
        Invocation::Command(write) if is_success => Some(t!(
            "event-named-write-done",
            client = subject(*to),
            write = command(write)
        )),
        _ => None,
    }
}

/// Returns the most important decision in `event`, unless all are minor.
pub(crate) fn main_note(event: &Event) -> Option<&(ServerId, Note)> {
    // A leader can withhold a commit, and make it after all when it counts its next write.
    let is_commit = |(_, note): &(ServerId, Note)| matches!(note, Note::CommitAdvanced { .. });
    let is_outdated = |note: &Note| {
        matches!(note, Note::CommitWithheld { .. }) && event.notes.iter().any(is_commit)
    };

    event
        .notes
        .iter()
        .filter(|(_, note)| weight(note) > 0 && !is_outdated(note))
        .max_by_key(|(_, note)| weight(note))
}

fn delivery_sentence(event: &Event, id: MessageId, packet: &Packet) -> Sentence {
    match packet {
        Packet::Raft(message) => raft_sentence(event, id, message),
        Packet::Request(request) => request_sentence(event, id.to, &request.invocation),
        Packet::Response(response) if is_ignored(event, &response.body) => {
            sentence!("event-late-response", client = subject(id.to))
        }
        Packet::Response(response) => response_sentence(&subject(id.to), &response.body),
        Packet::External(message) => observed_delivery(id, packet, message.info),
    }
}

/// Returns the receiver of each `AppendEntries` that `event` has sent.
fn append_receivers(event: &Event) -> impl Iterator<Item = Address> {
    let appends = event.sent.iter();
    appends
        .filter(|id| id.kind == MessageKind::AppendEntries)
        .map(|id| id.to)
}

/// Describes the arrival of a Raft message that has led to no important decision.
///
/// The message may still have had an effect, and a rule may be disabled. So the sentence names only
/// effects that `event` shows.
fn raft_sentence(event: &Event, id: MessageId, message: &Message<Command>) -> Sentence {
    let (from, to) = (message.from, message.to);
    let is_timer_reset = |(_, note): &(ServerId, Note)| matches!(note, Note::TimerReset { .. });

    match &message.body {
        Body::AppendEntries { entries, .. } => match (entries.first(), entries.last()) {
            (Some(first), Some(last)) => {
                let entries = entry_range(first.index.0, last.index.0);
                sentence!(
                    "event-receives-entries",
                    follower = to,
                    entries,
                    leader = from
                )
            }
            _ if event.notes.iter().any(is_timer_reset) => {
                sentence!("event-heartbeat", follower = to, leader = from)
            }
            _ => sentence!("event-heartbeat-only", follower = to, leader = from),
        },
        Body::AppendEntriesRejected { .. }
            if append_receivers(event).any(|receiver| receiver == id.from) =>
        {
            sentence!("event-retries-append", leader = to, follower = from)
        }
        Body::AppendEntriesAccepted { match_index, .. } => {
            sentence!(
                "event-acknowledges",
                follower = from,
                leader = to,
                match_index
            )
        }
        Body::InstallSnapshot { data, .. } if data.is_empty() => {
            sentence!("event-snapshot-query", leader = from, follower = to)
        }
        Body::InstallSnapshot {
            offset,
            data,
            snapshot,
            ..
        } => {
            let end = offset + data.len() as u64;
            sentence!(
                "event-snapshot-chunk",
                server = to,
                offset,
                end,
                size_bytes = snapshot.size_bytes
            )
        }
        Body::InstallSnapshotReply { received, .. } => {
            sentence!("event-snapshot-received", server = from, received)
        }
        Body::ReadIndex { .. } => sentence!("event-asks-leader", server = from),
        _ => sentence!(
            "event-reaches",
            message = with_article(message_name(id.kind)),
            from = address(id.from),
            to = address(id.to)
        ),
    }
}

fn request_sentence(event: &Event, to: Address, invocation: &Invocation) -> Sentence {
    let request = match invocation {
        Invocation::Command(command) => self::command(command),
        Invocation::Read { key, .. } => read_of(key),
    };

    let refused = event.effects.iter().find_map(|effect| match effect {
        Effect::Refused { by, reason, .. } => Some((by, reason)),
        _ => None,
    });
    if let Some((server, reason)) = refused {
        return sentence!("event-refuses", server, request, reason);
    }

    let redirected = event.effects.iter().find_map(|effect| match effect {
        Effect::Redirected { by, leader, .. } => Some((by, *leader)),
        _ => None,
    });
    match redirected {
        Some((server, Some(leader))) => sentence!("event-redirects", server, request, leader),
        Some((server, None)) => sentence!("event-knows-no-leader", server, request),
        None => sentence!("event-receives-request", server = subject(to), request),
    }
}

/// Returns whether `body` reports the result of a request that the client no longer waits for.
fn is_ignored(event: &Event, body: &ResponseBody) -> bool {
    let is_result = matches!(
        body,
        ResponseBody::Done { .. } | ResponseBody::Value { .. } | ResponseBody::Overwritten
    );
    is_result && event.effects.is_empty() && event.sent.is_empty()
}

fn response_sentence(client: &str, body: &ResponseBody) -> Sentence {
    match body {
        ResponseBody::Value { value, applied } => {
            let value = value_or_nothing(value.as_deref());
            sentence!("event-reads", client, value, applied)
        }
        ResponseBody::Done {
            outcome: CommandResult::Mismatch { current },
            ..
        } => {
            let current = value_or_nothing(current.as_deref());
            sentence!("event-not-set", client, current)
        }
        ResponseBody::Done { .. } => sentence!("event-write-done", client),
        ResponseBody::NotLeader {
            leader: Some(leader),
        } => sentence!("event-redirected", client, leader),
        ResponseBody::NotLeader { leader: None } | ResponseBody::Busy => {
            sentence!("event-try-later", client)
        }
        ResponseBody::Overwritten => sentence!("event-overwritten", client),
        ResponseBody::Failed => sentence!("event-failed", client),
    }
}

/// Prepends the indefinite article, as in "An `AppendEntries`" or "A `RequestVote`".
pub(super) fn with_article(name: &str) -> String {
    // These are the vowels that the names of Raft's messages, and "altered", start with.
    let article = if name.starts_with(['A', 'I', 'a']) {
        t!("event-article-before-vowel")
    } else {
        t!("event-article")
    };
    article.to_owned() + name
}

fn loss_sentence(id: MessageId, tampering: Option<Tampering>, reason: LossReason) -> Sentence {
    let message = match tampering {
        Some(tampering) => with_article(&tampered_message(id, tampering)),
        None => with_article(&message(id)),
    };

    let text = match reason {
        LossReason::Lost => t!("event-lost-in-network", message),
        LossReason::Cut => t!("event-cut", message),
        LossReason::Dropped => t!("event-dropped", message),
        LossReason::ReceiverDown => t!("event-receiver-down", message),
        LossReason::LinkFull => t!("event-link-full", message),
        LossReason::Corrupt => t!("event-corrupt", message),
        LossReason::Forged => t!("event-forged", message),
        LossReason::Replayed => t!("event-repeated", message),
        LossReason::RateLimited => t!("event-too-many", message),
    };
    sentence!("event-lost", description = text)
}

fn client_sentence(event: &Event) -> Sentence {
    for effect in &event.effects {
        match effect {
            Effect::Invoked { client, to, .. } => {
                return sentence!("event-asks", client = client_name(client.0), server = to);
            }
            Effect::Retried { client, to, .. } => {
                return sentence!("event-retries", client = client_name(client.0), server = to);
            }
            Effect::Abandoned { client, .. } => {
                return sentence!("event-gives-up", client = client_name(client.0));
            }
            _ => {}
        }
    }
    sentence!("event-client-waits")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;

    /// Returns the sentences of the events in the first three seconds.
    fn sentences(scenario: &str) -> Vec<String> {
        let mut run = run_of(scenario, 0);
        let mut sentences = Vec::new();
        while let Some(event) = run.next_event_by(raftworks_sim::Time(3_000_000)) {
            sentences.push(event_sentence(event).text);
        }
        sentences
    }

    fn count(sentences: &[String], part: &str) -> usize {
        sentences.iter().filter(|text| text.contains(part)).count()
    }

    #[test]
    fn faults_are_reported_as_events() {
        for (actions, expected) in [
            ("crash 3", "S3 crashes."),
            ("crash 1; crash 1 2", "S1 and S2 have crashed."),
            ("crash 1; restart 1", "S1 restarts."),
            ("pause 1", "S1 pauses."),
            ("pause 1; resume 1", "S1 resumes."),
            ("wipe 1", "S1 loses all its data."),
            ("cut 1 -> all; cut all -> 1", "S1 is isolated."),
            ("cut 1 -> 2", "Messages from S1 to S2 are now lost."),
            (
                "cut all -> 1",
                "Messages from S2 and S3 to S1 are now lost.",
            ),
            (
                "cut 1 -> 2; cut 2 -> 1",
                "The link between S1 and S2 is cut.",
            ),
            (
                "isolate 1; restore 1 -> 2",
                "The connection from S1 to S2 is restored.",
            ),
            ("isolate 1; heal", "The network heals."),
        ] {
            let text = format!("servers 3; {actions}").replace("; ", "\nat 1ms ");
            assert_eq!(last_event_text(run_of(&text, 1_000).world()), expected);
        }
    }

    #[test]
    fn the_refusal_that_starts_a_repair_is_said_to_do_so() {
        let all = sentences(
            "servers 5\nat 1ms timeout 1\nat 1s crash 1\nat 1010ms campaign 2\nat 2s restart 1\n",
        );
        let retry = "S2 learns that S1 refused an AppendEntries, and sends it another.";
        assert_eq!(count(&all, retry), 1);
    }

    #[test]
    fn a_heartbeat_resets_the_timer_only_with_that_rule() {
        let text = "servers 3\nat 1ms timeout 1\n";
        assert!(count(&sentences(text), "resets its election timer") > 0);

        let all = sentences(&format!("rule timer-after-append off\n{text}"));
        assert!(count(&all, "receives a heartbeat") > 0);
        assert_eq!(count(&all, "resets its election timer"), 0);
    }

    #[test]
    fn a_queued_write_does_not_name_a_server_that_it_may_never_reach() {
        let all =
            sentences("servers 3\nat 10ms timeout 2\nat 1s write x=2 to 2\nat 1s write x=3 to 1\n");
        assert_eq!(count(&all, "You write x = 2 via S2."), 1);
        assert_eq!(count(&all, "You queue the write x = 3"), 1);
        assert_eq!(count(&all, "via S1"), 0);
    }

    #[test]
    fn a_late_response_does_not_change_the_fate_of_a_write() {
        let all = sentences(
            "servers 5\nat 10ms timeout 1\nat 1s partition 1 2 | rest\nat 1s write x=7 to 1\n\
             at 2500ms heal\n",
        );
        assert_eq!(count(&all, "its write succeeded"), 1);
        assert_eq!(count(&all, "its write was overwritten"), 0);
        assert!(count(&all, "ignores a response") > 0);
    }

    #[test]
    fn a_commit_outranks_its_withholding_in_the_same_event() {
        use raftworks_sim::{CommitReason, Index, Term};

        let withheld = Note::CommitWithheld {
            index: Index(1),
            term: Term(1),
        };
        let committed = Note::CommitAdvanced {
            index: Index(3),
            reason: CommitReason::Majority,
        };
        let mut event = run_of("servers 1\n", 1_000_000).world().event().clone();
        event.notes = vec![(ServerId(1), withheld), (ServerId(1), committed)];
        assert_eq!(event_sentence(&event).text, "S1 commits entry 3.");
    }

    #[test]
    fn a_restart_names_the_server_that_stays_down() {
        let scenario = "servers 3\nat 1s crash 2 3\nthen disk 2 corrupt\nat 2s restart down\n";
        let expected = "Restart S3 from the state on disk. S2 cannot start, because a record on \
                        its disk fails its checksum.";
        let mut run = run_of(scenario, 1_999_999);
        let event = run.next_event_by(raftworks_sim::Time(2_000_000)).unwrap();
        assert_eq!(event_sentence(event).text, expected);
    }

    #[test]
    fn a_leader_does_not_hear_from_itself() {
        let all = sentences(
            "servers 3\noption pre-vote on\noption stickiness on\nat 10ms campaign 2\n\
             at 1s cut 2 -> 1\n",
        );
        assert!(count(&all, "S2 denies S1 a pre-vote: it is the current leader") > 0);
        assert_eq!(count(&all, "S2 denies S1 a pre-vote: it recently"), 0);
    }

    #[test]
    fn an_empty_chunk_is_a_query_about_the_snapshot() {
        // The slow disk makes the transfer last for several heartbeats, each an empty chunk.
        let all = sentences(
            "servers 3\nat 10ms timeout 1\nat 200ms crash 3\nat 300ms write x=1 to 1\n\
             at 1s snapshot 1\nat 1500ms restart 3\nat 1500ms disk 3 latency 200ms\n",
        );
        let query = "S1 asks how much of the snapshot S3 has received.";
        assert!(count(&all, query) > 0, "{all:#?}");
    }

    #[test]
    fn every_event_of_every_scenario_has_a_sentence() {
        for file in crate::scenarios::LIST {
            let mut run = run_of(file.text(), 0);
            // Random faults lasts for minutes.
            let until = run.scenario().until.min(raftworks_sim::Time(20_000_000));
            while let Some(event) = run.next_event_by(until) {
                let sentence = event_sentence(event);
                let text = &sentence.text;
                assert!(
                    text.ends_with('.') && text.len() < 180,
                    "{}: {text}",
                    file.key
                );
                let first = text.chars().next().unwrap();
                assert!(!first.is_lowercase(), "{}: {text}", file.key);
            }
        }
    }
}
