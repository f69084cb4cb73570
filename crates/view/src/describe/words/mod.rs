//! The words in the cluster view: what each message says, and a label for each decision.
//!
//! They are meant to be enough to retell a run without captions. A candidate asks "vote?", a voter
//! gets the label "refuses: S1’s log is behind", and its reply says "no: log is behind". Every
//! reason comes from the core's notes. Another implementation gives no reasons, so its words report
//! only its messages and its changes of state.
//!
//! - `messages`, `entries`: the words on messages and in log cells.
//! - `decisions`, `replication`, `requests`, `faults`, `invitations`, `observed`: the labels.
//! - `refusals`: the reasons that labels and replies share.

mod decisions;
mod entries;
mod faults;
mod invitations;
mod kinds;
mod messages;
mod observed;
mod refusals;
mod replication;
mod requests;

use raftworks_scenario::{Details, ScenarioWorld};
use raftworks_sim::host::host_index;
use raftworks_sim::{Address, Host, InFlightMessage, Index, Note, Role, Round, ServerId, Term};

pub use entries::{EntryCell, cell_text};
pub(crate) use entries::{MAX_CELL_CHARS, is_filler, shorten_command, shorten_key};
use faults::CutTracker;
pub(crate) use faults::{cut_peers, fault_label, one_way_cuts};
pub use kinds::{LabelKind, Tone, WordsKind};
pub use messages::MessageWords;
use refusals::{Refusal, Refusals};

use crate::markup::shorten;
use crate::server_names;
use crate::t;

/// Maximum length of a label's text.
pub const MAX_LABEL_CHARS: usize = 28;

/// A few words on what a server or a client has just done.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Label {
    /// The server or client.
    pub at: Address,
    /// The label's subject.
    pub kind: LabelKind,
    /// The label's attitude.
    pub tone: Tone,
    /// The text, without its subject: "votes for S1".
    pub text: String,
    /// The server's term after the event, or 0 for a client.
    pub term: Term,
    /// The log cells that were compared or counted.
    pub outlined: Vec<(ServerId, Index)>,
}

impl Label {
    /// Returns the text with its subject, for a reader who cannot see where the label is.
    pub fn sentence(&self) -> String {
        match self.at {
            Address::Server(server) => t!("spoken-server-label", server, text = self.text),
            Address::Client(_) => t!("spoken-client-label", text = self.text),
        }
    }
}

/// Follows a run event by event, and puts the latest event into words.
///
/// A server often replies only after a disk write, so the event that sends a reply does not tell
/// why. The narrator remembers that. If it has missed the decision, the reply gives no reason.
///
/// Call [`Narrator::observe`] after each event, and before asking for that event's words.
///
/// ```
/// use raftworks_scenario::{Scenario, ScenarioWorld};
/// use raftworks_view::describe::Narrator;
///
/// let scenario = Scenario::parse("servers 3\nat 1ms crash 2\n").unwrap();
/// let mut world = ScenarioWorld::new(scenario.into(), 1);
/// let mut narrator = Narrator::new(&world);
/// world.step();
/// narrator.observe(&world);
/// assert_eq!(narrator.labels(&world)[0].sentence(), "S2 crashes.");
/// ```
#[derive(Clone, Debug)]
pub struct Narrator {
    /// The number of events that the world had when it was last observed.
    events: u64,
    /// The servers before the latest event.
    before: Vec<ServerState>,
    /// The servers after the latest event.
    after: Vec<ServerState>,
    /// The highest commit index that any server was seen to have before the latest event.
    committed: Index,
    cuts: CutTracker,
    refusals: Refusals,
    /// For each server, the heartbeat round that must be acknowledged to confirm the latest read
    /// of a manual client.
    read_rounds: Vec<Option<ReadRound>>,
}

#[derive(Clone, Copy, Debug)]
struct ReadRound {
    /// The leader's term when the read arrived.
    term: Term,
    round: Round,
}

impl Narrator {
    /// Creates a narrator for the events that follow the state `world`.
    pub fn new(world: &ScenarioWorld) -> Narrator {
        let servers: Vec<_> = world.hosts().iter().map(ServerState::of).collect();
        Narrator {
            events: world.events(),
            before: servers.clone(),
            after: servers,
            committed: world
                .hosts()
                .iter()
                .map(Host::committed)
                .max()
                .unwrap_or_default(),
            cuts: CutTracker::new(world),
            refusals: Refusals::default(),
            read_rounds: Vec::new(),
        }
    }

    /// Takes in the latest event of `world`. If events were skipped, the narrator starts afresh.
    pub fn observe(&mut self, world: &ScenarioWorld) {
        if world.events() != self.events + 1 {
            *self = Narrator::new(world);
        }

        self.events = world.events();
        std::mem::swap(&mut self.before, &mut self.after);
        self.after.clear();
        self.after.extend(world.hosts().iter().map(ServerState::of));

        self.committed = self
            .before
            .iter()
            .map(|server| server.commit)
            .fold(self.committed, Index::max);

        self.cuts.observe(world);
        self.refusals.observe(world);
        self.observe_reads(world);
    }

    /// Relies on `after` being up to date.
    fn observe_reads(&mut self, world: &ScenarioWorld) {
        self.read_rounds.resize(self.after.len(), None);
        for &(server, note) in &world.event().notes {
            if let Note::ReadWaits { round, .. } = note
                && requests::delivers_manual_read(world)
            {
                let index = host_index(server);
                self.read_rounds[index] = Some(ReadRound {
                    term: self.after[index].term,
                    round,
                });
            }
        }
    }

    /// Returns the words on a message that the latest event has sent.
    pub fn message_words(&self, world: &ScenarioWorld, message: &InFlightMessage) -> MessageWords {
        messages::words(self, world, message)
    }

    /// Returns the labels of the latest event. Each server and client has at most one, except that
    /// a leader that steps down may also refuse the request.
    pub fn labels(&self, world: &ScenarioWorld) -> Vec<Label> {
        let mut labels = Vec::new();
        for (index, host) in world.hosts().iter().enumerate() {
            let before = self.before.get(index).copied();
            let step = Step {
                world,
                host,
                before: before.unwrap_or_else(|| ServerState::of(host)),
                committed: self.committed,
            };

            let main = match before {
                Some(_) => step.main_label().or_else(|| self.cuts.label(&step)),
                // The event has added this server.
                None => Some(step.label(LabelKind::Recovery, t!("does-start"))),
            };
            let steps_down = main
                .as_ref()
                .is_some_and(|label| label.kind == LabelKind::StepDown);
            labels.extend(main);
            if steps_down {
                labels.extend(step.refusal_label());
            }
        }

        labels.extend(requests::client_label(world));
        labels
    }
}

/// The part of a server's state whose changes have labels.
#[derive(Clone, Copy, Debug)]
struct ServerState {
    is_up: bool,
    is_paused: bool,
    role: Role,
    term: Term,
    commit: Index,
}

impl ServerState {
    fn of(host: &Host) -> ServerState {
        ServerState {
            is_up: host.is_up(),
            is_paused: host.is_paused(),
            role: host.node().role(),
            term: host.node().term(),
            commit: host.node().commit_index(),
        }
    }
}

/// One server's part in the latest event.
struct Step<'a> {
    world: &'a ScenarioWorld,
    host: &'a Host,
    before: ServerState,
    /// The highest commit index in the cluster before the event.
    committed: Index,
}

impl Step<'_> {
    /// Returns the label of the most important thing that the server did.
    fn main_label(&self) -> Option<Label> {
        let mut labels = Vec::new();
        if self.host.node().is_external() {
            observed::add_labels(self, &mut labels);
        } else {
            labels.extend(self.notes().filter_map(|note| decisions::label(self, note)));
        }
        labels.extend(requests::server_label(self));
        labels.extend(faults::label(self));
        labels.extend(invitations::label(self));

        labels.retain(|label| self.shows(label.kind.subject()));
        labels.into_iter().max_by_key(|label| label.kind)
    }

    fn refusal_label(&self) -> Option<Label> {
        let refusal = self
            .notes()
            .find_map(|note| Refusal::of(self.world, self.host.id(), note))?;
        Some(refusal.label(self)).filter(|label| self.shows(label.kind.subject()))
    }

    fn notes(&self) -> impl Iterator<Item = Note> {
        self.world
            .event()
            .notes
            .iter()
            .filter(|(server, _)| *server == self.host.id())
            .map(|&(_, note)| note)
    }

    fn shows(&self, details: Details) -> bool {
        self.world.details().contains(details)
    }

    fn label(&self, kind: LabelKind, text: &str) -> Label {
        Label {
            at: Address::Server(self.host.id()),
            kind,
            tone: kind.tone(),
            text: if fits_label(text) {
                text.to_owned()
            } else {
                shorten(text, MAX_LABEL_CHARS)
            },
            term: self.host.node().term(),
            outlined: Vec::new(),
        }
    }
}

/// Returns whether `text` is short enough for a label. The drawing shortens long names.
fn fits_label(text: &str) -> bool {
    server_names::current().length_with_numbers(text) <= MAX_LABEL_CHARS
}

/// Returns `text`, or `fallback` if a large number or a long command makes it too long for a label.
fn fitting(text: String, fallback: &str) -> String {
    if fits_label(&text) {
        text
    } else {
        fallback.to_owned()
    }
}
