// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

func TestAssignAsksTheManagerForAWorld(t *testing.T) {
	world := &agentv1alpha1.PrivateWorld{Name: "islands-7", Group: "islands", Title: "ours", Players: []string{"Ada", "Ben"}}
	for want, response := range map[string]*agentv1alpha1.CommandResponse{
		"islands/ours now belongs to Ada, Ben. They can join it with /server islands/ours": {Result: done, World: world, Created: true},
		"islands/ours already belongs to Ada, Ben. Nothing was changed.":                   {Result: done, World: world},
		"All worlds of islands are taken.":                                                 {Result: agentv1alpha1.Result_RESULT_REFUSED, Detail: "all worlds of islands are taken"},
	} {
		c, manager := newTestConsole(t, permissions.CloudAssign), &fakeManager{response: response}
		c.Manager = manager
		if diff := cmp.Diff([]string{want}, run(t, c, &fakeCaller{}, "cloud assign islands Ours Ada Ben")); diff != "" {
			t.Errorf("reply (-want +got):\n%s", diff)
		}
		request := &agentv1alpha1.AssignWorld{Group: "islands", Title: "ours", Players: world.GetPlayers()}
		if diff := cmp.Diff(request, manager.request.GetAssignWorld(), protocmp.Transform()); diff != "" {
			t.Errorf("request (-want +got):\n%s", diff)
		}
	}
}

func TestAssignSuggestsPoolsAndPlayers(t *testing.T) {
	c := newTestConsole(t, permissions.CloudAssign)
	store := directory.NewStore()
	store.Apply(&agentv1alpha1.Directory{Revision: 1, Full: true, Groups: []*agentv1alpha1.DirectoryGroup{{Name: "islands", PrivateWorlds: true}, {Name: "lobby"}}})
	c.Console = NewConsole(store, c, c, clock.RealClock{})
	for line, want := range map[string][]string{"/cloud assign ": {"islands"}, "/cloud assign islands ": nil, "/cloud assign islands ours Ada B": {"Ben"}} {
		if got, _ := c.Suggest(permissions.Player{}, line); !slices.Equal(got, want) {
			t.Errorf("suggestions for %q = %q, want %q", line, got, want)
		}
	}
}
