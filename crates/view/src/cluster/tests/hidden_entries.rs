//! Checks that no picture hides an entry that its labels depend on, whatever the user does.

use std::path::Path;

use raftworks_scenario::{Details, Scenario, ScenarioWorld};
use raftworks_sim::{Host, Index, Payload};

use super::{LAPTOP, Screen};
use crate::describe::Tone;
use crate::{run_of, scenarios};

/// Something that the user does.
#[derive(Clone, Copy)]
enum Move {
    /// Crashes this server, or restarts it if it is down.
    Tap(usize),
    Write,
    /// Waits for a second.
    Wait,
    /// Waits for 25 ms, which is meant to leave a write stored but not committed.
    Blink,
}

const EXPERIMENTS: [&[Move]; 5] = {
    use Move::{Blink, Tap, Wait, Write};
    [
        &[Tap(1), Wait, Tap(2), Tap(3), Tap(1), Wait, Tap(3), Wait],
        &[Write, Blink, Tap(1), Wait, Tap(1), Wait],
        &[
            Tap(2),
            Tap(3),
            Write,
            Blink,
            Tap(1),
            Tap(2),
            Tap(3),
            Wait,
            Tap(1),
            Wait,
        ],
        &[Tap(3), Write, Wait, Tap(1), Tap(3), Wait],
        &[Tap(1), Tap(2), Tap(3), Tap(1), Tap(2), Tap(3), Wait],
    ]
};

/// Returns the figures, the built-in scenarios and the first screen, if they hide any entries.
fn scenarios_that_hide_entries() -> Vec<String> {
    let mut texts = vec![scenarios::introduction::TEXT.to_owned()];
    texts.extend(scenarios::all().map(|file| file.text().to_owned()));
    for folder in ["../../static/article", "../../static/questions"] {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder);
        for file in folder.read_dir().unwrap() {
            let path = file.unwrap().path();
            let is_hidden = path.file_name().unwrap().to_string_lossy().starts_with('.');
            if path.extension() == Some("raft".as_ref()) && !is_hidden {
                texts.push(std::fs::read_to_string(path).unwrap());
            }
        }
    }

    let entries = Details::LOGS | Details::INDEXES;
    texts.retain(|text| !Scenario::parse(text).unwrap().details.contains(entries));
    texts
}

/// Otherwise, entries would appear that the text has not introduced.
#[test]
fn no_script_depends_on_the_entries_that_it_hides() {
    let mut offenders = Vec::new();
    for text in scenarios_that_hide_entries() {
        let scenario = Scenario::parse(&text).unwrap();
        let details = run_of(&text, scenario.until.0).world().details();
        let has_logs = scenario.details.contains(Details::LOGS) || text.contains("show logs");
        if details.contains(Details::INDEXES) || details.contains(Details::LOGS) != has_logs {
            offenders.push(scenario.title);
        }
    }
    assert!(offenders.is_empty(), "{offenders:?}");
}

fn perform(screen: &mut Screen, step: Move) {
    match step {
        Move::Wait => watch(screen, 1_000_000),
        Move::Blink => watch(screen, 25_000),
        Move::Write => screen.act("write y=1 to leader"),
        Move::Tap(id) => {
            match screen.run.world().hosts().get(id - 1).map(Host::is_up) {
                Some(true) => screen.act(&format!("crash {id}")),
                Some(false) => screen.act(&format!("restart {id}")),
                // The scenario has fewer servers.
                None => {}
            }
        }
    }
}

/// Checks the picture after every event of the next `duration_us`.
fn watch(screen: &mut Screen, duration_us: u64) {
    let end = screen.run.world().now().after_us(duration_us);
    let mut commits = commit_indexes(screen.run.world());
    while screen.run.next_event_by(end).is_some() {
        screen.pacer.observe(&screen.run);
        screen.paint();
        check_labels(screen);
        check_commits(screen, &commits);
        commits = commit_indexes(screen.run.world());
    }
}

fn commit_indexes(world: &ScenarioWorld) -> Vec<Index> {
    world.hosts().iter().map(Host::committed).collect()
}

fn check_labels(screen: &Screen) {
    let world = screen.run.world();
    for shown in screen.pacer.labels() {
        // A commit also makes sense in a picture of values, without any logs.
        if shown.label.tone != Tone::Refusal && screen.all("log").is_empty() {
            continue;
        }

        for &(id, index) in &shown.label.outlined {
            let host = world.host(id).unwrap();
            let title = &world.scenario().title;
            assert!(
                has_column(screen, host, index),
                "{title}: {}",
                shown.label.text
            );
        }
    }
}

/// Checks that the last cell that a leader fills is of its own term (§5.4.2).
fn check_commits(screen: &Screen, before: &[Index]) {
    let world = screen.run.world();
    for (host, before) in world.hosts().iter().zip(before) {
        let mut filled = host.node().log().range(before.next(), host.committed());
        if host.is_leader()
            && let Some(last) = filled.rfind(|entry| has_column(screen, host, entry.index))
        {
            assert_eq!(last.term, host.node().term(), "{}", world.scenario().title);
        }
    }
}

fn has_column(screen: &Screen, host: &Host, index: Index) -> bool {
    let entry = host.node().log().get(index);
    let is_noop = entry.is_some_and(|entry| matches!(entry.payload, Payload::Noop));
    !screen.all("log").is_empty() && (screen.painter.window.has_indexes || !is_noop)
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn entries_appear_once_a_decision_depends_on_them() {
        let mut revealed = 0;
        for text in scenarios_that_hide_entries() {
            for moves in EXPERIMENTS {
                let mut screen = Screen::new(LAPTOP, &text, 600);
                for &step in moves {
                    perform(&mut screen, step);
                }
                revealed += usize::from(screen.painter.window.has_indexes);
            }
        }
        assert!(revealed >= 20, "only {revealed} experiments needed a no-op");
    }
}
