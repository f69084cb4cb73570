//! Tests a small Raft library, first as it should be and then with a bug.
//!
//! Run it with `cargo run -p raftworks-harness --example textbook`.

mod adapter;
mod raft;

use adapter::Textbook;
use raftworks_harness::Harness;

fn main() {
    let harness = Harness::new::<Textbook<false>>().seeds(0..1_000);
    harness.conformance().assert_passed();
    harness.fuzz().assert_passed();

    println!("\nNow with the bug:\n");
    let report = Harness::new::<Textbook<true>>().fail_fast(true).fuzz();
    println!("{report}");
}
