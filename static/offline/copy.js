// The page's end of the offline copy: registers the service worker, and sends it commands.

/** @typedef {import("../offline-worker/main.js").Command} Command */
/** @typedef {import("../offline-worker/main.js").Status} Status */

const FOLDER = new URL("../../", import.meta.url).href;
const WORKER_URL = `${FOLDER}offline-worker.js`;
const START_TIMEOUT_MS = 15_000;
const PROBE_BYTES = 65_536;
/** Unique, because another tab may probe at the same time. */
const PROBE_CACHE = `raftworks-probe ${Math.random()}`;

/** @type {Status} */
export const NO_COPY = {
  isSaved: false,
  isPartial: false,
  isOutdated: false,
  hasBuild: false,
  progress: null,
  failure: null,
};

/** A reason that this page can have no copy. The message is a sentence for the user. */
export class UnavailableError extends Error {}

/** The browser has no room for the worker's script. */
export class StorageError extends Error {}

const BLOCKED =
  "This browser does not allow a service worker here, which the offline copy needs. Leave private browsing, or allow this site to store data.";

/** Returns the registration for exactly this folder. A folder above it may have one too. */
async function findRegistration() {
  if (location.protocol === "file:")
    throw new UnavailableError("Browsers keep no offline copy of a page that is opened as a file.");
  if (!isSecureContext)
    throw new UnavailableError(
      "Browsers keep an offline copy only of a site that uses HTTPS or runs on localhost.",
    );
  if (parent !== window)
    throw new UnavailableError("A frame has no offline copy. Open the playground in its own tab.");

  const registration = await Promise.resolve()
    .then(() => navigator.serviceWorker.getRegistration(FOLDER))
    .catch(() => Promise.reject(new UnavailableError(BLOCKED)));
  if (registration?.scope !== FOLDER) return null;

  const worker = registration.active ?? registration.waiting ?? registration.installing;
  if (worker && worker.scriptURL !== WORKER_URL)
    throw new UnavailableError(
      "This folder of the site has another service worker, which the offline copy would replace.",
    );
  return registration;
}

/** Registers the worker, and waits until it is active. */
export async function startWorker() {
  await findRegistration();
  if (!(await hasRoom().catch(() => false))) throw new StorageError();

  const timeout = new Promise((_, reject) =>
    setTimeout(reject, START_TIMEOUT_MS, new Error("The worker did not start.")),
  );
  await Promise.race([register(), timeout]);
}

/**
 * Returns whether a file that is larger than the worker's script can be stored. At its quota,
 * Firefox stores that script empty, and starts a worker that never answers.
 */
async function hasRoom() {
  const noise = crypto.getRandomValues(new Uint8Array(PROBE_BYTES));
  const cache = await caches.open(PROBE_CACHE);
  try {
    await cache.put(WORKER_URL, new Response(noise));
    const stored = await (await cache.match(WORKER_URL))?.blob();
    return stored?.size === PROBE_BYTES;
  } finally {
    await cache.delete(WORKER_URL);
    await caches.delete(PROBE_CACHE);
  }
}

async function register() {
  const registration = await navigator.serviceWorker.register(WORKER_URL).catch((error) => {
    // A failed download of the script is a TypeError.
    throw error instanceof TypeError ? error : new UnavailableError(BLOCKED);
  });

  const worker = registration.active ?? registration.waiting ?? registration.installing;
  while (worker?.state !== "activated") {
    if (!worker || worker.state === "redundant") throw new Error("The worker did not start.");
    await new Promise((resolve) => worker.addEventListener("statechange", resolve, { once: true }));
  }
}

/**
 * Sends a command to the worker, and returns the status after it.
 * @param {Command} command
 * @returns {Promise<Status>}
 */
export async function send(command) {
  const worker = (await findRegistration())?.active;
  if (!worker) return NO_COPY;

  const { port1, port2 } = new MessageChannel();
  worker.postMessage(command, [port2]);
  return new Promise((resolve) => {
    port1.onmessage = ({ data }) => resolve(data);
    // A worker that has been replaced or removed never answers.
    worker.addEventListener("statechange", () => {
      if (worker.state === "redundant") resolve(send({ ...command, command: "status" }));
    });
  });
}
