//! The Learn tab: the first screen and the course.
//!
//! Each chapter is a narrated scenario, through which the user moves with Back and Next. They place
//! bets, perform the actions that it asks for, and finish with a one-sentence takeaway.

use raftworks_scenario::Run;
use raftworks_sim::{Action, Rule};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::Tab;
use raftworks_view::scenarios::{self, ScenarioFile, challenges, chapter, chapter_file};
use raftworks_view::selection::Selection;
use raftworks_view::t;
use yew::prelude::*;

use super::introduction::Introduction;
use crate::components::bets_and_invitations::{BetOutcome, Prompt};
use crate::components::caption::CaptionPane;
use crate::components::step_controls::focus_next_button;
use crate::components::{UiContext, use_player};
use crate::player::{Playback, Player};
use crate::{platform, progress};

/// Shows the first screen. Its cluster runs unless the user prefers reduced motion.
pub fn open_introduction(player: &Player) {
    player.switch_tab(Tab::Learn);
    player.open_introduction();
    player.autoplay();
}

/// Opens and starts a built-in scenario: a chapter in Learn, any other in Explore.
pub fn open(player: &Player, key: &str) {
    player.switch_tab(chapter(key).map_or(Tab::Explore, |_| Tab::Learn));
    player.open_scenario(key);
    player.update(|playback| playback.prompts.is_interactive = chapter(key).is_some());
    start_playback(player);
}

/// Opens the chapter and the step at which the user left the course.
pub fn resume_course(player: &Player) {
    let key = progress::saved_chapter().key;
    open(player, key);
    let step = progress::saved_step(key) as u64;
    player.update(|playback| playback.seek_step_number(step));
}

/// Goes to the step that a link names. Reading on from there leaves the place in the course alone.
pub fn look_up_step(player: &Player, step: u64) {
    progress::record_lookup(player.scenario_key().unwrap_or_default());
    player.update(|playback| playback.seek_step_number(step));
}

/// Starts the current run. A chapter waits at its first caption, and any other run plays unless the
/// user prefers reduced motion.
pub fn start_playback(player: &Player) {
    if current_chapter(player).is_none() {
        return player.autoplay();
    }

    // Steps are numbered from 1, so 0 is before the first caption.
    if player.read(Playback::step_position).number == 0 {
        player.update(|playback| playback.seek_step(0));
    }
}

/// Advances to the next step or chapter. Returns `false` at the end of the course.
pub fn next(player: &Player) -> bool {
    let Some(number) = current_chapter(player) else {
        resume_course(player);
        return true;
    };

    // A quick series of presses can leave a step before it has been rendered.
    save_progress(player.with(|run, _| course_state(player, run)));

    let has_advanced = player.update(Playback::next_step);
    if has_advanced {
        return true;
    }
    if let Some(moment) = player.with(|run, _| takeover(run)) {
        resume_chapter(player, moment);
        return true;
    }

    let Some(next_chapter) = chapter_file(number + 1) else {
        return false;
    };
    open(player, next_chapter.key);
    true
}

/// Goes back to the previous step, to the end of the previous chapter, or to the first screen.
pub fn back(player: &Player) {
    let Some(number) = current_chapter(player) else {
        return;
    };
    if let Some(moment) = player.with(|run, _| takeover(run)) {
        return resume_chapter(player, moment);
    }

    let has_moved = player.update(Playback::previous_step);
    if has_moved {
        return;
    }

    match chapter_file(number - 1) {
        Some(file) => {
            open(player, file.key);
            // Seeking beyond the end lands on the chapter's last caption.
            player.update(|playback| playback.seek_step(u64::MAX));
        }
        None => open_introduction(player),
    }
}

/// Returns whether the Learn tab shows a chapter that the user has paused by acting on the cluster.
pub fn is_experimenting(player: &Player) -> bool {
    player.tab() == Tab::Learn
        && current_chapter(player).is_some()
        && player.with(|run, _| is_taken_over(run))
}

fn current_chapter(player: &Player) -> Option<usize> {
    player.scenario_key().and_then(chapter)
}

/// Returns the moment at which the user stopped the chapter's script by acting on the cluster.
fn takeover(run: &Run) -> Option<u64> {
    run.actions()
        .iter()
        .find(|recorded| recorded.action == Action::TakeOver)
        .map(|recorded| recorded.number)
}

fn is_taken_over(run: &Run) -> bool {
    takeover(run).is_some_and(|moment| moment < run.moment())
}

/// Undoes the user's actions since their takeover at `moment`, and returns to the caption that they
/// interrupted.
fn resume_chapter(player: &Player, moment: u64) {
    player.update(|playback| playback.undo_since(moment));
    player.update(|playback| playback.seek_step(playback.run().moment()));
}

/// State of the course at the playhead.
#[derive(Clone, Copy, PartialEq, Debug)]
struct CourseState {
    /// The chapter's number, or `None` on the first screen.
    chapter: Option<usize>,
    /// The number of the current step.
    step: usize,
    /// Whether that step has been played, and the chapter's script is still in charge.
    is_at_caption: bool,
    /// Whether the chapter's last caption is on screen.
    is_finished: bool,
    /// Whether the user has taken over, which ends the chapter's narration.
    is_taken_over: bool,
}

fn course_state(player: &Player, run: &Run) -> CourseState {
    let position = player.read(Playback::step_position);
    let is_at_caption = takeover(run).is_none() && !player.read(Playback::is_between_steps);
    CourseState {
        chapter: current_chapter(player),
        step: position.number,
        is_at_caption,
        is_finished: is_at_caption && Some(position.number) == position.count,
        is_taken_over: is_taken_over(run),
    }
}

fn save_progress(state: CourseState) {
    if let Some(number) = state.chapter
        && state.is_at_caption
    {
        progress::record_step(number, state.step, state.is_finished);
    }
}

/// The first screen, or the chapter's caption with its prompts.
#[component]
pub fn Learn(ui: &UiContext) -> Html {
    let player = &ui.player;
    let state = use_player(player, |player, run, _| course_state(player, run));
    use_effect_with(*state, |state| save_progress(*state));
    use_selection_reset(ui, *state);
    use_focus_on_course_start(state.chapter.is_none());

    let Some(number) = state.chapter else {
        return html! { <Introduction ..ui.clone() /> };
    };
    let outcome = html! { <BetOutcome ..ui.clone() /> };
    html! {
        <CaptionPane ui={ui.clone()} after={outcome}>
            <Prompt ..ui.clone() />
            if state.is_taken_over {
                <p class="more prompt" data-part="experiment">{ t!("player-chapter-paused") }</p>
            }
            if state.is_finished {
                { chapter_end(ui, number) }
            }
        </CaptionPane>
    }
}

/// Clears the selection when the step changes, since it belongs to the step in which it was made.
#[hook]
fn use_selection_reset(ui: &UiContext, state: CourseState) {
    let select = ui.select_callback();
    let step = (state.chapter, state.step);
    let last_step = use_mut_ref(|| step);
    use_effect_with(step, move |&step| {
        let previous = last_step.replace(step);
        if previous != step {
            select.emit(Selection::Nothing);
        }
    });
}

/// Moves the focus to Next when a chapter replaces the first screen and its buttons.
#[hook]
fn use_focus_on_course_start(is_introduction: bool) {
    let last_value = use_mut_ref(|| is_introduction);
    use_effect_with(is_introduction, move |&is_introduction| {
        let was_introduction = last_value.replace(is_introduction);
        if was_introduction && !is_introduction {
            platform::queue_microtask(focus_next_button);
        }
    });
}

/// Renders the end of a chapter: ways to experiment, and where Next leads.
fn chapter_end(ui: &UiContext, number: usize) -> Html {
    let rule: Option<Rule> = scenarios::chapter_rule(number);
    let next = chapter_file(number + 1).map_or(t!("recap-title"), ScenarioFile::title);
    html! {
        <div class="chapter-end" data-part="chapter-end">
            <div class="button-row">
                if let Some(rule) = rule {
                    { ui.plain_button(
                        "disable-rule",
                        t!("player-disable-this-rule"),
                        UiCommand::DisableRule(rule),
                    ) }
                }
                { ui.plain_button("open-in-explore", t!("player-open-in-explore"), UiCommand::OpenInExplore) }
                if let Some(challenge) = challenges::of_chapter(number) {
                    { ui.plain_button(
                        "challenge",
                        &t!("player-try-challenge", title = challenge.title()),
                        UiCommand::OpenScenario(challenge.key),
                    ) }
                }
            </div>
            <p class="prompt">{ t!("player-next-chapter", title = next) }</p>
        </div>
    }
}
