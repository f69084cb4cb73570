//! Watches the built-in scenario Random faults, as the audience of a projector does.

use raftworks_scenario::{Run, Scenario, SignificantEvent};
use raftworks_sim::{Action, Host, Index, Time};
use raftworks_view::app::share_link::MAX_MOMENT;
use raftworks_view::explain::journal::lines;
use raftworks_view::explain::narration::is_narrated;
use raftworks_view::scenarios::{RANDOM_FAULTS, find};
use raftworks_view::timeline::{Pacer, Plan, Speed, TimelineBuilder};

use super::film::new_run;

const FRAME_MS: f64 = 100.0;

fn random_faults(seed: u64) -> Run {
    let scenario = Scenario::parse(find(RANDOM_FAULTS).unwrap().text()).unwrap();
    new_run(Scenario { seed, ..scenario })
}

/// The longest screen time for which something has not happened.
#[derive(Default)]
struct Gap {
    current_ms: f64,
    longest_ms: f64,
    occurrences: u32,
}

impl Gap {
    fn add_frame(&mut self, has_happened: bool) {
        self.current_ms += FRAME_MS;
        self.longest_ms = self.longest_ms.max(self.current_ms);
        if has_happened {
            self.current_ms = 0.0;
            self.occurrences += 1;
        }
    }
}

fn committed(run: &Run) -> Option<Index> {
    run.world().hosts().iter().map(Host::committed).max()
}

/// Plays for `minutes` on screen, and asserts that the run stays lively and keeps recovering.
fn watch(seed: u64, minutes: u32) -> Run {
    let mut run = random_faults(seed);
    let mut pacer = Pacer::at(&run, Time(0));
    let [mut history, mut words, mut commits] = <[Gap; 3]>::default();

    while pacer.screen_ms() < f64::from(minutes) * 60_000.0 {
        let (occurrences, commit) = (run.journal().occurrences(), committed(&run));
        let mut frame_ms = FRAME_MS;
        while pacer
            .advance(&mut run, &mut frame_ms, Plan::default())
            .can_continue()
        {}

        history.add_frame(run.journal().occurrences() > occurrences);
        commits.add_frame(committed(&run) > commit);
        words.add_frame(
            pacer.labels().next().is_some() || pacer.messages().any(|shown| shown.has_words),
        );
    }

    for (name, gap, max_s) in [
        ("history", &history, 9.0),
        ("words", &words, 4.0),
        ("commits", &commits, 45.0),
    ] {
        let longest_s = gap.longest_ms / 1e3;
        assert!(
            longest_s < max_s,
            "seed {seed}: no {name} for {longest_s} s"
        );
    }
    // On average, the history gets a line every four seconds.
    assert!(history.occurrences >= 15 * minutes, "seed {seed}");

    assert!(
        run.world().has_script() && pacer.now() < run.scenario().until,
        "seed {seed}"
    );
    assert_eq!(run.world().violations(), [], "seed {seed}");
    run
}

#[test]
fn something_happens_every_few_seconds_and_the_cluster_keeps_committing() {
    for seed in 1..=5 {
        let run = watch(seed, 4);
        // Captions would cover the history.
        assert!(!is_narrated(&run));

        let has = |matches: fn(&SignificantEvent) -> bool| {
            run.journal()
                .lines()
                .iter()
                .filter(|line| matches(&line.event))
                .count()
                >= 3
        };
        assert!(has(|event| matches!(event, SignificantEvent::Crashed(_))));
        assert!(has(|event| matches!(event, SignificantEvent::Restarted(_))));
        assert!(has(|event| matches!(
            event,
            SignificantEvent::Acted {
                action: Action::Partition(..),
                ..
            }
        )));
        assert!(has(|event| matches!(
            event,
            SignificantEvent::Acted {
                action: Action::Heal,
                ..
            }
        )));
    }
}

#[test]
fn each_seed_fails_other_servers() {
    let mut stories = Vec::new();
    for seed in 1..=10 {
        let mut run = random_faults(seed);
        run.seek_time(Time(10_000_000));
        let texts = lines(&run, run.journal().lines().len()).map(|line| line.text);
        let story: Vec<String> = texts.filter(|text| text.contains("crash")).collect();
        assert!(!stories.contains(&story), "seed {seed}: {story:?}");
        stories.push(story);
    }
}

#[test]
fn a_link_into_the_first_seven_minutes_does_not_depend_on_the_length() {
    let seven_minutes = Time(420_000_000);
    let text = find(RANDOM_FAULTS).unwrap().text();
    let short = Scenario::parse(&text.replace("until 60min", "until 7min")).unwrap();
    assert_eq!(short.until, seven_minutes);

    let [short, long] = [short, Scenario::parse(text).unwrap()].map(|scenario| {
        let seed = scenario.seed;
        let mut run = Run::new(scenario.into(), seed);
        run.seek_time(seven_minutes);
        (run.moment(), run.world().digest().to_string())
    });
    assert_eq!(long, short);
    assert_eq!(long, (107_116, "e6d98ac77c8d337a".to_owned()));
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "plays an hour of screen time at each of the fastest speeds"]
    fn faults_continue_for_an_hour_at_every_speed() {
        for speed in [Speed::Quadruple, Speed::REAL_TIME] {
            let mut run = random_faults(1);
            let mut pacer = Pacer::at(&run, Time(0));
            let plan = Plan {
                speed,
                ..Plan::default()
            };

            for minute in 0..60 {
                let occurrences = run.journal().occurrences();
                for _ in 0..600 {
                    let mut frame_ms = FRAME_MS;
                    while pacer.advance(&mut run, &mut frame_ms, plan).can_continue() {}
                }
                let is_lively = run.journal().occurrences() >= occurrences + 15;
                assert!(is_lively, "{speed:?}, minute {minute}");
            }
            assert_eq!(run.world().violations(), [], "{speed:?}");
            assert!(run.moment() < MAX_MOMENT, "a link must reach the end");
        }
    }

    #[test]
    #[ignore = "plays three hours of screen time"]
    fn it_lasts_an_hour_at_a_bounded_cost() {
        for seed in 1..=3 {
            let run = watch(seed, 60);
            // The memory of a run grows with its events.
            assert!(run.moment() < Run::MAX_EVENTS / 40, "{}", run.moment());

            let timeline = TimelineBuilder::default().update(&run, 0);
            let shapes = timeline.milestones.len() + timeline.bands.len() + timeline.downtime.len();
            assert!(shapes < 500, "{shapes} shapes on the timeline");
        }
    }
}
