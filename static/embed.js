// The player's side of <raft-playground>: does what the page around it asks for, and tells
// what happens. Whoever embeds the frame without the element hears nothing from it.
(() => {
  "use strict";
  const VERSION = 1;
  const CALLS = ["play", "pause", "step", "seek", "speed", "act", "state", "digest", "link"];
  let plan;
  let refused;
  let last = { caption: null, violations: 0 };

  const tell = (message) => parent.postMessage({ raftworks: VERSION, ...message }, "*");
  const happened = (event, detail) => tell({ event, detail });
  const seek = (time) => raftworks.seekTime(Math.round(Math.min(time, plan.end ?? Infinity) * 1e6));

  // From the start, as the author wrote it: what a reader did is gone.
  const again = () => {
    raftworks.open(plan.first);
    raftworks.play();
  };

  // What is new since the last look. Nothing is asked for while the player rests.
  const look = () => {
    const now = raftworks.state();
    const leader = now.servers.filter((it) => it.up && it.role === "leader").at(-1)?.id ?? null;
    const committed = Math.max(...now.servers.map((it) => it.commit_index ?? 0));
    const time = now.time_us / 1e6;
    const next = { time, paused: !now.playing, leader, committed, caption: now.caption, violations: now.violations.length };
    tell({ state: { time, paused: next.paused, speed: now.speed, duration: plan.end ?? undefined } });
    const before = last;
    last = next;
    const differs = (name) => next[name] !== before[name];
    if (differs("paused")) happened(next.paused ? "pause" : "play");
    if (differs("time")) happened("timeupdate", { time });
    if (differs("leader")) happened("leaderchange", { leader });
    if (differs("committed")) happened("commit", { index: committed });
    if (differs("caption")) happened("caption", { text: now.caption });
    if (next.violations > before.violations) happened("violation", now.violations.at(-1));
    if (!now.playing || plan.end == null || time < plan.end) return;
    if (before.time >= plan.end) return again();
    happened("ended");
    if (plan.loop) return again();
    raftworks.pause();
    seek(plan.end);
  };

  const begin = () => {
    const from = raftworks.state().time_us / 1e6;
    if (plan.end != null && plan.end <= from) {
      return happened("error", { message: `the end, ${plan.end}s, is not after the start, ${from}s` });
    }
    plan.first = raftworks.link();
    happened("ready");
    look();
    addEventListener("raftworks:change", look);
  };

  const fail = (message) => {
    refused = message;
    if (plan) happened("error", { message });
  };
  addEventListener("raftworks:refused", () => fail(document.querySelector("[role=alert]").textContent));
  // A file that does not come, or must not run here, is told by the page around it, too.
  addEventListener("unhandledrejection", () => window.raftworks || fail(document.getElementById("boot")?.textContent));
  addEventListener("error", ({ target }) => target.src && fail(`there is no ${target.src}`), true);

  // What the first picture does not need has a sheet of its own.
  if (/[?&#]views=|application/.test(location.search + location.hash)) {
    document.head.append(Object.assign(document.createElement("link"), { rel: "stylesheet", href: "panels.css" }));
  }

  addEventListener("message", ({ source, data }) => {
    if (source !== parent || parent === window || data?.raftworks !== VERSION) return;
    if (data.theme) document.documentElement.dataset.theme = data.theme;
    if (data.hello && !plan) {
      plan = data.hello;
      tell({});
      if (refused) happened("error", { message: refused });
      else if (window.raftworks) begin();
      else addEventListener("raftworks:ready", begin, { once: true });
    }
    if (data.call == null || !CALLS.includes(data.name)) return;
    try {
      const value = data.name === "seek" ? seek(data.argument) : raftworks[data.name](data.argument);
      tell({ answer: data.call, value });
      if (plan) look();
    } catch (error) {
      tell({ answer: data.call, error: String(error.message ?? error) });
    }
  });
})();
