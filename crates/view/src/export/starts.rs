//! Lists the positions at which the user can start an animation.

use raftworks_scenario::{MarkKind, Run, RunAction, RunMark, Schedule};
use raftworks_sim::{Action, Time};

use super::Snapshot;
use crate::app::document::Work;
use crate::app::history::actions_label;
use crate::markup::{emphasis, shorten};
use crate::timeline::steps::Steps;
use crate::timeline::{Clip, Position};
use crate::{describe, i18n, t};

/// Number of starts before the playhead that are listed, beside the default and the run's own.
const MAX_RECENT: usize = 24;
/// Maximum length of the description of a start.
const MAX_LABEL_CHARS: usize = 44;

/// The events, apart from the user's commands and the captions, before which an animation can start.
const NOTABLE: [MarkKind; 7] = [
    MarkKind::Leader,
    MarkKind::Crash,
    MarkKind::Restart,
    MarkKind::Pause,
    MarkKind::Resume,
    MarkKind::Partition,
    MarkKind::Heal,
];

/// A position at which an animation can start.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Start {
    /// The position. It precedes the event that `label` names, unless that is a caption.
    pub position: Position,
    /// The time, and the event there.
    pub label: String,
}

/// The starts of an animation that ends at the playhead.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Starts {
    /// The starts, in order. There is none if the run has not begun.
    pub all: Vec<Start>,
    /// Index of the user's first action or the first caption, or else of the start of the run.
    pub default: usize,
}

/// An event at which an animation can start. Its label is computed only if it is listed.
#[derive(Clone, Copy)]
enum Landmark<'a> {
    RunStart,
    Command(&'a [RunAction]),
    /// An action of the user that is a line of the scenario, as in a saved file.
    Saved(&'a Action),
    Caption,
    Mark(&'a RunMark),
}

impl Snapshot {
    /// Returns the starts of an animation. `work` groups the user's actions into commands.
    pub fn starts(&self, work: &Work) -> Starts {
        let mut landmarks = self.landmarks(work);
        landmarks.retain(|(position, _)| position.is_before(self.playhead()));
        landmarks.sort_by_key(|(position, _)| (position.time, position.moment));

        // The sort is stable, so the landmark with the most specific label stays.
        landmarks.dedup_by_key(|(position, _)| *position);

        let default = landmarks
            .iter()
            .position(|(_, landmark)| {
                matches!(
                    landmark,
                    Landmark::Command(_) | Landmark::Saved(_) | Landmark::Caption
                )
            })
            .unwrap_or(0);
        let first_recent = landmarks.len().saturating_sub(MAX_RECENT);

        let mut starts = Starts {
            all: Vec::new(),
            default: 0,
        };
        for (index, (position, landmark)) in landmarks.into_iter().enumerate() {
            if index == default {
                starts.default = starts.all.len();
            }
            if index == 0 || index == default || index >= first_recent {
                let label = landmark.label(&self.run, position);
                starts.all.push(Start { position, label });
            }
        }
        starts
    }

    fn landmarks(&self, work: &Work) -> Vec<(Position, Landmark<'_>)> {
        let mut landmarks = Vec::new();

        let mut actions = self.run.actions();
        while let Some(first) = actions.first() {
            let command = work.first_command(actions);
            let position = after_events(first.number, first.time);
            landmarks.push((position, Landmark::Command(command)));
            actions = &actions[command.len()..];
        }

        for step in &self.run.scenario().steps {
            if let (Schedule::Saved { time, event }, Some(action)) =
                (&step.when, step.directive.action())
                && *action != Action::TakeOver
                && self
                    .run
                    .event_at(*event)
                    .is_some_and(|found| found.time == *time)
            {
                landmarks.push((after_events(*event, *time), Landmark::Saved(action)));
            }
        }

        if !self.is_external {
            let past = Clip {
                end: Some(self.playhead()),
                ..Clip::default()
            };
            let steps = Steps::find(&self.run, past);
            let holds = (1..).map_while(|number| steps.numbered(number));
            landmarks.extend(holds.map(|hold| (hold.into(), Landmark::Caption)));
        }

        landmarks.push((after_events(0, Time(0)), Landmark::RunStart));

        for mark in self.run.marks() {
            if NOTABLE.contains(&mark.kind) && !self.is_users(mark) {
                landmarks.push((after_events(mark.number, mark.time), Landmark::Mark(mark)));
            }
        }
        landmarks
    }

    fn is_users(&self, mark: &RunMark) -> bool {
        let actions = self.run.actions();
        let found = actions.binary_search_by_key(&mark.number, |action| action.number);
        found.is_ok()
    }
}

impl Landmark<'_> {
    fn label(self, run: &Run, position: Position) -> String {
        let event = match self {
            Landmark::RunStart => return t!("export-start-of-run").to_owned(),
            Landmark::Command(command) => {
                let actions: Vec<Action> = command.iter().map(|done| done.action.clone()).collect();
                actions_label(&actions)
            }
            Landmark::Saved(action) => actions_label(std::slice::from_ref(action)),
            Landmark::Caption => {
                let mut run = run.fork();
                position.seek(&mut run);
                let caption = run.world().caption().map(emphasis::plain_caption);
                t!("export-start-caption", text = caption.unwrap_or_default())
            }
            Landmark::Mark(RunMark {
                kind: MarkKind::Leader,
                server: Some(server),
                ..
            }) => t!("export-start-leader", server),
            Landmark::Mark(mark) => run
                .event_at(mark.number)
                .map_or_default(|event| describe::event_sentence(&event).text),
        };
        t!(
            "export-start",
            time = i18n::time(position.time.0),
            event = shorten(&event, MAX_LABEL_CHARS)
        )
    }
}

fn after_events(moment: u64, time: Time) -> Position {
    Position {
        time,
        moment: Some(moment),
    }
}
