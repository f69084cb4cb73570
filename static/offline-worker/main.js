// The service worker behind "Use offline". The build joins this folder into `offline-worker.js`.
//
// A page names the files of its build by their folder, so the worker decides only which page loads:
// the host's if that can start, and else the saved one. A file in a build folder comes from any
// version that has it. Every other file comes from the host, or else from the saved version.
//
// For example, a tab runs version A when the host deploys B. A second tab finds B's list, runs B,
// and has it saved. The first tab still gets its lazy modules from A, which is deleted once the next
// version after B is saved.

/// <reference lib="webworker" />

import { BUILD_FOLDER, buildOf, downloadList, FOLDER, MissingError, within } from "./network.js";
import { notSavedPage } from "./not-saved.js";
import { failureOf } from "./saving.js";
import { completeLists, deleteCaches, readFile, savedList, storedVersions } from "./storage.js";
import { fromHost, latest, LOAD_TIMEOUT_MS, newerPage, update } from "./versions.js";

/** @typedef {import("./network.js").FileList} FileList */

/**
 * A message from `offline/dialog.js`. `build` names that page's build folder.
 * @typedef {{command: "status" | "save" | "remove", build: string}} Command
 */

/**
 * The response to a command.
 * @typedef {object} Status
 * @property {boolean} isSaved Whether a version is complete.
 * @property {boolean} isPartial Whether a first download has left files, but did not finish.
 * @property {boolean} isOutdated Whether the host has had another version since, which is not saved.
 * @property {boolean} hasBuild Whether the copy has the build of the page that asks.
 * @property {number | null} progress The share that a running download has saved.
 * @property {import("./saving.js").Failure | null} failure The reason that the last one failed.
 */

const worker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (self));
/** Time for which files come from the copy at once after the host has left a request unanswered. */
const SILENCE_MS = 30_000;

/** Whether the user has removed the copy. Open pages keep this worker until they close. */
let isRemoved = false;
/** The time at which the host has last left a request unanswered. */
let silentAt = -Infinity;

worker.addEventListener("install", () => worker.skipWaiting());

worker.addEventListener("fetch", (event) => {
  const { request } = event;
  if (isRemoved || request.method !== "GET" || !request.url.startsWith(FOLDER)) return;

  const path = new URL(request.url).pathname.slice(new URL(FOLDER).pathname.length);
  if (request.destination === "document") event.respondWith(loadPage(event, path));
  else if (BUILD_FOLDER.test(path)) event.respondWith(loadBuildFile(request, path));
  else event.respondWith(loadOtherFile(request, path));
});

worker.addEventListener("message", (event) => event.waitUntil(answer(event)));

/**
 * @param {FetchEvent} event
 * @param {string} path
 */
async function loadPage(event, path) {
  const saved = await savedList().catch(() => undefined);
  const page = saved && findFile(saved, path);
  if (!saved || !page) return loadUnsavedPage(event.request, !!saved);

  // Relative links need the slash.
  if (page === `${path}/index.html`) {
    const { search, hash } = new URL(event.request.url);
    return Response.redirect(`${FOLDER}${path}/${search}${hash}`);
  }

  const hosted = downloadList();
  const newer = newerPage(event.request, page, saved, hosted);
  // A list that arrives too late for this load still updates the copy for the next one.
  event.waitUntil(newer.then(() => hosted.then(save, () => {})));
  return (await newer) ?? (await readFile(saved.version, page)) ?? fetch(event.request);
}

/**
 * Returns the file for an address, which may lack `index.html` or `.html`.
 * @param {FileList} list
 * @param {string} path
 */
function findFile(list, path) {
  const isFolder = path === "" || path.endsWith("/");
  const names = isFolder ? [`${path}index.html`] : [path, `${path}.html`, `${path}/index.html`];
  return names.find((name) => Object.hasOwn(list.files, name));
}

/**
 * @param {Request} request
 * @param {boolean} hasCopy
 */
async function loadUnsavedPage(request, hasCopy) {
  try {
    const page = fetch(request);
    if (await within(LOAD_TIMEOUT_MS, page)) return await page;

    // A page may take its time, as long as the host answers another request.
    const probe = downloadList().catch((error) => error instanceof MissingError);
    if (await within(2 * LOAD_TIMEOUT_MS, Promise.race([page, probe]))) return await page;
  } catch {
    // The host is unreachable.
  }
  return notSavedPage(hasCopy);
}

/**
 * @param {Request} request
 * @param {string} path
 */
async function loadBuildFile(request, path) {
  const versions = await storedVersions().catch(() => []);
  for (const version of versions) {
    const stored = await readFile(version, path).catch(() => undefined);
    if (stored) return stored;
  }
  return fetch(request).catch(() => Response.error());
}

/**
 * Loads a file whose address is the same in every version, such as the player's page.
 * @param {Request} request
 * @param {string} path
 */
async function loadOtherFile(request, path) {
  const saved = await savedList().catch(() => undefined);
  const file = saved && findFile(saved, path);
  const stored = saved && file && (await readFile(saved.version, file));
  if (!stored) return fetch(request).catch(() => Response.error());
  if (Date.now() - silentAt < SILENCE_MS) return stored;

  const answered = fromHost(request).then((response) => response ?? stored);
  const response = await within(LOAD_TIMEOUT_MS, answered);
  if (!response) silentAt = Date.now();
  return response ?? stored;
}

/** @param {FileList} list */
function save(list) {
  silentAt = -Infinity;
  return update(list, () => !isRemoved);
}

/** @param {ExtendableMessageEvent} event */
async function answer({ data, ports: [port] }) {
  const { command, build } = /** @type {Command} */ (data);
  let failure = null;

  try {
    if (command === "remove") await remove();
    if (command === "save") {
      isRemoved = false;
      await save(await downloadList());
    }
  } catch (error) {
    failure = failureOf(error);
  }

  const status = await statusOf(build);
  // Tabs that have loaded before the copy was made use it from now on.
  if (status.hasBuild) await worker.clients.claim().catch(() => {});
  port.postMessage({ ...status, failure: failure ?? status.failure });
}

async function remove() {
  isRemoved = true;
  await latest.saving?.cancel();
  latest.saving = null;
  await deleteCaches(async () => []);
  // This waits for the browser's check for a newer worker, which waits for the network.
  await within(LOAD_TIMEOUT_MS, worker.registration.unregister());
}

/**
 * Derives the status from the storage, because browsers stop an idle worker within a minute.
 * @param {string} build
 * @returns {Promise<Status>}
 */
async function statusOf(build) {
  const { isRunning, progress = 0, failure = null } = latest.saving ?? {};
  const versions = await storedVersions();
  const complete = await completeLists();
  const isSaved = complete.length > 0;
  const isUnfinished = !!isRunning || !!failure || versions.length > complete.length;
  return {
    isSaved,
    isPartial: !isSaved && isUnfinished,
    isOutdated: isSaved && isUnfinished,
    hasBuild: isSaved && buildOf(complete[0]) === build,
    progress: isRunning ? progress : null,
    failure,
  };
}
