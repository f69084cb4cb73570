//! *Learn*: ten chapters. The scenario tells; the reader bets on the picture, does what the
//! scenario asks for, and takes one sentence away.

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

/// The reader goes to a room. In *Learn* there is always a chapter: the one that is played,
/// or the one where they were. Their own cluster is kept as a branch, and whoever only had a
/// look at the chapter finds it again.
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

/// The chapter that the reader has come to.
pub fn kept_chapter() -> &'static ScenarioFile {
    let kept = browser::load(CHAPTER).and_then(|key| chapter(&key));
    kept.and_then(chapter_file).unwrap_or(&scenarios::LIST[0])
}

/// Whether nothing was done, and only the first sentence was read.
fn has_just_begun(run: &Run) -> bool {
    let said = run.marks().filter(|mark| mark.kind == MarkKind::Said);
    let said = said.take_while(|mark| mark.number < run.moment());
    run.actions().is_empty() && said.count() <= 1
}

/// Opens a scenario where it begins to tell.
pub fn open(player: &Player, key: &str) {
    player.open_scenario(key);
    player.set_inviting(chapter(key).is_some());
    if chapter(key).is_some() {
        browser::store(CHAPTER, key);
    }
    begin(player);
}

/// The next sentence; after the last one, the next chapter.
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

/// Begins in the middle of something alive, with the first sentence.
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
    /// The page.
    pub ui: Ui,
}

/// What the reader is asked at a moment.
#[derive(Clone, PartialEq, Debug)]
struct Asked {
    /// Whether this is the sentence to take away.
    remember: bool,
    next: Option<&'static str>,
    /// Whether the reader took over: the chapter says nothing more.
    is_left: bool,
    /// The rule that the chapter shows.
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

/// The words of a chapter, and below them what can be answered.
#[component]
pub fn Learn(props: &LearnProps) -> Html {
    let (ui, player) = (&props.ui, &props.ui.player);
    let asked = use_view(player, Pace::Calm, player.clone(), |player, run, _| {
        asked_at(player, run.world())
    });
    // Whoever comes back after the last sentence goes on with the next chapter.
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

/// After the last sentence: the next chapter, and what would go wrong without its rule.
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
