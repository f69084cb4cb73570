// The runtime that surrounds the learner's file inside QuickJS. src/javascript.rs describes its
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
  const VARIABLES = ["role", "currentTerm", "votedFor", "commitIndex", "log", "matchIndex"];
  const { parse, stringify } = JSON;
  const evaluate = globalThis.eval;

  const nodes = new Map();
  let create, lineCount;
  // The state of the current call. `failure` survives even if the code catches the exception.
  let input, node, effects, prints, draws, failure;

  // ---- The API

  // Returns the innermost line of the learner's file in an error's stack trace.
  function lineOf(error) {
    const line = Number(/<input>:(\d+)/.exec(error?.stack)?.[1]);
    return line <= lineCount ? line : undefined;
  }

  function fail(reason) {
    const error = new Error(reason.type);
    failure ??= { ...reason, line: lineOf(error) };
    throw error;
  }

  // Serializes the arguments at once, so that later changes to them have no effect.
  function effect(call, args) {
    if (effects.length >= MAX_EFFECTS) fail({ type: "limit", limit: "output" });
    effects.push(stringify({ call, args, line: node.trace ? lineOf(new Error()) : undefined }));
  }

  function format(value, depth = 0) {
    if (typeof value === "string") return depth ? stringify(value) : value;
    if (typeof value === "function") return "[Function]";
    if (value === null || typeof value !== "object" || value instanceof Error) return String(value);
    if (depth > 2) return "…";
    const inner = (item) => format(item, depth + 1);
    const list = (items, describe) => items.slice(0, 100).map(describe).join(", ");
    const field = ([key, item]) => `${String(key)}: ${inner(item)}`;
    if (Array.isArray(value)) return `[${list(value, inner)}]`;
    if (value instanceof Set) return `Set {${list([...value], inner)}}`;
    if (value instanceof Map) return `Map {${list([...value], field)}}`;
    return `{${list(Object.entries(value), field)}}`;
  }

  function print(...values) {
    if (!node.trace || prints++ > MAX_PRINTS) return;
    const text = prints > MAX_PRINTS ? "…" : values.map((value) => format(value)).join(" ");
    effect("log", [clip(text)]);
  }

  function clip(text) {
    const clipped = text.length > MAX_TEXT_CHARS ? `${text.slice(0, MAX_TEXT_CHARS)}…` : text;
    return clipped.toWellFormed();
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

  for (const name of ["setTimeout", "setInterval", "clearTimeout", "queueMicrotask", "Promise"]) {
    const refuse = () => fail({ type: "unavailable", name });
    globalThis[name] = new Proxy(function () {}, { apply: refuse, construct: refuse, get: refuse });
  }

  Object.assign(globalThis, {
    console: { log: print, info: print, debug: print, warn: print, error: print },
    performance: { now: Date.now },
    send: (peer, name, request) => effect("send", [peer, name, request]),
    setTimer: (name, ms) => effect("setTimer", [name, ms]),
    save: (state) => effect("save", [state]),
    apply: (index, command) => effect("apply", [index, command]),
    answer: (read) => effect("answer", [read]),
  });
  // Servers must not share variables.
  Object.freeze(globalThis);

  // ---- Loading

  // Returns the syntax error in `source`, if any, without running it.
  function findSyntaxError(source) {
    const prefix = '"use strict"; throw null; ';
    try {
      evaluate(prefix + source);
    } catch (error) {
      if (error === null) return undefined;
      const [, line = 1, column = 1] = (/<input>:(\d+):(\d+)/.exec(error.stack) ?? []).map(Number);
      const message = clip(String(error.message));
      return { line, column: Math.max(1, column - (line === 1 ? prefix.length : 0)), message };
    }
  }

  function load(source) {
    lineCount = source.split("\n").length;
    const syntax = findSyntaxError(source);
    if (syntax) return stringify({ type: "syntax", ...syntax });
    // The replacement breaks the syntax unless the keyword is in a comment or string.
    const keyword = /\basync(?=\s*(function\b|\(|[\w$]+\s*(=>|\()))/g;
    const async = findSyntaxError(source.replace(keyword, "@sync"));
    if (async) return stringify({ type: "async", line: async.line });

    const read = (name) => `${name}: typeof ${name} === "undefined" ? undefined : ${name}`;
    const handlers = [...new Set(source.match(/\bon[A-Z]\w*/g))];
    // The learner's code starts on line 1, so that stack traces have its line numbers.
    create = evaluate(`"use strict"; (me, peers, timing) => (() => { ${source}
      ;return [{ ${handlers.map(read)} }, () => ({ ${VARIABLES.map(read)} })]; })()`);
    return "null";
  }

  // ---- Calls

  // Returns the log if it differs from the last one reported.
  function changedLog(log) {
    if (!Array.isArray(log)) return log ?? null;
    const known = node.log;
    let same = known?.length === log.length;
    for (let i = 0; same && i < log.length; i++) {
      same = log[i]?.term === known[i]?.term && log[i]?.command === known[i]?.command;
    }
    if (same) return undefined;
    if (log.length > MAX_REPLY_CHARS) fail({ type: "limit", limit: "output" });
    const copy = (entry) => ({ term: entry.term, command: entry.command });
    node.log = log.map((entry) => (entry && typeof entry === "object" ? copy(entry) : entry));
    return node.log;
  }

  function readState() {
    const state = node.read();
    state.log = changedLog(state.log);
    if (state.role !== "leader") state.matchIndex = undefined;
    if (state.matchIndex instanceof Map) state.matchIndex = Object.fromEntries(state.matchIndex);
    return state;
  }

  function invoke() {
    if (input.server) {
      const { me, peers, timing, trace } = input.server;
      nodes.set(input.node, (node = { trace }));
      [node.handlers, node.read] = create(me, Object.freeze(peers), timing);
    }
    node = nodes.get(input.node);
    const handler = node.handlers[input.handler];
    if (typeof handler !== "function") fail({ type: "missing_handler" });
    const result = handler(...input.args);
    return stringify({ result, state: readState() });
  }

  function describe(error) {
    if (error === null || (error instanceof InternalError && error.message === "out of memory")) {
      nodes.clear();
      node = undefined;
      return { type: "limit", limit: "memory" };
    }
    if (!(error instanceof Error)) return { type: "exception", message: clip(format(error)) };
    const line = lineOf(error);
    const message = clip(String(error.message));
    if (/^(Maximum call stack|stack overflow)/.test(message)) {
      return { type: "limit", limit: "stack", line };
    }
    return { type: "exception", name: clip(String(error.name)), message, line };
  }

  function reply(json) {
    const text = `${json.slice(0, -1)},"effects":[${effects}]}`;
    return text.length <= MAX_REPLY_CHARS ? text : '{"failure":{"type":"limit","limit":"output"}}';
  }

  function call(json) {
    input = parse(json);
    effects = [];
    prints = draws = 0;
    failure = undefined;
    try {
      const outcome = invoke();
      if (!failure) return reply(outcome);
    } catch (error) {
      failure ??= describe(error);
    }
    return reply(stringify({ failure }));
  }

  return {
    load,
    call,
    drop: (number) => String(nodes.delete(Number(number))),
    abort(limit) {
      nodes.clear();
      node = undefined;
      return reply(stringify({ failure: { type: "limit", limit } }));
    },
  };
})();
