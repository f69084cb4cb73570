//! Defines the playground's UI state, and how it changes in response to the user's input.
//!
//! [`AppState`] holds everything on screen that is not part of the run: the active tab, panels,
//! dialogs, the selection and the lab inputs. It changes only through [`AppState::with_change`], a
//! pure function of the old state and a [`UiChange`].

use std::any::Any;
use std::rc::Rc;

use raftworks_sim::ServerId;

use crate::app::embedding::{EmbedControls, Embedding};
use crate::app::lab_edit::LabEdit;
use crate::selection::Selection;

/// A tab of the playground, or one of the labs within the *Labs* tab. Each tab but *Labs* shows
/// its own run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Tab {
    /// The course.
    #[default]
    Learn,
    /// The sandbox, with all controls and panels.
    Explore,
    /// Experiments that disable a Raft rule to show why it is needed.
    BreakIt,
    /// The gallery of labs. It also represents all labs in the header.
    Labs,
    /// A lab, identified by its name in URLs.
    Lab(&'static str),
    /// The editor in which the user writes their own Raft server.
    Build,
}

/// The tabs shown in the header, in order.
pub const HEADER_TABS: [Tab; 5] = [
    Tab::Learn,
    Tab::Explore,
    Tab::BreakIt,
    Tab::Labs,
    Tab::Build,
];

impl Tab {
    /// Returns the identifier used in links and tests.
    pub fn key(self) -> &'static str {
        match self {
            Tab::Learn => "learn",
            Tab::Explore => "explore",
            Tab::BreakIt => "break-it",
            Tab::Labs => "labs",
            Tab::Lab(key) => key,
            Tab::Build => "build",
        }
    }

    /// Returns the tab, or the one of `labs`, that has this name in URLs.
    pub fn from_key(key: &str, labs: &[Tab]) -> Option<Tab> {
        HEADER_TABS
            .iter()
            .chain(labs)
            .copied()
            .find(|tab| tab.key() == key)
    }

    /// Returns whether the header highlights `tab` while `self` is active.
    pub fn belongs_to(self, tab: Tab) -> bool {
        self == tab || (self.is_lab() && tab == Tab::Labs)
    }

    /// Returns the tab that the header highlights while `self` is active.
    #[must_use]
    pub fn in_header(self) -> Tab {
        if self.is_lab() { Tab::Labs } else { self }
    }

    /// Returns whether this is a lab.
    pub fn is_lab(self) -> bool {
        matches!(self, Tab::Lab(_))
    }
}

/// A panel, which takes the place of the caption.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Panel {
    /// The controls of *Explore* that a narrow screen has no room for.
    More,
    /// The whole history, of which a narrow screen otherwise shows only the newest lines.
    History,
    /// A searchable list of all events.
    Events,
    /// Each server's state machine and indexes.
    Values,
    /// Client requests and their responses.
    Requests,
    /// Upcoming events.
    Next,
    /// All controls for the current selection.
    Controls,
    /// Cluster membership.
    Members,
    /// The checked properties and their status.
    Properties,
    /// The steps that led to the failure in a recording.
    Steps,
}

/// The panels that share the title *Events*: what has happened, what is pending, and the clients'
/// requests.
pub const EVENT_PANELS: [Panel; 3] = [Panel::Events, Panel::Next, Panel::Requests];

/// The panels that a recording can have, in the order of their tabs.
pub const RECORDING_PANELS: [Panel; 4] = [
    Panel::Properties,
    Panel::Steps,
    Panel::Events,
    Panel::Requests,
];

impl Panel {
    /// Returns the identifier used in tests and in the style sheet.
    pub fn key(self) -> &'static str {
        match self {
            Panel::More => "more",
            Panel::History => "history",
            Panel::Events => "events",
            Panel::Values => "values",
            Panel::Requests => "requests",
            Panel::Next => "next",
            Panel::Controls => "controls",
            Panel::Members => "members",
            Panel::Properties => "properties",
            Panel::Steps => "steps",
        }
    }
}

/// The main visualization of the cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum MainView {
    /// The cluster view: the servers and their logs at the playhead.
    #[default]
    Cluster,
    /// The sequence diagram.
    Sequence,
}

/// The kind of a run, which decides the controls around it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum RunKind {
    /// A cluster or a scenario.
    #[default]
    Ordinary,
    /// A challenge, which has only the cluster view and its own moves.
    Challenge,
    /// A recording, which has no controls that change the run.
    Recording,
}

/// A modal dialog.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Dialog {
    /// The command palette.
    Palette,
    /// The table of contents: chapters, scenarios and rules.
    Contents,
    /// The summary of the course.
    Recap,
    /// The scenario editor.
    Edit,
    /// The form for the user's captions.
    Caption,
    /// Sharing options for the current position.
    Share,
    /// Keyboard shortcuts and the legend.
    Help,
    /// The file picker and the examples for recordings.
    Recordings,
    /// The list of all saved runs.
    SavedRuns,
}

/// The parameters of one lab, or of the *Build* tab. They are opaque to this crate, which only puts
/// them into URLs.
#[derive(Clone, Debug)]
pub struct LabState {
    /// The lab.
    pub tab: Tab,
    /// The parameters as a URL query string, which is empty for the defaults.
    pub query: String,
    /// The parameters in the lab's own type, so that it need not parse `query`.
    pub parameters: Rc<dyn Any>,
}

impl PartialEq for LabState {
    fn eq(&self, other: &LabState) -> bool {
        self.tab == other.tab && self.query == other.query
    }
}

impl Eq for LabState {}

/// The state of the playground's user interface.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct AppState {
    /// The active tab.
    pub tab: Tab,
    /// The panel that the user has opened, if any.
    pub panel: Option<Panel>,
    /// The main visualization.
    pub main_view: MainView,
    /// The selection, shared by all views.
    pub selection: Selection,
    /// Whether an action was just applied to the selection. This hides the context menu so that it
    /// does not cover the caption.
    pub is_menu_dismissed: bool,
    /// The open dialog, if any.
    pub dialog: Option<Dialog>,
    /// While the user is defining a partition, the servers on one side of it, sorted by ID.
    pub partition_side: Option<Vec<ServerId>>,
    /// The state of each lab whose parameters differ from their defaults.
    pub lab_states: Vec<LabState>,
    /// The tab that was active before the current one.
    pub previous_tab: Tab,
    /// Query parameters of a link to a lab or to *Build*, kept until that has parsed them.
    pub pending_lab_query: Option<Rc<str>>,
    /// The number of the event whose causes are on display.
    pub explained_event: Option<u64>,
    /// Whether presentation mode is on. It hides the header, and enlarges the text and the cluster.
    pub is_presenting: bool,
    /// The layout, if the player is embedded in another page.
    pub embedding: Option<Embedding>,
    /// The kind of run that the player shows.
    pub run_kind: RunKind,
    /// The ID of that run.
    pub run_id: u64,
}

/// An update to the [`AppState`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum UiChange {
    /// Switches to a tab.
    SwitchTab(Tab),
    /// Shows a panel.
    ShowPanel(Panel),
    /// Switches the main visualization.
    SetMainView(MainView),
    /// Selects an element. While a partition is being defined, moves a server to the other side
    /// instead.
    Select(Selection),
    /// Records that the user has changed the run, which closes the menu that offered the change.
    ActionApplied,
    /// Selects an element and shows all of its controls.
    ShowControls(Selection),
    /// Opens a dialog.
    OpenDialog(Dialog),
    /// Closes the dialog.
    CloseDialog,
    /// Starts defining a partition.
    StartPartition,
    /// Stops defining a partition.
    EndPartition,
    /// Shows a lab with these parameters.
    SetLabState(LabState),
    /// Changes some of a lab's parameters.
    EditLab(LabEdit),
    /// Stores a link's query parameters until the lab can parse them, or clears them.
    SetPendingLabQuery(Option<Rc<str>>),
    /// Closes the panel and clears the selection.
    ClosePanel,
    /// Shows the causes of the event with this number, or dismisses them.
    AskWhy(Option<u64>),
    /// Follows the player to the run with this ID, by whatever route it was opened. Does nothing if
    /// that run is shown already.
    ShowRun(u64, RunKind),
    /// Toggles presentation mode.
    TogglePresentation,
    /// Dismisses the topmost dialog, panel, selection or mode, as the Escape key does.
    Back,
}

impl AppState {
    /// Returns whether the player is embedded in another page.
    pub fn is_embed(&self) -> bool {
        self.embedding.is_some()
    }

    /// Returns whether the player shows a recording.
    pub fn is_recording(&self) -> bool {
        self.run_kind == RunKind::Recording
    }

    /// Returns whether the player is a [figure](crate::app::figure).
    pub fn is_figure(&self) -> bool {
        self.embedding
            .as_ref()
            .is_some_and(|embedding| embedding.controls == EmbedControls::Button)
    }

    /// Returns whether the user moves through the captions with Back and Next. In presentation mode
    /// and in embeds that play by themselves, captions are timed instead.
    pub fn is_self_paced(&self) -> bool {
        let is_watched =
            |embedding: &Embedding| embedding.autoplay || embedding.controls == EmbedControls::None;
        !self.is_presenting && !self.embedding.as_ref().is_some_and(is_watched)
    }

    /// Returns whether the open panel is on screen. Presentation mode hides it, and a challenge has
    /// no panels.
    pub fn shows_panel(&self) -> bool {
        self.panel.is_some() && !self.is_presenting && self.run_kind != RunKind::Challenge
    }

    /// Returns whether the selection's context menu should be shown.
    pub fn shows_context_menu(&self) -> bool {
        self.allows_actions() && !self.is_menu_dismissed
    }

    /// Returns whether the user may act on the cluster. An embed's author can forbid that.
    pub fn allows_actions(&self) -> bool {
        self.embedding
            .as_ref()
            .is_none_or(|embedding| embedding.controls == EmbedControls::Full)
    }

    /// Returns the state of a lab, or `None` if it has its default parameters.
    pub fn lab_state(&self, tab: Tab) -> Option<&LabState> {
        self.lab_states.iter().find(|state| state.tab == tab)
    }

    fn set_lab_state(&mut self, state: LabState) {
        self.lab_states.retain(|other| other.tab != state.tab);
        // An empty query means the default parameters, which are not stored.
        if !state.query.is_empty() {
            self.lab_states.push(state);
        }
    }

    /// Returns the query string of the open lab or of *Build*. It is empty in the other tabs.
    pub fn lab_query(&self) -> &str {
        self.lab_state(self.tab).map_or("", |state| &state.query)
    }

    /// Returns the state that results from applying `change`.
    #[must_use]
    pub fn with_change(&self, change: &UiChange) -> AppState {
        let mut next = self.clone();

        // A lab's pending query is dropped as soon as the user does something else. In Build, it
        // may hold their code, which must outlast any key press while the tab is being downloaded.
        let keeps_query = match change {
            UiChange::SwitchTab(_) | UiChange::SetLabState(_) => false,
            UiChange::ShowRun(..) | UiChange::EditLab(_) => true,
            _ => self.tab == Tab::Build,
        };
        if !keeps_query {
            next.pending_lab_query = None;
        }

        match *change {
            UiChange::SwitchTab(tab) => next.switch_tab(tab),
            UiChange::ShowPanel(panel) => {
                next.panel = Some(panel);
                next.dialog = None;
            }
            UiChange::SetMainView(main_view) => {
                next.close_more_menu();
                next.main_view = main_view;
            }
            UiChange::Select(selection) => next.select(selection),
            UiChange::ActionApplied => {
                next.close_more_menu();
                next.is_menu_dismissed = true;
                next.explained_event = None;
            }
            UiChange::ShowControls(selection) => {
                next.selection = selection;
                next.panel = Some(Panel::Controls);
                next.explained_event = None;
            }
            UiChange::OpenDialog(dialog) => {
                next.close_more_menu();
                next.dialog = Some(dialog);
            }
            UiChange::CloseDialog => next.dialog = None,
            UiChange::StartPartition => {
                next.partition_side = Some(Vec::new());
                next.panel = None;
                next.selection = Selection::Nothing;
                next.main_view = MainView::Cluster;
            }
            UiChange::EndPartition => next.partition_side = None,
            UiChange::SetLabState(ref state) => {
                next.tab = state.tab;
                next.run_kind = RunKind::Ordinary;
                next.set_lab_state(state.clone());
            }
            UiChange::EditLab(ref edit) => next.set_lab_state(edit.apply(self)),
            UiChange::SetPendingLabQuery(ref query) => next.pending_lab_query.clone_from(query),
            UiChange::ClosePanel => {
                next.selection = Selection::Nothing;
                next.panel = None;
            }
            UiChange::AskWhy(event) => next.explained_event = event,
            UiChange::ShowRun(id, _) if id == self.run_id => {}
            UiChange::ShowRun(id, kind) => next.show_run(id, kind),
            UiChange::TogglePresentation => next.is_presenting = !next.is_presenting,
            UiChange::Back => next.go_back(),
        }
        next
    }

    fn switch_tab(&mut self, tab: Tab) {
        if tab != self.tab {
            self.previous_tab = self.tab;
        }

        let stays_in_explore = self.tab == Tab::Explore && tab == Tab::Explore;
        if stays_in_explore {
            self.close_more_menu();
        } else {
            self.reset_view();
        }

        self.tab = tab;
        self.dialog = None;
        if tab != Tab::Explore {
            self.run_kind = RunKind::Ordinary;
        }

        // A lab keeps its inputs, so that the user can return to it from Explore.
        self.lab_states.retain(|state| state.tab.is_lab());
    }

    /// Decides what the view keeps when the run is replaced by one of `kind`.
    ///
    /// A run looks as it does when a link opens it. The exception is a user who edits and restarts
    /// scenarios in Explore, and keeps the main view and the side panel that they have chosen.
    fn show_run(&mut self, id: u64, kind: RunKind) {
        let before = self.clone();
        self.reset_view();
        self.run_id = id;
        self.run_kind = kind;

        let stays_in_sandbox = self.tab == Tab::Explore
            && before.run_kind == RunKind::Ordinary
            && kind == RunKind::Ordinary;
        if stays_in_sandbox {
            self.main_view = before.main_view;
            match before.panel {
                // The settings apply to any run, unlike the controls of a server or a message.
                Some(Panel::Controls) if before.selection == Selection::Cluster => {
                    self.panel = before.panel;
                    self.selection = before.selection;
                }
                // On a narrow screen, More and History would cover the run that has just opened.
                Some(Panel::Controls | Panel::More | Panel::History) => {}
                panel => self.panel = panel,
            }
        }

        if kind == RunKind::Recording {
            self.panel = Some(Panel::Properties);
            self.dialog = None;
            self.is_presenting = false;
        }
    }

    /// Returns to the plain cluster view, with nothing open or selected.
    fn reset_view(&mut self) {
        self.panel = None;
        self.main_view = MainView::Cluster;
        self.selection = Selection::Nothing;
        self.partition_side = None;
        self.explained_event = None;
    }

    /// Closes [`Panel::More`], because the user has chosen one of its items.
    fn close_more_menu(&mut self) {
        if self.panel == Some(Panel::More) {
            self.panel = None;
        }
    }

    fn select(&mut self, selection: Selection) {
        if let (Some(partition_side), Selection::Server(id)) = (&mut self.partition_side, selection)
        {
            toggle_server(partition_side, id);
            return;
        }

        self.selection = selection;
        self.is_menu_dismissed = false;
        self.explained_event = None;
        if self.panel == Some(Panel::Controls) {
            self.panel = None;
        }
    }

    /// Dismisses only the topmost layer of the user interface.
    fn go_back(&mut self) {
        // A recording always shows one of its panels.
        let has_panel = self.panel.is_some() && !self.is_recording();
        if self.dialog.is_some() {
            self.dialog = None;
        } else if self.partition_side.is_some() {
            self.partition_side = None;
        } else if self.explained_event.is_some() {
            self.explained_event = None;
        } else if has_panel {
            self.panel = None;
            self.selection = Selection::Nothing;
        } else if self.selection != Selection::Nothing {
            self.selection = Selection::Nothing;
        } else {
            self.is_presenting = false;
        }
    }
}

/// Inserts `id` into the sorted list, or removes it if it is already present.
fn toggle_server(ids: &mut Vec<ServerId>, id: ServerId) {
    match ids.binary_search(&id) {
        Ok(index) => {
            ids.remove(index);
        }
        Err(index) => ids.insert(index, id),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn after(changes: impl IntoIterator<Item = UiChange>) -> AppState {
        let start = AppState::default();
        changes
            .into_iter()
            .fold(start, |state, change| state.with_change(&change))
    }

    #[test]
    fn selecting_a_server_toggles_its_side_while_partitioning() {
        let server = |id| UiChange::Select(Selection::Server(ServerId(id)));
        let state = after([UiChange::StartPartition, server(3), server(1), server(3)]);
        assert_eq!(state.partition_side, Some(vec![ServerId(1)]));
        assert_eq!(state.selection, Selection::Nothing);

        let state = state
            .with_change(&UiChange::EndPartition)
            .with_change(&server(3));
        assert_eq!(state.selection, Selection::Server(ServerId(3)));
    }

    #[test]
    fn a_lab_keeps_its_inputs_during_a_visit_to_explore() {
        let tab = Tab::Lab("failover");
        let inputs = LabState {
            tab,
            query: "servers=5".to_owned(),
            parameters: Rc::new(()),
        };
        let state = after([
            UiChange::SetLabState(inputs),
            UiChange::SwitchTab(Tab::Explore),
            UiChange::SwitchTab(tab),
        ]);
        assert_eq!(state.lab_query(), "servers=5");
    }

    #[test]
    fn a_link_to_build_is_kept_until_it_is_parsed_or_the_tab_changes() {
        let link = UiChange::SetPendingLabQuery(Some("stage=3".into()));
        let waiting = after([UiChange::SwitchTab(Tab::Build), link, UiChange::Back]);
        assert_eq!(waiting.pending_lab_query.as_deref(), Some("stage=3"));
        let left = waiting.with_change(&UiChange::SwitchTab(Tab::Learn));
        assert_eq!(left.pending_lab_query, None);
    }

    #[test]
    fn a_link_to_a_lab_outlasts_the_change_of_run() {
        let state = after([
            UiChange::SwitchTab(Tab::Lab("failover")),
            UiChange::SetPendingLabQuery(Some("servers=5".into())),
            UiChange::ShowRun(1, RunKind::Ordinary),
        ]);
        assert_eq!(state.pending_lab_query.as_deref(), Some("servers=5"));
    }

    #[test]
    fn only_explore_keeps_its_view_and_side_panel_for_the_next_run() {
        let replace = |tab, kind| {
            let state = after([
                UiChange::SwitchTab(tab),
                UiChange::SetMainView(MainView::Sequence),
                UiChange::ShowPanel(Panel::Events),
                UiChange::Select(Selection::Server(ServerId(2))),
                UiChange::ShowRun(1, kind),
            ]);
            assert_eq!(state.selection, Selection::Nothing);
            (state.main_view, state.panel)
        };

        let kept = (MainView::Sequence, Some(Panel::Events));
        let plain = (MainView::Cluster, None);
        assert_eq!(replace(Tab::Explore, RunKind::Ordinary), kept);
        assert_eq!(replace(Tab::Explore, RunKind::Challenge), plain);
        assert_eq!(replace(Tab::Learn, RunKind::Ordinary), plain);
    }

    #[test]
    fn back_dismisses_one_layer_at_a_time() {
        let server = Selection::Server(ServerId(2));
        let mut state = after([
            UiChange::SwitchTab(Tab::Explore),
            UiChange::ShowControls(server),
            UiChange::AskWhy(Some(7)),
            UiChange::OpenDialog(Dialog::Help),
        ]);

        let plain = after([UiChange::SwitchTab(Tab::Explore)]);
        // The dialog, the explanation, and then the panel with its selection.
        for _ in 0..3 {
            assert_ne!(state, plain);
            state = state.with_change(&UiChange::Back);
        }
        assert_eq!(state, plain);
    }

    #[test]
    fn switching_tabs_resets_selection_and_main_view() {
        let server = Selection::Server(ServerId(2));
        let state = after([
            UiChange::SwitchTab(Tab::Explore),
            UiChange::Select(server),
            UiChange::SetMainView(MainView::Sequence),
            UiChange::SwitchTab(Tab::BreakIt),
        ]);
        assert_eq!(state.selection, Selection::Nothing);
        assert_eq!(state.main_view, MainView::Cluster);
        for tab in HEADER_TABS {
            assert_eq!(Tab::from_key(tab.key(), &[]), Some(tab));
        }
    }
}
