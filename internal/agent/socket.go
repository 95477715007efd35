// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"bufio"
	"encoding/hex"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// procNetDir holds the kernel's socket tables. All containers of a pod share one network
// namespace, so the tables include the game's sockets.
const procNetDir = "/proc/net"

// gameSocket returns the inode of the socket that listens on host and port. Each socket has a
// different inode, so the inode identifies a run of the game even across restarts of the agent. The
// result is empty if nothing listens there or the tables cannot be read.
func gameSocket(dir, host string, port int32) string {
	addr, err := netip.ParseAddr(host)
	if err != nil {
		return ""
	}
	for _, table := range []string{"tcp", "tcp6"} {
		if inode := findListener(filepath.Join(dir, table), netip.AddrPortFrom(addr, uint16(port))); inode != "" {
			return inode
		}
	}
	return ""
}

// findListener returns the inode of the socket in a table that listens on addr, or an empty string.
// It stops at the first connection, of which there can be thousands. Listening sockets come first
// (torvalds/linux at bc69b758, Documentation/networking/proc_net_tcp.rst).
func findListener(table string, addr netip.AddrPort) string {
	const local, state, inode, stateListen = 1, 3, 9, "0A"
	file, err := os.Open(table)
	if err != nil {
		return ""
	}
	defer func() { _ = file.Close() }()
	rows := bufio.NewScanner(file)
	rows.Scan() // Skip the header.
	for rows.Scan() {
		switch fields := strings.Fields(rows.Text()); {
		case len(fields) <= inode:
		case fields[state] != stateListen:
			return ""
		case accepts(fields[local], addr):
			return fields[inode]
		}
	}
	return ""
}

// accepts reports whether a socket with this local address, as the kernel prints it, accepts
// connections to addr.
func accepts(local string, addr netip.AddrPort) bool {
	address, port, _ := strings.Cut(local, ":")
	portNumber, err := strconv.ParseUint(port, 16, 16)
	raw, hexErr := hex.DecodeString(address)
	if err != nil || hexErr != nil || uint16(portNumber) != addr.Port() {
		return false
	}
	// The kernel prints the address as 32-bit words in host byte order. This assumes little-endian.
	for i := 0; i+4 <= len(raw); i += 4 {
		slices.Reverse(raw[i : i+4])
	}
	bound, ok := netip.AddrFromSlice(raw)
	return ok && (bound.Unmap().IsUnspecified() || bound.Unmap() == addr.Addr())
}
