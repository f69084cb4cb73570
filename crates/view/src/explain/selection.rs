//! The headline and the sentences about a selected server, link, message or client.
//!
//! For example: "S4 has a stuck disk. Entry 5 is in its log, but not on its disk. S4 follows S1."

use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::analysis::faults::{ActiveFault, ServerFault, active_faults};
use raftworks_sim::{Address, ClientId, DeliveryOutcome, Host, MessageId, Role, ServerId, Time};

use super::status::{Claim, cluster_status};
use crate::controls::is_isolated;
use crate::panels::members::{MemberRole, effective_configuration, member_role};
use crate::panels::upcoming::is_receiver_down;
use crate::selection::Selection;
use crate::setup::is_setup_write;
use crate::{describe, i18n, t};

/// The number of characters that fit between the headline and the buttons.
const MAX_DETAILS_CHARS: usize = 140;

/// Returns the headline and the details about `selection` at the time `now`.
pub fn selection_caption(
    world: &ScenarioWorld,
    now: Time,
    selection: Selection,
) -> (String, String) {
    let sentences = match selection {
        Selection::Server(id) => world.host(id).map(|host| server(world, host, now)),
        Selection::Link(a, b) => link(world, a, b),
        Selection::Message(id) => Some(message(world, id, now)),
        Selection::Client(id) => client(world, id),
        Selection::Cluster | Selection::Nothing => Some(vec![t!("command-settings").to_owned()]),
    };
    let Some([headline, rest @ ..]) = sentences.as_deref() else {
        return (t!("selected-not-yet").to_owned(), String::new());
    };

    // The most important sentences come first.
    let mut details = rest.to_vec();
    while details.len() > 1 && details.join(" ").chars().count() > MAX_DETAILS_CHARS {
        details.pop();
    }
    (headline.clone(), details.join(" "))
}

fn server(world: &ScenarioWorld, host: &Host, now: Time) -> Vec<String> {
    let id = host.id();
    let faults = server_faults(world, host);
    let mut sentences: Vec<String> = faults
        .iter()
        .map(|fault| Claim::Servers(*fault, vec![id]).text())
        .collect();
    if is_isolated(world, id) {
        sentences.push(Claim::Isolated(vec![id]).text());
    }
    let is_faulty = !sentences.is_empty();

    // A healthy disk lags too, but too briefly for anyone to read about it.
    let has_lagging_disk = faults.iter().any(|fault| {
        matches!(
            fault,
            ServerFault::DiskStuck | ServerFault::DiskFull | ServerFault::DiskSlow
        )
    });
    if host.is_up() && has_lagging_disk {
        sentences.extend(unstored_entries(host));
    }
    if host.is_up() {
        sentences.push(role(world, host));
    }

    for sentence in consequences(world, host, is_faulty) {
        if !sentences.contains(&sentence) {
            sentences.push(sentence);
        }
    }
    if host.is_up() {
        sentences.extend(progress(host, now));
    }
    sentences
}

/// Returns the parts of the cluster's status that say what a fault has led to. They are repeated
/// here because the status is hidden while a server is selected.
fn consequences(world: &ScenarioWorld, host: &Host, is_faulty: bool) -> Vec<String> {
    // Another implementation need not report the state that the status relies on.
    if world.capabilities().is_some() {
        return Vec::new();
    }

    let is_relevant = |claim: &&Claim| match claim {
        Claim::CannotStoreWrites(_)
        | Claim::AwaitsFirstCommit(_)
        | Claim::NoLeader
        | Claim::NoRunningLeader
        | Claim::Violated(..) => true,
        Claim::Leads(leader) => {
            *leader != host.id() && (!host.is_up() || host.node().leader() != Some(*leader))
        }
        Claim::Available { .. } | Claim::Running { .. } => is_faulty,
        _ => false,
    };
    cluster_status(world)
        .claims
        .iter()
        .filter(is_relevant)
        .map(Claim::text)
        .collect()
}

fn server_faults(world: &ScenarioWorld, host: &Host) -> Vec<ServerFault> {
    let mut faults = Vec::new();
    // The active faults omit a server that is not a member.
    if !host.is_up() {
        faults.push(ServerFault::Down);
    } else if host.is_paused() {
        faults.push(ServerFault::Paused);
    }

    for active in active_faults(world) {
        if let ActiveFault::Servers(fault, ids) = active
            && ids.contains(&host.id())
            && !faults.contains(&fault)
        {
            faults.push(fault);
        }
    }
    faults
}

fn unstored_entries(host: &Host) -> Option<String> {
    let first = host.disk().last().index.0 + 1;
    let last = host.node().log().last().index.0;
    // The contents of an external node's disk are opaque.
    if host.node().is_external() || first > last {
        return None;
    }
    Some(t!(
        "selected-unstored",
        count = last - first + 1,
        first,
        last
    ))
}

fn role(world: &ScenarioWorld, host: &Host) -> String {
    let node = host.node();
    let server = host.id();
    if !node.reports_status() {
        return t!("selected-unreported", server);
    }

    let membership =
        effective_configuration(world).map(|configuration| member_role(configuration, server));
    match (node.role(), membership, node.leader()) {
        (Role::Leader, ..) => t!("selected-leader", server, term = node.term()),
        (Role::Candidate, ..) => t!("selected-candidate", server),
        (Role::PreCandidate, ..) => t!("selected-pre-candidate", server),
        (_, Some(MemberRole::NonMember), _) => t!("selected-non-member", server),
        (_, Some(MemberRole::Learner), _) => t!("selected-learner", server),
        (_, _, Some(leader)) => t!("selected-follows", server, leader),
        (_, _, None) => t!("selected-follower", server),
    }
}

/// Describes the snapshot, the lease and the commit index of a server that is up.
fn progress(host: &Host, now: Time) -> Vec<String> {
    let node = host.node();
    let server = host.id();
    let mut sentences = Vec::new();
    if let Some(snapshot) = node.snapshot() {
        sentences.push(t!("selected-snapshot", server, index = snapshot.last.index));
    }
    if let Some(until) = node.lease_until() {
        // The leader uses its own clock, however wrong that is.
        sentences.push(if host.clock().local_time(now) < until {
            t!("selected-lease", server)
        } else {
            t!("selected-lease-expired", server)
        });
    }
    if node.reports_status() && node.commit_index().0 > 0 {
        sentences.push(t!(
            "selected-committed",
            server,
            index = node.commit_index()
        ));
    }
    sentences
}

fn link(world: &ScenarioWorld, a: ServerId, b: ServerId) -> Option<Vec<String>> {
    let mut sentences = vec![t!("inspector-link-title", a, b)];
    for (from, to) in [(a, b), (b, a)] {
        let link = world.link(from, to)?;
        sentences.push(if link.clogged {
            t!("selected-link-clogged", from, to)
        } else if link.cut {
            t!("selected-link-cut", from, to)
        } else if link.flaps.is_some() {
            t!("selected-link-flapping", from, to)
        } else {
            t!("selected-link-open", from, to)
        });
    }
    Some(sentences)
}

fn message(world: &ScenarioWorld, id: MessageId, now: Time) -> Vec<String> {
    let fate = match world.in_flight_message(id) {
        None => t!("selected-gone").to_owned(),
        Some(message) if message.held_at.is_some() => t!("selected-held").to_owned(),
        Some(message) if message.outcome != DeliveryOutcome::Arrives => {
            describe::capitalize(describe::delivery_name(message.outcome)) + "."
        }
        Some(message) if message.arrives_at < now => match id.to {
            Address::Server(server) if world.host(server).is_some_and(Host::is_paused) => {
                t!("selected-waits-for-resume", server)
            }
            _ => t!("selected-queued").to_owned(),
        },
        Some(message) if is_receiver_down(world, message) => t!(
            "selected-receiver-down",
            time = i18n::time(message.arrives_at.0)
        ),
        Some(message) => t!("selected-due", time = i18n::time(message.arrives_at.0)),
    };

    let (from, to) = (describe::address(id.from), describe::address(id.to));
    let route = match world.in_flight_message(id) {
        Some(message) if message.tampering.is_some() => t!("selected-tampered", from, to),
        _ => t!("selected-route", from, to),
    };
    vec![
        describe::capitalize(describe::message_name(id.kind)),
        route,
        fate,
    ]
}

fn client(world: &ScenarioWorld, id: u32) -> Option<Vec<String>> {
    let sender = world.clients().get(id as usize)?;
    let pending = sender.in_flight().iter().find(|operation| {
        !is_setup_write(world.scenario(), sender, operation.invocation.sequence())
    });
    let client = describe::client_name(id);
    Some(match pending {
        _ if describe::is_steady_load(world, id) => vec![t!("selected-steady-load", client)],
        _ if !world.is_manual_client(ClientId(id)) => vec![t!("selected-generates", client)],
        None => vec![t!("selected-idle", client)],
        Some(operation) => vec![
            t!("selected-waiting", client),
            t!(
                "selected-pending",
                request = describe::request(&operation.invocation)
            ),
        ],
    })
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::{Run, parse_action};

    use super::*;
    use crate::run_of;

    /// Returns a cluster that has elected S1, after one second. Semicolons separate the `lines`.
    fn cluster(lines: &str) -> Run {
        let text = format!("servers 3;latency 10ms;at 1ms campaign 1;{lines}");
        run_of(&text.replace(';', "\n"), 1_000_000)
    }

    #[test]
    fn a_message_is_never_due_in_the_past() {
        for (fault, fate) in [
            ("pause 2", "It waits until S2 resumes."),
            (
                "slow 2 900ms",
                "It has arrived, and has not been processed yet.",
            ),
        ] {
            let run = cluster(&format!("at 500ms {fault}"));
            let world = run.world();
            let oldest = world
                .in_flight_messages()
                .min_by_key(|message| message.sent_at);
            assert_eq!(message(world, oldest.unwrap().id, world.now())[2], fate);
        }
    }

    #[test]
    fn a_forged_message_is_not_attributed_to_a_server() {
        let run = cluster("at 1s forge vote-request from 2 to 3");
        let world = run.world();
        let mut messages = world.in_flight_messages();
        let forged = messages.find(|message| message.tampering.is_some());
        assert_eq!(
            message(world, forged.unwrap().id, world.now())[1],
            "From an attacker to S3, in the name of S2."
        );
    }

    #[track_caller]
    fn assert_caption(run: &Run, selection: Selection, start: &str) {
        let (headline, details) = selection_caption(run.world(), run.world().now(), selection);
        let caption = format!("{headline} | {details}");
        assert!(caption.starts_with(start), "{caption}");
    }

    #[test]
    fn a_server_is_described_by_its_faults_and_then_its_role() {
        let stuck = "at 500ms disk 2 stuck;then write x=1";
        for (lines, id, caption) in [
            (
                "",
                1,
                "S1 leads term 1. | S1 considers its log committed up to entry 1.",
            ),
            (
                "at 1s snapshot 2",
                2,
                "S2 follows S1. | S2 has a snapshot up to entry 1.",
            ),
            ("at 1s crash 2;then restart 2", 2, "S2 is a follower. |"),
            ("at 1s campaign 2", 2, "S2 is a candidate. |"),
            (
                "option pre-vote on;at 1s timeout 2",
                2,
                "S2 is holding a pre-vote. |",
            ),
            ("members 1 3 learners 2", 2, "S2 is a learner. |"),
            ("members 1 3", 2, "S2 is not a member. |"),
            (
                "members 1 3;at 1s pause 2",
                2,
                "S2 is paused. | S2 is not a member.",
            ),
            ("at 1s crash 2", 2, "S2 is down. | S1 is the leader."),
            ("at 1s isolate 2", 2, "S2 is isolated. | S2 follows S1."),
            (
                stuck,
                2,
                "S2 has a stuck disk. | Entry 2 is in its log, but not on its disk. S2 follows S1. \
                 Two of three voters are available to S1.",
            ),
            (
                &format!("{stuck};then write x=2"),
                2,
                "S2 has a stuck disk. | Entries 2 to 3 are",
            ),
            ("", 4, "This does not exist yet. |"),
        ] {
            assert_caption(&cluster(lines), Selection::Server(ServerId(id)), caption);
        }
    }

    #[test]
    fn a_lease_follows_the_clock_of_the_leader() {
        for (rate, sentence) in [
            ("100%", "S1's lease has expired."),
            ("10%", "By its own clock, S1 holds a lease."),
        ] {
            let run = cluster(&format!(
                "option lease drift 1%;server 2 campaign off;server 3 campaign off;\
                 at 700ms clock 1 rate {rate};then isolate 1"
            ));
            assert_eq!(
                progress(&run.world().hosts()[0], Time(1_000_000))[0],
                sentence
            );
        }
    }

    #[test]
    fn each_direction_of_a_link_is_described() {
        for (action, forward) in [
            ("cut 2 -> 3", "is cut"),
            ("clog 2 -> 3", "holds back all messages"),
            ("flap 2 -> 3 every 1s up 50%", "goes down periodically"),
        ] {
            let run = cluster(&format!("at 1s {action}"));
            let caption =
                format!("Link between S2 and S3 | S2 → S3 {forward}. S3 → S2 is connected.");
            assert_caption(&run, Selection::Link(ServerId(2), ServerId(3)), &caption);
        }
    }

    #[test]
    fn a_message_has_its_real_name_and_shows_a_delay() {
        let mut run = run_of(
            "servers 2\nlatency 10ms\ndisk 1ms\nat 1ms campaign 1",
            5_000,
        );
        let id = run.world().in_flight_messages().next().unwrap().id;
        for (action, fate) in [
            (format!("delay {id} by 100ms"), "It is due at 0.112 s."),
            (
                "crash 2".to_owned(),
                "It is due at 0.112 s, but its receiver is down.",
            ),
            (format!("hold {id}"), "It is being held."),
            (format!("drop {id}"), "It is not in flight at this time."),
        ] {
            run.act(Time(5_000), parse_action(&action).unwrap());
            let caption = format!("RequestVote | From S1 to S2. {fate}");
            assert_caption(&run, Selection::Message(id), &caption);
        }
    }

    #[test]
    fn a_client_is_idle_waiting_or_generating_load() {
        for (lines, id, caption) in [
            ("", 0, "Your client is idle."),
            (
                "at 1s write x=4",
                0,
                "Your client is waiting. | Its write x = 4 has no result yet.",
            ),
            ("client pause 1s", 1, "Client 1 generates load."),
        ] {
            assert_caption(&cluster(lines), Selection::Client(id), caption);
        }
    }
}
