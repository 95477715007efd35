// SPDX-License-Identifier: Apache-2.0

// Package rbac checks on a real API server what the roles and the admission policy in config/ allow
// the manager's ServiceAccount to do.
package rbac

import (
	"context"
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/spawnery/spawnery-operator/internal/testing/suite"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

const (
	managerNamespace = "spawnery-system"
	managerAccount   = "spawnery-manager"
	managerUser      = "system:serviceaccount:" + managerNamespace + ":" + managerAccount
	gameNamespace    = "minecraft"
)

var (
	ctx = context.Background()
	// Both API servers have the project's roles. Only policyEnv has the admission policy.
	sharedEnv, policyEnv *testenv.Env
)

func TestRBAC(t *testing.T) { suite.Run(t, "RBAC") }

var _ = BeforeSuite(func() {
	sharedEnv, policyEnv = withRoles(testenv.Start(GinkgoTB())), withRoles(testenv.StartWith(GinkgoTB()))
	createAll(policyEnv, readManifests(policyFile))
})

// withRoles creates the roles from config/.
func withRoles(env *testenv.Env) *testenv.Env {
	GinkgoHelper()
	for _, file := range []string{
		"config/manager/namespace.yaml", "config/rbac/service_account.yaml", "config/rbac/role.yaml",
		"config/rbac/role_binding.yaml", "config/rbac/user_roles.yaml",
	} {
		createAll(env, readManifests(file))
	}
	Expect(env.WaitForPermissions(ctx, managerUser)).To(Succeed())
	return env
}

func readManifests(file string) []*unstructured.Unstructured {
	GinkgoHelper()
	return testenv.ReadManifests(GinkgoTB(), testenv.Path(GinkgoTB(), file))
}

func createAll(env *testenv.Env, objects []*unstructured.Unstructured) {
	GinkgoHelper()
	for _, object := range objects {
		Expect(env.Client.Create(ctx, object)).To(Succeed(), "creating %s %s", object.GetKind(), object.GetName())
	}
}
