//! Tests `check-trace` on the ordinary logs of etcd and raft-rs, and the playback of these logs.
//!
//! The etcd logs in `logs/` are from etcd 3.4.16, without the lines of `rafthttp`. The leader is
//! killed and restarted, the next leader is paused, and a fourth member joins as a learner and is
//! promoted. The raft-rs logs are from the `logs` example of the raft-rs adapter.

use std::sync::Arc;

use raftworks_sim::trace::json::{ImportResult, TraceImporter};
use raftworks_sim::trace::playback::TracePlayback;
use raftworks_sim::trace::{InvariantResult, InvariantStatus, ObservedRole};
use raftworks_sim::{AbortReason, MarkKind, Run, Scenario, ServerId, Time};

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
        let paths = entries.map(|it| it.expect("a file").path().display().to_string());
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

    /// Plays the logs to their end.
    fn play(&self) -> Run {
        let scenario: Scenario = TracePlayback::scenario_for(self.import()).expect("playable");
        let mut run = Run::new(Arc::new(scenario), 1);
        run.seek(u64::MAX);
        let world = run.world();
        assert_eq!(world.node_error(), None);
        assert_eq!(world.abort_reason(), Some(&AbortReason::EndOfRecording));
        assert_eq!(
            (world.now(), world.violations()),
            (playback(&run).end, &[][..])
        );
        run
    }
}

fn playback(run: &Run) -> &TracePlayback {
    TracePlayback::of(run.scenario()).expect("a trace")
}

/// Returns the term and the leader of each election on the player's timeline.
pub(crate) fn leaders(logs: &Logs) -> Vec<(u64, String)> {
    let run = logs.play();
    let marks = run.marks().filter(|mark| mark.kind == MarkKind::Leader);
    let name = |id: ServerId| playback(&run).servers[id.0 as usize - 1].name.to_string();
    marks
        .map(|it| (it.term.0, name(it.server.expect("a leader"))))
        .collect()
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

/// Asserts that neither skew nor rotation causes a false alarm, and that the playback of skewed
/// logs has the same elections and respects causality.
pub(crate) fn assert_robust(logs: &Logs, rounds: u64) {
    let (results, elections) = (logs.import().results, leaders(logs));
    assert!(logs.import().passed(), "{results:#?}");
    for seed in 0..rounds {
        let mut random = Random(seed);
        let skewed = skewed(logs, &mut random);
        assert_eq!(skewed.import().results, results, "seed {seed}");
        assert_eq!(leaders(&skewed), elections, "seed {seed}");
        assert_causal(&skewed.play());
        let partial = rotated(&skewed, &mut random);
        if !partial.0.is_empty() {
            let results = partial.import().results;
            let violation = results.iter().flat_map(InvariantResult::violations).next();
            assert_eq!(violation, None, "seed {seed}");
            partial.play();
        }
    }
}

/// Asserts that the player shows each observed state, and no vote or leader before its cause.
fn assert_causal(run: &Run) {
    let (trace, mut cursor) = (playback(run), run.fork());
    for (index, step) in trace.steps.iter().enumerate() {
        let observation = &step.source.observation;
        cursor.seek_time(step.time);
        let host = cursor.world().host(step.server).expect("a host");
        assert!(host.is_up() && observation.term.is_none_or(|it| it == host.node().term().0));
        let earlier = trace.steps[..index].iter().map(|it| &it.source.observation);
        let mut earlier = earlier.filter(|it| it.term == observation.term);
        if let Some(leader) = &observation.leader {
            let role = Some(ObservedRole::Leader);
            assert!(
                earlier.any(|it| it.server == *leader && it.role == role),
                "{step:?}"
            );
        } else if let Some(voter) = &observation.vote_from {
            let vote = Some(Some(observation.server.clone()));
            assert!(
                earlier.any(|it| it.server == *voter && it.voted_for == vote),
                "{step:?}"
            );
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
            "Log Matching: not checked (needs",
            "Committed by a Majority: not checked (needs",
            "State Machine Safety: not checked (needs",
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
    let unknown = "the trace does not show whether a, b voted for d in term 5";
    Logs::of(&[leader]).assert_output(0, &[unknown]);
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
    let summary =
        |results: &[InvariantResult]| results.iter().map(|it| it.verdict.clone()).collect();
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
fn tla_traces_may_have_unrelated_lines_and_skewed_files() {
    let event = |ts: u64,
                 nid: u64,
                 name: &str,
                 role: &str,
                 (term, vote, commit): (u64, u64, u64)| {
        let log = term;
        format!(
            r#"{{"ts":{},"tag":"trace","event":{{"name":"{name}","nid":"{nid}","state":{{"term":{term},"vote":"{vote}","commit":{commit}}},"role":"State{role}","log":{log},"conf":[["1","2"],[]]}}}}"#,
            1_700_000_000 + ts
        ) + "\n"
    };
    let leader = "{\"tag\":\"config\"}\n=== RUN TestRaft\n".to_owned()
        + &event(1, 1, "InitState", "Follower", (0, 0, 0))
        + &event(3, 1, "BecomeLeader", "Leader", (1, 1, 0))
        + &event(4, 1, "Commit", "Leader", (1, 1, 1))
        + "{\"event\":{\"nid\":\"1\",\"state\":{\"te";
    let follower = event(0, 2, "InitState", "Follower", (0, 0, 0))
        + &event(99, 2, "Ready", "Follower", (1, 1, 0));
    let parts = [
        "5 observations, format: etcd-tla",
        "Elected by a Majority: passed",
    ];
    Logs::of(&[&leader, &follower]).assert_output(0, &parts);
    assert_eq!(
        leaders(&Logs::of(&[&leader, &follower])),
        [(1, "1".to_owned())]
    );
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
        (
            "[{:process 0, :type :invoke, :f :read}]",
            "raftworks check-history",
        ),
        (
            "INFO  jepsen.util - 0\t:invoke\t:read\tnil\n",
            "raftworks check-history",
        ),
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
            "etcd-tla",
            "observations",
        ];
        Logs::of(&[text]).assert_output(2, &parts);
    }
    let leads = "1a became leader at term 2\n";
    let skipped = ["warning: skipping a.log: unknown file format"];
    Logs::of(&["Dear diary", leads]).assert_output(0, &skipped);
    let rejected = ["error: a.log: unknown file format"];
    Logs::of(&["Dear diary", "{\"server\": 1}"]).assert_output(2, &rejected);
    let banner = "[WARNING] Deprecated '--logger=capnslog' flag is set\n2026-12-25 21:31:";
    Logs::of(&[banner, leads]).assert_output(0, &["warning: a.log has no Raft events"]);
    Logs::of(&[leads, "{\"server\": 1}"]).assert_output(2, &["b.log: the format is observations"]);
    // Rotation leaves files without an election.
    let quiet = "2025-01-01 12:00:00.000000 I | mvcc: finished scheduled compaction\n";
    Logs::of(&["", quiet, leads]).assert_output(0, &["warning: b.log has no Raft events"]);
}

#[test]
fn playback_shows_the_elections_and_the_crash() {
    let logs = Logs::fixture("etcd-text");
    let expected = [(2, M1), (3, M2), (4, M1)].map(|(term, id)| (term, id.to_owned()));
    assert_eq!(leaders(&logs), expected);
    let mut run = logs.play();
    assert_eq!(playback(&run).corrections, []);
    let is_fault = |kind| matches!(kind, MarkKind::Crash | MarkKind::Restart);
    let faults = run
        .marks()
        .filter(|it| is_fault(it.kind))
        .map(|it| (it.kind, it.server));
    let m1 = Some(ServerId(1));
    assert_eq!(
        faults.collect::<Vec<_>>(),
        [(MarkKind::Crash, m1), (MarkKind::Restart, m1)]
    );
    // The killed leader is down when its successor is elected, and the fourth member is unknown.
    let elected = playback(&run).steps[playback(&run).elections[1].step].time;
    run.seek_time(elected);
    let host = &run.world().hosts()[0];
    assert_eq!((host.is_up(), host.node().term().0), (false, 2));
    assert!(!playback(&run).is_known(ServerId(4), elected));

    // One file is enough to see who led.
    assert_eq!(leaders(&Logs(logs.0[2..3].to_vec())), expected);
}

#[test]
fn playback_corrects_a_skewed_clock() {
    let logs = Logs::fixture("etcd-json");
    let length = playback(&logs.play()).end.0;
    for (skewed, by_seconds) in [(0, 7_200), (1, 7_200), (2, 30)] {
        for is_ahead in [true, false] {
            let logs = logs.map_lines(|index, line| {
                shift(
                    line,
                    if (index == skewed) == is_ahead {
                        by_seconds
                    } else {
                        0
                    },
                )
            });
            let run = logs.play();
            let [correction] = playback(&run).corrections[..] else {
                panic!("{:?}", playback(&run).corrections);
            };
            assert_eq!(playback(&run).files.index_of(correction.line), skewed);
            assert_eq!(correction.by_us < 0, is_ahead);
            assert!(playback(&run).end.0.abs_diff(length) < 200_000);
        }
    }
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
fn playback_gives_rotated_files_one_clock() {
    for (fixture, seed) in ["etcd-text", "etcd-json"].into_iter().cycle().zip(0..40) {
        let logs = Logs::fixture(fixture);
        let length = playback(&logs.play()).end.0;
        let logs = logs.map_lines(|index, line| shift(line, if index == 1 { 3_600 } else { 0 }));
        let run = split(&logs, &mut Random(seed)).play();
        let trace = playback(&run);
        let [correction] = trace.corrections[..] else {
            panic!(
                "{seed}: {:?} {:?}",
                trace.corrections, trace.contradiction_us
            );
        };
        assert_eq!(
            (correction.server, correction.is_jump),
            (ServerId(2), false)
        );
        assert!(trace.end.0.abs_diff(length) < 2_000_000, "{seed}");
    }
}

#[test]
fn playback_of_overlapping_files_needs_no_correction() {
    for (fixture, seed) in FIXTURES.into_iter().cycle().zip(0..40) {
        let mut logs = Logs::fixture(fixture);
        let copies = split(&logs, &mut Random(seed));
        logs.0.extend(copies.0);
        let run = logs.play();
        assert_eq!(playback(&run).corrections, [], "{seed}");
        assert_eq!(playback(&run).contradiction_us, None, "{seed}");
    }
}

#[test]
fn playback_corrects_a_clock_that_jumps_forward() {
    let logs = Logs::fixture("etcd-json");
    let length = playback(&logs.play()).end.0;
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
        let run = logs.play();
        let trace = playback(&run);
        let [correction] = trace.corrections[..] else {
            panic!("{:?} {:?}", trace.corrections, trace.contradiction_us);
        };
        assert_eq!(trace.files.index_of(correction.line), skewed);
        assert!(correction.is_jump && trace.end.0.abs_diff(length) < 200_000);
    }
}

#[test]
fn playback_of_days_takes_few_events() {
    let line = |term: usize| {
        let message = format!(
            "2025-01-01 00:00:00 I | raft: {} became leader at term {term}\n",
            1 + term % 3
        );
        shift(&message, term * 3_600)
    };
    let run = Logs::of(&[&(1..=100).map(line).collect::<String>()]).play();
    assert_eq!(playback(&run).elections.len(), 100);
    assert!(run.frontier() < 200 && run.frontier_time() > Time(99 * 3_600_000_000));
}

/// Corrupted logs may be refused or reported as violations, but must not cause a panic.
#[test]
fn corrupted_logs_are_checked_and_played() {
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
        logs.play();
    }
}
