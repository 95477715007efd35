// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

const (
	// crashDeadlineSeconds is three real seconds.
	crashDeadlineSeconds = 3 * clockSpeed
	// longerThanATrial is the retention, so that a trial fails if a world waits for it.
	longerThanATrial = 24 * time.Hour
	crashStepCount   = 6
	crashPolling     = 250 * time.Millisecond
)

// crashTrial is a trial whose games crash, freeze and stop.
type crashTrial struct {
	*trial
	// goodBuild is the image tag to which an undo returns.
	goodBuild int
}

func newCrashTrial(seed uint64) *trial {
	t := newTrial(seed, false)
	t.games = &games{}
	return t
}

// incidents are the steps that a world must recover from.
func (c *crashTrial) incidents() []func() {
	return []func(){
		func() { c.exitThreeTimes(0) },
		func() { c.exitThreeTimes(1) },
		func() { c.strike(func(r *gameRun) { r.enter(gameFrozen, c.clock.Now()) }) },
		c.failDownload,
		func() { c.deployBadBuild(buildExits) },
		func() { c.deployBadBuild(buildCrashes) },
		func() { c.deployBadBuild(buildHangs) },
	}
}

// run begins with an incident that the seed selects, so that consecutive seeds cover each one alone.
func (c *crashTrial) run() {
	c.install()
	createNetwork(c.trial)
	group := &v1alpha1.ServerGroup{ObjectMeta: c.user.objectMeta(groupName), Spec: persistentSpec(1+c.random.Int32N(2), resource.MustParse("1Gi"), fixedClass)}
	group.Spec.StartupDeadlineSeconds, group.Spec.FailedRetentionSeconds = crashDeadlineSeconds, new(int32(longerThanATrial.Seconds()))
	c.Expect(c.userClient.Create(c.ctx, group)).To(Succeed())
	c.startManager()
	c.expectRecovery()

	steps := c.incidents()
	steps[c.seed%uint64(len(steps))]()
	c.expectRecovery()

	steps = append(steps, c.undo, c.deployGoodBuild, c.editOutsidePod, c.allowSleep, c.allowSleep, c.wakeAll, c.restartManager, c.restartManager)
	for range crashStepCount {
		steps[c.random.IntN(len(steps))]()
		c.wait(time.Duration(c.random.IntN(20)) * time.Second)
	}
	c.expectRecovery()
}

// wait lets time pass on the fast clock.
func (c *crashTrial) wait(length time.Duration) { c.waitUntil(length, func() bool { return false }) }

func (c *crashTrial) waitUntil(limit time.Duration, done func() bool) {
	for end := c.clock.Now().Add(limit); c.clock.Now().Before(end) && c.ctx.Err() == nil && !done(); sleep(c.ctx, crashPolling) {
		c.triggerReconcile()
	}
}

// gameOf returns the game of a Server, or nil.
func (c *crashTrial) gameOf(server *v1alpha1.Server) *crashingGame {
	value, _ := c.games.byPod.Load(server.Status.PodUID)
	found, _ := value.(*crashingGame)
	return found
}

// inService reports whether the proxies would send players to a run that accepts them.
func inService(server *v1alpha1.Server, run gameRun) bool {
	return ptr.Deref(server.Status.Registered, false) && server.DeletionTimestamp == nil &&
		run.state == gamePlaying && run.restarts == server.Status.ReadyRestartCount
}

// strike applies an incident to the games that are in service. It waits briefly for one.
func (c *crashTrial) strike(incident func(*gameRun)) {
	struck := false
	c.waitUntil(2*(restartDelay+loadTime), func() bool {
		for _, server := range c.user.listServers() {
			if g := c.gameOf(&server); g != nil {
				g.update(func(r *gameRun) {
					if inService(&server, *r) {
						incident(r)
						struck = true
						c.counters.increment(gamesStruck)
					}
				})
			}
		}
		return struck
	})
}

func (c *crashTrial) exitThreeTimes(code int32) {
	for range 3 {
		c.strike(func(r *gameRun) { r.exit(code, c.clock.Now()) })
	}
}

func (c *crashTrial) failDownload() {
	c.user.record(nil, "the download begins to fail")
	c.games.downloadFails.Store(true)
	c.strike(func(r *gameRun) { r.exit(0, c.clock.Now()) })
	c.wait(time.Minute)
	c.games.downloadFails.Store(false)
}

func (c *crashTrial) deploy(build string) {
	c.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Image = imagePrefix + build }, "apply build %s", build)
}

func (c *crashTrial) deployBadBuild(build string) {
	c.deploy(build)
	c.wait(time.Duration(20+c.random.IntN(crashDeadlineSeconds)) * time.Second)
}

func (c *crashTrial) deployGoodBuild() {
	c.goodBuild++
	c.undo()
}

// undo is no edit if the group has the good build, and then resets no count of failures.
func (c *crashTrial) undo() { c.deploy(strconv.Itoa(c.goodBuild)) }

func (c *crashTrial) editOutsidePod() {
	c.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.StartupDeadlineSeconds += 10 }, "raise the startup deadline")
}

func (c *crashTrial) allowSleep() {
	c.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Sleep.AfterSeconds, g.Annotations = 10, nil }, "let the worlds sleep")
}

func (c *crashTrial) wakeAll() {
	c.user.editGroup(func(g *v1alpha1.ServerGroup) {
		for ordinal := range *g.Spec.Replicas {
			keepAwake(g, ordinal, c.clock.Now().Add(clockSpeed*timeout))
		}
	}, "request all worlds")
}

func (c *crashTrial) restartManager() {
	c.stopManager()
	c.startManager()
}

// expectRecovery restores the good build, and waits until each world is in service with it.
func (c *crashTrial) expectRecovery() {
	c.undo()
	c.wakeAll()
	c.eventually(func() error {
		c.triggerReconcile()
		var group v1alpha1.ServerGroup
		if err := c.userClient.Get(c.ctx, c.user.key(groupName), &group); err != nil {
			return err
		}
		if hasGivenUp(&group) {
			c.counters.increment(groupsGaveUp)
			return nil
		}
		return c.checkService(&group)
	}).WithPolling(crashPolling).Should(Succeed())
}

// hasGivenUp reports whether the status says that six starts have failed under the current spec.
func hasGivenUp(group *v1alpha1.ServerGroup) bool {
	return ptr.Deref(group.Status.ObservedGeneration, 0) == group.Generation && ptr.Deref(group.Status.ConsecutiveFailures, 0) >= 6 &&
		apimeta.IsStatusConditionTrue(group.Status.Conditions, v1alpha1.ConditionDegraded)
}

// checkService takes the only manual step that is allowed: it ends a hung first start, if the status
// names that command.
func (c *crashTrial) checkService(group *v1alpha1.ServerGroup) error {
	blocked := ptr.Deref(apimeta.FindStatusCondition(group.Status.Conditions, v1alpha1.ConditionStartBlocked), metav1.Condition{})
	missing, states := *group.Spec.Replicas, &strings.Builder{}
	for _, server := range c.user.listServers() {
		fmt.Fprintf(states, "\n%s: %s, %+v", server.Name, server.Status.Phase, apimeta.FindStatusCondition(server.Status.Conditions, v1alpha1.ConditionReady))
		switch g := c.gameOf(&server); {
		case g == nil:
		case g.build == buildHangs && strings.Contains(blocked.Message, "kubectl delete server "+server.Name):
			c.user.delete("Server", &server, metav1.DeletePropagationBackground)
			c.counters.increment(hungStartsEnded)
		case imagePrefix+g.build == group.Spec.Image && inService(&server, g.current()):
			missing--
		}
	}
	if missing > 0 {
		return fmt.Errorf("%d worlds are not in service with the good build:%s\n%+v", missing, states, group.Status.Conditions)
	}
	return nil
}
