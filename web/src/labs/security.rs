//! The security lab: a playground page that simulates attacks on a cluster, such as forged messages.
//! It shows the outcome of each attack at each level of message protection, and the user can watch
//! any of these runs.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_labs::LabParameters;
use raftworks_labs::security::labels;
use raftworks_labs::security::view::{
    AttackCase, AttackOutcome, AttackResult, Attacker, FEATURED_THREATS, THREATS, Threat,
    captioned_scenario, first_visible_attack, run_attack, view,
};
use raftworks_sim::{PROTECTIONS, Protection};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::t;
use yew::prelude::*;

use super::equivocation_proof::{ProofView, prove_equivocation};
use super::{LabNotice, open_replay};
use crate::components::UiContext;
use crate::components::caption::headline;
use crate::platform;
use crate::platform::{TaskTimer, now_ms};
use crate::player::Player;

/// Time budget for running attacks before yielding to the browser, in milliseconds.
const SLICE_MS: f64 = 10.0;

/// Renders the security lab.
pub(super) fn render(ui: &UiContext) -> Html {
    html! { <SecurityLab ..ui.clone() /> }
}

/// Runs attacks in time slices, and keeps their results.
struct AttackRunner {
    /// The results so far. Those of one attack are in the order of the protections.
    results: RefCell<Vec<(Threat, AttackResult)>>,
    next_slice: TaskTimer,
    render: UseForceUpdateHandle,
}

impl AttackRunner {
    /// Returns the results of an attack so far, from the weakest protection on.
    fn results(&self, threat: Threat) -> Vec<AttackResult> {
        let all = self.results.borrow();
        all.iter()
            .filter(|result| result.0 == threat)
            .map(|result| result.1.clone())
            .collect()
    }

    /// Runs the attacks that have no result yet, and re-renders after each slice.
    fn run(self: &Rc<Self>, threats: Vec<Threat>) {
        let this = Rc::clone(self);
        self.next_slice.schedule(0, move || {
            let (started_ms, mut is_finished) = (now_ms(), false);
            while !is_finished && now_ms() - started_ms < SLICE_MS {
                is_finished = threats
                    .iter()
                    .find_map(|threat| this.run_next(*threat))
                    .is_none();
            }
            if !is_finished {
                this.run(threats);
            }
            this.render.force_update();
        });
    }

    /// Runs an attack with the next protection, or returns `None` if there is none left.
    fn run_next(&self, threat: Threat) -> Option<()> {
        let protection = *PROTECTIONS.get(self.results(threat).len())?;
        let scenario = threat.scenario(protection).ok()?;
        let result = run_attack(&scenario, scenario.seed);
        self.results.borrow_mut().push((threat, result));
        Some(())
    }
}

/// Opens an attack on the replay page, with the attacker's first message in view if there is one.
fn play_attack(ui: &UiContext, case: AttackCase, result: &AttackResult) {
    if let Some(scenario) = captioned_scenario(case, result) {
        let attack_time = first_visible_attack(&scenario);
        open_replay(ui, scenario);
        match attack_time {
            Some(time) => ui.player.seek_time(time.0),
            None => ui.player.first_step(),
        }
    }
}

/// Returns a runner that runs the attacks in `order`.
#[hook]
fn use_attack_runner(order: Vec<Threat>) -> Rc<AttackRunner> {
    let render = use_force_update();
    let runner = use_memo((), |()| AttackRunner {
        results: RefCell::default(),
        next_slice: TaskTimer::default(),
        render,
    });
    let running = Rc::clone(&runner);
    use_effect_with(order, move |order| {
        running.run(order.clone());
        move || running.next_slice.cancel()
    });
    runner
}

#[component]
fn SecurityLab(ui: &UiContext) -> Html {
    let case = AttackCase::of(&ui.state);
    let AttackCase { threat, protection } = case;
    let shows_all = use_state_eq(|| false);
    // The cluster view is hidden in this lab.
    use_effect_with(ui.player.clone(), Player::pause);
    // Always list the selected attack, which a link may have chosen, and run it first.
    let is_shown =
        |other: &Threat| *shows_all || FEATURED_THREATS.contains(other) || *other == threat;
    let shown: Vec<Threat> = THREATS.iter().copied().filter(is_shown).collect();
    let runner = use_attack_runner([&[threat], &shown[..]].concat());
    let outcome = runner
        .results(threat)
        .get(protection as usize)
        .map(|result| result.outcome);
    // The button that suggests a stronger protection can select a cell that is out of view.
    let last_case = use_mut_ref(|| case);
    use_effect_with((case, outcome.is_some()), move |(case, has_result)| {
        if *has_result && last_case.replace(*case) != *case {
            platform::scroll_into_view(".attacks [aria-pressed=true]");
        }
    });
    let toggle = {
        let shows_all = shows_all.clone();
        Callback::from(move |_: MouseEvent| shows_all.set(!*shows_all))
    };
    html! {
        <>
            <section class="narration" aria-label={t!("player-caption")}>
                { selected_attack(ui, &runner, case) }
                <LabNotice ..ui.clone() />
            </section>
            <section class="sidebar lab has-no-timeline" data-part="security">
                if outcome == Some(AttackOutcome::Caught) {
                    <ProofPanel key={threat.name()} ui={ui.clone()} {threat} />
                }
                { protections(protection) }
                <div class="button-row">
                    <button
                        type="button"
                        class="plain"
                        data-command="all-attacks"
                        aria-expanded={shows_all.to_string()}
                        onclick={toggle}
                    >
                        {
                            if *shows_all { raftworks_labs::t!("security-show-few") }
                            else { raftworks_labs::t!("security-show-all") }
                        }
                    </button>
                    <a class="plain" href="book/threats.html" target="_blank" rel="noopener">
                        { raftworks_labs::t!("experiment-how") }
                    </a>
                </div>
            </section>
            <section class="stage attack-stage">{ matrix(ui, &shown, &runner, case) }</section>
        </>
    }
}

/// Describes the selected attack and its outcome, once it has run with every protection.
fn selected_attack(ui: &UiContext, runner: &AttackRunner, case: AttackCase) -> Html {
    let results = runner.results(case.threat);
    let details =
        view(case.threat, case.protection, &results).filter(|_| results.len() == PROTECTIONS.len());
    let Some((details, result)) = details.zip(results.get(case.protection as usize).cloned())
    else {
        return Html::default();
    };
    let play = {
        let ui = ui.clone();
        Callback::from(move |_: MouseEvent| play_attack(&ui, case, &result))
    };
    html! {
        <>
            <div class="sentence" data-part="sentence" aria-live="polite">
                { headline(&details.headline) }
                <p class="more">{ &details.description }</p>
                <p class="more"><b>{ labels::protection_name(case.protection) }{ ": " }</b>{ &details.reason }</p>
            </div>
            <div class="button-row">
                <button type="button" class="pill" data-command="play-attack" onclick={play}>
                    { raftworks_labs::t!("security-play") }
                </button>
                if let Some((mitigation, label)) = details.mitigation {
                    <button
                        type="button"
                        class="plain"
                        data-command="protect"
                        onclick={ui.change_on_click(mitigation.into_change())}
                    >
                        { label }
                    </button>
                }
            </div>
        </>
    }
}

/// Explains each protection level, and highlights the selected one.
fn protections(selected: Protection) -> Html {
    let item = |protection: Protection| {
        html! {
            <li class={(protection == selected).then_some("is-selected")}>
                <b>{ labels::protection_name(protection) }{ ": " }</b>
                { labels::protection_description(protection) }
            </li>
        }
    };
    html! {
        <section class="protections">
            <h2>{ raftworks_labs::t!("security-levels") }</h2>
            <ul>{ for PROTECTIONS.map(item) }</ul>
        </section>
    }
}

/// Renders the result matrix, with one row per attack and one column per protection.
fn matrix(ui: &UiContext, shown: &[Threat], runner: &AttackRunner, selected: AttackCase) -> Html {
    // Each protection includes the ones before it.
    let heading = |protection: Protection| {
        let plus = if protection > Protection::Mac {
            "+ "
        } else {
            ""
        };
        html! { <th scope="col">{ plus }{ labels::protection_name(protection) }</th> }
    };
    let row = |&threat: &Threat| {
        let results = runner.results(threat);
        let cell = |protection: Protection| {
            let case = AttackCase { threat, protection };
            let onclick = ui
                .run
                .reform(move |_: MouseEvent| UiCommand::Ui(case.into_change()));
            html! {
                <td data-column={labels::protection_name(protection)}>
                    if let Some(result) = results.get(protection as usize) {
                        <button
                            type="button"
                            data-outcome={result.outcome.name()}
                            aria-pressed={(case == selected).to_string()}
                            {onclick}
                        >
                            { labels::outcome_name(result.outcome) }
                        </button>
                    }
                </td>
            }
        };
        html! {
            <tr key={threat.name()}>
                <th scope="row">{ labels::threat_name(threat) }</th>
                { for PROTECTIONS.map(cell) }
            </tr>
        }
    };
    let group = |attacker: Attacker, name: &'static str| {
        let rows = shown.iter().filter(|threat| threat.attacker() == attacker);
        html! { <tbody><tr><th scope="rowgroup" colspan="6">{ name }</th></tr>{ for rows.map(row) }</tbody> }
    };
    html! {
        <div class="attacks">
            <table>
                <caption>{ raftworks_labs::t!("security-lesson") }</caption>
                <thead><tr><td></td>{ for PROTECTIONS.map(heading) }</tr></thead>
                { group(Attacker::Network, raftworks_labs::t!("security-network-attacker")) }
                { group(Attacker::Insider, raftworks_labs::t!("security-byzantine-server")) }
            </table>
            <p class="quiet">{ raftworks_labs::t!("security-legend") }</p>
        </div>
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
            prove_equivocation(&player, threat, move |proof| found.set(Some(proof)));
        });
        return html! {
            <div class="button-row">
                <button type="button" class="plain" data-command="proof" {onclick}>
                    { raftworks_labs::t!("security-evidence") }
                </button>
            </div>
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
            <button type="button" class="plain" data-command="save-evidence" {onclick}>
                { raftworks_labs::t!("security-save-evidence") }
            </button>
        </div>
    }
}
