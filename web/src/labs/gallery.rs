//! The first page of the Labs tab, with a card for each lab.

use raftworks_labs::gallery::{Lab, labs};
use raftworks_view::app::state::UiChange;
use yew::prelude::*;

use super::LabNotice;
use crate::components::UiContext;

/// Renders the gallery.
pub(super) fn render(ui: &UiContext) -> Html {
    html! {
        <section class="lab-gallery" data-part="gallery">
            <h1 class="headline">{ raftworks_labs::t!("labs-headline") }</h1>
            <p class="more">{ raftworks_labs::t!("labs-introduction") }</p>
            <LabNotice ..ui.clone() />
            <ul>{ for labs().iter().map(|lab| card(ui, lab)) }</ul>
        </section>
    }
}

fn card(ui: &UiContext, lab: &Lab) -> Html {
    html! {
        <li key={lab.tab.key()}>
            <button
                type="button"
                data-lab={lab.tab.key()}
                onclick={ui.change_on_click(UiChange::SwitchTab(lab.tab))}
            >
                { Html::from_html_unchecked(lab.thumbnail.into()) }
                <b>{ lab.title }</b>
                <span>{ lab.summary }</span>
            </button>
        </li>
    }
}
