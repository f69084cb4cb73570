// Service worker that caches the files of one build, so that the playground works offline after the
// first visit. The files of the Build tab are cached only once it has been used. Embeds and their
// host pages bypass the cache.
//
// `cargo xtask build` fills in the three constants below. If they are empty, as in development, the
// worker deletes all of its caches and unregisters itself.
const VERSION = "";
const FILES = {};
const BUILD_FILES = {};

const ROOT = new URL("./", self.location.href).href;
// All copies of the playground on an origin share its caches, and each must delete only its own.
const PREFIX = `raftworks ${ROOT} `;
const CACHE = PREFIX + VERSION;

// Converts a URL to the form of the keys of `FILES`.
const cacheKey = (url) => {
  const path = url.split(/[?#]/)[0];
  const name = path.startsWith(ROOT) ? path.slice(ROOT.length) : "elsewhere/";
  return name === "index.html" ? "./" : name || "./";
};

// Returns a request for this version of a file. HTML files have no hash because hosts may modify
// them.
const requestFor = (name) =>
  new Request(name, { cache: "no-cache", integrity: FILES[name] ?? BUILD_FILES[name] });

// Adds the files that are not cached yet, either all of them or none.
async function store(files) {
  const cache = await caches.open(CACHE);
  const cached = (await cache.keys()).map(({ url }) => cacheKey(url));
  await cache.addAll(
    Object.keys(files)
      .filter((name) => !cached.includes(name))
      .map(requestFor),
  );
}

self.addEventListener("install", (event) => event.waitUntil(install()));

// If a file fails its integrity check, for example during a deployment, the installation fails and
// the previous version stays active.
async function install() {
  const earlier = await Promise.all(Object.keys(BUILD_FILES).map((name) => caches.match(name)));
  await store(earlier.some(Boolean) ? { ...FILES, ...BUILD_FILES } : FILES);
}

// The playground sends "loaded" once it has loaded all of its files. Activating any earlier could
// mix files from two versions. It sends "build" whenever the Build tab needs its files.
self.addEventListener("message", (event) => {
  if (event.data === "build") event.waitUntil(store(BUILD_FILES).catch(update));
  else self.skipWaiting();
});

// Switches to a newer version, if there is one: the host no longer has the files of this one.
async function update() {
  await self.registration.update().catch(() => {});
  (self.registration.installing ?? self.registration.waiting)?.postMessage("loaded");
}

self.addEventListener("activate", (event) => event.waitUntil(activate()));

async function activate() {
  const names = await caches.keys();
  const stale = names.filter((name) => name.startsWith(PREFIX) && (name !== CACHE || !VERSION));
  await Promise.all(stale.map((name) => caches.delete(name)));
  if (!VERSION) await self.registration.unregister();
}

self.addEventListener("fetch", (event) => {
  const name = cacheKey(event.request.url);
  if (event.request.method === "GET" && (name in FILES || name in BUILD_FILES)) {
    event.respondWith(respond(event, name));
  }
});

async function respond({ request, clientId }, name) {
  // Only the playground starts Web Workers, and only it loads the files of the Build tab.
  if (request.mode !== "navigate" && name !== "worker.js" && !(name in BUILD_FILES)) {
    const client = clientId && (await self.clients.get(clientId));
    if (!client || !["./", "worker.js"].includes(cacheKey(client.url))) return fetch(request);
  }
  const cache = await caches.open(CACHE);
  return (await cache.match(name)) ?? fetch(name in BUILD_FILES ? requestFor(name) : request);
}
