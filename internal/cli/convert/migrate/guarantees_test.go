// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/steps"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
)

func (h *harness) editDeployment(edit func(*corev1.PodSpec)) {
	old := find[appsv1.Deployment](h, "mc")
	edit(&old.Spec.Template.Spec)
	h.must(h.store.Update(h.Context(), old))
}

func (h *harness) editManifest(from, to string) {
	content, err := os.ReadFile(steps.ManifestFile)
	h.must(err, os.WriteFile(steps.ManifestFile, []byte(strings.ReplaceAll(string(content), from, to)), 0o600))
}

func TestOnlyWhatRunsIsMoved(t *testing.T) {
	workload := marked("labels: {}")
	for name, row := range map[string]struct {
		input, want string
		change      func(*harness)
	}{
		"another folder":        {inFolder, "the mount /data", func(h *harness) { h.mounts["/data"] = "." }},
		"a volume for a folder": {inFolder, "the mount /data", func(h *harness) { h.mounts["/data"] = "" }},
		"a folder for a volume": {inVolume, "the mount /data", func(h *harness) { h.mounts["/data"] = "w" }},
		"one more mount":        {inFolder, "the mount /data/world", func(h *harness) { h.mounts["/data/world"] = "" }},
		"another image":         {inFolder, "the image other", func(h *harness) { h.image = "other" }},
		"one more variable":     {inFolder, "the variables LEVEL", func(h *harness) { h.variables = append(h.variables, "LEVEL=hunter2") }},
		"another value":         {inFolder, "the variables RCON_PASSWORD", func(h *harness) { h.variables = []string{"RCON_PASSWORD=hunter2"} }},
		"an empty volume":       {inVolume, "contain no world", func(h *harness) { h.must(os.RemoveAll("w/world"), os.RemoveAll("w/world_nether")) }},
		"another project with a volume": {inVolume, "COMPOSE_PROJECT_NAME to stack", func(h *harness) {
			h.oldRuns, h.isRemoved, h.others = false, true, "running stack /data/compose/7\n"
		}},
		"another project in this directory": {inFolder, "COMPOSE_PROJECT_NAME to stack", func(h *harness) { h.oldRuns, h.others = false, "running stack .\n" }},
		"a workload with another claim": {workload, "the volume at /data", func(h *harness) {
			h.editDeployment(func(pod *corev1.PodSpec) { pod.Volumes[0].PersistentVolumeClaim.ClaimName = "other" })
		}},
		"a workload with another version": {workload, "the variables VERSION", func(h *harness) {
			h.editDeployment(func(pod *corev1.PodSpec) {
				pod.Containers[0].Env = append(pod.Containers[0].Env, corev1.EnvVar{Name: "VERSION", Value: "1.20.1"})
			})
		}},
		"a pod of an older template": {workload, "finish or undo the rollout", func(h *harness) {
			pod := find[corev1.Pod](h, "mc-old")
			pod.Spec.Containers[0].VolumeMounts[0].SubPath = "older"
			h.must(h.store.Update(h.Context(), pod))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			h := start(t, row.input)
			row.change(h)
			if h.fails(forward, row.want); strings.Contains(h.runFor(forEver, forward), "hunter2") || h.recorded().Claim != "" {
				t.Error("a value is printed, or the move has begun")
			}
		})
	}
}

func TestTheOwnersStopPeriodIsNeverShortened(t *testing.T) {
	for name, row := range map[string]struct {
		input   string
		seconds *int64
	}{
		"in the file":      {input: strings.Replace(inFolder, "restart:", "stop_grace_period: 11m, restart:", 1)},
		"of the container": {inFolder, new(int64(660))},
		"without an end":   {inFolder, new(int64(-1))},
		"of the image":     {input: strings.Replace(inFolder, "environment: {", "environment: {STOP_DURATION: 650, ", 1)},
	} {
		t.Run(name, func(t *testing.T) {
			h := start(t, row.input)
			h.stopSeconds, h.needsSeconds = row.seconds, 650
			h.succeeds(forward)
			h.expectOn(newSide)
		})
	}
}

func TestAGameThatWasKilledMovesOnlyIfTheOwnerSaysSo(t *testing.T) {
	for name, input := range map[string]string{"a container": inFolder, "a pod": helmRelease} {
		for next, want := range map[string]side{forward + " --keep mc=old": newSide, back: oldSide} {
			t.Run(name+" "+next, func(t *testing.T) {
				h := start(t, input)
				h.exitCode = 137
				if said := h.runFor(forEver, forward); !strings.Contains(said, "error: mc was killed or has crashed, with exit code 137") || h.newRuns() {
					t.Fatalf("want no new server, and the exit code in:\n%s", said)
				}
				h.fails(forward, "exit code 137", "--keep mc=old")
				h.succeeds(next)
				h.expectOn(want)
			})
		}
	}
}

func TestACopyThatDiffersIsNotHandedOver(t *testing.T) {
	for name, damage := range map[string]func(file string) error{
		"a changed file": func(file string) error { return os.WriteFile(file, []byte("hoUse"), 0o600) },
		"a missing file": os.Remove,
		"one more file":  func(file string) error { return os.WriteFile(file+"2", nil, 0o600) },
	} {
		t.Run(name, func(t *testing.T) {
			h := start(t, inFolder)
			h.beforeSum = func() {
				if file := filepath.Join(h.claim, house); exists(file) {
					h.must(damage(file))
				}
			}
			if said := h.runFor(forEver, forward); !strings.Contains(said, "its files differ") || h.newRuns() {
				t.Fatalf("want no new server, and an error in:\n%s", said)
			}
			h.beforeSum = nil
			h.succeeds(forward)
			h.expectOn(newSide)
		})
	}
}

func (h *harness) convertWith(input string, options translate.Options) {
	h.Helper()
	old, err := setup.Read(h.Context(), setup.Input{File: "-", Stdin: strings.NewReader(input)})
	h.must(err)
	options.Namespace = namespace
	h.result, err = translate.Translate(h.Context(), old, options)
	h.must(err, os.WriteFile(steps.ManifestFile, []byte(h.result.Manifest), 0o600))
	h.createContainer()
}

func ownersNetwork(name, spec string) string {
	return "{apiVersion: " + v1alpha1.GroupVersion.String() + ", kind: Network, metadata: {namespace: games, name: " + name + "}, spec: {" + spec + "}}"
}

func TestTheOwnersObjectsAreUsedOrRefusedButNeverChanged(t *testing.T) {
	offline := strings.Replace(inFolder, "environment: {", `environment: {ONLINE_MODE: "false", `, 1)
	for name, row := range map[string]struct {
		input, existing, refusal string
		options                  translate.Options
	}{
		"an online server and an offline Network": {inFolder, ownersNetwork("main", "onlineMode: false"), "onlineMode", translate.Options{Network: "main"}},
		"an offline server and an online Network": {offline, ownersNetwork("main", ""), "onlineMode", translate.Options{Network: "main", OnlineMode: new(false)}},
		"an online server and an online Network":  {inFolder, ownersNetwork("main", ""), "", translate.Options{Network: "main"}},
		"another Network of the same name":        {offline, ownersNetwork("mc", "onlineMode: true"), "--network=mc", translate.Options{OnlineMode: new(false)}},
		"the Network of the manifest":             {input: inFolder, existing: ownersNetwork("mc", "")},
		"a Secret of the same name": {
			input: inFolder, existing: "{apiVersion: v1, kind: Secret, metadata: {namespace: games, name: mc-passwords}}", refusal: "no migration has created it",
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t, inFolder, row.existing, nil)
			h.convertWith(row.input, row.options)
			before := h.allObjects()
			if row.refusal != "" {
				h.fails(forward, row.refusal)
			} else {
				h.succeeds(forward)
				h.expectOn(newSide)
				h.succeeds(back)
			}
			h.expectUnchanged(before)
		})
	}
}

// allObjects leaves out the versions, which count the writes.
func (h *harness) allObjects() map[record.Key]any {
	all := map[record.Key]any{}
	for _, kind := range append(slices.Collect(maps.Values(objects.Kinds)), v1alpha1.GroupVersion.WithKind("Network")) {
		var list unstructured.UnstructuredList
		list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		h.must(h.store.List(h.Context(), &list))
		for _, object := range list.Items {
			object.SetResourceVersion("")
			object.SetGeneration(0)
			all[record.KeyOf(&object)] = object.Object
		}
	}
	return all
}

func (h *harness) expectUnchanged(before map[record.Key]any) {
	h.Helper()
	after := h.allObjects()
	maps.DeleteFunc(after, func(key record.Key, _ any) bool { return before[key] == nil })
	if diff := cmp.Diff(before, after); diff != "" {
		h.Errorf("the owner's objects (-before +after):\n%s", diff)
	}
}

func TestARollbackLeavesTheOwnersObjectsAsTheyWere(t *testing.T) {
	h := start(t, helmRelease)
	before := h.allObjects()
	h.succeeds(forward)
	h.editManifest("  selector:", "  sessionAffinity: ClientIP\n  selector:")
	if h.succeeds(forward); find[corev1.Service](h, "mc").Spec.SessionAffinity == "" {
		t.Fatal("the edit has not reached the Service")
	}
	h.succeeds(back)
	h.expectUnchanged(before)
}

func TestARollbackWritesEachKindOfMountAndRemovesStaleFiles(t *testing.T) {
	for _, data := range []string{"./w:/data", "world:/data"} {
		t.Run(data, func(t *testing.T) {
			h := newHarness(t, composeFile(data+", ./ops.json:/data/ops.json:ro, ./mods:/data/mods, ./shop.yml:/data/plugins/Shop/config.yml"), "", tree{
				"ops.json": "[]", "mods/create-6.0.jar": "", "shop.yml": "old", "w/world/stats/a": "", "w/world_the_end/level.dat": "", "w/config/b": "",
			})
			h.succeeds(forward)
			h.play()
			for _, name := range []string{"mods/create-6.0.jar", "world/stats", "world_the_end", "config/b"} {
				h.must(os.RemoveAll(filepath.Join(h.claim, name)))
			}
			tree{"ops.json": "[1]", "mods/create-6.1.jar": "", "plugins/Shop/config.yml": "new", "world/stats": "a file", "config/b/c": ""}.Write(t, h.claim)
			h.succeeds(back)
			h.expectOn(oldSide)
			tree{"create-6.1.jar": ""}.Expect(t, "mods")
			for name, want := range map[string]string{"ops.json": "[1]", "shop.yml": "new", "w/world/stats": "a file"} {
				h.expectFile(name, want)
			}
			if exists("w/world_the_end") || !exists("w/config/b/c") {
				t.Error("the old server has a mixture")
			}
			h.built = "house"
			h.succeeds(back + " --keep mc=old")
			h.expectOn(oldSide)
			tree{"create-6.0.jar": ""}.Expect(t, "mods")
			h.expectFile("ops.json", "[]")
		})
	}
}

func TestAnImageWithoutRmIsRefusedOnlyIfFilesMustGo(t *testing.T) {
	h := newHarness(t, inVolume, "", tree{"w/mods/old.jar": ""})
	h.lacksRm = true
	h.succeeds(forward)
	h.must(os.Rename(filepath.Join(h.claim, "mods/old.jar"), filepath.Join(h.claim, "mods/new.jar")))
	h.fails(back, "are: mods/old.jar", "run the same command again")
	h.must(os.Remove("w/mods/old.jar"))
	h.fails(back, "two different worlds")
	h.succeeds(back + " --keep mc=new")
	h.expectOn(oldSide)
}

func TestKeepOldNeedsItsArchiveWhole(t *testing.T) {
	skipIfShort(t)
	for want, damage := range map[string]func(string) error{
		"which this directory lacks": os.Remove,
		"ended early":                func(name string) error { return os.Truncate(name, 2048) },
		"have changed since": func(name string) error {
			content, _ := os.ReadFile(name)
			return os.WriteFile(name, []byte(strings.ReplaceAll(string(content), "house", "mouse")), 0o600)
		},
	} {
		h := start(t, inFolder)
		h.succeeds(forward)
		h.succeeds(back)
		h.must(damage(h.recorded().Original.Name))
		h.fails(back+" --keep mc=old", want, "mc-world.")
	}
}

func TestAnInterruptedSwapNeverStartsAMixture(t *testing.T) {
	skipIfShort(t)
	for next, want := range map[string]string{forward: "house+", back: "house+", forward + " --keep mc=old": "house", back + " --keep mc=old": "house"} {
		h := start(t, inFolder)
		h.succeeds(forward)
		h.play()
		h.killWhile(back, func() bool { return h.recorded().OldHolds != record.Partial })
		// The swap has replaced the overworld, and has set server.properties aside.
		tree{house: h.built, "mc-return.part/" + nether: h.built}.Write(t, "w")
		h.must(os.Remove("w/server.properties"))
		h.built = want
		h.succeeds(next)
		if !strings.Contains(next, "--rollback") {
			h.expectOn(newSide)
			h.succeeds(back)
		}
		h.expectOn(oldSide)
		if content, _ := os.ReadFile("w/server.properties"); !strings.Contains(string(content), "accepts-transfers=true") {
			t.Errorf("after %s, server.properties has %q", next, content)
		}
	}
}

func TestAMixtureThatWasStartedByHandNeedsAChoiceAndIsKept(t *testing.T) {
	skipIfShort(t)
	h := start(t, inVolume)
	h.succeeds(forward)
	h.killWhile(back, func() bool { return h.recorded().OldHolds != record.Partial })
	h.startContainer()
	h.build("w", "mixed")
	h.oldRuns = false
	h.fails(back, "A rollback has not finished")
	if h.succeeds(back + " --keep mc=new"); !slices.Contains(h.kept(), "mixed") {
		t.Errorf("the archives hold only %q", h.kept())
	}
}

func TestAnOlderGameDoesNotStartOnAConvertedWorld(t *testing.T) {
	for name, row := range map[string]struct {
		input   string
		upgrade func(*harness)
	}{
		"Compose": {strings.Replace(inFolder, "environment: {", "environment: {VERSION: 1.21.4, ", 1), func(h *harness) { h.variables = []string{"VERSION=1.21.8"} }},
		"a workload": {strings.Replace(marked("labels: {}"), "env: [", "env: [{name: VERSION, value: 1.21.4}, ", 1), func(h *harness) {
			h.editDeployment(func(pod *corev1.PodSpec) { pod.Containers[0].Env[0].Value = "1.21.8" })
		}},
	} {
		t.Run(name, func(t *testing.T) {
			h := start(t, row.input)
			h.succeeds(forward)
			tree{serverspec.SoftwareFile: `{"started": {"image": "itzg/minecraft-server", "version": "1.21.8"}}`}.Write(t, h.claim)
			h.must(os.Chtimes(filepath.Join(h.claim, "world/level.dat"), time.Time{}, time.Now().Add(time.Second)))
			h.fails(back, "from Minecraft 1.21.8", "runs 1.21.4", "VERSION")
			h.succeeds(back + " --no-start")
			h.fails(back, "from Minecraft 1.21.8")
			row.upgrade(h)
			h.succeeds(back)
			h.expectOn(oldSide)
		})
	}
}

// restore gives the group another claim, as the manual says. The claim's files are in a new folder.
func (h *harness) restore() {
	first, group := h.worldClaim(), find[v1alpha1.ServerGroup](h, "mc")
	h.ensure(true, &corev1.PersistentVolumeClaim{ObjectMeta: named("restored")})
	restored := find[corev1.PersistentVolumeClaim](h, "restored")
	restored.Labels, group.Spec.Storage.ExistingClaims[0].Name = first.Labels, "restored"
	h.must(h.store.Update(h.Context(), restored), h.store.Update(h.Context(), group))
	h.claim, h.claimName = filetree.Read(h, os.DirFS(h.claim)).Write(h, h.TempDir()), "restored"
	h.play()
}

func TestLaterCommandsFollowARestore(t *testing.T) {
	skipIfShort(t)
	for name, later := range map[string]func(*harness){
		"in the cluster":  func(*harness) {},
		"in the manifest": func(h *harness) { h.editManifest("mc-world", "restored") },
		"without the group": func(h *harness) {
			h.editManifest("mc-world", "restored")
			h.ensure(false, find[v1alpha1.ServerGroup](h, "mc"))
			h.settle()
		},
		"without the first claim": func(h *harness) {
			h.ensure(false, find[corev1.PersistentVolumeClaim](h, "mc-world"))
		},
	} {
		for next, want := range map[string]side{"--yes --finalize": newSide, back: oldSide} {
			t.Run(name+" "+next, func(t *testing.T) {
				h := start(t, inFolder)
				h.succeeds(forward)
				h.restore()
				if later(h); name == "in the cluster" {
					h.fails(forward, "name: restored")
				} else if name == "without the group" && want == newSide {
					h.succeeds(forward)
				}
				h.succeeds(next)
				h.expectOn(want)
			})
		}
	}
}

func TestAWorkloadDoesNotStartOnTheClaimFromBeforeARestore(t *testing.T) {
	for _, keepsOld := range []bool{true, false} {
		h := start(t, marked("labels: {}"))
		h.succeeds(forward)
		h.fails(back+" --keep mc=old", "only in mc-backup.")
		h.restore()
		if h.fails(back, "mounts the claim world", "--keep mc=old"); keepsOld {
			h.succeeds(back + " --keep mc=old")
		} else {
			h.editDeployment(func(pod *corev1.PodSpec) { pod.Volumes[0].PersistentVolumeClaim.ClaimName = "restored" })
			h.succeeds(back)
		}
		for _, name := range []string{"world", "restored"} {
			if labels := find[corev1.PersistentVolumeClaim](h, name).Labels; !h.oldRuns || labels[naming.LabelManagedBy] != "" {
				t.Errorf("the old server runs: %t, and the claim %s has the labels %v", h.oldRuns, name, labels)
			}
		}
	}
}

func TestALostOrDamagedRecordLosesNoWorld(t *testing.T) {
	for _, commands := range [][]string{{forward}, {forward, back}} {
		h := start(t, inFolder)
		for _, flags := range commands {
			h.succeeds(flags)
			h.play()
		}
		stored := find[corev1.ConfigMap](h, setup.RecordName)
		stored.Data["record.json"] = `{"worlds": {"mc": {"phase": "Later"}}}`
		h.must(h.store.Update(t.Context(), stored))
		h.fails(back, "not a record that this version")
		h.must(client.IgnoreNotFound(h.store.Delete(t.Context(), stored)))
		h.fails(forward, "two different worlds")
		h.fails(back, "two different worlds")
	}
}
