//! Tests of the CRDT lab's captions, tables and drawing.

use raftworks_scenario::Scenario;

use super::*;
use crate::crdt::CrdtParameters;
use crate::crdt::comparison::APPS;

fn run_builtin(app: ExampleApp) -> CrdtComparison {
    compare(app, Run::new(Arc::new(app.scenario().unwrap()), 1))
}

fn run_text(text: &str) -> Option<CrdtComparison> {
    comparison(&Run::new(Arc::new(Scenario::parse(text).unwrap()), 1))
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
    for (ms, headline, drawn, count) in [
        (1_000, t!("crdt-same-requests"), ">100\u{a0}€<", 10),
        (3_000, t!("crdt-partitioned"), ">1 withdrawal waiting<", 1),
        (4_500, t!("crdt-overpaid"), ">1 withdrawal accepted<", 3),
        (6_000, "60\u{a0}€ overdrawn", ">\u{2212}60\u{a0}€<", 5),
    ] {
        let view = at(&comparison, ms);
        let svg = draw(&view, (800.0, 600.0)).drawing;
        assert!(view.headline.contains(headline), "{view:?}");
        assert_eq!(svg.matches(drawn).count(), count, "{view:?}");
    }

    let rows = rows(&comparison);
    assert_eq!(cells(&rows[0]), ["yes", "no"]);
    assert_eq!(cells(&rows[1]), ["20\u{a0}€", "\u{2212}60\u{a0}€"]);
    assert_eq!(
        cells(&rows[2]),
        ["1 refused (1 answered after healing)", "1 accepted"]
    );
}

#[test]
fn each_caption_agrees_with_the_drawing_while_it_is_shown() {
    for app in APPS {
        for heal_ms in [2_700, 3_500, 5_000] {
            let text = app.scenario().unwrap().to_string();
            let comparison =
                run_text(&text.replace("5s heal", &format!("{heal_ms}ms heal"))).unwrap();
            for ms in (0..6_000).step_by(50) {
                let view = at(&comparison, ms);
                let svg = draw(&view, (800.0, 600.0)).drawing;
                let expected = match (svg.contains("is-bad"), svg.contains("divides")) {
                    (true, _) => t!("crdt-overpaid"),
                    (false, true) => t!("crdt-partitioned"),
                    (false, false) if ms >= heal_ms => t!("crdt-healed"),
                    (false, false) => t!("crdt-same-requests"),
                };
                assert_eq!(view.headline, expected, "{app:?} at {ms} ms");
            }

            // The second withdrawal is at 3.2 s.
            let holds = app != ExampleApp::Bank || heal_ms < 3_200;
            let end = at(&comparison, 6_000);
            assert_eq!(end.headline == app_texts(app).held, holds);
            assert_eq!(end.explanation, app_texts(app).lesson);
            for (system, value) in end.systems.iter().zip(&rows(&comparison)[1].cells) {
                assert!(system.sides.iter().flatten().all(|(_, cell)| cell == value));
            }
        }
    }
}

#[test]
fn a_note_explains_the_pictures_counts_exactly_if_they_differ_from_the_tables() {
    let leading_number = |text: &str| text.split(' ').next().unwrap().to_owned();
    let mut notes = Vec::new();
    for app in [ExampleApp::Bank, ExampleApp::Likes] {
        let comparison = run_builtin(app);
        let end = view(&comparison, comparison.until);
        let labels = end.systems[CRDTS].responses.iter().flatten();
        let drawn = labels.map(|label| leading_number(&label.text));

        let mut sides = rows(&comparison);
        sides.retain(|row| row.name.starts_with("Requests at S"));
        let listed = sides
            .iter()
            .map(|row| leading_number(&row.cells[CRDTS].text));

        let has_note = counts_note(&comparison).is_some();
        assert_eq!(has_note, drawn.ne(listed), "{app:?}");
        notes.push(has_note);
    }
    assert_eq!(notes, [false, true]);
}

#[test]
fn drawing_shows_all_servers_of_both_systems() {
    let comparison = run_builtin(ExampleApp::Bank);
    let view = at(&comparison, 4_500);
    for size in [(816.0, 656.0), (360.0, 420.0)] {
        let svg = draw(&view, size).drawing;
        assert_eq!(svg.matches("class=\"balance").count(), 10);
        assert_eq!(svg.matches("class=\"divides\"").count(), 2);
        assert!((1..=5).all(|id| svg.matches(&format!(">S{id}<")).count() == 2));
        assert!(!svg.contains("NaN") && !svg.contains("inf"));
    }
    assert_eq!(draw(&view, (0.0, 0.0)).drawing, "");
}

#[test]
fn custom_scenarios_get_their_own_answers() {
    let clients = [1, 3, 5]
        .map(|id| format!("client near {id} pause 3s\n"))
        .concat();
    let text = format!("application bank\n{clients}until 5s\nat 1s partition 1 2 | 3 4 | 5\n");
    let three_sides = run_text(&text).unwrap();
    assert!(answer(&three_sides).contains("140\u{a0}€ overdrawn"));
    let unanswered = &rows(&three_sides)[8];
    assert_eq!(unanswered.name, "Never answered");
    assert_eq!(cells(unanswered), ["3", "0"]);

    let idle = run_text("application bank\nservers 1").unwrap();
    assert_eq!(answer(&idle), t!("crdt-no-requests"));
    assert_eq!(
        run_text("application bank\nclient every 1ms\nuntil 3600s"),
        None
    );
}

#[test]
fn a_violation_on_the_raft_side_is_reported() {
    let mut comparison = run_builtin(ExampleApp::Likes);
    comparison.reports[0].invariant_holds = false;
    assert_eq!(answer(&comparison), t!("crdt-invariant-violated"));
}

#[test]
fn without_a_majority_raft_answers_only_after_healing() {
    let text = "application bank\nclient near 4 pause 3s\nuntil 6s\n\
                at 2s partition 1 2 | 3 4 | 5\nat 4s heal\n";
    let rows = rows(&run_text(text).unwrap());
    assert_eq!(
        cells(&rows[4]),
        ["1 accepted (1 answered after healing)", "1 accepted"]
    );
    assert_eq!(cells(&rows[rows.len() - 3])[0], "none missed");
}

#[test]
fn the_slider_marks_the_partition_and_each_request() {
    let marks = SliderMarks::of(&run_builtin(ExampleApp::Bank));
    // The run lasts six seconds.
    let to_ms = |percent: f64| (percent * 60.0).round() as u64;

    let partition = marks.partition.clone().unwrap();
    assert_eq!([partition.start, partition.end].map(to_ms), [2_000, 5_000]);
    let requests: Vec<(u64, u64)> = marks
        .requests
        .iter()
        .map(|&(position, server)| (to_ms(position), server.0))
        .collect();
    assert_eq!(requests, [(2_600, 1), (3_200, 4)]);

    assert!(marks.has_room_for_labels());
    assert!(!SliderMarks::of(&run_builtin(ExampleApp::Likes)).has_room_for_labels());
}

#[test]
fn every_partition_has_a_moment_at_which_the_systems_differ() {
    for app in APPS {
        for sides in CrdtParameters::SIDES {
            for (partition_ms, latency_ms) in [(1_000, 1), (1_000, 40), (3_000, 10)] {
                let parameters = CrdtParameters {
                    app,
                    sides,
                    partition_ms,
                    latency_ms,
                };
                let run = Run::new(Arc::new(parameters.scenario().unwrap()), 1);
                let comparison = compare(app, run);

                let time = time_of_difference(&comparison);
                let shown = view(
                    &comparison,
                    time.unwrap_or_else(|| panic!("{parameters:?}")),
                );
                assert!(shown.is_partitioned, "{parameters:?}");
                assert_ne!(shown.systems[RAFT].sides, shown.systems[CRDTS].sides);
            }
        }
    }
}
