// SPDX-License-Identifier: Apache-2.0

package worldbackups

import (
	"encoding/json"
	"fmt"

	"github.com/dustin/go-humanize"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

const (
	// objectLimit is etcd's default for --max-request-bytes (etcd-io/etcd v3.6.0, server/embed/config.go).
	objectLimit = 1536 * 1024
	// warnFrom leaves room for the conditions, and for the metadata that other programs add.
	warnFrom = objectLimit * 9 / 10

	// bytesPerWorld is what a world with a title, backups and drills takes in status.worlds, status.backup.worlds,
	// status.integrity and managedFields, without the names of its group, its repository and its image.
	bytesPerWorld = 1245
	// specCopies counts the spec, its managedFields, and the annotation of kubectl apply.
	specCopies = 3
	// manyWorlds is the number of worlds below which the longest names leave half of the limit free.
	manyWorlds = 300
)

// LargestSize estimates the bytes that a group takes in etcd when all its worlds have full records. It is 0
// for a group without backups, or with few worlds.
func LargestSize(group *v1alpha1.ServerGroup) int {
	policy := &group.Spec.Backup
	worlds := max(int(ptr.Deref(group.Spec.Replicas, 0)), len(group.Status.Backup.Worlds))
	if policy.Repository.SecretRef.Name == "" || worlds < manyWorlds {
		return 0
	}
	each := bytesPerWorld + len(group.Name) + len(policy.Repository.Key())
	if policy.GuardsChanges() {
		each += len(group.Spec.Image)
	}
	// A spec that was decoded can be encoded.
	spec, _ := json.Marshal(&group.Spec)
	return worlds*each + specCopies*len(spec)
}

// SizeWarning returns a message if the group may become too large for etcd, or else "". It depends on the
// spec, so it is stored before the records have grown.
func SizeWarning(group *v1alpha1.ServerGroup) string {
	size := LargestSize(group)
	if size < warnFrom {
		return ""
	}
	return fmt.Sprintf("the worlds' backup records may increase the size of this ServerGroup to %s bytes, and etcd by default rejects a status "+
		"larger than %s. Shorten spec.image or the names in spec.backup.repository, or put additional worlds into another group",
		humanize.Comma(int64(size)), humanize.Comma(objectLimit))
}
