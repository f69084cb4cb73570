// Command hashicorp runs hashicorp/raft in the Raftworks simulator, through its public interfaces.
//
// Build it with `raftworks go build`. Start reading at server.go.
package main

import (
	"encoding/json"
	"flag"
	"raftworks"
	"raftworks/sim"
	"runtime/debug"
	"strconv"

	"github.com/hashicorp/raft"
)

const library = "github.com/hashicorp/raft"

// The first two options avoid known findings, so that a search can look for others.
var (
	noFastPath  = flag.Bool("no-fast-path", false, "handle heartbeats in the main goroutine")
	noTransfers = flag.Bool("no-transfers", false, "do not declare leadership transfers")
	isMonotonic = flag.Bool("monotonic", false, "have the library delete its whole log when it installs a snapshot")
	isVerbose   = flag.Bool("verbose", false, "print the library's log")
)

func main() {
	flag.Parse()
	hello := raftworks.Hello{Name: "hashicorp/raft", Version: version(), Capabilities: raftworks.Object{
		"reports_log": true, "reports_messages": true, "persistence": true, "snapshots": true,
		"reads": true, "pre_vote": true, "transfers": !*noTransfers,
		"membership": "on_append", "learners": true,
	}}
	sim.Serve(sim.Config{Hello: hello, Package: library, New: newServer})
}

// version returns the library's version, and the options that change a run.
func version() (text string) {
	info, _ := debug.ReadBuildInfo()
	for _, module := range info.Deps {
		if module.Path == library {
			text = module.Version[1:]
		}
	}

	flag.Visit(func(f *flag.Flag) {
		if f.Name != "verbose" {
			text += " " + f.Name
		}
	})
	return text
}

// A server's ID and address are both its number.
func serverID(id uint64) raft.ServerID     { return raft.ServerID(strconv.FormatUint(id, 10)) }
func address(id uint64) raft.ServerAddress { return raft.ServerAddress(serverID(id)) }

// number parses a decimal number, and returns 0 for anything else.
func number[Text ~string | ~[]byte](text Text) uint64 {
	n, _ := strconv.ParseUint(string(text), 10, 64)
	return n
}

func encode(value any) []byte {
	data, err := json.Marshal(value)
	check(err)
	return data
}

// check panics on an error that only a bug can cause.
func check(err error) {
	if err != nil {
		panic(err)
	}
}
