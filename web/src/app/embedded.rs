//! The embedded player: the caption, the views that the author selected, and playback controls.

use std::rc::Rc;

use raftworks_view::embedding::{Controls, Embedding, View};
use raftworks_view::page::{Change, Projection};
use raftworks_view::words;
use yew::prelude::*;

use crate::player::Pace;
use crate::rooms::lazy::{Lazy, use_lazy};
use crate::ui::cluster::Cluster;
use crate::ui::icons::{Icon, icon};
use crate::ui::invitation::{BetOutcome, Invited, Prompt};
use crate::ui::time::Time;
use crate::ui::transport::Transport;
use crate::ui::words::Words;
use crate::ui::{Ui, use_view};

/// Properties of [`EmbeddedPlayer`].
#[derive(PartialEq, Properties)]
pub(super) struct EmbeddedProps {
    pub(super) ui: Ui,
    pub(super) embedding: Embedding,
}

/// The root component of `embed.html`.
#[component]
pub(super) fn Embedded(props: &EmbeddedProps) -> Html {
    let EmbeddedProps { ui, embedding } = props;
    let player = &ui.player;
    let lazy = use_lazy(ui, embedding.views.iter().any(|it| *it != View::Picture));
    let link = use_view(player, Pace::Calm, player.clone(), |player, _, _| {
        player.link()
    });
    // Without a hosted playground, the link is only a fragment.
    let has_playground = !link.starts_with('#');
    let has_controls = embedding.controls != Controls::None;
    let is_interactive = embedding.controls == Controls::Full;
    let has_picture = embedding.views.contains(&View::Picture);
    let outcome = is_interactive.then(|| html! { <BetOutcome player={player.clone()} /> });
    let class = classes!(
        "player",
        "embed",
        (!has_controls).then_some("is-watched"),
        (!has_picture).then_some("no-picture"),
    );
    html! {
        <div class="room-for-it">
            <main {class}>
                if let Some(lazy) = lazy.filter(|_| embedding.views == [View::Worlds]) {
                    { (lazy.worlds)(ui) }
                } else {
                    <Words ui={ui.clone()} after={outcome}>
                        if is_interactive {
                            <Prompt player={player.clone()} {has_picture} />
                        }
                    </Words>
                    <div class="views">{ for embedding.views.iter().map(|it| view(ui, *it, lazy, is_interactive)) }</div>
                }
                if has_controls {
                    <Transport ..ui.clone() />
                    <Time ui={ui.clone()} />
                    if has_playground {
                        <a class="out" data-part="open-page" href={(*link).clone()} target="_blank" rel="noopener">{ words::NAME }{ icon(Icon::Out) }</a>
                    }
                }
            </main>
        </div>
    }
}

/// Renders one view. All views except the cluster view are in the lazily loaded module.
fn view(ui: &Ui, view: View, lazy: Option<Lazy>, is_interactive: bool) -> Html {
    let with = |change| Ui {
        page: Rc::new(ui.page.after(&change)),
        ..ui.clone()
    };
    match (view, lazy) {
        (View::Picture, _) => html! {
            <Cluster ui={ui.clone()}>
                if is_interactive {
                    <Invited player={ui.player.clone()} />
                }
            </Cluster>
        },
        (View::Sequence, Some(lazy)) => {
            (lazy.projection)(&with(Change::Projection(Projection::Sequence)))
        }
        (View::Panel(panel), Some(lazy)) => (lazy.panel)(&with(Change::Panel(panel))),
        (View::Worlds, _) | (_, None) => Html::default(),
    }
}
