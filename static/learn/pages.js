// Adds the search and the learner's progress to the static pages, which are readable without them.

import { search } from "./search.js";

const PLAYGROUND = new URL("../../", import.meta.url);
// The playground writes these keys.
const CHAPTER_KEY = "raftworks-chapter";
const FINISHED_PREFIX = "raftworks-finished-";
const STEP_PREFIX = "raftworks-step-";
const SOLVED_PREFIX = `${FINISHED_PREFIX}challenge-`;

function element(tag, ...children) {
  const node = document.createElement(tag);
  node.append(...children);
  return node;
}

/** Matches a word in camel case, such as `votedFor`, or our own name. */
const IDENTIFIER = /\b(\w*[a-z][A-Z][a-z]\w*|Raftworks)\b/;

/** Puts the identifiers in an element's text into <code>, which page translators leave alone. */
function markIdentifiers(parent) {
  for (const node of [...parent.childNodes]) {
    if (node instanceof HTMLElement && !node.matches("code, noscript, raft-playground")) {
      markIdentifiers(node);
    } else if (node instanceof Text && IDENTIFIER.test(node.data)) {
      const code = (name) => Object.assign(element("code", name), { className: "identifier" });
      // Every second piece is a match.
      const pieces = node.data.split(IDENTIFIER);
      node.replaceWith(...pieces.map((piece, index) => (index % 2 ? code(piece) : piece)));
    }
  }
}

function resultRow({ url, title, section, excerpt }) {
  const link = element(
    "a",
    element("small", section),
    element("b", title),
    element("span", excerpt),
  );
  link.href = new URL(url, PLAYGROUND);
  return element("li", link);
}

function summary(results) {
  if (!results) return "The search could not be loaded. Check your connection.";
  if (results.length === 0) return "No matches. Try other words.";
  return results.length === 1 ? "1 result" : `${results.length} results`;
}

function connectSearch(box) {
  const [field, status, list] = box.children;

  async function update() {
    const query = field.value;
    const results = await search(query).catch(() => null);
    if (query !== field.value) return;
    status.textContent = query.trim() && summary(results);
    list.replaceChildren(...(results ?? []).map(resultRow));
    markIdentifiers(list);
  }

  field.addEventListener("input", update);
  field.addEventListener("keydown", async (event) => {
    // Safari marks the Enter that confirms an input method's text only by its key code.
    if (event.key !== "Enter" || event.isComposing || event.keyCode === 229) return;
    await update();
    // On a touch screen, Enter is how people put away the keyboard to see the results.
    if (matchMedia("(pointer: coarse)").matches) field.blur();
    else list.querySelector("a")?.click();
  });

  // Back restores neither the results nor a field without autocompletion. The query is not stored
  // at each key, because Safari limits how often the history may change.
  const remember = () => history.replaceState({ query: field.value }, "");
  field.addEventListener("change", remember);
  list.addEventListener("click", remember);
  addEventListener("pageshow", () => {
    field.value ||= history.state?.query ?? "";
    if (field.value) update();
  });
}

function load(key) {
  try {
    return localStorage.getItem(key);
  } catch {
    // Storage is disabled.
    return null;
  }
}

function markFinished(link, label) {
  if (link.matches(".finished")) return;
  link.classList.add("finished");
  link.querySelector("b").after(" ", element("small", label));
}

function showProgress() {
  for (const link of document.querySelectorAll(".challenges a")) {
    if (load(SOLVED_PREFIX + link.parentElement.dataset.name)) markFinished(link, "Solved");
  }

  const chapters = document.querySelectorAll(".chapters a");
  for (const [index, link] of chapters.entries()) {
    const { name, fragment } = link.parentElement.dataset;
    // Choosing a chapter here continues the course with it. Its short address only looks it up.
    link.href = new URL(`#${fragment}&resume=1`, PLAYGROUND);
    if (load(FINISHED_PREFIX + name)) markFinished(link, "Finished");
    link.ariaCurrent = load(CHAPTER_KEY) === name ? "step" : null;
    if (link.ariaCurrent) offerToResume(link, index + 1);
  }

  const finished = document.querySelectorAll(".chapters .finished").length;
  if (finished > 0) {
    const progress = document.getElementById("progress");
    progress.textContent = `You have finished ${finished} of ${chapters.length} chapters.`;
  }
}

function offerToResume(chapter, number) {
  const card = document.getElementById("resume");
  const verb = chapter.matches(".finished") ? "Return to" : "Continue with";
  const texts = chapter.cloneNode(true).querySelectorAll("b, span");
  const { name } = chapter.parentElement.dataset;
  const step = Number(load(STEP_PREFIX + name));
  const place = step > 1 ? `chapter ${number}, step ${step}` : `chapter ${number}`;
  card.replaceChildren(element("small", `${verb} ${place}`), ...texts);
  card.href = chapter.href;
}

markIdentifiers(document.querySelector("main"));
document.querySelectorAll(".search").forEach(connectSearch);
// This also fires when Back returns from a chapter to a cached page.
addEventListener("pageshow", showProgress);
