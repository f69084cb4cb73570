// Completes the names of our API, the names in the file, and the most common parts of JavaScript.
import {
  autocompletion,
  closeCompletion,
  selectedCompletion,
  snippet,
} from "@codemirror/autocomplete";
import { localCompletionSource } from "@codemirror/lang-javascript";
import { syntaxTree } from "@codemirror/language";
import { Prec } from "@codemirror/state";
import { keymap } from "@codemirror/view";

import { apiItems, isMember, renderItem } from "./documentation.js";
import { findDefinition, isLocal, textOf } from "./syntax.js";

// The number of characters that are examined before the typed word, and after the cursor.
const LOOKBEHIND_CHARS = 200;
const LOOKAHEAD_CHARS = 100;

const words = (text) => text.split(" ");

const GLOBALS = words(
  "break case const continue default delete else false for function if let new null of return switch " +
    "throw true typeof undefined while Array Date Infinity JSON Map Math Number Object Set",
);
const ARRAY_MEMBERS = words(
  "at concat every filter find findIndex forEach includes length map pop push slice some sort splice",
);
// The members to offer after each name, besides the documented ones.
const MEMBERS = new Map([
  ["console", ["log"]],
  ["Date", []],
  ["JSON", ["parse", "stringify"]],
  ["Math", words("abs ceil floor max min round")],
  ["Object", words("assign entries fromEntries keys values")],
  ["entries", ARRAY_MEMBERS],
  ["log", ARRAY_MEMBERS],
  ["peers", ARRAY_MEMBERS],
  ["saved", words("currentTerm votedFor log")],
  ["timing", []],
]);
const OTHER_MEMBERS = [...ARRAY_MEMBERS, ...words("add clear delete get has set size")];

// The strings that our API accepts, by the text before the opening quote.
const STRINGS = [
  [/\bsend\([^,]*,\s*$/, ["RequestVote", "AppendEntries"]],
  [/\bsetTimer\(\s*$/, ["election", "heartbeat"]],
  [/\brole\s*[!=]=*\s*$/, ["follower", "candidate", "leader"]],
];

const plain = (label) => ({ label });
const documented = (item) => ({ label: item.name, info: () => renderItem(item), boost: 1 });

function complete(context) {
  const { state, pos } = context;
  const node = syntaxTree(state).resolveInner(pos, -1);
  if (state.readOnly || /Comment|RegExp|TemplateString|Number/.test(node.name)) return null;

  const from = context.matchBefore(/[\w$]*/).from;
  const before = state.sliceDoc(Math.max(0, from - LOOKBEHIND_CHARS), from);
  let options = [];
  if (node.name === "String") options = strings(before);
  else if (/(^|[^.])\.$/.test(before)) options = members(state, before, from);
  else if (from < pos || context.explicit) options = names(context, node, before);

  // The first option with a label wins, so the documented ones come first.
  const labels = new Set();
  options = options.filter(({ label }) => !labels.has(label) && labels.add(label));
  return options.length ? { from, options, validFor: /^[\w$]*$/ } : null;
}

// Returns the options for the first word of a string, whose opening quote ends `before`.
function strings(before) {
  const [, values = []] = STRINGS.find(([pattern]) => pattern.test(before.slice(0, -1))) ?? [];
  return values.map(plain);
}

// Returns the options after a dot, with which `before` ends.
function members(state, before, from) {
  const owner = /\blog\[[^\]]*\]\??\.$/.test(before) ? "entry" : /([\w$]*)\??\.$/.exec(before)[1];
  const items = state.facet(apiItems);
  const own = items.filter((item) => item.owners.includes(owner)).map(documented);
  if (MEMBERS.has(owner)) return [...own, ...MEMBERS.get(owner).map(plain)];
  if (own.length) return [...own, ...propertiesInFile(state, from, owner).map(plain)];

  // Nothing is known about the owner, so it may be a request, an entry or a collection.
  const fields = items.filter(
    (item) => item.kind === "field" && !item.owners.some((name) => MEMBERS.has(name)),
  );
  return [
    ...fields.map(documented),
    ...[...propertiesInFile(state, from), ...OTHER_MEMBERS].map(plain),
  ];
}

// Returns the properties that the file reads from `owner`, or else all of them, except the one that
// is being typed at `from`.
function propertiesInFile(state, from, owner) {
  const found = [];
  const enter = ({ name, node }) => {
    if (name !== "PropertyName" && name !== "PropertyDefinition") return;
    const isOwned = owner === undefined || textOf(state, node.parent.firstChild) === owner;
    const follows = node.from >= from && !state.sliceDoc(from, node.from).trim();
    if (isOwned && !follows) found.push(textOf(state, node));
  };
  syntaxTree(state).iterate({ enter });
  return found;
}

// Returns the options for a name that does not follow a dot.
function names(context, node, before) {
  const { state } = context;
  const items = state.facet(apiItems);
  const ofKind = (...kinds) => items.filter((item) => kinds.includes(item.kind));
  const missingHandlers = () =>
    ofKind("handler").filter((handler) => !findDefinition(state, handler.name));

  const namesTopLevelFunction = /(^|\n)function\s+$/.test(before);
  if (namesTopLevelFunction) {
    const after = state.sliceDoc(context.pos, context.pos + LOOKAHEAD_CHARS);
    const hasParameters = /^[\w$]*\s*\(/.test(after);
    return missingHandlers().map((handler) =>
      hasParameters ? documented(handler) : stub(handler, ""),
    );
  }

  // The user is choosing a new name.
  if (node.name === "VariableDefinition") return [];
  if (node.parent?.name === "PatternProperty") return ofKind("field").map(documented);

  const describe = ({ label }) => {
    const item = items.find((known) => known.name === label && known.kind !== "method");
    const applies =
      item && (isMember(item) || item.kind === "parameter" || !isLocal(state, node, label));
    return applies ? documented(item) : { label, boost: 1 };
  };
  const startsLine = /(^|\n)$/.test(before);
  return [
    ...(localCompletionSource(context)?.options ?? []).map(describe),
    ...ofKind("function", "constant").map(documented),
    ...(node.name === "PropertyDefinition" ? ofKind("field").map(documented) : []),
    ...(startsLine ? missingHandlers().map((handler) => stub(handler, "function ")) : []),
    ...GLOBALS.map(plain),
  ];
}

// Completes a handler with its parameters and an empty body.
function stub(item, keyword) {
  return { ...documented(item), apply: snippet(`${keyword}${item.signature} {\n\t\${}\n}`) };
}

// Closes the list if its selected name has been typed in full, so that Enter starts a new line.
function closeIfTyped(view) {
  const { state } = view;
  const selected = selectedCompletion(state);
  const word = state.wordAt(state.selection.main.head);
  if (selected && word && !selected.apply && selected.label === textOf(state, word))
    closeCompletion(view);
  return false;
}

export const completion = [
  Prec.highest(keymap.of([{ key: "Enter", run: closeIfTyped }])),
  autocompletion({ override: [complete], icons: false }),
];
