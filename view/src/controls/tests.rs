//! Tests for the effects of controls, with both preset and typed values, and for their hints.

use std::collections::BTreeSet;

use raftworks_sim::scenario::parse_action;
use raftworks_sim::{Action, Run, ServerId};

use super::{hints, *};
use crate::{run_of, selection};

const SERVER: Selection = selection::Selection::Server(ServerId(1));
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
            "add witness 4 | wipe 2 | restart 2",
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
        (one, LinkScope::Forward, ControlId::Priority, "3"),
    ] {
        let mut run = run_after("");
        let before = control(&run, selection, scope, id);
        assert_ne!(shown_value(&before), value, "{id:?}");
        let choice = before.choices().iter().find(|it| it.value == value);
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
    // The hint is computed from the worst link.
    let Some(Consequence::HeartbeatLoss { one_ppm, .. }) = both.consequence else {
        panic!("{:?}", both.consequence)
    };
    assert_eq!(one_ppm, 100_000);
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

fn consequence_after(lines: &str, selection: Selection, id: ControlId) -> (Consequence, String) {
    let control = control(&run_after(lines), selection, LinkScope::Forward, id);
    let consequence = control.consequence.unwrap();
    (consequence, hints::consequence(&consequence))
}

#[test]
fn link_controls_have_hints_and_warnings() {
    let (hint, text) = consequence_after("", LINK, ControlId::Latency);
    let round_trip = Consequence::RoundTrip {
        us: 28_000,
        min_timeout_us: 150_000,
    };
    assert_eq!(hint, round_trip);
    assert!(!hint.is_warning(), "{text}");
    assert!(text.contains("28 ms") && text.contains("150 ms"), "{text}");
    let warns = |lines, id| consequence_after(lines, LINK, id).0.is_warning();
    assert!(warns("set 1 -> 2 latency 60ms", ControlId::Latency));
    // Three heartbeats of 50 ms fit into 150 ms, so all are lost with probability 0.5³.
    let (hint, text) = consequence_after("set 1 -> 2 loss 50%", LINK, ControlId::Loss);
    let expected = Consequence::HeartbeatLoss {
        one_ppm: 500_000,
        heartbeats: 3,
        all_ppm: 125_000,
        corrupt: false,
    };
    assert_eq!(hint, expected);
    assert!(hint.is_warning(), "{text}");
    assert!(text.contains("50 %") && text.contains("12 %"), "{text}");
    assert!(!warns("set 1 -> 2 loss 5%", ControlId::Loss));
    assert!(warns("set 1 -> 2 stragglers 1% 1s", ControlId::Stragglers));
    let (hint, _) = consequence_after("set 1 -> 2 bandwidth 2000", LINK, ControlId::Bandwidth);
    let expected = Consequence::TransmissionTime {
        us: Some(50_000),
        min_timeout_us: 150_000,
    };
    assert_eq!(hint, expected);
}

#[test]
fn server_controls_have_hints_and_warnings() {
    let slow = "disk 1 latency 100ms..200ms";
    let (hint, _) = consequence_after(slow, SERVER, ControlId::DiskLatency);
    assert!(matches!(hint, Consequence::DiskLatency { us: 200_000, .. }));
    assert!(hint.is_warning());
    let warns = |lines, id| consequence_after(lines, SERVER, id).0.is_warning();
    assert!(!warns("", ControlId::DiskLatency));
    assert!(warns("disk 1 stuck", ControlId::DiskState));
    assert!(warns("slow 1 20ms", ControlId::ProcessingDelay));
    let (hint, text) = consequence_after("clock 1 rate 200%", SERVER, ControlId::ClockRate);
    let Consequence::Clock { timeout_us, .. } = hint else {
        panic!("{hint:?}")
    };
    assert_eq!(timeout_us, Some(75_000));
    assert!(hint.is_warning() && text.contains("75 ms"), "{text}");
    let drifts = "switch lease drift 1% | clock 1 rate 110%";
    let (hint, text) = consequence_after(drifts, SERVER, ControlId::ClockRate);
    assert!(hint.is_warning(), "{text}");
    assert!(text.contains("10 %") && text.contains("1 %"), "{text}");
}

#[test]
fn options_have_hints_and_warnings() {
    let hint = |line: &str, key: &str| {
        let mut run = run_of("servers 3\nseed 1\n", 0);
        act(&mut run, line);
        let mut all = option_controls(&run).into_iter();
        let control = all.find(|control| control.key == key).unwrap();
        control.consequence.unwrap()
    };
    assert_eq!(
        hint("switch heartbeat 40ms", "heartbeat"),
        Consequence::HeartbeatsPerTimeout { heartbeats: 3 }
    );
    assert!(hint("switch heartbeat 100ms", "heartbeat").is_warning());
    let narrow = hint("switch election-timeout 150ms..155ms", "election-timeout");
    assert!(matches!(
        narrow,
        Consequence::TimeoutRange { round_trips: 0, .. }
    ));
    assert!(narrow.is_warning());
    let short = hint("switch election-timeout 51ms..100ms", "election-timeout");
    assert!(matches!(short, Consequence::RoundTrip { .. }) && short.is_warning());
    let lease = hint("switch lease drift 50%", "lease");
    let Consequence::Lease { us, .. } = lease else {
        panic!("{lease:?}")
    };
    assert_eq!(us, Some(100_000));
    assert!(!lease.is_warning());
    let per_second = 64 * 1_000_000 / 16_000;
    assert_eq!(
        hint("switch batch 1", "batch"),
        Consequence::ReplicationThroughput { per_second }
    );
    assert!(hint("switch backoff candidates 5ms..10ms", "backoff").is_warning());
    assert!(!hint("switch backoff exponential", "backoff").is_warning());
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
        ("priority 3", "0"),
        ("read-timeout", "300ms"),
        ("backoff", "redraw"),
    ] {
        let control = all.iter().find(|control| control.key == key).unwrap();
        assert_eq!(shown_value(control), value);
    }
}

#[test]
fn every_hint_is_a_short_sentence() {
    for control in sample_runs().iter().flat_map(all_controls) {
        let Some(consequence) = control.consequence else {
            continue;
        };
        let text = hints::consequence(&consequence);
        assert!(text.ends_with('.') && text.len() < 190, "{text}");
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
}

#[test]
fn timer_warning_and_hints_agree_on_the_vote_time() {
    for (lines, expected_us) in [
        ("disk 1 latency 30ms", 84_000),
        ("set all -> all jitter 30ms", 88_000),
        ("set 1 -> 2 latency 60ms", 76_000),
        ("slow 1 50ms", 78_000),
    ] {
        let warning = timer_warning::timer_warning(run_after(lines).world());
        let expected = timer_warning::TimerWarning::RoundTrip {
            round_trip_us: expected_us,
            min_timeout_us: 150_000,
        };
        assert_eq!(warning, Some(expected), "{lines}");
        let (hint, _) = consequence_after(lines, LINK, ControlId::Latency);
        assert!(matches!(hint, Consequence::RoundTrip { us, .. } if us == expected_us));
        assert!(hint.is_warning());
    }
}

#[test]
fn vote_time_matches_the_simulation() {
    let mut run = run_of("servers 3\nlatency 10ms\ndisk 7ms\nat 0s timeout 1\n", 0);
    while run.world().leader().is_none() {
        run.step_forward();
    }
    assert_eq!(hint_values::vote_us(run.world()), run.world().now().0);
}

#[test]
fn highest_request_rate_is_not_exceeded() {
    let run = run_of("servers 3\nclient pause 5ms\nat 0s timeout 1\n", 10_000_000);
    let client = selection::Selection::Client(1);
    let pause = control(&run, client, LinkScope::Forward, ControlId::ClientPause);
    let Some(Consequence::RequestRate { in_ten_seconds }) = pause.consequence else {
        panic!("{pause:?}");
    };
    let completed = run.world().clients()[1].completed();
    assert!((100..=in_ten_seconds).contains(&completed), "{completed}");
}

#[test]
fn hints_do_not_rule_out_what_can_happen() {
    let (_, text) = consequence_after("set 1 -> 2 loss 0.1%", LINK, ControlId::Loss);
    assert!(text.ends_with("close to zero."), "{text}");
    let stragglers = "set 1 -> 2 latency 10ms | set 1 -> 2 stragglers 1% 1s";
    let (hint, _) = consequence_after(stragglers, LINK, ControlId::Jitter);
    assert_eq!(hint, Consequence::Reordering { us: 1_000_000 });
}

#[test]
fn leader_needs_both_quorums_of_a_joint_configuration() {
    let text = "servers 5\nmembers 1 2 3 learners 4 5\nat 0s timeout 1\n\
                at 1s reconfigure 1 4 5\nat 1s crash 2 3\n";
    let cluster = selection::Selection::Cluster;
    let heal = control(
        &run_of(text, 1_100_000),
        cluster,
        LinkScope::Forward,
        ControlId::HealAll,
    );
    let expected = Consequence::LeaderReach {
        leader: 1,
        reachable: 3,
        has_quorum: false,
    };
    assert_eq!(heal.consequence, Some(expected));
}

#[test]
fn promotion_is_offered_exactly_when_the_leader_accepts_it() {
    let mut run = run_of("servers 4\nmembers 1 2 3\nat 1s add learner 4\n", 990_000);
    let mut offered = Vec::new();
    while run.next_event_by(raftworks_sim::Time(1_200_000)).is_some() {
        let groups = controls(&run, Selection::Server(ServerId(4)), LinkScope::default());
        let mut all = groups.iter().flat_map(|group| &group.controls);
        let is_enabled = all.any(|it| it.key == ControlId::AddVoter.key() && it.enabled);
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
