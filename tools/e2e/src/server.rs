//! Serves the built playground over HTTP for the browser tests, with a strict Content Security
//! Policy. The site is available both at `/` and in a subdirectory, so that tests can verify that
//! its paths are relative.

use std::path::{Component, Path, PathBuf};
use std::sync::{Arc, Mutex};

use hyper::header::{CACHE_CONTROL, HeaderValue};
use hyper::{Response, StatusCode};

use crate::hosts::{HostedFiles, WebHost};
use crate::http::HttpServer;

/// URL prefix under which the site is served a second time, to verify that its paths are relative.
pub(crate) const SUB_FOLDER: &str = "/some/folder/";

/// A scenario file that the site serves for tests of the `src` attribute.
const SCENARIO_FILE: &str = "element-test.raft";
const SCENARIO_TEXT: &str = "servers 6\n";

pub(crate) const POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; \
     style-src 'self'; img-src 'self' data:; font-src 'self'; connect-src 'self'; \
     frame-src 'self'; base-uri 'none'; form-action 'none'";

/// Policy for the book, whose pages contain the inline scripts and styles that mdBook generates.
const BOOK_POLICY: &str = "default-src 'none'; script-src 'self' 'unsafe-inline'; \
     style-src 'self' 'unsafe-inline'; img-src 'self' data:; connect-src 'self'; frame-src 'self'";

/// Script that records errors in `window.witness`, for drivers that do not expose the console.
const ERROR_RECORDER: &str = include_str!("scripts/witness.js");

/// A web server for the site, which goes offline on drop.
pub(crate) struct TestServer {
    http: HttpServer,
    folder: PathBuf,
    /// The paths of the requests since the last call of [`TestServer::take_requests`].
    requests: Arc<Mutex<Vec<String>>>,
}

impl TestServer {
    /// Serves `folder` on a free local port, and forbids caching.
    pub(crate) fn start(folder: &Path) -> Result<TestServer, String> {
        TestServer::listen(folder, "no-store")
    }

    /// Like [`TestServer::start`], but lets browsers cache files for ten minutes, as GitHub Pages does.
    pub(crate) fn start_cacheable(folder: &Path) -> Result<TestServer, String> {
        TestServer::listen(folder, "max-age=600")
    }

    fn listen(folder: &Path, cache_control: &'static str) -> Result<TestServer, String> {
        if !folder.join("index.html").is_file() {
            return Err(format!(
                "cannot find index.html in {}; run `cargo xtask build` first",
                folder.display()
            ));
        }

        let files = HostedFiles::new(folder);
        let requests = Arc::new(Mutex::new(Vec::new()));
        let log = Arc::clone(&requests);
        let http = HttpServer::start(move |port, path| {
            log.lock().expect("no thread panics").push(path.to_owned());
            let mut response = respond(&files, port, path);
            let value = HeaderValue::from_static(cache_control);
            response.headers_mut().insert(CACHE_CONTROL, value);
            response
        });

        Ok(TestServer {
            http: http.map_err(|error| error.to_string())?,
            folder: folder.to_owned(),
            requests,
        })
    }

    /// Returns the paths of the requests since the last call.
    pub(crate) fn take_requests(&self) -> Vec<String> {
        let mut requests = self.requests.lock().expect("no thread panics");
        std::mem::take(&mut *requests)
    }

    /// Returns the directory being served.
    pub(crate) fn folder(&self) -> &Path {
        &self.folder
    }

    /// Returns the URL of a file on a second origin that this server also answers.
    pub(crate) fn other_origin_url(&self, path: &str) -> String {
        format!("http://localhost:{}/{path}", self.http.address.port())
    }

    /// Returns the URL of a file.
    pub(crate) fn url(&self, path: &str) -> String {
        format!(
            "http://{}/{}",
            self.http.address,
            path.trim_start_matches('/')
        )
    }
}

/// Returns the response to a request for `path` on the server at `port`.
fn respond(files: &HostedFiles, port: u16, path: &str) -> Response<Vec<u8>> {
    let path = path
        .strip_prefix(SUB_FOLDER.trim_end_matches('/'))
        .unwrap_or(path)
        .trim_start_matches('/');
    let (host, path) = WebHost::from_path(path);
    let path = &with_index_page(path);

    let kind = match mime(path) {
        kind if host == WebHost::Cdn && kind.starts_with("text/html") => "text/plain",
        "application/wasm" if host == WebHost::NoWasmType => "application/octet-stream",
        kind => kind,
    };
    let mut response = Response::builder().header("Content-Type", kind);
    for &(name, value) in host.headers() {
        response = response.header(name, value);
    }
    if host.has_policy() {
        let is_book = path.starts_with("book/");
        let policy = if is_book { BOOK_POLICY } else { POLICY };
        response = response.header("Content-Security-Policy", policy);
    }

    let response = if let Some(location) = host.redirect(port, path) {
        let response = response.status(StatusCode::FOUND);
        response.header("Location", location).body(Vec::new())
    } else if let Some(body) = file(files, host, path) {
        response.body(body)
    } else {
        response.status(StatusCode::NOT_FOUND).body(Vec::new())
    };
    response.expect("the headers are valid")
}

fn with_index_page(path: &str) -> String {
    if path.is_empty() || path.ends_with('/') {
        format!("{path}index.html")
    } else {
        path.to_owned()
    }
}

/// Returns the content that a host serves for a path.
fn file(files: &HostedFiles, host: WebHost, path: &str) -> Option<Vec<u8>> {
    // These files exist only for the tests, in every folder of every host.
    match path.rsplit('/').next() {
        Some("witness.js") => return Some(ERROR_RECORDER.into()),
        Some("axe.js") => return std::fs::read(std::env::var_os("AXE")?).ok(),
        Some(SCENARIO_FILE) => return Some(SCENARIO_TEXT.into()),
        _ => {}
    }

    // `..` or a root would lead out of the host's folder.
    let is_inside = Path::new(path)
        .components()
        .all(|part| matches!(part, Component::Normal(_)));
    if !is_inside {
        return None;
    }

    let body = files.read(host, path)?;
    if mime(path).starts_with("text/html") {
        return Some(inject_error_recorder(&body));
    }
    Some(body)
}

/// Injects the error recorder into a page, ahead of all other scripts.
fn inject_error_recorder(page: &[u8]) -> Vec<u8> {
    let page = String::from_utf8_lossy(page);
    let head = "<head><script src=\"witness.js\"></script>";
    page.replacen("<head>", head, 1).into_bytes()
}

pub(crate) fn mime(path: &str) -> &'static str {
    match path.rsplit('.').next() {
        Some("html") => "text/html; charset=utf-8",
        Some("js") => "text/javascript",
        Some("css") => "text/css",
        Some("wasm") => "application/wasm",
        Some("svg") => "image/svg+xml",
        _ => "application/octet-stream",
    }
}
