//! What a reader can do, by name, and what people would type to find it.

use super::commands;
use super::text::Text;
use raftworks_sim::ServerId;

/// The name of something, and what else people would call it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Named {
    /// Its name.
    pub name: &'static str,
    /// Other words for it, in small letters or as they are written.
    pub also: &'static str,
}

pub(super) const fn named(name: &'static str, also: &'static str) -> Named {
    Named { name, also }
}

/// The texts of this file.
pub struct Commands {
    pub write: Named,
    pub partition: Named,
    pub reconnect: Named,
    pub undo: Named,
    pub redo: Named,
    pub links: Named,
    pub members: Named,
    pub options: Named,
    pub play: Named,
    pub forward: Named,
    pub back: Named,
    pub next: Named,
    pub previous: Named,
    pub first: Named,
    pub latest: Named,
    pub faster: Named,
    pub slower: Named,
    pub reading_pace: Named,
    pub learn: Named,
    pub explore: Named,
    pub break_it: Named,
    pub labs: Named,
    pub lab_speed: Named,
    pub lab_elections: Named,
    pub lab_timeouts: Named,
    pub lab_figure: Named,
    pub lab_worlds: Named,
    pub lab_threats: Named,
    pub contents: Named,
    pub ring: Named,
    pub sequence: Named,
    pub compare: Named,
    pub logs: Named,
    pub events: Named,
    pub values: Named,
    pub requests: Named,
    pub coming: Named,
    pub metrics: Named,
    pub properties: Named,
    pub lecture: Named,
    pub share: Named,
    pub edit: Named,
    pub again: Named,
    pub other_timing: Named,
    pub traces: Named,
    pub save_svg: Named,
    pub save_png: Named,
    pub save_logs_svg: Named,
    pub save_logs_png: Named,
    pub theme: Named,
    pub language: Named,
    pub help: Named,
    pub docs: Named,
    pub crash: Named,
    pub restart: Named,
    pub wipe: Named,
    pub pause: Named,
    pub resume: Named,
    pub cut_off: Named,
    pub hand_over: Named,
    pub start_election: Named,
    pub snapshot: Named,
    pub lose: Named,
    pub hold: Named,
    pub let_go: Named,
    pub deliver: Named,
    pub duplicate: Named,
    pub cut: Named,
    pub restore: Named,
    pub one_way: Named,
    pub slow: Named,
    pub lose_some: Named,
    pub send_again: Named,
    pub stop_waiting: Named,
    /// A key, and a value.
    pub write_it: Text<2>,
    pub read_it: Text<1>,
    /// What is done, and the server that it is done to.
    pub to_server: Text<2>,
}

/// A write, on a button.
pub fn write_it(key: &str, value: &str) -> String {
    commands().write_it.with([&key, &value])
}

/// A read, on a button.
pub fn read_it(key: &str) -> String {
    commands().read_it.with([&key])
}

/// The name of something that is done to a server, for a list in which others are, too.
pub fn to_server(name: &str, id: ServerId) -> String {
    commands().to_server.with([&name, &id])
}
