//! The selection that a control acts on, and the conditions on it that the table uses.

use raftworks_scenario::{ScenarioWorld, parse_action};
use raftworks_sim::{Action, Host, Link, ServerId};

use crate::panels::members::{MemberRole, effective_configuration, is_regressed, member_role};
use crate::selection::Selection;

/// A selection that exists in a world, and that the user can act on.
#[derive(Clone, Copy)]
pub(super) struct Target<'a> {
    pub(super) world: &'a ScenarioWorld,
    selection: Selection,
}

impl<'a> Target<'a> {
    pub(super) fn new(world: &'a ScenarioWorld, selection: Selection) -> Option<Target<'a>> {
        if world.is_recording() || !selection.exists_in(world) {
            return None;
        }
        Some(Target { world, selection })
    }

    /// Fills the gaps in `template` that name the selection.
    pub(super) fn fill(self, template: &str) -> String {
        match self.selection {
            Selection::Server(id) => template.replace("{server}", &id.to_string()),
            Selection::Link(a, b) => template
                .replace("{a}", &a.to_string())
                .replace("{b}", &b.to_string()),
            Selection::Message(id) => template.replace("{message}", &id.to_string()),
            Selection::Client(id) => template.replace("{client}", &id.to_string()),
            Selection::Cluster | Selection::Nothing => template.to_owned(),
        }
    }

    /// Returns the actions of a control's `lines`, or `None` if the run does not allow them.
    pub(super) fn actions(self, lines: &str) -> Option<Vec<Action>> {
        let mut actions = Vec::new();
        for line in self.fill(lines).split(';').filter(|line| !line.is_empty()) {
            let action = parse_action(line).ok()?;
            if !self.world.supports(&action) || !self.world.scenario().challenge.permits(&action) {
                return None;
            }
            // The choice "Normal" repeats the repair that precedes every choice.
            if !actions.contains(&action) {
                actions.push(action);
            }
        }
        Some(actions)
    }

    pub(super) fn host(self) -> Option<&'a Host> {
        match self.selection {
            Selection::Server(id) => self.world.host(id),
            _ => None,
        }
    }

    pub(super) fn ends(self) -> Option<(ServerId, ServerId)> {
        match self.selection {
            Selection::Link(a, b) => Some((a, b)),
            _ => None,
        }
    }

    /// Returns the directed links of the selected server, link or cluster.
    pub(super) fn links(self) -> Vec<&'a Link> {
        let mut links = Vec::new();
        for from in self.world.hosts().iter().map(Host::id) {
            for to in self.world.hosts().iter().map(Host::id) {
                let is_selected = match self.selection {
                    Selection::Server(id) => from == id || to == id,
                    Selection::Link(a, b) => (from, to) == (a, b) || (from, to) == (b, a),
                    other => other == Selection::Cluster,
                };
                if is_selected && from != to {
                    links.extend(self.world.link(from, to));
                }
            }
        }
        links
    }

    pub(super) fn is_up(self) -> bool {
        self.host().is_some_and(Host::is_up)
    }

    pub(super) fn is_paused(self) -> bool {
        self.host().is_some_and(Host::is_paused)
    }

    pub(super) fn is_leader(self) -> bool {
        self.host().is_some_and(Host::is_leader)
    }

    pub(super) fn is_isolated(self) -> bool {
        matches!(self.selection, Selection::Server(id) if is_isolated(self.world, id))
    }

    pub(super) fn is_regressed(self) -> bool {
        matches!(self.selection, Selection::Server(id) if is_regressed(self.world, id))
    }

    pub(super) fn role(self) -> MemberRole {
        match (self.selection, effective_configuration(self.world)) {
            (Selection::Server(id), Some(configuration)) => member_role(configuration, id),
            _ => MemberRole::NonMember,
        }
    }

    /// Returns whether a link has one of the faults that `restore` undoes.
    pub(super) fn is_interrupted(self) -> bool {
        self.links()
            .iter()
            .any(|link| link.cut || link.flaps.is_some())
    }

    pub(super) fn is_lossy(self) -> bool {
        self.links().iter().any(|link| link.settings.loss_ppm > 0)
    }

    pub(super) fn is_held(self) -> bool {
        let Selection::Message(id) = self.selection else {
            return false;
        };
        self.world
            .in_flight_message(id)
            .is_some_and(|message| message.held_at.is_some())
    }

    pub(super) fn is_user(self) -> bool {
        self.selection == Selection::Client(0)
    }
}

/// Returns whether the link from `from` to `to` is cut.
pub(crate) fn is_cut(world: &ScenarioWorld, from: ServerId, to: ServerId) -> bool {
    world.link(from, to).is_some_and(|link| link.cut)
}

/// Returns whether there are other servers, and all links between them and server `id` are cut.
pub(crate) fn is_isolated(world: &ScenarioWorld, id: ServerId) -> bool {
    let mut ids = world.hosts().iter().map(Host::id);
    ids.len() > 1
        && ids.all(|other| other == id || (is_cut(world, id, other) && is_cut(world, other, id)))
}
