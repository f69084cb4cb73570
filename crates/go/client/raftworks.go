// Package raftworks connects a Raft implementation in Go to Raftworks.
//
// Implement Node, call Serve from main, and run `raftworks fuzz -- ./my-raft`. See "Process
// protocol" in the Raftworks book for the meaning of each input and output.
package raftworks

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"os"
	"path"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
)

const protocolVersion = 1

// Node is one server, from its start until its crash. Nodes must not share any state.
type Node interface {
	// Step handles an input. The first has the type "start". A panic is reported as a bug.
	Step(in *Input, out *Reply)
}

// Dropper is a Node that has resources to free after its last input.
type Dropper interface {
	Drop()
}

// Object is a JSON object, such as the capabilities or the description of a message.
type Object = map[string]any

// Reply collects the results of one input.
type Reply struct {
	Seq     uint64            `json:"seq"`
	Outputs []json.RawMessage `json:"outputs,omitempty"`
	Status  *Status           `json:"status,omitempty"`
	Log     *Log              `json:"log,omitempty"`
	Error   string            `json:"error,omitempty"`
	Stack   []string          `json:"stack,omitempty"`
	// ApplyOrder marks an Error of a state machine that got its entries out of order.
	ApplyOrder bool `json:"apply_order,omitempty"`
}

// Send sends a message, which can be any JSON value. info describes it, and may be nil.
func (r *Reply) Send(to uint64, message any, info Object) { r.SendNamed(to, "", message, info) }

// SendNamed is like Send, and gives the message a name for reports, unless that is empty.
func (r *Reply) SendNamed(to uint64, name string, message any, info Object) {
	fields := Object{"to": to, "message": message}
	if name != "" {
		fields["name"] = name
	}
	if info != nil {
		fields["info"] = info
	}
	r.output("send", fields)
}

// WakeAt sets the node's only timer.
func (r *Reply) WakeAt(timeUs uint64) { r.output("wake_at", Object{"time_us": timeUs}) }

// Apply applies a committed entry. command is 0 if the entry has none.
func (r *Reply) Apply(index, command uint64) {
	fields := Object{"index": index}
	if command != 0 {
		fields["command"] = command
	}
	r.output("apply", fields)
}

// Acknowledge reports that the library has told its caller that a command succeeded.
func (r *Reply) Acknowledge(command uint64) { r.output("acknowledge", Object{"command": command}) }

// Reject refuses a command or a read, so that its client retries.
func (r *Reply) Reject(request uint64) { r.output("reject", Object{"request": request}) }

// Write appends a record, which can be any JSON value, to the disk.
func (r *Reply) Write(record any) { r.output("write", Object{"record": record}) }

// Sync holds back all later outputs until the records are durable.
func (r *Reply) Sync() { r.output("sync", Object{}) }

// Flush makes the records durable in the background. The input "flushed" then returns the token.
func (r *Reply) Flush(token uint64) { r.output("flush", Object{"token": token}) }

// ReadAt answers a read as soon as the entry at index is applied.
func (r *Reply) ReadAt(read, index uint64) { r.output("read_at", Object{"read": read, "index": index}) }

// Restore replaces the state machine with its state after the entry at index.
func (r *Reply) Restore(index uint64) { r.output("restore", Object{"index": index}) }

// Stalled reports that a goroutine begins a pause that the input "stall" has requested.
func (r *Reply) Stalled(durationUs uint64, place string) {
	r.output("stalled", Object{"duration_us": durationUs, "place": place})
}

// output encodes at once, so that later changes to a message or record do not affect it.
func (r *Reply) output(kind string, fields Object) {
	fields["type"] = kind
	encoded, err := json.Marshal(fields)
	if err != nil {
		panic(err)
	}
	r.Outputs = append(r.Outputs, encoded)
}

// Serve runs nodes until standard input ends. It redirects os.Stdout to standard error, so that
// debugging output cannot break the protocol.
//
// Raftworks resumes and merges only results of the same version, which defaults to a checksum of the
// executable.
func Serve(hello Hello, newNode func() Node) {
	if hello.Version == "" {
		checksum, err := executableChecksum()
		if err != nil {
			log.Fatalf("cannot derive a version, so set Hello.Version: %v", err)
		}
		hello.Version = checksum
	}

	replies := os.Stdout
	os.Stdout = os.Stderr
	if err := serve(os.Stdin, replies, hello, newNode); err != io.EOF {
		log.Fatal(err)
	}
}

func executableChecksum() (string, error) {
	name, err := os.Executable()
	if err != nil {
		return "", err
	}
	contents, err := os.ReadFile(name)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(contents)), nil
}

func serve(inputs io.Reader, replies io.Writer, hello Hello, newNode func() Node) error {
	decoder, encoder := json.NewDecoder(inputs), json.NewEncoder(replies)
	nodes := map[uint64]Node{}

	for {
		var in Input
		if err := decoder.Decode(&in); err != nil {
			return err
		}

		var reply any = Reply{Seq: in.Seq}
		switch in.Type {
		case "hello":
			reply = helloReply{Seq: in.Seq, Protocol: protocolVersion, Hello: hello}
		case "drop":
			if node, ok := nodes[in.Node].(Dropper); ok {
				node.Drop()
			}
			delete(nodes, in.Node)
		case "start":
			nodes[in.Node] = newNode()
			fallthrough
		default:
			reply = step(nodes[in.Node], &in)
		}

		if err := encoder.Encode(reply); err != nil {
			return err
		}
	}
}

func step(node Node, in *Input) (reply Reply) {
	defer func() {
		if value := recover(); value != nil {
			fmt.Fprintf(os.Stderr, "panic: %v\n%s", value, debug.Stack())
			reply = Reply{Seq: in.Seq, Error: describePanic(value)}
		}
	}()

	reply.Seq = in.Seq
	node.Step(in, &reply)
	return reply
}

// describePanic returns the panic's text and position, without the addresses that vary between runs.
func describePanic(value any) string {
	text := regexp.MustCompile(`0x[0-9a-f]{8,}`).ReplaceAllString(fmt.Sprint(value), "0x…")

	// Skip Callers, this function and the one that has recovered. The position is that of the first frame
	// that is not part of raising the panic.
	callers := make([]uintptr, 16)
	frames := runtime.CallersFrames(callers[:runtime.Callers(3, callers)])
	for {
		frame, more := frames.Next()
		pkg, _, _ := strings.Cut(frame.Function, ".")
		if !more || pkg != "runtime" && pkg != "log" {
			return fmt.Sprintf("%s (%s:%d)", text, path.Base(frame.File), frame.Line)
		}
	}
}
