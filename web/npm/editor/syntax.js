// Queries about the text and its syntax tree.
import { ensureSyntaxTree, syntaxTree } from "@codemirror/language";
import { ChangeSet } from "@codemirror/state";

const PARSE_TIMEOUT_MS = 200;

export const textOf = (state, { from, to }) => state.sliceDoc(from, to);

// Returns the node that names the top-level function or variable `name`, if there is one.
export function findDefinition(state, name) {
  const tree = ensureSyntaxTree(state, state.doc.length, PARSE_TIMEOUT_MS) ?? syntaxTree(state);
  const declarations = ["FunctionDeclaration", "VariableDeclaration"].flatMap((type) =>
    tree.topNode.getChildren(type),
  );
  const definitions = declarations.flatMap((declaration) =>
    declaration.getChildren("VariableDefinition"),
  );
  return definitions.find((definition) => textOf(state, definition) === name);
}

// Returns whether the top-level statement around `node` has a parameter or local variable `name`.
export function isLocal(state, node, name) {
  let statement = node;
  while (statement.parent?.parent) statement = statement.parent;

  let isFound = false;
  statement.cursor().iterate((inner) => {
    if (inner.name !== "VariableDefinition" && inner.name !== "PropertyName") return;
    if (textOf(state, inner) !== name) return;

    const { parent, nextSibling } = inner.node;
    const isShorthand = parent.name === "PatternProperty" && nextSibling?.name !== ":";
    isFound ||= inner.name === "PropertyName" ? isShorthand : !parent.parent?.type.isTop;
  });
  return isFound;
}

// Returns one replacement that turns the document `from` into `to` and keeps their common ends.
export function difference(from, to) {
  const before = from.toString();
  const after = to.toString();
  if (before === after) return ChangeSet.empty(before.length);

  const shorter = Math.min(before.length, after.length);
  let prefix = 0;
  while (prefix < shorter && before[prefix] === after[prefix]) prefix++;
  let suffix = 0;
  while (prefix + suffix < shorter && before.at(-1 - suffix) === after.at(-1 - suffix)) suffix++;

  const insert = to.slice(prefix, after.length - suffix);
  return ChangeSet.of({ from: prefix, to: before.length - suffix, insert }, before.length);
}
