// SPDX-License-Identifier: Apache-2.0

package observe

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

// SecondChoice reports whether a rollout sends new players to other servers of the group first.
func SecondChoice(server *v1alpha1.Server, group *v1alpha1.ServerGroup) bool {
	switch group.Status.PreferredServers {
	case v1alpha1.PreferCurrent:
		return outdated(server, group.Status.ObservedPodHash)
	case v1alpha1.PreferOutdated:
		return !outdated(server, group.Status.ObservedPodHash)
	}
	return false
}

// Standing is what a game learns about its replacement. ServerSettings explains the fields.
type Standing struct {
	Outdated, Superseded, Retiring bool
}

// StandingOf returns a server's standing. podHash is the digest of a new pod, or "" if it is unknown.
func StandingOf(server *v1alpha1.Server, group *v1alpha1.ServerGroup, podHash string) Standing {
	old := podHash != "" && outdated(server, podHash)
	return Standing{
		Outdated: old,
		// Right after an edit, the group's status still has the preference for the previous spec.
		Superseded: old && group.Status.ObservedPodHash == podHash && SecondChoice(server, group),
		Retiring:   server.Spec.RetireReason != v1alpha1.RetireNone || server.DeletionTimestamp != nil,
	}
}

// SamePreference reports whether two versions of a group prefer the same servers.
func SamePreference(a, b *v1alpha1.ServerGroup) bool {
	preferred := a.Status.PreferredServers
	return preferred == b.Status.PreferredServers && (preferred == "" || a.Status.ObservedPodHash == b.Status.ObservedPodHash)
}
