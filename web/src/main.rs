//! Entry point of the WebAssembly module.

fn main() {
    raftworks_web::start();
}
