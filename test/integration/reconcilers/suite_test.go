// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"testing"

	"github.com/go-logr/logr"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/spawnery/spawnery-operator/internal/testing/suite"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// coreRules marks the specs that make test-rules runs: sizing, boosts, pins, claims, the failure clock
// and the audit of permissions.
var coreRules = Label("rules")

// auditNothing saves the API server work, because no spec reads the audit log.
const auditNothing = "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None}]\n"

var (
	// env is the API server that all specs of this process share.
	env *testenv.Env
	// reads caches the reads from env.
	reads *readCache
	// f is the fixture of the running spec.
	f *fixture
)

func TestReconcilers(t *testing.T) { suite.Run(t, "Reconcilers") }

var _ = BeforeSuite(func(ctx SpecContext) {
	ctrl.SetLogger(logr.Discard())
	env = testenv.StartAuditing(GinkgoTB(), auditNothing, testenv.Path(GinkgoTB(), "config/crd/bases"))
	reads = cacheReads(env)
	for name, address := range map[string]string{node1: "203.0.113.7", node2: "203.0.113.8"} {
		node := &corev1.Node{Name: name, Labels: map[string]string{"pool": "games"}}
		Expect(env.Client.Create(ctx, node)).To(Succeed())
		// The API server taints a new node as not ready, and no node controller runs here to remove
		// the taint.
		node.Spec.Taints = nil
		Expect(env.Client.Update(ctx, node)).To(Succeed())
		node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeExternalIP, Address: address}}
		Expect(env.Client.Status().Update(ctx, node)).To(Succeed())
	}
})

var _ = BeforeEach(func() {
	reads.clear()
	f = newFixture(env)
})
