// Command etcd-raft runs etcd's Raft library in the Raftworks simulator.
//
// The adapter plays the part of an application such as the etcd server. It passes each input to a
// RawNode, and then handles Readys until there are none left. Start reading at node.go.
package main

import (
	"flag"
	"fmt"

	"go.etcd.io/etcd/version"

	raftworks "../../clients/go"
)

// A workaround is a precaution against a bug in the library. findings_test.go reproduces each bug.
type workaround string

const (
	// The adapter leaves a joint configuration itself, instead of asking the library to.
	explicitLeave workaround = "explicit-leave"
	// A leader steps down when it stops being a voter.
	stepDown workaround = "step-down"
	// A server drops a forwarded read that it has seen before.
	dropDuplicateReads workaround = "drop-duplicate-reads"
)

var workarounds = []workaround{explicitLeave, stepDown, dropDuplicateReads}

func main() {
	hello := raftworks.Hello{Name: "etcd/raft", Version: version.Version, Capabilities: raftworks.Object{
		"reports_status": true, "reports_log": true, "reports_messages": true, "reports_progress": true,
		"persistence": true, "forced_elections": true, "reads": true, "snapshots": true,
		"transfers": true, "pre_vote": true, "check_quorum": true,
		"membership": "on_apply", "learners": true, "joint_changes": true,
	}}
	disabled := map[workaround]bool{}
	flag.Func("without", fmt.Sprint("disable one of the workarounds ", workarounds), func(name string) error {
		if !contains(workarounds, workaround(name)) {
			return fmt.Errorf("unknown workaround")
		}
		disabled[workaround(name)] = true
		hello.Version += " without " + name
		return nil
	})
	fixedMembers := flag.Bool("fixed-members", false, "do not declare membership changes")
	flag.Parse()
	if *fixedMembers {
		hello.Capabilities["membership"], hello.Capabilities["joint_changes"] = "fixed", false
		hello.Version += " with fixed members"
	}
	raftworks.Serve(hello, func() raftworks.Node { return &node{disabled: disabled} })
}

func contains[T comparable](items []T, wanted T) bool {
	for _, item := range items {
		if item == wanted {
			return true
		}
	}
	return false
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
