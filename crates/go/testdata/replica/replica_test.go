package raft

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"math/rand"
	"reflect"
	"sync"
	"testing"
	"time"
)

// testCluster connects replicas in memory.
type testCluster struct {
	mutex    sync.Mutex
	replicas []*Replica
	applied  [][]interface{}
	isolated int
	t        *testing.T
}

type testHost struct {
	*testCluster
	self int
}

func newTestCluster(t *testing.T) *testCluster {
	c := &testCluster{applied: make([][]interface{}, 3), isolated: nobody, t: t}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for self := range c.applied {
		c.replicas = append(c.replicas, Launch(testHost{c, self}, self, 3))
	}
	return c
}

func (h testHost) Invoke(peer int, method string, request, response interface{}) bool {
	var buffer bytes.Buffer
	gob.NewEncoder(&buffer).Encode(request)
	time.Sleep(time.Duration(rand.Intn(10)) * time.Millisecond)
	h.mutex.Lock()
	replica, isCut := h.replicas[peer], h.isolated == peer || h.isolated == h.self
	h.mutex.Unlock()
	if !isCut {
		received := reflect.New(reflect.TypeOf(request).Elem())
		gob.NewDecoder(&buffer).DecodeValue(received)
		reflect.ValueOf(replica).MethodByName(method).Call([]reflect.Value{received, reflect.ValueOf(response)})
	}
	return !isCut
}

func (testHost) Load() (state, snapshot []byte)   { return nil, nil }
func (testHost) Store(state, snapshot []byte)     {}
func (testHost) DeliverSnapshot(int, int, []byte) {}

func (h testHost) DeliverCommand(index int, command interface{}) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if index != len(h.applied[h.self])+1 {
		h.t.Errorf("replica %d applied index %d out of order", h.self, index)
	}
	h.applied[h.self] = append(h.applied[h.self], command)
}

// isolate cuts off one replica, and returns the leader among the others.
func (c *testCluster) isolate(isolated int) int {
	c.mutex.Lock()
	c.isolated = isolated
	c.mutex.Unlock()
	time.Sleep(3 * time.Second)
	for i, replica := range c.replicas {
		if term, leads := replica.Leadership(); leads && i != isolated {
			fmt.Printf("%s: replica %d leads term %d\n", time.Now().UTC().Format("04:05.000000"), i, term)
			return i
		}
	}
	c.t.Fatal("there is no leader")
	return nobody
}

func TestFailover(t *testing.T) {
	c := newTestCluster(t)
	for round, leader := 0, nobody; round < 20; round++ {
		leader = c.isolate(leader)
	}
}

func TestAgreement(t *testing.T) {
	c := newTestCluster(t)
	for round, leader := 0, nobody; round < 5; round++ {
		leader = c.isolate(leader)
		for i := 0; i < 4; i++ {
			c.replicas[leader].Submit(100*round + i)
		}
		time.Sleep(time.Second)
	}
	c.isolate(nobody)
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for _, applied := range c.applied {
		if len(applied) != 20 || !reflect.DeepEqual(applied, c.applied[0]) {
			t.Fatalf("the replicas have applied %v", c.applied)
		}
	}
}
