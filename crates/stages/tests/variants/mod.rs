//! Typical bugs and safe designs, written as edits to our solutions.
//!
//! `bugs.txt`, `slips.txt` and `designs.txt` list the variants:
//!
//! ```text
//! == 3 append-blindly
//! # Entries are pushed even if the log has them.
//! @@ onAppendEntries
//! -    if (index > lastIndex()) log.push(entry);
//! +    log.push(entry);
//! ```
//!
//! The first line names the stage whose solution is edited. `@@` starts an edit of a function, or of
//! the whole file if it has no name. Its `-` and context lines must match exactly once there,
//! ignoring indentation. An edit with only `+` lines replaces the function, or extends the file.
//! A line such as `< empty-heartbeats` applies the edits of that design.

use raftworks_stages::Stage;

const BUGS: &str = include_str!("bugs.txt");
const SLIPS: &str = include_str!("slips.txt");
const DESIGNS: &str = include_str!("designs.txt");

/// A mistaken CheckQuorum, which needs replies from all followers instead of a majority.
const RESIGNING_LEADER: &str = "
@@ becomeLeader
     matchIndex[peer] = 0;
+    heardAt[peer] = Date.now();
@@ onHeartbeatTimeout
+  if (peers.some((peer) => Date.now() - heardAt[peer] > timing.electionMin)) {
+    role = 'follower';
+    return;
+  }
   peers.forEach(replicateTo);
@@ onAppendEntriesReply
+  heardAt[peer] = Date.now();
   if (reply.success) {
@@
+const heardAt = {};
";

/// Complete servers that share no code with our solutions.
const REWRITES: [(&str, &str); 2] = [
    ("classes", include_str!("classes.js")),
    ("ticks", include_str!("ticks.js")),
];

/// An edited solution.
pub(crate) struct Variant {
    pub(crate) name: &'static str,
    /// The stage that must catch a bug. A design solves this stage and all earlier ones.
    pub(crate) stage: Stage,
    pub(crate) source: String,
    edits: &'static str,
}

impl Variant {
    /// Returns the solution of another stage with the same edits, if they match there.
    pub(crate) fn in_stage(&self, stage: Stage) -> Option<String> {
        edited(stage, self.edits).ok()
    }

    /// Returns the last solution with the edits of `designs` and then these, if they all match.
    pub(crate) fn in_designs(&self, designs: &[&str]) -> Option<String> {
        let mut lines = Stage::Reads.solution().lines().collect();
        for &name in designs {
            let design = sections(DESIGNS).find(|section| section.name == name);
            apply_all(&mut lines, design.expect(name).edits).ok()?;
        }
        apply_all(&mut lines, self.edits).ok()?;
        Some(lines.join("\n") + "\n")
    }
}

/// A variant as its table lists it.
#[derive(Clone, Copy)]
struct Section {
    stage: Stage,
    name: &'static str,
    edits: &'static str,
}

/// Returns the files with one bug each.
pub(crate) fn bugs() -> Vec<Variant> {
    sections(BUGS).map(variant).collect()
}

/// Returns the files with one slip each, such as a misspelled name.
pub(crate) fn slips() -> Vec<Variant> {
    sections(SLIPS).map(variant).collect()
}

/// Returns the correct files.
pub(crate) fn designs() -> Vec<Variant> {
    let rewrites = REWRITES.map(|(name, source)| Variant {
        name,
        stage: Stage::Reads,
        source: source.to_owned(),
        edits: "",
    });
    sections(DESIGNS).map(variant).chain(rewrites).collect()
}

/// Returns a solution of stage 4 whose leader steps down whenever a single follower is silent.
pub(crate) fn resigning_leader() -> String {
    variant(Section {
        stage: Stage::Commit,
        name: "resigning-leader",
        edits: RESIGNING_LEADER,
    })
    .source
}

/// Returns the bug or design called `name`.
pub(crate) fn named(name: &str) -> Variant {
    bugs()
        .into_iter()
        .chain(designs())
        .find(|variant| variant.name == name)
        .expect(name)
}

fn sections(table: &'static str) -> impl Iterator<Item = Section> {
    table.split("\n== ").skip(1).map(|section| {
        let (header, edits) = section.split_once('\n').unwrap();
        let (number, name) = header.split_once(' ').unwrap();
        let stage = Stage::new(number.parse().unwrap()).unwrap();
        Section { stage, name, edits }
    })
}

fn variant(Section { stage, name, edits }: Section) -> Variant {
    let source = edited(stage, edits);
    Variant {
        name,
        stage,
        source: source.unwrap_or_else(|edit| panic!("{name}: no single match for\n{edit}")),
        edits,
    }
}

/// Returns the edited solution of `stage`, or the first edit that does not match.
fn edited(stage: Stage, edits: &'static str) -> Result<String, &'static str> {
    let mut lines = stage.solution().lines().collect();
    apply_all(&mut lines, edits)?;
    Ok(lines.join("\n") + "\n")
}

fn apply_all(lines: &mut Vec<&'static str>, edits: &'static str) -> Result<(), &'static str> {
    for base in edits.lines().filter_map(|line| line.strip_prefix("< ")) {
        let design = sections(DESIGNS)
            .find(|section| section.name == base)
            .ok_or(base)?;
        apply_all(lines, design.edits)?;
    }

    for edit in edits.split("\n@@").skip(1) {
        let (function, edit) = edit.split_once('\n').ok_or(edit)?;
        apply(lines, function.trim(), edit).ok_or(edit)?;
    }
    Ok(())
}

fn apply(lines: &mut Vec<&'static str>, function: &str, edit: &'static str) -> Option<()> {
    let side = |sign| {
        edit.lines()
            .filter_map(move |line| line.strip_prefix([sign, ' ']))
    };
    let old: Vec<&str> = side('-').map(str::trim).collect();

    let declaration = format!("function {function}(");
    let scope = match lines.iter().position(|line| line.starts_with(&declaration)) {
        Some(first) => first..first + 1 + lines[first..].iter().position(|line| *line == "}")?,
        None if !function.is_empty() => return None,
        None if old.is_empty() => lines.len()..lines.len(),
        None => 0..lines.len(),
    };

    let replaced = if old.is_empty() {
        scope
    } else {
        let text = |at: usize| lines[at..scope.end].iter().map(|line| line.trim());
        let is_match = |at: &usize| text(*at).take(old.len()).eq(old.iter().copied());
        let [at] = scope.clone().filter(is_match).collect::<Vec<_>>()[..] else {
            return None;
        };
        at..at + old.len()
    };

    lines.splice(replaced, side('+'));
    Some(())
}
