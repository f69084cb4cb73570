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
const handOver = () => {
  if (typed && !take("/")) return setTimeout(handOver, 16);
  removeEventListener("keydown", keepTyped);
  for (const key of typed.slice(1)) take(key);
};
if (isPage) {
  addEventListener("keydown", keepTyped);
  addEventListener("raftworks:ready", handOver, { once: true });
}

// Downloads a file. Network and server errors are retried with exponential backoff.
async function download(name, onRetry = () => {}) {
  const url = new URL(name, import.meta.url);
  for (let delayMs = 500; ; delayMs = Math.min(delayMs * 2, 4000)) {
    const response = await fetch(url).catch(() => null);
    if (response?.status >= 400 && response.status < 500)
      throw new Error(`${url}: HTTP ${response.status}`);
    const bytes = response?.ok && (await response.arrayBuffer().catch(() => null));
    if (bytes) return bytes;
    onRetry();
    document.getElementById("boot")?.classList.add("retrying");
    say("The simulator could not be loaded. Check your connection. Retrying…");
    await new Promise((resolve) => setTimeout(resolve, delayMs));
  }
}

async function boot() {
  if (typeof WebAssembly !== "object") {
    say("The playground requires WebAssembly, which this browser does not support.");
    return;
  }
  try {
    const [bytes, program] = await Promise.all([
      download("raftworks-web_bg.wasm"),
      import("./raftworks-web.js"),
    ]);
    await program.default({ module_or_path: bytes });
  } catch (error) {
    // Browsers do not retry a failed import, so the page reloads once the script is reachable
    // again. In an embed, the element does that.
    if (isPage) {
      let wasUnreachable = false;
      await download("raftworks-web.js", () => (wasUnreachable = true)).catch(
        () => (wasUnreachable = false),
      );
      if (wasUnreachable) return location.reload();
      addEventListener("online", () => location.reload(), { once: true });
    }
    // The guard reports panics.
    if (!window.raftworksGuard?.isDown()) {
      say("The simulator could not be loaded. Check the connection and reload the page.");
    }
    throw error;
  }
  await keep();
}

const serviceWorker = isPage && window === window.top ? navigator.serviceWorker : undefined;

// Once a newer version has taken over, the files that this one has not loaded yet are gone. The
// page then reloads when it needs one. The Build tab loads files for each worker that it starts, so
// it postpones the update until the playground is closed.
const isAtBuild = () => location.hash.includes("tab=build");
let usesBuild = isAtBuild();
if (serviceWorker?.controller) {
  serviceWorker.addEventListener("controllerchange", () => {
    offerUpdate();
    addEventListener("raftworks:retry", () => location.reload());
    addEventListener("raftworks:build", () => {
      // The URL is updated with a delay.
      if (!isAtBuild()) history.replaceState(null, "", "#tab=build");
      location.reload();
    });
  });
}
addEventListener("raftworks:build", () => {
  usesBuild = true;
  serviceWorker?.ready.then(({ active }) => active?.postMessage("build"));
});

// Tells the user that this page is outdated. Reloading without asking would interrupt their run.
function offerUpdate() {
  if (document.querySelector(".status-bar.update")) return;
  const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
  const bar = create("div", { className: "status-bar update", role: "alert" });
  bar.appendChild(create("p")).append(
    create("span", { textContent: "A new version is available." }),
    create("button", {
      id: "load-update",
      type: "button",
      textContent: "Reload",
      onclick: loadUpdate,
    }),
    create("button", {
      type: "button",
      textContent: "Later",
      onclick: () => bar.replaceChildren(),
    }),
  );
  document.body.append(bar);
}

async function loadUpdate() {
  const waiting = (await serviceWorker.getRegistration())?.waiting;
  if (!waiting) return location.reload();
  // A reload alone does not activate an update that the Build tab has postponed.
  serviceWorker.addEventListener("controllerchange", () => location.reload());
  waiting.postMessage("loaded");
}

// Offers an update that is installed, whether or not it may take over.
function watchForUpdate(registration) {
  const check = () => registration.waiting && offerUpdate();
  const watch = () => registration.installing?.addEventListener("statechange", check);
  registration.addEventListener("updatefound", watch);
  watch();
  check();
}

// Registers the service worker, which makes the playground (but not embeds) work offline.
// A newer version takes over only after this one has loaded, and serves the next visit.
async function keep() {
  if (!serviceWorker) return;
  try {
    const registration = await serviceWorker.register("offline.js");
    const goOn = () =>
      usesBuild || (registration.installing ?? registration.waiting)?.postMessage("loaded");
    registration.addEventListener("updatefound", goOn);
    goOn();
    // On a first visit there is no cached version to update.
    if (!serviceWorker.controller) return;
    watchForUpdate(registration);
    await registration.update();
  } catch {
    // The playground still works online without the service worker.
  }
}

boot();
