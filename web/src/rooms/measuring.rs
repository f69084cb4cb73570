//! Measures beside the page, by workers, and in the page itself, between frames, as long as none
//! of them has answered: they take a moment to start, and some browsers have none.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use raftworks_view::charts::Chart;
use raftworks_view::job::{Measures, work};
use raftworks_view::t;
use raftworks_view::words;
use web_sys::Element;
use yew::prelude::*;

use super::labs::{Notice, questions};
use crate::browser::{Turns, Workers, now_ms};
use crate::ui::words::headline;
use crate::ui::{Ui, use_size};

/// How many runs a worker measures at a time.
const PORTION: usize = 20;
/// How long the page itself measures before it draws again, in milliseconds.
const TURN_MS: f64 = 10.0;
/// How long the page waits until it tells how far it is, in milliseconds.
const TELL_MS: i32 = 50;

struct Crew<M: Measures> {
    measuring: RefCell<M>,
    workers: RefCell<Option<Workers>>,
    /// The workers that have answered, and are not gone.
    able: RefCell<BTreeSet<u32>>,
    /// Those of them that have nothing to do.
    idle: RefCell<BTreeSet<u32>>,
    /// When the page measures itself.
    own: Turns,
    /// When it tells how far it is.
    due: Turns,
    tell: UseStateSetter<Rc<M::Results>>,
}

impl<M: Measures + 'static> Crew<M> {
    fn begin(self: &Rc<Self>, asked: &M::Asked) {
        self.measuring.borrow_mut().want(asked);
        if self.workers.borrow().is_none() {
            let weak = Rc::downgrade(self);
            let told = Callback::from(move |(worker, text): (u32, String)| {
                if let Some(crew) = weak.upgrade() {
                    crew.hear(worker, &text);
                }
            });
            let order = |_| self.order().unwrap_or_default();
            let workers = Workers::start(order, &told);
            *self.workers.borrow_mut() = Some(workers);
        }
        for worker in self.idle.take() {
            self.give(worker);
        }
        self.tell();
        self.measure();
    }

    /// What is known stays, and nobody measures any more.
    fn end(&self) {
        self.workers.take();
        self.able.take();
        self.idle.take();
        self.own.cancel();
    }

    fn order(&self) -> Option<String> {
        self.measuring.borrow_mut().next(PORTION)
    }

    fn give(&self, worker: u32) {
        match (self.order(), &*self.workers.borrow()) {
            (Some(order), Some(workers)) => workers.give(worker, &order),
            _ => drop(self.idle.borrow_mut().insert(worker)),
        }
    }

    fn hear(self: &Rc<Self>, worker: u32, text: &str) {
        if self.measuring.borrow_mut().hear(text) {
            self.able.borrow_mut().insert(worker);
            self.give(worker);
        } else {
            self.able.borrow_mut().remove(&worker);
            self.measure();
        }
        self.tell();
    }

    /// Measures in the page itself for a moment, if nobody else does.
    fn measure(self: &Rc<Self>) {
        let weak = Rc::downgrade(self);
        self.own.next(0, move || {
            let Some(crew) = weak.upgrade().filter(|it| it.able.borrow().is_empty()) else {
                return;
            };
            let (started, mut goes_on) = (now_ms(), true);
            while goes_on && now_ms() - started < TURN_MS {
                let order = crew.measuring.borrow_mut().next(1);
                goes_on = order.is_some();
                if let Some(order) = order {
                    work(&order, &|answer| {
                        crew.measuring.borrow_mut().hear(answer);
                    });
                }
            }
            crew.tell();
            if goes_on {
                crew.measure();
            }
        });
    }

    fn tell(self: &Rc<Self>) {
        let weak = Rc::downgrade(self);
        self.due.next(TELL_MS, move || {
            if let Some(crew) = weak.upgrade() {
                let results = crew.measuring.borrow().results();
                crew.tell.set(Rc::new(results));
            }
        });
    }
}

/// What came of an experiment so far, and what ends it, or lets it go on. Whoever leaves ends it,
/// too.
#[hook]
pub(super) fn use_results<M>(asked: &M::Asked) -> (Rc<M::Results>, Callback<MouseEvent>, bool)
where
    M: Measures + 'static,
    M::Asked: Clone + PartialEq + 'static,
    M::Results: Default + 'static,
{
    let results = use_state(|| Rc::new(M::Results::default()));
    // Whoever asks something else wants to know it.
    let ended = use_state(|| None::<M::Asked>);
    let crew = use_memo((), |()| Crew::<M> {
        measuring: RefCell::default(),
        workers: RefCell::default(),
        able: RefCell::default(),
        idle: RefCell::default(),
        own: Turns::default(),
        due: Turns::default(),
        tell: results.setter(),
    });
    let is_ended = ended.as_ref() == Some(asked);
    use_effect_with((asked.clone(), is_ended), move |(asked, is_ended)| {
        if *is_ended {
            crew.end();
        } else {
            crew.begin(asked);
        }
    });
    let asked = asked.clone();
    let turn = Callback::from(move |_: MouseEvent| {
        ended.set((!is_ended).then(|| asked.clone()));
    });
    (Rc::clone(&results), turn, is_ended)
}

/// What is asked, and what came out so far.
pub(super) struct Answer<'a> {
    pub(super) question: &'static str,
    /// How far it is.
    pub(super) far: String,
    pub(super) is_over: bool,
    pub(super) headline: &'a str,
    pub(super) more: String,
}

/// The words of a room that measures, with a button that ends it, or lets it go on, as long as it
/// is not over.
pub(super) fn told(
    ui: &Ui,
    answer: Answer<'_>,
    (turn, is_ended): (Callback<MouseEvent>, bool),
) -> Html {
    let words = words::measuring();
    let label = if is_ended { words.go_on } else { words.stop };
    html! {
        <section class="words" aria-label={t!("player-words")}>
            <div class="where">
                { questions(ui, answer.question) }
                <span>{ answer.far }</span>
                if !answer.is_over {
                    <button type="button" class="plain" data-does="stop" onclick={turn}>{ label }</button>
                }
            </div>
            <div class="sentence" data-part="sentence" aria-live="polite" aria-busy={(!answer.is_over).to_string()}>
                { headline(answer.headline) }
                <p class="more">{ answer.more }</p>
            </div>
            <Notice ..ui.clone() />
        </section>
    }
}

/// Draws a chart of what came out, as large as there is room for it.
#[hook]
pub(super) fn use_chart<R>(
    results: &Rc<R>,
    chart: fn(&R, (f64, f64)) -> Option<Chart>,
) -> (NodeRef, (f64, f64))
where
    R: PartialEq + 'static,
{
    let place = use_node_ref();
    let size = use_size(&place);
    let drawing = place.clone();
    let shown = (Rc::clone(results), size, words::language());
    use_effect_with(shown, move |(results, size, _)| {
        if let Some(drawing) = drawing.cast::<Element>() {
            let chart = chart(results, *size);
            drawing.set_inner_html(&chart.map_or(String::new(), |chart| chart.drawing));
        }
    });
    (place, size)
}
