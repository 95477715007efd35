// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const gamePort = "25565"

func expectNamedPort(ctx context.Context, _ *upgrade) {
	GinkgoHelper()
	Expect(policyPorts(ctx, hub)).NotTo(ContainElement(gamePort), "the old version only names the port")
}

func itNumbersThePort(*upgrade) {
	It("adds the number of the game's port to the servers' NetworkPolicies", func(ctx SpecContext) {
		for _, group := range []string{hub, survival} {
			Eventually(ctx, policyPorts).WithArguments(group).Should(ContainElement(gamePort))
		}
	})
}

// policyPorts returns the names and numbers of the ports that a group's NetworkPolicy admits.
func policyPorts(ctx context.Context, group string) ([]string, error) {
	out, err := cluster.Kubectl(ctx, "", "get", "networkpolicy", naming.PolicyName(group), inNetwork, "--output=jsonpath={.spec.ingress[*].ports[*].port}")
	return strings.Fields(out), err
}
