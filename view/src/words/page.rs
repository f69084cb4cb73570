//! The frame of the page: header, caption, transport, forms, dialogs.

use raftworks_sim::Rule;

use super::page;
use super::text::Text;

/// The texts of this file.
pub struct Page {
    /// The document's own title, and that of an embed.
    pub document: &'static str,
    pub embed: &'static str,
    pub scenario: &'static str,
    pub seed: &'static str,
    pub restart: &'static str,
    pub edit: &'static str,
    pub share: &'static str,
    /// In the language that is not shown, since who looks for it does not read this one.
    pub language: &'static str,
    /// Status messages while a module downloads, and after a download has failed.
    pub loading: &'static str,
    pub load_failed: &'static str,
    /// Status message while a link is replayed, with the progress in percent.
    pub replaying: Text<1>,
    /// Label of the header's link to the book.
    pub docs: &'static str,
    pub close: &'static str,
    /// Why a run was stopped.
    pub stopped: Text<1>,
    /// An event's number.
    pub event: Text<1>,
    pub time: &'static str,
    pub term: Text<1>,
    pub play: &'static str,
    pub pause: &'static str,
    pub first: &'static str,
    pub previous: &'static str,
    pub back: &'static str,
    pub forward: &'static str,
    pub next: &'static str,
    pub live: &'static str,
    pub speed: &'static str,
    pub slower: &'static str,
    pub faster: &'static str,
    pub partition: &'static str,
    pub undo: &'static str,
    pub members: &'static str,
    /// What a client can ask for.
    pub ask_write: &'static str,
    pub ask_read: &'static str,
    pub ask_read_lease: &'static str,
    pub ask_read_stale: &'static str,
    pub ask_read_log: &'static str,
    pub ask_compare_and_set: &'static str,
    pub what: &'static str,
    pub key: &'static str,
    pub if_it_is: &'static str,
    pub value: &'static str,
    pub to_server: Text<1>,
    pub send: &'static str,
    pub again: &'static str,
    pub one_side: &'static str,
    pub cancel: &'static str,
    pub share_moment: &'static str,
    pub copied: &'static str,
    pub copy_this: &'static str,
    pub link: &'static str,
    pub link_from_start: &'static str,
    pub copy_link: &'static str,
    /// The version that the link was made with.
    pub made_elsewhere: Text<1>,
    pub for_your_page: &'static str,
    pub without_script: &'static str,
    /// Of scenarios.
    pub easier_first: &'static str,
    /// Of a chapter.
    pub read: &'static str,
    /// What the guard says when the page stopped.
    pub guard_head: &'static str,
    pub guard_what: &'static str,
    pub guard_link_leads: &'static str,
    pub guard_link: &'static str,
    pub guard_go_on: &'static str,
    pub guard_start_over: &'static str,
    pub one_rule: &'static str,
    pub many_rules: Text<1>,
    pub without: Text<1>,
    pub without_before: Text<1>,
}

/// Says that this is not Raft, if it is not: how many rules are off, or ever were.
pub fn modified(off: &[Rule], ever_off: &[Rule]) -> Option<String> {
    let words = page();
    let name = |rules: &[Rule]| match rules {
        [] => None,
        [_] => Some(words.one_rule.to_owned()),
        many => Some(words.many_rules.with([&many.len()])),
    };
    let now = name(off).map(|rules| words.without.with([&rules]));
    now.or_else(|| name(ever_off).map(|rules| words.without_before.with([&rules])))
}
