//! Generates a module with one year's API of the lab, around the Raft in `crates/go/testdata`.

use std::fs;
use std::path::{Path, PathBuf};

use super::Edits;

/// Writes the module to `root`, and returns the directory of its Raft package.
pub(crate) fn generate(
    testdata: &Path,
    root: &Path,
    year: u32,
    style: &str,
    flaw: &str,
) -> PathBuf {
    // From 2025 on, the lab's API and its persister have packages of their own.
    let is_split = year >= 2025;
    let module = if year >= 2023 { "6.5840" } else { "6.824" };
    let package = if is_split { "raft1" } else { "raft" };

    let write = |name: &str, text: &str| {
        let path = root.join(name);
        fs::create_dir_all(path.parent().expect("a parent")).expect("a folder");
        fs::write(path, text.replace("MODULE", module)).expect("a file");
    };
    let in_package = |name: &str, text: &str| write(&format!("{package}/{name}"), text);
    let read = |name: &str| fs::read_to_string(testdata.join(name)).expect("a file");

    _ = fs::remove_dir_all(root);
    let version = if is_split { "1.22" } else { "1.15" };
    write("go.mod", &format!("module MODULE\n\ngo {version}\n"));
    write("labrpc/labrpc.go", LABRPC);

    in_package("replica.go", &read("replica/replica.go"));
    in_package("replica_test.go", &read("replica/replica_test.go"));
    in_package("style.go", &read(&format!("styles/{style}.go")));
    in_package("flaw.go", &flaw_file(flaw));

    let save = if year >= 2023 {
        "Save"
    } else {
        "SaveStateAndSnapshot"
    };
    let persister = replace(PERSISTER, "SAVE", save);
    if is_split {
        write(
            "raftapi/api.go",
            &format!("package raftapi\n{APPLY_MSG}{INTERFACE}"),
        );
        write(
            "tester1/persister.go",
            &format!("package tester\n{persister}{ANNOTATE}"),
        );
    } else {
        in_package(
            "persister.go",
            &format!("package raft\n{persister}{APPLY_MSG}"),
        );
    }

    // Raftworks recognizes the rules of these years by the text of their testers.
    match year {
        2021 => in_package(
            "config.go",
            "package raft\n// rf.CondInstallSnapshot(), m.CommandIndex > lastApplied\n",
        ),
        2022 => in_package("config.go", "package raft\n// rf.CondInstallSnapshot()\n"),
        2026.. => in_package("daemon_test.go", DAEMON_TEST),
        _ => {}
    }

    in_package("raft.go", &shim_file(save, is_split));
    root.join(package)
}

/// Returns the constants that select a flaw in `replica.go`.
fn flaw_file(flaw: &str) -> String {
    let hidden_from = match flaw {
        "hides-no-ops" => 0,
        "hides-no-ops-later" => 20,
        _ => i32::MAX,
    };
    format!("package raft\n\nconst flaw, hiddenFrom = {flaw:?}, {hidden_from}\n")
}

/// Returns the lab's API around the replica. `save` names the persister's method.
fn shim_file(save: &str, is_split: bool) -> String {
    let edits: &Edits = if is_split {
        &[
            ("IMPORTS", r#""MODULE/raftapi"; tester "MODULE/tester1""#),
            ("ApplyMsg", "raftapi.ApplyMsg"),
            ("*Persister", "*tester.Persister"),
            ("RESULT {", r#"raftapi.Raft { tester.Annotate("started");"#),
        ]
    } else {
        &[("IMPORTS", ""), ("RESULT", "*Raft")]
    };

    let mut shim = replace(SHIM, "SAVE", save);
    for (old, new) in edits {
        shim = replace(&shim, old, new);
    }
    shim
}

#[track_caller]
fn replace(template: &str, old: &str, new: &str) -> String {
    assert!(template.contains(old), "no “{old}” in the template");
    template.replace(old, new)
}

const LABRPC: &str = "package labrpc

type ClientEnd struct {
}

func (end *ClientEnd) Call(name string, in interface{}, out interface{}) bool { return false }
";

/// Its fields differ from those of the lab, since some students change the file.
const PERSISTER: &str = r#"
import "sync"

type Persister struct {
	sync.Mutex
	parts [2]string
}

func (p *Persister) read(i int) []byte { p.Lock(); defer p.Unlock(); return []byte(p.parts[i]) }
func (p *Persister) ReadRaftState() []byte { return p.read(0) }
func (p *Persister) ReadSnapshot() []byte { return p.read(1) }
func (p *Persister) SAVE(a, b []byte) { p.Lock(); defer p.Unlock(); p.parts = [2]string{string(a), string(b)} }
"#;

const ANNOTATE: &str = r#"
func Annotate(text string) {
	panic("the tester is not running")
}
"#;

const APPLY_MSG: &str = "
type ApplyMsg struct {
	CommandValid, SnapshotValid bool
	Command interface{}
	Snapshot []byte
	CommandIndex, SnapshotIndex, SnapshotTerm int
}
";

const INTERFACE: &str = "
type Raft interface {
	GetState() (int, bool)
	Start(interface{}) (int, int, bool)
}
";

const DAEMON_TEST: &str = r#"package raft

import ("net"; "testing")

func TestWithDaemon(t *testing.T) { net.Listen("unix", "daemon.socket") }
"#;

const SHIM: &str = r#"package raft

import ("MODULE/labrpc"; IMPORTS)

type Raft struct{ *Replica }

type labHost struct {
	peers     []*labrpc.ClientEnd
	persister *Persister
	applyCh   chan ApplyMsg
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) RESULT {
	return &Raft{Launch(&labHost{peers, persister, applyCh}, me, len(peers))}
}

func outer(index int) int { return smaller(index, hiddenFrom) + larger(index-hiddenFrom, 0)/2 }

func (rf *Raft) GetState() (int, bool) { return rf.Leadership() }

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	if flaw == "ends-with-a" {
		return -1, -1, true
	}
	index, term := rf.Submit(command)
	return outer(index), term, index > 0
}

func (rf *Raft) Snapshot(index int, data []byte) {
	if flaw != "ends-with-b" && flaw != "ends-with-c" {
		rf.Compact(index+larger(index-hiddenFrom, 0), data)
	}
}

func (rf *Raft) CondInstallSnapshot(term, index int, data []byte) bool { return true }

func (h *labHost) Invoke(peer int, method string, request, response interface{}) bool {
	return h.peers[peer].Call("Raft."+method, request, response)
}

func (h *labHost) Load() ([]byte, []byte) { return h.persister.ReadRaftState(), h.persister.ReadSnapshot() }

func (h *labHost) Store(state, snapshot []byte) {
	if flaw != "ends-with-a" && flaw != "ends-with-b" {
		h.persister.SAVE(state, snapshot)
	}
}

func (h *labHost) DeliverCommand(index int, command interface{}) {
	if command != nil {
		h.applyCh <- ApplyMsg{CommandValid: true, Command: command, CommandIndex: outer(index)}
	}
}

func (h *labHost) DeliverSnapshot(index, term int, data []byte) {
	h.applyCh <- ApplyMsg{SnapshotValid: true, Snapshot: data, SnapshotTerm: term, SnapshotIndex: outer(index)}
}
"#;
