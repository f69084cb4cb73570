//! Tests the caption that Explore shows as things happen to a cluster.

use std::sync::Arc;

use raftworks_scenario::{Run, Scenario, parse_action};
use raftworks_sim::{Action, Address, Body, Packet, Role, ServerId, Time};
use raftworks_view::explain::narration::{Audience, CaptionPiece, narration};
use raftworks_view::explain::selection::selection_caption;
use raftworks_view::selection::Selection;
use raftworks_view::timeline::Playhead;

/// Returns five servers, led by server 1, after one second. `lines` are separated by `;`.
fn cluster(lines: &str) -> Run {
    let text = format!(
        "servers 5\nat 10ms timeout 1\n{}",
        lines.replace("; ", "\n")
    );
    let mut run = Run::new(Arc::new(Scenario::parse(&text).unwrap()), 1).with_event_index();
    run.seek_time(Time(1_000_000));
    run
}

/// Returns the headline and the details just after the latest event, separated by `|`.
fn caption(run: &Run, playing: bool) -> String {
    let playhead = Playhead {
        time_us: run.world().now().0 + 1,
        playing,
    };
    let caption = narration(run, playhead, Audience::Explorer);
    match &caption.details[..] {
        [CaptionPiece::Text(details)] => format!("{} | {details}", caption.headline),
        _ => caption.headline,
    }
}

/// Plays on for this many milliseconds. Returns the caption after each significant event, and at
/// the end.
fn play(run: &mut Run, ms: u64) -> Vec<String> {
    let deadline = run.world().now().after_us(ms * 1_000);
    let (mut seen, mut events) = (Vec::new(), Vec::new());
    while run.next_event_by(deadline).is_some() {
        if !run.world().significant_events().eq(&events) {
            events = run.world().significant_events().cloned().collect();
            seen.push((run.moment(), caption(run, true)));
        }
    }
    seen.push((run.moment(), caption(run, true)));
    for (moment, text) in &seen {
        run.seek(*moment);
        assert_eq!(caption(run, false), *text, "after rewinding and pausing");
    }
    seen.into_iter().map(|(_, text)| text).collect()
}

/// Asserts that the captions contain the `expected` texts in order, and the last caption the last.
#[track_caller]
fn assert_story(captions: &[String], expected: &[&str]) {
    let mut rest = captions.iter();
    let is_told = expected
        .iter()
        .all(|text| rest.any(|caption| caption.contains(text)));
    let is_kept = captions.last().unwrap().contains(expected.last().unwrap());
    assert!(is_told && is_kept, "{captions:#?}");
}

#[test]
fn quiet_cluster_names_its_leader() {
    let captions = play(&mut cluster(""), 500);
    assert_story(&captions, &["S1 is the leader. | "]);
}

#[test]
fn dropped_entry_is_reported_with_its_retry() {
    let mut run = cluster("at 1s write x=1 to 1");
    let id = loop {
        run.step_forward();
        let mut messages = run.world().in_flight_messages();
        let found = messages.find(|in_flight| {
            matches!(&in_flight.packet, Packet::Raft(message)
                if matches!(&message.body, Body::AppendEntries { entries, .. } if !entries.is_empty()))
                && in_flight.id.to == Address::Server(ServerId(3))
        });
        if let Some(message) = found {
            break message.id;
        }
    };
    run.act(run.world().now(), Action::Drop(id));
    let dropped = "AppendEntries from S1 to S3 was dropped. | ";
    let expected = [
        &*format!("{dropped}It carried entry 2 (term 1)."),
        &*format!("{dropped}The leader resent entry 2 (term 1), and it was delivered."),
    ];
    assert_story(&play(&mut run, 2_000), &expected);
}

#[test]
fn write_to_a_stale_leader_is_retried_and_overwritten() {
    let mut run = cluster(
        "at 1s partition 1 2 | rest; then after 160ms campaign 3; at 1500ms write x=1 to 1; \
         at 4s heal",
    );
    let expected = [
        "S1 and S2 are partitioned from the rest. S3 is the leader. | ",
        "Your write x = 1 has been waiting since 1.500 s. | S1 has appended it as entry 2 of \
         term 1, and has not committed it.",
        "Your write x = 1 has been waiting since 1.500 s. | S3 has appended it as entry 3 of \
         term 2",
        "Your request was resent and appended to the log again. | ",
    ];
    assert_story(&play(&mut run, 2_900), &expected);
    let overwritten = "Entries 2 to 3 (last term 1) on S1 and S2 were overwritten. | The new entries came \
                       from S3. S3 is the leader. Earlier: ";
    assert_story(&play(&mut run, 1_000), &[overwritten]);
}

#[test]
fn overwrite_names_both_servers_whichever_is_reached_first() {
    for heal_ms in (2_000..2_100).step_by(10) {
        let mut run = cluster(&format!(
            "option pre-vote on; at 1s partition 1 2 | rest; at 1010ms write x=1 to 1; \
             at 1100ms abandon; at {heal_ms}ms heal"
        ));
        let overwritten = "Entry 2 (term 1) on S1 and S2 was overwritten.";
        assert_story(&play(&mut run, 1_500), &[overwritten]);
    }
}

#[test]
fn abandoned_write_is_reported_with_its_outcome() {
    let mut run = cluster(
        "at 1s partition 1 2 | rest; then after 160ms campaign 3; at 1500ms write x=4 to 1; \
         at 1600ms abandon; then write x=5 to 4; at 2s heal",
    );
    // Until it is overwritten, the write may still be applied.
    assert!(!play(&mut run, 900).concat().contains("acknowledged"));
    let lost = "Your write x = 4 was overwritten. It was never acknowledged. | It was entry 2 \
                (term 1).";
    assert_story(&play(&mut run, 1_000), &[lost]);
    run.act(run.world().now(), parse_action("write x=6").unwrap());
    assert!(!play(&mut run, 500).concat().contains("x = 4"));

    let mut run = cluster("at 1010ms write x=4 to 1; then abandon");
    let applied = "Your write x = 4 was applied, but never acknowledged.";
    assert_story(&play(&mut run, 500), &[applied]);
}

#[test]
fn stale_read_is_reported_only_if_it_missed_a_write() {
    let faults = "option pre-vote on; at 500ms write x=1; at 1s isolate 5; at 1010ms write x=2";
    let mut run = cluster(&format!("{faults}; at 1100ms read x stale to 5"));
    let stale = "Your read of x returned a stale value. | S5 had not applied the write x = 2";
    assert_story(&play(&mut run, 130), &[stale]);
    let mut run = cluster(&format!("{faults}; at 1100ms read x stale to 1"));
    assert!(!play(&mut run, 130).concat().contains("stale"));
}

#[test]
fn wiped_disk_is_reported() {
    let captions = play(&mut cluster("at 1010ms wipe 2"), 500);
    assert_story(&captions, &["The disk of S2 was wiped. | "]);
}

#[test]
fn failed_leadership_transfer_is_reported() {
    let captions = play(&mut cluster("at 1s crash 2; at 1010ms transfer 2"), 1_000);
    let failed = "S1's leadership transfer to S2 timed out. | ";
    assert_story(&captions, &[failed]);
}

#[test]
fn removed_server_is_announced_and_not_called_a_follower() {
    for server in [1, 5] {
        let mut run = cluster(&format!("at 1010ms remove {server}"));
        let removed = format!("S{server} was removed from the cluster.");
        assert_story(&play(&mut run, 2_000), &[&removed]);
        let selection = Selection::Server(ServerId(server));
        let (headline, _) = selection_caption(run.world(), run.world().now(), selection);
        assert_eq!(headline, format!("S{server} is not a member."));
    }
}

/// Server 5 is refused a pre-vote and restarts. Its next round has not failed yet when it starts.
#[test]
fn pre_vote_is_not_credited_for_a_round_that_a_crash_ended() {
    let mut run = cluster("option pre-vote on; option stickiness on; at 1s cut 1 -> 5");
    let role = |run: &Run| run.world().hosts()[4].node().role();
    let wait_for_round = |run: &mut Run| {
        while role(run) != Role::PreCandidate {
            run.step_forward();
        }
    };
    wait_for_round(&mut run);
    run.seek_time(run.world().now().after_us(50_000));
    for action in ["crash 5", "restart 5"] {
        run.act(run.world().now(), parse_action(action).unwrap());
    }
    wait_for_round(&mut run);
    assert_eq!(run.world().significant_events().next(), None);
}

#[test]
fn redirect_is_reported_until_the_next_request() {
    let mut run = cluster("at 1010ms write x=1 to 4");
    let redirected = "S4 redirected your request to S1. | Only the leader can serve";
    assert_story(&play(&mut run, 500), &[redirected]);
    run.act(run.world().now(), parse_action("write x=2").unwrap());
    assert!(!play(&mut run, 500).concat().contains("redirected"));
}

#[test]
fn duplicate_request_is_reported_with_both_entries() {
    let retry = "at 1010ms write x=1 to 1; then duplicate request to 1";
    let entries = "| It was last appended as entry 2 (term 1) on S1, then as entry 3 (term 1) on \
                   S1.";
    assert_story(&play(&mut cluster(retry), 500), &[entries]);
}

#[test]
fn rejoining_follower_deposes_the_leader_unless_pre_vote_is_on() {
    let faults = "at 1s isolate 5; at 2s heal";
    let captions = play(&mut cluster(faults), 3_000);
    let deposed = "S1 was deposed by a higher term from S5.";
    assert_story(&captions, &[deposed, &format!("Earlier: {deposed}")]);

    let prevented = "S5 timed out and asked for pre-votes. | S5 \
                     stayed in term 1, and S1 remained the leader.";
    for faults in [faults, "at 1s cut 1 -> 5; at 0s switch stickiness on"] {
        let mut run = cluster(&format!("option pre-vote on; {faults}"));
        assert_story(&play(&mut run, 3_000), &[prevented]);
    }
}

#[test]
fn pre_vote_is_not_credited_when_the_leader_has_failed() {
    let captions = play(&mut cluster("option pre-vote on; at 1s crash 1"), 2_000);
    assert_story(&captions, &["won the election for term 2. | S1 is down."]);
    assert!(!captions.concat().contains("PreVote"), "{captions:#?}");
}

#[test]
fn snapshot_is_reported_when_it_is_sent_and_installed() {
    let mut run = cluster(
        "option trailing 0; at 300ms crash 5; then write x=1; at 900ms snapshot 1; \
         at 1100ms restart 5",
    );
    let installed =
        "S5 installed a snapshot from S1. | The snapshot covers the log up to entry 2 (term 1).";
    let expected = ["S1 started sending a snapshot to S5.", installed];
    assert_story(&play(&mut run, 2_000), &expected);
}

#[test]
fn each_stage_of_adding_a_server_is_reported() {
    let expected = [
        "S6 started with an empty log. | ",
        "S6 was added as a learner. | ",
        "S6 caught up with the leader. | ",
        "S6 became a voter. | The quorum size changed to four of six voters.",
    ];
    assert_story(
        &play(&mut cluster("at 1010ms add server"), 1_000),
        &expected,
    );
    let mut run = cluster("members 1 2 3 4 5 quorums 4 2; at 1010ms add server");
    let refused = "The leader refused to add S6. | ";
    assert_story(&play(&mut run, 1_000), &[refused]);
}

#[test]
fn newer_action_or_lost_quorum_replaces_the_event() {
    for (action, expected) in [
        ("crash 2", "S2 is down. S1 is the leader. | "),
        ("crash 2 3 4", "S2, S3 and S4 are down."),
    ] {
        let mut run = cluster("at 500ms add server");
        run.act(Time(1_000_000), parse_action(action).unwrap());
        let captions = play(&mut run, 1_000);
        assert!(captions[0].starts_with(expected), "{captions:#?}");
    }
    // The event is newer than the fault here, but the fault matters more.
    let captions = play(
        &mut cluster("at 900ms crash 2 3 4; at 1010ms add server"),
        100,
    );
    assert!(captions[0].starts_with("S2, S3 and S4 are down."));
    assert_story(&captions, &["S6 started with an empty log."]);
}

#[test]
fn old_leader_is_mentioned_after_a_forced_reconfiguration() {
    let mut run = cluster("at 1s isolate 5; then force members 5 on 5");
    let old = "S1 still considers itself the leader, although the forced configuration of \
               S5 excludes it.";
    assert!(caption(&run, true).contains(old), "{}", caption(&run, true));
    assert_story(&play(&mut run, 2_000), &[old]);
}

#[test]
fn violation_is_the_headline_of_a_cluster_that_looks_healthy() {
    let mut run = cluster(
        "at 1s isolate 4; at 1s isolate 5; at 1s write x=7; at 1100ms wipe 3; \
         at 1110ms crash 1 2; at 1110ms restart 3; at 1110ms heal; at 2s restart 1 2",
    );
    run.seek_time(Time(4_000_000));
    let shown = caption(&run, true);
    let (headline, _) = shown.split_once(" | ").unwrap();
    assert!(headline.ends_with(" is violated."), "{shown}");
}

#[test]
fn leader_that_hands_over_is_not_called_deposed() {
    let captions = play(&mut cluster("at 1100ms transfer 2"), 500);
    assert_story(&captions, &["S2 won the election for term 2."]);
    assert!(!captions.concat().contains("deposed"), "{captions:#?}");
}

#[test]
fn removal_that_cannot_commit_is_announced() {
    let captions = play(
        &mut cluster("at 1100ms crash 4 5; at 1200ms remove 3"),
        1_000,
    );
    assert_story(
        &captions,
        &["S1 has not committed the membership change in entry 2."],
    );
}

#[test]
fn wiped_server_is_unavailable_before_the_leader_notices() {
    let mut run = cluster("");
    for action in ["wipe 2", "restart 2"] {
        run.act(Time(1_000_000), parse_action(action).unwrap());
    }
    let shown = caption(&run, true);
    assert!(
        shown.contains("Four of five voters are available"),
        "{shown}"
    );
}

#[test]
fn voters_are_not_counted_across_a_partition() {
    let mut run = cluster("at 1100ms crash 1; at 1100ms partition 2 3 | rest");
    run.seek_time(Time(2_000_000));
    let shown = caption(&run, true);
    assert!(
        shown.contains("no leader") && !shown.contains("An election needs"),
        "{shown}"
    );
}
