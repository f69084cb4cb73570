// These tests depend on their environment, and have no bug.

package kvraft

import (
	"os"
	"syscall"
	"testing"
)

func TestTemporaryFiles(t *testing.T) {
	for i := 0; i < 2; i++ {
		file, err := os.CreateTemp("", "timeline-*.html")
		if err != nil {
			t.Fatal(err)
		}
		defer os.Remove(file.Name())
	}
}

func TestKilled(t *testing.T) { syscall.Kill(os.Getpid(), syscall.SIGKILL) }
