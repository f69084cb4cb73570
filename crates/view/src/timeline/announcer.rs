//! Chooses the labels that a screen reader reads out during playback.
//!
//! Speech is slower than sight, and a live region queues whatever it is given. So labels are
//! collected for a few seconds, and only the most decisive of them are announced.

use super::Pacer;
use crate::describe::LabelKind;

/// Minimum wall-clock time between two announcements, which is enough to speak one.
const INTERVAL_MS: f64 = 4_000.0;
/// Maximum number of labels in one announcement.
const MAX_LABELS: usize = 2;

/// The outcomes, most decisive first. The cluster's status reports these too, except that it names
/// no candidate and no vote.
const OUTCOMES: [LabelKind; 7] = [
    LabelKind::Win,
    LabelKind::ClientResult,
    LabelKind::Overwrite,
    LabelKind::Fault,
    LabelKind::Recovery,
    LabelKind::Reconnection,
    LabelKind::Election,
];
/// The decisions behind the outcomes, most decisive first. Only labels report these.
const REASONS: [LabelKind; 8] = [
    LabelKind::LogBehind,
    LabelKind::CommitWithheld,
    LabelKind::StepDown,
    LabelKind::AttackRejected,
    LabelKind::Commit,
    LabelKind::Mismatch,
    LabelKind::OldTerm,
    LabelKind::VoteRefused,
];

/// The labels that are waiting to be announced.
#[derive(Clone, Debug, Default)]
pub struct Announcer {
    /// The first event whose labels are announced.
    first_event: u64,
    /// The event and kind of each label in the last frame. One event may show two labels in turn.
    on_screen: Vec<(u64, LabelKind)>,
    /// The latest label of each kind since the last announcement, oldest first.
    collected: Vec<(LabelKind, String)>,
    /// Time left until the next announcement may be made.
    quiet_ms: f64,
    /// Whether a candidate has been named since the last win or fault.
    has_named_candidate: bool,
}

impl Announcer {
    /// Creates an announcer that ignores the first `moment` events. A seek or a single step needs
    /// no announcement, because the caption describes where it leads.
    pub fn after(moment: u64) -> Announcer {
        Announcer {
            first_event: moment,
            ..Announcer::default()
        }
    }

    /// Collects the new labels after a frame of `wall_ms`, and returns their announcement if it is
    /// time. If `has_status` is set, the cluster's status is announced too, and is not repeated.
    pub fn update(&mut self, pacer: &Pacer, wall_ms: f64, has_status: bool) -> Option<String> {
        let before = std::mem::take(&mut self.on_screen);
        for shown in pacer.labels() {
            let kind = shown.label.kind;
            self.on_screen.push((shown.event, kind));
            if shown.event < self.first_event || before.contains(&(shown.event, kind)) {
                continue;
            }
            if self.wants(kind, has_status) {
                self.collected.retain(|(other, _)| *other != kind);
                self.collected.push((kind, shown.label.sentence()));
            }
        }

        self.quiet_ms -= wall_ms;
        if self.quiet_ms > 0.0 {
            return None;
        }
        self.flush()
    }

    /// Returns whether to announce a new label of this kind.
    fn wants(&mut self, kind: LabelKind, has_status: bool) -> bool {
        if matches!(kind, LabelKind::Win | LabelKind::Fault) {
            self.has_named_candidate = false;
        }

        match kind {
            LabelKind::Win => true,
            // Without a majority, elections go on forever, and the status says why.
            LabelKind::Election if has_status => {
                !std::mem::replace(&mut self.has_named_candidate, true)
            }
            _ => REASONS.contains(&kind) || (OUTCOMES.contains(&kind) && !has_status),
        }
    }

    /// Returns the announcement of the collected labels at once. Call it when playback stops.
    pub fn flush(&mut self) -> Option<String> {
        if self.collected.is_empty() {
            return None;
        }

        // Drop the least decisive labels first. `collected` has at most one of each kind.
        for kind in OUTCOMES.iter().chain(&REASONS).rev() {
            if self.collected.len() > MAX_LABELS {
                self.collected.retain(|(other, _)| other != kind);
            }
        }

        self.quiet_ms = INTERVAL_MS;
        let sentences: Vec<String> = self.collected.drain(..).map(|(_, text)| text).collect();
        Some(sentences.join(" "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_of;
    use crate::timeline::{Plan, Speed};

    const FRAME_MS: f64 = 100.0;
    /// S3 misses an entry, and then stands for election before S2 does.
    const STALE_CANDIDATE: &str = "servers 3\nat 0s timeout 1\nat 100ms crash 3\n\
        at 110ms write x=1\nat 200ms crash 1\nthen restart 3\nat 220ms timeout 3\nat 280ms timeout 2\n";

    /// Plays 20 seconds from 210 ms on, and returns the announcements.
    fn listen(text: &str, speed: Speed, has_status: bool) -> Vec<String> {
        let mut run = run_of(text, 210_000);
        let mut pacer = Pacer::at(&run, run.world().now());
        let mut announcer = Announcer::after(run.moment());
        let plan = Plan {
            speed,
            ..Plan::default()
        };

        let mut heard = Vec::new();
        for _ in 0..200 {
            let mut left_ms = FRAME_MS;
            while pacer.advance(&mut run, &mut left_ms, plan).can_continue() {}
            heard.extend(announcer.update(&pacer, FRAME_MS, has_status));
        }
        heard
    }

    #[test]
    fn a_listener_learns_who_refused_and_who_won() {
        let heard = listen(STALE_CANDIDATE, Speed::Normal, false).join(" ");
        assert!(heard.contains("log is behind"), "{heard}");
        assert!(heard.contains("S2 wins"), "{heard}");
        assert!(!heard.contains("crash"), "that was earlier: {heard}");
    }

    #[test]
    fn a_deposed_leader_is_heard_to_step_down_and_to_refuse() {
        let text = "servers 2\nat 0s timeout 1\nat 100ms cut 1 -> 2\n\
            at 110ms write x=1\nat 220ms timeout 2\n";
        let heard = listen(text, Speed::Normal, true);
        assert!(heard[0].contains("candidate"), "{heard:?}");
        assert!(heard[1].contains("steps down"), "{heard:?}");
        assert!(heard[2].contains("behind"), "{heard:?}");
    }

    #[test]
    fn beside_the_status_a_failover_names_a_candidate_and_the_winner() {
        let text = "servers 5\nat 0s timeout 1\nat 220ms crash 1\n";
        let heard = listen(text, Speed::Normal, true).join(" ");
        assert!(
            heard.contains("candidate") && heard.contains("wins"),
            "{heard}"
        );
        assert!(!heard.contains("crash"), "the status says that: {heard}");
    }

    #[test]
    fn elections_that_cannot_be_won_are_announced_once() {
        let text = "servers 3\nat 0s timeout 1\nat 220ms crash 1 2\n";
        let heard = listen(text, Speed::REAL_TIME, true);
        assert_eq!(heard.len(), 1, "{heard:?}");
    }

    #[test]
    fn a_busy_cluster_causes_no_flood_at_any_speed() {
        let text = "servers 5\nclient pause 10ms\nat 300ms every 400ms crash leader\n\
                    at 400ms every 400ms restart down\n";
        for speed in Speed::CHOICES {
            let heard = listen(text, speed, false);
            assert!((1..=5).contains(&heard.len()), "{speed:?}: {heard:?}");
            assert!(heard.iter().all(|text| text.len() < 90), "{heard:?}");
        }
    }
}
