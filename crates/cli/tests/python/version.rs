//! Tests that `--resume` notices an edit in any module of a program in Python.

use crate::common::python::{assert_contains, command, example, exits_with, install};
use crate::common::{file, temp_path};

const ADAPTER: &str = "\
import importlib, sys
sys.path.append('site-packages')
from raftworks import serve
import installed, library
importlib.import_module('com' + 'puted')

class Adapter(library.Raft):
    def never_called(self):
        from late import rules

serve(Adapter, 'mine')
";

/// The program's files other than the adapter and the example, with their contents.
const MODULES: [(&str, &str); 6] = [
    ("computed.py", ""),
    ("late/__init__.py", ""),
    ("late/rules.py", "from . import quorum\n"),
    ("late/quorum.py", ""),
    (
        "site-packages/installed/__init__.py",
        "from . import part\n",
    ),
    ("site-packages/installed/part.py", ""),
];

fn resume(code: i32) -> String {
    let arguments = "fuzz short.raft --seeds 0..1 --threads 1 --json-lines part.jsonl --resume";
    let output = command(arguments, &["python3", "-S", "-B", "raft.py"]).output();
    exits_with(code, &output.unwrap())
}

#[test]
#[ignore = "needs Python; run by `cargo xtask test`"]
fn an_edit_in_any_module_ends_a_search() {
    install(ADAPTER);
    for folder in ["late", "site-packages/installed"] {
        std::fs::create_dir_all(temp_path(folder)).unwrap();
    }
    let library = example(&[]);
    let mut files = vec![("raft.py", ADAPTER), ("library.py", &library)];
    files.extend(MODULES);
    for (name, text) in &files {
        file(name, text.as_bytes());
    }
    file(
        "short.raft",
        b"servers 3\nuntil 1s\nat 500ms write x=1\nthen settle all\n",
    );
    resume(0);

    for (name, text) in &files {
        file(name, format!("{text}EDITED = True\n").as_bytes());
        assert_contains(&resume(2), &["cannot resume"]);
        file(name, text.as_bytes());
    }

    // Neither a file that nothing imports nor a checkout on Windows is another program.
    file("plot.py", b"print(1)\n");
    file("library.py", library.replace('\n', "\r\n").as_bytes());
    resume(0);
}
