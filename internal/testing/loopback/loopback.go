// SPDX-License-Identifier: Apache-2.0

// Package loopback gives a test addresses that no other test uses. A port of 127.0.0.1 is free only
// for a moment, because the tests of all packages take their ports there.
package loopback

import (
	"fmt"
	"math/rand/v2"
	"net"
)

// IP returns one of 16 million loopback addresses at random, but never one in 127.0.0.0/16.
// It needs Linux, where all of 127.0.0.0/8 is local.
func IP() string {
	return fmt.Sprintf("127.%d.%d.%d", 1+rand.IntN(254), rand.IntN(256), 1+rand.IntN(254))
}

// Address returns a host and port on which nothing listens. The port is below Linux's ephemeral
// range, so that neither a client nor a listener on all addresses is given it by chance.
func Address() string { return IP() + ":20000" }

// Listen listens on an address of its own. A client that keeps dialing it after it has closed
// therefore reaches no other test, and no such client reaches it.
func Listen() (net.Listener, error) { return net.Listen("tcp", IP()+":0") }
