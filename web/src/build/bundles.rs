//! Loads the editor and the JavaScript engine, which are npm packages that `web/npm/` bundles.

use js_sys::{Promise, SyntaxError};
use serde::{Deserialize, Serialize};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

use crate::platform::{self, import_url};

/// The reason why the editor or the engine cannot be loaded.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum Unavailable {
    /// The playground was built without `web/npm/`. It needs npm and `cargo xtask serve` or
    /// `build`.
    NotBundled,
    /// The download failed. Another attempt may succeed.
    Disconnected,
    /// The browser is too old, or does not allow Web Workers.
    Unsupported,
}

// Web Workers have no `window`, so these are bound as globals.
#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_name = fetch)]
    fn fetch_url(url: &str) -> Promise;

    type Response;
    #[wasm_bindgen(method, getter)]
    fn status(this: &Response) -> u16;
    #[wasm_bindgen(method, js_name = arrayBuffer)]
    fn array_buffer(this: &Response) -> Promise;
}

/// Makes one attempt to import a bundle, such as `build-editor.js`, and returns its exports.
pub(crate) async fn import(name: &str) -> Result<JsValue, Unavailable> {
    if let Ok(exports) = JsFuture::from(import_url(&format!("./{name}"))).await {
        return Ok(exports);
    }

    platform::report_failed_download();
    // A failed import does not tell why, and browsers never retry its URL.
    download(name).await?;
    let retry = import_url(&format!("./{name}?{}", platform::random_seed()));
    JsFuture::from(retry).await.map_err(|error| {
        if error.is_instance_of::<SyntaxError>() {
            Unavailable::Unsupported
        } else {
            Unavailable::Disconnected
        }
    })
}

/// Makes one attempt to download a file, and returns its `ArrayBuffer`.
pub(super) async fn download(name: &str) -> Result<JsValue, Unavailable> {
    let lost = |_| Unavailable::Disconnected;
    let response = JsFuture::from(fetch_url(&platform::build_url(name))).await;
    let response: Response = response.map_err(lost)?.unchecked_into();
    match response.status() {
        200 => JsFuture::from(response.array_buffer()).await.map_err(lost),
        // Some object stores answer 403 for a missing file.
        403 | 404 => Err(Unavailable::NotBundled),
        _ => Err(Unavailable::Disconnected),
    }
}
