//! The Learn tab: the first screen and the course.
//!
//! Each chapter is a narrated scenario, through which the user moves with Back and Next. They place
//! bets, perform the actions that it asks for, and finish with a one-sentence takeaway.

use raftworks_sim::Rule;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::Tab;
use raftworks_view::scenarios::{self, ScenarioFile, challenges, chapter, chapter_file};
use raftworks_view::selection::Selection;
use raftworks_view::t;
use yew::prelude::*;

use super::experiment::paused_notice;
use super::introduction::Introduction;
use crate::components::bets_and_invitations::{BetOutcome, Prompt};
use crate::components::caption::CaptionPane;
use crate::components::step_controls::focus_next_button;
use crate::components::{UiContext, text_button, use_player};
use crate::player::{Playback, Player};
use crate::{platform, progress};

/// Shows the first screen. Its cluster runs unless the user prefers reduced motion.
pub fn open_introduction(player: &Player) {
    player.switch_tab(Tab::Learn);
    player.open_introduction();
    player.autoplay();
}

/// Opens and starts a built-in scenario: a chapter in Learn, any other in Explore. Reading on from
/// there leaves the place in the course alone.
pub fn open(player: &Player, key: &str) {
    progress::follow(None);
    player.switch_tab(chapter(key).map_or(Tab::Explore, |_| Tab::Learn));
    player.open_scenario(key);
    player.update(|playback| playback.prompts.is_interactive = chapter(key).is_some());
    start_playback(player);
}

/// Opens the chapter and the step at which the user left the course.
pub fn resume_course(player: &Player) {
    open(player, progress::saved_chapter().key);
    resume_chapter(player);
}

/// Continues the course with the chapter that is open, if any, at the step that the user reached.
pub fn resume_chapter(player: &Player) {
    let (Some(number), Some(key)) = (current_chapter(player), player.scenario_key()) else {
        return;
    };
    progress::follow(Some(number));
    let step = progress::saved_step(key) as u64;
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
    save_progress(course_state(player));

    let has_advanced = player.update(Playback::next_step);
    if has_advanced || end_experiment(player) {
        return true;
    }

    let Some(next_chapter) = chapter_file(number + 1) else {
        return false;
    };
    let is_following = progress::followed_chapter() == Some(number);
    open(player, next_chapter.key);
    progress::follow(is_following.then_some(number + 1));
    true
}

/// Goes back to the previous step, to the end of the previous chapter, or to the first screen.
pub fn back(player: &Player) {
    let Some(number) = current_chapter(player) else {
        return;
    };
    if end_experiment(player) {
        return;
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

/// Returns whether the Learn tab shows a chapter.
pub(super) fn shows_chapter(player: &Player) -> bool {
    player.tab() == Tab::Learn && current_chapter(player).is_some()
}

fn current_chapter(player: &Player) -> Option<usize> {
    player.scenario_key().and_then(chapter)
}

/// Undoes the user's actions since their takeover, and returns to the caption that they interrupted.
/// Returns `false` if they have not taken over.
fn end_experiment(player: &Player) -> bool {
    let was_taken_over = player.update(Playback::undo_takeover);
    if was_taken_over {
        player.update(|playback| playback.seek_step(playback.run().moment()));
    }
    was_taken_over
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

fn course_state(player: &Player) -> CourseState {
    let position = player.read(Playback::step_position);
    let is_at_caption =
        player.read(Playback::takeover).is_none() && !player.read(Playback::is_between_steps);
    CourseState {
        chapter: current_chapter(player),
        step: position.number,
        is_at_caption,
        is_finished: is_at_caption && Some(position.number) == position.count,
        is_taken_over: player.read(Playback::is_taken_over),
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
    let state = use_player(player, |player, _, _| course_state(player));
    let skipped_step = use_progress(*state);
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
                { paused_notice(t!("player-chapter-paused"), None) }
            }
            if state.is_finished {
                { chapter_end(ui, number, skipped_step) }
            }
        </CaptionPane>
    }
}

/// Saves the progress. At the end of a chapter that does not count, returns the first skipped step.
#[hook]
fn use_progress(state: CourseState) -> Option<usize> {
    // The step on screen is saved after it has been rendered, and may be the one that finishes.
    let saved = use_state_eq(|| None);
    let set_saved = saved.setter();
    use_effect_with(state, move |&state| {
        save_progress(state);
        set_saved.set(state.chapter.filter(|_| state.is_finished));
    });

    if !state.is_finished || *saved != state.chapter {
        return None;
    }
    progress::first_skipped_step(chapter_file(state.chapter?)?.key, state.step)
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

/// Renders the end of a chapter: whether it counts, ways to experiment, and where Next leads.
fn chapter_end(ui: &UiContext, number: usize, skipped_step: Option<usize>) -> Html {
    let rule: Option<Rule> = scenarios::chapter_rule(number);
    let next = chapter_file(number + 1).map_or(t!("recap-title"), ScenarioFile::title);
    html! {
        <div class="chapter-end" data-part="chapter-end">
            // The presenter's progress is of no concern to the audience.
            if let Some(step) = skipped_step.filter(|_| !ui.shows_slides()) {
                { skipped_notice(&ui.player, number, step) }
            }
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

/// Renders the reason why chapter `number` does not count, and the way back to `step`.
fn skipped_notice(player: &Player, number: usize, step: usize) -> Html {
    let player = player.clone();
    let onclick = Callback::from(move |_: MouseEvent| {
        progress::return_to_step(number, step);
        player.update(|playback| playback.seek_step_number(step as u64));
        save_progress(course_state(&player));
        focus_next_button();
    });

    html! {
        <p data-part="skipped" data-announce={t!("player-steps-skipped")}>
            { t!("player-steps-skipped") }{ " " }
            { text_button("plain", "skipped-step", &t!("player-go-to-step", step), onclick) }
        </p>
    }
}
