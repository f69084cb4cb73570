//! Parses the translation lines of a scenario file. For example, `in de "…"` gives the German
//! version of the text in the preceding statement.

use super::Parsed;
use super::value::quoted_text;
use crate::scenario::expected_input::SyntaxElement;
use crate::scenario::lexer::TokenCursor;
use crate::scenario::{Scenario, Translation};

const MAX_CODE_CHARS: usize = 8;

/// Returns the translatable strings of the most recently parsed statement, which started with
/// `word`.
pub(super) fn translatable_texts(word: &str, scenario: &Scenario) -> Vec<String> {
    let texts = match word {
        "title" => vec![scenario.title.as_str()],
        "about" => vec![scenario.description.as_str()],
        "at" | "when" | "then" => {
            let step = scenario.steps.last();
            step.map_or(Vec::new(), |step| step.directive.texts())
        }
        _ => Vec::new(),
    };
    texts.into_iter().map(str::to_owned).collect()
}

/// Parses one translation for each of `source_texts`. If those are unknown, accepts and discards
/// one or more strings.
pub(super) fn translation(
    scenario: &mut Scenario,
    line: &mut TokenCursor<'_>,
    source_texts: Option<&[String]>,
) -> Parsed<()> {
    if source_texts.is_some_and(<[String]>::is_empty) {
        return Err(line.expected(SyntaxElement::PrecedingText));
    }
    line.require_word("in")?;
    let is_valid = |word: &str| {
        let letters = word.chars().all(|c| c.is_ascii_lowercase());
        letters && (2..=MAX_CODE_CHARS).contains(&word.len())
    };
    let language = line.require(SyntaxElement::LanguageCode, |word| {
        is_valid(word).then(|| word.to_owned())
    })?;
    let Some(source_texts) = source_texts else {
        quoted_text(line)?;
        while !line.is_at_end() {
            quoted_text(line)?;
        }
        return Ok(());
    };
    for source in source_texts {
        let at = line.clone();
        let text = quoted_text(line)?;
        match scenario.translation(&language, source) {
            Some(existing) if existing == text => {}
            Some(_) => return Err(at.expected(SyntaxElement::UniqueTranslation)),
            None => scenario.translations.push(Translation {
                language: language.clone(),
                source: source.clone(),
                text,
            }),
        }
    }
    Ok(())
}
