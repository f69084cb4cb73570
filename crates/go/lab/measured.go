package lab

// This file describes the election timeouts that the trial has measured.

import (
	"fmt"
	"slices"
)

// measuredTimeouts has the times that isolated servers waited before their first campaign, and before
// later ones.
type measuredTimeouts struct{ firstUs, laterUs []uint64 }

func (m measuredTimeouts) all() []uint64 { return slices.Concat(m.firstUs, m.laterUs) }

// String gives the range. Some solutions start with a timer of its own, which is then set apart.
func (m measuredTimeouts) String() string {
	if !m.hasOwnFirstTimer() {
		return formatRange(m.all())
	}
	return fmt.Sprintf("%s (the first after a start: %s)", formatRange(m.laterUs), formatRange(m.firstUs))
}

// hasOwnFirstTimer returns whether a first timeout lies further outside the range of the later ones than
// so few samples explain.
func (m measuredTimeouts) hasOwnFirstTimer() bool {
	if len(m.firstUs) == 0 || len(m.laterUs) == 0 {
		return false
	}
	shortestUs, longestUs := slices.Min(m.laterUs), slices.Max(m.laterUs)
	marginUs := max((longestUs-shortestUs)/4, shortestUs/10)
	return slices.Min(m.firstUs)+marginUs < shortestUs || slices.Max(m.firstUs) > longestUs+marginUs
}

func formatRange(timesUs []uint64) string {
	return fmt.Sprintf("%d to %d ms", slices.Min(timesUs)/1000, slices.Max(timesUs)/1000)
}
