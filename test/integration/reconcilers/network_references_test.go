// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

var _ = Describe("A name that refers to no group", Label("network"), func() {
	reported := func() string {
		GinkgoHelper()
		f.reconcileUntilStable(networkKind, "production")
		return f.get.networkCondition("production", "ReferencesResolved")
	}

	It("is reported by the Network until the group exists", func() {
		f.createNetwork()
		edit("production", func(n *v1alpha1.Network) {
			n.Spec.Permissions = []v1alpha1.PermissionGroup{{Name: "mods", Inherits: []string{"helpers", "players"}}, {Name: "players"}}
		})
		f.create(newAssignment(0, "ada", "Ada"))
		Expect(reported()).To(And(
			HavePrefix("False GroupNotFound: the permission group mods inherits nothing from helpers, which"),
			ContainSubstring("WorldAssignments name survival in spec.groupRef")))

		edit("production", func(n *v1alpha1.Network) {
			n.Spec.Permissions = append(n.Spec.Permissions, v1alpha1.PermissionGroup{Name: "helpers"})
		})
		pool := newPool(1, 1)
		pool.Spec.PrivateWorlds.AssignedBy = []string{"hub", "survival"}
		f.create(pool)
		Expect(reported()).To(And(HavePrefix("False GroupNotFound: spec.privateWorlds.assignedBy of ServerGroup survival names hub, but"), Not(ContainSubstring(";"))))

		f.create(newEphemeralGroup())
		Expect(reported()).To(BeEmpty())
	})
})
