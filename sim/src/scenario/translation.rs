//! Translations of a scenario's user-facing text.
//!
//! A translation is keyed by its source string, so it applies wherever that string appears.
//! Translations never affect the simulation.

use std::fmt::{self, Formatter};

use super::syntax::Quoted;
use super::{Directive, Scenario};

/// A translation of one string in a scenario.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Translation {
    /// Language code, such as `de`.
    pub language: String,
    /// The original string.
    pub source: String,
    /// The translated string.
    pub text: String,
}

impl Directive {
    /// Returns the directive's user-facing strings, in source order.
    pub fn texts(&self) -> Vec<&str> {
        match self {
            Directive::Say { text, bet, .. } => {
                let explanation = bet.as_ref().and_then(|bet| bet.explanation.as_deref());
                [&**text].into_iter().chain(explanation).collect()
            }
            Directive::Takeaway(text) => vec![text],
            Directive::Ask(question) => {
                let choices = question.choices.iter().map(String::as_str);
                let mut texts = vec![&*question.text];
                texts.extend(choices);
                texts.push(&question.explanation);
                texts
            }
            Directive::Act(_) | Directive::Invite(_) | Directive::Name { .. } => Vec::new(),
        }
    }
}

impl Scenario {
    /// Returns all user-facing strings: the title, the description and the text of each step.
    pub fn texts(&self) -> impl Iterator<Item = &str> {
        let steps = self.steps.iter().flat_map(|step| step.directive.texts());
        [self.title.as_str(), self.description.as_str()]
            .into_iter()
            .chain(steps)
    }

    /// Returns `text` translated into `language`, or `text` itself if there is no translation.
    pub fn localize<'a>(&'a self, language: &str, text: &'a str) -> &'a str {
        self.translation(language, text).unwrap_or(text)
    }

    /// Returns the translation of `text` into `language`, if there is one.
    pub fn translation(&self, language: &str, text: &str) -> Option<&str> {
        let mut all = self.translations.iter();
        let found = all.find(|entry| entry.language == language && entry.source == text);
        found.map(|entry| entry.text.as_str())
    }

    /// Writes an `in <language> …` line for each language in which all of `texts` are translated.
    pub(super) fn write_translations(&self, f: &mut Formatter<'_>, texts: &[&str]) -> fmt::Result {
        let Some(first) = texts.first() else {
            return Ok(());
        };
        for entry in self
            .translations
            .iter()
            .filter(|entry| entry.source == *first)
        {
            let language = &entry.language;
            if texts
                .iter()
                .any(|text| self.translation(language, text).is_none())
            {
                continue;
            }
            write!(f, "in {}", entry.language)?;
            for text in texts {
                write!(f, " {}", Quoted(self.localize(&entry.language, text)))?;
            }
            writeln!(f)?;
        }
        Ok(())
    }
}
