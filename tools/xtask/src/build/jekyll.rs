//! Keeps the site and the npm package intact under Jekyll, which GitHub Pages runs by default even
//! on plain HTML.
//!
//! A `.nojekyll` file turns Jekyll off, but only at the root of a site. Our files are often in a
//! subfolder of another site, so each of them must also be one that Jekyll copies unchanged.

use std::fs;
use std::path::Path;

use crate::TaskResult;
use crate::process::files_in;

const OPT_OUT_FILE: &str = ".nojekyll";
/// The beginnings of the names that Jekyll drops, including those of its default `exclude` setting.
const DROPPED_PREFIXES: [&str; 8] = [
    "_",
    ".",
    "#",
    "~",
    "Gemfile",
    "gemfiles",
    "node_modules",
    "vendor",
];

/// Tells GitHub Pages to publish `folder` without running Jekyll.
pub(crate) fn opt_out(folder: &Path) -> TaskResult {
    let file = folder.join(OPT_OUT_FILE);
    fs::write(&file, "").map_err(|error| format!("{}: {error}", file.display()))
}

/// Fails if Jekyll would drop or change a file in `folder`.
pub(crate) fn check(folder: &Path) -> TaskResult {
    for file in files_in(folder)? {
        let contents = fs::read(&file).map_err(|error| format!("{}: {error}", file.display()))?;
        let path = file.strip_prefix(folder).unwrap_or(&file);
        if let Some(problem) = problem(path, &contents) {
            return Err(format!("{}: {problem}", file.display()));
        }
    }
    Ok(())
}

fn problem(path: &Path, contents: &[u8]) -> Option<&'static str> {
    if path.iter().any(|name| is_dropped(&name.to_string_lossy())) {
        return Some("Jekyll would drop this file because of its name or that of a folder");
    }
    if contents.starts_with(b"---") {
        return Some("Jekyll would take the first line for front matter, and rewrite this file");
    }

    // GitHub Pages renders Markdown even without front matter, and a bad tag fails the whole site.
    let is_markdown = path.extension() == Some("md".as_ref());
    let is_tag = |pair: &[u8]| matches!(pair, b"{{" | b"{%");
    if is_markdown && contents.windows(2).any(is_tag) {
        return Some("Jekyll would run `{{` or `{%` in this file as a Liquid tag");
    }
    None
}

fn is_dropped(name: &str) -> bool {
    name.ends_with(['~', '.']) || DROPPED_PREFIXES.iter().any(|start| name.starts_with(start))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_that_jekyll_drops_or_rewrites_are_found() {
        for (path, contents, is_safe) in [
            ("raftworks-web_bg.wasm", "", true),
            ("boot.js", "if (a) {{ b }}", true),
            ("__wasm_split.js", "", false),
            ("book/_static/a.css", "", false),
            (".well-known/a", "", false),
            ("figures/#a.raft", "", false),
            ("boot.js~", "", false),
            ("vendor/a.js", "", false),
            ("node_modules/a/index.js", "", false),
            ("figures/a.raft", "---\n", false),
            ("README.md", "<a style={{ top: 0 }} />", false),
        ] {
            let problem = problem(Path::new(path), contents.as_bytes());
            assert_eq!(problem.is_none(), is_safe, "{path}: {problem:?}");
        }
    }
}
