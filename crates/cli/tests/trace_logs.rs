//! Tests `check-trace` on the ordinary logs of etcd and raft-rs, and the estimate of clock skew.
//!
//! The etcd logs in `logs/` are from etcd 3.4.16, without the lines of `rafthttp`. The leader is
//! killed and restarted, the next leader is paused, and a fourth member joins as a learner and is
//! promoted. The raft-rs logs are from the `logs` example of the raft-rs adapter.

use std::collections::BTreeSet;

use raftworks_diagnose::trace::{
    ClockSkew, ImportResult, InvariantResult, InvariantStatus, ObservedRole, TraceImporter,
};

use crate::common::{file, json, raftworks, stderr, stdout};

/// The members in `logs/etcd-text`.
const M1: &str = "a481232b9cf36434";
const M2: &str = "772a670f0ba4aeb8";
const M3: &str = "24de3929d94c98c7";

const FIXTURES: [&str; 4] = ["etcd-text", "etcd-json", "raft-rs-text", "raft-rs-json"];

/// The names and contents of some files.
#[derive(Clone, Debug)]
pub(crate) struct Logs(Vec<(String, String)>);

impl Logs {
    pub(crate) fn read(paths: impl IntoIterator<Item = String>) -> Logs {
        let files = paths.into_iter().map(|path| {
            let name = path.rsplit(['/', '\\']).next().expect("a name").to_owned();
            (name, std::fs::read_to_string(&path).expect(&path))
        });
        Logs(files.collect())
    }

    fn fixture(folder: &str) -> Logs {
        let folder = format!("{}/tests/logs/{folder}", env!("CARGO_MANIFEST_DIR"));
        let entries = std::fs::read_dir(folder).expect("a fixture");
        let paths = entries.map(|entry| entry.expect("a file").path().display().to_string());
        let mut logs = Logs::read(paths);
        logs.0.sort();
        logs
    }

    /// Creates one file for each text, named `a.log`, `b.log` and so on.
    fn of(texts: &[&str]) -> Logs {
        let files = texts.iter().zip('a'..);
        Logs(
            files
                .map(|(text, name)| (format!("{name}.log"), (*text).to_owned()))
                .collect(),
        )
    }

    /// Replaces all occurrences of `from` in the file at `index`.
    fn replace(mut self, index: usize, from: &str, to: &str) -> Logs {
        assert!(self.0[index].1.contains(from), "{from}");
        self.0[index].1 = self.0[index].1.replace(from, to);
        self
    }

    fn map_lines(&self, mut map: impl FnMut(usize, &str) -> String) -> Logs {
        let files = self.0.iter().enumerate().map(|(index, (name, text))| {
            (
                name.clone(),
                text.lines().map(|line| map(index, line) + "\n").collect(),
            )
        });
        Logs(files.collect())
    }

    /// Returns the position of the first line in the file at `index` that contains `text`.
    fn position(&self, index: usize, text: &str) -> String {
        let (name, contents) = &self.0[index];
        let line = contents.lines().position(|line| line.contains(text));
        format!("{name}:{}", line.expect(text) + 1)
    }

    fn import(&self) -> ImportResult {
        let mut importer = TraceImporter::new();
        for (name, text) in &self.0 {
            for line in text.split_inclusive('\n') {
                importer.line(line.as_bytes()).expect(line);
            }
            importer.end_file(name).expect(name);
        }
        importer.finish().expect("a trace")
    }

    /// Runs `check-trace`, and returns its exit status and its output without folder names.
    fn check(&self) -> (i32, String) {
        let paths = self
            .0
            .iter()
            .map(|(name, text)| file(name, text.as_bytes()));
        let paths: Vec<String> = paths.collect();
        let mut arguments = vec!["check-trace"];
        arguments.extend(paths.iter().map(String::as_str));
        let output = raftworks(&arguments);
        let folder = paths[0].strip_suffix(&self.0[0].0).expect("a folder");
        let text = (stdout(&output) + &stderr(&output)).replace(folder, "");
        (output.status.code().expect("an exit status"), text)
    }

    #[track_caller]
    fn assert_output(&self, status: i32, parts: &[&str]) {
        let (actual, text) = self.check();
        assert_eq!(actual, status, "{text}");
        for part in parts {
            assert!(text.contains(part), "{part:?} is not in\n{text}");
        }
    }

    fn skew(&self) -> ClockSkew {
        ClockSkew::estimate(&self.import().observed)
    }
}

/// Returns each term that had a leader, and that leader.
pub(crate) fn leaders(logs: &Logs) -> Vec<(u64, String)> {
    let mut leaders = BTreeSet::new();
    for imported in logs.import().observed {
        let observation = imported.observation;
        let leader = match observation.role {
            Some(ObservedRole::Leader) => Some(observation.server),
            _ => observation.leader,
        };
        if let (Some(term), Some(leader)) = (observation.term, leader) {
            leaders.insert((term, leader.to_string()));
        }
    }
    leaders.into_iter().collect()
}

/// A linear congruential generator.
struct Random(u64);

impl Random {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        (self.0 >> 33) as usize % limit
    }
}

/// Moves the clock of each file by up to a day in either direction.
fn skewed(logs: &Logs, random: &mut Random) -> Logs {
    let skews: Vec<usize> = logs.0.iter().map(|_| random.below(48 * 3_600)).collect();
    logs.map_lines(|index, line| shift(line, skews[index]))
}

/// Adds `seconds` to the first time of day in `line`, which follows the day of the month.
fn shift(line: &str, seconds: usize) -> String {
    let two_digits = |at: usize| line.get(at..at + 2)?.parse::<usize>().ok();
    let found = line.match_indices(':').find_map(|(colon, _)| {
        let at = colon.checked_sub(5)?;
        let [day, hour, minute, second] = [0, 3, 6, 9].map(|offset| two_digits(at + offset));
        Some((at, ((day? * 24 + hour?) * 60 + minute?) * 60 + second?))
    });
    let Some((at, time)) = found else {
        return line.to_owned();
    };
    let time = time + seconds;
    let (day, hour, minute) = (time / 86_400, time / 3_600 % 24, time / 60 % 60);
    let (before, separator, after) = (&line[..at], &line[at + 2..at + 3], &line[at + 11..]);
    format!(
        "{before}{day:02}{separator}{hour:02}:{minute:02}:{:02}{after}",
        time % 60
    )
}

/// Rotates each file at random lines, loses some of the parts, and shuffles the others.
fn rotated(logs: &Logs, random: &mut Random) -> Logs {
    let mut parts = Vec::new();
    for (name, text) in &logs.0 {
        let mut lines: Vec<&str> = text.split_inclusive('\n').collect();
        for number in 0..3 {
            let start = if number < 2 {
                random.below(lines.len() + 1)
            } else {
                0
            };
            let part = lines.split_off(start).concat();
            if random.below(4) > 0 && part.contains("became") {
                parts.insert(
                    random.below(parts.len() + 1),
                    (format!("{name}.{number}"), part),
                );
            }
        }
    }
    Logs(parts)
}

/// Asserts that neither skew nor rotation causes a false alarm, and that skewed logs have the
/// same elections.
pub(crate) fn assert_robust(logs: &Logs, rounds: u64) {
    let (results, elections) = (logs.import().results, leaders(logs));
    assert!(logs.import().passed(), "{results:#?}");
    for seed in 0..rounds {
        let mut random = Random(seed);
        let skewed = skewed(logs, &mut random);
        assert_eq!(skewed.import().results, results, "seed {seed}");
        assert_eq!(leaders(&skewed), elections, "seed {seed}");
        let partial = rotated(&skewed, &mut random);
        if !partial.0.is_empty() {
            let results = partial.import().results;
            let violation = results.iter().flat_map(InvariantResult::violations).next();
            assert_eq!(violation, None, "seed {seed}");
            partial.skew();
        }
    }
}

#[test]
fn healthy_logs_pass_and_list_what_cannot_be_checked() {
    for fixture in FIXTURES {
        let format = if fixture.starts_with("etcd") {
            "etcd-log"
        } else {
            "raft-rs-log"
        };
        let parts = [
            &format!("format: {format}\n"),
            "Election Safety: passed",
            "Elected by a Majority: passed",
            "One Vote per Term: passed",
            "Terms Never Decrease: passed",
            "Leader Completeness: not checked (needs",
        ];
        Logs::fixture(fixture).assert_output(0, &parts);
    }
    Logs::fixture("etcd-text").assert_output(0, &[&format!("m2.log: server {M2} (m2)\n")]);
}

#[test]
fn skew_and_rotation_cause_no_false_alarm() {
    for fixture in FIXTURES {
        assert_robust(&Logs::fixture(fixture), 100);
    }
}

#[test]
fn a_file_that_is_cut_inside_a_line_causes_no_false_alarm() {
    let cut_term = "a1 became candidate at term 12\na1 became leader at term 1";
    Logs::of(&[cut_term]).assert_output(0, &[]);
    Logs::of(&[&format!("{cut_term}\n")]).assert_output(1, &["decreased from 12 to 1"]);

    let cut_id = "1 became leader at term 2\nraft.node: a1 elected leader a1 at term 2\n";
    Logs::of(&[cut_id]).assert_output(0, &[]);
}

#[test]
fn two_leaders_are_reported_with_both_positions() {
    let logs = Logs::fixture("etcd-text");
    let logs = logs.replace(2, "became follower at term 3", "became leader at term 3");
    let (first, second) = (
        logs.position(2, "became leader"),
        logs.position(2, &format!("elected leader {M2}")),
    );
    let expected = format!(
        "Election Safety: violated\n    {second}: servers {M3} and {M2} are both leaders of term 3\n        \
         conflicts with {first}\nElected"
    );
    logs.assert_output(1, &[&expected]);
    skewed(&logs, &mut Random(1)).assert_output(1, &[&expected]);

    let paths = logs
        .0
        .iter()
        .map(|(name, text)| file(name, text.as_bytes()));
    let paths: Vec<String> = paths.collect();
    let outcome = json(&["check-trace", "--json", &paths[1], &paths[2]]);
    let violation = &outcome["properties"][0]["violations"][0];
    assert_eq!(violation["file"], paths[2]);
    assert_eq!(format!("m3.log:{}", violation["line"]), second);
    assert_eq!(violation["conflicts_with"]["file"], paths[2]);
}

#[test]
fn followers_reveal_two_leaders_whose_logs_are_missing() {
    let logs = Logs::of(&[
        "raft.node: a1 elected leader c3 at term 7",
        "raft.node: b2 changed leader from c3 to d4 at term 7",
    ]);
    logs.assert_output(
        1,
        &["b.log:1: servers c3 and d4 are both leaders of term 7"],
    );
}

#[test]
fn a_vote_that_contradicts_the_candidates_log_is_reported() {
    let (cast, other) = (
        format!("cast MsgVote for {M2}"),
        format!("cast MsgVote for {M1}"),
    );
    let logs = Logs::fixture("etcd-text").replace(2, &cast, &other);
    // The voter repeats its vote in a later message.
    let logs = logs.replace(2, &format!("vote: {M2}"), &format!("vote: {M1}"));
    let line = logs.position(1, &format!("received MsgVoteResp from {M3}"));
    let expected = format!("{line}: server {M3} voted for {M2} in term 3 after voting for {M1}");
    logs.assert_output(1, &[&expected]);
}

#[test]
fn a_term_that_goes_back_is_reported() {
    let logs = Logs::fixture("etcd-text");
    let running = logs
        .clone()
        .replace(1, "follower at term 4", "follower at term 1");
    let line = running.position(1, "changed leader");
    let line = line.replace("m2.log:", "").parse::<u32>().expect("a line") - 1;
    let expected = format!("m2.log:{line}: server {M2}'s term decreased from 4 to 1");
    running.assert_output(1, &[&expected]);

    // The server had won the election of term 2, so it had persisted that term.
    let restarted = logs.replace(0, "term: 2, commit", "term: 1, commit");
    let line = restarted.position(0, "term: 1, commit");
    restarted.assert_output(
        1,
        &[&format!("{line}: server {M1}'s term decreased from 2 to 1")],
    );
}

#[test]
fn violations_in_raft_rs_logs_are_reported() {
    for fixture in ["raft-rs-text", "raft-rs-json"] {
        let logs = Logs::fixture(fixture);
        let (term, leader) = leaders(&logs).remove(0);
        let follower = usize::from(leader == "1");
        let became = |role: &str| format!("became {role} at term {term}");
        let logs = logs.replace(follower, &became("follower"), &became("leader"));
        let position = logs.position(follower, &became("leader"));
        logs.assert_output(1, &["Election Safety: violated", &position]);
    }
}

const VOTES_FOR_B: &str =
    "a [logterm: 1, index: 3, vote: 0] cast MsgVote for b [logterm: 1, index: 3] at term 5\n";
const VOTES_FOR_C: &str =
    "a [logterm: 1, index: 3, vote: 0] cast MsgVote for c [logterm: 1, index: 3] at term 5\n";
const RESTARTS: &str = "a became follower at term 4\n\
    newRaft a [peers: [], term: 4, commit: 3, applied: 0, lastindex: 3, lastterm: 1]\n";

#[test]
fn a_vote_lost_in_a_crash_is_a_violation_only_if_it_was_counted() {
    let voter = [VOTES_FOR_B, RESTARTS, VOTES_FOR_C].concat();
    let counted_by = |id: &str| format!("{id} received MsgVoteResp from a at term 5");
    let inconclusive = "inconclusive: server a did not keep its term or vote of term 5";
    Logs::of(&[&voter, &counted_by("c")]).assert_output(0, &[inconclusive]);
    Logs::of(&[&voter, &counted_by("b"), &counted_by("c")]).assert_output(
        1,
        &[
            "One Vote per Term: violated",
            "a.log:3: server a's term decreased from 5 to 4",
        ],
    );
    Logs::of(&[&[VOTES_FOR_B, VOTES_FOR_C].concat()]).assert_output(
        1,
        &["line 2: server a voted for c in term 5 after voting for b"],
    );
}

#[test]
fn a_leader_needs_a_majority_and_the_committed_entries() {
    let leader = "d switched to configuration voters=(10 11 13)\n\
        d [logterm: 1, index: 2] sent MsgVote request to a at term 5\nd became leader at term 5\n";
    let others = [RESTARTS, VOTES_FOR_B, "b became candidate at term 5\n"].concat()
        + "b received MsgVoteResp from a at term 5\n";
    let parts = [
        "a.log:3: server d became leader of term 5 without the votes of a, b (2 of 3 voters)",
        "a.log:3: server d, leader of term 5, lacks entry 3",
    ];
    Logs::of(&[leader, &others]).assert_output(1, &parts);
    // A missing file proves nothing.
    let unknown = "the logs do not show whether a, b voted for d in term 5";
    Logs::of(&[leader]).assert_output(0, &[unknown]);
}

/// Returns the line that `server` logs when it starts.
fn starts(server: &str, commit: u64, applied: u64, (last_index, last_term): (u64, u64)) -> String {
    format!(
        "newRaft {server} [peers: [], term: 4, commit: {commit}, applied: {applied}, \
         lastindex: {last_index}, lastterm: {last_term}]\n"
    )
}

#[test]
fn indexes_that_are_out_of_order_are_reported() {
    Logs::of(&[&starts("a", 3, 3, (3, 1))]).assert_output(0, &["Indices in Order: passed"]);
    Logs::of(&[&starts("a", 4, 0, (3, 1))])
        .assert_output(1, &["server a has commit index 4, but its log ends at 3"]);
    Logs::of(&[&starts("a", 2, 3, (3, 1))])
        .assert_output(1, &["server a applied entry 3, but its commit index is 2"]);
    // The commit index is volatile.
    Logs::of(&[&(starts("a", 3, 3, (3, 1)) + &starts("a", 0, 0, (3, 1)))]).assert_output(0, &[]);
}

#[test]
fn different_entries_at_one_index_are_a_violation_only_if_both_are_committed() {
    let first = starts("a", 3, 0, (3, 1));
    Logs::of(&[&first, &starts("b", 3, 0, (3, 1))]).assert_output(0, &["Commits Agree: passed"]);
    Logs::of(&[&first, &starts("b", 2, 0, (3, 2))])
        .assert_output(0, &["Commits Agree: not checked"]);
    let snapshot = "b became follower at term 5\n\
        b [commit: 3] restored snapshot [index: 3, term: 2]\n";
    let expected = "b.log:2: server b committed entry 3 of term 2, but server a committed an \
        entry of term 1";
    Logs::of(&[&first, snapshot]).assert_output(1, &[expected]);
}

#[test]
fn only_a_leader_must_keep_its_entries() {
    let rejects = |last_index: u64| {
        format!(
            "a [logterm: 5, index: {last_index}, vote: a] rejected MsgVote from b \
             [logterm: 1, index: 3] at term 5\n"
        )
    };
    let log = |role: &str, last_index: u64| {
        let became = format!("a became {role} at term 5\n");
        Logs::of(&[&[became, rejects(5), rejects(last_index)].concat()])
    };
    log("leader", 6).assert_output(0, &["Leader Append-Only: passed"]);
    log("leader", 4).assert_output(
        1,
        &["line 3: server a, leader of term 5, removed its entry 5"],
    );
    log("follower", 4).assert_output(0, &["Leader Append-Only: not checked"]);
}

#[test]
fn a_leader_need_not_have_an_entry_committed_in_its_own_term_or_later() {
    let leader = "d [logterm: 1, index: 2] sent MsgVote request to a at term 4\n\
        d became leader at term 4\n";
    Logs::of(&[&starts("a", 3, 0, (3, 4)), leader]).assert_output(0, &[]);
}

#[test]
fn a_joint_configuration_needs_both_majorities_to_elect() {
    let election = |supporters: [&str; 2], opponents: [&str; 2]| {
        let mut lines = vec![
            "1 switched to configuration voters=(1 2 3)&&(1 4 5)\n".to_owned(),
            "1 became candidate at term 5\n".to_owned(),
        ];
        lines.extend(supporters.map(|id| format!("1 received MsgVoteResp from {id} at term 5\n")));
        lines.push("1 became leader at term 5\n".to_owned());
        lines.extend(opponents.map(|id| format!("{id} became candidate at term 5\n")));
        Logs::of(&[&lines.concat()])
    };
    election(["2", "4"], ["3", "5"]).assert_output(0, &["Elected by a Majority: passed"]);
    election(["2", "3"], ["4", "5"]).assert_output(1, &["without the votes of 4, 5"]);
    election(["4", "5"], ["2", "3"]).assert_output(1, &["without the votes of 2, 3"]);
}

#[test]
fn an_election_without_a_known_configuration_is_inconclusive() {
    let leads = "a became leader at term 5\n";
    let reason = ["inconclusive: the logs do not list the voters"];
    Logs::of(&[leads]).assert_output(0, &reason);
    let empty = "a switched to configuration voters=()\n";
    Logs::of(&[&[empty, leads].concat()]).assert_output(0, &reason);
}

#[test]
fn extreme_terms_and_indexes_do_not_overflow() {
    let max = (1 << 62) - 1;
    let leader = format!(
        "b [logterm: {max}, index: 0] sent MsgVote request to a at term {max}\n\
         b became leader at term {max}\n"
    );
    Logs::of(&[&starts("a", max, max, (max, max)), &leader])
        .assert_output(1, &["Leader Completeness: violated"]);
}

#[test]
fn every_json_field_and_property_is_documented() {
    let path = file(
        "a.log",
        b"a became leader at term 5\nb became leader at term 5\n",
    );
    let outcome = json(&["check-trace", "--json", &path]);
    let properties = outcome["properties"].as_array().expect("properties");
    let violation = &properties[0]["violations"][0];
    let inconclusive = &properties[1]["inconclusive"];
    let fields = include_str!("../../../docs/json.md");
    for object in [&outcome, &properties[0], violation, inconclusive] {
        for key in object.as_object().expect("an object").keys() {
            assert!(fields.contains(&format!("`{key}`")), "{key}");
        }
    }
    let guide = include_str!("../../../docs/check-logs.md");
    for property in properties {
        let name = property["property"].as_str().expect("a name");
        assert!(guide.contains(name), "{name}");
    }
}

/// The layouts of other etcd versions and of the programs that collect logs.
#[test]
fn wrapped_etcd_messages_are_read() {
    let original = Logs::fixture("etcd-text");
    let (expected, results) = (leaders(&original), original.import().results);
    for layout in [
        "2021-09-11 14:46:30.504182 I | raft: @",
        "Sep 11 10:34:49 host etcd[2531]: @",
        r#"{"level":"info","ts":"2025-03-01T04:35:01.443441+0530","logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":"@"}"#,
        r#"2025-07-26T06:38:20.7452Z stderr F {"level":"info","ts":"2025-07-26T06:38:20.745271Z","logger":"raft","caller":"v3@v3.6.0/raft.go:970","msg":"@"}"#,
        r#"{"log":"{\"level\":\"info\",\"msg\":\"@\"}\n","stream":"stderr","time":"2025-07-26T06:38:20Z"}"#,
        "2025-07-26T06:38:20.745Z\tinfo\traft\traft.go:970\t@\r",
    ] {
        let (before, after) = layout.rsplit_once('@').expect("a placeholder");
        let logs = original.map_lines(|_, line| match line.split_once("INFO: ") {
            Some((_, message)) => format!("{before}{message}{after}"),
            None => line.to_owned(),
        });
        assert_eq!(logs.import().results, results, "{layout}");
        assert_eq!(leaders(&logs), expected, "{layout}");
    }
}

#[test]
fn raft_rs_messages_are_read_in_every_layout() {
    type Layout = fn(&str, &str, Vec<(&String, String)>) -> String;
    let original = Logs::fixture("raft-rs-json");
    let results = original.import().results;
    let layouts: [Layout; 3] = [
        // env_logger, through slog-stdlog.
        |id, message, fields| {
            let fields = fields
                .iter()
                .map(|(key, value)| format!(", {key}: {value}"));
            let fields = fields.collect::<Vec<_>>().concat();
            format!("[2025-01-01T12:00:00Z INFO  raft::raft] {message}, raft_id: {id}{fields}")
        },
        // The compact format of `raft::default_logger`.
        |id, message, fields| {
            let fields = fields
                .iter()
                .map(|(key, value)| format!(", {key}: {value}"));
            format!(
                "raft_id: {id}\n Jan 01 12:00:00.000 INFO {message}{}",
                fields.collect::<Vec<_>>().concat()
            )
        },
        // TiKV.
        |id, message, fields| {
            let fields = fields
                .iter()
                .map(|(key, value)| format!(" [{key:?}={value:?}]"));
            let fields = fields.collect::<Vec<_>>().concat();
            format!(
                "[2025/01/01 12:00:00.000 +00:00] [INFO] [{message:?}]{fields} [raft_id={id}] [region_id=2]"
            )
        },
    ];
    let summary = |results: &[InvariantResult]| {
        results
            .iter()
            .map(|result| result.verdict.clone())
            .collect()
    };
    let expected: Vec<InvariantStatus> = summary(&results);
    for layout in layouts {
        let logs = original.map_lines(|_, line| {
            let record: serde_json::Map<_, _> = serde_json::from_str(line).expect("JSON");
            let text = |value: &serde_json::Value| value.to_string().replace('"', "");
            let is_field = |key: &str| !["ts", "level", "msg", "raft_id"].contains(&key);
            let fields = record.iter().filter(|(key, _)| is_field(key));
            let fields = fields.map(|(key, value)| (key, text(value))).collect();
            layout(&text(&record["raft_id"]), &text(&record["msg"]), fields)
        });
        assert_eq!(summary(&logs.import().results), expected);
    }
}

#[test]
fn logs_of_several_raft_groups_are_refused() {
    let line =
        |id: u32| format!("[\"became leader at term 6\"] [raft_id={id}1] [region_id={id}]\n");
    let parts = ["several Raft groups, such as 2 and 3", "a.log:2:"];
    Logs::of(&[&(line(2) + &line(3))]).assert_output(2, &parts);
}

#[test]
fn an_unknown_file_gets_the_list_of_formats() {
    for (text, hint) in [
        ("Dear diary\n", ""),
        ("{\n  \"term\": 1\n}\n", ""),
        (
            "{\"format\": \"raftworks-recording\"}",
            "this is a recording",
        ),
        ("{\"server\": 1, \"term\": 1}\n", ""),
        (
            "2025-01-01 12:00:00 GET /index.html\n",
            "no election messages",
        ),
        ("PK\x03\x04", "decompress"),
    ] {
        let parts = [
            "a.log: unknown file format",
            hint,
            "etcd-log",
            "raft-rs-log",
        ];
        Logs::of(&[text]).assert_output(2, &parts);
    }
    let leads = "1a became leader at term 2\n";
    let skipped = ["warning: skipping a.log: unknown file format"];
    Logs::of(&["Dear diary", leads]).assert_output(0, &skipped);
    let banner = "[WARNING] Deprecated '--logger=capnslog' flag is set\n2026-12-25 21:31:";
    Logs::of(&[banner, leads]).assert_output(0, &["warning: a.log has no Raft events"]);
    let raft_rs = "became leader at term 2, raft_id: 1\n";
    Logs::of(&[leads, raft_rs]).assert_output(2, &["b.log: the format is raft-rs-log"]);
    Logs::of(&["\n"]).assert_output(2, &["a.log: the log is empty"]);
    Logs::of(&[&"x".repeat(3 << 20)]).assert_output(2, &["the line is longer than 1 MiB"]);
    // Rotation leaves files without an election.
    let quiet = "2025-01-01 12:00:00.000000 I | mvcc: finished scheduled compaction\n";
    Logs::of(&["", quiet, leads]).assert_output(0, &["warning: b.log has no Raft events"]);
}

#[test]
fn the_elections_are_read_from_any_members_file() {
    let logs = Logs::fixture("etcd-text");
    let expected = [(2, M1), (3, M2), (4, M1)].map(|(term, id)| (term, id.to_owned()));
    assert_eq!(leaders(&logs), expected);
    assert_eq!(leaders(&Logs(logs.0[2..3].to_vec())), expected);
}

#[test]
fn clocks_that_agree_have_no_skew() {
    for fixture in FIXTURES {
        let logs = Logs::fixture(fixture);
        assert_eq!(logs.skew(), ClockSkew::default(), "{fixture}");
    }
}

#[test]
fn a_skewed_clock_is_found() {
    let logs = Logs::fixture("etcd-json");
    for (skewed, by_seconds) in [(0, 7_200), (1, 7_200), (2, 30)] {
        for is_ahead in [true, false] {
            let logs = logs.map_lines(|index, line| {
                let is_shifted = (index == skewed) == is_ahead;
                shift(line, if is_shifted { by_seconds } else { 0 })
            });
            let skew = logs.skew();
            let [correction] = &skew.corrections[..] else {
                panic!("{skew:?}");
            };
            assert_eq!(logs.import().files.index_of(correction.line), skewed);
            assert_eq!(correction.by_us < 0, is_ahead);
            assert!(
                error_us(correction.by_us, by_seconds) < 1_000_000,
                "{skew:?}"
            );
            let direction = if is_ahead { " s ahead" } else { " s behind" };
            logs.assert_output(0, &["warning: the clock of server", direction]);
        }
    }
}

/// Returns the difference between the size of a correction and the true skew.
fn error_us(by_us: i64, skew_seconds: usize) -> u64 {
    let skew_us = skew_seconds as u64 * 1_000_000;
    by_us.unsigned_abs().abs_diff(skew_us)
}

/// Returns the logs of a leader that is elected twice in 3 s, and of a voter with these times.
fn two_elections(vote_times: [&str; 2]) -> Logs {
    let line = |time: &str, text: &str, term: u64| {
        format!("2025-01-01 {time} I | raft: {text} at term {term}\n")
    };
    let mut leader = String::new();
    let mut voter = line(vote_times[0], "b2 became follower", 1);
    let elections = [(2, "12:00:00"), (3, "12:00:03")];
    for ((term, time), vote_time) in elections.into_iter().zip(vote_times) {
        leader += &line(time, "a1 became candidate", term);
        leader += &line(time, "a1 received MsgVoteResp from b2", term);
        leader += &line(time, "a1 became leader", term);
        let vote = "b2 [logterm: 1, index: 3, vote: 0] cast MsgVote for a1 [logterm: 1, index: 3]";
        voter += &line(vote_time, vote, term);
    }
    Logs::of(&[&leader, &voter])
}

#[test]
fn a_correction_is_claimed_only_if_it_fits() {
    let jump = "the clock of server b2 seems to jump by about 3600.000 s before b.log:3";
    two_elections(["11:00:00", "12:00:03"]).assert_output(0, &[jump]);
    let drift = two_elections(["11:59:55", "12:00:03"]);
    drift.assert_output(0, &["the timestamps contradict the order of events"]);
    assert_eq!(drift.skew().corrections, []);
}

#[test]
fn a_file_without_timestamps_has_no_skew() {
    assert_eq!(two_elections(["", ""]).skew(), ClockSkew::default());
}

/// Splits each file into three at random lines.
fn split(logs: &Logs, random: &mut Random) -> Logs {
    let mut parts = Vec::new();
    for (name, text) in &logs.0 {
        let mut lines: Vec<&str> = text.split_inclusive('\n').collect();
        for number in 0..2 {
            let part = lines.split_off(random.below(lines.len() + 1));
            parts.push((format!("{name}.{number}"), part.concat()));
        }
        parts.push((format!("{name}.2"), lines.concat()));
    }
    Logs(parts)
}

#[test]
fn rotated_files_have_one_clock() {
    for (fixture, seed) in ["etcd-text", "etcd-json"].into_iter().cycle().zip(0..40) {
        let logs = Logs::fixture(fixture);
        let server = Logs(logs.0[1..2].to_vec())
            .import()
            .observed
            .remove(0)
            .observation
            .server;
        let logs = logs.map_lines(|index, line| shift(line, if index == 1 { 3_600 } else { 0 }));
        let skew = split(&logs, &mut Random(seed)).skew();
        let [correction] = &skew.corrections[..] else {
            panic!("{seed}: {skew:?}");
        };
        assert_eq!((&correction.server, correction.is_jump), (&server, false));
        assert!(error_us(correction.by_us, 3_600) < 2_000_000, "{seed}");
    }
}

#[test]
fn overlapping_files_need_no_correction() {
    for (fixture, seed) in FIXTURES.into_iter().cycle().zip(0..40) {
        let mut logs = Logs::fixture(fixture);
        let copies = split(&logs, &mut Random(seed));
        logs.0.extend(copies.0);
        assert_eq!(logs.skew(), ClockSkew::default(), "{seed}");
    }
}

#[test]
fn a_clock_that_jumps_forward_is_found() {
    let logs = Logs::fixture("etcd-json");
    // The first member only votes, and the second also leads.
    for (skewed, others) in [(0, 3_600), (1, 3_600), (1, 0)] {
        let mut has_jumped = false;
        let logs = logs.map_lines(|index, line| {
            if index != skewed {
                return shift(line, others);
            }
            has_jumped |= line.contains("at term 3");
            shift(line, if has_jumped { 3_600 } else { 0 })
        });
        let skew = logs.skew();
        let [correction] = &skew.corrections[..] else {
            panic!("{skew:?}");
        };
        assert_eq!(logs.import().files.index_of(correction.line), skewed);
        assert!(correction.is_jump, "{skew:?}");
        assert!(error_us(correction.by_us, 3_600) < 1_000_000, "{skew:?}");
    }
}

/// Corrupted logs may be refused or reported as violations, but must not cause a panic.
#[test]
fn corrupted_logs_cause_no_panic() {
    for (fixture, seed) in FIXTURES.into_iter().cycle().zip(0..400) {
        let mut random = Random(seed);
        let logs = Logs::fixture(fixture).map_lines(|_, line| {
            let at = random.below(line.len() + 1);
            match (random.below(12), line.split_at_checked(at)) {
                (0, _) => String::new(),
                (1, Some((before, _))) => before.to_owned() + "\u{e9}",
                (2, _) => line.replace("term 3", &format!("term {}", random.below(6))),
                (3, _) => line.replace("follower", "leader"),
                (4, _) => shift(line, random.below(100)),
                _ => line.to_owned(),
            }
        });
        logs.skew();
    }
}
