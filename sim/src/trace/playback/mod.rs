//! Plays an imported trace in the simulator, so that the player can show it.
//!
//! Each server of the trace becomes an external node that does nothing but report the observed
//! role, term, vote and membership at the observed times. Crashes and restarts become scenario
//! steps. The simulator checks nothing: the verdicts are those of the trace checker.
//!
//! - `clocks`: puts the observations on one timeline, despite clock skew.
//! - `script`: derives the state that each node reports.

mod clocks;
mod script;

use std::any::Any;
use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_core::{ServerId, Time};

use self::clocks::Timeline;
use self::script::{Life, Script};
use super::json::ImportResult;
use super::{
    ImportedObservation, InvariantResult, Observation, ServerName, TraceFiles, TraceFormat,
};
use crate::external::{
    Capabilities, External, Implementation, Input, MembershipModel, Node, NodeError, Opaque,
    Output, Setup, StepResult,
};
use crate::scenario::Scenario;
use crate::world::settings::{ClusterSettings, MAX_SERVERS};

/// The limit on terms and on times in microseconds. It is below the simulator's own.
const MAX_NUMBER: u64 = 1 << 47;

/// An imported trace on one timeline, with the results of checking it.
#[derive(Debug)]
pub struct TracePlayback {
    /// The trace's format.
    pub format: TraceFormat,
    /// The files that the trace was read from.
    pub files: TraceFiles,
    /// The result for each invariant.
    pub results: Vec<InvariantResult>,
    /// The number of observations at the end of the trace that are not played.
    pub omitted: u64,
    /// The servers. The first one has ID 1 in the simulator.
    pub servers: Vec<TraceServer>,
    /// The observations, in order of time.
    pub steps: Vec<PlaybackStep>,
    /// The start of each leadership, in order of time.
    pub elections: Vec<Election>,
    /// The times of the observations that violate an invariant, in order.
    pub violations: Vec<Time>,
    /// The clocks that had to be corrected, because the trace contradicts them. There is at most
    /// one for each server, and none if a contradiction remains.
    pub corrections: Vec<ClockCorrection>,
    /// The longest delay that was needed to put effects after their causes, if it is too long for
    /// the times to be reliable.
    pub contradiction_us: Option<u64>,
    /// The time at which the playback ends.
    pub end: Time,
    script: Script,
}

/// A server that a trace mentions.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TraceServer {
    /// The server's ID in the trace.
    pub name: ServerName,
    /// The indexes of the files with its observations. Empty if only other servers mention it.
    pub files: Vec<usize>,
}

/// An observation and its position on the timeline.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PlaybackStep {
    /// The time of the observation. No two steps have the same.
    pub time: Time,
    /// The observed server.
    pub server: ServerId,
    /// The observation and its source.
    pub source: ImportedObservation,
}

/// The first sign that a server leads a term.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Election {
    /// The leader's term.
    pub term: u64,
    /// The leader.
    pub leader: ServerId,
    /// The index of the step. It belongs to a follower if the leader's own file is missing.
    pub step: usize,
}

/// An amount that was added to the timestamps of one server.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ClockCorrection {
    /// The server.
    pub server: ServerId,
    /// The line of the first affected observation.
    pub line: u64,
    /// The amount, in microseconds.
    pub by_us: i64,
    /// Whether the clock jumped before that line. The amount is then relative to the earlier lines.
    pub is_jump: bool,
}

/// The reason why a trace cannot be played.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PlaybackError {
    /// The trace has no observations.
    Empty,
    /// The trace mentions more than [`MAX_SERVERS`] servers.
    TooManyServers,
    /// A term is too high, or the trace spans several years.
    OutOfRange,
}

impl TracePlayback {
    /// Puts a trace on one timeline, and returns a scenario that plays it.
    pub fn scenario_for(trace: ImportResult) -> Result<Scenario, PlaybackError> {
        let playback = TracePlayback::new(trace)?;
        Ok(Scenario {
            until: playback.end,
            cluster: ClusterSettings {
                servers: playback.servers.len() as u64,
                ..ClusterSettings::default()
            },
            steps: playback.script.steps(),
            implementation: Some(External::new(playback)),
            ..Scenario::default()
        })
    }

    /// Returns the trace that `scenario` plays, if it plays one.
    pub fn of(scenario: &Scenario) -> Option<&TracePlayback> {
        let implementation: &dyn Any = scenario.implementation.as_deref()?;
        implementation.downcast_ref()
    }

    /// Returns whether the trace says anything about the state of `server` at `time`. If not, the
    /// node reports a follower in term 0.
    pub fn is_known(&self, server: ServerId, time: Time) -> bool {
        self.script.is_known(server, time)
    }

    /// Returns the index of the last step at or before `time`.
    pub fn step_at(&self, time: Time) -> Option<usize> {
        let count = self.steps.partition_point(|step| step.time <= time);
        count.checked_sub(1)
    }

    /// Returns the time of the last observation in `line`, if that line is played.
    pub fn time_of_line(&self, line: u64) -> Option<Time> {
        let step = self.steps.iter().rfind(|step| step.source.line == line);
        step.map(|step| step.time)
    }

    fn new(trace: ImportResult) -> Result<TracePlayback, PlaybackError> {
        let servers = servers(&trace)?;
        let ids = (1..).map(ServerId).zip(&servers);
        let ids: BTreeMap<_, _> = ids.map(|(id, it)| (Arc::clone(&it.name), id)).collect();
        let omitted = match trace.format {
            TraceFormat::Raftworks => trace.observations - trace.observed.len() as u64,
            _ => 0,
        };
        let Timeline {
            steps,
            corrections,
            contradiction_us,
        } = if trace.has_separate_clocks() {
            clocks::align(trace.observed, &ids)
        } else {
            clocks::in_order(trace.observed, &ids)
        };
        let last = steps.last().ok_or(PlaybackError::Empty)?.time;
        let is_too_high = |it: &PlaybackStep| it.source.observation.term > Some(MAX_NUMBER);
        if last.0 > MAX_NUMBER || steps.iter().any(is_too_high) {
            return Err(PlaybackError::OutOfRange);
        }
        // The margin leaves room on the timeline for the last term.
        let end = last.after_us(last.0 / 20 + 1_000);
        let (script, elections) = Script::new(&steps, &ids, trace.format.is_log(), end);
        let mut playback = TracePlayback {
            format: trace.format,
            files: trace.files,
            results: trace.results,
            omitted,
            servers,
            steps,
            elections,
            violations: Vec::new(),
            corrections,
            contradiction_us,
            end,
            script,
        };
        let violations = playback
            .results
            .iter()
            .flat_map(InvariantResult::violations);
        let times = violations.filter_map(|violation| playback.time_of_line(violation.line));
        playback.violations = times.collect();
        playback.violations.sort_unstable();
        Ok(playback)
    }
}

/// Lists the servers. Small numbers come first, so that server 2 is S2, and then the other servers
/// in the order of their files' names.
fn servers(trace: &ImportResult) -> Result<Vec<TraceServer>, PlaybackError> {
    let mut files: BTreeMap<&ServerName, Vec<usize>> = BTreeMap::new();
    for imported in &trace.observed {
        for name in mentioned(&imported.observation) {
            files.entry(name).or_default();
        }
        let own = files.entry(&imported.observation.server).or_default();
        let file = trace.files.index_of(imported.line);
        if !own.contains(&file) {
            own.push(file);
        }
        if files.len() as u64 > MAX_SERVERS {
            return Err(PlaybackError::TooManyServers);
        }
    }
    let servers = files.into_iter().map(|(name, files)| TraceServer {
        name: Arc::clone(name),
        files,
    });
    let mut servers: Vec<TraceServer> = servers.collect();
    servers.sort_by_cached_key(|server| {
        let file = server.files.first().map(|&it| &trace.files.all()[it].name);
        let number = server.name.parse::<u32>().unwrap_or(u32::MAX);
        (number, file.is_none(), file)
    });
    Ok(servers)
}

/// Returns the other servers that an observation names.
fn mentioned(observation: &Observation) -> impl Iterator<Item = &ServerName> {
    let groups = observation.members.as_deref().unwrap_or_default();
    let voters = groups.iter().flat_map(|group| &group.names);
    let members = voters.chain(&observation.learners);
    let vote = observation.voted_for.iter().flatten();
    let peers = vote
        .chain(&observation.leader)
        .chain(&observation.vote_from);
    members.chain(peers)
}

impl Implementation for TracePlayback {
    fn name(&self) -> &'static str {
        match self.format {
            TraceFormat::EtcdLog => "etcd",
            TraceFormat::RaftRsLog => "raft-rs",
            TraceFormat::EtcdTla => "etcd/raft",
            TraceFormat::Observations => "Raft",
            TraceFormat::Raftworks => "Raftworks",
        }
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            reports_status: true,
            persistence: true,
            membership: MembershipModel::OnApply,
            learners: true,
            ..Capabilities::NONE
        }
    }

    fn start(&self, setup: &Setup, _: &[Opaque]) -> Result<(Box<dyn Node>, StepResult), NodeError> {
        let life = self.script.life(setup.id, setup.incarnation);
        let mut node = ObservedNode { life, next: 0 };
        let result = node.report();
        Ok((Box::new(node), result))
    }

    fn recorded_events(&self) -> Option<u64> {
        Some(self.script.events())
    }

    fn is_observed(&self) -> bool {
        true
    }
}

/// A node that reports the states of one life, each at its time.
struct ObservedNode {
    life: Life,
    next: usize,
}

impl ObservedNode {
    fn report(&mut self) -> StepResult {
        let status = self.life.get(self.next).map(|(_, status)| status.clone());
        self.next += 1;
        let wake = self.life.get(self.next);
        StepResult {
            outputs: Vec::from_iter(wake.map(|(time, _)| Output::WakeAt(time.0))),
            status,
            log: None,
        }
    }
}

impl Node for ObservedNode {
    fn step(&mut self, _: u64, input: &Input<Opaque>) -> Result<StepResult, NodeError> {
        Ok(match input {
            Input::Timer => self.report(),
            _ => StepResult::default(),
        })
    }
}
