//! The labels on screen, and how long each has to stay (rule 3).
//!
//! A label is *new* for [`READ_MS`], and disappears after [`LINGER_MS`]. It goes sooner if an event
//! replaces it or could make it false, but the clock holds before that event while it is *unread*.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Address, Effect, Role, Term};

use super::clock::Instant;
use super::repetition::performed_action;
use super::{LINGER_MS, READ_MS};
use crate::describe::{Label, LabelKind, cut_peers};

/// A label as it is drawn at the playhead.
#[derive(Clone, Copy, Debug)]
pub struct ShownLabel<'a> {
    /// The label.
    pub label: &'a Label,
    /// Index of the event that it describes.
    pub event: u64,
    /// Whether it is new, or only labels of its own kind have followed it.
    pub is_prominent: bool,
}

/// The labels on screen, oldest first. Each address shows at most one.
#[derive(Clone, Debug, Default)]
pub(super) struct Labels(Vec<Posted>);

/// A label on screen.
#[derive(Clone, Debug)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each answers its own question"
)]
pub(super) struct Posted {
    label: Label,
    /// A label of the same event, or a further refusal, which follows once this one has been read.
    sequel: Option<Box<Posted>>,
    event: u64,
    /// The time at which it appeared. In a sequel, the screen time is that at which its turn comes.
    since: Instant,
    premises: Premises,
    is_from_action: bool,
    /// Whether it is younger than [`READ_MS`].
    is_new: bool,
    /// Whether the clock holds for it. Only a new label is unread, and a pause counts as reading
    /// it.
    is_unread: bool,
    /// Whether a label of another kind has appeared since.
    is_superseded: bool,
}

/// The state that a label describes. Once that changes, the label could be false.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Premises {
    server: Option<ServerState>,
    /// The term of each outlined entry.
    outlined: Vec<Option<Term>>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
struct ServerState {
    role: Role,
    term: Term,
    is_up: bool,
    is_paused: bool,
    /// The number of peers behind a cut, if the label is about links.
    cut_peers: Option<usize>,
}

impl Labels {
    pub(super) fn shown(&self) -> impl Iterator<Item = ShownLabel<'_>> {
        self.0.iter().map(|posted| ShownLabel {
            label: &posted.label,
            event: posted.event,
            is_prominent: posted.is_new || !posted.is_superseded,
        })
    }

    /// Shows a label of the last event, or queues it as the sequel of the label at its address.
    /// Returns false if it does neither, because that older label stands for both.
    pub(super) fn post(&mut self, label: Label, world: &ScenarioWorld, now: Instant) -> bool {
        let mut new = Posted {
            sequel: None,
            premises: Premises::of(&label, world),
            label,
            event: world.event().number,
            since: now,
            is_from_action: performed_action(world.event()).is_some(),
            is_new: true,
            is_unread: true,
            is_superseded: false,
        };
        match self.0.iter_mut().find(|old| old.address() == new.address()) {
            Some(old) if old.event == new.event || old.makes_way_for(&new.label) => {
                new.since.screen_ms = old.expiry_ms();
                old.sequel = Some(Box::new(new));
            }
            Some(_) => return false,
            None => {
                for old in &mut self.0 {
                    old.is_superseded |= old.label.kind != new.label.kind;
                }
                self.0.push(new);
            }
        }
        true
    }

    pub(super) fn remove(&mut self, condition: impl Fn(&Posted) -> bool) {
        self.0.retain(|posted| !condition(posted));
    }

    /// Returns the screen time at which the labels that meet `condition` have been read.
    pub(super) fn read_ms(&self, condition: impl Fn(&Posted) -> bool) -> f64 {
        let unread = self
            .0
            .iter()
            .filter(|posted| posted.is_unread && condition(posted));
        unread
            .map(|posted| posted.sequel.as_deref().unwrap_or(posted).since.screen_ms + READ_MS)
            .fold(f64::NEG_INFINITY, f64::max)
    }

    pub(super) fn all_read_ms(&self) -> f64 {
        self.read_ms(|_| true)
    }

    pub(super) fn mark_read(&mut self) {
        for posted in &mut self.0 {
            posted.is_unread = false;
        }
    }

    /// Returns the screen time at which a label next stops being new, or disappears.
    pub(super) fn next_expiry_ms(&self) -> f64 {
        let expiries = self.0.iter().map(Posted::expiry_ms);
        expiries.fold(f64::INFINITY, f64::min)
    }

    /// Ages the labels. One that has been new for long enough gives way to its sequel, or else
    /// lingers. One that has lingered for long enough is removed.
    pub(super) fn expire(&mut self, screen_ms: f64) {
        // Taking the sequel or clearing `is_new` postpones `expiry_ms`, so each step checks it
        // again.
        for posted in &mut self.0 {
            if posted.expiry_ms() <= screen_ms
                && let Some(sequel) = posted.sequel.take()
            {
                *posted = *sequel;
            }
            if posted.expiry_ms() <= screen_ms {
                posted.is_new = false;
                posted.is_unread = false;
            }
        }
        self.remove(|posted| posted.expiry_ms() <= screen_ms);
    }
}

impl Posted {
    pub(super) fn address(&self) -> Address {
        self.label.at
    }

    pub(super) fn is_from_action(&self) -> bool {
        self.is_from_action
    }

    /// Returns whether the last event of `world`, which has the labels `new`, replaces this label
    /// or could make it false.
    pub(super) fn is_displaced(
        &self,
        world: &ScenarioWorld,
        new: &[Label],
        latency_us: f64,
    ) -> bool {
        let is_outdated = |posted: &Posted| posted.premises != Premises::of(&posted.label, world);
        if is_outdated(self)
            || self.sequel.as_deref().is_some_and(is_outdated)
            || starts_request(world, self.label.at)
        {
            return true;
        }
        let Some(successor) = new.iter().find(|label| label.at == self.label.at) else {
            return false;
        };
        if !self.is_new && self.makes_way_for(successor) {
            return true;
        }

        // One label stands for a burst of like decisions, such as committing three entries. A fault
        // describes a state, which the next one may have changed.
        let is_burst = successor.kind == self.label.kind
            && world.now().0 as f64 - self.since.virtual_us < latency_us;
        !is_burst || matches!(successor.kind, LabelKind::Fault | LabelKind::Recovery)
    }

    /// Returns whether `next` refuses another candidate, and so needs its own turn. Only one label
    /// can wait, or a crowded election would hold the clock for each pair of servers.
    fn makes_way_for(&self, next: &Label) -> bool {
        matches!(next.kind, LabelKind::VoteRefused | LabelKind::LogBehind)
            && next.text != self.label.text
            && self.sequel.is_none()
    }

    fn expiry_ms(&self) -> f64 {
        self.since.screen_ms + if self.is_new { READ_MS } else { LINGER_MS }
    }
}

impl Premises {
    fn of(label: &Label, world: &ScenarioWorld) -> Premises {
        let host = match label.at {
            Address::Server(id) => world.host(id),
            Address::Client(_) => None,
        };
        let server = host.map(|host| ServerState {
            role: host.node().role(),
            term: host.node().term(),
            is_up: host.is_up(),
            is_paused: host.is_paused(),
            cut_peers: (label.kind == LabelKind::Reconnection).then(|| cut_peers(world, host.id())),
        });
        let outlined = label.outlined.iter();
        let outlined = outlined
            .map(|&(id, index)| world.host(id)?.node().log().term_at(index))
            .collect();
        Premises { server, outlined }
    }
}

/// Returns whether a client at `address` has moved on to another request in the last event.
fn starts_request(world: &ScenarioWorld, address: Address) -> bool {
    world.event().effects.iter().any(|effect| match effect {
        Effect::Invoked { client, .. } => address == Address::Client(*client),
        _ => false,
    })
}
