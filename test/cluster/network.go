// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net/netip"
	"strings"
)

const (
	// anyNetwork selects the first free network.
	anyNetwork = -1
	// maxNetworks is the maximum number of clusters on one host.
	maxNetworks = 10
	// maxNodes is the maximum number of nodes in a cluster. It keeps the name of a node's network
	// interface within the kernel's limit of 15 characters.
	maxNodes = 9
	// namePrefix starts the name of every namespace, link and cgroup that a cluster creates.
	namePrefix = "spawnery-"
)

// network is the number of a cluster's network. All addresses and names are derived from it, so
// clusters with different numbers never conflict.
type network int

// name returns the name of the bridge's namespace and of the host's link to it. It is also the prefix
// of the other names.
func (n network) name() string { return fmt.Sprintf("%s%d", namePrefix, int(n)) }

// node returns the name of a node's network namespace, veth link and cgroup.
func (n network) node(number int) string { return fmt.Sprintf("%s-n%d", n.name(), number) }

// isNode reports whether name belongs to a node of this network.
func (n network) isNode(name string) bool { return strings.HasPrefix(name, n.name()+"-n") }

// owns reports whether a namespace or link of this name belongs to the network.
func (n network) owns(name string) bool { return name == n.name() || n.isNode(name) }

// hostAddress returns the host's address on the bridge, with the prefix length of the bridge's subnet.
func (n network) hostAddress() netip.Prefix {
	return netip.PrefixFrom(netip.AddrFrom4([4]byte{172, 30, byte(n), 1}), 24)
}

func (n network) address(number int) netip.Addr {
	return netip.AddrFrom4([4]byte{172, 30, byte(n), byte(1 + number)})
}

// podCIDR returns the pod CIDR of a node.
func (n network) podCIDR(number int) netip.Prefix {
	return netip.PrefixFrom(netip.AddrFrom4([4]byte{10, byte(244 + n), byte(number), 0}), 24)
}

func (n network) pods() netip.Prefix {
	return netip.PrefixFrom(netip.AddrFrom4([4]byte{10, byte(244 + n), 0, 0}), 16)
}

func (n network) services() netip.Prefix {
	return netip.PrefixFrom(netip.AddrFrom4([4]byte{10, byte(96 + n), 0, 0}), 16)
}

// apiService returns the address of the Service kubernetes.default, which is the first in the
// range.
func (n network) apiService() netip.Addr { return n.services().Addr().Next() }

func (n network) dns() netip.Addr {
	return netip.AddrFrom4([4]byte{10, byte(96 + n), 0, 10})
}

// apiServerURL returns the URL of the API server on node1.
func (n network) apiServerURL() string { return fmt.Sprintf("https://%s:6443", n.address(1)) }

// overlaps reports whether r overlaps any address range of the network.
func (n network) overlaps(r netip.Prefix) bool {
	return r.Overlaps(n.hostAddress()) || r.Overlaps(n.pods()) || r.Overlaps(n.services())
}
