// SPDX-License-Identifier: Apache-2.0

package players

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

func TestSendPartyReportsEachPlayer(t *testing.T) {
	ada, ben := admin.Player{Name: "Ada", Server: "duels-a"}, admin.Player{Name: "ben", Server: "duels-a"}
	for name, test := range map[string]struct {
		second        string
		response      admin.Response
		want, wantErr string
	}{
		"all arrive": {
			"BEN",
			admin.Response{Players: []admin.Player{ada, ben}},
			"Ada is on duels-a.\nben is on duels-a.\n", "<nil>",
		},
		"they wait": {
			"2",
			admin.Response{Players: []admin.Player{{Name: "Ada", WaitingFor: "duels"}, {Name: "ben", WaitingFor: "duels"}}},
			"Ada stays on hub-a until a server of duels is ready.\nben stays on hub-a until a server of duels is ready.\n", "<nil>",
		},
		"a login fails": {
			"ben",
			admin.Response{Players: []admin.Player{ada, {Name: "ben", Problem: "§cbanned"}}},
			"Ada is on duels-a.\nben is on hub-a.\n", "ben did not arrive with the party: banned",
		},
		"it is refused":       {"ben", admin.Response{Error: "nobody was moved"}, "", "sending the party to duels: nobody was moved"},
		"a player is offline": {"Zoe", admin.Response{}, "", `player "Zoe" was not found`},
	} {
		t.Run(name, func(t *testing.T) {
			found := fakeProxies("edge-a", "edge-b")
			listing := found.run
			found.run = func(ctx context.Context, process podexec.Process) error {
				if !strings.Contains(process.Command[1], `"verb":"send-party","party":["1","2"],"to":"duels"`) {
					return listing(ctx, process)
				}
				return json.NewEncoder(process.Stdout).Encode(test.response)
			}
			var out strings.Builder
			var format terminal.Format
			cmd := &cobra.Command{}
			cmd.SetOut(&out)
			err := found.sendParty(t.Context(), []string{"Ada", test.second}, "duels").print(cmd, format)
			if out.String() != test.want || !strings.HasPrefix(fmt.Sprint(err), test.wantErr) {
				t.Errorf("output = %q, error = %v, want %q and %q", &out, err, test.want, test.wantErr)
			}
		})
	}
}
