// Saves a version, one at a time. The files of an interrupted download stay for the next one.

import { downloadFile, MismatchError, MissingError } from "./network.js";
import { deleteVersion, markComplete, openVersion, readFile, writeFile } from "./storage.js";

/** @typedef {import("./network.js").FileList} FileList */
/** @typedef {{cause: "storage" | "host" | "network", detail: string}} Failure */

/** Number of parallel requests. It leaves some of a browser's six connections to the page. */
const PARALLEL_DOWNLOADS = 4;

/** The download of one version. */
export class Saving {
  /** The share of the bytes that are stored, from 0 to 1. */
  progress = 0;
  isRunning = true;
  /** @type {Failure | null} */
  failure = null;
  #abort = new AbortController();

  /**
   * @param {FileList} list
   * @param {Saving | null} previous The download that this one replaces.
   */
  constructor(list, previous) {
    this.list = list;
    /** Resolves when nothing is written anymore. It never rejects. */
    this.done = this.#run(previous);
  }

  /** @returns {Promise<void>} */
  cancel() {
    this.#abort.abort();
    return this.done;
  }

  /** @param {Saving | null} previous */
  async #run(previous) {
    await previous?.cancel();
    const queue = Object.keys(this.list.files);
    await Promise.all(Array.from({ length: PARALLEL_DOWNLOADS }, () => this.#saveFiles(queue)));

    if (!this.#abort.signal.aborted)
      await markComplete(this.list).catch((error) => (this.failure = failureOf(error)));
    // The files that did fit would keep the playground from saving the user's work.
    if (this.failure?.cause === "storage") await deleteVersion(this.list.version).catch(() => {});
    if (this.failure) await openVersion(this.list.version).catch(() => {});
    this.isRunning = false;
  }

  /** @param {string[]} queue */
  async #saveFiles(queue) {
    const { list } = this;
    const { signal } = this.#abort;
    const totalBytes = Object.values(list.files).reduce((sum, { bytes }) => sum + bytes, 0);

    try {
      for (let path = queue.pop(); path && !signal.aborted; path = queue.pop()) {
        if (!(await readFile(list.version, path)))
          await writeFile(list.version, path, await downloadFile(list, path, { signal }));
        this.progress += list.files[path].bytes / totalBytes;
      }
    } catch (error) {
      if (!signal.aborted) this.failure = failureOf(error);
      this.#abort.abort();
    }
  }
}

/**
 * Classifies the error of a download or of a write.
 * @param {unknown} error
 * @returns {Failure}
 */
export function failureOf(error) {
  if (error instanceof MissingError || error instanceof MismatchError)
    return { cause: "host", detail: error.message };

  // Browsers do not agree on the name of the error for a full disk.
  const isStorage = error instanceof DOMException && !/Abort|Network/.test(error.name);
  return { cause: isStorage ? "storage" : "network", detail: String(error) };
}
