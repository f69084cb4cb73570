//! The caption and the panels of a trace that is being played.
//!
//! The cluster view and the timeline use the simulator's server numbers and times. These view
//! models lead back to the real IDs, timestamps and lines.

use raftworks_sim::trace::playback::{ClockCorrection, PlaybackStep, TracePlayback, TraceServer};
use raftworks_sim::trace::{
    Inconclusive, Invariant, InvariantResult, InvariantStatus, TraceViolation,
};
use raftworks_sim::{ServerId, Time, World};

use super::labels;
use crate::describe::capitalize;
use crate::recording::properties::{Finding, PropertiesView, UncheckedGroup};
use crate::recording::{RecordedRun, RecordingCaption};
use crate::timeline::Playhead;
use crate::{i18n, t};

/// Number of elections that are listed at a time.
const ELECTIONS_PER_PAGE: usize = 50;

/// A trace, and the run that plays it.
#[derive(Clone, Copy)]
pub struct TraceView<'a> {
    recorded: &'a RecordedRun,
    trace: &'a TracePlayback,
}

/// The elections around the playhead.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ElectionPage {
    /// The elections, in order.
    pub rows: Vec<ElectionRow>,
    /// The event of the last election before this page, if there is one.
    pub earlier: Option<u64>,
    /// The event of the first election after this page, if there is one.
    pub later: Option<u64>,
}

/// An election in the list.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ElectionRow {
    /// The term and its leader.
    pub title: String,
    /// The line that shows the election, and its timestamp.
    pub source: String,
    /// The number of the event.
    pub event: u64,
    /// Whether this is the latest election at the playhead.
    pub is_current: bool,
}

/// A server of the cluster view, and its identity in the trace.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ServerRow {
    /// The server's label in the cluster view, and its member name.
    pub title: String,
    /// Its ID in the trace, and its files.
    pub source: String,
}

impl<'a> TraceView<'a> {
    /// Returns the view of `recorded`, if that plays a trace.
    pub fn of(recorded: &'a RecordedRun) -> Option<TraceView<'a>> {
        let trace = TracePlayback::of(recorded.run.scenario())?;
        Some(TraceView { recorded, trace })
    }

    /// Returns the caption for `world`, which is a state of the run.
    pub fn caption(self, world: &World, playhead: Playhead) -> RecordingCaption {
        let step = self.trace.step_at(world.now());
        let step = step.map(|index| &self.trace.steps[index]);
        let is_at = |step: &&PlaybackStep| !playhead.playing && step.time == world.now();
        let line = step.filter(is_at).map(|step| step.source.line);
        let violated = self.violations().find(|(_, it)| Some(it.line) == line);
        let has_passed = self.violations().next().is_none();
        let (headline, details) = match violated {
            Some((invariant, violation)) => (
                t!("trace-is-violated", property = invariant.name()),
                self.describe_violation(violation),
            ),
            None if has_passed && world.next_time().is_none() => self.verdict(),
            None => (
                self.leadership(world),
                step.map(|step| self.quote(step)).unwrap_or_default(),
            ),
        };
        RecordingCaption {
            headline,
            details,
            is_failure: violated.is_some(),
        }
    }

    /// Returns the name of the first violated invariant and the event that violates it.
    pub fn first_violation(self) -> Option<(&'static str, u64)> {
        let played = self.violations().filter_map(|(invariant, violation)| {
            Some((self.trace.time_of_line(violation.line)?, invariant))
        });
        let (time, invariant) = played.min()?;
        Some((invariant.name(), self.recorded.event_at(time)))
    }

    /// Lists each invariant as violated, checked or not checked. An inconclusive check is a warning.
    pub fn properties(self) -> PropertiesView {
        let mut view = PropertiesView::default();
        for result in &self.trace.results {
            let name = result.invariant.name();
            let missing = result.inconclusive.as_ref();
            match &result.verdict {
                InvariantStatus::Violated { violations } => {
                    let details = violations.iter().map(|it| self.describe_violation(it));
                    let line = violations.first().map_or(0, |it| it.line);
                    let finding = self.finding(name, line, i18n::join(details, " "));
                    view.violated.push(finding);
                }
                InvariantStatus::Held { .. } => {
                    view.checked.push(name);
                    view.warnings.extend(
                        missing
                            .map(|it| self.finding(name, it.line, self.describe_inconclusive(it))),
                    );
                }
                InvariantStatus::NotChecked => self.add_unchecked(&mut view.unchecked, result),
            }
        }
        view.violated.sort_by_key(|finding| finding.event);
        view
    }

    /// Returns the page of elections that contains the latest one at `now`.
    pub fn elections(self, now: Time) -> ElectionPage {
        let (all, steps) = (&self.trace.elections, &self.trace.steps);
        let event = |index: usize| Some(self.recorded.event_at(steps[all.get(index)?.step].time));
        let count = all.partition_point(|election| steps[election.step].time <= now);
        let first = count.saturating_sub(1) / ELECTIONS_PER_PAGE * ELECTIONS_PER_PAGE;
        let page = all.iter().enumerate().skip(first).take(ELECTIONS_PER_PAGE);
        let rows = page.map(|(index, election)| ElectionRow {
            title: t!(
                "trace-election",
                term = election.term,
                server = self.label(election.leader)
            ),
            source: self.source(&steps[election.step]),
            event: event(index).unwrap_or(0),
            is_current: index + 1 == count,
        });
        ElectionPage {
            rows: rows.collect(),
            earlier: first.checked_sub(1).and_then(event),
            later: event(first + ELECTIONS_PER_PAGE),
        }
    }

    /// Returns the servers in the order of their numbers.
    pub fn servers(self) -> Vec<ServerRow> {
        let rows = self.numbered_servers().map(|(id, server)| {
            let files = server.files.iter().map(|&it| &self.trace.files.all()[it]);
            let (name, files) = (&server.name, i18n::join(files.map(|it| &it.name), ", "));
            ServerRow {
                title: self.label(id),
                source: if server.files.is_empty() {
                    t!("trace-server-without-file", name)
                } else {
                    t!("trace-server-in-files", name, files)
                },
            }
        });
        rows.collect()
    }

    /// Returns sentences on where the picture departs from the files.
    pub fn notes(self) -> Vec<String> {
        let corrections = self.trace.corrections.iter();
        let mut notes: Vec<String> = corrections.map(|it| self.describe_correction(it)).collect();
        if let Some(us) = self.trace.contradiction_us {
            notes.push(t!("trace-times-unreliable", amount = i18n::duration(us)));
        }
        let skipped = self.trace.files.all().iter().filter(|it| it.is_skipped);
        notes.extend(skipped.map(|it| t!("trace-skipped", file = it.name)));
        if self.trace.format.is_log() {
            notes.push(t!("trace-estimates").to_owned());
        }
        if self.trace.omitted > 0 {
            let (count, left_out) = (self.trace.steps.len(), self.trace.omitted);
            notes.push(t!("trace-left-out", count, left_out));
        }
        notes
    }

    fn describe_correction(self, correction: &ClockCorrection) -> String {
        let name = match self.trace.servers[correction.server.0 as usize - 1].files[..] {
            [file] => self.trace.files.all()[file].name.clone(),
            _ => self.label(correction.server),
        };
        let amount = i18n::duration(correction.by_us.unsigned_abs());
        if correction.is_jump {
            let position = self.position(correction.line);
            t!("trace-clock-jumps", name, amount, position)
        } else if correction.by_us < 0 {
            t!("trace-clock-ahead", name, amount)
        } else {
            t!("trace-clock-behind", name, amount)
        }
    }

    fn violations(self) -> impl Iterator<Item = (Invariant, &'a TraceViolation)> {
        let results = self.trace.results.iter();
        results.flat_map(|result| result.violations().iter().map(|it| (result.invariant, it)))
    }

    fn numbered_servers(self) -> impl Iterator<Item = (ServerId, &'a TraceServer)> {
        (1..).map(ServerId).zip(&self.trace.servers)
    }

    fn verdict(self) -> (String, String) {
        let results = &self.trace.results;
        let is_unchecked = |it: &&InvariantResult| it.verdict == InvariantStatus::NotChecked;
        let (count, total) = (results.iter().filter(is_unchecked).count(), results.len());
        let headline = if count == total {
            t!("trace-nothing-checked")
        } else {
            t!("recording-no-violation")
        };
        let details = t!("recording-unchecked-note", count, total);
        (headline.to_owned(), details)
    }

    fn leadership(self, world: &World) -> String {
        match world.leader().and_then(|id| world.host(id)) {
            Some(host) => {
                let (server, term) = (self.label(host.id()), host.node().term());
                t!("trace-leads", server, term)
            }
            None => t!("trace-no-leader").to_owned(),
        }
    }

    /// Returns a server's label in the cluster view, and its name if that says more.
    fn label(self, id: ServerId) -> String {
        let server = &self.trace.servers[id.0 as usize - 1];
        let mut files = server.files.iter().map(|&it| &self.trace.files.all()[it]);
        // A file that several servers share does not say whose name it has.
        let is_own = self.numbered_servers().all(|(other, it)| {
            other == id || it.files.iter().all(|file| !server.files.contains(file))
        });
        let member = files.find_map(|file| file.member_name.as_deref().filter(|_| is_own));
        match member.unwrap_or(&server.name) {
            name if name == id.to_string() => format!("S{id}"),
            name => format!("S{id} ({name})"),
        }
    }

    /// Formats a line number, with the name of its file if there are several.
    fn position(self, line: u64) -> String {
        match self.trace.files.locate(line) {
            Some((file, line)) if self.trace.files.all().len() > 1 => {
                format!("{}:{line}", file.name)
            }
            _ => t!("trace-position", line),
        }
    }

    fn source(self, step: &PlaybackStep) -> String {
        let position = self.position(step.source.line);
        match &step.source.timestamp {
            Some(timestamp) => format!("{position}, {timestamp}"),
            None => position,
        }
    }

    fn quote(self, step: &PlaybackStep) -> String {
        let text = match &step.source.text {
            Some(message) if self.trace.format.is_log() => message.to_string(),
            _ => {
                let summary = labels::observation_summary(&step.source);
                format!("{} {summary}", self.label(step.server))
            }
        };
        format!("{}: {text}", self.source(step))
    }

    /// Replaces the servers' IDs in `text` with their labels.
    fn with_labels(self, mut text: String) -> String {
        for (id, server) in self.numbered_servers() {
            // Only a long name is sure not to be a term or an index too.
            if server.name.len() > 8 && server.name.chars().all(|it| it.is_ascii_hexdigit()) {
                text = text.replace(&*server.name, &self.label(id));
            }
        }
        text
    }

    fn describe_inconclusive(self, inconclusive: &Inconclusive) -> String {
        self.with_labels(labels::inconclusive(inconclusive))
    }

    fn describe_violation(self, violation: &TraceViolation) -> String {
        let evidence = self.with_labels(labels::evidence(&violation.detail));
        let lines = [violation.conflicting_line, Some(violation.line)];
        let positions = lines.into_iter().flatten().map(|line| self.position(line));
        format!(
            "{} ({}).",
            capitalize(&evidence),
            i18n::join(positions, ", ")
        )
    }

    fn finding(self, name: &'static str, line: u64, detail: String) -> Finding {
        let time = self.trace.time_of_line(line).unwrap_or(self.trace.end);
        Finding {
            name,
            event: self.recorded.event_at(time),
            time: i18n::time(time.0),
            detail,
        }
    }

    fn add_unchecked(self, groups: &mut Vec<UncheckedGroup>, result: &InvariantResult) {
        let reason = match &result.inconclusive {
            Some(inconclusive) => self.describe_inconclusive(inconclusive),
            None if self.trace.format.is_log() => t!("trace-not-in-logs").to_owned(),
            None => capitalize(&labels::not_checked(result.invariant)) + ".",
        };
        let name = result.invariant.name();
        match groups.iter_mut().find(|group| group.reason == reason) {
            Some(group) => group.names.push(name),
            None => groups.push(UncheckedGroup {
                reason,
                names: vec![name],
            }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::recording::Review;
    use crate::trace::reader::{LoadedTrace, read};

    const A: &str = "\
        2025-01-01 12:00:00.000 I | etcdserver: published {Name:m1 ClientURLs:[]}\n\
        2025-01-01 12:00:01.000 I | raft: a1a1a1a1a1 became candidate at term 2\n\
        2025-01-01 12:00:01.002 I | raft: a1a1a1a1a1 became leader at term 2\n";
    const B: &str = "\
        2025-01-01 11:00:01.002 I | raft: raft.node: b2b2b2b2b2 elected leader a1a1a1a1a1 at term 2\n";

    fn play(files: &[&str]) -> RecordedRun {
        let Ok(LoadedTrace::External(scenario)) = read(files) else {
            panic!("expected a trace to play");
        };
        let mut review = Review::new(scenario);
        review.advance(u64::MAX);
        review.finish()
    }

    fn caption(recorded: &RecordedRun, moment: u64) -> (String, String) {
        let world = recorded.run.world_at(moment);
        let playhead = Playhead {
            time_us: world.now().0,
            playing: false,
            speed: 1.0,
        };
        let caption = TraceView::of(recorded).unwrap().caption(&world, playhead);
        (caption.headline, caption.details)
    }

    #[test]
    fn names_lines_and_timestamps_lead_back_to_the_files() {
        let recorded = play(&[A, B]);
        let view = TraceView::of(&recorded).unwrap();
        let election = view.elections(Time(0)).rows.remove(0);
        assert_eq!(election.title, "Term 2: S1 (m1)");
        assert_eq!(election.source, "1.log:3, 2025-01-01 12:00:01.002");
        let (headline, details) = caption(&recorded, election.event + 1);
        assert_eq!(headline, "S1 (m1) is the leader of term 2.");
        assert_eq!(
            details,
            election.source + ": a1a1a1a1a1 became leader at term 2"
        );
        assert_eq!(caption(&recorded, election.event).0, "No leader is known.");
        assert_eq!(view.servers()[1].source, "ID b2b2b2b2b2, in 2.log");
        assert!(view.notes()[0].contains("3600.000 s"), "{:?}", view.notes());
        let opening = caption(&recorded, recorded.opening_moment());
        assert_eq!(opening.0, "No violation was found.");
    }

    #[test]
    fn playback_opens_at_the_violation() {
        let second = "2025-01-01 11:00:02.000 I | raft: b2b2b2b2b2 became leader at term 2\n";
        let recorded = play(&[A, &[B, second].concat()]);
        let (headline, details) = caption(&recorded, recorded.opening_moment());
        assert_eq!(headline, "Election Safety is violated.");
        assert_eq!(
            details,
            "Servers S1 (m1) and S2 (b2b2b2b2b2) are both leaders of term 2 (1.log:3, 2.log:2)."
        );
        let properties = TraceView::of(&recorded).unwrap().properties();
        assert_eq!(properties.violated[0].event + 1, recorded.opening_moment());
        let unchecked = properties.unchecked.iter().map(|group| group.names.len());
        assert_eq!(1 + properties.checked.len() + unchecked.sum::<usize>(), 12);
    }

    #[test]
    fn inconclusive_checks_name_servers_by_their_labels() {
        // The voters are a1a1a1a1a1 and b2b2b2b2b2, in decimal.
        let voters = "a1a1a1a1a1 switched to configuration voters=(694201459105 767502234290)\n";
        let recorded = play(&[&["INFO: ", voters, A].concat(), B]);
        let properties = TraceView::of(&recorded).unwrap().properties();
        let warnings = properties.warnings.iter().map(|it| &it.detail);
        let reasons = properties.unchecked.iter().map(|it| &it.reason);
        let texts: Vec<_> = warnings.chain(reasons).collect();
        let expected = "whether S2 (b2b2b2b2b2) voted for S1 (m1) in term 2";
        assert!(texts.iter().any(|it| it.contains(expected)), "{texts:?}");
    }

    #[test]
    fn the_sequence_diagram_has_no_client_lane() {
        assert_eq!(crate::sequence::client_lanes(&play(&[A, B]).run), 0);
    }

    #[test]
    fn an_unknown_file_is_skipped_only_among_logs() {
        let recorded = play(&["Dear diary", A]);
        let notes = TraceView::of(&recorded).unwrap().notes();
        assert_eq!(notes[0], "1.log was skipped because its format is unknown.");
        let error = read(&["Dear diary", "{\"server\": 1}"]).err().unwrap();
        assert_eq!(labels::file_error(&error), "1.log: The format is unknown.");
    }

    /// Returns the notes for a leader that is elected every 3 s, and a voter with these times.
    fn clock_note(vote_times: [&str; 2]) -> String {
        let mut leader = String::new();
        let mut voter = format!(
            "2025-01-01 {} I | raft: b2 became follower at term 1\n",
            vote_times[0]
        );
        for ((term, time), vote_time) in [(2, "12:00:00"), (3, "12:00:03")]
            .into_iter()
            .zip(vote_times)
        {
            let line = |time: &str, text: &str| {
                format!("2025-01-01 {time} I | raft: {text} at term {term}\n")
            };
            leader += &line(time, "a1 became candidate");
            leader += &line(time, "a1 received MsgVoteResp from b2");
            leader += &line(time, "a1 became leader");
            let vote =
                "b2 [logterm: 1, index: 3, vote: 0] cast MsgVote for a1 [logterm: 1, index: 3]";
            voter += &line(vote_time, vote);
        }
        let recorded = play(&[&leader, &voter]);
        TraceView::of(&recorded).unwrap().notes().join(" ")
    }

    #[test]
    fn a_correction_is_claimed_only_if_it_fits() {
        let jump = clock_note(["11:00:00", "12:00:03"]);
        let expected = "The clock of 2.log seems to jump by about 3600.000 s before 2.log:3.";
        assert!(jump.starts_with(expected), "{jump}");
        let drift = clock_note(["11:59:55", "12:00:03"]);
        assert!(
            drift.contains("unreliable") && !drift.contains("corrects"),
            "{drift}"
        );
    }

    #[test]
    fn many_elections_are_listed_in_pages() {
        let line = |term| format!("{{\"server\": 1, \"role\": \"leader\", \"term\": {term}}}\n");
        let recorded = play(&[&(1..=120).map(line).collect::<String>()]);
        let view = TraceView::of(&recorded).unwrap();
        let later = view.elections(Time(0)).later.unwrap();
        let page = view.elections(recorded.run.world_at(later + 1).now());
        assert_eq!((page.rows.len(), page.earlier), (50, Some(later - 1)));
        assert!(page.rows[0].is_current && page.rows[0].title == "Term 51: S1");
    }
}
