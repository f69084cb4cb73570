//! Tests of the quorum lab's answers and of the actions behind its buttons.

use super::*;
use crate::run_of;
use raftworks_sim::{Action, Run, Selector, ServerId};
use raftworks_view::page::Change;

fn ids(ids: impl IntoIterator<Item = u64>) -> Vec<ServerId> {
    ids.into_iter().map(ServerId).collect()
}

fn asked(run: &Run, asked: &Asked) -> LabView {
    lab(run.world(), asked, &Known::default())
}

fn without(text: &str, servers: &[u64]) -> LabView {
    let servers = ids(servers.iter().copied());
    let turned = Turned {
        servers,
        ..Turned::default()
    };
    asked(&run_of(text, 2_000_000), &Asked::Failures(turned))
}

/// Returns the actions that `button` applies to the cluster.
fn actions(button: &Button) -> &[Action] {
    match &button.command {
        Command::Act(actions) => actions,
        other => panic!("{other:?}"),
    }
}

#[test]
fn it_says_how_many_may_fail() {
    let headline = |turned: &[u64]| without("servers 5\n", turned).headline;
    assert_eq!(headline(&[]), "Any two of five may fail.");
    assert_eq!(
        headline(&[1]),
        "One is off. One more may fail, whichever it is."
    );
    assert_eq!(
        headline(&[3, 5]),
        "Two are off. Now each of the others is needed."
    );
    assert_eq!(headline(&[1, 2, 3]), "Nobody can lead any more.");
    assert_eq!(
        without("servers 2\n", &[]).headline,
        "None may fail: each of them is needed."
    );
}

#[test]
fn who_is_down_can_be_put_back() {
    let text = "servers 3\nat 1s crash 3\n";
    let now = without(text, &[]);
    assert_eq!(now.picture.off, ids([3]));
    assert_eq!(now.picture.together, [ids([1, 2])]);
    let back = without(text, &[3]);
    assert_eq!(back.headline, "Any one of three may fail.");
    let restart = Action::Restart(Selector::Server(ServerId(3)));
    assert_eq!(actions(&back.others[0]), [restart]);
}

#[test]
fn links_are_cut_in_thought_one_way_too() {
    let run = run_of("servers 3\n", 2_000_000);
    let leader = run.world().leader().unwrap().0;
    let [a, b] = [1, 2, 3]
        .into_iter()
        .filter(|id| *id != leader)
        .collect::<Vec<_>>()[..]
    else {
        panic!("two follow");
    };
    let tapped = |times: usize, ends: [(u64, u64); 2]| {
        let mut imagined = Asked::default();
        for (a, b) in ends {
            let link = raftworks_view::Selection::Link(ServerId(a.min(b)), ServerId(a.max(b)));
            (0..times).for_each(|_| imagined.tap(link));
        }
        asked(&run, &imagined)
    };
    // A cut in either direction stops the leader from exchanging messages with its followers.
    for times in 1..=3 {
        let view = tapped(times, [(leader, a), (leader, b)]);
        assert_eq!(
            view.headline,
            format!("Now servers {a} and {b} are needed.")
        );
        assert!(view.more.starts_with("Only servers"), "{}", view.more);
    }
    assert_eq!(tapped(4, [(leader, a), (leader, b)]).picture.links, []);
    // Cut only the link between the two followers. Clicking it twice leaves one direction cut.
    let view = tapped(1, [(a, b), (a, b)]);
    assert_eq!(view.picture.links.len(), 1);
}

#[test]
fn to_count_only_those_that_run_makes_two_leaders() {
    let nobody = without("servers 5\n", &[3, 4, 5]);
    let recount = nobody.others.last().unwrap();
    let Command::Page(Change::Lab(state)) = &recount.command else {
        panic!("{recount:?}");
    };
    let question = state.parameters.downcast_ref().unwrap();
    let view = asked(&run_of("servers 5\n", 2_000_000), question);
    assert_eq!(view.headline, "Two lead at once.");
    assert_eq!(view.picture.together, [ids([1, 2]), ids([3, 4])]);
    assert!(view.picture.is_wrong && view.picture.off.is_empty());
    assert!(
        matches!(view.main.unwrap().command, Command::TakeAway(rule) if rule.name() == "strict-majority")
    );
}

#[test]
fn quorums_that_are_too_small_are_named() {
    let run = run_of("servers 5\n", 2_000_000);
    let view = |election, commit| asked(&run, &Asked::Sizes(Quorums { election, commit }));
    let two = view(2, 2);
    assert!(
        two.more
            .contains("servers 1 and 2, the other by servers 3 and 4"),
        "{}",
        two.more
    );
    let lost = view(3, 2);
    assert_eq!(lost.headline, "A leader may lack a write.");
    assert_eq!(lost.picture.together, [ids([1, 2, 3]), ids([4, 5])]);
    let safe = view(4, 2);
    assert_eq!(safe.headline, "Any one of five may fail.");
    assert_eq!(
        actions(safe.main.as_ref().unwrap())[0].to_string(),
        "quorums 4 2"
    );
    assert_eq!(view(3, 3).main, None);
}

#[test]
fn the_steps_are_gone_in_the_readers_cluster() {
    let mut run = run_of("servers 5\nmembers 1 2 3\n", 2_000_000);
    let question = Asked::Members {
        wanted: ids(1..=5),
        way: Way::OneByOne,
    };
    let known = Known::default();
    let mut done = Vec::new();
    for _ in 0..100 {
        let view = lab(run.world(), &question, &known);
        let Some(next) = &view.main else {
            assert_eq!(view.headline, "Five servers decide.");
            break;
        };
        if view.waits.is_none() {
            done.push(next.label.clone());
            let now = run.world().now();
            run.act(now, actions(next)[0].clone());
        }
        run.seek_time(raftworks_sim::Time(run.world().now().0 + 50_000));
    }
    let steps = [
        "Send servers 4 and 5 the log",
        "Add server 4",
        "Add server 5",
    ];
    assert_eq!(done, steps);
}

#[test]
fn a_step_says_what_it_tolerates() {
    let run = run_of("servers 5\n", 2_000_000);
    let view = |last| {
        let wanted = ids(1..=last);
        let way = Way::OneByOne;
        asked(&run, &Asked::Members { wanted, way })
    };
    let three = view(3);
    assert_eq!(three.headline, "Two steps to go.");
    assert_eq!(three.more, "At any time, any one may fail.");
    let Facts::Steps { steps, .. } = three.facts else {
        panic!("no steps");
    };
    assert_eq!(steps[0].warning, Some("fewer than before"));
    assert_eq!(
        (&*steps[1].tolerates, steps[1].warning),
        ("any one may fail", None)
    );
    assert_eq!(view(0).headline, "Not like this.");
}

#[test]
fn a_fourth_server_makes_it_worse() {
    let outages = outages(0.01);
    let lengths: Vec<&str> = outages.iter().map(|it| it.length.as_str()).collect();
    assert_eq!(lengths, ["2.6 h", "5.2 h", "5 min", "10 min", "11 s"]);
    let longer: Vec<Option<u64>> = outages.iter().map(|it| it.longer_than).collect();
    assert_eq!(longer, [None, Some(3), None, Some(5), None]);
}

#[test]
fn what_would_be_better_can_be_done() {
    let advised = |text: &str| advised(run_of(text, 2_000_000).world(), 0.01);
    let (labels, button) = advised("servers 4\n").unwrap();
    assert!(
        labels.ends_with("works 99.9702 % of the time instead of 99.9408 %."),
        "{labels}"
    );
    assert!(actions(&button)[0].to_string().starts_with("remove "));
    let (labels, button) = advised("servers 5\nmembers 1 2 3\n").unwrap();
    assert!(
        labels.starts_with("With servers 4 and 5, any two may fail"),
        "{labels}"
    );
    assert!(matches!(
        button.command,
        Command::Page(Change::Lab(state)) if matches!(state.parameters.downcast_ref(), Some(Asked::Members { .. }))
    ));
    assert_eq!(advised("servers 5\n"), None);
}

#[test]
fn where_the_servers_are_decides_who_should_lead() {
    let near = asked(&run_of("servers 5\n", 2_000_000), &Asked::Leader);
    assert_eq!(near.headline, "It does not matter who leads.");
    assert!(near.main.is_none() && near.picture.labels.len() == 5);
    let far = "servers 3\nlatency 2ms\nlink 1 <-> 2 latency 40ms\nlink 1 <-> 3 latency 40ms\n\
               server 2 campaign off\nserver 3 campaign off\n";
    let view = asked(&run_of(far, 2_000_000), &Asked::Leader);
    assert_eq!(view.headline, "Server 2 should lead.");
    let [Action::Transfer { to, .. }] = actions(view.main.as_ref().unwrap()) else {
        panic!("{view:?}");
    };
    assert_eq!(*to, Selector::Server(ServerId(2)));
    let down = "servers 3\nat 1s crash 1\nat 1s crash 2\n";
    let view = asked(&run_of(down, 2_000_000), &Asked::Leader);
    assert_eq!(view.headline, "Nobody can lead any more.");
}
