// SPDX-License-Identifier: Apache-2.0

package stored

import (
	"os"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/losses"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

// world is the first ordinal of a Persistent group, as the recorder has left it.
type world struct{ group, claim, title string }

func (r *recording) worlds() []world {
	worlds := []world{{group: "survival", claim: "survival-0-data"}}
	if r.since(firstWithBackups) {
		worlds[0].claim = "survival-restored"
	}
	if r.since(firstWithIslands) {
		worlds = append(worlds, world{group: "islands", claim: "islands-0-data", title: "isle"})
	}
	if r.since(firstWithDirect) {
		worlds = append(worlds, world{group: "direct", claim: "direct-0-data"})
	}
	return worlds
}

func TestEachOrdinalKeepsItsClaim(t *testing.T) {
	forEachRelease(t, firstRelease, func(t *testing.T, r *recording) {
		volumes := all[corev1.PersistentVolumeClaim](t, r, "PersistentVolumeClaim")
		inventory := claims.Classify(claims.Input{
			Claims: volumes, Servers: all[v1alpha1.Server](t, r, "Server"), Groups: all[v1alpha1.ServerGroup](t, r, "ServerGroup"),
		})
		for _, want := range r.worlds() {
			var assignments []v1alpha1.WorldAssignment
			if want.title != "" {
				assignments = all[v1alpha1.WorldAssignment](t, r, "WorldAssignment")
			}
			// Without Servers, the survey says what the next pod gets.
			got := claims.NewSurvey(named[v1alpha1.ServerGroup](t, r, "ServerGroup", want.group), assignments, volumes).World(0)
			if !got.Exists() || got.Problem.Found() || got.Claim.Name != want.claim || got.Title() != want.title {
				t.Errorf("%s has the claim %s with the title %q and the problem %+v, want %+v", got.Name, got.Next.Claim, got.Title(), got.Problem, want)
			}
			if !slices.ContainsFunc(inventory.InState(claims.InService), func(c claims.Claim) bool { return c.Name == want.claim && c.Group == want.group }) {
				t.Errorf("claim %s is not in service for %s: %+v", want.claim, want.group, inventory.Claims)
			}
		}
	})
}

func TestWorldsMatchTheRecordsInTheStatus(t *testing.T) {
	forEachRelease(t, firstWithMark, func(t *testing.T, r *recording) {
		for _, w := range r.worlds() {
			record := losses.RecordOf(named[v1alpha1.ServerGroup](t, r, "ServerGroup", w.group), 0)
			claim := named[corev1.PersistentVolumeClaim](t, r, "PersistentVolumeClaim", w.claim)
			content := worldmark.Measure(os.DirFS(r.path("claims", w.claim)))
			if content.ID == "" {
				t.Errorf("%s has no ID", w.claim)
			}
			expectEqual(t, "the title, claim, ID and folder of "+w.claim, []string{record.Title, record.Claim, record.ID, record.Folder},
				[]string{worldmark.Digest(w.title), worldmark.Digest(string(claim.UID)), content.ID, content.Folder})
		}
	})
}

func TestRecordsOnAClaimLoad(t *testing.T) {
	forEachRelease(t, firstWithSoftware, func(t *testing.T, r *recording) {
		claim := r.worlds()[0].claim
		data := os.DirFS(r.path("claims", claim))
		expectEqual(t, "the last image", named[v1alpha1.ServerGroup](t, r, "ServerGroup", "survival").Spec.Image, lastrun.Read(data).Image)
		if r.since(firstWithMark) {
			expectSameJSON(t, "the mark", r.read(t, "claims", claim, serverspec.WorldMarkFile), worldmark.Load(data))
		}
		if r.since(firstWithSettings) {
			stored := r.read(t, "claims", claim, serverspec.SettingsFile)
			settings, err := gameconfig.ParseRecord(stored)
			must(t, err)
			expectSameJSON(t, "the settings", stored, settings)
		}
		if r.since(firstWithNotes) {
			expectSameJSON(t, "the notes", r.read(t, "claims", claim, serverspec.NotesFile), lastrun.ReadNotes(data))
		}
	})
}

func TestNextStartOpensTheSameWorld(t *testing.T) {
	forEachRelease(t, firstRelease, func(t *testing.T, r *recording) {
		for _, w := range r.worlds() {
			dir := r.path("claims", w.claim)
			files, mark := filetree.Read(t, os.DirFS(dir+"/world")), worldmark.Load(os.DirFS(dir))
			if files[datadir.LevelFile] == "" {
				t.Fatalf("%s has no world", w.claim)
			}
			must(t, prepare.Run(t.Context(), r.nextStart(t, w)))

			expectEqual(t, "the main world of "+w.claim, "world", datadir.MainWorld(os.DirFS(dir)))
			files.Expect(t, dir+"/world")
			if mark.ID != "" {
				expectEqual(t, "the mark of "+w.claim, mark, worldmark.Load(os.DirFS(dir)))
			}
		}
	})
}

// nextStart returns what the prepare container of a world's next pod gets, without the group's overlay.
func (r *recording) nextStart(t *testing.T, w world) prepare.Config {
	t.Helper()
	group := named[v1alpha1.ServerGroup](t, r, "ServerGroup", w.group)
	group.Spec.ConfigOverlay = nil
	server := &v1alpha1.Server{}
	server.Name, server.Spec.GroupRef.Name, server.Spec.Ordinal = w.group+"-0", w.group, new(int32(0))
	network := named[v1alpha1.Network](t, r, "Network", group.Spec.NetworkRef.Name)
	pod, err := podspec.BuildServerPod(podspec.ResolveServer(network, group), podspec.Runtime{Server: server, StopToken: "token"})
	must(t, err)
	spec := podspec.SpecOf(pod)
	spec.DataDir, spec.Title = r.path("claims", w.claim), w.title
	return prepare.Config{
		Spec: spec, RunDir: t.TempDir(), LookupEnv: func(string) (string, bool) { return "", false },
		ForwardingDir: filetree.Tree{serverspec.ForwardingKey: strings.Repeat("s", 32)}.Write(t, t.TempDir()),
	}
}
