package lab

// This file recognizes the RPCs of the paper, and their fields, by their names and types. calls.go
// recognizes the rest by their behavior. An unrecognized field costs only the checks that need it.

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// rpcKind is an RPC of the paper.
type rpcKind struct {
	name string
	// methods has the endings of its usual names.
	methods []string
	// The first parameter tells it from the other kinds.
	parameters []parameter
}

// parameter is an argument or a result in Figure 2 or 13.
type parameter struct {
	name     string
	isResult bool
	// A field matches if it has one of the names, or one of the endings. Both are normalized.
	names, endings string
	// loss names the check that is off if no field does. It is empty if no check needs the parameter.
	loss string
	// rule is what a correct solution does with the parameter, if the trial compares that.
	rule string
}

const (
	unrecognized     = "no field was recognized as that"
	withoutLastEntry = "the election restriction is not checked"
	withoutEntries   = "the entries of these requests are not checked"
	notShown         = "reports omit it and recordings have 0"
)

var (
	requestTerm = parameter{name: "term", names: "currentterm leaderterm candidateterm", endings: "term", loss: "this RPC is not checked",
		rule: "a request must have its sender's currentTerm"}
	replyTerm = parameter{name: "replyTerm", isResult: true, names: "currentterm", endings: "term"}

	requestVote = &rpcKind{"RequestVote", []string{"requestvote", "requestvotes"}, []parameter{
		{name: "lastLogTerm", endings: "lastlogterm lastentryterm", loss: withoutLastEntry},
		{name: "lastLogIndex", endings: "lastlogindex lastentryindex lastindex", loss: withoutLastEntry,
			rule: "lastLogIndex must be the index of the candidate's last entry"},
		{name: "voteGranted", isResult: true, names: "voted vote isvote isvoted", endings: "votegranted granted grant", loss: "votes are not checked",
			rule: "a candidate must win only with votes that were granted"},
		requestTerm, replyTerm,
	}}
	appendEntries = &rpcKind{"AppendEntries", []string{"appendentries", "appendentry"}, []parameter{
		{name: "entries", names: "log logs", endings: "entries", loss: withoutEntries},
		{name: "prevLogIndex", endings: "prevlogindex prelogindex previndex previouslogindex", loss: withoutEntries,
			rule: "the entries must start at prevLogIndex + 1"},
		{name: "prevLogTerm", endings: "prevlogterm prelogterm prevterm previouslogterm", loss: withoutEntries,
			rule: "prevLogTerm must be the term of the entry just before the entries"},
		{name: "leaderCommit", endings: "leadercommit commitindex committedindex commit"},
		{name: "success", isResult: true, names: "ok", endings: "success succeeded accepted", loss: "acknowledgments are not checked",
			rule: "a leader must commit only entries that a majority has accepted"},
		requestTerm, replyTerm,
	}}
	installSnapshot = &rpcKind{"InstallSnapshot", []string{"installsnapshot"}, []parameter{
		{name: "lastIncludedIndex", endings: "includedindex includeindex snapshotindex"},
		{name: "lastIncludedTerm", endings: "includedterm includeterm snapshotterm"},
		requestTerm, replyTerm,
	}}
	rpcKinds = []*rpcKind{appendEntries, requestVote, installSnapshot}
)

// isOutcome returns whether the parameter says that a request was accepted.
func (p parameter) isOutcome() bool { return p.isResult && p != replyTerm }

// rpc is a method that the solution calls through the network.
type rpc struct {
	method string
	// kind is nil if it is not one of the paper's.
	kind *rpcKind
	// fields has the field for each parameter that can be read, and problems the reason for each other.
	fields   map[string]messageField
	problems map[string]string
	// rejected has the parameters whose field was found by its name, but has disagreed with the trial.
	rejected map[string]bool
	// arguments and results have all fields of a request and of a reply.
	arguments, results []messageField
	// isOnlyPreVote is set if the method is only for pre-votes, which bind nobody.
	isOnlyPreVote bool
	// preVote is the argument that marks a pre-vote, if there is one.
	preVote *messageField
}

// messageField is a field of a request or a reply.
type messageField struct {
	// name is its path, such as "Snapshot.Index".
	name string
	kind reflect.Kind
	// accepted is the value with which an outcome accepts the request.
	accepted string
	// offset is added to an index.
	offset int64
	// isCode is set for a boolean, a string, or an integer with a type of its own.
	isCode bool
	// hasCommands is set for a slice of entries.
	hasCommands bool
}

// recognize matches a method, given its first request, with the paper.
func (l *lab) recognize(method string, args, reply any) *rpc {
	r := &rpc{
		method:    method,
		arguments: messageFields(reflect.TypeOf(args), ""),
		results:   messageFields(reflect.TypeOf(reply), ""),
	}

	kind := l.kindOf(method, r.arguments)
	// An InstallSnapshot with unfamiliar names is recognized by the snapshot that it carries.
	if kind == nil && l.chosen(installSnapshot.name) == "" && hasSnapshotData(encode(args)) {
		kind = installSnapshot
	}
	if kind != nil {
		l.matchFields(r, kind)
	}
	return r
}

// matchFields sets the kind of an RPC, and looks for its parameters.
func (l *lab) matchFields(r *rpc, kind *rpcKind) {
	r.kind = kind
	r.isOnlyPreVote = kind == requestVote && strings.Contains(normalize(r.method), "pre")

	r.fields = map[string]messageField{}
	r.problems = map[string]string{}
	r.rejected = map[string]bool{}
	for _, p := range kind.parameters {
		l.matchParameter(r, p)
	}

	for _, f := range r.arguments {
		name := normalize(f.name)
		if f.kind == reflect.Bool && (name == "pre" || strings.HasSuffix(name, "prevote")) {
			r.preVote = &f
		}
	}
}

func (l *lab) matchParameter(r *rpc, p parameter) {
	fields := r.arguments
	if p.isResult {
		fields = r.results
	}
	matches := l.matches(r.kind, p, fields)
	chosen := l.chosen(r.kind.name + "." + p.name)

	switch {
	case len(matches) == 1:
		r.fields[p.name] = matches[0]
	case len(matches) > 1:
		r.problems[p.name] = fmt.Sprintf("it could be %s or %s", matches[0].name, matches[1].name)
	case chosen != "":
		r.problems[p.name] = fmt.Sprintf("there is no exported field %s of a suitable type", chosen)
	default:
		r.problems[p.name] = unrecognized
	}
}

// kindOf goes by the student's choice, then by the method's name, and then by its arguments.
func (l *lab) kindOf(method string, arguments []messageField) *rpcKind {
	var unnamed []*rpcKind
	for _, kind := range rpcKinds {
		switch l.chosen(kind.name) {
		case method:
			return kind
		case "":
			unnamed = append(unnamed, kind)
		}
	}

	name := strings.TrimSuffix(strings.TrimSuffix(normalize(method), "handler"), "rpc")
	for _, kind := range unnamed {
		if hasEnding(name, kind.methods) {
			return kind
		}
	}

	for _, kind := range unnamed {
		if len(l.matches(kind, kind.parameters[0], arguments)) > 0 {
			return kind
		}
	}
	return nil
}

// matches returns the fields that fit a parameter best.
func (l *lab) matches(kind *rpcKind, p parameter, fields []messageField) []messageField {
	chosen, accepted, hasValue := strings.Cut(l.chosen(kind.name+"."+p.name), ":")
	endings := strings.Fields(p.endings)

	var exact, similar []messageField
	for _, f := range fields {
		if hasValue && p.isOutcome() {
			f.accepted = accepted
		} else if !p.allows(f.kind) {
			continue
		}

		switch name := normalize(f.name); {
		case chosen != "":
			if f.name == chosen {
				return []messageField{f}
			}
		case name == endings[0]:
			return []messageField{f}
		case slices.Contains(endings, name) || slices.Contains(strings.Fields(p.names), name):
			exact = append(exact, f)
		case f.hasCommands, hasEnding(name, endings) && !(p.endings == "term" && isTermOfEntry(name)):
			similar = append(similar, f)
		}
	}

	if len(exact) > 0 {
		return exact
	}
	return similar
}

func (p parameter) allows(kind reflect.Kind) bool {
	switch {
	case p.isOutcome():
		return kind == reflect.Bool
	case p.name == "entries":
		return kind == reflect.Slice
	}
	return isInteger(kind)
}

func isInteger(kind reflect.Kind) bool { return reflect.Int <= kind && kind <= reflect.Uint64 }

// isTermOfEntry returns whether a name that ends in "term" is about the log, and not about the sender.
func isTermOfEntry(name string) bool {
	return hasWord(name, "log", "entry", "last", "prev", "snapshot", "commit", "conflict", "xterm")
}

func hasWord(name string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(name, word) })
}

func hasEnding(name string, endings []string) bool {
	return slices.ContainsFunc(endings, func(ending string) bool { return strings.HasSuffix(name, ending) })
}

var spellings = strings.NewReplacer("_", "", ".", "", "info.", "", "metadata.", "", "meta.", "", "idx", "index")

// normalize returns a name in lower case, without separators, and with "idx" written out. It drops
// the filler in the name of a nested struct, as in LastLogInfo.Index.
func normalize(name string) string { return spellings.Replace(strings.ToLower(name)) }

// messageFields lists the fields that are sent, including those of nested structs.
func messageFields(t reflect.Type, path string) (all []messageField) {
	if t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	// The length of encoded entries is not their number.
	if t == nil || t == reflect.TypeFor[[]byte]() || strings.Count(path, ".") >= maxDepth {
		return nil
	}

	if t.Kind() != reflect.Struct {
		kind := t.Kind()
		return []messageField{{
			name:        path,
			kind:        kind,
			accepted:    "true",
			isCode:      kind == reflect.Bool || kind == reflect.String || isInteger(kind) && t.PkgPath() != "",
			hasCommands: kind == reflect.Slice && (t.Elem().Kind() == reflect.Interface || commandPath(t.Elem()) != nil),
		}}
	}

	for i := range t.NumField() {
		if f := t.Field(i); f.IsExported() {
			all = append(all, messageFields(f.Type, strings.TrimPrefix(path+"."+f.Name, "."))...)
		}
	}
	return all
}

// isPreVote returns whether a request asks for a pre-vote.
func (r *rpc) isPreVote(args any) bool {
	return r.isOnlyPreVote || r.kind == requestVote && r.preVote != nil && r.preVote.accepts(args)
}

// describe says what cannot be read, and what to do about it.
func (r *rpc) describe(l *lab) (text string) {
	if r.kind == nil {
		return uncheckedRPC + fmt.Sprintf("The RPC %[1]s is not recognized, so it is not checked. "+
			"If it is RequestVote, AppendEntries or InstallSnapshot, say so, as in --field AppendEntries=%[1]s.\n", r.method)
	}

	// Without the log, no check needs the fields about it.
	hasLog := l.layout.log != nil && l.parts.replication
	for _, p := range r.kind.parameters {
		problem := r.problems[p.name]
		isUseful := hasLog || p == requestTerm || p.name == "voteGranted"
		if problem == "" || r.isOnlyPreVote || !isUseful {
			continue
		}

		loss := notShown
		if p.loss != "" {
			loss = p.loss
			text += uncheckedRPC
		}
		text += fmt.Sprintf("Cannot read %s in the RPC %s, so %s: %s. %s\n", p.name, r.method, loss, problem, r.advice(l, p))
	}
	return text
}

// advice returns the sentence that follows the problem of a parameter.
func (r *rpc) advice(l *lab, p parameter) string {
	role := r.kind.name + "." + p.name
	switch {
	case r.rejected[p.name] && strings.HasSuffix(p.name, "Index"):
		return l.suspectBug(role, countsDifferently, p.rule)
	case r.rejected[p.name]:
		return l.suspectBug(role, meansSomethingElse, p.rule)
	case p.isOutcome():
		return "Name it with --field " + role + "=NAME, or NAME:VALUE for a code that means yes."
	}
	return nameIt(role)
}
