//! Reports what was measured since the user's last fault or administrative action: write downtime,
//! catch-up time and the differences between the replicas.

use std::cell::RefCell;

use raftworks_scenario::analysis::action_impact::{ImpactReport, ReportStart};
use raftworks_scenario::analysis::replicas::ReplicaComparison;
use raftworks_scenario::{Run, RunAction};
use raftworks_sim::{Action, Event, EventKind};

use crate::describe::{action_sentence, action_title, is_reverse, servers, without_effect};
use crate::i18n::duration;
use crate::panels::inspector::{InfoCard, InspectorField};
use crate::t;

/// Caches the event of the last action for [`action_report`], because finding it takes a replay.
#[derive(Default)]
pub struct ActionReporter(RefCell<Option<LastAction>>);

/// The seed and the actions that identify a run, and the event of its last action.
type LastAction = (u64, Vec<RunAction>, Option<(Event, ReportStart)>);

/// Returns the report on the user's last action, from that action up to the playhead. Client
/// requests do not count as actions here.
///
/// Returns `None` while writes are unavailable, because the cluster's status explains that.
pub fn action_report(reporter: &ActionReporter, run: &Run) -> Option<InfoCard> {
    let (title, report) = measure(reporter, run)?;
    Some(report_card(&title, &report))
}

/// Returns the main finding of [`action_report`] as one sentence, if there is any.
pub fn report_line(reporter: &ActionReporter, run: &Run) -> Option<String> {
    let (_, report) = measure(reporter, run)?;
    let downtime_us = report.earlier_downtime_us + report.downtime_us;
    // Downtime ends with a commit. A client can wait much longer, for example to find the leader.
    let timeout_us = run.world().settings().election_timeout.max_us;
    if report.max_latency_us > downtime_us + timeout_us {
        let duration = duration(report.max_latency_us);
        return Some(t!("report-line-slow-request", duration));
    }
    if downtime_us > 0 {
        let outages = run.world().downtime()?.outages();
        let count = outages
            .filter(|outage| outage.end >= Some(report.at))
            .count();
        return Some(t!(
            "report-line-downtime",
            count,
            duration = duration(downtime_us)
        ));
    }
    match report.caught_up_us {
        Some(us @ 1..) if report.replicas.all_agree() => {
            Some(t!("report-line-caught-up", duration = duration(us)))
        }
        _ => None,
    }
}

/// Returns the name of the last action, and what was measured since.
fn measure(reporter: &ActionReporter, run: &Run) -> Option<(String, ImpactReport)> {
    let (world, actions) = (run.world(), run.actions());
    let is_past_intervention =
        |action: &RunAction| is_intervention(&action.action) && action.number < run.moment();
    // The report measures outages, whose end an external leader does not report.
    let last = actions.iter().rposition(is_past_intervention);
    let last = last.filter(|_| world.capabilities().is_none())?;
    let prefix = actions.get(..=last)?;
    let mut cache = reporter.0.borrow_mut();
    cache.take_if(|(seed, actions, _)| *seed != run.seed() || actions != prefix);
    let (.., start) = cache.get_or_insert_with(|| {
        let start = first_event(run, prefix).map(|event| {
            let start = ReportStart::new(&run.world_at(event.number), &event);
            (event, start)
        });
        (run.seed(), prefix.to_vec(), start)
    });
    let (event, start) = start.as_ref()?;
    let report = ImpactReport::measure(world, *start, world.now());
    if event.time >= world.now() || report.is_unavailable {
        return None;
    }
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
    let mut simultaneous = actions.iter().filter(|other| other.time == event.time);
    if let Some(back) = simultaneous.find(|other| is_reverse(action, &other.action)) {
        return Some(action_title(&[action.clone(), back.action.clone()]));
    }
    // The event's own sentence would describe how a server reacted to the action.
    let sentence = action_sentence(action, groups, None).text;
    let action = without_effect(&sentence);
    // The report covers all simultaneous actions, so it must not be attributed to the first alone.
    let is_further =
        |other: &RunAction| other.number > event.number && is_intervention(&other.action);
    Some(if actions.iter().any(is_further) {
        t!("report-and-others", action)
    } else {
        action.to_owned()
    })
}

/// Returns the first event that was not skipped among the simultaneous actions that end `actions`.
fn first_event(run: &Run, actions: &[RunAction]) -> Option<Event> {
    let last = actions.last()?;
    let is_simultaneous =
        |action: &&RunAction| action.time == last.time && action.action != Action::TakeOver;
    let simultaneous = actions.iter().filter(is_simultaneous);
    let mut events = simultaneous.filter_map(|action| run.event_at(action.number));
    events.find(|event| matches!(event.kind, EventKind::Acted { skipped: None, .. }))
}

fn report_card(title: &str, report: &ImpactReport) -> InfoCard {
    let downtime = match (report.earlier_downtime_us, report.downtime_us) {
        (0, 0) => t!("report-none").to_owned(),
        (0, us) => duration(us),
        (before_us, after_us) => t!(
            "report-downtime-spanning",
            total = duration(before_us + after_us),
            after = duration(after_us)
        ),
    };
    let caught_up = match report.caught_up_us {
        None => t!("report-not-yet").to_owned(),
        // While writes continue, a member can keep up with the leader and never have every entry.
        Some(us) if !report.replicas.all_agree() => {
            t!("report-close-after", duration = duration(us))
        }
        Some(0) => t!("report-immediately").to_owned(),
        Some(us) => t!("report-after", duration = duration(us)),
    };
    let fields = [
        (t!("report-downtime"), downtime),
        (t!("report-caught-up"), caught_up),
        (t!("report-replicas"), replicas_text(&report.replicas)),
    ];
    let fields = fields.into_iter().map(|(name, value)| InspectorField {
        name: name.into(),
        value,
    });
    InfoCard {
        title: title.to_owned(),
        term_class: String::new(),
        fields: fields.collect(),
    }
}

/// Describes the differences between the members in lowercase clauses, naming every exception.
pub fn replicas_text(replicas: &ReplicaComparison) -> String {
    let mut clauses = Vec::new();
    let list = |ids: &[_]| (!ids.is_empty()).then(|| (ids.len(), servers(ids)));
    if let Some((count, servers)) = list(&replicas.conflicting) {
        let (reference, index) = (replicas.reference, replicas.first_conflict);
        clauses.push(t!("report-conflicting", count, servers, reference, index));
    }
    if let Some((_, servers)) = list(&replicas.diverged) {
        clauses.push(t!("report-diverged", servers));
    }
    if let Some((count, servers)) = list(&replicas.behind) {
        clauses.push(t!("report-behind", count, servers));
    }
    if let Some((count, servers)) = list(&replicas.unapplied) {
        clauses.push(t!("report-unapplied", count, servers));
    }
    if replicas.all_agree() {
        clauses.push(t!("report-agree").to_owned());
    }
    if let Some((count, servers)) = list(&replicas.stopped) {
        clauses.push(t!("report-not-compared", count, servers));
    }
    clauses.join("; ")
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;
    use raftworks_sim::Time;

    use super::*;
    use crate::run_of;

    #[test]
    fn crash_is_reported_once_the_cluster_has_recovered() {
        let reporter = ActionReporter::default();
        let action_report = |run: &Run| super::action_report(&reporter, run);
        let mut run = run_of("servers 5\nclient pause 20ms\n", 1_000_000);
        assert_eq!(action_report(&run), None);
        run.act(Time(1_000_000), parse_action("crash leader").unwrap());
        run.seek_time(Time(1_050_000));
        assert_eq!(action_report(&run), None, "nobody leads yet");
        run.seek_time(Time(3_000_000));
        let card = action_report(&run).unwrap();
        assert!(card.title.starts_with("Crash S"), "{}", card.title);
        let [stopped, caught_up, agree] = &card.fields[..] else {
            panic!("{card:?}");
        };
        assert!(stopped.value.ends_with(" ms"), "{stopped:?}");
        assert!(caught_up.value.contains("after "), "{caught_up:?}");
        assert!(agree.value.ends_with("is not running and was not compared"));
        run.seek_time(Time(1_050_000));
        assert_eq!(action_report(&run), None, "it is not known yet");
        run.seek_time(Time(3_000_000));
        // A client write does not start a new report.
        run.act(Time(3_000_000), parse_action("write x=1").unwrap());
        run.seek_time(Time(4_000_000));
        assert_eq!(action_report(&run).unwrap().fields[0], card.fields[0]);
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
            (
                fields[1].value.clone(),
                fields.last().unwrap().value.clone(),
            )
        };
        let (caught_up, replicas) = values_after("partition 1 2 | rest");
        assert_eq!(caught_up, "incomplete");
        assert_eq!(replicas, "S1 and S2 lack committed entries");
        let (_, replicas) = values_after("write x=1 to 1");
        assert!(replicas.starts_with("S1 and S2 differ from S"));
        assert!(replicas.ends_with(", starting at entry 2"), "{replicas}");
        let (caught_up, replicas) = values_after("heal");
        assert!(caught_up.starts_with("after "), "{caught_up}");
        assert_eq!(replicas, "agree");
    }

    #[test]
    fn downtime_includes_the_outage_that_the_action_ended() {
        let mut run = run_of("servers 3\nat 1s crash 1 2\n", 2_000_000);
        run.act(Time(2_000_000), parse_action("restart 1").unwrap());
        run.seek_time(Time(4_000_000));
        let card = action_report(&ActionReporter::default(), &run).unwrap();
        let downtime = &card.fields[0].value;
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
        let line = report_line(&ActionReporter::default(), &run).unwrap();
        assert!(
            line.starts_with("Writes were unavailable for 3.0"),
            "{line}"
        );
    }

    #[test]
    fn slow_requests_are_reported_if_they_outlast_the_downtime() {
        // The client tries two crashed servers in turn, for 400 ms each.
        let mut run = run_of("servers 5\nat 10ms timeout 3\n", 1_000_000);
        for action in ["crash 1 2", "write x=7 to 1"] {
            run.act(Time(1_000_000), parse_action(action).unwrap());
        }
        run.seek_time(Time(6_000_000));
        let line = report_line(&ActionReporter::default(), &run).unwrap();
        assert!(line.starts_with("A request waited 8"), "{line}");
    }

    #[test]
    fn downtime_covers_a_period_in_which_latency_exceeds_the_election_timeout() {
        let text = "servers 3\nat 10ms timeout 1\nat 1s set all -> all latency 400ms\n\
                    at 1s write x=7\nat 2s set all -> all latency 10ms\n";
        let run = run_of(text, 4_000_000);
        let downtime = run.downtime();
        let outage = downtime.outages().nth(1).unwrap();
        assert!(outage.start <= Time(1_000_000), "{outage:?}");
        let slow_period_us = downtime.between(Time(1_000_000), Time(2_000_000));
        assert_eq!(slow_period_us, 1_000_000);
    }

    #[test]
    fn outage_starts_when_the_leader_stalls_and_not_when_it_is_deposed() {
        let downtime_us = |loss: &str| {
            let text = format!(
                "servers 3\nat 10ms timeout 1\nat 1s set 1 -> all loss {loss}\nat 1s write x=7\n"
            );
            let run = run_of(&text, 1_400_000);
            run.downtime().between(Time(1_000_000), Time(1_400_000))
        };
        assert!(downtime_us("100%") > 100_000);
        assert_eq!(downtime_us("99%"), downtime_us("100%"));
    }

    #[test]
    fn a_write_that_completes_between_two_outages_makes_the_downtime_a_total() {
        let mut run = run_of("servers 3\nat 10ms timeout 2\n", 1_000_000);
        for action in ["disk 1 full", "disk 3 latency 400ms", "write x=2 to 2"] {
            run.act(Time(1_000_000), parse_action(action).unwrap());
        }
        run.seek_time(Time(3_000_000));
        let line = report_line(&ActionReporter::default(), &run).unwrap();
        assert!(line.ends_with(" in total."), "{line}");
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
