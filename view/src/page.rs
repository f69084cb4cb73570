//! What the page shows, as one value that changes in one place ([`Page::after`]).

use std::any::Any;
use std::rc::Rc;

use raftworks_sim::ServerId;
use raftworks_sim::why::Question;

use crate::Selection;
use crate::embedding::{Controls, Embedding};
use crate::gate::Gate;

/// The four ways to ask the cluster something. Changing rooms keeps the run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Room {
    /// Ten chapters.
    #[default]
    Learn,
    /// Do anything to it.
    Explore,
    /// Take a rule of Raft away, and see what it was for.
    BreakIt,
    /// Ask what if.
    Labs,
    /// A lab that replaces the cluster view with its own, identified by its name in URLs.
    Lab(&'static str),
}

/// The rooms, in the order of the header.
pub const ROOMS: [Room; 4] = [Room::Learn, Room::Explore, Room::BreakIt, Room::Labs];

impl Room {
    /// Its name in links and for tests.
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

    /// Whether the header shows this room when the reader is here.
    pub fn is_in(self, room: Room) -> bool {
        self == room || (self.has_own_picture() && room == Room::Labs)
    }

    /// Whether it shows something else than the cluster.
    pub fn has_own_picture(self) -> bool {
        matches!(self, Room::Lab(_))
    }
}

/// What stands under the sentence in *Explore*.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Panel {
    /// The logs, aligned by index.
    #[default]
    Logs,
    /// Every event, in a list that can be searched.
    Events,
    /// The state machine and the sessions of each server.
    Values,
    /// What clients asked and were told.
    Requests,
    /// What will happen.
    Next,
    /// How the cluster does.
    Metrics,
    /// Everything that can be done to what is selected.
    Controls,
    /// Who takes part.
    Members,
    /// The options of Raft.
    Options,
    /// What must hold, and whether it does.
    Properties,
}

/// The panels that are tabs; the others are opened by what they are about.
pub const TABS: [Panel; 6] = [
    Panel::Logs,
    Panel::Events,
    Panel::Values,
    Panel::Requests,
    Panel::Next,
    Panel::Metrics,
];

impl Panel {
    /// Its name for tests and the style sheet.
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

/// How the cluster is drawn.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Projection {
    /// Servers on a ring, at this moment.
    #[default]
    Ring,
    /// Lanes in time.
    Sequence,
    /// Two branches side by side.
    Compare,
}

/// What lies over the page until it is closed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Dialog {
    /// Find or do anything.
    Find,
    /// Chapters, scenarios, rules.
    Contents,
    /// The text of the scenario.
    Edit,
    /// Share this moment.
    Share,
    /// Keys and shapes.
    Help,
    /// Open a trace, or save one.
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

/// What the page shows.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Page {
    /// Where the reader is.
    pub room: Room,
    /// What stands under the sentence.
    pub panel: Panel,
    /// How the cluster is drawn.
    pub projection: Projection,
    /// What is selected; all views share it.
    pub selection: Selection,
    /// Whether something was just done to it: its menu is put away, and does not cover what
    /// comes of that.
    pub is_done: bool,
    /// What the reader wanted to do, and what speaks against it.
    pub gate: Option<Rc<Gate>>,
    /// What lies over the page.
    pub dialog: Option<Dialog>,
    /// The servers on one side of a partition that is being drawn.
    pub side: Option<Vec<ServerId>>,
    /// The state of each lab whose parameters differ from their defaults.
    pub lab_states: Vec<LabState>,
    /// The laboratory in which the reader was last.
    pub lab: Room,
    /// The link that the reader followed into a laboratory, until it is read what it asks there.
    pub followed: Option<Rc<str>>,
    /// What the reader asked why.
    pub question: Option<Question>,
    /// Whether it is shown to a room full of people: picture, sentence, bar.
    pub is_lecture: bool,
    /// How it is embedded, where it is a small player in somebody else's page.
    pub embedding: Option<Embedding>,
    /// Whether the panel is up where there is no room beside the picture.
    pub is_sheet_up: bool,
}

/// A change of the page.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Change {
    /// Go to a room.
    Room(Room),
    /// Show a panel.
    Panel(Panel),
    /// Draw the cluster in this way.
    Projection(Projection),
    /// Select something, or put a server on the other side of a partition.
    Select(Selection),
    /// Something was done to what is selected.
    Done,
    /// Ask whether that shall be done, or no more.
    Gate(Option<Rc<Gate>>),
    /// Show everything that can be done to this.
    Controls(Selection),
    /// Open a dialog.
    Open(Dialog),
    /// Close the dialog.
    Close,
    /// Begin to draw a partition.
    Partition,
    /// End it.
    EndPartition,
    /// Set the parameters of a lab.
    Lab(LabState),
    /// Ask what a link asks in a laboratory, as soon as that can be read, or no more.
    Follow(Option<Rc<str>>),
    /// Put the panel away, where it lies over the picture.
    LowerSheet,
    /// Ask why, or put the answer away.
    Ask(Option<Question>),
    /// Show it to a room full of people, or no more.
    Lecture,
    /// Take back the last thing that was opened: one step at a time.
    Back,
}

impl Page {
    /// Whether it is a small player in somebody else's page.
    pub fn is_embed(&self) -> bool {
        self.embedding.is_some()
    }

    /// Whether what can be done to the selected thing is offered beside it.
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

    /// The page after a change.
    #[must_use]
    pub fn after(&self, change: &Change) -> Page {
        let mut page = self.clone();
        // Whoever does something else has decided.
        page.gate = None;
        page.followed = None;
        match *change {
            Change::Room(room) => {
                // Whoever comes back finds the question that they left.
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
                    // There the reader presses servers.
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

/// Puts a server on this side, or takes it away.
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
