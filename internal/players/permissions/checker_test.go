// SPDX-License-Identifier: Apache-2.0

package permissions_test

import (
	"strings"
	"testing"

	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/players/routing"
)

func TestMayJoin(t *testing.T) {
	store := directory.NewStore()
	checker := &permissions.Checker{Network: store, Clock: clock.RealClock{}}
	group := func(name, node string, mode agentv1alpha1.JoinMode) *agentv1alpha1.DirectoryGroup {
		return &agentv1alpha1.DirectoryGroup{Name: name, JoinPermission: &agentv1alpha1.JoinPermission{Node: node, Mode: mode}}
	}
	store.Apply(&agentv1alpha1.Directory{Revision: 1, Full: true, Groups: []*agentv1alpha1.DirectoryGroup{
		{Name: "lobby"},
		group("vip", "spawnery.join.vip", agentv1alpha1.JoinMode_JOIN_MODE_REQUIRED),
		group("calm", "spawnery.join.calm", agentv1alpha1.JoinMode_JOIN_MODE_DENY_ONLY),
		group("later", "spawnery.join.vip", 99),
	}})
	store.SetSettings(&agentv1alpha1.ProxySettings{Permissions: []*agentv1alpha1.PermissionGroup{
		{Name: "vips", Players: []string{"Ada"}, Permissions: []string{"spawnery.join.vip"}},
		{Name: "trolls", Players: []string{"Mallory"}, Permissions: []string{"-spawnery.join.calm", "-spawnery.join.vip"}},
	}})
	for player, want := range map[permissions.Player]string{
		{Name: "Ada", Authentication: permissions.Authenticated}: "lobby vip calm later nowhere",
		{Name: "Ada"}: "lobby calm nowhere", // an unauthenticated name gets no grants
		{Name: "Bob", Authentication: permissions.Authenticated}:     "lobby calm nowhere",
		{Name: "Mallory", Authentication: permissions.Authenticated}: "lobby nowhere",
		{Name: "Mallory"}: "lobby nowhere",
	} {
		var allowed []string
		for _, name := range []string{"lobby", "vip", "calm", "later", "nowhere"} {
			if checker.MayJoin(player, name) {
				allowed = append(allowed, name)
			}
		}
		if got := strings.Join(allowed, " "); got != want {
			t.Errorf("%+v may join %q, want %q", player, got, want)
		}
	}
}

func TestGrantsFollowTheSettings(t *testing.T) {
	store := directory.NewStore()
	checker := &permissions.Checker{Network: store, Clock: clock.RealClock{}}
	ada := permissions.Player{Name: "Ada", Authentication: permissions.Authenticated}
	if checker.Has(ada, permissions.CloudRead) {
		t.Error("a permission is granted without any settings")
	}
	store.SetSettings(&agentv1alpha1.ProxySettings{Permissions: []*agentv1alpha1.PermissionGroup{
		{Name: "staff", Players: []string{"ada"}, Permissions: []string{"spawnery.join.full.lobby"}, Inherits: []string{"readers"}},
		{Name: "readers", Permissions: []string{"spawnery.cloud.*"}},
	}})
	if !checker.Has(ada, permissions.CloudRead) {
		t.Error("an inherited permission is not granted")
	}
	if checker.Privilege(ada, "lobby") != routing.MayJoinFull || checker.Privilege(ada, "bedwars") != routing.NoPrivilege {
		t.Error("Privilege() must be MayJoinFull for lobby only")
	}
	offlineAda := ada
	offlineAda.Authentication = permissions.Unauthenticated
	if checker.Has(offlineAda, permissions.CloudRead) {
		t.Error("a permission is granted to an unauthenticated player")
	}
	store.SetSettings(&agentv1alpha1.ProxySettings{})
	if checker.Has(ada, permissions.CloudRead) {
		t.Error("a permission is still granted after it was removed from the settings")
	}
}
