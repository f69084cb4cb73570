//! Tests the clients on the sides of a partition, and what the history says about their writes.

use raftworks_scenario::significant::{SideWrite, WriteFate};
use raftworks_scenario::{Run, ScenarioWorld, parse_action};
use raftworks_sim::{Action, ClientId, Command, Host, Index, Time};
use raftworks_view::app::commands::{UiCommand, client_buttons, confine_user, next_write, search};
use raftworks_view::app::sandbox::new_cluster;

use crate::journal::{assert_never, assert_story};

pub(crate) fn act(run: &mut Run, text: &str) {
    run.act(run.world().now(), parse_action(text).unwrap());
    if let Some(action) = confine_user(run.world()) {
        run.act(run.world().now(), action);
    }
}

pub(crate) fn press(run: &mut Run, client: usize) {
    let buttons = client_buttons(run.world());
    let UiCommand::Act(actions) = buttons[client % buttons.len()].write.clone() else {
        panic!("a client's button acts on the cluster");
    };
    for action in actions {
        run.act(run.world().now(), action);
    }
}

pub(crate) fn wait(run: &mut Run, duration_ms: u64) {
    run.seek_time(run.world().now().after_us(1_000 * duration_ms));
}

#[test]
fn the_minority_write_waits_and_is_lost_after_healing() {
    let mut run = new_cluster(5).run;
    act(&mut run, "partition leader follower | rest drop-in-flight");
    wait(&mut run, 1_000);
    press(&mut run, 0);
    press(&mut run, 1);
    // Far longer than the client's timeout.
    wait(&mut run, 5_000);

    assert_story(
        &run,
        &[
            "Your write x = 4 is sent to S1",
            "Your write x = 4 waits in S1’s log: no quorum",
            "Client 1’s write x = 5 succeeds",
        ],
    );
    assert_never(&run, "tries again at");
    assert_eq!(next_write(run.world()).1, "6");

    act(&mut run, "heal");
    wait(&mut run, 2_000);
    assert_story(&run, &["Your write x = 4 is lost"]);
    assert_eq!(run.world().overwritten_entries().len(), 2);

    act(&mut run, "crash follower");
    assert_eq!(run.world().overwritten_entries(), []);
    assert_eq!(client_buttons(run.world()).len(), 1);
}

/// Returns the sides that the buttons name, in their order.
fn button_sides(run: &Run) -> Vec<String> {
    let buttons = client_buttons(run.world()).into_iter();
    buttons.filter_map(|buttons| buttons.side).collect()
}

#[test]
fn every_side_has_buttons_and_a_client_of_its_own() {
    for (partition, sides) in [
        ("1 | 2 3 | 4 5", &["S1", "S2 S3", "S4 S5"][..]),
        ("1 | 2 | 3 | 4 5", &["S1", "S4 S5", "S2", "S3"]),
    ] {
        for has_load in [false, true] {
            let mut run = new_cluster(5).run;
            act(&mut run, &format!("partition {partition}"));
            if has_load {
                act(&mut run, "load on");
            }

            // The last side is first to need a new client.
            let mut senders = Vec::new();
            for position in (0..sides.len()).rev() {
                let sender = client_buttons(run.world())[position].client;
                press(&mut run, position);
                assert_eq!(button_sides(&run), sides);
                assert_eq!(client_buttons(run.world())[position].client, sender);

                let [request] = run.world().clients()[sender.0 as usize].in_flight() else {
                    panic!("{sender:?} has not sent exactly one request in {partition}");
                };
                assert!(sides[position].contains(&format!("S{}", request.home().unwrap())));
                senders.push(sender);
            }
            assert_eq!(senders.last(), Some(&ClientId::USER));
        }
    }
}

#[test]
fn the_requests_of_very_many_sides_can_be_saved() {
    let mut run = new_cluster(40).run;
    let groups: Vec<String> = (1..=40).map(|id| id.to_string()).collect();
    act(&mut run, &format!("partition {}", groups.join(" | ")));
    for position in 0..40 {
        press(&mut run, position);
    }
    for saved in run.actions() {
        let text = saved.action.to_string();
        parse_action(&text).expect(&text);
    }
}

#[test]
fn a_typed_write_does_not_wait_behind_an_unanswered_one() {
    let mut run = new_cluster(5).run;
    act(&mut run, "isolate leader");
    act(&mut run, "write x=4 to 1 from client 0");
    act(&mut run, "crash leader");
    act(&mut run, "heal");

    let typed = search(run.world(), &[], "write y=7").items.remove(0);
    let UiCommand::Act(actions) = typed.command else {
        panic!("a typed line acts on the cluster");
    };
    for action in actions {
        run.act(run.world().now(), action);
    }
    wait(&mut run, 3_000);

    assert!(
        run.world()
            .hosts()
            .iter()
            .any(|host| host.store().get("y") == Some("7"))
    );
}

#[test]
fn a_busy_or_unknown_client_sends_nothing() {
    let mut run = new_cluster(3).run;
    act(&mut run, "crash 1");
    act(&mut run, "write x=4 to 1 from client 1");

    for refused in [
        "write x=5 to 2 from client 1",
        "write x=5 to 2 from client 3",
        "abandon from client 2",
    ] {
        assert!(
            !run.world().has_effect(&parse_action(refused).unwrap()),
            "{refused}"
        );
    }
    assert!(run.world().has_effect(&Action::Abandon(ClientId(1))));
}

/// Returns the index of the entry that contains `write`, searching the whole log.
fn index_of(host: &Host, write: &SideWrite) -> Option<Index> {
    let log = host.node().log();
    let is_write = |command: &Command| {
        (command.client(), command.sequence()) == (write.client, write.sequence)
    };

    log.range(Index(1), log.last().index)
        .find(|entry| entry.command().is_some_and(is_write))
        .map(|entry| entry.index)
}

fn has_true_fate(world: &ScenarioWorld, write: &SideWrite, fate: WriteFate) -> bool {
    let hosts = world.hosts();
    let copies = hosts
        .iter()
        .filter_map(|host| index_of(host, write))
        .count();
    let is_applied = hosts
        .iter()
        .any(|host| index_of(host, write).is_some_and(|index| index <= host.node().last_applied()));

    match fate {
        WriteFate::Unknown | WriteFate::Lost => !is_applied,
        WriteFate::Expired => false,
        WriteFate::Refused => copies == 0,
        WriteFate::Applied => copies >= 3,
    }
}

/// Compares each write's fate with a search of the logs, after every event of random experiments.
#[test]
fn reported_fates_are_true() {
    const FAULTS: [&str; 8] = [
        "partition 1 2 | rest drop-in-flight",
        "partition leader follower | rest",
        "isolate leader",
        "heal",
        "heal",
        "crash leader",
        "restart down",
        "timeout follower",
    ];

    let mut seen = Vec::new();
    for seed in 1..=60_u64 {
        let mut run = new_cluster(5).run;
        let mut state = seed;
        let mut random = move |end: usize| {
            state = state
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1);
            (state >> 33) as usize % end
        };

        let mut lost: Vec<(ClientId, u64)> = Vec::new();
        for _ in 0..30 {
            if random(2) == 0 {
                act(&mut run, FAULTS[random(FAULTS.len())]);
            } else {
                let sender = format!("from client {}", random(2));
                act(&mut run, &format!("abandon {sender}"));
                act(
                    &mut run,
                    &format!("write x=1 to {} {sender}", 1 + random(5)),
                );
            }

            let until = Time(run.world().now().0 + [3_000, 30_000, 400_000][random(3)]);
            while run.next_event_by(until).is_some() {
                let world = run.world();
                for write in &world.side_clients().unwrap().writes {
                    let Some(fate) = world.fate(write.client, write.sequence) else {
                        continue;
                    };
                    let is_true = has_true_fate(world, write, fate);
                    assert!(is_true, "seed {seed}: {write:?} is {fate:?}");
                    if !seen.contains(&fate) {
                        seen.push(fate);
                    }
                    if fate == WriteFate::Lost {
                        lost.push((write.client, write.sequence));
                    }
                }
            }
        }

        assert_eq!(run.world().violations(), [], "seed {seed}");
        for (client, sequence) in lost {
            let record = run
                .world()
                .history()
                .get_by_sequence(client, sequence)
                .unwrap();
            assert!(
                record.effect.is_none(),
                "seed {seed}: a lost write was applied"
            );
        }
    }

    assert_eq!(seen.len(), 4, "{seen:?}");
}

#[test]
fn a_write_from_before_the_partition_is_not_retried_on_the_other_side() {
    for request in ["write x=4", "submit write x=4"] {
        for delay_ms in [0, 5, 12] {
            let mut run = new_cluster(5).run;
            act(&mut run, request);
            wait(&mut run, delay_ms);
            act(&mut run, "isolate leader drop-in-flight");
            wait(&mut run, 3_000);
            assert_never(&run, "tries again at");

            act(&mut run, "heal");
            wait(&mut run, 2_000);
            assert_story(&run, &["Your write x = 4 is lost"]);
        }
    }
}

#[test]
fn an_isolated_leader_refuses_a_read() {
    let mut run = new_cluster(5).run;
    act(&mut run, "isolate 1");
    act(&mut run, "submit read x");
    wait(&mut run, 2_000);
    assert_story(&run, &["S1 refuses your read of x"]);
    assert!(run.world().clients()[0].current().is_none());
}
