// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"google.golang.org/protobuf/types/known/timestamppb"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
)

// fakeProxies acts as the proxies of the ProxyGroup "front". It calls the manager's sessions.Store
// directly, without gRPC.
type fakeProxies struct {
	api      *apiServer
	clock    clock.PassiveClock
	store    *sessions.Store
	sessions map[types.UID]*sessions.ProxySession
	// loginOrigins is sent by the method report. It counts the logins that came from addresses inside
	// the cluster.
	loginOrigins *agentv1alpha1.LoginOrigins
}

// open opens a session for a proxy that need not have a pod. It announces the required capabilities, and further ones.
func (p *fakeProxies) open(name string, uid types.UID, further ...string) *sessions.ProxySession {
	return p.openAs(name, uid, &agentv1alpha1.Hello{Version: podRelease, Capabilities: append(agentv1alpha1.RequiredProxyCapabilities(), further...)})
}

func (p *fakeProxies) openAs(name string, uid types.UID, hello *agentv1alpha1.Hello) *sessions.ProxySession {
	return p.store.OpenProxy(sessions.ProxyPod{UID: uid, Pod: p.api.key(name), Group: "front", Network: "production"}, hello)
}

// connect opens a new session for a pod, as open does.
func (p *fakeProxies) connect(pod string, further ...string) {
	GinkgoHelper()
	uid := read[corev1.Pod](p.api, pod).UID
	p.sessions[uid] = p.open(pod, uid, further...)
}

// session returns a pod's session, or nil if it has not connected.
func (p *fakeProxies) session(pod string) *sessions.ProxySession {
	GinkgoHelper()
	return p.sessions[read[corev1.Pod](p.api, pod).UID]
}

// send sends a report that was sampled now, and opens the session if necessary.
func (p *fakeProxies) send(pod string, report *agentv1alpha1.ProxyReport) {
	GinkgoHelper()
	if p.session(pod) == nil {
		p.connect(pod)
	}
	report.SampledAt = timestamppb.New(p.clock.Now())
	Expect(p.session(pod).Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_Report{Report: report}})).To(Succeed())
}

// report sends a report with the given player count.
func (p *fakeProxies) report(pod string, players int) {
	GinkgoHelper()
	p.send(pod, &agentv1alpha1.ProxyReport{Roster: newRoster(players), LoginOrigins: p.loginOrigins})
}

// reportSynced is like report, but the proxy also confirms that it has the current list of servers
// (DirectoryRevision).
func (p *fakeProxies) reportSynced(pod string, players int) {
	GinkgoHelper()
	p.report(pod, players)
	p.store.SetDirectory(p.api.key("production"), sessions.Directory{})
	p.takeOrders(pod)
	p.send(pod, &agentv1alpha1.ProxyReport{Roster: newRoster(players), DirectoryRevision: 1 << 60})
}

// reportRoster makes the first proxy report this list of players.
func (p *fakeProxies) reportRoster(roster ...*agentv1alpha1.RosterEntry) {
	GinkgoHelper()
	pod := reader{p.api}.proxyNames()[0]
	p.report(pod, 0)
	p.send(pod, &agentv1alpha1.ProxyReport{Roster: roster})
}

// reportMoveProgress sends a proxy's progress in moving players off a server.
func (p *fakeProxies) reportMoveProgress(pod string, progress *agentv1alpha1.MoveProgress) {
	GinkgoHelper()
	p.send(pod, &agentv1alpha1.ProxyReport{Moves: []*agentv1alpha1.MoveProgress{progress}})
}

// reportConfigProblems sends the problems that a proxy found in its ConfigMaps.
func (p *fakeProxies) reportConfigProblems(pod string, problems ...*agentv1alpha1.ConfigProblem) {
	GinkgoHelper()
	p.send(pod, &agentv1alpha1.ProxyReport{ConfigProblems: problems})
}

// takeOrders returns the messages that the manager sent to a proxy since the last call.
func (p *fakeProxies) takeOrders(pod string) []*agentv1alpha1.ProxyOrder {
	GinkgoHelper()
	session := p.session(pod)
	var all []*agentv1alpha1.ProxyOrder
	for {
		ctx, cancel := context.WithTimeout(p.api.ctx, 100*time.Millisecond)
		order, err := session.Next(ctx)
		cancel()
		if err != nil {
			return all
		}
		all = append(all, order)
	}
}

// lastSettings calls takeOrders and returns the last ProxySettings message, or nil if there is
// none.
func (p *fakeProxies) lastSettings(pod string) *agentv1alpha1.ProxySettings {
	var last *agentv1alpha1.ProxySettings
	for _, order := range p.takeOrders(pod) {
		if settings := order.GetSettings(); settings != nil {
			last = settings
		}
	}
	return last
}

func newRoster(players int) []*agentv1alpha1.RosterEntry {
	roster := make([]*agentv1alpha1.RosterEntry, players)
	for i := range roster {
		roster[i] = &agentv1alpha1.RosterEntry{}
	}
	return roster
}
