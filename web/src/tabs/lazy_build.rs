//! Renders the Build tab and executes its commands, once its module has been downloaded.

use raftworks_view::app::commands::BuildCommand;
use yew::prelude::*;

use crate::components::UiContext;
use crate::platform;
use crate::player::Player;
use crate::tabs::lazy::{self, Build};

/// Calls `act` once the module is loaded.
fn when_loaded(player: &Player, act: impl FnOnce(Build) + 'static) {
    // A command must wait until the tab that it opens has been rendered.
    let player = player.clone();
    platform::queue_microtask(move || lazy::when_loaded(&player, act));
}

/// Renders the tab once it is loaded.
pub(crate) fn render(ui: &UiContext) -> Html {
    html! { <LazyBuild ui={ui.clone()} part={Part::Tab} /> }
}

/// Renders the contents of the tab's Share dialog once the tab is loaded.
pub(super) fn share_dialog(ui: &UiContext) -> Html {
    html! { <LazyBuild ui={ui.clone()} part={Part::ShareDialog} /> }
}

/// Executes a command of the tab once it is loaded.
pub(crate) fn execute(player: &Player, command: BuildCommand) {
    let handle = player.clone();
    when_loaded(player, move |module| (module.execute)(&handle, command));
}

/// A part of the page that the module renders.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Part {
    Tab,
    ShareDialog,
}

#[derive(Properties, PartialEq)]
struct LazyBuildProps {
    ui: UiContext,
    part: Part,
}

#[component]
fn LazyBuild(props: &LazyBuildProps) -> Html {
    let LazyBuildProps { ui, part } = props;
    let module = use_state(|| None);

    let player = ui.player.clone();
    let setter = module.setter();
    use_effect_with((), move |()| {
        when_loaded(&player, move |module| setter.set(Some(module)));
    });

    module.map_or_else(Html::default, |module| match part {
        Part::Tab => (module.render)(ui),
        Part::ShareDialog => (module.share_dialog)(),
    })
}
