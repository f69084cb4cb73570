//! Tests the history and the status that Explore shows as things happen to a cluster.

use std::sync::Arc;

use raftworks_scenario::{Run, Scenario, ScenarioWorld, parse_action};
use raftworks_sim::{Action, Role, ServerId, Time};
use raftworks_view::app::sandbox::new_cluster;
use raftworks_view::app::share_link::{ShareLink, decode, encode};
use raftworks_view::controls::{buttons, common_faults, pickers, repairs};
use raftworks_view::explain::journal::{lines, newest_line};
use raftworks_view::explain::selection::selection_caption;
use raftworks_view::explain::status::{Claim, cluster_status};
use raftworks_view::selection::Selection;

/// Returns five servers, first led by S1, after `ms` milliseconds. `steps` are separated by `;`.
fn cluster(steps: &str, ms: u64) -> Run {
    let text = format!(
        "servers 5\nat 10ms timeout 1\n{}",
        steps.replace("; ", "\n")
    );
    let mut run = Run::new(Arc::new(Scenario::parse(&text).unwrap()), 1).with_event_index();
    run.seek_time(Time(ms * 1_000));
    run
}

/// Returns the lines of the history, oldest first.
pub(crate) fn history(run: &Run) -> Vec<String> {
    let journal = run.journal();
    let mut texts: Vec<String> = lines(run, journal.lines().len())
        .map(|line| match line.count {
            1 => line.text,
            count => format!("{} ×{count}", line.text),
        })
        .collect();
    texts.reverse();
    texts
}

/// Asserts that the history has lines that start with the `expected` texts, in this order.
#[track_caller]
pub(crate) fn assert_story(run: &Run, expected: &[&str]) {
    let history = history(run);
    let mut rest = history.iter();
    for text in expected {
        assert!(
            rest.any(|line| line.starts_with(text)),
            "no “{text}” in {history:#?}"
        );
    }
}

#[track_caller]
pub(crate) fn assert_never(run: &Run, text: &str) {
    let history = history(run);
    assert!(!history.concat().contains(text), "“{text}” in {history:#?}");
}

fn act(run: &mut Run, action: &str) {
    run.act(run.world().now(), parse_action(action).unwrap());
}

#[test]
fn heartbeats_load_and_the_setup_stay_out() {
    let mut run = new_cluster(5).run;
    act(&mut run, "load on");
    run.seek_time(Time(3_000_000));

    assert_eq!(
        history(&run),
        [
            "S1 becomes a candidate",
            "S5 becomes a candidate",
            "S1 wins the election for term 1"
        ]
    );
}

#[test]
fn the_history_is_the_same_after_a_seek_and_in_a_link() {
    let saved = new_cluster(5);
    let mut run = saved.run;
    for action in ["isolate 5", "submit write x=4", "crash leader"] {
        act(&mut run, action);
    }
    run.seek_time(Time(3_000_000));
    let expected = history(&run);

    let link = encode(&ShareLink::from_run(&run, saved.source, 3_000_000));
    assert_eq!(history(&decode(&link).unwrap().run().unwrap()), expected);

    run.seek_time(Time(610_000));
    assert_eq!(history(&run), expected);
    assert_eq!(newest_line(&run).unwrap(), "Latest: S1 crashes.");
    run.seek_time(Time(3_000_000));
    assert_eq!(history(&run), expected);
}

#[test]
fn repetitions_fold_and_an_action_in_the_past_takes_them_back() {
    let mut run = cluster("at 1s isolate 5", 5_000);
    let retries = run.world().hosts()[4].node().term().0 - 2;
    let folded = format!("S5 gets no majority, and tries again ×{retries}");
    assert!(history(&run).ends_with(&["S5 becomes a candidate".to_owned(), folded]));

    let mut shorter = cluster("at 1s isolate 5", 2_000);
    run.seek_time(Time(2_000_000));
    act(&mut shorter, "heal");
    act(&mut run, "heal");
    assert_eq!(history(&run), history(&shorter));
}

#[test]
fn each_fault_and_repair_is_one_line() {
    let mut run = cluster("", 1_000);
    for (actions, line) in [
        ("crash 2", "S2 crashes"),
        ("crash 2 3 4", "S3 and S4 crash"),
        ("wipe 2", "S2 loses its disk"),
        ("restart all", "S2, S3 and S4 restart"),
        ("pause 5", "S5 pauses"),
        ("disk 3 stuck", "S3 has a stuck disk"),
        ("clock 3 rate 25%", "S3 has a slow clock"),
        ("cut 1 -> all;cut all -> 1", "S1 is isolated"),
        ("restore 1 -> all;restore all -> 1", "S1 is reconnected"),
        ("cut 1 -> 2;cut 2 -> 1", "The link between S1 and S2 is cut"),
        ("cut 3 -> 4", "Messages from S3 to S4 are now lost"),
        (
            "partition 1 2 | rest",
            "The network splits: S1 S2 | S3 S4 S5",
        ),
        ("backup 1", "Action: Back up the disk of S1"),
        ("heal", "The network heals"),
        (
            "set all -> all loss 30%",
            "The network starts losing 30% of messages",
        ),
        (
            "set all -> all loss 0% corrupt 0%",
            "The network stops losing messages",
        ),
        (
            "set 1 -> 2 latency 60ms;set 2 -> 1 latency 60ms",
            "The network between S1 and S2 becomes slow",
        ),
        (
            "set 1 -> 2 latency 1ms",
            "The network from S1 to S2 changes: latency 1.0 ms",
        ),
        ("disk 4 latency 100ms", "S4 has a slow disk"),
        ("disk 4 latency 1us", "S4 has a new disk latency"),
        ("disk 3 4 ok", "Each of S3 and S4 has a healthy disk"),
        ("switch pre-vote on", "PreVote is enabled"),
        ("snapshot 1", "S1 takes a snapshot"),
    ] {
        let before = history(&run).len();
        for action in actions.split(';') {
            act(&mut run, action);
        }
        assert_eq!(history(&run)[before..], [line]);
    }
}

/// Returns the actions of every button and choice that Explore offers for a few selections.
fn offered_actions(world: &ScenarioWorld) -> Vec<Vec<Action>> {
    let mut selections = vec![
        Selection::Cluster,
        Selection::Server(ServerId(2)),
        Selection::Link(ServerId(2), ServerId(3)),
    ];
    selections.extend(
        world
            .in_flight_messages()
            .map(|message| Selection::Message(message.id))
            .take(1),
    );

    let mut offered = Vec::from(repairs(world).map(|repair| repair.actions));
    offered.extend(
        common_faults(world)
            .into_iter()
            .map(|button| button.actions),
    );
    for selection in selections {
        offered.extend(
            buttons(world, selection)
                .into_iter()
                .map(|button| button.actions),
        );
        let choices = pickers(world, selection)
            .into_iter()
            .flat_map(|picker| picker.choices);
        offered.extend(choices.map(|choice| choice.actions));
    }
    // The panels for members and for upcoming events have these.
    offered
        .extend(["reconfigure 1 2 3", "timeout 2"].map(|line| vec![parse_action(line).unwrap()]));
    offered
}

#[test]
fn no_button_causes_a_line_with_raw_settings() {
    for situation in [
        "at 1s write x=1",
        "members 1 3 4",
        "members 1 3 4 learners 2",
        "at 500ms wipe 2 3; then restart 2 3",
        "at 1s disk 2 3 stuck; then clock 2 3 rate 25%; then slow 2 3 1ms; then pause 4 5",
        "at 1s set all -> all loss 30% latency 60ms",
        "at 1s set 2 -> 3 jitter 1s bandwidth 300; then clog 3 -> 4",
        "rule one-vote off; option pre-vote on; option snapshots 5",
    ] {
        let start = cluster(situation, 1_000);
        for actions in offered_actions(start.world()) {
            let mut run = start.fork();
            for action in actions {
                run.act(Time(1_000_001), action);
            }
            for line in &history(&run)[history(&start).len()..] {
                assert!(
                    !line.contains("Action:") && !line.contains("changes:"),
                    "{line}"
                );
            }
        }
    }
}

#[test]
fn a_split_vote_is_reported_whoever_times_out_first() {
    for next in 2..=5 {
        let steps = format!("at 1s crash 1; then campaign 2 3 5; at 1100ms timeout {next}");
        let run = cluster(&steps, 1_140);
        let victory = format!("S{next} wins the election for term 3");
        for candidate in [2, 3, 5] {
            assert_story(&run, &[&format!("S{candidate} gets no majority"), &victory]);
        }
    }
}

#[test]
fn a_candidate_whose_log_is_behind_is_reported_once() {
    let steps =
        "at 500ms crash 5; then write x=1; at 1s crash 1; at 1050ms restart 5; then timeout 5";
    assert_story(
        &cluster(steps, 1_100),
        &["S5 is refused a vote: its log is behind ×3"],
    );
}

#[test]
fn a_dropped_request_is_sent_again() {
    let mut run = cluster("", 1_000);
    act(&mut run, "submit write x=1");
    run.act(run.world().now(), Action::Drop(run.world().event().sent[0]));
    run.seek_time(Time(2_000_000));

    assert!(
        history(&run)
            .concat()
            .contains("from your client to S1 is dropped")
    );
    assert_story(
        &run,
        &[
            "Your write x = 1 tries again at S1",
            "Your write x = 1 succeeds",
        ],
    );
}

#[test]
fn each_kind_of_request_has_its_outcome() {
    let mut run = cluster("", 1_000);
    for (action, outcome) in [
        ("write x=5", "Your write x = 5 succeeds"),
        ("read x", "Your read of x returns 5"),
        ("read y log", "Your read of y returns nil"),
        ("cas x 1 2", "Your compare-and-set of x to 2 does not match"),
        (
            "submit read x from client 1",
            "Client 1’s read of x returns 5",
        ),
        (
            "write x=6 to 2 from client 1",
            "S2 refuses client 1’s write x = 6: not the leader",
        ),
    ] {
        act(&mut run, action);
        run.seek_time(run.world().now().after_us(500_000));
        assert_eq!(history(&run).last().unwrap(), outcome);
    }
}

#[test]
fn a_redirected_request_tries_again_at_the_leader() {
    for request in ["write", "submit write"] {
        let run = cluster(&format!("at 1s {request} x=1 to 4"), 1_100);
        assert_story(
            &run,
            &[
                "Your write x = 1 is sent to S4",
                "S4 refuses your write x = 1: not the leader",
                "Your write x = 1 tries again at S1",
                "Your write x = 1 succeeds",
            ],
        );
    }
}

#[test]
fn an_abandoned_write_is_reported_if_it_is_applied() {
    let steps = "at 1010ms write x=4 to 1; then abandon";
    assert_story(
        &cluster(steps, 1_500),
        &[
            "Your write x = 4 is abandoned",
            "Your write x = 4 is applied, but not acknowledged",
        ],
    );

    let run = cluster(&format!("at 1s isolate 1; {steps}; at 2s heal"), 3_000);
    assert_story(&run, &["S1 overwrites entry 2 (term 1)"]);
    assert_never(&run, "applied");
}

#[test]
fn a_read_is_stale_only_if_it_missed_a_write() {
    let steps = "option pre-vote on; at 500ms write x=1; at 1s isolate 5; at 1010ms write x=2";
    let read = |server| {
        cluster(
            &format!("{steps}; at 1100ms read x stale to {server}"),
            1_200,
        )
    };
    assert_story(&read(5), &["Your read of x returns 1, which is stale"]);
    assert_never(&read(1), "stale");
}

#[test]
fn a_failed_attempt_to_restore_the_old_value_leaves_a_read_stale() {
    let steps = "option pre-vote on; at 500ms write x=1; at 1s isolate 5; at 1010ms write x=2; \
                 at 1100ms cas x 7 1; at 1200ms read x stale to 5";
    assert_story(
        &cluster(steps, 1_300),
        &["Your read of x returns 1, which is stale"],
    );
}

#[test]
fn a_read_of_the_newest_value_is_not_stale_after_the_logs_diverge() {
    // The writes that only S1, S2 and S3 store reach a higher index than the later write of 9.
    let lost_writes = "then after 100ms write x=1 to 1; ".repeat(8);
    let steps = format!(
        "at 500ms partition 1 2 3 | 4 5; {lost_writes}at 2s crash 1 2 3; \
         then wipe 3; then restart 3; then heal; at 4s write x=9 to 4; at 5s read x to 4"
    );
    let run = cluster(&steps, 6_000);

    assert_story(&run, &["Your read of x returns 9"]);
    assert_never(&run, "stale");
}

#[test]
fn a_leadership_transfer_deposes_no_leader_and_can_time_out() {
    let run = cluster("at 1s transfer 2", 1_500);
    assert_story(&run, &["S2 wins the election for term 2"]);
    assert_never(&run, "higher term");

    let run = cluster("at 1s crash 2; then transfer 2", 2_000);
    assert_story(&run, &["S1’s leadership transfer to S2 times out"]);
}

#[test]
fn a_removed_server_is_announced_and_not_called_a_follower() {
    for server in [1, 5] {
        let run = cluster(&format!("at 1010ms remove {server}"), 3_000);
        assert_story(&run, &[&format!("S{server} is removed from the cluster")]);

        let selection = Selection::Server(ServerId(server));
        let (headline, _) = selection_caption(run.world(), run.world().now(), selection);
        assert_eq!(headline, format!("S{server} is not a member."));
    }
}

#[test]
fn a_rejoining_follower_deposes_the_leader_unless_pre_vote_is_on() {
    let faults = "at 1s isolate 5; at 2s heal";
    assert_story(
        &cluster(faults, 4_000),
        &["S1 sees S5’s higher term, steps down"],
    );

    for faults in [faults, "at 1s cut 1 -> 5; at 0s switch stickiness on"] {
        let run = cluster(&format!("option pre-vote on; {faults}"), 4_000);
        assert_story(&run, &["S5 wins no pre-vote: S1 keeps term 1"]);
    }

    assert_never(
        &cluster("option pre-vote on; at 1s crash 1", 3_000),
        "pre-vote",
    );
}

/// Server 5 is refused a pre-vote and restarts. Its next round has not failed yet when it starts.
#[test]
fn pre_vote_is_not_credited_for_a_round_that_a_crash_ended() {
    let mut run = cluster(
        "option pre-vote on; option stickiness on; at 1s cut 1 -> 5",
        1_000,
    );

    let wait_for_round = |run: &mut Run| {
        while run.world().hosts()[4].node().role() != Role::PreCandidate {
            run.step_forward();
        }
    };

    wait_for_round(&mut run);
    run.seek_time(run.world().now().after_us(50_000));

    act(&mut run, "crash 5");
    act(&mut run, "restart 5");
    wait_for_round(&mut run);

    assert_never(&run, "pre-vote");
}

#[test]
fn a_snapshot_is_reported_when_it_is_sent_and_installed() {
    let steps = "option trailing 0; at 300ms crash 5; then write x=1; at 900ms snapshot 1; at 1100ms restart 5";
    assert_story(
        &cluster(steps, 3_000),
        &["S1 sends S5 a snapshot", "S5 installs a snapshot from S1"],
    );
}

#[test]
fn each_stage_of_adding_a_server_is_reported() {
    assert_story(
        &cluster("at 1s add server", 2_000),
        &[
            "S6 starts with an empty log",
            "S6 becomes a learner",
            "S6 catches up with the leader",
            "S6 becomes a voter",
        ],
    );

    let run = cluster("members 1 2 3 4 5 quorums 4 2; at 1s add server", 2_000);
    assert_story(&run, &["S6 cannot be added: "]);
}

#[test]
fn the_reason_is_the_missing_quorum_or_else_the_faults() {
    for (steps, headline, reason) in [
        (
            "",
            "S1 is the leader.",
            "All five voters are available. A commit needs three.",
        ),
        (
            "at 1s crash 2; then pause 3",
            "S1 is the leader.",
            "S2 is down. S3 is paused.",
        ),
        (
            "at 1s crash 2; then pause 3; then disk 2 full",
            "S1 is the leader.",
            "S2 is down. Other faults: pause, full disk.",
        ),
        (
            "at 1s crash 2 3 4",
            "S1 leads without a quorum.",
            "Two of five voters are available to S1. A commit needs three.",
        ),
        (
            "at 1s crash 1 2 3",
            "There is no leader.",
            "Two of five voters are running. An election needs three.",
        ),
        (
            "at 1s crash 1; then partition 2 3 | rest",
            "There is no leader.",
            "No side has a majority, which takes three running voters.",
        ),
        (
            "at 1s partition 1 2 | 3 4 | 5",
            "S1 leads without a quorum.",
            "No side has a majority, which takes three running voters.",
        ),
        (
            "at 1s disk 1 stuck; then crash 2; then slow 3 1ms; then submit write x=1",
            "S1 leads, but cannot store writes.",
            "S1 has a stuck disk. Other faults: crash, slow server.",
        ),
        // The majority accepts writes, although the user and the load wait on the other side.
        (
            "at 1s load on; then isolate 1; then submit write x=1; then after 20ms campaign 2",
            "S2 is the leader.",
            "S1 is isolated. S1 still considers itself the leader of term 1.",
        ),
    ] {
        let status = cluster_status(cluster(steps, 3_000).world());
        assert_eq!(
            [status.headline, status.reason],
            [headline, reason],
            "{steps}"
        );
    }
}

#[test]
fn the_full_status_has_the_rarer_facts() {
    for (steps, ms, fact) in [
        (
            "at 1s isolate 5; then force members 5 on 5",
            3_000,
            "the forced configuration of S5 excludes it",
        ),
        (
            "at 1s crash 4 5; then remove 3",
            2_000,
            "S1 has not committed the membership change in entry 2",
        ),
        (
            "at 1s wipe 2; then restart 2",
            1_000,
            "Four of five voters are available",
        ),
    ] {
        let claims = cluster_status(cluster(steps, ms).world()).claims;
        let text: String = claims.iter().map(Claim::text).collect();
        assert!(text.contains(fact), "{text}");
    }
}

#[test]
fn a_violation_is_the_headline_of_a_cluster_that_looks_healthy() {
    let steps = "at 1s isolate 4; at 1s isolate 5; at 1s write x=7; at 1100ms wipe 3; \
                 at 1110ms crash 1 2; at 1110ms restart 3; at 1110ms heal; at 2s restart 1 2";
    let status = cluster_status(cluster(steps, 4_000).world());
    assert!(
        status.headline.contains(" was violated at 1."),
        "{status:?}"
    );
    assert!(status.reason.contains(" is the leader."), "{status:?}");
}

#[test]
fn leaving_a_joint_configuration_is_no_second_change() {
    let run = cluster("at 1s reconfigure 1 2 3 stay; at 2s leave", 3_000);
    let lines = [
        "A membership change begins",
        "The leader starts to leave the joint",
    ];
    assert_story(&run, &lines);
    assert_eq!(history(&run).concat().matches(lines[0]).count(), 1);
}
