//! Tests that commands can be found by common search terms and that offered commands succeed.

use super::*;
use crate::command_name;
use crate::i18n;
use crate::run_of;
use crate::t;

fn everything(text: &str) -> Vec<Offer> {
    all(&run_of(text, 1_000_000), Selection::Nothing, |_| Vec::new())
}

#[test]
fn things_are_found_by_what_people_call_them() {
    let all = everything("servers 3\nclient pause 20ms\nat 900ms crash 2\n");
    let first = |typed: &str| {
        found(&all, typed)
            .into_iter()
            .next()
            .map(|offer| offer.name)
    };
    for (typed, named) in [
        ("partition", command_name!("command-partition")),
        ("RECONNECT ALL", command_name!("command-reconnect")),
        ("seed", command_name!("command-other-timing")),
        ("prevote", command_name!("command-options")),
    ] {
        assert_eq!(first(typed).as_deref(), Some(named.name), "{typed}");
    }
    let restart = found(&all, "restart 2");
    let is_restart = |offer: &Offer| matches!(&offer.command, Command::Act(actions) if actions[0].to_string() == "restart 2");
    assert!(restart.iter().any(is_restart), "{restart:?}");
    for typed in [
        "two leaders",
        "stale read",
        "lost write",
        "stuck",
        "power loss",
    ] {
        let rules = found(&all, typed);
        let rule = rules.iter().find(|offer| offer.kind == Kind::BreakIt);
        assert!(rule.is_some(), "{typed}");
        let plays = |offer: &Offer| matches!(offer.command, Command::Scenario(_));
        assert!(rules.iter().any(plays), "{typed}");
        assert_ne!(rules[0].kind, Kind::Do, "{typed}");
    }
    let cuts = |offer: &Offer| offer.name == t!("command-partition");
    assert!(found(&all, "split brain").iter().any(cuts));
    assert_eq!(first("stuck").as_deref(), Some("Why does nothing happen?"));
    for typed in [
        "kill",
        "crash",
        "stop",
        "disconnect",
        "partition",
        "freeze",
        "reboot",
        "heal",
    ] {
        let first = found(&all, typed).into_iter().next();
        assert!(first.is_none_or(|first| first.kind == Kind::Do), "{typed}");
    }
    let typed = found(&all, "partition 1 | 2 3");
    assert_eq!(typed[0].name, "partition 1 | 2 3");
    assert!(found(&all, "no such thing").is_empty());
}

#[test]
fn the_field_speaks_english_in_every_language() {
    i18n::set_language(i18n::Language::German);
    let all = everything("servers 3\n");
    for typed in ["stale read", "veraltete Antwort", "one candidate per term"] {
        let is_rule = |offer: &Offer| offer.kind == Kind::BreakIt;
        assert!(found(&all, typed).iter().any(is_rule), "{typed}");
    }
    i18n::set_language(i18n::Language::English);
}

#[test]
fn keys_are_told_apart_wherever_they_work() {
    let run = run_of("servers 3\nclient pause 20ms\n", 1_000_000);
    let leader = run.world().leader().unwrap();
    let flight = run.world().flights().next().unwrap().id;
    for selection in [
        Selection::Nothing,
        Selection::Server(leader),
        Selection::Link(ServerId(1), ServerId(2)),
        Selection::Message(flight),
        Selection::Client(0),
    ] {
        let verbs = verbs(run.world(), selection);
        assert!(verbs.len() <= 4, "{verbs:?}");
        let mut keys: Vec<&str> = verbs.iter().map(|offer| offer.key).collect();
        keys.retain(|key| !key.is_empty());
        let count = keys.len();
        keys.sort_unstable();
        keys.dedup();
        assert_eq!(keys.len(), count, "{verbs:?}");
    }
    let always = always();
    let mut keys: Vec<&str> = always.iter().map(|offer| offer.key).collect();
    keys.retain(|key| !key.is_empty());
    let count = keys.len();
    keys.sort_unstable();
    keys.dedup();
    assert_eq!(keys.len(), count);
}

#[test]
fn what_is_offered_can_be_done() {
    let text = "servers 3\nclient pause 20ms\nat 900ms crash 2\nat 900ms pause 3\n";
    let run = run_of(text, 1_000_000);
    for id in 1..=3 {
        for offer in verbs(run.world(), Selection::Server(ServerId(id))) {
            let Command::Act(actions) = &offer.command else {
                continue;
            };
            let mut run = run.fork();
            let now = run.world().now();
            for action in actions {
                let event = run.act(now, action.clone()).unwrap();
                let done = matches!(
                    &event.kind,
                    raftworks_sim::EventKind::Acted { skipped: None, .. }
                );
                assert!(done, "{}: {action}", offer.name);
            }
        }
    }
}

#[test]
fn nothing_can_be_done_to_a_message_that_has_arrived() {
    let mut run = crate::run_of("servers 3\nat 1ms campaign 1\n", 6_000);
    let message = Selection::Message(run.world().flights().next().unwrap().id);
    assert_eq!(verbs(run.world(), message).len(), 4);
    run.seek_time(raftworks_sim::Time(100_000));
    assert_eq!(verbs(run.world(), message).len(), 0);
}
