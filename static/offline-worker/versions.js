// Chooses the version of a page, and keeps the copy up to date.

import { downloadFile, MismatchError, MissingError, within } from "./network.js";
import { Saving } from "./saving.js";
import {
  completeLists,
  deleteCaches,
  openVersion,
  readFile,
  savedList,
  writeFile,
} from "./storage.js";

/** @typedef {import("./network.js").FileList} FileList */

/** Time for which a load waits for a silent network before it takes the saved version. */
export const LOAD_TIMEOUT_MS = 3000;

/** Number of complete versions that stay: the current one, and the previous one for open tabs. */
const KEPT_VERSIONS = 2;

/** Stands for the version of a host that has no list. */
const UNLISTED = "unlisted";

/** The latest download since this worker has started. */
export const latest = { saving: /** @type {Saving | null} */ (null) };

/**
 * Saves the host's version. Unused versions are deleted before, to make room, and afterwards.
 * @param {FileList} list
 * @param {() => boolean} isWanted Whether the user still has a copy.
 */
export async function update(list, isWanted) {
  const keptVersions = async () => {
    const recent = (await completeLists()).slice(0, KEPT_VERSIONS);
    return [list, latest.saving?.list, ...recent].map((kept) => kept?.version);
  };

  await deleteCaches(keptVersions);
  if (!isWanted()) return;
  await saveVersion(list);
  await deleteCaches(keptVersions);
}

/**
 * Saves a version, unless it is the saved one.
 * @param {FileList} list
 */
async function saveVersion(list) {
  const isSaved = (await savedList())?.version === list.version;
  const previous = latest.saving;
  if (isSaved) {
    // The host may have returned to the saved version.
    latest.saving = null;
    return previous?.cancel();
  }

  if (previous?.isRunning && previous.list.version === list.version) return previous.done;
  latest.saving = new Saving(list, previous);
  return latest.saving.done;
}

/**
 * Returns the host's version of a page if that is not the saved one, and if it can start. It runs
 * before it is saved, so that a failure to save it holds nobody back.
 * @param {Request} request
 * @param {string} path
 * @param {FileList} saved
 * @param {Promise<FileList>} hosted The download of the host's list.
 * @returns {Promise<Response | null>}
 */
export async function newerPage(request, path, saved, hosted) {
  let list;
  try {
    list = await within(LOAD_TIMEOUT_MS, hosted);
  } catch (error) {
    // A host without a list may still have a newer site.
    const page = error instanceof MissingError ? await fromHost(request) : null;
    if (page) await openVersion(UNLISTED).catch(() => {});
    return page;
  }
  if (!list || list.version === saved.version) return null;

  await openVersion(list.version).catch(() => {});
  if (!Object.hasOwn(list.files, path)) return fromHost(request);
  try {
    const paths = [...new Set([path, ...list.startup])];
    const [page] = await Promise.all(paths.map((file) => prefetch(list, file)));
    return page;
  } catch (error) {
    // The host may rewrite its scripts, and then no list will ever match.
    return error instanceof MismatchError ? fromHost(request) : null;
  }
}

/**
 * Returns the host's current response, or null if it has an error or cannot be reached.
 * @param {Request} request
 */
export async function fromHost(request) {
  // The HTTP cache may have a page whose build is neither on the host nor in the copy.
  const response = await fetch(request, { cache: "no-cache" }).catch(() => null);
  return response && response.status < 400 ? response : null;
}

/**
 * @param {FileList} list
 * @param {string} path
 */
async function prefetch(list, path) {
  const stored = await readFile(list.version, path).catch(() => undefined);
  if (stored) return stored;

  const response = await downloadFile(list, path, { stallMs: 2 * LOAD_TIMEOUT_MS });
  // With full storage, the page downloads the file again.
  await writeFile(list.version, path, response.clone()).catch(() => {});
  return response;
}
