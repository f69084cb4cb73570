//! The name and caption of a recording, and the row below its cluster view.

use raftworks_view::app::commands::{UiCommand, select_global_commands};
use raftworks_view::recording::RecordedRun;
use raftworks_view::timeline::join_sentences;
use raftworks_view::{command_name, t};
use yew::prelude::*;

use crate::components::caption::{headline, notices, with_identifiers};
use crate::components::icons::{Icon, icon};
use crate::components::menu::menu;
use crate::components::toolbar::view_switcher;
use crate::components::{UiContext, use_player};
use crate::platform::{self, label_id};

/// The delay before the caption takes the focus. A dialog that is closing moves the focus too, and
/// must do so first.
const FOCUS_DELAY_MS: u32 = 50;

/// The name of the implementation, and a description of the state at the playhead.
#[component]
pub(super) fn Caption(ui: &UiContext) -> Html {
    let player = &ui.player;
    let view = use_player(player, |player, run, playhead| {
        let recorded = player.recording()?;
        let caption = recorded.caption(run.world(), playhead);
        Some((recorded.name.clone(), caption, player.notice()))
    });
    let section = use_node_ref();
    use_focus_on_opening(ui, &section);

    let Some((name, caption, notice)) = &*view else {
        return Html::default();
    };
    let class = classes!("sentence", caption.is_failure.then_some("broken"));
    let spoken = join_sentences(&[&caption.headline, &caption.details]);
    html! {
        <section
            ref={section}
            class="narration"
            tabindex="-1"
            data-part="recording"
            aria-labelledby={label_id(t!("player-caption"))}
        >
            { title_bar(ui, name) }
            <div class="narration-text" tabindex="0">
                <div {class} data-part="sentence" data-announce={spoken}>
                    { headline(&caption.headline) }
                    <p class="more">{ with_identifiers(&caption.details) }</p>
                </div>
                { notices(player, notice.as_deref(), None) }
            </div>
        </section>
    }
}

/// Moves the focus to `section` when a recording opens, so that a screen reader announces it. An
/// embed must not take the focus from its page.
#[hook]
fn use_focus_on_opening(ui: &UiContext, section: &NodeRef) {
    let section = section.clone();
    let focused_generation = use_mut_ref(|| None::<u64>);
    let may_focus = !ui.state.is_embed() && ui.state.dialog.is_none();

    let key = (ui.player.generation(), may_focus);
    use_effect_with(key, move |&(generation, may_focus)| {
        // A run takes the focus once, and not again whenever a dialog closes.
        let is_due = may_focus && *focused_generation.borrow() != Some(generation);
        if is_due {
            focused_generation.replace(Some(generation));
        }

        let timeout = match section.cast::<web_sys::Element>() {
            Some(section) if is_due => {
                let focus = move || platform::focus(&section);
                Some(platform::Timeout::new(FOCUS_DELAY_MS, focus))
            }
            _ => None,
        };
        move || drop(timeout)
    });
}

fn title_bar(ui: &UiContext, name: &str) -> Html {
    let close = command_name!("command-close-recording");
    let items = select_global_commands(&[command_name!("command-open-recording"), close]);
    let summary = html! { <><b>{ name }</b>{ icon(Icon::ChevronDown) }</> };
    html! {
        <div class="breadcrumb" data-part="where">
            if ui.state.is_embed() {
                <b>{ name }</b>
            } else {
                { menu(ui, "title", name, summary, &items) }
                <span class="tag">{ t!("recording-read-only") }</span>
                <button
                    type="button"
                    class="close"
                    aria-label={close.name}
                    onclick={ui.run_on_click(UiCommand::CloseRecording)}
                >
                    { icon(Icon::Cross) }
                </button>
            }
        </div>
    }
}

/// The seed, a chip that names the failure once the playhead has reached it, and the view switch.
#[component]
pub(super) fn Toolbar(ui: &UiContext) -> Html {
    let player = &ui.player;
    let view = use_player(player, |player, run, _| {
        let recorded = player.recording()?;
        let failure = failure_by(&recorded, run.moment());
        Some((recorded.seed, run.frontier(), failure))
    });
    let Some((seed, count, failure)) = (*view).clone() else {
        return Html::default();
    };

    let chip = failure.map(|(label, moment)| {
        let player = player.clone();
        let onclick = Callback::from(move |_: MouseEvent| player.pause_at(moment));
        html! {
            <button type="button" class="chip is-bad" data-part="violation" {onclick}>
                { icon(Icon::Cross) }{ label }
            </button>
        }
    });
    html! {
        <div class="toolbar">
            <p class="origin">
                <b>{ t!("recording-seed", seed) }</b>
                { t!("recording-events", count) }
            </p>
            { chip }
            { view_switcher(ui) }
        </div>
    }
}

/// Returns the failure's label and the number of events up to it, unless that exceeds `moment`.
fn failure_by(recorded: &RecordedRun, moment: u64) -> Option<(String, u64)> {
    let (label, failed_at) = if let Some(failure) = &recorded.failure {
        let label = t!("player-is-violated", property = failure.property());
        (label, recorded.opening_moment())
    } else {
        let finding = recorded.reported.as_ref()?;
        (t!("recording-reported").to_owned(), finding.events())
    };
    (failed_at <= moment).then_some((label, failed_at))
}
