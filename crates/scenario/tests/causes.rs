//! Tests that the answer to "Why did this event happen?" leads back to the responsible events.

use std::sync::Arc;

use raftworks_scenario::analysis::causes::{CausalLink, Cause, causes};
use raftworks_scenario::{Run, Scenario, parse_action};
use raftworks_sim::{
    Action, ElectionReason, Event, EventKind, LossReason, MessageKind, Note, ServerId,
    StepDownReason, Term, Time, VoteRefusal,
};

fn run_of(text: &str, until_us: u64) -> Run {
    let scenario = Scenario::parse(text).unwrap_or_else(|error| panic!("{error}"));
    let seed = scenario.seed;
    let mut run = Run::new(Arc::new(scenario), seed).with_event_index();
    run.seek_time(Time(until_us));
    run
}

/// Advances to the next event that satisfies `is_wanted`, and returns its causes.
fn explain_next(run: &mut Run, is_wanted: impl Fn(&Event) -> bool) -> Vec<Cause> {
    loop {
        let event = run.next_event_by(Time(5_000_000)).expect("such an event");
        if is_wanted(event) {
            return causes(run, run.moment() - 1);
        }
    }
}

fn has_note(event: &Event, is_wanted: impl Fn(&Note) -> bool) -> bool {
    event.notes.iter().any(|(_, note)| is_wanted(note))
}

fn is_timeout(event: &Event) -> bool {
    has_note(event, |note| {
        matches!(
            note,
            Note::ElectionStarted {
                reason: ElectionReason::TimedOut,
                ..
            }
        )
    })
}

/// Returns the event of the cause that has this `link`.
#[track_caller]
fn linked(run: &Run, causes: &[Cause], link: CausalLink) -> Event {
    let cause = causes
        .iter()
        .find(|cause| cause.link == link)
        .unwrap_or_else(|| panic!("no {link:?} in {causes:?}"));
    run.event_at(cause.event).unwrap()
}

fn action(event: Event) -> Action {
    match event.kind {
        EventKind::Acted { action, .. } => action,
        other => panic!("{other:?}"),
    }
}

#[test]
fn election_leads_back_to_the_crash_of_the_leader() {
    let text = "servers 3\nserver 3 election-timeout 1s..2s\nat 0s timeout 1\nat 500ms crash 1\n";
    let mut run = run_of(text, 500_000);
    let is_elected = |note: &Note| matches!(note, Note::LeaderElected { .. });
    let causes = explain_next(&mut run, |event| has_note(event, is_elected));

    let winner = run.world().leader().unwrap();
    assert!(linked(&run, &causes, CausalLink::TimerReset(winner)).time < Time(520_000));
    let stop = linked(&run, &causes, CausalLink::LeaderStopped(ServerId(1)));
    assert!(matches!(action(stop), Action::Crash(_)));
}

#[test]
fn timeout_leads_back_to_the_cut_and_not_to_an_unrelated_fault() {
    let text = "servers 5\nat 0s timeout 1\nat 500ms cut 1 -> 2\nat 510ms cut 3 -> 4\n\
                at 520ms crash 5\n";
    let mut run = run_of(text, 520_000);
    let causes = explain_next(&mut run, is_timeout);

    let links: Vec<CausalLink> = causes.iter().map(|cause| cause.link).collect();
    let cut = CausalLink::LinkCut(ServerId(1), ServerId(2));
    let expected = [
        CausalLink::TimerReset(ServerId(2)),
        CausalLink::Unanswered(ServerId(2)),
        cut,
    ];
    assert_eq!(links, expected);
    assert_eq!(linked(&run, &causes, cut).time, Time(500_000));
}

#[test]
fn timeout_leads_back_to_the_cut_that_dropped_a_heartbeat_in_flight() {
    let text = "servers 5\nlatency 20ms\nat 0s timeout 1\n";
    let mut run = run_of(text, 500_000);
    let has_heartbeat = |run: &Run| {
        run.world()
            .in_flight_messages()
            .any(|message| message.id.kind == MessageKind::AppendEntries)
    };
    while has_heartbeat(&run) {
        run.step_forward();
    }
    while !has_heartbeat(&run) {
        run.step_forward();
    }

    let now = run.world().now();
    run.act(now, parse_action("cut 1 -> 2 drop-in-flight").unwrap());

    let causes = explain_next(&mut run, is_timeout);
    let cut = CausalLink::LinkCut(ServerId(1), ServerId(2));
    assert_eq!(linked(&run, &causes, cut).time, now);
}

#[test]
fn timer_of_a_restarted_server_starts_at_the_restart() {
    let text = "servers 3\nat 1s crash 1\nat 1s partition 1 | rest\nat 1500ms restart 1\n";
    let mut run = run_of(text, 1_500_000);
    let causes = explain_next(&mut run, is_timeout);
    let reset = linked(&run, &causes, CausalLink::TimerReset(ServerId(1)));
    assert_eq!(reset.time, Time(1_500_000));
}

#[test]
fn timer_starts_when_the_recovery_phase_restarts_a_server() {
    let mut run = run_of("servers 1\nat 1s crash 1\nat 2s settle\n", 2_000_000);
    let causes = explain_next(&mut run, is_timeout);
    let reset = linked(&run, &causes, CausalLink::TimerReset(ServerId(1)));
    assert_eq!(action(reset), Action::Settle);
}

#[test]
fn refused_vote_leads_back_to_the_earlier_vote() {
    let mut run = run_of("servers 3\nat 0s timeout 1\nat 0s timeout 2\n", 0);
    let is_refusal = |note: &Note| {
        matches!(
            note,
            Note::VoteRefused {
                reason: VoteRefusal::AlreadyVoted { .. },
                ..
            }
        )
    };
    let causes = explain_next(&mut run, |event| has_note(event, is_refusal));

    let voter = run.world().last_event().unwrap().notes[0].0;
    let vote = linked(&run, &causes, CausalLink::EarlierVote(voter));
    assert!(has_note(&vote, |note| matches!(
        note,
        Note::VoteGranted { .. } | Note::ElectionStarted { .. }
    )));
}

#[test]
fn message_to_a_crashed_server_leads_back_to_the_crash() {
    let text = "servers 3\nat 0s timeout 1\nat 500ms crash 2\nat 600ms crash 3\n";
    let mut run = run_of(text, 500_000);
    let causes = explain_next(&mut run, |event| {
        matches!(
            event.kind,
            EventKind::Lost {
                reason: LossReason::ReceiverDown,
                ..
            }
        )
    });

    let crash = linked(&run, &causes, CausalLink::ReceiverCrashed(ServerId(2)));
    assert_eq!(crash.time, Time(500_000));
}

#[test]
fn deposed_leader_leads_back_to_the_message_of_the_higher_term() {
    let text = "servers 5\nat 0s timeout 1\nat 600ms partition 1 | rest\nat 1600ms heal\n";
    let mut run = run_of(text, 1_600_000);
    let is_deposed = |note: &Note| {
        matches!(
            note,
            Note::SteppedDown {
                reason: StepDownReason::HigherTerm { .. },
                ..
            }
        )
    };
    let causes = explain_next(&mut run, |event| has_note(event, is_deposed));

    let sent = linked(&run, &causes, CausalLink::Trigger);
    assert!(sent.sent.iter().any(|message| message.term > Term(1)));
}

#[test]
fn causes_precede_their_effects_and_omit_plain_disk_writes() {
    let text = "servers 5\nclient pause 5ms\nloss 5%\noption pre-vote on\nat 400ms crash leader\n\
                at 900ms restart down\nat 1200ms partition 1 2 | rest\nat 1700ms heal\n";
    let run = run_of(text, 2_500_000);

    for number in (0..run.frontier()).step_by(41) {
        let mut explained = vec![number];
        for cause in causes(&run, number) {
            assert!(cause.event < cause.effect, "{cause:?}");
            assert!(explained.contains(&cause.effect), "{cause:?}");
            explained.push(cause.event);

            let event = run.event_at(cause.event).unwrap();
            let is_write = matches!(event.kind, EventKind::Written { .. });
            assert!(!is_write || !event.notes.is_empty(), "{event:?}");
        }
    }
}
