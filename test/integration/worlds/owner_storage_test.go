// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/backup/runner"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/agenttest"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

const (
	// levelFile and regionFile are in the folder that level-name selects.
	levelFile  = "level.dat"
	regionFile = "region/r.0.0.mca"
	// firstBucket is the location of a trial's first repository.
	firstBucket = "bucket-0"
)

// content is what a game has saved. The zero value stands for an empty volume.
type content struct {
	// Seed identifies a generated world, and Save one state of it. Both are unique in a trial.
	Seed, Save int
	// MadeFor is the title of the pod that generated the world.
	MadeFor string
}

// terrain makes most worlds much smaller than the one before. To a backup that takes them for one
// world, that looks like a loss.
func (c content) terrain() string {
	return strings.Repeat(fmt.Sprintf("%4d%4d", c.Seed, c.Save), 2048>>(2*((c.Seed-1)%5)))
}

// snapshot is what the pod of a successful backup has copied.
type snapshot struct {
	content
	id, backup, bucket, title string
	time                      time.Time
	// vanished is true if another program has removed the snapshot.
	vanished bool
	claim    types.UID
	exclude  []string
}

// game is a server pod that has started.
type game struct {
	pod, title string
	loaded     content
	agent      *agenttest.Agent
}

// storage holds the volumes and the repositories of an owner's trial, as directories.
type storage struct {
	dir string

	mu           sync.Mutex
	seeds, saves int
	snapshots    []snapshot
	games        map[types.UID]game
	// lastBucket is the repository that the last backup or drill has opened.
	lastBucket string
}

func (s *storage) path(name string) string { return filepath.Join(s.dir, name) }

// read returns the zero value unless the volume of a claim holds an intact world.
func (s *storage) read(claim types.UID) content {
	s.mu.Lock()
	defer s.mu.Unlock()
	var found content
	level, _ := os.ReadFile(filepath.Join(s.mainWorld(claim), levelFile))
	region, _ := os.ReadFile(filepath.Join(s.mainWorld(claim), regionFile))
	if json.Unmarshal(level, &found) != nil || string(region) != found.terrain() {
		return content{}
	}
	return found
}

// play changes the world on a claim. Like a game, it generates a world if there is none.
func (s *storage) play(claim types.UID, title string) (content, error) {
	saved := s.read(claim)
	s.mu.Lock()
	defer s.mu.Unlock()
	if saved.Seed == 0 {
		s.seeds++
		saved = content{Seed: s.seeds, MadeFor: title}
	}
	s.saves++
	saved.Save = s.saves
	level, err := json.Marshal(saved)
	folder := s.mainWorld(claim)
	return saved, errors.Join(err, os.MkdirAll(filepath.Join(folder, filepath.Dir(regionFile)), 0o700),
		kubelet.WriteFiles(s.path(string(claim)), map[string]string{"eula.txt": "eula=true"}),
		kubelet.WriteFiles(folder, map[string]string{levelFile: string(level), regionFile: saved.terrain()}))
}

// findSnapshots also returns those that a later backup has removed.
func (s *storage) findSnapshots(match func(snapshot) bool) []snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.snapshots), func(made snapshot) bool { return !match(made) })
}

// removeSnapshots deletes the files of snapshots, as a bucket's lifecycle rule would.
func (s *storage) removeSnapshots(match func(snapshot) bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var err error
	for i, made := range s.snapshots {
		if match(made) {
			s.snapshots[i].vanished = true
			err = errors.Join(err, os.RemoveAll(filepath.Join(s.path(made.bucket), "snapshots", made.id)))
		}
	}
	return err
}

func (s *storage) lastOpened() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lastBucket
}

// takeGames returns the games that have run since the last call. It keeps those of the pods.
func (s *storage) takeGames(pods []corev1.Pod) []game {
	s.mu.Lock()
	defer s.mu.Unlock()
	games := slices.Collect(maps.Values(s.games))
	maps.DeleteFunc(s.games, func(uid types.UID, _ game) bool {
		return !slices.ContainsFunc(pods, func(pod corev1.Pod) bool { return pod.UID == uid })
	})
	return games
}

// decodeVariable reads the JSON in an environment variable of a pod.
func decodeVariable(pod *corev1.Pod, name string, into any) error {
	for _, container := range slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers) {
		for _, variable := range container.Env {
			if variable.Name == name {
				return json.Unmarshal([]byte(variable.Value), into)
			}
		}
	}
	return fmt.Errorf("pod %s has no variable %s", pod.Name, name)
}

// mount returns the UID of a pod's claim, and creates its volume. A pod without a claim gets its own UID.
func (n *fakeNode) mount(ctx context.Context, pod *corev1.Pod) (types.UID, error) {
	uid := pod.UID
	for _, name := range mountedClaims(pod) {
		var claim corev1.PersistentVolumeClaim
		if err := n.userClient.Get(ctx, n.user.key(name), &claim); err != nil {
			return "", err
		}
		uid = claim.UID
	}
	return uid, os.MkdirAll(n.storage.path(string(uid)), 0o700)
}

// startGame loads and changes the world of a server pod.
func (n *fakeNode) startGame(ctx context.Context, pod *corev1.Pod, agent *agenttest.Agent) error {
	var spec serverspec.Spec
	claim, err := n.mount(ctx, pod)
	if err := errors.Join(err, decodeVariable(pod, serverspec.Variable, &spec)); err != nil {
		return err
	}
	loaded, err := n.storage.play(claim, spec.Title)
	n.monitor.record(time.Now(), "game %s with the title %q has %+v", pod.Name, spec.Title, loaded)
	n.storage.mu.Lock()
	defer n.storage.mu.Unlock()
	n.storage.games[pod.UID] = game{pod: pod.Name, title: spec.Title, loaded: loaded, agent: agent}
	return err
}

// runnerCommands has the subcommands of the agent's program.
var runnerCommands = map[string]func(context.Context, runner.Config) job.Result{
	job.CommandBackup: runner.Backup, job.CommandRestore: runner.Restore, job.CommandDrill: runner.Drill,
}

// execute runs the job of a pod with the real runner.
func (n *fakeNode) execute(ctx context.Context, pod *corev1.Pod) corev1.ContainerStateTerminated {
	claim, mountErr := n.mount(ctx, pod)
	config, err := n.configureRunner(ctx, pod, claim)
	command := pod.Spec.Containers[0].Args[0]
	if err := errors.Join(mountErr, err); err != nil || runnerCommands[command] == nil {
		return corev1.ContainerStateTerminated{ExitCode: 128, Message: fmt.Sprintf("the node cannot run %q: %v", command, err)}
	}
	result, bucket := runnerCommands[command](ctx, config), filepath.Base(config.RepositoryDir)
	copied, exit := n.storage.read(claim), corev1.ContainerStateTerminated{Message: encodeResult(result)}
	n.monitor.record(time.Now(), "runner: %s in %s, title %q, %+v: %s", pod.Name, bucket, config.Spec.World.Title, copied, exit.Message)
	n.storage.mu.Lock()
	defer n.storage.mu.Unlock()
	if command == job.CommandBackup || command == job.CommandDrill {
		n.storage.lastBucket = bucket
	}
	if result.Failure != "" {
		exit.ExitCode = 1
	} else if command == job.CommandBackup {
		n.storage.snapshots = append(n.storage.snapshots, snapshot{
			content: copied, id: result.SnapshotID, backup: config.Spec.Name, bucket: bucket, title: config.Spec.World.Title,
			time: result.SnapshotTime, claim: claim, exclude: config.Spec.Exclude,
		})
	}
	return exit
}

// configureRunner changes two parts of the job: the Secret's bucket becomes a directory, and the agent
// becomes a server that grants every pause.
func (n *fakeNode) configureRunner(ctx context.Context, pod *corev1.Pod, claim types.UID) (runner.Config, error) {
	var secret corev1.Secret
	err := n.userClient.Get(ctx, n.user.key(pod.Spec.Containers[0].EnvFrom[0].SecretRef.Name), &secret)
	config := runner.Config{
		WorldDir: n.storage.path(string(claim)), ScratchDir: n.storage.path("scratch-" + string(pod.UID)),
		RepositoryDir: n.storage.path(string(secret.Data["RESTIC_REPOSITORY"])),
		Environment:   []string{"RESTIC_PASSWORD=" + string(secret.Data["RESTIC_PASSWORD"]), "GOMAXPROCS=1"},
		Output:        io.Discard, Clock: clock.RealClock{}, Limits: runner.DefaultLimits(),
	}
	err = errors.Join(err, decodeVariable(pod, job.Variable, &config.Spec), os.Mkdir(config.ScratchDir, 0o700))
	config.RulesDir = filepath.Join(config.ScratchDir, "rules")
	err = errors.Join(err, n.mountConfigMaps(ctx, pod, config.RulesDir))
	config.Spec.RepositoryOnClaim, config.Limits.Settle, config.Limits.Connect = true, time.Millisecond, time.Hour
	if config.Spec.Agent != nil {
		config.Spec.Agent.Address = n.tools.pauseAddress
	}
	return config, err
}

// mountConfigMaps writes the files of a pod's optional ConfigMaps to a folder.
func (n *fakeNode) mountConfigMaps(ctx context.Context, pod *corev1.Pod, folder string) error {
	files := map[string]string{}
	for _, volume := range pod.Spec.Volumes {
		if volume.ConfigMap == nil {
			continue
		}
		var source corev1.ConfigMap
		if err := n.userClient.Get(ctx, n.user.key(volume.ConfigMap.Name), &source); client.IgnoreNotFound(err) != nil {
			return err
		}
		maps.Copy(files, source.Data)
		for name, content := range source.BinaryData {
			files[name] = string(content)
		}
	}
	return errors.Join(os.Mkdir(folder, 0o700), kubelet.WriteFiles(folder, files))
}

// tools holds what the owners of all trials share.
type tools struct {
	kubectl, kubeconfig, pauseAddress string
	// dir holds the storage of each trial, and kubectl's cache.
	dir string
	// weakRepository is an empty repository that the real restic opens without a slow key derivation.
	weakRepository string
}

// installTools also puts the model of restic into the PATH, unless the real one is wanted.
func installTools(t testing.TB, env *testenv.Env) tools {
	if !*realRestic {
		model := testenv.Build(t, "restic", "./test/integration/worlds/resticmodel")
		t.Setenv("PATH", filepath.Dir(model)+":"+os.Getenv("PATH"))
	}
	agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }))
	t.Cleanup(agent.Close)
	// A restore flushes its whole file system, which is slow on a disk that other tests write to.
	dir, err := os.MkdirTemp("/dev/shm", "worlds-") //nolint:usetesting // t.TempDir cannot choose the file system.
	if err != nil {
		dir = t.TempDir()
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return tools{
		kubectl: filepath.Join(testenv.Assets(t), "kubectl"), kubeconfig: testenv.Kubeconfig(t, env.Config), dir: dir,
		pauseAddress: agent.Listener.Addr().String(), weakRepository: testenv.Path(t, "internal/backup/runner/testdata/repository"),
	}
}
