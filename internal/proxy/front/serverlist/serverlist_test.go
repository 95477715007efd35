// SPDX-License-Identifier: Apache-2.0

package serverlist

import (
	"strings"
	"testing"
)

func TestFaviconIsDroppedFromOversizedResponse(t *testing.T) {
	favicon := "data:image/png;base64," + strings.Repeat("A", 22000)
	for name, tc := range map[string]struct {
		motd  string
		shown bool
	}{
		"two lines":                   {"<gold>A network<newline><gray>with everything", true},
		"two lines of a gradient":     {"<b><rainbow>" + strings.Repeat("m", 120), true},
		"longest plain MOTD":          {strings.Repeat("m", 1024), true},
		"as many colours as possible": {strings.Repeat("§am§dn", 170), false},
	} {
		response := Info{MOTD: tc.motd, Favicon: favicon, Limit: 500}.json(769)
		if shown := strings.Contains(response, favicon); shown != tc.shown || len(response) > maxResponse {
			t.Errorf("%s: favicon shown = %t in %d bytes, want %t within the limit", name, shown, len(response), tc.shown)
		}
	}
}

func TestOversizedMOTDIsSentWithoutFormatting(t *testing.T) {
	// motd has 1,024 characters, the maximum of the ProxyGroup's spec.config.motd. Each x becomes a
	// separate styled component, so the JSON exceeds maxResponse.
	motd := "§d§k§l§m§n§o" + strings.Repeat("x§k", 337) + "x"
	response := Info{MOTD: motd}.json(769)
	if len(response) > maxResponse || !strings.Contains(response, strings.Repeat("x", 338)) {
		t.Errorf("response has %d bytes, want the plain MOTD within the limit: %.200s", len(response), response)
	}
}

func TestClientsBefore116GetNamedColors(t *testing.T) {
	for client, want := range map[int32]string{5: "gold", 47: "gold", 578: "gold", 735: "#ffa010", 769: "#ffa010", 0: "#ffa010", -1: "#ffa010"} {
		if response := (Info{MOTD: "<#ffa010>A network"}).json(client); !strings.Contains(response, `"color":"`+want+`"`) {
			t.Errorf("protocol %d got %s, want the color %s", client, response, want)
		}
	}
}
