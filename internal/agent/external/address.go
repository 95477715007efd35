// SPDX-License-Identifier: Apache-2.0

package external

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"time"
)

var (
	errNotResolved = errors.New("does not resolve")
	errForbidden   = errors.New("is a loopback, link-local, multicast or unspecified address")
)

// connectTimeout limits the attempt on one address, so that the next address of a name gets its turn.
const connectTimeout = 2 * time.Second

// thisNetwork holds the addresses that stand for the local host or network (RFC 1122, section 3.2.1.3).
var thisNetwork = netip.MustParsePrefix("0.0.0.0/8")

// forbidden reports whether an address can only lead to the pod itself, to its node's link, or to no single host.
func forbidden(address netip.Addr) bool {
	address = address.Unmap().WithZone("")
	return !address.IsGlobalUnicast() || thisNetwork.Contains(address)
}

// Dialer connects to a server outside the cluster.
type Dialer struct {
	// Resolve returns the addresses of a host name.
	Resolve func(ctx context.Context, host string) ([]netip.Addr, error)
	// Connect opens a connection to an address that is allowed.
	Connect func(ctx context.Context, address netip.AddrPort) (net.Conn, error)
}

// SystemDialer returns a Dialer that uses the pod's DNS and network.
func SystemDialer() Dialer {
	return Dialer{
		Resolve: func(ctx context.Context, host string) ([]netip.Addr, error) {
			return net.DefaultResolver.LookupNetIP(ctx, "ip", host)
		},
		Connect: func(ctx context.Context, address netip.AddrPort) (net.Conn, error) {
			return (&net.Dialer{Timeout: connectTimeout}).DialContext(ctx, "tcp", address.String())
		},
	}
}

// target is the host and port of a server.
type target struct {
	host string
	port uint16
}

func parseTarget(address string) (target, error) {
	host, portText, err := net.SplitHostPort(address)
	if err != nil {
		return target{}, fmt.Errorf("reading the server's address: %w", err)
	}
	port, err := strconv.ParseUint(portText, 10, 16)
	if err != nil {
		return target{}, fmt.Errorf("reading the server's port: %w", err)
	}
	return target{host, uint16(port)}, nil
}

// dial resolves the host, and connects to the addresses that it has checked. A second lookup could
// return others.
func (d Dialer) dial(ctx context.Context, to target) (net.Conn, error) {
	addresses, err := d.resolve(ctx, to.host)
	if err != nil {
		return nil, err
	}
	for _, address := range addresses {
		if forbidden(address) {
			return nil, fmt.Errorf("%s %w", address.Unmap(), errForbidden)
		}
	}
	for _, address := range addresses {
		var conn net.Conn
		if conn, err = d.Connect(ctx, netip.AddrPortFrom(address.Unmap(), to.port)); err == nil {
			return conn, nil
		}
	}
	return nil, err
}

func (d Dialer) resolve(ctx context.Context, host string) ([]netip.Addr, error) {
	if address, err := netip.ParseAddr(host); err == nil {
		return []netip.Addr{address}, nil
	}
	addresses, err := d.Resolve(ctx, host)
	if dns, ok := errors.AsType[*net.DNSError](err); ok && dns.IsNotFound || err == nil && len(addresses) == 0 {
		return nil, fmt.Errorf("%s %w", host, errNotResolved)
	}
	if err != nil {
		// The resolver's own text has a port that differs in every attempt.
		return nil, fmt.Errorf("%s %w, because the DNS server fails or does not answer", host, errNotResolved)
	}
	return addresses, nil
}

// describe returns the text of an error without the local port, so that a lasting failure does not
// change the status with every ping.
func describe(err error) string {
	if failed, ok := errors.AsType[*net.OpError](err); ok {
		return failed.Err.Error()
	}
	return err.Error()
}
