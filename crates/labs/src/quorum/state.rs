//! Predicts whether a running cluster can commit writes, and which further failures it survives.
//!
//! A quorum of running voters is not enough. One of them must be allowed to lead, reach the others
//! and have a log that they accept (§5.4.1). Also, a leader that can no longer commit may prevent
//! its own replacement: if it can send but not receive, its heartbeats keep resetting the election
//! timers, and only CheckQuorum makes it step down (dissertation §6.2).

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::world::availability::{Contribution, QuorumAnalysis};
use raftworks_sim::{Backoff, Body, DeliveryOutcome, Host, Packet, Position, ServerId};

use super::timers;
use super::tolerance::{QuorumSystem, VoterMask, singletons};

/// The faults and settings that affect a cluster's fault tolerance. The default is a healthy
/// cluster without a leader.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ClusterState {
    /// Servers that have crashed or are paused.
    down: Vec<ServerId>,
    cannot_vote: Vec<ServerId>,
    cannot_store: Vec<ServerId>,
    /// Servers that do not start elections, even as voters.
    cannot_lead: Vec<ServerId>,
    pre_vote: Vec<ServerId>,
    sticky: Vec<ServerId>,
    /// Directed links that deliver nothing.
    cut: Vec<(ServerId, ServerId)>,
    /// Pairs of a voter and a candidate whose log is behind the voter's.
    refusals: Vec<(ServerId, ServerId)>,
    leader: Option<Leader>,
}

/// The current leader.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Leader {
    id: ServerId,
    /// Servers that can store its entries.
    replicas: Vec<ServerId>,
    check_quorum: bool,
}

/// The remaining fault tolerance of a cluster that can commit writes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FaultTolerance {
    /// Number of further failures that are tolerated in the worst case.
    pub remaining: usize,
    /// Servers that are a single point of failure.
    pub critical: Vec<ServerId>,
}

/// The reason that a cluster cannot commit writes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Outage {
    /// No voter reaches a quorum of working voters.
    NoQuorum,
    /// Each voter that reaches a quorum may not lead, or its log is behind.
    NoCandidate,
    /// This leader cannot commit, and its heartbeats prevent the election of another.
    BlockedLeader(ServerId),
}

impl ClusterState {
    /// Returns the state of a cluster whose only fault is that the servers in `down` have crashed.
    pub fn with_down(down: &[ServerId]) -> ClusterState {
        ClusterState {
            down: down.to_vec(),
            ..ClusterState::default()
        }
    }

    /// Captures the state of `world`. Servers that the leader replicates to are assumed to have
    /// caught up with it.
    pub fn of(world: &ScenarioWorld) -> ClusterState {
        let analysis = QuorumAnalysis::new(world);
        let servers = |predicate: &dyn Fn(&Host) -> bool| -> Vec<ServerId> {
            let hosts = world.hosts().iter();
            hosts.filter(|host| predicate(host)).map(Host::id).collect()
        };
        let all = servers(&|_| true);
        let pairs = |predicate: &dyn Fn(ServerId, ServerId) -> bool| {
            let pairs = all.iter().flat_map(|&a| all.iter().map(move |&b| (a, b)));
            pairs.filter(|&(a, b)| a != b && predicate(a, b)).collect()
        };
        let helps = |from: &Host, host: &Host, contribution| {
            analysis.can_contribute(from.id(), host.id(), contribution)
        };
        let leader = world.leader().and_then(|id| world.host(id));
        let leader = leader.filter(|host| host.is_running());
        let last_entry = |host: &Host| match leader {
            Some(leader) if helps(leader, host, Contribution::Store) => leader.node().log().last(),
            _ => last_entry_after_delivery(world, host),
        };
        let logs: Vec<Position> = world.hosts().iter().map(last_entry).collect();
        let log = |id: ServerId| logs.get(id.0 as usize - 1);
        ClusterState {
            down: servers(&|host| !host.is_running()),
            cannot_vote: servers(&|host| !helps(host, host, Contribution::Vote)),
            cannot_store: servers(&|host| !helps(host, host, Contribution::Store)),
            cannot_lead: servers(&|host| !host.node().config().campaigns),
            pre_vote: servers(&|host| host.node().config().pre_vote),
            sticky: servers(&|host| host.node().config().leader_stickiness),
            cut: pairs(&|from, to| !analysis.can_reach(from, to)),
            refusals: pairs(&|voter, candidate| log(candidate) < log(voter)),
            leader: leader.map(|leader| Leader {
                id: leader.id(),
                replicas: servers(&|host| helps(leader, host, Contribution::Store)),
                check_quorum: leader.node().config().check_quorum,
            }),
        }
    }

    /// Returns this state as it will be once all logs are equal.
    #[must_use]
    pub(super) fn with_equal_logs(mut self) -> ClusterState {
        self.refusals.clear();
        self
    }

    /// Returns the servers that do not start elections, even as voters.
    pub fn cannot_lead(&self) -> &[ServerId] {
        &self.cannot_lead
    }

    /// Returns whether a server has crashed or is paused.
    pub(super) fn is_down(&self, id: ServerId) -> bool {
        self.down.contains(&id)
    }

    /// Returns the leader, if one is running.
    pub(super) fn leader(&self) -> Option<ServerId> {
        self.leader.as_ref().map(|leader| leader.id)
    }

    /// Returns whether any link between servers delivers nothing.
    pub(super) fn has_cut_links(&self) -> bool {
        !self.cut.is_empty()
    }

    /// Returns whether server `id` can store entries, from the current leader if there is one.
    pub(super) fn can_replicate_to(&self, id: ServerId) -> bool {
        match &self.leader {
            Some(leader) => leader.replicas.contains(&id),
            None => !self.down.contains(&id) && !self.cannot_store.contains(&id),
        }
    }

    /// Returns whether the current leader, if there is one, reaches a commit quorum of `quorums`.
    pub(super) fn leader_commits(&self, quorums: &QuorumSystem) -> bool {
        self.leader.is_none() || quorums.commits(quorums.mask(|id| self.can_replicate_to(id)))
    }

    /// Returns the remaining fault tolerance of a cluster in this state that uses `quorums`.
    ///
    /// # Errors
    ///
    /// Fails if the cluster cannot commit writes, now or after an election.
    pub fn assess(&self, quorums: &QuorumSystem) -> Result<FaultTolerance, Outage> {
        let model = Model::new(self, quorums);
        let up = model.up;
        model.check(up)?;
        let works = |up| model.check(up).is_ok();
        let critical = singletons(up).filter(|one| !works(up & !one));
        Ok(FaultTolerance {
            remaining: quorums.margin(up, works),
            critical: quorums.servers(critical.fold(0, |all, one| all | one)),
        })
    }
}

/// Returns the last entry that `host` will have once the messages in flight to it have arrived.
fn last_entry_after_delivery(world: &ScenarioWorld, host: &Host) -> Position {
    let arriving = world.in_flight_messages().filter_map(|in_flight| {
        let (_, to) = in_flight.id.servers()?;
        let arrives = in_flight.outcome == DeliveryOutcome::Arrives && !in_flight.clogged;
        let is_current = in_flight.id.term >= host.node().term();
        match &in_flight.packet {
            Packet::Raft(message) if to == host.id() && arrives && is_current => {
                let Body::AppendEntries { entries, .. } = &message.body else {
                    return None;
                };
                entries.last().map(raftworks_sim::Entry::position)
            }
            _ => None,
        }
    });
    arriving.fold(host.node().log().last(), Position::max)
}

/// A [`ClusterState`] as sets of voters, which is fast to evaluate for every subset of them.
struct Model<'a> {
    quorums: &'a QuorumSystem,
    leader: Option<&'a Leader>,
    leader_mask: VoterMask,
    replicas: VoterMask,
    up: VoterMask,
    votes: VoterMask,
    stores: VoterMask,
    campaigns: VoterMask,
    pre_vote: VoterMask,
    sticky: VoterMask,
    peers: Vec<Peers>,
}

/// One voter's relation to the others. Each set includes the voter itself.
#[derive(Clone, Copy, Default)]
struct Peers {
    /// Voters that receive its messages.
    reached: VoterMask,
    /// Voters that it can exchange messages with.
    linked: VoterMask,
    /// Voters that consider its log up to date.
    supporters: VoterMask,
}

impl<'a> Model<'a> {
    fn new(state: &'a ClusterState, quorums: &'a QuorumSystem) -> Model<'a> {
        let mask = |ids: &[ServerId]| quorums.mask(|id| ids.contains(&id));
        let all_but = |ids: &[ServerId]| quorums.mask(|id| !ids.contains(&id));
        let is_open = |from, to| !state.cut.contains(&(from, to));
        let peers = |&id: &ServerId| Peers {
            reached: quorums.mask(|other| is_open(id, other)),
            linked: quorums.mask(|other| is_open(id, other) && is_open(other, id)),
            supporters: quorums.mask(|voter| !state.refusals.contains(&(voter, id))),
        };
        let leader = state.leader.as_ref();
        Model {
            quorums,
            leader,
            leader_mask: mask(state.leader().as_slice()),
            replicas: leader.map_or(0, |leader| mask(&leader.replicas)),
            up: all_but(&state.down),
            votes: all_but(&state.cannot_vote),
            stores: all_but(&state.cannot_store),
            campaigns: quorums.eligible() & all_but(&state.cannot_lead),
            pre_vote: mask(&state.pre_vote),
            sticky: mask(&state.sticky),
            peers: quorums.voters().iter().map(peers).collect(),
        }
    }

    fn peers(&self, one: VoterMask) -> Peers {
        let peers = self.peers.get(one.trailing_zeros() as usize);
        peers.copied().unwrap_or_default()
    }

    /// Checks whether writes can commit if only the voters in `up` are running.
    fn check(&self, up: VoterMask) -> Result<(), Outage> {
        let loyal = self.loyal(up);
        let keeps_leading = loyal & self.leader_mask & self.stores != 0;
        // The current leader needs only a commit quorum, not an election quorum.
        if keeps_leading && self.quorums.commits(up & self.replicas)
            || self.electable(up, up & !loyal) != 0
        {
            return Ok(());
        }
        let reaches_quorum = |one| self.has_quorums(one, up, up);
        Err(match self.leader {
            Some(leader) if self.electable(up, up) != 0 => Outage::BlockedLeader(leader.id),
            _ if singletons(up & self.stores).any(reaches_quorum) => Outage::NoCandidate,
            _ => Outage::NoQuorum,
        })
    }

    /// Returns whether `one` reaches an election quorum among `voting` and a commit quorum among
    /// `up`.
    fn has_quorums(&self, one: VoterMask, up: VoterMask, voting: VoterMask) -> bool {
        let linked = self.peers(one).linked;
        self.quorums.elects(voting & self.votes & linked)
            && self.quorums.commits(up & self.stores & linked)
    }

    /// Returns the voters that could win an election among `voting` and then commit.
    fn electable(&self, up: VoterMask, voting: VoterMask) -> VoterMask {
        let wins =
            |&one: &VoterMask| self.has_quorums(one, up, voting & self.peers(one).supporters);
        let winners = singletons(voting & self.stores & self.campaigns).filter(wins);
        winners.fold(0, |all, one| all | one)
    }

    /// Returns the leader and the voters whose election timers it keeps resetting. The set is empty
    /// if the leader is going to step down.
    fn loyal(&self, up: VoterMask) -> VoterMask {
        let own = self.leader_mask & up;
        let Some(leader) = self.leader.filter(|_| own != 0) else {
            return 0;
        };
        let has_quorum = self.quorums.commits(up & self.replicas | own);
        if leader.check_quorum && !has_quorum {
            return 0;
        }
        // A leader ignores vote requests only while it hears from a quorum.
        let sticky = self.sticky & if has_quorum { up } else { !own };
        let mut loyal = up & self.peers(own).reached;
        loop {
            // Without PreVote, a voter that times out spreads a higher term.
            let disruptive = up & !loyal & self.campaigns & self.votes & !self.pre_vote;
            let reached = singletons(disruptive).fold(0, |all, one| all | self.peers(one).reached);
            let leaving = reached & loyal & !sticky;
            if leaving & self.peers(own).linked != 0 {
                // The leader sees that term in the request, or in a reply to its heartbeat.
                return 0;
            } else if leaving == 0 {
                return loyal;
            }
            loyal &= !leaving;
        }
    }
}

/// The running voters that cannot win an election at this instant, by reason.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ElectionObstacles {
    /// Voters that reach a quorum and may lead, but would be refused because of their logs.
    pub log_behind: Vec<ServerId>,
    /// Voters that may lead, but do not reach an election quorum of working voters.
    pub no_quorum: Vec<ServerId>,
    /// Voters that do not start elections.
    pub may_not_lead: Vec<ServerId>,
}

impl ElectionObstacles {
    /// Examines the given voters of `world`. Skips leaders and servers that cannot vote.
    pub fn of(world: &ScenarioWorld, voters: &[ServerId]) -> ElectionObstacles {
        let analysis = QuorumAnalysis::new(world);
        let mut obstacles = ElectionObstacles::default();
        for host in voters.iter().filter_map(|&id| world.host(id)) {
            let (id, configuration) = (host.id(), host.node().configuration());
            let answers = |voter| analysis.can_contribute(id, voter, Contribution::Vote);
            let grants = |voter| answers(voter) && !analysis.would_refuse_vote(voter, id);
            if host.is_leader() || !answers(id) {
                continue;
            }
            if !host.node().may_campaign() {
                obstacles.may_not_lead.push(id);
            } else if !configuration.is_quorum(answers) {
                obstacles.no_quorum.push(id);
            } else if !configuration.is_quorum(grants) {
                obstacles.log_behind.push(id);
            }
        }
        obstacles
    }
}

/// Returns whether chance can change the outcome that a [`ClusterState`] predicts, because links
/// are unreliable or the election timeout is tight.
pub fn depends_on_chance(world: &ScenarioWorld) -> bool {
    let is_unreliable = |link: &raftworks_sim::Link| {
        let settings = &link.settings;
        let is_limited = settings.bandwidth > 0 || settings.capacity > 0;
        let ppm = settings.loss_ppm + settings.corrupt_ppm + settings.straggler_ppm;
        ppm > 0 || is_limited || link.flaps.is_some()
    };
    world.links().any(is_unreliable)
        || world
            .hosts()
            .iter()
            .any(|host| host.clock().rate_permille() != 1_000)
        || timers::are_tight(world)
        || world.links().any(|link| link.cut) && has_unequal_timeouts(world)
}

/// Returns whether some servers time out sooner than others. A candidate that cannot win may then
/// keep resetting the timer of the only server that could, by collecting its vote.
fn has_unequal_timeouts(world: &ScenarioWorld) -> bool {
    let common = world.settings().election_timeout;
    world.hosts().iter().any(|host| {
        let config = host.node().config();
        matches!(
            config.backoff,
            Backoff::CandidateRange { .. } | Backoff::Both { .. }
        ) || config.election_timeout_min_us != common.min_us
    })
}

/// Returns whether a prediction relies on the followers keeping up with the leader's log.
///
/// Normally, the server with the newest log can replace the leader. That server may be unable to if
/// links are cut or it may not lead, and while clients write, any follower can have the newest log.
pub fn assumes_equal_logs(world: &ScenarioWorld) -> bool {
    let state = ClusterState::of(world);
    let is_restricted = state.has_cut_links() || !state.cannot_lead.is_empty();
    is_restricted && state.leader.is_some() && !world.settings().clients.is_empty()
}
