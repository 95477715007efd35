// SPDX-License-Identifier: Apache-2.0

package naming

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

// LastingEdit is the flag for a change with kubectl that Flux must not undo. Flux removes the fields of all
// managers whose name starts with "kubectl" (fluxcd/kustomize-controller 186fb3b, apply).
const LastingEdit = "--field-manager=" + LastingOwner

// LastingOwner is the field manager of a LastingEdit.
const LastingOwner = "spawnery-hand-over"

// HandOver returns the arguments of the kubectl command that gives a claim to a group.
func HandOver(claim, group string) []string {
	return []string{"label", "pvc", claim, "--overwrite", LastingEdit, LabelManagedBy + "=" + ManagedBy, v1alpha1.LabelWorldOf + "=" + group}
}
