// Marks the handler call at the playhead, a syntax error, and the TODO comments.
//
// The line numbers of a test result refer to the text that was tested. The user may have edited it
// since, and can still step through the run, so every mark is mapped through those edits.
import { syntaxTree, syntaxTreeAvailable } from "@codemirror/language";
import { ChangeSet, RangeSet, StateEffect, StateField } from "@codemirror/state";
import {
  Decoration,
  EditorView,
  GutterMarker,
  gutterLineClass,
  lineNumberMarkers,
} from "@codemirror/view";

import { difference } from "./syntax.js";

// The number of lines of a function's signature that are tinted at most.
const MAX_HEAD_LINES = 4;

// Sets `tested`, `mark` and `error`.
export const setMarks = StateEffect.define();

// The last test result: the `tested` text, its `mark` and `error`, and the `edits` made since.
const result = StateField.define({
  create: () => ({}),
  update(value, { changes, docChanged, effects, newDoc, startState }) {
    if (docChanged && value.tested)
      value = { ...value, edits: value.edits.composeDesc(changes.desc) };

    for (const effect of effects.filter((candidate) => candidate.is(setMarks))) {
      const { mark, error } = effect.value;
      const tested = effect.value.tested == null ? newDoc : startState.toText(effect.value.tested);
      const edits = value.tested?.eq(tested) ? value.edits : difference(tested, newDoc).desc;
      value = { tested, edits, mark, error };
    }

    // Undoing all edits restores the marks, even those in text that was deleted.
    const isRestored = docChanged && value.tested?.eq(newDoc);
    return isRestored ? { ...value, edits: ChangeSet.empty(newDoc.length).desc } : value;
  },
});

// Returns the first and last marked line, unless there is no mark or its text has been deleted.
export function markedLines(state) {
  const { tested, edits, mark } = state.field(result);
  if (!mark || mark.first < 1 || mark.first > Math.min(mark.last, tested.lines)) return undefined;

  const from = edits.mapPos(tested.line(mark.first).from, 1);
  const to = edits.mapPos(tested.line(Math.min(mark.last, tested.lines)).to, -1);
  if (from >= to && !edits.empty) return undefined;
  return { first: state.doc.lineAt(from), last: state.doc.lineAt(to) };
}

// Returns the position of the syntax error, until the next edit.
export function errorPosition(state) {
  const { edits, error } = state.field(result);
  if (!error || !edits.empty) return undefined;

  const [number, column] = error;
  if (number > state.doc.lines) return state.doc.length;
  const line = state.doc.line(Math.max(1, number));
  // The column counts code points, but a position counts UTF-16 code units.
  return line.from + [...line.text].slice(0, Math.max(0, column - 1)).join("").length;
}

// Returns the marked lines with their classes. The lines of the signature are the mark's head.
function markedRows(state) {
  const lines = markedLines(state);
  if (!lines) return [];

  const tone = toneOf(state.field(result));
  const rows = [];
  let openParentheses = 0;
  for (let number = lines.first.number; number <= lines.last.number; number++) {
    const { from, text } = state.doc.line(number);
    const isHead = rows.length === 0 || (openParentheses > 0 && rows.length < MAX_HEAD_LINES);
    openParentheses = isHead
      ? openParentheses + text.split("(").length - text.split(")").length
      : 0;
    rows.push({ from, isHead, classes: `marked ${tone}${isHead ? " is-head" : ""}` });
  }
  return rows;
}

// Returns the class that gives the mark its color.
function toneOf({ edits, mark }) {
  if (!edits.empty) return "is-stale";
  return mark.isFailure ? "is-failure" : "is-call";
}

// Adds classes to a row of the gutter.
class RowMarker extends GutterMarker {
  constructor(classes) {
    super();
    this.elementClass = classes;
  }

  eq(other) {
    return other.elementClass === this.elementClass;
  }
}

// Replaces a line number with the number of a step, or with nothing.
class StepMarker extends GutterMarker {
  constructor(text, classes) {
    super();
    Object.assign(this, { text, classes });
  }

  eq(other) {
    return other.text === this.text && other.classes === this.classes;
  }

  toDOM() {
    return Object.assign(document.createElement("span"), {
      textContent: this.text,
      className: this.classes,
    });
  }
}

// Puts the step's number beside the mark's head, or between its first two lines if it has several.
function stepMarkers(state) {
  const step = state.field(result).mark?.step;
  const [first, second] = markedRows(state).filter((row) => row.isHead);
  if (!first || step == null) return RangeSet.empty;
  if (!second) return RangeSet.of(new StepMarker(step, "step").range(first.from));
  return RangeSet.of([
    new StepMarker(step, "step is-between").range(first.from),
    new StepMarker("", "").range(second.from),
  ]);
}

// Returns the position of the first error that the editor's own parser sees. Later ones are often
// only consequences of it.
function firstParseError(state) {
  if (!syntaxTreeAvailable(state)) return undefined;
  const cursor = syntaxTree(state).cursor();
  while (!cursor.type.isError) if (!cursor.next()) return undefined;
  return cursor.from;
}

// Underlines the word or character at the error, or else the last one before it.
function errorUnderline(state) {
  const position = errorPosition(state) ?? firstParseError(state);
  if (position === undefined) return Decoration.none;

  const isBlank = !state.sliceDoc(position, position + 1).trim();
  const start = isBlank ? state.sliceDoc(0, position).trimEnd().length - 1 : position;
  if (start < 0) return Decoration.none;

  const word = state.wordAt(start);
  const { from, to } = word?.to > start ? word : { from: start, to: start + 1 };
  return Decoration.set(Decoration.mark({ class: "syntax-error" }).range(from, to));
}

// Returns the styles of each TODO comment, including the comment lines that continue it.
function findTodos(state) {
  const text = [];
  const gutter = [];
  let lastLine = -1;

  const enter = ({ name, from, to }) => {
    if (name !== "LineComment") return;
    const line = state.doc.lineAt(from);
    const [keyword] = /^\/\/\s*TODO\b/.exec(state.sliceDoc(from, to)) ?? [];
    const isContinued = line.number === lastLine + 1 && !state.sliceDoc(line.from, from).trim();
    if (!keyword && !isContinued) return;

    lastLine = line.number;
    text.push(Decoration.line({ class: "todo" }).range(line.from));
    gutter.push(new RowMarker("todo").range(line.from));
    if (keyword) {
      const end = from + keyword.length;
      text.push(Decoration.mark({ class: "strong" }).range(end - "TODO".length, end));
    }
  };

  syntaxTree(state).iterate({ enter });
  return { text: Decoration.set(text, true), gutter: RangeSet.of(gutter) };
}

const todos = StateField.define({
  create: findTodos,
  update: (value, { startState, state }) =>
    syntaxTree(startState) === syntaxTree(state) ? value : findTodos(state),
  provide: (field) => [
    EditorView.decorations.from(field, (marks) => marks.text),
    gutterLineClass.from(field, (marks) => marks.gutter),
  ],
});

// Provides `facet` with `make(classes)` at each marked row.
const forRows = (facet, make) =>
  facet.compute([result], (state) =>
    RangeSet.of(markedRows(state).map((row) => make(row.classes).range(row.from))),
  );

export const marks = [
  result,
  todos,
  forRows(EditorView.decorations, (classes) => Decoration.line({ class: classes })),
  forRows(gutterLineClass, (classes) => new RowMarker(classes)),
  lineNumberMarkers.compute([result], stepMarkers),
  // `todos` changes whenever the syntax tree does.
  EditorView.decorations.compute([result, todos], errorUnderline),
];
