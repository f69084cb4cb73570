// Downloads and starts the WebAssembly module, and reports failures. It is a separate file
// because the Content Security Policy forbids inline scripts.

const say = (text) => {
  const status = document.getElementById("boot");
  // An embed loads in silence, but its failure is spoken.
  status?.setAttribute("role", "status");
  status?.replaceChildren(text);
  status?.classList.add("is-problem");
};

const isPage = document.getElementById("app")?.dataset.mode === "page";

// Search text that is typed before the module has loaded is handed over once it has.
let typed = "";

const keepTyped = (event) => {
  // Windows reports AltGr, which some layouts need for the slash, as Ctrl+Alt.
  const hasControl = event.metaKey || (event.ctrlKey && !event.altKey);
  if (!event.isTrusted || event.key.length !== 1 || hasControl) return;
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

// A failure whose message names the file.
class FileError extends Error {}

// Downloads a file. Network and server errors are retried with exponential backoff.
async function download(name, { options, onRetry }) {
  const url = new URL(name, import.meta.url);
  for (let delayMs = FIRST_RETRY_MS; ; delayMs = Math.min(delayMs * 2, MAX_RETRY_MS)) {
    const response = await fetch(url, options).catch(() => null);
    const status = response?.status;
    if (status >= 400 && status < 500)
      throw new FileError(
        `${url} is ${status === 404 ? "missing" : "unavailable"} (HTTP ${status}).`,
      );
    // Servers for single-page apps answer a missing path with the app itself.
    if (
      response?.ok &&
      name.endsWith(".js") &&
      !/script/i.test(response.headers.get("Content-Type"))
    )
      throw new FileError(`${url} is missing, or is not served as JavaScript.`);
    const bytes = response?.ok && (await response.arrayBuffer().catch(() => null));
    if (bytes) return bytes;

    // Only the default options can follow a redirect to another origin.
    options = {};
    onRetry?.(url);
    document.getElementById("boot")?.classList.add("retrying");
    say("The simulator could not be loaded. Check your connection. Retrying…");
    await new Promise((resolve) => setTimeout(resolve, delayMs));
  }
}

// Downloads the module's script and those that it imports, such as the loader of the lazy modules.
async function downloadScripts(onRetry) {
  const script = new TextDecoder().decode(await download("raftworks-web.js", { onRetry }));
  for (const [, name] of script.matchAll(/\bfrom\s*["']\.\/(.+?)["']/g))
    await download(name, { onRetry });
}

// Imports the module's script. A browser's error names that script even if one of its imports has
// failed, so each file is then downloaded on its own.
async function importProgram() {
  try {
    return await import("./raftworks-web.js");
  } catch (error) {
    let wasUnreachable = false;
    await downloadScripts((url) => {
      // In an embed, the element retries.
      if (!isPage) throw new FileError(`${url} is unreachable. Check the connection.`);
      wasUnreachable = true;
    });
    if (!wasUnreachable) throw error;

    // Browsers do not retry a failed import. The promise lasts until the page has unloaded.
    return new Promise(() => location.reload());
  }
}

// The files have arrived, but do not run. Browsers throw different errors for each of these causes.
const CAUSES =
  "The browser may be too old, a security setting may block WebAssembly, or a download may be damaged. Reload the page, or try a newer browser.";

async function boot() {
  try {
    if (typeof WebAssembly !== "object") throw new Error("WebAssembly is not available.");

    const [bytes, program] = await Promise.all([
      download("raftworks-web_bg.wasm", { options: isPage ? AS_PRELOADED : {} }),
      importProgram(),
    ]);
    await program.default({ module_or_path: bytes });
  } catch (error) {
    // reload.js checks whether a deployment has removed the files.
    dispatchEvent(new Event("raftworks:retry"));
    if (isPage) addEventListener("online", () => location.reload(), { once: true });

    // The guard reports panics.
    if (!window.raftworksGuard?.isDown())
      say(
        `The simulator could not be loaded. ${error instanceof FileError ? error.message : CAUSES}`,
      );
    throw error;
  }
}

// Browsers do not retry a failed import, so each failure changes the URL.
let offlineUrl = "./offline/dialog.js?";

async function useOffline() {
  try {
    (await import(offlineUrl)).open();
  } catch {
    offlineUrl += "1";
    const detail = () => alert("The offline copy could not be loaded. Check your connection.");
    dispatchEvent(new CustomEvent("raftworks:retry", { detail }));
  }
}

// The controller may belong to a folder above this one.
async function connectOfflineCopy() {
  const worker = new URL("../offline-worker.js", import.meta.url).href;
  if (navigator.serviceWorker.controller?.scriptURL === worker)
    (await import(offlineUrl)).connect();
}

boot();

if (isPage) {
  addEventListener("raftworks:offline", useOffline);
  // A frame has no copy, and reading `serviceWorker` throws in a sandboxed one.
  if (parent === window && navigator.serviceWorker) {
    navigator.serviceWorker.oncontrollerchange = connectOfflineCopy;
    connectOfflineCopy();
  }
}
