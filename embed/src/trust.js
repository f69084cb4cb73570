// The trust policy of the <raft-playground> element.
//
// The element runs the player (embed.html) in a frame and talks to it with postMessage; the
// other end is embed.js. A player from another origin is untrusted: its frame is sandboxed, and
// its messages can only resize the element, answer calls, fire the events listed below and request
// the WebAssembly modules in the player's build folder.
//
// While the player loads, the element shows a poster: its own children or, for a figure with one
// button, the figure's first picture or its prerendered steps. These are markup in the page, so they
// may contain only shapes, text and the numbers that move them. Their style sheets come only from
// the folder of a trusted player.

import { fetchBytes, readText } from "./downloads.js";
import { DownloadError, hasPlayerScript, REDIRECT_HELP, SETUP_HELP } from "./failures.js";
import { createElement } from "./support.js";

// Kept in a variable because bundlers treat `new URL(…, import.meta.url)` as an asset to bundle.
const SCRIPT_URL = import.meta.url;

export const PLAYER_EVENTS = [
  "ready",
  "play",
  "pause",
  "ended",
  "timeupdate",
  "leaderchange",
  "commit",
  "caption",
  "violation",
  "solved",
];
/**
 * The names in a poster, as `Poster`, `Prerendered` and `Drawing` write them. None of them can
 * run a script, load a file or refer to another element.
 */
const POSTER_ELEMENT = /^(button|code|div|p|span|strong|svg|circle|g|line|path|rect|text|title)$/;
const POSTER_ATTRIBUTE =
  /^(aria-(disabled|hidden|label|live)|class|data-(command|dash|invited|label|move|pause|play|show|skip|state|times)|dir|role|tabindex|title|translate|type|cx|cy|d|display|font-size|height|lengthAdjust|opacity|pathLength|r|rx|stroke-dashoffset|stroke-width|text-anchor|textLength|transform|viewBox|width|x|x1|x2|y|y1|y2)$/;
/** A module's path. Its one folder has a fixed form, so that it cannot lead anywhere else. */
const MODULE_PATH = /^build-[\da-f]{16}\/[\w-]+\.wasm$/;

/** Limits on what an untrusted player can do to the page. */
export const MAX_HEIGHT_PX = 4000;
export const MAX_FAILURE_CHARS = 1000;

/** Resolves a URL against the page. Returns null unless the result is http(s). */
export function httpUrl(text) {
  try {
    const url = new URL(text, document.baseURI);
    return ["http:", "https:"].includes(url.protocol) ? url : null;
  } catch {
    return null;
  }
}

/** Returns the URL of the embed.html next to this script, if the script has a URL. */
function defaultPlayerUrl() {
  return SCRIPT_URL && httpUrl(SCRIPT_URL) ? new URL("embed.html", SCRIPT_URL) : null;
}

/** Returns the URL of embed.html in `folder`, the value of the `player` attribute. */
export function playerUrl(folder) {
  const base = folder && httpUrl(folder.replace(/\/?$/, "/"));
  if (folder && !base) throw new Error(`player="${folder}" is not an http or https URL.`);
  const url = base ? new URL("embed.html", base) : defaultPlayerUrl();
  if (!url) throw new Error(`The player was not found. ${SETUP_HELP}`);
  return url;
}

/** Returns whether the player at `url` is in the folder of this script, which the page has chosen. */
export const isDefaultPlayer = (url) => url.href === defaultPlayerUrl()?.href;

/** Returns the Content Security Policies of `response`. Each is a list of `[name, ...values]`. */
function policiesOf({ headers }) {
  const policies = (headers.get("Content-Security-Policy") ?? "").toLowerCase().split(",");
  return policies.map((policy) => policy.split(";").map((text) => text.trim().split(/\s+/)));
}

const findDirective = (policy, name) => policy.find((directive) => directive[0] === name);

const hasSandboxPolicy = (response) =>
  policiesOf(response).some((policy) => findDirective(policy, "sandbox"));

/** Returns whether a policy lets a page run the scripts of its own origin. */
function allowsOwnScripts(policy) {
  const directive = ["script-src-elem", "script-src", "default-src"]
    .map((name) => findDirective(policy, name))
    .find(Boolean);
  if (!directive) return true;

  // With 'strict-dynamic', browsers ignore the listed origins.
  const isListed = ["'self'", "*", location.origin].some((own) => directive.includes(own));
  return isListed && !directive.includes("'strict-dynamic'");
}

/**
 * Downloads embed.html from the folder in the `player` attribute. A retry bypasses the cache, whose
 * copy may name a build that is gone.
 */
export async function fetchPlayer(folder, isRetry) {
  const url = playerUrl(folder);
  const response = await fetch(url, { cache: isRetry ? "reload" : "default" }).catch(() => {
    throw new DownloadError(
      `Could not load the player from ${url}. Check the connection. A player on another origin needs CORS headers, and the page's Content Security Policy must allow it.`,
    );
  });
  if (response.status >= 500)
    throw new DownloadError(`Could not load the player from ${url} (HTTP ${response.status}).`);
  const html = response.ok ? await response.text() : "";
  // Servers for single-page apps answer every path with the app itself.
  if (!html.includes('data-mode="embed"')) {
    // Some servers also redirect the requests for files that they do not have.
    const isMisdirected = response.redirected && (await hasPlayerScript(url));
    const help = isMisdirected ? REDIRECT_HELP : SETUP_HELP;
    const redirect = response.redirected ? `, which redirects to ${response.url}` : "";
    throw new Error(`The player was not found at ${url}${redirect}. ${help}`);
  }

  // The origin is taken from the response, because the request may have been redirected.
  const finalUrl = new URL(response.url);
  const isLocal = finalUrl.origin === location.origin;
  // A site serves its uploads with a sandbox policy to deny them the rights of its origin.
  const hasPageRights = isLocal && !hasSandboxPolicy(response);
  const build = /data-build="(build-[\da-f]{16})"/.exec(html)?.[1];
  return {
    url: finalUrl,
    redirectedFrom: response.redirected ? url : null,
    html,
    build,
    mainModule: build && `${build}/raftworks-web_bg.wasm`,
    isLocal,
    isTrusted: hasPageRights || isDefaultPlayer(url),
    // A sandboxed frame has an opaque origin, which only "*" matches.
    targetOrigin: hasPageRights && window.origin !== "null" ? location.origin : "*",
  };
}

/** Downloads the file that the attribute `name` points to, which is `src` or `recording`. */
export async function fetchFile(name, src, player) {
  const isScenario = name === "src";

  // Otherwise, anyone who can write the element could send the site's private pages elsewhere.
  if (!player.isTrusted) {
    const reason = player.isLocal
      ? "a player that is served with the Content Security Policy sandbox"
      : "a player attribute on another origin";
    const help = isScenario ? " Use text instead." : "";
    throw new Error(`${name} cannot be used with ${reason}.${help}`);
  }
  const url = httpUrl(src);
  if (!url) throw new Error(`${name}="${src}" is not an http or https URL.`);

  const response = await fetch(url).catch(() => null);
  if (response?.ok) return readText(await response.blob());

  const status = response ? ` (HTTP ${response.status})` : "";
  const message = `Could not load the ${isScenario ? "scenario" : name} from ${url}${status}.`;
  const isTemporary = !response || response.status >= 500;
  throw isTemporary ? new DownloadError(message) : new Error(message);
}

/** Returns whether a browser would show `response` as a page with the rights of its origin. */
function isActivePage(response) {
  // Repeated headers are joined by commas. Browsers download a file with an unknown disposition.
  const isHtml = /^text\/html\s*(;[^,]*)?$/i.test(response.headers.get("Content-Type"));
  const disposition = response.headers.get("Content-Disposition") ?? "inline";
  const isInline = /^inline\s*(;|$)/i.test(disposition);
  const runsScripts = policiesOf(response).every(allowsOwnScripts);
  return isHtml && isInline && runsScripts && !hasSandboxPolicy(response);
}

/** Downloads a file next to the `player`'s page. Rejects if the server substitutes another. */
export async function fetchPlayerFile(name, player) {
  const url = new URL(name, player).href;
  const response = await fetch(url);
  // Some hosts redirect to a URL without the extension.
  const isGenuine = [url, url.replace(/\.html$/, "")].includes(response.url);
  if (!response.ok || !isGenuine) throw new Error(`Could not load ${url}.`);
  return response;
}

/** Downloads a poster. Its file holds a <raft-playground> element, as the article includes it. */
export async function fetchPoster(file, player) {
  const response = await fetchPlayerFile(file, player);
  // A site's own origin may hold uploads, which its server keeps from running as pages.
  if (!isDefaultPlayer(player) && !isActivePage(response))
    throw new Error(`${response.url} is not served as a page.`);

  const page = new DOMParser().parseFromString(await response.text(), "text/html");
  const source = page.querySelector("body > raft-playground:first-child");
  return { source, heightPx: Number(source.getAttribute("height")) };
}

/** Returns whether `element` and its descendants have only the names that a poster may have. */
export function isShapesAndText(element) {
  return (
    POSTER_ELEMENT.test(element.localName) &&
    element.getAttributeNames().every((name) => POSTER_ATTRIBUTE.test(name)) &&
    [...element.children].every(isShapesAndText)
  );
}

/** Module downloads in flight, by URL. All players on the page share them. */
const moduleDownloads = new Map();
export const STALLED = Symbol("stalled");

/**
 * Downloads a WebAssembly module for a frame. The requests of a sandboxed frame bypass the HTTP
 * cache, because its origin is opaque. Resolves to the bytes, to `STALLED`, or to null if that
 * fails or is not allowed.
 */
async function fetchModule(name, player) {
  // A sandboxed frame is untrusted, so it must not be able to read anything from the page's origin.
  if (typeof name !== "string" || !MODULE_PATH.test(name)) return null;
  if (player.isLocal && name !== player.mainModule) return null;

  const url = new URL(name, player.url).href;
  if (!moduleDownloads.has(url)) {
    // A local request matches <link rel="preload" as="fetch">, in the only form that Safari reuses.
    // An upload does not get one, because it could redirect it to a private page.
    const options =
      player.isLocal && player.isTrusted
        ? { mode: "no-cors", credentials: "include" }
        : { credentials: "omit", redirect: "error" };
    const download = fetchBytes(url, options)
      .catch((error) => (error.name === "AbortError" ? STALLED : null))
      .finally(() => moduleDownloads.delete(url));
    moduleDownloads.set(url, download);
  }
  return moduleDownloads.get(url);
}

/**
 * Starts to download the main module, several round trips before the frame can ask for it. Returns
 * the function that answers the frame's requests.
 */
export function preloadModule(player) {
  const preloads = new Map([[player.mainModule, fetchModule(player.mainModule, player)]]);

  return (name) => {
    const download = preloads.get(name) ?? fetchModule(name, player);
    preloads.delete(name);
    return download;
  };
}

/** Parses embed.html. Any text is valid HTML, so only the page's policy can make this fail. */
function parsePlayer(html) {
  try {
    return new DOMParser().parseFromString(html, "text/html");
  } catch {
    throw new Error("This page requires Trusted Types, so serve the player from your own origin.");
  }
}

/** Creates the player's frame. The query holds the settings, and the fragment the scenario. */
export function createFrame(player, query, fragment) {
  // Once Google's translator has translated a frame's title, it never enters that frame again.
  const frame = createElement("iframe", { translate: false });
  if (player.isLocal) {
    // Browsers cache the page of a frame apart from the copy that the element has downloaded.
    const search = `build=${player.build}&${query}`;
    frame.src = Object.assign(new URL(player.url), { search, hash: fragment });
    frame.dataset.preloaded = player.mainModule;
    return frame;
  }

  // CDNs serve HTML as text/plain, so the document is passed in srcdoc instead of by URL.
  const page = parsePlayer(player.html);
  // In srcdoc, 'self' does not match the player's origin, and its relative URLs need a <base>.
  for (const policy of page.querySelectorAll('meta[http-equiv="Content-Security-Policy"]')) {
    policy.content = policy.content
      .replace("base-uri 'none'", "base-uri 'self'")
      .replaceAll("'self'", player.url.origin);
  }
  page.head.prepend(Object.assign(page.createElement("base"), { href: player.url }));
  Object.assign(page.documentElement.dataset, { query, fragment, modules: "element" });

  frame.setAttribute("sandbox", "allow-scripts allow-popups allow-popups-to-escape-sandbox");
  frame.srcdoc = `<!doctype html>${page.documentElement.outerHTML}`;
  return frame;
}
