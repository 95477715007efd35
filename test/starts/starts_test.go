// SPDX-License-Identifier: Apache-2.0

package starts

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	manager "github.com/spawnery/spawnery-operator/internal/manager/starts"
	"github.com/spawnery/spawnery-operator/internal/testing/downloads"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/testing/imagesetup"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

const (
	seeds, editsPerSeed = 12, 12

	claim  = "survival-0-data"
	region = "world/region/r.0.0.mca"
	// terrainBytes is more than a nearly full disk has free.
	terrainBytes = 256 << 10
)

var versions = []string{"1.21.4", "1.21.8", "1.21.11", "26.1.2"}

// world is a group with one world. Its game has always been Ready.
type world struct {
	*testing.T

	random   *rand.Rand
	services *downloads.Services
	url      string
	config   prepare.Config
	group    *v1alpha1.ServerGroup
	server   *v1alpha1.Server
	pod      *corev1.Pod
	now      time.Time
	// loaded has the version, the builds and the jars that have written terrain. backup is the terrain of the last backup.
	loaded          []string
	terrain, backup string
}

func (w *world) set(name, value string) {
	w.group.Spec.Env = slices.DeleteFunc(w.group.Spec.Env, func(variable v1alpha1.EnvVar) bool { return variable.Name == name })
	if value != "" {
		w.group.Spec.Env = append(w.group.Spec.Env, v1alpha1.EnvVar{Name: name, Value: &value})
	}
}

func (w *world) sometimes() bool { return w.random.IntN(2) == 0 }

// edits are what the spec shows.
var edits = map[string]func(*world){
	"version":       func(w *world) { w.set("VERSION", versions[w.random.IntN(len(versions))]) },
	"no version":    func(w *world) { w.set("VERSION", "") },
	"other setting": func(w *world) { w.set("MOTD", w.now.String()) },
	"mod list": func(w *world) {
		w.set("MODS", strings.Join(slices.DeleteFunc([]string{w.url + "/files/c.jar", w.url + "/files/d.jar"}, func(string) bool { return w.sometimes() }), ","))
	},
	"update": func(w *world) { w.group.Annotations[v1alpha1.AnnotationUpdateRequestedAt] = w.now.Format(time.RFC3339) },
	"mount and version": func(w *world) {
		w.group.Spec.Mounts = []v1alpha1.Mount{{MountPath: "/data/world/datapacks", ConfigMap: v1alpha1.LocalReference{Name: "packs"}}}
		w.set("VERSION", versions[w.random.IntN(len(versions))])
	},
}

func newWorld(t *testing.T, seed uint64) *world {
	t.Helper()
	w := &world{T: t, random: rand.New(rand.NewPCG(seed, 0)), services: downloads.New(), now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)}
	listener := httptest.NewServer(w.services)
	t.Cleanup(listener.Close)
	w.url = listener.URL
	w.group = &v1alpha1.ServerGroup{Name: "survival", Annotations: map[string]string{}, Spec: v1alpha1.ServerGroupSpec{
		Type: v1alpha1.GroupPersistent, Image: "itzg/minecraft-server:2026.12.2-java25", MaxPlayers: 10,
	}}
	if seed%2 == 0 {
		w.group.Spec.Backup.Repository.SecretRef.Name = "backups"
	}
	w.server = &v1alpha1.Server{Name: "survival-0", Spec: v1alpha1.ServerSpec{Ordinal: new(int32(0)), GroupRef: v1alpha1.GroupReference{Name: "survival"}}}
	w.config = prepare.Config{RunDir: t.TempDir(), ForwardingDir: filetree.Tree{serverspec.ForwardingKey: "x"}.Write(t, t.TempDir()), Measure: w.measure}
	w.config.Spec.DataDir = filetree.Tree{"mods/a.jar": "a", "mods/b.jar": "b"}.Write(t, t.TempDir())
	w.set("TYPE", "PAPER")
	w.set("VERSION", versions[0])
	w.publish()
	if hold := w.start(); hold.Found() {
		t.Fatal(hold)
	}
	return w
}

func (w *world) publish() {
	for _, version := range versions {
		w.services.Publish(downloads.Release{Project: "paper", Minecraft: version})
	}
	w.services.Publish(downloads.Release{Project: "c", Service: downloads.Files})
	w.services.Publish(downloads.Release{Project: "d", Service: downloads.Files})
}

func (w *world) measure(string) volume.Space {
	space := volume.Space{Size: volume.Amount{Bytes: 1 << 30}, Free: volume.Amount{Bytes: 1 << 30}}
	if lacks := w.server.Status.Disk.LacksRoomForCopy; lacks != nil && *lacks {
		space.Free.Bytes = space.StartReserve(0).Bytes + terrainBytes/2
	}
	return space
}

// clear makes the backup that the group's status asks for, and reports whether it has.
func (w *world) clear() bool {
	wanted := backups.SoftwareOf(&w.group.Spec, podspec.UpdateRequest(w.group))
	_, allowed := backups.ClearanceFor(w.group, 0, claim, wanted)
	if !allowed {
		w.backup = w.terrain
	}
	digest := backups.Clearance{Software: wanted}.Packed()
	w.group.Status.Backup.Worlds = []v1alpha1.WorldBackupStatus{{ClaimName: claim, Image: wanted.Image, VersionDigest: digest}}
	return !allowed
}

// start runs a new pod, and plays its world unless it is held.
func (w *world) start() preflight.Hold {
	w.now = w.now.Add(time.Hour)
	guard := serverspec.Safeguard{Serial: w.now.Unix(), LastReady: w.config.Spec.Safeguard.Serial, Guardians: "first", BackedUp: w.clear()}
	pod, err := podspec.BuildServerPod(podspec.ResolveServer(&v1alpha1.Network{}, w.group), podspec.Runtime{
		Server: w.server, Safeguard: guard, Install: serverspec.Install{Update: podspec.UpdateRequest(w.group)}, OperatorImage: "operator", StopToken: "x",
	})
	w.must(err)
	config := w.config
	config.Spec = podspec.SpecOf(pod)
	config.Spec.DataDir = w.config.Spec.DataDir
	err = prepare.Run(w.Context(), config)
	if hold, isHeld := errors.AsType[preflight.Hold](err); isHeld {
		return hold
	}
	w.must(err)
	w.pod, w.config = pod, config
	w.play()
	return preflight.Hold{}
}

// play requires a way back if the game drops anything that has written to the world.
func (w *world) play() {
	container := imagesetup.Container{Config: w.config, Variables: map[string]string{}, Services: w.url, Log: io.Discard}
	for _, variable := range w.pod.Spec.Containers[0].Env {
		container.Variables[variable.Name] = variable.Value
	}
	releases, err := container.Load(w.Context())
	w.must(err)
	data := w.config.Spec.DataDir
	loaded := datadir.Jars(os.DirFS(data))
	for _, release := range releases {
		loaded = append(loaded, release.String())
	}
	copied, _ := os.ReadFile(filepath.Join(data, serverspec.CopyDir, region))
	isIrreversible := slices.ContainsFunc(w.loaded, func(part string) bool { return !slices.Contains(loaded, part) })
	if isIrreversible && w.backup != w.terrain && string(copied) != w.terrain {
		w.Fatalf("%q opens the world of %q without a backup or a copy", loaded, w.loaded)
	}
	w.loaded, w.terrain = loaded, fmt.Sprintf("%-*s", terrainBytes, w.now)
	filetree.Tree{"world/level.dat": filetree.Level(releases[0].Minecraft), region: w.terrain}.Write(w, data)
	w.must(os.Chtimes(filepath.Join(data, region), time.Time{}, w.now))
	installed := lastrun.Load(os.DirFS(data)).Started.Server()
	w.server.Status.ReadySince, w.server.Status.Software = &metav1.Time{Time: w.now}, v1alpha1.InstalledSoftware{Name: installed.Name, Version: installed.Version}
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

// removeJar is an edit that only the claim shows. The owner undoes it if the start is held.
func (w *world) removeJar(name string) {
	jar := filepath.Join(w.config.Spec.DataDir, "mods", name)
	if os.Remove(jar) == nil && w.start().Found() {
		w.must(os.WriteFile(jar, []byte(name[:1]), 0o600))
	}
}

func TestEachIrreversibleEditHasAWayBackAndEachHoldIsPredicted(t *testing.T) {
	names, holds := slices.Sorted(maps.Keys(edits)), map[preflight.HoldCause]int{}
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			w := newWorld(t, seed)
			for step := range editsPerSeed {
				w.publish()
				w.server.Status.Disk.LacksRoomForCopy = new(w.random.IntN(3) == 0)
				if step%6 == 5 {
					w.removeJar([]string{"a.jar", "b.jar"}[step/6])
				}
				before, name := w.group.DeepCopy(), names[w.random.IntN(len(names))]
				edits[name](w)
				t.Logf("%s: %v", name, podspec.EnvOf(&w.group.Spec))
				var predicted preflight.Hold
				if manager.Obstacle(w.group, w.server, w.pod, time.Now()) != "" {
					predicted = manager.Predict(w.group, w.server, w.pod).Hold
				}
				hold := w.start()
				if hold.Missing, hold.Copies = "", nil; hold.Encode() != predicted.Encode() {
					t.Fatalf("the agent's hold is %s, and the manager has predicted %s", hold.Encode(), predicted.Encode())
				}
				if holds[hold.Cause]++; hold.Found() {
					w.group = before
				}
			}
		})
	}
	for _, cause := range []preflight.HoldCause{"", preflight.HoldDowngrade, preflight.HoldMountInWorld, preflight.HoldNoRoomForCopy} {
		if holds[cause] == 0 {
			t.Errorf("no edit has met the hold %q", cause)
		}
	}
}
