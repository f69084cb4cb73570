//! The oracles for the claims, causes and suggestions of a cluster's status.

use raftworks_sim::analysis::diagnosis::{Diagnosis, LinkFault, Problem, ServerFault};
use raftworks_sim::{
    Action, Backoff, Configuration, DiskState, Host, Index, Link, Mode, Note, Payload, Role, Rule,
    Selector, ServerId, ServerOverride, Setting, World,
};
use raftworks_view::explain::status::{
    Claim, ClusterStatus, Promise, RequestState, Route, Suggestion, problem_claims,
};

use crate::Tally;
use crate::fork::{Probe, after, after_text, eventually, leaders, probe, probe_at, timeout_us};
use crate::reports::Commits;

/// Number of election timeouts within which writes must resume after a repair or a tolerated
/// failure. It allows for a run of split votes and for servers that have to catch up.
const RECOVERY_TIMEOUTS: u64 = 100;

pub(crate) fn check(
    world: &World,
    status: &ClusterStatus,
    diagnosis: &Diagnosis,
    probe: &Probe,
    commits: &Commits,
    tally: &mut Tally,
) {
    let oracle = Oracle {
        world,
        probe,
        commits,
    };
    for claim in &status.claims {
        tally.check(claim, oracle.holds(claim, diagnosis));
    }
    if !diagnosis.causes.is_empty() {
        let mut claims = diagnosis
            .causes
            .iter()
            .flat_map(|it| problem_claims(world, it));
        let are_named = claims.all(|claim| status.claims.contains(&claim));
        let repaired = without(world, &diagnosis.causes);
        let resumes = crate::fork::probe(&repaired, RECOVERY_TIMEOUTS).is_answered;
        tally.check(
            &format_args!("Causes {:?}", diagnosis.causes),
            are_named && resumes,
        );
    }
    for suggestion in &status.suggestions {
        check_suggestion(world, suggestion, tally);
    }
}

fn check_suggestion(world: &World, suggestion: &Suggestion, tally: &mut Tally) {
    let Suggestion {
        actions, promise, ..
    } = suggestion;
    let fork = after(world, actions);
    let are_gone = |problems: &[Problem]| problems.iter().all(|it| is_gone(&fork, it));
    let is_kept = match promise {
        Promise::Repairs(problems) => are_gone(problems),
        Promise::RestoresWrites(problems) => {
            are_gone(problems) && probe(&fork, RECOVERY_TIMEOUTS).is_answered
        }
        Promise::CompletesRequest => {
            let completed = |world: &World| world.clients()[0].completed();
            eventually(&fork, 10, |later| completed(later) > completed(world))
        }
        Promise::LeavesJointConsensus => {
            let has_left = |&id: &ServerId| !host(&fork, id).node().configuration().is_joint();
            leaders(&fork).iter().any(has_left)
        }
    };
    tally.check(&format_args!("{promise:?} by {actions:?}"), is_kept);
    // Damage from a disabled rule can surface at any time, even after the rule is enabled again.
    if !matches!(actions[0], Action::Switch(Setting::Rule(..))) {
        let violates = |fork: &World| {
            let is_worse = |later: &World| later.violations().len() > world.violations().len();
            eventually(&probe(fork, 3).world, 5, is_worse)
        };
        let is_harmless = !violates(&fork) || violates(world);
        tally.check(&format_args!("Harmless {actions:?}"), is_harmless);
    }
}

struct Oracle<'a> {
    world: &'a World,
    probe: &'a Probe,
    commits: &'a Commits,
}

impl Oracle<'_> {
    fn holds(&self, claim: &Claim, diagnosis: &Diagnosis) -> bool {
        let world = self.world;
        let node = |id: &ServerId| host(world, *id).node();
        let leads = |id: &ServerId| leaders(world).contains(id);
        let writes_at = |id: &ServerId| leads(id) && probe_at(world, 10, Some(*id)).is_answered;
        // Servers can disagree about the members, so a claim may hold for any current view.
        let for_members = |holds: &dyn Fn(&Configuration) -> bool| {
            current_configurations(world).into_iter().any(holds)
        };
        let for_servers = |holds: &dyn Fn(&[ServerId]) -> bool| {
            for_members(&|it| {
                // A server that is being removed still takes part while it leads or campaigns.
                let leaving = world.hosts().iter().filter(|host| {
                    let node = host.node();
                    (host.is_leader() || host.is_up() && node.may_campaign())
                        && node.configuration() == it
                        && !it.contains(host.id())
                });
                let leaving: Vec<ServerId> = leaving.map(Host::id).collect();
                let with = |ids: &[ServerId]| holds(&[&it.all()[..], ids].concat());
                with(&[]) || with(&leaving) || leaving.chunks(1).any(with)
            })
        };
        let is_cut = |from, to| world.link(from, to).unwrap().cut;
        let pending =
            |client: raftworks_sim::ClientId| world.clients()[client.0 as usize].current();
        match claim {
            Claim::Problem(Problem::Servers(
                fault @ (ServerFault::Down | ServerFault::Paused),
                ids,
            )) => {
                ids.iter().all(|&id| has_fault(world, id, *fault))
                    && for_servers(&|it| ids.iter().all(|id| it.contains(id)))
            }
            Claim::Problem(problem) => is_present(world, problem),
            Claim::VotersDown { down, voters } => for_members(&|it| {
                let all = voters_of(it);
                let crashed = all.iter().filter(|&&id| !host(world, id).is_up());
                (crashed.count(), all.len()) == (*down, *voters)
            }),
            Claim::RuleDisabled(rule) => is_disabled(world, *rule),
            Claim::AllDown => world.resolve(&Selector::Up).is_empty(),
            Claim::Links(fault, route) => for_servers(&|it| {
                let is_faulty =
                    |from, to| link_has_fault(world, world.link(from, to).unwrap(), *fault);
                let pairs = pairs(it);
                let matches = |expected: &dyn Fn(ServerId, ServerId) -> bool| {
                    pairs
                        .iter()
                        .all(|&(from, to)| is_faulty(from, to) == expected(from, to))
                };
                match route {
                    Route::From(a, b) => matches(&|from, to| a.contains(&from) && b.contains(&to)),
                    Route::Between(hub, others) => matches(&|from, to| {
                        (from == *hub && others.contains(&to))
                            || (to == *hub && others.contains(&from))
                    }),
                    Route::All => matches(&|_, _| true),
                    Route::Pairs(count) => {
                        let is_affected =
                            |&&(a, b): &&_| a < b && (is_faulty(a, b) || is_faulty(b, a));
                        *count > 1 && pairs.iter().filter(is_affected).count() == *count
                    }
                }
            }),
            Claim::Isolated(ids) => for_servers(&|it| {
                let is_right = |&(a, b): &_| is_cut(a, b) == (ids.contains(&a) || ids.contains(&b));
                ids.iter().all(|&id| it.contains(&id)) && pairs(it).iter().all(is_right)
            }),
            Claim::Partitioned(groups) => for_servers(&|it| {
                let are_together =
                    |a, b| groups.iter().any(|it| it.contains(&a) && it.contains(&b));
                groups.concat().len() == it.len()
                    && pairs(it)
                        .iter()
                        .all(|&(a, b)| is_cut(a, b) != are_together(a, b))
            }),

            Claim::Healthy(leader) => {
                let members = node(leader).configuration().all();
                let is_well = |&id: &ServerId| {
                    host(world, id).is_running()
                        && host(world, id).disk().state() == DiskState::Healthy
                };
                let is_open = |&(a, b): &_| {
                    let link = world.link(a, b).unwrap();
                    connects(world, a, b)
                        && !link.is_cut(world.now())
                        && link.settings.loss_ppm == 0
                };
                members.iter().all(is_well)
                    && pairs(&members).iter().all(is_open)
                    && world.violations().is_empty()
                    && writes_at(leader)
            }
            Claim::SingleVoter(leader) => {
                leads(leader) && voters_of(node(leader).configuration()) == [*leader]
            }
            Claim::WritesContinue(leader) => writes_at(leader),
            Claim::Leads(leader) => leads(leader),
            Claim::QuorumRemains(leader) => {
                let available = available_voters(world, *leader);
                node(leader)
                    .configuration()
                    .missing(|id| available.contains(&id))
                    .is_empty()
            }
            Claim::Transferring(leader, target) => {
                leads(leader) && node(leader).transfer_target() == Some(*target)
            }
            Claim::NoLeader => leaders(world).is_empty(),
            Claim::LeaderFailureUnnoticed(leader) => {
                let follows = |id: &ServerId| {
                    !host(world, *id).is_running() || node(id).leader() == Some(*leader)
                };
                !host(world, *leader).is_running()
                    && for_members(&|it| it.all().iter().all(follows))
            }
            Claim::LockedOutLeader(leader, server) => {
                let configuration = node(server).configuration();
                leads(leader)
                    && !configuration.contains(*leader)
                    && configuration.locked_out().count() > 0
            }
            Claim::StaleLeaders(ids) => ids.iter().all(|id| {
                let (term, last) = (node(id).term(), node(id).log().last().index);
                let commits = |later: &World| {
                    let node = host(later, *id).node();
                    node.is_leader() && node.term() == term && node.commit_index() > last
                };
                leads(id)
                    && !eventually(
                        &after_text(world, &format!("write q=1 to {id}")),
                        3,
                        commits,
                    )
            }),
            Claim::LeaderLacksQuorum {
                leader,
                needed,
                voters,
                available,
            } => {
                let members = node(leader).configuration().members().unwrap();
                leads(leader)
                    && (members.quorums().commit, members.voters().len()) == (*needed, *voters)
                    && available_voters(world, *leader).len() == *available
                    && available < needed
            }
            Claim::StillFollow(ids) => ids
                .iter()
                .all(|id| node(id).leader().is_some_and(|it| it != *id && leads(&it))),
            Claim::WillStepDown(id) => {
                let term = node(id).term();
                eventually(world, 10, |later| {
                    !host(later, *id).is_leader() || host(later, *id).node().term() > term
                })
            }

            Claim::ElectionFollows => eventually(world, 10, |later| {
                !later.resolve(&Selector::Candidates).is_empty() || elects(later)
            }),
            Claim::Rivals(ids) => {
                let state = (Role::Candidate, node(&ids[0]).term());
                ids.len() > 1
                    && ids
                        .iter()
                        .all(|id| (node(id).role(), node(id).term()) == state)
            }
            Claim::LogsBehind(ids) => ids.iter().all(|id| {
                let would_vote = |voter| {
                    let last = node(&voter).log().last();
                    is_connected(world, *id, voter) && last <= node(id).log().last()
                };
                !node(id).configuration().is_quorum(would_vote)
            }),
            Claim::MayDisrupt(ids) => ids.iter().all(|id| {
                let is_ahead = |leader: &ServerId| node(id).term() > node(leader).term();
                let may_campaign = node(id).may_campaign() && !node(id).config().pre_vote;
                host(world, *id).is_running()
                    && (may_campaign || leaders(world).iter().any(is_ahead))
            }),

            // `reports` checks the outages themselves.
            Claim::WritesInterrupted | Claim::WritesStalled => {
                world.downtime().unwrap().unavailable_since().is_some()
            }
            // A warning cannot be wrong about one run, but it needs a reason.
            Claim::WritesMayStall => {
                diagnosis.problems.iter().any(|it| is_present(world, it))
                    || diagnosis.forecast.completed_us.is_none()
                    || leaders(world).is_empty()
                    || diagnosis.forecast.elects
            }
            Claim::WritesUnanswered => self.probe.is_committed && !self.probe.is_answered,
            Claim::CannotCommit => !self.probe.is_committed,
            Claim::CannotElect => leaders(world).is_empty() && !eventually(world, 10, elects),
            Claim::NothingCommittedFor(us) => {
                let unit_us = 10_u64.pow(us.ilog10().min(6));
                world.now().0 - self.commits.last_advance().0 + unit_us / 2 >= *us
            }
            Claim::CauseUnknown => diagnosis.causes.is_empty(),

            Claim::Quorums(quorums, voters) => for_members(&|it| {
                let members = it.members().unwrap();
                !it.is_joint() && (members.quorums(), members.voters().len()) == (*quorums, *voters)
            }),
            Claim::VotesNeeded(needed, voters) => for_members(&|it| {
                !it.is_joint()
                    && (it.votes_needed(|_| false), it.voters().len()) == (*needed, *voters)
            }),
            Claim::Joint => for_members(&Configuration::is_joint),
            Claim::JointQuorums(old, new) => for_members(&|it| {
                it.outgoing().is_some_and(|it| it.voters() == old) && it.voters() == new
            }),
            Claim::Tolerates(count) => self.tolerates(*count),
            Claim::NoSuccessor => !eventually(&after_text(world, "crash leader"), 10, elects),
            Claim::Learners(ids) => {
                for_members(&|it| ids.iter().all(|&id| it.contains(id) && !it.is_voter(id)))
            }
            Claim::Witnesses(ids) => for_members(&|it| ids.iter().all(|&id| it.is_witness(id))),
            Claim::Violated(name) => world
                .violations()
                .iter()
                .any(|it| it.property.name() == *name),

            Claim::Waiting(client, request, since) => {
                let record = world.history().get_by_sequence(*client, request.sequence());
                record.is_none_or(|it| it.ended().is_none() && it.invoked.time == *since)
                    && pending(*client).is_some()
            }
            Claim::Request(client, state) => pending(*client).is_some_and(|request| {
                let is_at = |server: &ServerId, index: Index| {
                    let entry = node(server).log().get(index);
                    matches!(entry.map(|it| &it.payload), Some(Payload::Command(it))
                        if (it.client(), it.sequence()) == (*client, request.invocation.sequence()))
                };
                let address = raftworks_sim::Address::Client(*client);
                let mut messages = world.in_flight_messages();
                let is_in_flight = messages.any(|it| it.id.from == address || it.id.to == address);
                match state {
                    RequestState::Uncommitted(id, index) => {
                        is_at(id, *index) && node(id).commit_index() < *index
                    }
                    RequestState::Unapplied(id, index) => {
                        let unapplied = node(id).last_applied().next()..=node(id).commit_index();
                        is_at(id, *index) && unapplied.contains(index)
                    }
                    RequestState::AtFormerLeader(id) => !leads(id) || leaders(world).len() > 1,
                    RequestState::ReadHeld(id) => {
                        let is_read =
                            matches!(request.invocation, raftworks_sim::Invocation::Read { .. });
                        is_read && host(world, *id).is_up()
                    }
                    RequestState::InFlight => is_in_flight,
                    RequestState::AtStoppedServer(id) => {
                        request.target == *id && !host(world, *id).is_running()
                    }
                    RequestState::LeasesDisabled => {
                        let is_lease_read = matches!(
                            request.invocation,
                            raftworks_sim::Invocation::Read {
                                mode: raftworks_sim::ReadMode::Lease,
                                ..
                            }
                        );
                        is_lease_read && world.settings().options.lease_drift_ppm.is_none()
                    }
                    RequestState::NoResult => !is_in_flight,
                }
            }),
            Claim::RetriesAt(at) => world.clients()[0].wakes_at() == Some(*at),
        }
    }

    /// Crashes the leader and other voters, and checks that writes survive exactly `count` crashes.
    fn tolerates(&self, count: usize) -> bool {
        let world = self.world;
        let mut voters = leaders(world).into_iter().map(|leader| {
            let mut voters = available_voters(world, leader);
            // Vary which followers fail.
            voters.sort_by_key(|&id| (id != leader, id.0.wrapping_mul(world.events()) % 11));
            voters
        });
        let survives = |voters: &[ServerId], count: usize, timeouts| {
            let crashes = voters[..count].iter().map(|&id| Action::Crash(id.into()));
            probe(&after(world, &crashes.collect::<Vec<_>>()), timeouts).is_answered
        };
        voters.any(|mut voters| {
            let is_enough = voters.len() > count && survives(&voters, count, RECOVERY_TIMEOUTS);
            is_enough
                && (!survives(&voters, count + 1, 3) || {
                    voters.reverse();
                    !survives(&voters, count + 1, 3)
                })
        })
    }
}

fn host(world: &World, id: ServerId) -> &Host {
    world.host(id).unwrap()
}

/// Returns whether a leader was elected in the last event.
fn elects(world: &World) -> bool {
    let notes = world.last_event().map_or(&[][..], |event| &event.notes);
    notes
        .iter()
        .any(|(_, note)| matches!(note, Note::LeaderElected { .. }))
}

/// Returns the configurations of the leaders and of the servers with the most up-to-date log.
pub(crate) fn current_configurations(world: &World) -> Vec<&Configuration> {
    let nodes = || {
        let nodes = world.hosts().iter().map(Host::node);
        nodes.filter(|node| node.configuration().members().is_some())
    };
    let newest = nodes().map(|node| node.log().last()).max();
    let current = nodes().filter(|node| node.is_leader() || Some(node.log().last()) == newest);
    current.map(raftworks_sim::SimNode::configuration).collect()
}

fn voters_of(configuration: &Configuration) -> Vec<ServerId> {
    let members = configuration.all().into_iter();
    members.filter(|&id| configuration.is_voter(id)).collect()
}

fn pairs(ids: &[ServerId]) -> Vec<(ServerId, ServerId)> {
    let all = ids.iter().flat_map(|&a| ids.iter().map(move |&b| (a, b)));
    all.filter(|(a, b)| a != b).collect()
}

/// Returns whether any message can get from one server to another.
fn connects(world: &World, from: ServerId, to: ServerId) -> bool {
    world.link(from, to).is_none_or(|link| {
        let faults = [LinkFault::Cut, LinkFault::Clogged, LinkFault::Dropping];
        !faults.into_iter().any(|it| link_has_fault(world, link, it))
            && link.flaps.is_none_or(|(cycle, _)| cycle.up_ppm > 0)
    })
}

/// Returns whether `other` is running and can exchange messages with `id`.
fn is_connected(world: &World, id: ServerId, other: ServerId) -> bool {
    let host = host(world, other);
    // Nothing is sent until the writes before it are durable.
    let is_blocked = match host.disk().state() {
        DiskState::Stuck => true,
        DiskState::Full => host
            .disk()
            .pending()
            .any(|it| it.log.is_some() || it.snapshot.is_some()),
        DiskState::Healthy | DiskState::Failing => false,
    };
    host.is_running() && !is_blocked && connects(world, id, other) && connects(world, other, id)
}

/// Returns the voters that can store and acknowledge the entries of `leader`.
fn available_voters(world: &World, leader: ServerId) -> Vec<ServerId> {
    let node = host(world, leader).node();
    let mut voters = voters_of(node.configuration());
    voters.retain(|&id| {
        is_connected(world, leader, id)
            && host(world, id).disk().state() != DiskState::Full
            && node
                .follower(id)
                .is_none_or(|it| it.mode != Mode::Regressed)
    });
    voters
}

fn is_disabled(world: &World, rule: Rule) -> bool {
    let mut overrides = world.settings().options.overrides.iter();
    world.disabled_rules().contains(&rule)
        || overrides
            .any(|(_, it)| matches!(it, ServerOverride::Rule(it, false) if Rule::Raft(*it) == rule))
}

fn has_fault(world: &World, id: ServerId, fault: ServerFault) -> bool {
    let (host, settings) = (host(world, id), world.settings());
    let (node, disk) = (host.node(), host.disk());
    match fault {
        ServerFault::Down => !host.is_up(),
        ServerFault::Paused => host.is_paused(),
        ServerFault::DiskStuck => disk.state() == DiskState::Stuck,
        ServerFault::DiskFull => disk.state() == DiskState::Full,
        ServerFault::DiskFailed => disk.is_corrupt() || disk.state() == DiskState::Failing,
        ServerFault::DiskSlow => disk
            .latency()
            .is_some_and(|it| it.max_us > settings.disk.max_us),
        ServerFault::Regressed => world.hosts().iter().any(|leader| {
            let is_member = leader.node().configuration().contains(id);
            is_member
                && leader
                    .node()
                    .follower(id)
                    .is_some_and(|it| it.mode == Mode::Regressed)
        }),
        ServerFault::Slow => host.slow_us() > 0,
        ServerFault::Clock => !host.clock().is_steady(world.now()),
        ServerFault::Removed => {
            let is_outside = current_configurations(world)
                .iter()
                .any(|it| !it.contains(id));
            is_outside && host.is_up() && node.may_campaign()
        }
        ServerFault::MayNotCampaign => !node.config().campaigns,
        ServerFault::SlowStateMachine => {
            let latency = settings.server_apply_latency(id);
            latency.apply_us + latency.load_us > 0
        }
        ServerFault::LongTimer => {
            let normal = world.now().after_us(node.config().election_timeout_max_us);
            let timer = node.timer().and_then(|at| host.clock().virtual_time(at));
            timer.is_some_and(|at| at > normal)
        }
    }
}

fn link_has_fault(world: &World, link: &Link, fault: LinkFault) -> bool {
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

/// Returns every range from which some server draws election timeouts.
fn timeout_ranges(world: &World) -> Vec<(u64, u64)> {
    let mut ranges = Vec::new();
    for config in world.hosts().iter().map(|host| host.node().config()) {
        ranges.push((
            config.election_timeout_min_us,
            config.election_timeout_max_us,
        ));
        if let Backoff::CandidateRange { min_us, max_us } | Backoff::Both { min_us, max_us } =
            config.backoff
        {
            ranges.push((min_us, max_us));
        }
    }
    ranges
}

fn is_present(world: &World, problem: &Problem) -> bool {
    let settings = world.settings();
    let longest_vote_us = 2 * (settings.link.latency.max_us + settings.disk.max_us);
    match problem {
        Problem::Servers(fault, ids) => ids.iter().all(|&id| has_fault(world, id, *fault)),
        Problem::Links(fault, links) => links
            .iter()
            .all(|&(a, b)| link_has_fault(world, world.link(a, b).unwrap(), *fault)),
        Problem::TimeoutTooShort {
            vote_us,
            timeout_us,
        } => {
            (*timeout_us..=longest_vote_us).contains(vote_us)
                && timeout_ranges(world)
                    .iter()
                    .any(|(min, _)| min == timeout_us)
        }
        Problem::TimeoutNotRandom => timeout_ranges(world)
            .iter()
            .any(|(min, max)| max - min < longest_vote_us),
        Problem::LogFull => world.hosts().iter().any(|host| {
            host.is_leader() && host.node().log().len() >= host.node().config().max_log_entries
        }),
        Problem::Limit(limit) => {
            let default = raftworks_sim::ClusterSettings::default().server_config(ServerId(1));
            settings
                .limit_override(*limit)
                .is_some_and(|max| max < limit.value_in(&default))
        }
        Problem::Attack => world.is_attacked(),
        Problem::RulesDisabled(rules) => rules.iter().all(|&rule| is_disabled(world, rule)),
    }
}

fn is_gone(world: &World, problem: &Problem) -> bool {
    match problem {
        Problem::Servers(fault, ids) => !ids.iter().any(|&id| has_fault(world, id, *fault)),
        Problem::Links(fault, links) => !links
            .iter()
            .any(|&(a, b)| link_has_fault(world, world.link(a, b).unwrap(), *fault)),
        _ => !is_present(world, problem),
    }
}

/// Returns a copy of `world` in which `problems` are removed by hand.
fn without(world: &World, problems: &[Problem]) -> World {
    let settings = world.settings();
    let mut lines = Vec::new();
    let mut actions = Vec::new();
    // Restart servers last, when their disks work.
    for problem in problems.iter().rev() {
        match problem {
            Problem::Servers(fault, ids) => {
                let template = match fault {
                    ServerFault::Down => "restart #",
                    ServerFault::Paused => "resume #",
                    ServerFault::DiskStuck
                    | ServerFault::DiskFull
                    | ServerFault::DiskFailed
                    | ServerFault::DiskSlow => "disk # ok",
                    ServerFault::Regressed => "readmit #",
                    ServerFault::Slow => "slow # off",
                    ServerFault::Clock => "clock # reset",
                    ServerFault::Removed => "crash #",
                    ServerFault::MayNotCampaign => "switch server # campaign on",
                    ServerFault::SlowStateMachine => {
                        "switch server # apply 0s\nswitch server # load 0s"
                    }
                    ServerFault::LongTimer => "switch backoff redraw\ntimeout #",
                };
                lines.extend(ids.iter().map(|id| template.replace('#', &id.to_string())));
            }
            Problem::Links(fault, links) => {
                let latency_us = settings.link.latency.max_us;
                let slow = format!("set # latency {latency_us}us jitter 0s stragglers 0% 1ms");
                let template = match fault {
                    LinkFault::Cut | LinkFault::Flapping => "restore #",
                    LinkFault::Clogged => "unclog #",
                    LinkFault::Dropping | LinkFault::Lossy => "set # loss 0% corrupt 0%",
                    LinkFault::Slow => &slow,
                    LinkFault::Throttled => "set # bandwidth off capacity off",
                };
                lines.extend(
                    links
                        .iter()
                        .map(|(a, b)| template.replace('#', &format!("{a} -> {b}"))),
                );
            }
            Problem::TimeoutTooShort { .. } | Problem::TimeoutNotRandom => {
                let vote_us = 2 * (settings.link.latency.max_us + settings.disk.max_us);
                let min_us = timeout_us(world).max(8 * vote_us);
                let range = format!("election-timeout {min_us}us..{}us", 2 * min_us);
                lines.extend([
                    format!("switch {range}"),
                    "switch backoff redraw".to_owned(),
                ]);
                let ids = world.hosts().iter().map(Host::id);
                lines.extend(ids.map(|id| format!("switch server {id} {range}")));
            }
            Problem::Limit(limit) => {
                actions.push(Action::Switch(Setting::Limit(*limit, 1_000_000)));
            }
            Problem::LogFull => lines.push("switch limit log-entries 1000000".to_owned()),
            Problem::Attack => lines.push("heal".to_owned()),
            Problem::RulesDisabled(rules) => {
                for rule in rules {
                    lines.push(format!("switch rule {} on", rule.name()));
                }
                for &(id, custom) in &settings.options.overrides {
                    if let ServerOverride::Rule(rule, false) = custom {
                        let enabled = Setting::Override(id, ServerOverride::Rule(rule, true));
                        actions.push(Action::Switch(enabled));
                    }
                }
            }
        }
    }
    after_text(&after(world, &actions), &lines.join("\n"))
}
