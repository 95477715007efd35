// SPDX-License-Identifier: Apache-2.0

package installation

import (
	"cmp"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// labelOLMOwner names the ClusterServiceVersion of an object
// (operator-framework/operator-lifecycle-manager v0.46.0, pkg/lib/ownerutil).
const labelOLMOwner = "olm.owner"

// Tool is a program that installs objects.
type Tool string

// The tools that mark their objects.
const (
	GitOps Tool = "GitOps"
	Helm   Tool = "Helm"
	OLM    Tool = "OLM"
	OLMv1  Tool = "OLM v1"
)

// Owner is the tool that manages an object, such as Helm. Such an object must be removed with that
// tool. Owner is zero for an object that was applied with kubectl.
type Owner struct {
	Tool Tool
	// Name is a phrase such as "the Helm release spawnery".
	Name string
	// Removal says how to remove the object with the tool.
	Removal string
}

// OwnerOf reads the marks of the tools. Flux and OLM v1 use Helm themselves, so they come before it.
// The marks are those of helm/helm v3.18.6 (pkg/action/validate.go) and of
// operator-framework/operator-controller (internal/operator-controller/labels).
func OwnerOf(object metav1.Object) Owner {
	labels, annotations := object.GetLabels(), object.GetAnnotations()
	inSource := func(name string) Owner { return Owner{GitOps, name, "remove the manifests from the source of " + name} }
	tracked, _, _ := strings.Cut(annotations["argocd.argoproj.io/tracking-id"], ":")

	if name := labels["kustomize.toolkit.fluxcd.io/name"]; name != "" {
		return inSource("the Flux Kustomization " + name)
	}
	if name := labels["helm.toolkit.fluxcd.io/name"]; name != "" {
		return Owner{GitOps, "the Flux HelmRelease " + name, "remove the Flux HelmRelease " + name + " from its source"}
	}
	if name := cmp.Or(tracked, labels["argocd.argoproj.io/instance"]); name != "" {
		return inSource("the Argo CD Application " + name)
	}
	if name := labels["olm.operatorframework.io/owner-name"]; name != "" {
		return Owner{OLMv1, "the ClusterExtension " + name, "kubectl delete clusterextension " + name}
	}
	if name, namespace := labels[labelOLMOwner], labels["olm.owner.namespace"]; name != "" {
		return Owner{OLM, "the ClusterServiceVersion " + name, fmt.Sprintf(
			"delete Spawnery's Subscription (kubectl get subscriptions.operators.coreos.com -n %s), then: kubectl delete csv %s -n %[1]s", namespace, name)}
	}
	if name := annotations["meta.helm.sh/release-name"]; name != "" {
		return Owner{Helm, "the Helm release " + name, fmt.Sprintf("helm uninstall %s -n %s", name, annotations["meta.helm.sh/release-namespace"])}
	}
	// Argo CD can also track objects by this label alone.
	if name := labels["app.kubernetes.io/instance"]; name != "" {
		return Owner{GitOps, "the tool that sets app.kubernetes.io/instance=" + name, "remove the manifests with the tool that applied them"}
	}
	return Owner{}
}
