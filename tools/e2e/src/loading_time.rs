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
use crate::site_copy::build_folder;

const BYTES_PER_SECOND: u32 = 1_600_000 / 8;
const ROUND_TRIP_MS: u32 = 150;
const RUNS: usize = 3;

const VISITS: [(&str, &str); 5] = [
    ("first visit", "index.html"),
    ("share link", "index.html#v=2&scenario=leader-crash&at=224"),
    ("embed", "article.html"),
    ("the README's figure", "figure.html"),
    ("the same figure as one file", "election.html"),
];

const ARTICLE: &str = "<!doctype html><script type=module src=raft-playground.js></script>\
    <raft-playground scenario=leader-crash></raft-playground>";

const FIGURE: &str = "<!doctype html><script type=module src=raft-playground.js></script>\
    <raft-playground src=figures/election.raft ui=button></raft-playground>";

/// Records when the player, in any frame, has rendered and accepts input. Presses a prerendered
/// figure as soon as it can answer, and records the frame in which it has.
const PROBE: &str = r"
    addEventListener('raftworks:ready', () =>
        requestAnimationFrame(() => {
            top.interactiveMs = top.performance.now();
        }),
    );
    setInterval(() => {
        const poster = document.querySelector('raft-playground')?.shadowRoot?.querySelector('.figure');
        const button = (poster?.shadowRoot ?? document).querySelector('[data-skip] > button');
        if (!button || window.isPressed) return;
        button.click();
        window.isPressed = button.textContent === button.parentElement.dataset.skip;
        if (!window.isPressed) return;
        requestAnimationFrame(() => {
            window.answerMs = performance.now();
            if (!poster) window.interactiveMs = answerMs;
        });
    }, 20);";

/// The times of one visit, in milliseconds.
struct Times {
    interactive_ms: f64,
    answer_ms: Option<f64>,
}

type CompressedFiles = BTreeMap<String, Vec<u8>>;

/// Prints the median time to interactive for each kind of visit.
pub(crate) fn print(driver: &WebDriver, dist: &Path) -> TestResult {
    let server = serve(dist).map_err(|error| format!("{}: {error}", dist.display()))?;
    let origin = format!("http://{}", server.address);

    for (name, path) in VISITS {
        let runs = (0..RUNS)
            .map(|_| measure(driver, &format!("{origin}/{path}")))
            .collect::<TestResult<Vec<Times>>>()?;
        let interactive = runs.iter().map(|times| times.interactive_ms);
        print_median("time to interactive", name, interactive.collect());
        if let Some(answers) = runs.iter().map(|times| times.answer_ms).collect() {
            print_median("time to the first answer", name, answers);
        }
    }
    Ok(())
}

fn print_median(measure: &str, visit: &str, mut times_ms: Vec<f64>) {
    times_ms.sort_by(f64::total_cmp);
    let seconds = times_ms[RUNS / 2] / 1000.0;
    println!("{measure} at 1.6 Mbit/s and 150 ms, {visit}: {seconds:.2} s");
}

fn measure(driver: &WebDriver, url: &str) -> TestResult<Times> {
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
    Ok(Times {
        interactive_ms: time_ms.as_f64().unwrap_or(f64::INFINITY),
        answer_ms: browser.run("return window.answerMs ?? null")?.as_f64(),
    })
}

/// Serves the compressed playground. The test server is unsuitable: it does not compress, and it
/// adds a blocking script to each page.
fn serve(dist: &Path) -> io::Result<HttpServer> {
    let mut files = CompressedFiles::from([
        ("article.html".to_owned(), gzip(ARTICLE.as_bytes())?),
        ("figure.html".to_owned(), gzip(FIGURE.as_bytes())?),
        ("election.html".to_owned(), gzip(&election_page(dist)?)?),
    ]);
    let build = build_folder(dist).map_err(|error| io::Error::other(error.to_string()))?;
    for folder in ["", "figures/", &format!("{build}/")] {
        for entry in std::fs::read_dir(dist.join(folder))? {
            let entry = entry?;
            if entry.path().is_file() {
                let name = format!("{folder}{}", entry.file_name().to_string_lossy());
                files.insert(name, gzip(&std::fs::read(entry.path())?)?);
            }
        }
    }

    HttpServer::start(move |_, path| respond(&files, path))
}

/// Returns the README's figure as one file.
fn election_page(dist: &Path) -> io::Result<Vec<u8>> {
    let folder = tempfile::tempdir()?;
    let page = folder.path().join("election.html");
    let cli = crate::cli::raftworks().map_err(|error| io::Error::other(error.to_string()))?;
    let mut render = std::process::Command::new(cli);
    render.arg("render").arg(dist.join("figures/election.raft"));
    render.arg("--output").arg(&page).output()?;
    std::fs::read(page)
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
