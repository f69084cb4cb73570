//! Presents a property violation.
//!
//! Playback pauses at the violation, and the counterexample replaces the caption. The steps that
//! led to it have the same numbers in the text and on the timeline.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_sim::Run;
use raftworks_view::broken::Broken;
use raftworks_view::i18n::{self, Language};
use raftworks_view::page::Room;
use raftworks_view::time_bar::Step;
use yew::prelude::*;

use crate::player::{Pace, Player};
use crate::rooms::lazy::Lazy;
use crate::ui::picture::Looks;
use crate::ui::{Ui, use_view};

/// View state for a violation.
#[derive(Clone, Default)]
pub(crate) struct Failure {
    /// The counterexample, while playback is paused.
    pub(crate) account: Option<Rc<Broken>>,
    /// Servers and messages to highlight in the cluster view.
    pub(crate) marked: Option<Rc<Looks>>,
    /// Step markers for the timeline.
    pub(crate) steps: Rc<Vec<Step>>,
    /// Whether the playhead is at one of the steps.
    is_step: bool,
}

impl Failure {
    /// Returns whether the counterexample is displayed: always in the "Break it" tab, and elsewhere
    /// only at its steps.
    pub(crate) fn is_told(&self, room: Room) -> bool {
        self.account.is_some() && (self.is_step || room == Room::BreakIt)
    }

    /// Returns the content that replaces the caption, if the playhead is at one of the steps.
    pub(crate) fn instead(&self, player: &Player, lazy: Option<Lazy>) -> Option<Html> {
        let account = self.account.as_ref().filter(|_| self.is_step)?;
        Some((lazy?.tell_failure)(player, account))
    }
}

/// The last counterexample that was computed, and its cache key.
#[derive(Default)]
struct Known {
    about: Option<(u64, usize, bool, Language)>,
    account: Option<Rc<Broken>>,
}

impl Known {
    /// Recomputes the counterexample if the generation, the number of violations or the language
    /// has changed, or if a modified run has reached the end of its scenario.
    fn update(&mut self, player: &Player, run: &Run, tell: fn(&Run) -> Option<Broken>) {
        let latest = run.latest();
        let failed = latest.violations().len();
        let has_ended = || {
            latest
                .next_time()
                .is_some_and(|next| next > run.scenario().until)
        };
        let is_over = !latest.modified().is_empty() && has_ended();
        let about = (player.generation(), failed, is_over, i18n::language());
        if self.about != Some(about) {
            self.about = Some(about);
            let may_be = failed > 0 || is_over;
            self.account = may_be.then(|| tell(run)).flatten().map(Rc::new);
        }
    }
}

/// Returns the view state for the current run's violation, and pauses playback when a new one
/// occurs.
#[hook]
pub(crate) fn use_failure(ui: &Ui, lazy: Option<Lazy>) -> Failure {
    let player = &ui.player;
    let known = use_mut_ref(Known::default);
    let key: (Player, Option<Lazy>, Rc<RefCell<Known>>) = (player.clone(), lazy, known);
    let view = use_view(
        player,
        Pace::Calm,
        key,
        |(player, lazy, known), run, head| {
            let tell = lazy.as_ref()?.broken;
            known.borrow_mut().update(player, run, tell);
            let account = known.borrow().account.clone()?;
            (run.frontier() > account.failed_at()).then_some((account, run.moment(), head.playing))
        },
    );
    let failure = view
        .as_ref()
        .as_ref()
        .map(|(account, ..)| (player.generation(), account.failed_at()));
    {
        let player = player.clone();
        use_effect_with(failure, move |failure| {
            if let Some((_, event)) = failure.filter(|_| player.head().playing) {
                player.pause();
                player.seek(event + 1);
            }
        });
    }
    let Some((account, moment, _)) = view.as_ref().as_ref().filter(|(.., playing)| !playing) else {
        return Failure::default();
    };
    if ui.page.room == Room::Learn {
        return Failure::default();
    }
    let steps = account.steps.iter().map(|step| Step {
        time_us: step.time_us,
        guilty: step.says_no.is_some(),
    });
    let looks = || Looks {
        wrong: account.wrong.clone(),
        arrows: account.arrows.clone(),
        ..Looks::default()
    };
    Failure {
        marked: (*moment > account.failed_at()).then(|| Rc::new(looks())),
        steps: Rc::new(steps.collect()),
        is_step: account.steps.iter().any(|step| step.event + 1 == *moment),
        account: Some(Rc::clone(account)),
    }
}

/// Renders a counterexample: its headline, and a button for each step that seeks to it.
pub(crate) fn tell_failure(player: &Player, account: &Broken) -> Html {
    let step = |(place, step): (usize, &raftworks_view::broken::StepView)| {
        let (player, event) = (player.clone(), step.event);
        let onclick = Callback::from(move |_: MouseEvent| {
            player.pause();
            player.seek(event + 1);
        });
        html! {
            <li key={place} class={step.says_no.is_some().then_some("guilty")}>
                <button type="button" data-step={event.to_string()} {onclick}>
                    <span class="number">{ place + 1 }</span>
                    <span>{ &step.sentence }if let Some(no) = &step.says_no { <small>{ no }</small> }</span>
                </button>
            </li>
        }
    };
    html! {
        <div class="sentence broken" data-part="broken">
            <div aria-live="assertive">
                <h1 class="say">{ &account.headline }</h1>
                <p class="more">{ &account.more }</p>
            </div>
            <ol class="came-to-this">{ for account.steps.iter().enumerate().map(step) }</ol>
        </div>
    }
}
