// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// provisioningTime is how long a claim may wait for its volume without a warning.
const provisioningTime = 5 * time.Minute

// checkStorage starts from the claims. A bound claim needs no StorageClass, because an
// administrator may have created its volume.
func checkStorage(facts *Facts, namespace *Namespace, found *findings) {
	if found.skip(namespace.Claims.Gap) {
		return
	}
	checkRestoredClaims(namespace, found)
	checkSecondMounts(namespace, found)
	hasClaim := map[string]bool{}
	for i := range namespace.Claims.Items {
		claim := &namespace.Claims.Items[i]
		hasClaim[claim.Labels[naming.LabelGroup]] = true
		switch claim.Status.Phase {
		case corev1.ClaimBound:
		case corev1.ClaimLost:
			found.fail(describe("PersistentVolumeClaim", claim), "Its volume "+claim.Spec.VolumeName+" no longer exists.",
				"Create the PersistentVolume again, or restore the world with kubectl spawnery restore.")
		case corev1.ClaimPending:
			checkPendingClaim(facts, claim, found)
		}
	}
	for i := range namespace.ServerGroups {
		group := &namespace.ServerGroups[i]
		if !mayNeedClass(group) || hasClaim[group.Name] || found.skip(facts.StorageClasses.Gap) {
			continue
		}
		if problem := facts.classProblem(group.Spec.Storage.StorageClassName); problem != "" {
			found.warn(describe("ServerGroup", group), "The group's claims would get no volume, because "+problem+".", facts.classRemedy(group.Spec.Storage.StorageClassName))
		}
	}
}

// checkRestoredClaims finds the restored worlds that their group does not use. This happens when a
// group is applied from a manifest that lacks the entry in storage.existingClaims.
func checkRestoredClaims(namespace *Namespace, found *findings) {
	inventory := claims.Classify(claims.Input{Claims: namespace.Claims.Items, Groups: namespace.ServerGroups})
	for _, claim := range inventory.InState(claims.Orphaned) {
		if claim.Restored && slices.ContainsFunc(namespace.ServerGroups, func(group v1alpha1.ServerGroup) bool { return group.Name == claim.Group }) {
			found.warn(named("PersistentVolumeClaim", claim.Namespace, claim.Name),
				"The claim contains a restored world, which ServerGroup "+claim.Group+" does not use.",
				"To start that world, add the claim to storage.existingClaims in the group's manifest. "+
					"If you no longer need the world, print the commands that delete the claim: kubectl spawnery orphans --commands -n "+claim.Namespace)
		}
	}
}

// checkSecondMounts warns once for each group with backups whose worlds cannot be backed up while they run.
func checkSecondMounts(namespace *Namespace, found *findings) {
	obstacles := map[string]string{}
	for i := range namespace.Claims.Items {
		claim := &namespace.Claims.Items[i]
		if driver := claims.SingleMountDriver(claim); driver != "" {
			obstacles[claim.Name] = "the storage driver " + driver
		} else if slices.Contains(claim.Spec.AccessModes, corev1.ReadWriteOncePod) {
			obstacles[claim.Name] = "the ReadWriteOncePod access mode"
		}
	}
	for i := range namespace.ServerGroups {
		group := &namespace.ServerGroups[i]
		for ordinal := range ptr.Deref(group.Spec.Replicas, 0) {
			if claim := claims.MountOf(group, ordinal).Claim; obstacles[claim] != "" && group.Spec.Backup.Repository.SecretRef.Name != "" {
				found.warn(describe("ServerGroup", group),
					fmt.Sprintf("Claim %s cannot be backed up while its server runs, because %s does not let a second pod mount the claim.", claim, obstacles[claim]),
					"Back up the world while it sleeps or is stopped, or move the world to another volume."+platformsPage)
				break
			}
		}
	}
}

func mayNeedClass(group *v1alpha1.ServerGroup) bool {
	return group.Spec.Type == v1alpha1.GroupPersistent && len(group.Spec.Storage.ExistingClaims) == 0
}

func checkPendingClaim(facts *Facts, claim *corev1.PersistentVolumeClaim, found *findings) {
	if found.skip(facts.StorageClasses.Gap) {
		return
	}
	object := describe("PersistentVolumeClaim", claim)
	if problem := facts.classProblem(claim.Spec.StorageClassName); problem != "" {
		found.fail(object, "It cannot get a volume, because "+problem+".", facts.classRemedy(claim.Spec.StorageClassName))
	} else if facts.Now.Sub(claim.CreationTimestamp.Time) > provisioningTime {
		found.warn(object, "The claim has had no volume for more than five minutes.",
			fmt.Sprintf("To see the cause in the claim's events, run: kubectl describe pvc %s -n %s", claim.Name, claim.Namespace))
	}
}

// classProblem says why a claim with this class is not provisioned, or "".
func (f *Facts) classProblem(class *string) string {
	switch {
	case class == nil && !slices.ContainsFunc(f.StorageClasses.Items, isDefaultClass):
		return "the cluster has no default StorageClass"
	case ptr.Deref(class, "") != "" && !slices.Contains(f.classNames(), *class):
		return "StorageClass " + *class + " does not exist"
	}
	return ""
}

func (f *Facts) classRemedy(class *string) string {
	switch {
	case len(f.StorageClasses.Items) == 0:
		return "Install a storage driver with a StorageClass."
	case class == nil:
		return "Annotate one of " + some(f.classNames()) + " with storageclass.kubernetes.io/is-default-class=true."
	}
	return "Create that class, or recreate the group and its unbound claims with one of: " + some(f.classNames()) + "."
}

func (f *Facts) classNames() []string {
	names := make([]string, len(f.StorageClasses.Items))
	for i := range names {
		names[i] = f.StorageClasses.Items[i].Name
	}
	return names
}

// isDefaultClass follows kubernetes/kubernetes v1.37.2, pkg/volume/util/storageclass.go.
func isDefaultClass(class storagev1.StorageClass) bool {
	return class.Annotations["storageclass.kubernetes.io/is-default-class"] == "true" ||
		class.Annotations["storageclass.beta.kubernetes.io/is-default-class"] == "true"
}
