//! Shows the results of three checks on the whole run: whether the client history is linearizable,
//! whether the cluster recovers once faults end, and which Raft behavior the run exercised.

use raftworks_view::panels::run_checks;
use raftworks_view::panels::run_checks::{
    CoverageGroupView, LinearizabilityView, RecoveryOutcome, RecoveryView, check_linearizability,
    coverage_groups,
};
use raftworks_view::t;
use yew::prelude::*;

use crate::components::{button, use_view_model};
use crate::player::{Player, UpdateRate};

/// Properties of [`RunChecks`].
#[derive(Properties, PartialEq)]
pub(crate) struct RunChecksProps {
    pub player: Player,
}

/// Shows the results of all whole-run checks.
#[component]
pub(crate) fn RunChecks(props: &RunChecksProps) -> Html {
    let view = use_view_model(&props.player, UpdateRate::Throttled, (), |(), run, _| {
        (
            check_linearizability(run.world()),
            coverage_groups(run.world()),
        )
    });
    let recovery = use_state(|| None::<RecoveryView>);
    let settle = {
        let (player, recovery) = (props.player.clone(), recovery.setter());
        Callback::from(move |()| recovery.set(Some(player.start_recovery())))
    };
    let (history, groups) = &*view;
    html! {
        <div class="settings verdicts" data-part="verdicts">
            <section>
                <h3>{ t!("verdict-linearizability") }</h3>
                { linearizability_result(&props.player, history) }
            </section>
            <section>
                <h3>{ t!("verdict-recovery") }</h3>
                <p class="quiet">{ t!("verdict-recovery-hint") }</p>
                <div class="actions">{ button(t!("verdict-settle"), "settle", "", settle) }</div>
                <div role="status" data-part="recovery">
                    if let Some(recovery) = &*recovery {
                        { recovery_result(recovery) }
                    }
                </div>
            </section>
            <section>
                <h3>{ t!("verdict-coverage") }</h3>
                <p class="quiet">{ t!("verdict-coverage-hint") }</p>
                { for groups.iter().map(coverage) }
            </section>
        </div>
    }
}

/// Renders the linearizability result for the client history.
fn linearizability_result(player: &Player, view: &LinearizabilityView) -> Html {
    let has_failed = view.result == raftworks_check::LinearizabilityResult::NotLinearizable;
    html! {
        <div data-part="linearizability">
            <p class={has_failed.then_some("broken")}>{ run_checks::linearizability_text(view) }</p>
            { for view.keys.iter().map(|key| html! {
                <p key={key.key.to_string()}>
                    { run_checks::linearization_text(key) }
                    if let Some(stuck) = &key.stuck {
                        { " " }{ seek_button(player, stuck.event) }
                    }
                </p>
            }) }
        </div>
    }
}

/// Renders a button that seeks to just after an event.
fn seek_button(player: &Player, event: u64) -> Html {
    let player = player.clone();
    let onclick = Callback::from(move |_: MouseEvent| player.pause_after_event(event));
    html! { <button type="button" class="moment" {onclick}>{ run_checks::event_link_label(event) }</button> }
}

fn recovery_result(view: &RecoveryView) -> Html {
    let has_failed = matches!(view.outcome, RecoveryOutcome::Failed(_));
    html! {
        <>
            <p class={has_failed.then_some("broken")}>{ run_checks::recovery_text(view) }</p>
            <ul class="expectations">
                { for view.requirements.iter().map(|&(requirement, bound, took)| html! {
                    <li key={run_checks::requirement_label(requirement)}>
                        { if took.is_some() { "✓ " } else { "✗ " } }
                        { run_checks::requirement_label(requirement) }
                        { ": " }
                        { run_checks::deadline_text(bound, took) }
                    </li>
                }) }
            </ul>
        </>
    }
}

/// Renders the coverage of one category: the cases that occurred and those that did not.
fn coverage(group: &CoverageGroupView) -> Html {
    let (seen, missing) = (group.seen.len(), group.missing.len());
    html! {
        <details key={group.group} class="folded coverage" data-coverage={group.group}>
            <summary>{ run_checks::coverage_heading(group.group, seen, seen + missing) }</summary>
            <meter min="0" max={(seen + missing).to_string()} value={seen.to_string()}></meter>
            <ul class="chips">{ for group.seen.iter().map(|(name, count)| html! {
                <li key={name.clone()} class="seen">{ name }{ " " }<b>{ *count }</b></li>
            }) }</ul>
            if missing > 0 {
                <p class="quiet">{ t!("verdict-never", missing = group.missing.join(", ")) }</p>
            }
        </details>
    }
}
