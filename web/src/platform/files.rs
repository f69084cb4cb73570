//! Saves a download, and reads files that the user opens.

use js_sys::{Array, Promise, Uint8Array};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Blob, BlobPropertyBag, FileReader, HtmlElement, Url};

use super::{Timeout, document};

/// The time for which the URL of a download stays valid. A browser may read it only later, as after
/// asking the user.
const URL_LIFETIME_MS: u32 = 60_000;

/// Downloads `text` as a file with the given name and MIME type.
pub fn save_text(name: &str, mime_type: &str, text: &str) {
    save_bytes(name, mime_type, text.as_bytes());
}

/// Downloads `bytes` as a file with the given name and MIME type.
pub fn save_bytes(name: &str, mime_type: &str, bytes: &[u8]) {
    let options = BlobPropertyBag::new();
    options.set_type(mime_type);
    let parts = Array::of1(&Uint8Array::from(bytes));
    if let Ok(blob) = Blob::new_with_u8_array_sequence_and_options(&parts, &options) {
        save_blob(name, &blob);
    }
}

/// Downloads `blob` as a file with the given name.
pub fn save_blob(name: &str, blob: &Blob) {
    let Ok(url) = Url::create_object_url_with_blob(blob) else {
        return;
    };

    let link = document().and_then(|document| document.create_element("a").ok());
    if let Some(link) = link.and_then(|link| link.dyn_into::<HtmlElement>().ok()) {
        let _ = link.set_attribute("href", &url);
        let _ = link.set_attribute("download", name);
        link.click();
    }

    let revoke = move || drop(Url::revoke_object_url(&url));
    Timeout::new(URL_LIFETIME_MS, revoke).forget();
}

/// The reason why a file has no text.
pub enum ReadError {
    /// The file exceeds the size limit.
    TooLarge,
    /// The browser could not read the file, which may be a folder.
    Unreadable,
    /// The file is not text, like a picture or an archive.
    Binary,
    /// The file is in another encoding.
    Undecodable {
        /// The first line with such bytes, starting at 1.
        line: usize,
    },
}

/// Reads a file of at most `max_bytes`, as UTF-8 or as the UTF-16 that its byte order mark names.
pub async fn read_text(file: &Blob, max_bytes: usize) -> Result<String, ReadError> {
    let size = file.size();
    if size > max_bytes as f64 {
        return Err(ReadError::TooLarge);
    }
    let text = decode(file).await.ok_or(ReadError::Unreadable)?;

    // The browser reports undecodable bytes only by replacing them with U+FFFD. A recording may
    // quote that character itself, but then its text is as long as its file.
    if text.len() != size as usize
        && let Some((before, _)) = text.split_once(char::REPLACEMENT_CHARACTER)
    {
        // Saving a picture or an archive as UTF-8 would not help.
        if text.contains('\0') {
            return Err(ReadError::Binary);
        }
        let line = before.split('\n').count();
        return Err(ReadError::Undecodable { line });
    }
    Ok(text)
}

async fn decode(file: &Blob) -> Option<String> {
    let reader = FileReader::new().ok()?;
    let ended = Promise::new(&mut |resolve, _| reader.set_onloadend(Some(&resolve)));
    reader.read_as_text(file).ok()?;
    JsFuture::from(ended).await.ok()?;
    reader.result().ok()?.as_string()
}
