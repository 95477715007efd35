// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/controllers/servergroup"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

var _ = Describe("A limit of concurrent rollouts", Label("servergroup", "rollout", "turns"), func() {
	// old has the first server of each group. It has seven players.
	var old map[string]string

	newServers := func(group string) []string {
		GinkgoHelper()
		return slices.DeleteFunc(f.get.serversExcept(old[group]), func(name string) bool { return !strings.HasPrefix(name, group+"-") })
	}
	// editGroups starts the groups with one server each, and then edits them. It reconciles no edit.
	editGroups := func(limit int32, groups ...string) {
		GinkgoHelper()
		f.createNetwork()
		editAndReconcile("production", func(n *v1alpha1.Network) { n.Spec.MaxConcurrentRollouts = limit })
		old = map[string]string{}
		for _, name := range groups {
			group := newEphemeralGroup()
			group.Name = name
			f.createGroup(group)
			old[name] = newServers(name)[0]
			f.startServer(old[name], 7)
			f.reconcileUntilStable(serverGroupKind, name)
			edit(name, func(g *v1alpha1.ServerGroup) { g.Spec.Image += "-new" })
		}
	}
	// progress reports the players of a group's old server, reconciles the group, and returns Progressing.
	progress := func(group string) string {
		GinkgoHelper()
		f.agents.report(old[group], 7)
		f.reconcileUntilStable(serverGroupKind, group)
		return f.get.groupCondition(group, "Progressing")
	}
	rollsOut := HavePrefix("True RollingOut")
	waitsFor := func(groups string) OmegaMatcher {
		return And(HavePrefix("True RolloutQueued"), ContainSubstring("waiting for the rollout of "+groups+", because"))
	}

	It("lets the groups go in the order in which they asked", func() {
		editGroups(1, "hub", "zoo", "arena")
		Expect(progress("hub")).To(rollsOut)
		Expect(progress("zoo")).To(waitsFor("hub"))
		Expect(progress("arena")).To(waitsFor("hub, zoo"))
		Expect(f.reconcile(serverGroupKind, "arena").RequeueAfter).To(And(BeNumerically(">", 0), BeNumerically("<=", 5*time.Second)))
		replacement := f.startReplacement(old["hub"], old["zoo"], old["arena"])
		f.reconcileUntilStable(serverKind, old["hub"])
		Expect(progress("zoo")).To(waitsFor("hub"), "the old server still runs")

		f.finishRetirement(old["hub"], map[string]int32{replacement: 0})
		Expect(progress("arena")).To(waitsFor("zoo"))
		Expect(progress("zoo")).To(rollsOut)
		Expect(newServers("zoo")).To(HaveLen(1))

		By("deleting the group that has the turn")
		f.delete(get[v1alpha1.ServerGroup]("zoo"))
		Expect(progress("arena")).To(rollsOut)
	})

	It("passes the turn on while the new servers keep crashing", func() {
		editGroups(1, "hub", "zoo")
		known := []string{old["hub"], old["zoo"]}
		for range 2 {
			Expect(progress("hub")).To(rollsOut)
			name := f.startReplacement(known...)
			known = append(known, name)
			Expect(progress("zoo")).To(waitsFor("hub"))
			f.clock.Step(time.Second)
			f.exitAndReconcile(name, 1)
		}
		Expect(progress("hub")).To(rollsOut)
		Expect(progress("zoo")).To(rollsOut)
	})

	It("holds with concurrent reconciles, a lagging cache and a new manager", func() {
		groups := []string{"a", "b", "c", "d"}
		editGroups(2, groups...)
		reconciler := concurrentGroupReconciler()
		f.cache.freeze(serverKind)
		for range 2 {
			var workers sync.WaitGroup
			for _, group := range groups {
				workers.Go(func() {
					defer GinkgoRecover()
					Expect(reconciler.Reconcile(f.ctx, reconcile.Request{NamespacedName: f.key(group)})).Error().NotTo(HaveOccurred())
				})
			}
			workers.Wait()
			Expect(f.get.servers()).To(HaveLen(6))
		}
		f.cache.unfreeze()
		f.restartManager()
		for _, group := range groups {
			progress(group)
		}
		Expect(f.get.servers()).To(HaveLen(6))
	})

	It("takes the turn from a group whose old server keeps its players, and from one whose new spec is broken", func() {
		editGroups(1, "hub", "zoo", "arena")
		progress("hub")
		f.startReplacement(old["hub"], old["zoo"], old["arena"])
		f.reconcileUntilStable(serverKind, old["hub"])
		f.reconcileAfter(9*time.Minute, serverGroupKind, "hub")
		Expect(progress("zoo")).To(waitsFor("hub"))
		f.clock.Step(6 * time.Minute)
		Expect(progress("zoo")).To(rollsOut)

		// The API server gives the new Server the real time, so only its start shows the turn.
		broken := newServers("zoo")[0]
		f.runServerPod(broken)
		progress("zoo")
		Expect(progress("arena")).To(waitsFor("zoo"))
		f.exitAndReconcile(broken, 1)
		Expect(progress("arena")).To(rollsOut)
	})

	It("scales a waiting group for its players, which gives it no turn", func() {
		editGroups(1, "zoo", "hub")
		progress("zoo")
		Expect(progress("hub")).To(waitsFor("zoo"))
		editAndReconcile("hub", func(g *v1alpha1.ServerGroup) { g.Spec.Scaling.SpareSlots = new(int32(45)) })
		Expect(newServers("hub")).To(HaveLen(1))
		f.startServer(newServers("hub")[0], 0)
		Expect(progress("hub")).To(waitsFor("zoo"))
		Expect(f.get.retireReason(old["hub"])).To(BeEmpty())

		By("removing the limit")
		editAndReconcile("production", func(n *v1alpha1.Network) { n.Spec.MaxConcurrentRollouts = 0 })
		Expect(progress("hub")).To(rollsOut)
		Expect(f.get.retireReason(old["hub"])).To(Equal(v1alpha1.RetireChangeover))
	})
})

// concurrentGroupReconciler returns a reconciler that, unlike the fixture's, may be called concurrently.
func concurrentGroupReconciler() reconcile.Reconciler {
	cache := &lockedCache{fakeCache: f.cache}
	return reconcile.AsReconciler(cache, &servergroup.Reconciler{
		Client: cache, Live: f.Client, Sessions: f.store, Events: f.events, Clock: f.clock, Random: rand.IntN, Version: f.release,
		LeaderSince: func() time.Time { return f.leaderSince }, Manager: podspec.ManagerAddress{Namespace: "spawnery-system", Ports: []int32{9443}},
	})
}

// lockedCache protects the counters of a fakeCache.
type lockedCache struct {
	*fakeCache
	mu sync.Mutex
}

func (c *lockedCache) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.fakeCache.List(ctx, list, options...)
}

func (c *lockedCache) Status() client.SubResourceWriter { return c.Client.Status() }
