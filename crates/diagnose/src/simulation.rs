//! Reads a simulated run as if its servers had written logs.
//!
//! The reader reports what each server could know, and when a server crashed, was paused or waited
//! for its disk. It does not report the state of the network. The report lists the injected faults,
//! but derives its findings without them.

use raftworks_core::{ElectionReason, Note, ServerId, StepDownReason, Term, VoteRefusal, WriteId};
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Event, EventKind, Host, MessageKind, World};

use crate::observation::{
    Answer, Kind, MemberId, MemberSet, Observation, Observations, Phase, Precision, System, Time,
};

/// Collects the observations of a run.
#[derive(Debug, Default)]
pub struct RunReader {
    servers: Vec<ServerState>,
    list: Vec<Observation>,
    faults: Vec<(i64, String)>,
    voters: Vec<ServerId>,
    /// The shortest election timeout that the run has used.
    timeout_us: Option<i64>,
    /// The number of violations that have been read.
    violations: usize,
    now_us: i64,
    event: u64,
}

/// The state of a server after the previous event.
#[derive(Debug, Default)]
struct ServerState {
    /// The server's incarnation, while it is up.
    incarnation: Option<u32>,
    led_term: Option<Term>,
    paused_since_us: Option<i64>,
    /// The oldest pending write, and the time since which it has been the oldest.
    write: Option<(WriteId, i64)>,
}

impl RunReader {
    /// Records the latest event. Call this before the first event and after every event.
    pub fn observe(&mut self, world: &ScenarioWorld) {
        self.now_us = world.now().0.cast_signed();
        self.event = world.last_event().map_or(0, |event| event.number);
        let timeout_us = world.settings().election_timeout.min_us.cast_signed();
        self.timeout_us = Some(timeout_us.min(self.timeout_us.unwrap_or(i64::MAX)).max(1));
        self.servers
            .resize_with(world.hosts().len(), ServerState::default);
        let event = world.last_event();
        for host in world.hosts() {
            self.observe_process(host);
        }
        if let Some(event) = event {
            self.observe_event(world, event);
        }
        for host in world.hosts() {
            self.observe_role(host, event);
        }
        self.observe_violations(world);
    }

    /// Returns the observations of a run that has ended at `end`.
    pub fn finish(mut self, end: raftworks_core::Time) -> Observations {
        self.now_us = self.now_us.max(end.0.cast_signed());
        let servers = (1..=self.servers.len() as u64).map(ServerId);
        for server in servers.clone() {
            self.end_pause(server);
            self.end_write(server);
            self.push(server, Kind::Boundary, "is at the end of the run");
        }
        Observations {
            system: System::Simulator,
            names: servers.map(|server| format!("S{server}")).collect(),
            anonymous: MemberSet::default(),
            files: Vec::new(),
            list: self.list,
            timeout_us: self.timeout_us,
            faults: self.faults,
            omissions: Vec::new(),
            is_truncated: false,
            has_year: false,
        }
    }

    fn observe_process(&mut self, host: &Host) {
        let server = host.id();
        let incarnation = host.is_up().then(|| host.incarnation());
        let before = std::mem::replace(&mut self.state(server).incarnation, incarnation);
        if before != incarnation && before.is_some() {
            self.end_pause(server);
            self.end_write(server);
            self.state(server).led_term = None;
            self.push(server, Kind::Crash, "crashes");
        }
        if before != incarnation && incarnation.is_some() {
            self.push(server, Kind::Launch, "starts");
        }

        let now_us = self.now_us;
        if host.is_up() && host.is_paused() {
            self.state(server).paused_since_us.get_or_insert(now_us);
        } else {
            self.end_pause(server);
        }
        let oldest = host.disk().pending().next().filter(|_| host.is_running());
        let oldest = oldest.map(|write| write.id);
        if self.state(server).write.map(|(id, _)| id) != oldest {
            self.end_write(server);
            self.state(server).write = oldest.map(|id| (id, now_us));
        }
    }

    fn end_pause(&mut self, server: ServerId) {
        if let Some(since_us) = self.state(server).paused_since_us.take() {
            self.push_delay(server, Kind::Pause, since_us, "has been paused");
        }
    }

    fn end_write(&mut self, server: ServerId) {
        if let Some((_, since_us)) = self.state(server).write.take() {
            self.push_delay(server, Kind::SlowSync, since_us, "has waited for one write");
        }
    }

    fn push_delay(&mut self, server: ServerId, kind: Kind, since_us: i64, text: &str) {
        let duration_us = self.now_us - since_us;
        if Some(2 * duration_us) >= self.timeout_us {
            let text = format!("{text} for {} ms", duration_us / 1_000);
            self.push(server, kind, &text).duration_us = duration_us;
        }
    }

    fn observe_event(&mut self, world: &World, event: &Event) {
        let mut is_prompted = false;
        match &event.kind {
            EventKind::Acted {
                action,
                skipped: None,
                ..
            } if !action.is_request() => {
                is_prompted = true;
                self.faults.push((self.now_us, action.to_string()));
            }
            EventKind::Delivered { message, .. } => {
                let is_reply = matches!(
                    message.kind,
                    MessageKind::RequestVoteReply | MessageKind::RequestPreVoteReply
                );
                if let Some((voter, candidate)) = message.servers().filter(|_| is_reply) {
                    let term = world.host(candidate).map(|host| host.node().term());
                    let is_late =
                        message.kind == MessageKind::RequestVoteReply && Some(message.term) < term;
                    let kind = if is_late {
                        Kind::LateReply
                    } else {
                        Kind::Reply { is_granted: false }
                    };
                    self.push(candidate, kind, &format!("receives {message}"))
                        .peer = Some(member(voter));
                }
            }
            _ => {}
        }
        for (server, note) in &event.notes {
            self.observe_note(*server, note, is_prompted);
        }
        for message in &event.sent {
            let is_request = matches!(
                message.kind,
                MessageKind::RequestVote | MessageKind::RequestPreVote
            );
            if let Some((candidate, voter)) = message.servers().filter(|_| is_request) {
                self.push(candidate, Kind::Request, &format!("sends {message}"))
                    .peer = Some(member(voter));
            }
        }
    }

    fn observe_note(&mut self, server: ServerId, note: &Note, is_prompted: bool) {
        let answer = |reason| match reason {
            VoteRefusal::Leading | VoteRefusal::LeaderAlive { .. } => Answer::HasLeader,
            _ => Answer::Refused,
        };
        let (kind, peer, term) = match *note {
            Note::PreElectionStarted { .. } => (Kind::Campaign(Phase::PreVote), None, None),
            Note::ElectionStarted { term, .. } => (Kind::Campaign(Phase::Vote), None, Some(term)),
            Note::VoteGranted { candidate, .. } | Note::PreVoteGranted { candidate, .. } => {
                (Kind::Vote(Answer::Granted), Some(candidate), None)
            }
            Note::VoteRefused {
                candidate, reason, ..
            }
            | Note::PreVoteRefused {
                candidate, reason, ..
            } => (Kind::Vote(answer(reason)), Some(candidate), None),
            Note::LeaderRecognized { leader, term } => (Kind::Leader, Some(leader), Some(term)),
            _ => return,
        };
        let text = note.to_string();
        if let Note::ElectionStarted { reason, .. } | Note::PreElectionStarted { reason, .. } =
            *note
        {
            if let ElectionReason::Transfer { from } = reason {
                self.push(server, Kind::Transfer, &text).peer = Some(member(from));
            } else if is_prompted {
                self.push(server, Kind::Prompted, &text);
            }
        }
        let observation = self.push(server, kind, &text);
        observation.peer = peer.map(member);
        observation.term = term.map(|term| term.0);
        observation.is_pre_vote = kind == Kind::Campaign(Phase::PreVote);
    }

    /// Compares roles instead of relying on notes, which an external implementation may lack.
    fn observe_role(&mut self, host: &Host, event: Option<&Event>) {
        let server = host.id();
        let led_term = host.is_leader().then(|| host.node().term());
        let before = std::mem::replace(&mut self.state(server).led_term, led_term);
        if before.is_some() && before != led_term {
            self.observe_step_down(server, event);
        }
        if let Some(term) = led_term.filter(|_| before != led_term) {
            let text = format!("becomes leader in term {term}");
            self.push(server, Kind::Elected, &text).term = Some(term.0);
        }
        let is_newest = self.servers.iter().all(|other| other.led_term <= led_term);
        let voters = host.node().configuration().voters();
        if (led_term.is_some() && is_newest || self.voters.is_empty()) && voters != self.voters {
            self.voters = voters.to_vec();
            let observation = self.push(server, Kind::Configuration, "uses a new configuration");
            observation.voters = voters.iter().copied().map(member).collect();
        }
    }

    fn observe_step_down(&mut self, server: ServerId, event: Option<&Event>) {
        let mut notes = event.into_iter().flat_map(|event| &event.notes);
        let found = notes.find_map(|(other, note)| match note {
            Note::SteppedDown { reason, .. } if *other == server => {
                Some((*reason, note.to_string()))
            }
            _ => None,
        });
        let Some((reason, text)) = found else {
            self.push(server, Kind::Follower, "steps down");
            return;
        };
        let observation = self.push(server, Kind::Follower, &text);
        match reason {
            StepDownReason::HigherTerm { term, from } => {
                observation.kind = Kind::HigherTerm;
                observation.peer = Some(member(from));
                observation.term = Some(term.0);
            }
            StepDownReason::NoQuorum => observation.kind = Kind::QuorumLost,
            _ => {}
        }
    }

    /// Records the first violation of each property.
    fn observe_violations(&mut self, world: &ScenarioWorld) {
        let all = world.violations();
        for (position, violation) in all.iter().enumerate().skip(self.violations) {
            let mut earlier = all[..position].iter();
            if earlier.all(|other| other.property != violation.property) {
                // A violation concerns the cluster, so it does not matter who logs it.
                self.push(ServerId(1), Kind::Violation, "").text = violation.to_string().into();
            }
        }
        self.violations = all.len();
    }

    fn state(&mut self, server: ServerId) -> &mut ServerState {
        &mut self.servers[member(server).index()]
    }

    fn push(&mut self, server: ServerId, kind: Kind, text: &str) -> &mut Observation {
        let time = Time {
            us: self.now_us,
            precision: Precision::Fraction,
        };
        let mut observation = Observation::new(kind, member(server), time, self.event);
        observation.text = format!("server {server} {text}").into();
        self.list.push(observation);
        self.list.last_mut().expect("it was just pushed")
    }
}

fn member(server: ServerId) -> MemberId {
    MemberId(server.0 as u16 - 1)
}
