//! The oracles for the claims of a cluster's status, and for its button that undoes a fault.

use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::analysis::faults::{
    ActiveFault, LinkFault, ServerFault, active_faults, undo,
};
use raftworks_sim::kv::MIN_WRITE_BYTES;
use raftworks_sim::{
    Configuration, DiskState, Host, Link, Mode, Payload, Role, Rule, ServerId, ServerOverride,
};
use raftworks_view::controls::refusal;
use raftworks_view::explain::status::{Claim, ClusterStatus, Route};

use super::Tally;
use super::fork::{after, leaders};

pub(crate) fn check(world: &ScenarioWorld, status: &ClusterStatus, tally: &mut Tally) {
    for claim in &status.claims {
        tally.check(claim, holds(world, claim));
    }
    for fault in active_faults(world) {
        check_repair(world, &fault, tally);
    }
}

fn check_repair(world: &ScenarioWorld, fault: &ActiveFault, tally: &mut Tally) {
    let Some(actions) = undo(world, fault).filter(|actions| refusal(world, actions).is_none())
    else {
        return;
    };

    let fork = after(world, &actions);
    let is_undone = match fault {
        // Some of these servers may need another repair first, or a second press.
        ActiveFault::Servers(kind @ (ServerFault::Down | ServerFault::Regressed), ids) => ids
            .iter()
            .any(|&id| is_gone(&fork, &ActiveFault::Servers(*kind, vec![id]))),
        _ => is_gone(&fork, fault),
    };
    tally.check(&format_args!("Undoes {fault:?} by {actions:?}"), is_undone);
}

/// Returns whether `claim` is true of `world`.
pub(crate) fn holds(world: &ScenarioWorld, claim: &Claim) -> bool {
    let node = |id: &ServerId| host(world, *id).node();
    let leads = |id: &ServerId| leaders(world).contains(id);
    // Servers can disagree about the members, so a claim may hold for any current view.
    let for_members = |holds: &dyn Fn(&Configuration) -> bool| {
        current_configurations(world).into_iter().any(holds)
    };
    let is_cut = |from, to| world.link(from, to).unwrap().cut;

    match claim {
        Claim::Servers(fault, ids) => ids.iter().all(|&id| has_fault(world, id, *fault)),
        Claim::Links(fault, route) => for_any_servers(world, &|servers| {
            is_exact_route(world, servers, *fault, route)
        }),
        Claim::Isolated(ids) => for_any_servers(world, &|servers| {
            let is_right = |&(a, b): &_| is_cut(a, b) == (ids.contains(&a) || ids.contains(&b));
            ids.iter().all(|&id| servers.contains(&id)) && pairs(servers).iter().all(is_right)
        }),
        Claim::Partitioned(groups) => for_any_servers(world, &|servers| {
            let are_together = |a, b| {
                groups
                    .iter()
                    .any(|group| group.contains(&a) && group.contains(&b))
            };
            groups.concat().len() == servers.len()
                && pairs(servers)
                    .iter()
                    .all(|&(a, b)| is_cut(a, b) != are_together(a, b))
        }),

        Claim::Attacked => world.is_attacked(),
        Claim::RulesDisabled(rules) => rules.iter().all(|&rule| is_disabled(world, rule)),
        Claim::RuleNotEnforced(rule) => is_disabled(world, *rule),
        Claim::Violated(name, time) => world
            .violations()
            .iter()
            .any(|violation| violation.property.name() == *name && violation.time == *time),

        Claim::Leads(leader) => leads(leader),
        Claim::SingleVoter(leader) => {
            leads(leader) && voters_of(node(leader).configuration()) == [*leader]
        }
        Claim::LeadsWithoutQuorum(leader) => {
            let available = available_voters(world, *leader);
            let configuration = node(leader).configuration();
            let missing = configuration.missing(|id| available.contains(&id));
            leads(leader) && !missing.is_empty()
        }
        Claim::CannotStoreWrites(leader) => leads(leader) && !stores_writes(host(world, *leader)),
        Claim::AwaitsFirstCommit(leader) => {
            let node = node(leader);
            leads(leader) && node.log().term_at(node.commit_index()) != Some(node.term())
        }
        Claim::Transferring(leader, target) => {
            leads(leader) && node(leader).transfer_target() == Some(*target)
        }
        Claim::OtherLeader(leader, term) => {
            leads(leader) && node(leader).term() == *term && leaders(world).len() > 1
        }
        Claim::NoLeader => !world.hosts().iter().any(Host::is_leader),
        Claim::NoRunningLeader => leaders(world).is_empty(),
        Claim::LeaderFailureUnnoticed(leader) => {
            let follows = |id: &ServerId| {
                !host(world, *id).is_running() || node(id).leader() == Some(*leader)
            };
            !host(world, *leader).is_running()
                && for_members(&|configuration| configuration.all().iter().all(follows))
        }
        Claim::LockedOutLeader(leader, server) => {
            let configuration = node(server).configuration();
            leads(leader)
                && !configuration.contains(*leader)
                && configuration.locked_out().count() > 0
        }
        Claim::Rivals(ids, term) => ids
            .iter()
            .all(|id| node(id).role() == Role::Candidate && node(id).term() == *term),
        Claim::MayNotCampaign(ids) => ids.iter().all(|id| !node(id).config().campaigns),

        Claim::Available {
            leader,
            available,
            voters,
            needed,
        } => {
            let configuration = node(leader).configuration();
            let members = configuration.members().unwrap();
            leads(leader)
                && !configuration.is_joint()
                && members.quorums().commit == *needed
                && members.voters().len() == *voters
                && available_voters(world, *leader).len() == *available
        }
        Claim::Running {
            running,
            voters,
            needed,
        } => for_members(&|configuration| {
            let all = voters_of(configuration);
            let runs = all.iter().filter(|&&id| host(world, id).is_running());
            !configuration.is_joint()
                && configuration.votes_needed(|_| false) == *needed
                && all.len() == *voters
                && runs.count() == *running
        }),
        Claim::NoMajoritySide(needed) => for_members(&|configuration| {
            let mut voters = voters_of(configuration);
            let majority = voters.len() / 2 + 1;
            voters.retain(|&id| host(world, id).is_running());
            let reached = |from| {
                voters
                    .iter()
                    .filter(|&&to| from == to || !is_cut(from, to))
                    .count()
            };
            *needed == majority && voters.iter().all(|&id| reached(id) < majority)
        }),
        Claim::Joint(old, new) => for_members(&|configuration| {
            let outgoing = configuration.outgoing();
            outgoing.is_some_and(|members| members.voters() == old) && configuration.voters() == new
        }),
        Claim::ChangeUncommitted(leader, index) => {
            let entry = node(leader).log().get(*index);
            leads(leader)
                && entry.is_some_and(|entry| matches!(entry.payload, Payload::Configuration(_)))
                && node(leader).commit_index() < *index
        }
        Claim::Learners(ids) => for_members(&|configuration| {
            ids.iter()
                .all(|&id| configuration.contains(id) && !configuration.is_voter(id))
        }),
    }
}

/// Returns whether `holds` is true of the members of some current configuration, with any of the
/// servers that are leaving it or that one of its members has in its own configuration.
fn for_any_servers(world: &ScenarioWorld, holds: &dyn Fn(&[ServerId]) -> bool) -> bool {
    // After a violation, no configuration speaks for the cluster.
    if !world.violations().is_empty() {
        return holds(&world.hosts().iter().map(Host::id).collect::<Vec<_>>());
    }

    current_configurations(world)
        .into_iter()
        .any(|configuration| {
            let members = configuration.all();
            let mut sets = vec![members.clone()];
            for other in world.hosts() {
                let (id, node) = (other.id(), other.node());
                // A server that is being removed still takes part while it leads or campaigns.
                let is_leaving = (other.is_leader() || other.is_up() && node.may_campaign())
                    && node.configuration() == configuration;
                let is_listed = members
                    .iter()
                    .any(|&member| host(world, member).node().configuration().contains(id));
                if !members.contains(&id) && (is_leaving || is_listed) {
                    let with_other: Vec<_> =
                        sets.iter().map(|set| [set, &[id][..]].concat()).collect();
                    sets.extend(with_other);
                }
            }
            sets.iter().any(|servers| holds(servers))
        })
}

/// Returns whether `route` describes exactly the links among `servers` that have `fault`.
fn is_exact_route(
    world: &ScenarioWorld,
    servers: &[ServerId],
    fault: LinkFault,
    route: &Route,
) -> bool {
    let is_faulty = |from, to| link_has_fault(world, world.link(from, to).unwrap(), fault);
    let pairs = pairs(servers);
    let matches = |expected: &dyn Fn(ServerId, ServerId) -> bool| {
        pairs
            .iter()
            .all(|&(from, to)| is_faulty(from, to) == expected(from, to))
    };

    match route {
        Route::From(a, b) => matches(&|from, to| a.contains(&from) && b.contains(&to)),
        Route::Between(hub, others) => matches(&|from, to| {
            (from == *hub && others.contains(&to)) || (to == *hub && others.contains(&from))
        }),
        Route::All => matches(&|_, _| true),
        Route::Pairs(count) => {
            let is_affected = |&&(a, b): &&_| a < b && (is_faulty(a, b) || is_faulty(b, a));
            *count > 1 && pairs.iter().filter(is_affected).count() == *count
        }
    }
}

/// Returns whether the disk and the limits of `leader` let it store a write.
pub(crate) fn stores_writes(leader: &Host) -> bool {
    let node = leader.node();
    let last = node.log().last();
    let uncommitted = last.index.0.saturating_sub(node.commit_index().0);
    matches!(
        leader.disk().state(),
        DiskState::Healthy | DiskState::Failing
    ) && node.config().max_command_bytes >= MIN_WRITE_BYTES
        && (last.term >= node.term() || uncommitted < node.config().max_uncommitted_entries)
}

fn host(world: &ScenarioWorld, id: ServerId) -> &Host {
    world.host(id).unwrap()
}

/// Returns the configurations of the leaders and of the most up-to-date logs: among all servers,
/// the running ones, those that may campaign, and those that could win an election.
pub(crate) fn current_configurations(world: &ScenarioWorld) -> Vec<&Configuration> {
    let hosts = || {
        world
            .hosts()
            .iter()
            .filter(|host| host.node().configuration().members().is_some())
    };
    let last = |host: &Host| host.node().log().last();
    let running = || hosts().filter(|host| host.is_running());
    let candidates = || running().filter(|host| host.node().may_campaign());
    let can_win = |candidate: &&Host| {
        let would_vote = |id| {
            let voter = host(world, id);
            voter.is_running() && last(voter) <= last(candidate)
        };
        candidate.node().configuration().is_quorum(would_vote)
    };

    let newest = [
        hosts().map(last).max(),
        running().map(last).max(),
        candidates().map(last).max(),
        candidates().filter(can_win).map(last).max(),
    ];
    hosts()
        .filter(|host| host.node().is_leader() || newest.contains(&Some(last(host))))
        .map(|host| host.node().configuration())
        .collect()
}

fn voters_of(configuration: &Configuration) -> Vec<ServerId> {
    configuration
        .all()
        .into_iter()
        .filter(|&id| configuration.is_voter(id))
        .collect()
}

fn pairs(ids: &[ServerId]) -> Vec<(ServerId, ServerId)> {
    ids.iter()
        .flat_map(|&a| ids.iter().map(move |&b| (a, b)))
        .filter(|(a, b)| a != b)
        .collect()
}

/// Returns whether any message can get from one server to another.
fn connects(world: &ScenarioWorld, from: ServerId, to: ServerId) -> bool {
    world.link(from, to).is_none_or(|link| {
        let faults = [LinkFault::Cut, LinkFault::Clogged, LinkFault::Dropping];
        !faults
            .into_iter()
            .any(|fault| link_has_fault(world, link, fault))
            && link.flaps.is_none_or(|(cycle, _)| cycle.up_ppm > 0)
    })
}

/// Returns whether `other` is running and can exchange messages with `id`.
fn is_connected(world: &ScenarioWorld, id: ServerId, other: ServerId) -> bool {
    let host = host(world, other);
    // Nothing is sent until the writes before it are durable.
    let is_blocked = match host.disk().state() {
        DiskState::Stuck => true,
        DiskState::Full => host
            .disk()
            .pending()
            .any(|write| write.log.is_some() || write.snapshot.is_some()),
        DiskState::Healthy | DiskState::Failing => false,
    };
    host.is_running() && !is_blocked && connects(world, id, other) && connects(world, other, id)
}

/// Returns the voters that can store and acknowledge the entries of `leader`.
pub(crate) fn available_voters(world: &ScenarioWorld, leader: ServerId) -> Vec<ServerId> {
    let node = host(world, leader).node();
    let mut voters = voters_of(node.configuration());
    voters.retain(|&id| {
        is_connected(world, leader, id)
            && host(world, id).disk().state() != DiskState::Full
            && host(world, id).node().term() <= node.term()
            && node.follower(id).is_none_or(|progress| {
                // With a rule disabled, a leader may overestimate a follower that has lost nothing.
                let follower = host(world, id);
                let has_lost_entries = follower.lost_data_in().is_some()
                    && follower.node().log().last().index < progress.match_index;
                progress.mode != Mode::Regressed && !has_lost_entries
            })
    });
    voters
}

fn is_disabled(world: &ScenarioWorld, rule: Rule) -> bool {
    let disables = |setting: &ServerOverride| match setting {
        ServerOverride::Rule(other, is_on) => !is_on && Rule::Raft(*other) == rule,
        _ => false,
    };
    let overrides = &world.settings().options.overrides;
    world.disabled_rules().contains(&rule) || overrides.iter().any(|(_, setting)| disables(setting))
}

fn has_fault(world: &ScenarioWorld, id: ServerId, fault: ServerFault) -> bool {
    let host = host(world, id);
    let node = host.node();
    let disk = host.disk();

    match fault {
        ServerFault::Down => !host.is_up(),
        ServerFault::Paused => host.is_paused(),
        ServerFault::DiskStuck => disk.state() == DiskState::Stuck,
        ServerFault::DiskFull => disk.state() == DiskState::Full,
        ServerFault::DiskFailed => disk.is_corrupt() || disk.state() == DiskState::Failing,
        ServerFault::DiskSlow => disk
            .latency()
            .is_some_and(|latency| latency.max_us > world.settings().disk.max_us),
        ServerFault::Regressed => world
            .hosts()
            .iter()
            .any(|leader| has_lost_entries(leader, host)),
        ServerFault::Slow => host.slow_us() > 0,
        ServerFault::Clock => !host.clock().is_steady(world.now()),
        ServerFault::Removed => {
            let is_outside = current_configurations(world)
                .iter()
                .any(|configuration| !configuration.contains(id));
            is_outside && host.is_up() && node.may_campaign()
        }
        ServerFault::DiskLying => disk.is_lying(),
        ServerFault::LogFull => host.is_up() && node.log().len() >= node.config().max_log_entries,
    }
}

/// Returns whether `follower` has lost entries that it had acknowledged to `leader`.
fn has_lost_entries(leader: &Host, follower: &Host) -> bool {
    let Some(progress) = leader.node().follower(follower.id()) else {
        return false;
    };

    // The server refuses a leader of an earlier term, whatever that one remembers of it.
    let is_current = leader.node().term() >= follower.node().term();
    let is_short = progress.match_index > follower.node().log().last().index;
    follower.lost_data_in().is_some()
        && (progress.mode == Mode::Regressed || (is_current && is_short))
}

fn link_has_fault(world: &ScenarioWorld, link: &Link, fault: LinkFault) -> bool {
    let settings = link.settings;
    let rates = [settings.loss_ppm, settings.corrupt_ppm];
    match fault {
        LinkFault::Cut => link.cut,
        LinkFault::Clogged => link.clogged,
        LinkFault::Dropping => rates.contains(&1_000_000),
        LinkFault::Flapping => link
            .flaps
            .is_some_and(|(cycle, _)| cycle.up_ppm < 1_000_000),
        LinkFault::Lossy => rates != [0, 0] && !rates.contains(&1_000_000),
        LinkFault::Slow => {
            let straggler_us = settings.straggler.max_us * u64::from(settings.straggler_ppm > 0);
            let delay_us = settings.latency.max_us + settings.jitter_us + straggler_us;
            let cluster = world.settings();
            delay_us > cluster.link.latency.max_us
                && 4 * delay_us >= cluster.election_timeout.min_us
        }
        LinkFault::Throttled => (settings.bandwidth, settings.capacity) != (0, 0),
    }
}

fn is_gone(world: &ScenarioWorld, fault: &ActiveFault) -> bool {
    match fault {
        // The repair removes the server, which does not bring its entries back.
        ActiveFault::Servers(ServerFault::Regressed, ids) => !ids.iter().any(|&id| {
            world.hosts().iter().any(|leader| {
                leader.node().configuration().contains(id)
                    && has_lost_entries(leader, host(world, id))
            })
        }),
        ActiveFault::Servers(fault, ids) => !ids.iter().any(|&id| has_fault(world, id, *fault)),
        ActiveFault::Links(fault, links) => !links
            .iter()
            .any(|&(a, b)| link_has_fault(world, world.link(a, b).unwrap(), *fault)),
        ActiveFault::Attack => !world.is_attacked(),
        ActiveFault::RulesDisabled(rules) => !rules.iter().any(|&rule| is_disabled(world, rule)),
    }
}
