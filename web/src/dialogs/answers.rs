//! Calls the site's search for questions, course steps and glossary terms, which is a script that
//! the contents page uses too: `static/learn/search.js`.

use js_sys::{Array, Function, Promise, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

use crate::platform;

/// A result of the search.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Answer {
    /// The address, relative to the playground.
    pub(super) url: String,
    pub(super) title: String,
    /// The topic of a question, the position of a step, "Glossary" or "Manual".
    pub(super) section: String,
}

/// Returns the answers to `query`, best first. Fails if the search cannot be downloaded.
pub(super) async fn find(query: &str) -> Result<Vec<Answer>, JsValue> {
    let module = JsFuture::from(platform::import_url("./learn/search.js")).await;
    let module = module.inspect_err(|_| platform::report_failed_download())?;
    let search: Function = Reflect::get(&module, &"search".into())?.unchecked_into();
    let results: Promise = search.call1(&module, &query.into())?.unchecked_into();
    let results: Array = JsFuture::from(results).await?.unchecked_into();
    Ok(results.iter().filter_map(|result| read(&result)).collect())
}

fn read(result: &JsValue) -> Option<Answer> {
    let field = |name: &str| Reflect::get(result, &name.into()).ok()?.as_string();
    Some(Answer {
        url: field("url")?,
        title: field("title")?,
        section: field("section")?,
    })
}
