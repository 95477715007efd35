// SPDX-License-Identifier: Apache-2.0

// Package admission checks that a real API server admits the objects that package podspec builds,
// in a namespace that enforces the restricted Pod Security level.
package admission

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/testing/suite"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

const namespace = "minecraft"

var (
	ctx = context.Background()
	env *testenv.Env
)

func TestAdmission(t *testing.T) { suite.Run(t, "Admission") }

var _ = BeforeSuite(func() {
	env = testenv.Start(GinkgoTB())
	create(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{
		Name:   namespace,
		Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"},
	}})
	create(&schedulingv1.PriorityClass{ObjectMeta: metav1.ObjectMeta{Name: "worlds"}})
	for _, account := range podspec.BuildServiceAccounts(namespace) {
		create(account)
	}
	create(podspec.BuildChannelConfig(namespace, podspec.Channel{Endpoint: "manager.test:9443"}))
	create(podspec.BuildForwardingSecret(namespace, "production", []byte("not-so-secret")))

	// Admission refuses a pod until its cache has the PriorityClass. Then Pod Security refuses this one.
	probe := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "probe"}, Spec: corev1.PodSpec{
		PriorityClassName: "worlds", ServiceAccountName: podspec.ServerServiceAccount,
		Containers: []corev1.Container{{Name: "probe", Image: "example.test/probe"}},
	}}
	Eventually(func() error { return env.Client.Create(ctx, probe, client.DryRunAll) }, 30*time.Second).
		Should(MatchError(ContainSubstring(`violates PodSecurity "restricted`)))
})

func create(object client.Object) {
	GinkgoHelper()
	Expect(env.Client.Create(ctx, object)).To(Succeed(), "creating %T %s", object, object.GetName())
}
