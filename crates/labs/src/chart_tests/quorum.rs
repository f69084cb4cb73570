//! Checks the sentences of the fault tolerance lab against its cluster overlay, tables and lists.

use raftworks_scenario::Run;
use raftworks_sim::{Quorums, ServerId};
use raftworks_view::describe::{capitalize, number_word, servers};

use super::{assert_states, durations_ms, example, numbers};
use crate::experiment::statistics::SECONDS_PER_YEAR;
use crate::gallery::EXAMPLE_TIME_US;
use crate::quorum::view::{
    ChangeStrategy, LabDetails, QuorumCache, QuorumLabView, QuorumQuestion, WhatIf,
    annual_downtimes, downtime_reading, downtime_ticks, quorum_lab_view, voter_advice,
};
use crate::quorum::{PLACEMENT_TAB, PLAN_TAB, SIZES_TAB, TOLERANCE_TAB};
use crate::{ids, run_of};

fn answer(run: &Run, question: &QuorumQuestion) -> QuorumLabView {
    quorum_lab_view(run.world(), question, &QuorumCache::default())
}

fn labeled(view: &QuorumLabView, label: &str) -> Vec<ServerId> {
    let labels = view.overlay.labels.iter();
    labels
        .filter(|(_, text)| text == label)
        .map(|(id, _)| *id)
        .collect()
}

/// Returns the number that directly follows `word` in words, such as 2 for "tolerates two".
fn count_after(word: &str, sentence: &str) -> Option<usize> {
    (1..10).find(|count| sentence.contains(&format!("{word} {} ", number_word(*count))))
}

#[test]
fn the_tolerance_headline_agrees_with_the_servers_drawn() {
    for (text, voters) in [
        (example(TOLERANCE_TAB), 5),
        ("servers 4\n", 4),
        ("servers 5\nmembers 1 2 3\n", 3),
    ] {
        let run = run_of(text, EXAMPLE_TIME_US);
        let count = run.world().hosts().len() as u64;
        for subset in 0..1_u64 << count {
            let what_if = WhatIf {
                servers: ids((1..=count).filter(|id| (subset >> (id - 1)) & 1 == 1)),
                ..WhatIf::default()
            };
            let view = answer(&run, &QuorumQuestion::Failures(what_if));
            let (headline, down) = (&view.headline, labeled(&view, "down"));
            assert_eq!(down, view.overlay.down);
            let mut running = ids(1..=voters);
            running.retain(|id| !down.contains(id));
            let Some(spare) = running.len().checked_sub(voters as usize / 2 + 1) else {
                assert_eq!(headline, "The cluster is unavailable.");
                continue;
            };
            let opening = match down.len() {
                0 => "This cluster".to_owned(),
                1 => "One server is down.".to_owned(),
                count => capitalize(&number_word(count)) + " servers are down.",
            };
            assert!(headline.starts_with(&opening), "{headline} {down:?}");
            assert_eq!(
                count_after("tolerates", headline).unwrap_or(0),
                spare,
                "{headline}"
            );
            let critical = if spare == 0 { running } else { Vec::new() };
            assert_eq!(labeled(&view, "critical"), critical, "{headline}");
        }
    }
}

/// Returns the downtime per year that the length of each bar shows on the axis, in seconds.
fn plotted_downtimes_s(probability: f64) -> Vec<f64> {
    let [(start, low), _, (end, high)] =
        downtime_ticks().map(|(position, label)| (position, durations_ms(&label)[0] / 1e3));
    let bars = annual_downtimes(probability).into_iter();
    bars.map(|bar| low * (high / low).powf((bar.log_fraction - start) / (end - start)))
        .collect()
}

#[test]
fn the_downtime_sentences_agree_with_the_bars() {
    for probability in [0.001, 0.005, 0.01, 0.02, 0.05] {
        let plotted = plotted_downtimes_s(probability);
        let reading = downtime_reading(&annual_downtimes(probability)).unwrap();
        let stated = durations_ms(&reading);
        assert_eq!(stated.len(), 3);
        for (stated_ms, plotted_s) in stated.into_iter().zip(&plotted) {
            // The coarsest rounding is to whole minutes.
            let error_s = (stated_ms / 1e3 - plotted_s).abs();
            assert!(
                error_s <= (0.05 * plotted_s).max(30.0).min(plotted_s / 3.0),
                "{reading} {plotted:?}"
            );
        }
        assert!(
            plotted[1] > plotted[0] && plotted[2] < plotted[1],
            "{reading}"
        );
    }
    // The advice gives the same values as availabilities. The first bar is for three servers.
    let plotted = plotted_downtimes_s(0.02);
    for (text, sizes) in [("servers 4\n", [4, 3]), (example(PLAN_TAB), [3, 5])] {
        let (advice, _) = voter_advice(run_of(text, EXAMPLE_TIME_US).world(), 0.02).unwrap();
        let stated = numbers(advice.split_once(" from ").unwrap().1);
        for (index, size) in sizes.into_iter().enumerate() {
            let percent = 100.0 * (1.0 - plotted[size - 3] / SECONDS_PER_YEAR);
            assert!((stated[index] - percent).abs() < 1e-4, "{advice} {percent}");
        }
    }
}

#[test]
fn the_placement_sentences_agree_with_the_labels_and_the_latency_table() {
    let distant = example(PLACEMENT_TAB);
    let even = "servers 3\nlatency 2ms\nat 1ms timeout 1\n";
    for (text, delays_ms, verdict) in [
        (distant, vec![], "should be"),
        (distant, vec![0, 0, 60], "should be"),
        (even, vec![40], "should be"),
        (even, vec![0, 0, 40], "good choice"),
        (even, vec![], "similar"),
    ] {
        let run = run_of(&format!("{text}disk 1ms\n"), EXAMPLE_TIME_US);
        let view = answer(
            &run,
            &QuorumQuestion::Leader {
                extra_delays_ms: delays_ms,
            },
        );
        let label = |id: ServerId| {
            &view
                .overlay
                .labels
                .iter()
                .find(|label| label.0 == id)
                .unwrap()
                .1
        };
        let all = ids(1..=view.link_latencies.len() as u64);
        let drawn_ms = |id| durations_ms(label(id))[0];
        for (id, row) in all.iter().zip(&view.link_latencies) {
            // A commit takes a disk write and the round trip to the nearest majority.
            let mut one_way_ms: Vec<f64> =
                row.iter().filter_map(|cell| cell.parse().ok()).collect();
            one_way_ms.sort_by(f64::total_cmp);
            assert_states(label(*id), &[2.0 * one_way_ms[all.len() / 2 - 1] + 1.0]);
        }
        let [fastest, slowest] = [f64::min, f64::max]
            .map(|pick| all.iter().map(|id| drawn_ms(*id)).reduce(pick).unwrap());
        let current = drawn_ms(run.world().leader().unwrap());
        assert!(view.headline.contains(verdict), "{}", view.headline);
        let (stated, is_true) = match verdict {
            "should be" => (vec![fastest, current], fastest < 0.9 * current),
            "good choice" => (vec![current, slowest], fastest >= 0.9 * current),
            _ => (vec![fastest], fastest >= 0.9 * slowest),
        };
        assert!(is_true, "{view:?}");
        assert_states(&view.explanation, &stated);
        if verdict == "should be" {
            let best: Vec<ServerId> = all
                .iter()
                .copied()
                .filter(|id| drawn_ms(*id) <= fastest)
                .collect();
            assert!(view.headline.starts_with(&capitalize(&servers(&best[..1]))));
            let ties = capitalize(&servers(&best[1..])) + " would be just as fast.";
            assert_eq!(view.explanation.contains(&ties), best.len() > 1, "{view:?}");
        }
    }
}

#[test]
fn the_plan_sentences_agree_with_the_list_of_steps() {
    for (text, voters, target) in [
        (example(PLAN_TAB), 3, 1..=5),
        (example(PLAN_TAB), 3, 3..=5),
        ("servers 5\n", 5, 1..=4),
        ("servers 7\n", 7, 1..=5),
        ("servers 3\n", 3, 1..=1),
    ] {
        let run = run_of(text, EXAMPLE_TIME_US);
        for strategy in [ChangeStrategy::SingleServer, ChangeStrategy::JointConsensus] {
            let target = ids(target.clone());
            let view = answer(&run, &QuorumQuestion::Members { target, strategy });
            let LabDetails::Steps { steps, .. } = &view.details else {
                panic!("{view:?}");
            };
            assert_eq!(
                count_after("needs", &view.headline),
                Some(steps.len()),
                "{view:?}"
            );
            let tolerance = |text: &str| count_after("tolerates", text).unwrap_or(0);
            let listed = steps.iter().map(|step| tolerance(&step.fault_tolerance));
            let lowest = listed.fold((voters - 1) / 2, usize::min);
            assert_eq!(tolerance(&view.explanation), lowest, "{view:?}");
        }
    }
}

#[test]
fn the_quorum_size_sentences_agree_with_the_outlines() {
    for (text, voters) in [(example(SIZES_TAB), 5), ("servers 4\n", 4)] {
        let run = run_of(text, EXAMPLE_TIME_US);
        for (election, commit) in (1..=voters).flat_map(|a| (1..=voters).map(move |b| (a, b))) {
            let view = answer(&run, &QuorumQuestion::Sizes(Quorums { election, commit }));
            let [first, second] = &view.overlay.quorums[..] else {
                assert!(
                    2 * election > voters && election + commit > voters,
                    "{view:?}"
                );
                let tolerated = count_after("tolerates", &view.headline).unwrap_or(0);
                assert_eq!(tolerated, voters - election.max(commit), "{view:?}");
                continue;
            };
            assert!(first.iter().all(|id| !second.contains(id)), "{view:?}");
            let (first_names, second_names) = (servers(first), servers(second));
            let (claim, second_size) = if view.headline == "Two leaders are possible." {
                assert_eq!(labeled(&view, "leader"), [first[0], second[0]]);
                (
                    format!("by {first_names}, the other by {second_names}."),
                    election,
                )
            } else {
                assert_eq!(labeled(&view, "has the write"), *second);
                (
                    format!(
                        "by {first_names} may be missing entries that were committed on {second_names}."
                    ),
                    commit,
                )
            };
            assert!(view.explanation.contains(&claim), "{view:?}");
            assert_eq!((first.len(), second.len()), (election, second_size));
        }
    }
}
