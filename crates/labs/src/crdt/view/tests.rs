//! Tests of the CRDT lab's captions, tables and drawing.

use super::*;
use crate::t;

fn run_builtin(app: ExampleApp) -> CrdtComparison {
    let scenario = app.scenario().unwrap();
    let seed = scenario.seed;
    compare(app, Run::new(scenario, seed))
}

fn at(comparison: &CrdtComparison, ms: u64) -> ComparisonView {
    view(comparison, Time(ms * 1_000))
}

fn cells(row: &ComparisonRow) -> [&str; 2] {
    row.cells.each_ref().map(|cell| cell.text.as_str())
}

#[test]
fn bank_demo_narrates_each_stage() {
    let comparison = run_builtin(ExampleApp::Bank);
    assert_eq!(cues(&comparison).len(), 3);
    let before = at(&comparison, 1_000);
    assert!(before.headline.starts_with("Two people each") && !before.is_partitioned);
    assert_eq!(
        cells(&before.rows[2]),
        ["100\u{a0}€"; 2],
        "no request has been made yet"
    );
    let partitioned = at(&comparison, 2_300);
    assert_eq!(
        (partitioned.headline, partitioned.is_partitioned),
        (before.headline, true)
    );
    assert_eq!(cells(&partitioned.rows[2])[0], "100\u{a0}€");
    let end = view(&comparison, partitioned.skip_to.unwrap());
    assert!(end.headline.starts_with("With CRDTs, the account") && end.skip_to.is_none());
    let diverged = at(&comparison, 4_500);
    assert_eq!(cells(&diverged.rows[2])[0], "differs");
    assert!(diverged.headline.contains("twice"), "{}", diverged.headline);
    assert_eq!(cells(&diverged.rows[0]), ["waiting", "gets 80\u{a0}€"]);
    assert_eq!(cells(&diverged.rows[1]), ["gets 80\u{a0}€"; 2]);
    let violations = |system: &SystemView| {
        system
            .sides
            .iter()
            .flatten()
            .filter(|server| server.is_violation)
            .count()
    };
    assert_eq!(
        diverged.systems.each_ref().map(violations),
        [0, 3],
        "one side overdraws the account"
    );
    let after = at(&comparison, 5_900);
    assert_eq!(after.rows[0].cells[0].text, "delayed, then refused");
    assert_eq!(cells(&after.rows[2]), ["20\u{a0}€", "\u{2212}60\u{a0}€"]);
    assert!(
        after.is_over
            && after.rows[2].cells[1].is_violation
            && !after.rows[2].cells[0].is_violation
    );
}

/// Models the player, which stays at a cue until both its reading time and its events have passed.
#[test]
fn each_application_shows_its_result_within_ten_seconds() {
    let slow_cluster = crate::run_of("servers 3\nelection-timeout 1s..2s\n", 0);
    for app in APP_ORDER {
        let adapted = Arc::new(app.adapt_to(slow_cluster.world()).unwrap());
        for scenario in [app.scenario().unwrap(), adapted] {
            let (start, speed) = (playback_start(&scenario), playback_speed(&scenario));
            let comparison = compare(app, Run::new(Arc::clone(&scenario), scenario.seed));
            let wall_s =
                |from_us: u64, to_us: u64| (to_us - from_us.max(start.0)) as f64 / 1e6 / speed;
            let partition_s = wall_s(0, comparison.partition.as_ref().unwrap().from.0);
            assert!(
                (0.5..2.0).contains(&partition_s),
                "{app:?}: {partition_s} s"
            );

            let cues = cues(&comparison);
            let headlines: Vec<&str> = cues
                .iter()
                .map(|cue| view(&comparison, Time(cue.0)).headline)
                .collect();
            let texts = labels::app_texts(app);
            assert_eq!(
                (headlines[1], headlines.last()),
                (texts.during, Some(&texts.after))
            );
            let shown_s = cues
                .windows(2)
                .map(|pair| wall_s(pair[0].0, pair[1].0).max(pair[0].1 / 1e3));
            let result_s: f64 = shown_s.sum();
            assert!(result_s < 10.0, "{app:?}: {result_s} s, {headlines:?}");
        }
    }
}

#[test]
fn each_application_ends_with_its_lesson() {
    for app in APP_ORDER {
        let comparison = run_builtin(app);
        let view = at(&comparison, 9_900);
        assert!(view.is_over, "{app:?}");
        let is_consistent = view.systems[1]
            .sides
            .iter()
            .flatten()
            .all(|server| !server.is_violation);
        assert_eq!(
            is_consistent,
            matches!(
                app,
                ExampleApp::Likes | ExampleApp::Seats | ExampleApp::Cart
            ),
            "{app:?}"
        );
        assert!(!view.explanation.is_empty(), "{app:?}");
    }
}

#[test]
fn drawing_shows_all_servers_of_both_systems() {
    let comparison = run_builtin(ExampleApp::Bank);
    let view = at(&comparison, 4_500);
    for size in [(816.0, 656.0), (360.0, 420.0)] {
        let svg = draw(&view, size).drawing;
        assert_eq!(svg.matches("class=\"balance").count(), 10);
        assert_eq!(svg.matches("class=\"divides\"").count(), 2);
        assert!(!svg.contains("NaN") && !svg.contains("inf"));
    }
    assert_eq!(draw(&view, (0.0, 0.0)).drawing, "");
}

/// The lab adapts to the cluster that the user was last running, so try that of every built-in
/// scenario.
#[test]
fn lessons_hold_on_every_built_in_cluster() {
    for file in raftworks_view::scenarios::LIST {
        let source = crate::run_of(file.text(), 1_000_000);
        for app in [ExampleApp::Bank, ExampleApp::Likes] {
            let run = Run::new(Arc::new(app.adapt_to(source.world()).expect(file.key)), 1);
            let view = at(&super::comparison(&run).expect(file.key), 3_600_000);
            assert_eq!(
                view.explanation,
                labels::app_texts(app).lesson,
                "{}",
                file.key
            );
            assert!(view.is_over && !draw(&view, (360.0, 420.0)).drawing.contains("NaN"));
        }
    }
}

#[test]
fn custom_scenarios_get_generic_captions() {
    let of =
        |text: &str| super::comparison(&crate::run_of(&format!("application bank\n{text}"), 0));
    let clients = [1, 3, 5]
        .map(|id| format!("client near {id} pause 3s\n"))
        .concat();
    let three = format!("{clients}until 5s\nat 1s partition 1 2 | 3 4 | 5\n");
    assert_eq!(
        at(&of(&three).unwrap(), 9_000).headline,
        t!("crdt-invariant-violated")
    );
    let end = at(&of(&(three + "at 4s heal")).unwrap(), 9_000);
    assert_eq!(
        (end.headline, end.conflicts.len()),
        (t!("crdt-invariant-violated"), 2)
    );
    assert!(
        end.explanation.ends_with("overdrew the account."),
        "{}",
        end.explanation
    );
    assert_eq!(cells(&end.results[0]), ["yes", "no"]);
    assert_eq!(
        at(&of("servers 1").unwrap(), 0).headline,
        t!("crdt-same-requests")
    );
    assert_eq!(of("client every 1ms\nuntil 3600s"), None);
}
