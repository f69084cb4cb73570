//! Checks that a recovered cluster is fully usable, by operating a copy of it.
//!
//! Busy clients hide many faults: their next request repairs a lost message, and their retries
//! route around a server that is stuck. The copy therefore stops its clients. It must then keep its
//! leader, bring every follower up to date, and complete each [`Operation`] at the first attempt.
//!
//! The resource limits of the copy are lowered to one. An idle cluster uses none of its budgets, so
//! this is harmless unless a budget has leaked.

use raftworks_core::{Quorums, ServerId, Term};
use raftworks_sim::host::host_index;
use raftworks_sim::rng::MILLION;
use raftworks_sim::{
    Action, Author, ClientId, Effect, EventKind, Host, MemberChange, MemberSettings, ReadMode,
    ResourceLimit, Selector, Setting, World,
};

use super::guarantee::{Guarantee, can_commit_with, can_send, is_following, is_fully_connected};
use super::{LivenessFailure, Operation};

/// Limits on resources that an idle cluster does not use.
const BUDGETS: [ResourceLimit; 3] = [
    ResourceLimit::UncommittedEntries,
    ResourceLimit::UncommittedBytes,
    ResourceLimit::InFlightBytes,
];

/// Limits that can legitimately refuse a write in an idle cluster.
const CAPACITIES: [ResourceLimit; 2] = [ResourceLimit::CommandBytes, ResourceLimit::LogEntries];

/// Maximum time to wait for reads that started under an earlier read timeout.
const MAX_READ_WAIT_US: u64 = 60_000_000;

const KEY: &str = "probe";

type Outcome = Result<(), LivenessFailure>;

/// Operates a copy of `world`, in which `leader` is established. Allows `limit_us` for each
/// operation.
pub(super) fn check(world: &World, guarantee: &Guarantee, leader: &Host, limit_us: u64) -> Outcome {
    let mut operator = Operator {
        world: world.clone(),
        guarantee,
        leader: leader.id(),
        term: leader.node().term(),
        limit_us,
    };
    // The operations need an idle cluster, and the transfer comes last because it changes the
    // leader.
    operator.quiesce()?;
    operator.write()?;
    operator.read()?;
    operator.time_out_follower()?;
    operator.change_members()?;
    operator.abort_transfer()?;
    operator.transfer()
}

struct Operator<'a> {
    world: World,
    guarantee: &'a Guarantee,
    leader: ServerId,
    term: Term,
    /// The time allowed for each operation.
    limit_us: u64,
}

impl Operator<'_> {
    /// Stops the clients, waits for the cluster to become idle, and lowers its limits.
    fn quiesce(&mut self) -> Outcome {
        self.act(Action::TakeOver);
        // Never retry within the time limit, even after a refusal.
        self.world.stop_clients(8 * self.limit_us);

        self.wait_until_idle()?;
        self.catch_up()?;
        self.lower_limits();
        Ok(())
    }

    fn wait_until_idle(&mut self) -> Outcome {
        // Reads whose messages were lost stay pending until they time out.
        let config = self.leader().node().config();
        let idle_us = config.election_timeout_max_us + config.read_timeout_us;
        let end = self.world.now().after_us(idle_us);
        while self.world.next_event_by(end, &mut ()).is_some() {
            self.check_leader()?;
        }

        // A read keeps the deadline that it started with, even if the timeout was lowered since.
        let end = end.after_us(MAX_READ_WAIT_US);
        while self.has_pending_reads() && self.world.next_event_by(end, &mut ()).is_some() {
            self.check_leader()?;
        }
        Ok(())
    }

    fn lower_limits(&mut self) {
        // `wait_until_idle` does not cover the reads that a follower with a stuck disk forwards.
        if self.guarantee.stuck_disks.is_empty() {
            self.act(Action::Switch(Setting::Limit(ResourceLimit::Reads, 1)));
        }
        for budget in BUDGETS {
            self.act(Action::Switch(Setting::Limit(budget, 1)));
        }

        // These limits are lifted instead, so that they cannot refuse the writes that follow.
        for capacity in CAPACITIES {
            self.act(Action::Switch(Setting::Limit(capacity, u64::MAX)));
        }
        self.act(Action::Switch(Setting::ReadTimeout(self.limit_us)));
    }

    fn has_pending_reads(&self) -> bool {
        self.followers()
            .into_iter()
            .any(|id| self.host(id).node().pending_reads() > 0)
    }

    /// Waits until every follower has applied the leader's whole log, and the leader knows it.
    fn catch_up(&mut self) -> Outcome {
        for id in self.followers() {
            self.wait_for(Operation::CatchUp(id), |operator| {
                let leader = operator.leader().node();
                let last = leader.log().last().index;
                let progress = leader.follower(id);
                operator.host(id).node().last_applied() == last
                    && progress.is_none_or(|progress| progress.match_index == last)
            })?;
        }
        Ok(())
    }

    fn write(&mut self) -> Outcome {
        let write = Action::Write {
            key: KEY.to_owned(),
            value: self.world.events().to_string(),
            to: Some(self.leader.into()),
        };
        self.request(Operation::Write(self.leader), write, |_| true)?;
        self.catch_up()
    }

    /// Reads from every follower, and with the leader's lease.
    fn read(&mut self) -> Outcome {
        let uses_lease = self.has_continuous_lease();
        for id in self.followers() {
            self.read_from(id, ReadMode::Index)?;
        }
        if uses_lease {
            self.read_from(self.leader, ReadMode::Lease)?;
        }
        Ok(())
    }

    /// Returns whether heartbeats renew the leader's lease before it expires (dissertation §6.4.1).
    fn has_continuous_lease(&self) -> bool {
        let config = self.leader().node().config();
        let million = u64::from(MILLION);
        let lease_us =
            config.election_timeout_min_us * million / (million + config.max_clock_drift_ppm);
        let round_trip_us = 2 * self.guarantee.healthy.max_latency_us;
        let renewal_us = config.heartbeat_interval_us + 2 * round_trip_us;
        config.lease_reads && renewal_us < lease_us
    }

    fn read_from(&mut self, id: ServerId, mode: ReadMode) -> Outcome {
        let read = Action::Read {
            key: KEY.to_owned(),
            mode,
            to: Some(id.into()),
        };
        // A redirect does not count: the server must serve the read itself.
        let is_served =
            |effect: &Effect| matches!(effect, Effect::ReadAnswered { by, .. } if *by == id);
        self.request(Operation::Read(id), read, is_served)
    }

    /// Expires the election timer of a follower with PreVote, which must not depose the leader even
    /// though its log is up to date.
    fn time_out_follower(&mut self) -> Outcome {
        let harmless = self
            .followers()
            .into_iter()
            .filter(|&id| self.is_timeout_harmless(id));
        let Some(id) = self.choose(harmless) else {
            return Ok(());
        };

        self.act(Action::TimeOut(id.into()));
        let end = self.world.now().after_us(self.limit_us);
        // The follower forgets its leader during the pre-vote, so wait until it follows again. A
        // heartbeat could end the pre-vote early, which only makes this test weaker.
        while let Err(disrupted) = self.check_leader() {
            if self.world.next_event_by(end, &mut ()).is_none() {
                return Err(disrupted);
            }
        }
        Ok(())
    }

    /// Returns whether the leader must survive an election timeout of server `id`.
    fn is_timeout_harmless(&self, id: ServerId) -> bool {
        // Without PreVote, the server increments its term and deposes the leader
        // (dissertation §9.6).
        if id == self.leader || !self.host(id).node().config().pre_vote {
            return false;
        }

        // A server that has timed out no longer ignores the higher term of a removed server.
        let has_higher_term = |host: &Host| {
            host.is_running()
                && host.node().term() > self.term
                && can_send(&self.world, host.id(), id)
        };
        if self.world.hosts().iter().any(has_higher_term) {
            return false;
        }

        let followers = self.followers();
        can_commit_with(self.leader(), |other| {
            other != id && followers.contains(&other)
        })
    }

    /// Promotes a learner or demotes a voter, and then reverts that by joint consensus.
    fn change_members(&mut self) -> Outcome {
        let configuration = self.leader().node().configuration();
        let Some(members) = configuration.members().cloned() else {
            return Ok(());
        };

        let voters = members.voters();
        if configuration.is_joint() {
            // Leaving would depose a leader that is not among the new voters (§6).
            if !voters.contains(&self.leader) {
                return Ok(());
            }
            return self.change(MemberChange::Leave);
        }

        // A single-server change resets flexible quorums, which the leader may have to refuse.
        if members.quorums() != Quorums::majority(voters.len()) {
            return Ok(());
        }

        let followers = self.followers();
        let Some(id) = self.member_to_toggle(voters, &followers) else {
            return Ok(());
        };
        if voters.contains(&id) {
            self.change(MemberChange::AddLearner(id.into()))?;
        } else {
            self.change(MemberChange::AddVoter(id.into()))?;
        }

        // An unavailable server cannot catch up to become a voter again.
        if !followers.contains(&id) {
            return Ok(());
        }
        let members = MemberSettings {
            voters: voters.to_vec(),
            learners: members.learners().to_vec(),
            quorums: None,
        };
        self.change(MemberChange::Replace {
            members,
            stay: false,
        })
    }

    /// Picks a learner that can be promoted, or one of `voters` that can be demoted.
    fn member_to_toggle(&self, voters: &[ServerId], followers: &[ServerId]) -> Option<ServerId> {
        let available = voters.iter().filter(|id| followers.contains(id)).count();
        let can_toggle = |id: &ServerId| {
            let is_follower = followers.contains(id);
            if voters.contains(id) {
                // The available voters must remain a majority of the smaller configuration.
                2 * (available - usize::from(is_follower)) >= voters.len()
            } else {
                // A learner must catch up before it is promoted (dissertation §4.2.1).
                is_follower
            }
        };

        let members = self.leader().node().configuration().all();
        let others = members.into_iter().filter(|&id| id != self.leader);
        self.choose(others.filter(can_toggle))
    }

    fn change(&mut self, change: MemberChange) -> Outcome {
        let by = Some(self.leader.into());
        let accepted = self.act(Action::Change { change, by });

        // A transfer postpones the end of a joint configuration, but must not prevent it.
        if let Some(target) = self.unreachable_voter() {
            self.start_transfer(target);
        }

        self.wait_for(Operation::ChangeMembers(self.leader), |operator| {
            let leader = operator.leader().node();
            let is_committed = leader.configuration_index() <= leader.commit_index();
            accepted
                && is_committed
                && leader.transfer_target().is_none()
                && !leader.configuration().is_joint()
        })?;
        self.write()
    }

    fn unreachable_voter(&self) -> Option<ServerId> {
        let voters = self.leader().node().configuration().voters();
        let is_unreachable =
            |&id: &ServerId| !self.host(id).is_up() || !can_send(&self.world, self.leader, id);
        self.choose(voters.iter().copied().filter(is_unreachable))
    }

    /// Starts a transfer to an unreachable voter, and waits for the leader to give up.
    fn abort_transfer(&mut self) -> Outcome {
        let Some(target) = self.unreachable_voter() else {
            return Ok(());
        };

        self.start_transfer(target);
        self.wait_for(Operation::AbortTransfer(target), |operator| {
            operator.leader().node().transfer_target().is_none()
        })?;
        self.write()?;
        self.read()
    }

    /// Transfers leadership to a follower, if nothing can interfere with its election.
    fn transfer(&mut self) -> Outcome {
        let Some(target) = self.transfer_target() else {
            return Ok(());
        };

        self.start_transfer(target);
        let end = self.world.now().after_us(self.limit_us);
        while !self.guarantee.acknowledges(&self.world, self.host(target)) {
            if self.world.next_event_by(end, &mut ()).is_none() {
                return Err(LivenessFailure::Operation(Operation::Transfer(target)));
            }
        }

        self.leader = target;
        self.term = self.host(target).node().term();
        self.catch_up()?;
        self.write()?;
        self.read()
    }

    /// Picks a follower that is sure to win the election that a transfer starts.
    fn transfer_target(&self) -> Option<ServerId> {
        let followers = self.followers();
        let leader = self.leader();
        let configuration = leader.node().configuration();

        // A server that does not follow the leader could compete in that election.
        let may_interfere = |host: &Host| {
            let reaches = |&to: &ServerId| can_send(&self.world, host.id(), to);
            host.is_running() && !is_following(host, leader) && followers.iter().any(reaches)
        };
        if self.world.hosts().iter().any(may_interfere) || configuration.is_joint() {
            return None;
        }

        // So far, the followers only had to reach the leader and to form a commit quorum.
        if !is_fully_connected(&self.world, &followers)
            || !configuration.is_quorum(|id| followers.contains(&id))
        {
            return None;
        }

        let can_lead = |&id: &ServerId| {
            id != self.leader && configuration.is_voter(id) && self.host(id).node().may_campaign()
        };
        self.choose(followers.iter().copied().filter(can_lead))
    }

    fn start_transfer(&mut self, target: ServerId) {
        let to = target.into();
        let by = Some(Selector::Server(self.leader));
        self.act(Action::Transfer { to, by });
    }

    /// Submits a request from the user's client, and waits until it has had an effect for which
    /// `is_served` holds and has completed.
    fn request(
        &mut self,
        operation: Operation,
        request: Action,
        is_served: impl Fn(&Effect) -> bool,
    ) -> Outcome {
        let completed = |world: &World| world.clients()[ClientId::USER.0 as usize].completed();
        let before = completed(&self.world);

        let mut served = false;
        self.act(request);
        self.wait_for(operation, |operator| {
            served |= operator.world.event().effects.iter().any(&is_served);
            served && completed(&operator.world) > before
        })
    }

    /// Runs the copy until `is_done` holds. Fails if that takes too long or the leader is
    /// disrupted.
    fn wait_for(
        &mut self,
        operation: Operation,
        mut is_done: impl FnMut(&Self) -> bool,
    ) -> Outcome {
        let end = self.world.now().after_us(self.limit_us);
        while !is_done(self) {
            if self.world.next_event_by(end, &mut ()).is_none() {
                return Err(LivenessFailure::Operation(operation));
            }
            self.check_leader()?;
        }
        Ok(())
    }

    fn check_leader(&self) -> Outcome {
        let leader = self.leader();
        if leader.node().term() == self.term && self.guarantee.acknowledges(&self.world, leader) {
            return Ok(());
        }
        Err(LivenessFailure::Disrupted(self.leader))
    }

    /// Performs an action, and returns whether it took effect.
    fn act(&mut self, action: Action) -> bool {
        let event = self.world.act(action, Author::User, &mut ());
        matches!(event.kind, EventKind::Acted { skipped: None, .. })
    }

    /// Picks one of `servers`, depending on the seed.
    fn choose(&self, servers: impl Iterator<Item = ServerId>) -> Option<ServerId> {
        let servers: Vec<ServerId> = servers.collect();
        let index = self.world.seed().checked_rem(servers.len() as u64)?;
        Some(servers[index as usize])
    }

    fn followers(&self) -> Vec<ServerId> {
        self.guarantee
            .followers(&self.world, self.leader())
            .map(Host::id)
            .collect()
    }

    fn leader(&self) -> &Host {
        self.host(self.leader)
    }

    fn host(&self, id: ServerId) -> &Host {
        &self.world.hosts()[host_index(id)]
    }
}
