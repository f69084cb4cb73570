// The frame's end of the <raft-playground> protocol (see embed/src/). It runs the
// element's calls, and reports state, events and the height that the player needs. Only requests
// for modules are sent before the element's `hello`, and a plain <iframe> posts no messages.
(() => {
  "use strict";
  const PROTOCOL = 1;
  /** A change of the width by at most this much may be only the page's scrollbar. */
  const SCROLLBAR_PX = 24;

  const root = document.documentElement;
  const isSandboxed = root.dataset.modules === "element";
  let isConnected = false;
  let failure = null;

  // The element downloads a recording and sends its text, which is too long for a URL.
  const recording = {};
  window.raftworksRecording = new Promise((resolve) => (recording.resolve = resolve));

  const post = (message, ports) =>
    parent.postMessage({ raftworks: PROTOCOL, ...message }, "*", ports);
  const emit = (event, detail) => post({ event, detail });

  /** The player's folder, which holds the build folder. */
  const folder = new URL("..", document.currentScript.src).href;
  const fetchDirectly = fetch.bind(window);

  /** Asks the element for a module. Resolves to its bytes, or to null. */
  function requestModule(module) {
    const { port1, port2 } = new MessageChannel();
    post({ module }, [port2]);
    return new Promise((resolve) => (port1.onmessage = ({ data }) => resolve(data)));
  }

  // A sandboxed frame cannot use the HTTP cache, so the element downloads its modules. For any other
  // frame, it has preloaded the main one. The generated loader of the lazy modules has no hook for
  // that other than `fetch` itself.
  window.fetch = async (resource, options) => {
    const url = String(resource);
    if (!url.startsWith(folder) || !url.endsWith(".wasm")) return fetchDirectly(resource, options);

    const name = url.slice(folder.length);
    const isWithElement = isSandboxed || window.frameElement?.dataset.preloaded === name;
    const bytes = isWithElement && (await requestModule(name));

    // A direct request follows redirects, and gives the caller the real error.
    if (!bytes) return fetchDirectly(resource, options);
    return new Response(bytes, { headers: { "Content-Type": "application/wasm" } });
  };

  /** The commands that the element can call, by name. */
  const CALLS = new Map(
    Object.entries({
      // Like the play button, this continues past a pending invitation.
      play: () => void (raftworks.state().playing || raftworks.toggle()),
      press: () => {
        const button = document.querySelector("[data-command=figure]");
        if (!button) throw new Error('press() requires ui="button".');
        button.click();
      },
      // One press starts a step, and another skips to its end.
      takeOver: ({ step, isPlaying }) => {
        for (let presses = 0; presses < 2 * step; presses++) CALLS.get("press")();
        if (!isPlaying) raftworks.pause();
      },
      resume: () => raftworks.play(),
      pause: () => raftworks.pause(),
      step: (events) => raftworks.step(events),
      seek: (seconds) => raftworks.seekTime(Math.max(0, Math.round(seconds * 1e6))),
      speed: (rate) => raftworks.speed(rate),
      state: () => raftworks.state(),
      digest: () => raftworks.digest(),
      link: () => raftworks.link(),
      act: (action) => {
        const error = raftworks.act(action);
        if (error) throw new Error(error.message);
      },
    }),
  );

  /** The calls that stand for a control on the embedding page. The element makes others by itself. */
  const USER_CALLS = ["play", "step", "seek", "act"];

  /** Lets the announcer speak. A player is silent until its reader uses it. */
  const markAsUsed = () => dispatchEvent(new Event("raftworks:used"));
  /** Whether the reader has pressed the element's own button to load the player. */
  let wasClicked = false;

  /** Returns the values that the element's properties and events are derived from. */
  function snapshot() {
    const state = raftworks.state();
    // A deposed leader may not know of its successor yet, so the highest term counts.
    const [leader] = state.servers
      .filter((server) => server.up && server.role === "leader")
      .sort((a, b) => b.term - a.term);
    return {
      time: state.time_us / 1e6,
      duration: state.end_us === null ? Infinity : state.end_us / 1e6,
      paused: !state.playing,
      ended: state.ended,
      speed: state.speed,
      leader: leader?.id ?? null,
      commitIndex: Math.max(...state.servers.map((server) => server.commit_index)),
      caption: state.caption,
      violations: state.violations,
      challenge: state.challenge,
    };
  }

  /** The snapshot of the last report. */
  let previous;

  /** Sends the current state, followed by an event for each change since the last report. */
  function report() {
    const before = previous;
    const now = snapshot();
    previous = now;
    post({ state: now });

    if (before.paused && !now.paused) emit("play");
    if (before.time !== now.time) emit("timeupdate", { time: now.time });
    if (before.leader !== now.leader) emit("leaderchange", { leader: now.leader });
    if (before.commitIndex < now.commitIndex) emit("commit", { index: now.commitIndex });
    if (before.caption !== now.caption) emit("caption", { text: now.caption });
    for (const violation of now.violations.slice(before.violations.length))
      emit("violation", violation);
    if (!before.challenge?.solved && now.challenge?.solved)
      emit("solved", { moves: now.challenge.moves });
    if (!before.paused && now.paused) emit("pause");
    if (!before.ended && now.ended) emit("ended");
  }

  const pixels = (value) => parseFloat(value) || 0;

  /** Returns the height of the narration's whole text and of the controls that go with it. */
  function heightOfNarration(player, narration) {
    const text = narration.querySelector(".narration-text") ?? narration;
    const textTop = text.getBoundingClientRect().top - text.scrollTop;
    const textHeight = Math.max(
      0,
      ...[...text.children].map((child) => child.getBoundingClientRect().bottom - textTop),
    );
    const controlsHeight =
      player.querySelector(".step-controls, .challenge-bar")?.offsetHeight ?? 0;
    return pixels(getComputedStyle(narration).paddingTop) + textHeight + controlsHeight;
  }

  /** Returns the height in which nothing is cut off or squeezed, whatever the frame's height is. */
  function neededHeight() {
    const player = document.querySelector(".embed");
    const style = getComputedStyle(player);

    // embed.css gives each view its preferred height as flex-basis.
    const views = [...player.querySelectorAll(":scope > .stage, .views > *")];
    const heightOf = (view) => pixels(getComputedStyle(view).flexBasis);
    const gap = pixels(style.getPropertyValue("--gap"));
    const viewsHeight = views.reduce((sum, view) => sum + heightOf(view) + gap, -gap);

    const figureControls = player.querySelector(".figure-controls");
    if (figureControls) return Math.ceil(viewsHeight + figureControls.offsetHeight);

    const narration = player.querySelector(".narration");
    if (!narration) return 0;
    const narrationHeight = heightOfNarration(player, narration);

    const isStacked = pixels(style.rowGap) > 0;
    const content = isStacked
      ? Math.max(narrationHeight, pixels(getComputedStyle(narration).minHeight)) +
        viewsHeight +
        2 * gap
      : Math.max(narrationHeight, viewsHeight);
    return Math.ceil(content + pixels(style.paddingTop) + pixels(style.getPropertyValue("--foot")));
  }

  let reported = { width: 0, height: 0 };

  /** Reports the needed height. At a given width it only grows, so that the page does not jump. */
  function reportHeight() {
    if (innerWidth === 0 || !document.querySelector(".embed")) return;
    const height = neededHeight();

    // A new height can toggle the page's scrollbar. Treating that as a resize would oscillate.
    const isResized = Math.abs(innerWidth - reported.width) > SCROLLBAR_PX;
    if (!isResized && height <= reported.height) return;
    reported = { width: isResized ? innerWidth : reported.width, height };
    post({ height });
  }

  /** Tells the style sheet how many rows the diagrams have. */
  function countLanes() {
    const { servers, clients } = raftworks.state();
    root.style.setProperty("--servers", servers.length);
    root.style.setProperty("--clients", clients.length);
  }

  function start() {
    if (wasClicked) markAsUsed();

    // The first report compares with this, and so announces the initial playback, caption and leader.
    previous = { ...snapshot(), paused: true, caption: null, leader: null };
    post({ state: { ...snapshot(), paused: true } });
    reportHeight();
    emit("ready");
    report();

    addEventListener("raftworks:change", report);
    addEventListener("resize", reportHeight);

    // The cluster view changes with every frame, but only these parts affect the height.
    const content = new MutationObserver((changes) => {
      const matters = ({ target }) =>
        !(target.parentElement ?? target).closest(".stage, .time, .transport");
      if (changes.some(matters)) reportHeight();
    });
    content.observe(document.getElementById("app"), {
      childList: true,
      characterData: true,
      subtree: true,
    });
  }

  /** Reports the first failure, now or once connected. The element retries if it `isDownload`. */
  function fail(message, { isDownload = false } = {}) {
    failure ??= { failure: message, isDownload };
    if (isConnected) post(failure);
  }

  function connect() {
    isConnected = true;
    post(failure ?? {});
    if (failure) return;
    if (window.raftworks) return start();

    const reportStatus = () => {
      if (document.querySelector("#boot.retrying, [data-part=replaying]"))
        post({ hasStatus: true });
    };
    const loading = new MutationObserver(reportStatus);
    loading.observe(document.body, { childList: true, subtree: true });
    reportStatus();

    addEventListener("raftworks:ready", () => loading.disconnect(), { once: true });
    addEventListener("raftworks:ready", start, { once: true });
  }

  function setAppearance({ theme, transparent }) {
    const isNewTheme = root.dataset.theme !== theme;
    root.dataset.theme = theme;
    root.classList.toggle("transparent", transparent);
    // Canvases pick up the colors when they are next drawn, and pause() requests a redraw.
    if (isNewTheme && window.raftworks && !raftworks.state().playing) raftworks.pause();
  }

  function answer({ call, name, argument }) {
    if (USER_CALLS.includes(name)) markAsUsed();
    try {
      const value = CALLS.get(name)(argument);
      // The state goes first, so that the element is up to date when the promise resolves.
      report();
      post({ answer: call, value });
    } catch (error) {
      post({ answer: call, error: String(error.message ?? error) });
    }
  }

  /** Reports a policy that forbids markup in strings, with which the cluster is drawn. */
  function checkTrustedTypes() {
    try {
      document.createElement("p").innerHTML = " ";
    } catch {
      fail(
        "The player does not support Trusted Types. Serve embed.html from your own origin, without require-trusted-types-for.",
      );
    }
  }

  /** Makes the player the main landmark, unless it is in a page that has its own. */
  function markLandmark() {
    if (parent === window) document.getElementById("app").setAttribute("role", "main");
  }

  checkTrustedTypes();
  addEventListener("DOMContentLoaded", markLandmark);
  addEventListener("raftworks:ready", countLanes, { once: true });
  addEventListener("raftworks:refused", () =>
    fail(document.querySelector("[role=alert]").textContent),
  );

  addEventListener("unhandledrejection", ({ reason }) => {
    if (window.raftworks) return;
    // boot.js has explained the failure, unless the app has crashed.
    const explanation = document.querySelector("#boot.is-problem")?.textContent;
    // A browser that cannot compile the player would only fail again.
    const isDownload = !["CompileError", "SyntaxError"].includes(reason?.name);
    fail(explanation ?? `The player could not be loaded: ${reason?.message}`, { isDownload });
  });
  // The error event of a script that fails to load does not bubble.
  addEventListener(
    "error",
    ({ target }) => {
      if (target.src) fail(`The player could not load ${target.src}.`, { isDownload: true });
    },
    { capture: true },
  );
  addEventListener("message", ({ source, data }) => {
    if (source !== parent || parent === window || data?.raftworks !== PROTOCOL) return;
    if (data.appearance) setAppearance(data.appearance);
    if (typeof data.recording === "string") recording.resolve(data.recording);
    if (data.wasClicked) wasClicked = true;
    if (data.focus) document.querySelector("[data-command=figure]")?.focus({ preventScroll: true });
    if (data.hello && !isConnected) connect();
    if (CALLS.has(data.name)) answer(data);
  });
})();
