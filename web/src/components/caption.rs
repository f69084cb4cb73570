//! The pane next to the cluster view that narrates the run. It shows the scenario's title, a
//! caption that explains what is happening, and any quiz question or notice for the user.

use raftworks_scenario::Run;
use raftworks_view::app::commands::{CommandItem, select_global_commands};
use raftworks_view::app::embedding::EmbedControls;
use raftworks_view::app::header;
use raftworks_view::app::header::HeaderView;
use raftworks_view::app::state::{AppState, Tab};
use raftworks_view::explain::narration::{
    Audience, CaptionIcon, CaptionPiece, CaptionSource, Narration, narration, split_at_cells,
};
use raftworks_view::markup::emphasis;
use raftworks_view::markup::line_breaks::split_at_phrases;
use raftworks_view::{command_name, i18n, scenarios, t};
use yew::prelude::*;

use super::cluster_menu::cluster_menu;
use super::icons::{Icon, icon};
use super::menu::menu;
use super::step_controls::StepControls;
use super::{UiContext, use_free_play, use_view_model};
use crate::components::quiz_question::use_question;
use crate::platform;
use crate::player::{Playback, Player, Playhead, UpdateRate};

/// Length in characters above which a headline uses a smaller font.
const LONG_HEADLINE_CHARS: usize = 74;

/// Properties of [`CaptionPane`].
#[derive(Properties, PartialEq)]
pub struct CaptionPaneProps {
    /// Shared UI context.
    pub ui: UiContext,
    /// Content that replaces the caption and its question.
    #[prop_or_default]
    pub replacement: Option<Html>,
    /// Content between the caption and its cue.
    #[prop_or_default]
    pub after: Option<Html>,
    /// Content at the end of the text.
    #[prop_or_default]
    pub children: Html,
    /// Buttons that stay in place while the text scrolls.
    #[prop_or_default]
    pub footer: Option<Html>,
}

/// The caption pane.
#[component]
pub fn CaptionPane(props: &CaptionPaneProps) -> Html {
    let ui = &props.ui;
    let player = &ui.player;
    let audience = audience_of(&ui.state);
    let view = use_view_model(
        player,
        UpdateRate::Throttled,
        (player.clone(), audience),
        |(player, audience), run, playhead| caption_view(player, *audience, run, playhead),
    );
    let question = use_question(player);
    let has_history = use_free_play(ui);

    let is_self_paced = ui.state.is_self_paced() && props.replacement.is_none();
    use_self_pacing(player, is_self_paced);
    let text = use_scroll_reset(&view.narration.headline);
    let timing = if is_self_paced && view.narration.source == CaptionSource::Scenario {
        view.timing
    } else {
        CaptionTiming::Current
    };

    let is_chapter = ui.state.tab == Tab::Learn;
    let embedding = ui.state.embedding.as_ref();
    let has_controls = embedding.is_none_or(|embedding| embedding.controls != EmbedControls::None);

    // Keyboard users must be able to scroll a long caption.
    let can_scroll = ui.is_sandbox()
        || props.footer.is_some()
        || (is_self_paced && audience != Audience::Explorer);
    let tabindex = can_scroll.then_some("0");

    html! {
        <section class="narration" aria-label={t!("player-caption")}>
            if !ui.state.is_presenting {
                { title_bar(ui, &view.header, view.scenario_key) }
            }
            <div ref={text} class="narration-text" data-part={timing.part()} {tabindex}>
                if let Some(replacement) = &props.replacement {
                    { replacement.clone() }
                } else {
                    { live_region(&view.narration, has_history, props.after.clone()) }
                    if let CaptionTiming::Earlier { time_us } = timing {
                        <p class="earlier" data-part="earlier">
                            { t!("player-earlier-caption", time = i18n::time(time_us)) }
                        </p>
                    }
                    { question }
                }
                { notices(player, view.notice.as_deref(), view.abort_reason.as_deref()) }
                { props.children.clone() }
            </div>
            { props.footer.clone() }
            if has_controls && !has_history && props.replacement.is_none() {
                <StepControls ui={ui.clone()} {is_self_paced} {is_chapter} />
            }
        </section>
    }
}

#[derive(PartialEq)]
struct CaptionView {
    narration: Narration,
    timing: CaptionTiming,
    header: HeaderView,
    scenario_key: Option<&'static str>,
    notice: Option<String>,
    abort_reason: Option<String>,
}

fn caption_view(player: &Player, audience: Audience, run: &Run, playhead: Playhead) -> CaptionView {
    // While a step is replayed, the caption at its end stays on screen.
    let replayed = player.read(Playback::replayed_run);
    let narrated = replayed.as_deref().unwrap_or(run);

    // An explorer sees the last event while stepping. At a caption that a link points to, and while
    // a step plays, the scenario's caption should take precedence, as it does for a guest.
    let audience = match audience {
        Audience::Explorer
            if player.read(Playback::is_at_linked_caption)
                || player.read(Playback::is_within_step) =>
        {
            Audience::Guest
        }
        _ => audience,
    };

    CaptionView {
        narration: narration(narrated, playhead, audience),
        timing: caption_timing(player, narrated, playhead),
        header: header::header(run),
        scenario_key: player.scenario_key(),
        notice: player.notice(),
        abort_reason: run.world().abort_reason().map(ToString::to_string),
    }
}

fn audience_of(state: &AppState) -> Audience {
    if state.is_embed() {
        Audience::Guest
    } else if state.tab == Tab::Learn {
        Audience::Learner
    } else {
        Audience::Explorer
    }
}

/// Tells the player whether to pause at every caption, for as long as the component is mounted.
#[hook]
fn use_self_pacing(player: &Player, is_self_paced: bool) {
    let key = (player.clone(), is_self_paced);
    use_effect_with(key, |(player, is_self_paced)| {
        player.set_self_paced(*is_self_paced);
        let player = player.clone();
        move || player.set_self_paced(false)
    });
}

#[hook]
fn use_scroll_reset(headline: &str) -> NodeRef {
    let node = use_node_ref();
    use_effect_with((node.clone(), headline.to_owned()), |(node, _)| {
        if let Some(element) = node.cast::<web_sys::Element>() {
            element.set_scroll_top(0);
        }
    });
    node
}

/// Renders the caption in a live region, which stays in place so that each caption is announced
/// once. If the page `has_history`, a list of what has happened so far, the newest line of that
/// list is not repeated here.
fn live_region(narration: &Narration, has_history: bool, after: Option<Html>) -> Html {
    html! {
        <div class="sentence" data-part="sentence" aria-live="polite">
            { caption(narration) }
            if let Some(line) = narration.newest_line.as_ref().filter(|_| !has_history) {
                <p class="citation" data-part="newest-line">{ line }</p>
            }
            // Beside a component that renders nothing, Yew inserts new siblings out of order.
            <div>{ after }</div>
            { cue_line(&narration.cue) }
        </div>
    }
}

/// The relation between the scenario's caption and the playhead.
#[derive(Clone, Copy, PartialEq, Eq)]
enum CaptionTiming {
    /// The caption describes the state on screen.
    Current,
    /// The events that led to the caption are being replayed, so its cue does not apply.
    Replay,
    /// The run is playing toward the next caption. This one stays, dimmed except for its cue.
    BetweenSteps,
    /// The playhead has moved past the caption, which appeared at this time.
    Earlier { time_us: u64 },
}

impl CaptionTiming {
    /// Returns the value of `data-part` for the element around the caption.
    fn part(self) -> Option<&'static str> {
        match self {
            CaptionTiming::Replay => Some("replayed-step"),
            CaptionTiming::BetweenSteps => Some("between-steps"),
            CaptionTiming::Current | CaptionTiming::Earlier { .. } => None,
        }
    }
}

fn caption_timing(player: &Player, run: &Run, playhead: Playhead) -> CaptionTiming {
    if player.read(Playback::replayed_run).is_some() {
        return CaptionTiming::Replay;
    }
    if playhead.playing && player.read(Playback::is_between_steps) {
        return CaptionTiming::BetweenSteps;
    }

    let world = run.world();
    match world.caption().map(|caption| caption.time.0) {
        Some(time_us) if time_us < playhead.time_us && world.invitation().is_none() => {
            CaptionTiming::Earlier { time_us }
        }
        _ => CaptionTiming::Current,
    }
}

/// Renders the sentence that says what to watch next, unless it is empty.
pub fn cue_line(cue: &str) -> Html {
    html! {
        if !cue.is_empty() {
            <p class="more cue">{ emphasized(cue) }</p>
        }
    }
}

/// Renders the dismissible notice and the reason why the run was aborted, if there are any.
pub fn notices(player: &Player, notice: Option<&str>, abort_reason: Option<&str>) -> Html {
    let player = player.clone();
    let dismiss = move |_: MouseEvent| player.dismiss_notice();
    html! {
        <div aria-live="assertive">
            if let Some(notice) = notice {
                <p class="notice" data-part="notice">{ notice }
                    <button type="button" aria-label={t!("page-close")} onclick={dismiss}>
                        { icon(Icon::Cross) }
                    </button>
                </p>
            }
            if let Some(abort_reason) = abort_reason {
                <p class="notice" data-part="finding">{ t!("page-stopped", finding = abort_reason) }</p>
            }
        </div>
    }
}

/// Renders the scenario title, which opens a menu, and the chapter number, seed or modification
/// mark.
fn title_bar(ui: &UiContext, header: &HeaderView, key: Option<&'static str>) -> Html {
    let is_tutorial = ui.state.tab == Tab::Learn;
    let chapter = key.and_then(scenarios::chapter).filter(|_| is_tutorial);
    let subtitle = match (&header.modified, chapter) {
        (Some(mark), _) => mark.clone(),
        (None, Some(_)) => String::new(),
        (None, None) => t!("player-seed", seed = header.seed),
    };

    let title = if ui.state.tab == Tab::BreakIt {
        // The title is the headline there, and is false once the rule is enabled.
        t!("player-rule-example")
    } else if header.title.is_empty() {
        t!("player-own-scenario")
    } else {
        &header.title
    };
    let numbered = chapter.map(|chapter| t!("player-chapter", chapter, title));
    let title = numbered.as_deref().unwrap_or(title);

    let summary = html! { <><b>{ title }</b>{ icon(Icon::ChevronDown) }</> };
    html! {
        <div class="breadcrumb" data-part="where">
            if ui.state.tab == Tab::Explore {
                { cluster_menu(ui, title) }
            } else {
                { menu(ui, "title", title, summary, &title_menu_items(ui.state.tab)) }
            }
            <span class={classes!(header.modified.is_some().then_some("modified"))}>{ subtitle }</span>
            if is_tutorial {
                <a href={platform::CONTENTS_URL}>{ t!("player-contents") }</a>
            }
        </div>
    }
}

fn title_menu_items(tab: Tab) -> Vec<CommandItem> {
    let mut items = select_global_commands(&[
        command_name!("command-contents"),
        command_name!("command-again"),
    ]);

    // A chapter's text is written for its own scenario and seed.
    items.extend(if tab == Tab::Learn {
        select_global_commands(&[command_name!("command-open-in-explore")])
    } else {
        select_global_commands(&[
            command_name!("command-other-timing"),
            command_name!("command-edit"),
        ])
    });
    items
}

/// Renders a caption: the headline, the details and, for an event, its description in the paper's
/// terms.
fn caption(narration: &Narration) -> Html {
    let is_marked = narration.source == CaptionSource::Scenario;
    let text = |text: &str| {
        if is_marked {
            emphasized(text)
        } else {
            with_cells(text)
        }
    };
    let headline = text(&narration.headline);
    let piece = |piece: &CaptionPiece| match piece {
        CaptionPiece::Text(piece) => text(piece),
        CaptionPiece::Icon(shape) => inline_icon(*shape, &narration.term_class),
    };

    html! {
        <>
            <h1 class={headline_class(&narration.headline)}>{ headline }</h1>
            if !narration.details.is_empty() {
                <p class="more">{ for narration.details.iter().map(piece) }</p>
            }
            if narration.source == CaptionSource::Event {
                <p class="citation">{ &narration.paper }</p>
            }
        </>
    }
}

/// Renders the headline of a caption.
pub fn headline(text: &str) -> Html {
    html! { <h1 class={headline_class(text)}>{ prose(text) }</h1> }
}

fn headline_class(text: &str) -> Classes {
    let is_long = text.chars().count() > LONG_HEADLINE_CHARS;
    classes!("headline", is_long.then_some("is-long"))
}

/// Renders a scenario's text with its `**terms**` in bold. The text is never parsed as HTML.
pub fn emphasized(text: &str) -> Html {
    let span = |(span, is_bold): (&str, bool)| {
        if is_bold {
            html! { <strong>{ span }</strong> }
        } else {
            with_cells(span)
        }
    };
    emphasis::spans(text).into_iter().map(span).collect()
}

/// Renders `text`, with the words that name a log entry drawn like its cell.
pub fn with_cells(text: &str) -> Html {
    let piece = |(text, class): (&str, Option<String>)| match class {
        Some(class) => html! { <span class={classes!("inline-cell", class)}>{ text }</span> },
        None => prose(text),
    };
    split_at_cells(text).into_iter().map(piece).collect()
}

/// Renders `text` so that no line break separates a number from its unit or its noun.
pub fn prose(text: &str) -> Html {
    let piece = |(text, is_phrase): (&str, bool)| {
        if is_phrase {
            html! { <span class="phrase">{ text }</span> }
        } else {
            html! { { text } }
        }
    };
    split_at_phrases(text).into_iter().map(piece).collect()
}

/// Renders an icon that shows how the preceding word is drawn in the cluster view.
fn inline_icon(shape: CaptionIcon, term_class: &str) -> Html {
    let class = classes!("shape", term_class.to_owned());
    let glyph = match shape {
        CaptionIcon::Leader => html! { <path d="M8 .8 14.3 4.4v7.2L8 15.2 1.7 11.6V4.4Z" /> },
        CaptionIcon::Ring => html! {
            <>
                <circle class="track" cx="8" cy="8" r="5.8" />
                <path class="election-timer" d="M8 2.2a5.8 5.8 0 0 1 2.9 10.8" />
            </>
        },
    };
    html! { <>{ " " }<svg {class} viewBox="0 0 16 16" aria-hidden="true">{ glyph }</svg></> }
}
