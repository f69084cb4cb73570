//! Tests of the quorum lab's answers and of the actions behind its buttons.

use raftworks_scenario::Run;
use raftworks_sim::{Host, Selector};
use raftworks_view::app::state::UiChange;
use raftworks_view::selection;

use super::*;
use crate::{ids, run_of};

fn view_for(run: &Run, question: &QuorumQuestion) -> QuorumLabView {
    quorum_lab_view(run.world(), question, &QuorumCache::default())
}

fn leader(extra_delays_ms: &[u64]) -> QuorumQuestion {
    let extra_delays_ms = extra_delays_ms.to_vec();
    QuorumQuestion::Leader { extra_delays_ms }
}

fn view_with_toggled(text: &str, servers: &[u64]) -> QuorumLabView {
    let servers = ids(servers.iter().copied());
    let what_if = WhatIf {
        servers,
        ..WhatIf::default()
    };
    view_for(&run_of(text, 2_000_000), &QuorumQuestion::Failures(what_if))
}

/// Returns the actions that `button` applies to the cluster.
fn actions(button: &LabButton) -> &[Action] {
    match &button.command {
        UiCommand::Act(actions) => actions,
        other => panic!("{other:?}"),
    }
}

#[test]
fn headline_reports_remaining_fault_tolerance() {
    let headline = |toggled: &[u64]| view_with_toggled("servers 5\n", toggled).headline;
    assert_eq!(
        headline(&[]),
        "This cluster of five tolerates two failures."
    );
    assert_eq!(
        headline(&[1]),
        "One server is down. The cluster tolerates one more failure."
    );
    assert_eq!(
        headline(&[3, 5]),
        "Two servers are down. One more failure would stop the cluster."
    );
    assert_eq!(headline(&[1, 2, 3]), "The cluster is unavailable.");
    assert_eq!(
        view_with_toggled("servers 2\n", &[]).headline,
        "This cluster cannot tolerate any failures."
    );
}

#[test]
fn toggling_a_crashed_server_offers_a_restart() {
    let text = "servers 3\nat 1s crash 3\n";
    let now = view_with_toggled(text, &[]);
    assert_eq!(now.overlay.down, ids([3]));
    assert_eq!(now.overlay.quorums, [ids([1, 2])]);
    let restarted = view_with_toggled(text, &[3]);
    assert_eq!(
        restarted.headline,
        "This cluster of three tolerates one failure."
    );
    let restart = Action::Restart(Selector::Server(ServerId(3)));
    assert_eq!(actions(&restarted.secondary[0]), [restart]);
}

#[test]
fn clicking_a_link_cycles_through_hypothetical_cuts() {
    let run = run_of("servers 3\n", 2_000_000);
    let leader = run.world().leader().unwrap().0;
    let [a, b] = [1, 2, 3]
        .into_iter()
        .filter(|id| *id != leader)
        .collect::<Vec<_>>()[..]
    else {
        panic!("two follow");
    };
    let after_clicks = |times: usize, ends: [(u64, u64); 2]| {
        let mut question = QuorumQuestion::default();
        for (a, b) in ends {
            let link = selection::Selection::Link(ServerId(a.min(b)), ServerId(a.max(b)));
            (0..times).for_each(|_| question.on_click(link));
        }
        view_for(&run, &question)
    };
    let both_ways = after_clicks(1, [(leader, a), (leader, b)]);
    assert_eq!(
        both_ways.headline,
        format!("The cluster needs S{a} and S{b} to form a quorum.")
    );
    for (times, links) in [(1, 4), (2, 2), (3, 2)] {
        let view = after_clicks(times, [(leader, a), (leader, b)]);
        assert_eq!(view.overlay.toggled_links.len(), links);
    }
    assert_eq!(
        after_clicks(4, [(leader, a), (leader, b)])
            .overlay
            .toggled_links,
        []
    );
    // Cut only the link between the two followers. Clicking it twice leaves one direction cut.
    let view = after_clicks(1, [(a, b), (a, b)]);
    assert_eq!(view.overlay.toggled_links.len(), 1);
}

#[test]
fn excluding_down_servers_allows_two_leaders() {
    let no_quorum = view_with_toggled("servers 5\n", &[3, 4, 5]);
    let recount = no_quorum.secondary.last().unwrap();
    let UiCommand::Ui(UiChange::SetLabState(state)) = &recount.command else {
        panic!("{recount:?}");
    };
    let question = state.parameters.downcast_ref().unwrap();
    let view = view_for(&run_of("servers 5\n", 2_000_000), question);
    assert_eq!(view.headline, "Two leaders are possible.");
    assert_eq!(view.overlay.quorums, [ids([1, 2]), ids([3, 4])]);
    assert!(view.overlay.is_unsafe && view.overlay.down.is_empty());
    assert_eq!(view.overlay.leaders, Some(ids([1, 3])));
    let played = run_of(&view.demonstration.unwrap().to_string(), 400_000);
    let leads = played.world().hosts().iter().map(Host::is_leader);
    assert_eq!(leads.collect::<Vec<_>>(), [true, false, true, false, false]);
}

#[test]
fn unsafe_sizes_show_disjoint_quorums() {
    let run = run_of("servers 5\n", 2_000_000);
    let view =
        |election, commit| view_for(&run, &QuorumQuestion::Sizes(Quorums { election, commit }));
    let two = view(2, 2);
    assert!(
        two.explanation
            .contains("S1 and S2, the other by S3 and S4"),
        "{}",
        two.explanation
    );
    let lost = view(3, 2);
    assert_eq!(lost.headline, "A committed write can be lost.");
    assert_eq!(lost.overlay.quorums, [ids([1, 2, 3]), ids([4, 5])]);
    // An old election quorum of three need not overlap a new commit quorum of two, so the change
    // needs joint consensus.
    let safe = view(4, 2);
    assert_eq!(safe.headline, "This cluster of five tolerates one failure.");
    assert_eq!(
        actions(safe.primary.as_ref().unwrap())[0].to_string(),
        "reconfigure 1 2 3 4 5 quorums 4 2"
    );
    assert_eq!(view(3, 3).primary, None);
}

#[test]
fn primary_button_executes_the_plan_step_by_step() {
    let mut run = run_of("servers 5\nmembers 1 2 3\n", 2_000_000);
    let question = QuorumQuestion::Members {
        target: ids(1..=5),
        strategy: ChangeStrategy::SingleServer,
    };
    let cache = QuorumCache::default();
    let mut done = Vec::new();
    for _ in 0..100 {
        let view = quorum_lab_view(run.world(), &question, &cache);
        let Some(next) = &view.primary else {
            assert_eq!(view.headline, "The cluster has five voters.");
            break;
        };
        if view.disabled_reason.is_none() {
            done.push(next.label.clone());
            let now = run.world().now();
            run.act(now, actions(next)[0].clone());
        }
        run.seek_time(raftworks_sim::Time(run.world().now().0 + 50_000));
    }
    let steps = ["Replicate the log to S4 and S5", "Add S4", "Add S5"];
    assert_eq!(done, steps);
}

#[test]
fn plan_steps_report_fault_tolerance() {
    let run = run_of("servers 5\n", 2_000_000);
    let view = |last| {
        let target = ids(1..=last);
        let strategy = ChangeStrategy::SingleServer;
        view_for(&run, &QuorumQuestion::Members { target, strategy })
    };
    let three = view(3);
    assert_eq!(
        three.headline,
        "The membership change needs two more steps."
    );
    assert_eq!(
        three.explanation,
        "Throughout the change, the cluster tolerates one failure."
    );
    let LabDetails::Steps { steps, .. } = three.details else {
        panic!("no steps");
    };
    assert_eq!(steps[0].warning, Some("fewer than before"));
    assert_eq!(
        (&*steps[1].fault_tolerance, steps[1].warning),
        ("tolerates one failure", None)
    );
    assert_eq!(view(0).headline, "There is no plan for this change.");
}

#[test]
fn even_cluster_sizes_have_more_downtime() {
    let downtimes = annual_downtimes(0.01);
    let durations: Vec<&str> = downtimes
        .iter()
        .map(|downtime| downtime.duration.as_str())
        .collect();
    assert_eq!(durations, ["2.6 h", "5.2 h", "5 min", "10 min", "11 s"]);
    assert_eq!(
        downtime_reading(&downtimes).unwrap(),
        "A fourth server raises the downtime from 2.6 h to 5.2 h per year, and a fifth lowers it to 5 min."
    );
    // The sentence holds for every probability that the lab offers.
    for probability in [0.001, 0.005, 0.02, 0.05] {
        let all = annual_downtimes(probability);
        assert!(all[2].log_fraction < all[0].log_fraction);
        assert!(all[0].log_fraction < all[1].log_fraction);
    }
}

#[test]
fn advice_offers_a_membership_change() {
    let advice_for = |text: &str| voter_advice(run_of(text, 2_000_000).world(), 0.01);
    let (message, button) = advice_for("servers 4\n").unwrap();
    assert!(message.ends_with("from 99.9408% to 99.9702%."), "{message}");
    assert!(actions(&button)[0].to_string().starts_with("remove "));
    let (message, button) = advice_for("servers 5\nmembers 1 2 3\n").unwrap();
    assert!(
        message.starts_with("With S4 and S5, the cluster tolerates two failures"),
        "{message}"
    );
    assert!(matches!(
        button.command,
        UiCommand::Ui(UiChange::SetLabState(state)) if matches!(state.parameters.downcast_ref(), Some(QuorumQuestion::Members { .. }))
    ));
    assert_eq!(advice_for("servers 5\n"), None);
}

#[test]
fn recommended_leader_depends_on_link_latency() {
    let near = view_for(&run_of("servers 5\n", 2_000_000), &leader(&[]));
    assert_eq!(near.headline, "All eligible leaders have similar latency.");
    assert!(near.primary.is_none() && near.overlay.labels.len() == 5);
    let far = "servers 3\nlatency 2ms\nlink 1 <-> 2 latency 40ms\nlink 1 <-> 3 latency 40ms\n\
               at 1ms timeout 1\n";
    let passive = format!("{far}server 2 campaign off\nserver 3 campaign off\n");
    let view = view_for(&run_of(&passive, 2_000_000), &leader(&[]));
    assert_eq!(view.headline, "S1 is the only eligible leader.");
    assert_eq!(view.primary, None);
    let view = view_for(&run_of(far, 2_000_000), &leader(&[]));
    assert_eq!(view.headline, "S2 should be the leader.");
    assert!(view.explanation.contains("S3 would be just as fast."));
    assert_eq!(view.link_latencies[1], ["40", "", "2"]);
    let [Action::Transfer { to, .. }] = actions(view.primary.as_ref().unwrap()) else {
        panic!("{view:?}");
    };
    assert_eq!(*to, Selector::Server(ServerId(2)));
    let down = "servers 3\nat 1s crash 1\nat 1s crash 2\n";
    let view = view_for(&run_of(down, 2_000_000), &leader(&[]));
    assert_eq!(view.headline, "Writes cannot complete.");
}

fn view_with_cuts(run: &Run, links: &[(u64, u64)]) -> QuorumLabView {
    let links = links.iter().map(|&(a, b)| (ServerId(a), ServerId(b)));
    let what_if = WhatIf {
        links: links.collect(),
        ..WhatIf::default()
    };
    view_for(run, &QuorumQuestion::Failures(what_if))
}

#[test]
fn extra_delay_matters_only_for_the_leader_and_its_fastest_quorum() {
    let run = run_of(
        "servers 3\nlatency 2ms\ndisk 1ms\nat 1ms timeout 1\n",
        2_000_000,
    );
    let far_follower = view_for(&run, &leader(&[0, 0, 40]));
    assert_eq!(far_follower.headline, "S1 is a good choice of leader.");
    let far_leader = view_for(&run, &leader(&[40]));
    assert!(
        far_leader.explanation.contains("5.0 ms, from 85 ms"),
        "{far_leader:?}"
    );
    assert_eq!(far_leader.primary.unwrap().name, "reset");
}

#[test]
fn logs_are_named_and_shown_when_they_prevent_a_win() {
    let logs = "servers 5\nlog 1: 1\nlog 2: 1 1\nlog 3: 1 1\nlog 4: 1 1\nlog 5: 1\n";
    let view = view_with_cuts(&run_of(logs, 0), &[(3, 4), (4, 3)]);
    let behind = "S1 and S5 cannot win an election: their logs are behind.";
    assert_eq!(
        (&*view.explanation, view.overlay.shows_logs),
        (behind, true)
    );

    let view = view_with_cuts(&run_of("servers 3\n", 0), &[(1, 2), (1, 3)]);
    let isolated = "S1 cannot win an election: it cannot reach enough running voters.";
    assert_eq!(
        (&*view.explanation, view.overlay.shows_logs),
        (isolated, false)
    );
}

#[test]
fn leader_that_cannot_receive_blocks_writes_without_check_quorum() {
    let headline = |option: &str, links: &[(u64, u64)]| {
        let text = format!("servers 3\n{option}\nat 1ms timeout 1\n");
        view_with_cuts(&run_of(&text, 1_000_000), links).headline
    };
    let (inbound, outbound) = ([(2, 1), (3, 1)], [(1, 2), (1, 3)]);
    let replaced = "The cluster needs S2 and S3 to form a quorum.";
    assert_eq!(headline("", &inbound), "Writes cannot complete.");
    assert_eq!(headline("option check-quorum on", &inbound), replaced);
    assert_eq!(headline("", &outbound), replaced);
}

#[test]
fn servers_that_may_not_campaign_do_not_replace_the_leader() {
    let text = "servers 3\nserver 2 campaign off\nserver 3 campaign off\n";
    assert_eq!(
        view_with_toggled(text, &[]).headline,
        "The cluster needs S1 to form a quorum."
    );
    let crashed = view_with_toggled(text, &[1]);
    assert_eq!(crashed.explanation, "S2 and S3 do not start elections.");
}

#[test]
fn plan_counts_a_crashed_voter() {
    let run = run_of("servers 4\nmembers 1 2 3\nat 1s crash 3\n", 2_000_000);
    let (target, strategy) = (ids([1, 2, 4]), ChangeStrategy::SingleServer);
    let view = view_for(&run, &QuorumQuestion::Members { target, strategy });
    assert!(
        view.explanation.contains("one more failure can stop"),
        "{view:?}"
    );
    let LabDetails::Steps { steps, .. } = view.details else {
        panic!("no steps");
    };
    let add = (&*steps[1].description, &*steps[1].fault_tolerance);
    assert_eq!(add, ("Add S4", "tolerates no failures"));
}

#[test]
fn leader_must_be_able_to_commit_its_own_removal() {
    let text = "servers 3\noption pre-vote on\nat 1ms timeout 1\nat 1s cut 1 -> 2\n";
    let (target, strategy) = (ids([2, 3]), ChangeStrategy::SingleServer);
    let view = view_for(
        &run_of(text, 2_000_000),
        &QuorumQuestion::Members { target, strategy },
    );
    assert!(view.explanation.contains("would lose its quorum") && view.primary.is_none());
}

#[test]
fn quorum_sizes_account_for_eligibility_and_the_current_sizes() {
    let majorities = QuorumQuestion::Sizes(Quorums::majority(3));
    let run = run_of(
        "servers 3\nserver 2 campaign off\nserver 3 campaign off\n",
        2_000_000,
    );
    assert_eq!(
        view_for(&run, &majorities).headline,
        "The cluster needs S1 to form a quorum."
    );
    let run = run_of("servers 3\nmembers 1 2 3 quorums 3 1\n", 2_000_000);
    let view = view_for(&run, &majorities);
    assert_eq!(view.disabled_reason, None);
    assert_eq!(
        actions(&view.primary.unwrap())[0].to_string(),
        "reconfigure 1 2 3"
    );
}

#[test]
fn answer_has_a_caveat_if_chance_can_change_it() {
    let has_caveat = |text| {
        view_with_toggled(text, &[])
            .explanation
            .ends_with("this result.")
    };
    assert!(!has_caveat("servers 3\n"));
    assert!(has_caveat("servers 3\nloss 20%\n"));
    assert!(has_caveat("servers 3\nlatency 200ms\n"));
    assert!(has_caveat("servers 3\nelection-timeout 150ms..155ms\n"));
    assert!(has_caveat(
        "servers 5\noption backoff candidates 75ms..150ms\nat 1s cut 3 -> 4\n"
    ));
}
