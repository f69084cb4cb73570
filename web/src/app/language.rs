//! Selects and loads the UI language.
//!
//! The language comes from the URL's query, or else is the first supported one among the browser's
//! preferences. The user's choice is stored only in the URL, so that links carry it and embeds need
//! no storage.

use form_urlencoded::{Serializer, parse};
use raftworks_view::app::share_link::{self, LANGUAGE_PARAMETER};
use raftworks_view::i18n::{self, Language};
use raftworks_view::t;

use super::AppMode;
use crate::platform;
use crate::player::Player;

/// Returns the language in the query, else the first supported one in `preferred`, else English.
pub(crate) fn initial_language(query: &str, preferred: &[String]) -> Language {
    let from_browser = || preferred.iter().find_map(|code| Language::from_tag(code));
    share_link::language(query)
        .or_else(from_browser)
        .unwrap_or_default()
}

/// Returns `query` with its language parameter set to `language`.
pub(crate) fn query_with_language(query: &str, language: Language) -> String {
    let mut pairs = Serializer::new(String::new());
    pairs.extend_pairs(parse(query.as_bytes()).filter(|(name, _)| name != LANGUAGE_PARAMETER));
    pairs.append_pair(LANGUAGE_PARAMETER, language.code());
    pairs.finish()
}

/// Loads the initial language, then calls `show`. If the download fails, the page starts in
/// English and switches when a retry succeeds.
pub(crate) fn init(mode: AppMode, player: &Player, show: impl AsyncFnOnce() + 'static) {
    let initial = initial_language(&platform::query(), &platform::preferred_languages());
    let player = player.clone();
    wasm_bindgen_futures::spawn_local(async move {
        let is_loaded = load(initial).await.is_some();
        localize_document(mode);
        show().await;
        if !is_loaded {
            switch(mode, &player, initial).await;
        }
    });
}

/// Switches the language, and records the choice in the URL.
pub(crate) fn select(player: &Player, language: Language) {
    let player = player.clone();
    wasm_bindgen_futures::spawn_local(async move {
        switch(AppMode::Playground, &player, language).await;
        platform::set_query(&query_with_language(&platform::query(), language));
    });
}

async fn switch(mode: AppMode, player: &Player, language: Language) {
    player.download(async || load(language).await, || {}).await;
    localize_document(mode);
    player.notify_language_changed();
}

/// Updates the document's language and title, and the strings of the crash guard, which outlives
/// this WebAssembly instance.
fn localize_document(mode: AppMode) {
    let title = match mode {
        AppMode::Playground => t!("page-document"),
        AppMode::Embed => t!("page-embed"),
    };
    platform::set_language(i18n::language().code(), title);
    platform::set_guard_strings(&[
        t!("page-guard-head"),
        t!("page-guard-what"),
        t!("page-guard-link-hint"),
        t!("page-guard-link"),
        t!("page-guard-continue"),
        t!("page-guard-start-over"),
    ]);
}

/// Makes `language` the current one. Returns `None` if its download failed.
#[cfg_attr(not(feature = "split"), expect(clippy::unused_async))]
async fn load(language: Language) -> Option<()> {
    #[cfg(feature = "split")]
    if language != Language::English {
        fetch_translations().await.ok()?;
    }
    i18n::set_language(language);
    Some(())
}

/// Split point: the catalogs of all languages but English are a separate download.
#[cfg(feature = "split")]
#[wasm_split_helpers::wasm_split(translations, fallible)]
fn fetch_translations() -> Result<(), wasm_split_helpers::SplitLoaderError> {
    i18n::load_translations();
    raftworks_labs::i18n::load_translations();
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn url_language_overrides_browser_preference() {
        let german = ["fr".to_owned(), "de-AT".to_owned(), "en".to_owned()];
        assert_eq!(initial_language("", &german), Language::German);
        assert_eq!(initial_language("lang=en", &german), Language::English);
        assert_eq!(
            initial_language("scenario=x&lang=DE", &[]),
            Language::German
        );
        assert_eq!(
            initial_language("lang=tlh", &["fr".to_owned()]),
            Language::English
        );
    }

    #[test]
    fn setting_language_preserves_other_query_parameters() {
        assert_eq!(query_with_language("", Language::German), "lang=de");
        let query = query_with_language("lang=de&seed=7&x=a+b", Language::English);
        assert_eq!(query, "seed=7&x=a+b&lang=en");
        assert_eq!(share_link::language(&query), Some(Language::English));
    }
}
