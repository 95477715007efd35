// SPDX-License-Identifier: Apache-2.0

package guard

import (
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Limits holds the limits on open connections.
type Limits struct {
	// Total limits all connections of the proxy.
	Total int
	// Unproven limits the connections that have not finished a login.
	Unproven int
	// UnprovenPerAddress limits the unproven connections of one IPv4 address or IPv6 /64.
	UnprovenPerAddress int
}

// DefaultLimits returns limits far above the normal load of a proxy. They let many players behind
// one address join at once.
func DefaultLimits() Limits {
	return Limits{Total: 16384, Unproven: 2048, UnprovenPerAddress: 512}
}

// ParseLimits parses "total=N,unproven=N,unproven-per-address=N". An omitted limit keeps its
// default.
func ParseLimits(s string) (Limits, error) {
	limits := DefaultLimits()
	fields := map[string]*int{
		"total": &limits.Total, "unproven": &limits.Unproven, "unproven-per-address": &limits.UnprovenPerAddress,
	}
	for part := range strings.SplitSeq(s, ",") {
		if part = strings.TrimSpace(part); part == "" {
			continue
		}
		name, value, _ := strings.Cut(part, "=")
		field, known := fields[name]
		if !known {
			return Limits{}, fmt.Errorf("unknown connection limit %q: use total, unproven or unproven-per-address", name)
		}
		n, err := strconv.Atoi(value)
		if err != nil || n < 1 {
			return Limits{}, fmt.Errorf("connection limit %s: %q is not a positive integer", name, value)
		}
		*field = n
	}
	return limits, nil
}

// ConnLimiter enforces Limits.
type ConnLimiter struct {
	limits Limits

	mu         sync.Mutex
	total      int
	unproven   int
	perAddress map[netip.Prefix]int
	bySubnet   map[netip.Prefix][]*Permit // unproven connections, oldest first
}

// NewConnLimiter returns a limiter without open connections.
func NewConnLimiter(limits Limits) *ConnLimiter {
	return &ConnLimiter{limits: limits, perAddress: map[netip.Prefix]int{}, bySubnet: map[netip.Prefix][]*Permit{}}
}

// Permit represents one connection that a ConnLimiter has admitted and counts against its limits.
type Permit struct {
	limiter  *ConnLimiter
	prefix   netip.Prefix
	subnet   netip.Prefix
	evict    func()
	proven   bool
	released bool
}

// Acquire counts a new connection, or returns nil if a limit is reached. evict must close the
// connection. It is called if the connection has not finished its login and has to make room for a
// newer connection.
func (l *ConnLimiter) Acquire(from netip.Addr, evict func()) *Permit {
	return l.acquire(from, l.limits.UnprovenPerAddress, evict)
}

// AcquireShared is like Acquire, for a peer that connects on behalf of many players. The limit per
// address applies only when Reassign is called.
func (l *ConnLimiter) AcquireShared(from netip.Addr, evict func()) *Permit {
	return l.acquire(from, math.MaxInt, evict)
}

func (l *ConnLimiter) acquire(from netip.Addr, perAddress int, evict func()) *Permit {
	permit := &Permit{limiter: l, prefix: PrefixOf(from), subnet: subnetOf(from), evict: evict}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.total >= l.limits.Total || l.perAddress[permit.prefix] >= perAddress {
		return nil
	}
	if l.unproven >= l.limits.Unproven && !l.makeRoom(permit.subnet) {
		return nil
	}
	l.total++
	permit.markUnproven()
	return permit
}

func (p *Permit) markUnproven() {
	p.proven = false
	p.limiter.unproven++
	p.limiter.perAddress[p.prefix]++
	p.limiter.bySubnet[p.subnet] = append(p.limiter.bySubnet[p.subnet], p)
}

// Reassign counts an unproven connection against another address. It returns false if that address
// exceeds its limit, or if the connection was evicted.
func (p *Permit) Reassign(to netip.Addr) bool {
	p.limiter.mu.Lock()
	defer p.limiter.mu.Unlock()
	if p.proven {
		return false
	}
	p.markProven()
	p.prefix, p.subnet = PrefixOf(to), subnetOf(to)
	p.markUnproven()
	return p.limiter.perAddress[p.prefix] <= p.limiter.limits.UnprovenPerAddress
}

// makeRoom finds the subnet with the most unproven (not logged in) connections and evicts its
// oldest connection. It evicts nothing if the subnet of the new connection would then have more
// unproven connections than that subnet. Without eviction, a few addresses with idle connections
// could block all logins.
func (l *ConnLimiter) makeRoom(subnet netip.Prefix) bool {
	var largest []*Permit
	for _, permits := range l.bySubnet {
		if len(permits) > len(largest) {
			largest = permits
		}
	}
	if len(largest) <= len(l.bySubnet[subnet])+1 {
		return false
	}
	oldest := largest[0]
	oldest.markProven()
	// Close the connection in the background, because closing waits for a running read and must not
	// block the limiter.
	go oldest.evict()
	return true
}

// PrefixOf returns the prefix that counts as one address. For IPv6 that is a /64, because providers
// assign a whole /64 to a customer.
func PrefixOf(from netip.Addr) netip.Prefix {
	from = from.Unmap()
	bits := from.BitLen()
	if from.Is6() {
		bits = 64
	}
	// Prefix does not fail here. For an invalid address it returns the zero prefix, so all such
	// addresses share one limit.
	prefix, _ := from.Prefix(bits)
	return prefix
}

// MarkProven records that the connection has finished its login.
func (p *Permit) MarkProven() {
	p.limiter.mu.Lock()
	defer p.limiter.mu.Unlock()
	p.markProven()
}

func (p *Permit) markProven() {
	if p.proven {
		return
	}
	p.proven = true
	p.limiter.unproven--
	if p.limiter.perAddress[p.prefix]--; p.limiter.perAddress[p.prefix] == 0 {
		delete(p.limiter.perAddress, p.prefix)
	}
	bySubnet := p.limiter.bySubnet
	bySubnet[p.subnet] = slices.DeleteFunc(bySubnet[p.subnet], func(other *Permit) bool { return other == p })
	if len(bySubnet[p.subnet]) == 0 {
		delete(bySubnet, p.subnet)
	}
}

// Release stops counting the connection. It may be called more than once.
func (p *Permit) Release() {
	p.limiter.mu.Lock()
	defer p.limiter.mu.Unlock()
	if p.released {
		return
	}
	p.released = true
	p.markProven()
	p.limiter.total--
}

// Count returns the number of open connections.
func (l *ConnLimiter) Count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.total
}
