//! Why? For an event, a state, an entry or a silence: the chain of causes back
//! to what started it, step by step, as data. Who asks puts it into words.
//!
//! This file owns the questions and the answers; `chain` follows events back to
//! their causes, `quorum` says which servers are missing and why, `client` what
//! a client waits for.

mod chain;
mod client;
mod quorum;

use raftworks_core::{CommitStatus, Index, Role, ServerId, Term, Time};

pub use self::client::{Whereabouts, whereabouts};
use crate::client::ClientId;
use crate::event::Event;
use crate::host::Host;
use crate::outline::{Brief, Marks, What};
pub use crate::outlook::Obstacle;
use crate::outlook::{Outlook, Standing};
use crate::run::Run;

/// The most steps of an answer.
pub const MOST_STEPS: usize = 16;

/// What can be asked at a moment.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Question {
    /// Why did this event happen?
    Event(u64),
    /// Why did this server start an election?
    Election(ServerId),
    /// Why did it refuse, the last time that it did?
    Refusal(ServerId),
    /// Why did this candidate not win?
    NotElected(ServerId),
    /// Why does this server not lead any more?
    SteppedDown(ServerId),
    /// Why were entries of this server overwritten?
    Overwritten(ServerId),
    /// Why is this server down?
    Down(ServerId),
    /// Why is this entry committed, or not?
    Entry(Index),
    /// Why is this client still waiting?
    Waiting(ClientId),
    /// Why is what this client read so old?
    Stale(ClientId),
    /// Why does nothing happen?
    Silence,
}

/// One step of an answer: a fact, and the event in which it came about.
#[derive(Clone, Debug)]
pub struct Step {
    /// The event, when there is one to go to.
    pub event: Option<u64>,
    /// What is so.
    pub fact: Fact,
}

/// What is so, or what happened.
#[derive(Clone, Debug)]
pub enum Fact {
    /// This happened.
    Happened(Box<Event>),
    /// Nothing was heard from a leader for an election timeout (§5.2).
    HeardNothing {
        /// Who waited.
        server: ServerId,
        /// Since when.
        since: Time,
    },
    /// A majority, or what takes its place, has it or lacks it.
    Quorum {
        /// What it is needed for.
        need: Need,
        /// Those that count already.
        have: Vec<ServerId>,
        /// Those that are missing.
        missing: Vec<ServerId>,
        /// How many voters it takes.
        needed: usize,
    },
    /// A server cannot contribute, for this reason.
    Missing {
        /// The server.
        server: ServerId,
        /// Why.
        obstacle: Obstacle,
    },
    /// A majority has the entry, but counting proves nothing for it (§5.4.2).
    OldTerm {
        /// The entry.
        index: Index,
        /// Its term.
        term: Term,
        /// The first entry of the leader's own term, which decides it.
        waits_for: Index,
    },
    /// The entry is committed.
    Committed {
        /// The entry.
        index: Index,
    },
    /// No log that counts has the entry.
    NoSuchEntry {
        /// The entry.
        index: Index,
    },
    /// There is a leader, and it reaches a quorum.
    Works {
        /// The leader.
        leader: ServerId,
    },
    /// Nobody leads.
    NoLeader,
    /// No server could win an election.
    NobodyCanWin,
    /// This server would have the best chance, and starts no elections.
    MayNotLead(ServerId),
    /// This server is the next to start an election, and could win it.
    ElectionComes {
        /// Who.
        server: ServerId,
        /// When.
        at: Time,
    },
    /// This server has entries that the candidate lacks (§5.4.1).
    LogBehind {
        /// The candidate.
        candidate: ServerId,
        /// The server.
        voter: ServerId,
    },
    /// What a client waits for.
    Asked {
        /// The client.
        client: ClientId,
        /// Whom it asked last.
        server: ServerId,
        /// Since when it waits.
        since: Time,
        /// How often it asked.
        attempts: u32,
    },
    /// The server has it in its log as this entry.
    InLog {
        /// The server.
        server: ServerId,
        /// The entry.
        index: Index,
    },
    /// A read waits for a quorum to confirm the leader (dissertation 6.4).
    ReadWaits {
        /// The server.
        server: ServerId,
    },
    /// A client gets its answer when the state machine is so far.
    WaitsToApply {
        /// The server.
        server: ServerId,
        /// What it must have applied.
        index: Index,
        /// What it has applied.
        applied: Index,
    },
    /// The request or its answer is still on its way.
    StillTravelling,
    /// The server knows nothing of it: the request or the answer got lost. The
    /// client asks again when it loses its patience.
    AsksAgain {
        /// When.
        at: Time,
    },
    /// What a read saw, and what was committed when it was answered.
    ReadSaw {
        /// The server that answered had applied this.
        applied: Index,
        /// This was committed somewhere.
        committed: Index,
        /// Whether nothing made the answer current.
        unconfirmed: bool,
    },
    /// Any one of these would restore it.
    Remedy {
        /// Servers that would have to come back, or be reached.
        servers: Vec<ServerId>,
        /// How many of them it takes.
        enough: usize,
    },
}

/// What a quorum is needed for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Need {
    /// To elect this server.
    Elect(ServerId),
    /// To commit this entry.
    Commit(Index),
    /// To commit anything, by this leader.
    Lead(ServerId),
}

/// The answer at the run's playhead, the question's own matter first. Empty when
/// there is nothing to answer. The run must keep an outline.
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

/// What can be asked about the whole cluster, what matters most first: why nothing is
/// committed, who waits, and then the latest event.
pub fn about_cluster(run: &Run) -> Vec<Question> {
    let world = run.world();
    let last = run.moment().checked_sub(1).map(Question::Event);
    let leader = world.leader().and_then(|id| world.host(id));
    let open = leader.and_then(|host| open_entry(run, host));
    let waiting = world.clients().iter();
    let waiting = waiting.filter(|client| client.current().is_some());
    let waiting = waiting.map(|client| Question::Waiting(client.id()));
    // Clients that act by themselves nearly always wait for something.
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

/// Whether a leader commits what clients write.
fn serves(run: &Run) -> bool {
    matches!(Outlook::new(run.world()).standing(), Standing::Serves(_))
}

/// The highest entry that anybody ever knew to be committed. Servers that start have
/// forgotten it (Figure 2, volatile state), and it stays so all the same.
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

/// The first entry of a server that is not committed.
fn open_entry(run: &Run, host: &Host) -> Option<Index> {
    let next = committed(run).next();
    (next <= host.node().log().last().index).then_some(next)
}

/// What can be asked about a server, what matters most first: what it is now, and then
/// what happened to it since it started, the latest first.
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
    // Of a leader, why it leads matters most.
    let leads = |question: &Question| host.leads() && matches!(question, Question::Election(_));
    past.sort_by_key(|(number, question)| (!leads(question), std::cmp::Reverse(*number)));
    let past = past.into_iter().map(|(_, question)| question);
    now.chain(leaders).chain(past).chain(others).collect()
}

/// What can be asked about a client.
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

/// The last event before the playhead with one of these marks, at this server, since it
/// started.
fn last_marked(run: &Run, server: ServerId, marks: Marks) -> Option<u64> {
    let last = last_before(run, run.moment(), |brief| {
        brief.marks.has(marks) && brief.lane() == Some(lane_of(server))
    });
    let start = last_start(run, run.moment(), server);
    last.filter(|&last| start.is_none_or(|start| last > start.down))
}

/// A server crashed and came back.
#[derive(Clone, Copy)]
struct Start {
    /// The event in which it went down.
    down: u64,
    /// The one in which it started again; the same while it has not.
    up: u64,
}

/// The last time before an event that a server started again, or went down.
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

/// The last event before this one for which this is so.
fn last_before(run: &Run, before: u64, is_it: impl Fn(&Brief) -> bool) -> Option<u64> {
    let briefs = run.outline()?.briefs();
    let mut earlier = (0..before).rev();
    earlier.find(|&number| briefs.get(number as usize).is_some_and(&is_it))
}

/// The last thing of this kind that was done to this server, or to links.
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

/// How an entry stands on the server that leads.
fn status(run: &Run, leader: ServerId, index: Index) -> Option<CommitStatus> {
    Some(run.world().host(leader)?.node().commit_status(index))
}
