//! Tests the playground's labs, the interactive tools that analyze a cluster's fault tolerance,
//! performance and failover time.

use super::{BrowserTest, chromium_only, journey, test};
use crate::browser::{Browser, TestResult, check_eq};
use crate::device::DeviceProfile;
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[
    journey(test(
        "a_lab_keeps_its_inputs_in_the_url_and_leaves_explore_alone",
        "index.html",
        gallery,
    )),
    test(
        "the_fault_tolerance_lab_replaces_a_server_in_explore",
        "index.html",
        membership_plan,
    ),
    test(
        "the_performance_lab_finds_the_knee_and_sweeps_a_setting",
        "index.html",
        performance,
    ),
    test(
        "the_failover_lab_measures_etcd_and_shares_its_inputs",
        "index.html",
        failover_time,
    ),
    chromium_only(test(
        "a_lab_measures_without_web_workers",
        "index.html",
        without_workers,
    )),
    chromium_only(test(
        "the_failover_lab_reproduces_figure_16",
        "index.html",
        figure_16,
    )),
    chromium_only(BrowserTest {
        device: DeviceProfile::SHORT_PHONE,
        ..test(
            "a_lab_answers_on_the_first_screen_of_a_phone",
            "index.html",
            first_screen,
        )
    }),
    chromium_only(BrowserTest {
        device: DeviceProfile::SHORT_PHONE,
        ..test(
            "a_phone_shows_the_sites_first_and_keeps_the_crdt_run_until_it_is_in_view",
            "index.html",
            pictures_on_a_phone,
        )
    }),
    test(
        "the_crdt_lab_shows_an_overdraft_only_without_raft",
        "index.html",
        crdt_comparison,
    ),
    test(
        "the_security_lab_shows_and_replays_attacks",
        "index.html",
        attacks,
    ),
];

/// Opens a lab through its card in the gallery.
fn open_lab(browser: &Browser<'_>, lab: &str) -> TestResult {
    browser.click("[data-nav=labs]")?;
    browser.click(&format!("[data-lab={lab}]"))?;
    let is_open = "return !!document.querySelector('.lab-page')";
    browser.wait("the lab", is_open).map(drop)
}

/// Waits until the lab's answer contains `text`.
fn wait_for_answer(browser: &Browser<'_>, text: &str) -> TestResult {
    let script = format!(
        r"
        return document
            .querySelector('.lab-answer')
            ?.innerText.replace(/\s+/g, ' ')
            .includes({text:?});"
    );
    browser.wait(text, &script).map(drop)
}

pub(super) fn fill(browser: &Browser<'_>, name: &str, value: &str) -> TestResult {
    let script = format!(
        r"
        const field = document.querySelector('[name={name}]');
        if (!field) return false;
        field.value = {value:?};
        return field.dispatchEvent(new Event('change', {{ bubbles: true }}));"
    );
    browser.wait(name, &script).map(drop)
}

/// Opens a cluster in Explore, and returns the digest of its run.
fn open_own_cluster(browser: &Browser<'_>) -> TestResult<serde_json::Value> {
    browser.run("raftworks.open('servers 7'); raftworks.pause(); raftworks.seekTime(2000000)")?;
    browser.wait(
        "Explore",
        "return !!document.querySelector('.player.explore')",
    )?;
    browser.digest()
}

fn gallery(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let digest = open_own_cluster(browser)?;

    open_lab(browser, "fault-tolerance")?;
    wait_for_answer(browser, "The cluster tolerates 2 server failures.")?;

    browser.click("[data-server='4']")?;
    wait_for_answer(browser, "With S4 down")?;
    browser.wait(
        "the URL",
        "return location.hash === '#tab=fault-tolerance&down=4'",
    )?;

    browser.click("[data-command=lab-back]")?;
    let cards = r"
        return (
            location.hash === '#tab=labs' &&
            document.querySelectorAll('[data-lab] svg').length === 5
        );";
    browser.wait("five cards", cards)?;

    browser.run("history.back()")?;
    wait_for_answer(browser, "With S4 down")?;

    browser.click("[data-nav=explore]")?;
    check_eq("Explore's run", browser.digest()?, digest)
}

fn membership_plan(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_own_cluster(browser)?;
    open_lab(browser, "fault-tolerance")?;
    browser.click("[data-command=preset]:last-child")?;
    wait_for_answer(browser, "1. Remove S3")?;

    browser.click("[data-command=open-in-explore]")?;
    browser.wait(
        "the plan in Explore",
        "return /tab=explore.*add\\+voter\\+4/.test(location.hash)",
    )?;

    browser.press(&["u"])?;
    let is_restored = "return raftworks.state().servers.length === 7";
    browser.wait("the user's cluster", is_restored).map(drop)
}

fn performance(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_lab(browser, "performance")?;
    browser.wait_for(".lab-result + .lab-chart + p")?;

    // Results that arrive must neither move a control nor erase what is being typed.
    browser.run("document.querySelector('[name=load]').value = '30'")?;
    let controls = r"
        return [
            document.querySelector('[name=load]').value,
            document.querySelector('.lab-page .pill').offsetTop,
        ];";
    let before = browser.run(controls)?;
    wait_for_answer(
        browser,
        "ms. At 2000 requests/s, the state machine is saturated",
    )?;
    wait_for_answer(browser, "With disks twice as fast, the median falls")?;
    check_eq("the controls", browser.run(controls)?, before)?;

    // Nothing suggests that these are the limits of etcd.
    wait_for_answer(browser, "measures the Raftworks library")?;
    wait_for_count(browser, "[data-command=preset], [name=heartbeat]", 0)?;

    fill(browser, "vary", "disk")?;
    fill(browser, "disks", "1ms,fast")?;
    wait_for_answer(browser, "Values to chart: expected a duration")?;

    fill(browser, "disks", "1ms,7ms")?;
    let has_sweep = "return document.querySelector('.chart')?.textContent.includes('7ms')";
    browser.wait("the sweep", has_sweep).map(drop)
}

fn failover_time(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let median = "Half of the failovers complete within 1.2";
    open_lab(browser, "failover")?;
    browser.click("[data-command=preset]")?;
    wait_for_answer(browser, median)?;
    wait_for_answer(browser, "Other implementations differ.")?;

    browser.click("[data-command=share]")?;
    let link = browser.wait(
        "the share link",
        "return document.querySelector('[data-part=link]')?.value",
    )?;
    browser.load(link.as_str().unwrap_or_default())?;
    wait_for_answer(browser, median)?;

    browser.run("location.hash = 'tab=failover&servers=1000000'")?;
    wait_for_answer(browser, "Servers: expected a number from 3 to 9.")
}

fn without_workers(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    browser.run("window.Worker = undefined")?;
    open_lab(browser, "failover")?;
    wait_for_answer(browser, "Half of the failovers complete")
}

fn first_screen(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_lab(browser, "failover")?;
    wait_for_answer(browser, "Half of the failovers complete")?;

    let is_visible = r"
        return document.querySelector('.lab-result').getBoundingClientRect().bottom <= innerHeight;";
    browser.wait("the whole headline", is_visible).map(drop)
}

fn pictures_on_a_phone(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_lab(browser, "fault-tolerance")?;
    let is_visible = r"
        return document.querySelector('.lab-result').getBoundingClientRect().bottom <= innerHeight;";
    browser.wait("the whole headline", is_visible)?;

    // A run that did not wait would have reached its partition after three seconds.
    open_lab(browser, "crdt")?;
    browser.run("window.openedAt = performance.now()")?;
    browser.wait(
        "three seconds",
        "return performance.now() > openedAt + 3000",
    )?;
    wait_for_answer(browser, "Both systems receive the same requests.")?;

    browser.run("document.querySelector('.crdt-time').scrollIntoView({ block: 'end' })")?;
    wait_for_answer(browser, "The run is over")
}

fn figure_16(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_lab(browser, "failover")?;
    fill(browser, "experiment", "figure-16")?;
    wait_for_answer(browser, "Every median is within")
}

fn wait_for_count(browser: &Browser<'_>, selector: &str, count: usize) -> TestResult {
    let script = format!("return document.querySelectorAll('{selector}').length === {count}");
    browser.wait(selector, &script).map(drop)
}

/// The bank account is overdrawn with CRDTs but not with Raft, unless both clients are on one side.
fn crdt_comparison(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    open_lab(browser, "crdt")?;
    wait_for_answer(browser, "With CRDTs, the account ends up 60 € overdrawn.")?;
    wait_for_answer(browser, "Final balance 20 € \u{2212}60 €")?;
    wait_for_answer(browser, "The run is over")?;
    wait_for_count(browser, ".balance.is-bad", 5)?;

    // The middle of the slider is during the partition.
    browser.click("[name=time]")?;
    wait_for_count(browser, ".comparison .divides", 2)?;

    fill(browser, "sides", "2 3 | 1 4 5")?;
    wait_for_answer(browser, "Neither system overdrew the account")?;

    fill(browser, "application", "Theater seats")?;
    let hash = browser.wait(
        "the URL",
        "return location.hash.includes('application=seats') && location.hash",
    )?;

    browser.load(&server.url(&["index.html", hash.as_str().unwrap_or_default()].concat()))?;
    wait_for_answer(browser, "Neither system sold a seat twice.")?;
    wait_for_answer(browser, "Requests at S2, S3")?;

    // Explore cannot show the comparison, but an embed can.
    wait_for_count(browser, ".lab-page [data-command=open-in-explore]", 0)?;
    let scenario = include_str!("../../../../scenarios/crdt/seats.raft");
    browser.run(&format!("raftworks.open({scenario:?})"))?;
    wait_for_count(browser, ".player.explore", 1)?;

    browser.run("raftworks.pause(); raftworks.seekTime(4500000)")?;
    let shared = browser.run("return 'embed.html?autoplay=0#' + raftworks.link().split('#')[1]")?;
    let digest = browser.digest()?;
    browser.navigate(&server.url(shared.as_str().unwrap_or_default()))?;
    wait_for_count(browser, ".comparison .divides", 2)?;
    check_eq("the embed's run", browser.digest()?, digest)
}

fn attacks(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_lab(browser, "security")?;
    wait_for_answer(
        browser,
        "replays a heartbeat. The cluster has no working leader",
    )?;

    fill(browser, "protection", "Replay protection")?;
    wait_for_answer(browser, "replays a heartbeat. The attack is stopped.")?;
    wait_for_count(browser, "[data-outcome=safe][aria-pressed=true]", 1)?;
    wait_for_count(browser, "[data-outcome]:not([tabindex=\"-1\"])", 0)?;

    browser.click("[data-attack=double-vote] td:last-child button")?;
    let follows = r"
        return (
            document.querySelector('[name=protection]').value === 'Encryption' &&
            location.hash.includes('attack=double-vote')
        );";
    browser.wait("the menu and the URL", follows)?;

    browser.click("[data-command=open-in-explore]")?;
    browser.wait("Explore", "return location.hash.includes('tab=explore')")?;
    browser.run("raftworks.pause(); raftworks.seekTime(1000000)")?;
    let violation = "return document.body.innerText.includes('Election Safety was violated at')";
    browser.wait("two leaders", violation)?;

    browser.run("history.back()")?;
    wait_for_answer(browser, "votes twice. A safety property is violated.")
}
