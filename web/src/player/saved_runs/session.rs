//! A browser tab's own state in session storage, so that a reload or a visit to another page of the
//! site changes nothing.
//!
//! It has a whole copy of each run that the tab holds, so it does not depend on what other tabs do
//! to the saved runs. Each line is a kind, its fields and a text, separated by spaces:
//!
//! ```text
//! page SPEED HISTORY_STATE FRAGMENT
//! earlier STEP IS_CHALLENGE ID KEY REVISION ROLE DOCUMENTS
//! explore 0 0 ID KEY REVISION ROLE DOCUMENTS
//! alert LOSS KEY SAVED_RUN
//! ```
//!
//! The first document is the run, and any others are versions that have found no room yet.
//!
//! A session ends with its tab, so this format can change freely.

use raftworks_view::app::document::RunDocument;
use raftworks_view::app::history::HistoryStep;
use raftworks_view::timeline::Speed;

use super::alerts::{Alert, Alerts, Loss};
use super::entry::{Entry, OpenRun, Role};
use super::header::SavedRun;
use super::store::NoRoom;
use crate::player::playback::ReplacedRun;

/// The key in session storage. `static/guard.js` removes it to start over.
pub(super) const SESSION_KEY: &str = "raftworks-session";

/// Each step, loss and role is stored as its index here.
const STEPS: [HistoryStep; 5] = [
    HistoryStep::Open,
    HistoryStep::NewCluster,
    HistoryStep::OpenInExplore,
    HistoryStep::Restart,
    HistoryStep::Edit,
];
const LOSSES: [Loss; 5] = [
    Loss::Deleted,
    Loss::Removed,
    Loss::NotSaved(NoRoom::Limit),
    Loss::NotSaved(NoRoom::Browser),
    Loss::Damaged,
];
const ROLES: [Role; 4] = [
    Role::Reader,
    Role::Author,
    Role::Superseded,
    Role::Duplicate,
];

/// A session that has been read.
#[derive(Default)]
pub(super) struct Session {
    /// The history entry of the page that wrote it.
    pub(super) address: String,
    /// Explore's speed.
    pub(super) speed: Speed,
    pub(super) explore: Option<OpenRun>,
    pub(super) earlier: Vec<ReplacedRun>,
    pub(super) later: Vec<ReplacedRun>,
    pub(super) break_it: Option<OpenRun>,
    pub(super) alerts: Alerts,
}

impl Session {
    /// Reads a session. A damaged line costs only its own run, which becomes an alert.
    pub(super) fn read(text: &str) -> Session {
        let mut session = Session::default();
        for line in text.lines() {
            if session.read_line(line).is_none() {
                let run = SavedRun::parse(Entry::new().key, line);
                session.alerts.raise(Loss::Damaged, run);
            }
        }
        session
    }

    fn read_line(&mut self, line: &str) -> Option<()> {
        let (kind, mut rest) = line.split_once(' ')?;
        let mut number = || {
            let (number, later) = rest.split_once(' ')?;
            rest = later;
            number.parse::<u64>().ok()
        };

        let index = number()? as usize;
        if kind == "page" {
            self.speed = Speed::CHOICES.get(index).copied().unwrap_or_default();
            rest.clone_into(&mut self.address);
            return Some(());
        }
        if kind == "alert" {
            let key = number()?;
            let run = SavedRun::parse(key, rest);
            self.alerts.raise(*LOSSES.get(index)?, run);
            return Some(());
        }

        let is_challenge = number()? == 1;
        let id = number()?;
        let mut entry = Entry::saved(number()?, Some(number()?).filter(|&revision| revision != 0));
        entry.id = id;
        entry.role = *ROLES.get(number()? as usize)?;
        let mut documents = rest.split(' ');
        let document = RunDocument::decode(documents.next()?)?;
        for replaced in documents {
            entry.replaced.push(RunDocument::decode(replaced)?);
        }
        let run = OpenRun::new(document, entry);

        let step = STEPS.get(index)?.clone();
        let replaced = match kind {
            "earlier" => &mut self.earlier,
            "later" => &mut self.later,
            "explore" => return self.explore.replace(run).is_none().then_some(()),
            "break-it" => return self.break_it.replace(run).is_none().then_some(()),
            _ => return None,
        };
        replaced.push(ReplacedRun {
            step,
            run,
            is_challenge,
        });
        Some(())
    }
}

/// The text of a session that is being written.
#[derive(Default)]
pub(super) struct SessionText(pub(super) String);

impl SessionText {
    pub(super) fn add_page(&mut self, address: &str, speed: Speed) {
        let index = Speed::CHOICES.iter().position(|&choice| choice == speed);
        self.add_line("page", &[index.unwrap_or(usize::MAX) as u64], address);
    }

    pub(super) fn add_current(&mut self, kind: &str, run: &OpenRun) {
        self.add_run(kind, [0, 0], run);
    }

    pub(super) fn add_replaced(&mut self, kind: &str, replaced: &ReplacedRun) {
        let step = STEPS.iter().position(|step| *step == replaced.step);
        let fields = [
            step.unwrap_or_default() as u64,
            replaced.is_challenge.into(),
        ];
        self.add_run(kind, fields, &replaced.run);
    }

    pub(super) fn add_alert(&mut self, alert: &Alert) {
        let loss = LOSSES.iter().position(|&loss| loss == alert.loss);
        let numbers = [loss.unwrap_or_default() as u64, alert.run.header.key];
        self.add_line("alert", &numbers, &alert.run.text.replace('\n', " "));
    }

    fn add_run(&mut self, kind: &str, [step, is_challenge]: [u64; 2], run: &OpenRun) {
        let Entry { id, key, .. } = run.entry;
        let revision = run.entry.revision.unwrap_or_default();
        let role = ROLES.iter().position(|&role| role == run.entry.role);
        let role = role.unwrap_or_default() as u64;
        let numbers = [step, is_challenge, id, key, revision, role];
        let mut documents = run.encoded().text.clone();
        for replaced in &run.entry.replaced {
            documents.extend([" ", &replaced.encode().text]);
        }
        self.add_line(kind, &numbers, &documents);
    }

    fn add_line(&mut self, kind: &str, numbers: &[u64], text: &str) {
        self.0.push_str(kind);
        for number in numbers {
            self.0.push(' ');
            self.0.push_str(&number.to_string());
        }
        self.0.extend([" ", text, "\n"]);
    }
}
