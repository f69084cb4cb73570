//! Tests of the labs' URL parameters, UI state and command palette entries.

use raftworks_sim::{Protection, Quorums, ServerId};
use raftworks_view::app::commands::{all_commands, matching_commands};
use raftworks_view::app::share_link::with_tab;
use raftworks_view::app::state::{AppState, MainView};
use raftworks_view::selection::Selection;

use super::*;
use crate::failover::leader_crash::ElectionTiming;
use crate::failover::timeout_lab::ConditionField;
use crate::performance::PerformanceGoal;
use crate::quorum::membership_plan::ChangeStrategy;
use crate::quorum::reduce;
use crate::quorum::view::{QuorumQuestion, WhatIf};
use crate::security::Threat;

/// Returns the typed parameters of all labs, which `AppState`'s equality ignores.
fn parameters(app: &AppState) -> impl PartialEq + std::fmt::Debug + use<> {
    (
        QuorumQuestion::of(app),
        PerformanceParameters::of(app),
        ElectionParameters::of(app),
        TimeoutParameters::of(app),
        AttackCase::of(app),
    )
}

fn app_after(changes: impl IntoIterator<Item = UiChange>) -> AppState {
    let start = AppState::default();
    changes.into_iter().fold(start, |app, it| reduce(&app, &it))
}

#[test]
fn lab_parameters_round_trip_through_a_url() {
    let run = crate::run_of("servers 5\n", 600_000);
    let ids = |ids: &[u64]| ids.iter().copied().map(ServerId).collect::<Vec<_>>();
    let strategy = ChangeStrategy::JointConsensus;
    let what_if = WhatIf {
        servers: ids(&[3, 5]),
        links: vec![(ServerId(1), ServerId(2))],
        exclude_down: true,
    };
    let sizes = Quorums {
        election: 2,
        commit: 4,
    };
    let timing = ElectionTiming {
        round_trip_us: 30_000,
        ..ElectionTiming::PAPER
    };
    let baseline = Some(ElectionTiming::PAPER);
    for (original, lab_query) in [
        (vec![UiChange::SwitchTab(Tab::Labs)], ""),
        (
            vec![LabParameters::into_change(QuorumQuestion::Failures(
                what_if,
            ))],
            "ask=turned+3+5+1-2+recounted",
        ),
        (
            vec![LabParameters::into_change(QuorumQuestion::Members {
                target: ids(&[1, 4]),
                strategy,
            })],
            "ask=voters+1+4+at-once",
        ),
        (
            vec![LabParameters::into_change(QuorumQuestion::Leader)],
            "ask=leader",
        ),
        (
            vec![LabParameters::into_change(QuorumQuestion::Sizes(sizes))],
            "ask=quorums+2+4",
        ),
        (vec![UiChange::SwitchTab(Tab::Lab("speed"))], ""),
        (
            vec![
                UiChange::SwitchTab(Tab::Lab("speed")),
                LabParameters::into_change(PerformanceParameters {
                    goal: PerformanceGoal::MaxLoad,
                    overrides: "latency 1ms,5ms".to_owned(),
                    tunes: true,
                }),
            ],
            "ask=load&tune=latency+1ms%2C5ms",
        ),
        (vec![UiChange::SwitchTab(Tab::Lab("elections"))], ""),
        (
            vec![
                UiChange::SwitchTab(Tab::Lab("elections")),
                LabParameters::into_change(ElectionParameters {
                    timing: Some(timing),
                    baseline,
                }),
            ],
            "ask=election-timeout+150ms..300ms+round-trip+30ms+disk+2780us&before=election-timeout+150ms..300ms+round-trip+250us+disk+2780us",
        ),
        (vec![UiChange::SwitchTab(Tab::Lab("timeouts"))], ""),
        (
            vec![
                UiChange::SwitchTab(Tab::Lab("timeouts")),
                LabParameters::into_change(
                    TimeoutParameters::default()
                        .with(ConditionField::RoundTrip, "80ms")
                        .with(ConditionField::Disk, "5ms"),
                ),
            ],
            "ask=round-trip+80ms+disk+5ms",
        ),
        (vec![UiChange::SwitchTab(Tab::Lab("figure-16"))], ""),
        (vec![UiChange::SwitchTab(Tab::Lab("threats"))], ""),
        (
            vec![
                UiChange::SwitchTab(Tab::Lab("threats")),
                LabParameters::into_change(AttackCase {
                    threat: Threat::DoubleVote,
                    protection: Protection::Signatures,
                }),
            ],
            "ask=double-vote+signatures",
        ),
    ] {
        let original = app_after(original);
        assert_eq!(original.lab_query(), lab_query);
        let link = with_tab(original.tab, lab_query, "v=2");
        let change = restore_from_url(&link, run.world()).unwrap();
        let restored = app_after([UiChange::SwitchTab(original.tab), change]);
        assert_eq!(restored, original);
        assert_eq!(parameters(&restored), parameters(&original));
    }
}

#[test]
fn invalid_lab_parameters_in_a_url_are_explained() {
    let run = crate::run_of("servers 3\n", 600_000);
    for (link, expected) in [
        (
            "tab=labs&ask=turned+9",
            "\u{201c}9\u{201d}; expected a number from 1 to 3",
        ),
        ("tab=labs&ask=voters+x", "a number from"),
        ("tab=labs&ask=quorums+2", "such as quorums 2 2"),
        (
            "tab=labs&ask=nothing",
            "one of turned, voters, leader, quorums",
        ),
        ("tab=elections&ask=disk+1min", "a time from 1"),
        ("tab=elections&before=disk", "a time from 1"),
        ("tab=speed&ask=speed", "one of latency"),
        ("tab=timeouts&ask=ping+5ms", "one of round-trip"),
        ("tab=threats&ask=forge-votes", "one of replay-heartbeat mac"),
    ] {
        let error = restore_from_url(link, run.world()).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn clicking_a_server_in_the_quorum_lab_toggles_it_instead_of_selecting_it() {
    let server = |id| UiChange::Select(Selection::Server(ServerId(id)));
    let sequence = UiChange::SetMainView(MainView::Sequence);
    let labs = UiChange::SwitchTab(Tab::Labs);
    let app = app_after([sequence, labs.clone(), server(3), server(1), server(3)]);
    let QuorumQuestion::Failures(what_if) = QuorumQuestion::of(&app) else {
        panic!("{app:?}");
    };
    assert_eq!(what_if.servers, [ServerId(1)]);
    assert_eq!(app.main_view, MainView::Ring);
    assert_eq!(app.selection, Selection::Nothing);
    for reset in [
        UiChange::ActionApplied,
        QuorumQuestion::default().into_change(),
        labs,
    ] {
        assert_eq!(
            QuorumQuestion::of(&reduce(&app, &reset)),
            QuorumQuestion::default()
        );
    }
}

#[test]
fn command_palette_finds_every_lab() {
    let items = all_commands(
        &run_of("servers 3\n", 600_000),
        Selection::Nothing,
        commands,
    );
    for lab in &LABS {
        let opens = UiCommand::Ui(UiChange::SwitchTab(lab.tab));
        let found = matching_commands(&items, (lab.command)().name);
        assert!(found.iter().any(|item| item.command == opens), "{opens:?}");
    }
    let leader = UiCommand::Ui(QuorumQuestion::Leader.into_change());
    assert_eq!(
        matching_commands(&items, "leader placement")[0].command,
        leader
    );
}
