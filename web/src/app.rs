//! The root component, which renders either the full playground or the embedded player.
//!
//! All UI state is one `AppState` value, updated by a reducer. Components never change it directly:
//! they emit commands, which are executed here.

pub(crate) mod address;
mod embedded;
mod keys;
pub(crate) mod language;

use std::cell::Cell;
use std::rc::Rc;

use raftworks_labs::quorum::view::{Asked, Known, LabView};
use raftworks_labs::{LabParameters, crdt, quorum};
use raftworks_view::command::{Command, File, Move};
use raftworks_view::gate::gate;
use raftworks_view::i18n;
use raftworks_view::pace::{Pace, next_speed};
use raftworks_view::page::{Change, Page, Panel, Projection, Room};
use raftworks_view::picture::film::Subject;
use yew::prelude::*;

use crate::browser;
use crate::player::{Pace as ViewPace, Player};
use crate::rooms::explore::Explore;
use crate::rooms::failure::use_failure;
use crate::rooms::lazy::{self, Lazy, use_lazy};
use crate::rooms::learn::{self, Learn};
use crate::ui::cluster::Cluster;
use crate::ui::dropped::use_dropped;
use crate::ui::header::header;
use crate::ui::menu::use_menus;
use crate::ui::picture::Looks;
use crate::ui::pointing::use_pointing;
use crate::ui::status::StatusBar;
use crate::ui::thumb::Thumb;
use crate::ui::time::Time;
use crate::ui::transport::Transport;
use crate::ui::words::Words;
use crate::ui::{Ui, use_view};
use address::use_address;
use embedded::Embedded;
use keys::use_keys;

/// Mode in which the application runs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Mode {
    /// The full playground.
    Page,
    /// A compact player embedded in a third-party page.
    Embed,
}

/// Properties of [`App`].
#[derive(Properties, PartialEq)]
pub struct AppProps {
    /// Shared player handle.
    pub player: Player,
    /// Initial UI state.
    pub page: Page,
}

/// Wrapper that lets Yew's `use_reducer` hold the UI state.
#[derive(Clone, PartialEq, Default)]
struct Shown(Rc<Page>);

impl Reducible for Shown {
    type Action = Change;

    fn reduce(self: Rc<Self>, change: Change) -> Rc<Self> {
        Rc::new(Shown(Rc::new(quorum::reduce(&self.0, &change))))
    }
}

/// Root component of both the playground and the embedded player.
#[component]
pub fn App(props: &AppProps) -> Html {
    let shown = use_reducer_eq(|| Shown(Rc::new(props.page.clone())));
    let room = use_memo((), |()| Cell::new(props.page.room));
    room.set(shown.0.room);
    let run = {
        let (player, change, page) = (
            props.player.clone(),
            shown.dispatcher(),
            Rc::clone(&shown.0),
        );
        use_callback(page, move |command: Command, page| {
            perform(&player, page, &room, &change, command);
        })
    };
    let ui = Ui {
        player: props.player.clone(),
        page: Rc::clone(&shown.0),
        run,
    };
    let status = html! { <StatusBar ..ui.clone() /> };
    let content = match &ui.page.embedding {
        None => html! { <Site ..ui /> },
        Some(embedding) => html! { <Embedded ui={ui.clone()} embedding={embedding.clone()} /> },
    };
    html! { <>{ content }{ status }</> }
}

/// Executes a command. `active_tab` always holds the current tab, for commands that complete
/// asynchronously.
fn perform(
    player: &Player,
    page: &Page,
    open_room: &Rc<Cell<Room>>,
    change: &UseReducerDispatcher<Shown>,
    command: Command,
) {
    if page.gate.is_some() && !matches!(command, Command::Page(_)) {
        // A pending preflight warning only applies to the state in which it was raised.
        change.dispatch(Change::Gate(None));
    }
    match command {
        Command::Act(actions) => {
            let is_free = matches!(page.room, Room::Explore | Room::Labs);
            let asks = is_free && !page.is_lecture && !page.is_embed();
            let gate = asks
                .then(|| player.with(|run, _| gate(run, &actions)))
                .flatten();
            if let Some(gate) = gate {
                // Pause until the user confirms or cancels.
                player.pause();
                change.dispatch(Change::Projection(Projection::Ring));
                return change.dispatch(Change::Gate(Some(Rc::new(gate))));
            }
            // Resume playback if a chapter was waiting for this action.
            let was_asked = player.with(|run, _| run.world().invitation().is_some());
            player.act_all(actions);
            // Also resume in the labs, where the next step waits for this one to complete.
            if was_asked || page.room.is_in(Room::Labs) {
                player.play();
            }
            change.dispatch(Change::Done);
        }
        Command::Insist(actions) => {
            player.act_all(actions);
            player.play();
            change.dispatch(Change::Done);
        }
        Command::Time(to) => go(player, page, to),
        Command::Page(next) => {
            if let Change::Room(room) = next {
                if page.room == crdt::ROOM && room != page.room {
                    // Return to the user's own cluster.
                    player.leave_application();
                    player.set_pace(Pace::Reading);
                }
                if page.room == Room::Learn && room.is_in(Room::Labs) {
                    // Keep the chapter's script from crashing servers while a lab analyzes the
                    // cluster.
                    player.pause();
                }
                learn::enter(player, room);
            }
            change.dispatch(next);
        }
        Command::Scenario(key) => {
            learn::open(player, key);
            let is_chapter = raftworks_view::scenarios::chapter(key).is_some();
            let room = if is_chapter {
                Room::Learn
            } else {
                Room::Explore
            };
            change.dispatch(Change::Room(room));
        }
        Command::TakeAway(rule) => {
            let (taken, open_room) = (player.clone(), Rc::clone(open_room));
            open_room.set(Room::BreakIt);
            let disable_rule = move |lazy: Lazy| {
                // The user may have switched tabs during the download.
                if open_room.get() == Room::BreakIt {
                    (lazy.take_away)(&taken, rule);
                }
            };
            lazy::with(player, disable_rule, Callback::noop());
            change.dispatch(Change::Room(Room::BreakIt));
        }
        Command::Restart { fresh } => {
            player.restart(fresh.then(browser::fresh_seed));
            learn::begin(player);
        }
        Command::Branch(id) => player.switch_branch(id),
        Command::Docs => browser::open_tab(browser::BOOK),
        Command::Theme => browser::next_theme(),
        Command::Language => language::speak(player, i18n::language().next()),
        Command::Save(subject, file) => save(player, subject, file),
        Command::Write => change.dispatch(Change::Controls(raftworks_view::Selection::Client(0))),
    }
}

fn go(player: &Player, page: &Page, to: Move) {
    // In narrated views, stepping moves by caption instead of by event.
    let is_told = matches!(page.room, Room::Learn | crdt::ROOM) || page.is_lecture;
    let faster = |faster| {
        let speed = next_speed(player.head().speed, faster);
        player.set_pace(Pace::Fixed(speed));
    };
    match to {
        Move::Toggle if player.waits() => player.go_on_reading(),
        Move::Toggle => player.toggle(),
        Move::Forward if is_told => learn::go_on(player),
        Move::Forward => player.step_forward(),
        Move::Back if is_told => player.previous_sentence(),
        Move::Back => player.step_back(),
        Move::Next => player.next_interesting(),
        Move::Previous => player.previous_interesting(),
        Move::First => player.first(),
        Move::Latest => player.live(),
        Move::Undo => player.undo(),
        Move::Redo => player.redo(),
        Move::Faster => faster(true),
        Move::Slower => faster(false),
        Move::ReadingPace => player.set_pace(Pace::Reading),
    }
}

/// Exports the current state as an image file.
fn save(player: &Player, subject: Subject, file: File) {
    let saved = player.clone();
    let save = move |lazy: Lazy| (lazy.save)(&saved, subject, file);
    lazy::with(player, save, Callback::noop());
}

/// Layout of the full playground.
#[component]
fn Site(ui: &Ui) -> Html {
    let (page, player) = (&ui.page, &ui.player);
    use_keys(ui);
    use_menus();
    use_pointing(player);
    use_application(ui);
    let dropped = use_dropped(ui);
    let is_not_ring = page.projection != Projection::Ring;
    let fails = use_view(player, ViewPace::Calm, (), |(), run, _| {
        !run.latest().violations().is_empty()
    });
    let is_lazy_room = !matches!(page.room, Room::Learn | Room::Explore);
    let needs_lazy = is_not_ring || page.dialog.is_some() || is_lazy_room;
    let lazy = use_lazy(ui, needs_lazy || *fails);
    use_address(ui);
    let failure = use_failure(ui, lazy);
    let lab = use_lab(ui, lazy);
    let marked = lab.as_ref().map(|lab| {
        let what_if = Some(lab.picture.clone());
        Rc::new(Looks {
            what_if,
            ..Looks::default()
        })
    });
    let marked = marked.or_else(|| failure.marked.clone());
    let picture = match lazy.filter(|_| is_not_ring) {
        Some(lazy) => (lazy.projection)(ui),
        None => html! { <Cluster ui={ui.clone()} {marked} /> },
    };
    let class = classes!(
        "player",
        page.room.key(),
        page.is_lecture.then_some("lecture"),
        page.is_sheet_up.then_some("sheet-up")
    );
    let is_explored = page.room == Room::Explore || page.panel != Panel::default();
    let is_lab = !is_explored && lazy.is_some() && (page.room.has_own_picture() || lab.is_some());
    // State classes that the styles of several components depend on.
    let state = classes!(
        "page",
        page.is_lecture.then_some("is-lecture"),
        is_lab.then_some("is-lab"),
        page.side.is_some().then_some("is-cutting"),
        failure.is_told(page.room).then_some("is-broken"),
    );
    html! {
        <div class={state}>
            if !page.is_lecture {
                { header(ui) }
            }
            <div class="room-for-it">
                <main {class}>
                    if let Some(lazy) = lazy.filter(|_| page.room.has_own_picture() && !is_explored) {
                        { (lazy.laboratory)(ui) }
                    } else if page.room == Room::Learn && !is_explored {
                        <Learn ui={ui.clone()} />
                    } else if let Some(lazy) = lazy.filter(|_| page.room == Room::BreakIt && !is_explored) {
                        { (lazy.break_it)(ui, failure.account.clone()) }
                    } else if let (Some(lazy), Some(lab)) = (lazy, lab) {
                        { (lazy.labs)(ui, lab) }
                    } else {
                        <Words ui={ui.clone()} instead={failure.instead(player, lazy)} />
                        <Explore ..ui.clone() />
                    }
                    if !page.room.has_own_picture() || is_explored || lazy.is_none() {
                        { picture }
                    }
                    <Thumb ..ui.clone() />
                    <Transport ..ui.clone() />
                    <Time ui={ui.clone()} steps={failure.steps.clone()} />
                </main>
            </div>
            if let Some(lazy) = lazy {
                { (lazy.dialog)(ui, dropped) }
            }
        </div>
    }
}

/// Switches to the Raft vs. CRDTs lab whenever a scenario with an application is loaded, from any
/// source.
#[hook]
fn use_application(ui: &Ui) {
    let has_one = use_view(&ui.player, ViewPace::Calm, (), |(), run, _| {
        run.scenario().cluster.application.is_some()
    });
    let ui = ui.clone();
    use_effect_with(*has_one, move |has_one| {
        if *has_one && ui.page.room != crdt::ROOM {
            ui.run.emit(Command::Page(Change::Room(crdt::ROOM)));
        }
    });
}

/// Returns the quorum lab's view model while that lab is open and no panel covers it.
#[hook]
fn use_lab(ui: &Ui, lazy: Option<Lazy>) -> Option<Rc<LabView>> {
    let page = &ui.page;
    let is_there = page.room == Room::Labs && page.panel == Panel::default();
    let known = use_memo((), |()| Known::default());
    let key = (lazy.filter(|_| is_there), Asked::of(page), known);
    let view = use_view(
        &ui.player,
        ViewPace::Calm,
        key,
        |(lazy, asked, known), run, _| {
            lazy.map(|lazy| Rc::new((lazy.what_if)(run.world(), asked, known)))
        },
    );
    (*view).clone()
}
