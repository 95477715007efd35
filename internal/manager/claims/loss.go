// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"fmt"
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// DescribeLoss says what has happened to a world, and ends with the commands that end the loss.
func DescribeLoss(group *v1alpha1.ServerGroup, loss v1alpha1.WorldLoss) string {
	world, at := naming.PersistentServerName(group.Name, ptr.Deref(loss.Ordinal, 0)), loss.Time.UTC().Format(time.RFC3339)
	event := fmt.Sprintf("the world of %s is lost: its claim was deleted or replaced (noticed at %s)", world, at)
	switch loss.Reason {
	case v1alpha1.ReasonEarlierWorldExists:
		return fmt.Sprintf("%s does not get an empty world, because it has had another. For the choices, run: kubectl spawnery status -n %s", world, group.Namespace)
	case v1alpha1.ReasonWorldNotOnClaim:
		return fmt.Sprintf("the world of %s is lost: its game kept nothing on its claim, and its pod has ended (noticed at %s). Set server.dataDir. "+
			"If you have a copy of the world, run: kubectl spawnery files import %[1]s ZIP_OR_FOLDER --restart -n %[3]s; to accept the loss instead, "+
			"run: kubectl spawnery acknowledge-loss %[1]s -n %[3]s", world, at, group.Namespace)
	case v1alpha1.ReasonWorldShrunk:
		event = fmt.Sprintf("the main world of %s has lost more than half of its terrain (noticed at %s)", world, at)
		if !MountOf(group, ptr.Deref(loss.Ordinal, 0)).Existing {
			event += ". If you have removed its entry from storage.existingClaims, put the entry back"
		}
	}
	// Without --before, the restore would choose a snapshot of the new world.
	remedy := fmt.Sprintf("To restore the last backup from before the loss, run: kubectl spawnery restore %s --before %s -n %s", world, at, group.Namespace)
	if group.Spec.Backup.Repository.SecretRef.Name == "" {
		remedy = fmt.Sprintf("The group has no backups to restore. If you have a copy of the world, let the server start, and then run: "+
			"kubectl spawnery files import %s ZIP_OR_FOLDER --restart -n %s", world, group.Namespace)
	}
	return fmt.Sprintf("%s. %s; to accept the loss instead, run: kubectl spawnery acknowledge-loss %s -n %s", event, remedy, world, group.Namespace)
}
