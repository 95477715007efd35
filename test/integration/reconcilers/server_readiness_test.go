// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"slices"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var _ = Describe("The Server reconciler", Label("server"), func() {
	It("reports a failure of the prepare container", func() {
		f.createPersistentGroup()
		f.reconcileUntilStable(serverKind, "survival-0")
		f.terminateContainer("survival-0", initContainers, naming.ContainerPrepare, corev1.ContainerStateTerminated{
			ExitCode: 1, Message: "server.properties: enable-rcon is not yours to set",
		})
		Expect(f.get.serverCondition("survival-0", "Ready")).To(Equal(
			"False PrepareFailed: Preparing the game failed: server.properties: enable-rcon is not yours to set"))
		Expect(f.get.serverStatus("survival-0").Phase).To(Equal(v1alpha1.ServerFailed))
	})

	// The ConfigMap volume is optional, so that the init container "prepare" runs and reports the
	// missing ConfigMap. With a required volume, the pod would only stay Pending.
	It("reports a configOverlay whose ConfigMap is missing", func() {
		group := newPersistentGroup(1)
		group.Name = "tuned"
		group.Spec.ConfigOverlay = []v1alpha1.ConfigOverlay{{
			ConfigMap: v1alpha1.LocalReference{Name: "tuning"},
			Items:     []v1alpha1.ConfigOverlayItem{{Key: "spigot.yml", Path: "spigot.yml"}},
		}}
		f.createNetworkWith(group)
		f.reconcileUntilStable(serverKind, "tuned-0")
		volumes := get[corev1.Pod]("tuned-0").Spec.Volumes
		index := slices.IndexFunc(volumes, func(v corev1.Volume) bool { return v.ConfigMap != nil && v.ConfigMap.Name == "tuning" })
		Expect(index).To(BeNumerically(">=", 0))
		Expect(volumes[index].ConfigMap.Optional).To(HaveValue(BeTrue()))
		const message = "the ConfigMap tuning does not exist or is empty: create it, because spec.configOverlay reads spigot.yml from its key spigot.yml"
		f.terminateContainer("tuned-0", initContainers, naming.ContainerPrepare, corev1.ContainerStateTerminated{ExitCode: 1, Message: message})
		Expect(f.get.serverCondition("tuned-0", "Ready")).To(Equal("False PrepareFailed: Preparing the game failed: " + message))
	})

	It("reports a game that ran out of memory", func() {
		f.startSurvival(0)
		f.terminateContainer("survival-0", mainContainers, naming.ContainerServer, corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"})
		Expect(f.get.serverCondition("survival-0", "Ready")).To(And(
			HavePrefix("False OutOfMemory"), ContainSubstring("resources.limits")))
		Expect(f.get.serverStatus("survival-0").Phase).To(Equal(v1alpha1.ServerFailed))
	})

	It("fails a server that does not recover in five minutes", func() {
		f.startSurvival(0)
		loseReadiness("survival-0")
		Expect(f.get.serverCondition("survival-0", "Ready")).To(HavePrefix("False GameNotReady"))
		f.clock.Step(5*time.Minute - time.Second)
		loseReadiness("survival-0")
		Expect(f.get.serverStatus("survival-0").Phase).To(Equal(v1alpha1.ServerStarting))
		f.clock.Step(time.Second)
		loseReadiness("survival-0")
		Expect(f.get.serverCondition("survival-0", "Ready")).To(HavePrefix("False RecoveryTimeout"))
	})

	It("fails an ephemeral server that loses readiness three times", func() {
		name := f.startEmptyHub(1)[0]
		for range 2 {
			loseReadiness(name)
			f.reportAndReconcile(name, 0)
			Expect(f.get.serverStatus(name).Phase).To(Equal(v1alpha1.ServerReady))
		}
		loseReadiness(name)
		Expect(f.get.serverCondition(name, "Ready")).To(HavePrefix("False Flapping"))
	})

	It("fails a server whose game does not respond for five minutes", func() {
		f.startSurvival(0)
		reportHung := func() {
			f.agents.send("survival-0", &agentv1alpha1.ServerReport{GameState: agentv1alpha1.GameState_GAME_STATE_NOT_ANSWERING})
			f.reconcileUntilStable(serverKind, "survival-0")
		}
		reportHung()
		f.clock.Step(5*time.Minute - time.Second)
		reportHung()
		Expect(f.get.serverStatus("survival-0").Phase).To(Equal(v1alpha1.ServerReady), "the game may still recover")
		f.clock.Step(time.Second)
		reportHung()
		Expect(f.get.serverCondition("survival-0", "Ready")).To(HavePrefix("False Unresponsive"))
	})

	It("reports a retirement and its cancellation", func() {
		f.startSurvival(1)
		editAndReconcile("survival-0", func(s *v1alpha1.Server) { s.Spec.RetireReason = v1alpha1.RetireRequested })
		Expect(f.get.serverCondition("survival-0", "Ready")).To(HavePrefix("False Retiring: The server accepts no new players (Requested)"))
		Expect(f.get.serverStatus("survival-0").Registered).To(HaveValue(BeFalse()))
		editAndReconcile("survival-0", func(s *v1alpha1.Server) { s.Spec.RetireReason = v1alpha1.RetireNone })
		Expect(f.get.serverStatus("survival-0").Phase).To(Equal(v1alpha1.ServerReady), "the retirement was cancelled")
	})
})

// loseReadiness reports the game of survival-0 as not ready and reconciles the Server.
func loseReadiness(name string) {
	GinkgoHelper()
	f.agents.send(name, &agentv1alpha1.ServerReport{GameState: agentv1alpha1.GameState_GAME_STATE_STARTING})
	f.reconcileUntilStable(serverKind, name)
}
