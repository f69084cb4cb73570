// Downloads and starts the WebAssembly module, and reports failures. It is a separate file
// because the Content Security Policy forbids inline scripts.

const say = (text) => {
  const status = document.getElementById("boot");
  if (status) status.textContent = text;
};

const isPage = document.getElementById("app")?.dataset.mode === "page";

// Search text that is typed before the module has loaded is handed over once it has.
let typed = "";

const keepTyped = (event) => {
  if (!event.isTrusted || event.key.length !== 1 || event.ctrlKey || event.metaKey || event.altKey)
    return;
  if (typed || event.key === "/") typed += event.key;
};

// Dispatches a key press, and returns whether the playground handled it.
const take = (key) =>
  !document.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }));

const FRAME_MS = 16;

// Opens the search, trying again until the playground takes the key, and then types the text.
const handOver = () => {
  if (typed && !take("/")) return setTimeout(handOver, FRAME_MS);
  removeEventListener("keydown", keepTyped);
  for (const key of typed.slice(1)) take(key);
};

if (isPage) {
  addEventListener("keydown", keepTyped);
  addEventListener("raftworks:ready", handOver, { once: true });
}

// The options of the request that <link rel="preload"> in index.html makes. With `crossorigin` on
// the link and the default options here, Safari would download the module twice.
const AS_PRELOADED = { mode: "no-cors", credentials: "include" };

const FIRST_RETRY_MS = 500;
const MAX_RETRY_MS = 4000;

// Downloads a file. Network and server errors are retried with exponential backoff.
async function download(name, { options, onRetry }) {
  const url = new URL(name, import.meta.url);
  for (let delayMs = FIRST_RETRY_MS; ; delayMs = Math.min(delayMs * 2, MAX_RETRY_MS)) {
    const response = await fetch(url, options).catch(() => null);
    if (response?.status >= 400 && response.status < 500)
      throw new Error(`${url}: HTTP ${response.status}`);
    const bytes = response?.ok && (await response.arrayBuffer().catch(() => null));
    if (bytes) return bytes;

    // Only the default options can follow a redirect to another origin.
    options = {};
    onRetry?.();
    document.getElementById("boot")?.classList.add("retrying");
    say("The simulator could not be loaded. Check your connection. Retrying…");
    await new Promise((resolve) => setTimeout(resolve, delayMs));
  }
}

// Returns whether the module's script was unreachable at first, and has now been downloaded.
async function waitForScript() {
  let wasUnreachable = false;
  try {
    await download("raftworks-web.js", { onRetry: () => (wasUnreachable = true) });
  } catch {
    return false;
  }
  return wasUnreachable;
}

async function boot() {
  if (typeof WebAssembly !== "object") {
    say("The playground requires WebAssembly, which this browser does not support.");
    return;
  }

  try {
    const [bytes, program] = await Promise.all([
      download("raftworks-web_bg.wasm", { options: isPage ? AS_PRELOADED : {} }),
      import("./raftworks-web.js"),
    ]);
    await program.default({ module_or_path: bytes });
  } catch (error) {
    // Browsers do not retry a failed import, so the page reloads once the script is reachable
    // again. In an embed, the element does that.
    if (isPage) {
      const wasUnreachable = await waitForScript();
      if (wasUnreachable) return location.reload();
      addEventListener("online", () => location.reload(), { once: true });
    }

    // The guard reports panics.
    if (!window.raftworksGuard?.isDown()) {
      say("The simulator could not be loaded. Check the connection and reload the page.");
    }
    throw error;
  }
}

// `cargo xtask build` replaces this with a hash of the modules.
const BUILD = "build-unknown";
let isCheckingVersion = false;

// Reloads the page if the host now has another build. The URL restores the run.
async function reloadIfOutdated({ type }) {
  if (isCheckingVersion) return;
  isCheckingVersion = true;

  try {
    const response = await fetch(import.meta.url, { cache: "no-store" });
    if (!response.ok || (await response.text()).includes(BUILD)) return;

    // A reload alone would take the old scripts and styles from the HTTP cache.
    const files = new Set(performance.getEntriesByType("resource").map(({ name }) => name));
    await Promise.allSettled(
      [...files].map(async (url) => (await fetch(url, { cache: "reload" })).blob()),
    );

    // The URL follows a change of tab with a delay.
    if (type === "raftworks:build" && !location.hash.includes("tab=build"))
      history.replaceState(null, "", "#tab=build");
    location.reload();
  } catch {
    // The connection is lost, which the playground reports itself.
  } finally {
    isCheckingVersion = false;
  }
}

// After a deployment, the modules that this page has not loaded yet are gone, and a new worker of
// the Build tab would run another version than the page.
if (isPage) {
  addEventListener("raftworks:retry", reloadIfOutdated);
  addEventListener("raftworks:build", reloadIfOutdated);
}

boot();
