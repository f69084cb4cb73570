//! Checks the quorum lab's claims by simulation, on random clusters with random faults.
//!
//! The oracles inject failures into a fork and try to write, or press the lab's buttons and watch
//! the result. They use none of the lab's analysis.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_labs::quorum::membership_plan::{ChangeStrategy, plan};
use raftworks_labs::quorum::placement::rank_leaders;
use raftworks_labs::quorum::state::{
    ClusterState, ElectionObstacles, Outage, assumes_equal_logs, depends_on_chance,
};
use raftworks_labs::quorum::tolerance::QuorumSystem;
use raftworks_labs::quorum::view::{
    LabButton, QuorumCache, QuorumLabView, QuorumQuestion, quorum_lab_view, voter_advice,
};
use raftworks_scenario::{ScenarioWorld, parse_action};
use raftworks_sim::{
    Action, Configuration, DiskState, EventKind, Host, Note, Quorums, Role, ServerId, VoteRefusal,
};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::UiChange;
use raftworks_view::panels::members::effective_configuration;

use crate::clusters::{Rng, cluster_seeds, random_cluster, random_cluster_text};

/// A copy of a cluster, with the commands that reproduce it.
#[derive(Clone)]
struct Fork {
    world: ScenarioWorld,
    history: String,
}

impl Fork {
    fn timeout_us(&self) -> u64 {
        self.world.settings().election_timeout.max_us
    }

    /// Performs an action, and returns whether the cluster accepted it.
    fn perform(&mut self, action: Action) -> bool {
        let now = self.world.now();
        self.history = format!("{}at {}us {action}\n", self.history, now.0);
        matches!(
            self.world.act(now, action).kind,
            EventKind::Acted { skipped: None, .. }
        )
    }

    fn act(&mut self, action: &str) {
        self.perform(parse_action(action).unwrap());
    }

    fn press(&mut self, button: &LabButton) -> bool {
        let UiCommand::Act(actions) = &button.command else {
            panic!("{button:?}");
        };
        actions.iter().all(|action| self.perform(action.clone()))
    }

    /// Runs until `condition` holds, for at most this many election timeouts.
    fn wait_for(
        &mut self,
        timeouts: u64,
        mut condition: impl FnMut(&ScenarioWorld) -> bool,
    ) -> bool {
        let until = self.world.now().after_us(timeouts * self.timeout_us());
        while !condition(&self.world) {
            if self.world.next_event_by(until).is_none() {
                return false;
            }
        }
        true
    }

    fn wait(&mut self, timeouts: u64) {
        self.wait_for(timeouts, |_| false);
    }

    /// Returns whether a write is applied in this many tries, after the cluster has settled.
    fn completes_a_write(mut self, tries: u64) -> bool {
        self.wait(10);
        (0..tries).any(|_| {
            let Some(id) = self.world.leader() else {
                self.wait(1);
                return false;
            };
            let last = host(&self.world, id).node().log().last().index;
            for action in ["abandon", &format!("write probe=1 to {id}")] {
                self.world
                    .act(self.world.now(), parse_action(action).unwrap());
            }
            self.wait_for(2, |world| host(world, id).node().last_applied() > last)
        })
    }

    /// Checks the claim that writes do or do not complete once `crashed` have failed.
    fn confirms(&self, crashed: &[ServerId], is_available: bool) -> bool {
        let mut fork = self.clone();
        if !crashed.is_empty() && assumes_equal_logs(&self.world) {
            fork.wait_for(3, have_followers_caught_up);
        }
        for id in crashed {
            fork.act(&format!("crash {id}"));
        }
        fork.completes_a_write(if is_available { 200 } else { 15 }) == is_available
    }

    fn configuration(&self) -> Configuration {
        effective_configuration(&self.world).unwrap().clone()
    }

    fn running_voters(&self) -> Vec<ServerId> {
        let configuration = self.configuration();
        let running = self.world.hosts().iter().filter(|host| host.is_running());
        running
            .map(Host::id)
            .filter(|&id| configuration.is_voter(id))
            .collect()
    }

    fn ask(&self, question: &QuorumQuestion) -> QuorumLabView {
        quorum_lab_view(&self.world, question, &QuorumCache::default())
    }

    /// Returns whether the cluster has a leader and is not expected to lose it.
    fn is_steady(&self) -> bool {
        let mut fork = self.clone();
        let terms =
            |world: &ScenarioWorld| world.hosts().iter().map(|host| host.node().term()).max();
        let (leader, term) = (self.world.leader(), terms(&self.world));
        leader.is_some()
            && !depends_on_chance(&self.world)
            && !fork.wait_for(10, |world| world.leader() != leader || terms(world) != term)
    }

    /// Measures the leader's median time from appending a write to committing it.
    fn commit_latency_us(mut self) -> Option<u64> {
        let id = self.world.leader()?;
        let mut latencies = Vec::new();
        for _ in 0..41 {
            let node = |world: &ScenarioWorld| {
                let node = host(world, id).node();
                (node.log().last().index, node.commit_index())
            };
            let (before, _) = node(&self.world);
            self.act(&format!("write probe=1 to {id}"));
            self.wait_for(3, |world| node(world).0 > before)
                .then_some(())?;
            let start = self.world.now();
            self.wait_for(3, |world| node(world).1 > before)
                .then_some(())?;
            latencies.push(self.world.now().0 - start.0);
            self.wait(1);
        }
        latencies.sort_unstable();
        Some(latencies[latencies.len() / 2])
    }
}

fn host(world: &ScenarioWorld, id: ServerId) -> &Host {
    world.host(id).unwrap()
}

/// Returns whether every working server that is connected to the leader has the leader's log.
fn have_followers_caught_up(world: &ScenarioWorld) -> bool {
    let last = |host: &Host| host.node().log().last();
    let is_open = |from, to| world.link(from, to).is_none_or(|link| !link.cut);
    world.leader().is_none_or(|leader| {
        let follows = |host: &&Host| {
            let is_connected = is_open(leader, host.id()) && is_open(host.id(), leader);
            is_connected && is_working(host) && host.node().leader() == Some(leader)
        };
        let mut followers = world.hosts().iter().filter(follows);
        followers.all(|follower| last(follower) == last(host(world, leader)))
    })
}

fn is_working(host: &Host) -> bool {
    host.is_running() && host.disk().state() == DiskState::Healthy
}

/// Counts the claims of each kind, and collects those that are false.
#[derive(Default)]
struct Tally {
    checked: BTreeMap<&'static str, u64>,
    false_claims: Vec<String>,
}

impl Tally {
    fn record(
        &mut self,
        kind: &'static str,
        holds: bool,
        fork: &Fork,
        claim: &dyn std::fmt::Debug,
    ) {
        *self.checked.entry(kind).or_default() += 1;
        if !holds {
            let (now, history) = (fork.world.now().0, &fork.history);
            self.false_claims
                .push(format!("FALSE {kind} at {now}us: {claim:?}\n{history}"));
        }
    }
}

/// Runs `check` on each random cluster, once healthy and then after each of three random faults.
fn for_random_moments(kinds: &[&str], check: impl Fn(&mut Tally, &Fork, &mut Rng)) {
    let mut tally = Tally::default();
    for seed in cluster_seeds(16) {
        let (scenario, rng) = (Arc::new(random_cluster(seed)), &mut Rng::new(!seed));
        let mut fork = Fork {
            world: ScenarioWorld::new(Arc::clone(&scenario), scenario.seed),
            history: random_cluster_text(seed),
        };
        for _ in 0..4 {
            fork.wait(10);
            for _ in 0..rng.between(0, 50) {
                fork.world.step();
            }
            check(&mut tally, &fork, rng);
            inject_fault(&mut fork, rng);
            if rng.chance(30) {
                // The lab also answers for hypothetical faults, which have had no effect yet.
                check(&mut tally, &fork, rng);
            }
        }
    }
    println!("{:?}", tally.checked);
    let (count, claims) = (tally.false_claims.len(), tally.false_claims.join("\n"));
    assert!(count == 0, "{claims}\n{count} false claims");
    for kind in kinds {
        assert!(tally.checked.contains_key(kind), "no claim about {kind}");
    }
}

fn inject_fault(fork: &mut Fork, rng: &mut Rng) {
    let servers = fork.world.hosts().len() as u64;
    let leader = fork.world.leader().filter(|_| rng.chance(40));
    let a = leader.map_or_else(|| rng.between(1, servers), |id| id.0);
    let b = a % servers + 1;
    let far_us = fork.world.settings().election_timeout.min_us / 8;
    let actions = match rng.between(0, 11) {
        0 | 1 => format!("crash {a}"),
        2 => format!("pause {a}"),
        3 => format!("isolate {a}"),
        4 => format!("cut all -> {a}"),
        5 => format!("cut {a} -> all"),
        6 => format!("cut {a} -> {b}; cut {b} -> {a}"),
        7 => format!("cut {a} -> {b}"),
        8 => format!("disk {a} stuck"),
        9 => "restart down; heal".to_owned(),
        _ => format!("set {a} -> all latency {far_us}us; set all -> {a} latency {far_us}us"),
    };
    actions.split("; ").for_each(|action| fork.act(action));
}

/// Returns the subsets of `servers` that have `size` members.
fn subsets(servers: &[ServerId], size: usize) -> Vec<Vec<ServerId>> {
    let masks = (0..1_u32 << servers.len()).filter(|mask| mask.count_ones() as usize == size);
    let members = |mask: u32| {
        let inside = servers
            .iter()
            .enumerate()
            .filter(|(bit, _)| mask >> bit & 1 == 1);
        inside.map(|(_, id)| *id).collect()
    };
    masks.map(members).collect()
}

/// Checks that the cluster survives `failures` crashes: all combinations, or a sample of six.
fn survives(fork: &Fork, failures: usize, rng: &mut Rng) -> bool {
    let mut all = subsets(&fork.running_voters(), failures);
    all.sort_by_cached_key(|_| rng.between(0, 1_000));
    all.iter()
        .take(6)
        .all(|crashed| fork.confirms(crashed, true))
}

#[test]
fn fault_tolerance_matches_the_simulation() {
    let kinds = ["available", "unavailable", "tolerates", "critical"];
    for_random_moments(&kinds, |tally, fork, rng| {
        let quorums = QuorumSystem::of(&fork.configuration()).unwrap();
        let claim = ClusterState::of(&fork.world).assess(&quorums);
        let is_hedged = depends_on_chance(&fork.world);
        let tolerance = match &claim {
            Ok(_) | Err(Outage::BlockedLeader(_)) if is_hedged => return,
            Ok(tolerance) => tolerance,
            Err(_) => return tally.record("unavailable", fork.confirms(&[], false), fork, &claim),
        };
        tally.record("available", fork.confirms(&[], true), fork, &claim);
        if tolerance.remaining > 0 {
            tally.record(
                "tolerates",
                survives(fork, tolerance.remaining, rng),
                fork,
                &claim,
            );
            let mut larger = subsets(&fork.running_voters(), tolerance.remaining + 1).into_iter();
            let is_tight = larger.any(|crashed| fork.confirms(&crashed, false));
            return tally.record("tolerates no more", is_tight, fork, &claim);
        }
        for id in fork.running_voters() {
            let holds = fork.confirms(&[id], !tolerance.critical.contains(&id));
            tally.record("critical", holds, fork, &(id, &claim));
        }
    });
}

/// Starts an election on each server that is said to be unable to win, and counts the replies.
#[test]
fn reasons_for_not_winning_match_an_election() {
    for_random_moments(&["too few voters"], |tally, fork, _| {
        let claim = ElectionObstacles::of(&fork.world, &fork.running_voters());
        for &id in claim.log_behind.iter().chain(&claim.no_quorum) {
            // Stop the other clocks, so that no other election interferes.
            let mut election = fork.clone();
            for action in ["clock all rate 0%", &format!("timeout {id}")] {
                election.act(action);
            }
            let last = |world: &ScenarioWorld| host(world, id).node().log().last();
            let (mut has_won, mut is_refused, mut has_caught_up) = (false, false, false);
            let mut has_other_reason = false;
            election.wait_for(5, |world| {
                has_caught_up |= last(world) != last(&fork.world);
                has_won |= host(world, id).node().role() == Role::Leader;
                for (_, note) in &world.last_event().unwrap().notes {
                    if let Note::VoteRefused {
                        candidate, reason, ..
                    }
                    | Note::PreVoteRefused {
                        candidate, reason, ..
                    } = note
                        && *candidate == id
                    {
                        let is_about_logs = matches!(reason, VoteRefusal::LogBehind { .. });
                        is_refused |= is_about_logs;
                        // Other reasons, such as a live leader, are checked before the log.
                        has_other_reason |= !is_about_logs;
                    }
                }
                has_won || has_caught_up
            });
            if claim.no_quorum.contains(&id) {
                let node = host(&election.world, id).node();
                // A server with a stuck disk answers a pre-vote, but cannot vote.
                let replied = |voter| {
                    is_working(host(&fork.world, voter))
                        && node.votes().any(|(other, _)| other == voter)
                };
                let holds = !has_won && !node.configuration().is_quorum(replied);
                tally.record("too few voters", holds, fork, &(id, &claim));
            } else if !has_caught_up && !has_other_reason && !depends_on_chance(&fork.world) {
                tally.record("log behind", !has_won && is_refused, fork, &(id, &claim));
            }
        }
    });
}

/// Presses the button of each step until the voters are `target`, and checks each step's claim.
fn follow_plan(
    tally: &mut Tally,
    fork: &Fork,
    question: &QuorumQuestion,
    rng: &mut Rng,
) -> Option<Fork> {
    let QuorumQuestion::Members { target, strategy } = question else {
        panic!("{question:?}");
    };
    let state = ClusterState::of(&fork.world);
    let steps = plan(&fork.configuration(), target, *strategy, &state, 0.01).ok()?;
    let mut fork = fork.clone();
    for (index, step) in steps.iter().enumerate() {
        let Some(change) = step.change.clone() else {
            continue;
        };
        let action = Action::Change { change, by: None };
        let is_accepted = (0..50).any(|_| {
            let is_accepted = fork.clone().perform(action.clone()) && fork.perform(action.clone());
            fork.wait(3);
            is_accepted
        });
        tally.record("step is accepted", is_accepted, &fork, &(question, step));
        let result = steps.get(index + 1).filter(|next| next.change.is_none());
        let failures = result.unwrap_or(step).fault_tolerance;
        fork.wait(5);
        let holds = !is_accepted || survives(&fork, failures, rng);
        tally.record("step tolerates", holds, &fork, &(question, step));
        is_accepted.then_some(())?;
    }
    let is_done = fork.configuration().voters() == &target[..] && !fork.configuration().is_joint();
    tally.record("plan reaches the target", is_done, &fork, question);
    Some(fork)
}

#[test]
fn membership_plans_can_be_executed() {
    for_random_moments(&["step tolerates"], |tally, fork, rng| {
        let ids = fork.world.hosts().iter().map(Host::id);
        let target = ids.filter(|_| rng.chance(75)).collect();
        let strategy = rng.pick(&[ChangeStrategy::SingleServer, ChangeStrategy::JointConsensus]);
        if fork.is_steady() {
            follow_plan(
                tally,
                fork,
                &QuorumQuestion::Members { target, strategy },
                rng,
            );
        }
    });
}

/// Returns the probability that a majority of the voters is up and includes one that may lead.
fn availability(fork: &Fork, down: f64) -> f64 {
    let voters = fork.configuration().voters().to_vec();
    let may_lead = |id: &ServerId| host(&fork.world, *id).node().config().campaigns;
    let majorities = (voters.len() / 2 + 1..=voters.len()).flat_map(|size| subsets(&voters, size));
    let probability = |up: Vec<ServerId>| -> f64 {
        voters
            .iter()
            .map(|id| if up.contains(id) { 1.0 - down } else { down })
            .product()
    };
    majorities
        .filter(|up| up.iter().any(may_lead))
        .map(probability)
        .sum()
}

#[test]
fn advice_is_possible_and_improves_availability() {
    for_random_moments(&[], |tally, fork, rng| {
        let Some((text, button)) = voter_advice(&fork.world, 0.01).filter(|_| fork.is_steady())
        else {
            return;
        };
        let after = if let UiCommand::Ui(UiChange::SetLabState(state)) = &button.command {
            follow_plan(tally, fork, state.parameters.downcast_ref().unwrap(), rng)
        } else {
            let mut after = fork.clone();
            after.press(&button).then_some(after)
        };
        let holds = after.is_some_and(|after| {
            let (old, new) = (availability(fork, 0.01), availability(&after, 0.01));
            let numbers = || {
                text.split([' ', '%'])
                    .filter_map(|word| word.parse::<f64>().ok())
            };
            let is_quoted =
                |fraction: f64| numbers().any(|percent| (percent - 100.0 * fraction).abs() < 1e-4);
            new > old && is_quoted(old) && is_quoted(new) && after.confirms(&[], true)
        });
        tally.record("advice", holds, fork, &text);
    });
}

#[test]
fn quorum_sizes_are_safe_exactly_if_all_quorums_overlap() {
    for_random_moments(&["overlap", "sizes apply"], |tally, fork, rng| {
        let voters = fork.configuration().voters().to_vec();
        let mut size = || {
            rng.between(voters.len() as u64 / 2, voters.len() as u64)
                .max(1) as usize
        };
        let (election, commit) = (size(), size());
        let sizes = Quorums { election, commit };
        let view = fork.ask(&QuorumQuestion::Sizes(sizes));
        let others = [subsets(&voters, election), subsets(&voters, commit)].concat();
        let overlaps = |a: &Vec<ServerId>| others.iter().all(|b| a.iter().any(|id| b.contains(id)));
        let is_safe = subsets(&voters, election).iter().all(overlaps);
        tally.record("overlap", is_safe != view.overlay.is_unsafe, fork, &view);
        let is_offered = is_safe && view.disabled_reason.is_none() && fork.is_steady();
        if let Some(button) = view.primary.as_ref().filter(|_| is_offered) {
            let mut after = fork.clone();
            let holds = after.press(button) && after.confirms(&[], true);
            after.wait(3);
            let is_set = after.configuration().members().unwrap().quorums() == sizes;
            tally.record("sizes apply", holds && is_set, fork, &view);
        }
    });
}

#[test]
fn recommended_leader_takes_over_and_commits_sooner() {
    for_random_moments(&["commit latency"], |tally, fork, _| {
        if !fork.is_steady() {
            return;
        }
        let estimates = rank_leaders(&fork.world, &fork.configuration());
        let current = estimates
            .iter()
            .find(|(id, _)| Some(*id) == fork.world.leader());
        let Some(&(_, estimate_us)) = current else {
            return;
        };
        // The estimate adds up medians, while a quorum waits for an order statistic.
        let measured_us = fork.clone().commit_latency_us();
        let is_close =
            measured_us.is_some_and(|us| (estimate_us / 2..=estimate_us * 3 / 2).contains(&us));
        tally.record("commit latency", is_close, fork, &(&estimates, measured_us));
        let extra_delays_ms = Vec::new();
        if let Some(button) = fork
            .ask(&QuorumQuestion::Leader { extra_delays_ms })
            .primary
        {
            let mut after = fork.clone();
            let best = Some(estimates[0].0);
            let leads = after.press(&button) && after.wait_for(3, |world| world.leader() == best);
            after.wait(2);
            let new_us = after.commit_latency_us();
            let holds = leads && new_us.is_some() && new_us < measured_us;
            tally.record("transfer", holds, fork, &(&estimates, measured_us, new_us));
        }
    });
}
