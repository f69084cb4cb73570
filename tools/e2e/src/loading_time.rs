//! Measures how long the playground takes to load and accept input. The benchmark uses a slow
//! connection, gzip compression and an empty browser cache.

use std::collections::BTreeMap;
use std::io::{self, BufRead as _, BufReader, Write as _};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::sync::Arc;

use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::json;

use crate::browser::{Browser, DeviceProfile, TestResult};
use crate::driver::WebDriver;
use crate::server::mime;

const BYTES_PER_SECOND: u32 = 1_600_000 / 8;
const ROUND_TRIP_MS: u32 = 150;
const RUNS: usize = 3;

const VISITS: [(&str, &str); 3] = [
    ("first visit", "index.html"),
    ("share link", "index.html#v=2&scenario=leader-crash&at=224"),
    ("embed", "article.html"),
];

const ARTICLE: &str = "<!doctype html><script type=module src=raft-playground.js></script>\
    <raft-playground scenario=leader-crash></raft-playground>";

/// Records when the player, in any frame, has rendered and accepts input.
const PROBE: &str = "addEventListener('raftworks:ready', () => requestAnimationFrame(() => { top.interactiveMs = top.performance.now(); }))";

type CompressedFiles = BTreeMap<String, Vec<u8>>;

/// Prints the median time to interactive for each kind of visit.
pub(crate) fn print(driver: &WebDriver, dist: &Path) -> TestResult {
    let origin = serve(dist).map_err(|error| format!("{}: {error}", dist.display()))?;
    for (name, path) in VISITS {
        let runs = (0..RUNS).map(|_| measure(driver, &format!("{origin}/{path}")));
        let mut times_ms = runs.collect::<TestResult<Vec<f64>>>()?;
        times_ms.sort_by(f64::total_cmp);
        let seconds = times_ms[RUNS / 2] / 1000.0;
        println!("time to interactive at 1.6 Mbit/s and 150 ms, {name}: {seconds:.2} s");
    }
    Ok(())
}

fn measure(driver: &WebDriver, url: &str) -> TestResult<f64> {
    let browser = Browser::open(driver, DeviceProfile::DESKTOP)?;
    browser.navigate("about:blank")?;
    browser.cdp("Network.enable", &json!({}))?;
    let conditions = json!({
        "offline": false, "latency": ROUND_TRIP_MS,
        "downloadThroughput": BYTES_PER_SECOND, "uploadThroughput": BYTES_PER_SECOND,
    });
    browser.cdp("Network.emulateNetworkConditions", &conditions)?;
    browser.cdp(
        "Page.addScriptToEvaluateOnNewDocument",
        &json!({ "source": PROBE }),
    )?;
    browser.navigate(url)?;
    let time_ms = browser.wait("the player", "return window.interactiveMs")?;
    Ok(time_ms.as_f64().unwrap_or(f64::INFINITY))
}

/// Serves the compressed playground until the process exits, and returns its origin. The test
/// server is unsuitable: it does not compress, and it adds a blocking script to each page.
fn serve(dist: &Path) -> io::Result<String> {
    let mut files = CompressedFiles::from([("article.html".to_owned(), gzip(ARTICLE.as_bytes())?)]);
    for entry in std::fs::read_dir(dist)? {
        let entry = entry?;
        if entry.path().is_file() {
            let name = entry.file_name().to_string_lossy().into_owned();
            files.insert(name, gzip(&std::fs::read(entry.path())?)?);
        }
    }
    let (files, listener) = (Arc::new(files), TcpListener::bind("127.0.0.1:0")?);
    let origin = format!("http://{}", listener.local_addr()?);
    std::thread::spawn(move || {
        for stream in listener.incoming().map_while(Result::ok) {
            let files = Arc::clone(&files);
            std::thread::spawn(move || respond(&files, &stream));
        }
    });
    Ok(origin)
}

fn gzip(bytes: &[u8]) -> io::Result<Vec<u8>> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(bytes)?;
    encoder.finish()
}

fn respond(files: &CompressedFiles, mut stream: &TcpStream) -> io::Result<()> {
    let lines = BufReader::new(stream).lines().map_while(Result::ok);
    let request: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
    let path = request
        .first()
        .and_then(|line| line.split([' ', '?']).nth(1));
    let name = path.unwrap_or_default().trim_start_matches('/');
    let Some(body) = files.get(name) else {
        return stream.write_all(b"HTTP/1.1 404 Not Found\r\nConnection: close\r\n\r\n");
    };
    let (kind, length) = (mime(name), body.len());
    write!(
        stream,
        "HTTP/1.1 200 OK\r\nContent-Type: {kind}\r\nContent-Encoding: gzip\r\n\
         Content-Length: {length}\r\nConnection: close\r\n\r\n"
    )?;
    stream.write_all(body)
}
