// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// annotationProvisioner is set by setClaimProvisioner (kubernetes/kubernetes v1.37.2,
// pkg/controller/volume/persistentvolume).
const annotationProvisioner = "volume.kubernetes.io/storage-provisioner"

// singleMountDrivers refuse a second mount unless the volume has shared: "yes" (verifyMountRequest in
// openebs/zfs-localpv d52f9a9 and openebs/lvm-localpv f3276f4). Even then they mount the device again
// instead of binding it, and neither ZFS (openebs/zfs-localpv issue 691) nor Linux (get_tree_bdev in
// fs/super.c) allows a read-only mount beside a writable one.
var singleMountDrivers = []string{"zfs.csi.openebs.io", "local.csi.openebs.io"}

// SingleMountDriver returns the CSI driver of a claim if it is known to refuse a backup's mount while the
// server runs, or else "". The claim may be nil.
func SingleMountDriver(claim *corev1.PersistentVolumeClaim) string {
	if claim == nil || !slices.Contains(singleMountDrivers, claim.Annotations[annotationProvisioner]) {
		return ""
	}
	return claim.Annotations[annotationProvisioner]
}
