// Stores the files of each version in a cache of its own. A version's list is stored last, so a
// cache that has its list is complete. Any other cache stands for an update that has not finished.

import { FOLDER, LIST_PATH } from "./network.js";

/** @typedef {import("./network.js").FileList} FileList */
/** @typedef {FileList & {sequence: number}} SavedList A list, numbered in the order of saving. */

/** The start of our caches' names. A URL has no spaces, so no other folder's names match. */
const CACHE_PREFIX = `raftworks-offline ${FOLDER} `;
const VERSION_PREFIX = `${CACHE_PREFIX}version `;

/**
 * Returns the rest of each cache name that starts with `prefix`, oldest first.
 * @param {string} prefix
 */
async function cachesUnder(prefix) {
  const names = await caches.keys();
  return names.filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length));
}

/** Returns the versions that have a cache, complete or not. */
export const storedVersions = () => cachesUnder(VERSION_PREFIX);

/**
 * Creates the cache of a version. Browsers usually do that even if their storage is full.
 * @param {string} version
 */
export const openVersion = (version) => caches.open(VERSION_PREFIX + version);

/**
 * Returns a stored file. An empty one counts as missing, because the site has none.
 * @param {string} version
 * @param {string} path
 */
export async function readFile(version, path) {
  const response = await caches.match(FOLDER + path, { cacheName: VERSION_PREFIX + version });
  const body = await response?.blob();
  return body?.size ? new Response(body, { headers: response?.headers }) : undefined;
}

/**
 * Stores a file, and reads it back: at its quota, Firefox stores an empty one and reports no error.
 * @param {string} version
 * @param {string} path
 * @param {Response} response
 */
export async function writeFile(version, path, response) {
  const body = await response.blob();
  const cache = await openVersion(version);
  // Browsers do not agree on the error for a full disk, so the check below reports that too.
  await cache.put(FOLDER + path, new Response(body, { headers: response.headers })).catch(() => {});

  const stored = await (await readFile(version, path))?.blob();
  if (stored?.size === body.size) return;
  await cache.delete(FOLDER + path);
  throw new DOMException(`${path} was not stored whole`, "QuotaExceededError");
}

/**
 * Returns the list of a version, if that version is complete.
 * @param {string} version
 * @returns {Promise<SavedList | undefined>}
 */
const readList = async (version) => (await readFile(version, LIST_PATH))?.json();

/** Returns the lists of the complete versions, latest first. A host can return to an earlier one. */
export async function completeLists() {
  const lists = await Promise.all((await storedVersions()).map(readList));
  return lists.filter((list) => list !== undefined).sort((a, b) => b.sequence - a.sequence);
}

/** Returns the list of the version that starts without a connection. */
export const savedList = async () => (await completeLists()).at(0);

/**
 * Makes a version whose files are all stored the saved one.
 * @param {FileList} list
 */
export async function markComplete(list) {
  const sequence = ((await savedList())?.sequence ?? 0) + 1;
  await writeFile(list.version, LIST_PATH, new Response(JSON.stringify({ ...list, sequence })));
}

/** @param {string} version */
export const deleteVersion = (version) => caches.delete(VERSION_PREFIX + version);

/**
 * Deletes the caches of this folder, except those of some versions.
 * @param {() => Promise<(string | undefined)[]>} keptVersions Called once the caches are listed, so
 *   that one which is created meanwhile stays.
 */
export async function deleteCaches(keptVersions) {
  const names = (await cachesUnder(CACHE_PREFIX)).map((name) => CACHE_PREFIX + name);
  const kept = (await keptVersions()).map((version) => VERSION_PREFIX + version);
  for (const name of names) if (!kept.includes(name)) await caches.delete(name);
}
