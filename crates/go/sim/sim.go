// Package sim runs a Raft library that uses goroutines as deterministic nodes of the process protocol.
//
// Write a main package that implements the library's transport and storage interfaces with the
// methods of [Node], and calls [Serve]. `raftworks go build` supplies this package, which does not
// compile without it.
//
// Each node has its own clock, scheduler and random numbers. Package variables are shared.
package sim

import (
	"cmp"
	"internal/runtime/maps"
	"os"
	"raftworks"
	"runtime"
	"runtime/debug"
	"slices"
	"syscall"
	"unsafe"
)

// Config describes an implementation.
type Config struct {
	// Hello has its name and capabilities. Serve adds those that it provides itself.
	raftworks.Hello
	// Package is its import path. The locks and channel operations in and below that package are
	// scheduling points.
	Package string
	// New returns a server that has loaded its state from setup.Disk. It must not block.
	New func(node *Node, setup *raftworks.Setup) Server
}

// Server adapts one server of an implementation, from its start until its crash.
//
// Start, Handle and Serve each run in a new goroutine of the node, and may block.
type Server interface {
	// Start starts the implementation. Inputs wait until it has returned.
	Start()
	// Handle handles an input other than a timer, a message, a flush, a stall or an election timeout.
	Handle(in *raftworks.Input)
	// Serve answers a call from another server. If ok is false, the caller gets no reply.
	Serve(from uint64, request Message) (reply Message, ok bool)
	// Report returns the status, and with the capability reports_log, the entries after the snapshot.
	// It is called outside the node, when all goroutines are blocked, and possibly before Start has
	// returned. It must not block, but it can use [Node.Observe].
	Report() (raftworks.Status, []raftworks.Entry)
}

// Message is a request or a reply.
type Message struct {
	Method string `json:"method,omitempty"`
	Body   []byte `json:"body,omitempty"`
	// Name is what reports call the message. It is optional, and not sent.
	Name string `json:"-"`
	// Info describes the message, with the capability reports_messages. It is not sent.
	Info raftworks.Object `json:"-"`
}

var (
	// Stdout is the real standard output. os.Stdout writes to standard error.
	Stdout = os.NewFile(uintptr(syscall.Stdout), "/dev/stdout")
	// stderr stays open even if os.Stderr is redirected. Its name exempts it from the limit on output.
	stderr = os.NewFile(uintptr(syscall.Stderr), "raftworks")
	// collectAt is the size of the heap at which garbage is collected next.
	collectAt = minHeap
)

const minHeap uint64 = 32 << 20

func init() {
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1)

	// The old kind of timer, which go.mod may select, would wake a node for ticks that it never receives.
	os.Setenv("GODEBUG", "asynctimerchan=0")

	maps.RwKeyOrder = &assignmentOrder{latest: map[uintptr]uint64{}}
}

// assignmentOrder orders the keys of a map by their latest assignment to any map. An object that reuses an
// address replaces its entry.
type assignmentOrder struct {
	count  uint64
	latest map[uintptr]uint64
}

func (o *assignmentOrder) Record(key unsafe.Pointer) {
	o.count++
	o.latest[uintptr(key)] = o.count
}

func (o *assignmentOrder) Sort(keys []unsafe.Pointer) {
	slices.SortFunc(keys, func(a, b unsafe.Pointer) int {
		return cmp.Compare(o.latest[uintptr(a)], o.latest[uintptr(b)])
	})
}

// Serve runs nodes until standard input ends.
func Serve(config Config) {
	for _, name := range []string{"reports_status", "forced_elections", "stalls"} {
		config.Capabilities[name] = true
	}

	// Collecting the original would close standard error.
	defer runtime.KeepAlive(os.Stdout)
	os.Stdout = Stdout
	raftworks.Serve(config.Hello, func() raftworks.Node { return NewNode(&config) })
}

// collectGarbage must be called between steps, because the collector cannot run inside a node.
func collectGarbage() {
	if runtime.RwHeap() > collectAt {
		runtime.GC()
		collectAt = 2*runtime.RwHeap() + minHeap
	}
}
