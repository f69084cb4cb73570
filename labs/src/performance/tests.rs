//! What the reader plays is measured, and compared with other settings.

use super::*;
use crate::run_of;
use crate::worker::{Measures, measure};

const CLUSTER: &str = "servers 3\nuntil 2s\n";

fn experiment_of(text: &str, what: What, settings: &str, tunes: bool) -> Experiment {
    let asked = Asked {
        what,
        settings: settings.to_owned(),
        tunes,
    };
    experiment(&run_of(text, 0), &asked)
}

fn results(experiment: &Experiment) -> Results {
    let mut measuring = Measuring::default();
    measure(&mut measuring, experiment);
    let results = measuring.results();
    assert!(results.is_over && results.over == results.of.unwrap_or(0));
    results
}

#[test]
fn what_the_reader_plays_is_measured() {
    let latency = What::Of(Measure::Latency);
    let alone = experiment_of(CLUSTER, latency, "", false);
    assert!(alone.added.contains("client"), "{}", alone.added);
    let said = results(&alone).said().unwrap();
    assert!(said.headline.starts_with("Half of the answers come within"));
    assert!(
        said.more.contains("between clients and servers take"),
        "{said:?}"
    );
    // Whoever asks already is enough.
    let asks = [CLUSTER, "client pause 30ms\n"].concat();
    assert_eq!(experiment_of(&asks, latency, "", false).added, "");
    let crash = What::Of(Measure::WithoutLeader);
    let said = results(&experiment_of(CLUSTER, crash, "", false)).said();
    assert!(said.unwrap().headline.contains("new leader within"));
}

#[test]
fn other_settings_are_compared_swept_and_tuned() {
    let of = |settings, tunes| experiment_of(CLUSTER, What::Of(Measure::Latency), settings, tunes);
    let slower = results(&of("latency 30ms", false));
    let said = slower.said().unwrap();
    assert!(said.more.contains("% more than with your"), "{said:?}");
    assert_eq!(slower.table().lines().count(), 3);
    let lists = "latency 30ms,2ms; disk 1ms,9ms";
    let swept = of(lists, false);
    let results_of_all = results(&swept);
    let said = results_of_all.said().unwrap();
    assert!(
        said.more.contains("latency 2ms; disk 1ms, the best of 4"),
        "{said:?}"
    );
    let drawn = results_of_all.chart((800.0, 500.0)).unwrap().drawing;
    assert_eq!(drawn.matches("<rect").count(), 4, "{drawn}");
    let command = swept.command("mine.raft");
    assert!(command.ends_with("--sweep 'latency 30ms,2ms' --sweep 'disk 1ms,9ms'"));
    let tuned = results(&of(lists, true));
    let said = tuned.said().unwrap();
    assert!(said.headline.contains("% better"), "{said:?}");
    assert_eq!(tuned.better().unwrap(), "latency 2ms");
    assert!(
        said.tried
            .iter()
            .any(|(line, came)| line == "latency 30ms" && came.ends_with("worse"))
    );
}

#[test]
fn the_load_that_it_bears_is_found() {
    let text = "servers 3\nuntil 1s\ndisk 2ms\noption apply 5ms\n";
    let found = results(&experiment_of(text, What::Load, "", false));
    let said = found.said().unwrap();
    assert!(said.more.contains("state machine"), "{said:?}");
    // Each request takes 5 ms of the state machine.
    let most: u64 = said
        .headline
        .split(' ')
        .find_map(|word| word.parse().ok())
        .unwrap();
    assert!((80..=200).contains(&most), "{said:?}");
    assert!(found.chart((800.0, 500.0)).is_some());
}

#[test]
fn what_cannot_be_measured_is_told_before_anything_starts() {
    let many = ["latency 1ms", &",1ms".repeat(100)].concat();
    for (settings, tunes, why) in [
        ("latncy 5ms", false, "latncy 5ms: "),
        ("latency 1ms,5", false, "latency 5: expected"),
        ("latency 1ms,5ms; disk 1ms", false, "a list in each line"),
        ("disk 1ms", true, "a list in each line"),
        (
            "disk 1ms,2ms; loss 1%,2%; servers 3,5",
            false,
            "at most two lines",
        ),
        (&many, false, "10100 runs"),
    ] {
        let experiment = experiment_of(CLUSTER, What::Of(Measure::Latency), settings, tunes);
        let mistake = experiment.mistake().unwrap();
        assert!(mistake.contains(why), "{mistake}");
        let mut measuring = Measuring::default();
        measuring.want(&experiment);
        assert_eq!(measuring.next(1), None);
    }
    let quoted = experiment_of(CLUSTER, What::Of(Measure::Latency), "title \"it's\"", false);
    assert!(
        quoted
            .command("mine.raft")
            .ends_with("--compare 'title \"it'\\''s\"'")
    );
}
