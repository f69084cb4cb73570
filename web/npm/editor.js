// The code editor of the Build tab. web/src/build/editor.rs is its only caller.
//
// CodeMirror runs in a shadow root. There it installs its styles as constructed style sheets, which
// the Content Security Policy allows; in the document it would add an inline <style> element.
import { acceptCompletion, closeBrackets, closeBracketsKeymap } from "@codemirror/autocomplete";
import {
  defaultKeymap,
  history,
  historyKeymap,
  indentLess,
  indentMore,
  isolateHistory,
} from "@codemirror/commands";
import { javascriptLanguage } from "@codemirror/lang-javascript";
import { bracketMatching, indentOnInput } from "@codemirror/language";
import { search, searchKeymap } from "@codemirror/search";
import { EditorState, StateEffect } from "@codemirror/state";
import {
  EditorView,
  highlightActiveLineGutter,
  highlightSpecialChars,
  keymap,
  lineNumbers,
  tooltips,
} from "@codemirror/view";

import { completion } from "./editor/completion.js";
import { apiItems, documentation, showMessage } from "./editor/documentation.js";
import { errorPosition, markedLines, marks, setMarks } from "./editor/marks.js";
import { difference, findDefinition } from "./editor/syntax.js";
import { theme } from "./editor/theme.js";

// The number of lines that stay visible above a mark or a function.
const CONTEXT_LINES = 2;
// The space above those lines.
const TOP_MARGIN_PX = 4;

const isTouch = () => matchMedia("(pointer: coarse)").matches;
const countTodos = (text) => text.split("// TODO").length - 1;

// The state and scroll position of the user's own file while it is not shown, so that its undo
// history survives a look at the solution or at another tab.
let parked;

// Creates an editor in `container`, which takes the focus when the user presses Escape.
// `texts` is described by `Texts` in editor_texts.rs.
// `onEdit(text, isReplacement)` is called synchronously for each of the user's edits.
export function createEditor(container, texts, onEdit, onRun) {
  return new Editor(container, texts, onEdit, onRun);
}

class Editor {
  #container;
  #onEdit;
  #view;
  #listeners = new AbortController();
  #resizes = new ResizeObserver(() => this.#reveal());
  #texts;
  #shown = {};
  #isUpdating = false;
  // The last scroll position, which cannot be read once the editor has left the document.
  #scroll;
  // Scrolls to something. It waits while the editor is hidden, as it can be on a phone.
  #pendingReveal;

  constructor(container, { items, phrases }, onEdit, onRun) {
    this.#texts = [apiItems.of(items), EditorState.phrases.of(Object.fromEntries(phrases))];
    this.#container = container;
    this.#onEdit = onEdit;

    const host = container.appendChild(document.createElement("div"));
    const root = host.attachShadow({ mode: "open" });
    this.#view = new EditorView({
      root,
      parent: root,
      dispatchTransactions: (transactions) => this.#apply(transactions),
    });

    // Page translators must not change the code, nor the names that completion offers.
    this.#view.dom.translate = false;

    const { signal } = this.#listeners;
    root.addEventListener("keydown", (event) => this.#handleKey(event, onRun), { signal });
    letTabPass(this.#view);
    preventZoomOnFocus(signal);
    this.#resizes.observe(container);
  }

  // Shows `props`, which `Shown` in editor.rs describes.
  update(props) {
    const previous = this.#shown;
    const isOtherFile =
      props.readOnly !== previous.readOnly || (props.readOnly && props.text !== previous.text);
    if (isOtherFile) this.#open(props);
    this.#shown = props;
    this.#setText(props.text);

    const changed = (key) => JSON.stringify(props[key]) !== JSON.stringify(previous[key]);
    const isOtherMark = isOtherFile || props.tested !== previous.tested || changed("mark");
    if (isOtherMark || changed("error")) {
      this.#view.dispatch({ effects: setMarks.of(props) });
    }

    // Playback must not scroll the text away from someone who is typing.
    const followsMark = props.mark && (props.mark.isFailure || !this.#view.hasFocus);
    if (followsMark && isOtherMark) this.#pendingReveal = () => this.#showMark();
    if (props.error && changed("error")) this.#pendingReveal = () => this.#showError();
    if (props.jump && previous.text !== undefined && changed("jump")) {
      const [name] = props.jump;
      this.#pendingReveal = () => (name ? this.#showFunction(name) : this.#showMark());
    }
    this.#reveal();
  }

  destroy() {
    this.#park();
    this.#listeners.abort();
    this.#resizes.disconnect();
    this.#view.destroy();
    this.#container.replaceChildren();
  }

  #apply(transactions) {
    this.#view.update(transactions);
    const isEdit = !this.#isUpdating && transactions.some((transaction) => transaction.docChanged);
    if (isEdit) this.#onEdit(this.#view.state.doc.toString(), transactions.some(pastesOverFile));
  }

  #park() {
    if (this.#shown.readOnly === false) parked = { state: this.#view.state, scroll: this.#scroll };
  }

  // Switches to a read-only text, or to the user's file as it was parked.
  #open({ text, readOnly }) {
    this.#park();

    const all = [extensions(readOnly), this.#texts, this.#trackScrolling()];
    if (parked && !readOnly) {
      const effects = StateEffect.reconfigure.of(all);
      this.#view.setState(parked.state.update({ effects }).state);
    } else {
      this.#view.setState(EditorState.create({ doc: text, extensions: all }));
    }

    const scroll = readOnly ? undefined : parked?.scroll;
    this.#scroll = scroll;
    this.#pendingReveal = () =>
      this.#view.dispatch({ effects: scroll ?? EditorView.scrollIntoView(0) });
  }

  #trackScrolling() {
    return EditorView.domEventObservers({
      scroll: (_, view) => (this.#scroll = view.scrollSnapshot()),
    });
  }

  // Applies a change from outside, such as a reset or another browser tab's edit, as one undo step.
  #setText(text) {
    const { state } = this.#view;
    const changes = difference(state.doc, state.toText(text));
    if (changes.empty) return;

    this.#isUpdating = true;
    try {
      this.#view.dispatch({ changes, annotations: isolateHistory.of("full") });
    } finally {
      this.#isUpdating = false;
    }

    // A new stage adds stubs and TODO comments, which would be out of sight.
    if (countTodos(text) > countTodos(state.doc.toString())) {
      let first;
      changes.iterChangedRanges((from) => (first ??= from));
      this.#pendingReveal = () =>
        this.#view.dispatch({
          effects: this.#scrollToTop(Math.min(first, this.#view.state.doc.length), 0),
        });
    }
  }

  #reveal() {
    if (!this.#container.clientHeight) return;
    const reveal = this.#pendingReveal;
    this.#pendingReveal = undefined;
    reveal?.();
  }

  // Scrolls to the marked lines unless they are all visible. The cursor and the focus stay put.
  #showMark() {
    const view = this.#view;
    const lines = markedLines(view.state);
    if (!lines) return;

    // Most of the marked lines are short, so a wide line must not leave them scrolled away.
    view.scrollDOM.scrollLeft = 0;

    const { top, bottom } = view.scrollDOM.getBoundingClientRect();
    const [first, last] = [lines.first, lines.last].map((line) => view.lineBlockAt(line.from));
    const isVisible =
      view.documentTop + first.top >= top && view.documentTop + last.bottom <= bottom;
    if (!isVisible)
      view.dispatch({ effects: this.#scrollToTop(first.from, last.bottom - first.top) });
  }

  #showError() {
    const anchor = errorPosition(this.#view.state);
    if (anchor !== undefined)
      this.#moveCursor(anchor, EditorView.scrollIntoView(anchor, { y: "center" }));
  }

  #showFunction(name) {
    const { state } = this.#view;
    const definition = findDefinition(state, name);
    if (!definition) return showMessage(this.#view, state.phrase("no function", name));
    this.#moveCursor(definition.from, this.#scrollToTop(state.doc.lineAt(definition.from).from, 0));
  }

  // Leaves out the context above if `height` pixels would not fit below it.
  #scrollToTop(position, height) {
    const { defaultLineHeight, scrollDOM } = this.#view;
    const spare = Math.max(0, scrollDOM.clientHeight - height);
    const yMargin = Math.min(spare, CONTEXT_LINES * defaultLineHeight) + TOP_MARGIN_PX;
    return EditorView.scrollIntoView(position, { y: "start", yMargin });
  }

  #moveCursor(anchor, effects) {
    this.#view.dispatch({ selection: { anchor }, effects });
    // On a touchscreen, the keyboard would cover the code.
    if (!isTouch()) this.#view.focus();
  }

  // Runs after CodeMirror's key bindings, for the text and for the search panel.
  #handleKey(event, onRun) {
    const key = shortcutName(event);
    // Outside the shadow root, the event's target is the host, so the playground could not tell
    // typing from its single-key shortcuts. Only the command palette's shortcut may pass.
    if (key !== "Mod-k" || event.defaultPrevented) event.stopPropagation();

    // The file is saved already, and the browser would offer to save the page.
    if (key === "Mod-s" || key === "Mod-Enter") event.preventDefault();
    if (key === "Mod-Enter" && !event.repeat) onRun();
    if (key === "Escape" && !event.defaultPrevented) this.#container.focus();
  }
}

// Returns whether `transaction` pastes over most of the text, as after "select all".
function pastesOverFile(transaction) {
  let removed = 0;
  transaction.changes.iterChangedRanges((from, to) => (removed += to - from));
  return transaction.isUserEvent("input.paste") && removed > transaction.startState.doc.length / 2;
}

// Names a key press, by the rules of web/src/platform/keyboard.rs. An input method's has no name.
function shortcutName(event) {
  if (event.isComposing || event.keyCode === 229) return null;
  const isLatin = event.key < "\u0370";
  const key = isLatin ? event.key : event.code.replace("Key", "").toLowerCase();
  return (event.ctrlKey || event.metaKey) && !event.altKey ? `Mod-${key}` : key;
}

function extensions(readOnly) {
  return [
    javascriptLanguage,
    theme,
    lineNumbers(),
    highlightActiveLineGutter(),
    highlightSpecialChars(),
    history(),
    indentOnInput(),
    bracketMatching(),
    closeBrackets(),
    search({ top: true }),
    marks,
    documentation,
    // Its timers can outlive a switch to read-only code, and then still need its state.
    completion,
    tooltips({ tooltipSpace: (view) => view.dom.getBoundingClientRect() }),
    EditorState.readOnly.of(readOnly),
    EditorState.tabSize.of(2),
    EditorView.contentAttributes.compute([EditorState.phrases], (state) => ({
      "aria-label": state.phrase("name"),
      "aria-description": state.phrase("keys"),
      inputmode: readOnly ? "none" : "text",
      tabindex: "0",
    })),
    EditorView.domEventHandlers({
      beforeinput: typeOverSelection,
      // The page opens a dropped file. CodeMirror would insert its text.
      drop: (event) => event.dataTransfer.files.length > 0,
    }),
    EditorView.domEventObservers({
      mousedown: (_, view) => view.setTabFocusMode(false),
      // Switching to another window does not count as leaving.
      blur: (_, view) => document.hasFocus() && letTabPass(view),
    }),
    keymap.of([
      { key: "Tab", run: (view) => acceptCompletion(view) || indentMore(view), shift: indentLess },
      ...closeBracketsKeymap,
      ...searchKeymap,
      ...historyKeymap,
      ...defaultKeymap.filter(({ key }) => key !== "Mod-Enter" && key !== "Escape"),
    ]),
  ];
}

// Makes Tab move the focus until the user clicks or presses another key, so that the editor is not
// a trap for someone who is only passing through.
function letTabPass(view) {
  view.setTabFocusMode(Infinity);
}

// Replaces the selection with typed text. Left to itself, Chromium would copy the styles of the old
// text into a style attribute, which violates the Content Security Policy.
function typeOverSelection({ inputType, data, cancelable }, view) {
  const { state } = view;
  const { from, to } = state.selection.main;
  if (inputType !== "insertText" || !data || !cancelable || from === to || state.readOnly)
    return false;

  const insert = () =>
    state.update(state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
  const isHandled = state
    .facet(EditorView.inputHandler)
    .some((handle) => handle(view, from, to, data, insert));
  if (!isHandled) view.dispatch(insert());
  return true;
}

// Safari on iOS zooms in when text smaller than 16 px gets the focus, unless the page sets a maximum
// scale. Unlike other browsers, it still lets the user zoom.
function preventZoomOnFocus(signal) {
  const viewport = document.querySelector("meta[name=viewport]");
  if (!viewport || !CSS.supports("-webkit-touch-callout", "none")) return;

  const { content } = viewport;
  viewport.content = `${content}, maximum-scale=1`;
  signal.addEventListener("abort", () => (viewport.content = content));
}
