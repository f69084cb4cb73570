//! Writes the events of a run to a JSON Lines file.

use std::fs::File;
use std::io::{BufWriter, IsTerminal as _, Write};
use std::path::Path;

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::Event;

use super::events::{self, caption_count, json_line};
use crate::diagnostic::io_error;

/// The file that `--events` names.
pub(super) struct EventLog<'a> {
    path: &'a Path,
    file: BufWriter<File>,
    /// The `caption_count` as of the previous `write`. A change shows that the latest event has
    /// changed the caption, so `write` must be called after each event.
    captions: u32,
    /// Number of the user's captions that have been written.
    user_captions: usize,
}

impl<'a> EventLog<'a> {
    /// Creates or truncates the file.
    pub(super) fn create(path: &'a Path, world: &ScenarioWorld) -> Result<EventLog<'a>, String> {
        let file = File::create(path).map_err(|error| io_error("write", path, &error))?;
        if file.is_terminal() {
            crate::progress::clear_spinner();
        }
        Ok(EventLog {
            path,
            file: BufWriter::new(file),
            captions: caption_count(world),
            user_captions: 0,
        })
    }

    /// Appends the latest event.
    pub(super) fn write(&mut self, run: &Run) -> Result<(), String> {
        let world = run.world();
        let Some(event) = world.last_event() else {
            return Ok(());
        };
        let mut line = json_line(event, self.new_captions(run, event).as_deref());
        if event.is_external {
            line["sent_info"] = event
                .sent
                .iter()
                .map(|&id| events::description(world, id))
                .collect();
        }
        writeln!(self.file, "{line}").map_err(|error| io_error("write", self.path, &error))
    }

    /// Returns the captions that have appeared since the event before `event`, one per line.
    fn new_captions(&mut self, run: &Run, event: &Event) -> Option<String> {
        let mut texts: Vec<&str> = run.captions()[self.user_captions..]
            .iter()
            .take_while(|caption| caption.position() <= (event.time, event.number))
            .map(|caption| &*caption.text)
            .collect();
        self.user_captions += texts.len();

        let captions = caption_count(run.world());
        if captions != self.captions {
            texts.extend(run.world().scripted_caption().map(|caption| &*caption.text));
        }
        self.captions = captions;

        (!texts.is_empty()).then(|| texts.join("\n"))
    }

    pub(super) fn finish(mut self) -> Result<(), String> {
        self.file
            .flush()
            .map_err(|error| io_error("write", self.path, &error))
    }
}
