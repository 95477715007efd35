// SPDX-License-Identifier: Apache-2.0

package overview

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
)

func TestASilentManagerIsOneError(t *testing.T) {
	const objects = `
Networks: {items: [{metadata: {namespace: mc, name: production, %s}, status: {observedGeneration: 0, lastHeartbeatTime: %s}}]}
ServerGroups: {items: [{metadata: {namespace: mc, name: hub}, spec: {networkRef: {name: production}}}, {metadata: {namespace: other, name: duels}}]}`
	const unhandled = "Warning hub NoStatus"
	for name, row := range map[string]struct{ metadata, heartbeat, want string }{
		"after three minutes":      {"", `"2027-01-01T11:57:00Z"`, "Error production ManagerSilent"},
		"not a second earlier":     {"", `"2027-01-01T11:57:01Z"`, unhandled},
		"not for a future time":    {"", `"2027-01-01T13:00:00Z"`, unhandled},
		"not for an older manager": {"", "null", unhandled},
		"not during a deletion":    {`deletionTimestamp: "2027-01-01T11:00:00Z"`, `"2027-01-01T11:00:00Z"`, unhandled},
	} {
		t.Run(name, func(t *testing.T) {
			var read Objects
			if err := yaml.UnmarshalStrict(fmt.Appendf(nil, objects, row.metadata, row.heartbeat), &read); err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, problem := range Build(&read, time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC), cluster.Hints{}).Problems {
				if problem.IsStale() {
					got = append(got, fmt.Sprintf("%s %s %s", problem.Severity, problem.Name, problem.Reason))
				}
			}
			if want := []string{row.want, "Warning duels NoStatus"}; !slices.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}
