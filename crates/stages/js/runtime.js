// The runtime that surrounds the learner's file inside QuickJS. src/javascript describes its
// functions, and src/program.rs the JSON that they exchange.
//
// This is not a security boundary: the learner's code can tamper with it. The engine is the
// sandbox, and the simulator validates every reply.
(() => {
  "use strict";
  const MAX_EFFECTS = 1000;
  const MAX_REPLY_CHARS = 300000;
  const MAX_PRINTS = 20;
  const MAX_TEXT_CHARS = 300;
  // The number of items and of nested levels that are shown of a value.
  const MAX_ITEMS = 100;
  const MAX_DEPTH = 2;
  // The number of top-level statements that are searched for an unclosed bracket.
  const MAX_STATEMENTS = 100;
  const VARIABLES = [
    "role",
    "currentTerm",
    "commitIndex",
    "log",
    "matchIndex",
    "nextIndex",
    "votes",
  ];
  // Reads a variable that holds `undefined` as "no vote". One that is not declared stays missing.
  const READ_VOTE = "get votedFor() { try { return votedFor ?? null; } catch {} }";
  // A type annotation, argument or assertion, or a declaration that only TypeScript has.
  const TYPESCRIPT = new RegExp(
    [
      /\b(let|const|var)\s+[\w$]+\s*:/,
      /^\s*(interface|enum|type)\s+[\w$]+\s*[{=<]/,
      /(\([^(){}]*[\w$]\??|\)):\s*(number|string|boolean|void|any|[A-Z]\w*)\b.*(=>|\{)/,
      /\bnew [A-Z]\w*<\w[^()]*>\(/,
      /[\w$)\]}] as (number|string|boolean|any|unknown|const|[A-Z]\w*)\b/,
      /[\w$)\]]![.[;)]/,
    ]
      .map((pattern) => pattern.source)
      .join("|"),
  );
  // `export` before a declaration, or a whole list of exports.
  const EXPORT = /^[ \t]*export\b(?:[ \t]+default\b)?(?:\s*\{[\w$\s,]*\})?(?=[\s;]|$)/gm;
  const { parse, stringify } = JSON;
  const { isArray } = Array;
  const callWith = Reflect.apply;
  const evaluate = globalThis.eval;

  let nodes = { __proto__: null };
  let create, sourceLines, mayThrowNull;
  // The state of the current call. `failure` survives even if the code catches the exception.
  let input, node, effects, effectCount, prints, draws, failure;
  // Whether the file's own statements are running, which precede a node's first handler.
  let isTopLevel;

  // ---- The API

  // Returns the innermost line of the learner's file in an error's stack trace. The text passed to
  // `JSON.parse`, `eval` or `Function` has the same file name, so its frames are skipped.
  function lineOf(error) {
    const line = Number(/ at (?!<eval>|anonymous ).* \(<input>:(\d+)/.exec(error?.stack)?.[1]);
    return line >= 1 && line <= sourceLines.length ? line : undefined;
  }

  function fail(reason) {
    const error = new Error(reason.type);
    failure ??= { ...reason, line: lineOf(error) };
    throw error;
  }

  // Serializes the arguments at once, so that later changes to them have no effect.
  function effect(call, args) {
    const line = node.trace ? member("line", lineOf(new Error())) : "";
    const json = `{${line}"call":"${call}","args":${stringify(args)}}`;
    const isTooMuch = ++effectCount > MAX_EFFECTS || effects.length + json.length > MAX_REPLY_CHARS;
    if (isTooMuch) fail({ type: "limit", limit: "output" });
    effects += effects ? `,${json}` : json;
  }

  // Returns whether `state` has `votedFor: undefined`, which JSON would drop.
  function clearsVote(state) {
    return state?.votedFor === undefined && "votedFor" in Object(state);
  }

  function format(value, depth = 0) {
    if (typeof value === "string") return depth ? stringify(value) : value;
    if (typeof value === "function") return "[Function]";
    if (value === null || typeof value !== "object" || value instanceof Error) return String(value);
    if (depth > MAX_DEPTH) return "…";

    const inner = (item) => format(item, depth + 1);
    const list = (items, describe) => items.slice(0, MAX_ITEMS).map(describe).join(", ");
    const field = ([key, item]) => `${String(key)}: ${inner(item)}`;
    if (Array.isArray(value)) return `[${list(value, inner)}]`;
    if (value instanceof Set) return `Set {${list([...value], inner)}}`;
    if (value instanceof Map) return `Map {${list([...value], field)}}`;
    return `{${list(Object.entries(value), field)}}`;
  }

  // Prints up to `MAX_PRINTS` lines per call, and then one ellipsis.
  function print(...values) {
    if (!node.trace || prints++ > MAX_PRINTS) return;
    const text = prints > MAX_PRINTS ? "…" : values.map((value) => format(value)).join(" ");
    effect("log", [clip(text)]);
  }

  function clip(text) {
    const clipped = text.length > MAX_TEXT_CHARS ? `${text.slice(0, MAX_TEXT_CHARS)}…` : text;
    return clipped.toWellFormed();
  }

  // Copies plain data, as `structuredClone` does. `copies` maps the objects seen so far.
  function clone(value, copies) {
    if (typeof value === "function") throw new TypeError("a function cannot be cloned");
    if (value === null || typeof value !== "object") return value;
    if (copies.has(value)) return copies.get(value);

    const type = [Array, Map, Set].find((candidate) => value instanceof candidate) ?? Object;
    const copy = value instanceof Date ? new Date(value) : new type();
    copies.set(value, copy);
    if (type === Map)
      value.forEach((item, key) => copy.set(clone(key, copies), clone(item, copies)));
    if (type === Set) value.forEach((item) => copy.add(clone(item, copies)));
    for (const [key, item] of Object.entries(value)) copy[key] = clone(item, copies);
    return copy;
  }

  // The clients for other languages use the same function, so that equal code has equal digests.
  Math.random = () => {
    let bits = (input.random + Math.imul(draws++, 0x9e3779b9)) | 0;
    bits = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b);
    bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
    return ((bits ^ (bits >>> 16)) >>> 0) / 2 ** 32;
  };

  Date.now = () => input.now_ms;
  globalThis.Date = Date.prototype.constructor = new Proxy(Date, {
    apply: (RealDate) => String(new RealDate(input.now_ms)),
    construct: (RealDate, args) => new RealDate(...(args.length ? args : [input.now_ms])),
  });

  const timers = ["setTimeout", "setInterval", "clearTimeout", "clearInterval", "queueMicrotask"];
  for (const name of [...timers, "Promise"]) {
    const refuse = () => fail({ type: "unavailable", name });
    globalThis[name] = new Proxy(function () {}, { apply: refuse, construct: refuse, get: refuse });
  }

  Object.assign(globalThis, {
    console: { log: print, info: print, debug: print, warn: print, error: print },
    performance: { now: Date.now },
    structuredClone: (value) => clone(value, new Map()),
    send: (peer, name, request) => effect("send", [peer, name, request]),
    // JSON has neither `Infinity` nor `undefined`.
    setTimer: (name, ms) => effect("setTimer", [name, ms === Infinity ? Number.MAX_VALUE : ms]),
    save: (state) => effect("save", [clearsVote(state) ? { ...state, votedFor: null } : state]),
    apply: (index, command) => effect("apply", [index, command]),
    answer: (read) => effect("answer", [read]),
  });

  // These would run the learner's code inside every error, or hide its line.
  delete Error.prepareStackTrace;
  delete Error.stackTraceLimit;

  // Only the native build has this.
  delete globalThis.Atomics;

  // A long chain of these iterators would crash the engine, because they call each other without
  // checking the stack. A call to a JavaScript function does check it.
  for (const iterator of [[].values().drop(0), Iterator.from({ next() {} })]) {
    const prototype = Object.getPrototypeOf(iterator);
    for (const name of ["next", "return"]) {
      const method = prototype[name];
      prototype[name] = function () {
        return callWith(method, this, []);
      };
    }
  }

  // `instanceof` follows a chain of native bound functions in the same way.
  Function.prototype.bind = function (self, ...first) {
    const target = this;
    return function (...rest) {
      const args = [...first, ...rest];
      return new.target ? new target(...args) : callWith(target, self, args);
    };
  };

  // ---- Isolation
  //
  // All servers run in one engine, so everything that they can reach in common is frozen.

  function freezeAll(roots) {
    // A set also iterates over the elements that are added meanwhile.
    const reached = new Set(roots);
    for (const object of reached) {
      if (Object(object) !== object) continue;
      Object.freeze(object);
      reached.add(Object.getPrototypeOf(object));
      for (const key of Reflect.ownKeys(object)) {
        const { value, get, set } = Object.getOwnPropertyDescriptor(object, key);
        reached.add(value).add(get).add(set);
      }
    }
  }

  // A frozen property also forbids assignments to the objects that inherit it, such as
  // `this.name = …` in a class of errors. A setter allows those. Returns the property's value.
  function allowOverride(prototype, name) {
    const inherited = prototype[name];
    Object.defineProperty(prototype, name, {
      get: () => inherited,
      set(value) {
        Object.defineProperty(this, name, {
          value,
          writable: true,
          enumerable: true,
          configurable: true,
        });
      },
    });
    return inherited;
  }

  freezeAll([
    allowOverride(Error.prototype, "name"),
    allowOverride(Error.prototype, "message"),
    allowOverride(Object.prototype, "toString"),
    globalThis,
    // No global name leads to the prototypes of these.
    function* () {},
    async () => {},
    async function* () {},
    [].values(),
    new Map().values(),
    new Set().values(),
    ""[Symbol.iterator](),
    "".matchAll(/a/g),
    [].values().drop(0),
    Iterator.from({ next() {} }),
    Iterator.concat?.(),
  ]);

  // ---- Loading

  // Returns the syntax error in `source`, if any, without running it. Its column counts bytes.
  function parseError(source) {
    const prefix = '"use strict"; throw null; ';
    try {
      evaluate(prefix + source);
    } catch (error) {
      if (error === null) return undefined;
      if (!(error instanceof SyntaxError)) throw error;
      const [, line, column] = (/<input>:(\d+):(\d+)/.exec(error.stack) ?? []).map(Number);
      return {
        line,
        column: column - (line === 1 ? prefix.length : 0),
        message: clip(error.message),
      };
    }
  }

  // Like `parseError`, but improves on the errors whose position does not lead to the mistake.
  function findSyntaxError(source) {
    const error = parseError(source);
    if (!error) return undefined;

    const lines = source.split("\n");
    const errorInFirst = (count) => parseError(lines.slice(0, count).join("\n"));
    if (!(error.column > 0)) {
      // An invalid regular expression has no position. Bisect for the first line that has the error.
      let low = 1;
      let high = lines.length;
      while (low < high) {
        const middle = (low + high) >> 1;
        const found = errorInFirst(middle);
        if (found && !(found.column > 0)) high = middle;
        else low = middle + 1;
      }
      return { line: low, column: lines[low - 1].search(/\S/) + 1, message: error.message };
    }

    // Only an error at the end of the file moves when a line is appended.
    if (parseError(`${source}\n`).line === error.line) return error;

    const statements = [...lines.keys()].filter((index) => /^\w/.test(lines[index]));
    const unclosed = statements.slice(-MAX_STATEMENTS).findLast((index) => !errorInFirst(index));
    const advice = `; is a bracket missing in the code that starts on line ${unclosed + 1}?`;
    return { ...error, message: `unexpected end of file${unclosed >= 0 ? advice : ""}` };
  }

  // The handlers are found by name, so exporting them changes nothing. Positions must not move.
  function withoutExports(file) {
    const blank = (text) => text.replace(/\S/g, " ");
    const blanked = file.replace(EXPORT, blank);
    if (blanked === file) return file;

    // An `@` breaks the syntax unless it is in a comment or string.
    const isCode = (offset) => parseError(`${blanked.slice(0, offset)}@${blanked.slice(offset)}`);
    return file.replace(EXPORT, (text, offset) => (isCode(offset) ? blank(text) : text));
  }

  function load(file) {
    // `#!` is valid only at the very start of a script, and the file will be inside a function.
    const source = withoutExports(file.startsWith("#!") ? `//${file.slice(2)}` : file);
    sourceLines = source.split("\n");

    const syntax = findSyntaxError(source.trimEnd());
    // A pattern could take long on a minified file, which has no types anyway.
    const isTyped =
      syntax && TYPESCRIPT.test(sourceLines[syntax.line - 1]?.slice(0, MAX_TEXT_CHARS));
    if (isTyped) return stringify({ type: "typescript", line: syntax.line });
    if (syntax) return stringify({ type: "syntax", ...syntax });

    // The replacement breaks the syntax unless the keyword is in a comment or string.
    const keyword = /\basync(?=\s*(function\b|\(|\*?\s*[\w$]+\s*(=>|\()))/g;
    const changed = source.replace(keyword, "@sync");
    const async = changed !== source && parseError(changed);
    if (async) return stringify({ type: "async", line: async.line });

    mayThrowNull = /\bthrow\b\s*(?!\s|new\b|["'`{])/.test(source);
    const read = (name) => `${name}: typeof ${name} === "undefined" ? undefined : ${name}`;
    const handlers = [...new Set(source.match(/\bon[A-Z]\w*/g))];
    // The learner's code starts on line 1, so that stack traces have its line numbers.
    create = evaluate(`"use strict"; (me, peers, timing) => (() => { ${source}
      ;return [{ ${handlers.map(read)} }, () => ({ ${VARIABLES.map(read)}, ${READ_VOTE} })]; })()`);
    return "null";
  }

  // ---- Calls
  //
  // `JSON.stringify` takes most of the time of a call, so the reply is assembled from pieces, and
  // unchanged pieces are reused.

  // Returns a member of a JSON object followed by a comma, or nothing if the value has no JSON form.
  function member(name, value) {
    const json = stringify(value);
    return json === undefined ? "" : `"${name}":${json},`;
  }

  function isKnownLog(log) {
    const known = node.log;
    if (known?.length !== log.length) return false;
    for (let i = log.length - 1; i >= 0; i--) {
      const entry = log[i];
      const old = known[i];
      if (entry?.term !== old.term || entry.command !== old.command) return false;
    }
    return true;
  }

  // Returns the member `log` if the log differs from the last one reported.
  function logMember(log) {
    if (!isArray(log)) return `"log":${stringify(log) ?? null},`;
    if (isKnownLog(log)) return "";
    if (log.length > MAX_REPLY_CHARS) fail({ type: "limit", limit: "output" });

    const copy = (entry) => ({ term: entry.term, command: entry.command });
    node.log = log.map((entry) => (entry && typeof entry === "object" ? copy(entry) : entry));
    return member("log", node.log);
  }

  // The variable is only displayed, so a value that cannot be formatted must not fail the call.
  function votesMember(votes) {
    if (!node.trace || votes === undefined) return "";
    try {
      return member("votes", clip(format(votes, MAX_DEPTH)));
    } catch {
      return "";
    }
  }

  function stateMember() {
    const state = node.read();
    const { role, currentTerm, votedFor, commitIndex, matchIndex, nextIndex } = state;

    const old = node.state;
    const isKnown =
      old &&
      role === old.role &&
      currentTerm === old.currentTerm &&
      votedFor === old.votedFor &&
      commitIndex === old.commitIndex;
    if (!isKnown) {
      node.state = { role, currentTerm, votedFor, commitIndex };
      node.json =
        member("currentTerm", currentTerm) +
        member("votedFor", votedFor) +
        member("commitIndex", commitIndex) +
        `"role":${stringify(role) ?? null}`;
    }

    const toObject = (value) => (value instanceof Map ? Object.fromEntries(value) : value);
    const progress =
      role !== "leader"
        ? ""
        : member("matchIndex", toObject(matchIndex)) + member("nextIndex", toObject(nextIndex));
    return `"state":{${logMember(state.log)}${votesMember(state.votes)}${progress}${node.json}},`;
  }

  function invoke() {
    if (input.server) {
      const { me, peers, timing, trace } = input.server;
      nodes[input.node] = node = { __proto__: null, trace };
      isTopLevel = true;
      ({ 0: node.handlers, 1: node.read } = create(me, Object.freeze(peers), timing));
      // The top-level code may have caught the exception of a failure.
      isTopLevel = failure !== undefined;
    }

    // `abort` has discarded the node to free its memory.
    node = nodes[input.node] ?? fail({ type: "limit", limit: "memory" });
    const handler = node.handlers[input.handler];
    if (typeof handler !== "function") fail({ type: "missing_handler" });
    return member("result", callWith(handler, undefined, input.args)) + stateMember();
  }

  // QuickJS throws `null` if it has no memory left for an error object.
  function isOutOfMemory(error) {
    if (error === null) return !mayThrowNull;
    return error instanceof InternalError && error.message === "out of memory";
  }

  // QuickJS has no position for destructuring or for an assignment to a constant, and reports a
  // nearby line instead. Returns `line` unless it cannot have caused `message`.
  function checkedLine(line, message) {
    const text = sourceLines[line - 1] ?? "";
    const constant = /^'(.+)' is read-only$/.exec(message)?.[1];
    if (constant) return text.includes(constant) ? line : undefined;

    const unpacks = /^(Cannot convert undefined or null to object|value is not iterable)$/;
    const canUnpack = /[}\]]\s*=[^=]|\(\s*[{[]|\.\.\.|\b(of|new|Object)\b/;
    return unpacks.test(message) && !canUnpack.test(text) ? undefined : line;
  }

  function describe(error) {
    if (!(error instanceof Error)) return { type: "exception", message: clip(format(error)) };
    const message = clip(String(error.message));
    const line = checkedLine(lineOf(error), message);
    if (message === "Maximum call stack size exceeded")
      return { type: "limit", limit: "stack", line };
    return { type: "exception", name: clip(String(error.name)), message, line };
  }

  function reply(members) {
    const text = `{${members}"effects":[${effects}]}`;
    return text.length <= MAX_REPLY_CHARS ? text : '{"failure":{"type":"limit","limit":"output"}}';
  }

  function replyWithFailure(reason) {
    const place = isTopLevel ? '"top_level":true,' : "";
    return reply(member("failure", { __proto__: null, ...reason }) + place);
  }

  function abort(limit) {
    if (limit === "memory") nodes = { __proto__: null };
    node = undefined;
    return replyWithFailure({ type: "limit", limit });
  }

  function call(json) {
    effects = "";
    effectCount = prints = draws = 0;
    failure = undefined;
    isTopLevel = false;
    input = parse(json);

    try {
      const members = invoke();
      if (!failure) return reply(members);
    } catch (error) {
      try {
        if (!failure && isOutOfMemory(error)) return abort("memory");
        failure ??= describe(error);
      } catch {
        // Inspecting the thrown value ran the learner's code, which threw again.
        failure ??= { type: "exception", message: `[${typeof error}]` };
      }
    }
    return replyWithFailure(failure);
  }

  return { load, call, abort, drop: (number) => `${delete nodes[number]}` };
})();
