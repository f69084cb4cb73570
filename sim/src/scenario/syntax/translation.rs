//! Parser for translation lines, such as `in de "…"`, which apply to the preceding statement.

use super::Parsed;
use super::value::words;
use crate::scenario::expected_input::Thing;
use crate::scenario::lexer::Line;
use crate::scenario::{Scenario, Translation};

const MAX_CODE_CHARS: usize = 8;

/// Returns the translatable strings of the most recently parsed statement, which started with
/// `word`.
pub(super) fn told_by(word: &str, scenario: &Scenario) -> Vec<String> {
    let texts = match word {
        "title" => vec![scenario.title.as_str()],
        "about" => vec![scenario.about.as_str()],
        "at" | "when" | "then" => {
            let step = scenario.steps.last();
            step.map_or(Vec::new(), |step| step.order.texts())
        }
        _ => Vec::new(),
    };
    texts.into_iter().map(str::to_owned).collect()
}

/// Parses one translation for each of `source_texts`. If those are unknown, accepts and discards
/// one or more strings.
pub(super) fn translation(
    scenario: &mut Scenario,
    line: &mut Line<'_>,
    told: Option<&[String]>,
) -> Parsed<()> {
    if told.is_some_and(<[String]>::is_empty) {
        return Err(line.expected(Thing::TextAbove));
    }
    line.need_word("in")?;
    let fits = |word: &str| {
        let letters = word.chars().all(|c| c.is_ascii_lowercase());
        letters && (2..=MAX_CODE_CHARS).contains(&word.len())
    };
    let language = line.need(Thing::LanguageCode, |word| {
        fits(word).then(|| word.to_owned())
    })?;
    let Some(told) = told else {
        words(line)?;
        while !line.is_done() {
            words(line)?;
        }
        return Ok(());
    };
    for of in told {
        let at = line.clone();
        let text = words(line)?;
        match scenario.translation(&language, of) {
            Some(known) if known == text => {}
            Some(_) => return Err(at.expected(Thing::OneTranslation)),
            None => scenario.translations.push(Translation {
                language: language.clone(),
                of: of.clone(),
                text,
            }),
        }
    }
    Ok(())
}
