//! The pane next to the cluster view that narrates the run. It shows the scenario's title, a
//! caption that explains what is happening, and any quiz question or notice for the user.

mod text;
mod title_bar;

use raftworks_scenario::Run;
use raftworks_view::app::embedding::EmbedControls;
use raftworks_view::app::header::{self, HeaderView};
use raftworks_view::app::state::Tab;
use raftworks_view::explain::journal::spoken_newest_line;
use raftworks_view::explain::narration::{
    Audience, CaptionSource, Narration, narration, stop_reason,
};
use raftworks_view::markup::direction::direction;
use raftworks_view::{i18n, t};
pub use text::{cue_line, emphasized, headline, prose, with_cells, with_identifiers};
use yew::prelude::*;

use super::icons::{Icon, icon};
use super::quiz_question::use_question;
use super::step_controls::StepControls;
use super::{UiContext, use_free_play, use_view_model};
use crate::platform::label_id;
use crate::player::{Playback, Player, Playhead, UpdateRate};

/// Length in characters above which a caption needs more room than a status.
const LONG_CAPTION_CHARS: usize = 90;
/// Length in characters that a status exceeds only if its servers have long names.
const VERY_LONG_CAPTION_CHARS: usize = 160;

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
    let audience = audience_of(ui);
    let view = use_view_model(
        player,
        UpdateRate::Throttled,
        (player.clone(), audience),
        |(player, audience), run, playhead| caption_view(player, *audience, run, playhead),
    );
    let question = use_question(player);
    let has_history = use_free_play(ui);

    let is_self_paced = ui.state.is_self_paced() && props.replacement.is_none();
    // Beside the history there is no Next button, so the user's captions pass by themselves.
    use_self_pacing(player, is_self_paced && !has_history);
    let text_ref = use_scroll_reset(&view.narration.headline);
    let is_by_user = view.narration.source == CaptionSource::User;
    let is_written = is_by_user || view.narration.source == CaptionSource::Scenario;
    let timing = if is_self_paced && is_written && !has_history {
        view.timing
    } else {
        CaptionTiming::Current
    };

    let is_chapter = ui.state.tab == Tab::Learn;
    let embedding = ui.state.embedding.as_ref();
    let has_controls = embedding.is_none_or(|embedding| embedding.controls != EmbedControls::None);
    let has_steps = !has_history && props.replacement.is_none();

    // Keyboard users must be able to scroll a long caption.
    let can_scroll = ui.is_sandbox()
        || props.footer.is_some()
        || (is_self_paced && audience != Audience::Explorer);
    let tabindex = can_scroll.then_some("0");

    html! {
        <section class="narration" aria-labelledby={label_id(t!("player-caption"))}>
            if !ui.shows_slides() {
                { title_bar::render(ui, &view.header, view.scenario_key) }
            }
            <div ref={text_ref} class="narration-text" data-part={timing.part()} {tabindex}>
                if let Some(replacement) = &props.replacement {
                    if is_by_user {
                        { sentence(&view, true, None) }
                    }
                    { replacement.clone() }
                } else {
                    { sentence(&view, has_history, props.after.clone()) }
                    if let CaptionTiming::Earlier { time_us } = timing {
                        <p class="earlier" data-part="earlier">
                            { t!("player-earlier-caption", time = i18n::time(time_us)) }
                        </p>
                    }
                    { question }
                }
                { notices(player, view.notice.as_deref(), view.stop_reason.as_deref()) }
                { props.children.clone() }
            </div>
            { props.footer.clone() }
            if has_controls && has_steps {
                <StepControls ui={ui.clone()} {is_self_paced} {is_chapter} />
            }
        </section>
    }
}

#[derive(PartialEq)]
struct CaptionView {
    narration: Narration,
    spoken_newest_line: String,
    /// Whether playback is heading for a stop, such as the next change.
    has_stop: bool,
    timing: CaptionTiming,
    header: HeaderView,
    scenario_key: Option<&'static str>,
    notice: Option<String>,
    stop_reason: Option<String>,
}

fn caption_view(player: &Player, audience: Audience, run: &Run, playhead: Playhead) -> CaptionView {
    // While a step is replayed, the caption at its end stays on screen.
    let replayed = player.read(Playback::replayed_run);
    let narrated = replayed.as_deref().unwrap_or(run);

    // An explorer sees the last event while stepping. At a caption that a link points to, and while
    // a step plays, the scenario's caption should take precedence, as it does for a guest.
    let is_guided =
        |playback: &Playback| playback.is_at_linked_caption() || playback.is_within_step();
    let audience = if audience == Audience::Explorer && player.read(is_guided) {
        Audience::Guest
    } else {
        audience
    };

    CaptionView {
        narration: narration(narrated, playhead, audience),
        spoken_newest_line: spoken_newest_line(narrated),
        has_stop: player.read(Playback::has_stop),
        timing: caption_timing(player, narrated, playhead),
        header: header::header(run),
        scenario_key: player.scenario_key(),
        notice: player.notice(),
        stop_reason: stop_reason(run),
    }
}

fn audience_of(ui: &UiContext) -> Audience {
    if ui.state.is_embed() {
        Audience::Guest
    } else if ui.state.tab == Tab::Learn || ui.presents_lesson() {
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

/// Renders the caption. If the page `has_history`, a list of what has happened so far, the newest
/// line of that list is not repeated here.
fn sentence(view: &CaptionView, has_history: bool, after: Option<Html>) -> Html {
    let narration = &view.narration;
    // The status that stands in between two stops would be repeated at every press.
    let is_passing = view.has_stop && narration.source == CaptionSource::Status;
    let text = narration.spoken();
    let dir = direction(&text);
    let length = text.chars().count();
    let spoken = (!is_passing).then_some(text);
    let class = classes!(
        "sentence",
        (narration.source == CaptionSource::User).then_some("by-user"),
        (length > LONG_CAPTION_CHARS).then_some("is-long"),
        (length > VERY_LONG_CAPTION_CHARS).then_some("is-very-long"),
    );
    html! {
        <div {class} {dir} data-part="sentence" data-announce={spoken}>
            { text::caption(narration) }
            if let Some(line) = narration.newest_line.as_ref().filter(|_| !has_history) {
                <p class="citation" data-part="newest-line" data-announce={view.spoken_newest_line.clone()}>
                    { with_identifiers(line) }
                </p>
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

/// Renders the dismissible notice and the reason why the run has stopped, if there are any.
pub fn notices(player: &Player, notice: Option<&str>, stop_reason: Option<&str>) -> Html {
    let handle = player.clone();
    let dismiss = move |_: MouseEvent| handle.dismiss_notice();
    html! {
        <div>
            if let Some(notice) = notice {
                <p class="notice" data-part="notice" data-announce={notice.to_owned()}>
                    <span>{ with_identifiers(notice) }</span>
                    <button type="button" aria-label={t!("page-close")} onclick={dismiss}>
                        { icon(Icon::Cross) }
                    </button>
                </p>
            }
            if let Some(reason) = stop_reason {
                <p class="notice" data-part="finding" data-announce={reason.to_owned()}>{ reason }</p>
            }
        </div>
    }
}
