//! The Learn tab: a tutorial in ten chapters.
//!
//! Each chapter is a narrated scenario. The user places bets, performs the actions that it asks
//! for, and finishes with a one-sentence takeaway.

use raftworks_sim::{Rule, World};
use raftworks_view::app::commands::{PlaybackCommand, UiCommand};
use raftworks_view::app::state::{Tab, UiChange};
use raftworks_view::scenarios::{self, ScenarioFile, chapter, chapter_file};
use raftworks_view::{describe, t};
use yew::prelude::*;

use crate::components::bets_and_invitations::{BetOutcome, Prompt};
use crate::components::caption::CaptionPane;
use crate::components::{UiContext, use_view_model};
use crate::platform;
use crate::platform::CHAPTER_KEY;
use crate::player::{Player, UpdateRate};

/// Returns the chapter that the user last reached, or the first one.
pub fn saved_chapter() -> &'static ScenarioFile {
    let saved = platform::load(CHAPTER_KEY).and_then(|key| chapter(&key));
    saved.and_then(chapter_file).unwrap_or(&scenarios::LIST[0])
}

/// Opens and starts a built-in scenario: a chapter in Learn, any other in Explore. For a chapter,
/// also records the user's progress.
pub fn open(player: &Player, key: &str) {
    player.switch_tab(chapter(key).map_or(Tab::Explore, |_| Tab::Learn));
    player.open_scenario(key);
    player.set_interactive(chapter(key).is_some());
    if chapter(key).is_some() {
        platform::store(CHAPTER_KEY, key);
    }
    start_playback(player);
}

/// Advances to the next caption, or to the next chapter after the last caption.
pub fn advance(player: &Player) {
    let is_over = player.with(|run, _| {
        let caption = run.world().caption();
        caption.is_some_and(|caption| caption.remember)
    });
    let number = player.scenario_key().and_then(chapter);
    let next = number.and_then(|number| chapter_file(number + 1));
    match next.filter(|_| is_over) {
        Some(file) => open(player, file.key),
        None => player.next_caption(),
    }
}

/// Starts playback, unless the user prefers reduced motion. A chapter first seeks to its first
/// caption and switches to the reading rate.
pub fn start_playback(player: &Player) {
    if player.scenario_key().and_then(chapter).is_some() {
        player.set_playback_rate(raftworks_view::timeline::playback_rate::PlaybackRate::Reading);
        player.next_caption();
    }
    player.set_playing(!platform::prefers_reduced_motion());
}

/// Properties of [`Learn`].
#[derive(Properties, PartialEq)]
pub struct LearnProps {
    /// Shared UI context.
    pub ui: UiContext,
}

/// State of the chapter at the playhead.
#[derive(Clone, PartialEq, Debug)]
struct ChapterState {
    /// Whether the current caption is the chapter's final takeaway.
    is_takeaway: bool,
    next_chapter: Option<&'static str>,
    /// Whether the user has taken over, which ends the chapter's narration.
    is_taken_over: bool,
    /// The rule that the chapter demonstrates.
    rule: Option<Rule>,
}

fn chapter_state(player: &Player, world: &World) -> ChapterState {
    let caption = world.caption();
    let number = player.scenario_key().and_then(chapter);
    ChapterState {
        is_takeaway: caption.is_some_and(|caption| caption.remember),
        is_taken_over: number.is_some() && caption.is_none() && !world.has_script(),
        next_chapter: number
            .and_then(|number| chapter_file(number + 1))
            .map(|file| file.key),
        rule: number.and_then(scenarios::chapter_rule),
    }
}

/// The chapter's caption, followed by its prompts and navigation buttons.
#[component]
pub fn Learn(props: &LearnProps) -> Html {
    let (ui, player) = (&props.ui, &props.ui.player);
    let state = use_view_model(
        player,
        UpdateRate::Throttled,
        player.clone(),
        |player, run, _| chapter_state(player, run.world()),
    );
    // Once the chapter is finished, a returning user resumes with the next one.
    use_effect_with(
        (state.is_takeaway, state.next_chapter),
        |(is_over, next)| {
            if let Some(next) = next.filter(|_| *is_over) {
                platform::store(CHAPTER_KEY, next);
            }
        },
    );
    let outcome = html! { <BetOutcome player={player.clone()} /> };
    html! {
            <CaptionPane ui={ui.clone()} after={outcome}>
                <Prompt player={player.clone()} has_cluster_view=true />
                if state.is_taken_over {
                    <p class="more prompt">{ t!("player-chapter-paused") }</p>
                    <div class="button-row">
                        <button type="button" class="pill" data-command="undo" onclick={ui.run_on_click(UiCommand::Playback(PlaybackCommand::Undo))}>{ t!("player-back-to-the-chapter") }</button>
                    </div>
                }
                if state.is_takeaway {
                    { chapter_end_buttons(ui, state.next_chapter, state.rule) }
                }
            </CaptionPane>
    }
}

/// Renders the buttons at the end of a chapter: continue, disable the chapter's rule, or replay.
fn chapter_end_buttons(ui: &UiContext, next: Option<&'static str>, rule: Option<Rule>) -> Html {
    let next = next.and_then(scenarios::find);
    html! {
        <div class="button-row">
            if let Some(file) = next {
                <button type="button" class="pill" data-command="next-chapter" onclick={ui.run_on_click(UiCommand::OpenScenario(file.key))}>{ t!("player-next-chapter", title = file.title()) }</button>
            } else {
                <button type="button" class="pill" data-command="explore" onclick={ui.change_on_click(UiChange::SwitchTab(Tab::Explore))}>{ t!("player-explore") }</button>
            }
            if let Some(rule) = rule {
                <button type="button" class="plain" data-command="take-away" onclick={ui.run_on_click(UiCommand::DisableRule(rule))}>{ t!("player-disable-this-rule") }</button>
            }
            <button type="button" class="plain" data-command="once-more" onclick={ui.run_on_click(UiCommand::Restart { new_seed: false })}>{ t!("player-replay") }</button>
            if let Some(rule) = rule {
                <p class="quiet">{ t!("player-the-rule", rule = describe::rule_text(rule).sentence) }</p>
            }
        </div>
    }
}
