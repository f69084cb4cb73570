//! The page of the Security lab: the table of attacks, and the result of the selected one.

use raftworks_labs::security::view::{AttackCase, view};
use raftworks_labs::security::{Attacker, THREATS, Threat, labels};
use raftworks_labs::{LabParameters, t};
use raftworks_sim::{PROTECTIONS, Protection};
use raftworks_view::timeline::join_sentences;
use yew::prelude::*;

use super::menu::menu;
use super::page::{ExploreButton, LabPage, library_note};
use crate::components::UiContext;
use crate::components::caption::prose;

/// Renders the Security lab.
pub(super) fn render(ui: &UiContext) -> Html {
    html! { <SecurityLab ..ui.clone() /> }
}

#[component]
fn SecurityLab(ui: &UiContext) -> Html {
    let case = AttackCase::of(&ui.state);
    let shown = use_memo(case, |case| view(*case));
    let Ok(shown) = &*shown else {
        return Html::default();
    };

    html! {
        <LabPage
            ui={ui.clone()}
            question={t!("security-question")}
            inputs={inputs(ui, case, &shown.scenario.description)}
            action={html! { <ExploreButton ui={ui.clone()} scenario={Some(shown.scenario.clone())} /> }}
            book_page="book/threats.html"
        >
            <div class="attack-result" data-part="answer" data-announce={join_sentences(&[&shown.headline, shown.reason])}>
                <h2 class="lab-result">{ prose(&shown.headline) }</h2>
                <p>{ shown.reason }</p>
            </div>
            <table class="lab-table attacks">
                <caption>{ t!("security-lesson") }</caption>
                <thead><tr><td></td>{ for PROTECTIONS.map(heading) }</tr></thead>
                { group(ui, Attacker::Network, t!("security-network-attacker")) }
                { group(ui, Attacker::Insider, t!("security-byzantine-server")) }
            </table>
            <p class="lab-method">{ t!("security-legend") }</p>
            { library_note() }
        </LabPage>
    }
}

fn inputs(ui: &UiContext, case: AttackCase, description: &str) -> Html {
    let threats = menu(
        ui,
        "attack",
        t!("security-attack"),
        |case: &mut AttackCase| &mut case.threat,
        THREATS
            .iter()
            .map(|&threat| (labels::threat_name(threat).to_owned(), threat))
            .collect(),
    );
    let protections = menu(
        ui,
        "protection",
        t!("security-protection"),
        |case: &mut AttackCase| &mut case.protection,
        PROTECTIONS
            .map(|protection| (labels::protection_name(protection).to_owned(), protection))
            .into(),
    );

    html! {
        <>
            { threats }{ protections }
            <p class="lab-note">
                { description }{ " " }
                { labels::protection_description(case.protection) }
            </p>
        </>
    }
}

fn heading(protection: Protection) -> Html {
    // Each protection includes the ones before it.
    let plus = (protection > Protection::Mac).then_some("+ ");
    html! { <th scope="col">{ plus }{ labels::protection_name(protection) }</th> }
}

fn group(ui: &UiContext, attacker: Attacker, name: &'static str) -> Html {
    let threats = THREATS
        .iter()
        .filter(|threat| threat.attacker() == attacker);
    html! {
        <tbody>
            <tr><th scope="rowgroup" colspan="5">{ name }</th></tr>
            { for threats.map(|threat| row(ui, *threat)) }
        </tbody>
    }
}

fn row(ui: &UiContext, threat: Threat) -> Html {
    html! {
        <tr data-attack={threat.name()}>
            <th scope="row">{ labels::threat_name(threat) }</th>
            { for PROTECTIONS.map(|protection| cell(ui, AttackCase { threat, protection })) }
        </tr>
    }
}

fn cell(ui: &UiContext, case: AttackCase) -> Html {
    let outcome = labels::outcome_name(case.threat, case.protection);
    html! {
        <td>
            <button
                type="button"
                // The two menus make the same choice with the keyboard.
                tabindex="-1"
                data-outcome={outcome}
                aria-pressed={(case == AttackCase::of(&ui.state)).to_string()}
                onclick={ui.change_on_click(case.into_change())}
            >
                { outcome }
            </button>
        </td>
    }
}
