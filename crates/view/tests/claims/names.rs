//! With labels, each generated sentence says what it says without them, in the author's words.

use std::sync::Arc;

use raftworks_scenario::{Run, Scenario};
use raftworks_sim::ServerId;
use raftworks_view::cluster::{DisplayOptions, Painter, Viewport};
use raftworks_view::controls;
use raftworks_view::describe::{self, Label, Narrator};
use raftworks_view::explain::narration::{spoken_status, status_text, stop_reason};
use raftworks_view::selection::Selection;
use raftworks_view::server_names;
use raftworks_view::timeline::Pacer;

use super::{generate, runs, seeds};

/// Number of events to check in each run.
const MAX_EVENTS: u64 = 400;

/// Returns the sentences about the last event and the state after it, as a user reads or hears them.
fn sentences(run: &Run, narrator: &Narrator) -> Vec<String> {
    let world = run.world();
    let (headline, details) = status_text(run);
    let event = describe::last_event_sentence(world).text;
    let mut texts = vec![headline, details, spoken_status(run), event];
    texts.extend(narrator.labels(world).iter().map(Label::sentence));
    texts.extend(stop_reason(run));

    for selection in [
        Selection::Server(ServerId(1)),
        Selection::Link(ServerId(1), ServerId(2)),
    ] {
        let buttons = controls::buttons(world, selection);
        texts.extend(buttons.into_iter().map(|button| button.label));
    }

    let viewport = Viewport {
        width: 1_200.0,
        height: 800.0,
        ..Viewport::default()
    };
    let pacer = Pacer::at(run, world.now());
    let parts = Painter::default().paint(world, &pacer, viewport, &DisplayOptions::default());
    let links = parts.iter().filter(|part| part.class.starts_with("link"));
    texts.extend(links.map(|part| part.accessible_name.clone()));
    texts
}

#[test]
fn names_change_no_claim_and_leave_no_number() {
    let mut renamed = 0;
    for seed in seeds(0..8) {
        let (plain, until) = generate(seed, &mut runs::Rng::new(seed));
        let labeled = Scenario {
            server_labels: (1..=25)
                .map(|id| (ServerId(id), format!("node.{id}")))
                .collect(),
            ..plain.clone()
        };

        let [numbered, named] = [plain, labeled].map(|scenario| {
            let _names = server_names::enter(&scenario);
            let mut run = Run::new(Arc::new(scenario), seed).with_event_index();
            let mut narrator = Narrator::new(run.world());
            let mut texts = Vec::new();
            while run.moment() < MAX_EVENTS && run.next_event_by(until).is_some() {
                narrator.observe(run.world());
                texts.extend(sentences(&run, &narrator));
            }
            texts
        });

        assert_eq!(numbered.len(), named.len(), "seed {seed}");
        for (numbered, named) in numbered.iter().zip(&named) {
            // A list of names has commas, and a configuration's numbers have no letter.
            let bare = |text: &str| text.replace("node.", "").replace(['S', ','], "");
            assert_eq!(bare(named), bare(numbered), "seed {seed}");
            let mut after_s = named.split('S').skip(1);
            assert!(
                !after_s.any(|rest| rest.starts_with(char::is_numeric)),
                "seed {seed}: {named}"
            );
            renamed += usize::from(named != numbered);
        }
    }
    assert!(renamed > 1_000, "{renamed} sentences");
}
