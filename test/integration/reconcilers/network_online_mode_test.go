// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var _ = DescribeTable("A change of onlineMode", Label("network"),
	func(labels map[string]string, wantOnline bool, wantCondition string) {
		f.createNetwork()
		claim := podspec.BuildDataClaim(newPersistentGroup(1), 0)
		claim.Labels = labels
		f.create(claim)
		editAndReconcile("production", func(n *v1alpha1.Network) { n.Spec.OnlineMode = new(false) })
		Expect(get[v1alpha1.Network]("production").Status.OnlineMode).To(HaveValue(Equal(wantOnline)))
		Expect(f.get.networkCondition("production", "OnlineModeSettled")).To(MatchRegexp(wantCondition))
	},
	Entry("needs a confirmation if a claim was handed over with only the managed-by label",
		naming.ManagedLabels(), true, "^False ConfirmationRequired.*"+claimName),
	Entry("needs a confirmation if a claim was created under another Network's name",
		map[string]string{naming.LabelManagedBy: naming.ManagedBy, naming.LabelNetwork: "earlier"}, true, "^False ConfirmationRequired.*"+claimName),
	Entry("needs no confirmation if the operator does not manage the claim",
		map[string]string{naming.LabelNetwork: "production"}, false, "^True OnlineModeInForce"),
)
