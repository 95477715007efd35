// SPDX-License-Identifier: Apache-2.0

package status

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

// sleepingWorlds adds a group whose worlds sleep, except a stopped one and a last one that waits.
func sleepingWorlds(count int32) func(*overview.Objects) {
	return func(o *overview.Objects) {
		group := o.ServerGroups.Items[0].DeepCopy()
		group.Name, group.Spec.Type = "isle", v1alpha1.GroupPersistent
		for ordinal := range count {
			group.Status.Worlds = append(group.Status.Worlds, v1alpha1.WorldStatus{Ordinal: &ordinal, State: v1alpha1.WorldAsleep, StoppedAt: new(metav1.NewTime(now))})
		}
		worlds := group.Status.Worlds
		worlds[1].State = v1alpha1.WorldStopped
		worlds[count-1].State, worlds[count-1].Delay = v1alpha1.WorldWaking, v1alpha1.WakeAfterBackup
		o.ServerGroups.Items = append(o.ServerGroups.Items, *group)
	}
}

func TestWorldsWithoutServerAreHealthy(t *testing.T) {
	for name, row := range map[string]struct {
		worlds     int32
		allServers bool
		wantLines  int
		want       []string
	}{
		"a small group": {3, false, 3, []string{
			"1 world asleep, 1 world stopped", "isle-0: Asleep, has not run since 2026-10-09T18:00:00Z", "isle-1: Stopped", "isle-2: Waking, waits for a backup\n",
		}},
		"a large group": {1000, false, 1, []string{"998 worlds asleep", "isle-999: Waking", "999 worlds without a server not shown (use --all-servers to list them)"}},
		"--all-servers": {1000, true, 1000, nil},
	} {
		t.Run(name, func(t *testing.T) {
			text := printer{allServers: row.allServers}.text(network(t, sleepingWorlds(row.worlds)))
			for _, part := range append(row.want, "No problems.") {
				if !strings.Contains(text, part) {
					t.Errorf("%q is missing from:\n%s", part, text)
				}
			}
			if lines := strings.Count(text, " isle-"); lines != row.wantLines {
				t.Errorf("%d worlds are listed, want %d", lines, row.wantLines)
			}
		})
	}
}

func TestDisksAreShown(t *testing.T) {
	text := printer{}.text(network(t, func(o *overview.Objects) {
		sleepingWorlds(3)(o)
		o.ServerGroups.Items[len(o.ServerGroups.Items)-1].Status.Worlds[0].DiskUsedPercent = 93
		o.Servers.Items[0].Status.Disk = v1alpha1.DiskUsage{UsedPercent: 41, Shared: new(true)}
	}))
	for _, part := range []string{"18:00:00Z, disk 93% full\n", " players, shared disk 41% full"} {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing from:\n%s", part, text)
		}
	}
}
