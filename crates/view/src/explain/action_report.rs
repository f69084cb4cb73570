//! Reports what was measured since the user's last fault or administrative action: the time without
//! a working leader, the longest wait of a request, the requests given up, and the differences
//! between the replicas.

use std::cell::RefCell;
use std::sync::Arc;

use raftworks_scenario::analysis::action_impact::{ImpactReport, ReportStart, Wait};
use raftworks_scenario::analysis::replicas::ReplicaComparison;
use raftworks_scenario::{Run, RunAction, Scenario};
use raftworks_sim::{Action, Event, EventKind, ServerId, Time};

use crate::describe::{action_sentence, action_title, is_reverse, servers, without_effect};
use crate::i18n::duration;
use crate::panels::inspector::{InfoCard, InspectorField};
use crate::t;

/// Caches the event of the last action for [`action_report`], because finding it takes a replay.
#[derive(Default)]
pub struct ActionReporter(RefCell<Option<LastAction>>);

/// A cache entry, keyed by `scenario`, `seed` and `actions`.
struct LastAction {
    scenario: Arc<Scenario>,
    seed: u64,
    /// The user's actions, up to and including the one that is reported on.
    actions: Vec<RunAction>,
    /// The [first event](first_event) of the action, and the start of its report. `None` if the
    /// action and those simultaneous with it were skipped.
    start: Option<(Event, ReportStart)>,
}

impl LastAction {
    fn find(run: &Run, actions: &[RunAction]) -> LastAction {
        let start = first_event(run, actions).map(|event| {
            let start = ReportStart::new(&run.world_at(event.number), &event);
            (event, start)
        });
        LastAction {
            scenario: Arc::clone(run.scenario()),
            seed: run.seed(),
            actions: actions.to_vec(),
            start,
        }
    }

    fn is_valid_for(&self, run: &Run, actions: &[RunAction]) -> bool {
        Arc::ptr_eq(&self.scenario, run.scenario())
            && self.seed == run.seed()
            && self.actions == actions
    }
}

/// Returns the report on the user's last action, from that action up to the playhead, which is at
/// `now`. Client requests do not count as actions here.
pub fn action_report(reporter: &ActionReporter, run: &Run, now: Time) -> Option<InfoCard> {
    let (title, report) = measure(reporter, run, now)?;
    Some(report_card(&title, &report))
}

/// Returns the name of the last action, and what was measured since.
fn measure(reporter: &ActionReporter, run: &Run, now: Time) -> Option<(String, ImpactReport)> {
    // Another implementation need not report its roles and logs.
    let world = run.world();
    if world.capabilities().is_some() {
        return None;
    }

    let last = run
        .actions()
        .iter()
        .rposition(|action| is_intervention(&action.action) && action.number < run.moment())?;
    let prefix = run.actions().get(..=last)?;

    let mut cache = reporter.0.borrow_mut();
    cache.take_if(|cached| !cached.is_valid_for(run, prefix));
    let last_action = cache.get_or_insert_with(|| LastAction::find(run, prefix));

    let (event, start) = last_action.start.as_ref()?;
    if event.time >= now {
        return None;
    }
    let report = ImpactReport::measure(world, *start, now);
    Some((title(event, prefix)?, report))
}

fn is_intervention(action: &Action) -> bool {
    !action.is_request() && *action != Action::TakeOver
}

/// Names the action of `event`, together with its reverse if `actions` has one at the same time.
fn title(event: &Event, actions: &[RunAction]) -> Option<String> {
    let EventKind::Acted { action, groups, .. } = &event.kind else {
        return None;
    };

    let reverse = actions
        .iter()
        .filter(|other| other.time == event.time)
        .find(|other| is_reverse(action, &other.action));
    if let Some(back) = reverse {
        return Some(action_title(&[action.clone(), back.action.clone()]));
    }

    // The event's own sentence would describe how a server reacted to the action.
    let sentence = action_sentence(action, groups, None).text;
    let name = without_effect(&sentence);

    // The report covers all simultaneous actions, so it must not be attributed to the first alone.
    let is_further =
        |other: &RunAction| other.number > event.number && is_intervention(&other.action);
    Some(if actions.iter().any(is_further) {
        t!("report-and-others", action = name)
    } else {
        name.to_owned()
    })
}

/// Returns the first event that was not skipped among the simultaneous actions that end `actions`.
fn first_event(run: &Run, actions: &[RunAction]) -> Option<Event> {
    let last = actions.last()?;
    let is_simultaneous = |action: &&RunAction| {
        action.time == last.time
            && !matches!(action.action, Action::TakeOver | Action::StopRetrying)
    };
    actions
        .iter()
        .filter(is_simultaneous)
        .filter_map(|action| run.event_at(action.number))
        .find(|event| matches!(event.kind, EventKind::Acted { skipped: None, .. }))
}

fn report_card(title: &str, report: &ImpactReport) -> InfoCard {
    let mut fields = vec![(t!("report-downtime"), downtime_text(report))];
    if let Some(wait) = report.requests.longest_wait {
        fields.push((t!("report-wait"), wait_text(wait)));
    }
    if report.requests.abandoned > 0 {
        let count = report.requests.abandoned.to_string();
        let is_lower_bound = report.requests.evicted > 0;
        fields.push((t!("report-abandoned"), amount_text(count, is_lower_bound)));
    }
    fields.push((t!("report-replicas"), replicas_text(&report.replicas)));

    InfoCard {
        title: title.to_owned(),
        fields: fields
            .into_iter()
            .map(|(name, value)| InspectorField {
                name: name.into(),
                value,
            })
            .collect(),
    }
}

fn downtime_text(report: &ImpactReport) -> String {
    if report.outages.is_empty() {
        return t!("report-none").to_owned();
    }

    let mut total = duration(report.downtime_us());
    if report.ongoing_outage().is_some() {
        total = t!("report-so-far", total);
    }

    if report.earlier_downtime_us() == 0 {
        return total;
    }
    let after = duration(report.downtime_us() - report.earlier_downtime_us());
    t!("report-downtime-spanning", total, after)
}

/// Returns the length of `wait`, such as "40 ms" or "at least 40 ms".
pub fn wait_text(wait: Wait) -> String {
    amount_text(duration(wait.length_us), wait.is_lower_bound)
}

fn amount_text(amount: String, is_lower_bound: bool) -> String {
    if is_lower_bound {
        return t!("report-at-least", amount);
    }
    amount
}

/// Describes the differences between the members in lowercase clauses, naming every exception.
pub fn replicas_text(replicas: &ReplicaComparison) -> String {
    let mut clauses = Vec::new();
    // A sole survivor has nobody to agree with.
    let has_peers = replicas.compared > 1 || replicas.stopped.is_empty();
    let is_comparable = has_peers && replicas.is_conclusive;
    if is_comparable && replicas.all_agree() {
        clauses.push(t!("report-agree").to_owned());
    } else if is_comparable && replicas.conflicting.is_empty() && replicas.diverged.is_empty() {
        clauses.push(t!("report-no-conflicts").to_owned());
    }

    if let Some((count, servers)) = count_and_list(&replicas.conflicting) {
        let reference = replicas.reference;
        let index = replicas.first_conflict;
        clauses.push(t!("report-conflicting", count, servers, reference, index));
    }
    if let Some((_, servers)) = count_and_list(&replicas.diverged) {
        clauses.push(t!("report-diverged", servers));
    }
    if let Some((count, servers)) = count_and_list(&replicas.behind) {
        clauses.push(t!("report-behind", count, servers));
    }
    if let Some((count, servers)) = count_and_list(&replicas.unapplied) {
        clauses.push(t!("report-unapplied", count, servers));
    }
    if let Some((count, servers)) = count_and_list(&replicas.stopped) {
        clauses.push(t!("report-not-compared", count, servers));
    }

    if clauses.is_empty() {
        return t!("report-inconclusive").to_owned();
    }
    clauses.join("; ")
}

fn count_and_list(ids: &[ServerId]) -> Option<(usize, String)> {
    (!ids.is_empty()).then(|| (ids.len(), servers(ids)))
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;

    use super::*;
    use crate::run_of;

    /// Position of the downtime among a card's fields. The longest wait and the requests given up
    /// follow if there are any, and the comparison of the replicas comes last.
    const DOWNTIME: usize = 0;
    const WAIT: usize = 1;

    fn action_report(reporter: &ActionReporter, run: &Run) -> Option<InfoCard> {
        super::action_report(reporter, run, run.world().now())
    }

    /// Returns the values of the report's fields at `now`.
    fn values_at(run: &Run, now: Time) -> Vec<String> {
        let card = super::action_report(&ActionReporter::default(), run, now).unwrap();
        card.fields.into_iter().map(|field| field.value).collect()
    }

    #[test]
    fn the_same_action_in_another_scenario_gets_its_own_report() {
        let reporter = ActionReporter::default();
        let report_in = |scenario: &str| {
            let mut run = run_of(scenario, 0);
            run.act(Time(0), parse_action("crash 5").unwrap());
            super::action_report(&reporter, &run, Time(1_000))
        };

        assert!(report_in("servers 5\n").is_some());
        assert!(report_in("servers 3\n").is_none(), "there is no S5");
    }

    #[test]
    fn outage_in_progress_lasts_until_the_playhead_even_without_events() {
        let reporter = ActionReporter::default();
        let mut run = run_of("servers 3\n", 1_000_000);
        run.act(Time(1_000_000), parse_action("crash all").unwrap());
        let now = Time(2_800_000);
        run.seek_time(now);
        let fields = super::action_report(&reporter, &run, now).unwrap().fields;
        assert_eq!(fields[DOWNTIME].value, "1.800 s so far");
        assert_eq!(
            fields[1].value,
            "S1, S2 and S3 are not running and were not compared"
        );
    }

    #[test]
    fn slow_disk_is_a_wait_and_no_outage() {
        let reporter = ActionReporter::default();
        let mut run = run_of("servers 5\nseed 3\n", 662_000);
        for action in ["disk leader latency 800ms", "write x=4 to leader"] {
            run.act(Time(662_000), parse_action(action).unwrap());
        }
        run.seek_time(Time(1_295_000));
        assert_eq!(values_at(&run, Time(1_295_000))[WAIT], "at least 633 ms");
        run.seek_time(Time(3_000_000));
        let values = values_at(&run, run.world().now());
        assert!(values[WAIT].starts_with('8'), "{values:?}");
        assert_eq!(
            action_report(&reporter, &run).unwrap().fields[DOWNTIME].value,
            "none"
        );

        // That wait ended before the next action, and the next wait is ordinary.
        for action in ["disk leader latency 1ms", "write x=5 to leader"] {
            run.act(Time(3_000_000), parse_action(action).unwrap());
        }
        run.seek_time(Time(4_000_000));
        let wait = &action_report(&reporter, &run).unwrap().fields[1];
        assert!(wait.value.ends_with(" ms"), "{wait:?}");
    }

    #[test]
    fn only_requests_given_up_since_the_action_are_counted() {
        let text = "servers 3\nat 1s crash all\nat 1100ms write x=1\nat 1200ms abandon\n\
                    at 3s write x=2\nat 3100ms abandon\n";
        let mut run = run_of(text, 2_000_000);
        run.act(Time(2_000_000), parse_action("restart 1").unwrap());
        run.seek_time(Time(4_000_000));

        let card = action_report(&ActionReporter::default(), &run).unwrap();
        let abandoned = &card.fields[WAIT + 1];
        assert_eq!(&*abandoned.name, "Requests given up");
        assert_eq!(abandoned.value, "1");
    }

    #[test]
    fn the_wait_for_the_first_leader_is_left_out() {
        let text = "servers 3\nelection-timeout 1s..2s\nclient pause 50ms\n";
        let mut run = run_of(text, 100_000);
        run.act(Time(100_000), parse_action("disk 3 latency 9ms").unwrap());
        run.seek_time(Time(900_000));
        assert_eq!(values_at(&run, Time(900_000))[WAIT], "at least 850 ms");

        run.seek_time(Time(5_000_000));
        let wait = &values_at(&run, Time(5_000_000))[WAIT];
        assert!(
            wait.ends_with(" ms") && wait.len() == "50 ms".len(),
            "{wait}"
        );
    }

    #[test]
    fn harmless_action_has_no_downtime() {
        let reporter = ActionReporter::default();
        let mut run = run_of("servers 3\nat 1s crash leader\n", 3_000_000);
        run.act(Time(3_000_000), parse_action("restart down").unwrap());
        run.seek_time(Time(4_000_000));
        assert_eq!(
            action_report(&reporter, &run).unwrap().fields[DOWNTIME].value,
            "none"
        );
    }

    #[test]
    fn crash_is_reported_up_to_the_playhead() {
        let reporter = ActionReporter::default();
        let action_report = |run: &Run| action_report(&reporter, run);
        let mut run = run_of("servers 5\nclient pause 20ms\n", 1_000_000);
        assert_eq!(action_report(&run), None);

        run.act(Time(1_000_000), parse_action("crash leader").unwrap());
        run.seek_time(Time(1_050_000));
        let early = action_report(&run).unwrap();
        assert!(
            early.fields[DOWNTIME].value.ends_with(" so far"),
            "{early:?}"
        );

        run.seek_time(Time(3_000_000));
        let card = action_report(&run).unwrap();
        assert!(card.title.starts_with("Crash S"), "{}", card.title);
        let [stopped, _wait, agree] = &card.fields[..] else {
            panic!("{card:?}");
        };
        assert!(stopped.value.ends_with(" ms"), "{stopped:?}");
        assert!(agree.value.ends_with("is not running and was not compared"));

        run.seek_time(Time(1_050_000));
        assert_eq!(action_report(&run), Some(early));

        run.seek_time(Time(3_000_000));
        // A client write does not start a new report.
        run.act(Time(3_000_000), parse_action("write x=1").unwrap());
        run.seek_time(Time(4_000_000));
        assert_eq!(
            action_report(&run).unwrap().fields[DOWNTIME],
            card.fields[DOWNTIME]
        );
    }

    #[test]
    fn report_compares_the_logs_at_the_playhead() {
        let reporter = ActionReporter::default();
        let mut run = run_of("servers 5\nat 10ms timeout 1\n", 1_000_000);
        let mut values_after = |action: &str| {
            let now = run.world().now();
            run.act(now, parse_action(action).unwrap());
            run.seek_time(now.after_us(1_000_000));
            let fields = action_report(&reporter, &run).unwrap().fields;
            fields.last().unwrap().value.clone()
        };

        let replicas = values_after("partition 1 2 | rest");
        assert_eq!(replicas, "no conflicts; S1 and S2 lack committed entries");
        let replicas = values_after("write x=1 to 1");
        assert!(replicas.starts_with("S1 and S2 differ from S"));
        assert!(
            replicas.ends_with(", the earliest at entry 2"),
            "{replicas}"
        );
        assert_eq!(values_after("heal"), "agree");
    }

    #[test]
    fn logs_of_different_lengths_do_not_agree() {
        let run = run_of("servers 2\nlog 1: 1\n", 1_000);
        let replicas = ReplicaComparison::new(run.world());
        assert_eq!(replicas_text(&replicas), "no conflicts");
    }

    #[test]
    fn downtime_includes_the_outage_that_the_action_ended() {
        let mut run = run_of("servers 3\nat 1s crash 1 2\n", 2_000_000);
        run.act(Time(2_000_000), parse_action("restart 1").unwrap());
        run.seek_time(Time(4_000_000));
        let card = action_report(&ActionReporter::default(), &run).unwrap();
        let downtime = &card.fields[DOWNTIME].value;
        assert!(downtime.starts_with("1."), "{downtime}");
        assert!(
            downtime.ends_with(" ms of it after this action"),
            "{downtime}"
        );
    }

    #[test]
    fn commits_do_not_end_the_outage_of_a_leader_with_a_stuck_disk() {
        let text = "servers 3\nat 10ms timeout 1\nat 1s disk 1 stuck\nat 1s write x=7\n";
        let mut run = run_of(text, 4_000_000);
        run.act(Time(4_000_000), parse_action("disk 1 ok").unwrap());
        run.seek_time(Time(6_000_000));
        let values = values_at(&run, run.world().now());
        assert!(
            values[DOWNTIME].starts_with("3.000 s") && values[WAIT].starts_with("3."),
            "{values:?}"
        );
    }

    #[test]
    fn wait_includes_the_search_for_the_leader() {
        // The client tries two crashed servers in turn, for 400 ms each.
        let mut run = run_of("servers 5\nat 10ms timeout 3\n", 1_000_000);
        for action in ["crash 1 2", "write x=7 to 1"] {
            run.act(Time(1_000_000), parse_action(action).unwrap());
        }
        run.seek_time(Time(6_000_000));
        let values = values_at(&run, run.world().now());
        assert!(values[WAIT].starts_with('8'), "{values:?}");
    }

    #[test]
    fn several_outages_are_added_up() {
        let text = "servers 3\nat 10ms timeout 1\nat 2s disk 1 full\nat 2100ms disk 1 ok\n\
                    at 3s disk 1 full\nat 3200ms disk 1 ok\n";
        let mut run = run_of(text, 1_000_000);
        run.act(Time(1_000_000), parse_action("crash 3").unwrap());
        run.seek_time(Time(4_000_000));
        let values = values_at(&run, run.world().now());
        assert_eq!(values[DOWNTIME], "300 ms");
    }

    #[test]
    fn report_is_titled_in_words() {
        for (lines, title) in [
            ("cut 3 -> 4; cut 4 -> 3", "Cut the link between S3 and S4"),
            ("crash 2; crash 1", "Crash S2, among other actions"),
            ("disk 4 full", "Fill the disk of S4"),
            ("remove 5", "Remove S5 from the cluster"),
            ("remove 1", "Remove S1 from the cluster"),
            ("campaign 2", "Force S2 to start an election"),
            ("add server", "Add S6 to the cluster"),
        ] {
            let mut run = run_of("servers 5\nat 10ms timeout 1\n", 1_000_000);
            for line in lines.split("; ") {
                run.act(Time(1_000_000), parse_action(line).unwrap());
            }
            run.seek_time(Time(2_000_000));
            let card = action_report(&ActionReporter::default(), &run).unwrap();
            assert_eq!(card.title, title);
        }
    }

    #[test]
    fn skipped_action_does_not_title_the_report() {
        let mut run = run_of("servers 5\nheartbeat 50ms\n", 1_000_000);
        for action in ["switch heartbeat 50ms", "crash leader"] {
            run.act(Time(1_000_000), parse_action(action).unwrap());
        }
        run.seek_time(Time(3_000_000));
        let card = action_report(&ActionReporter::default(), &run).unwrap();
        assert!(card.title.starts_with("Crash S"), "{}", card.title);
    }
}
