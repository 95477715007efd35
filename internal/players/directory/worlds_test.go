// SPDX-License-Identifier: Apache-2.0

package directory

import (
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func viewWithWorlds(group *agentv1alpha1.DirectoryGroup, servers ...*agentv1alpha1.DirectoryServer) *View {
	group.Name, group.Type, group.MaxServers, group.Sleeps = "my-world", typePersistent, 12, true
	store := NewStore()
	store.Apply(&agentv1alpha1.Directory{Revision: 1, Full: true, Groups: []*agentv1alpha1.DirectoryGroup{group}, Servers: servers})
	return store.View()
}

func TestOnlyOrdinalsBelowReplicasAreWorlds(t *testing.T) {
	view := viewWithWorlds(&agentv1alpha1.DirectoryGroup{})
	for name, want := range map[string]bool{
		"my-world-0": true, "my-world-11": true, "my-world-12": false, "my-world-01": false, "my-world-+1": false, "my-world--1": false,
		"my-world-4294967296": false, "my-world-": false, "my-world": false, "world-0": false, "0": false, "": false,
	} {
		if got := view.World(name).Wakes(); got != want {
			t.Errorf("World(%q).Wakes() = %t, want %t", name, got, want)
		}
	}
}

func TestWorldToWakeIsTheOneThatIsReadyFirst(t *testing.T) {
	type (
		server  = agentv1alpha1.DirectoryServer
		delayed = agentv1alpha1.DelayedWorld
	)
	const backup, failed = agentv1alpha1.WakeDelay_WAKE_DELAY_BACKUP, agentv1alpha1.WakeDelay_WAKE_DELAY_FAILED
	for name, tt := range map[string]struct {
		server        *server
		delayed       *delayed
		awaited, want string
	}{
		"the lowest ordinal":             {want: "my-world-0"},
		"not a running world":            {server: &server{Name: "my-world-0", Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN}, want: "my-world-2"},
		"the awaited world":              {awaited: "my-world-5", want: "my-world-5"},
		"not an awaited, stopped world":  {awaited: "my-world-1", want: "my-world-0"},
		"a starting world":               {server: &server{Name: "my-world-10", Phase: "Starting"}, awaited: "my-world-5", want: "my-world-10"},
		"a server without a phase":       {server: &server{Name: "my-world-3"}, want: "my-world-3"},
		"a delayed world":                {delayed: &delayed{Ordinal: 3, Delay: backup}, want: "my-world-3"},
		"a starting before a delayed":    {server: &server{Name: "my-world-4", Phase: "Pending"}, delayed: &delayed{Delay: backup}, want: "my-world-4"},
		"not a failed world":             {delayed: &delayed{Delay: failed}, awaited: "my-world-0", want: "my-world-2"},
		"a world that falls asleep":      {server: &server{Name: "my-world-0", Phase: PhaseRetiring}, want: "my-world-0"},
		"not one that retires, occupied": {server: &server{Name: "my-world-0", Phase: PhaseRetiring, Players: new(int32(1))}, want: "my-world-2"},
	} {
		t.Run(name, func(t *testing.T) {
			view := viewWithWorlds(&agentv1alpha1.DirectoryGroup{StoppedOrdinals: []int32{1}, DelayedWorlds: []*delayed{{Ordinal: 11}, tt.delayed}}, tt.server)
			if got := view.WorldToWake("my-world", tt.awaited, nil, 0).Name; got != tt.want {
				t.Errorf("WorldToWake() = %q, want %q", got, tt.want)
			}
		})
	}
}
