//! The Learn tab: a tutorial in ten chapters.
//!
//! Each chapter is a narrated scenario. The user places bets, performs the actions that it asks
//! for, and finishes with a one-sentence takeaway.

use raftworks_sim::{MarkKind, Rule, Run, World};
use raftworks_view::command::{Command, Move};
use raftworks_view::page::{Change, Room};
use raftworks_view::scenarios::{self, ScenarioFile, chapter, chapter_file};
use raftworks_view::t;
use raftworks_view::words;
use yew::prelude::*;

use crate::browser::{self, CHAPTER};
use crate::player::{Pace, Player};
use crate::ui::invitation::{BetOutcome, Prompt};
use crate::ui::words::Words;
use crate::ui::{Ui, use_view};

/// Prepares the player for a switch to the given tab.
///
/// The Learn tab always shows a chapter: the current one, or else the last one reached. The user's
/// own run is kept as a branch, and is restored on a switch to Explore if the chapter has barely
/// started.
pub fn enter(player: &Player, room: Room) {
    player.set_inviting(room == Room::Learn);
    let is_chapter = player.scenario_key().and_then(chapter).is_some();
    if room == Room::Learn && !is_chapter {
        let file = kept_chapter();
        if player.with(|run, _| run.frontier() == 0) {
            return open(player, file.key);
        }
        player.open_apart(file);
        begin(player);
    } else if room == Room::Explore && is_chapter && player.with(|run, _| has_just_begun(run)) {
        player.leave_branch();
    }
}

/// Returns the chapter that the user last reached, or the first one.
pub fn kept_chapter() -> &'static ScenarioFile {
    let kept = browser::load(CHAPTER).and_then(|key| chapter(&key));
    kept.and_then(chapter_file).unwrap_or(&scenarios::LIST[0])
}

/// Returns whether the run has no user actions and is not past its first caption.
fn has_just_begun(run: &Run) -> bool {
    let said = run.marks().filter(|mark| mark.kind == MarkKind::Said);
    let said = said.take_while(|mark| mark.number < run.moment());
    run.actions().is_empty() && said.count() <= 1
}

/// Opens and starts a built-in scenario. For a chapter, also records the user's progress.
pub fn open(player: &Player, key: &str) {
    player.open_scenario(key);
    player.set_inviting(chapter(key).is_some());
    if chapter(key).is_some() {
        browser::store(CHAPTER, key);
    }
    begin(player);
}

/// Advances to the next caption, or to the next chapter after the last caption.
pub fn go_on(player: &Player) {
    let is_over = player.with(|run, _| {
        let caption = run.world().caption();
        caption.is_some_and(|caption| caption.remember)
    });
    let number = player.scenario_key().and_then(chapter);
    let next = number.and_then(|number| chapter_file(number + 1));
    match next.filter(|_| is_over) {
        Some(file) => open(player, file.key),
        None => player.next_sentence(),
    }
}

/// Starts playback, unless the user prefers reduced motion. A chapter first seeks to its first
/// caption and switches to the reading rate.
pub fn begin(player: &Player) {
    if player.scenario_key().and_then(chapter).is_some() {
        player.set_pace(raftworks_view::pace::Pace::Reading);
        player.next_sentence();
    }
    player.set_playing(!browser::prefers_reduced_motion());
}

/// Properties of [`Learn`].
#[derive(Properties, PartialEq)]
pub struct LearnProps {
    /// Shared UI context.
    pub ui: Ui,
}

/// State of the chapter at the playhead.
#[derive(Clone, PartialEq, Debug)]
struct Asked {
    /// Whether the current caption is the chapter's final takeaway.
    remember: bool,
    next: Option<&'static str>,
    /// Whether the user has taken over, which ends the chapter's narration.
    is_left: bool,
    /// The rule that the chapter demonstrates.
    rule: Option<Rule>,
}

fn asked_at(player: &Player, world: &World) -> Asked {
    let caption = world.caption();
    let number = player.scenario_key().and_then(chapter);
    Asked {
        remember: caption.is_some_and(|caption| caption.remember),
        is_left: number.is_some() && caption.is_none() && !world.has_script(),
        next: number
            .and_then(|number| chapter_file(number + 1))
            .map(|file| file.key),
        rule: number.and_then(scenarios::shown_rule),
    }
}

/// The chapter's caption, followed by its prompts and navigation buttons.
#[component]
pub fn Learn(props: &LearnProps) -> Html {
    let (ui, player) = (&props.ui, &props.ui.player);
    let asked = use_view(player, Pace::Calm, player.clone(), |player, run, _| {
        asked_at(player, run.world())
    });
    // Once the chapter is finished, a returning user resumes with the next one.
    use_effect_with((asked.remember, asked.next), |(is_over, next)| {
        if let Some(next) = next.filter(|_| *is_over) {
            browser::store(CHAPTER, next);
        }
    });
    let outcome = html! { <BetOutcome player={player.clone()} /> };
    html! {
            <Words ui={ui.clone()} after={outcome}>
                <Prompt player={player.clone()} has_picture=true />
                if asked.is_left {
                    <p class="more dare">{ t!("player-you-took-over") }</p>
                    <div class="do">
                        <button type="button" class="pill" data-does="undo" onclick={ui.press(Command::Time(Move::Undo))}>{ t!("player-back-to-the-chapter") }</button>
                    </div>
                }
                if asked.remember {
                    { end(ui, asked.next, asked.rule) }
                }
            </Words>
    }
}

/// Renders the buttons at the end of a chapter: continue, disable the chapter's rule, or replay.
fn end(ui: &Ui, next: Option<&'static str>, rule: Option<Rule>) -> Html {
    let next = next.and_then(scenarios::find);
    html! {
        <div class="do">
            if let Some(file) = next {
                <button type="button" class="pill" data-does="next-chapter" onclick={ui.press(Command::Scenario(file.key))}>{ t!("player-next-chapter", title = file.title()) }</button>
            } else {
                <button type="button" class="pill" data-does="explore" onclick={ui.change(Change::Room(Room::Explore))}>{ t!("player-explore") }</button>
            }
            if let Some(rule) = rule {
                <button type="button" class="plain" data-does="take-away" onclick={ui.press(Command::TakeAway(rule))}>{ t!("player-take-the-rule-away") }</button>
            }
            <button type="button" class="plain" data-does="once-more" onclick={ui.press(Command::Restart { fresh: false })}>{ t!("player-once-more") }</button>
            if let Some(rule) = rule {
                <p class="quiet">{ t!("player-the-rule", rule = words::rule_text(rule).sentence) }</p>
            }
        </div>
    }
}
