//! Lists the languages that the UI is translated into, and tracks which one is selected.

use std::cell::Cell;

macro_rules! languages {
    ($($Name:ident = $code:literal,)+) => {
        /// A language that has catalogs.
        #[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
        pub enum Language {
            #[default]
            $(#[doc = concat!("The language of `locales/", $code, "`.")] $Name,)+
        }

        /// All languages, English first.
        pub const LANGUAGES: [Language; [$($code),+].len()] = [$(Language::$Name),+];

        impl Language {
            /// Returns the ISO 639-1 code, such as `en`.
            pub fn code(self) -> &'static str {
                match self {
                    $(Language::$Name => $code,)+
                }
            }
        }
    };
}

languages! {
    English = "en",
    German = "de",
}

impl Language {
    /// Parses a language tag, ignoring case and any region, as in `de-AT`.
    pub fn from_tag(tag: &str) -> Option<Language> {
        let code = tag.split('-').next().unwrap_or_default();
        let matches = |language: &Language| language.code().eq_ignore_ascii_case(code);
        LANGUAGES.into_iter().find(matches)
    }

    /// Returns the next of [`LANGUAGES`], wrapping around.
    #[must_use]
    pub fn next(self) -> Language {
        LANGUAGES[(self as usize + 1) % LANGUAGES.len()]
    }
}

thread_local! {
    // Ambient rather than a parameter, because nearly every view model depends on it.
    static CURRENT: Cell<Language> = const { Cell::new(Language::English) };
}

/// Returns the current language of this thread.
pub fn language() -> Language {
    CURRENT.get()
}

/// Sets the current language of this thread. The caller must refresh text that is on screen.
pub fn set_language(language: Language) {
    CURRENT.set(language);
}

/// Calls `f` with `language` as the current language.
pub fn with_language<R>(language: Language, f: impl FnOnce() -> R) -> R {
    let previous = CURRENT.replace(language);
    let result = f();
    CURRENT.set(previous);
    result
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tags_are_parsed_with_or_without_a_region() {
        assert_eq!(Language::from_tag("de-CH"), Some(Language::German));
        assert_eq!(Language::from_tag("EN"), Some(Language::English));
        assert_eq!(Language::from_tag("den"), None);
        for language in LANGUAGES {
            assert_eq!(Language::from_tag(language.code()), Some(language));
            assert_ne!(language.next(), language);
        }
    }
}
