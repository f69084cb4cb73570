// Package stages connects a Raft server in Go to `raftworks test`. You do not need to edit it.
//
// Like net/rpc, it finds the handlers by name, such as OnRequestVote, and decodes each argument into
// the type that the handler declares. Messages are therefore your own structs, and can have extra
// fields. After each handler, the tests read the fields Role, CurrentTerm, VotedFor, Log,
// CommitIndex and, if present, MatchIndex.
//
// A run must be repeatable. Do not use goroutines, package-level variables or the real time, and do
// not let the order of a map decide anything.
//
// "Process protocol" in the Raftworks book specifies the lines that this package exchanges.
package stages

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math/rand"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
	"time"
)

const (
	maxEffects     = 1000
	maxPrints      = 20
	maxPrintBytes  = 1 << 16
	maxSourceBytes = 200_000
	maxStackBytes  = 16 << 20
	slowHandler    = 2 * time.Second
)

// Timing holds the timeouts of the cluster, in milliseconds.
type Timing struct {
	ElectionMin, ElectionMax, Heartbeat float64
}

// Server is one server's connection to the network, its timers, its disk and its state machine.
type Server struct {
	// Me is this server's ID.
	Me int
	// Peers holds the IDs of the other servers.
	Peers []int
	// Timing holds the timeouts to use.
	Timing Timing

	node *node
}

// Send sends a request. It or its reply may be lost, late or duplicated. The name of the request's
// type selects the handlers: a RequestVote arrives at OnRequestVote, and its reply at
// OnRequestVoteReply.
func (s *Server) Send(peer int, request any) {
	value := reflect.Indirect(reflect.ValueOf(request))
	if value.Kind() != reflect.Struct {
		panic("Send needs a request such as RequestVote{...}")
	}
	s.node.add("send", peer, value.Type().Name(), encode(request))
}

// SetTimer sets the "election" or "heartbeat" timer. It fires once; setting it again replaces it.
func (s *Server) SetTimer(name string, ms float64) { s.node.add("setTimer", name, ms) }

// Save writes the persistent state to the disk, before anything that this handler sends leaves the
// server. OnStart receives it after a crash.
func (s *Server) Save(state any) { s.node.add("save", encode(state)) }

// Apply runs a committed command on the state machine, and responds to its client. The command of a
// no-op entry is empty.
func (s *Server) Apply(index int, command string) { s.node.add("apply", index, command) }

// Answer answers a read from the applied state.
func (s *Server) Answer(read int) { s.node.add("answer", read) }

// Random returns a number from 0 up to 1, which is the same whenever the run is repeated.
func (s *Server) Random() float64 {
	bits := s.node.input.Random + s.node.draws*0x9e3779b9
	s.node.draws++
	bits = (bits ^ bits>>16) * 0x85ebca6b
	bits = (bits ^ bits>>13) * 0xc2b2ae35
	return float64(bits^bits>>16) / (1 << 32)
}

// Now returns the virtual time in milliseconds.
func (s *Server) Now() float64 { return s.node.input.NowMs }

// Serve runs servers until standard input ends. It calls newServer at each start of a server.
func Serve[T any](newServer func(*Server) *T) {
	address := reflect.ValueOf(newServer).Pointer()
	file, _ := runtime.FuncForPC(address).FileLine(address)
	create := func(server *Server) any { return newServer(server) }
	inputs, replies, nodes := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout), map[uint64]*node{}
	os.Stdout = os.Stderr // Printing must not break the protocol.
	log.SetFlags(0)
	debug.SetMaxStack(maxStackBytes)
	for {
		var in input
		if err := inputs.Decode(&in); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal("run this program with `raftworks test`: ", err)
		}
		reply := object{}
		switch in.Type {
		case "hello":
			reply = hello(file)
		case "drop":
			delete(nodes, in.Node)
		default:
			if in.Server != nil {
				nodes[in.Node] = &node{file: file, trace: in.Server.Trace}
			}
			reply = nodes[in.Node].call(&in, create)
		}
		reply["seq"] = in.Seq
		if err := replies.Encode(reply); err != nil {
			log.Fatal(err)
		}
	}
}

type object = map[string]any

type input struct {
	Seq, Node     uint64
	Type, Handler string
	NowMs         float64 `json:"now_ms"`
	Random        uint32
	Args          []json.RawMessage
	Server        *struct {
		Server
		Trace bool
	}
}

// node is one server, from its start until its crash.
type node struct {
	// file is the source file whose lines are reported.
	file  string
	trace bool
	raft  reflect.Value
	// log is the log that was last reported.
	log []byte

	input   *input
	effects []json.RawMessage
	draws   uint32
}

// tooManyEffects is the panic that ends a handler at maxEffects.
type tooManyEffects struct{}

func hello(file string) object {
	reply := object{"protocol": 1, "api": "handlers", "name": path.Base(file), "language": "go"}
	// A file that has changed since the build would show the wrong lines.
	program, _ := os.Executable()
	built, errBuilt := os.Stat(program)
	edited, errEdited := os.Stat(file)
	// `go run` finds a program in its cache by content, so that one is current whatever its age.
	isCached := strings.HasSuffix(filepath.Dir(program), "-d")
	if isCached || (errBuilt == nil && errEdited == nil && !edited.ModTime().After(built.ModTime())) {
		if source, err := os.ReadFile(file); err == nil && len(source) <= maxSourceBytes {
			reply["source"] = string(source)
		}
	}
	return reply
}

// call calls a handler, and returns the reply.
func (n *node) call(in *input, create func(*Server) any) (reply object) {
	n.input, n.effects, n.draws = in, []json.RawMessage{}, 0
	defer time.AfterFunc(slowHandler, reportSlowHandler).Stop()
	run := func() { reply = n.invoke(create) }
	if n.trace {
		n.addPrints(capture(run))
	} else {
		run()
	}
	reply["effects"] = n.effects
	return reply
}

func (n *node) invoke(create func(*Server) any) (reply object) {
	defer func() {
		if value := recover(); value != nil {
			reply = object{"failure": n.withLine(describePanic(value))}
		}
	}()
	// This makes the functions of math/rand repeatable too.
	rand.Seed(int64(n.input.Random))
	if settings := n.input.Server; settings != nil {
		settings.node = n
		n.raft = reflect.ValueOf(create(&settings.Server))
	}
	name := "O" + n.input.Handler[1:]
	handler := n.raft.MethodByName(name)
	if !handler.IsValid() {
		return object{"failure": object{"type": "missing_handler"}}
	}
	reply = object{}
	for _, result := range handler.Call(decodeArguments(name, handler.Type(), n.input.Args)) {
		reply["result"] = encode(result.Interface())
	}
	reply["state"] = n.state()
	return reply
}

// decodeArguments decodes as many arguments as the handler declares.
func decodeArguments(name string, handler reflect.Type, args []json.RawMessage) []reflect.Value {
	if handler.NumIn() > len(args) || handler.NumOut() > 1 {
		panic(fmt.Sprintf("%s can have at most %d parameters and one result", name, len(args)))
	}
	values := make([]reflect.Value, handler.NumIn())
	for i := range values {
		value := reflect.New(handler.In(i))
		if err := json.Unmarshal(args[i], value.Interface()); err != nil {
			panic(fmt.Sprintf("parameter %d of %s has the wrong type: %v", i+1, name, err))
		}
		values[i] = value.Elem()
	}
	return values
}

func (n *node) state() map[string]json.RawMessage {
	state := map[string]json.RawMessage{"log": encode(nil)}
	for _, name := range []string{"Role", "CurrentTerm", "VotedFor", "Log", "CommitIndex", "MatchIndex"} {
		if field := n.raft.Elem().FieldByName(name); field.IsValid() {
			state[strings.ToLower(name[:1])+name[1:]] = encode(field.Interface())
		}
	}
	if bytes.Equal(state["log"], n.log) {
		delete(state, "log")
	} else {
		n.log = state["log"]
	}
	return state
}

// add records an effect. It encodes at once, so that later changes to the arguments do not matter.
func (n *node) add(call string, args ...any) {
	if len(n.effects) >= maxEffects {
		panic(tooManyEffects{})
	}
	effect := object{"call": call, "args": args}
	if n.trace {
		n.withLine(effect)
	}
	n.effects = append(n.effects, encode(effect))
}

func (n *node) addPrints(text string) {
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	if len(lines) > maxPrints {
		lines = append(lines[:maxPrints], "…")
	}
	for _, line := range lines {
		if text != "" && len(n.effects) < maxEffects {
			n.effects = append(n.effects, encode(object{"call": "log", "args": []string{line}}))
		}
	}
}

// withLine adds the innermost line of the server's file on the stack, unless that is in main.
func (n *node) withLine(fields object) object {
	callers := make([]uintptr, 64)
	frames := runtime.CallersFrames(callers[:runtime.Callers(1, callers)])
	for more := true; more; {
		var frame runtime.Frame
		if frame, more = frames.Next(); frame.File == n.file && frame.Function != "main.main" {
			fields["line"] = frame.Line
			break
		}
	}
	return fields
}

// encode returns a value as JSON. It rejects unexported fields, which would silently be lost.
func encode(value any) json.RawMessage {
	if fields := reflect.Indirect(reflect.ValueOf(value)); fields.Kind() == reflect.Struct {
		for _, field := range reflect.VisibleFields(fields.Type()) {
			if !field.IsExported() && !field.Anonymous {
				panic(fmt.Sprintf("the field %s.%s must start with a capital letter", fields.Type().Name(), field.Name))
			}
		}
	}
	encoded, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	// A nil slice is empty. Quotes in strings are escaped, so this matches only the field.
	return bytes.ReplaceAll(encoded, []byte(`"entries":null`), []byte(`"entries":[]`))
}

// capture returns the text that run prints with the packages fmt and log.
func capture(run func()) string {
	reader, writer, err := os.Pipe()
	if err != nil {
		log.Fatal(err)
	}
	defer reader.Close()
	printed := make(chan []byte)
	go func() {
		start, _ := io.ReadAll(io.LimitReader(reader, maxPrintBytes))
		_, _ = io.Copy(io.Discard, reader)
		printed <- start
	}()
	os.Stdout = writer
	log.SetOutput(writer)
	run()
	os.Stdout = os.Stderr
	log.SetOutput(os.Stderr)
	writer.Close()
	return string(<-printed)
}

func describePanic(value any) object {
	if _, ok := value.(tooManyEffects); ok {
		return object{"type": "limit", "limit": "output"}
	}
	// Addresses differ between runs.
	message := regexp.MustCompile(`0x[0-9a-f]{8,}`).ReplaceAllString(fmt.Sprint(value), "0x…")
	return object{"type": "exception", "name": "panic", "message": message}
}

// reportSlowHandler shows where a handler is stuck. Raftworks prints this if it never returns.
func reportSlowHandler() {
	stacks := make([]byte, 1<<16)
	stacks = stacks[:runtime.Stack(stacks, true)]
	frames := regexp.MustCompile(`(?m)^main\..*\n.*\n`).FindAll(stacks, 10)
	fmt.Fprintf(os.Stderr, "The handler is still running after %v:\n%s", slowHandler, bytes.Join(frames, nil))
}
