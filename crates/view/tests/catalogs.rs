//! Tests that the Fluent catalogs of all crates have no unused messages, and that their compiled
//! form produces the same text as `fluent-bundle`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::fs;
use std::path::{Path, PathBuf};

use fluent_bundle::{FluentArgs, FluentBundle, FluentResource};
use fluent_syntax::ast::{
    Entry, Expression, InlineExpression, Pattern, PatternElement, VariantKey,
};
use raftworks_view::i18n::Catalog;

/// The crates with catalogs, each with the crates that can use its messages.
const CATALOGS: [(&str, &[&str]); 3] = [
    ("view", &["view", "labs", "stages", "../web", "cli"]),
    ("labs", &["labs", "../web", "cli"]),
    ("stages", &["stages", "../web", "cli"]),
];

fn folder(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(name)
}

/// Returns the text of all files under `path` that have `extension`.
fn read_all(path: &Path, extension: &str) -> String {
    let files = crate::files::files_in(path, extension);
    let texts = files.iter().map(|file| fs::read_to_string(file).unwrap());
    texts.collect()
}

#[test]
fn every_message_is_used() {
    for (owner, users) in CATALOGS {
        let read_sources = |user: &&str| read_all(&folder(user).join("src"), "rs");
        let sources: String = users.iter().map(read_sources).collect();
        let literals: BTreeSet<&str> = sources
            .split('"')
            .filter_map(|key| key.split('.').next())
            .collect();

        let catalog = read_all(&folder(owner).join("locales/en"), "ftl");
        let unused: Vec<&str> = catalog
            .lines()
            .filter(|line| line.starts_with(char::is_alphabetic))
            .filter_map(|line| line.split([' ', '=']).next())
            .filter(|id| !literals.contains(id))
            .collect();
        assert!(unused.is_empty(), "unused messages in {owner}: {unused:?}");
    }
}

#[test]
fn every_message_matches_the_reference_implementation() {
    for (owner, _) in CATALOGS {
        compare_with_fluent(&read_all(&folder(owner).join("locales/en"), "ftl"));
    }
}

#[test]
fn escapes_and_nested_selectors_match_the_reference_implementation() {
    compare_with_fluent(
        r#"
escapes = { "\"\\\u00A0\U01F600{" } é
lines =
    first

      indented { $name }
nested = before { $count ->
    [1] exactly one
    [one] never
    [0] { $kind ->
        [one] the word { $kind }
       *[other] { "" }
    } inner
   *[other] { $count }
} after
"#,
    );
}

/// Formats every message of `source` in both ways, with arguments that reach each of its variants.
fn compare_with_fluent(source: &str) {
    let catalog = Catalog::new(raftworks_i18n_build::compile_source(source).unwrap().leak());
    let resource = FluentResource::try_new(source.to_owned()).unwrap();
    let patterns = patterns_by_key(&resource);
    assert!(!patterns.is_empty());

    for (index, (key, pattern)) in patterns.into_iter().enumerate() {
        let mut samples = Samples::new();
        collect_samples(pattern, &mut samples);
        let names: Vec<&str> = samples.keys().copied().collect();

        for values in combinations(&samples) {
            let arguments: Vec<&dyn Display> = values.iter().map(|value| value as _).collect();
            let actual = if names.is_empty() {
                catalog.text(index).to_owned()
            } else {
                catalog.format(index, &names, &arguments)
            };
            let expected = format_with_fluent(pattern, &names, &values);
            assert_eq!(actual, expected, "{key} with {names:?} = {values:?}");
        }
    }
}

fn format_with_fluent(pattern: &Pattern<&str>, names: &[&str], values: &[&str]) -> String {
    let mut arguments = FluentArgs::new();
    for (&name, &value) in names.iter().zip(values) {
        match value.parse::<u32>() {
            Ok(number) => arguments.set(name, number),
            Err(_) => arguments.set(name, value),
        }
    }

    let mut bundle = FluentBundle::<FluentResource>::new(vec!["en".parse().unwrap()]);
    bundle.set_use_isolating(false);

    let mut errors = Vec::new();
    let text = bundle.format_pattern(pattern, Some(&arguments), &mut errors);
    assert_eq!(errors, []);
    text.into_owned()
}

fn patterns_by_key(resource: &FluentResource) -> BTreeMap<String, &Pattern<&str>> {
    let mut patterns = BTreeMap::new();
    for entry in resource.entries() {
        let Entry::Message(message) = entry else {
            continue;
        };
        let id = message.id.name;
        if let Some(value) = &message.value {
            patterns.insert(id.to_owned(), value);
        }
        for attribute in &message.attributes {
            patterns.insert(format!("{id}.{}", attribute.id.name), &attribute.value);
        }
    }
    patterns
}

/// The values to try for each variable.
type Samples<'a> = BTreeMap<&'a str, BTreeSet<&'a str>>;

fn collect_samples<'a>(pattern: &Pattern<&'a str>, samples: &mut Samples<'a>) {
    for element in &pattern.elements {
        let PatternElement::Placeable { expression } = element else {
            continue;
        };
        let (inline, variants) = match expression {
            Expression::Inline(inline) => (inline, &[][..]),
            Expression::Select { selector, variants } => (selector, &variants[..]),
        };
        let InlineExpression::VariableReference { id } = inline else {
            continue;
        };

        // The variable's own name is a value that no other variable has.
        samples.entry(id.name).or_default().insert(id.name);
        for variant in variants {
            let values = samples.entry(id.name).or_default();
            match variant.key {
                VariantKey::Identifier { .. } if id.name == "count" => {
                    values.extend(["0", "1", "2", "21"]);
                }
                VariantKey::Identifier { name: key } | VariantKey::NumberLiteral { value: key } => {
                    values.insert(key);
                }
            }
            collect_samples(&variant.value, samples);
        }
    }
}

/// Returns every way to choose one value for each variable.
fn combinations<'a>(samples: &Samples<'a>) -> Vec<Vec<&'a str>> {
    let mut combinations = vec![Vec::new()];
    for values in samples.values() {
        for prefix in std::mem::take(&mut combinations) {
            combinations.extend(values.iter().map(|&value| [&prefix[..], &[value]].concat()));
        }
    }
    combinations
}
