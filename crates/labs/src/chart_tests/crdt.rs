//! Checks the captions of the CRDT lab against its drawing and its tables, throughout each run.

use std::collections::BTreeSet;
use std::sync::Arc;

use raftworks_scenario::{Run, Scenario};
use raftworks_sim::Time;

use super::{content, elements};
use crate::crdt::labels::app_texts;
use crate::crdt::view::{APP_ORDER, ComparisonView, ExampleApp, comparison, draw, view};
use crate::{run_of, t};

/// The texts in one system's half of the drawing.
#[derive(Debug)]
struct DrawnSystem {
    values: Vec<String>,
    responses: Vec<String>,
    shows_violation: bool,
}

impl DrawnSystem {
    fn read(half: &str) -> DrawnSystem {
        let texts = |start| {
            elements(half, start)
                .into_iter()
                .map(|text| content(text).replace('\u{a0}', " "))
        };
        DrawnSystem {
            values: texts("text class=\"holds").collect(),
            responses: texts("text class=\"response").collect(),
            shows_violation: half.contains("is-bad"),
        }
    }

    fn all_hold(&self, value: &str) -> bool {
        self.values.iter().all(|other| other == value)
    }
}

/// Returns whether the drawing and the table of results show what the headline says.
fn is_shown(app: ExampleApp, view: &ComparisonView, drawing: &str) -> bool {
    let (raft, crdt) = drawing.split_once(">With CRDTs<").unwrap();
    let (raft, crdt) = (DrawnSystem::read(raft), DrawnSystem::read(crdt));
    let is_partitioned = drawing.contains("class=\"divides\"");
    let invariant_holds = view.results[0]
        .cells
        .each_ref()
        .map(|cell| cell.text == "yes");
    let (texts, headline) = (app_texts(app), view.headline);
    if headline == texts.before {
        // The balance is 100 € until the first withdrawal.
        let is_untouched = app == ExampleApp::Bank && crdt.responses.is_empty();
        !is_untouched || (raft.all_hold("100 €") && crdt.all_hold("100 €"))
    } else if headline == texts.during {
        let success = texts.success.unwrap_or("accepted").replace('\u{a0}', " ");
        crdt.responses.len() == 2 && crdt.responses.iter().all(|text| text.ends_with(&success))
    } else if headline == texts.after {
        // Raft's refusal reaches the client a moment after the servers have caught up.
        let raft_refuses =
            !view.is_over || raft.responses.iter().any(|text| text.ends_with("refused"));
        let only_crdts_fail =
            invariant_holds == [true, false] && crdt.shows_violation && raft_refuses;
        !raft.shows_violation
            && match app {
                ExampleApp::Bank => only_crdts_fail && crdt.all_hold("−60 €"),
                ExampleApp::Name => only_crdts_fail && crdt.all_hold("both"),
                ExampleApp::Configuration => only_crdts_fail && crdt.all_hold("Ben"),
                ExampleApp::Likes => {
                    invariant_holds == [true; 2] && raft.responses[0].contains("delayed")
                }
                ExampleApp::Seats | ExampleApp::Cart => {
                    invariant_holds == [true; 2] && !crdt.shows_violation
                }
            }
    } else if headline == t!("crdt-partitioned") {
        is_partitioned
    } else if headline == t!("crdt-healed") {
        !is_partitioned
    } else if headline == t!("crdt-in-time") || headline == t!("crdt-invariant-holds") {
        !is_partitioned && invariant_holds[1] && !crdt.shows_violation
    } else if headline == t!("crdt-invariant-violated") {
        !invariant_holds[1] && crdt.shows_violation
    } else {
        panic!("no check for {headline:?}");
    }
}

#[test]
fn each_caption_agrees_with_the_drawing_while_it_is_shown() {
    let clusters = ["servers 3\n", "servers 7\nlatency 1ms\n"].map(|text| run_of(text, 0));
    let mut seen = BTreeSet::new();
    for app in APP_ORDER {
        let healed_at =
            |time| Scenario::parse(&app.scenario_text().replace("5s heal", time)).unwrap();
        let adapted = clusters
            .iter()
            .map(|run| app.adapt_to(run.world()).unwrap());
        for scenario in ["5s heal", "2700ms heal", "3500ms heal"]
            .map(healed_at)
            .into_iter()
            .chain(adapted)
        {
            let (until, seed) = (scenario.until, scenario.seed);
            let comparison = comparison(&Run::new(Arc::new(scenario), seed)).unwrap();
            for us in (0..until.0).step_by(50_000) {
                let view = view(&comparison, Time(us));
                let drawing = draw(&view, (800.0, 600.0)).drawing;
                assert!(
                    is_shown(app, &view, &drawing),
                    "{app:?} at {us} µs: {view:?}"
                );
                seen.insert(view.headline);
                if view.is_over {
                    break;
                }
            }
        }
        let texts = app_texts(app);
        assert!(
            [texts.before, texts.during, texts.after]
                .iter()
                .all(|text| seen.contains(text))
        );
    }
    assert!(seen.contains(t!("crdt-healed")) && seen.contains(t!("crdt-in-time")));
}
