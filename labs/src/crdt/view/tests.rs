//! Tests of the CRDT lab's captions, tables and drawing.

use super::*;
use crate::t;
use raftworks_view::i18n::{LANGUAGES, Language, set_language};

fn outcome(app: App) -> Outcome {
    let scenario = app.scenario().unwrap();
    let seed = scenario.seed;
    play(app, Run::new(scenario, seed))
}

fn at(outcome: &Outcome, ms: u64) -> WorldsView {
    view(outcome, Time(ms * 1_000))
}

fn cells(row: &Row) -> [&str; 2] {
    row.cells.each_ref().map(|fact| fact.text.as_str())
}

#[test]
fn an_account_is_told_step_by_step() {
    let outcome = outcome(App::Bank);
    assert_eq!(cues(&outcome).len(), 4);
    let before = at(&outcome, 1_000);
    assert!(before.headline.starts_with("There are 100") && !before.is_cut);
    assert_eq!(
        cells(&before.rows[2]),
        ["100\u{a0}€"; 2],
        "nobody has asked yet"
    );
    let cut = at(&outcome, 2_300);
    assert_eq!((cut.headline, cut.is_cut), ("The network is cut.", true));
    let harm = at(&outcome, 4_500);
    assert!(harm.headline.contains("twice"), "{}", harm.headline);
    assert_eq!(cells(&harm.rows[0]), ["waits", "gets 80\u{a0}€"]);
    assert_eq!(cells(&harm.rows[1]), ["gets 80\u{a0}€"; 2]);
    let bad = |world: &WorldView| world.sides.iter().flatten().filter(|it| it.is_bad).count();
    assert_eq!(
        harm.worlds.each_ref().map(bad),
        [0, 3],
        "one side paid what was gone"
    );
    let after = at(&outcome, 5_900);
    assert_eq!(after.rows[0].cells[0].text, "waited, then refused");
    assert_eq!(cells(&after.rows[2]), ["20\u{a0}€", "\u{2212}60\u{a0}€"]);
    assert!(after.is_over && after.rows[2].cells[1].is_bad && !after.rows[2].cells[0].is_bad);
}

#[test]
fn each_application_ends_with_its_lesson_in_every_language() {
    for app in ORDER {
        let outcome = outcome(app);
        let lessons = LANGUAGES.map(|language| {
            set_language(language);
            let view = at(&outcome, 9_900);
            set_language(Language::English);
            assert!(view.is_over, "{app:?}");
            let is_right = view.worlds[1].sides.iter().flatten().all(|it| !it.is_bad);
            assert_eq!(
                is_right,
                matches!(app, App::Likes | App::Seats | App::Cart),
                "{app:?}"
            );
            view.more
        });
        assert_ne!(lessons[0], lessons[1]);
    }
}

#[test]
fn the_picture_has_all_servers_in_both_worlds() {
    let outcome = outcome(App::Bank);
    let view = at(&outcome, 4_500);
    for size in [(816.0, 656.0), (360.0, 420.0)] {
        let drawn = draw(&view, size).drawing;
        assert_eq!(drawn.matches("class=\"purse").count(), 10);
        assert_eq!(drawn.matches("class=\"divides\"").count(), 2);
        assert!(!drawn.contains("NaN") && !drawn.contains("inf"));
    }
    assert_eq!(draw(&view, (0.0, 0.0)).drawing, "");
}

/// The lab adapts to the cluster that the user was last running, so try that of every built-in
/// scenario.
#[test]
fn each_lesson_comes_out_on_the_cluster_of_each_scenario() {
    for file in raftworks_view::scenarios::LIST {
        let own = crate::run_of(file.text(), 1_000_000);
        for app in [App::Bank, App::Likes] {
            let run = Run::new(Arc::new(app.on(own.world()).expect(file.key)), 1);
            let view = at(&super::outcome(&run).expect(file.key), 3_600_000);
            assert_eq!(view.more, words::app_words(app).lesson, "{}", file.key);
            assert!(view.is_over && !draw(&view, (360.0, 420.0)).drawing.contains("NaN"));
        }
    }
}

#[test]
fn another_scenario_is_told_as_it_goes() {
    let of = |text: &str| super::outcome(&crate::run_of(&format!("application bank\n{text}"), 0));
    let clients = [1, 3, 5]
        .map(|id| format!("client near {id} pause 3s\n"))
        .concat();
    let three = format!("{clients}until 5s\nat 1s partition 1 2 | 3 4 | 5\n");
    assert_eq!(
        at(&of(&three).unwrap(), 9_000).headline,
        t!("crdt-rule-broken")
    );
    let end = at(&of(&(three + "at 4s heal")).unwrap(), 9_000);
    assert_eq!(
        (end.headline, end.conflicts.len()),
        (t!("crdt-rule-broken"), 2)
    );
    assert!(end.more.ends_with("overdrew the account."), "{}", end.more);
    assert_eq!(cells(&end.verdicts[0]), ["yes", "no"]);
    assert_eq!(
        at(&of("servers 1").unwrap(), 0).headline,
        t!("crdt-same-requests")
    );
    assert_eq!(of("client every 1ms\nuntil 3600s"), None);
}
