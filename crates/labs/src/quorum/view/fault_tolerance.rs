//! The quorum lab's view of fault tolerance. The user marks servers as stopped or links as cut,
//! without changing the run. The view then shows how many more servers can fail.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, Configuration, Host, InFlightPolicy, Selector, ServerId};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::cluster::WhatIfOverlay;
use raftworks_view::describe::{capitalize, servers};

use super::{
    LabButton, LabDetails, QuorumCache, QuorumLabView, QuorumQuestion, WhatIf,
    show_disjoint_quorums, with_caveat,
};
use crate::quorum::labels;
use crate::quorum::overlap::disjoint_excluding_unreachable;
use crate::quorum::state::{ClusterState, ElectionObstacles, Outage, assumes_equal_logs};
use crate::quorum::tolerance::TooManyVoters;
use crate::t;

/// Returns the actions that would apply `what_if` to the cluster.
fn actions(world: &ScenarioWorld, what_if: &WhatIf) -> Vec<Action> {
    let servers = what_if.servers.iter().filter_map(|&id| {
        let (host, server) = (world.host(id)?, Selector::Server(id));
        Some(match (host.is_up(), host.is_paused()) {
            (false, _) => Action::Restart(server),
            (true, true) => Action::Resume(server),
            (true, false) => Action::Crash(server),
        })
    });
    let links = what_if.links.iter().map(|&(from, to)| {
        let is_cut = world.link(from, to).is_some_and(|link| link.cut);
        let (from, to) = (Selector::Server(from), Selector::Server(to));
        if is_cut {
            Action::Restore { from, to }
        } else {
            Action::Cut {
                from,
                to,
                in_flight: InFlightPolicy::Drop,
            }
        }
    });
    servers.chain(links).collect()
}

/// Builds the view of the cluster's fault tolerance under `what_if`.
pub(super) fn view(
    world: &ScenarioWorld,
    configuration: &Configuration,
    what_if: &WhatIf,
    cache: &QuorumCache,
) -> QuorumLabView {
    let actions = actions(world, what_if);
    // Apply the actions to a clone, so that the simulator determines their effect.
    let hypothetical = (!actions.is_empty()).then(|| {
        let mut hypothetical = world.clone();
        for action in &actions {
            hypothetical.act(hypothetical.now(), action.clone());
        }
        hypothetical
    });
    let hypothetical = hypothetical.as_ref().unwrap_or(world);
    let is_running = |host: &&Host| host.is_up() && !host.is_paused();
    let down = hypothetical.hosts().iter().filter(|host| !is_running(host));
    let down: Vec<ServerId> = down.map(Host::id).collect();
    let mut view = QuorumLabView {
        explanation: t!("quorum-tap").to_owned(),
        details: LabDetails::Downtime,
        overlay: WhatIfOverlay {
            labels: down
                .iter()
                .map(|&id| (id, t!("quorum-down").to_owned()))
                .collect(),
            toggled_links: what_if.links.clone(),
            ..WhatIfOverlay::default()
        },
        ..QuorumLabView::default()
    };
    let reset = UiCommand::Ui(QuorumQuestion::default().into_change());
    if !actions.is_empty() || what_if.exclude_down {
        view.primary = Some(LabButton::new("reset", t!("quorum-reset"), reset));
    }
    if !actions.is_empty() && !what_if.exclude_down {
        let apply = LabButton::new(
            LabButton::APPLY,
            t!("experiment-apply"),
            UiCommand::Act(actions),
        );
        view.secondary.push(apply);
    }
    let all = configuration.all().into_iter();
    let voters = all.filter(|&id| configuration.is_voter(id));
    let (down_voters, running_voters): (Vec<ServerId>, Vec<ServerId>) =
        voters.partition(|id| down.contains(id));
    view.overlay.down = down;
    let state = ClusterState::of(hypothetical);
    let assessment = match cache.fault_tolerance(configuration, &state) {
        Ok(assessment) => assessment,
        Err(TooManyVoters(voters)) => {
            view.headline = t!("quorum-too-many", count = voters);
            return view;
        }
    };
    let obstacles = ElectionObstacles::of(hypothetical, &running_voters);
    match assessment {
        Ok(tolerance) => {
            let (down, all) = (down_voters.len(), down_voters.len() + running_voters.len());
            // The count includes servers that do not vote, because they are drawn as down too.
            let mut sentences = Vec::from_iter(labels::servers_down(view.overlay.down.len()));
            sentences.push(labels::fault_tolerance(
                all,
                down,
                tolerance.remaining,
                &tolerance.critical,
            ));
            view.headline = sentences.join(" ");
            let needed = |&id| (id, t!("quorum-critical").to_owned());
            view.overlay
                .labels
                .extend(tolerance.critical.iter().map(needed));
            view.overlay.quorums = vec![tolerance.critical];
            if state.has_cut_links() {
                explain_obstacles(&mut view, &obstacles);
            }
            if assumes_equal_logs(hypothetical) {
                view.explanation.push(' ');
                view.explanation.push_str(t!("quorum-assumes-equal-logs"));
            }
        }
        Err(Outage::BlockedLeader(leader)) => {
            t!("quorum-writes-blocked").clone_into(&mut view.headline);
            view.explanation = t!("quorum-leader-blocks-election", leader);
        }
        Err(Outage::NoCandidate) => {
            t!("quorum-unavailable").clone_into(&mut view.headline);
            t!("quorum-no-candidate").clone_into(&mut view.explanation);
            explain_obstacles(&mut view, &obstacles);
            return view;
        }
        Err(Outage::NoQuorum) => {
            return no_quorum(view, world, what_if, &running_voters, &down_voters);
        }
    }
    with_caveat(view, hypothetical)
}

/// Explains a lost quorum, and offers to count the running voters only.
fn no_quorum(
    mut view: QuorumLabView,
    world: &ScenarioWorld,
    what_if: &WhatIf,
    running_voters: &[ServerId],
    down_voters: &[ServerId],
) -> QuorumLabView {
    t!("quorum-unavailable").clone_into(&mut view.headline);
    t!("quorum-no-quorum").clone_into(&mut view.explanation);
    match disjoint_excluding_unreachable(running_voters, down_voters) {
        Some(disjoint) if what_if.exclude_down => {
            view.overlay.down.clear();
            let mut voters = [running_voters, down_voters].concat();
            voters.sort_unstable();
            let mut view = show_disjoint_quorums(view, world, &voters, &disjoint);
            // The demonstration cannot elect a leader with less than half of the votes.
            view.demonstration.take_if(|_| {
                disjoint
                    .quorums
                    .iter()
                    .any(|quorum| quorum.len() < voters.len() / 2)
            });
            view.explanation.push(' ');
            view.explanation.push_str(t!("quorum-only-partitioned"));
            view
        }
        Some(_) => {
            let question = QuorumQuestion::Failures(WhatIf {
                exclude_down: true,
                ..what_if.clone()
            });
            let exclude_down = UiCommand::Ui(question.into_change());
            view.secondary.push(LabButton::new(
                "count-running",
                t!("quorum-recount"),
                exclude_down,
            ));
            view
        }
        None => view,
    }
}

/// Says why some voters cannot win an election, and shows the logs if they are a reason.
fn explain_obstacles(view: &mut QuorumLabView, obstacles: &ElectionObstacles) {
    macro_rules! sentence {
        ($ids:expr, $id:literal) => {
            (!$ids.is_empty())
                .then(|| capitalize(&t!($id, count = $ids.len(), servers = servers($ids))))
        };
    }
    let sentences = [
        sentence!(&obstacles.log_behind[..], "quorum-log-behind"),
        sentence!(&obstacles.no_quorum[..], "quorum-too-few-votes"),
        sentence!(&obstacles.may_not_lead[..], "quorum-may-not-lead"),
    ];
    let sentences: Vec<String> = sentences.into_iter().flatten().collect();
    if !sentences.is_empty() {
        view.explanation = sentences.join(" ");
    }
    view.overlay.shows_logs = !obstacles.log_behind.is_empty();
}
