// Downloads the list of a version's files, and the files themselves.

/**
 * The files of one version of the site, which the build writes to `offline.json`.
 * @typedef {object} FileList
 * @property {string} version A hash of all files.
 * @property {Record<string, {hash: string, bytes: number}>} files By their path in the folder.
 * @property {string[]} startup The files without which the playground cannot start.
 */

/** The site's folder. */
export const FOLDER = new URL(".", location.href).href;
export const LIST_PATH = "offline.json";

/** Matches the start of a path in a build folder, whose files never change. */
export const BUILD_FOLDER = /^build-[\da-f]{16}(?=\/)/;

/** Time without data after which a download counts as failed. */
const STALL_MS = 15_000;
/** Headers that describe one transfer, and not the file. */
const TRANSFER_HEADERS = ["Content-Encoding", "Content-Length", "Vary"];

/** A file that the host does not have. */
export class MissingError extends Error {}

/** A file whose content is not the listed one. */
export class MismatchError extends Error {}

/** @typedef {{stallMs?: number, signal?: AbortSignal, redirect?: RequestRedirect}} DownloadOptions */

/**
 * Downloads the list of the host's current version.
 * @returns {Promise<FileList>}
 */
export async function downloadList() {
  // A redirect to another host, or to a sign-in, would fail like a lost connection.
  const { body } = await download(LIST_PATH, { redirect: "manual" });
  // Servers for single-page apps answer a missing path with the app itself.
  const list = await new Response(body).json().catch(() => null);
  if (!list?.version || !list.files || !list.startup)
    throw new MissingError(`${LIST_PATH} is missing`);
  return list;
}

/**
 * Returns the name of a version's build folder.
 * @param {FileList} list
 */
export const buildOf = ({ files }) =>
  Object.keys(files)
    .map((path) => BUILD_FOLDER.exec(path)?.[0])
    .find(Boolean);

/**
 * Downloads a file, and rejects unless it is the one in `list`.
 * @param {FileList} list
 * @param {string} path
 * @param {DownloadOptions} [options]
 */
export async function downloadFile(list, path, options = {}) {
  const { body, headers } = await download(path, options);
  // Hosts rewrite the links of a page, or add a script. It still names its build.
  const isListed =
    (await hashOf(body)) === list.files[path].hash ||
    (path.endsWith(".html") && new TextDecoder().decode(body).includes(`${buildOf(list)}`));
  if (!isListed) throw new MismatchError(`${path} differs from ${LIST_PATH}`);

  // The host's security headers stay.
  for (const name of TRANSFER_HEADERS) headers.delete(name);
  // Browsers refuse to navigate to a response that was redirected, so this is a new one.
  return new Response(body, { headers });
}

/**
 * Downloads a file past the HTTP cache, and replaces the copy there.
 * @param {string} path
 * @param {DownloadOptions} options
 */
async function download(path, { stallMs = STALL_MS, signal, redirect }) {
  signal?.throwIfAborted();
  const request = new AbortController();
  const abort = () => request.abort();
  signal?.addEventListener("abort", abort);
  let timer = setTimeout(abort, stallMs);

  try {
    const options = { redirect, signal: request.signal };
    const response = await fetch(FOLDER + path, { cache: "reload", ...options });
    if (response.type === "opaqueredirect") throw new MissingError(`${path} is redirected`);
    if (response.status >= 400 && response.status < 500)
      throw new MissingError(`${path} is unavailable (HTTP ${response.status})`);
    if (!response.ok || !response.body) throw new Error(`${path}: HTTP ${response.status}`);

    const chunks = [];
    const reader = response.body.getReader();
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      chunks.push(chunk.value);
      clearTimeout(timer);
      timer = setTimeout(abort, stallMs);
    }
    return { body: await new Blob(chunks).arrayBuffer(), headers: new Headers(response.headers) };
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
  }
}

/**
 * Returns the first 64 bits of the SHA-256 hash, in hexadecimal.
 * @param {ArrayBuffer} bytes
 */
async function hashOf(bytes) {
  const digest = await crypto.subtle.digest("SHA-256", bytes);
  return new DataView(digest).getBigUint64(0).toString(16).padStart(16, "0");
}

/**
 * Resolves like `promise`, or to null after `timeoutMs`.
 * @template T
 * @param {number} timeoutMs
 * @param {Promise<T>} promise
 * @returns {Promise<T | null>}
 */
export const within = (timeoutMs, promise) =>
  Promise.race([promise, new Promise((resolve) => setTimeout(resolve, timeoutMs, null))]);
