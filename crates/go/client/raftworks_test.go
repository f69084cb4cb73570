package raftworks

import (
	"io"
	"strings"
	"testing"
)

type testNode struct{ id uint64 }

func (n *testNode) Step(in *Input, out *Reply) {
	switch in.Type {
	case "start":
		n.id = in.ID
		out.WakeAt(in.NowUs + in.HeartbeatUs)
		out.Status = &Status{Term: 1}
	case "message":
		message := []uint64{n.id}
		out.Send(in.From, message, nil)
		message[0] = 0
		out.Apply(1, 0)
		out.ReadAt(7, 0)
	default:
		out.Sync()
		panic(n)
	}
}

func (n *testNode) Error() string { return "broken at 0xc000012345" }

func TestEachInputGetsItsReply(t *testing.T) {
	exchanges := []struct{ input, reply string }{
		{`{"seq":1,"type":"hello","protocol":1}`, `{"seq":1,"protocol":1,"name":"test"}`},
		{
			`{"seq":2,"type":"start","node":8,"now_us":5,"id":3,"heartbeat_us":50,"unknown":1}`,
			`{"seq":2,"outputs":[{"time_us":55,"type":"wake_at"}],"status":{"term":1}}`,
		},
		{
			`{"seq":3,"type":"start","node":9,"id":4}`,
			`{"seq":3,"outputs":[{"time_us":0,"type":"wake_at"}],"status":{"term":1}}`,
		},
		{
			`{"seq":4,"type":"message","node":8,"from":2,"message":{}}`,
			`{"seq":4,"outputs":[{"message":[3],"to":2,"type":"send"},{"index":1,"type":"apply"},` +
				`{"index":0,"read":7,"type":"read_at"}]}`,
		},
		{`{"seq":5,"type":"timer","node":8}`, `{"seq":5,"error":"broken at 0x… (raftworks_test.go:25)"}`},
		{`{"seq":6,"type":"drop","node":8}`, `{"seq":6}`},
	}
	var inputs, want strings.Builder
	for _, exchange := range exchanges {
		inputs.WriteString(exchange.input + "\n")
		want.WriteString(exchange.reply + "\n")
	}

	var got strings.Builder
	newNode := func() Node { return &testNode{} }
	err := serve(strings.NewReader(inputs.String()), &got, Hello{Name: "test"}, newNode)
	if err != io.EOF || got.String() != want.String() {
		t.Errorf("got %v after\n%swant\n%s", err, &got, &want)
	}
}
