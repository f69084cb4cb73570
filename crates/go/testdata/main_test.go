// These tests depend on their TestMain, and are outside the package under test.

package raft_test

import (
	"os"
	"testing"
	"time"
)

var (
	ready          <-chan time.Time
	teardownStatus int
)

func TestMain(m *testing.M) {
	ready = time.After(time.Second)
	status := m.Run()
	os.Exit(status | teardownStatus)
}

func TestPollsForSetup(t *testing.T) {
	for {
		select {
		case <-ready:
			return
		default:
		}
	}
}

func TestFailsInTeardown(t *testing.T) { teardownStatus = 1 }

func TestExitsEarly(t *testing.T) { os.Exit(0) }
