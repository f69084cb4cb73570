//! Measures the playground's performance in a browser, including startup time, simulation speed and
//! seek time. A slow result is not a failure. `docs/benchmarks.md` lists the targets.

use std::path::Path;
use std::time::Duration;

use crate::browser::{Browser, DeviceProfile, TestResult};
use crate::driver::{BrowserKind, WebDriver};
use crate::server::TestServer;

/// Returns a scenario in which five clients write continuously. `timing` holds its latency and
/// timeout settings.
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
    print_result(
        "first animation, local, cold cache",
        first_paint_ms(&driver, &server)?,
        "ms",
    );

    let browser = Browser::open(&driver, DeviceProfile::DESKTOP)?;
    browser.navigate("about:blank")?;
    browser.navigate(&server.url(EXPLORE))?;
    browser.wait_ready()?;
    let five = busy_scenario(5, LAN_TIMING);
    browser.run(&format!("raftworks.pause(); raftworks.open('{five}')"))?;
    // Discard three warm-up runs, during which the browser's optimizing compiler kicks in, and take
    // the median of the other five.
    let simulate = "const rates = []; for (let i = 0; i < 8; i++) { raftworks.restart(i); const t = performance.now(); raftworks.seek(100000); rates.push(1e8 / (performance.now() - t)); } return rates.slice(3).sort((a, b) => a - b)[2]";
    let rate = browser.run(simulate)?.as_f64().unwrap_or_default();
    print_result("events per second, playground", rate, "/s");

    for (servers, timing) in [
        (5, LAN_TIMING),
        (9, LAN_TIMING),
        (25, LAN_TIMING),
        (25, WAN_TIMING),
    ] {
        bench_frames(
            &browser,
            &busy_scenario(servers, timing),
            &format!("{servers} busy servers"),
        )?;
    }
    browser.run("raftworks.pause()")?;
    browser.press(&["v"])?;
    browser.wait_for_render()?;
    bench_frames(&browser, &five, "5 servers, sequence view")?;
    bench_diagram(&browser, &five)?;
    // These run last, because WebAssembly memory never shrinks after a long run.
    for events in [100_000, 1_000_000] {
        browser.navigate("about:blank")?;
        browser.navigate(&server.url(EXPLORE))?;
        browser.wait_ready()?;
        bench_seeks(&browser, &five, events)?;
    }
    Ok(())
}

/// Returns the time to first contentful paint in milliseconds with a cold cache, as the median over
/// five idle, freshly started browsers.
fn first_paint_ms(driver: &WebDriver, server: &TestServer) -> TestResult<f64> {
    let mut times = Vec::new();
    for _ in 0..5 {
        let browser = Browser::open(driver, DeviceProfile::DESKTOP)?;
        browser.navigate("about:blank")?;
        std::thread::sleep(Duration::from_secs(2));
        browser.navigate(&server.url("index.html"))?;
        browser.wait_ready()?;
        let first = "return performance.getEntriesByName('first-contentful-paint')[0].startTime";
        times.push(browser.run(first)?.as_f64().unwrap_or(f64::INFINITY));
    }
    times.sort_by(f64::total_cmp);
    Ok(times[2])
}

/// Measures seeks to random positions within the simulated range: the seek alone, and a playhead
/// drag including the next frame's script time. Also prints the peak WebAssembly memory.
fn bench_seeks(browser: &Browser<'_>, scenario: &str, events: u64) -> TestResult {
    browser.run(&format!("raftworks.pause(); raftworks.open('{scenario}')"))?;
    let simulate = "raftworks.seek(Math.min(EVENTS, raftworks.state().event + 100000)); return raftworks.state().event === EVENTS";
    browser.wait(
        "all events to be simulated",
        &simulate.replace("EVENTS", &events.to_string()),
    )?;
    browser.wait_for_render()?;
    let random = "let x = 12345; const random = () => (x = (x * 1103515245 + 12345) % 2147483648) / 2147483648; const times = [];";
    let seek = format!(
        "{random} for (let i = 0; i < 300; i++) {{ const to = Math.floor(random() * {events}); const t = performance.now(); raftworks.seek(to); times.push(performance.now() - t); }} times.sort((a, b) => a - b); return [times[150], times[296]]"
    );
    let drag = format!(
        "{random} raftworks.seek({events}); const bar = document.querySelector('[data-part=bar]'); const simulated = raftworks.state().time_us / bar.getAttribute('aria-valuemax'); const r = bar.getBoundingClientRect(); const point = (type, part) => bar.dispatchEvent(new PointerEvent(type, {{ bubbles: true, pointerId: 1, isPrimary: true, buttons: 1, clientX: r.left + r.width * part, clientY: r.top + 5 }})); const next = () => new Promise(done => requestAnimationFrame(done)); return (async () => {{ point('pointerdown', 0.5 * simulated); for (let i = 0; i < 100; i++) {{ const t = performance.now(); point('pointermove', random() * simulated); const moved = performance.now() - t; await next(); await next(); times.push(moved + raftworks.frames().at(-1)); }} point('pointerup', 0.5 * simulated); times.sort((a, b) => a - b); return [times[50], times[98]]; }})()"
    );
    for (label, script) in [("seek", seek), ("drag", drag)] {
        let times = browser.run(&script)?;
        for (index, name) in [(0, "p50"), (1, "p99")] {
            print_result(
                &format!("{label} in {events} events, {name}"),
                times[index].as_f64().unwrap_or_default(),
                "ms",
            );
        }
    }
    let memory = "return import(new URL('raftworks-web.js', location)).then(program => program.default()).then(program => program.memory.buffer.byteLength / 2 ** 20)";
    let memory = browser.run(memory)?.as_f64().unwrap_or_default();
    println!("WebAssembly memory with {events} events: {memory:.0} MiB");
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
    let draw = "const times = []; const next = () => new Promise(done => requestAnimationFrame(done)); for (let i = 0; i < 60; i++) { raftworks.step(i % 2 ? 1 : -1); await next(); await next(); times.push(raftworks.frames().at(-1)); } times.sort((a, b) => a - b); return [times[30], times[58]]";
    let drawn = browser.run(&format!("return (async () => {{ {draw} }})()"))?;
    for (index, name) in [(0, "p50"), (1, "p99")] {
        print_result(
            &format!("script per frame, 100,000 events drawn, {name}"),
            drawn[index].as_f64().unwrap_or_default(),
            "ms",
        );
    }
    Ok(())
}

/// Measures script time per frame while a scenario plays.
fn bench_frames(browser: &Browser<'_>, scenario: &str, label: &str) -> TestResult {
    browser.run(&format!("raftworks.open('{scenario}'); raftworks.speed(0.05); raftworks.seekTime(9000000); raftworks.play()"))?;
    // Count frames here, because `raftworks.frames()` still includes those of the previous
    // scenario.
    browser.run("return (async () => { for (let n = 0; n < 600; n++) await new Promise(requestAnimationFrame) })()")?;
    let measured = "raftworks.pause(); const f = raftworks.frames().slice(-500).sort((a, b) => a - b); return [f[Math.floor(f.length / 2)], f[Math.floor(f.length * 0.99)], raftworks.state().messages.length]";
    let measured = browser.run(measured)?;
    let number = |n: usize| measured[n].as_f64().unwrap_or_default();
    println!("{label}: {} messages in flight", number(2));
    for (index, name) in [(0, "p50"), (1, "p99")] {
        print_result(
            &format!("script per frame, {label}, {name}"),
            number(index),
            "ms",
        );
    }
    Ok(())
}

/// Prints one row of results.
pub(crate) fn print_result(label: &str, value: f64, unit: &str) {
    println!("{label:<44} {value:>12.2} {unit}");
}
