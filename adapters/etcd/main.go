// Command etcd-raft runs etcd's Raft library in the Raftworks simulator.
//
// The adapter plays the part of an application such as the etcd server. It passes each input to a
// RawNode, and then handles Readys until there are none left. Start reading at node.go.
package main

import (
	"flag"
	"runtime/debug"
	"strings"

	"raftworks"
)

const library = "go.etcd.io/raft/v3"

func main() {
	noStepDown := flag.Bool("no-step-down", false, "leave StepDownOnRemoval off, which is the library's default")
	fixedMembers := flag.Bool("fixed-members", false, "do not declare membership changes")
	flag.Parse()

	hello := raftworks.Hello{Name: "etcd/raft", Version: libraryVersion(), Capabilities: raftworks.Object{
		"reports_status": true, "reports_log": true, "reports_messages": true, "reports_progress": true,
		"persistence": true, "forced_elections": true, "reads": true, "snapshots": true,
		"transfers": true, "pre_vote": true, "check_quorum": true,
		"membership": "on_apply", "learners": true, "joint_changes": true,
	}}

	// Raftworks merges only results of the same version, so the version names the options.
	if *noStepDown {
		hello.Version += " without StepDownOnRemoval"
	}
	if *fixedMembers {
		hello.Capabilities["membership"] = "fixed"
		hello.Capabilities["joint_changes"] = false
		hello.Version += " with fixed members"
	}

	raftworks.Serve(hello, func() raftworks.Node { return &node{stepDownOnRemoval: !*noStepDown} })
}

// libraryVersion returns the version of the library that this program was built with.
func libraryVersion() string {
	if build, ok := debug.ReadBuildInfo(); ok {
		for _, module := range build.Deps {
			if module.Path == library {
				return strings.TrimPrefix(module.Version, "v")
			}
		}
	}
	return "unknown"
}

// check panics on an error that only a bug can cause.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
