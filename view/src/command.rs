//! Everything that a reader can do, in one table: buttons, the menus on things, keys, the
//! search behind `/` and the JavaScript API run the same [`Command`].
//!
//! A command says what it does as a value; whoever has a player does it. What cannot be
//! done now says why.

mod search;

pub use search::{all, found};

use raftworks_sim::{Action, Fault, Host, LinkChange, Rule, Selector, ServerId, World};

use crate::Selection;
use crate::page::{Change, Dialog, Panel, Projection, Room};
use crate::picture::film::Subject;
use crate::words::{self, Named};

/// Something that a reader can do.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Command {
    /// Do this to the cluster, now, unless that would stop it: then the reader is asked.
    Act(Vec<Action>),
    /// Do it in any case.
    Insist(Vec<Action>),
    /// Move in time.
    Time(Move),
    /// Change what the page shows.
    Page(Change),
    /// Open one of the page's own scenarios.
    Scenario(&'static str),
    /// Take a rule of Raft away, and see what comes of it.
    TakeAway(Rule),
    /// The same run again, or another one of the same scenario.
    Restart {
        /// Whether chance falls otherwise.
        fresh: bool,
    },
    /// Play another branch.
    Branch(u32),
    /// Light, dark, or as the system has it.
    Theme,
    /// The next language.
    Language,
    /// Open the book.
    Docs,
    /// Save the picture as a file.
    Save(Subject, File),
    /// Write something, by a form.
    Write,
}

/// A file that the picture can be saved as.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum File {
    /// Lines and letters.
    Svg,
    /// Pixels.
    Png,
}

/// A move in time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Move {
    /// Play, or pause.
    Toggle,
    /// Forward one event, or one sentence.
    Forward,
    /// Back one.
    Back,
    /// To the next interesting event.
    Next,
    /// To the one before.
    Previous,
    /// To the beginning.
    First,
    /// To the latest moment.
    Latest,
    /// Take the last action out of the run.
    Undo,
    /// Put it back.
    Redo,
    /// Faster.
    Faster,
    /// Slower.
    Slower,
    /// As fast as one can read.
    ReadingPace,
}

/// What a command is about, in the order in which they are found.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Kind {
    /// It does something to the cluster.
    Do,
    /// It moves in time, or shows something.
    Show,
    /// It opens a chapter.
    Learn,
    /// It takes a rule away.
    BreakIt,
    /// It opens a scenario.
    Scenario,
}

/// A command as it is offered.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Offer {
    /// What it is called.
    pub name: String,
    /// What people would type to find it, too.
    pub also: &'static str,
    /// Both in English, where another language is chosen: the field speaks English.
    pub english: String,
    /// The key that does it.
    pub key: &'static str,
    /// What it is about.
    pub kind: Kind,
    /// What it does.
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

    /// Something to do to the cluster.
    fn act(named: &Named, key: &'static str, actions: impl IntoIterator<Item = Action>) -> Offer {
        let command = Command::Act(actions.into_iter().collect());
        Offer::new(named, key, Kind::Do, command)
    }
}

/// The commands that are always there, each with its key.
pub fn always() -> Vec<Offer> {
    let words = words::commands();
    let time = |named, key, to| Offer::new(named, key, Kind::Show, Command::Time(to));
    let page = |named, key, change| Offer::new(named, key, Kind::Show, Command::Page(change));
    let does = |named, key, command| Offer::new(named, key, Kind::Show, command);
    let to_do = |named, key, command| Offer::new(named, key, Kind::Do, command);
    vec![
        to_do(&words.write, "W", Command::Write),
        to_do(&words.partition, "X", Command::Page(Change::Partition)),
        Offer::act(&words.reconnect, "H", [Action::Heal]),
        to_do(&words.undo, "U", Command::Time(Move::Undo)),
        to_do(&words.redo, "Shift+U", Command::Time(Move::Redo)),
        to_do(
            &words.links,
            "N",
            Command::Page(Change::Controls(Selection::Cluster)),
        ),
        page(&words.members, "", Change::Panel(Panel::Members)),
        page(&words.options, "O", Change::Panel(Panel::Options)),
        time(&words.play, "Space", Move::Toggle),
        time(&words.forward, "→", Move::Forward),
        time(&words.back, "←", Move::Back),
        time(&words.next, "Shift+→", Move::Next),
        time(&words.previous, "Shift+←", Move::Previous),
        time(&words.first, "Home", Move::First),
        time(&words.latest, "End", Move::Latest),
        time(&words.faster, "]", Move::Faster),
        time(&words.slower, "[", Move::Slower),
        time(&words.reading_pace, "", Move::ReadingPace),
        page(&words.learn, "", Change::Room(Room::Learn)),
        page(&words.explore, "", Change::Room(Room::Explore)),
        page(&words.break_it, "", Change::Room(Room::BreakIt)),
        page(&words.labs, "", Change::Room(Room::Labs)),
        page(&words.contents, "", Change::Open(Dialog::Contents)),
        page(&words.ring, "", Change::Projection(Projection::Ring)),
        page(
            &words.sequence,
            "V",
            Change::Projection(Projection::Sequence),
        ),
        page(&words.compare, "", Change::Projection(Projection::Compare)),
        page(&words.logs, "", Change::Panel(Panel::Logs)),
        page(&words.events, "", Change::Panel(Panel::Events)),
        page(&words.values, "", Change::Panel(Panel::Values)),
        page(&words.requests, "", Change::Panel(Panel::Requests)),
        page(&words.coming, "", Change::Panel(Panel::Next)),
        page(&words.metrics, "", Change::Panel(Panel::Metrics)),
        page(&words.properties, "", Change::Panel(Panel::Properties)),
        page(&words.lecture, "F", Change::Lecture),
        page(&words.share, "S", Change::Open(Dialog::Share)),
        page(&words.edit, "E", Change::Open(Dialog::Edit)),
        does(&words.again, "R", Command::Restart { fresh: false }),
        does(
            &words.other_timing,
            "Shift+R",
            Command::Restart { fresh: true },
        ),
        page(&words.traces, "", Change::Open(Dialog::Traces)),
        does(
            &words.save_svg,
            "",
            Command::Save(Subject::Cluster, File::Svg),
        ),
        does(
            &words.save_png,
            "",
            Command::Save(Subject::Cluster, File::Png),
        ),
        does(
            &words.save_logs_svg,
            "",
            Command::Save(Subject::Logs, File::Svg),
        ),
        does(
            &words.save_logs_png,
            "",
            Command::Save(Subject::Logs, File::Png),
        ),
        does(&words.theme, "", Command::Theme),
        does(&words.language, "", Command::Language),
        does(&words.docs, "", Command::Docs),
        page(&words.help, "?", Change::Open(Dialog::Help)),
    ]
}

/// What an action is called on a button.
pub fn verb_of(action: &Action) -> String {
    let words = words::commands();
    let named = match action {
        Action::Crash(_) => words.crash,
        Action::Restart(_) => words.restart,
        Action::Pause(_) => words.pause,
        Action::Resume(_) => words.resume,
        Action::Campaign(_) | Action::TimeOut(_) => words.start_election,
        Action::Transfer { .. } => words.hand_over,
        Action::Snapshot(_) => words.snapshot,
        Action::Heal => words.reconnect,
        Action::Write { key, value, .. } => return words::write_it(key, value),
        Action::Read { key, .. } => return words::read_it(key),
        other => return words::do_action(&other.to_string()),
    };
    named.name.to_owned()
}

/// Those of the commands that are always there which have these names, in this order.
pub fn offers(choose: impl FnOnce(&words::Commands) -> Vec<Named>) -> Vec<Offer> {
    let all = always();
    let names = choose(words::commands()).into_iter();
    let found = names.filter_map(|named| all.iter().find(|offer| offer.name == named.name));
    found.cloned().collect()
}

/// What the reader writes with one click: the next number under the key that was used last.
pub fn next_write(world: &World) -> (String, String) {
    let reader = world.clients().first();
    let last = reader.and_then(|client| client.last_completed());
    let key = last.map_or("x", |(ask, _)| ask.key()).to_owned();
    let numbers = world.hosts().iter();
    let numbers = numbers.filter_map(|host| host.store().get(&key)?.parse::<u64>().ok());
    let next = numbers.max().unwrap_or(0).saturating_add(1);
    (key, next.to_string())
}

/// What can be done to a thing as it is now, at most four, the likeliest first. All else is
/// one step further ([`Change::Controls`]).
pub fn verbs(world: &World, selection: Selection) -> Vec<Offer> {
    match selection {
        Selection::Server(id) => world.host(id).map_or(Vec::new(), of_server),
        Selection::Link(a, b) => of_link(world, a, b),
        Selection::Message(id) => {
            let words = words::commands();
            // It may have arrived since it was selected, or time went back.
            let Some(flight) = world.flight(id) else {
                return Vec::new();
            };
            let stop = if flight.held_at.is_some() {
                Offer::act(&words.let_go, "G", [Action::Release(id)])
            } else {
                Offer::act(&words.hold, "G", [Action::Hold(id)])
            };
            vec![
                Offer::act(&words.lose, "C", [Action::Drop(id)]),
                stop,
                Offer::act(&words.deliver, "T", [Action::Fault(Fault::Deliver(id))]),
                Offer::act(&words.duplicate, "D", [Action::Duplicate(id)]),
            ]
        }
        Selection::Client(0) => {
            let words = words::commands();
            let waits = world
                .clients()
                .first()
                .is_some_and(|it| it.current().is_some());
            let mut verbs = vec![Offer::new(&words.write, "W", Kind::Do, Command::Write)];
            if waits {
                verbs.push(Offer::act(
                    &words.send_again,
                    "",
                    [Action::SendAgain { to: None }],
                ));
                verbs.push(Offer::act(&words.stop_waiting, "", [Action::Abandon]));
            }
            verbs
        }
        Selection::Client(_) | Selection::Cluster | Selection::Nothing => Vec::new(),
    }
}

fn of_server(host: &Host) -> Vec<Offer> {
    let (words, id) = (words::commands(), host.id());
    let who = || Selector::Server(id);
    let crash = Offer::act(&words.crash, "C", [Action::Crash(who())]);
    let cut_off = Offer::act(&words.cut_off, "I", cut_off(id));
    if !host.is_up() {
        return vec![
            Offer::act(&words.restart, "C", [Action::Restart(who())]),
            Offer::act(&words.wipe, "", [Action::Wipe(who())]),
        ];
    }
    if host.is_paused() {
        return vec![
            Offer::act(&words.resume, "P", [Action::Resume(who())]),
            crash,
            cut_off,
        ];
    }
    let pause = Offer::act(&words.pause, "P", [Action::Pause(who())]);
    let last = if host.leads() {
        Offer::act(&words.snapshot, "T", [Action::Snapshot(who())])
    } else {
        Offer::act(&words.start_election, "T", [Action::Campaign(who())])
    };
    vec![crash, pause, cut_off, last]
}

/// A server alone; the others are as they were.
fn cut_off(id: ServerId) -> [Action; 2] {
    let (it, all) = (|| Selector::Server(id), || Selector::All);
    [(it(), all()), (all(), it())].map(|(from, to)| Action::Cut { from, to })
}

fn of_link(world: &World, a: ServerId, b: ServerId) -> Vec<Offer> {
    let words = words::commands();
    let (one, other) = (|| Selector::Server(a), || Selector::Server(b));
    let is_cut = |from, to| world.link(from, to).is_some_and(|link| link.cut);
    let change = |change: LinkChange| {
        [(one(), other()), (other(), one())].map(|(from, to)| Action::SetLink { from, to, change })
    };
    let first = if is_cut(a, b) || is_cut(b, a) {
        let restore = [(one(), other()), (other(), one())];
        let restore = restore.map(|(from, to)| Action::Restore { from, to });
        Offer::act(&words.restore, "C", restore)
    } else {
        let cut = [(one(), other()), (other(), one())];
        Offer::act(
            &words.cut,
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
            &words.one_way,
            "",
            [Action::Cut {
                from: one(),
                to: other(),
            }],
        ),
        Offer::act(&words.slow, "", change(slow)),
        Offer::act(&words.lose_some, "", change(lossy)),
    ]
}

#[cfg(test)]
mod tests;
