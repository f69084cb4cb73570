//! The threat lab: a playground page that simulates attacks on a cluster, such as forged messages.
//! It shows the outcome of each attack at each level of message protection, and the user can watch
//! any of these runs.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_labs::security::view::{
    AttackCase, AttackOutcome, AttackResult, Attacker, FEATURED_THREATS, THREATS, Threat,
    captioned_scenario, describe_not_applicable, run_attack, view,
};
use raftworks_labs::{LabParameters, security};
use raftworks_sim::{PROTECTIONS, Protection, Run, Scenario, Time};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{Tab, UiChange};
use raftworks_view::{i18n, t};
use yew::prelude::*;

use super::equivocation_proof::{ProofView, prove_equivocation};
use super::{LabNotice, question_menu};
use crate::components::UiContext;
use crate::components::caption::headline;
use crate::platform;
use crate::platform::{TaskTimer, now_ms, prefers_reduced_motion};
use crate::player::Player;

/// Time budget for running attacks before yielding to the browser, in milliseconds.
const SLICE_MS: f64 = 10.0;

/// Renders the threat lab.
pub(crate) fn render(ui: &UiContext) -> Html {
    html! { <ThreatLab ..ui.clone() /> }
}

/// Results of the attacks run so far, with one trial per protection.
type TrialResults = Vec<(Threat, Rc<Vec<AttackResult>>)>;

thread_local! {
    /// Trials are deterministic, so their results are cached across visits.
    static RESULT_CACHE: RefCell<TrialResults> = const { RefCell::new(Vec::new()) };
}

#[derive(Default)]
struct TrialRunner {
    next_slice: TaskTimer,
}

impl TrialRunner {
    /// Runs the attacks that are not cached yet, in time slices, and publishes the results after
    /// each slice.
    fn run(self: &Rc<Self>, threats: Vec<Threat>, set_results: UseStateSetter<Rc<TrialResults>>) {
        let this = Rc::clone(self);
        self.next_slice.schedule(0, move || {
            let started = now_ms();
            let mut results = RESULT_CACHE.take();
            let is_new = |threat: &&Threat| !results.iter().any(|(other, _)| other == *threat);
            let missing: Vec<Threat> = threats.iter().filter(is_new).copied().collect();
            let mut missing = missing.into_iter();
            for threat in missing.by_ref() {
                let trials = PROTECTIONS.into_iter().filter_map(|protection| {
                    let scenario = threat.scenario(protection).ok()?;
                    Some(run_attack(&scenario, scenario.seed))
                });
                results.push((threat, Rc::new(trials.collect())));
                if now_ms() - started > SLICE_MS {
                    break;
                }
            }
            set_results.set(Rc::new(results.clone()));
            RESULT_CACHE.set(results);
            if missing.next().is_some() {
                this.run(threats, set_results);
            }
        });
    }
}

#[component]
fn ThreatLab(ui: &UiContext) -> Html {
    let case = AttackCase::of(&ui.state);
    let shows_all = use_state_eq(|| false);
    let results = use_state(|| Rc::new(RESULT_CACHE.with_borrow(Clone::clone)));
    let runner = use_memo((), |()| TrialRunner::default());
    let AttackCase { threat, protection } = case;
    // The cluster view is hidden in this lab.
    use_effect_with(ui.player.clone(), Player::pause);
    // Always list the selected attack, which a link may have chosen.
    let is_shown = |it: &Threat| *shows_all || FEATURED_THREATS.contains(it) || *it == threat;
    let shown: Vec<Threat> = THREATS.iter().copied().filter(is_shown).collect();
    {
        let (runner, set_results) = (Rc::clone(&runner), results.setter());
        use_effect_with(shown.clone(), move |shown| {
            // Run the selected attack first.
            let mut order = shown.clone();
            order.sort_by_key(|it| *it != threat);
            runner.run(order, set_results);
            move || runner.next_slice.cancel()
        });
    }
    let cached = results.iter().find(|(it, _)| *it == threat);
    let details = cached.and_then(|(_, trials)| view(threat, protection, trials));
    let choose = ui
        .run
        .reform(|case: AttackCase| UiCommand::Ui(case.into_change()));
    let outcome = cached.and_then(|(_, trials)| trials.get(protection as usize));
    // The button that suggests a stronger protection can select a cell that is out of view.
    let last_case = use_mut_ref(|| case);
    use_effect_with((case, outcome.is_some()), move |(case, has_result)| {
        if *has_result && last_case.replace(*case) != *case {
            platform::scroll_into_view(".attacks [aria-pressed=true]");
        }
    });
    let play = {
        let (ui, trial) = (ui.clone(), outcome.cloned());
        Callback::from(move |_: MouseEvent| {
            let Some(trial) = &trial else { return };
            if let Some(scenario) = captioned_scenario(case, trial) {
                play_from(&ui, &scenario, None);
            }
        })
    };
    let play_here = {
        let ui = ui.clone();
        Callback::from(move |_: MouseEvent| play_on_own_cluster(&ui, case))
    };
    let toggle = {
        let shows_all = shows_all.clone();
        Callback::from(move |_: MouseEvent| shows_all.set(!*shows_all))
    };
    let mitigation = details.as_ref().and_then(|details| details.mitigation);
    let mitigation = mitigation.map(|(mitigation, label)| {
        let onclick = choose.reform(move |_: MouseEvent| mitigation);
        html! { <button type="button" class="plain" data-command="protect" {onclick}>{ label }</button> }
    });
    let is_caught = outcome.is_some_and(|trial| trial.outcome == AttackOutcome::Caught);
    html! {
        <>
            <section class="narration" aria-label={t!("player-caption")}>
                <div class="breadcrumb">{ question_menu(ui, raftworks_labs::t!("security-title")) }<span>{ security::labels::protection_name(protection) }</span></div>
                if let Some(details) = &details {
                    <div class="sentence" data-part="sentence" aria-live="polite">
                        { headline(&details.headline) }
                        <p class="more">{ &details.description }</p>
                        <p class="more">{ &details.reason }</p>
                    </div>
                }
                <LabNotice ..ui.clone() />
                // Render the buttons only with the text above them, which would otherwise shift
                // them.
                if details.is_some() {
                    <div class="button-row">
                        <button type="button" class="pill" data-command="play-attack" onclick={play}>{ raftworks_labs::t!("security-play") }</button>
                        <button type="button" class="plain" data-command="play-attack-here" onclick={play_here}>{ raftworks_labs::t!("security-play-here") }</button>
                        { for mitigation }
                    </div>
                }
            </section>
            <section class="sidebar lab" data-part="threats">
                if is_caught {
                    <ProofPanel key={threat.name()} ui={ui.clone()} {threat} />
                }
                <p class="quiet">{ raftworks_labs::t!("security-legend") }</p>
                <div class="button-row">
                    <button type="button" class="plain" data-command="all-attacks" aria-expanded={shows_all.to_string()} onclick={toggle}>{ if *shows_all { raftworks_labs::t!("security-show-few") } else { raftworks_labs::t!("security-show-all") } }</button>
                    <a class="plain" href="book/threats.html" target="_blank" rel="noopener">{ raftworks_labs::t!("experiment-how") }</a>
                </div>
            </section>
            <section class="stage">{ matrix(&shown, &results, case, &choose) }</section>
        </>
    }
}

/// Plays the attack on the user's cluster, starting at the playhead.
fn play_on_own_cluster(ui: &UiContext, AttackCase { threat, protection }: AttackCase) {
    let now_us = ui.player.playhead().time_us;
    let adapt = |run: &Run, _| threat.adapt_to(run, Time(now_us), protection);
    match ui.player.with(adapt) {
        Ok(attack) => play_from(ui, &attack.scenario, Some(now_us)),
        Err(it) => ui.player.notify(move || describe_not_applicable(it)),
    }
}

/// Opens `scenario` on a new branch in the Explore tab, at `time_us` or else at its first caption.
fn play_from(ui: &UiContext, scenario: &Scenario, time_us: Option<u64>) {
    let title = scenario.localize(i18n::language().code(), &scenario.title);
    ui.player.open_on_new_branch(scenario.clone(), title);
    match time_us {
        Some(time_us) => ui.player.seek_time(time_us),
        None => ui.player.next_caption(),
    }
    let explore = UiChange::SwitchTab(Tab::Explore);
    ui.run.emit(UiCommand::Ui(explore));
    ui.player.set_playing(!prefers_reduced_motion());
}

/// Renders the result matrix, with one row per attack and one column per protection.
fn matrix(
    shown: &[Threat],
    results: &TrialResults,
    case: AttackCase,
    choose: &Callback<AttackCase>,
) -> Html {
    // Each protection includes the ones before it.
    let heading = |it: Protection| {
        let plus = if it > Protection::Mac { "+ " } else { "" };
        html! { <th scope="col" title={security::labels::protection_description(it)}>{ plus }{ security::labels::protection_name(it) }</th> }
    };
    let headings = PROTECTIONS.map(heading);
    let group = |attacker: Attacker, name: &'static str| {
        let rows = shown.iter().filter(|threat| threat.attacker() == attacker);
        let rows = rows.map(|&threat| {
            let trials = results.iter().find(|(other, _)| *other == threat);
            let cells = PROTECTIONS.into_iter().map(|protection| {
                let trial = trials.and_then(|(_, trials)| trials.get(protection as usize));
                let is_chosen = case == AttackCase { threat, protection };
                let onclick = choose.reform(move |_: MouseEvent| AttackCase { threat, protection });
                let outcome = trial.map(|trial| trial.outcome);
                html! {
                    <td data-column={security::labels::protection_name(protection)}>if let Some(outcome) = outcome {
                        <button type="button" data-outcome={outcome.name()} aria-pressed={is_chosen.to_string()} {onclick}>{ security::labels::outcome_name(outcome) }</button>
                    }</td>
                }
            });
            html! { <tr key={threat.name()}><th scope="row">{ security::labels::threat_name(threat) }</th>{ for cells }</tr> }
        });
        html! { <tbody><tr><th scope="rowgroup" colspan="6">{ name }</th></tr>{ for rows }</tbody> }
    };
    html! {
        <div class="attacks"><table>
            <caption>{ raftworks_labs::t!("security-lesson") }</caption>
            <thead><tr><td></td>{ for headings }</tr></thead>
            { group(Attacker::Network, raftworks_labs::t!("security-network-attacker")) }
            { group(Attacker::Insider, raftworks_labs::t!("security-byzantine-server")) }
        </table></div>
    }
}

#[derive(Properties, PartialEq)]
struct ProofPanelProps {
    ui: UiContext,
    threat: Threat,
}

/// Shows two contradictory signed messages. Downloads the signature code on demand.
#[component]
fn ProofPanel(props: &ProofPanelProps) -> Html {
    let found = use_state(|| None::<ProofView>);
    let Some(proof) = &*found else {
        let (threat, found) = (props.threat, found.setter());
        let player = props.ui.player.clone();
        let onclick = Callback::from(move |_: MouseEvent| {
            let found = found.clone();
            prove_equivocation(&player, threat, move |it| found.set(Some(it)));
        });
        return html! {
            <div class="button-row"><button type="button" class="plain" data-command="proof" {onclick}>{ raftworks_labs::t!("security-evidence") }</button></div>
        };
    };
    let onclick = {
        let json = proof.json.clone();
        Callback::from(move |_: MouseEvent| {
            platform::save_text("evidence.json", "application/json", &json);
        })
    };
    html! {
        <div class="proof" role="status">
            <p>{ raftworks_labs::t!("security-signed-both", server = proof.server) }</p>
            { for proof.statements.iter().map(|statement| html! { <blockquote>{ statement }</blockquote> }) }
            <button type="button" class="plain" data-command="save-evidence" {onclick}>{ raftworks_labs::t!("security-save-evidence") }</button>
        </div>
    }
}
