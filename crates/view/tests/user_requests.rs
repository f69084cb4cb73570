//! Tests that the history tells the user's requests from those of the scenario.

use std::sync::Arc;

use raftworks_scenario::replay::export::as_scenario;
use raftworks_scenario::{Run, Scenario, parse_action};
use raftworks_sim::Time;
use raftworks_view::app::sandbox::{new_cluster, new_cluster_text};
use raftworks_view::app::share_link::{ScenarioSource, ShareLink, decode, encode};
use raftworks_view::explain::journal::{newest_line, spoken_newest_line, user_requests_since};
use raftworks_view::explain::selection::selection_caption;
use raftworks_view::panels::inspector::fields;
use raftworks_view::selection::Selection;

use crate::journal::{assert_story, history};

const END: Time = Time(5_000_000);

fn start(text: &str, seed: u64) -> Run {
    Run::new(Arc::new(Scenario::parse(text).unwrap()), seed).with_event_index()
}

/// Performs `actions`, which are separated by `;`, and lets `ms` milliseconds pass.
fn act(run: &mut Run, actions: &str, ms: u64) {
    for action in actions.split("; ") {
        run.act(run.world().now(), parse_action(action).unwrap());
    }
    run.seek_time(run.world().now().after_us(ms * 1_000));
}

fn requests(run: &Run) -> Vec<String> {
    let mut lines = history(run);
    lines.retain(|line| line.to_lowercase().contains("your "));
    lines
}

#[test]
fn a_write_after_an_early_partition_is_sent_and_lost() {
    let mut run = start(&new_cluster_text(5), 3);
    while run.world().leader().is_none() {
        run.step_forward();
    }
    act(&mut run, "take-over; partition 1 2 | rest", 1_000);
    act(&mut run, "submit write x=1 near 1", 500);
    act(&mut run, "submit write x=2 near 3 from client 1", 500);
    act(&mut run, "heal", 1_000);

    assert_story(
        &run,
        &["Your write x = 1 is sent", "Your write x = 1 is lost"],
    );
}

#[test]
fn only_the_users_requests_are_listed_whenever_the_setup_is_interrupted() {
    let text = new_cluster_text(3);
    let setup_events = new_cluster(3).run.moment();
    for moment in 0..setup_events {
        for fault in ["heal", "take-over", "take-over; crash leader"] {
            let mut run = start(&text, 3);
            run.seek(moment);
            act(&mut run, fault, 0);
            // Two of these equal a write of the setup.
            act(&mut run, "submit write x=1; write x=3; submit read y", 0);
            run.seek_time(END);

            let lines = requests(&run);
            let count = |start: &str| lines.iter().filter(|line| line.starts_with(start)).count();
            for request in [
                "write x = 1 is sent",
                "write x = 3 is sent",
                "read of y is sent",
            ] {
                assert_eq!(
                    count(&format!("Your {request}")),
                    1,
                    "{moment} {fault}: {lines:#?}"
                );
            }
            assert!(!lines.concat().contains("x = 2") && !lines.concat().contains('×'));
            assert_eq!(user_requests_since(&run, 0).collect::<Vec<_>>(), lines);
        }
    }
}

#[test]
fn a_link_and_the_editors_text_show_the_same_requests() {
    let text = new_cluster_text(5);
    let mut run = start(&text, 3);
    act(&mut run, "submit write y=1", 1_000);
    act(&mut run, "submit write x=3", 0);
    run.seek_time(END);
    let expected = requests(&run);
    assert_story(
        &run,
        &["Your write y = 1 succeeds", "Your write x = 3 succeeds"],
    );

    let mut played = start(&as_scenario(&text, &run), 3);
    played.seek_time(END);
    assert_eq!(requests(&played), expected);
    assert_eq!(
        user_requests_since(&played, 0).collect::<Vec<_>>(),
        expected
    );

    let link = encode(&ShareLink::from_run(
        &run,
        ScenarioSource::Text(text),
        END.0,
    ));
    assert_eq!(requests(&decode(&link).unwrap().run().unwrap()), expected);
}

#[test]
fn a_write_of_the_setup_is_listed_once_the_user_resends_it() {
    let mut run = new_cluster(5).run;
    assert!(newest_line(&run).unwrap().contains("wins the election"));

    act(&mut run, "duplicate request", 500);
    assert_eq!(
        requests(&run),
        [
            "Your write x = 3 is resent to S1, but the client keeps its first result",
            "A duplicate of your write x = 3 is skipped"
        ]
    );
}

#[test]
fn a_scenarios_own_requests_are_listed_but_not_spoken_as_the_users() {
    let mut run = start(&(new_cluster_text(3) + "at 2s write y=1\n"), 3);
    run.seek_time(Time(1_000_000));
    act(&mut run, "write y=1", 0);
    run.seek_time(Time(1_500_000));
    assert_eq!(spoken_newest_line(&run), "");

    act(&mut run, "crash follower", 0);
    run.seek_time(END);
    let succeeds = "Your write y = 1 succeeds";
    assert_story(&run, &["Your write x = 3 succeeds", succeeds, succeeds]);
    assert_eq!(spoken_newest_line(&run), format!("Latest: {succeeds}."));
    assert_eq!(user_requests_since(&run, 0).count(), 2);
}

/// Returns the text of a client's panel.
fn panel(run: &Run, client: u32) -> String {
    let world = run.world();
    let selection = Selection::Client(client);
    let (mut text, _) = selection_caption(world, world.now(), selection);
    for field in fields(world, selection) {
        text = format!("{text} | {}: {}", field.name, field.value);
    }
    text.replace('\u{a0}', " ")
}

#[test]
fn the_panel_of_a_client_reports_only_the_users_requests() {
    let mut run = start(&new_cluster_text(5), 3);
    while run.world().clients()[0].completed() < 3 {
        run.step_forward();
        let text = panel(&run, 0);
        assert!(text.starts_with("Your client is idle. | Your completed requests: 0"));
        assert!(
            !text.contains("Last") && !text.contains("Pending"),
            "{text}"
        );
    }

    let leader = run.world().leader().unwrap();
    let other = leader.0 % 5 + 1;
    act(&mut run, &format!("partition {leader} | rest"), 1);
    act(&mut run, &format!("submit write x=4 near {leader}"), 1_000);
    assert!(panel(&run, 0).contains(&format!("Pending request sent to: S{leader}")));
    let other_side = format!("submit write x=5 near {other} from client 1");
    act(&mut run, &other_side, 500);
    act(&mut run, "heal", 1_000);

    let lost = panel(&run, 0);
    assert!(lost.contains("Your completed requests: 0"), "{lost}");
    assert!(lost.contains("Last result: Your write x = 4 is lost"));
    assert!(panel(&run, 1).ends_with("Client 1’s write x = 5 succeeds"));

    // The first copy succeeds, and the second changes nothing.
    for _ in 0..2 {
        act(&mut run, "duplicate request", 1_000);
        let resent = panel(&run, 0);
        assert!(resent.contains("Your completed requests: 1"), "{resent}");
        assert!(resent.ends_with("Your write x = 4 succeeds"), "{resent}");
    }
}

#[test]
fn the_writes_of_a_script_are_not_results_of_the_user() {
    let mut run = start("servers 3\nat 1s write a=1", 1);
    run.seek_time(END);
    let text = panel(&run, 0);
    assert!(text.contains("requests: 0") && !text.contains("Last"));
}
