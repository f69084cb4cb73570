//! What is asked in the laboratory of quorums, and what the reader imagines.

use crate::quorum::plan::Way;
use raftworks_sim::{Members, Quorums, ServerId, World};

use crate::parameters::LabParameters;
use crate::quorum::words::Named;
use crate::t;
use raftworks_view::Selection;
use raftworks_view::command::{Command, Kind, Offer};
use raftworks_view::page::{Change, Room, toggle};
use raftworks_view::settings::governing;

/// A question about the reader's cluster, with what they take to be so.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Asked {
    /// How many may fail?
    Failures(Turned),
    /// How do these become the voters?
    Members {
        /// Who shall vote.
        wanted: Vec<ServerId>,
        /// One at a time, or all at once.
        way: Way,
    },
    /// With whom are writes the fastest?
    Leader,
    /// Are so many enough?
    Sizes(Quorums),
}

impl Default for Asked {
    fn default() -> Asked {
        Asked::Failures(Turned::default())
    }
}

/// What is taken to be the other way round.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Turned {
    /// Servers: off where they run, and running where they are down.
    pub servers: Vec<ServerId>,
    /// Directions of links: cut where they are open.
    pub links: Vec<(ServerId, ServerId)>,
    /// Whether a majority of the servers that run is taken to be enough.
    pub recounts: bool,
}

impl Asked {
    /// The reader pressed something in the picture. A link is cut both ways, then one way,
    /// then the other, and is open again.
    pub(crate) fn tap(&mut self, selection: Selection) {
        match (self, selection) {
            (Asked::Failures(turned), Selection::Server(id)) => toggle(&mut turned.servers, id),
            (Asked::Failures(turned), Selection::Link(a, b)) => {
                let (there, back) = ((a, b), (b, a));
                let has = |way| turned.links.contains(&way);
                let next: &[_] = match (has(there), has(back)) {
                    (false, false) => &[there, back],
                    (true, true) => &[there],
                    (true, false) => &[back],
                    (false, true) => &[],
                };
                turned.links.retain(|way| *way != there && *way != back);
                turned.links.extend(next);
            }
            (Asked::Members { wanted, .. }, Selection::Server(id)) => toggle(wanted, id),
            _ => {}
        }
    }
}

/// The questions of the laboratories, for this cluster.
pub fn questions(world: &World) -> Vec<Offer> {
    let offer = |name: &str, also, change| Offer {
        name: name.to_owned(),
        also,
        english: String::new(),
        key: "",
        kind: Kind::Show,
        command: Command::Page(change),
    };
    let named = |named: &Named, asked: Asked| offer(named.name, named.also, asked.into_change());
    let mut all = vec![offer(
        t!("quorum-title"),
        raftworks_view::t!("command-labs.also"),
        Change::Room(Room::Labs),
    )];
    all.push(named(
        &Named {
            name: t!("quorum-who-leads"),
            also: t!("quorum-who-leads.also"),
        },
        Asked::Leader,
    ));
    if let Some(members) = governing(world).and_then(|it| it.members()) {
        let wanted = members.voters().to_vec();
        let less = tempting(members);
        let way = Way::default();
        all.push(named(
            &Named {
                name: t!("quorum-who-decides"),
                also: t!("quorum-who-decides.also"),
            },
            Asked::Members { wanted, way },
        ));
        all.push(named(
            &Named {
                name: t!("quorum-is-less-enough"),
                also: t!("quorum-is-less-enough.also"),
            },
            Asked::Sizes(less),
        ));
    }
    all
}

/// One less than a majority.
fn tempting(members: &Members) -> Quorums {
    let less = (members.voters().len() / 2).max(1);
    Quorums {
        election: less,
        commit: less,
    }
}
