//! Form for changing the simulated cluster's Raft options, with a short explanation of what each
//! one does.

use raftworks_view::controls::options;
use raftworks_view::{controls, t};
use yew::prelude::*;

use super::controls::ControlRow;
use crate::components::{UiContext, use_view_model};
use crate::player::UpdateRate;

/// The options panel.
#[component]
pub(crate) fn SettingsForm(ui: &UiContext) -> Html {
    let groups = use_view_model(&ui.player, UpdateRate::Throttled, (), |(), run, _| {
        options(run.world())
    });
    let reruns = use_state_eq(|| false);
    html! {
        <div class="settings">
            { apply_mode_toggle(&reruns) }
            { for groups.iter().map(|(group, options)| html! {
                <section key={controls::labels::option_group(*group)} class="setting-group">
                    <h3>{ controls::labels::option_group(*group) }</h3>
                    { for options.iter().enumerate().map(|(index, option)| html! {
                        <div class="setting" key={option.control.key.clone()}>
                            <ControlRow ui={ui.clone()} control={option.control.clone()} reruns={*reruns} />
                            // Show the description only for the first of several options with the
                            // same purpose.
                            if index == 0 || options[index - 1].purpose != option.purpose {
                                <p class="quiet">{ option.purpose }</p>
                            }
                        </div>
                    }) }
                </section>
            }) }
        </div>
    }
}

/// Renders the toggle between applying changes now and rerunning from the start on a new branch.
pub(crate) fn apply_mode_toggle(reruns: &UseStateHandle<bool>) -> Html {
    html! {
        <div class="when">
            <div class="joined" role="group" aria-label={t!("controls-when")}>
                { for [
                    (t!("controls-now"), "switch-now", false),
                    (t!("controls-from-start"), "switch-from-start", true),
                ].into_iter().map(|(name, key, value)| {
                    let setter = reruns.setter();
                    let onclick = Callback::from(move |_: MouseEvent| setter.set(value));
                    html! {
                        <button type="button" {key} class="button" data-action={key}
                            aria-pressed={(**reruns == value).to_string()} {onclick}>{ name }</button>
                    }
                }) }
            </div>
            <p class="quiet">{ if **reruns { t!("controls-from-start-hint") } else { t!("options-hint") } }</p>
        </div>
    }
}
