//! Checks that the top-level modules of each crate form layers, which means that their imports
//! have no cycle. For example, if `net` imports `node`, then `node` must not import `net`, either
//! directly or through a third module.
//!
//! The check works on tokens rather than on a syntax tree, so that it also sees paths inside macro
//! calls such as `html!`. It follows `crate::` and `super::` paths, nested `use` groups, and names
//! that the crate root imports or re-exports. Comments, strings and test code are ignored.

mod paths;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt::{self, Display};
use std::path::{Path, PathBuf};

use proc_macro2::TokenTree;
use serde_json::Value;

use self::paths::{crate_paths, read_tokens, use_paths};
use crate::TaskResult;
use crate::process::{cargo, files_in, output};

/// The crate that may have cycles: its modules are the parts of one state machine.
const EXEMPT_CRATE: &str = "raftworks-core";

/// Checks every crate of the workspace. The error lists the cycles.
pub(crate) fn check() -> TaskResult {
    let mut cycles = Vec::new();
    for root in crate_roots()? {
        let graph = ImportGraph::read(&root)?;
        cycles.extend(graph.cycles().iter().map(Cycle::to_string));
    }

    if cycles.is_empty() {
        return Ok(());
    }
    Err(cycles.join("\n"))
}

/// Returns the root file of each library and binary in the workspace.
fn crate_roots() -> TaskResult<Vec<PathBuf>> {
    let mut command = cargo(&["metadata", "--format-version", "1", "--no-deps"]);
    let text = output(&mut command).ok_or("cargo metadata failed")?;
    let metadata: Value = serde_json::from_str(&text).map_err(|error| error.to_string())?;

    let mut roots = Vec::new();
    for package in metadata["packages"].as_array().into_iter().flatten() {
        if package["name"] == EXEMPT_CRATE {
            continue;
        }

        let manifest = Path::new(package["manifest_path"].as_str().unwrap_or_default());
        // In a package that has both, the modules belong to the library.
        let candidates = ["src/lib.rs", "src/main.rs"].map(|file| manifest.with_file_name(file));
        let Some(root) = candidates.into_iter().find(|root| root.is_file()) else {
            return Err(format!("{} has no crate root in src/", package["name"]));
        };
        roots.push(root);
    }
    Ok(roots)
}

/// The imports between the top-level modules of one crate.
struct ImportGraph {
    /// The module that each name imported by the crate root comes from.
    root_names: BTreeMap<String, String>,
    /// The first import for each ordered pair of modules.
    imports: Vec<Import>,
}

/// An edge of the [`ImportGraph`].
struct Import {
    from: String,
    to: String,
    /// File and line.
    location: String,
}

impl ImportGraph {
    /// Creates a graph without edges for the crate whose root has these tokens.
    fn new(root: &[TokenTree]) -> ImportGraph {
        let root_names = use_paths(root)
            .into_iter()
            .filter_map(|path| Some((path.name, path.segments.into_iter().next()?)))
            .collect();
        ImportGraph {
            root_names,
            imports: Vec::new(),
        }
    }

    /// Reads the crate with this root file.
    fn read(root: &Path) -> TaskResult<ImportGraph> {
        let mut graph = ImportGraph::new(&read_tokens(root)?);
        let folder = root.parent().unwrap_or(root);
        let workspace = std::env::current_dir().map_err(|error| error.to_string())?;

        for file in files_in(folder)? {
            if let Some(module) = module_path(file.strip_prefix(folder).unwrap_or(&file)) {
                let name = file.strip_prefix(&workspace).unwrap_or(&file);
                graph.add_file(name, &module, &read_tokens(&file)?);
            }
        }
        Ok(graph)
    }

    /// Adds the imports of the file that defines `module`.
    fn add_file(&mut self, file: &Path, module: &[String], tokens: &[TokenTree]) {
        let from = &module[0];
        for path in crate_paths(tokens, module) {
            let Some(first) = path.segments.first() else {
                continue;
            };

            // A name that the root imports stands for the module that it comes from. `to` can also
            // be an item of the root or another crate, but no edge leaves those to close a cycle.
            let to = self.root_names.get(first).unwrap_or(first);
            if to == from || self.imports_of(from).any(|import| import.to == *to) {
                continue;
            }

            self.imports.push(Import {
                from: from.clone(),
                to: to.clone(),
                location: format!("{}:{}", file.display(), path.line),
            });
        }
    }

    fn imports_of(&self, module: &str) -> impl Iterator<Item = &Import> {
        self.imports
            .iter()
            .filter(move |import| import.from == module)
    }

    /// Returns a shortest cycle through each module that is on one, unless an earlier cycle already
    /// shows that module.
    fn cycles(&self) -> Vec<Cycle<'_>> {
        let mut remaining: BTreeSet<&str> =
            self.imports.iter().map(|import| &*import.from).collect();
        let mut cycles = Vec::new();
        while let Some(module) = remaining.pop_first() {
            if let Some(cycle) = self.shortest_cycle(module) {
                for import in &cycle.0 {
                    remaining.remove(&*import.to);
                }
                cycles.push(cycle);
            }
        }
        cycles
    }

    /// Searches breadth first for a chain of imports that leads from `start` back to it.
    fn shortest_cycle<'a>(&'a self, start: &'a str) -> Option<Cycle<'a>> {
        let mut visited = BTreeSet::new();
        let mut queue = VecDeque::from([(start, Vec::new())]);
        while let Some((module, chain)) = queue.pop_front() {
            for import in self.imports_of(module) {
                let mut longer = chain.clone();
                longer.push(import);
                if import.to == start {
                    return Some(Cycle(longer));
                }
                if visited.insert(&import.to) {
                    queue.push_back((&import.to, longer));
                }
            }
        }
        None
    }
}

/// A chain of imports that ends at the module where it starts.
struct Cycle<'a>(Vec<&'a Import>);

impl Display for Cycle<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "cycle between top-level modules:")?;
        for Import { from, to, location } in &self.0 {
            write!(out, "\n  {location}: `{from}` imports `{to}`")?;
        }
        Ok(())
    }
}

/// Returns the module that a file in a source directory defines. Returns `None` for crate roots,
/// unit tests and files that are not Rust.
fn module_path(file: &Path) -> Option<Vec<String>> {
    if file.extension()? != "rs" {
        return None;
    }

    let module: Vec<String> = file
        .with_extension("")
        .iter()
        .filter(|segment| *segment != "mod")
        .map(|segment| segment.display().to_string())
        .collect();

    // A top-level `tests` is checked like any other module, because in `e2e` it is one.
    let (top_level, nested) = module.split_first()?;
    if top_level == "lib" || top_level == "main" || nested.iter().any(|name| name == "tests") {
        return None;
    }
    Some(module)
}

#[cfg(test)]
mod tests {
    use super::paths::tokenize;
    use super::*;

    const ROOT: &str = "
        pub use analysis::{Report, causes::{self, Cause as RootCause}};
        use crate::fuzz::Fuzzer;";

    fn graph(files: &[(&str, &str)]) -> ImportGraph {
        let mut graph = ImportGraph::new(&tokenize(ROOT).unwrap());
        for (file, source) in files {
            let file = Path::new(file);
            graph.add_file(
                file,
                &module_path(file).unwrap(),
                &tokenize(source).unwrap(),
            );
        }
        graph
    }

    fn cycles(files: &[(&str, &str)]) -> Vec<String> {
        graph(files).cycles().iter().map(Cycle::to_string).collect()
    }

    /// Returns the modules that one file imports.
    fn imports(file: &str, source: &str) -> Vec<String> {
        let imports = graph(&[(file, source)]).imports;
        imports.into_iter().map(|import| import.to).collect()
    }

    #[test]
    fn allows_two_chains_to_the_same_module() {
        let files = [
            ("fuzz.rs", "use crate::{analysis, net};"),
            ("analysis.rs", "use crate::net;"),
            ("net/link.rs", "use crate::net::Packet;"),
        ];
        assert!(cycles(&files).is_empty());
    }

    #[test]
    fn reports_a_cycle_once_with_the_location_of_each_import() {
        let files = [
            ("app.rs", "use crate::net;"),
            ("fuzz.rs", "use crate::net;"),
            ("net/link.rs", "use crate::{\nrng,\nnode::Disk};"),
            ("node/mod.rs", "\nuse crate::Fuzzer;"),
        ];
        let expected = "cycle between top-level modules:
  fuzz.rs:1: `fuzz` imports `net`
  net/link.rs:3: `net` imports `node`
  node/mod.rs:2: `node` imports `fuzz`";
        assert_eq!(cycles(&files), [expected]);
    }

    #[test]
    fn reports_cycles_that_share_a_module() {
        let files = [
            ("net.rs", "use crate::world;"),
            ("node.rs", "use crate::world;"),
            ("world.rs", "use crate::{net, node};"),
        ];
        assert_eq!(cycles(&files).len(), 2);
    }

    #[test]
    fn finds_all_crates_except_the_core() {
        let roots = crate_roots().unwrap();
        let contains = |file| roots.iter().any(|root| root.ends_with(file));
        assert!(contains("xtask/src/main.rs"));
        assert!(contains("web/src/lib.rs"));
        assert!(!contains("core/src/lib.rs"));
    }

    #[test]
    fn expands_nested_groups() {
        let source = "use crate::{node::{fuzz, Disk}, analysis::{a::{self}, b::*}};";
        assert_eq!(imports("net.rs", source), ["node", "analysis"]);
        assert_eq!(imports("net.rs", "use {std::fmt, crate::fuzz};"), ["fuzz"]);
    }

    #[test]
    fn finds_paths_in_expressions_types_and_macros() {
        for source in [
            "fn f() { crate::fuzz::run(); }",
            "fn f() { crate::net::get::<crate::fuzz::Seed>(); }",
            "struct S { seed: crate::fuzz::Seed }",
            "fn f() -> Html { html! { <p>{ crate::fuzz::name() }</p> } }",
        ] {
            assert_eq!(imports("net/link.rs", source), ["fuzz"], "{source}");
        }
    }

    #[test]
    fn resolves_super_against_the_enclosing_module() {
        for (file, source) in [
            ("net/mod.rs", "use super::fuzz;"),
            ("net.rs", "use super::fuzz;"),
            ("net/link.rs", "use super::super::fuzz;"),
            ("net.rs", "mod a { use super::super::fuzz; }"),
        ] {
            assert_eq!(imports(file, source), ["fuzz"], "{file}: {source}");
        }
        assert!(imports("net/link.rs", "use super::fuzz;").is_empty());
        assert!(imports("net.rs", "mod a { use super::fuzz; }").is_empty());
    }

    #[test]
    fn follows_names_imported_by_the_crate_root() {
        for path in ["crate::Report", "crate::RootCause", "super::causes::Cause"] {
            let source = format!("use {path};");
            assert_eq!(imports("net.rs", &source), ["analysis"], "{path}");
        }
    }

    #[test]
    fn ignores_comments_strings_and_test_code() {
        let source = r#"//! See [`crate::fuzz`].
            /* crate::fuzz */ // crate::fuzz
            pub(crate) const PATH: &str = "crate::fuzz";
            #[cfg(test)] use crate::{fuzz, node};
            #[cfg(test)] mod tests { use crate::fuzz; }
            #[cfg(not(test))] use crate::analysis;"#;
        assert_eq!(imports("net/link.rs", source), ["analysis"]);
        for file in ["net/tests.rs", "net/tests/loss.rs", "lib.rs", "net/a.txt"] {
            assert_eq!(module_path(Path::new(file)), None, "{file}");
        }
    }
}
