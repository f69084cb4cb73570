package raft

import "testing"

// hashicorp/raft keeps its pending reads in such a map.
func TestOrderOfMapDoesNotDependOnAddresses(t *testing.T) {
	numbers, positions := make([]int, 2000), map[*int]int{}
	for i := range numbers {
		positions[&numbers[i]] = i
	}
	next := 0
	for key, position := range positions {
		if position != next || key != &numbers[next] {
			t.Fatalf("got entry %d, want %d", position, next)
		}
		// A loop must neither repeat a key that it assigns to, nor reach one that it has deleted.
		positions[key] = -1
		delete(positions, &numbers[next+1])
		next += 2
	}
	if next != len(numbers) {
		t.Fatalf("the loop ended before entry %d", next)
	}
}
