//! The edits to Go's standard library. They call the functions in `runtime/`.
//!
//! A *node* is a group of goroutines with its own clock and random numbers: one simulated server, or
//! a package's tests. A *step* is a server's handling of one input. We prefix our names with `rw`
//! or `Rw`.
//!
//! The edits apply in order, and a later one may match the text that an earlier one has inserted.
//! No edit adds a line, so the positions in a stack trace stay valid.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use self::Edit::{Enter, Import, Replace};
use crate::read;

enum Edit {
    /// `Enter(declaration, statement)` inserts `statement` at the start of the function whose
    /// first line begins with `declaration`.
    Enter(&'static str, &'static str),
    /// `Replace(old, new)` replaces `old`, which must occur exactly once.
    Replace(&'static str, &'static str),
    /// Imports a package.
    Import(&'static str),
}

const AT_CHANNEL: &str = "rwPoint(sys.GetCallerPC(), RwChannel)";
const NOT_SYNCTEST: &str = "if bubble.rw != nil { return }";
const OWN_QUEUE: &str = "if n := rwNodeOf(gp); n != nil { n.put(gp); return }";
/// The second argument of `RwLock` is added to the goroutine's count of locks.
const AT_LOCK: &str = "runtime.RwLock(sys.GetCallerPC(), 1)";

/// Edits, each with the path of its file in the standard library.
type Group = &'static [(&'static str, Edit)];

const GROUPS: [Group; 8] = [
    NODES,
    RUN_QUEUES,
    SCHEDULING_POINTS,
    TIME,
    DETERMINISM,
    FAILURES,
    INPUT_AND_OUTPUT,
    TESTS,
];

/// Represents nodes and their goroutines in the runtime.
#[rustfmt::skip]
const NODES: Group = &[
    // A node is a synctest bubble, which already has a clock and timers of its own.
    ("runtime/synctest.go", Replace(
        "type synctestBubble struct {",
        "type synctestBubble struct { rw *RwNode",
    )),

    // synctest does not count a goroutine that waits for a mutex as blocked, so we do not use its counts.
    ("runtime/synctest.go", Enter("func (bubble *synctestBubble) changegstatus(", NOT_SYNCTEST)),
    ("runtime/synctest.go", Enter("func (bubble *synctestBubble) incActive(", NOT_SYNCTEST)),
    ("runtime/synctest.go", Enter("func (bubble *synctestBubble) decActive(", NOT_SYNCTEST)),

    // We keep a few facts about each goroutine. The runtime reuses goroutines, so they are reset.
    ("runtime/runtime2.go", Replace(
        "bubble  *synctestBubble",
        "bubble  *synctestBubble; rw rwGoroutine",
    )),
    ("runtime/proc.go", Replace(
        "newg.bubble = callergp.bubble",
        "newg.bubble = callergp.bubble; rwSpawn(newg)",
    )),
    ("runtime/proc.go", Enter("func gopark(", "rwPark()")),
];

/// Decides which goroutine runs next.
#[rustfmt::skip]
const RUN_QUEUES: Group = &[
    // Each node has its own run queue, and only one node runs at a time.
    ("runtime/proc.go", Enter("func runqput(", OWN_QUEUE)),
    ("runtime/proc.go", Enter("func globrunqput(", OWN_QUEUE)),
    ("runtime/proc.go", Enter(
        "func findRunnable(",
        "if rwScheduling { return rwCurrent.pick(), false, false }",
    )),

    // Real time must not preempt a goroutine, except to give up on a step that does not end.
    ("runtime/proc.go", Enter("func retake(", "if rwWatch() { return 0 }")),

    // Endless recursion is reported in the same way.
    ("runtime/stack.go", Replace(
        "casgstatus(gp, _Gcopystack, _Grunning)",
        "casgstatus(gp, _Gcopystack, _Grunning); rwStackGrew(gp)",
    )),

    // A second thread, or the workers of the garbage collector, would bypass that queue.
    ("runtime/debug.go", Enter("func GOMAXPROCS(", "if RwInNode() { return 1 }")),
    ("runtime/mgc.go", Enter("func GC(", "if RwInNode() { return }")),
];

/// Hooks into channels, locks and yields.
#[rustfmt::skip]
const SCHEDULING_POINTS: Group = &[
    // The scheduling points, at which a goroutine may yield or stall.
    ("runtime/chan.go", Enter("func chansend1(", AT_CHANNEL)),
    ("runtime/chan.go", Enter("func chanrecv1(", AT_CHANNEL)),
    ("runtime/chan.go", Enter("func chanrecv2(", AT_CHANNEL)),
    ("runtime/chan.go", Enter("func selectnbsend(", AT_CHANNEL)),
    ("runtime/chan.go", Enter("func selectnbrecv(", AT_CHANNEL)),
    ("runtime/select.go", Enter("func selectgo(", AT_CHANNEL)),
    ("runtime/proc.go", Enter("func Gosched(", "rwPoint(sys.GetCallerPC(), RwYield)")),

    // A report on a channel's messages names the lines that sent them.
    ("runtime/chan.go", Enter("func send(", "rwHandOver(getg(), sg.g)")),
    ("runtime/chan.go", Enter("func recv(", "rwHandOver(sg.g, getg())")),

    // Locks are scheduling points too, and are counted. RWMutex.Lock takes a Mutex, which counts it.
    ("sync/mutex.go", Import("runtime")),
    ("sync/mutex.go", Import("internal/runtime/sys")),
    ("sync/mutex.go", Enter("func (m *Mutex) Lock(", AT_LOCK)),
    ("sync/mutex.go", Enter("func (m *Mutex) Unlock(", "runtime.RwUnlock()")),
    ("sync/rwmutex.go", Import("runtime")),
    ("sync/rwmutex.go", Import("internal/runtime/sys")),
    ("sync/rwmutex.go", Enter("func (rw *RWMutex) Lock(", "runtime.RwLock(sys.GetCallerPC(), 0)")),
    ("sync/rwmutex.go", Enter("func (rw *RWMutex) RLock(", AT_LOCK)),
    ("sync/rwmutex.go", Enter("func (rw *RWMutex) RUnlock(", "runtime.RwUnlock()")),

    // A mutex becomes fair after a goroutine has waited for 1 ms.
    ("runtime/sema.go", Enter(
        "func internal_sync_nanotime(",
        "if RwInNode() { return getg().bubble.now }",
    )),
];

/// Adjusts how a node's time passes.
#[rustfmt::skip]
const TIME: Group = &[
    // In a test, polling and encoding take time, as scheduling points do.
    ("runtime/time.go", Replace("sec = bubble.now / (", "RwPoll(); sec = bubble.now / (")),
    ("sync/mutex.go", Enter("func (m *Mutex) TryLock(", "runtime.RwPoll()")),
    ("sync/rwmutex.go", Enter("func (rw *RWMutex) TryRLock(", "runtime.RwPoll()")),
    ("context/context.go", Import("runtime")),
    ("context/context.go", Enter("func (c *cancelCtx) Err(", "runtime.RwPoll()")),
    ("encoding/gob/encoder.go", Import("runtime")),
    ("encoding/gob/encoder.go", Enter(
        "func (enc *Encoder) writeMessage(",
        "runtime.RwCountEncoded(b.Len())",
    )),

    // On a real clock, the deadline has always passed when a timer fires, and code relies on that.
    ("runtime/time.go", Enter(
        "func (t *timer) modify(",
        "if t.isFake && when < maxWhen { when++ }",
    )),
];

/// Removes the differences between two runs with the same seed.
#[rustfmt::skip]
const DETERMINISM: Group = &[
    // The node's seed chooses among the ready cases of a select, and among timers that expire together.
    ("runtime/select.go", Replace(
        "cheaprandn(uint32(norder + 1))",
        "RwChoose(uint32(norder + 1))",
    )),
    ("runtime/time.go", Replace("t.rand = cheaprand()", "t.rand = RwChoose(1 << 31)")),

    // A select would make that choice for its timers in the order of their addresses.
    ("runtime/select.go", Replace("blockTimerChan(c)", "")),
    ("runtime/select.go", Replace(
        "nextp = &gp.waiting",
        "nextp = &gp.waiting; \
         for _, i := range pollorder { if c := scases[i].c; c.timer != nil { blockTimerChan(c) } }",
    )),

    // The order of a map depends on the hash keys of the process, and on `rand`. That is constant within a
    // step, because a cache that an earlier node has filled would shift a stream of numbers.
    ("runtime/rand.go", Replace(
        "globalRand.state.Init(*seed)",
        "globalRand.state.Init([32]byte{1})",
    )),
    ("runtime/rand.go", Enter(
        "func rand(",
        "if n := rwNodeOf(getg()); n != nil { return rwMix(n.seed + n.step) }",
    )),

    // It also depends on the addresses of keys that are pointers.
    ("internal/runtime/maps/runtime_fast64.go", Enter(
        "func runtime_mapassign_fast64ptr(",
        "if RwKeyOrder != nil { RwKeyOrder.Record(key) }",
    )),
    ("internal/runtime/maps/table.go", Enter("func (it *Iter) Next(", "if it.rwNext() { return }")),

    // Each node has its own random numbers. A generator in a package variable would be shared.
    ("math/rand/rand.go", Import("runtime")),
    ("math/rand/rand.go", Replace("runtime_rand runtime.rand", "runtime_rand runtime.RwRand")),
    ("math/rand/rand.go", Enter("func globalRand(", "if true { return New(&runtimeSource{}) }")),
    ("math/rand/rand.go", Enter("func Seed(", "if true { return }")),
    ("math/rand/rand.go", Enter(
        "func NewSource(",
        "if !runtime.RwInNode() { return &runtimeSource{} }",
    )),
    ("math/rand/rand.go", Enter("func (*runtimeSource) Seed(", "if true { return }")),
    ("math/rand/v2/rand.go", Replace("runtime_rand runtime.rand", "runtime_rand runtime.RwRand")),
    ("crypto/internal/fips140/drbg/rand.go", Import("runtime")),
    ("crypto/internal/fips140/drbg/rand.go", Enter(
        "func Read(",
        "if runtime.RwInNode() { for i := range b { b[i] = byte(runtime.RwRand()) }; return }",
    )),

    // A logger often measures time from the start of the program.
    ("runtime/time.go", Enter(
        "func time_runtimeNow(",
        "if getg().bubble == nil { return RwEpochSeconds, 0, 0 }",
    )),
];

/// Confines a panic or an exit to its node.
#[rustfmt::skip]
const FAILURES: Group = &[
    // A panic, a misused lock or an exit ends only the node.
    ("runtime/panic.go", Replace(
        "\tpreprintpanics(&p)\n",
        "\tif RwInNode() { runningPanicDefers.Add(-1); RwFail(e) }; preprintpanics(&p)\n",
    )),
    ("runtime/panic.go", Enter("func sync_fatal(", "RwFail(s)")),
    ("runtime/panic.go", Enter("func internal_sync_fatal(", "RwFail(s)")),
    ("os/proc.go", Enter(
        "func Exit(",
        "if !runtime.RwMayExit { runtime.RwFail(\"os.Exit or log.Fatal was called\") }",
    )),
];

/// Guards files, sockets, processes and the standard streams.
#[rustfmt::skip]
const INPUT_AND_OUTPUT: Group = &[
    // Real files, sockets and processes are not simulated.
    ("os/file.go", Enter("func OpenFile(", "runtime.RwUse(\"a real file\")")),
    ("os/exec.go", Enter("func StartProcess(", "runtime.RwUse(\"another process\")")),
    ("net/sock_posix.go", Import("runtime")),
    ("net/sock_posix.go", Enter("func socket(", "runtime.RwUse(\"a real socket\")")),

    // A lab writes files only to log. This extends the statement inserted into `OpenFile` above.
    ("os/file.go", Replace(
        "runtime.RwUse(",
        "if RwLogsToStderr && flag&(O_WRONLY|O_RDWR) != 0 { return Stderr, nil }; runtime.RwUse(",
    )),
    ("os/file.go", Replace("func OpenFile(", "var RwLogsToStderr bool; func OpenFile(")),
    ("os/file_posix.go", Enter(
        "func (f *File) Close(",
        "if RwLogsToStderr && f == Stderr { return nil }",
    )),

    // Standard output carries the protocol, and a logger may capture os.Stdout before our code runs.
    ("os/file.go", Replace(
        "NewFile(uintptr(syscall.Stdout), ",
        "NewFile(uintptr(syscall.Stderr), ",
    )),

    // A loop that prints would reach the protocol's limit on output before we could show its stack.
    ("os/file.go", Enter(
        "func (f *File) Write(",
        "if f != nil && runtime.RwDropsOutput(f.name, len(b)) { return len(b), nil }",
    )),

    // A tester's temporary files outlive the run, so their names must not follow from the seed.
    ("os/tempfile.go", Replace("runtime_rand runtime.rand", "runtime_rand runtime.RwUnseededRand")),
];

/// Runs a package's tests.
#[rustfmt::skip]
const TESTS: Group = &[
    // Tests run in a node, together with their TestMain. That may call os.Exit, but a test may not.
    ("runtime/proc.go", Replace(
        "fn := main_main",
        "if RwRunMain != nil { RwRunMain(main_main) }; fn := main_main",
    )),
    ("testing/testing.go", Enter(
        "func (m *M) Run(",
        "runtime.RwMayExit = false; \
         defer func() { runtime.RwMayExit = true; if code != 0 { runtime.RwTestsFailed() } }()",
    )),
];

/// Returns the new text of each edited file in the standard library at `source`.
pub(crate) fn apply(source: &Path) -> Result<BTreeMap<PathBuf, String>, String> {
    let mut files = BTreeMap::new();
    for (name, edit) in GROUPS.into_iter().flatten() {
        let path = source.join(name);
        let text = match files.remove(&path) {
            Some(edited) => edited,
            None => read(&path)?,
        };

        let (anchor, edited) = match *edit {
            Enter(declaration, statement) => (declaration, enter(&text, declaration, statement)),
            Replace(old, new) => (old, replace_once(&text, old, new)),
            Import(package) => ("package", import(&text, package)),
        };
        let edited = edited.ok_or_else(|| {
            format!(
                "this release of Go is not supported: {} does not have `{}` exactly once",
                path.display(),
                anchor.trim()
            )
        })?;
        files.insert(path, edited);
    }
    Ok(files)
}

pub(crate) fn replace_once(text: &str, old: &str, new: &str) -> Option<String> {
    (text.matches(old).count() == 1).then(|| text.replace(old, new))
}

/// Inserts `statement` at the start of the only function whose line begins with `declaration`.
pub(crate) fn enter(text: &str, declaration: &str, statement: &str) -> Option<String> {
    let mut lines = text.lines().filter(|line| line.starts_with(declaration));
    let line = lines.next().filter(|line| line.ends_with('{'))?;
    if lines.next().is_some() {
        return None;
    }

    let edited = format!("\n{line} {statement};");
    replace_once(text, &format!("\n{line}"), &edited)
}

/// Imports `package` on the line of the package clause.
fn import(text: &str, package: &str) -> Option<String> {
    let line = text.lines().find(|line| line.starts_with("package "))?;
    let edited = format!("\n{line}; import \"{package}\"\n");
    replace_once(text, &format!("\n{line}\n"), &edited)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::toolchain::{RELEASES, Toolchain};

    const ADVICE: &str = "To support a new release of Go, put it first in RELEASES and drop the oldest. \
        If an edit no longer applies, its comment says what it must achieve. Compare `Drop` in \
        runtime/raftworks.go with `gdestroy` in Go's proc.go, and run \
        `cargo xtask campaign --only go-releases`, which tests each release.";

    #[test]
    #[ignore = "downloads Go"]
    fn patch_applies_to_each_supported_release() {
        for release in RELEASES {
            let source = Toolchain::download(release).expect("Go").root.join("src");
            let files = apply(&source).unwrap_or_else(|error| panic!("{error}\n{ADVICE}"));
            for (path, text) in files {
                let original = read(&path).expect("a file");
                assert_eq!(text.lines().count(), original.lines().count());
            }
        }
    }

    #[test]
    fn ambiguous_or_missing_function_is_not_edited() {
        let text = "package p\nfunc f(a int) {\n}\nfunc fg() {\n}\n";
        assert!(enter(text, "func f(", "x()").is_some_and(|text| text.contains("{ x();\n")));
        assert_eq!(enter(text, "func f", "x()"), None);
        assert_eq!(enter(text, "func g(", "x()"), None);
    }
}
