//! Checks that the requests which the CRDT lab shows add up to the value which it shows. The
//! oracle reads only the text of the table and the picture.

use std::sync::Arc;

use raftworks_labs::crdt::CrdtParameters;
use raftworks_labs::crdt::comparison::{APPS, CrdtComparison, ExampleApp, compare};
use raftworks_labs::crdt::view::{ComparisonRow, draw, rows, view};
use raftworks_scenario::{Run, Scenario};

fn run(app: ExampleApp, scenario: Scenario) -> CrdtComparison {
    compare(app, Run::new(Arc::new(scenario), 1))
}

/// Returns the number that `outcome` follows in a text such as "3 orders accepted, 1 refused".
fn count(text: &str, outcome: &str) -> i64 {
    text.split([',', '(', ':'])
        .filter(|phrase| phrase.contains(outcome))
        .map(leading_number)
        .sum()
}

fn leading_number(text: &str) -> i64 {
    let number = text.split_whitespace().next().unwrap();
    number.replace('\u{2212}', "-").parse().unwrap()
}

fn total(rows: &[ComparisonRow], system: usize, outcome: &str) -> i64 {
    rows.iter()
        .map(|row| count(&row.cells[system].text, outcome))
        .sum()
}

fn value_after(app: ExampleApp, accepted: i64) -> i64 {
    match app {
        ExampleApp::Bank => 100 - 80 * accepted,
        ExampleApp::Likes => accepted,
        ExampleApp::Seats => 100 - accepted,
    }
}

fn check_table(comparison: &CrdtComparison, case: &str) {
    let rows = rows(comparison);
    for (system, history) in comparison.histories.iter().enumerate() {
        let accepted = total(&rows, system, "accepted") + total(&rows, system, "took effect");
        let shown = leading_number(&rows[1].cells[system].text);
        assert_eq!(
            value_after(comparison.app, accepted),
            shown,
            "{case}\n{rows:#?}"
        );

        let outcomes = ["accepted", "refused", "waiting"];
        let listed: i64 = outcomes.iter().map(|word| total(&rows, system, word)).sum();
        assert_eq!(
            usize::try_from(listed),
            Ok(history.requests.len()),
            "{case}\n{rows:#?}"
        );
    }
}

/// The picture counts from the start of the partition, and the table has the earlier requests.
fn check_final_picture(comparison: &CrdtComparison, case: &str) {
    let mut earlier = rows(comparison);
    earlier.retain(|row| row.name == "Requests before the partition");

    let end = view(comparison, comparison.until);
    let svg = draw(&end, (800.0, 600.0)).drawing;
    let drawn = svg.split_once(">With CRDTs<").unwrap();

    for (system, half) in <[&str; 2]>::from(drawn).into_iter().enumerate() {
        let texts = half.split('<').filter_map(|tag| tag.split_once('>'));
        let labeled: i64 = texts.map(|(_, text)| count(text, "accepted")).sum();
        let value = value_after(
            comparison.app,
            labeled + total(&earlier, system, "accepted"),
        );
        for (_, server) in end.systems[system].sides.iter().flatten() {
            assert_eq!(leading_number(&server.text), value, "{case}\n{end:#?}");
        }
    }
}

#[test]
fn the_table_accounts_for_the_final_value_of_any_scenario() {
    let clients = "client near 1 every 300ms\nclient near 4 every 450ms\nuntil 4s\n";
    for (lines, expected) in [
        ("", "Requests"),
        ("at 1s partition 1 | 2 | 3 | 4 | 5", "Never answered"),
        (
            "at 1s isolate 1\nat 2s heal\nat 3s isolate 4",
            "Requests after the partition",
        ),
        (
            "members 1 2 3\nat 1s partition 1 | 2 3\nat 2s heal",
            "Requests at other servers during the partition",
        ),
    ] {
        for app in APPS {
            let text = format!("servers 5\n{clients}{lines}\n");
            let comparison = run(app, Scenario::parse(&text).unwrap());
            check_table(&comparison, &text);
            assert!(
                rows(&comparison).iter().any(|row| row.name == expected),
                "{text}"
            );
        }
    }
}

#[test]
fn a_withdrawal_that_is_never_answered_is_accounted_for() {
    let text = "servers 3\nlatency 10ms\nuntil 3s\nclient near 1 pause 1s\nat 10ms timeout 2\n\
                option apply 100ms\nwhen commit 2 isolate 1\n";
    let comparison = run(ExampleApp::Bank, Scenario::parse(text).unwrap());
    check_table(&comparison, text);
    assert_eq!(total(&rows(&comparison), 0, "took effect"), 1);
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn every_setting_of_the_lab_accounts_for_its_final_value() {
        for app in APPS {
            for sides in CrdtParameters::SIDES {
                for partition_ms in CrdtParameters::PARTITIONS_MS {
                    for latency_ms in CrdtParameters::LATENCIES_MS {
                        let parameters = CrdtParameters {
                            app,
                            sides,
                            partition_ms,
                            latency_ms,
                        };
                        let comparison = run(app, parameters.scenario().unwrap());
                        check_table(&comparison, &format!("{parameters:?}"));
                        check_final_picture(&comparison, &format!("{parameters:?}"));
                    }
                }
            }
        }
    }
}
