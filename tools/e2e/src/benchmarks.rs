//! Measures the playground's performance in a browser, including startup time, simulation speed and
//! seek time. A slow result is not a failure. `docs/benchmarks.md` lists the targets.

use std::path::Path;
use std::time::Duration;

use serde_json::{Value, json};

use crate::browser::{Browser, DeviceProfile, TestResult, number_pair};
use crate::driver::{BrowserKind, WebDriver};
use crate::server::TestServer;

/// Returns a scenario in which five clients write continuously. `timing` holds its latency and
/// timeout settings. Line breaks are escaped, because the text goes into a JavaScript string.
fn busy_scenario(servers: u64, timing: &str) -> String {
    let clients = "client pause 0ms\\n".repeat(5);
    format!("servers {servers}\\n{timing}\\nloss 2%\\nduplicate 1%\\nuntil 60s\\n{clients}")
}

/// URL of the Explore tab, which can open any scenario.
const EXPLORE: &str = "index.html#v=2&scenario=leader-crash";

/// Latency of a local network.
const LAN_TIMING: &str = "latency 8ms..12ms";
/// Latency high enough that 25 servers have more than 250 messages in flight, at which point the
/// cluster view draws only a sample.
const WAN_TIMING: &str = "latency 240ms..260ms\\nelection-timeout 2s..4s";

/// Runs every benchmark and prints the results.
pub(crate) fn print(dist: &Path) -> TestResult {
    let server = TestServer::start(dist)?;
    let driver = WebDriver::start(BrowserKind::Chromium)?;

    crate::loading_time::print(&driver, dist)?;
    let paint_ms = first_paint_ms(&driver, &server)?;
    print_result("first animation, local, cold cache", paint_ms, "ms");

    let browser = Browser::open(&driver, DeviceProfile::DESKTOP)?;
    browser.load(&server.url(EXPLORE))?;
    browser.wait_ready()?;
    bench_editor(&browser)?;
    bench_cluster_sizes(&browser, &server)?;
    bench_saved_runs(&browser, &server)?;

    for (servers, until_us) in [(5, 2_000_000), (9, 20_000_000)] {
        browser.load(&server.url(EXPLORE))?;
        browser.wait_ready()?;
        bench_gif(&browser, servers, until_us)?;
    }

    browser.load(&server.url(EXPLORE))?;
    browser.wait_ready()?;
    let five_servers = busy_scenario(5, LAN_TIMING);
    bench_simulation(&browser, &five_servers)?;

    for (servers, timing) in [
        (5, LAN_TIMING),
        (9, LAN_TIMING),
        (25, LAN_TIMING),
        (25, WAN_TIMING),
    ] {
        let scenario = busy_scenario(servers, timing);
        bench_frames(&browser, &scenario, &format!("{servers} busy servers"))?;
    }

    browser.run("raftworks.pause()")?;
    let sequence_view_key = "v";
    browser.press(&[sequence_view_key])?;
    browser.wait_for_render()?;
    bench_frames(&browser, &five_servers, "5 servers, sequence view")?;
    bench_diagram(&browser, &five_servers)?;

    // These run last, because WebAssembly memory never shrinks after a long run.
    for events in [100_000, 1_000_000] {
        browser.load(&server.url(EXPLORE))?;
        browser.wait_ready()?;
        bench_seeks(&browser, &five_servers, events)?;
    }
    Ok(())
}

/// Runs only the benchmarks of the search, Undo and the saved runs.
pub(crate) fn print_costs(dist: &Path) -> TestResult {
    let server = TestServer::start(dist)?;
    let driver = WebDriver::start(BrowserKind::Chromium)?;
    let browser = Browser::open(&driver, DeviceProfile::DESKTOP)?;
    bench_cluster_sizes(&browser, &server)?;
    bench_saved_runs(&browser, &server)
}

/// Returns the time to first contentful paint in milliseconds with a cold cache, as the median over
/// five idle, freshly started browsers.
fn first_paint_ms(driver: &WebDriver, server: &TestServer) -> TestResult<f64> {
    const RUNS: usize = 5;

    let mut times = Vec::new();
    for _ in 0..RUNS {
        let browser = Browser::open(driver, DeviceProfile::DESKTOP)?;
        browser.navigate("about:blank")?;
        std::thread::sleep(Duration::from_secs(2));

        browser.navigate(&server.url("index.html"))?;
        browser.wait_ready()?;
        let first = "return performance.getEntriesByName('first-contentful-paint')[0].startTime";
        times.push(browser.run(first)?.as_f64().unwrap_or(f64::INFINITY));
    }

    times.sort_by(f64::total_cmp);
    Ok(times[RUNS / 2])
}

/// Measures how long the scenario editor blocks the page with a run of 2,000 actions.
fn bench_editor(browser: &Browser<'_>) -> TestResult {
    // Download the editor's module first.
    browser.press(&["e"])?;
    browser.wait_for("[data-part=scenario-text]")?;
    browser.press(&["Escape"])?;

    let times = browser.run(include_str!("scripts/bench_editor.js"))?;
    for task in ["open", "format", "load"] {
        let time_ms = times[task].as_f64().ok_or("the editor was not measured")?;
        print_result(&format!("editor, {task} 2,000 lines"), time_ms, "ms");
    }
    Ok(())
}

/// Measures how long the search and Undo block the page, up to the largest cluster.
fn bench_cluster_sizes(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    for servers in [5, 50, 100] {
        browser.load(&server.url(EXPLORE))?;
        browser.wait_ready()?;

        let script = include_str!("scripts/bench_cluster_size.js");
        let times = browser.run_with(script, &json!([servers]))?;
        for task in ["search", "undo"] {
            let time_ms = times[task].as_f64().ok_or("the task was not measured")?;
            print_result(&format!("{task}, {servers} servers"), time_ms, "ms");
        }
    }
    Ok(())
}

/// Measures how long the lists of saved runs take to appear, and a change to be saved.
fn bench_saved_runs(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    for runs in [10, 1_000] {
        browser.load(&server.url(EXPLORE))?;
        browser.wait_ready()?;

        let script = include_str!("scripts/bench_saved_runs.js");
        let times = browser.run_with(script, &json!([runs]))?;
        for task in ["menu", "list", "save"] {
            let time_ms = times[task].as_f64().ok_or("the task was not measured")?;
            print_result(&format!("{task}, {runs} saved runs"), time_ms, "ms");
        }
    }
    browser.run("localStorage.clear()").map(drop)
}

/// Measures the making of a GIF of a cluster that keeps losing its leader.
fn bench_gif(browser: &Browser<'_>, servers: u32, until_us: u64) -> TestResult {
    browser.run(&format!(
        r"
        raftworks.open('servers {servers}\nuntil 60s\nclient pause 100ms\nat 1s every 1s crash leader\nthen after 600ms restart down');
        raftworks.pause();
        raftworks.seekTime({until_us});"
    ))?;
    browser.wait_for_render()?;
    browser.press(&["s"])?;
    let length = "return document.querySelector('[data-part=animation-length]')?.textContent";
    browser.wait("the length of the animation", length)?;

    let result = browser.run(include_str!("scripts/bench_gif.js"))?;
    let number = |name: &str| result[name].as_f64().ok_or("the GIF was not measured");
    let label = format!("GIF of {} s, {servers} servers", number("plays")?);
    let ratio = number("makes")? / number("plays")?;
    print_result(&format!("{label}, time to make"), ratio, "× its length");
    print_result(&format!("{label}, size"), number("size")? / 1e6, "MB");
    print_result(
        &format!("{label}, longest task"),
        number("longestTask")?,
        "ms",
    );
    Ok(())
}

fn bench_simulation(browser: &Browser<'_>, scenario: &str) -> TestResult {
    browser.run(&format!("raftworks.pause(); raftworks.open('{scenario}')"))?;
    let rate = browser
        .run(include_str!("scripts/bench_simulation.js"))?
        .as_f64()
        .unwrap_or_default();
    print_result("events per second, playground", rate, "/s");
    Ok(())
}

/// Measures seeks to random positions within the simulated range: the seek alone, and a playhead
/// drag including the next frame's script time. Also prints the peak WebAssembly memory.
fn bench_seeks(browser: &Browser<'_>, scenario: &str, events: u64) -> TestResult {
    browser.run(&format!("raftworks.pause(); raftworks.open('{scenario}')"))?;
    // Each poll of `wait` simulates up to 100,000 more events.
    let simulate = format!(
        r"
        raftworks.seek(Math.min({events}, raftworks.state().event + 100000));
        return raftworks.state().event === {events};"
    );
    browser.wait("all events to be simulated", &simulate)?;
    browser.wait_for_render()?;

    let random = include_str!("scripts/bench_random.js");
    for (label, script) in [
        ("seek", include_str!("scripts/bench_seek.js")),
        ("drag", include_str!("scripts/bench_drag.js")),
    ] {
        let times = browser.run_with(&[random, script].concat(), &json!([events]))?;
        print_percentiles(&format!("{label} in {events} events"), &times);
    }

    let memory_script = r"
        return import(document.querySelector('[rel=modulepreload]').href)
            .then((program) => program.default())
            .then((program) => program.memory.buffer.byteLength / 2 ** 20);";
    let memory_mib = browser.run(memory_script)?.as_f64().unwrap_or_default();
    println!("WebAssembly memory with {events} events: {memory_mib:.0} MiB");
    Ok(())
}

/// Measures script time per frame for a sequence diagram with 100,000 visible events.
fn bench_diagram(browser: &Browser<'_>, scenario: &str) -> TestResult {
    browser.run(&format!(
        "raftworks.pause(); raftworks.open('{scenario}'); raftworks.seek(100000)"
    ))?;
    browser.wait_for_render()?;
    browser.run("document.querySelector('[data-action=zoom-all]').click()")?;
    browser.wait_for_render()?;

    let times = browser.run(include_str!("scripts/bench_diagram.js"))?;
    print_percentiles("script per frame, 100,000 events drawn", &times);
    Ok(())
}

/// Measures script time per frame while a scenario plays.
fn bench_frames(browser: &Browser<'_>, scenario: &str, label: &str) -> TestResult {
    let play = format!(
        r"
        raftworks.open('{scenario}');
        raftworks.speed(0.05);
        raftworks.seekTime(9000000);
        raftworks.play();"
    );
    browser.run(&play)?;

    // Count frames here, because `raftworks.frames()` still includes those of the previous
    // scenario.
    let wait_600_frames = r"
        return (async () => {
            for (let frame = 0; frame < 600; frame++) await new Promise(requestAnimationFrame);
        })();";
    browser.run(wait_600_frames)?;

    let measure = r"
        raftworks.pause();
        const times = raftworks
            .frames()
            .slice(-500)
            .sort((a, b) => a - b);
        return [
            times[Math.floor(times.length / 2)],
            times[Math.floor(times.length * 0.99)],
            raftworks.state().messages.length,
        ];";
    let measured = browser.run(measure)?;

    let in_flight = measured[2].as_f64().unwrap_or_default();
    println!("{label}: {in_flight} messages in flight");
    print_percentiles(&format!("script per frame, {label}"), &measured);
    Ok(())
}

/// Prints the p50 and the p99 in milliseconds, which are the first two elements of `times`.
fn print_percentiles(label: &str, times: &Value) {
    let (p50, p99) = number_pair(times);
    print_result(&format!("{label}, p50"), p50, "ms");
    print_result(&format!("{label}, p99"), p99, "ms");
}

/// Prints one row of results.
pub(crate) fn print_result(label: &str, value: f64, unit: &str) {
    println!("{label:<44} {value:>12.2} {unit}");
}
