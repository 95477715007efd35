// SPDX-License-Identifier: Apache-2.0

package channel

import (
	"context"
	"errors"
	"net"
)

// addressCache resolves the managers' name, and remembers the last answer. A node that fails can take
// the leader and a DNS server with it, and its clients must still find the standby.
type addressCache struct {
	lookupHost func(ctx context.Context, host string) ([]string, error)
	host       string
	addresses  []string
}

// resolve returns the IP addresses of host. If DNS does not answer, it returns the last addresses of
// that host, if any. A manager must prove its name with TLS, so an outdated address is harmless.
func (c *addressCache) resolve(ctx context.Context, host string) []string {
	found, err := c.lookupHost(ctx, host)
	if err == nil {
		c.host, c.addresses = host, found
	}
	if answer, ok := errors.AsType[*net.DNSError](err); (ok && answer.IsNotFound) || host != c.host {
		return nil
	}
	return c.addresses
}
