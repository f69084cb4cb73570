//! Broken and hostile JavaScript, with the expected results. The end-to-end tests run the same cases
//! in the playground's build of the engine.

/// The result of testing a file in stage 1.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Outcome<'a> {
    /// A syntax error, with its line and column.
    Syntax(u32, u32),
    /// An `async` function, with its line.
    Async(u32),
    /// TypeScript, with the line of its first annotation.
    TypeScript(u32),
    /// The file cannot be compiled within the limits.
    TooLarge,
    /// An exception, with its type and line.
    Threw(&'a str, u32),
    /// A thrown value that is not an error, as it is displayed.
    ThrewValue(&'a str),
    /// The use of a feature that depends on real time, with its name.
    Unavailable(&'a str),
    /// An invalid value, with its path.
    Invalid(&'a str),
    /// The limit on the steps of a call.
    Steps,
    /// The limit on recursion.
    Stack,
    /// The limit on memory.
    Memory,
    /// The limit on the output of a call.
    Output,
    /// The limit on the events of a run.
    Flood,
    /// The reply of the runtime cannot be decoded.
    Unreadable,
    /// The code has no effect, so no leader is elected.
    Harmless,
}

use Outcome::{
    Async, Flood, Harmless, Invalid, Memory, Output, Stack, Steps, Syntax, Threw, ThrewValue,
    TooLarge, TypeScript, Unavailable, Unreadable,
};

/// Returns a server that does nothing on line 1, followed by `code`, which may redefine `onStart`.
/// `NESTED` stands for an expression that is too deep to parse.
pub(crate) fn source(code: &str) -> String {
    let state = "role = 'follower', currentTerm = 0, votedFor = null, log = [{ term: 0 }]";
    let code = code.replace("NESTED", &("(".repeat(20_000) + "1" + &")".repeat(20_000)));
    format!("let {state}, commitIndex = 0; function onStart() {{}}\n{code}")
}

/// Code that is rejected before it runs.
pub(crate) const SYNTAX: &[(&str, Outcome<'_>)] = &[
    ("  let a = ;", Syntax(2, 11)),
    ("a;\r\nb;\r\n  c d;\r\n", Syntax(4, 5)),
    ("a;\rb;\r  c d;", Syntax(4, 5)),
    ("/* größer → */ c d;", Syntax(2, 18)),
    ("function f() {\n  if (a) {\n}\n\n", Syntax(4, 2)),
    ("function f() {\n}\n  }\nlet b;", Syntax(4, 3)),
    ("let a = 'text\nb;", Syntax(2, 9)),
    ("a;\n  /* comment\nb;", Syntax(3, 3)),
    ("a;\n  let b = /(/;\nc;", Syntax(3, 3)),
    ("let a = 010;", Syntax(2, 9)),
    ("export function f() {}\nexport const a = 1;", Harmless),
    (
        "function f() {}\nexport {\n  f,\n};\nexport default f;",
        Harmless,
    ),
    ("export let a = ;", Syntax(2, 16)),
    (
        "export const a = `\nexport b`;\nif (a !== '\\nexport b') throw 1;",
        Harmless,
    ),
    ("let votes: Set<number> = new Set();", TypeScript(2)),
    ("function f(term: number) {}", TypeScript(2)),
    ("\nfunction f(): void {}", TypeScript(3)),
    ("export interface Entry { term: number }", TypeScript(2)),
    ("let votes = new Set<number>();", TypeScript(2)),
    ("let a = {} as any;", TypeScript(2)),
    ("let a = [].at(0)!.term;", TypeScript(2)),
    ("f({ term: Math.max(1, 2) ) {", Syntax(2, 26)),
    ("return;", Syntax(2, 1)),
    // The file must not close the function that the runtime wraps it in.
    ("})(); for (;;); (() => {", Syntax(2, 1)),
    ("NESTED", TooLarge),
    ("\nasync function onStart() {}", Async(3)),
    ("const f = async (a) => a;", Async(2)),
    ("class A { async *f() {} }", Async(2)),
    ("// async function\nlet async = 'async (';", Harmless),
];

/// Code that throws.
pub(crate) const EXCEPTIONS: &[(&str, Outcome<'_>)] = &[
    (
        "function onStart() {\r\n  log[1].term;\r\n}",
        Threw("TypeError", 3),
    ),
    ("undeclared = 1;", Threw("ReferenceError", 2)),
    ("\nJSON.parse('{');", Threw("SyntaxError", 3)),
    ("const a = {}; a.a = a; save(a);", Threw("TypeError", 2)),
    ("throw null;", ThrewValue("null")),
    ("throw { code: 7 };", ThrewValue("{code: 7}")),
    ("throw '<b>bold</b>';", ThrewValue("<b>bold</b>")),
    ("throw { get a() { throw 1; } };", ThrewValue("[object]")),
    ("setTimeout(() => {}, 10);", Unavailable("setTimeout")),
    (
        "try { setInterval(); } catch {}",
        Unavailable("setInterval"),
    ),
    ("Promise.resolve();", Unavailable("Promise")),
];

/// Code that exceeds a limit.
pub(crate) const LIMITS: &[(&str, Outcome<'_>)] = &[
    ("for (;;);", Steps),
    ("function onStart() { while (true); }", Steps),
    (
        "for (;;) try { for (;;); } catch {} finally { continue; }",
        Steps,
    ),
    ("log[0] = { get term() { for (;;); } };", Steps),
    ("save({ toJSON() { for (;;); } });", Steps),
    ("throw { get a() { for (;;); } };", Steps),
    (
        "for (;;) try { /(a+)+$/.test('a'.repeat(50) + 'b'); } catch {}",
        Steps,
    ),
    ("eval('(async () => { for (;;); })')();", Steps),
    ("for (;;) console.log('again');", Steps),
    ("function onStart() { onStart(); }", Stack),
    ("const f = () => [1, 2].sort(f); f();", Stack),
    ("JSON.parse('['.repeat(1e5));", Stack),
    (
        "let a = [1].values(); for (let i = 0; i < 5e4; i++) a = a.drop(0); a.next();",
        Stack,
    ),
    (
        "let a = Iterator.from({ next() {} });
         const prototype = { next: a.next };
         for (let i = 0; i < 1e5; i++) a = Iterator.from(Object.setPrototypeOf(a, prototype));
         a.next();",
        Stack,
    ),
    ("for (;;) log.push({ term: 1 });", Memory),
    ("let a; for (;;) a = { a, b: [a] };", Memory),
    ("new ArrayBuffer(1e9);", Memory),
    ("for (;;) setTimer('election', 5);", Output),
    (
        "for (;;) try { send(peers[0], 'Ping', {}); } catch { break; }",
        Output,
    ),
    (
        "for (;;) send(peers[0], 'Ping', { a: 'a'.repeat(1e5) });",
        Output,
    ),
    ("role = 'a'.repeat(2e6);", Output),
    ("log.length = 2 ** 32 - 1;", Output),
];

/// Code whose calls are all within the limits, but far too many.
pub(crate) const FLOODS: &[(&str, Outcome<'_>)] = &[(
    "function onStart() { onPing(); }
     function onPing() { for (const peer of peers) send(peer, 'Ping', {}); }",
    Flood,
)];

/// Code that stores or passes invalid values.
pub(crate) const MALFORMED: &[(&str, Outcome<'_>)] = &[
    ("role = undefined;", Invalid("role")),
    ("currentTerm = NaN;", Invalid("currentTerm")),
    ("currentTerm = 2 ** 53;", Invalid("currentTerm")),
    ("votedFor = () => {};", Invalid("votedFor")),
    ("commitIndex = -1;", Invalid("commitIndex")),
    ("log = () => {};", Invalid("log")),
    ("log = [];", Invalid("log[0]")),
    ("log[2] = { term: 1 };", Invalid("log[1]")),
    ("send(me, 'Ping', {});", Invalid("peer")),
    ("setTimer('election', 0);", Invalid("ms")),
    (
        "let a = {}; for (let i = 0; i < 200; i++) a = { a }; save(a);",
        Unreadable,
    ),
];

/// Code that tampers with the runtime, or tries to reach something outside it.
pub(crate) const ESCAPES: &[(&str, Outcome<'_>)] = &[
    ("globalThis.shared = 1;", Threw("TypeError", 2)),
    ("send = () => {};", Threw("TypeError", 2)),
    ("Math.highest = 1;", Threw("TypeError", 2)),
    ("Object.prototype.shared = 1;", Threw("TypeError", 2)),
    ("send.shared = 1;", Threw("TypeError", 2)),
    ("({}).toString.shared = 1;", Threw("TypeError", 2)),
    ("Object.getPrototypeOf([].values()).shared = 1;", Threw("TypeError", 2)),
    ("(function* () {}).constructor.shared = 1;", Threw("TypeError", 2)),
    ("JSON.stringify = null;", Threw("TypeError", 2)),
    ("Error.prepareStackTrace = () => { for (;;); };", Threw("TypeError", 2)),
    ("class Oops extends Error { constructor() { super(); this.name = 'Oops'; } } new Oops();", Harmless),
    (
        "const a = { b: new Map([[1, [new Set([2])]]]) }; a.a = a;
         const c = structuredClone(a);
         if (c === a || c.a !== c || c.b === a.b || !c.b.get(1)[0].has(2)) throw 1;",
        Harmless,
    ),
    (
        "let f = function () {};
         for (let i = 0; i < 2e4; i++) f = Object.setPrototypeOf(Function.prototype.bind.call(f), null);
         ({}) instanceof f;",
        Harmless,
    ),
    ("if (Math.max.bind(null, 3)(2) !== 3 || new (Array.bind(null, 1))(2).length !== 2) throw 1;", Harmless),
    ("fetch('index.html');", Threw("ReferenceError", 2)),
    ("Function('return postMessage')()('');", Threw("ReferenceError", 2)),
    ("import('std').then(() => { role = 0; });", Harmless),
    ("import('./worker.js').finally(() => { for (;;); });", Harmless),
    (
        "for (const name of `self window std os print require process scriptArgs importScripts
           XMLHttpRequest WebSocket Worker WebAssembly Atomics caches indexedDB navigator`.split(/\\s+/))
           if (name in globalThis) throw name;",
        Harmless,
    ),
];
