// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"errors"
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

const (
	// slowSave outlasts every grace period and timeout but the one of 15 minutes. slowUpgrade outlasts that one too.
	slowSave    = 3 * time.Minute
	slowUpgrade = 18 * time.Minute
	// manyBackups is more than a group keeps by default.
	manyBackups = 9
)

type carelessStep struct {
	name            string
	do              func(*carelessOwner)
	needsRepository bool
}

func carelessSteps() []carelessStep {
	return []carelessStep{
		{name: "raise-version", do: (*carelessOwner).raiseVersion},
		{name: "unset-version", do: (*carelessOwner).unsetVersion},
		{name: "remove-mod", do: (*carelessOwner).removeMod},
		{name: "update-twice", do: (*carelessOwner).updateTwice},
		{name: "slow-save", do: (*carelessOwner).restartDuringSlowSave},
		{name: "drain-upgrade", do: (*carelessOwner).drainDuringUpgrade},
		{name: "fill-disk", do: (*carelessOwner).fillDisk},
		{name: "grow-a-year", do: (*carelessOwner).growForAYear},
		{name: "many-backups", do: (*carelessOwner).backUpOften, needsRepository: true},
		{name: "restore", do: (*carelessOwner).goBack, needsRepository: true},
		{name: "undo-update", do: (*carelessOwner).undoUpdate},
		{name: "undo-removal", do: (*carelessOwner).undoRemoval},
		{name: "reapply", do: (*carelessOwner).reapply},
		{name: "reinstall", do: (*carelessOwner).reinstall},
		{name: "recover", do: (*carelessOwner).recoverCluster, needsRepository: true},
		{name: "ban", do: (*carelessOwner).banAnother},
		{name: "outage", do: (*carelessOwner).restartDuringOutage},
		{name: "new-build", do: (*carelessOwner).updateBuilds},
		{name: "empty-level", do: (*carelessOwner).restartWithEmptyLevel},
		{name: "older-map", do: (*carelessOwner).importOlderMap},
		{name: "new-season", do: (*carelessOwner).playAnotherSeason},
		{name: "no-world", do: (*carelessOwner).runWithoutWorld},
	}
}

func carelessCounter(step carelessStep) counter { return counter("careless " + step.name) }

func (c *carelessOwner) raiseVersion() {
	c.version = releases[slices.Index(releases, c.version)+1]
	c.replaceGame(func() { c.set("VERSION", c.version) })
}

func (c *carelessOwner) restart() {
	c.replaceGame(func() {
		_, err := c.plugin("restart", worldName)
		c.Expect(err).NotTo(HaveOccurred())
	})
}

func (c *carelessOwner) unsetVersion() {
	c.dropVersion()
	c.restart()
}

func (c *carelessOwner) dropVersion() {
	if c.variable("VERSION") != "" {
		c.replaceGame(func() { c.set("VERSION", "") })
		c.checkWorld()
	}
}

// removeMod edits the list in the spec, or deletes a jar. If the command refuses, the owner adds the flag that it names.
func (c *carelessOwner) removeMod() {
	if _, rest, found := strings.Cut(c.variable("MODS"), ","); found {
		c.replaceGame(func() { c.set("MODS", rest) })
		return
	}
	if len(c.ownMods()) == 0 {
		c.replaceGame(func() { c.mustFiles("put", worldName, path.Join(c.dir, "a.jar"), "mods/", "--restart") })
		c.checkWorld()
	}
	jar := path.Join("mods", path.Base(c.ownMods()[0]))
	if _, err := c.files("rm", worldName, jar); err == nil {
		c.restart()
		return
	}
	c.replaceGame(func() { c.mustFiles("rm", worldName, jar, "--restart") })
}

// ownMods returns the jars that the owner has uploaded.
func (c *carelessOwner) ownMods() []string {
	return slices.DeleteFunc(datadir.Jars(os.DirFS(c.game.Load().dataDir)), func(jar string) bool { return strings.Contains(c.variable("MODS"), path.Base(jar)) })
}

// updateTwice removes a mod, and tries a newer version when its blocks are gone.
func (c *carelessOwner) updateTwice() {
	c.removeMod()
	c.checkWorld()
	c.checkWayBack()
	want := c.oldestCopy()
	c.raiseVersion()
	c.awaitGame()
	if got := c.oldestCopy(); got != want {
		c.fail("lost world", "the oldest copy holds %+v, want %+v", got, want)
	}
}

// oldestCopy returns the zero value if the claim has no copy.
func (c *carelessOwner) oldestCopy() worldState {
	if copies := worldcopy.List(os.DirFS(c.game.Load().dataDir)); len(copies) > 0 {
		return c.fetch(worldName, copies[0].Folder)
	}
	return worldState{}
}

func (c *carelessOwner) restartDuringSlowSave() {
	c.play(c.game.Load())
	c.saveTime.Store(int64(slowSave))
	defer c.saveTime.Store(0)
	c.restart()
}

// drainDuringUpgrade cordons the node and evicts the pod until that succeeds, as kubectl drain does.
func (c *carelessOwner) drainDuringUpgrade() {
	c.upgradeTime.Store(int64(slowUpgrade))
	c.raiseVersion()
	game := c.game.Load()
	c.awaitNode("the upgrade is not reported", func(_ *v1alpha1.ServerGroup, reader client.Reader) error {
		var server v1alpha1.Server
		if err := reader.Get(c.ctx, c.user.key(worldName), &server); err != nil || game.is(&game.ready) {
			return err
		}
		if !strings.Contains(fmt.Sprint(server.Status.Conditions), v1alpha1.ReasonUpgradingWorld) {
			return errors.New("the Server does not upgrade its world")
		}
		return nil
	})
	c.cordon(true)
	eviction := &policyv1.Eviction{ObjectMeta: c.user.objectMeta(worldName)}
	c.awaitNode("the drain does not end", func(*v1alpha1.ServerGroup, client.Reader) error {
		if game.is(&game.hasEnded) {
			return nil
		}
		err := c.kube.CoreV1().RESTClient().Post().Namespace(c.namespace).Resource("pods").Name(worldName).SubResource("eviction").
			Body(eviction).MaxRetries(0).Do(c.ctx).Error()
		return errors.Join(err, errors.New("the game still runs"))
	})
	c.cordon(false)
}

func (c *carelessOwner) cordon(on bool) {
	c.cordoned.Store(on)
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"unschedulable":%t}}`, on))
	c.user.record(c.userClient.Patch(c.ctx, &corev1.Node{Name: c.nodeName()}, patch), "cordon the node: %t", on)
}

// fillDisk lets a log leave room for one more save. The owner then deletes it, or grows the claim.
func (c *carelessOwner) fillDisk() {
	const room = 64 << 10
	game, log := c.game.Load(), c.newName("debug-")+".log"
	c.play(game)
	name := path.Join(game.dataDir, log)
	c.Expect(errors.Join(os.WriteFile(name, nil, 0o600), os.Truncate(name, game.config.Measure(game.dataDir).Free.Bytes-room))).To(Succeed())
	c.user.record(nil, "fill the disk")
	game.agent.RequestReport()
	c.awaitNode("the game keeps writing to a full disk", func(group *v1alpha1.ServerGroup, _ client.Reader) error {
		if !game.is(&game.hasEnded) || !strings.Contains(describeConditions(group), v1alpha1.ReasonDiskFull) {
			return errors.New("the world is not stopped for its disk")
		}
		return nil
	})
	c.Expect(c.game.Load()).To(BeIdenticalTo(game), "a game has started on the full disk")
	c.replaceGame(func() {
		if c.sometimes() {
			c.mustFiles("rm", worldName, log)
			return
		}
		c.manifest.Storage.Size.Add(resource.MustParse("64Mi"))
		c.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Storage.Size = c.manifest.Storage.Size }, "grow the claim")
	})
	// A backup would otherwise spend its time on the log.
	c.Expect(os.RemoveAll(name)).To(Succeed())
}

func (c *carelessOwner) backUpOften() {
	for range manyBackups {
		_, err := c.plugin("backup", groupName)
		c.Expect(err).NotTo(HaveOccurred())
		c.checkWorld()
	}
}

// goBack restores the newest backup, on the world's claim or to a new one.
func (c *carelessOwner) goBack() {
	c.mustRun("backup", groupName)
	backedUp := c.latest
	c.checkWorld()
	played := c.latest
	c.latest = backedUp
	if c.sometimes() {
		c.replaceGame(func() { c.Expect(c.restoreFor(nil, groupName)).To(Succeed()) })
		return
	}
	var said string
	c.replaceGame(func() { said = c.restore() })
	kept := regexp.MustCompile(`--undo (\S+)`).FindStringSubmatch(said)[1]
	if c.sometimes() {
		c.checkWorld()
		c.latest = played
		c.replaceGame(func() { said = c.restore("--undo", kept) })
		kept = regexp.MustCompile(`--undo (\S+)`).FindStringSubmatch(said)[1]
	}
	c.mustFiles("rm", "-r", worldName, kept)
}

// undoUpdate needs the same edit and the same command with and without a repository.
func (c *carelessOwner) undoUpdate() {
	if before := c.before.Load(); before == nil || before.Version == c.version {
		c.raiseVersion()
		c.checkWorld()
	}
	before := c.before.Swap(nil)
	c.latest, c.version = before.Save, before.Version
	c.replaceGame(func() {
		c.set("VERSION", c.version)
		c.restore("--before", "update")
	})
}

// undoRemoval brings back a mod that only the claim had, together with its blocks.
func (c *carelessOwner) undoRemoval() {
	if len(c.ownMods()) == 0 {
		return
	}
	blocks, saved := c.game.Load().state().Blocks, c.latest
	c.replaceGame(func() { c.mustFiles("rm", worldName, c.ownMods()[0], "--restart") })
	c.checkWorld()
	c.before.Store(nil)
	c.latest = saved
	c.replaceGame(func() { c.restore("--before", "update") })
	c.Expect(c.awaitGame().state().Blocks).To(Equal(blocks))
}

// reapply deletes the group, and sometimes its Network. The owner reads a condition only if the world stays down.
func (c *carelessOwner) reapply() {
	if c.hasRepository() && c.sometimes() {
		c.goBack()
		c.checkWorld()
	}
	old, withNetwork := c.deleteWorld(), c.sometimes()
	if withNetwork {
		c.deleteNetwork()
	}
	c.applyAgain(old)
	if withNetwork {
		c.checkAccess()
	}
}

// reinstall deletes what kubectl spawnery uninstall does in the namespace, and in the same order.
func (c *carelessOwner) reinstall() {
	old := c.deleteWorld()
	c.deleteNetwork(&v1alpha1.JoinRule{})
	restartManager(c.trial)
	c.applyAgain(old)
	c.checkAccess()
}

// recoverCluster loses all but the repository and the manifests.
func (c *carelessOwner) recoverCluster() {
	c.mustRun("backup", groupName)
	saved := c.latest
	c.deleteWorld()
	c.deleteNetwork(&v1alpha1.JoinRule{}, &v1alpha1.Backup{}, &v1alpha1.Restore{})
	c.stopManager()
	c.user.delete("ConfigMap", &corev1.ConfigMap{ObjectMeta: c.user.objectMeta(naming.JoinRulesConfigMap)}, metav1.DeletePropagationBackground)
	for _, claim := range c.user.listClaims() {
		c.deleteClaim(claim.Name)
	}
	c.latest = saved
	c.before.Store(nil)
	c.startManager()
	createNetwork(c.trial)
	c.replaceGame(func() {
		c.mustRun("recover", groupName, "-f", c.writeManifest(&v1alpha1.ServerGroup{Spec: c.manifest}))
	})
	c.checkAccess()
}

// deleteWorld deletes the group while its game has an unsaved change, and returns that game.
func (c *carelessOwner) deleteWorld() *moddedGame {
	old, group := c.game.Load(), &v1alpha1.ServerGroup{ObjectMeta: c.user.objectMeta(groupName)}
	c.play(old)
	c.user.delete("ServerGroup", group, metav1.DeletePropagationBackground)
	return old
}

// deleteNetwork also deletes every object of the kinds.
func (c *carelessOwner) deleteNetwork(kinds ...client.Object) {
	network := &v1alpha1.Network{ObjectMeta: c.user.objectMeta(networkName)}
	c.user.delete("Network", network, metav1.DeletePropagationBackground)
	for _, kind := range kinds {
		c.user.record(c.userClient.DeleteAllOf(c.ctx, kind, client.InNamespace(c.namespace)), "delete each %T", kind)
	}
	c.awaitDeletion(network)
	c.awaitEndOfWorld()
}

func (c *carelessOwner) awaitEndOfWorld() {
	c.awaitDeletion(&v1alpha1.ServerGroup{ObjectMeta: c.user.objectMeta(groupName)})
	c.awaitDeletion(&corev1.Pod{ObjectMeta: c.user.objectMeta(worldName)})
}

func (c *carelessOwner) awaitDeletion(object client.Object) {
	c.eventually(func() error { return c.userClient.Get(c.ctx, client.ObjectKeyFromObject(object), object) }).Should(MatchError(apierrors.IsNotFound, "IsNotFound"))
}

func (c *carelessOwner) applyAgain(old *moddedGame) {
	c.awaitEndOfWorld()
	// The API server's times are whole seconds.
	sleep(c.ctx, time.Second)
	createNetwork(c.trial)
	c.createGroup(*c.manifest.DeepCopy())
	c.awaitNode("the world does not come back", func(group *v1alpha1.ServerGroup, _ client.Reader) error {
		c.user.chooseNewerWorld(group)
		if c.game.Load() == old {
			return errors.New("no game has started")
		}
		return nil
	})
}

// runWithoutWorld gives the world an empty claim, and lets its game write somewhere else. The owner then undoes that.
func (c *carelessOwner) runWithoutWorld() {
	own, empty := claimOf(c.group(), 0), c.newName(importPrefix)
	c.user.createImportedClaim(empty)
	c.writesElsewhere.Store(true)
	c.replaceGame(func() { c.giveClaim(&world{}, empty) })
	c.awaitNode("a game without a world is no error", func(group *v1alpha1.ServerGroup, _ client.Reader) error {
		if !strings.Contains(describeConditions(group), v1alpha1.ReasonWorldNotOnClaim) {
			return errors.New("no condition reports the claim")
		}
		return nil
	})
	if c.hasRepository() {
		_, err := c.plugin("backup", groupName)
		c.Expect(err).To(HaveOccurred(), "a claim without a world counts as backed up")
	}
	c.writesElsewhere.Store(false)
	only := c.game.Load()
	c.giveClaim(&world{}, own)
	c.reconcile()
	c.Expect(only.is(&only.hasEnded)).To(BeFalse(), "an edit has ended the only copy of a world")
	c.replaceGame(func() { c.mustRun("restart", worldName, "--force-stop") })
	c.deleteClaim(empty)
}
