// SPDX-License-Identifier: Apache-2.0

// Package exposure writes the NetworkPolicies and the Services of a ServerGroup.
package exposure

import (
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// Reconciler writes these objects.
type Reconciler struct {
	Client client.Client
	// Live is an uncached reader.
	Live  client.Reader
	Owner client.FieldOwner
	// Manager is the manager's address, which the NetworkPolicy must allow.
	Manager podspec.ManagerAddress
}
