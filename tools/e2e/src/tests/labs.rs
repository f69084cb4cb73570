//! Tests the playground's labs, the interactive tools that analyze a cluster's fault tolerance,
//! performance and failover time.

use serde_json::json;

use super::panels::wait_for_action;
use super::{BrowserTest, chromium_only, journey, test};
use crate::browser::{Browser, TestResult, check, check_eq};
use crate::server::TestServer;

pub(super) const TESTS: &[BrowserTest] = &[
    journey(test(
        "labs_open_on_examples_from_the_gallery",
        "index.html",
        gallery,
    )),
    chromium_only(test(
        "the_quorum_lab_previews_and_applies_crashes",
        "index.html",
        fault_tolerance,
    )),
    test(
        "the_performance_lab_sweeps_a_setting_and_plays_the_best_value",
        "index.html",
        performance,
    ),
    test(
        "the_failover_lab_compares_and_applies_timeouts",
        "index.html",
        failover_time,
    ),
    chromium_only(test(
        "a_share_link_restores_an_experiment",
        "index.html",
        restore_experiment,
    )),
    test(
        "the_timeout_lab_recommends_timeouts_for_the_latency",
        "index.html",
        timeout_recommendation,
    ),
    chromium_only(test(
        "the_failover_lab_reproduces_figure_16",
        "index.html",
        figure_16,
    )),
    chromium_only(test(
        "the_quorum_lab_grows_a_cluster_from_three_to_five",
        "index.html",
        membership_plan,
    )),
    chromium_only(test(
        "the_quorum_lab_shows_that_minority_quorums_are_unsafe",
        "index.html",
        disjoint_quorums,
    )),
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

fn wait_for_caption(browser: &Browser<'_>, text: &str) -> TestResult {
    let script = format!(
        "return document.querySelector('.headline')?.innerText.replace(/\\s+/g, ' ') === '{text}'"
    );
    browser.wait(text, &script).map(drop)
}

/// Opens a section through its lab's card in the gallery.
fn open_lab(browser: &Browser<'_>, lab: &str, section: &str) -> TestResult {
    browser.click("[data-nav=labs]")?;
    browser.click(&format!("[data-lab={lab}]"))?;
    if section != lab {
        browser.click(&format!("[data-section={section}]"))?;
    }
    wait_for_source(browser, "Example")
}

/// Waits until the lab says which cluster it shows.
fn wait_for_source(browser: &Browser<'_>, text: &str) -> TestResult {
    let script = format!(
        "return document.querySelector('[data-part=cluster-source]')?.innerText.startsWith('{text}')"
    );
    browser.wait(text, &script).map(drop)
}

/// Opens a scenario in Explore, and then a section that analyzes it.
fn analyze(browser: &Browser<'_>, text: &str, lab: &str, section: &str) -> TestResult {
    browser.run(&format!(
        "raftworks.open({text:?}); raftworks.pause(); raftworks.seekTime(2000000)"
    ))?;
    browser.wait(
        "Explore",
        "return !!document.querySelector('.player.explore')",
    )?;
    open_lab(browser, lab, section)?;
    browser.click("[data-command=use-my-cluster]")?;
    wait_for_source(browser, "Your cluster")
}

/// Every section opens on its example whatever Explore shows, and leaves Explore's run alone.
fn gallery(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    analyze(browser, "servers 7\n", "fault-tolerance", "fault-tolerance")?;
    wait_for_caption(browser, "This cluster of seven tolerates three failures.")?;
    let digest = browser.run("return raftworks.digest()")?;
    browser.click("[data-command=use-example]")?;
    wait_for_caption(
        browser,
        "One server is down. The cluster tolerates one more failure.",
    )?;
    browser.click("[data-command=use-my-cluster]")?;
    browser.click("[data-section=leader-placement]")?;
    wait_for_caption(browser, "S3 should be the leader.")?;
    wait_for_source(browser, "Example")?;
    browser.run("const field = document.querySelectorAll('.parameter input')[2]; field.value = 60; field.dispatchEvent(new Event('input', { bubbles: true }))")?;
    wait_for_caption(browser, "S2 should be the leader.")?;
    browser.wait(
        "the URL",
        "return location.hash.includes('tab=leader-placement&delays=0+0+60')",
    )?;
    browser.click("[data-command=lab-back]")?;
    let cards = "return location.hash.includes('tab=labs') && document.querySelectorAll('[data-lab] svg').length === 5";
    browser.wait("five cards", cards)?;
    browser.run("history.back()")?;
    wait_for_caption(browser, "S2 should be the leader.")?;
    wait_for_source(browser, "Example")?;
    browser.click("[data-nav=explore]")?;
    check_eq(
        "Explore's run",
        browser.run("return raftworks.digest()")?,
        digest,
    )
}

/// Starts recording every vertical position of a lab's controls, for
/// [`check_controls_did_not_move`].
fn watch_controls(browser: &Browser<'_>, lab: &str) -> TestResult {
    let watch = format!(
        "window.places = new Set(); new MutationObserver(() => {{ const element = document.querySelector('.{lab} > .lab'); if (element) places.add(element.offsetTop) }}).observe(document.body, {{ subtree: true, childList: true, characterData: true }})"
    );
    browser.run(&watch).map(drop)
}

/// Checks for layout shifts. Results arrive asynchronously and must not move a different button
/// under the pointer.
fn check_controls_did_not_move(browser: &Browser<'_>) -> TestResult {
    let positions = browser.run("return [...places]")?;
    let is_stable = positions
        .as_array()
        .is_some_and(|positions| positions.len() == 1);
    check(
        &format!("the controls keep one position (observed: {positions})"),
        is_stable,
    )
}

fn membership_plan(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    analyze(
        browser,
        "servers 5\nmembers 1 2 3\n",
        "fault-tolerance",
        "fault-tolerance",
    )?;
    wait_for_caption(browser, "This cluster of three tolerates one failure.")?;
    let works =
        "return document.querySelector('[data-part=advice]')?.innerText.includes('to 99.999')";
    browser.wait("the availability estimate for five servers", works)?;
    browser.click("[data-command=advice]")?;
    wait_for_caption(browser, "The membership change needs three more steps.")?;
    let warned = "return document.querySelector('.steps li:nth-child(2)').innerText.includes('no gain from an even number')";
    browser.wait("the warning about an even number of voters", warned)?;
    // Each step waits for the previous one to commit.
    browser.run("raftworks.play()")?;
    for (left, action) in [
        (
            "The membership change needs two more steps.",
            "learners 4 5",
        ),
        ("The membership change needs one more step.", "add voter 4"),
        ("The cluster has five voters.", "add voter 5"),
    ] {
        browser.wait(
            "the next step to be enabled",
            "return !document.querySelector('[data-command=next-step]').disabled",
        )?;
        browser.click("[data-command=next-step]")?;
        wait_for_action(browser, action)?;
        wait_for_caption(browser, left)?;
    }
    browser.click("[data-nav=explore]")?;
    wait_for_action(browser, "add voter 5")
}

fn disjoint_quorums(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    analyze(browser, "servers 7\n", "fault-tolerance", "quorum-sizes")?;
    wait_for_caption(browser, "Two leaders are possible.")?;
    // Only leaders are hexagons.
    let marked = "return document.querySelectorAll('.cluster .is-wrong .around').length === 2 && document.querySelectorAll('.server path.body').length === 2";
    browser.wait("two unsafe quorums with a leader each", marked)?;
    browser.click("[data-command=watch]")?;
    let violation = "const { servers } = raftworks.state(); return !!document.querySelector('[data-part=broken]') && servers.length === 7 && servers.filter(server => server.role === 'leader').length === 2";
    browser.wait("two leaders among seven servers", violation)?;
    browser.click("[data-command=lab-back]")?;
    wait_for_source(browser, "Your cluster")
}

fn fault_tolerance(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let expect_caption = |text: &str| wait_for_caption(browser, text);
    analyze(browser, "servers 5\n", "fault-tolerance", "fault-tolerance")?;
    expect_caption("This cluster of five tolerates two failures.")?;
    browser.click("[data-key=server-3] .body")?;
    browser.click("[data-key=server-5] .body")?;
    expect_caption("Two servers are down. One more failure would stop the cluster.")?;
    let up = "return raftworks.state().servers.map(server => server.up)";
    check_eq(
        "the servers that are up during the preview",
        browser.run(up)?,
        json!([true, true, true, true, true]),
    )?;
    browser.click("[data-command=apply]")?;
    let down = "return !raftworks.state().servers[2].up && !raftworks.state().servers[4].up";
    browser.wait("both servers to crash", down)?;
    check_eq("playing", &browser.state()?["playing"], &json!(false))?;
    browser.run("raftworks.play()")?;
    expect_caption("Two servers are down. One more failure would stop the cluster.")?;
    browser.click("[data-key=server-1] .body")?;
    expect_caption("The cluster is unavailable.")?;
    browser.click("[data-command=reset]")?;
    expect_caption("Two servers are down. One more failure would stop the cluster.")?;
    browser.click("[data-nav=explore]")?;
    browser.wait("both servers to be down in Explore", down)?;
    browser.press(&["u"])?;
    let undone = "return raftworks.state().servers.every(server => server.up)";
    browser.wait("the crashes to be undone", undone).map(drop)
}

/// Benchmarks the user's scenario with its baseline and alternative settings, then plays the best
/// ones in the lab and in Explore.
fn performance(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    analyze(
        browser,
        "servers 3\nuntil 1s\nlatency 5ms\ndisk 1ms\n",
        "performance",
        "performance",
    )?;
    watch_controls(browser, "performance")?;
    let expect_text = |text: &str| {
        let script = format!(
            "return document.querySelector('.sentence').innerText.replace(/\\s+/g, ' ').includes('{text}')"
        );
        browser.wait(text, &script).map(drop)
    };
    expect_text("The median latency is 21")?;
    let is_labelled = "const chart = document.querySelector('.chart').textContent; return chart.includes('Latency (ms)') && chart.includes('Client network') && document.querySelector('[data-part=reading]').innerText.startsWith('Half of the requests')";
    browser.wait("the axes and the reading", is_labelled)?;
    let enter = |settings: &str| {
        browser.run(&format!("const field = document.querySelector('#overrides'); field.value = '{settings}'; field.dispatchEvent(new Event('change', {{ bubbles: true }}))"))
    };
    enter("latency 20ms,2ms")?;
    expect_text("for 2 ms network latency, the best of 2")?;
    enter("latncy 2ms")?;
    let error_shown =
        "return document.querySelector('.lab-form [role=alert]')?.innerText.includes('latency')";
    browser.wait("the validation error", error_shown)?;
    enter("latency 5ms,1ms")?;
    expect_text("for 1 ms network latency, the best of 2")?;
    check_controls_did_not_move(browser)?;
    browser.click("[data-command=play-run]")?;
    browser.click("[data-command=open-in-explore]")?;
    let used =
        "return location.hash.includes('tab=explore') && location.hash.includes('latency+1ms')";
    browser.wait("the best settings in Explore", used).map(drop)
}

fn failover_time(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    analyze(browser, "servers 5\n", "failover", "failover")?;
    watch_controls(browser, "failover")?;
    // Simulate 1,000 leader crashes in the default cluster, and later with a wider timeout
    // range.
    let median = "const match = /time is ([\\d.]+) (m?s)/.exec(document.querySelector('.headline')?.innerText.replace(/\\s+/g, ' ')); const runs = document.querySelector('.breadcrumb > span').innerText.startsWith('1000 '); return runs && match && (match[2] === 's' ? 1000 : 1) * match[1]";
    let wide = browser.wait("all trials to finish", median)?;
    let wide = wide.as_f64().unwrap_or_default();
    check(
        &format!("the median failover time is 180 to 235 ms (measured: {wide} ms)"),
        (180.0..235.0).contains(&wide),
    )?;
    let curves = |count: u32| {
        let shown = format!("return document.querySelectorAll('.chart .curve').length === {count}");
        browser.wait(&format!("{count} curves"), &shown).map(drop)
    };
    curves(1)?;
    // Keep the current curve for comparison with the next one.
    browser.click("[data-command=compare]")?;
    curves(2)?;
    browser.run("const field = document.querySelectorAll('.parameter input')[1]; field.value = 9; field.dispatchEvent(new Event('input', { bubbles: true }))")?;
    browser.wait(
        "a longer median failover time",
        &median.replace(
            "return runs && match &&",
            "return runs && match && match[1] > 235 &&",
        ),
    )?;
    let longer = "return document.querySelector('.sentence .more').innerText.endsWith('% longer than before.')";
    browser.wait("the comparison with the previous result", longer)?;
    check_controls_did_not_move(browser)?;
    browser.click("[data-command=compare]")?;
    // The cluster's own timing remains for comparison.
    curves(2)?;
    browser.click("[data-menu=save-chart] summary")?;
    browser.click("[data-command=copy-command]")?;
    let command =
        "return document.querySelector('.again').innerText.endsWith('plan timeouts failover.raft')";
    browser.wait("the equivalent CLI command", command)?;
    browser.click("[data-command=apply]")?;
    wait_for_action(browser, "election-timeout 150ms..650ms")?;
    let notice = "return document.body.innerText.includes('now uses these timeouts')";
    browser
        .wait("the notice about the new timeouts", notice)
        .map(drop)
}

/// The lab recommends timeouts for the user's cluster, or for a round-trip time that the user
/// enters.
fn timeout_recommendation(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let own = "servers 3\nlatency 5ms\nloss 1%\nheartbeat 50ms\nelection-timeout 80ms..120ms\n";
    analyze(browser, own, "failover", "timeout-tuning")?;
    watch_controls(browser, "timeout-tuning")?;
    // Waits until the longest timeout exceeds `max_ms`, and returns the shortest.
    let shortest = |max_ms: u32| {
        let script = format!(
            "const match = /timeouts of (\\d+) ms to (\\d+) ms/.exec(document.querySelector('.headline')?.innerText.replace(/\\s+/g, ' ')); return match && match[2] > {max_ms} && match[1]"
        );
        browser.wait("a timeout recommendation", &script)
    };
    shortest(100)?;
    let enter = |text: &str| {
        browser.run(&format!("const field = document.querySelector('#round-trip'); field.value = '{text}'; field.dispatchEvent(new Event('change', {{ bubbles: true }}))"))
    };
    enter("eighty")?;
    let error_shown = "return document.querySelector('.lab-form [role=alert]')?.innerText.includes('a time from')";
    browser.wait("the validation error", error_shown)?;
    enter("80 ms")?;
    let shortest = shortest(500)?;
    check_controls_did_not_move(browser)?;
    browser.click("[data-command=apply]")?;
    let shortest = shortest.as_str().unwrap_or_default();
    wait_for_action(browser, &format!("election-timeout {shortest}ms.."))
}

/// The first rows of Figure 16 get a verdict while the others are still being measured.
fn figure_16(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_lab(browser, "failover", "figure-16")?;
    let has_verdict = "return document.querySelectorAll('.published tbody tr').length === 13 && document.querySelector('.published abbr')?.title === 'as published'";
    browser.wait("a verdict", has_verdict)?;
    browser.wait(
        "the curve in the chart",
        "return !!document.querySelector('.chart .curve')",
    )?;
    browser.click("[data-command=stop]").map(drop)
}

/// A share link restores the experiment, and so does navigating back after watching one of its
/// crashes.
fn restore_experiment(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    let median = "return /(\\d+) ms/.exec(document.querySelector('.headline')?.innerText)?.[1]";
    analyze(browser, "servers 5\n", "failover", "failover")?;
    browser.run("const field = document.querySelectorAll('.parameter input')[0]; field.value = 2; field.dispatchEvent(new Event('input', { bubbles: true }))")?;
    let quick = "return document.querySelector('.breadcrumb > span').innerText.startsWith('1000 ') && document.querySelector('.parameter output').innerText === '50 ms' && /time is 1[12]\\d ms/.test(document.querySelector('.headline').innerText.replace(/\\s+/g, ' '))";
    browser.wait("all trials to finish", quick)?;
    let before = browser.run(median)?;
    browser.click("[data-command=share]")?;
    let link = "return document.querySelector('[data-part=link]')?.value";
    let link = browser.wait("the share link", link)?;
    browser.navigate("about:blank")?;
    browser.navigate(link.as_str().unwrap_or_default())?;
    browser.wait("the experiment to be restored from the link", quick)?;
    check_eq(
        "the median failover time",
        browser.run(median)?,
        before.clone(),
    )?;
    // Open the slowest failover, starting at the leader's crash.
    browser.run("document.querySelector('.mark:last-child').dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', bubbles: true }))")?;
    browser.wait("the paused cluster with its crashed leader", "return !!document.querySelector('.lab-replay [data-key=server-1]') && raftworks.state().servers.some(server => !server.up) && !raftworks.state().playing")?;
    browser.wait(
        "the URL to name the replay",
        "return location.hash.includes('tab=lab-replay')",
    )?;
    browser.run("history.back()")?;
    browser.wait("the experiment to be restored from the history", quick)?;
    check_eq("the median failover time", browser.run(median)?, before)?;
    // An invalid setting in the URL shows a notice and leaves the lab usable.
    browser.run("location.hash = 'v=2&scenario=leader-election&tab=failover&timing=disk+1min'")?;
    browser.wait("the notice about the invalid setting", "return !!document.querySelector('.mark') && document.querySelector('[data-part=notice]')?.innerText.includes('1min')")?;
    wait_for_source(browser, "Custom cluster")
}

/// The bank account is overdrawn with CRDTs but not with Raft. Healing the partition early keeps it
/// correct in both, and leaving the lab restores the user's cluster.
fn crdt_comparison(browser: &Browser<'_>, server: &TestServer) -> TestResult {
    analyze(browser, "servers 3\n", "crdt", "crdt")?;
    browser.wait(
        "the Raft and CRDT clusters",
        "return document.querySelectorAll('.comparison .balance').length === 6",
    )?;
    let at = |ms: u32| browser.run(&format!("raftworks.pause(); raftworks.seekTime({ms}000)"));
    let ends = |with_raft: &str, without: &str| {
        let cells = format!(
            "const cells = [...document.querySelectorAll('.lab > .crdt-comparison tbody tr:last-child td')].map(cell => cell.innerText.replace(/\\s/g, ' ')); return cells[0] === '{with_raft}' && cells[1] === '{without}'"
        );
        browser.wait("the final balances", &cells).map(drop)
    };
    at(4_500)?;
    wait_for_caption(browser, "With CRDTs, the bank pays out 80 € twice.")?;
    at(5_900)?;
    ends("20 €", "\u{2212}60 €")?;
    browser.click("[data-part=ending] summary")?;
    let ledger = "return document.querySelector('[data-part=ending] p').innerText.includes('Ben withdrew 80')";
    browser.wait("the ledger", ledger)?;
    let shared = browser.run("return raftworks.link().split('#')[1]")?;
    let digest = browser.run("return raftworks.digest()")?;
    at(2_700)?;
    browser.click("[data-command=heal]")?;
    at(5_900)?;
    ends("20 €", "20 €")?;
    wait_for_caption(browser, "The partition healed in time.")?;
    // Run again without healing the partition.
    browser.click("[data-command=next-application]")?;
    at(5_900)?;
    ends("20 €", "\u{2212}60 €")?;
    browser.click("[data-command=next-application]")?;
    wait_for_caption(browser, "Clients send likes to their nearest server.")?;
    browser.click("[data-nav=explore]")?;
    let own = "return !raftworks.link().includes('application')";
    browser.wait("the user's cluster to be restored", own)?;
    // The user's cluster is also kept when the lab is opened through the URL.
    browser.run(&format!("location.hash = {shared}"))?;
    wait_for_caption(browser, "With CRDTs, the account ends up 60 € overdrawn.")?;
    browser.click("[data-nav=explore]")?;
    browser.wait("the user's cluster to be restored again", own)?;
    // The share link and the embed both show the comparison for the same run.
    for page in ["index.html#tab=crdt&", "embed.html?autoplay=0#"] {
        browser.navigate("about:blank")?;
        browser.navigate(&server.url(&[page, shared.as_str().unwrap_or_default()].concat()))?;
        browser.wait(
            page,
            "return document.querySelectorAll('.balance.is-bad').length === 3",
        )?;
        check(page, browser.run("return raftworks.digest()")? == digest)?;
    }
    Ok(())
}

fn attacks(browser: &Browser<'_>, _: &TestServer) -> TestResult {
    open_lab(browser, "security", "security")?;
    wait_for_caption(
        browser,
        "An attacker replays a heartbeat. The cluster is unavailable.",
    )?;
    let outcome = |expected: &str| {
        let chosen = format!(
            "return document.querySelector('.attacks [aria-pressed=true]')?.dataset.outcome === '{expected}'"
        );
        browser.wait(expected, &chosen).map(drop)
    };
    outcome("no-leader")?;
    browser.click("[data-command=protect]")?;
    outcome("stopped")?;
    browser.click("[data-outcome=caught]")?;
    browser.click("[data-command=proof]")?;
    let signed = "return document.querySelectorAll('.proof blockquote').length === 2";
    browser.wait("two signed messages", signed)?;
    let violation = "return document.body.innerText.includes('Election Safety is violated')";
    outcome("caught")?;
    browser.click("[data-command=play-attack]")?;
    browser.run("raftworks.pause(); raftworks.seekTime(1000000)")?;
    browser.wait("two leaders", violation)?;
    // The lab remembers the selected attack.
    browser.click("[data-command=lab-back]")?;
    wait_for_source(browser, "Example")?;
    outcome("caught")
}
