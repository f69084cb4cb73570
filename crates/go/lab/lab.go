// Package lab tests a solution of the Raft lab of MIT's 6.824 and 6.5840.
//
// It takes the place of the lab's network and of the service that reads applyCh. Before it serves the
// protocol, it runs the solution in a short trial, to learn its timeouts, which parts are finished, and
// which of its private fields hold the state of Figure 2.
package lab

import (
	"fmt"
	"maps"
	"os"
	"raftworks"
	"raftworks/sim"
	"reflect"
	"slices"
	"strings"
)

// These codes are for `raftworks go`, which removes them from the output. src/lab.rs has them too.
const (
	// unreadableLog starts a fatal error after which the search can continue without the log.
	unreadableLog = "[raftworks:unreadable-log]"
	// latePersistence and the letter of a part start a fatal error after which the search can continue
	// with that `--part`.
	latePersistence = "[raftworks:late-persistence]"
	// uncheckedRPC starts a line of the description that costs a check of an RPC.
	uncheckedRPC = "[raftworks:unchecked-rpc]"
)

// Options describes a solution. `raftworks go` generates a main package that fills it in.
type Options struct {
	// Make is the solution's function Make, and Package the import path of its package.
	Make    any
	Package string
	Version string
	// AllowsRepeats is set for 2021, whose tester ignores commands that it has applied before.
	AllowsRepeats bool
	// CallsCondInstall is set for 2021 and 2022, whose tester asks before it installs a snapshot.
	CallsCondInstall bool
	// Parts is the number of finished parts, or 0 to detect them.
	Parts int
	// Fields names fields and RPCs, as in "log=entries AppendEntries.success=OK".
	Fields    string
	PublicAPI bool
}

// lab has what all servers share. After the trial, only rpcs may grow.
type lab struct {
	Options
	parts    parts
	timeouts timeouts
	layout   layout
	// rpcs has the methods that were called, by name.
	rpcs      map[string]*rpc
	isInTrial bool
	// calls has the messages of the trials.
	calls []*call
	// measured has the election timeouts of lone servers. If none campaigned, timeouts is a guess.
	measured measuredTimeouts
}

// parts says which parts of the lab are tested, besides elections.
type parts struct{ replication, persistence, snapshots bool }

func (p parts) String() string {
	text := "A (elections)"
	if p.replication {
		text += ", B (log)"
	}
	if p.persistence {
		text += ", C (persistence)"
	}
	if p.snapshots {
		text += ", D (snapshots)"
	}
	return text
}

type timeouts struct {
	ElectionMinUs uint64 `json:"election_min_us"`
	ElectionMaxUs uint64 `json:"election_max_us"`
	HeartbeatUs   uint64 `json:"heartbeat_us"`
}

// Main serves the process protocol. With the argument "describe", it prints what it has detected.
func Main(options Options) {
	signature := reflect.TypeOf(options.Make)
	required := signature.NumIn()
	if signature.IsVariadic() {
		required--
	}
	if required != 4 || signature.NumOut() != 1 {
		sim.Fatal("Make must have the lab's parameters: peers, me, persister and applyCh")
	}

	l := &lab{Options: options, rpcs: map[string]*rpc{}}
	l.checkRoles()
	silently(l.detect)

	if len(os.Args) > 1 && os.Args[1] == "describe" {
		fmt.Fprint(sim.Stdout, l.describe())
		return
	}
	sim.Serve(l.config())
}

func (l *lab) detect() {
	os.RwLogsToStderr = true

	// The trial attempts every part that the student has not ruled out.
	l.parts = parts{
		replication: l.Parts != 1,
		persistence: l.Parts == 0 || l.Parts >= 3,
		snapshots:   l.Parts == 0 || l.Parts >= 4,
	}
	l.isInTrial = true
	t := runTrial(l)
	if l.Parts == 0 {
		l.parts = t.parts
	}

	l.layout = t.infer()
	l.isInTrial = false
	l.calls = nil
	l.checkRPCNames(reflect.TypeOf(t.members[0].server.raft))
}

// failLatePersistence ends the process when a solution that saved nothing in the trial has saved something.
// The capabilities are declared by then, so only a new process can test persistence.
func (l *lab) failLatePersistence() {
	part := "c"
	if l.parts.snapshots {
		part = "d"
	}
	sim.Fatal("%s%s the lab has persisted something, which it did not on a reliable network, so add --part %[2]s", latePersistence, part)
}

// chosen returns the last name that the student has given for a role, or "".
func (l *lab) chosen(role string) (name string) {
	for _, pair := range strings.Fields(l.Fields) {
		if rest, ok := strings.CutPrefix(pair, role+"="); ok {
			name = rest
		}
	}
	return name
}

// checkRoles ends the process if the student has named a role that does not exist.
func (l *lab) checkRoles() {
	roles := []string{"term", "role", "vote", "log", "commit", "snapshot"}
	for _, kind := range rpcKinds {
		roles = append(roles, kind.name)
		for _, p := range kind.parameters {
			roles = append(roles, kind.name+"."+p.name)
		}
	}

	for _, pair := range strings.Fields(l.Fields) {
		if role, _, _ := strings.Cut(pair, "="); !slices.Contains(roles, role) {
			sim.Fatal("--field has no role %s\nhelp: the roles are %s", role, strings.Join(roles, ", "))
		}
	}
}

// checkRPCNames ends the process if the student has named a method that does not exist. raft is nil if
// Make has failed.
func (l *lab) checkRPCNames(raft reflect.Type) {
	if raft == nil {
		return
	}
	for _, kind := range rpcKinds {
		method := l.chosen(kind.name)
		if _, ok := raft.MethodByName(method); method != "" && !ok {
			sim.Fatal("Raft has no exported method %s", method)
		}
	}
}

func (l *lab) config() sim.Config {
	capabilities := raftworks.Object{
		// The lab's tests use no other sizes, and many solutions rely on that.
		"cluster_sizes":    []int{3, maxServers},
		"odd_sizes":        true,
		"timeouts":         l.timeouts,
		"elections_only":   !l.parts.replication,
		"persistence":      l.parts.persistence,
		"snapshots":        l.parts.snapshots,
		"reports_log":      l.layout.log != nil,
		"reports_messages": l.layout.describesMessages(),
	}
	return sim.Config{
		Hello:   raftworks.Hello{Name: "lab", Version: l.Version, Capabilities: capabilities},
		Package: l.Package,
		New:     func(node *sim.Node, setup *raftworks.Setup) sim.Server { return newServer(l, node, setup) },
	}
}

func (l *lab) describe() string {
	text := fmt.Sprintf("Testing parts: %s\n", l.parts)
	if len(l.measured.all()) == 0 {
		return text + fmt.Sprintf("A new server did not campaign within %d s, so nothing else could be detected.\n", maxTimeoutUs/1_000_000)
	}

	text += fmt.Sprintf("Measured election timeouts: %s\n", l.measured)
	isWithinTenPercent := 10*l.timeouts.ElectionMaxUs < 11*l.timeouts.ElectionMinUs
	if isWithinTenPercent {
		text += "With so narrow a range, split votes may repeat for any time, so elections that keep repeating are counted but do not fail.\n"
	}
	return text + l.layout.describe(l) + l.describeRPCs()
}

// describeRPCs gives the paper's name for each method, and what cannot be read.
func (l *lab) describeRPCs() (text string) {
	if !l.layout.describesMessages() {
		return ""
	}

	var found []string
	for _, method := range slices.Sorted(maps.Keys(l.rpcs)) {
		r := l.rpcs[method]
		if r.kind != nil && !r.isOnlyPreVote && r.problems["term"] == "" {
			found = append(found, r.kind.name+"="+method)
		}
		text += r.describe(l)
	}

	if len(found) == 0 {
		return text
	}
	return "Reading the calls: " + strings.Join(found, ", ") + "\n" + text
}

// The harmless reasons why a field may disagree with the trial.
const (
	countsDifferently  = "you count indexes differently here"
	meansSomethingElse = "it means something else in your code"
)

// suspectBug returns the advice on a field that has disagreed with the trial, although it has the paper's
// name or the student has named it. Naming it would change nothing.
func (l *lab) suspectBug(role, excuse, rule string) string {
	if l.chosen(role) != "" {
		excuse = "you have named the wrong field or " + excuse
	}
	return fmt.Sprintf("Unless %s, this is a bug: %s.", excuse, rule)
}

// silently calls f without the solution's debugging output.
func silently(f func()) {
	if null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0); err == nil {
		// Loggers have captured the pointers, so the files that they point to must change.
		stdout, stderr := *os.Stdout, *os.Stderr
		*os.Stdout, *os.Stderr = *null, *null
		defer func() { *os.Stdout, *os.Stderr = stdout, stderr }()
	}
	f()
}
