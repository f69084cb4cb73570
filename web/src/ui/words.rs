//! The caption pane next to the cluster view: scenario title, current caption, questions and
//! notices.

use raftworks_view::command::{Command, Offer, offers};
use raftworks_view::command_name;
use raftworks_view::narration::{Audience, Narration, Piece, narration};
use raftworks_view::page::Room;
use raftworks_view::t;
use raftworks_view::words::{self, Shape};
use raftworks_view::{HeaderView, scenarios};
use yew::prelude::*;

use super::icons::{Icon, icon};
use super::menu::menu;
use super::{Ui, use_view};
use crate::player::{Pace, Player};
use crate::ui::question::use_question;

/// Length in characters above which a headline uses a smaller font.
const LONG: usize = 74;

/// Properties of [`CaptionPane`].
#[derive(Properties, PartialEq)]
pub struct WordsProps {
    /// Shared UI context.
    pub ui: Ui,
    /// Content that replaces the caption and its question.
    #[prop_or_default]
    pub instead: Option<Html>,
    /// Content between the caption and its question.
    #[prop_or_default]
    pub after: Option<Html>,
    /// Content at the bottom of the pane.
    #[prop_or_default]
    pub children: Html,
}

/// The caption pane.
#[component]
pub fn Words(props: &WordsProps) -> Html {
    let (ui, player) = (&props.ui, &props.ui.player);
    let audience = match ui.page.room {
        _ if ui.page.is_embed() => Audience::Guest,
        Room::Learn => Audience::Learner,
        _ => Audience::Explorer,
    };
    let key = (player.clone(), audience);
    let view = use_view(player, Pace::Calm, key, |(player, audience), run, head| {
        let told = (player.notice(), run.world().finding().map(words::finding));
        let header = raftworks_view::header(run);
        // A link to a caption shows that caption, not the last event of the same instant.
        let audience = match audience {
            Audience::Explorer if player.is_at_linked_caption(run) => Audience::Guest,
            _ => *audience,
        };
        (
            narration(run, head, audience),
            header,
            player.scenario_key(),
            told,
        )
    });
    let question = use_question(player);
    let (narration, header, key, (notice, finding)) = &*view;
    let is_free = ui.page.room == Room::Explore && !ui.page.is_lecture && !ui.page.is_embed();
    html! {
        <section class="words" aria-label={t!("player-words")}>
            if !ui.page.is_lecture {
                { place(ui, header, *key) }
            }
            if let Some(instead) = &props.instead {
                { instead.clone() }
            } else {
                { sentence(narration) }
                if let Some((label, action)) = narration.help.clone().filter(|_| is_free) {
                    <p class="help-it"><button type="button" class="pill is-line" data-does="help-it" onclick={ui.press(Command::Act(vec![action]))}>{ label }</button></p>
                }
                { props.after.clone() }
                { question }
            }
            { notices(player, notice.as_deref(), finding.as_deref()) }
            { props.children.clone() }
        </section>
    }
}

/// Renders the dismissible notice and the reason why the run was aborted, if there are any.
pub fn notices(player: &Player, notice: Option<&str>, finding: Option<&str>) -> Html {
    let player = player.clone();
    let dismiss = move |_: MouseEvent| player.dismiss();
    html! {
        <div aria-live="assertive">
            if let Some(notice) = notice {
                <p class="notice" data-part="notice">{ notice }
                    <button type="button" aria-label={t!("page-close")} onclick={dismiss}>{ icon(Icon::Cross) }</button></p>
            }
            if let Some(finding) = finding {
                <p class="notice" data-part="finding">{ t!("page-stopped", finding) }</p>
            }
        </div>
    }
}

/// Renders the scenario title, which opens a menu, and the chapter number, seed or modification
/// mark.
fn place(ui: &Ui, header: &HeaderView, key: Option<&'static str>) -> Html {
    let is_told = ui.page.room == Room::Learn;
    let chapter = key.and_then(scenarios::chapter).filter(|_| is_told);
    let aside = match (&header.modified, chapter) {
        (Some(mark), _) => mark.clone(),
        (None, Some(number)) => t!(
            "player-chapter",
            chapter = number,
            chapters = scenarios::chapters()
        ),
        (None, None) => t!("player-seed", seed = header.seed),
    };
    let title = if header.title.is_empty() {
        t!("player-own-scenario")
    } else {
        &header.title
    };
    let items: Vec<Offer> = offers(&[
        command_name!("command-contents"),
        command_name!("command-again"),
        command_name!("command-other-timing"),
        command_name!("command-edit"),
    ]);
    let summary = html! { <><b>{ title }</b>{ icon(Icon::Down) }</> };
    html! {
        <div class="where" data-part="where">
            { menu(ui, "title", title, summary, &items) }
            <span class={classes!(header.modified.is_some().then_some("modified"))}>{ aside }</span>
        </div>
    }
}

/// Renders a caption: the headline, the details and, for an event, its description in the paper's
/// terms.
pub fn sentence(narration: &Narration) -> Html {
    html! {
        <div class="sentence" data-part="sentence" aria-live="polite">
            { headline(&narration.headline) }
            if !narration.more.is_empty() {
                <p class="more">{ for narration.more.iter().map(|piece| draw(piece, &narration.term_class)) }</p>
            }
            if narration.voice == raftworks_view::narration::Voice::Event {
                <p class="paper">{ &narration.paper }</p>
            }
        </div>
    }
}

/// Renders the headline of a caption.
pub fn headline(text: &str) -> Html {
    let is_long = text.chars().count() > LONG;
    html! { <h1 class={classes!("say", is_long.then_some("is-long"))}>{ text }</h1> }
}

/// Renders a caption fragment: either text, or an inline icon for the term before it.
fn draw(piece: &Piece, term_class: &str) -> Html {
    match piece {
        Piece::Words(words) => html! { { words } },
        Piece::Shape(shape) => {
            let class = classes!("shape", term_class.to_owned());
            let inside = match shape {
                Shape::Leader => {
                    html! { <path d="M8 .8 14.3 4.4v7.2L8 15.2 1.7 11.6V4.4Z" /> }
                }
                Shape::Write => html! { <circle cx="8" cy="8" r="7" /> },
                Shape::Vote => html! { <circle cx="8" cy="8" r="5.5" /> },
                Shape::Ring => html! {
                    <><circle class="track" cx="8" cy="8" r="5.8" /><path class="patience" d="M8 2.2a5.8 5.8 0 0 1 2.9 10.8" /></>
                },
            };
            html! { <>{ " " }<svg {class} viewBox="0 0 16 16" aria-hidden="true">{ inside }</svg></> }
        }
    }
}
