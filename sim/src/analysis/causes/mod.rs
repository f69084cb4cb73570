//! Causal explanations for "why?" questions about a run, such as why an election started or why an
//! entry is not committed.
//!
//! [`explain`] answers a [`CausalQuery`] with a list of facts that lead from the effect back to its
//! causes. The facts are structured data, which the caller renders as text. The run must have its
//! event index enabled.

mod chain;
mod client;
mod quorum;

use raftworks_core::{CommitStatus, Index, Role, ServerId, Term, Time};

pub use self::client::{Whereabouts, whereabouts};
pub use crate::check::availability::Obstacle;
use crate::check::availability::{Outlook, Standing};
use crate::client::ClientId;
use crate::node::host::Host;
use crate::replay::event_index::{Brief, Marks, What};
use crate::replay::run::Run;
use crate::world::event::Event;

/// Maximum number of steps in an explanation.
pub const MOST_STEPS: usize = 16;

/// A "why?" question about a run at its playhead.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Question {
    /// Why did the event with this index happen?
    Event(u64),
    /// Why did this server start an election?
    Election(ServerId),
    /// Why did this server make its most recent refusal?
    Refusal(ServerId),
    /// Why did this candidate not win?
    NotElected(ServerId),
    /// Why did this server step down?
    SteppedDown(ServerId),
    /// Why were entries in this server's log overwritten?
    Overwritten(ServerId),
    /// Why is this server down?
    Down(ServerId),
    /// Why is the entry at this index committed, or not committed?
    Entry(Index),
    /// Why is this client still waiting?
    Waiting(ClientId),
    /// Why was this client's last read stale?
    Stale(ClientId),
    /// Why is the cluster not making progress?
    Silence,
}

/// One step of an explanation: a fact and the event that established it.
#[derive(Clone, Debug)]
pub struct Step {
    /// Index of the related event, if there is one.
    pub event: Option<u64>,
    /// The fact that this step states.
    pub fact: Fact,
}

/// A statement about a run's state or history.
#[derive(Clone, Debug)]
pub enum Fact {
    /// An event occurred.
    Happened(Box<Event>),
    /// A server did not hear from a leader for an election timeout (§5.2).
    HeardNothing {
        /// The server that timed out.
        server: ServerId,
        /// Time at which its election timer was last reset.
        since: Time,
    },
    /// The progress toward a quorum.
    Quorum {
        /// The purpose of the quorum.
        need: Need,
        /// Voters that already count toward it.
        have: Vec<ServerId>,
        /// Voters that do not.
        missing: Vec<ServerId>,
        /// The quorum size.
        needed: usize,
    },
    /// A server does not count toward a quorum.
    Missing {
        /// The missing server.
        server: ServerId,
        /// The reason that it does not count.
        obstacle: Obstacle,
    },
    /// A majority stores the entry, but it is from an earlier term and cannot be committed by
    /// counting replicas (§5.4.2).
    OldTerm {
        /// Index of the entry.
        index: Index,
        /// Term of the entry.
        term: Term,
        /// Index of the first entry of the leader's own term. Committing it also commits this
        /// entry.
        waits_for: Index,
    },
    /// The entry is committed.
    Committed {
        /// Index of the entry.
        index: Index,
    },
    /// The leader's log does not contain the entry.
    NoSuchEntry {
        /// Index of the entry.
        index: Index,
    },
    /// The cluster has a leader that reaches a quorum.
    Works {
        /// The leader.
        leader: ServerId,
    },
    /// There is no leader.
    NoLeader,
    /// No server could win an election.
    NobodyCanWin,
    /// This server is the best placed to win, but is not allowed to start elections.
    MayNotLead(ServerId),
    /// A server that could win an election is about to time out.
    ElectionComes {
        /// The first such server to time out.
        server: ServerId,
        /// Its election deadline.
        at: Time,
    },
    /// A voter's log is more up to date than the candidate's (§5.4.1).
    LogBehind {
        /// The candidate.
        candidate: ServerId,
        /// The voter that would refuse.
        voter: ServerId,
    },
    /// A client has a pending request.
    Asked {
        /// The waiting client.
        client: ClientId,
        /// The server that it last sent the request to.
        server: ServerId,
        /// Time of the first attempt.
        since: Time,
        /// Number of attempts so far.
        attempts: u32,
    },
    /// The request is in a server's log.
    InLog {
        /// The server that holds the request.
        server: ServerId,
        /// Log index of the request.
        index: Index,
    },
    /// A read is waiting for a quorum to confirm the leader (dissertation §6.4).
    ReadWaits {
        /// The server that holds the read.
        server: ServerId,
    },
    /// The response is waiting for the state machine to catch up.
    WaitsToApply {
        /// The server that will respond.
        server: ServerId,
        /// The index that it must apply first.
        index: Index,
        /// Its last applied index.
        applied: Index,
    },
    /// The request or its response is in flight.
    StillTravelling,
    /// The client will retry when its request times out, for example because the request or the
    /// response was lost.
    AsksAgain {
        /// Time of the retry.
        at: Time,
    },
    /// The state that a read observed, compared with what was committed when it completed.
    ReadSaw {
        /// Last applied index of the responding server.
        applied: Index,
        /// Highest commit index on any server.
        committed: Index,
        /// Whether the read used the `stale` mode, which skips the leadership check.
        unconfirmed: bool,
    },
    /// Repairing enough of these servers would restore the quorum.
    Remedy {
        /// Servers that are faulty or unreachable.
        servers: Vec<ServerId>,
        /// Number of them that must be repaired.
        enough: usize,
    },
}

/// The purpose for which a quorum is needed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Need {
    /// Electing this server.
    Elect(ServerId),
    /// Committing the entry at this index.
    Commit(Index),
    /// Letting this leader commit any entry.
    Lead(ServerId),
}

/// Answers `query` at the run's playhead, starting with the effect and continuing with its causes.
///
/// Returns an empty list if there is nothing to explain. `run` must have its event index enabled.
pub fn ask(run: &Run, question: Question) -> Vec<Step> {
    let mut steps = match question {
        Question::Event(number) => chain::of_event(run, number),
        Question::Election(server) => of_last(run, server, Marks::ELECTION),
        Question::Refusal(server) => of_last(run, server, Marks::REFUSED),
        Question::SteppedDown(server) => of_last(run, server, Marks::STEP_DOWN),
        Question::Overwritten(server) => of_last(run, server, Marks::REMOVED),
        Question::Down(server) => {
            let crash = last_start(run, run.moment(), server);
            crash.map_or_else(Vec::new, |crash| chain::of_event(run, crash.down))
        }
        Question::NotElected(server) => quorum::not_elected(run, server),
        Question::Entry(index) => quorum::entry(run, index),
        Question::Silence => quorum::silence(run),
        Question::Waiting(client) => client::waiting(run, client),
        Question::Stale(client) => client::stale(run, client),
    };
    steps.truncate(MOST_STEPS);
    steps
}

/// Returns the queries that apply to the whole cluster, most relevant first: unavailability, the
/// user's pending request, the first uncommitted entry, the latest event, and then other clients.
pub fn about_cluster(run: &Run) -> Vec<Question> {
    let world = run.world();
    let last = run.moment().checked_sub(1).map(Question::Event);
    let leader = world.leader().and_then(|id| world.host(id));
    let open = leader.and_then(|host| open_entry(run, host));
    let waiting = world.clients().iter();
    let waiting = waiting.filter(|client| client.current().is_some());
    let waiting = waiting.map(|client| Question::Waiting(client.id()));
    // Workload clients almost always have a pending request, so they rank low.
    let (yours, others): (Vec<Question>, Vec<Question>) =
        waiting.partition(|question| *question == Question::Waiting(ClientId::READER));
    let silence = Some(Question::Silence);
    let (stands, works) = if serves(run) {
        (None, silence)
    } else {
        (silence, None)
    };
    let state = stands.into_iter().chain(yours);
    let state = state.chain(open.map(Question::Entry)).chain(last);
    state.chain(others).chain(works).collect()
}

/// Returns whether the cluster can commit writes.
fn serves(run: &Run) -> bool {
    matches!(Outlook::new(run.world()).standing(), Standing::Serves(_))
}

/// Returns the highest index committed up to the playhead.
///
/// The commit index is volatile (Figure 2) and is lost on restart, so this also consults the commit
/// history.
fn committed(run: &Run) -> Index {
    let hosts = run.world().hosts().iter();
    let known = hosts.map(|host| host.node().commit_index()).max();
    let commits = run.outline().map(|outline| outline.pulse().commits());
    let latest = commits.and_then(|commits| {
        let before = commits.partition_point(|commit| commit.number < run.moment());
        commits.get(before.checked_sub(1)?)
    });
    known
        .max(latest.map(|commit| commit.index))
        .unwrap_or_default()
}

/// Returns the index of the first uncommitted entry in the log of `host`.
fn open_entry(run: &Run, host: &Host) -> Option<Index> {
    let next = committed(run).next();
    (next <= host.node().log().last().index).then_some(next)
}

/// Returns the queries that apply to server `id`, most relevant first: its current state, then the
/// events since its last restart, newest first.
pub fn about_server(run: &Run, id: ServerId) -> Vec<Question> {
    let Some(host) = run.world().host(id) else {
        return Vec::new();
    };
    let open = open_entry(run, host).map(Question::Entry);
    if !host.is_up() {
        let down = Question::Down(id);
        return [Some(down), open].into_iter().flatten().collect();
    }
    let candidate = matches!(host.node().role(), Role::Candidate | Role::PreCandidate);
    let candidate = candidate.then_some(Question::NotElected(id));
    let silence = (!serves(run)).then_some(Question::Silence);
    let now = candidate.into_iter().chain(silence);
    let (leaders, others) = if host.leads() {
        (open, None)
    } else {
        (None, open)
    };
    let marked = [
        (Marks::ELECTION, Question::Election(id)),
        (Marks::STEP_DOWN, Question::SteppedDown(id)),
        (Marks::REFUSED, Question::Refusal(id)),
        (Marks::REMOVED, Question::Overwritten(id)),
    ];
    let happened = |(marks, question)| Some((last_marked(run, id, marks)?, question));
    let mut past: Vec<(u64, Question)> = marked.into_iter().filter_map(happened).collect();
    // For a leader, the election that it won comes first.
    let leads = |question: &Question| host.leads() && matches!(question, Question::Election(_));
    past.sort_by_key(|(number, question)| (!leads(question), std::cmp::Reverse(*number)));
    let past = past.into_iter().map(|(_, question)| question);
    now.chain(leaders).chain(past).chain(others).collect()
}

/// Returns the queries that apply to client `id`.
pub fn about_client(run: &Run, id: ClientId) -> Vec<Question> {
    let Some(client) = run.world().clients().get(id.0 as usize) else {
        return Vec::new();
    };
    let mut questions = Vec::new();
    if client.current().is_some() {
        questions.push(Question::Waiting(id));
    }
    if client::read_something(client) {
        questions.push(Question::Stale(id));
    }
    questions
}

fn of_last(run: &Run, server: ServerId, marks: Marks) -> Vec<Step> {
    let last = last_marked(run, server, marks);
    last.map_or_else(Vec::new, |number| chain::of_event(run, number))
}

/// Returns the last event before the playhead at `server` that has any of `flags`. Ignores events
/// before the server's last crash.
fn last_marked(run: &Run, server: ServerId, marks: Marks) -> Option<u64> {
    let last = last_before(run, run.moment(), |brief| {
        brief.marks.has(marks) && brief.lane() == Some(lane_of(server))
    });
    let start = last_start(run, run.moment(), server);
    last.filter(|&last| start.is_none_or(|start| last > start.down))
}

/// A server's crash and subsequent restart.
#[derive(Clone, Copy)]
struct Start {
    /// Index of the event in which the server went down.
    down: u64,
    /// Index of the event in which it restarted. Equal to `down` if it is still down.
    up: u64,
}

/// Returns the most recent downtime of `server` that began before event `before`.
fn last_start(run: &Run, before: u64, server: ServerId) -> Option<Start> {
    let turns = run.outline()?.turns();
    let mut up = None;
    let own = turns.iter().rev().filter(|turn| turn.server == server);
    for turn in own.skip_while(|turn| turn.number >= before) {
        let (number, runs) = (turn.number, turn.role.is_some());
        if !runs {
            let up = up.unwrap_or(number);
            return Some(Start { down: number, up });
        }
        up = Some(number);
    }
    None
}

/// Returns the last event before `before` that satisfies `predicate`.
fn last_before(run: &Run, before: u64, is_it: impl Fn(&Brief) -> bool) -> Option<u64> {
    let briefs = run.outline()?.briefs();
    let mut earlier = (0..before).rev();
    earlier.find(|&number| briefs.get(number as usize).is_some_and(&is_it))
}

/// Returns the last action tagged `tag` before event `before` that targeted `server`, or any target
/// if `server` is `None`.
fn last_done(run: &Run, before: u64, what: What, server: Option<ServerId>) -> Option<u64> {
    last_before(run, before, |brief| {
        let lane = server.map(lane_of);
        let meant = lane.is_none_or(|lane| {
            brief.lane() == Some(lane) || (lane < 32 && brief.concerned() & (1 << lane) != 0)
        });
        brief.what == what && meant
    })
}

fn lane_of(server: ServerId) -> usize {
    (server.0 as usize).saturating_sub(1)
}

fn step(event: Option<u64>, fact: Fact) -> Step {
    Step { event, fact }
}

fn happened(run: &Run, number: u64) -> Option<Step> {
    let event = run.event_at(number)?;
    Some(step(Some(number), Fact::Happened(Box::new(event))))
}

/// Returns the commit status of the entry at `index` on `leader`.
fn status(run: &Run, leader: ServerId, index: Index) -> Option<CommitStatus> {
    Some(run.world().host(leader)?.node().commit_status(index))
}
