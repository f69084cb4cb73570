//! Shows two branches (alternative histories of a run) side by side at the same simulated time, and
//! lists their differences.

use std::rc::Rc;

use raftworks_sim::Run;
use raftworks_view::app::branches::comparison;
use raftworks_view::app::branches::comparison::{
    BranchView, CompareView, branches, compare, variants,
};
use raftworks_view::controls::SetupChange;
use raftworks_view::selection::Selection;
use raftworks_view::{describe, i18n, sequence, t};
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use crate::components::cluster_svg::{ClusterSvg, DisplayOptions};
use crate::components::{button, use_view_model};
use crate::player::{Player, UpdateRate};

/// Properties of [`BranchComparison`].
#[derive(Properties, PartialEq)]
pub(crate) struct BranchComparisonProps {
    pub player: Player,
    pub selection: Selection,
    /// Called when the user selects something.
    pub select: Callback<Selection>,
}

/// Shows the active branch next to another one, and lists their differences.
#[component]
pub(crate) fn BranchComparison(props: &BranchComparisonProps) -> Html {
    let player = &props.player;
    let list = use_view_model(
        player,
        UpdateRate::Throttled,
        player.clone(),
        |player, run, _| player.with_tree(|tree| branches(tree, run)),
    );
    let chosen = use_state_eq(|| None::<u32>);
    let others: Vec<&BranchView> = list.iter().filter(|branch| !branch.current).collect();
    let exists = |id: u32| others.iter().any(|branch| branch.id == id);
    // Unless the user chose a branch, compare with the last other one in the list.
    let other = chosen.filter(|id| exists(*id));
    let other = other.or(others.last().map(|branch| branch.id));
    let current = list.iter().find(|branch| branch.current);
    // Keyed by language, so that the mirror player's text is translated too.
    let key = (other, current.map(|b| b.id), list.len(), i18n::language());
    let mirror = use_memo(key, |(other, ..)| {
        other.and_then(|other| player.mirror(other))
    });
    use_mirror_sync(player, &mirror);
    let Some(mirror) = &*mirror else {
        return html! {
            <section class="compare" data-part="compare" aria-label={t!("branch-compare")}>
                <div class="compare-views"><p>{ t!("branch-compare-hint") }</p></div>
                { variant_buttons(player) }
            </section>
        };
    };
    let onchange = {
        let chosen = chosen.setter();
        Callback::from(move |event: Event| {
            let select = event.target_dyn_into::<HtmlSelectElement>();
            chosen.set(select.and_then(|select| select.value().parse().ok()));
        })
    };
    let options = Rc::new(DisplayOptions {
        selection: props.selection,
        ..DisplayOptions::default()
    });
    let name = current.map_or(String::new(), |branch| branch.name.clone());
    html! {
        <section class="compare" data-part="compare" aria-label={t!("branch-compare")}>
            <div class="compare-views">
                <div class="compare-stages">
                    <div class="compare-side" data-part="compare-here">
                        <h2>{ comparison::current_label(&name) }</h2>
                        <ClusterSvg player={player.clone()} options={options.clone()} select={props.select.clone()} />
                    </div>
                    <div class="compare-side" data-part="compare-there">
                        <h2><label>{ t!("branch-with") }<select data-part="compare-with" {onchange}>
                            { for others.iter().map(|branch| html! {
                                <option key={branch.id} value={branch.id.to_string()} selected={other == Some(branch.id)}>{ &branch.name }</option>
                            }) }
                        </select></label></h2>
                        <ClusterSvg player={mirror.clone()} {options} select={props.select.clone()} />
                    </div>
                </div>
                <Differences player={player.clone()} other={mirror.clone()} />
            </div>
            { variant_buttons(player) }
        </section>
    }
}

/// Keeps a mirror player at the same simulated time as `player`.
#[hook]
fn use_mirror_sync(player: &Player, mirror: &Rc<Option<Player>>) {
    let mirror = (**mirror).clone();
    use_effect_with((player.clone(), mirror), |(player, mirror)| {
        let subscription = mirror.clone().map(|mirror| {
            let sink = move |_: &Run, now_us: u64| mirror.sync_mirror(now_us);
            player.on_frame(Rc::new(sink))
        });
        move || drop(subscription)
    });
}

/// Renders buttons that rerun the same seed with one setting toggled.
///
/// The buttons are keyed by position, so that each keeps the focus when its label flips.
fn variant_buttons(player: &Player) -> Html {
    let settings = player.with(|run, _| variants(run.world().settings()));
    html! {
        <div class="actions variants" role="group" aria-label={t!("branch-variants")}>
            <span class="quiet">{ t!("branch-variants") }</span>
            <span class="contents">{ for settings.into_iter().enumerate().map(|(index, setting)| {
                let player = player.clone();
                let label = setting.to_string();
                let name = format!("vary-{}", label.replace([' ', '.'], "-"));
                let change = SetupChange::Setting(setting);
                let branch = label.clone();
                let vary = Callback::from(move |()| {
                    if let Err(error) = player.rerun_with(change, branch.clone()) {
                        player.notify(move || describe::parse_problem(&error));
                    }
                });
                html! { <span key={index}>{ button(&label, &name, t!("branch-vary-title"), vary) }</span> }
            }) }</span>
        </div>
    }
}

/// Properties of [`Differences`].
#[derive(Properties, PartialEq)]
struct DifferencesProps {
    player: Player,
    other: Player,
}

/// Shows the first event at which the runs diverge, and the differences in their current state.
#[component]
fn Differences(props: &DifferencesProps) -> Html {
    let view = use_view_model(
        &props.player,
        UpdateRate::Throttled,
        props.other.clone(),
        |other, run, _| other.with(|other_run, _| compare(run, other_run)),
    );
    let CompareView {
        first_divergence: first,
        differences,
    } = &*view;
    let key = (*first, props.other.clone(), i18n::language());
    let descriptions = use_memo(key, |(first, other, _)| {
        let describe_event = |player: &Player| {
            player.with(|run, _| Some(sequence::labels::event_label(&run.event_at((*first)?)?)))
        };
        describe_event(&props.player).zip(describe_event(other))
    });
    let seek = {
        let (player, first) = (props.player.clone(), *first);
        Callback::from(move |()| {
            if let Some(first) = first {
                player.pause_after_event(first);
            }
        })
    };
    let headings = [
        t!("branch-head-now"),
        t!("branch-head-field"),
        t!("branch-head-here"),
        t!("branch-head-there"),
    ];
    html! {
        <div class="differences" data-part="differences">
            <div>
                if let Some((here, there)) = &*descriptions {
                    <p><b>{ t!("branch-first-difference") }</b>{ " " }{ button(t!("branch-go-there"), "first-difference", "", seek) }</p>
                    <p>{ t!("branch-here") }{ here }</p>
                    <p>{ t!("branch-there") }{ there }</p>
                } else {
                    <p class="quiet">{ t!("branch-no-difference") }</p>
                }
            </div>
            if differences.is_empty() {
                <p class="quiet">{ t!("branch-same-now") }</p>
            } else {
                <table>
                    <thead><tr>{ for headings.into_iter().map(|heading| html! { <th key={heading} scope="col">{ heading }</th> }) }</tr></thead>
                    <tbody>
                        { for differences.iter().map(|row| html! {
                            <tr key={format!("{}{}", row.server, row.field)}>
                                <th scope="row">{ format!("S{}", row.server) }</th>
                                <td>{ row.field }</td><td>{ &row.here }</td><td>{ &row.there }</td>
                            </tr>
                        }) }
                    </tbody>
                </table>
            }
        </div>
    }
}
