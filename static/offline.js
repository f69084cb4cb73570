// Service worker that caches the files of one build, so that the playground works offline after the
// first visit. Embeds and their host pages bypass the cache.
//
// `cargo xtask build` fills in the two constants below. If they are empty, as in development, the
// worker deletes all of its caches and unregisters itself.
const VERSION = "";
const FILES = {};

const PREFIX = "raftworks ";
const CACHE = PREFIX + VERSION;
const ROOT = new URL("./", self.location.href).href;

// Converts a URL to the form of the keys of `FILES`.
const cacheKey = (url) => {
  const path = url.split(/[?#]/)[0];
  const name = path.startsWith(ROOT) ? path.slice(ROOT.length) : "elsewhere/";
  return name === "index.html" ? "./" : name || "./";
};

self.addEventListener("install", (event) => {
  // If a file fails its integrity check, for example during a deployment, the installation fails
  // and the previous version stays active. HTML files have no hash because hosts may modify them.
  const requests = Object.entries(FILES).map(([name, integrity]) =>
    new Request(name, integrity ? { cache: "no-cache", integrity } : { cache: "no-cache" }));
  event.waitUntil(caches.open(CACHE).then((cache) => cache.addAll(requests)));
});

// The playground sends a message once it has loaded all of its files. Activating any earlier could
// mix files from two versions.
self.addEventListener("message", () => self.skipWaiting());

self.addEventListener("activate", (event) => event.waitUntil(activate()));

async function activate() {
  const names = await caches.keys();
  const stale = names.filter((name) => name.startsWith(PREFIX) && (name !== CACHE || !VERSION));
  await Promise.all(stale.map((name) => caches.delete(name)));
  if (!VERSION) await self.registration.unregister();
}

self.addEventListener("fetch", (event) => {
  if (event.request.method === "GET" && cacheKey(event.request.url) in FILES) {
    event.respondWith(respond(event));
  }
});

async function respond({ request, clientId }) {
  if (request.mode !== "navigate") {
    const client = clientId && (await self.clients.get(clientId));
    if (!client || cacheKey(client.url) !== "./") return fetch(request);
  }
  const cache = await caches.open(CACHE);
  return (await cache.match(cacheKey(request.url))) ?? fetch(request);
}
