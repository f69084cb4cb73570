//! Checks that a crate's top-level modules form layers: if module `a` imports module `b`, then `b`
//! must not import `a`.
//!
//! The check works on tokens rather than on a syntax tree, so that it also sees paths inside macro
//! calls such as `html!`. It follows `crate::` and `super::` paths, nested `use` groups, and names
//! that the crate root imports or re-exports. Comments, strings and test code are ignored.

use std::collections::BTreeMap;

use proc_macro2::{Delimiter, Group, TokenStream, TokenTree};

/// The layers of a crate, lowest first. A module may import its own layer and the layers below.
type Layers = &'static [&'static [&'static str]];

/// The source directory and the layers of each checked crate. Every top-level module is listed.
const CRATES: &[(&str, Layers)] = &[
    (
        "sim/src/",
        &[
            &[
                "rng", "world", "node", "net", "client", "fault", "security", "scenario", "check",
                "replay", "external",
            ],
            &["analysis"],
            &["fuzz"],
            &["trace"],
        ],
    ),
    (
        "view/src/",
        &[
            &["sort"],
            &["markup"],
            &["i18n"],
            &["describe"],
            &["scenarios"],
            &["selection"],
            &["timeline"],
            &["sequence"],
            &["editor"],
            &["panels"],
            &["controls"],
            &["cluster"],
            &["explain"],
            &["recording"],
            &["app"],
        ],
    ),
    (
        "labs/src/",
        &[
            &["i18n"],
            &["parameters"],
            &["experiment"],
            &["quorum"],
            &["failover"],
            &["performance"],
            &["crdt"],
            &["security"],
            &["gallery"],
        ],
    ),
    (
        "stages/src/",
        &[
            &["i18n", "random", "stage", "program"],
            &["javascript"],
            &["api"],
            &["trial"],
            &["check"],
            &["run"],
            &["session"],
            &["task", "reference"],
            &["explain"],
            &["play"],
        ],
    ),
    (
        "web/src/",
        &[
            &["platform"],
            &["player"],
            &["components"],
            &["panels"],
            &["recording"],
            &["build"],
            &["dialogs"],
            &["labs"],
            &["tabs"],
            &["app"],
        ],
    ),
];

/// Checks the given files, named relative to the repository root, and returns one message per
/// problem.
pub(super) fn check(files: &[&str]) -> Vec<String> {
    let mut problems = Vec::new();
    for &(directory, layers) in CRATES {
        let read = |file: &str| {
            let source = std::fs::read_to_string(format!("{directory}{file}"));
            tokenize(&source.map_err(|error| error.to_string())?)
        };
        let rules = match read("lib.rs") {
            Ok(root) => LayerRules::new(layers, &root),
            Err(error) => {
                problems.push(format!("{directory}lib.rs: {error}"));
                continue;
            }
        };
        for file in files.iter().filter_map(|it| it.strip_prefix(directory)) {
            let Some(module) = module_path(file) else {
                continue;
            };
            match read(file) {
                Ok(tokens) => {
                    for (line, message) in rules.violations(&module, &tokens) {
                        problems.push(format!("{directory}{file}:{line}: {message}"));
                    }
                }
                Err(error) => problems.push(format!("{directory}{file}: {error}")),
            }
        }
    }
    problems
}

/// The import rules of one crate.
struct LayerRules {
    layers: Layers,
    /// The module that each name imported by the crate root comes from.
    root_names: BTreeMap<String, String>,
}

impl LayerRules {
    fn new(layers: Layers, root: &[TokenTree]) -> LayerRules {
        let items = root.split(|token| is_ident(token, "use")).skip(1);
        let root_names = items
            .flat_map(|item| expand_path(item, Vec::new()))
            .filter_map(|path| Some((path.name, path.segments.into_iter().next()?)))
            .collect();
        LayerRules { layers, root_names }
    }

    fn layer_of(&self, module: &str) -> Option<usize> {
        self.layers.iter().position(|it| it.contains(&module))
    }

    /// Returns the line and description of each violation in the source of `module`.
    fn violations(&self, module: &[String], tokens: &[TokenTree]) -> Vec<(usize, String)> {
        let own = &module[0];
        let Some(own_layer) = self.layer_of(own) else {
            return vec![(1, format!("`{own}` has no layer: add it to {}", file!()))];
        };
        let violation = |path: ExpandedPath| {
            let first = path.segments.first()?;
            let target = match self.layer_of(first) {
                Some(_) => first,
                None => self.root_names.get(first)?,
            };
            let message = format!("`{own}` must not import the higher layer `{target}`");
            (self.layer_of(target)? > own_layer).then_some((path.line, message))
        };
        let paths = crate_paths(tokens, module);
        paths.into_iter().filter_map(violation).collect()
    }
}

/// One path in the source, after expanding `{…}` groups.
struct ExpandedPath {
    /// The segments, starting below the crate root.
    segments: Vec<String>,
    /// The name that a `use` item would bind: the alias, or else the last segment.
    name: String,
    line: usize,
}

/// Returns the module that a file in a source directory defines. Returns `None` for crate roots,
/// test modules and files that are not Rust.
fn module_path(file: &str) -> Option<Vec<String>> {
    let path = file.strip_suffix(".rs")?;
    let segments = path.split('/').filter(|segment| *segment != "mod");
    let module: Vec<String> = segments.map(str::to_owned).collect();
    let is_test = module.iter().any(|segment| segment == "tests");
    (!is_test && !matches!(path, "lib" | "main" | "mod")).then_some(module)
}

/// Returns all paths in the non-test code of `module` that start with `crate::` or `super::`.
fn crate_paths(tokens: &[TokenTree], module: &[String]) -> Vec<ExpandedPath> {
    let mut paths = Vec::new();
    let mut rest = tokens;
    loop {
        rest = match rest {
            [] => return paths,
            [TokenTree::Group(attribute), item @ ..] if is_cfg_test(attribute) => skip_item(item),
            [keyword, name, TokenTree::Group(body), rest @ ..] if is_ident(keyword, "mod") => {
                let inner = [module, &[name.to_string()]].concat();
                paths.extend(crate_paths(&children(body), &inner));
                rest
            }
            [TokenTree::Group(group), rest @ ..] => {
                paths.extend(crate_paths(&children(group), module));
                rest
            }
            [first, tail @ ..] if is_ident(first, "crate") || is_ident(first, "super") => {
                paths.extend(expand_path(rest, module.to_vec()));
                skip_path_tail(tail)
            }
            [_, rest @ ..] => rest,
        };
    }
}

/// Expands the path or `use` tree at the start of `tokens`, relative to the module `segments`.
fn expand_path(tokens: &[TokenTree], mut segments: Vec<String>) -> Vec<ExpandedPath> {
    let Some((first, rest)) = tokens.split_first() else {
        return Vec::new();
    };
    if let TokenTree::Group(group) = first {
        return children(group)
            .split(|token| is_punct(token, ','))
            .flat_map(|branch| expand_path(branch, segments.clone()))
            .collect();
    }
    match first.to_string().as_str() {
        "crate" => segments.clear(),
        "super" => drop(segments.pop()),
        "self" => {}
        segment => segments.push(segment.to_owned()),
    }
    if let Some(rest) = strip_separator(rest) {
        return expand_path(rest, segments);
    }
    let name = match rest {
        [keyword, alias, ..] if is_ident(keyword, "as") => alias.to_string(),
        _ => segments.last().cloned().unwrap_or_default(),
    };
    vec![ExpandedPath {
        segments,
        name,
        line: first.span().start().line,
    }]
}

/// Skips the segments that follow the first one of a path.
fn skip_path_tail(mut tokens: &[TokenTree]) -> &[TokenTree] {
    while let Some([_, rest @ ..]) = strip_separator(tokens) {
        tokens = rest;
    }
    tokens
}

/// Skips an item, which ends with a semicolon or a block.
fn skip_item(tokens: &[TokenTree]) -> &[TokenTree] {
    let end = tokens.iter().position(|token| match token {
        TokenTree::Group(group) => group.delimiter() == Delimiter::Brace,
        _ => is_punct(token, ';'),
    });
    end.map_or(&[], |end| &tokens[end + 1..])
}

/// Strips a leading `::`.
fn strip_separator(tokens: &[TokenTree]) -> Option<&[TokenTree]> {
    match tokens {
        [a, b, rest @ ..] if is_punct(a, ':') && is_punct(b, ':') => Some(rest),
        _ => None,
    }
}

fn tokenize(source: &str) -> Result<Vec<TokenTree>, String> {
    let stream = source.parse::<TokenStream>();
    let stream = stream.map_err(|error| error.to_string())?;
    Ok(stream.into_iter().collect())
}

fn children(group: &Group) -> Vec<TokenTree> {
    group.stream().into_iter().collect()
}

fn is_cfg_test(group: &Group) -> bool {
    group.delimiter() == Delimiter::Bracket
        && group.stream().to_string().replace(' ', "") == "cfg(test)"
}

fn is_ident(token: &TokenTree, name: &str) -> bool {
    matches!(token, TokenTree::Ident(ident) if ident == name)
}

fn is_punct(token: &TokenTree, symbol: char) -> bool {
    matches!(token, TokenTree::Punct(punct) if punct.as_char() == symbol)
}

#[cfg(test)]
mod tests {
    use super::*;

    const LAYERS: Layers = &[&["net", "node"], &["analysis"], &["fuzz"]];
    const ROOT: &str = "
        pub use analysis::{Report, causes::{self, Cause as RootCause}};
        use crate::fuzz::Fuzzer;
        pub use node::Host;
        pub use std::fmt::Display;";

    fn violations(file: &str, source: &str) -> Vec<(usize, String)> {
        let rules = LayerRules::new(LAYERS, &tokenize(ROOT).unwrap());
        rules.violations(&module_path(file).unwrap(), &tokenize(source).unwrap())
    }

    fn lines(file: &str, source: &str) -> Vec<usize> {
        violations(file, source).iter().map(|it| it.0).collect()
    }

    #[test]
    fn allows_the_same_and_lower_layers() {
        assert!(lines("net/link.rs", "use crate::{node::Disk, Host};").is_empty());
        assert!(lines("node/mod.rs", "use crate::{net, Display};").is_empty());
        assert!(lines("fuzz.rs", "use crate::{analysis, net};").is_empty());
    }

    #[test]
    fn reports_a_higher_layer() {
        let message = "`analysis` must not import the higher layer `fuzz`".to_owned();
        let found = violations("analysis.rs", "\nuse crate::fuzz::Fuzzer;");
        assert_eq!(found, [(2, message)]);
    }

    #[test]
    fn expands_nested_and_multiline_groups() {
        let source = "use crate::{\nnode::{fuzz, Disk},\nanalysis::{a::{self},\nb::*},\n};";
        assert_eq!(lines("net/link.rs", source), [3, 4]);
        assert_eq!(lines("net/link.rs", "use {std::fmt, crate::fuzz};"), [1]);
    }

    #[test]
    fn finds_paths_in_expressions_types_and_macros() {
        for source in [
            "fn f() { crate::fuzz::run(); }",
            "fn f() { crate::node::get::<crate::fuzz::Seed>(); }",
            "struct S { seed: crate::fuzz::Seed }",
            "fn f() -> Html { html! { <p>{ crate::fuzz::name() }</p> } }",
        ] {
            assert_eq!(lines("net/link.rs", source), [1], "{source}");
        }
    }

    #[test]
    fn resolves_super_against_the_enclosing_module() {
        assert_eq!(lines("net/mod.rs", "use super::fuzz;"), [1]);
        assert_eq!(lines("net.rs", "use super::fuzz;"), [1]);
        assert!(lines("net/link.rs", "use super::fuzz;").is_empty());
        assert_eq!(lines("net/link.rs", "use super::super::fuzz;"), [1]);
        assert!(lines("net.rs", "mod a { use super::fuzz; }").is_empty());
        assert_eq!(lines("net.rs", "mod a { use super::super::fuzz; }"), [1]);
    }

    #[test]
    fn follows_names_imported_by_the_crate_root() {
        for name in ["Report", "RootCause", "causes::Cause", "Fuzzer"] {
            let source = format!("use crate::{name};");
            assert_eq!(lines("net/link.rs", &source), [1], "{name}");
        }
        assert_eq!(lines("net/mod.rs", "use super::Report;"), [1]);
    }

    #[test]
    fn ignores_comments_strings_and_test_code() {
        let source = r#"//! See [`crate::fuzz`].
            /* crate::fuzz */ // crate::fuzz
            pub(crate) const PATH: &str = "crate::fuzz";
            #[cfg(test)] use crate::{fuzz, analysis};
            #[cfg(test)] mod tests { use crate::fuzz; }
            #[cfg(not(test))] use crate::analysis;"#;
        assert_eq!(lines("net/link.rs", source), [6]);
        for file in ["net/tests.rs", "net/tests/loss.rs", "lib.rs", "net/a.txt"] {
            assert_eq!(module_path(file), None, "{file}");
        }
    }

    #[test]
    fn reports_a_module_without_a_layer() {
        let found = violations("disk/mod.rs", "");
        assert!(found[0].1.starts_with("`disk` has no layer"), "{found:?}");
    }
}
