package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"maps"
	"math/rand"
	"raftworks"
	"raftworks/sim"
	"slices"
	"strconv"

	"github.com/hashicorp/raft"
)

// The keys under which the library stores its term and vote.
const (
	termKey          = "CurrentTerm"
	voteTermKey      = "LastVoteTerm"
	voteCandidateKey = "LastVoteCand"
)

// record is one atomic write, like a transaction of raft-boltdb.
type record struct {
	Key     string      `json:",omitempty"`
	Value   []byte      `json:",omitempty"`
	Entries []*raft.Log `json:",omitempty"`
	// Delete has the first and the last index of a range.
	Delete   []uint64  `json:",omitempty"`
	Snapshot *snapshot `json:",omitempty"`
}

type snapshot struct {
	Meta raft.SnapshotMeta
	Data []byte
}

// storedEntry is a log entry with its description.
type storedEntry struct {
	raft.Log
	described raftworks.Entry
}

// store implements raft.LogStore, raft.StableStore and raft.SnapshotStore.
type store struct {
	node        *sim.Node
	values      map[string][]byte
	entries     map[uint64]*storedEntry
	first, last uint64
	// snapshots is in the order of FileSnapshotStore: the highest term and index first.
	snapshots []*snapshot
	// isVoting is set between the two writes of a vote, when they do not belong together.
	isVoting bool
}

func recoverStore(node *sim.Node, setup *raftworks.Setup) *store {
	s := &store{node: node, values: map[string][]byte{}, entries: map[uint64]*storedEntry{}}
	if slices.Contains(setup.Voters, setup.ID) {
		s.update(bootstrapRecord(setup))
	}

	for _, encoded := range setup.Disk {
		var r record
		check(json.Unmarshal(encoded, &r))
		s.update(r)
	}

	// A vote that a crash has interrupted is never completed.
	s.isVoting = false
	return s
}

// bootstrapRecord returns what BootstrapCluster writes. An operator calls it before the cluster starts.
func bootstrapRecord(setup *raftworks.Setup) record {
	var members raft.Configuration
	for i, id := range slices.Concat(setup.Voters, setup.Learners) {
		server := raft.Server{ID: serverID(id), Address: address(id)}
		if i >= len(setup.Voters) {
			server.Suffrage = raft.Nonvoter
		}
		members.Servers = append(members.Servers, server)
	}

	entry := &raft.Log{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(members)}
	return record{Key: termKey, Value: []byte("1"), Entries: []*raft.Log{entry}}
}

// write blocks the calling goroutine until the record is durable.
func (s *store) write(r record) error {
	// The scheduling point is the call of the method that called write.
	sim.Point(1)

	s.update(r)
	s.node.Write(r)
	s.node.Sync()
	return nil
}

// update applies a record in memory. Writing and recovery both use it.
func (s *store) update(r record) {
	if r.Key != "" {
		s.values[r.Key] = r.Value
		s.isVoting = r.Key == voteTermKey || s.isVoting && r.Key == termKey
	}
	for _, entry := range r.Entries {
		s.entries[entry.Index] = &storedEntry{*entry, describeEntry(entry)}
		s.extendBounds(entry.Index)
	}
	if r.Delete != nil {
		s.deleteEntries(r.Delete[0], r.Delete[1])
	}
	if r.Snapshot != nil {
		s.addSnapshot(r.Snapshot)
	}
}

// extendBounds makes first and last include an index. Both are 0 in an empty log.
func (s *store) extendBounds(index uint64) {
	if s.first == 0 || index < s.first {
		s.first = index
	}
	s.last = max(s.last, index)
}

func (s *store) deleteEntries(from, to uint64) {
	maps.DeleteFunc(s.entries, func(index uint64, _ *storedEntry) bool { return from <= index && index <= to })

	s.first, s.last = 0, 0
	for index := range s.entries {
		s.extendBounds(index)
	}
}

func (s *store) addSnapshot(added *snapshot) {
	s.snapshots = slices.Insert(s.snapshots, 0, added)
	slices.SortStableFunc(s.snapshots, func(a, b *snapshot) int {
		return cmp.Or(cmp.Compare(b.Meta.Term, a.Meta.Term), cmp.Compare(b.Meta.Index, a.Meta.Index))
	})
}

// The methods of raft.LogStore and raft.MonotonicLogStore.

func (s *store) IsMonotonic() bool           { return *isMonotonic }
func (s *store) FirstIndex() (uint64, error) { return s.first, nil }
func (s *store) LastIndex() (uint64, error)  { return s.last, nil }

func (s *store) GetLog(index uint64, entry *raft.Log) error {
	stored := s.entries[index]
	if stored == nil {
		return raft.ErrLogNotFound
	}
	*entry = stored.Log
	return nil
}

func (s *store) StoreLog(entry *raft.Log) error {
	return s.write(record{Entries: []*raft.Log{entry}})
}

func (s *store) StoreLogs(entries []*raft.Log) error {
	return s.write(record{Entries: entries})
}

func (s *store) DeleteRange(from, to uint64) error {
	return s.write(record{Delete: []uint64{from, to}})
}

// The methods of raft.StableStore.

func (s *store) Get(key []byte) ([]byte, error)       { return s.values[string(key)], nil }
func (s *store) GetUint64(key []byte) (uint64, error) { return number(s.values[string(key)]), nil }

func (s *store) Set(key, value []byte) error {
	return s.write(record{Key: string(key), Value: value})
}

func (s *store) SetUint64(key []byte, value uint64) error {
	return s.write(record{Key: string(key), Value: encode(value)})
}

// The methods of raft.SnapshotStore.

func (s *store) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	meta := raft.SnapshotMeta{
		Version:            version,
		ID:                 strconv.FormatUint(rand.Uint64(), 36),
		Index:              index,
		Term:               term,
		Configuration:      members,
		ConfigurationIndex: membersIndex,
	}
	return &sink{store: s, meta: meta}, nil
}

func (s *store) List() (all []*raft.SnapshotMeta, _ error) {
	for _, snapshot := range s.snapshots {
		all = append(all, &snapshot.Meta)
	}
	return all, nil
}

func (s *store) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	i := slices.IndexFunc(s.snapshots, func(other *snapshot) bool { return other.Meta.ID == id })
	found := s.snapshots[i]
	return &found.Meta, io.NopCloser(bytes.NewReader(found.Data)), nil
}

// sink implements raft.SnapshotSink.
type sink struct {
	bytes.Buffer
	store    *store
	meta     raft.SnapshotMeta
	isClosed bool
}

func (s *sink) ID() string { return s.meta.ID }

func (s *sink) Cancel() error {
	s.isClosed = true
	return nil
}

func (s *sink) Close() error {
	if s.isClosed {
		return nil
	}
	s.isClosed = true

	s.meta.Size = int64(s.Len())
	return s.store.write(record{Snapshot: &snapshot{s.meta, s.Bytes()}})
}

// report returns the parts of the status that are stored, and the log after the snapshot.
func (s *store) report() (status raftworks.Status, entries []raftworks.Entry) {
	status.Term = number(s.values[termKey])
	if number(s.values[voteTermKey]) == status.Term && !s.isVoting {
		status.VotedFor = number(s.values[voteCandidateKey])
	}

	status.Membership = &raftworks.Membership{}
	if len(s.snapshots) > 0 {
		meta := &s.snapshots[0].Meta
		status.SnapshotIndex, status.SnapshotTerm = meta.Index, meta.Term
		status.Membership = describeMembers(meta.Configuration)
	}

	status.LastIndex = status.SnapshotIndex
	for s.entries[status.LastIndex+1] != nil {
		status.LastIndex++
		entry := s.entries[status.LastIndex].described
		entries = append(entries, entry)
		if entry.Membership != nil {
			status.Membership = entry.Membership
		}
	}
	return status, entries
}

func (s *store) isVoter(id uint64) bool {
	status, _ := s.report()
	return slices.Contains(status.Membership.Voters, id)
}

// termAt returns the term of an entry, or 0 if it is unknown.
func (s *store) termAt(index uint64) uint64 {
	if len(s.snapshots) > 0 && s.snapshots[0].Meta.Index == index {
		return s.snapshots[0].Meta.Term
	}
	if entry := s.entries[index]; entry != nil {
		return entry.Term
	}
	return 0
}

func describeEntry(entry *raft.Log) raftworks.Entry {
	described := raftworks.Entry{Term: entry.Term}
	switch entry.Type {
	case raft.LogCommand:
		described.Command = number(entry.Data)
	case raft.LogConfiguration:
		described.Membership = describeMembers(raft.DecodeConfiguration(entry.Data))
	}
	return described
}

func describeMembers(members raft.Configuration) *raftworks.Membership {
	var described raftworks.Membership
	for _, server := range members.Servers {
		if server.Suffrage == raft.Voter {
			described.Voters = append(described.Voters, number(server.ID))
		} else {
			described.Learners = append(described.Learners, number(server.ID))
		}
	}
	return &described
}
