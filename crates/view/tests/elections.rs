//! Compares what the status and the health check say about a quorum with what the cluster then
//! does, after crashes in the middle of a membership change.

use std::fmt::Write as _;
use std::ops::Range;

use raftworks_scenario::analysis::health_check::{HealthNote, QuorumKind, health_check};
use raftworks_scenario::{ScenarioWorld, parse_action};
use raftworks_sim::{Action, Host, ServerId, Time};
use raftworks_view::explain::status::{Claim, cluster_status};
use raftworks_view::panels::members::{MemberRole, members};

use crate::claims::runs::Rng;
use crate::first_picture::run_of;

const NO_MAJORITY: Option<HealthNote> = Some(HealthNote::LeavesNo(QuorumKind::Majority));
/// The time by which a random scenario has healed its links, and delivered what was in flight.
const HEALED_MS: u64 = 700;
/// The time that a cluster gets to elect a leader, which is many election timeouts.
const ELECTION_US: u64 = 5_000_000;

fn world_at(text: &str, time_ms: u64) -> ScenarioWorld {
    let mut run = run_of(text);
    run.seek_time(Time(1_000 * time_ms));
    run.world().clone()
}

fn crash(id: ServerId) -> Action {
    Action::Crash(id.into())
}

#[test]
fn a_leader_keeps_its_quorum_if_it_only_overestimates_its_followers() {
    let text = "servers 3\nrule match-acknowledged off\nclient every 2ms\nat 10ms campaign 1\n";
    let mut run = run_of(text);
    for time_ms in (200..1_000).step_by(7) {
        run.seek_time(Time(1_000 * time_ms));
        let claims = cluster_status(run.world()).claims;
        assert!(claims.contains(&Claim::Leads(ServerId(1))), "{claims:?}");
    }
}

#[test]
fn a_removal_that_only_a_crashed_server_has_does_not_count() {
    let text = "servers 4\nat 10ms campaign 1\nat 1s isolate 1\nat 1010ms remove 2 by 1\n\
                at 1100ms crash 1\nat 1200ms heal\n";
    let world = world_at(text, 3_000);
    assert_eq!(health_check(&world, &[crash(ServerId(2))]), NO_MAJORITY);

    let world = world_at(&format!("{text}at 500ms crash 4\n"), 3_000);
    let roles = members(&world).roles;
    assert!(
        roles.contains(&(ServerId(2), MemberRole::Voter)),
        "{roles:?}"
    );
}

#[test]
fn a_paused_leader_counts_as_little_as_a_crashed_one() {
    let [paused, crashed] = ["pause", "crash"].map(|fault| {
        let text = format!(
            "servers 4\nat 10ms campaign 1\nat 500ms crash 4\nat 1s isolate 1\n\
             at 1010ms remove 3 by 1\nat 1100ms {fault} 1\nat 1200ms heal\n"
        );
        members(&world_at(&text, 2_900))
    });
    assert_eq!((paused.quorums.election, paused.roles), (3, crashed.roles));
}

#[test]
fn a_snapshot_does_not_supersede_the_configuration_in_it() {
    let text = "servers 3\nat 10ms campaign 1\nat 400ms snapshot all\nat 500ms crash 3\n\
                at 1s isolate 1\nat 1010ms remove 3 by 1\nat 1100ms crash 1\nat 1200ms heal\n";
    assert_eq!(
        cluster_status(&world_at(text, 3_000)).reason,
        "One of three voters is running. An election needs two."
    );
}

#[test]
fn a_removal_that_only_a_learner_has_does_not_count() {
    let text = "servers 5\nmembers 1 2 3 4 learners 5\nat 10ms campaign 1\nat 500ms crash 4\n\
                at 1s cut 1 -> 2 3\nat 1010ms remove 4\nat 1100ms crash 1\nat 1200ms heal\n";
    assert_eq!(
        cluster_status(&world_at(text, 5_000)).reason,
        "Two of four voters are running. An election needs three."
    );
}

#[test]
fn a_configuration_whose_server_cannot_win_does_not_count() {
    let text = "servers 4\nmembers 1 2 3 learners 4\nat 10ms campaign 1\nat 500ms cut 1 -> 3\n\
                at 500ms cut 1 -> 4\nat 510ms add voter 4 by 1\nat 535ms crash 1\nat 536ms heal\n\
                at 540ms crash 4\n";
    let before = world_at(text, 539);
    assert_eq!(health_check(&before, &[crash(ServerId(4))]), NO_MAJORITY);
    assert_eq!(
        cluster_status(&world_at(text, 8_000)).reason,
        "Two of four voters are running. An election needs three."
    );
}

/// Returns a scenario in which S1 starts membership changes among cuts, and most often stops.
fn random_scenario(seed: u64) -> String {
    let mut rng = Rng::new(seed);
    let servers = rng.between(4, 6);
    let voters = rng.between(2, servers - 1);
    let list = |ids: Range<u64>| ids.map(|id| id.to_string()).collect::<Vec<_>>().join(" ");
    let mut text = format!(
        "seed {seed}\nservers {servers}\nlatency 2ms\nmembers {} learners {}\n\
         option catch-up off\nat 10ms campaign 1\n",
        list(1..voters + 1),
        list(voters + 1..servers + 1),
    );

    let mut time_ms = 500;
    for _ in 0..rng.between(4, 9) {
        let [a, b] = [(); 2].map(|()| rng.between(2, servers).to_string());
        let action = rng.pick(
            "cut 1 -> A; cut 1 -> A; cut 1 -> A; cut A -> 1; crash A; crash A; remove A by 1; \
             remove 1 by 1; add voter A by 1; add learner A by 1; reconfigure 1 A; write x=B to 1; \
             snapshot all",
        );
        time_ms += rng.between(0, 12);
        let action = action.replace('A', &a).replace('B', &b);
        writeln!(text, "at {time_ms}ms {action}").unwrap();
    }

    let last = rng.pick("crash 1; crash 1; pause 1; heal");
    write!(text, "at 630ms {last}\nat 631ms heal\n").unwrap();
    text
}

/// Returns whether a write is committed once the cluster has had time for an election.
fn gets_leader(world: &ScenarioWorld) -> bool {
    let mut world = world.clone();
    let run_for = |world: &mut ScenarioWorld, duration_us| {
        let end = world.now().after_us(duration_us);
        while world.next_time().is_some_and(|next| next <= end) {
            world.step();
        }
    };

    run_for(&mut world, ELECTION_US);

    // A removed server may depose each leader in turn (§6), so one write could miss them all.
    let write = parse_action("write probe=1 to leader").unwrap();
    let has_write = |host: &Host| host.store().values().any(|(key, _)| key == "probe");
    (0..20).any(|_| {
        world.act(world.now(), write.clone());
        run_for(&mut world, ELECTION_US / 20);
        world.hosts().iter().any(has_write)
    })
}

fn check_seeds(seeds: Range<u64>) {
    // The number of times that the status showed enough voters or too few, and that Crash warned.
    let [mut enough, mut too_few, mut warnings] = [0; 3];
    for seed in seeds.clone() {
        let text = random_scenario(seed);
        let world = world_at(&text, HEALED_MS);
        let recovers = gets_leader(&world);

        for claim in cluster_status(&world).claims {
            if let Claim::Running {
                running, needed, ..
            } = claim
            {
                assert_eq!(running >= needed, recovers, "{claim:?} after\n{text}");
                *if recovers { &mut enough } else { &mut too_few } += 1;

                // The membership panel and the table of servers show the voters that were counted.
                let roles = members(&world).roles;
                let is_running_voter = |(id, role): &&(ServerId, MemberRole)| {
                    *role == MemberRole::Voter && world.host(*id).is_some_and(Host::is_running)
                };
                let shown = roles.iter().filter(is_running_voter).count();
                assert_eq!(shown, running, "{roles:?} after\n{text}");
            }
        }

        for host in world.hosts().iter().filter(|host| host.is_running()) {
            let mut after = world.clone();
            after.act(world.now(), crash(host.id()));
            let is_fatal = recovers && !gets_leader(&after);

            let note = health_check(&world, &[crash(host.id())]);
            let warns = matches!(note, Some(HealthNote::LeavesNo(_)));
            assert_eq!(warns, is_fatal, "crash {} after\n{text}", host.id());
            warnings += u64::from(warns);
        }
    }

    let rarest = enough.min(too_few).min(warnings);
    assert!(
        10 * rarest > seeds.end - seeds.start,
        "{enough}, {too_few}, {warnings}"
    );
}

#[test]
fn the_status_and_the_warning_agree_with_the_election() {
    check_seeds(0..150);
}

mod slow {
    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn the_status_and_the_warning_agree_with_many_elections() {
        super::check_seeds(150..2_000);
    }
}
