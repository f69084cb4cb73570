//! The machine that a server runs on: its core, its disk, its state machine,
//! and whether it is up.

use std::collections::BTreeMap;

use std::sync::Arc;

use raftworks_core::{
    Configuration, Index, Members, Mode, Output, ReadId, Role, ServerId, Term, Time,
};

use crate::check::{Followed, Seen};
use crate::client::ClientId;
use crate::clock::Clock;
use crate::command::Outcome;
use crate::disk::Disk;
use crate::draw::{Draw, Purpose};
use crate::node::{NodeInput, NodeReply, SimNode};
use crate::settings::{ClusterSettings, Pace};
use crate::store::Store;

/// A client that waits for an entry to be applied.
#[derive(Clone, Debug)]
pub(crate) struct Waiting {
    pub(crate) term: Term,
    pub(crate) client: ClientId,
    pub(crate) sequence: u64,
    /// What the entry came to, once it is applied.
    pub(crate) outcome: Option<Outcome>,
}

/// A client that waits for a read.
#[derive(Clone, Debug)]
pub(crate) struct Reading {
    pub(crate) read: ReadId,
    pub(crate) client: ClientId,
    pub(crate) sequence: u64,
    pub(crate) key: Arc<str>,
}

/// One machine.
#[derive(Clone, Debug)]
pub struct Host {
    pub(crate) id: ServerId,
    pub(crate) up: bool,
    pub(crate) paused: bool,
    pub(crate) incarnation: u32,
    pub(crate) node: SimNode,
    pub(crate) disk: Disk,
    pub(crate) store: Store,
    pub(crate) waiting: BTreeMap<Index, Waiting>,
    pub(crate) reading: Vec<Reading>,
    /// Flights that arrived while the server was paused, in order.
    pub(crate) backlog: Vec<u32>,
    pub(crate) clock: Clock,
    /// How long it takes to handle anything, and until when it is busy.
    pub(crate) slow_us: u64,
    pub(crate) busy_until: Time,
    /// How long its state machine takes, when it is done with what it works on, and up to
    /// which entry that is.
    pub(crate) pace: Pace,
    pub(crate) applying: Option<(Time, Index)>,
    pub(crate) backup: Option<Box<Disk>>,
    /// What its server knew to be committed when it went down.
    pub(crate) knew_committed: Index,
}

impl Host {
    /// A machine that runs well.
    pub(crate) fn new(id: ServerId, node: SimNode, disk: Disk) -> Host {
        Host {
            id,
            up: true,
            paused: false,
            incarnation: 0,
            node,
            disk,
            store: Store::default(),
            waiting: BTreeMap::new(),
            reading: Vec::new(),
            backlog: Vec::new(),
            clock: Clock::default(),
            slow_us: 0,
            busy_until: Time(0),
            pace: Pace::default(),
            applying: None,
            backup: None,
            knew_committed: Index(0),
        }
    }

    /// Its server's id.
    pub fn id(&self) -> ServerId {
        self.id
    }

    /// Whether it runs. One that is down keeps what its disk holds.
    pub fn is_up(&self) -> bool {
        self.up
    }

    /// Whether it is stalled.
    pub fn is_paused(&self) -> bool {
        self.paused
    }

    /// How often it has been started.
    pub fn incarnation(&self) -> u32 {
        self.incarnation
    }

    /// Returns the Raft node. While the host is down, the node has the state that a restart
    /// would recover from the disk.
    pub fn node(&self) -> &SimNode {
        &self.node
    }

    /// Passes `input` to the node, converting the virtual time `now` to the host's clock.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn step(&mut self, now: Time, input: NodeInput) -> NodeReply {
        self.node.step(self.clock.shows(now), input)
    }

    /// What is committed of its log, as far as its server knows, or knew when it went down.
    pub fn committed(&self) -> Index {
        if self.up {
            self.node.commit_index()
        } else {
            self.knew_committed
        }
    }

    /// The state machine.
    pub fn store(&self) -> &Store {
        &self.store
    }

    /// The disk.
    pub fn disk(&self) -> &Disk {
        &self.disk
    }

    /// Whether it is up and leads its term.
    pub fn leads(&self) -> bool {
        self.up && self.node.role() == Role::Leader
    }

    /// What anybody may ask its server, for the checks.
    pub(crate) fn seen(&self) -> Seen {
        let server = &self.node;
        Seen {
            term: server.term(),
            voted_for: server.voted_for(),
            role: server.role(),
            commit: server.commit_index(),
            applied: server.last_applied(),
            last: server.log().last().index,
            configuration: server.configuration_index(),
        }
    }

    /// What its server, as leader, believes of its followers.
    pub(crate) fn followed(&self) -> impl Iterator<Item = Followed> + '_ {
        self.node.followers().map(|progress| Followed {
            id: progress.id,
            match_index: progress.match_index,
            next_index: progress.next_index,
            regressed: progress.mode == Mode::Regressed,
        })
    }

    /// Its clock.
    pub fn clock(&self) -> &Clock {
        &self.clock
    }

    /// How long it takes to handle anything, in microseconds; 0 as usual.
    pub fn slow_us(&self) -> u64 {
        self.slow_us
    }

    /// Whether there is a copy of its disk.
    pub fn has_backup(&self) -> bool {
        self.backup.is_some()
    }

    /// When, in virtual time, its server's deadline is, if its clock goes on as it
    /// does.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub fn deadline(&self) -> Option<Time> {
        let at = self.node.deadline()?;
        Some(self.clock.when(at)?.after_us(self.slow_us))
    }

    /// How long its state machine takes from now on. What it works on is done when it was
    /// to be.
    pub(crate) fn set_pace(&mut self, now: Time, pace: Pace) {
        self.pace = pace;
        if self.applying.is_none() {
            self.apply_up_to(now, self.node.last_applied());
        }
    }

    /// The state machine gets entries up to here: more, if it takes no time.
    pub(crate) fn apply_up_to(&mut self, now: Time, last: Index) {
        let quick = self.pace == Pace::default();
        let limit = if quick { Index(u64::MAX) } else { last };
        self.step(now, NodeInput::ApplyUpTo(limit));
    }

    /// The state machine begins with what comes next, if it is free. Says whether it gets
    /// that at once.
    pub(crate) fn begin_to_apply(&mut self, now: Time) -> bool {
        if self.pace == Pace::default() || self.applying.is_some() {
            return false;
        }
        let (last, takes_us) = match self.node.next_to_apply() {
            Some(Output::Restore(snapshot)) => (snapshot.last.index, self.pace.load_us),
            Some(Output::Apply { last, .. }) if self.pace.apply_us == 0 => (last, 0),
            Some(Output::Apply { first, .. }) => (first, self.pace.apply_us),
            _ => return false,
        };
        if takes_us == 0 {
            self.step(now, NodeInput::ApplyUpTo(last));
            return true;
        }
        self.applying = Some((now.after_us(takes_us), last));
        false
    }

    /// When something of its own is due: a finished write, or a deadline, which may be the
    /// state machine's.
    pub(crate) fn next_due(&self) -> Option<(Time, Due)> {
        if !self.up || self.paused {
            return None;
        }
        let write = self.disk.next_done_at();
        let write = write.map(|at| (at.after_us(self.slow_us), Due::Write));
        let deadline = match (self.deadline(), self.applying) {
            (Some(at), Some((done_at, _))) => Some(at.min(done_at)),
            (at, applying) => at.or(applying.map(|(done_at, _)| done_at)),
        };
        let deadline = deadline.map(|at| (at, Due::Deadline));
        match (write, deadline) {
            (Some(write), Some(deadline)) => Some(write.min(deadline)),
            (write, deadline) => write.or(deadline),
        }
    }
}

/// What is due on a host; the order is that in which they happen at one instant.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Due {
    Write,
    Deadline,
}

/// Starts the node of server `id` from the contents of `disk`, at time `now` on its own clock.
pub(crate) fn start_node(
    settings: &ClusterSettings,
    id: ServerId,
    incarnation: u32,
    disk: &Disk,
    draw: Draw,
    now: Time,
) -> SimNode {
    let seed = draw.bits(Purpose::ServerSeed, [id.0, u64::from(incarnation), 0, 0]);
    let configuration = configuration_of(settings, id);
    let config = settings.config_of(id);
    SimNode::start(config, configuration, disk.saved(), seed, now)
}

/// What a server knows of the cluster when it is new.
pub(crate) fn configuration_of(settings: &ClusterSettings, id: ServerId) -> Configuration {
    let members = members_of(settings);
    if members.contains(id) {
        Configuration::from(members)
    } else {
        Configuration::joining()
    }
}

/// Who takes part at the start.
pub(crate) fn members_of(settings: &ClusterSettings) -> Members {
    let everybody = || Members::new((1..=settings.servers).map(ServerId).collect());
    let members = match &settings.members {
        Some(members) => members.build(),
        None => everybody(),
    };
    members.expect("scenarios are checked: members make a configuration")
}
