//! Limits the length of what the playground plays. Run with `--nocapture` to see the durations.

use raftworks_builtin_scenarios::{ATTACKS, CHAPTERS, CRDT, EXAMPLES};
use raftworks_scenario::Scenario;
use raftworks_sim::{Rule, Time};
use raftworks_view::app::sandbox::{DEFAULT_SERVERS, new_cluster};
use raftworks_view::describe::LabelKind;
use raftworks_view::explain::rule_story::{
    RuleStory, forbidden_step, prevented_step, repaired_rule,
};
use raftworks_view::scenarios::introduction;
use raftworks_view::timeline::steps::Steps;
use raftworks_view::timeline::{
    Clip, Plan, Position, Speed, Stop, TimelineBuilder, WIDTH, track_svg,
};

use super::film::{Film, ms, new_run};

/// Prints named durations, and fails with those that exceed `max_s`.
#[track_caller]
fn assert_within(max_s: f64, durations_ms: &[(impl AsRef<str>, f64)]) {
    let mut too_long = Vec::new();
    for (name, duration_ms) in durations_ms {
        let line = format!("{:.1} s: {}", duration_ms / 1e3, name.as_ref());
        println!("{line}");
        if duration_ms / 1e3 > max_s {
            too_long.push(line);
        }
    }
    assert!(too_long.is_empty(), "longer than {max_s} s: {too_long:?}");
}

#[test]
fn every_break_it_story_is_recognized_from_its_text() {
    for rule in Rule::all() {
        let reopen = |story: &RuleStory| new_run(Scenario::parse(&story.text()).unwrap());
        let broken = RuleStory::broken(rule).unwrap();
        let forbidden = forbidden_step(&reopen(&broken)).unwrap_or_else(|| panic!("{rule:?}"));
        assert_eq!(repaired_rule(&broken.text(), &reopen(&broken)), None);

        let repaired = RuleStory::repaired(reopen(&broken).scenario(), rule);
        let run = reopen(&repaired);
        assert_eq!(repaired_rule(&repaired.text(), &run), Some(rule));
        let prevented = prevented_step(&run, rule).unwrap_or_else(|| panic!("{rule:?}"));
        assert_eq!(prevented.sentence, forbidden.sentence);
    }
}

#[test]
fn the_first_recommended_story_ends_after_a_few_split_votes() {
    let story = RuleStory::broken(Rule::find("random-timeouts").unwrap()).unwrap();
    let mut film = Film::new(new_run(story.scenario), story.start);
    film.play_to(story.stop);
    assert_eq!(film.pacer.failed_elections(), 3);
}

#[test]
fn the_first_screen_has_a_new_leader_within_six_seconds() {
    for offset_us in (0..50_000).step_by(10_000) {
        let mut film = Film::new(introduction::run(), introduction::READY.after_us(offset_us));
        for action in introduction::first_crash() {
            film.perform(action);
        }
        assert_within(6.0, &[("crash to leader", film.watch_for(LabelKind::Win))]);
    }
}

#[test]
fn a_write_in_explore_succeeds_within_six_seconds() {
    let mut film = Film::new(new_cluster(DEFAULT_SERVERS).run, ms(600));
    film.act("write x=4");
    assert_within(6.0, &[("write", film.watch_for(LabelKind::ClientResult))]);
}

/// Returns the time that each press of Next plays for.
fn steps_ms(name: &str, text: &str) -> Vec<(String, f64)> {
    let mut film = Film::of(text, ms(0));
    let steps = Steps::find(&film.run, Clip::default());
    let mut durations_ms = Vec::new();
    while let Some(hold) = steps.next(film.run.moment(), u64::MAX) {
        let (moment, time) = (hold.moment, Time(hold.time_us));
        film.pacer.skip_reading();
        let name = format!("{name}, step {}", steps.position(moment, u64::MAX));
        durations_ms.push((name, film.play_to(Stop::Event { moment, time })));
    }

    // A scenario opens at its first caption.
    durations_ms.into_iter().skip(1).collect()
}

#[test]
fn steps_of_chapters_and_examples_are_short() {
    for (folder, max_s) in [(CHAPTERS, 15.0), (EXAMPLES, 35.0)] {
        let steps = folder
            .names()
            .flat_map(|name| steps_ms(name, folder.get(name).unwrap()));
        assert_within(max_s, &steps.collect::<Vec<_>>());
    }
}

#[test]
fn an_application_plays_for_14_seconds() {
    for name in CRDT.names() {
        let scenario = Scenario::parse(CRDT.get(name).unwrap()).unwrap();
        let plan = Plan {
            speed: Speed::for_scenario(&scenario),
            ..Plan::to(Stop::Time(scenario.until))
        };
        let duration_ms = Film::new(new_run(scenario), ms(0)).play(plan, |_| false);
        assert!(
            (duration_ms - 14_000.0).abs() < 1.0,
            "{name}: {duration_ms}"
        );
    }
}

#[test]
fn a_repaired_story_ends_with_a_working_leader_if_its_faults_allow_one() {
    let mut failures = Vec::new();
    for rule in Rule::all() {
        let story = RuleStory::repaired(&RuleStory::broken(rule).unwrap().scenario, rule);
        let mut run = new_run(story.scenario);
        run.seek_time(story.stop.time());

        let timeline = TimelineBuilder::default().update(&run, 0);
        let hatched = timeline.downtime.last().map_or(0.0, |outage| outage.end);
        if run.downtime().outage_start().is_some() {
            run.seek_time(story.stop.time().after_us(500_000));
            if run.downtime().outage_start().is_none() {
                failures.push(format!("{} ends just before a leader works", rule.name()));
            }
        } else if hatched > 0.9 * WIDTH {
            failures.push(format!("{} hardly shows its working leader", rule.name()));
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn a_repaired_story_that_draws_a_leader_does_not_end_on_an_outage_alone() {
    let mut failures = Vec::new();
    for rule in Rule::all() {
        let story = RuleStory::repaired(&RuleStory::broken(rule).unwrap().scenario, rule);
        let end = story.stop.time();
        let mut run = new_run(story.scenario);
        run.seek_time(end);
        if run.world().leader().is_none() {
            continue;
        }

        let timeline = TimelineBuilder::default().update_to(&run, 0, end.0);
        for width in (100..=1_200).step_by(10) {
            let bar = track_svg::draw(&timeline, f64::from(width), &[]);
            if bar.contains(">no working leader<") && !bar.contains(">term ") {
                failures.push(format!("{} at {width} px", rule.name()));
                break;
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn an_attack_plays_for_less_than_a_minute() {
        for name in ATTACKS.names() {
            let mut film = Film::of(ATTACKS.get(name).unwrap(), ms(0));
            let end = Stop::End(Position::at(film.run.scenario().until));
            assert_within(60.0, &[(name, film.play_to(end))]);
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn no_break_it_story_takes_more_than_30_seconds() {
        let mut durations_ms = Vec::new();
        for rule in Rule::all() {
            let broken = RuleStory::broken(rule).unwrap();
            let repaired = RuleStory::repaired(&broken.scenario, rule);
            assert!(broken.fails && !repaired.fails, "{}", rule.name());

            let step = forbidden_step(&new_run(broken.scenario.clone()));
            let decisive = Time(step.unwrap().time_us);
            for (story, state) in [(broken, "off"), (repaired, "on")] {
                let name = format!("rule {} {state}, from {:?}", rule.name(), story.start);
                assert!(story.start <= decisive, "{name} skips the decisive step");

                let mut run = new_run(story.scenario);
                run.seek_time(story.start);
                let mut film = Film::new(run, story.start);
                film.pacer.skip_reading();
                durations_ms.push((name, film.play_to(story.stop)));
            }
        }
        assert_within(30.0, &durations_ms);
    }
}
