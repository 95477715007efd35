// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/installation"
)

const replacePods = "Replace those pods at a quiet time, with kubectl spawnery restart. If a ProxyGroup sets spec.image, update that image instead."

// oldestKubernetes is the bundle's minKubeVersion.
const oldestKubernetes = "1.33"

// minor returns the major and minor version, or nil.
func minor(text string) *version.Version {
	parsed, err := version.ParseGeneric(text)
	if err != nil {
		return nil
	}
	return version.MajorMinor(parsed.Major(), parsed.Minor())
}

func older(a, b string) bool {
	return minor(a) != nil && minor(b) != nil && minor(a).LessThan(minor(b))
}

// knowsNeedsOf reports whether a manager needs all fields and permissions that the plugin knows.
func (f *Facts) knowsNeedsOf(manager *Manager) bool {
	return manager.Version() != "" && !older(manager.Version(), f.Client)
}

func checkVersions(facts *Facts, found *findings) {
	if older(facts.Kubernetes, oldestKubernetes) {
		found.fail("Kubernetes "+facts.Kubernetes, "Spawnery needs Kubernetes "+oldestKubernetes+" or newer.", "Upgrade the cluster.")
	}
	found.skip(facts.managersGap())
	for _, manager := range facts.Selected {
		object, running, agents := describe("Deployment", manager), manager.Version(), installation.ImageVersion(manager.AgentImage)
		if running == "" {
			found.skip(installation.Gap("neither the Lease nor the image tag of " + object + " shows a version"))
		}
		if older(running, facts.Client) || older(facts.Client, running) {
			found.warn(object, fmt.Sprintf("The manager has version %s, and this plugin has %s.", running, facts.Client),
				"Use the same version for the kubectl-spawnery plugin and the manager, for example by upgrading whichever is older.")
		}
		if manager.AgentImage != manager.Image && (older(agents, running) || older(running, agents)) {
			found.warn(object, fmt.Sprintf("The manager has version %s, but starts agents and proxies of version %s.", running, agents),
				"Set OPERATOR_IMAGE to the manager's image.")
		}
	}
	checkPeers(facts, found)
}

// checkPeers relies on the manager, because agents and proxies tell only the manager their versions.
func checkPeers(facts *Facts, found *findings) {
	found.skip(facts.NamespacesGap)
	for _, namespace := range facts.Namespaces {
		for i := range namespace.Networks {
			network := &namespace.Networks[i]
			tickets := apimeta.FindStatusCondition(network.Status.Conditions, v1alpha1.ConditionTicketKeyEnforced)
			if tickets != nil && tickets.Reason == v1alpha1.ReasonProxiesOutdated {
				found.warn(describe("Network", network), "The manager reports that "+sentence(tickets.Message), replacePods)
			}
		}
		for _, group := range namespace.groups() {
			if message := group.reported(v1alpha1.ReasonAgentOutdated); message != "" {
				found.fail(group.object, "The manager reports that "+sentence(message), replacePods)
			}
		}
	}
}
