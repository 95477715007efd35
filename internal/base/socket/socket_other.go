// SPDX-License-Identifier: Apache-2.0

//go:build !linux || race

package socket

import "net"

// New returns nc. The race detector needs ordinary system calls to see that a write to a socket
// happens before the read at its other end.
func New(nc net.Conn) net.Conn { return nc }
