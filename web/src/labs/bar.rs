//! The bar above a lab: the way back, the lab's sections, and the choice of cluster.

use raftworks_labs::LabParameters;
use raftworks_labs::failover::reproduction::Figure16Parameters;
use raftworks_labs::gallery::{self, Lab, Section};
use raftworks_labs::security::view::AttackCase;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{Tab, UiChange};
use raftworks_view::t;
use yew::prelude::*;

use super::cluster_source::{self, ClusterSource, use_cluster_source};
use crate::components::UiContext;
use crate::components::icons::{Icon, icon};

/// Renders the bar, which the gallery does not have.
pub(crate) fn render(ui: &UiContext) -> Html {
    html! {
        if ui.state.tab.is_lab() {
            <LabBar ..ui.clone() />
        }
    }
}

#[component]
fn LabBar(ui: &UiContext) -> Html {
    let source = use_cluster_source(ui);
    let previous = ui.state.previous_tab;
    let section = gallery::find(ui.state.tab);
    let (back, label) = match section {
        None if previous.is_lab() => (previous, raftworks_labs::t!("labs-back")),
        _ => (Tab::Labs, raftworks_labs::t!("labs-all")),
    };
    html! {
        <nav class="lab-bar" aria-label={raftworks_labs::t!("labs-navigation")}>
            <button
                type="button"
                class="lab-back"
                data-command="lab-back"
                onclick={ui.change_on_click(UiChange::SwitchTab(back))}
            >
                { icon(Icon::ChevronDown) }
                { label }
            </button>
            if let Some((lab, section)) = section {
                <b>{ (lab.texts)().0 }</b>
                { sections(ui, lab) }
                { cluster_choice(ui, section, source) }
            } else {
                <button
                    type="button"
                    class="plain"
                    data-command="open-in-explore"
                    onclick={ui.run_on_click(UiCommand::OpenInExplore)}
                >
                    { t!("command-open-in-explore") }
                </button>
            }
        </nav>
    }
}

/// Renders a tab for each section, if there are several.
fn sections(ui: &UiContext, lab: &Lab) -> Html {
    let tab = |section: &Section| {
        let is_open = section.tab == ui.state.tab;
        let onclick = (!is_open).then(|| ui.change_on_click(UiChange::SwitchTab(section.tab)));
        html! {
            <button
                key={section.tab.key()}
                type="button"
                data-section={section.tab.key()}
                aria-current={is_open.then_some("page")}
                {onclick}
            >
                { (section.texts)().title }
            </button>
        }
    };
    html! {
        if lab.sections.len() > 1 {
            <div class="lab-sections">{ for lab.sections.iter().map(tab) }</div>
        }
    }
}

/// Says which cluster the section shows, and offers the others.
fn cluster_choice(ui: &UiContext, section: &Section, source: ClusterSource) -> Html {
    // These sections run only their own scenarios.
    let is_fixed = matches!(section.tab, Figure16Parameters::TAB | AttackCase::TAB);
    let source = if is_fixed {
        ClusterSource::Example
    } else {
        source
    };
    let shown = match source {
        ClusterSource::Example => {
            raftworks_labs::t!("labs-shows-example", example = (section.texts)().example)
        }
        ClusterSource::Explore => raftworks_labs::t!("labs-shows-mine").to_owned(),
        ClusterSource::Other => raftworks_labs::t!("labs-shows-other").to_owned(),
    };
    let button = |is_mine: bool| {
        let ui = ui.clone();
        let onclick = Callback::from(move |_: MouseEvent| {
            cluster_source::load(&ui.player, ui.state.tab, is_mine);
            ui.run.emit(UiCommand::Ui(UiChange::UseMyCluster(is_mine)));
        });
        let (name, label) = if is_mine {
            ("use-my-cluster", raftworks_labs::t!("labs-use-mine"))
        } else {
            ("use-example", raftworks_labs::t!("labs-use-example"))
        };
        html! { <button type="button" class="button" data-command={name} {onclick}>{ label }</button> }
    };
    html! {
        <div class="lab-cluster">
            <span role="status" data-part="cluster-source">{ shown }</span>
            if source == ClusterSource::Other {
                { button(false) }
            }
            if !is_fixed {
                { button(source != ClusterSource::Explore) }
            }
        </div>
    }
}
