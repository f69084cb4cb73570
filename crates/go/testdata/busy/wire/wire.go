// Package wire is a network that never sleeps, outside the package under test.
package wire

// Ask returns the reply of a handler that runs in another goroutine.
func Ask(handler func() bool) bool {
	reply := make(chan bool)
	go func() { reply <- handler() }()
	return <-reply
}
