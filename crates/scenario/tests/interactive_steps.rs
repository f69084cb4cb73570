//! Tests for the interactive parts of a scenario: showing captions, asking the user to predict an
//! outcome or to act on a server, and letting the user take over from the script.

use std::sync::Arc;

use raftworks_scenario::{Caption, CaptionTopic, MarkKind, Run, Scenario, parse_action};
use raftworks_sim::{Action, Author, EventKind, Selector, ServerId, Time};

use crate::export::assert_replays;

fn run_of(text: &str) -> Run {
    let scenario = Scenario::parse(text).unwrap_or_else(|error| panic!("{error}:\n{text}"));
    let seed = scenario.seed;
    Run::new(Arc::new(scenario), seed)
}

/// Runs until `until` and returns the captions shown, each of which is a separate event.
fn captions_until(run: &mut Run, until: Time) -> Vec<Caption> {
    let mut captions = Vec::new();
    while let Some(event) = run.next_event_by(until) {
        if matches!(event.kind, EventKind::Narrated) {
            let caption = run.world().caption().expect("something was said");
            assert_eq!(caption.time, run.world().now());
            captions.push(caption.clone());
        }
    }
    captions
}

fn texts(captions: &[Caption]) -> Vec<&str> {
    captions.iter().map(|caption| &*caption.text).collect()
}

/// Steps until the scenario invites the user to act.
fn run_to_invitation(run: &mut Run) {
    while run.world().invitation().is_none() {
        run.step_forward().expect("an invitation comes");
    }
}

/// Performs a user action just before the next event.
fn act(run: &mut Run, action: &str) {
    let time = run.next_time().expect("the run goes on");
    run.act(time, parse_action(action).expect("an action"));
}

fn up(run: &Run) -> Vec<ServerId> {
    run.world().resolve(&Selector::Up)
}

/// Captions with the same time appear one after another, each before the step that follows it.
#[test]
fn every_caption_is_a_separate_event() {
    let mut run = run_of(
        "servers 3\nseed 4\nat 0s say \"A\"\nthen say \"B\"\nat 1s name leader as old\n\
         then say \"C\"\nthen crash old\nthen say \"D\"\nat 1s say \"E\"\n",
    );
    assert_eq!(texts(&captions_until(&mut run, Time(999_999))), ["A", "B"]);

    run.step_forward();
    let said = run.world().caption().map(|caption| &*caption.text);
    assert_eq!((said, up(&run).len()), (Some("C"), 3));

    let event = run.step_forward().expect("the crash");
    assert!(matches!(event.kind, EventKind::Acted { .. }), "{event:?}");

    assert_eq!(
        texts(&captions_until(&mut run, Time(1_000_000))),
        ["D", "E"]
    );
}

#[test]
fn captions_carry_their_topic_bet_and_winners() {
    let mut run = run_of(
        "servers 5\nseed 3\nwhen leader say \"A\" about timers bet leader\nthen say \"B\"\n\
         then ask \"C\" about logs right \"1\" wrong \"2\" because \"3\"\nthen takeaway \"D\"\n",
    );
    let captions = captions_until(&mut run, Time(1_000_000));
    assert_eq!(texts(&captions), ["A", "B", "C", "D"]);

    let about: Vec<_> = captions.iter().map(|caption| caption.about).collect();
    assert_eq!(
        about,
        [
            Some(CaptionTopic::ElectionTimer),
            None,
            Some(CaptionTopic::Logs),
            None
        ]
    );

    assert_eq!(captions[0].bet.as_ref().unwrap().winners, Selector::Leader);
    assert_eq!(captions[0].bet_choices.len(), 5);
    let leader: Vec<_> = run.world().leader().into_iter().collect();
    let winners: Vec<_> = captions.iter().map(|caption| &*caption.winners).collect();
    assert_eq!(winners, [&[], &*leader, &[], &[]]);

    assert!(captions[2].question.is_some() && captions[3].is_takeaway && !captions[2].is_takeaway);
}

#[test]
fn a_bet_offers_only_the_running_servers_that_it_lists() {
    let mut run = run_of(
        "at 0s crash 2\nthen say \"A\" outline 1 2 outline down bet 1 3 among 2 3 4 because \"Why\"\n\
         then say \"B\" bet 2 among down\n",
    );
    let captions = captions_until(&mut run, Time(1_000));

    let ids =
        |servers: &[raftworks_sim::ServerId]| servers.iter().map(|id| id.0).collect::<Vec<_>>();
    let outlines: Vec<_> = captions[0]
        .outlines
        .iter()
        .map(|outline| ids(outline))
        .collect();
    assert_eq!(outlines, [vec![1, 2], vec![2]]);

    assert_eq!(ids(&captions[0].bet_choices), [3, 4]);
    assert_eq!(ids(&captions[1].winners), [3]);
    let decided = captions[1].decided_bet.as_ref().unwrap();
    assert_eq!(decided.explanation.as_deref(), Some("Why"));
    assert_eq!(captions[1].bet, None);
}

const WITH_INVITATIONS: &str = "servers 5\nseed 3\nuntil 2s\nwhen leader name leader as old\n\
     then say \"Crash a follower.\"\nthen invite crash followers\nthen say \"Gone.\"\n\
     then after 100ms invite write x=1 to old\nthen when reply takeaway \"Done.\"\n";

/// If the user ignores an invitation, the scenario performs the action itself, as it does in the
/// CLI.
#[test]
fn ignored_invitation_runs_the_scripted_action() {
    let mut run = run_of(WITH_INVITATIONS);
    run_to_invitation(&mut run);

    let leader = run.world().leader().expect("a leader");
    let invitation = run.world().invitation().expect("an invitation");
    assert_eq!(invitation.action, parse_action("crash followers").unwrap());
    let others: Vec<_> = up(&run).into_iter().filter(|id| *id != leader).collect();
    assert_eq!(invitation.servers, others);

    let event = run.step_forward().expect("its own line");
    let EventKind::Acted { action, author, .. } = &event.kind else {
        panic!("{event:?}");
    };
    assert_eq!(*author, Author::Scenario);
    assert_eq!(*action, Action::Crash(Selector::Server(others[0])));
    assert_eq!(up(&run).len(), 4);

    assert_eq!(
        texts(&captions_until(&mut run, Time(2_000_000))),
        ["Gone.", "Done."]
    );
}

/// The user can choose any of the selected servers, and the script then continues.
#[test]
fn accepted_invitation_replaces_the_scripted_action() {
    let mut run = run_of(WITH_INVITATIONS);
    run_to_invitation(&mut run);
    let moment = run.moment();
    let invitation = run.world().invitation().unwrap();

    for &server in &invitation.servers {
        run.seek(moment);
        let now = run.world().now();
        run.act(now, invitation.action.clone().with_target(server));
        assert_eq!(run.world().invitation(), None);
        assert!(!up(&run).contains(&server));

        run_to_invitation(&mut run);
        assert_eq!(up(&run).len(), 4, "the script left its own line out");

        // The client already considers `old` the leader, so the write needs no explicit target.
        assert!(
            run.world()
                .fulfills_invitation(&parse_action("write y=7").unwrap())
        );
        act(&mut run, "write y=7");
        assert_eq!(texts(&captions_until(&mut run, Time(2_000_000))), ["Done."]);

        let mut again = Run::replay(
            Arc::clone(run.scenario()),
            run.seed(),
            run.actions().to_vec(),
        );
        again.seek(run.moment());
        assert_eq!(again.world().digest(), run.world().digest());

        assert_replays(WITH_INVITATIONS, &run);
    }
}

/// An unrelated action does not count as accepting the invitation.
#[test]
fn unrelated_action_does_not_accept_the_invitation() {
    let mut run = run_of(WITH_INVITATIONS);
    run_to_invitation(&mut run);
    let moment = run.moment();
    let leader = run.world().leader().expect("a leader");
    let first = run.world().invitation().unwrap().servers[0];

    for action in [
        format!("crash {leader}"),
        format!("pause {first}"),
        format!("restart {first}"),
        "crash followers".to_owned(),
        "write x=1".to_owned(),
    ] {
        run.seek(moment);
        assert!(
            !run.world()
                .fulfills_invitation(&parse_action(&action).unwrap())
        );
        act(&mut run, &action);

        // The script reaches its next caption, which no longer describes the run.
        let mut later = run.clone();
        while later.next_event_by(run.world().now()).is_some() {}
        let reached = later.world().caption_count() - run.world().caption_count();
        assert_eq!(reached, 1, "{action}");
        assert!(later.world().caption().is_none(), "{action}");
    }

    let nothing_to_ask = run_of("servers 3\nat 0s invite restart down\nthen say \"A\"\n");
    assert_eq!(nothing_to_ask.world().invitation(), None);
}

#[test]
fn multi_server_invitation_accepts_only_matching_actions() {
    for (invited, good, bad) in [
        ("heal", "heal", "partition 1 | 2"),
        ("cut 1 -> 2", "cut 1 -> 2", "cut 2 -> 1"),
        ("partition 1 2 | rest", "partition 3 | 1 2", "isolate 1"),
        (
            "switch pre-vote on",
            "switch pre-vote on",
            "switch heartbeat 20ms",
        ),
    ] {
        let mut run = run_of(&format!(
            "servers 3\nat 0s cut 2 -> 3\nthen invite {invited}\nthen say \"A\"\n"
        ));
        run.step_forward();

        let invites = |action: &str| {
            run.world()
                .fulfills_invitation(&parse_action(action).unwrap())
        };
        assert_eq!((invites(good), invites(bad)), (true, false), "{invited}");
    }
}

/// After a takeover, the script performs no actions and shows no captions, including in replays and
/// exports.
#[test]
fn take_over_stops_the_script() {
    let text = "servers 3\nseed 3\nuntil 2s\nwhen leader say \"A\"\nthen after 100ms crash leader\n\
                then say \"B\"\nwhen step-down say \"C\"\nat 1500ms restart all\n";
    let mut run = run_of(text);
    assert_eq!(texts(&captions_until(&mut run, Time(250_000))), ["A"]);

    let mut alone = run.fork();
    assert_eq!(texts(&captions_until(&mut alone, Time(2_000_000)))[0], "B");

    act(&mut run, "take-over");
    assert!(run.world().caption().is_none());

    act(&mut run, "crash 1");
    assert!(captions_until(&mut run, Time(2_000_000)).is_empty());
    assert_eq!(up(&run), [2, 3].map(ServerId));
    let said = run.marks().filter(|mark| mark.kind == MarkKind::Caption);
    assert_eq!(
        said.count(),
        1,
        "a text that is taken back is none that was said"
    );

    let mut again = Run::replay(
        Arc::clone(run.scenario()),
        run.seed(),
        run.actions().to_vec(),
    );
    again.seek(run.moment());
    assert_eq!(again.world().digest(), run.world().digest());

    assert_replays(text, &run);
}

/// A link can bring an action without the `take-over` that the playground would have added.
#[test]
fn only_an_uninvited_action_ends_the_captions() {
    let text = "servers 3\nuntil 2s\nat 500ms say \"A\"\nthen invite crash 1\nat 1s say \"B\"\n";
    for (line, is_invited) in [("crash 1", true), ("crash 2", false), ("write x=1", false)] {
        let mut run = run_of(text);
        while run.world().caption().is_none() {
            run.step_forward();
        }
        let departure = (!is_invited).then_some(run.moment());

        act(&mut run, line);
        assert_eq!(run.world().caption().is_some(), is_invited, "{line}");
        run.seek_time(Time(1_500_000));
        assert_eq!(run.world().caption().is_some(), is_invited, "{line}");

        run.seek(0);
        assert_eq!(run.world().departure(), None, "{line}");
        let unplayed = Run::replay(
            Arc::clone(run.scenario()),
            run.seed(),
            run.actions().to_vec(),
        );
        assert_eq!(run.departure(), departure, "{line}");
        assert_eq!(unplayed.is_as_written(), line != "write x=1", "{line}");
    }
}
