//! Questions that the user can ask in the quorum lab, and the command palette entries for the labs.

use crate::quorum::plan::Way;
use raftworks_sim::{Members, Quorums, ServerId, World};

use crate::parameters::LabParameters;
use crate::quorum::words::Named;
use crate::t;
use raftworks_view::Selection;
use raftworks_view::command::{Command, Kind, Offer};
use raftworks_view::page::{Change, Room, toggle};
use raftworks_view::settings::governing;

/// A question about the user's cluster, with its hypothetical inputs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Asked {
    /// How many more servers can fail, given these hypothetical faults?
    Failures(Turned),
    /// Which steps lead to a different set of voters?
    Members {
        /// The target voters.
        wanted: Vec<ServerId>,
        /// The method used to change the membership.
        way: Way,
    },
    /// Which leader gives the lowest commit latency?
    Leader,
    /// Are these election and commit quorum sizes safe?
    Sizes(Quorums),
}

impl Default for Asked {
    fn default() -> Asked {
        Asked::Failures(Turned::default())
    }
}

/// Hypothetical changes to the state of the cluster.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Turned {
    /// Servers whose state is inverted: running ones are assumed to be down, and vice versa.
    pub servers: Vec<ServerId>,
    /// Directed links whose state is inverted: working ones are assumed to be cut, and vice versa.
    pub links: Vec<(ServerId, ServerId)>,
    /// Whether to count majorities among the running servers only, which is unsafe.
    pub recounts: bool,
}

impl Asked {
    /// Updates the question after a click in the cluster view.
    ///
    /// A server is toggled. A link cycles through four states: cut in both directions, in one, in
    /// the other, and intact.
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

/// Returns the command palette entries that open each lab or ask a quorum question about this
/// cluster.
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

/// Returns quorum sizes that are one less than a majority, but at least 1.
fn tempting(members: &Members) -> Quorums {
    let less = (members.voters().len() / 2).max(1);
    Quorums {
        election: less,
        commit: less,
    }
}
