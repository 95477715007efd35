// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package scale

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/cli"
)

// sweptCommand is a command line, and a text that its output must have. In both, a word in capitals
// stands for a name or a number of the network.
type sweptCommand struct{ line, want string }

// The commands of the comparison on a small network.
var (
	statusCommand = sweptCommand{"status", "ServerGroup game-000"}
	whyCommand    = sweptCommand{"why SERVER", "Ready"}
	banCommand    = sweptCommand{"ban Eve", "lasts until"}
	unbanCommand  = sweptCommand{"unban Eve", "has ended"}
)

// sweptCommands run in this order. Those that start or stop servers come last, and do not wait for them.
var sweptCommands = []sweptCommand{
	{"init --accept-eula", "kind: Network"},
	{"add-version 99.1 --protocol 9100 -f packets.json", "kind: ConfigMap"},
	{"convert compose.yaml --online-mode true --size 1Gi", "kind: ServerGroup"},
	{"simulate -f group.yaml --shape friday --peak SIZE", "server-hours"},
	{"version", "Kubernetes"},
	statusCommand,
	{"why GROUP", "ServerGroup GROUP"},
	whyCommand,
	{"backups", "WORLD"},
	{"orphans", "orphan"},
	{"doctor", "The CRDs are established"},
	{"report", "spawnery-report-"},
	{"uninstall --dry-run -n spawnery-system", "minecraft"},
	{"velocity inner", "[servers]"},
	{"players", "PLAYER"},
	{"send PLAYER TARGET", "PLAYER"},
	{"kick PLAYER", "Kicked 1 player"},
	{"announce Hello", "reached"},
	{"exec GROUP -- list", "The game answers"},
	{"console SERVER", "The game answers"},
	{"logs GROUP", "A line of the log"},
	banCommand,
	unbanCommand,
	{"ban-ip 203.0.113.7", "lasts until"},
	{"unban-ip 203.0.113.7", "has ended"},
	{"allowlist add Ada", "lasts until"},
	{"maintenance on worlds-000", "lasts until"},
	{"import banned-players.json", "SIZE"},
	{"boost GROUP 1 --wait=false", "GROUP"},
	{"unboost GROUP --wait=false", "GROUP"},
	{"pin GROUP 10 --wait=false", "GROUP"},
	{"retire SERVER --wait=false", "SERVER"},
	{"unretire SERVER --wait=false", "SERVER"},
	{"drain SERVER --yes --wait=false", "SERVER"},
	{"restart GROUP --yes --wait=false", "GROUP"},
	{"update GROUP --yes --wait=false", "GROUP"},
	{"drill WORLD --wait=false", "WORLD"},
	{"restore WORLD --wait=false", "WORLD"},
	{"stop WORLD --yes --wait=false", "WORLD"},
	{"start WORLD --wait=false", "WORLD"},
	{"wake WORLD --wait=false", "WORLD"},
}

// sweptRoute is a request to an agent. Its response must be 200, and have the text want.
type sweptRoute struct {
	route, body, want string
	// starting selects a world whose game has not started, because a ready server of an Ephemeral group refuses the request.
	starting bool
}

var sweptRoutes = []sweptRoute{
	{route: "GET /v1/self", want: `"state":"Ready"`},
	{route: "GET /v1/events", want: "event: self"},
	{route: "GET /v1/network", want: "TARGET"},
	{route: "GET /v1/network/events", want: "TARGET"},
	{route: "GET /v1/players/{player}", want: "PLAYER"},
	{route: "POST /v1/connect", body: `{"player": "PLAYER", "to": "TARGET"}`, want: "Moved"},
	{route: "POST /v1/worlds", body: `{"group": "islands", "title": "ada", "players": ["Ada"]}`, want: `"created":true`},
	{route: "PUT /v1/players", body: `{"players": [ROSTER]}`, want: `"state"`},
	{route: "PATCH /v1/labels", body: `{"labels": {"map": "castle"}}`, want: "castle"},
	{route: "PUT /v1/playable-slots", body: `{"playableSlots": 150}`, want: `"playableSlots":150`},
	{route: "DELETE /v1/playable-slots", want: `"playableSlots":200`},
	{route: "POST /v1/boosts", body: `{"replicas": 1}`, want: "expiresAt"},
	{route: "GET /v1/boosts", want: "expiresAt"},
	{route: "DELETE /v1/boosts/{name}", want: "boosts"},
	{route: "PUT /v1/joins", body: `{"joins": "Closed"}`, want: "Closed"},
	{route: "POST /v1/round/end", want: "roundEnded"},
	{route: "POST /v1/retire", want: `"state"`},
	{route: "PUT /v1/awake", body: `{"for": "1h"}`, want: "until", starting: true},
	{route: "GET /v1/awake", want: "until", starting: true},
	{route: "DELETE /v1/awake", want: "{}", starting: true},
	{route: "PUT /v1/readiness-gates/{name}", want: "readinessGates", starting: true},
	{route: "DELETE /v1/readiness-gates/{name}", want: "Starting", starting: true},
}

// unswept has the reason for each command that BenchmarkCommands leaves out.
var unswept = map[string]string{
	"files":            "needs a kubelet; make bench-files measures it",
	"migrate":          "needs a kubelet and Docker; the e2e test of a move's downtime measures it",
	"backup":           "waits for restic; make bench-restic measures that",
	"recover":          "reads a real repository through a pod",
	"acknowledge-loss": "needs a world whose data was lost",
	"ui":               "runs until it is stopped; make bench-ui measures it",
	"notify":           "runs until it is stopped, and reads the same objects as status",
}

func TestEachCommandIsSweptOrHasAReason(t *testing.T) {
	listed := slices.Collect(maps.Keys(unswept))
	for _, command := range sweptCommands {
		listed = append(listed, strings.Fields(command.line)[0])
	}
	var existing []string
	for _, command := range slices.DeleteFunc(cli.NewCommand().Commands(), func(c *cobra.Command) bool { return c.Hidden }) {
		existing = append(existing, command.Name())
	}
	compareNames(t, existing, listed)
}

// A test in internal/agent/pluginapi compares the description with the routes that the agent serves.
func TestEachRouteIsSwept(t *testing.T) {
	var description struct{ Paths map[string]map[string]any }
	content, err := os.ReadFile("../../docs/reference/plugin-api.yaml")
	if err == nil {
		err = yaml.Unmarshal(content, &description)
	}
	if err != nil {
		t.Fatal(err)
	}
	var existing, listed []string
	for path, methods := range description.Paths {
		delete(methods, "parameters")
		for method := range methods {
			existing = append(existing, strings.ToUpper(method)+" "+path)
		}
	}
	for _, route := range sweptRoutes {
		listed = append(listed, route.route)
	}
	compareNames(t, existing, listed)
}

func compareNames(t *testing.T, existing, listed []string) {
	t.Helper()
	slices.Sort(existing)
	slices.Sort(listed)
	if diff := cmp.Diff(existing, slices.Compact(listed)); diff != "" {
		t.Errorf("the tables of the sweep differ from what exists (-exists +listed):\n%s", diff)
	}
}
