// SPDX-License-Identifier: Apache-2.0

// Package gitops recognizes the objects that a GitOps tool or Helm manages.
package gitops

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Tracks reports whether a GitOps tool or Helm manages the object. Such a tool would see a deletion
// as drift and create the object again.
func Tracks(object metav1.Object) bool {
	// By default, Argo CD sets the instance label and Helm sets the managed-by label.
	for _, key := range []string{"app.kubernetes.io/instance", "app.kubernetes.io/managed-by"} {
		if _, ok := object.GetLabels()[key]; ok {
			return true
		}
	}
	for _, keys := range []map[string]string{object.GetLabels(), object.GetAnnotations()} {
		for key := range keys {
			domain, _, _ := strings.Cut(key, "/")
			if domain == "argocd.argoproj.io" || domain == "meta.helm.sh" || strings.HasSuffix(domain, ".toolkit.fluxcd.io") {
				return true
			}
		}
	}
	return false
}
