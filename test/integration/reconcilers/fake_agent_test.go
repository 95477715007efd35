// SPDX-License-Identifier: Apache-2.0

package reconcilers

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"google.golang.org/protobuf/types/known/timestamppb"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
)

// These helpers act as a server's agent. They call the manager's sessions.Store directly, without
// gRPC.

// reportPlayers sends an agent report of a ready game with the given player count.
func (f *fixture) reportPlayers(name string, players int32) {
	GinkgoHelper()
	f.sendReport(name, &agentv1alpha1.ServerReport{
		GameState:  agentv1alpha1.GameState_GAME_STATE_READY,
		Forwarding: agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE, Online: players, Slots: 50, JoinsOpen: true,
	})
}

func (f *fixture) sendReport(name string, report *agentv1alpha1.ServerReport) {
	GinkgoHelper()
	f.sendReportSampledAt(name, report, f.clock.Now())
}

// sendReportSampledAt sends a report from a server's agent, and opens the session if necessary.
func (f *fixture) sendReportSampledAt(name string, report *agentv1alpha1.ServerReport, sampled time.Time) {
	GinkgoHelper()
	server := get[v1alpha1.Server](name)
	uid := types.UID(server.Status.PodUID)
	if f.agents[uid] == nil {
		f.agents[uid] = f.store.OpenServer(sessions.ServerPod{
			UID: uid, Server: client.ObjectKeyFromObject(server), Group: server.Spec.GroupRef.Name, Network: "production",
		}, &agentv1alpha1.Hello{Version: podRelease})
	}
	report.SampledAt = timestamppb.New(sampled)
	Expect(f.agents[uid].Receive(&agentv1alpha1.ServerMessage{
		Message: &agentv1alpha1.ServerMessage_Report{Report: report},
	})).To(Succeed())
}

// confirmSave waits for the order to save the world and confirms it.
func (f *fixture) confirmSave(name string) {
	GinkgoHelper()
	session := f.agents[types.UID(f.serverStatus(name).PodUID)]
	for {
		ctx, cancel := context.WithTimeout(f.ctx, time.Minute)
		order, err := session.Next(ctx)
		cancel()
		Expect(err).NotTo(HaveOccurred(), "the agent received no order to save")
		if save := order.GetSave(); save != nil {
			Expect(session.Receive(&agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_SaveResult{
				SaveResult: &agentv1alpha1.SaveResult{Id: save.GetId()},
			}})).To(Succeed())
			return
		}
	}
}

// startServer creates and runs a Server's pod, reports the player count, and expects the phase
// Ready.
func (f *fixture) startServer(name string, players int32) {
	GinkgoHelper()
	f.reconcileUntilStable(serverKind, name)
	f.runPod(name)
	f.reconcileUntilStable(serverKind, name)
	f.reportPlayers(name, players)
	f.reconcileUntilStable(serverKind, name)
	Expect(f.serverStatus(name).Phase).To(Equal(v1alpha1.ServerReady))
}
