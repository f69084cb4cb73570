// Shows the documentation of our API: on hover, on F1, and on a tap.
import { syntaxTree } from "@codemirror/language";
import { Facet, Prec, StateEffect, StateField } from "@codemirror/state";
import {
  EditorView,
  closeHoverTooltips,
  hasHoverTooltips,
  hoverTooltip,
  keymap,
  showTooltip,
} from "@codemirror/view";

import { isLocal, textOf } from "./syntax.js";

// The time that the cursor is given to arrive at a tapped name.
const TAP_DELAY_MS = 50;

// The documented names. `Item` in editor_texts.rs describes them.
export const apiItems = Facet.define({ combine: (values) => values[0] ?? [] });

export const isMember = (item) => item.kind === "field" || item.kind === "method";
// A request or entry can have any name, but a method belongs to one object.
const isOwnedBy = (item, owner) => item.owners.includes(owner) || item.kind === "field";

function element(tag, className, ...children) {
  const node = Object.assign(document.createElement(tag), { className });
  node.append(...children);
  return node;
}

// Renders an item, as text only.
export function renderItem({ signature, documentation }) {
  const heading = element("p", "signature", element("code", "", signature));
  return element("div", "documentation", heading, element("p", "", documentation));
}

// Returns the item that documents the name at `position`, and the name's range.
function itemAt(state, position, side) {
  const range = state.wordAt(position);
  if (!range || (range.from === position && side < 0) || (range.to === position && side > 0))
    return null;

  const node = syntaxTree(state).resolveInner(range.from, 1);
  const name = textOf(state, range);
  const isProperty = node.name === "PropertyName" && node.parent.name === "MemberExpression";
  const item = isProperty ? memberItem(state, node, name) : namedItem(state, node, name);
  return item ? { item, range } : null;
}

const findItem = (state, name) => state.facet(apiItems).find((item) => item.name === name);

// Returns the item for the `name` after a dot.
function memberItem(state, node, name) {
  const owner = textOf(state, node.parent.firstChild);
  // `console.log` is not the replicated log, but `saved.log` is.
  if (owner === "console") return findItem(state, owner);

  const item = findItem(state, name);
  return item && (item.kind === "variable" || isOwnedBy(item, owner)) ? item : null;
}

function namedItem(state, node, name) {
  const item = findItem(state, name);
  return item && describes(state, item, node) ? item : null;
}

// Returns whether `node`, which has the item's name, also has its meaning.
function describes(state, { name, kind }, node) {
  if (kind === "method") return false;
  // The starting files mention our functions and values in their comments.
  if (node.name.endsWith("Comment"))
    return ["handler", "function", "constant"].includes(kind) || /[A-Z]/.test(name);
  if (node.name.startsWith("Property")) return kind !== "function" && kind !== "constant";
  if (!node.name.startsWith("Variable")) return false;
  return kind === "field" || kind === "parameter" || !isLocal(state, node, name);
}

function itemTooltip({ item, range }) {
  return { pos: range.from, end: range.to, above: true, create: () => ({ dom: renderItem(item) }) };
}

const pin = StateEffect.define();

// A tooltip that stays until the cursor moves, the text changes or the editor loses the focus.
const pinned = StateField.define({
  create: () => null,
  update(tooltip, { effects, docChanged, selection }) {
    const effect = effects.findLast((candidate) => candidate.is(pin));
    if (effect) return effect.value;
    return docChanged || selection ? null : tooltip;
  },
  provide: (field) => showTooltip.from(field),
});

function show(view, tooltip, text) {
  view.dispatch({ effects: [closeHoverTooltips, pin.of(tooltip), EditorView.announce.of(text)] });
}

// Shows a sentence on the first visible line, and announces it to screen readers.
export function showMessage(view, text) {
  const top = view.scrollDOM.getBoundingClientRect().top - view.documentTop;
  const pos = view.lineBlockAtHeight(top + view.defaultLineHeight).from;
  const tooltip = {
    pos,
    clip: false,
    create: () => ({ dom: element("div", "documentation", text) }),
  };
  show(view, tooltip, text);
}

function showAtCursor(view) {
  const found = itemAt(view.state, view.state.selection.main.head, 0);
  if (found) show(view, itemTooltip(found), `${found.item.signature}. ${found.item.documentation}`);
  return Boolean(found);
}

function explain(view) {
  if (!showAtCursor(view)) showMessage(view, view.state.phrase("no documentation"));
  return true;
}

function hide(view) {
  const isShown = view.state.field(pinned) !== null || hasHoverTooltips(view.state);
  if (isShown) view.dispatch({ effects: [closeHoverTooltips, pin.of(null)] });
  return isShown;
}

function hover(view, position, side) {
  const found = !view.state.field(pinned) && itemAt(view.state, position, side);
  return found ? itemTooltip(found) : null;
}

export const documentation = [
  pinned,
  hoverTooltip(hover, { hideOnChange: true }),
  Prec.high(
    keymap.of([
      { key: "F1", run: explain },
      { key: "Escape", run: hide },
    ]),
  ),
  EditorView.focusChangeEffect.of((_, isFocused) => (isFocused ? null : pin.of(null))),
  EditorView.domEventObservers({
    // A touchscreen cannot hover. The cursor arrives at the tapped name after this event.
    click: (_, view) =>
      matchMedia("(hover: none)").matches && setTimeout(() => showAtCursor(view), TAP_DELAY_MS),
  }),
];
