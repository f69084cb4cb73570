//! The searchable list from which the user picks a rule to disable.

use raftworks_sim::Rule;
use raftworks_view::controls::rule_switches::rules;
use raftworks_view::timeline::join_sentences;
use raftworks_view::{describe, t};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::{disable_rule, rule_search};
use crate::components::UiContext;
use crate::components::caption::{CaptionPane, with_identifiers};
use crate::components::icons::{Icon, icon};
use crate::player::Player;

/// Lists the rules of the course, and the other groups on request. The search covers all of them.
#[component]
pub(super) fn RuleList(ui: &UiContext) -> Html {
    let query = use_state_eq(String::new);
    let oninput = {
        let query = query.setter();
        Callback::from(move |event: InputEvent| {
            if let Some(field) = event.target_dyn_into::<HtmlInputElement>() {
                query.set(field.value());
            }
        })
    };

    let needle = query.trim().to_ascii_lowercase();
    let mut groups = matching_groups(&ui.player, &needle);
    if needle.is_empty() {
        fold_other_groups(&mut groups);
    }

    let spoken = join_sentences(&[t!("break-it-invitation"), t!("break-it-what-happens")]);
    let replacement = html! {
        <div class="sentence" data-announce={spoken}>
            <h1 class="headline">{ t!("break-it-invitation") }</h1>
            <p class="more">{ t!("break-it-what-happens") }</p>
        </div>
    };
    html! {
        <>
            <CaptionPane ui={ui.clone()} {replacement} />
            <section class="rules" data-part="rules">
                <label class="find-rule">
                    { icon(Icon::Search) }
                    <input
                        type="search"
                        placeholder={t!("break-it-find")}
                        aria-label={t!("break-it-find")}
                        value={(*query).clone()}
                        {oninput}
                    />
                </label>
                if groups.is_empty() {
                    <p class="more">{ t!("break-it-none") }</p>
                }
                { for groups }
            </section>
        </>
    }
}

/// Renders each group that has rules matching `needle`, which is in lowercase.
fn matching_groups(player: &Player, needle: &str) -> Vec<Html> {
    let mut groups = Vec::new();
    for (heading, group) in rules() {
        let rows: Vec<Html> = group
            .into_iter()
            .filter(|rule| rule_search::matches(*rule, needle))
            .map(|rule| rule_row(player, rule))
            .collect();
        if !rows.is_empty() {
            groups.push(html! {
                <section key={heading}>
                    <h2 class="group">{ heading }</h2>
                    <ul class="list">{ for rows }</ul>
                </section>
            });
        }
    }
    groups
}

/// Folds all groups but the first, which is that of the course. `groups` must be unfiltered.
fn fold_other_groups(groups: &mut Vec<Html>) {
    let others = groups.split_off(1);
    let (_, course_rules) = &rules()[0];
    let count = Rule::all().len() - course_rules.len();
    groups.push(html! {
        <details key="more" class="more-rules">
            <summary>{ t!("break-it-more", count) }</summary>
            { for others }
        </details>
    });
}

/// Renders a row that disables `rule`.
fn rule_row(player: &Player, rule: Rule) -> Html {
    let player = player.clone();
    let onclick = Callback::from(move |_: MouseEvent| disable_rule(&player, rule));
    html! {
        <li key={rule.name()}>
            <button type="button" data-rule={rule.name()} {onclick}>
                <span>{ with_identifiers(describe::rule_text(rule).sentence) }</span>{ " " }
                <b>{ t!("break-it-disable-row") }</b>
            </button>
        </li>
    }
}
