//! Tests of the labs' examples, URL parameters and command palette entries.

use raftworks_scenario::Run;
use raftworks_sim::{Protection, Quorums};
use raftworks_view::app::commands::{UiCommand, all_commands, matching_commands};
use raftworks_view::app::share_link::with_tab;
use raftworks_view::app::state::{AppState, Tab, UiChange};
use raftworks_view::selection::Selection;

use super::*;
use crate::experiment::{MeasuringLab, report_of};
use crate::failover::elections::{ElectionLab, ElectionParameters, TimingSlider};
use crate::failover::leader_crash::ElectionTiming;
use crate::failover::timeout_advice::TimeoutAdvice;
use crate::failover::timeout_lab::{ConditionField, TimeoutLab, TimeoutParameters};
use crate::performance::{PerformanceGoal, PerformanceLab, PerformanceParameters};
use crate::quorum::membership_plan::ChangeStrategy;
use crate::quorum::view::{QuorumCache, QuorumQuestion, WhatIf, quorum_lab_view};
use crate::security::Threat;
use crate::security::view::AttackCase;

fn example(tab: Tab) -> Run {
    let (_, section) = gallery::find(tab).unwrap();
    run_of(section.example.unwrap(), gallery::EXAMPLE_TIME_US)
}

#[test]
fn something_is_at_stake_in_each_quorum_example() {
    for (tab, headline) in [
        (
            quorum::TOLERANCE_TAB,
            "One server is down. The cluster tolerates one more failure.",
        ),
        (quorum::PLACEMENT_TAB, "S3 should be the leader."),
        (
            quorum::PLAN_TAB,
            "The membership change needs three more steps.",
        ),
        (quorum::SIZES_TAB, "Two leaders are possible."),
    ] {
        let run = example(tab);
        let question = QuorumQuestion::initial(tab, run.world()).unwrap();
        let view = quorum_lab_view(run.world(), &question, &QuorumCache::default());
        assert_eq!(view.headline, headline);
    }
}

#[test]
fn something_is_at_stake_in_each_measured_example() {
    fn details<L: MeasuringLab + Clone>(parameters: &L::Parameters) -> String {
        let lab = L::new(parameters, &example(L::Parameters::TAB));
        lab.summary(report_of::<L>(lab.clone()).as_ref()).details
    }
    let performance = details::<PerformanceLab>(&PerformanceParameters::default());
    assert!(
        performance.contains("Disk writes account for"),
        "{performance}"
    );
    let timeouts = details::<TimeoutLab>(&TimeoutParameters::default());
    assert!(
        timeouts.starts_with(TimeoutAdvice::FewerSpuriousTimeouts.reason()),
        "{timeouts}"
    );
    let narrow = ElectionLab::new(
        &ElectionParameters::default(),
        &example(ElectionParameters::TAB),
    )
    .timing;
    let wider = details::<ElectionLab>(&ElectionParameters {
        timing: Some(TimingSlider::TimeoutSpread.set(narrow, 150_000)),
        baseline: Some(narrow),
    });
    assert!(wider.contains("% shorter"), "{wider}");
}

/// Returns a change for each section that has parameters, with its query string.
fn changes() -> [(UiChange, &'static str); 8] {
    let what_if = WhatIf {
        servers: ids([3, 5]),
        links: vec![(ids([1])[0], ids([2])[0])],
        exclude_down: true,
    };
    let (target, strategy) = (ids([1, 4]), ChangeStrategy::JointConsensus);
    let (election, commit, extra_delays_ms) = (2, 4, vec![0, 40]);
    let performance = PerformanceParameters {
        goal: PerformanceGoal::MaxLoad,
        overrides: "latency 1ms,5ms".to_owned(),
    };
    let (timing, baseline) = (Some(ElectionTiming::PAPER), Some(ElectionTiming::PAPER));
    let timeouts = TimeoutParameters::default().with(ConditionField::RoundTrip, "80ms");
    let (threat, protection) = (Threat::DoubleVote, Protection::Encryption);
    [
        (
            QuorumQuestion::Failures(what_if).into_change(),
            "toggle=3+5+1-2&count=running",
        ),
        (
            QuorumQuestion::Members { target, strategy }.into_change(),
            "voters=1+4&strategy=joint",
        ),
        (
            QuorumQuestion::Leader { extra_delays_ms }.into_change(),
            "delays=0+40",
        ),
        (
            QuorumQuestion::Sizes(Quorums { election, commit }).into_change(),
            "quorums=2+4",
        ),
        (
            performance.into_change(),
            "metric=load&compare=latency+1ms%2C5ms",
        ),
        (
            ElectionParameters { timing, baseline }.into_change(),
            "timing=election-timeout+150ms..300ms+round-trip+250us+disk+2780us&baseline=election-timeout+150ms..300ms+round-trip+250us+disk+2780us",
        ),
        (timeouts.into_change(), "conditions=round-trip+80ms"),
        (
            AttackCase { threat, protection }.into_change(),
            "attack=double-vote&protection=signatures",
        ),
    ]
}

#[test]
fn lab_parameters_round_trip_through_a_url() {
    let run = run_of("servers 5\n", 600_000);
    for (change, query) in changes() {
        let app = AppState::default().with_change(&change);
        assert_eq!(app.lab_query(), query);
        let link = with_tab(app.tab, query, "v=2");
        // Changes are equal if their query strings are, which are computed from the parsed values.
        assert_eq!(restore_from_url(&link, run.world()).unwrap(), change);
    }
}

#[test]
fn invalid_lab_parameters_in_a_url_are_explained() {
    let run = run_of("servers 3\n", 600_000);
    for (link, expected) in [
        ("tab=fault-tolerance&toggle=9", "a number from 1 to 3"),
        ("tab=fault-tolerance&count=all", "running"),
        ("tab=leader-placement&delays=99999", "a number from 0 to 60"),
        ("tab=membership-plan&voters=x", "a number from"),
        ("tab=quorum-sizes&quorums=2", "such as 2 2"),
        ("tab=failover&timing=disk+1min", "a time from 1"),
        ("tab=failover&baseline=disk", "a time from 1"),
        ("tab=performance&metric=speed", "one of latency"),
        (
            "tab=timeout-tuning&conditions=ping+5ms",
            "one of round-trip",
        ),
        ("tab=security&attack=bribe", "one of replay-heartbeat"),
        ("tab=security&protection=moat", "one of off"),
    ] {
        let error = restore_from_url(link, run.world()).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn injected_failures_are_no_longer_hypothetical() {
    let [(failures, _), ..] = changes();
    let app = AppState::default().with_change(&failures);
    assert_eq!(
        quorum::reduce(&app, &UiChange::ActionApplied).lab_query(),
        ""
    );
}

#[test]
fn command_palette_finds_every_section() {
    let items = all_commands(
        &run_of("servers 3\n", 600_000),
        Selection::Nothing,
        commands,
    );
    let searches = [
        "fault tolerance",
        "leader placement",
        "membership plan",
        "quorum sizes",
        "failover time",
        "timeout tuning",
        "figure 16",
        "performance",
        "raft vs. crdts",
        "security",
    ];
    assert_eq!(searches.len(), LAB_TABS.len() - 1);
    for (search, tab) in searches.into_iter().zip(&LAB_TABS[1..]) {
        let opens = UiCommand::Ui(UiChange::SwitchTab(*tab));
        assert_eq!(
            matching_commands(&items, search)[0].command,
            opens,
            "{search}"
        );
    }
}
