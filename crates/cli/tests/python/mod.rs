//! Files in which every test runs a Raft implementation in Python.

mod agreement;
mod command_line;
mod optional_features;
mod program;
mod variants;
mod version;
mod waiver;
