// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestOutdatedPeersAreListed(t *testing.T) {
	for name, row := range map[string]struct {
		manager string
		peers   []string
		want    string
	}{
		"one behind":                         {"0.5.3", []string{"0.4.0", "0.5.3"}, ""},
		"two behind":                         {"0.5.0", []string{"0.5.0", "v0.3.9"}, "of version 0.4 or later, but older versions run in hub-1 (0.3)"},
		"ahead":                              {"0.5.0", []string{"0.9.0", "1.0.0"}, ""},
		"a manager with a low minor version": {"0.1.0", []string{"0.0.1"}, ""},
		"an earlier major version":           {"1.1.0", []string{"0.9.0"}, "of version 1.0 or later, but older versions run in hub-0 (0.9)"},
		"a missing or invalid peer version":  {"0.5.0", []string{"", "dev"}, ""},
		"an invalid manager version":         {"dev", []string{"0.1.0"}, ""},
		"a very long version":                {"0.5.0", []string{"0.1" + strings.Repeat(".1", 999)}, "run in hub-0 (0.1)"},
		"many outdated peers":                {"0.5.0", slices.Repeat([]string{"0.1.0"}, 8), "hub-4 (0.1), and 3 more"},
	} {
		t.Run(name, func(t *testing.T) {
			var peers []Peer
			for i, version := range row.peers {
				peers = append(peers, Peer{Pod: fmt.Sprint("hub-", i), Version: version})
			}
			if got := OutdatedPeers(row.manager, peers); !strings.HasSuffix(got, row.want) || row.want == "" && got != "" {
				t.Errorf("got %q, want it to end in %q", got, row.want)
			}
		})
	}
}
