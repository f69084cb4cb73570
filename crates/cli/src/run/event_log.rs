//! Writes the events of a run to a JSON Lines file.

use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::Path;

use raftworks_scenario::ScenarioWorld;

use super::events::{self, caption_count, json_line};
use crate::input::io_error;

/// The file that `--events` names.
pub(super) struct EventLog<'a> {
    path: &'a Path,
    file: BufWriter<File>,
    /// The `caption_count` as of the previous `write`. A change shows that the latest event has
    /// changed the caption, so `write` must be called after each event.
    captions: u32,
}

impl<'a> EventLog<'a> {
    /// Creates or truncates the file.
    pub(super) fn create(path: &'a Path, world: &ScenarioWorld) -> Result<EventLog<'a>, String> {
        let file = File::create(path).map_err(|error| io_error("write", path, &error))?;
        Ok(EventLog {
            path,
            file: BufWriter::new(file),
            captions: caption_count(world),
        })
    }

    /// Appends the latest event.
    pub(super) fn write(&mut self, world: &ScenarioWorld) -> Result<(), String> {
        let captions = caption_count(world);
        let caption = if captions == self.captions {
            None
        } else {
            world.caption()
        };
        self.captions = captions;

        let Some(event) = world.last_event() else {
            return Ok(());
        };
        let mut line = json_line(event, caption.map(|caption| &*caption.text));
        if event.is_external {
            line["sent_info"] = event
                .sent
                .iter()
                .map(|&id| events::description(world, id))
                .collect();
        }
        writeln!(self.file, "{line}").map_err(|error| io_error("write", self.path, &error))
    }

    pub(super) fn finish(mut self) -> Result<(), String> {
        self.file
            .flush()
            .map_err(|error| io_error("write", self.path, &error))
    }
}
