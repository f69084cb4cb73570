//! User commands of the playground.
//!
//! Buttons, context menus, keyboard shortcuts, the command palette (`/`) and the JavaScript API all
//! produce the same [`UiCommand`] values. A command is plain data; the front end that owns the
//! player executes it.

mod search;

pub use search::{all, found};

use raftworks_sim::{Action, Fault, Host, LinkChange, Rule, Selector, ServerId, World};

use crate::Selection;
use crate::command_name;
use crate::page::{Change, Dialog, Panel, Projection, Room};
use crate::picture::film::Subject;
use crate::words::{self, Named};

/// An operation that the user can trigger.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Command {
    /// Applies the actions to the cluster now, asking for confirmation if they would make it
    /// unavailable.
    Act(Vec<Action>),
    /// Applies the actions without asking for confirmation.
    Insist(Vec<Action>),
    /// Controls playback.
    Time(Move),
    /// Changes the state of the user interface.
    Page(Change),
    /// Opens the built-in scenario with this key.
    Scenario(&'static str),
    /// Disables a Raft rule to show what goes wrong without it.
    TakeAway(Rule),
    /// Restarts the scenario from the beginning.
    Restart {
        /// Whether to use a new seed instead of repeating the same run.
        fresh: bool,
    },
    /// Switches to the branch with this ID.
    Branch(u32),
    /// Cycles through the light, dark and system themes.
    Theme,
    /// Switches to the next language.
    Language,
    /// Opens the book.
    Docs,
    /// Saves a view as an image file.
    Save(Subject, File),
    /// Opens the form for submitting a client write.
    Write,
}

/// File format of a saved image.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum File {
    /// SVG vector image.
    Svg,
    /// PNG raster image.
    Png,
}

/// A command that moves the playhead, changes the playback speed, or undoes or redoes an action.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Move {
    /// Toggles between playing and paused.
    Toggle,
    /// Steps forward by one event or caption.
    Forward,
    /// Steps back by one event or caption.
    Back,
    /// Jumps to the next notable event.
    Next,
    /// Jumps to the previous notable event.
    Previous,
    /// Jumps to the start of the run.
    First,
    /// Jumps to the latest simulated event.
    Latest,
    /// Removes the user's last action from the run.
    Undo,
    /// Restores the last undone action.
    Redo,
    /// Increases the playback speed.
    Faster,
    /// Decreases the playback speed.
    Slower,
    /// Adapts the playback speed to the reading time of each caption.
    ReadingPace,
}

/// Category of a command. The palette sorts its results in the order of the variants.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Kind {
    /// Acts on the cluster.
    Do,
    /// Controls playback or changes the view.
    Show,
    /// Opens a chapter of the course.
    Learn,
    /// Disables or re-enables a rule.
    BreakIt,
    /// Opens an example scenario.
    Scenario,
}

/// A [`UiCommand`] with the metadata needed to list it in a menu or in the command palette.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Offer {
    /// Label in the current language.
    pub name: String,
    /// Additional search keywords.
    pub also: &'static str,
    /// English label and keywords, so that English terms match in every language. Empty if the
    /// current language is English.
    pub english: String,
    /// Keyboard shortcut, or empty if there is none.
    pub key: &'static str,
    /// Category, used to sort search results.
    pub kind: Kind,
    /// The command to execute.
    pub command: Command,
}

impl Offer {
    fn new(named: &Named, key: &'static str, kind: Kind, command: Command) -> Offer {
        Offer {
            name: named.name.to_owned(),
            also: named.also,
            english: String::new(),
            key,
            kind,
            command,
        }
    }

    /// Creates an item that applies `actions` to the cluster.
    fn act(named: &Named, key: &'static str, actions: impl IntoIterator<Item = Action>) -> Offer {
        let command = Command::Act(actions.into_iter().collect());
        Offer::new(named, key, Kind::Do, command)
    }
}

/// Returns the commands that are available regardless of the selection.
pub fn always() -> Vec<Offer> {
    let time = |named, key, to| Offer::new(named, key, Kind::Show, Command::Time(to));
    let page = |named, key, change| Offer::new(named, key, Kind::Show, Command::Page(change));
    let does = |named, key, command| Offer::new(named, key, Kind::Show, command);
    let to_do = |named, key, command| Offer::new(named, key, Kind::Do, command);
    vec![
        to_do(&command_name!("command-write"), "W", Command::Write),
        to_do(
            &command_name!("command-partition"),
            "X",
            Command::Page(Change::Partition),
        ),
        Offer::act(&command_name!("command-reconnect"), "H", [Action::Heal]),
        to_do(
            &command_name!("command-undo"),
            "U",
            Command::Time(Move::Undo),
        ),
        to_do(
            &command_name!("command-redo"),
            "Shift+U",
            Command::Time(Move::Redo),
        ),
        to_do(
            &command_name!("command-links"),
            "N",
            Command::Page(Change::Controls(Selection::Cluster)),
        ),
        page(
            &command_name!("command-members"),
            "",
            Change::Panel(Panel::Members),
        ),
        page(
            &command_name!("command-options"),
            "O",
            Change::Panel(Panel::Options),
        ),
        time(&command_name!("command-play"), "Space", Move::Toggle),
        time(&command_name!("command-forward"), "→", Move::Forward),
        time(&command_name!("command-back"), "←", Move::Back),
        time(&command_name!("command-next"), "Shift+→", Move::Next),
        time(
            &command_name!("command-previous"),
            "Shift+←",
            Move::Previous,
        ),
        time(&command_name!("command-first"), "Home", Move::First),
        time(&command_name!("command-latest"), "End", Move::Latest),
        time(&command_name!("command-faster"), "]", Move::Faster),
        time(&command_name!("command-slower"), "[", Move::Slower),
        time(
            &command_name!("command-reading-pace"),
            "",
            Move::ReadingPace,
        ),
        page(
            &command_name!("command-learn"),
            "",
            Change::Room(Room::Learn),
        ),
        page(
            &command_name!("command-explore"),
            "",
            Change::Room(Room::Explore),
        ),
        page(
            &command_name!("command-break-it"),
            "",
            Change::Room(Room::BreakIt),
        ),
        page(&command_name!("command-labs"), "", Change::Room(Room::Labs)),
        page(
            &command_name!("command-contents"),
            "",
            Change::Open(Dialog::Contents),
        ),
        page(
            &command_name!("command-ring"),
            "",
            Change::Projection(Projection::Ring),
        ),
        page(
            &command_name!("command-sequence"),
            "V",
            Change::Projection(Projection::Sequence),
        ),
        page(
            &command_name!("command-compare"),
            "",
            Change::Projection(Projection::Compare),
        ),
        page(
            &command_name!("command-logs"),
            "",
            Change::Panel(Panel::Logs),
        ),
        page(
            &command_name!("command-events"),
            "",
            Change::Panel(Panel::Events),
        ),
        page(
            &command_name!("command-values"),
            "",
            Change::Panel(Panel::Values),
        ),
        page(
            &command_name!("command-requests"),
            "",
            Change::Panel(Panel::Requests),
        ),
        page(
            &command_name!("command-coming"),
            "",
            Change::Panel(Panel::Next),
        ),
        page(
            &command_name!("command-metrics"),
            "",
            Change::Panel(Panel::Metrics),
        ),
        page(
            &command_name!("command-properties"),
            "",
            Change::Panel(Panel::Properties),
        ),
        page(&command_name!("command-lecture"), "F", Change::Lecture),
        page(
            &command_name!("command-share"),
            "S",
            Change::Open(Dialog::Share),
        ),
        page(
            &command_name!("command-edit"),
            "E",
            Change::Open(Dialog::Edit),
        ),
        does(
            &command_name!("command-again"),
            "R",
            Command::Restart { fresh: false },
        ),
        does(
            &command_name!("command-other-timing"),
            "Shift+R",
            Command::Restart { fresh: true },
        ),
        page(
            &command_name!("command-traces"),
            "",
            Change::Open(Dialog::Traces),
        ),
        does(
            &command_name!("command-save-svg"),
            "",
            Command::Save(Subject::Cluster, File::Svg),
        ),
        does(
            &command_name!("command-save-png"),
            "",
            Command::Save(Subject::Cluster, File::Png),
        ),
        does(
            &command_name!("command-save-logs-svg"),
            "",
            Command::Save(Subject::Logs, File::Svg),
        ),
        does(
            &command_name!("command-save-logs-png"),
            "",
            Command::Save(Subject::Logs, File::Png),
        ),
        does(&command_name!("command-theme"), "", Command::Theme),
        does(&command_name!("command-language"), "", Command::Language),
        does(&command_name!("command-docs"), "", Command::Docs),
        page(
            &command_name!("command-help"),
            "?",
            Change::Open(Dialog::Help),
        ),
    ]
}

/// Returns the button label for `action`.
pub fn verb_of(action: &Action) -> String {
    let named = match action {
        Action::Crash(_) => command_name!("command-crash"),
        Action::Restart(_) => command_name!("command-restart"),
        Action::Pause(_) => command_name!("command-pause"),
        Action::Resume(_) => command_name!("command-resume"),
        Action::Campaign(_) | Action::TimeOut(_) => command_name!("command-start-election"),
        Action::Transfer { .. } => command_name!("command-transfer"),
        Action::Snapshot(_) => command_name!("command-snapshot"),
        Action::Heal => command_name!("command-reconnect"),
        Action::Write { key, value, .. } => return words::write_it(key, value),
        Action::Read { key, .. } => return words::read_it(key),
        other => return words::do_action(&other.to_string()),
    };
    named.name.to_owned()
}

/// Returns the global commands whose labels `choose` selects, in the selected order.
pub fn offers(names: &[Named]) -> Vec<Offer> {
    let all = always();
    let found = names
        .iter()
        .filter_map(|named| all.iter().find(|offer| offer.name == named.name));
    found.cloned().collect()
}

/// Returns the key and value for a one-click write.
///
/// The key is that of the user's last completed operation, or `x`. The value is one more than the
/// highest number that any server stores under that key.
pub fn next_write(world: &World) -> (String, String) {
    let reader = world.clients().first();
    let last = reader.and_then(|client| client.last_completed());
    let key = last.map_or("x", |(ask, _)| ask.key()).to_owned();
    let numbers = world.hosts().iter();
    let numbers = numbers.filter_map(|host| host.store().get(&key)?.parse::<u64>().ok());
    let next = numbers.max().unwrap_or(0).saturating_add(1);
    (key, next.to_string())
}

/// Returns the context menu for `selection`: at most four commands, the most useful first.
///
/// The remaining controls are in the panel that [`UiChange::ShowControls`] opens.
pub fn verbs(world: &World, selection: Selection) -> Vec<Offer> {
    match selection {
        Selection::Server(id) => world.host(id).map_or(Vec::new(), of_server),
        Selection::Link(a, b) => of_link(world, a, b),
        Selection::Message(id) => {
            // The message may have been delivered since it was selected, or the run may have been
            // rewound.
            let Some(flight) = world.flight(id) else {
                return Vec::new();
            };
            let stop = if flight.held_at.is_some() {
                Offer::act(
                    &command_name!("command-release"),
                    "G",
                    [Action::Release(id)],
                )
            } else {
                Offer::act(&command_name!("command-hold"), "G", [Action::Hold(id)])
            };
            vec![
                Offer::act(&command_name!("command-lose"), "C", [Action::Drop(id)]),
                stop,
                Offer::act(
                    &command_name!("command-deliver"),
                    "T",
                    [Action::Fault(Fault::Deliver(id))],
                ),
                Offer::act(
                    &command_name!("command-duplicate"),
                    "D",
                    [Action::Duplicate(id)],
                ),
            ]
        }
        Selection::Client(0) => {
            let waits = world
                .clients()
                .first()
                .is_some_and(|it| it.current().is_some());
            let mut verbs = vec![Offer::new(
                &command_name!("command-write"),
                "W",
                Kind::Do,
                Command::Write,
            )];
            if waits {
                verbs.push(Offer::act(
                    &command_name!("command-send-again"),
                    "",
                    [Action::SendAgain { to: None }],
                ));
                verbs.push(Offer::act(
                    &command_name!("command-stop-waiting"),
                    "",
                    [Action::Abandon],
                ));
            }
            verbs
        }
        Selection::Client(_) | Selection::Cluster | Selection::Nothing => Vec::new(),
    }
}

fn of_server(host: &Host) -> Vec<Offer> {
    let id = host.id();
    let who = || Selector::Server(id);
    let crash = Offer::act(&command_name!("command-crash"), "C", [Action::Crash(who())]);
    let cut_off = Offer::act(&command_name!("command-cut-off"), "I", cut_off(id));
    if !host.is_up() {
        return vec![
            Offer::act(
                &command_name!("command-restart"),
                "C",
                [Action::Restart(who())],
            ),
            Offer::act(&command_name!("command-wipe"), "", [Action::Wipe(who())]),
        ];
    }
    if host.is_paused() {
        return vec![
            Offer::act(
                &command_name!("command-resume"),
                "P",
                [Action::Resume(who())],
            ),
            crash,
            cut_off,
        ];
    }
    let pause = Offer::act(&command_name!("command-pause"), "P", [Action::Pause(who())]);
    let last = if host.leads() {
        Offer::act(
            &command_name!("command-snapshot"),
            "T",
            [Action::Snapshot(who())],
        )
    } else {
        Offer::act(
            &command_name!("command-start-election"),
            "T",
            [Action::Campaign(who())],
        )
    };
    vec![crash, pause, cut_off, last]
}

/// Returns the actions that cut all links to and from a server and leave the other links unchanged.
fn cut_off(id: ServerId) -> [Action; 2] {
    let (it, all) = (|| Selector::Server(id), || Selector::All);
    [(it(), all()), (all(), it())].map(|(from, to)| Action::Cut { from, to })
}

fn of_link(world: &World, a: ServerId, b: ServerId) -> Vec<Offer> {
    let (one, other) = (|| Selector::Server(a), || Selector::Server(b));
    let is_cut = |from, to| world.link(from, to).is_some_and(|link| link.cut);
    let change = |change: LinkChange| {
        [(one(), other()), (other(), one())].map(|(from, to)| Action::SetLink { from, to, change })
    };
    let first = if is_cut(a, b) || is_cut(b, a) {
        let restore = [(one(), other()), (other(), one())];
        let restore = restore.map(|(from, to)| Action::Restore { from, to });
        Offer::act(&command_name!("command-restore"), "C", restore)
    } else {
        let cut = [(one(), other()), (other(), one())];
        Offer::act(
            &command_name!("command-cut"),
            "C",
            cut.map(|(from, to)| Action::Cut { from, to }),
        )
    };
    let slow = LinkChange {
        latency: Some(raftworks_sim::Span::between(80_000, 120_000)),
        ..LinkChange::default()
    };
    let lossy = LinkChange {
        loss_ppm: Some(300_000),
        ..LinkChange::default()
    };
    vec![
        first,
        Offer::act(
            &command_name!("command-one-way"),
            "",
            [Action::Cut {
                from: one(),
                to: other(),
            }],
        ),
        Offer::act(&command_name!("command-slow"), "", change(slow)),
        Offer::act(&command_name!("command-lose-some"), "", change(lossy)),
    ]
}

#[cfg(test)]
mod tests;
