// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"path"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// LabelClaim is set on a server pod whose world is not on the claim that is named after the pod. It
// lets the API server find the pods of one claim. Its value comes from ClaimLabelValue.
const LabelClaim = naming.Prefix + "claim"

// ClaimLabelValue returns a hash of a claim's name, because the name may be too long for a label.
func ClaimLabelValue(claim string) string { return shortHash(claim) }

// WriterLabel returns the key of the label that a server pod has if its group's volumes contain the
// claim, and the volume is not read-only. It lets the API server find these pods.
func WriterLabel(claim string) string { return naming.Prefix + "writes-" + shortHash(claim) }

// addWriterLabels sets WriterLabel for each writable claim in the group's volumes.
func (e extension) addWriterLabels(labels map[string]string) {
	for i := range e.Volumes {
		if source := e.Volumes[i].PersistentVolumeClaim; source != nil && !source.ReadOnly {
			labels[WriterLabel(source.ClaimName)] = "true"
		}
	}
}

func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])[:digestLength]
}

// ExistingClaimOf returns the entry of storage.existingClaims for an ordinal. It returns the zero
// value if there is no entry, or if ordinal is nil.
func ExistingClaimOf(group *v1alpha1.ServerGroup, ordinal *int32) v1alpha1.ExistingClaim {
	for _, entry := range group.Spec.Storage.ExistingClaims {
		if ordinal != nil && entry.Ordinal != nil && *entry.Ordinal == *ordinal {
			return entry
		}
	}
	return v1alpha1.ExistingClaim{}
}

// NextClaim returns the name of the claim that a new pod of a persistent Server would mount.
func NextClaim(group *v1alpha1.ServerGroup, server *v1alpha1.Server) string {
	return cmp.Or(ExistingClaimOf(group, server.Spec.Ordinal).Name, naming.DataClaimName(server.Name))
}

// CurrentClaim returns the name of the claim that a persistent Server's pod mounts. If pod is nil,
// it returns the claim in the Server's spec.
func CurrentClaim(server *v1alpha1.Server, pod *corev1.Pod) string {
	return cmp.Or(WorldClaim(pod), server.Spec.ClaimName, naming.DataClaimName(server.Name))
}

// WorldClaim returns the name of the claim that holds the world of a server pod. It returns "" if
// pod is nil or has no such claim.
func WorldClaim(pod *corev1.Pod) string {
	if pod == nil {
		return ""
	}
	return claimOfVolume(pod, volumeData)
}

// ServerDigest returns the digest of one Server's pod, given the Digest of its group. The two differ
// only if the ordinal's world is not at the root of its default claim. A change of one ordinal's
// claim therefore replaces no other server. An empty groupDigest stays empty.
func ServerDigest(groupDigest string, group *v1alpha1.ServerGroup, server *v1alpha1.Server) string {
	entry := ExistingClaimOf(group, server.Spec.Ordinal)
	if groupDigest == "" || entry.Name == "" || (entry.Name == naming.DataClaimName(server.Name) && entry.SubPath == "") {
		return groupDigest
	}
	return shortHash(path.Join(groupDigest, entry.Name, entry.SubPath))
}

// claimName returns the name of the claim of a persistent server.
func (r Runtime) claimName() string {
	return cmp.Or(r.ExistingClaim.Name, naming.DataClaimName(r.Server.Name))
}

// applyExistingClaim sets LabelClaim, and moves all mounts of the data volume below the claim's
// subPath. The pod must have all its containers.
func (r Runtime) applyExistingClaim(pod *corev1.Pod) {
	if name := r.claimName(); name != naming.DataClaimName(r.Server.Name) {
		pod.Labels[LabelClaim] = ClaimLabelValue(name)
	}
	if r.ExistingClaim.SubPath == "" {
		return
	}
	for _, containers := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range containers {
			for j := range containers[i].VolumeMounts {
				moveBelow(&containers[i].VolumeMounts[j], r.ExistingClaim.SubPath)
			}
		}
	}
}

func moveBelow(mount *corev1.VolumeMount, directory string) {
	switch {
	case mount.Name != volumeData:
	case mount.SubPathExpr != "":
		mount.SubPathExpr = escapeEnvValue(directory) + "/" + mount.SubPathExpr
	default:
		mount.SubPath = path.Join(directory, mount.SubPath)
	}
}
