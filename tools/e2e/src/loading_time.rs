//! Measures how long the playground takes to load and accept input. The benchmark uses a slow
//! connection, gzip compression and an empty browser cache.

use std::collections::BTreeMap;
use std::io::{self, Write as _};
use std::path::Path;

use flate2::Compression;
use flate2::write::GzEncoder;
use hyper::{Response, StatusCode};
use serde_json::json;

use crate::browser::{Browser, DeviceProfile, TestResult};
use crate::driver::WebDriver;
use crate::http::HttpServer;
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
const PROBE: &str = r"
    addEventListener('raftworks:ready', () =>
        requestAnimationFrame(() => {
            top.interactiveMs = top.performance.now();
        }),
    );";

type CompressedFiles = BTreeMap<String, Vec<u8>>;

/// Prints the median time to interactive for each kind of visit.
pub(crate) fn print(driver: &WebDriver, dist: &Path) -> TestResult {
    let server = serve(dist).map_err(|error| format!("{}: {error}", dist.display()))?;
    let origin = format!("http://{}", server.address);

    for (name, path) in VISITS {
        let mut times_ms = (0..RUNS)
            .map(|_| measure(driver, &format!("{origin}/{path}")))
            .collect::<TestResult<Vec<f64>>>()?;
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

/// Serves the compressed playground. The test server is unsuitable: it does not compress, and it
/// adds a blocking script to each page.
fn serve(dist: &Path) -> io::Result<HttpServer> {
    let mut files = CompressedFiles::from([("article.html".to_owned(), gzip(ARTICLE.as_bytes())?)]);
    for entry in std::fs::read_dir(dist)? {
        let entry = entry?;
        if entry.path().is_file() {
            let name = entry.file_name().to_string_lossy().into_owned();
            files.insert(name, gzip(&std::fs::read(entry.path())?)?);
        }
    }

    HttpServer::start(move |_, path| respond(&files, path))
}

fn gzip(bytes: &[u8]) -> io::Result<Vec<u8>> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(bytes)?;
    encoder.finish()
}

fn respond(files: &CompressedFiles, path: &str) -> Response<Vec<u8>> {
    let response = Response::builder();
    let response = match files.get(path.trim_start_matches('/')) {
        Some(body) => response
            .header("Content-Type", mime(path))
            .header("Content-Encoding", "gzip")
            .body(body.clone()),
        None => response.status(StatusCode::NOT_FOUND).body(Vec::new()),
    };
    response.expect("the headers are valid")
}
