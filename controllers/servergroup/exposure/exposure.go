// SPDX-License-Identifier: Apache-2.0

// Package exposure writes the NetworkPolicies and the Services of a ServerGroup.
package exposure

import (
	"github.com/spawnery/spawnery-operator/internal/manager/kube/owned"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// Reconciler writes these objects.
type Reconciler struct {
	owned.Clients
	// Manager is the manager's address, which the NetworkPolicy must allow.
	Manager podspec.ManagerAddress
}
