//! Works around a bug that makes WebAssembly fail at random in WebKit 2.50 on x86-64 Linux.
//!
//! A signal can corrupt the stack of code from WebKit's baseline compiler, and WebKit itself signals
//! every thread after each function that it compiles. Those signals flush the instruction cache,
//! which x86-64 keeps coherent anyway. A preloaded library turns them off.

use std::io;
use std::path::PathBuf;
use std::process::Command;
use std::sync::LazyLock;

/// An empty `WTF::sendMessageScoped`, in C.
const SOURCE: &str = "void _ZN3WTF17sendMessageScopedERKNS_19ThreadSuspendLockerERNS_6ThreadERKNS_\
                      12ScopedLambdaIFvRNS_17PlatformRegistersEEEE(void) {}\n";

static LIBRARY: LazyLock<io::Result<PathBuf>> = LazyLock::new(compile);

/// Keeps the browsers that `driver` starts from signaling their own threads.
pub(crate) fn suppress(driver: &mut Command) -> Result<(), String> {
    let library = LIBRARY
        .as_ref()
        .map_err(|error| format!("cannot compile the workaround for WebKit: {error}"))?;
    driver.env("LD_PRELOAD", library);
    // WebKit would otherwise use the same function to interrupt JavaScript.
    driver.env("JSC_usePollingTraps", "true");
    Ok(())
}

/// Compiles the library next to this program, and returns its path.
fn compile() -> io::Result<PathBuf> {
    let source = std::env::current_exe()?.with_file_name("webkit-signals.c");
    let library = source.with_extension("so");
    std::fs::write(&source, SOURCE)?;
    let mut compiler = Command::new("cc");
    compiler.args(["-shared", "-fPIC", "-o"]).arg(&library);
    let status = compiler.arg(&source).status()?;
    if status.success() {
        Ok(library)
    } else {
        Err(io::Error::other(format!("cc ended with {status}")))
    }
}
