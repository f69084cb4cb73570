//! Finds paths such as `crate::net::Link` in the tokens of a Rust file.

use std::path::Path;

use proc_macro2::{Delimiter, Group, TokenStream, TokenTree};

use crate::TaskResult;

/// One path in the source, after expanding `{…}` groups.
pub(super) struct ExpandedPath {
    /// The segments, starting below the crate root.
    pub(super) segments: Vec<String>,
    /// The name that a `use` item would bind: the alias, or else the last segment.
    pub(super) name: String,
    pub(super) line: usize,
}

/// Returns the paths of the top-level `use` items of a crate root.
pub(super) fn use_paths(root: &[TokenTree]) -> Vec<ExpandedPath> {
    root.split(|token| is_ident(token, "use"))
        .skip(1)
        .flat_map(|item| expand_path(item, Vec::new()))
        .collect()
}

/// Returns all paths in the non-test code of `module` that start with `crate::` or `super::`.
pub(super) fn crate_paths(tokens: &[TokenTree], module: &[String]) -> Vec<ExpandedPath> {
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
        "super" => {
            segments.pop();
        }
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

pub(super) fn read_tokens(file: &Path) -> TaskResult<Vec<TokenTree>> {
    std::fs::read_to_string(file)
        .map_err(|error| error.to_string())
        .and_then(|source| tokenize(&source))
        .map_err(|error| format!("{}: {error}", file.display()))
}

pub(super) fn tokenize(source: &str) -> Result<Vec<TokenTree>, String> {
    let stream = source
        .parse::<TokenStream>()
        .map_err(|error| error.to_string())?;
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
