// SPDX-License-Identifier: Apache-2.0

package external

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestForbidden(t *testing.T) {
	for text, want := range map[string]bool{
		"127.0.0.1": true, "127.8.9.1": true, "::1": true, "::ffff:127.0.0.1": true,
		"169.254.7.7": true, "::ffff:169.254.7.7": true, "fe80::1": true, "fe80::1%eth0": true,
		"0.0.0.0": true, "0.1.2.3": true, "::": true, "224.0.0.1": true, "ff02::1": true, "255.255.255.255": true,
		"192.0.2.7": false, "10.0.0.7": false, "192.168.1.7": false, "100.64.0.7": false, "2001:db8::7": false, "fd12::7": false,
	} {
		if got := forbidden(netip.MustParseAddr(text)); got != want {
			t.Errorf("forbidden(%s) = %t, want %t", text, got, want)
		}
	}
}

func addresses(texts ...string) []netip.Addr {
	var list []netip.Addr
	for _, text := range texts {
		list = append(list, netip.MustParseAddr(text))
	}
	return list
}

// The dialer in this test opens no connection. It records the addresses that it would connect to.
func TestDialChecksEveryAddressBeforeItConnects(t *testing.T) {
	for name, test := range map[string]struct {
		host      string
		resolved  []netip.Addr
		lookupErr error
		wantErr   error
		wantTried []string
	}{
		"it tries each address of a name": {
			host: "game.test", resolved: addresses("2001:db8::7", "::ffff:192.0.2.7"),
			wantErr: syscall.ECONNREFUSED, wantTried: []string{"[2001:db8::7]:25565", "192.0.2.7:25565"},
		},
		"an address needs no lookup":        {host: "192.0.2.7", wantErr: syscall.ECONNREFUSED, wantTried: []string{"192.0.2.7:25565"}},
		"a loopback address is refused":     {host: "::ffff:7f00:1", wantErr: errForbidden},
		"one link-local record refuses all": {host: "game.test", resolved: addresses("192.0.2.7", "169.254.7.7"), wantErr: errForbidden},
		"the name is unknown":               {host: "game.test", lookupErr: &net.DNSError{IsNotFound: true}, wantErr: errNotResolved},
		"the DNS server is silent":          {host: "game.test", lookupErr: &net.DNSError{IsTimeout: true}, wantErr: errNotResolved},
		"the name has no address":           {host: "game.test", wantErr: errNotResolved},
	} {
		t.Run(name, func(t *testing.T) {
			var tried []string
			dialer := Dialer{
				Resolve: func(context.Context, string) ([]netip.Addr, error) { return test.resolved, test.lookupErr },
				Connect: func(_ context.Context, address netip.AddrPort) (net.Conn, error) {
					tried = append(tried, address.String())
					return nil, syscall.ECONNREFUSED
				},
			}
			if _, err := dialer.dial(t.Context(), target{test.host, 25565}); !errors.Is(err, test.wantErr) {
				t.Errorf("dial() = %v, want %v", err, test.wantErr)
			}
			if diff := cmp.Diff(test.wantTried, tried); diff != "" {
				t.Errorf("connections (-want +got):\n%s", diff)
			}
		})
	}
}
