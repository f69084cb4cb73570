//! Tests for the effects of controls, with both preset and typed values, and for their hints.

use std::collections::BTreeSet;

use raftworks_sim::scenario::parse_action;
use raftworks_sim::{Action, Run, ServerId};

use super::*;
use crate::run_of;

const SERVER: Selection = Selection::Server(ServerId(1));
const LINK: Selection = Selection::Link(ServerId(1), ServerId(2));

/// Returns the controls of every possible selection, and those of the Raft options.
fn offered(run: &Run) -> Vec<Control> {
    let world = run.world();
    let mut selections = vec![Selection::Nothing, Selection::Cluster, LINK];
    selections.extend(ids(world).map(Selection::Server));
    selections.extend(world.flights().map(|flight| Selection::Message(flight.id)));
    selections.extend((0..world.clients().len() as u32).map(Selection::Client));
    let groups = selections.into_iter().flat_map(|selection| {
        let scopes = SCOPES.into_iter();
        scopes.flat_map(move |scope| controls(run, selection, scope))
    });
    let all = groups.flat_map(|group| group.controls);
    all.chain(of_options(run)).collect()
}

fn of_options(run: &Run) -> Vec<Control> {
    let groups = options(run.world()).into_iter();
    let views = groups.flat_map(|(_, views)| views);
    views.map(|view| view.control).collect()
}

fn effects(control: &Control) -> Vec<Effect> {
    match &control.input {
        Input::Button(effect) | Input::Checkbox { toggle: effect, .. } => vec![effect.clone()],
        _ => {
            let choices = control.choices().iter();
            choices.map(|choice| choice.effect.clone()).collect()
        }
    }
}

/// Returns runs that, between them, offer every control.
fn clusters() -> Vec<Run> {
    let text =
        "servers 5\nmembers 1 2 3 4\nseed 3\nclient pause 20ms\nclient every 50ms reads 50%\n";
    [
        (text, ""),
        (
            "servers 3\nseed 3\nclient pause 10ms\n",
            "crash 2 | pause 3 | clog 1 -> 2 | cut 2 -> 1 | backup 1 | clock 1 ahead 5ms",
        ),
        (
            "servers 4\nseed 3\nmembers 1 2 3 learners 4\noption catch-up off\n",
            "add witness 4 | wipe 2 | restart 2",
        ),
    ]
    .into_iter()
    .map(|(text, actions)| {
        let mut run = run_of(text, 1_000_000);
        act(&mut run, actions);
        let until = raftworks_sim::Time(run.world().now().0 + 400_000);
        run.seek_time(until);
        let first = run.world().flights().next().map(|flight| flight.id);
        if let Some(first) = first {
            let now = run.world().now();
            run.act(now, Action::Hold(first));
        }
        run
    })
    .collect()
}

/// Applies the actions in `lines`, separated by ` | `, at the current time.
fn act(run: &mut Run, lines: &str) {
    for line in lines.split(" | ").filter(|line| !line.is_empty()) {
        let now = run.world().now();
        run.act(now, parse_action(line).unwrap());
    }
}

/// Applies a control's effect at the current time.
fn perform(run: &mut Run, effect: Effect) {
    let Effect::Act(actions) = effect else {
        panic!("{effect:?}")
    };
    for action in actions {
        let now = run.world().now();
        run.act(now, action);
    }
}

#[test]
fn every_control_is_offered_and_what_it_does_can_be_shared() {
    let mut keys = BTreeSet::new();
    for run in clusters() {
        for control in offered(&run) {
            for effect in effects(&control) {
                match effect {
                    Effect::Act(actions) => {
                        for action in actions {
                            let read = parse_action(&action.to_string());
                            assert_eq!(read, Ok(action), "{}", control.key);
                        }
                    }
                    // May fail, because the scenario can list more members than the new server
                    // count.
                    Effect::Restart(SetupChange::Servers(_)) => {}
                    Effect::Restart(change) => {
                        let changed = change.apply(run.scenario());
                        assert!(changed.is_ok(), "{}: {changed:?}", control.key);
                    }
                }
            }
            keys.insert(control.key);
        }
    }
    for id in ControlId::ALL {
        let is_it = |key: &&String| {
            let rest = key.strip_prefix(id.key());
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
        };
        assert!(
            keys.iter().any(|key| is_it(&key)),
            "{id:?} is offered nowhere"
        );
    }
}

#[test]
fn what_is_typed_is_what_is_chosen() {
    let mut typed = 0;
    for control in clusters().iter().flat_map(offered) {
        if !matches!(control.input, Input::Field(_) | Input::Slider { .. }) {
            continue;
        }
        let choices = control.choices();
        for choice in choices {
            let read = choices[0].typed(&choice.value);
            assert_eq!(read, Ok(choice.effect.clone()), "{}", control.key);
            typed += 1;
        }
        assert!(control.effect_of("nonsense").is_err(), "{}", control.key);
    }
    assert!(typed > 1_000, "{typed}");
}

fn control(run: &Run, selection: Selection, scope: Scope, id: ControlId) -> Control {
    let groups = controls(run, selection, scope);
    let mut all = groups.into_iter().flat_map(|group| group.controls);
    let found = all.find(|control| control.key == id.key());
    found.unwrap_or_else(|| panic!("no {id:?}"))
}

fn now(control: &Control) -> &str {
    match &control.input {
        Input::Slider { now, .. } | Input::Select { now, .. } => now,
        other => panic!("{other:?}"),
    }
}

fn run_after(lines: &str) -> Run {
    let mut run = run_of("servers 3\nseed 1\n", 600_000);
    act(&mut run, lines);
    run
}

/// Covers links in each scope, a single server and the whole cluster.
#[test]
fn a_control_shows_what_was_chosen() {
    let one = Selection::Server(ServerId(2));
    let all = Selection::Cluster;
    for (selection, scope, id, value) in [
        (LINK, Scope::There, ControlId::Loss, "30%"),
        (LINK, Scope::Back, ControlId::Latency, "32ms..48ms"),
        (LINK, Scope::Both, ControlId::Stragglers, "5% 1s"),
        (LINK, Scope::All, ControlId::Bandwidth, "20000"),
        (LINK, Scope::There, ControlId::Jitter, "5ms"),
        (LINK, Scope::There, ControlId::Capacity, "5"),
        (LINK, Scope::There, ControlId::Corrupt, "10%"),
        (LINK, Scope::There, ControlId::Repeat, "100%"),
        (all, Scope::There, ControlId::Latency, "64ms..96ms"),
        (all, Scope::There, ControlId::DiskState, "stuck"),
        (one, Scope::There, ControlId::DiskTakes, "20ms~80ms"),
        (one, Scope::There, ControlId::DiskState, "rotten"),
        (one, Scope::There, ControlId::Slow, "5ms"),
        (one, Scope::There, ControlId::ClockRate, "99%"),
        (one, Scope::There, ControlId::Priority, "3"),
    ] {
        let mut run = run_after("");
        let before = control(&run, selection, scope, id);
        assert_ne!(now(&before), value, "{id:?}");
        let choice = before.choices().iter().find(|it| it.value == value);
        let choice = choice.unwrap_or_else(|| panic!("{id:?}: {:?}", before.input));
        perform(&mut run, choice.effect.clone());
        assert_eq!(now(&control(&run, selection, scope, id)), value, "{id:?}");
    }
}

#[test]
fn what_is_not_the_same_everywhere_is_said_to_differ() {
    let run = run_after("set 1 -> 2 loss 10%");
    let both = control(&run, LINK, Scope::Both, ControlId::Loss);
    assert_eq!(now(&both), MIXED);
    // The hint is computed from the worst link.
    let Some(Consequence::Missing { one_ppm, .. }) = both.consequence else {
        panic!("{:?}", both.consequence)
    };
    assert_eq!(one_ppm, 100_000);
    let one = control(&run, LINK, Scope::There, ControlId::Loss);
    assert_eq!(now(&one), "10%");
    let run = run_after("disk 2 full");
    let disks = control(&run, Selection::Cluster, Scope::There, ControlId::DiskState);
    assert_eq!(now(&disks), MIXED);
}

/// Switching the distribution keeps the midpoint, and the slider presets follow the new
/// distribution.
#[test]
fn latencies_follow_the_model_that_was_chosen() {
    let mut run = run_after("");
    let model = control(&run, LINK, Scope::There, ControlId::LatencyModel);
    assert_eq!(now(&model), "8ms..12ms");
    let values = model.choices().iter().map(|choice| choice.value.as_str());
    let values: Vec<&str> = values.collect();
    assert_eq!(values, ["10ms", "8ms..12ms", "5ms~15ms"]);
    perform(&mut run, model.choices()[0].effect.clone());
    let latency = control(&run, LINK, Scope::There, ControlId::Latency);
    assert_eq!(now(&latency), "10ms");
    let steps = latency.choices().iter();
    let mut of_this_model = steps.filter(|choice| choice.value == "40ms");
    assert!(of_this_model.next().is_some(), "{:?}", latency.input);
}

#[test]
fn timers_end_together_or_apart() {
    let deadlines = |id: ControlId| {
        let mut run = run_of("servers 5\nseed 2\n", 50_000);
        let control = control(&run, Selection::Cluster, Scope::There, id);
        for effect in effects(&control) {
            perform(&mut run, effect);
        }
        let ends = run.world().hosts().iter();
        let ends = ends.filter_map(raftworks_sim::Host::deadline);
        let mut ends: Vec<u64> = ends.map(|at| at.0).collect();
        ends.sort_unstable();
        ends
    };
    let together = deadlines(ControlId::TimersTogether);
    assert!(
        together.len() == 5 && together[0] == together[4],
        "{together:?}"
    );
    let apart = deadlines(ControlId::TimersApart);
    let gaps = apart.windows(2).map(|pair| pair[1] - pair[0]);
    assert!(gaps.min().unwrap() > 20_000, "{apart:?}");
}

/// Covers both preset and typed values.
#[test]
fn clients_and_servers_are_others_from_the_start() {
    let mut run = run_of("servers 3\nseed 7\nclient pause 20ms\n", 0);
    for (client, id, value) in [
        (None, ControlId::Servers, "5"),
        (None, ControlId::AddClient, ""),
        (Some(2), ControlId::ClientLoop, "open"),
        (Some(2), ControlId::ClientPause, "77ms"),
        (Some(2), ControlId::ClientOpen, "16"),
        (Some(2), ControlId::ClientKeys, "10"),
        (Some(2), ControlId::ClientSpread, "zipf"),
        (Some(2), ControlId::ClientReads, "50%"),
        (Some(2), ControlId::ClientReadMode, "stale"),
        (Some(2), ControlId::ClientRetry, ""),
        (Some(1), ControlId::ClientPause, "5ms"),
    ] {
        let selection = client.map_or(Selection::Cluster, Selection::Client);
        let control = control(&run, selection, Scope::There, id);
        let Ok(Effect::Restart(change)) = control.effect_of(value) else {
            panic!("{id:?}")
        };
        let changed = change.apply(run.scenario()).unwrap();
        run = Run::new(std::sync::Arc::new(changed), 7).with_outline();
    }
    let cluster = &run.scenario().cluster;
    let clients: Vec<String> = cluster.clients.iter().map(ToString::to_string).collect();
    assert_eq!(cluster.servers, 5);
    assert_eq!(
        clients,
        [
            "pause 5ms timeout 400ms",
            "every 77ms outstanding 16 timeout 400ms keys 10 zipf reads 50% stale retry off",
        ]
    );
    let change = SetupChange::Setting(raftworks_sim::Setting::PreVote(true));
    let changed = change.apply(run.scenario()).unwrap();
    assert!(changed.cluster.options.pre_vote);
}

fn said(lines: &str, selection: Selection, id: ControlId) -> (Consequence, String) {
    let control = control(&run_after(lines), selection, Scope::There, id);
    let consequence = control.consequence.unwrap();
    (consequence, crate::words::consequence(&consequence))
}

#[test]
fn each_control_of_a_link_says_what_follows_and_warns_in_time() {
    let (says, text) = said("", LINK, ControlId::Latency);
    let round_trip = Consequence::RoundTrip {
        us: 26_000,
        shortest_us: 150_000,
    };
    assert_eq!(says, round_trip);
    assert!(!says.warns(), "{text}");
    assert!(text.contains("26 ms") && text.contains("150 ms"), "{text}");
    let warns = |lines, id| said(lines, LINK, id).0.warns();
    assert!(warns("set 1 -> 2 latency 60ms", ControlId::Latency));
    // Three heartbeats of 50 ms fit into 150 ms, so all are lost with probability 0.5³.
    let (says, text) = said("set 1 -> 2 loss 50%", LINK, ControlId::Loss);
    let missing = Consequence::Missing {
        one_ppm: 500_000,
        fit: 3,
        all_ppm: 125_000,
        damaged: false,
    };
    assert_eq!(says, missing);
    assert!(says.warns(), "{text}");
    assert!(text.contains("50 %") && text.contains("12 %"), "{text}");
    assert!(!warns("set 1 -> 2 loss 5%", ControlId::Loss));
    assert!(warns("set 1 -> 2 stragglers 1% 1s", ControlId::Stragglers));
    let (says, _) = said("set 1 -> 2 bandwidth 2000", LINK, ControlId::Bandwidth);
    let leaves = Consequence::Leaves {
        us: Some(50_000),
        shortest_us: 150_000,
    };
    assert_eq!(says, leaves);
}

#[test]
fn each_control_of_a_server_says_what_follows_and_warns_in_time() {
    let slow = "disk 1 takes 100ms..200ms";
    let (says, _) = said(slow, SERVER, ControlId::DiskTakes);
    assert!(matches!(says, Consequence::Writes { us: 200_000, .. }));
    assert!(says.warns());
    let warns = |lines, id| said(lines, SERVER, id).0.warns();
    assert!(!warns("", ControlId::DiskTakes));
    assert!(warns("disk 1 stuck", ControlId::DiskState));
    assert!(warns("slow 1 20ms", ControlId::Slow));
    let (says, text) = said("clock 1 rate 200%", SERVER, ControlId::ClockRate);
    let Consequence::Clock { timeout_us, .. } = says else {
        panic!("{says:?}")
    };
    assert_eq!(timeout_us, Some(75_000));
    assert!(says.warns() && text.contains("75 ms"), "{text}");
    let drifts = "switch lease drift 1% | clock 1 rate 110%";
    let (says, text) = said(drifts, SERVER, ControlId::ClockRate);
    assert!(says.warns(), "{text}");
    assert!(text.contains("10 %") && text.contains("1 %"), "{text}");
}

#[test]
fn each_option_says_what_follows() {
    let says = |line: &str, key: &str| {
        let mut run = run_of("servers 3\nseed 1\n", 0);
        act(&mut run, line);
        let mut all = of_options(&run).into_iter();
        let control = all.find(|control| control.key == key).unwrap();
        control.consequence.unwrap()
    };
    assert_eq!(
        says("switch heartbeat 40ms", "heartbeat"),
        Consequence::Fit { fit: 3 }
    );
    assert!(says("switch heartbeat 100ms", "heartbeat").warns());
    let narrow = says("switch election-timeout 150ms..155ms", "election-timeout");
    assert!(matches!(narrow, Consequence::Spread { times: 0, .. }));
    assert!(narrow.warns());
    let short = says("switch election-timeout 51ms..100ms", "election-timeout");
    assert!(matches!(short, Consequence::RoundTrip { .. }) && short.warns());
    let lease = says("switch lease drift 50%", "lease");
    let Consequence::Lease { us, .. } = lease else {
        panic!("{lease:?}")
    };
    assert_eq!(us, Some(100_000));
    assert!(!lease.warns());
    let per_second = 64 * 1_000_000 / 26_000;
    assert_eq!(
        says("switch batch 1", "batch"),
        Consequence::Entries { per_second }
    );
    assert!(says("switch backoff candidates 5ms..10ms", "backoff").warns());
    assert!(!says("switch backoff exponential", "backoff").warns());
}

/// Options are keyed by their names in the scenario language.
#[test]
fn options_show_their_values() {
    let run = run_of(
        "servers 3\noption lease drift 1%\noption limit reads 7\n",
        0,
    );
    let all = of_options(&run);
    for (key, value) in [
        ("lease", "drift 1%"),
        ("limit reads", "7"),
        ("priority 3", "0"),
        ("read-timeout", "300ms"),
        ("backoff", "redraw"),
    ] {
        let control = all.iter().find(|control| control.key == key).unwrap();
        assert_eq!(now(control), value);
    }
}

#[test]
fn what_follows_is_a_sentence() {
    for control in clusters().iter().flat_map(offered) {
        let Some(consequence) = control.consequence else {
            continue;
        };
        let text = crate::words::consequence(&consequence);
        assert!(text.ends_with('.') && text.len() < 190, "{text}");
    }
}

#[test]
fn a_value_of_its_own_has_its_place_among_those_offered() {
    let steps = ["off", "1ms", "5ms", "1s"];
    let choices = steps.map(|step| Choice::new(step, Effect::Act(Vec::new())));
    let place = |now: &str| place_among(now, &choices);
    assert_eq!(place("5ms"), (steps.map(str::to_owned).to_vec(), 2));
    assert_eq!(place("7ms").1, 3);
    assert_eq!(place("500us").1, 1);
    assert_eq!(place("2s").1, 4);
    assert_eq!(place("2s").0.len(), 5);
}
