// The dialog of "Use offline", and the note on its menu item. `boot.js` loads this module when the
// item is chosen, or when a copy exists.

import { NO_COPY, send, startWorker, StorageError, UnavailableError } from "./copy.js";

/** @typedef {import("./copy.js").Status} Status */
/** @typedef {import("../offline-worker/saving.js").Failure} Failure */

/**
 * The content of the dialog.
 * @typedef {object} View
 * @property {"none" | "saving" | "ready" | "updating" | "outdated" | "failed" | "unavailable"} state
 * @property {string} headline
 * @property {string} text
 * @property {string} [note] The note on the menu item.
 * @property {number} [progress]
 * @property {(keyof typeof ACTIONS)[]} actions
 */

/** Interval of the requests for progress, which also keep the browser from stopping the worker. */
const POLL_MS = 200;
const CONTENTS = "playground with Build and the labs, the article, the contents and the questions";

const OUTDATED = "The offline copy is an earlier version";
/** @type {Failure} */
const INTERRUPTED = { cause: "network", detail: "" };

const ACTIONS = {
  save: { label: "Download copy", run: save },
  retry: { label: "Try again", run: save },
  reload: { label: "Reload page", run: () => location.reload() },
  cancel: { label: "Cancel", run: remove },
  remove: { label: "Remove copy", run: remove },
};

/** The build that this page runs. */
const build = document.documentElement.dataset.build ?? "";
/** The current operation. An earlier one stops when it finds that this has changed. */
let operation = {};

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Partial<HTMLElementTagNameMap[Tag]>} properties
 * @param {Node[]} children
 */
function element(tag, properties, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children);
  return node;
}

const headline = element("h2", { id: "offline-headline" });
const text = element("p", {});
const bar = element("progress", { ariaLabel: "Download" });
const actions = element("span", { className: "actions" });
const close = element("button", { className: "button", textContent: "Close", autofocus: true });
const dialog = element(
  "dialog",
  { className: "dialog offline" },
  element("div", { role: "status" }, headline, text),
  bar,
  element("div", { className: "actions" }, actions, close),
);
dialog.setAttribute("aria-labelledby", headline.id);
dialog.setAttribute("closedby", "any");
close.onclick = () => dialog.close();
dialog.onclose = () => dialog.remove();
// The playground must neither run its shortcuts behind the dialog, nor take the focus after a click.
for (const type of ["keydown", "click"])
  dialog.addEventListener(type, (event) => event.stopPropagation());

const styled = new Promise((resolve) => {
  const href = new URL("dialog.css", import.meta.url).href;
  document.head.append(
    element("link", { rel: "stylesheet", href, onload: resolve, onerror: resolve }),
  );
});

/** Opens the dialog, and downloads the copy if there is none. */
export async function open() {
  await styled;
  if (dialog.dataset.state !== "saving") await perform(downloadUnless(({ isSaved }) => isSaved));
  await showDialog();
}

/** Shows the copy's state on the menu item, and continues a download that was interrupted. */
export async function connect() {
  if (dialog.dataset.state !== "saving")
    await perform(downloadUnless(({ isPartial }) => !isPartial));
}

async function showDialog() {
  await styled;
  if (dialog.open) return;
  document.body.append(dialog);
  dialog.showModal();
}

/** @param {import("./copy.js").Command["command"]} command */
const ask = (command) => send({ command, build });

/**
 * Returns the steps that show the copy's state, or else start a download. They do not wait for it.
 * @param {(status: Status) => boolean} isSettled
 */
const downloadUnless = (isSettled) => async (/** @type {() => boolean} */ isCurrent) => {
  const status = await ask("status");
  if (!isCurrent()) return;
  if (!isSettled(status)) return void save();

  // A worker that was stopped or replaced has forgotten its download, and why that has failed. Full
  // storage may hold no trace of it, and then only this page's build shows that there is an update.
  const isPending = status.isSaved && (status.isOutdated || !status.hasBuild) && !status.failure;
  render(viewOf(isPending ? { ...status, progress: status.progress ?? 0 } : status));
  if (isPending) perform(finishUpdate);
};

/** @param {() => boolean} isCurrent */
async function finishUpdate(isCurrent) {
  const status = await download(isCurrent);
  if (isCurrent()) render(viewOf(status));
}

function save() {
  render(savingView(0));
  return perform(async (isCurrent) => {
    // Browsers queue a registration behind their check for a newer worker, which can take long.
    const { isSaved, isPartial } = await ask("status");
    if (!isSaved && !isPartial) await startWorker();
    // The user has canceled meanwhile.
    if (!isCurrent()) return void (dialog.dataset.state === "none" && ask("remove"));

    const status = await download(isCurrent);
    if (!isCurrent()) return;
    // A first download that fails leaves nothing behind.
    if (!status.isSaved) await ask("remove");
    render(viewOf(status));
    if (status.failure) await showDialog();
  });
}

/**
 * Has the worker download the copy, and shows its progress. Returns the final status.
 * @param {() => boolean} isCurrent
 * @returns {Promise<Status>}
 */
async function download(isCurrent) {
  const done = ask("save");
  let hasStarted = false;
  for (;;) {
    const result = await Promise.race([done, pause()]);
    if (result) return result;

    const status = await ask("status");
    if (!isCurrent()) return status;
    if (status.progress !== null) {
      hasStarted = true;
      render(status.isSaved ? viewOf(status) : savingView(status.progress));
    } else if (status.failure && hasStarted) {
      return status;
    } else if (hasStarted) {
      // Browsers stop a worker whose task takes minutes. The files that it has saved remain.
      return status.isPartial || status.isOutdated ? download(isCurrent) : status;
    }
  }
}

function remove() {
  return perform(async () => {
    await ask("remove");
    render(viewOf(NO_COPY));
  });
}

/** @returns {Promise<void>} */
const pause = () => new Promise((resolve) => setTimeout(resolve, POLL_MS));

/**
 * Runs the steps of an operation in place of the current one, and shows their error.
 * @param {(isCurrent: () => boolean) => Promise<void>} steps
 */
async function perform(steps) {
  const own = (operation = {});
  const isCurrent = () => operation === own;
  try {
    await steps(isCurrent);
  } catch (error) {
    if (!isCurrent()) return;
    if (error instanceof UnavailableError) {
      const headline = "Offline use is not available";
      render({ state: "unavailable", headline, text: error.message, actions: [] });
    } else {
      const cause = error instanceof StorageError ? "storage" : "network";
      render(viewOf({ ...NO_COPY, failure: { cause, detail: String(error) } }));
    }
  }
}

/**
 * @param {number} progress
 * @returns {View}
 */
const savingView = (progress) => ({
  state: "saving",
  headline: "Downloading for offline use…",
  text: `This saves the ${CONTENTS} in this browser.`,
  note: `${Math.floor(progress * 100)}%`,
  progress,
  actions: ["cancel"],
});

/**
 * @param {Status} status
 * @returns {View}
 */
function viewOf({ isSaved, isOutdated, hasBuild, progress, failure }) {
  if (failure && !isSaved) {
    const headline = "The copy could not be saved";
    const text = explain(failure);
    return { state: "failed", headline, text, note: "Failed", actions: ["retry"] };
  }
  if (!isSaved) {
    const text = "This browser has no copy of Raftworks, and needs a connection to open it.";
    return { state: "none", headline: "No offline copy", text, actions: ["save"] };
  }

  if (progress !== null) {
    const text = "It still works without a connection. The new version is being saved.";
    return {
      state: "updating",
      headline: OUTDATED,
      text,
      note: "Updating",
      progress,
      actions: ["remove"],
    };
  }
  if (isOutdated) {
    const text = `It still works without a connection. ${explain(failure ?? INTERRUPTED)}`;
    return {
      state: "outdated",
      headline: OUTDATED,
      text,
      note: "Outdated",
      actions: ["retry", "remove"],
    };
  }

  const text = hasBuild
    ? `The ${CONTENTS} now open at this address without a connection. Only the docs need one. The copy updates itself, and a private window forgets it.`
    : "This tab runs another version than the copy. Reload it to use it without a connection.";
  return {
    state: "ready",
    headline: "Ready to use offline",
    text,
    note: "Ready",
    actions: hasBuild ? ["remove"] : ["reload", "remove"],
  };
}

/** @param {Failure} failure */
function explain({ cause, detail }) {
  if (cause === "storage")
    return "The browser's storage is full or blocked. Free some space, and try again.";
  if (cause === "host")
    return `The site is being updated, or its host changes its scripts: ${detail}. Try again in a few minutes.`;
  return "The download was interrupted. Check your connection, and try again.";
}

/** The view that the dialog shows. A page translator may have changed the elements' text. */
let shown = /** @type {View | null} */ (null);

/** @param {View} view */
function render(view) {
  dialog.dataset.state = view.state;
  bar.hidden = view.progress === undefined;
  bar.value = view.progress ?? 0;
  // Yew owns the menu item, so its note is generated content.
  document.documentElement.style.setProperty("--offline-note", view.note ? `"${view.note}"` : "");

  // Progress alone must neither be spoken nor move the focus.
  const isSame = view.headline === shown?.headline && view.text === shown.text;
  shown = view;
  if (isSame) return;

  headline.textContent = view.headline;
  text.textContent = view.text;
  if (actions.contains(document.activeElement)) close.focus();
  actions.replaceChildren(...view.actions.map(actionButton));
}

/** @param {keyof typeof ACTIONS} name */
function actionButton(name) {
  const { label, run } = ACTIONS[name];
  const button = element("button", { className: "button", textContent: label, onclick: run });
  button.dataset.action = name;
  return button;
}
