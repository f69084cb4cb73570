//! Files in which every test runs a Raft implementation in Python.

mod agreement;
mod program;
mod variants;
