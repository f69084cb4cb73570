//! Types that report the state of a simulated cluster as JSON, including its servers, logs and
//! clients.
//!
//! These types define the output of `raftworks run --json` and of the playground's JavaScript API,
//! so their field names are stable. The format is documented in `docs/json.md`.

mod clients;

use std::collections::BTreeMap;

pub use clients::{
    LinearizabilityReport, MomentReport, OperationReport, SearchReport, SuspicionReport,
};
use raftworks_check::Violation;
use raftworks_core::{Configuration, Entry, Index, Members, Payload, Role, ServerId};
use raftworks_sim::{Command, Host};
use serde::Serialize;

/// State of one server.
#[derive(Serialize, Debug)]
pub struct ServerReport {
    /// Server ID.
    pub id: u64,
    /// Whether the server is running.
    pub up: bool,
    /// Whether the server is paused.
    pub paused: bool,
    /// `follower`, `pre-candidate`, `candidate` or `leader`.
    pub role: &'static str,
    /// Current term.
    pub term: u64,
    /// The candidate that the server voted for in the current term.
    pub voted_for: Option<u64>,
    /// Last index covered by the snapshot, or 0 if there is no snapshot.
    pub snapshot_index: u64,
    /// Latest configuration in the log.
    pub configuration: ConfigurationReport,
    /// Log entries that have not been compacted.
    pub log: Vec<EntryReport>,
    /// Highest index known to be committed.
    pub commit_index: u64,
    /// Highest index applied to the state machine.
    pub last_applied: u64,
    /// Contents of the key-value store.
    pub state: BTreeMap<String, String>,
}

/// A cluster configuration.
#[derive(Serialize, Debug)]
pub struct ConfigurationReport {
    /// Index of the configuration entry, or 0 for the initial configuration.
    pub index: u64,
    /// Servers that vote.
    pub voters: Vec<u64>,
    /// Servers that receive the log but do not vote.
    pub learners: Vec<u64>,
    /// Voters of the old configuration during joint consensus, otherwise empty.
    pub outgoing: Vec<u64>,
    /// The quorum sizes. Both are 0 if the server does not know any members.
    pub quorums: QuorumsReport,
}

/// Election and commit quorum sizes.
#[derive(Serialize, Debug)]
pub struct QuorumsReport {
    /// Number of votes needed to elect a leader.
    pub elect: usize,
    /// Number of voters that must store an entry to commit it.
    pub commit: usize,
}

/// A log entry.
#[derive(Serialize, Debug)]
pub struct EntryReport {
    /// Log index.
    pub index: u64,
    /// Term in which the entry was created.
    pub term: u64,
    /// `noop`, `command` or `configuration`.
    pub kind: &'static str,
}

/// A property violation.
#[derive(Serialize, Debug)]
pub struct ViolationReport {
    /// The property's number, such as `I1`.
    pub number: &'static str,
    /// The property's name, taken from the Raft paper where it has one.
    pub property: &'static str,
    /// Index of the event after which the property failed.
    pub event: u64,
    /// Time of that event, in microseconds.
    pub time_us: u64,
    /// Human-readable description of the violation.
    pub detail: String,
}

/// Returns the name of `role` as it appears in JSON output.
pub fn role_name(role: Role) -> &'static str {
    match role {
        Role::Follower => "follower",
        Role::Candidate => "candidate",
        Role::Leader => "leader",
        Role::PreCandidate => "pre-candidate",
    }
}

impl ConfigurationReport {
    fn new(configuration: &Configuration, index: Index) -> ConfigurationReport {
        let ids = |list: &[ServerId]| list.iter().map(|id| id.0).collect::<Vec<u64>>();
        let members = configuration.members();
        let quorums = members.map(Members::quorums);

        ConfigurationReport {
            index: index.0,
            voters: ids(configuration.voters()),
            learners: ids(members.map_or(&[], Members::learners)),
            outgoing: ids(configuration.outgoing().map_or(&[], Members::voters)),
            quorums: QuorumsReport {
                elect: quorums.map_or(0, |quorums| quorums.election),
                commit: quorums.map_or(0, |quorums| quorums.commit),
            },
        }
    }
}

impl EntryReport {
    fn new(entry: &Entry<Command>) -> EntryReport {
        EntryReport {
            index: entry.index.0,
            term: entry.term.0,
            kind: match entry.payload {
                Payload::Noop => "noop",
                Payload::Command(_) => "command",
                Payload::Configuration(_) => "configuration",
            },
        }
    }
}

impl From<&Host> for ServerReport {
    fn from(host: &Host) -> ServerReport {
        let node = host.node();
        let log = node.log();
        let entries = log.range(Index(1), log.last().index);

        let mut state = BTreeMap::new();
        for (key, value) in host.store().values() {
            state.insert(key.to_owned(), value.to_owned());
        }

        ServerReport {
            id: host.id().0,
            up: host.is_up(),
            paused: host.is_paused(),
            role: role_name(node.role()),
            term: node.term().0,
            voted_for: node.voted_for().map(|id| id.0),
            snapshot_index: node.snapshot().map_or(0, |snapshot| snapshot.last.index.0),
            configuration: ConfigurationReport::new(
                node.configuration(),
                node.configuration_index(),
            ),
            log: entries.map(EntryReport::new).collect(),
            commit_index: node.commit_index().0,
            last_applied: node.last_applied().0,
            state,
        }
    }
}

impl From<&Violation> for ViolationReport {
    fn from(violation: &Violation) -> ViolationReport {
        ViolationReport {
            number: violation.property.number(),
            property: violation.property.name(),
            event: violation.event,
            time_us: violation.time.0,
            detail: violation.detail.to_string(),
        }
    }
}
