//! Derives the states that the nodes report from the observations.
//!
//! A log shows when a server started, but not when it stopped. A running server logs every new
//! term, though. So if a server logs nothing from some election until its next start, it is shown
//! as crashed from that election on. If its file ends instead, its state becomes unknown.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raftworks_core::{ServerId, Time};

use super::{Election, PlaybackStep};
use crate::external::{Membership, NodeRole, Status};
use crate::scenario::ScenarioStep;
use crate::trace::{Observation, ObservedRole, ObservedVoters, ServerName};
use crate::world::action::{Action, Selector};

/// The number of restarts that become scenario steps. Later ones only change the state.
const MAX_RESTARTS: usize = 10_000;

/// The states of a node from a start to a crash, each with its time.
pub(super) type Life = Arc<[(Time, Status)]>;

/// The states that each node reports.
#[derive(Debug)]
pub(super) struct Script {
    /// The lives of each server.
    lives: Vec<Vec<Life>>,
    /// The crashes and restarts.
    actions: Vec<(Time, Action)>,
    /// For each server, the times at which its state alternately becomes known and unknown.
    known_changes: Vec<Vec<Time>>,
}

impl Script {
    /// Returns the script and the elections in it. `is_log` says whether silence is a sign that a
    /// server is not running.
    pub(super) fn new(
        steps: &[PlaybackStep],
        ids: &BTreeMap<ServerName, ServerId>,
        is_log: bool,
        end: Time,
    ) -> (Script, Vec<Election>) {
        let mut builder = Builder::new(steps, ids, is_log);
        for index in 0..steps.len() {
            builder.add(index);
        }
        // A last event that changes nothing makes the run last until `end`.
        let mut tracks = builder.tracks.iter_mut();
        if let Some(track) = tracks.find(|track| !track.is_down) {
            track.life.push((end, track.status().clone()));
        }
        let tracks = builder.tracks.into_iter().map(|mut track| {
            track.finished.push(track.life.into());
            (track.finished, track.known_changes)
        });
        let (lives, known_changes) = tracks.unzip();
        let script = Script {
            lives,
            actions: builder.actions,
            known_changes,
        };
        (script, builder.elections)
    }

    pub(super) fn life(&self, id: u64, incarnation: u32) -> Life {
        let lives = self.lives.get(id as usize - 1);
        let life = lives.and_then(|lives| lives.get(incarnation as usize));
        life.cloned().unwrap_or_default()
    }

    /// Returns the crashes and restarts as scenario steps.
    pub(super) fn steps(&self) -> Vec<ScenarioStep> {
        let steps = self.actions.iter().cloned();
        let steps = steps.map(|(time, action)| ScenarioStep::at(time, action));
        steps.collect()
    }

    /// Returns the number of events in the run. The first state of a life takes none of its own.
    pub(super) fn events(&self) -> u64 {
        let timers = self.lives.iter().flatten().map(|life| life.len() - 1);
        (self.actions.len() + timers.sum::<usize>()) as u64
    }

    pub(super) fn is_known(&self, server: ServerId, time: Time) -> bool {
        let changes = self.known_changes.get(server.0 as usize - 1);
        changes.is_some_and(|all| all.partition_point(|&it| it <= time) % 2 == 1)
    }
}

/// The states of one server so far.
struct Track {
    finished: Vec<Life>,
    life: Vec<(Time, Status)>,
    /// The indexes of the server's remaining steps, with the next one last.
    remaining: Vec<usize>,
    has_observations: bool,
    known_changes: Vec<Time>,
    is_down: bool,
    /// The time at which the server's current attempt to become leader began.
    campaign: Option<Time>,
}

impl Track {
    fn latest(&self) -> &(Time, Status) {
        self.life.last().expect("a life has a first state")
    }

    fn status(&self) -> &Status {
        &self.latest().1
    }
}

struct Builder<'a> {
    steps: &'a [PlaybackStep],
    ids: &'a BTreeMap<ServerName, ServerId>,
    is_log: bool,
    tracks: Vec<Track>,
    actions: Vec<(Time, Action)>,
    elections: Vec<Election>,
    led_terms: BTreeSet<(ServerId, u64)>,
}

impl<'a> Builder<'a> {
    fn new(
        steps: &'a [PlaybackStep],
        ids: &'a BTreeMap<ServerName, ServerId>,
        is_log: bool,
    ) -> Builder<'a> {
        let track = |_| Track {
            finished: Vec::new(),
            life: vec![(Time(0), Status::default())],
            remaining: Vec::new(),
            has_observations: false,
            known_changes: Vec::new(),
            is_down: false,
            campaign: None,
        };
        let mut tracks: Vec<Track> = (0..ids.len()).map(track).collect();
        for (index, step) in steps.iter().enumerate().rev() {
            tracks[step.server.0 as usize - 1].remaining.push(index);
        }
        Builder {
            steps,
            ids,
            is_log,
            tracks,
            actions: Vec::new(),
            elections: Vec::new(),
            led_terms: BTreeSet::new(),
        }
    }

    fn track(&mut self, server: ServerId) -> &mut Track {
        &mut self.tracks[server.0 as usize - 1]
    }

    fn add(&mut self, index: usize) {
        let steps = self.steps;
        let (time, server) = (steps[index].time, steps[index].server);
        let observation = &steps[index].source.observation;
        let before = self.track(server).status().clone();
        let (old_role, old_term) = (before.role, before.term);
        let status = self.updated(before, observation);
        let (term, role) = (status.term, status.role);
        if observation.started && self.track(server).has_observations {
            self.crash(server, Time(time.0 - 1));
        }
        self.report(server, time, Some(status));
        let track = self.track(server);
        track.remaining.pop();
        track.has_observations = true;
        let campaign = track.campaign.take().unwrap_or(time);
        match role {
            NodeRole::Leader => self.elect(server, term, index, campaign),
            NodeRole::Candidate | NodeRole::PreCandidate => {
                // Only the last attempt shows who was missing. An earlier one may be long ago.
                let is_new = observation.role == Some(ObservedRole::PreCandidate)
                    || (old_role == NodeRole::Candidate && old_term != term);
                track.campaign = Some(if is_new { time } else { campaign });
            }
            NodeRole::Follower => {}
        }
        if let Some(leader) = &observation.leader {
            self.infer_leader(self.ids[leader], term, index);
        }
    }

    fn updated(&self, mut status: Status, observation: &Observation) -> Status {
        let id = |name: &ServerName| self.ids[name].0;
        let term = observation.term.unwrap_or(status.term);
        if observation.started || observation.wiped || term != status.term {
            (status.term, status.voted_for, status.leader) = (term, None, None);
        }
        status.role = match observation.role {
            None if observation.started => NodeRole::Follower,
            None => status.role,
            Some(ObservedRole::Follower) => NodeRole::Follower,
            Some(ObservedRole::PreCandidate) => NodeRole::PreCandidate,
            Some(ObservedRole::Candidate) => NodeRole::Candidate,
            Some(ObservedRole::Leader) => NodeRole::Leader,
        };
        if let Some(vote) = &observation.voted_for {
            status.voted_for = vote.as_ref().map(id);
        }
        let leader = observation.leader.as_ref().map(id).or(status.leader);
        status.leader = leader.filter(|_| status.role == NodeRole::Follower);
        if let Some([voters, outgoing @ ..]) = observation.members.as_deref() {
            let ids = |group: &ObservedVoters| group.names.iter().map(id).collect::<Vec<u64>>();
            status.membership = Some(Membership {
                voters: ids(voters),
                outgoing_voters: outgoing.iter().flat_map(ids).collect(),
                learners: observation.learners.iter().map(id).collect(),
            });
        }
        status
    }

    /// Adds a state, which may be unknown, and restarts the server if it is down.
    fn report(&mut self, server: ServerId, time: Time, status: Option<Status>) {
        let track = &mut self.tracks[server.0 as usize - 1];
        if status.is_some() != (track.known_changes.len() % 2 == 1) {
            track.known_changes.push(time);
        }
        if std::mem::take(&mut track.is_down) {
            track.finished.push(std::mem::take(&mut track.life).into());
            let restart = Action::Restart(Selector::Server(server));
            self.actions.push((time, restart));
        }
        track.life.push((time, status.unwrap_or_default()));
    }

    fn crash(&mut self, server: ServerId, time: Time) {
        if !self.track(server).is_down && self.actions.len() < 2 * MAX_RESTARTS {
            self.track(server).is_down = true;
            let crash = Action::Crash(Selector::Server(server));
            self.actions.push((time, crash));
        }
    }

    /// Shows a server as leader because a follower says so, if nothing else is known about it.
    fn infer_leader(&mut self, leader: ServerId, term: u64, index: usize) {
        if self.led_terms.contains(&(leader, term)) {
            return;
        }
        let time = self.steps[index].time;
        let is_silent = self.next_observation(leader).is_none_or(|(_, gap)| gap);
        let track = self.track(leader);
        let is_unknown = is_silent || !track.has_observations;
        if is_unknown && !track.is_down && track.status().term <= term {
            let status = Status {
                term,
                role: NodeRole::Leader,
                membership: self
                    .track(self.steps[index].server)
                    .status()
                    .membership
                    .clone(),
                ..Status::default()
            };
            self.report(leader, time, Some(status));
            self.elect(leader, term, index, time);
        }
    }

    /// Records an election, and stops the servers that logged nothing about it.
    fn elect(&mut self, leader: ServerId, term: u64, step: usize, campaign: Time) {
        if !self.led_terms.insert((leader, term)) {
            return;
        }
        self.elections.push(Election { term, leader, step });
        let servers = (1..=self.tracks.len() as u64).map(ServerId);
        for server in servers.filter(|_| self.is_log).collect::<Vec<_>>() {
            let next = self.next_observation(server);
            let track = self.track(server);
            let (since, status) = track.latest();
            if track.is_down || !(1..term).contains(&status.term) {
                continue;
            }
            let time = Time(campaign.0 - 1).max(since.after_us(1));
            match next.filter(|_| track.has_observations) {
                Some((true, _)) => self.crash(server, time),
                Some((false, false)) => {}
                _ => self.report(server, time, None),
            }
        }
    }

    /// Returns whether the server's next observation is a start, and whether it follows a gap.
    fn next_observation(&self, server: ServerId) -> Option<(bool, bool)> {
        let index = self.tracks[server.0 as usize - 1].remaining.last()?;
        let source = &self.steps[*index].source;
        Some((source.observation.started, source.follows_gap))
    }
}
