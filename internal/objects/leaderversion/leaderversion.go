// SPDX-License-Identifier: Apache-2.0

// Package leaderversion publishes the version of the leading manager in the labels of its Lease.
// The name of an image does not always contain a version.
package leaderversion

import (
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"
)

// LeaseName is the name of the leader election Lease.
const LeaseName = "spawnery-manager"

const (
	labelVersion = "spawnery.cloud/leader-version"
	// labelHost shows who wrote the version. An older manager that takes over leaves both labels.
	labelHost = "spawnery.cloud/leader-host"
)

// Labels returns the labels for a manager's Lease. It returns none if a value is not valid in a
// label, because the manager could then never become the leader.
func Labels(version, hostname string) map[string]string {
	if len(validation.IsValidLabelValue(version))+len(validation.IsValidLabelValue(hostname)) > 0 {
		return nil
	}
	return map[string]string{labelVersion: version, labelHost: hostname}
}

// Holder returns the pod that holds the Lease, or "". A holder's identity is its host name, an
// underscore and a UUID (kubernetes-sigs/controller-runtime, pkg/leaderelection).
func Holder(lease *coordinationv1.Lease) string {
	host, _, _ := strings.Cut(ptr.Deref(lease.Spec.HolderIdentity, ""), "_")
	return host
}

// Of returns the version of the Lease's holder, or "" if the holder has not published it.
func Of(lease *coordinationv1.Lease) string {
	if lease.Labels[labelHost] != Holder(lease) {
		return ""
	}
	return lease.Labels[labelVersion]
}
