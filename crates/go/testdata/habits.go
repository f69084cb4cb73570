// These habits are harmless with a real clock and scheduler, and each once caused a false alarm or a hang.

package raft

import "time"

var (
	messages = make(chan string, 1)
	// seeds has the times at which the servers of this process have started.
	seeds = map[int64]int{}
)

func init() {
	go func() {
		for range messages {
		}
	}()
}

// practiceHabits is called when a server starts.
func (r *Replica) practiceHabits() {
	self, seed := r.self, time.Now().UnixNano()
	if other, isTaken := seeds[seed]; isTaken && other != self {
		panic("two servers would seed their generators alike")
	}
	seeds[seed] = self

	go func() {
		for {
			// The unit is missing.
			time.Sleep(10)
		}
	}()
	go func() {
		for {
			deadline := time.Now().Add(50 * time.Millisecond)
			if <-time.After(50 * time.Millisecond); !time.Now().After(deadline) {
				panic("a timer has fired, but its deadline has not passed")
			}
			r.exclusively(func() {
				for i := 0; i < 3; i++ {
					messages <- "more than the channel holds"
				}
			})
		}
	}()
}
