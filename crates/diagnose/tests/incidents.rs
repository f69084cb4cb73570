//! Compares the reports on real incidents with what was done to those clusters.
//!
//! Each `truth.txt` lists the faults and the leaders that the system's API reported, the findings
//! that a report `must` have, those that it `may` have, and the texts that it must `quote`.

use raftworks_diagnose::incident::{Finding, FindingKind, Report};
use raftworks_diagnose::logs::TimeRange;

use crate::common::{Logs, fixture_path, leaders, time_of_day};

/// The incidents whose logs do not show their cause. Some have no line about the fault at all.
const WITHOUT_CAUSE: [&str; 4] = [
    "consul-leader-paused",
    "etcd-follower-paused",
    "nomad-latency",
    "nomad-slow-disk",
];

/// The interval at which the API was polled.
const POLLING_MS: i64 = 500;

struct Case {
    name: String,
    logs: Logs,
    truth: String,
}

fn cases() -> Vec<Case> {
    let folders = std::fs::read_dir(fixture_path("incidents")).expect("a folder");
    let case = |folder: std::io::Result<std::fs::DirEntry>| {
        let folder = folder.expect("a folder");
        Case {
            name: folder.file_name().into_string().expect("a name"),
            logs: Logs::read(&folder.path()),
            truth: std::fs::read_to_string(folder.path().join("truth.txt")).expect("the truth"),
        }
    };
    let cases: Vec<Case> = folders.map(case).collect();
    assert_eq!(cases.len(), 48);
    cases
}

/// Returns whether a finding is the one that `truth.txt` names, as in `restart m1` or `no-quorum`.
fn matches(expected: &str, finding: &Finding) -> bool {
    let kind = serde_json::to_value(finding.kind).expect("a name");
    let mut words = expected.split(' ');
    words.next() == kind.as_str() && (!expected.contains(' ') || words.eq(&finding.members))
}

impl Case {
    fn listed(&self, label: &str) -> Vec<&str> {
        let line = self.truth.lines().find_map(|line| line.strip_prefix(label));
        let names = line.expect(label).split(',').map(str::trim);
        names.filter(|name| !name.is_empty()).collect()
    }

    /// Returns the time of day and the text of each step and observation.
    fn steps(&self) -> impl Iterator<Item = (i64, &str)> {
        self.truth
            .lines()
            .filter_map(|line| Some((time_of_day(line)?.1, line.get(13..)?.trim())))
    }

    fn count(&self, prefix: &str) -> usize {
        self.steps()
            .filter(|(_, step)| step.starts_with(prefix))
            .count()
    }

    /// Returns a time shortly before the first fault.
    fn before_fault_ms(&self) -> Option<i64> {
        let setup = [
            "API", "writes", "start", "init", "join", "unseal", "the logs",
        ];
        let (ms, _) = self
            .steps()
            .find(|(_, step)| !setup.iter().any(|word| step.starts_with(word)))?;
        Some(ms - 2_000)
    }

    fn assert_quotes(&self, report: &Report) {
        for text in self
            .truth
            .lines()
            .filter_map(|line| line.strip_prefix("quote: "))
        {
            assert!(
                report.to_string().contains(text),
                "{}: {text}\n{report}",
                self.name
            );
        }
    }

    /// Asserts that no leader outlives its process, and that no write succeeds without a leader.
    fn assert_true_periods(&self, report: &Report) {
        for period in &report.periods {
            let (Some(time), Some(duration)) = (&period.start.time, &period.duration) else {
                continue;
            };
            let (_, since_ms) = time_of_day(time).expect("a time");
            let claimed = since_ms + POLLING_MS..since_ms + claimed_ms(duration) - POLLING_MS;
            for (_, step) in self.steps().filter(|(ms, _)| claimed.contains(ms)) {
                let is_false = match &period.leader {
                    Some(leader) => {
                        step == format!("SIGKILL {leader}")
                            || step.starts_with(&format!("start {leader}"))
                    }
                    None => {
                        period.text == "no leader"
                            && (step == "writes succeed" || step.contains(" leads"))
                    }
                };
                assert!(!is_false, "{}: {step}\n{report}", self.name);
            }
        }
    }

    /// Asserts that nothing in the report contradicts the truth, however little it says.
    fn assert_true(&self, logs: &Logs, report: &Report) {
        let context = format!("{}, {} files:\n{report}", self.name, logs.0.len());
        for (leader, term) in leaders(report) {
            let reported = self
                .steps()
                .filter_map(|(_, step)| step.strip_prefix("API: ")?.split_once(" leads term "));
            for (other, _) in reported.filter(|(_, other)| other.parse().ok() == term) {
                assert_eq!(leader, other, "{context}");
            }
        }
        for finding in &report.findings {
            assert!(
                !finding.kind.is_violation() || self.name == "etcd-wiped",
                "{context}"
            );
            if finding.kind == FindingKind::Stalled {
                assert!(
                    self.count(&format!("SIGSTOP {}", finding.members[0])) > 0,
                    "{context}"
                );
            }
        }
        for (file, _) in &logs.0 {
            let name = file.trim_end_matches(".log");
            let events = |action: &str| {
                report
                    .events
                    .iter()
                    .filter(|event| event.source.file == *file && event.text.ends_with(action))
                    .count()
            };
            assert!(
                events("restarted") < self.count(&format!("start {name}")),
                "{context}"
            );
            assert!(
                events("shut down") <= self.count(&format!("SIGTERM {name}")),
                "{context}"
            );
        }

        let quotes = report.findings.iter().flat_map(|finding| &finding.evidence);
        for quote in quotes.chain(report.periods.iter().map(|period| &period.start)) {
            let (_, text) = logs
                .0
                .iter()
                .find(|(name, _)| *name == quote.file)
                .expect("a file");
            // A banner has the time of the next line that has one.
            let mut lines = text.lines().skip(quote.line as usize - 1);
            let line = lines
                .find(|line| time_of_day(line).is_some() && !line.contains(", built "))
                .unwrap_or_default();
            assert!(
                quote.time.as_ref().is_none_or(|time| line.contains(time)),
                "{context}"
            );
        }
    }

    /// Asserts that each finding is expected, or else says less than the expected ones.
    fn assert_no_other_finding(&self, report: &Report, is_weaker: impl Fn(&Finding) -> bool) {
        let allowed = [self.listed("must:"), self.listed("may:")].concat();
        for finding in &report.findings {
            let is_allowed = allowed.iter().any(|expected| matches(expected, finding));
            assert!(is_allowed || is_weaker(finding), "{}:\n{report}", self.name);
        }
    }
}

/// Returns the duration in `at least 1.5 s`, or zero.
fn claimed_ms(text: &str) -> i64 {
    let Some((_, rest)) = text.split_once("at least ") else {
        return 0;
    };
    let (number, unit) = rest.split_once(' ').expect("a unit");
    let factor = if unit.starts_with("ms") { 1.0 } else { 1_000.0 };
    (number.parse::<f64>().expect("a number") * factor) as i64
}

#[test]
fn incidents_get_their_cause_and_nothing_else() {
    for case in cases() {
        let report = case.logs.report();
        case.assert_true(&case.logs, &report);
        case.assert_true_periods(&report);
        case.assert_quotes(&report);
        case.assert_no_other_finding(&report, |_| false);
        let must = case.listed("must:");
        let is_found = |expected: &&str| {
            report
                .findings
                .iter()
                .any(|finding| matches(expected, finding))
        };
        let has_cause = !WITHOUT_CAUSE.contains(&&*case.name);
        assert_eq!(
            must.iter().all(is_found),
            has_cause,
            "{}:\n{report}",
            case.name
        );
        let is_calm = must.is_empty() && !case.truth.contains("quote:");
        assert!(
            report.is_healthy == is_calm || !has_cause,
            "{}:\n{report}",
            case.name
        );
        assert!(
            !report.to_string().contains("No log was identified"),
            "{report}"
        );
        for line in case.truth.lines() {
            if let Some((leader, term)) = line
                .split_once("API: ")
                .and_then(|(_, rest)| rest.split_once(" leads term "))
            {
                assert!(
                    leaders(&report).contains(&(leader.to_owned(), term.parse().ok())),
                    "{line}:\n{report}"
                );
            }
        }
        assert!(
            report.to_string().lines().count() <= 50 + 25 * case.logs.0.len(),
            "{report}"
        );
    }
}

#[test]
fn single_log_says_nothing_false() {
    for case in cases() {
        for index in 0..case.logs.0.len() {
            let logs = case.logs.only(index);
            let report = logs.report();
            case.assert_true(&logs, &report);
            case.assert_true_periods(&report);
            assert!(!report.headline.contains("cluster had"), "{report}");
            assert!(
                report
                    .limits
                    .iter()
                    .any(|note| note.contains("known majority")),
                "{report}"
            );
            assert!(
                !case.name.ends_with("idle") || report.findings.is_empty(),
                "{report}"
            );
        }
    }
}

#[test]
fn logs_that_begin_shortly_before_the_fault_say_nothing_false() {
    for case in cases() {
        let Some(since_ms) = case.before_fault_ms() else {
            continue;
        };
        let logs = case.logs.cut(since_ms);
        let Ok(report) = logs.try_report() else {
            assert!(
                logs.0.iter().all(|(_, text)| text.is_empty()),
                "{}",
                case.name
            );
            continue;
        };
        case.assert_true(&logs, &report);
        case.assert_true_periods(&report);
        case.assert_quotes(&report);

        let starts = case
            .steps()
            .filter(|&(ms, step)| ms > since_ms && step.starts_with("start "));
        let listed = report
            .events
            .iter()
            .filter(|event| event.text.ends_with("started"));
        assert_eq!(listed.count(), starts.count(), "{}:\n{report}", case.name);
    }
}

#[test]
fn time_range_keeps_the_names_the_voters_and_the_leader() {
    for case in cases() {
        let Some(ms) = case.before_fault_ms() else {
            continue;
        };
        let since = format!(
            "{:02}:{:02}:{:02}",
            ms / 3_600_000,
            ms / 60_000 % 60,
            ms / 1_000 % 60
        );
        let range = TimeRange {
            since: since.parse().ok(),
            until: None,
        };
        let Ok(report) = case.logs.report_on(range) else {
            assert!(WITHOUT_CAUSE.contains(&&*case.name), "{}", case.name);
            continue;
        };
        let whole = case.logs.report();
        assert_eq!(report.headline, whole.headline, "{}", case.name);
        assert_eq!(report.is_healthy, whole.is_healthy, "{}", case.name);
        assert!(report.events.len() < whole.events.len(), "{report}");
        case.assert_quotes(&report);
    }
}

#[test]
fn skew_of_three_seconds_causes_nothing_false() {
    for case in cases() {
        let exact = case.logs.report();
        for index in 0..case.logs.0.len() {
            // The long recordings, which have polled writes, get only the extremes.
            let skews_ms: &[i64] = if case.count("writes") > 0 {
                &[-3_000, 3_000]
            } else {
                &[-3_000, -1_200, -50, 50, 1_200, 3_000]
            };
            for &by_ms in skews_ms {
                let logs = case.logs.skew(index, by_ms);
                let report = logs.report();
                println!("{}: file {index} is moved by {by_ms} ms", case.name);
                case.assert_true(&logs, &report);
                assert_eq!(leaders(&report), leaders(&exact), "{report}");
                case.assert_no_other_finding(&report, |finding| {
                    let must = case.listed("must:").join(" ");
                    let is_faulty = |member: &String| must.contains(member);
                    match finding.kind {
                        FindingKind::CutOff => {
                            must.starts_with("cut-off") && finding.members.iter().all(is_faulty)
                        }
                        FindingKind::CutLink => {
                            must.starts_with("cut-off") && finding.members.iter().any(is_faulty)
                        }
                        FindingKind::NoAnswer | FindingKind::Refused => {
                            finding.members.iter().all(is_faulty)
                        }
                        _ => false,
                    }
                });
                // The elections of etcd bound the skew, so the findings stay the same.
                if case.name.starts_with("etcd") {
                    assert_eq!(report.findings.len(), exact.findings.len(), "{report}");
                }
                let gaps = |report: &Report| -> i64 {
                    let gaps = report
                        .periods
                        .iter()
                        .filter(|period| period.leader.is_none());
                    gaps.filter_map(|gap| gap.duration.as_deref())
                        .map(claimed_ms)
                        .sum()
                };
                // Without skew, a bound for Nomad is up to 3 s lower than the time between its lines.
                // So is one that lasts to the end, with no second election to bound the skew.
                let slack_ms = if case.name.starts_with("etcd") && case.name != "etcd-cert-expired"
                {
                    200
                } else {
                    3_000
                };
                assert!(gaps(&report) <= gaps(&exact) + slack_ms, "{report}");
            }
        }
    }
}

#[test]
fn large_skew_is_estimated_and_corrected() {
    let logs = Logs::fixture("incidents/etcd-leader-crash");
    for index in 0..3 {
        for (by_ms, direction) in [(7_250_000, "2 h ahead"), (-30_500, " s behind")] {
            let report = logs.skew(index, by_ms).report();
            let name = format!("The clock of m{} ", index + 1);
            assert!(
                report
                    .limits
                    .iter()
                    .any(|note| note.contains(&name) && note.contains(direction)),
                "{report}"
            );
            assert!(report.headline.contains("m1 restarted"), "{report}");
        }
    }
}

#[test]
fn planned_stops_and_transfers_are_events() {
    let report = Logs::fixture("incidents/etcd-rolling-restart").report();
    let events: Vec<&str> = report.events.iter().map(|event| &*event.text).collect();
    let expected = [
        "m2 began to shut down",
        "m2 restarted",
        "m3 began to shut down",
        "m3 restarted",
        "m1 began to shut down",
        "m1 began to transfer leadership",
        "m2 was asked by m1 to take over",
        "m1 stepped down",
        "m1 restarted",
    ];
    assert_eq!(events[3..], expected);
    assert!(report.is_healthy);
}

#[test]
fn one_log_does_not_blame_a_change_of_leader_on_a_later_stop() {
    let logs = Logs::fixture("incidents/etcd-rolling-restart");
    for index in [1, 2] {
        let report = logs.only(index).report();
        assert!(report.findings.is_empty(), "{report}");
    }
}

/// Keeps the lines of the files in `kept` that `is_wanted` selects, given the file and the line.
fn excerpt(incident: &str, kept: &[usize], is_wanted: impl Fn(usize, &str) -> bool) -> Report {
    let logs = Logs::fixture(&format!("incidents/{incident}"));
    let logs = logs.map_lines(|index, line| {
        if is_wanted(index, line) {
            line.to_owned()
        } else {
            String::new()
        }
    });
    Logs(kept.iter().map(|&index| logs.0[index].clone()).collect()).report()
}

fn is_before(line: &str, time: &str) -> bool {
    time_of_day(line).map(|(_, ms)| ms) < time_of_day(time).map(|(_, ms)| ms)
}

#[test]
fn logs_that_end_without_a_leader_are_not_healthy() {
    for report in [
        excerpt("nomad-host-dies", &[0, 2], |_, _| true),
        excerpt("nomad-latency", &[0, 1, 2], |_, line| {
            is_before(line, "12:39:39.900")
        }),
        excerpt("etcd-rolling-restart", &[0, 1, 2], |_, line| {
            is_before(line, "12:38:48.020")
        }),
    ] {
        assert!(!report.is_healthy, "{report}");
    }
}

#[test]
fn incomplete_logs_cause_no_false_statement() {
    let has_warning = |_, line: &str| !line.contains("INFO") && !line.contains("\"info\"");
    for (report, false_statement) in [
        (
            excerpt("nomad-isolated", &[0, 1], |_, _| true),
            "cluster had",
        ),
        (
            excerpt("etcd-cut-link", &[0, 1, 2], |index, line| {
                index != 1 || is_before(line, "12:38:20")
            }),
            "m2 logged",
        ),
        (
            excerpt("nomad-leader-deaf", &[1, 2], |_, _| true),
            "cluster had",
        ),
        (
            excerpt("nomad-leader-crash", &[0, 1, 2], |_, line| {
                line.contains("leader") || line.contains("elect")
            }),
            "stalled",
        ),
        (excerpt("nomad-latency", &[0, 1, 2], has_warning), "and won"),
        (
            excerpt("etcd-quorum-loss", &[0, 1, 2], |_, line| {
                is_before(line, "12:37:54.500")
            }),
            "had no leader",
        ),
        (
            excerpt("etcd-rolling-restart", &[1, 2], |_, _| true),
            "m1 restarted",
        ),
        (
            Logs::fixture("incidents/nomad-leader-crash")
                .skew(0, 3_600_000)
                .report(),
            "59 min",
        ),
    ] {
        assert!(
            !report.to_string().contains(false_statement),
            "{false_statement}:\n{report}"
        );
    }
}

#[test]
fn files_with_the_same_name_belong_to_different_members() {
    let late = r#"{"ts":"2026-03-01T12:00:00.0Z","msg":"slow fdatasync","took":"2s"}"#;
    let files = ["a/etcd.log", "b/etcd.log"].map(|name| (name.to_owned(), late.to_owned()));
    let report = Logs(files.into()).report();
    let members: Vec<&str> = report
        .findings
        .iter()
        .map(|finding| &*finding.members[0])
        .collect();
    assert_eq!(members, ["a/etcd", "b/etcd"]);
}

#[test]
fn leader_that_was_paused_does_not_blame_a_candidate() {
    let report = Logs::fixture("incidents/consul-leader-paused")
        .only(1)
        .report();
    assert!(!report.to_string().contains("deposed"), "{report}");
}

#[test]
fn transfer_is_an_event_in_the_log_of_the_old_leader() {
    for (incident, index) in [("etcd-transfer", 2), ("vault-step-down", 0)] {
        let report = Logs::fixture(&format!("incidents/{incident}"))
            .only(index)
            .report();
        assert!(report.findings.is_empty(), "{report}");
        assert!(
            report.to_string().contains("began to transfer leadership"),
            "{report}"
        );
    }
}

#[test]
fn killed_member_is_drawn_like_one_without_a_log() {
    let lanes = |logs: &Logs| -> Vec<String> {
        let svg = logs.report().svg(800);
        let lanes = svg.split('<').filter(|tag| tag.contains("fill-link"));
        lanes.map(str::to_owned).collect()
    };
    let logs = Logs::fixture("logs/nomad-three-killed");
    assert_eq!(lanes(&logs).len(), 5);
    assert_eq!(lanes(&logs), lanes(&logs.only(4)));
}

#[test]
fn tls_errors_are_marked_for_each_member_from_its_first() {
    let report = Logs::fixture("logs/etcd-cert-renewed").report();
    let evidence = &report.findings[0].evidence;
    for first in ["m1.log:431", "m2.log:76", "m3.log:82"] {
        assert!(
            evidence.iter().any(|quote| quote.position() == first),
            "{report}"
        );
    }
    assert_eq!(report.svg(800).matches("connections fail").count(), 3);
}

#[test]
fn follower_cannot_show_that_a_transfer_was_planned() {
    let report = Logs::fixture("logs/etcd-transfer-bystander").report();
    assert!(report.findings.is_empty() && !report.is_healthy, "{report}");
}
