//! Serves the built playground over HTTP for the browser tests, with a strict Content Security
//! Policy. The site is available both at `/` and in a subdirectory, so that tests can verify that
//! its paths are relative.

use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::{Component, Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;

use crate::hosts::{HostedFiles, WebHost};

/// URL prefix under which the site is served a second time, to verify that its paths are relative.
pub(crate) const SUB_FOLDER: &str = "/some/folder/";

/// A scenario file that the site serves for tests of the `src` attribute.
const SCENARIO: (&str, &str) = ("element-test.raft", "servers 6\n");

const POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; \
     style-src 'self'; img-src 'self' data:; font-src 'self'; connect-src 'self'; \
     frame-src 'self'; base-uri 'none'; form-action 'none'";

/// Policy for the book, whose pages contain the inline scripts and styles that mdBook generates.
const BOOK_POLICY: &str = "default-src 'none'; script-src 'self' 'unsafe-inline'; \
     style-src 'self' 'unsafe-inline'; img-src 'self' data:; connect-src 'self'; frame-src 'self'";

/// Timeout for reading a request.
const READ_TIMEOUT: Duration = Duration::from_secs(60);

/// Script that records errors in `window.witness`, for drivers that do not expose the console.
const ERROR_RECORDER: &str = "window.witness = [];
const note = (...words) => window.witness.push(words.map(String).join(' '));
addEventListener('error', event => note(event.message || `not loaded: ${event.target.src ?? event.target.href}`, event.error?.stack ?? ''), true);
addEventListener('unhandledrejection', event => note(event.reason, event.reason?.stack ?? ''));
addEventListener('securitypolicyviolation', event => note('the content policy:', event.violatedDirective, event.blockedURI));
for (const level of ['error', 'warn']) {
  const say = console[level];
  console[level] = (...words) => { note(...words); say(...words); };
}
";

/// A running HTTP server, which stops accepting connections on drop.
pub(crate) struct TestServer {
    stopped: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
    address: SocketAddr,
    folder: PathBuf,
}

impl TestServer {
    /// Serves `folder` on a free local port.
    pub(crate) fn start(folder: &Path) -> Result<TestServer, String> {
        if !folder.join("index.html").is_file() {
            return Err(format!(
                "cannot find index.html in {}; run `cargo xtask build` first",
                folder.display()
            ));
        }
        let listener = TcpListener::bind("127.0.0.1:0").map_err(|error| error.to_string())?;
        let address = listener.local_addr().map_err(|error| error.to_string())?;
        let stopped = Arc::new(AtomicBool::new(false));
        let thread = {
            let stopped = Arc::clone(&stopped);
            let files = Arc::new(HostedFiles::new(folder, address.port()));
            std::thread::spawn(move || {
                for stream in listener.incoming().map_while(Result::ok) {
                    if stopped.load(Ordering::SeqCst) {
                        return;
                    }
                    let files = Arc::clone(&files);
                    // Ignore I/O errors, since the browser may have closed the connection.
                    std::thread::spawn(move || handle_connection(&files, stream).ok());
                }
            })
        };
        Ok(TestServer {
            stopped,
            thread: Some(thread),
            address,
            folder: folder.to_owned(),
        })
    }

    /// Returns the directory being served.
    pub(crate) fn folder(&self) -> &Path {
        &self.folder
    }

    /// Returns the URL of a file on a second origin that this server also answers.
    pub(crate) fn other_origin_url(&self, path: &str) -> String {
        format!("http://localhost:{}/{path}", self.address.port())
    }

    /// Returns the URL of a file.
    pub(crate) fn url(&self, path: &str) -> String {
        format!("http://{}/{}", self.address, path.trim_start_matches('/'))
    }
}

impl Drop for TestServer {
    fn drop(&mut self) {
        self.stopped.store(true, Ordering::SeqCst);
        // Wake the thread that is blocked in `accept`.
        let _ = TcpStream::connect(self.address);
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

/// Handles a connection, which carries exactly one request.
fn handle_connection(files: &HostedFiles, mut stream: TcpStream) -> std::io::Result<()> {
    stream.set_read_timeout(Some(READ_TIMEOUT))?;
    let mut lines = BufReader::new(stream.try_clone()?).lines();
    let request = lines.next().unwrap_or_else(|| Ok(String::new()))?;
    while lines
        .next()
        .is_some_and(|line| line.is_ok_and(|line| !line.is_empty()))
    {}
    let path = request.split(' ').nth(1).unwrap_or("/");
    let path = path.split(['?', '#']).next().unwrap_or("/");
    let path = path
        .strip_prefix(SUB_FOLDER.trim_end_matches('/'))
        .unwrap_or(path);
    let path = path.trim_start_matches('/');
    let (host, path) = WebHost::from_path(path);
    let path = if path.is_empty() { "index.html" } else { path };
    let mut headers = vec![host.headers().to_owned()];
    let (status, body) = match file(files, host, path) {
        Some(body) => ("200 OK", body),
        None if host == WebHost::Redirect => {
            let port = stream.local_addr()?.port();
            headers.push(format!("Location: http://localhost:{port}/cdn/{path}\r\n"));
            ("302 Found", Vec::new())
        }
        None => ("404 Not Found", Vec::new()),
    };
    if host.has_policy() {
        let is_book = path.starts_with("book/");
        let policy = if is_book { BOOK_POLICY } else { POLICY };
        headers.push(format!("Content-Security-Policy: {policy}\r\n"));
    }
    let kind = match mime(path) {
        kind if host == WebHost::Cdn && kind.starts_with("text/html") => "text/plain",
        kind => kind,
    };
    let (headers, length) = (headers.concat(), body.len());
    write!(
        stream,
        "HTTP/1.1 {status}\r\nContent-Type: {kind}\r\nContent-Length: {length}\r\n\
         Cache-Control: no-store\r\n{headers}Connection: close\r\n\r\n"
    )?;
    stream.write_all(&body)
}

/// Returns the content that a host serves for a path.
fn file(files: &HostedFiles, host: WebHost, path: &str) -> Option<Vec<u8>> {
    match path.rsplit('/').next() {
        Some("witness.js") => return Some(ERROR_RECORDER.into()),
        Some("axe.js") => return std::fs::read(std::env::var_os("AXE")?).ok(),
        Some(name) if name == SCENARIO.0 => return Some(SCENARIO.1.into()),
        _ => {}
    }
    let inside = Path::new(path)
        .components()
        .all(|part| matches!(part, Component::Normal(_)));
    let body = inside.then(|| files.read(host, path))??;
    Some(if mime(path).starts_with("text/html") {
        inject_error_recorder(&body)
    } else {
        body
    })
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
