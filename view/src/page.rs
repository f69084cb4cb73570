//! The playground's UI state and its reducer.
//!
//! [`AppState`] holds everything on screen that is not part of the run: the active tab, panels,
//! dialogs, the selection and the lab inputs. It changes only through [`AppState::with_change`], a
//! pure function of the old state and a [`UiChange`].

use std::any::Any;
use std::rc::Rc;

use raftworks_sim::ServerId;
use raftworks_sim::analysis::causes::Question;

use crate::Selection;
use crate::embedding::{Controls, Embedding};
use crate::gate::Gate;

/// A tab of the playground, or one of the labs within the *Labs* tab. Switching tabs keeps the run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Room {
    /// The ten-chapter course.
    #[default]
    Learn,
    /// The sandbox, with all controls and panels.
    Explore,
    /// Experiments that disable a Raft rule to show why it is needed.
    BreakIt,
    /// The quorum lab, which answers what-if questions. It also represents all labs in the header.
    Labs,
    /// A lab that replaces the cluster view with its own, identified by its name in URLs.
    Lab(&'static str),
}

/// The tabs shown in the header, in order.
pub const ROOMS: [Room; 4] = [Room::Learn, Room::Explore, Room::BreakIt, Room::Labs];

impl Room {
    /// Returns the identifier used in links and tests.
    pub fn key(self) -> &'static str {
        match self {
            Room::Learn => "learn",
            Room::Explore => "explore",
            Room::BreakIt => "break-it",
            Room::Labs => "labs",
            Room::Lab(key) => key,
        }
    }

    /// Returns the tab, or the one of `labs`, that has this name in URLs.
    pub fn find(key: &str, labs: &[Room]) -> Option<Room> {
        let mut all = ROOMS.iter().chain(labs).copied();
        all.find(|room| room.key() == key)
    }

    /// Returns whether the header highlights `tab` while `self` is active.
    pub fn is_in(self, room: Room) -> bool {
        self == room || (self.has_own_picture() && room == Room::Labs)
    }

    /// Returns whether this is a lab that replaces the cluster view.
    pub fn has_own_picture(self) -> bool {
        matches!(self, Room::Lab(_))
    }
}

/// A panel shown below the caption in the *Explore* tab.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Panel {
    /// The servers' logs, aligned by index.
    #[default]
    Logs,
    /// A searchable list of all events.
    Events,
    /// Each server's state machine and client sessions.
    Values,
    /// Client requests and their responses.
    Requests,
    /// Upcoming events.
    Next,
    /// Cluster metrics.
    Metrics,
    /// All controls for the current selection.
    Controls,
    /// Cluster membership.
    Members,
    /// Raft options.
    Options,
    /// The checked properties and their status.
    Properties,
}

/// The panels listed in the panel's tab bar. The others open from the elements they relate to.
pub const TABS: [Panel; 6] = [
    Panel::Logs,
    Panel::Events,
    Panel::Values,
    Panel::Requests,
    Panel::Next,
    Panel::Metrics,
];

impl Panel {
    /// Returns the identifier used in tests and in the style sheet.
    pub fn key(self) -> &'static str {
        match self {
            Panel::Logs => "logs",
            Panel::Events => "events",
            Panel::Values => "values",
            Panel::Requests => "requests",
            Panel::Next => "next",
            Panel::Metrics => "metrics",
            Panel::Controls => "controls",
            Panel::Members => "members",
            Panel::Options => "options",
            Panel::Properties => "properties",
        }
    }
}

/// The main visualization of the cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Projection {
    /// The cluster view: servers arranged in a ring, at the playhead.
    #[default]
    Ring,
    /// The sequence diagram.
    Sequence,
    /// Two branches side by side.
    Compare,
}

/// A modal dialog.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Dialog {
    /// The command palette.
    Find,
    /// The table of contents: chapters, scenarios and rules.
    Contents,
    /// The scenario editor.
    Edit,
    /// Sharing options for the current position.
    Share,
    /// Keyboard shortcuts and the legend.
    Help,
    /// Trace import and export.
    Traces,
}

/// The parameters of one lab. They are opaque to this crate, which only puts them into URLs.
#[derive(Clone, Debug)]
pub struct LabState {
    /// The lab.
    pub room: Room,
    /// The parameters as a URL query string, which is empty for the defaults.
    pub query: String,
    /// The same parameters in the lab's own type, so that it need not parse `query`.
    pub parameters: Rc<dyn Any>,
}

impl PartialEq for LabState {
    fn eq(&self, other: &LabState) -> bool {
        self.room == other.room && self.query == other.query
    }
}

impl Eq for LabState {}

/// The state of the playground's user interface.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Page {
    /// The active tab.
    pub room: Room,
    /// The panel below the caption.
    pub panel: Panel,
    /// The main visualization.
    pub projection: Projection,
    /// The selection, shared by all views.
    pub selection: Selection,
    /// Whether an action was just applied to the selection. This hides the context menu so that it
    /// does not cover the effect.
    pub is_done: bool,
    /// Actions that await the user's confirmation, with the warning to show.
    pub gate: Option<Rc<Gate>>,
    /// The open dialog, if any.
    pub dialog: Option<Dialog>,
    /// While the user is defining a partition, the servers on one side of it, sorted by ID.
    pub side: Option<Vec<ServerId>>,
    /// The state of each lab whose parameters differ from their defaults.
    pub lab_states: Vec<LabState>,
    /// The most recently visited lab.
    pub lab: Room,
    /// Query parameters of a link to a lab, kept until the lab has parsed them.
    pub followed: Option<Rc<str>>,
    /// The "why" question whose answer is on display.
    pub question: Option<Question>,
    /// Whether presentation mode is on. It shows only the cluster view, the caption and the
    /// timeline.
    pub is_lecture: bool,
    /// The layout, if the player is embedded in another page.
    pub embedding: Option<Embedding>,
    /// Whether the panel is open as a bottom sheet, on screens too narrow to show it beside the
    /// cluster view.
    pub is_sheet_up: bool,
}

/// An update to the [`AppState`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Change {
    /// Switches to a tab.
    Room(Room),
    /// Shows a panel.
    Panel(Panel),
    /// Switches the main visualization.
    Projection(Projection),
    /// Selects an element. While a partition is being defined, moves a server to the other side
    /// instead.
    Select(Selection),
    /// Records that an action was applied to the selection.
    Done,
    /// Shows or dismisses the confirmation prompt for risky actions.
    Gate(Option<Rc<Gate>>),
    /// Selects an element and shows all of its controls.
    Controls(Selection),
    /// Opens a dialog.
    Open(Dialog),
    /// Closes the dialog.
    Close,
    /// Starts defining a partition.
    Partition,
    /// Stops defining a partition.
    EndPartition,
    /// Set the parameters of a lab.
    Lab(LabState),
    /// Stores a link's query parameters until the lab can parse them, or clears them.
    Follow(Option<Rc<str>>),
    /// Closes the bottom sheet.
    LowerSheet,
    /// Shows or dismisses the answer to a "why" question.
    Ask(Option<Question>),
    /// Toggles presentation mode.
    Lecture,
    /// Dismisses the topmost prompt, dialog, mode, panel or selection, as the Escape key does.
    Back,
}

impl Page {
    /// Returns whether the player is embedded in another page.
    pub fn is_embed(&self) -> bool {
        self.embedding.is_some()
    }

    /// Returns whether the selection's context menu should be shown.
    pub fn has_verbs(&self) -> bool {
        let embedding = self.embedding.as_ref();
        let may_act = embedding.is_none_or(|it| it.controls == Controls::Full);
        may_act && !self.is_lecture && !self.is_done
    }

    /// Returns whether a click in the cluster view goes to the open lab instead of selecting.
    pub fn lab_handles_clicks(&self) -> bool {
        self.room == Room::Labs && self.panel == Panel::default()
    }

    /// Returns the state of a lab, or `None` if it has its default parameters.
    pub fn lab_state(&self, room: Room) -> Option<&LabState> {
        self.lab_states.iter().find(|state| state.room == room)
    }

    /// Replaces the state of a lab.
    pub fn set_lab_state(&mut self, state: LabState) {
        self.lab_states.retain(|other| other.room != state.room);
        if !state.query.is_empty() {
            self.lab_states.push(state);
        }
    }

    /// Returns the query string of the open lab, which is empty outside the labs.
    pub fn lab_query(&self) -> &str {
        self.lab_state(self.room).map_or("", |state| &state.query)
    }

    /// Returns the state that results from applying `change`.
    #[must_use]
    pub fn after(&self, change: &Change) -> Page {
        let mut page = self.clone();
        // Any other interaction dismisses a pending confirmation.
        page.gate = None;
        page.followed = None;
        match *change {
            Change::Room(room) => {
                // Returning to *Labs* reopens the lab that the user last visited.
                let returns = room == Room::Labs && !self.room.is_in(Room::Labs);
                let room = if returns && self.lab.has_own_picture() {
                    self.lab
                } else {
                    room
                };
                if room.is_in(Room::Labs) {
                    page.lab = room;
                }
                page.room = room;
                page.dialog = None;
                page.question = None;
                page.is_sheet_up = false;
                if room == Room::Labs {
                    // The quorum lab takes its input from clicks on the servers in the ring.
                    page.projection = Projection::Ring;
                }
                if room != Room::Explore {
                    page.selection = Selection::Nothing;
                    page.panel = Panel::default();
                }
            }
            Change::Panel(panel) => {
                page.panel = panel;
                page.dialog = None;
                page.is_sheet_up = true;
            }
            Change::Projection(projection) => page.projection = projection,
            Change::Select(selection) => page.select(selection),
            Change::Done => page.is_done = true,
            Change::Gate(ref gate) => page.gate.clone_from(gate),
            Change::Controls(selection) => {
                page.selection = selection;
                page.panel = Panel::Controls;
                page.is_sheet_up = true;
            }
            Change::Open(dialog) => page.dialog = Some(dialog),
            Change::Close => page.dialog = None,
            Change::Partition => {
                page.side = Some(Vec::new());
                page.selection = Selection::Nothing;
                page.projection = Projection::Ring;
            }
            Change::EndPartition => page.side = None,
            Change::Lab(ref state) => page.set_lab_state(state.clone()),
            Change::Follow(ref link) => page.followed.clone_from(link),
            Change::LowerSheet => {
                page.is_sheet_up = false;
                page.panel = Panel::default();
            }
            Change::Ask(ref question) => page.question.clone_from(question),
            Change::Lecture => page.is_lecture = !page.is_lecture,
            Change::Back if self.gate.is_some() => {}
            Change::Back => page.go_back(),
        }
        page
    }

    fn select(&mut self, selection: Selection) {
        if let (Some(side), Selection::Server(id)) = (&mut self.side, selection) {
            return toggle(side, id);
        }
        if self.lab_handles_clicks() {
            return;
        }
        self.selection = selection;
        self.is_done = false;
        self.question = None;
        if self.panel == Panel::Controls {
            self.panel = Panel::default();
        }
    }

    fn go_back(&mut self) {
        if self.dialog.take().is_some() || self.side.take().is_some() {
            return;
        }
        self.is_sheet_up = false;
        if self.is_lecture {
            self.is_lecture = false;
        } else if self.question.is_some() {
            self.question = None;
        } else if !crate::page::TABS.contains(&self.panel) {
            self.panel = Panel::default();
        } else {
            self.selection = Selection::Nothing;
        }
    }
}

/// Inserts `id` into the sorted list, or removes it if it is already present.
pub fn toggle(side: &mut Vec<ServerId>, id: ServerId) {
    match side.binary_search(&id) {
        Ok(place) => {
            side.remove(place);
        }
        Err(place) => side.insert(place, id),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn after(changes: impl IntoIterator<Item = Change>) -> Page {
        let start = Page::default();
        changes
            .into_iter()
            .fold(start, |page, change| page.after(&change))
    }

    #[test]
    fn while_a_partition_is_drawn_a_server_changes_sides() {
        let server = |id| Change::Select(Selection::Server(ServerId(id)));
        let page = after([Change::Partition, server(3), server(1), server(3)]);
        assert_eq!(page.side, Some(vec![ServerId(1)]));
        assert_eq!(page.selection, Selection::Nothing);
        let page = page.after(&Change::EndPartition).after(&server(3));
        assert_eq!(page.selection, Selection::Server(ServerId(3)));
    }

    #[test]
    fn escape_takes_one_thing_back_at_a_time() {
        let server = Selection::Server(ServerId(2));
        let mut page = after([
            Change::Room(Room::Explore),
            Change::Controls(server),
            Change::Ask(Some(Question::Silence)),
            Change::Open(Dialog::Help),
        ]);
        let mut steps = 0;
        while page != after([Change::Room(Room::Explore)]) {
            page = page.after(&Change::Back);
            steps += 1;
        }
        assert_eq!(steps, 4);
    }

    #[test]
    fn another_room_asks_another_question_of_the_same_cluster() {
        let server = Selection::Server(ServerId(2));
        let page = after([
            Change::Room(Room::Explore),
            Change::Select(server),
            Change::Projection(Projection::Sequence),
            Change::Room(Room::BreakIt),
        ]);
        assert_eq!(page.selection, Selection::Nothing);
        assert_eq!(page.projection, Projection::Sequence);
        for room in ROOMS {
            assert_eq!(Room::find(room.key(), &[]), Some(room));
        }
    }
}
