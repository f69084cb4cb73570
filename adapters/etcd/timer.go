package main

import (
	"math/rand"

	raftworks "../../clients/go"
)

// electionTimer replaces the library's election timer, which draws its timeouts from a private
// generator that is seeded with the system clock.
//
// The library reads its timeout only when Tick is called on a server that is not the leader. The
// adapter calls TickQuiesced there instead, which still ages the CheckQuorum lease, and Campaign
// when this timer expires. Each timeout is one that the library could have drawn.
type electionTimer struct {
	random *rand.Rand
	// The range of the timeout, in ticks. A tick is one heartbeat interval.
	min, max  int
	remaining int
}

func newElectionTimer(setup *raftworks.Setup) electionTimer {
	ticks := func(us uint64) int { return int((us + setup.HeartbeatUs - 1) / setup.HeartbeatUs) }
	// The first tick can come at once, so it does not count toward the minimum.
	min, max := ticks(setup.ElectionTimeoutMinUs)+1, ticks(setup.ElectionTimeoutMaxUs)
	if max <= min {
		max = min + 1
	} else if max >= 2*min {
		max = 2*min - 1
	}
	timer := electionTimer{random: rand.New(rand.NewSource(setup.Seed)), min: min, max: max}
	timer.reset()
	return timer
}

func (t *electionTimer) reset() {
	t.remaining = t.min + t.random.Intn(t.max-t.min+1)
}

// tick returns whether the timer has expired, and then restarts it.
func (t *electionTimer) tick() bool {
	t.remaining--
	expired := t.remaining == 0
	if expired {
		t.reset()
	}
	return expired
}
