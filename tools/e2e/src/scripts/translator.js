// Declares `translate(style, growth)`, which imitates a page translator, and functions that read the
// result. The "translation" is the text in upper case, made longer by the fraction `growth`.
//
// "replace" works as Google's translator does. It puts <font> elements in the place of text nodes,
// and copies inline elements. It looks only once at a text node, or into an element with a label or
// a title. It writes a translation even if the text has changed in the meantime. It enters frames,
// but does not watch them.
//
// "reuse" works as Firefox's does. It keeps a sentence's first text node, and drops the others.

const UNTRANSLATED = "head, script, style, noscript, textarea, code, kbd";
/** The announcer stays in English, and its text depends on the timing of earlier steps. */
const UNREAD = "svg, [data-part=announcer]";
const LABELS = ["aria-label", "title"];

function translate(style, growth = 0) {
  const seen = new WeakSet();
  const isEnglish = (node) => node.nodeType === Node.TEXT_NODE && /[a-z]/.test(node.data);
  const translation = (text) =>
    text.replace(/[a-z]+/gi, (word) => word.toUpperCase().padEnd(word.length * (1 + growth), "E"));

  /** The rendered texts that have been submitted for translation. */
  window.submitted = new Set();

  function* textNodes(node, isOn) {
    if (node.nodeType === Node.TEXT_NODE && isOn && !seen.has(node)) yield node;
    if (node.nodeType !== Node.ELEMENT_NODE || node.matches(UNTRANSLATED)) return;

    if (node.hasAttribute("translate")) isOn = node.getAttribute("translate") !== "no";
    if (seen.has(node)) isOn = false;
    for (const child of node.shadowRoot?.children ?? []) yield* textNodes(child, isOn);
    if (seen.has(node)) return;

    if (style === "replace") {
      if (node.matches("svg, font")) return;
      if (isOn && LABELS.some((name) => node.getAttribute(name))) seen.add(node);
      if (node.contentDocument?.body) yield* textNodes(node.contentDocument.documentElement, isOn);
    }
    for (const child of [...node.childNodes]) yield* textNodes(child, isOn);
  }

  function replace(node) {
    seen.add(node);
    const font = node.ownerDocument.createElement("font");
    font.textContent = translation(node.data);

    setTimeout(() => {
      const parent = node.parentElement;
      if (parent?.matches("strong, .phrase") && parent.childNodes.length === 1) {
        const copy = parent.cloneNode();
        copy.append(font);
        parent.replaceWith(copy);
      } else {
        node.replaceWith(font);
      }
    });
  }

  function reuse(node) {
    const texts = [...node.parentNode.childNodes].filter(isEnglish);
    texts[0].data = translation(texts.map((text) => text.data).join(""));
    for (const text of texts.slice(1)) text.remove();
  }

  function scan() {
    for (const node of textNodes(document.body, true)) {
      if (!node.isConnected) continue;
      if (node.parentElement.checkVisibility()) window.submitted.add(node.data);
      if (isEnglish(node)) (style === "replace" ? replace : reuse)(node);
    }
  }

  document.documentElement.lang = "de";
  if (style === "replace") document.documentElement.classList.add("translated-ltr");
  const changes = { attributes: true, characterData: true, childList: true, subtree: true };
  let timer;
  new MutationObserver(() => {
    timer ??= setTimeout(() => {
      timer = null;
      scan();
    });
  }).observe(document.body, changes);
  scan();
}

/** Returns the rendered text of each block. Text that may be translated passes through `convert`. */
function readText(convert = (text) => text, root = document.body) {
  const blocks = new Map();
  const nodes = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  for (let node = nodes.nextNode(); node; node = nodes.nextNode()) {
    const parent = node.parentElement;
    if (!node.data.trim() || !parent.checkVisibility() || parent.closest(UNREAD)) continue;

    let block = parent;
    while (getComputedStyle(block).display === "inline") block = block.parentElement;
    const isKept = parent.closest(`${UNTRANSLATED}, [translate=no]`);
    blocks.set(block, (blocks.get(block) ?? "") + (isKept ? node.data : convert(node.data)));
  }
  return [...blocks.values()];
}

/** Returns the rendered text that could be translated, but is in English. */
function readEnglish(root) {
  const english = [];
  readText((text) => /[a-z]/.test(text) && english.push(text), root);
  return english;
}

/** Returns the blocks in which the page differs from `expected`, apart from the order of words. */
function differences(expected) {
  const letters = (text) => [...text.replace(/\s/g, "")].sort().join("");
  const missing = [...expected];
  const unexpected = [];
  for (const text of readText()) {
    const index = missing.findIndex((other) => letters(other) === letters(text));
    if (index < 0) unexpected.push(`unexpected: ${text}`);
    else missing.splice(index, 1);
  }
  return [...unexpected, ...missing.map((text) => `missing: ${text}`)];
}

/** Returns the labels that stick out of their controls, where they run into their neighbors. */
function overflowingLabels() {
  const overflows = (control) =>
    getComputedStyle(control).overflowX === "visible" &&
    control.scrollWidth > control.clientWidth + 3;
  return [...document.querySelectorAll("button, summary, a.pill")]
    .filter((control) => control.checkVisibility({ visibilityProperty: true }))
    .filter((control) => control.innerText.trim() && overflows(control))
    .map((control) => `“${control.innerText}” overflows its control`);
}
