//! A host for the tests of offline use. It can deploy new versions, and fail in several ways.
//!
//! Each version marks its pages, scripts and style sheet with its number, so a test can tell which
//! versions a page has run. [`TestServer`](crate::server::TestServer) would not do, because it adds
//! a script to each page, and a saved page must match its hash.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard};

use hyper::{Response, StatusCode};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use crate::error::TestResult;
use crate::http::{HttpServer, NetworkFault};
use crate::server::{POLICY, mime};
use crate::site_copy::build_folder;

const LIST: &str = "offline.json";
const WORKER: &str = "offline-worker.js";
/// A Web Worker that answers each message with the version of a file that it loads then.
const PROBE: &str =
    "onmessage = async () => postMessage(await (await fetch('version.txt')).json());";
/// A page that is not saved, and that embeds the player.
const OTHER_PAGE: &str = "<!doctype html><link rel=icon href=icon.svg><h1>Another page</h1>\
    <script type=module src=/raftworks/raft-playground.js></script>\
    <raft-playground scenario=leader-crash></raft-playground>";

/// The files of a site, by their path.
pub(crate) type Files = BTreeMap<String, Vec<u8>>;

/// Reads the files that a build lists for offline use, and the worker and the list themselves.
pub(crate) fn read_build(site: &Path) -> TestResult<Files> {
    let read =
        |path: &str| std::fs::read(site.join(path)).map_err(|error| format!("{path}: {error}"));
    let list: Value = serde_json::from_slice(&read(LIST)?).map_err(|error| error.to_string())?;
    let listed = list["files"].as_object().ok_or("the list has no files")?;

    let mut files = Files::new();
    for path in listed.keys().map(String::as_str).chain([LIST, WORKER]) {
        files.insert(path.to_owned(), read(path)?);
    }
    Ok(files)
}

/// Returns the path of a file in the build folder of a [`version`].
pub(crate) fn build_path(number: u32, file: &str) -> String {
    format!("build-{number:016}/{file}")
}

/// Derives a version from a build. As in a real one, its build folder has a name of its own.
pub(crate) fn version(site: &Path, number: u32) -> TestResult<Files> {
    let mut build = read_build(site)?;
    let list = build.remove(LIST).unwrap_or_default();
    let (old, new) = (build_folder(site)?, format!("build-{number:016}"));
    let list = String::from_utf8_lossy(&list).replace(&old, &new);
    let mut list: Value = serde_json::from_str(&list).map_err(|error| error.to_string())?;
    let worker = build.remove(WORKER).unwrap_or_default();

    let mut files = Files::new();
    for (path, content) in build {
        let text = || String::from_utf8_lossy(&content).replace(&old, &new);
        let marked = match (path.starts_with(&old), path.rsplit('.').next()) {
            (_, Some("html")) => text()
                .replacen("<html", &format!("<html data-version={number}"), 1)
                .into(),
            (true, Some("css")) => format!("{}:root {{ --version: {number} }}", text()).into(),
            (true, Some("js")) => {
                format!("{}\n;(globalThis.versions ??= []).push({number});", text()).into()
            }
            _ => content,
        };
        files.insert(path.replace(&old, &new), marked);
    }
    files.insert(build_path(number, "probe.js"), PROBE.into());
    files.insert(build_path(number, "version.txt"), number.to_string().into());

    list["version"] = json!(format!("v{number}"));
    list["files"] = json!({});
    for (path, content) in &files {
        let digest = Sha256::digest(content);
        let hash = u64::from_be_bytes(std::array::from_fn(|index| digest[index]));
        list["files"][path] = json!({ "hash": format!("{hash:016x}"), "bytes": content.len() });
    }
    files.insert(LIST.to_owned(), list.to_string().into());
    files.insert(WORKER.to_owned(), worker);
    Ok(files)
}

/// A web server, which goes offline on drop. Browsers may cache its files for ten minutes.
pub(crate) struct DeploymentHost {
    http: HttpServer,
    state: Arc<Mutex<HostState>>,
}

#[derive(Default)]
struct HostState {
    /// The files by their absolute path.
    files: Files,
    /// A fault, and the end of the paths that have it.
    fault: Option<(NetworkFault, &'static str)>,
    /// The host to which all requests are redirected.
    new_host: Option<String>,
    requests: Vec<String>,
}

impl DeploymentHost {
    pub(crate) fn start() -> TestResult<DeploymentHost> {
        let state = Arc::new(Mutex::new(HostState::default()));
        let shared = Arc::clone(&state);
        let http = HttpServer::start(move |_, path| {
            shared.lock().expect("no thread panics").respond(path)
        });
        let http = http.map_err(|error| error.to_string())?;
        Ok(DeploymentHost { http, state })
    }

    /// Replaces the site in `folder`, such as `/raftworks/`.
    pub(crate) fn deploy(&self, folder: &str, files: Files) {
        let mut state = self.state();
        state.files.retain(|path, _| !path.starts_with(folder));
        for (path, content) in files {
            state.files.insert(format!("{folder}{path}"), content);
        }
    }

    /// Makes the requests fail whose path ends in `suffix`. The empty one matches all.
    pub(crate) fn fail(&self, fault: NetworkFault, suffix: &'static str) {
        self.state().fault = Some((fault, suffix));
    }

    /// Redirects every request to the same path on another host.
    pub(crate) fn move_to(&self, other: &DeploymentHost) {
        self.state().new_host = Some(other.url(""));
    }

    /// Ends the fault, also for the requests that hang. They can take all of a browser's connections.
    pub(crate) fn repair(&self) {
        self.state().fault = None;
        self.http.resume();
    }

    /// Returns the paths of the requests since the last call.
    pub(crate) fn take_requests(&self) -> Vec<String> {
        std::mem::take(&mut self.state().requests)
    }

    /// Returns the URL of an absolute path.
    pub(crate) fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.http.address)
    }

    fn state(&self) -> MutexGuard<'_, HostState> {
        self.state.lock().expect("no thread panics")
    }
}

impl HostState {
    fn respond(&mut self, path: &str) -> Response<Vec<u8>> {
        self.requests.push(path.to_owned());
        let mut response = Response::builder()
            .header("Cache-Control", "max-age=600")
            .header("Content-Security-Policy", POLICY);
        if let Some((fault, suffix)) = self.fault
            && path.ends_with(suffix)
        {
            response = response.extension(fault);
        }

        let file = match path.strip_suffix('/') {
            Some(folder) => format!("{folder}/index.html"),
            None => path.to_owned(),
        };
        response = response.header("Content-Type", mime(&file));

        let response = if let Some(host) = &self.new_host {
            let response = response.status(StatusCode::FOUND);
            response
                .header("Location", [host, path].concat())
                .body(Vec::new())
        } else if let Some(folder) = path.strip_suffix("index.html") {
            // Many hosts redirect `index.html` to its folder.
            let response = response.status(StatusCode::PERMANENT_REDIRECT);
            response.header("Location", folder).body(Vec::new())
        } else if path.ends_with("/other.html") {
            response.body(OTHER_PAGE.into())
        } else if let Some(content) = self.files.get(&file) {
            response.body(content.clone())
        } else {
            response.status(StatusCode::NOT_FOUND).body(Vec::new())
        };
        response.expect("the headers are valid")
    }
}
