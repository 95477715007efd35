// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	. "github.com/onsi/gomega"
	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	clibackup "github.com/spawnery/spawnery-operator/internal/cli/backup"
	clicluster "github.com/spawnery/spawnery-operator/internal/cli/cluster"
	clifiles "github.com/spawnery/spawnery-operator/internal/cli/files"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/downloads"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
)

const (
	itzgImage = "docker.io/itzg/minecraft-server:2026.8.1-java25"
	// worldName is the Server of a careless owner's only world.
	worldName = groupName + "-0"
	// stepsPerCarelessOwner is the number of random steps of a careless owner.
	stepsPerCarelessOwner = 6
)

// lostForGood is a world as it was before an irreversible step.
type lostForGood struct {
	worldState

	// snapshot is the ID of the last backup before the step, or empty.
	snapshot string
}

// carelessOwner sets no optional field, except for a repository in half of the trials, and reads no warning.
type carelessOwner struct {
	*owner

	// manifest is what the owner applies. It lacks the changes that suggested commands have made.
	manifest v1alpha1.ServerGroupSpec
	// latest is the last change that players have made.
	latest int
	// version is what the game must run.
	version string
	// banned and pardoned are players on the allowlist. The ban of the second has been lifted.
	banned, pardoned string

	// services are the download services, which publish a new build of everything before each step.
	services    *downloads.Services
	servicesURL string

	// The node and its games share the remaining fields with the owner.
	game    atomic.Pointer[moddedGame]
	before  atomic.Pointer[lostForGood]
	problem atomic.Pointer[error]
	// saveTime is how long each save takes, and upgradeTime how long the next upgrade does.
	saveTime, upgradeTime                 atomic.Int64
	cordoned, writesElsewhere, sharesDisk atomic.Bool
	// wantsUpdate applies to the next start, and emptiesLevel to the next stop.
	wantsUpdate, emptiesLevel atomic.Bool
}

func newCarelessTrial(seed uint64) *trial {
	t := newOwnerTrial(seed)
	t.careless = &carelessOwner{}
	return t
}

// nodeName gives a careless owner a node that no other trial uses, so that it can be drained.
func (t *trial) nodeName() string {
	if t.careless != nil {
		return t.namespace
	}
	return nodeName
}

func (c *carelessOwner) hasRepository() bool { return c.seed%2 == 0 }

func (c *carelessOwner) run() {
	c.services = downloads.New()
	listener := httptest.NewServer(c.services)
	defer listener.Close()
	c.servicesURL = listener.URL
	c.publish()
	c.open()
	for _, name := range stepNames(stepsPerCarelessOwner) {
		chosen, found := pick(c.trial, slices.DeleteFunc(carelessSteps(), func(s carelessStep) bool {
			return name != "" && s.name != name || name == "" && s.needsRepository && !c.hasRepository()
		}))
		c.Expect(found).To(BeTrue(), "-steps names a step that is unknown")
		c.monitor.record(time.Now(), "STEP: %s", chosen.name)
		c.publish()
		chosen.do(c)
		c.counters.increment(carelessCounter(chosen))
		c.checkWorld()
		c.checkWayBack()
	}
}

// open creates a group, and plays its world with two mods on the claim and two in the spec.
func (c *carelessOwner) open() {
	c.Expect(kubelet.WriteFiles(c.dir, map[string]string{serverspec.ForwardingKey: "tests-only", "a.jar": "a", "b.jar": "b"})).To(Succeed())
	node := &corev1.Node{Name: c.nodeName()}
	c.create(node, "a node")
	node.Spec.Taints = nil
	c.Expect(c.userClient.Update(c.ctx, node)).To(Succeed())
	c.install()
	createNetwork(c.trial)
	c.version = releases[0]
	c.manifest = v1alpha1.ServerGroupSpec{
		NetworkRef: v1alpha1.NetworkReference{Name: networkName}, Type: v1alpha1.GroupPersistent, Image: itzgImage, MaxPlayers: seats,
		Replicas: new(int32(1)), Storage: v1alpha1.Storage{Size: new(resource.MustParse("64Mi")), StorageClassName: new(expandableClass)},
	}
	setVariable(&c.manifest, "TYPE", "PAPER")
	setVariable(&c.manifest, "VERSION", c.version)
	if c.sometimes() {
		setVariable(&c.manifest, "MODS", c.servicesURL+"/files/c.jar,"+c.servicesURL+"/files/d.jar")
	}
	if c.hasRepository() {
		c.createSecret(firstBucket)
		c.manifest.Backup.Repository.SecretRef.Name = c.secret
	}
	c.createGroup(*c.manifest.DeepCopy())
	c.startManager()
	c.checkWorld()
	c.replaceGame(func() {
		c.mustFiles("put", worldName, path.Join(c.dir, "a.jar"), path.Join(c.dir, "b.jar"), "mods/", "--restart")
	})
	c.checkWorld()
	c.closeNetwork()
}

// setVariable removes the variable if the value is empty.
func setVariable(spec *v1alpha1.ServerGroupSpec, name, value string) {
	spec.Env = slices.DeleteFunc(spec.Env, func(variable v1alpha1.EnvVar) bool { return variable.Name == name })
	if value != "" {
		spec.Env = append(spec.Env, v1alpha1.EnvVar{Name: name, Value: &value})
	}
}

func (c *carelessOwner) variable(name string) string {
	for _, variable := range c.manifest.Env {
		if variable.Name == name {
			return *variable.Value
		}
	}
	return ""
}

func (c *carelessOwner) set(name, value string) {
	setVariable(&c.manifest, name, value)
	c.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Env = c.manifest.Env }, "set %s to %q", name, value)
}

func (c *carelessOwner) noteIrreversible(state worldState) {
	before := &lostForGood{worldState: state}
	if all := c.storage.findSnapshots(func(snapshot) bool { return true }); len(all) > 0 {
		before.snapshot = all[len(all)-1].id
	}
	c.before.Store(before)
}

// files runs kubectl spawnery files, and returns its standard output.
func (c *carelessOwner) files(args ...string) (string, error) {
	return c.withFilesPods(func(connected *clicluster.Client) *cobra.Command {
		return clifiles.NewCommandThrough(connected, c.exec)
	}, args)
}

// restore runs kubectl spawnery restore on the world's own claim, and returns its standard output.
func (c *carelessOwner) restore(flags ...string) string {
	output, err := c.withFilesPods(func(connected *clicluster.Client) *cobra.Command {
		return clibackup.NewRestoreCommand(clicluster.Through(connected))
	},
		append(flags, groupName, "--restart", "--yes"))
	c.Expect(err).NotTo(HaveOccurred())
	return output
}

func (c *carelessOwner) withFilesPods(newCommand func(*clicluster.Client) *cobra.Command, args []string) (string, error) {
	flags := genericclioptions.NewConfigFlags(false)
	flags.KubeConfig, flags.Namespace = &c.tools.kubeconfig, &c.namespace
	connected, err := clicluster.NewConnection(flags).Connect()
	c.Expect(err).NotTo(HaveOccurred())
	connected.WithWatch = interceptor.NewClient(connected.WithWatch, interceptor.Funcs{Create: c.createRunning})
	ctx, cancel := context.WithTimeout(c.ctx, *patience)
	defer cancel()
	var output, notes strings.Builder
	command := newCommand(connected)
	command.SilenceErrors, command.SilenceUsage = true, true
	command.SetArgs(args)
	command.SetOut(&output)
	command.SetErr(&notes)
	err = command.ExecuteContext(podexec.WithRunner(ctx, c.exec))
	c.user.record(err, "kubectl spawnery %s %s: %s%s", command.Name(), strings.Join(args, " "), &output, &notes)
	return output.String(), err
}

func (c *carelessOwner) mustFiles(args ...string) {
	_, err := c.files(args...)
	c.Expect(err).NotTo(HaveOccurred())
}

// fetch returns the zero value if a folder of the target has no world.
func (c *carelessOwner) fetch(target, folder string) worldState {
	var state worldState
	region, _ := c.files("cat", target, path.Join(folder, "world", regionFile))
	_ = json.Unmarshal([]byte(region), &state)
	return state
}

// awaitNode is awaitGroup, but fails at once if a game could not save or load its world.
func (c *carelessOwner) awaitNode(failure string, check func(*v1alpha1.ServerGroup, client.Reader) error) {
	c.awaitGroup(failure, func(group *v1alpha1.ServerGroup, reader client.Reader) error {
		if problem := c.problem.Load(); problem != nil {
			return StopTrying("the world is lost").Wrap(*problem)
		}
		return check(group, reader)
	})
}

// replaceGame takes an action that must end the game, and waits until the next one has begun.
func (c *carelessOwner) replaceGame(action func()) {
	old := c.game.Load()
	action()
	c.awaitNode("no other game starts", func(*v1alpha1.ServerGroup, client.Reader) error {
		if c.game.Load() == old {
			return errors.New("the last game is still the newest")
		}
		return nil
	})
}

// awaitGame waits until the group has settled with a game that is ready.
func (c *carelessOwner) awaitGame() *moddedGame {
	var game *moddedGame
	c.awaitNode("the world does not run", func(group *v1alpha1.ServerGroup, reader client.Reader) error {
		var server v1alpha1.Server
		err := reader.Get(c.ctx, c.user.key(worldName), &server)
		if game = c.game.Load(); err != nil || game == nil || !game.is(&game.ready) || game.is(&game.hasEnded) ||
			server.Status.Phase != v1alpha1.ServerReady || server.DeletionTimestamp != nil || !isSettled(group) {
			return fmt.Errorf("the Server is %q: %w", server.Status.Phase, errors.Join(err, errors.New("no game is ready")))
		}
		return c.findActiveRun(reader)
	})
	return game
}

func isSettled(group *v1alpha1.ServerGroup) bool {
	return slices.ContainsFunc(group.Status.Conditions, func(c metav1.Condition) bool {
		return c.Type == v1alpha1.ConditionProgressing && c.Reason == v1alpha1.ReasonSettled
	})
}

// checkWorld requires the last change and the wanted version. Players then make the next change.
func (c *carelessOwner) checkWorld() {
	game := c.awaitGame()
	if got := c.fetch(worldName, "."); got.Save != c.latest || got.Version != c.version || got.Torn {
		c.fail("lost world", "the game runs %+v, want change %d in version %s", got, c.latest, c.version)
	}
	// The status has no finer times, and a backup must be newer than the play before it.
	c.skipper.skip(time.Second)
	c.play(game)
	c.Expect(game.save(c.ctx)).To(Succeed())
}

// play makes a change that is only in the game's memory.
func (c *carelessOwner) play(game *moddedGame) {
	c.names++
	c.latest = c.names
	game.update(func() { game.memory.Save = c.latest })
}

// checkWayBack requires that a documented command gives the world from before the last irreversible step.
func (c *carelessOwner) checkWayBack() {
	before := c.before.Load()
	if before == nil || c.fetch(worldName, serverspec.CopyDir) == before.worldState {
		return
	}
	if c.hasRepository() {
		// A restore leaves the claim on which the copy was made.
		for _, claim := range c.user.listClaims() {
			if readState(c.storage.path(path.Join(string(claim.UID), serverspec.CopyDir))) == before.worldState {
				c.Expect(c.fetch("pvc/"+claim.Name, serverspec.CopyDir)).To(Equal(before.worldState))
				return
			}
		}
	}
	if before.snapshot == "" {
		c.fail("lost world", "nothing holds %+v", before.worldState)
	}
	claim := c.newName("check-")
	_, err := c.plugin("restore", groupName, "--snapshot", before.snapshot, "--new-claim", claim)
	if got := readState(c.storage.path(string(c.uidOf(claim)))); err != nil || got != before.worldState {
		c.fail("lost world", "the last backup before the step holds %+v, want %+v: %v", got, before.worldState, err)
	}
	c.deleteClaim(claim)
}
