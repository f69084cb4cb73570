//! Files in which every test runs a Raft implementation in Python.

mod program;
mod variants;
