// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package cli

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	plugin "github.com/spawnery/spawnery-operator/internal/cli"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
)

const awake = v1alpha1.AnnotationAwakePrefix

func (n actionNetwork) survival(ctx context.Context) *v1alpha1.ServerGroup {
	GinkgoHelper()
	group := &v1alpha1.ServerGroup{ObjectMeta: n.meta("survival")}
	Expect(env.Client.Get(ctx, client.ObjectKeyFromObject(group), group)).To(Succeed())
	return group
}

func (n actionNetwork) patch(ctx context.Context, object client.Object, patch string) {
	GinkgoHelper()
	Expect(env.Client.Patch(ctx, object, client.RawPatch(types.MergePatchType, []byte(patch)))).To(Succeed())
}

// observeWorlds writes the status of a manager that has seen the spec. An old one writes no states.
func (n actionNetwork) observeWorlds(ctx context.Context, states ...v1alpha1.WorldState) {
	GinkgoHelper()
	group := n.survival(ctx)
	group.Status = v1alpha1.ServerGroupStatus{
		ObservedGeneration: &group.Generation, Conditions: []metav1.Condition{statusCondition(v1alpha1.ConditionAccepted, v1alpha1.ReasonAccepted, "accepted")},
	}
	for i, state := range states {
		group.Status.Worlds = append(group.Status.Worlds, v1alpha1.WorldStatus{Ordinal: new(int32(i)), State: state})
	}
	Expect(env.Client.Status().Update(ctx, group)).To(Succeed())
}

func (n actionNetwork) waitForStopped(ctx context.Context, ordinals ...int32) {
	GinkgoHelper()
	Eventually(func() []int32 { return n.survival(ctx).Spec.StoppedOrdinals }, actionTimeout).Should(HaveExactElements(ordinals))
}

var _ = Describe("wake, stop and start", func() {
	const asleep, stopped = v1alpha1.WorldAsleep, v1alpha1.WorldStopped
	var n actionNetwork
	BeforeEach(func(ctx SpecContext) {
		n = newActionNetwork(ctx, env.Namespace(GinkgoTB()))
		n.addNetwork(ctx)
		n.patch(ctx, n.survival(ctx), `{"spec":{"replicas":3,"sleep":{"afterSeconds":60},"stoppedOrdinals":[2]}}`)
		n.observeWorlds(ctx, asleep, asleep, stopped)
	})

	It("explain each refusal, also in the commands that need a server", func(ctx SpecContext) {
		n.addServer(ctx, "hub", "hub-a", 0)
		for _, row := range [][]string{
			{"hub is an Ephemeral group", "wake", "hub"},
			{"hub is an Ephemeral group", "stop", "hub-a"},
			{"name one of its worlds", "stop", "survival"},
			{"spec.replicas of survival is 3, and must be at least 4", "start", "survival-3"},
			{"a stopped world cannot be woken", "wake", "survival-2"},
			{"one second to seven days", "wake", "survival-0", "--for", "8d"},
			{`--for is "soon"`, "wake", "survival-0", "--for", "soon"},
			{"survival-0 is asleep, so it has no server; to wake it", "exec", "survival-0", "--", "list"},
			{"survival-0 is asleep", "console", "survival-0"},
			{"survival-0 is asleep", "logs", "survival-0"},
			{"its last pod is gone", "logs", "survival-0"},
			{"it has been removed, and its log is gone", "logs", "hub-zz9z"},
			{"it has been removed, and its log is gone", "logs", "server/hub-zz9z"},
			{"select another namespace", "logs", "other-zz9z"},
			{"survival-0 is asleep", "restart", "survival-0"},
			{"survival-2 is stopped, so it has no server; to start it", "drain", "survival-2"},
			{"survival-2 is stopped", "send", "Ada", "survival-2"},
			{"found no running proxy", "send", "Ada", "survival-0"},
		} {
			Expect(n.refusal(ctx, "admin", row[1:]...)).To(ContainSubstring(row[0]))
		}
		for _, args := range [][]string{{"wake", "survival"}, {"stop", "survival-0"}, {"start", "survival-2"}} {
			Expect(n.refusal(ctx, "booster", args...)).To(MatchRegexp("cannot patch.*ClusterRole spawnery-admin"))
		}
		n.patch(ctx, n.survival(ctx), `{"spec":{"sleep":null}}`)
		Expect(n.refusal(ctx, "admin", "wake", "survival-0")).To(ContainSubstring("survival has no spec.sleep"))
		Expect(n.survival(ctx).Annotations).To(BeEmpty())
	})

	It("warn of a lost world and continue, and acknowledge-loss ends with the loss", func(ctx SpecContext) {
		setLosses := func(ordinals ...int32) {
			group := n.survival(ctx)
			group.Status.Integrity = v1alpha1.WorldIntegrity{GroupUID: string(group.UID)}
			for _, ordinal := range ordinals {
				group.Status.Integrity.Losses = append(group.Status.Integrity.Losses, v1alpha1.WorldLoss{Ordinal: &ordinal, Reason: v1alpha1.ReasonClaimLost, Time: metav1.Unix(100, 0)})
			}
			Expect(env.Client.Status().Update(ctx, group)).To(Succeed())
		}
		acknowledged := func() string { return n.survival(ctx).Annotations[v1alpha1.AnnotationAcknowledgeLoss] }
		setLosses(1, 2)
		var said bytes.Buffer
		args := []string{"start", "survival-2", "--wait=false", "--kubeconfig", kubeconfig, "-n", n.namespace}
		Expect(plugin.Run(ctx, args, genericiooptions.IOStreams{Out: &said, ErrOut: &said})).To(Succeed())
		Expect(said.String()).To(MatchRegexp("Warning: the world of survival-2 is lost.* restore.* acknowledge-loss.*\nsurvival-2 is no longer stopped"))
		n.observeWorlds(ctx, asleep, asleep, asleep)
		setLosses(1, 2)

		Expect(n.refusal(ctx, "booster", "acknowledge-loss", "survival-1")).To(ContainSubstring("ClusterRole spawnery-admin"))
		Expect(n.as(ctx, "admin", "acknowledge-loss", "survival-0")).To(HavePrefix("No loss is reported for survival-0"))
		Expect(n.as(ctx, "admin", "acknowledge-loss", "survival-1", "--wait=false")).To(HavePrefix("Acknowledged the loss of survival-1."))
		Expect(acknowledged()).To(Equal("1@100"))
		var command errgroup.Group
		command.Go(func() error {
			_, err := spawnery(ctx, n.namespace, "acknowledge-loss", "survival")
			return err
		})
		Eventually(acknowledged, actionTimeout).Should(Equal("1@100,2@100"))
		setLosses()
		Expect(command.Wait()).To(Succeed())
	})

	It("let the other commands name a world without a Server", func(ctx SpecContext) {
		Expect(spawnery(ctx, n.namespace, "__complete", "stop", "surv")).To(HavePrefix("survival-0\nsurvival-1\nsurvival-2\n:"))
		Expect(n.as(ctx, "viewer", "why", "survival-0")).To(HavePrefix("World survival-0: Asleep"))
		Expect(n.as(ctx, "admin", "backup", "survival-2", "--secret", "backups", "--wait=false")).To(HaveSuffix(" of survival-2.\n"))
		Expect(n.as(ctx, "admin", "restart", "survival")).To(ContainSubstring("Skipping 3 sleeping or stopped worlds"))
	})

	It("wake a world until it is ready, prune expired requests, and end the request", func(ctx SpecContext) {
		n.patch(ctx, n.survival(ctx), fmt.Sprintf(`{"metadata":{"annotations":{%q:%q,"built":%[2]q}}}`, awake+"survival-1", "2020-01-01T00:00:00Z"))
		start := time.Now()
		result := n.start(ctx, "wake", "survival-0", "--for", "2h")
		Eventually(func() map[string]string { return n.survival(ctx).Annotations }, actionTimeout).Should(HaveKey(awake + "survival-0"))
		group := n.survival(ctx)
		Expect(group.Annotations).To(And(HaveLen(2), HaveKey("built")))
		Expect(worlds.RequestedUntil(cluster.World{Group: group})).To(BeTemporally(">=", start.Add(2*time.Hour)))
		Expect(group.ManagedFields).NotTo(ContainElement(HaveField("Manager", HavePrefix("kubectl"))), "Flux would remove the annotation")
		n.addServer(ctx, "survival", "survival-0", 0)
		n.observeWorlds(ctx, v1alpha1.WorldAwake, asleep, stopped)
		Eventually(result, actionTimeout).Should(Receive(HaveSuffix("survival-0 is ready.\n")))

		Expect(n.as(ctx, "admin", "wake", "survival", "--wait=false")).To(HaveSuffix("Skipped 1 stopped world.\n"))
		Expect(n.as(ctx, "admin", "wake", "survival-1", "--end")).To(HavePrefix("Ended 1 request."))
		Expect(n.survival(ctx).Annotations).To(And(HaveLen(2), HaveKey(awake+"survival-0")))
		Expect(n.as(ctx, "admin", "wake", "survival", "--end")).To(HavePrefix("Ended 1 request."))
		Expect(n.as(ctx, "admin", "wake", "survival", "--end")).To(HavePrefix("No request"))
	})

	It("ask before players are disconnected, or many worlds start", func(ctx SpecContext) {
		n.addServer(ctx, "survival", "survival-0", 3)
		Expect(n.refusal(ctx, "admin", "stop", "survival-0")).To(HaveSuffix("Nothing was changed; add --yes to continue anyway"))
		n.waitForStopped(ctx, 2)
		n.addServer(ctx, "hub", "hub-a", 0)
		out, err := n.as(ctx, "admin", "stop", "survival-0", "--timeout", "50ms")
		Expect(out).To(HavePrefix("Stopping survival-0. 3 players will be moved"))
		Expect(err).To(MatchError(ContainSubstring("the stop of survival-0 starts when the manager responds")))

		n.patch(ctx, n.survival(ctx), `{"spec":{"replicas":11,"stoppedOrdinals":null}}`)
		n.observeWorlds(ctx, slices.Repeat([]v1alpha1.WorldState{asleep}, 11)...)
		Expect(n.refusal(ctx, "admin", "wake", "survival")).To(HavePrefix("This starts 11 worlds"))
	})

	It("stop and start a world, and wait for the manager", func(ctx SpecContext) {
		result := n.start(ctx, "stop", "survival-1")
		n.waitForStopped(ctx, 1, 2)
		n.observeWorlds(ctx, asleep, stopped, stopped)
		Eventually(result, actionTimeout).Should(Receive(HaveSuffix("survival-1 is stopped.\n")))
		Expect(n.as(ctx, "admin", "stop", "survival-1")).To(Equal("survival-1 is stopped.\n"))

		result = n.start(ctx, "start", "survival-2")
		n.waitForStopped(ctx, 1)
		n.observeWorlds(ctx, asleep, stopped, asleep)
		Eventually(result, actionTimeout).Should(Receive(ContainSubstring("survival-2 is asleep")))
	})

	It("warn that a GitOps tool may undo the change", func(ctx SpecContext) {
		n.patch(ctx, n.survival(ctx), `{"metadata":{"labels":{"kustomize.toolkit.fluxcd.io/name":"games"}}}`)
		var notes bytes.Buffer
		args := []string{"start", "survival-2", "--wait=false", "--kubeconfig", kubeconfig, "-n", n.namespace}
		Expect(plugin.Run(ctx, args, genericiooptions.IOStreams{Out: GinkgoWriter, ErrOut: &notes})).To(Succeed())
		Expect(notes.String()).To(HavePrefix("Warning: a GitOps tool or Helm tracks survival"))
	})

	It("lose no concurrent edit", func(ctx SpecContext) {
		n.patch(ctx, n.survival(ctx), `{"spec":{"replicas":6}}`)
		var edits errgroup.Group
		for ordinal := range int32(6) {
			world, act := cluster.World{Group: n.survival(ctx), Ordinal: ordinal}, worlds.Stop
			if world.IsStopped() {
				act = worlds.Start
			}
			edits.Go(func() error {
				_, err := act(ctx, env.Client, world)
				return err
			})
		}
		Expect(edits.Wait()).To(Succeed())
		n.waitForStopped(ctx, 0, 1, 3, 4, 5)
	})
})
