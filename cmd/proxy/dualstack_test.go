// SPDX-License-Identifier: Apache-2.0

package main

import (
	"math/rand/v2"
	"net"
	"net/http"
	"strconv"
	"testing"
)

// The operator passes --listen with a port and no host. The proxy must then accept both IPv4 and
// IPv6 connections, or a dual-stack Service would not work.
func TestListensOnBothIPFamiliesWithoutHost(t *testing.T) {
	probe, err := net.Listen("tcp", "[::1]:0")
	if err != nil {
		t.Skipf("this machine has no IPv6 loopback address: %v", err)
	}
	p := newProgram(t)
	p.must(probe.Close())
	// The port must be free on every address. No other test uses this range, and the kernel picks above it.
	port := strconv.Itoa(21000 + rand.IntN(4000))
	p.players = ":" + port
	p.start()
	p.waitForReadyz(http.StatusOK, "")
	for name, host := range map[string]string{"Ada": "127.0.0.1", "Ben": "::1"} {
		p.players = net.JoinHostPort(host, port)
		p.join(name)
	}
}
