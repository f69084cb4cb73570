//! Prepares the data that the trace viewer displays. A trace is a recorded execution of a Raft
//! cluster. The viewer lists its records and shows what is known about each server after the
//! selected record.

use std::ops::Range;

use raftworks_sim::Term;
use raftworks_sim::trace::{
    Invariant, ObservedRole, ObservedServer, ServerName, ViolationEvidence,
};

use super::{Trace, labels};
use crate::i18n;
use crate::markup::term_colours::term_class;

/// Maximum number of servers to show.
pub const MAX_SERVERS: usize = 100;

/// The known state of the cluster after one observation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TraceStateView {
    /// The index of the observation.
    pub index: usize,
    /// Total number of observations.
    pub total: usize,
    /// The observation's line number in the file.
    pub line: u64,
    /// The observation's formatted timestamp, if it has one.
    pub time: Option<String>,
    /// Description of the observation.
    pub summary: String,
    /// The invariants violated on this line, with their evidence.
    pub evidence: Vec<(Invariant, ViolationEvidence)>,
    /// The log index of the first column.
    pub first: u64,
    /// Number of log columns.
    pub columns: u64,
    /// The highest log index known on any server.
    pub longest: u64,
    /// One row per server, in display order.
    pub servers: Vec<TraceServerRow>,
    /// Number of further servers that are not shown.
    pub omitted_servers: usize,
}

/// The known state of one server. Fields that the trace has not revealed are `None`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TraceServerRow {
    /// The server's name in the trace.
    pub name: ServerName,
    /// Whether the current observation is about this server.
    pub is_observed: bool,
    /// The role that the server reported.
    pub role: Option<ObservedRole>,
    /// The server's current term.
    pub term: Option<u64>,
    /// CSS class for the color of that term.
    pub term_class: String,
    /// The server's vote in that term. `Some(None)` means that it has not voted.
    pub vote: Option<Option<ServerName>>,
    /// The server's commit index.
    pub commit: Option<u64>,
    /// The index of the last entry that the server applied.
    pub applied: Option<u64>,
    /// The visible columns of the server's log.
    pub cells: Vec<TraceCell>,
}

/// One index of a traced server's log.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TraceCell {
    /// The log index.
    pub index: u64,
    /// The known contents at this index.
    pub content: TraceCellContent,
    /// Whether the index is at or below the server's commit index.
    pub committed: bool,
    /// Whether this is the server's commit index.
    pub is_commit: bool,
    /// Whether this is the last index that the server applied.
    pub is_applied: bool,
}

/// The known contents of one index of a traced server's log.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TraceCellContent {
    /// An entry, with its term and the CSS class for that term's color.
    Entry(u64, String),
    /// An entry whose term is unknown.
    Unknown,
    /// An entry that has been compacted into a snapshot.
    InSnapshot,
    /// An index beyond the known end of the log.
    Empty,
}

/// One row in the list of observations.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ObservationRow {
    /// The index of the observation.
    pub index: usize,
    /// The observation's line number in the file.
    pub line: u64,
    /// The name of the observed server.
    pub server: ServerName,
    /// Description of the observation.
    pub summary: String,
    /// Whether an invariant is violated at this observation.
    pub is_violation: bool,
    /// Whether the observation comes after the playhead.
    pub is_future: bool,
    /// Whether the playhead is at this observation.
    pub is_current: bool,
}

/// Returns the known state after the observation at `index`. The log window starts at log index
/// `first`, or shows the end of the logs if `first` is `None`.
pub fn trace_state(
    trace: &Trace,
    index: usize,
    first: Option<u64>,
    columns: u64,
) -> TraceStateView {
    let index = index.min(trace.total().saturating_sub(1));
    let servers = trace.state_after(index);
    let longest = servers.iter().map(last_known_index).max().unwrap_or(0);
    let max_first = (longest + 1).saturating_sub(columns).max(1);
    let first = first.unwrap_or(max_first).clamp(1, max_first);
    let observation = trace.observations.get(index);
    let shown = trace.order.iter().take(MAX_SERVERS);
    let rows = shown.filter_map(|&at| {
        let (name, state) = (trace.names.get(at)?, servers.get(at)?);
        let is_observed =
            observation.is_some_and(|observation| observation.observation.server == *name);
        Some(row(name, state, is_observed, first..first + columns))
    });
    let line = observation.map_or(0, |observation| observation.line);
    TraceStateView {
        index,
        total: trace.total(),
        line,
        time: observation
            .and_then(|observation| observation.observation.time_us)
            .map(i18n::time),
        summary: observation
            .map(labels::observation_summary)
            .unwrap_or_default(),
        evidence: trace.evidence(line),
        first,
        columns,
        longest,
        servers: rows.collect(),
        omitted_servers: trace.order.len().saturating_sub(MAX_SERVERS),
    }
}

/// Returns the rows for the observations in `indexes`, with the playhead at observation `playhead`.
pub fn observation_rows(
    trace: &Trace,
    indexes: Range<usize>,
    playhead: usize,
) -> Vec<ObservationRow> {
    let all = trace
        .observations
        .get(indexes.clone())
        .into_iter()
        .flatten();
    let rows = all.zip(indexes).map(|(observation, index)| ObservationRow {
        index,
        line: observation.line,
        server: observation.observation.server.clone(),
        summary: labels::observation_summary(observation),
        is_violation: trace.violations.binary_search(&index).is_ok(),
        is_future: index > playhead,
        is_current: index == playhead,
    });
    rows.collect()
}

/// Returns the highest log index that a server is known to have.
fn last_known_index(state: &ObservedServer) -> u64 {
    let commit = state.commit_index.unwrap_or(0);
    state.last_index().unwrap_or(0).max(commit)
}

fn row(
    name: &ServerName,
    state: &ObservedServer,
    is_observed: bool,
    columns: Range<u64>,
) -> TraceServerRow {
    let class = |term: u64| term_class(Term(term));
    let end = last_known_index(state);
    let cell = |index: u64| {
        let content = match state.entry_term(index) {
            Some(term) => TraceCellContent::Entry(term, class(term)),
            None if state.in_snapshot(index) => TraceCellContent::InSnapshot,
            None if index <= end => TraceCellContent::Unknown,
            None => TraceCellContent::Empty,
        };
        TraceCell {
            index,
            content,
            committed: state.commit_index.is_some_and(|commit| index <= commit),
            is_commit: state.commit_index == Some(index),
            is_applied: state.last_applied == Some(index),
        }
    };
    TraceServerRow {
        name: name.clone(),
        is_observed,
        role: state.role,
        term: state.term,
        term_class: state.term.map(class).unwrap_or_default(),
        vote: state.voted_for.clone(),
        commit: state.commit_index,
        applied: state.last_applied,
        cells: columns.map(cell).collect(),
    }
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;
    use std::rc::Rc;

    use super::*;
    use crate::describe::tests::in_german;
    use crate::trace::reader::{LoadedTrace, read};

    fn trace(text: &str) -> Rc<Trace> {
        match read(text) {
            Ok(LoadedTrace::External(trace)) => trace,
            _ => panic!("expected an external trace"),
        }
    }

    const TWO_LEADERS: &str = r#"{"server": "b", "started": true, "role": "follower", "term": 1, "log": {"from": 1, "terms": [1, 1]}, "commit_index": 1}
{"server": "a", "role": "leader", "term": 2, "voted_for": "a", "last_index": 3, "has": [[2, 1]]}
{"server": 10, "role": "candidate", "time_us": 1500000}
{"server": 9, "snapshot": {"index": 2, "term": 1}, "log": {"from": 3, "terms": [2]}}
{"server": "b", "role": "leader", "term": 2}
"#;

    #[test]
    fn shows_known_state_and_leaves_gaps_for_the_rest() {
        let trace = trace(TWO_LEADERS);
        let view = trace_state(&trace, 99, None, 4);
        assert_eq!((view.index, view.total, view.line), (4, 5, 5));
        let names: Vec<&str> = view.servers.iter().map(|row| &*row.name).collect();
        assert_eq!(names, ["9", "10", "a", "b"]);
        let contents = |row: usize| -> Vec<String> {
            let cells = view.servers[row].cells.iter();
            let content = cells.map(|cell| match &cell.content {
                TraceCellContent::Entry(term, class) => format!("{term}{class}"),
                TraceCellContent::Unknown => "?".to_owned(),
                TraceCellContent::InSnapshot => "s".to_owned(),
                TraceCellContent::Empty => "-".to_owned(),
            });
            content.collect()
        };
        assert_eq!(contents(0), ["s", "s", "2t2", "-"]);
        assert_eq!(contents(1), ["-", "-", "-", "-"]);
        assert_eq!(contents(2), ["?", "1t1", "?", "-"]);
        assert_eq!(contents(3), ["1t1", "1t1", "-", "-"]);
        let b = &view.servers[3];
        assert!(b.is_observed && b.role == Some(ObservedRole::Leader) && b.term == Some(2));
        assert!(b.cells[0].is_commit && b.cells[0].committed && !b.cells[1].committed);
        assert_eq!(view.servers[2].vote, Some(Some("a".into())));
        let earlier = trace_state(&trace, 1, None, 4);
        assert_eq!(earlier.servers[3].role, Some(ObservedRole::Follower));
        assert_eq!(earlier.servers[1].role, None, "nobody heard of it yet");
        let evidence: Vec<Invariant> = view
            .evidence
            .iter()
            .map(|(invariant, _)| *invariant)
            .collect();
        assert_eq!(evidence, [Invariant::ElectionSafety]);
        assert_eq!(trace.next_violation(0), Some(4));
        assert_eq!(
            (trace.next_violation(4), trace.previous_violation(4)),
            (None, None)
        );
        let rows = observation_rows(&trace, 3..5, 3);
        assert!(
            rows[0].is_current
                && !rows[0].is_violation
                && rows[1].is_future
                && rows[1].is_violation
        );
    }

    #[test]
    fn observation_summary_is_localized() {
        let trace = trace(TWO_LEADERS);
        let summary = |index| trace_state(&trace, index, None, 4).summary;
        assert_eq!(
            summary(0),
            "starts, is a follower, is in term 1, has entries with terms 1 1 starting at index 1, has commit index 1"
        );
        assert_eq!(
            in_german(|| summary(1)),
            "ist Leader, ist in Term 2, hat für a gestimmt, hat den letzten Log-Index 3, hat Eintrag 2 aus Term 1"
        );
        assert!(trace_state(&trace, 2, None, 4).time.is_some());
    }

    /// Seeking through checkpoints must give the same state as reading from the start.
    #[test]
    fn seeking_in_a_long_trace_gives_the_correct_state() {
        let mut text = String::new();
        for number in 0_u64..10_000 {
            let (server, term) = (number % 25, number / 100);
            let _ = writeln!(
                text,
                r#"{{"server": {server}, "term": {term}, "last_index": {}}}"#,
                number / 50
            );
        }
        let trace = trace(&text);
        assert!(trace.checkpoints.states.len() <= crate::trace::MAX_CHECKPOINTS);
        for index in [0, 63, 64, 65, 127, 128, 5_000, 9_999] {
            let view = trace_state(&trace, index, None, 9);
            let told = view.servers.iter().find(|row| row.is_observed).unwrap();
            assert_eq!(told.term, Some(index as u64 / 100), "{index}");
            assert_eq!(view.servers.len(), 25);
            assert_eq!(view.longest, index as u64 / 50);
        }
    }

    #[test]
    fn etcd_raft_events_keep_their_names() {
        let text = r#"{"tag":"trace","event":{"name":"SendRequestVoteRequest","nid":"1","state":{"term":1,"vote":"1","commit":0},"role":"StateCandidate","log":0,"msg":{"type":"MsgVote","from":"1","to":"2"}}}"#;
        let trace = trace(text);
        let summary = trace_state(&trace, 0, None, 4).summary;
        assert!(
            summary.starts_with("SendRequestVoteRequest MsgVote 1 \u{2192} 2: is a candidate"),
            "{summary}"
        );
    }
}
