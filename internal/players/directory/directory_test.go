// SPDX-License-Identifier: Apache-2.0

package directory

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func server(name, group string) *agentv1alpha1.DirectoryServer {
	return &agentv1alpha1.DirectoryServer{Name: name, Group: group, Address: "10.0.0.1:25565", Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN}
}

func full(revision uint64, servers ...*agentv1alpha1.DirectoryServer) *agentv1alpha1.Directory {
	return &agentv1alpha1.Directory{
		Revision: revision, Full: true, Servers: servers, NetworkPlayers: 7,
		Groups: []*agentv1alpha1.DirectoryGroup{{Name: "survival"}, {Name: "lobby", DisplayName: "The Lobby"}},
	}
}

func names(v *View, group string) []string {
	list := []string{}
	for _, s := range v.Servers(group) {
		list = append(list, s.GetName())
	}
	return list
}

func TestApplyFullListAndUpdate(t *testing.T) {
	s := NewStore()
	if s.View().Complete() || s.Revision() != 0 {
		t.Error("an empty store is complete or has a revision")
	}
	s.Apply(full(4, server("lobby-b", "lobby"), server("lobby-a", "lobby"), server("survival-0", "survival")))
	if s.View().Complete() {
		t.Error("Complete() = true without settings, want false")
	}
	s.SetSettings(&agentv1alpha1.ProxySettings{Network: "production"})
	before := s.View()
	if !before.Complete() || before.NetworkPlayers != 7 {
		t.Errorf("Complete() = %v with %d players, want true with 7", before.Complete(), before.NetworkPlayers)
	}
	moved := server("lobby-b", "lobby")
	moved.Door = agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING
	s.Apply(&agentv1alpha1.Directory{Revision: 11, Servers: []*agentv1alpha1.DirectoryServer{moved, server("lobby-c", "lobby")}, Removed: []string{"lobby-a"}})

	if diff := cmp.Diff([]string{"lobby-b", "lobby-c"}, names(s.View(), "lobby")); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]string{"lobby-a", "lobby-b"}, names(before, "lobby")); diff != "" {
		t.Errorf("an old view changed: %s", diff)
	}
	if moving := s.View().Moving(); len(moving) != 1 || moving[0].GetName() != "lobby-b" {
		t.Errorf("Moving() = %v, want lobby-b", moving)
	}
	if s.Revision() != 11 {
		t.Errorf("Revision() = %d, want 11", s.Revision())
	}
	s.Apply(full(9, server("lobby-z", "lobby")))
	if diff := cmp.Diff([]string{"lobby-z"}, names(s.View(), "lobby")); diff != "" {
		t.Error(diff)
	}
}

func TestApplyIgnoresStaleUpdates(t *testing.T) {
	remove := func(revision uint64, name string) *agentv1alpha1.Directory {
		return &agentv1alpha1.Directory{Revision: revision, Removed: []string{name}}
	}
	s := NewStore()
	s.Apply(remove(3, "lobby-a"))
	if s.Revision() != 0 {
		t.Error("an update was applied before any full list")
	}
	s.Apply(full(400, server("lobby-a", "lobby")))
	s.Apply(remove(400, "lobby-a"))
	s.Apply(remove(399, "lobby-a"))
	if s.View().Server("lobby-a") == nil {
		t.Error("an update with an old revision was applied")
	}
	s.Apply(remove(1700, "lobby-a"))
	if s.Revision() != 1700 || s.View().Server("lobby-a") != nil {
		t.Error("an update that skips revisions was not applied")
	}
	s.Apply(full(7, server("lobby-b", "lobby")))
	if s.Revision() != 7 || s.View().Server("lobby-b") == nil {
		t.Error("a full list with a lower revision was not applied, but a new manager may send that")
	}
}

func TestGroupsAreSortedAndHaveDisplayNames(t *testing.T) {
	s := NewStore()
	s.Apply(full(1))
	v := s.View()
	if len(v.Groups()) != 2 || v.Groups()[0].GetName() != "lobby" {
		t.Errorf("Groups() = %v, want lobby and survival", v.Groups())
	}
	for group, want := range map[string]string{"lobby": "The Lobby", "survival": "survival", "gone": "gone"} {
		if got := v.DisplayName(group); got != want {
			t.Errorf("DisplayName(%s) = %q, want %q", group, got, want)
		}
	}
	if !v.HasGroup("survival") || v.HasGroup("gone") {
		t.Error("HasGroup() must be true for survival and false for gone")
	}
}

func TestChangedIsClosedOnChange(t *testing.T) {
	s := NewStore()
	changed := s.Changed()
	select {
	case <-changed:
		t.Fatal("Changed() is closed before a change")
	default:
	}
	s.SetSettings(&agentv1alpha1.ProxySettings{})
	select {
	case <-changed:
	default:
		t.Error("Changed() is not closed after a change")
	}
}

func TestDirectorySurvivesRestart(t *testing.T) {
	dir := t.TempDir()
	clk := clocktesting.NewFakeClock(time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC))
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	s := NewStore()
	s.SetSettings(&agentv1alpha1.ProxySettings{Network: "production", HoldSeconds: 90})
	s.Apply(full(4, server("lobby-a", "lobby")))
	go func() { s.Persist(ctx, dir, clk); close(done) }()
	waitForFile(t, filepath.Join(dir, fileName))
	cancel()
	<-done

	restarted := NewStore()
	if err := restarted.Load(dir); err != nil {
		t.Fatal(err)
	}
	v := restarted.View()
	if !v.Complete() || restarted.Revision() != 0 {
		t.Errorf("Complete() = %v, Revision() = %d; want true, 0", v.Complete(), restarted.Revision())
	}
	if !proto.Equal(v.Settings, s.View().Settings) || !proto.Equal(v.Server("lobby-a"), server("lobby-a", "lobby")) {
		t.Errorf("loaded %v and %v, want the saved settings and server", v.Settings, v.Server("lobby-a"))
	}
}

func waitForFile(t *testing.T, path string) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
		if _, err := os.Stat(path); err == nil {
			return
		}
	}
	t.Fatal("the directory file was not written")
}

func TestLoadAcceptsMissingFileAndRejectsCorruptFile(t *testing.T) {
	dir := t.TempDir()
	if err := NewStore().Load(dir); err != nil {
		t.Error(err)
	}
	if err := os.WriteFile(filepath.Join(dir, fileName), []byte("not a directory"), 0o600); err != nil {
		t.Fatal(err)
	}
	s := NewStore()
	if err := s.Load(dir); err == nil {
		t.Error("Load() accepted a corrupt file")
	}
	if s.View().Complete() {
		t.Error("Complete() = true after a corrupt file, want false")
	}
}
