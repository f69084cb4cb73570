//! Writes and reads a [`RunDocument`], as one line of URL-encoded fields.
//!
//! The fields have a fixed order. Those up to `end` are the user's work, and the rest say where the
//! user is in it:
//!
//! ```text
//! run=4&scenario=leader-crash&seed=11&title=A+crash&own=0&inherited=0
//! &branch=0&name=&actions=0&do=812+at+1s+crash+1&do=900+at+2s+heal&undone=0&captions=0
//! &branch=1&name=Heal&parent=0&forked=1500000&actions=1&do=850+at+1500ms+heal&undone=0&captions=0
//! &end=1&current=1&played=930&played=880&at=880&time=1600000&motion=1&end=1
//! ```
//!
//! A list of actions is its name and then its `do` fields. The name's value is the number of actions
//! with which the list begins like the previous branch, so that a branch costs only what it adds.
//!
//! `captions=0` stands for the captions of the scenario's text. A branch's own captions and their
//! undo stack also begin like the previous branch, for as many items as `kept` and `edits` say.
//! `say` spells a caption out, and `said` repeats one by its number in the document:
//!
//! ```text
//! &captions=1&kept=2&say=at+1s+event+812+caption+%22Now%22&edits=2&undo=0&index=2&removes=1&said=0
//! ```
//!
//! Each rename of a server that Undo (`renamed`) or Redo (`unnamed`) would apply has its mark and its
//! scenario: `&renamed=813&edits=0&text=servers+3`.
//!
//! Version 3 lacks the renames. Version 2 also lacks `kept`, `edits`, `said`, `file` and `won`, and
//! version 1 `captions`.
//!
//! Users keep these documents. A change of the format needs a new version, a reader for the earlier
//! ones, and a fixture.

use std::collections::VecDeque;
use std::fmt::Display;
use std::rc::Rc;

use form_urlencoded::Serializer;
use raftworks_scenario::{Run, RunAction, RunCaption, parse_run_action, parse_run_caption};
use raftworks_sim::{Digest, Time};

use super::{
    Bookmark, BranchState, CaptionEdit, CaptionHistory, HistoryMark, Motion, Rename, RenameHistory,
    RunDocument, Work,
};
use crate::app::branches::{Branch, BranchTree, Fork};
use crate::app::share_link::{Provenance, ScenarioSource};
use crate::editor::draft::Edits;
use crate::scenarios;
use crate::timeline::Position;

/// The format version that is written.
const VERSION: u64 = 4;
/// Each motion is stored as its index here.
const MOTIONS: [Motion; 3] = [Motion::Playing, Motion::Paused, Motion::Idle];

/// A document as text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EncodedDocument {
    /// The text, which is ASCII without whitespace.
    pub text: String,
    /// A hash of the user's work. Playing, rewinding and switching branches leave it unchanged.
    pub revision: u64,
}

impl RunDocument {
    /// Writes the document.
    pub fn encode(&self) -> EncodedDocument {
        let mut fields = Writer::default();
        fields.add("run", &VERSION);
        self.write_work(&mut fields);
        fields.add("end", &1);

        let mut revision = Digest::new();
        for byte in fields.text.bytes() {
            revision.add(u64::from(byte));
        }

        self.write_place(&mut fields);
        fields.add("end", &1);
        EncodedDocument {
            text: fields.text,
            revision: revision.value(),
        }
    }

    /// Reads a document. Returns `None` if the text is damaged, or has a later format.
    pub fn decode(text: &str) -> Option<RunDocument> {
        let pairs = form_urlencoded::parse(text.as_bytes());
        let mut fields = Reader {
            fields: pairs.into_owned().collect(),
            captions: Vec::new(),
        };
        let has_captions = match fields.number("run")? {
            1 => false,
            2..=VERSION => true,
            _ => return None,
        };

        let source = fields.source()?;
        let seed = fields.number("seed")?;
        let title = fields.text("title")?;
        let is_own_text = fields.number("own")? == 1;
        let draft = fields.text("original").zip(fields.text("draft"));
        let draft = draft.map(|(original, edited)| Edits {
            original,
            edited,
            is_from_file: fields.number("file") == Some(1),
        });
        let renames = RenameHistory {
            undo: fields.renames("renamed")?,
            redo: fields.renames("unnamed")?,
        };
        let inherited = fields.actions("inherited", &[])?;

        let mut groups = Vec::new();
        while fields.is_next("group") {
            groups.push(
                fields
                    .actions("group", &[])
                    .filter(|group| group.len() > 1)?,
            );
        }
        let start = BranchState {
            actions: inherited,
            ..BranchState::default()
        };
        let mut branches: Vec<Branch<Rc<BranchState>>> = Vec::new();
        while fields.is_next("branch") {
            let previous = branches.last().and_then(|branch| branch.stored.as_deref());
            let previous = previous.unwrap_or(&start);
            branches.push(read_branch(&mut fields, previous, has_captions)?);
        }
        fields.number("end")?;

        let current = fields.id("current")?;
        for branch in &mut branches {
            let state = Rc::get_mut(branch.stored.as_mut()?)?;
            state.played = fields.number("played")?.min(Run::MAX_EVENTS);
        }
        let bookmark = read_bookmark(&mut fields)?;
        fields.number("end")?;

        let (tree, branch) = BranchTree::from_branches(branches, current)?;
        let work = Work {
            source,
            title,
            is_own_text,
            tree,
            inherited: start.actions,
            groups,
            draft,
            renames,
        };
        Some(RunDocument {
            work,
            seed,
            branch: Rc::unwrap_or_clone(branch),
            bookmark,
        })
    }

    fn write_work(&self, fields: &mut Writer) {
        // A new field does not compile until it is written.
        let Work {
            source,
            title,
            is_own_text,
            tree,
            inherited,
            groups,
            draft,
            renames,
        } = &self.work;

        fields.add_source(source);
        fields.add("seed", &self.seed);
        fields.add("title", title);
        fields.add("own", &u64::from(*is_own_text));
        if let Some(draft) = draft {
            fields.add("original", &draft.original);
            fields.add("draft", &draft.edited);
            fields.add("file", &u64::from(draft.is_from_file));
        }
        fields.add_renames("renamed", &renames.undo);
        fields.add_renames("unnamed", &renames.redo);
        fields.add_actions("inherited", inherited, &[]);
        for group in groups {
            fields.add_actions("group", group, &[]);
        }

        let start = BranchState {
            actions: inherited.clone(),
            ..BranchState::default()
        };
        let mut previous = &start;
        for branch in tree.all() {
            fields.add("branch", &branch.id);
            fields.add("name", &branch.name);
            if let Some(Fork { parent, time }) = branch.fork {
                fields.add("parent", &parent);
                fields.add("forked", &time.0);
            }
            if let Some(order) = branch.removal {
                fields.add("removed", &order);
            }

            let state = branch.stored.as_deref().unwrap_or(&self.branch);
            fields.add_actions("actions", &state.actions, &previous.actions);
            fields.add_actions("undone", &state.undone, &[]);
            write_captions(fields, state, previous);
            previous = state;
        }
    }

    fn write_place(&self, fields: &mut Writer) {
        fields.add("current", &self.work.tree.current());
        for branch in self.work.tree.all() {
            let state = branch.stored.as_deref().unwrap_or(&self.branch);
            fields.add("played", &state.played);
        }

        let Bookmark {
            position,
            motion,
            linked_moment,
            provenance,
            winning_moves,
        } = &self.bookmark;
        if let Some(moment) = position.moment {
            fields.add("at", &moment);
        }
        fields.add("time", &position.time.0);
        let motion = MOTIONS.iter().position(|other| other == motion);
        fields.add("motion", &motion.unwrap_or_default());
        if let Some(moment) = linked_moment {
            fields.add("linked", moment);
        }
        if let Some(Provenance { engine, digest }) = provenance {
            fields.add("engine", engine);
            fields.add("digest", digest);
        }
        if let Some(moves) = winning_moves {
            fields.add("won", moves);
        }
    }
}

fn write_captions(fields: &mut Writer, state: &BranchState, previous: &BranchState) {
    fields.add("captions", &u64::from(state.captions.is_some()));
    if let Some(captions) = &state.captions {
        let before = previous.captions.as_deref().unwrap_or_default();
        for caption in fields.add_shared("kept", captions, before) {
            fields.add_caption(caption);
        }
    }

    let CaptionHistory { undo, redo } = &state.caption_history;
    if !undo.is_empty() {
        let added = fields.add_shared("edits", undo, &previous.caption_history.undo);
        fields.add_edits("undo", added);
    }
    fields.add_edits("redo", redo);
}

fn read_captions(
    fields: &mut Reader,
    state: &mut BranchState,
    previous: &BranchState,
) -> Option<()> {
    if fields.number("captions")? == 1 {
        let before = previous.captions.as_deref().unwrap_or_default();
        let mut captions = fields.shared("kept", before)?;
        captions.append(&mut fields.captions()?);
        state.captions = Some(captions);
    }

    let history = &mut state.caption_history;
    history.undo = fields.shared("edits", &previous.caption_history.undo)?;
    history.undo.append(&mut fields.edits("undo")?);
    history.redo = fields.edits("redo")?;
    Some(())
}

fn read_branch(
    fields: &mut Reader,
    previous: &BranchState,
    has_captions: bool,
) -> Option<Branch<Rc<BranchState>>> {
    let id = fields.id("branch")?;
    let name = fields.text("name")?;
    let fork = fields.id("parent").zip(fields.number("forked"));
    let mut removal = fields.id("removed");
    // Versions 1 and 2 also mark the branches that had to make room. The user did not delete those.
    if fields.number("evicted") == Some(1) {
        removal = None;
    }

    let actions = fields.actions("actions", &previous.actions)?;
    if !actions.is_sorted_by(|first, second| first.number < second.number) {
        return None;
    }
    let mut state = BranchState {
        actions,
        undone: fields.actions("undone", &[])?,
        ..BranchState::default()
    };
    if has_captions {
        read_captions(fields, &mut state, previous)?;
    }

    Some(Branch {
        id,
        name,
        fork: fork.map(|(parent, time_us)| Fork {
            parent,
            time: Time(time_us),
        }),
        removal,
        stored: Some(Rc::new(state)),
    })
}

fn read_bookmark(fields: &mut Reader) -> Option<Bookmark> {
    let moment = fields.number("at");
    let time = Time(fields.number("time")?);
    let motion = *MOTIONS.get(fields.id("motion")? as usize)?;
    let linked_moment = fields.number("linked");
    let provenance = fields.text("engine").zip(fields.text("digest"));
    Some(Bookmark {
        position: Position { time, moment },
        motion,
        linked_moment,
        provenance: provenance.map(|(engine, digest)| Provenance { engine, digest }),
        winning_moves: fields.id("won"),
    })
}

/// The fields that have been written.
#[derive(Default)]
struct Writer {
    text: String,
    /// The captions that have been spelled out.
    captions: Vec<RunCaption>,
}

impl Writer {
    fn add(&mut self, name: &str, value: &dyn Display) {
        let mut fields = Serializer::for_suffix(std::mem::take(&mut self.text), 0);
        self.text = fields.append_pair(name, &value.to_string()).finish();
    }

    /// Writes the number of items with which `items` begins like `previous`, and returns the rest.
    fn add_shared<'a, T: PartialEq>(
        &mut self,
        name: &str,
        items: &'a [T],
        previous: &[T],
    ) -> &'a [T] {
        let pairs = items.iter().zip(previous);
        let shared = pairs.take_while(|(item, other)| item == other).count();
        self.add(name, &shared);
        &items[shared..]
    }

    fn add_source(&mut self, source: &ScenarioSource) {
        match source {
            ScenarioSource::BuiltIn(key) => self.add("scenario", key),
            ScenarioSource::Text(text) => self.add("text", text),
        }
    }

    fn add_renames(&mut self, name: &str, renames: &[Rename]) {
        for Rename { source, mark } in renames {
            self.add(name, &mark.end_of_actions);
            self.add("edits", &mark.caption_edits);
            self.add_source(source);
        }
    }

    fn add_actions(&mut self, name: &str, actions: &[RunAction], previous: &[RunAction]) {
        for action in self.add_shared(name, actions, previous) {
            self.add("do", action);
        }
    }

    fn add_caption(&mut self, caption: &RunCaption) {
        if let Some(number) = self.captions.iter().position(|other| other == caption) {
            return self.add("said", &number);
        }
        self.add("say", caption);
        self.captions.push(caption.clone());
    }

    fn add_edits(&mut self, name: &str, edits: &[CaptionEdit]) {
        for edit in edits {
            self.add(name, &edit.actions);
            self.add("index", &edit.index);
            self.add("removes", &u64::from(edit.removes));
            if let Some(caption) = &edit.inserts {
                self.add_caption(caption);
            }
        }
    }
}

/// The fields that have yet to be read. Each method takes the next one only if it is valid, so a
/// damaged optional field stays and fails the next required one.
struct Reader {
    fields: VecDeque<(String, String)>,
    /// The captions that have been spelled out.
    captions: Vec<RunCaption>,
}

impl Reader {
    fn is_next(&self, name: &str) -> bool {
        self.fields.front().is_some_and(|(next, _)| next == name)
    }

    fn text(&mut self, name: &str) -> Option<String> {
        if !self.is_next(name) {
            return None;
        }
        Some(self.fields.pop_front()?.1)
    }

    fn number(&mut self, name: &str) -> Option<u64> {
        let number = self.fields.front()?.1.parse().ok()?;
        self.text(name)?;
        Some(number)
    }

    /// Reads a small number. The bound leaves room for the IDs of later branches.
    fn id(&mut self, name: &str) -> Option<u32> {
        let number = u32::try_from(self.number(name)?).ok()?;
        (number <= u32::MAX / 2).then_some(number)
    }

    fn source(&mut self) -> Option<ScenarioSource> {
        Some(match self.text("scenario") {
            Some(key) => ScenarioSource::BuiltIn(scenarios::find(&key)?.key),
            None => ScenarioSource::Text(self.text("text")?),
        })
    }

    fn renames(&mut self, name: &str) -> Option<Vec<Rename>> {
        let mut renames = Vec::new();
        while self.is_next(name) {
            let mark = HistoryMark {
                end_of_actions: self.number(name)?,
                caption_edits: self.number("edits")?,
            };
            let source = self.source()?;
            renames.push(Rename { source, mark });
        }
        Some(renames)
    }

    fn actions(&mut self, name: &str, previous: &[RunAction]) -> Option<Vec<RunAction>> {
        let mut actions = previous.get(..self.id(name)? as usize)?.to_vec();
        while let Some(text) = self.text("do") {
            actions.push(parse_run_action(&text).ok()?);
        }
        Some(actions)
    }

    /// Returns as many items of `previous` as an optional field says.
    fn shared<T: Clone>(&mut self, name: &str, previous: &[T]) -> Option<Vec<T>> {
        let count = self.id(name).unwrap_or_default();
        Some(previous.get(..count as usize)?.to_vec())
    }

    fn captions(&mut self) -> Option<Vec<RunCaption>> {
        let mut captions = Vec::new();
        loop {
            if let Some(text) = self.text("say") {
                let caption = parse_run_caption(&text).ok()?;
                self.captions.push(caption.clone());
                captions.push(caption);
            } else if let Some(number) = self.id("said") {
                captions.push(self.captions.get(number as usize)?.clone());
            } else {
                return Some(captions);
            }
        }
    }

    fn edits(&mut self, name: &str) -> Option<Vec<CaptionEdit>> {
        let mut edits = Vec::new();
        while self.is_next(name) {
            edits.push(CaptionEdit {
                actions: self.id(name)? as usize,
                index: self.id("index")? as usize,
                removes: self.number("removes")? == 1,
                inserts: self.captions()?.pop(),
            });
        }
        Some(edits)
    }
}
