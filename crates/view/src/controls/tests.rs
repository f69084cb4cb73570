//! Tests for the effects of controls, with both preset and typed values.

use std::collections::BTreeSet;

use raftworks_scenario::{Run, parse_action};
use raftworks_sim::{Action, ServerId};

use super::*;
use crate::{run_of, selection};

const LINK: Selection = selection::Selection::Link(ServerId(1), ServerId(2));

/// Returns the controls of every possible selection, and those of the Raft options.
fn all_controls(run: &Run) -> Vec<Control> {
    let world = run.world();
    let mut selections = vec![
        selection::Selection::Nothing,
        selection::Selection::Cluster,
        LINK,
    ];
    selections.extend(server_ids(world).map(selection::Selection::Server));
    selections.extend(
        world
            .in_flight_messages()
            .map(|message| selection::Selection::Message(message.id)),
    );
    selections.extend((0..world.clients().len() as u32).map(selection::Selection::Client));
    let groups = selections.into_iter().flat_map(|selection| {
        let scopes = LINK_SCOPES.into_iter();
        scopes.flat_map(move |scope| controls(run, selection, scope))
    });
    let all = groups.flat_map(|group| group.controls);
    all.chain(option_controls(run)).collect()
}

fn option_controls(run: &Run) -> Vec<Control> {
    let groups = options(run.world()).into_iter();
    let views = groups.flat_map(|(_, views)| views);
    views.map(|view| view.control).collect()
}

fn effects(control: &Control) -> Vec<ControlEffect> {
    match &control.input {
        ControlInput::Button(effect) | ControlInput::Checkbox { toggle: effect, .. } => {
            vec![effect.clone()]
        }
        _ => {
            let choices = control.choices().iter();
            choices.map(|choice| choice.effect.clone()).collect()
        }
    }
}

/// Returns runs that, between them, offer every control.
fn sample_runs() -> Vec<Run> {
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
            "add voter 4 | wipe 2 | restart 2",
        ),
    ]
    .into_iter()
    .map(|(text, actions)| {
        let mut run = run_of(text, 1_000_000);
        act(&mut run, actions);
        let until = raftworks_sim::Time(run.world().now().0 + 400_000);
        run.seek_time(until);
        let first = run
            .world()
            .in_flight_messages()
            .next()
            .map(|message| message.id);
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
fn perform(run: &mut Run, effect: ControlEffect) {
    let ControlEffect::Act(actions) = effect else {
        panic!("{effect:?}")
    };
    for action in actions {
        let now = run.world().now();
        run.act(now, action);
    }
}

#[test]
fn every_control_is_offered_and_its_effect_round_trips_as_text() {
    let mut keys = BTreeSet::new();
    for run in sample_runs() {
        for control in all_controls(&run) {
            for effect in effects(&control) {
                match effect {
                    ControlEffect::Act(actions) => {
                        for action in actions {
                            let parsed = parse_action(&action.to_string());
                            assert_eq!(parsed, Ok(action), "{}", control.key);
                        }
                    }
                    // May fail, because the scenario can list more members than the new server
                    // count.
                    ControlEffect::Restart(SetupChange::Servers(_)) => {}
                    ControlEffect::Restart(change) => {
                        let changed = change.apply(run.scenario());
                        assert!(changed.is_ok(), "{}: {changed:?}", control.key);
                    }
                }
            }
            keys.insert(control.key);
        }
    }
    for id in ControlId::ALL {
        let matches_id = |key: &&String| {
            let rest = key.strip_prefix(id.key());
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
        };
        assert!(
            keys.iter().any(|key| matches_id(&key)),
            "{id:?} is offered nowhere"
        );
    }
}

#[test]
fn typed_value_has_the_same_effect_as_the_preset() {
    let mut typed = 0;
    for control in sample_runs().iter().flat_map(all_controls) {
        if !matches!(
            control.input,
            ControlInput::Field(_) | ControlInput::Slider { .. }
        ) {
            continue;
        }
        let choices = control.choices();
        for choice in choices {
            let parsed = choices[0].effect_of_typed(&choice.value);
            assert_eq!(parsed, Ok(choice.effect.clone()), "{}", control.key);
            typed += 1;
        }
        assert!(control.effect_of("nonsense").is_err(), "{}", control.key);
    }
    assert!(typed > 1_000, "{typed}");
}

fn control(run: &Run, selection: Selection, scope: LinkScope, id: ControlId) -> Control {
    let groups = controls(run, selection, scope);
    let mut all = groups.into_iter().flat_map(|group| group.controls);
    let found = all.find(|control| control.key == id.key());
    found.unwrap_or_else(|| panic!("no {id:?}"))
}

fn shown_value(control: &Control) -> &str {
    match &control.input {
        ControlInput::Slider { current, .. } | ControlInput::Select { current, .. } => current,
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
fn control_shows_the_chosen_value() {
    let one = selection::Selection::Server(ServerId(2));
    let all = selection::Selection::Cluster;
    for (selection, scope, id, value) in [
        (LINK, LinkScope::Forward, ControlId::Loss, "30%"),
        (LINK, LinkScope::Reverse, ControlId::Latency, "32ms..48ms"),
        (LINK, LinkScope::Both, ControlId::Stragglers, "5% 1s"),
        (LINK, LinkScope::All, ControlId::Bandwidth, "20000"),
        (LINK, LinkScope::Forward, ControlId::Jitter, "5ms"),
        (LINK, LinkScope::Forward, ControlId::Capacity, "5"),
        (LINK, LinkScope::Forward, ControlId::Corrupt, "10%"),
        (LINK, LinkScope::Forward, ControlId::Duplication, "100%"),
        (all, LinkScope::Forward, ControlId::Latency, "64ms..96ms"),
        (all, LinkScope::Forward, ControlId::DiskState, "stuck"),
        (one, LinkScope::Forward, ControlId::DiskLatency, "20ms~80ms"),
        (one, LinkScope::Forward, ControlId::DiskState, "corrupt"),
        (one, LinkScope::Forward, ControlId::ProcessingDelay, "5ms"),
        (one, LinkScope::Forward, ControlId::ClockRate, "99%"),
    ] {
        let mut run = run_after("");
        let before = control(&run, selection, scope, id);
        assert_ne!(shown_value(&before), value, "{id:?}");
        let choice = before.choices().iter().find(|choice| choice.value == value);
        let choice = choice.unwrap_or_else(|| panic!("{id:?}: {:?}", before.input));
        perform(&mut run, choice.effect.clone());
        assert_eq!(
            shown_value(&control(&run, selection, scope, id)),
            value,
            "{id:?}"
        );
    }
}

#[test]
fn differing_values_are_shown_as_mixed() {
    let run = run_after("set 1 -> 2 loss 10%");
    let both = control(&run, LINK, LinkScope::Both, ControlId::Loss);
    assert_eq!(shown_value(&both), MIXED);
    let one = control(&run, LINK, LinkScope::Forward, ControlId::Loss);
    assert_eq!(shown_value(&one), "10%");
    let run = run_after("disk 2 full");
    let disks = control(
        &run,
        selection::Selection::Cluster,
        LinkScope::Forward,
        ControlId::DiskState,
    );
    assert_eq!(shown_value(&disks), MIXED);
}

/// Switching the distribution keeps the midpoint, and the slider presets follow the new
/// distribution.
#[test]
fn latency_presets_follow_the_chosen_distribution() {
    let mut run = run_after("");
    let model = control(&run, LINK, LinkScope::Forward, ControlId::LatencyModel);
    assert_eq!(shown_value(&model), "8ms..12ms");
    let values = model.choices().iter().map(|choice| choice.value.as_str());
    let values: Vec<&str> = values.collect();
    assert_eq!(values, ["10ms", "8ms..12ms", "5ms~15ms"]);
    perform(&mut run, model.choices()[0].effect.clone());
    let latency = control(&run, LINK, LinkScope::Forward, ControlId::Latency);
    assert_eq!(shown_value(&latency), "10ms");
    let steps = latency.choices().iter();
    let mut of_this_model = steps.filter(|choice| choice.value == "40ms");
    assert!(of_this_model.next().is_some(), "{:?}", latency.input);
}

#[test]
fn election_timers_can_be_synchronized_and_staggered() {
    let deadlines = |id: ControlId| {
        let mut run = run_of("servers 5\nseed 2\n", 50_000);
        let control = control(&run, selection::Selection::Cluster, LinkScope::Forward, id);
        for effect in effects(&control) {
            perform(&mut run, effect);
        }
        let times = run.world().hosts().iter();
        let times = times.filter_map(raftworks_sim::Host::deadline);
        let mut times: Vec<u64> = times.map(|at| at.0).collect();
        times.sort_unstable();
        times
    };
    let together = deadlines(ControlId::SynchronizeTimers);
    assert!(
        together.len() == 5 && together[0] == together[4],
        "{together:?}"
    );
    let apart = deadlines(ControlId::StaggerTimers);
    let gaps = apart.windows(2).map(|pair| pair[1] - pair[0]);
    assert!(gaps.min().unwrap() > 20_000, "{apart:?}");
}

/// Covers both preset and typed values.
#[test]
fn setup_controls_change_the_scenario() {
    let mut run = run_of("servers 3\nseed 7\nclient pause 20ms\n", 0);
    for (client, id, value) in [
        (None, ControlId::Servers, "5"),
        (None, ControlId::AddClient, ""),
        (Some(2), ControlId::ClientLoop, "open"),
        (Some(2), ControlId::ClientPause, "77ms"),
        (Some(2), ControlId::ClientOutstanding, "16"),
        (Some(2), ControlId::ClientKeys, "10"),
        (Some(2), ControlId::ClientKeyDistribution, "zipf"),
        (Some(2), ControlId::ClientReads, "50%"),
        (Some(2), ControlId::ClientReadMode, "stale"),
        (Some(2), ControlId::ClientRetry, ""),
        (Some(1), ControlId::ClientPause, "5ms"),
    ] {
        let selection = client.map_or(selection::Selection::Cluster, selection::Selection::Client);
        let control = control(&run, selection, LinkScope::Forward, id);
        let Ok(ControlEffect::Restart(change)) = control.effect_of(value) else {
            panic!("{id:?}")
        };
        let changed = change.apply(run.scenario()).unwrap();
        run = Run::new(std::sync::Arc::new(changed), 7).with_event_index();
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

/// Options are keyed by their names in the scenario language.
#[test]
fn options_show_their_values() {
    let run = run_of(
        "servers 3\noption lease drift 1%\noption limit reads 7\n",
        0,
    );
    let all = option_controls(&run);
    for (key, value) in [
        ("lease", "drift 1%"),
        ("limit reads", "7"),
        ("read-timeout", "300ms"),
        ("backoff", "redraw"),
    ] {
        let control = all.iter().find(|control| control.key == key).unwrap();
        assert_eq!(shown_value(control), value);
    }
}

#[test]
fn custom_value_is_inserted_in_order_among_presets() {
    let steps = ["off", "1ms", "5ms", "1s"];
    let choices = steps.map(|step| ControlChoice::new(step, ControlEffect::Act(Vec::new())));
    let values_for = |current: &str| slider_values(current, &choices);
    assert_eq!(values_for("5ms"), (steps.map(str::to_owned).to_vec(), 2));
    assert_eq!(values_for("7ms").1, 3);
    assert_eq!(values_for("500us").1, 1);
    assert_eq!(values_for("2s").1, 4);
    assert_eq!(values_for("2s").0.len(), 5);

    let limits = ["off", "100", "10", "1"].map(|value| ControlChoice {
        value: value.to_owned(),
        ..choices[0].clone()
    });
    assert_eq!(
        slider_values("7", &limits).0,
        ["off", "100", "10", "7", "1"]
    );
    assert_eq!(slider_values("500", &limits).1, 1);
}

#[test]
fn promotion_is_offered_exactly_when_the_leader_accepts_it() {
    let mut run = run_of("servers 4\nmembers 1 2 3\nat 1s add learner 4\n", 990_000);
    let mut offered = Vec::new();
    while run.next_event_by(raftworks_sim::Time(1_200_000)).is_some() {
        let groups = controls(&run, Selection::Server(ServerId(4)), LinkScope::default());
        let mut all = groups.iter().flat_map(|group| &group.controls);
        let is_enabled =
            all.any(|control| control.key == ControlId::AddVoter.key() && control.enabled);
        let promote = parse_action("add voter 4").unwrap();
        let mut world = run.world().clone();
        let kind = &world.act(run.world().now(), promote).kind;
        let is_accepted = matches!(kind, raftworks_sim::EventKind::Acted { skipped: None, .. });
        assert_eq!(is_enabled, is_accepted);
        offered.push(is_enabled);
    }
    offered.dedup();
    assert_eq!(offered, [false, true]);
}
