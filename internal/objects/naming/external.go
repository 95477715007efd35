// SPDX-License-Identifier: Apache-2.0

package naming

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ExternalName returns the name of an ExternalServer's pod and NetworkPolicy. The proxies know the
// ExternalServer as a group whose only server has this name. Two pods never grant its seats at once.
func ExternalName(external string) string { return external + "-" + string(RoleExternal) }

// ExternalOf returns the name of the ExternalServer for which a pod or a NetworkPolicy was built, or "".
func ExternalOf(object metav1.Object) string {
	labels := object.GetLabels()
	if labels[LabelManagedBy] != ManagedBy || labels[LabelRole] != string(RoleExternal) || object.GetName() != ExternalName(labels[LabelGroup]) {
		return ""
	}
	return labels[LabelGroup]
}
