// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

var _ = Describe("The version of a world", Label("servergroup", "joinable"), func() {
	const world, downgrade = "survival-0", "26.1.2-to-1.21.4"
	envFor := func(version string) []v1alpha1.EnvVar { return []v1alpha1.EnvVar{{Name: "VERSION", Value: &version}} }
	groupWith := func(version string) *v1alpha1.ServerGroup {
		group := newPersistentGroup(1)
		group.Spec.Env = envFor(version)
		return group
	}
	confirm := func(key, value string) {
		GinkgoHelper()
		editAndReconcile("survival", func(g *v1alpha1.ServerGroup) { metav1.SetMetaDataAnnotation(&g.ObjectMeta, key, value) })
	}
	holds := func(change preflight.VersionChange) bool {
		GinkgoHelper()
		f.reconcileUntilStable(serverKind, world)
		spec := podspec.SpecOf(get[corev1.Pod](world))
		return preflight.Check(preflight.Facts{
			Next: preflight.Asked(spec), World: preflight.World{Version: change.From}, Unadmitted: spec.Safeguard.Unadmitted, Confirmed: spec.Safeguard.Confirmed,
		}).Hold.Found()
	}

	It("keeps a running world from a downgrade until the owner confirms it", func() {
		f.createNetworkWith(groupWith("26.1.2"))
		f.startServer(world, 0)
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Env = envFor("1.21.4") })
		confirm(v1alpha1.AnnotationConfirmVersion, "1.21.4")
		Expect(f.get.terminatingServers()).To(BeEmpty())
		Expect(f.get.groupCondition("survival", "Progressing")).To(MatchRegexp("^True VersionHeld: .*spawnery restore .*confirm-downgrade=" + downgrade + "$"))
		confirm(v1alpha1.AnnotationConfirmDowngrade, downgrade)
		Expect(f.get.terminatingServers()).To(ConsistOf(world))
	})

	It("needs no confirmation on a restored claim", func() {
		f.createNetworkWith(groupWith("26.1.2"))
		f.startServer(world, 0)
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Env = envFor("1.21.4") })
		f.foreign.createClaim("restored", "survival")
		f.assignClaims("survival", map[int32]string{0: "restored"})
		Expect(f.get.terminatingServers()).To(ConsistOf(world))
	})

	DescribeTable("makes a new group wait without failing, until the owner confirms",
		func(text, key, value string) {
			// A pod of 0.8.0 holds a version with this code.
			const exitVersionHeld = 3
			change := preflight.ParseHold(exitVersionHeld, text).VersionChange
			f.createNetworkWith(groupWith(change.To))
			Expect(holds(change)).To(BeTrue())
			f.terminateContainer(world, initContainers, naming.ContainerPrepare, corev1.ContainerStateTerminated{ExitCode: exitVersionHeld, Message: text})
			f.reconcileAfter(time.Hour, serverKind, world)
			f.reconcileAll()
			Expect(f.get.serverStatus(world).Phase).To(Equal(v1alpha1.ServerPending))
			Expect(observe.StartIsHeld(get[v1alpha1.Server](world))).To(BeTrue())
			Expect(f.get.consecutiveFailures()).To(BeZero())
			Expect(f.get.groupCondition("survival", "StartBlocked")).To(And(HavePrefix("True VersionHeld"), HaveSuffix(key+"="+value)))

			confirm(key, value)
			Expect(f.get.terminatingServers()).To(ConsistOf(world))
			f.reconcileUntilStable(serverKind, world)
			f.removeServerPod(world)
			f.reconcileUntilStable(serverGroupKind, "survival")
			Expect(holds(change)).To(BeFalse())
		},
		Entry("a downgrade", downgrade, v1alpha1.AnnotationConfirmDowngrade, downgrade),
		Entry("a version that no proxy admits", "26.1.2-to-99.1", v1alpha1.AnnotationConfirmVersion, "99.1"),
	)

	It("stays held if the group and its Server are lost, and the pod is not", func() {
		f.createNetworkWith(groupWith("26.1.2"))
		f.startServer(world, 0)
		edit(world, func(p *corev1.Pod) { p.OwnerReferences = nil })
		f.forceDelete(get[v1alpha1.Server](world))
		f.delete(get[v1alpha1.ServerGroup]("survival"))
		f.restartManager()
		f.createGroup(groupWith("99.1"))
		Expect(f.get.groupCondition("survival", "Progressing")).To(MatchRegexp(`^True VersionHeld: .*starting with 26\.1\.2`))
	})
})
