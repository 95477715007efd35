// SPDX-License-Identifier: Apache-2.0

package catalogue

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func isUnknown(reason, description string) Entry {
	return Entry{Status: metav1.ConditionUnknown, Reason: reason, Description: description}
}

func backupConditions() []Entry {
	return entries("Backup", v1alpha1.ConditionSucceeded, slices.Concat([]Entry{
		isTrue(v1alpha1.ReasonCompleted, None, "The snapshot is in the repository. The message may add a warning."),
		isTrue(v1alpha1.ReasonSnapshotLost, None, "The backup succeeded, but a later backup, a check or a drill has found that data is missing: either the snapshot, or the receipt that marks the snapshot as good."),
		isTrue(v1alpha1.ReasonSnapshotRemoved, None, "The backup succeeded, but a later backup has removed the snapshot, as allowed by `backup.keep` and the daily, weekly and monthly retention rules."),
		isUnknown(v1alpha1.ReasonWaitingForServer, "The server that uses the world's claim is about to start, starting, not ready or stopping."),
		isUnknown(v1alpha1.ReasonClaimInUse, "The world's server is not running, but another pod can write to the world's claim. The message names the pod."),
	}, runWaits(), []Entry{
		isFalse(v1alpha1.ReasonGroupNotFound, Error, "The group does not exist or is not Persistent."),
		isFalse(v1alpha1.ReasonClaimNotFound, Error, "The claim of the world does not exist."),
		isFalse(v1alpha1.ReasonClaimNotOurs, Error, "The claim is not managed by the operator, or belongs to another group."),
		isFalse(v1alpha1.ReasonClaimNotUsable, Error, "The claim has no volume, is being deleted, is not completely restored, or cannot be mounted a second time while its server runs."),
		isFalse(v1alpha1.ReasonCopiedObject, Error, "The object is a copy of an earlier Backup, for example from a restored namespace. The copy does not start a backup."),
		isFalse(v1alpha1.ReasonAutosaveNotPaused, Error, "The game's autosave could not be turned off, or did not stay off while the world was "+
			"copied. This reason is also used if region files kept changing."),
		isFalse(v1alpha1.ReasonWorldEmpty, Error, "The claim has no files, so there is nothing to back up."),
		isFalse(v1alpha1.ReasonWorldUnreadable, Error, "Files of the world could not be read, the world folder is outside the server's claim, or "+
			"the snapshot lacks the main world folder."),
		isFalse(v1alpha1.ReasonRepositoryFull, Error, "The repository has no space left."),
	}, runFailures())...)
}

func restoreConditions() []Entry {
	return entries("Restore", v1alpha1.ConditionSucceeded, slices.Concat([]Entry{
		isTrue(v1alpha1.ReasonCompleted, None,
			"The new claim holds the verified files. The message gives the entry to add to `storage.existingClaims`. With `spec.stage`, it names the folder."),
		isTrue(v1alpha1.ReasonDrillPassed, None, "The Restore is a drill (a test), and has passed. It has verified the whole snapshot, listed the "+
			"worlds, or checked the repository. It has not restored any files."),
		isUnknown(v1alpha1.ReasonGroupNotFound, "The group does not exist, and the Restore lacks `repository` or `size`."),
		isUnknown(v1alpha1.ReasonClaimInUse, "A pod or a group would mount the new claim before the restore has finished. The message names the pod or group."),
		isUnknown(v1alpha1.ReasonPermissionDenied, "The files are verified, but the operator is not permitted to mark the claim as complete. The admission policy may be outdated."),
	}, runWaits(), []Entry{
		isFalse(v1alpha1.ReasonClaimExists, Error, "The Restore cannot create its claim, because a claim with that name already exists. The existing claim was not changed."),
		isFalse(v1alpha1.ReasonSnapshotNotFound, Error, "The repository has no snapshot that matches `source`."),
		isFalse(v1alpha1.ReasonClaimNotUsable, Error, "With `spec.stage`: the claim is missing, holds another world, or cannot be mounted a second time."),
		isFalse(v1alpha1.ReasonClaimTooSmall, Error,
			"The snapshot does not fit on the claim. For a drill, the snapshot would not fit on the claim that a real restore would create."),
		isFalse(v1alpha1.ReasonClaimNotEmpty, Error, "The volume of the new claim already holds files. They were not changed."),
		isFalse(v1alpha1.ReasonVerificationFailed, Error, "The restored files differ from the snapshot. For a drill, the newest snapshot is missing, or is smaller than the size that was recorded at backup time."),
	}, runFailures())...)
}

func runWaits() []Entry {
	return []Entry{
		isUnknown(v1alpha1.ReasonQueued, "Other Backups or Restores are ahead in the queue."),
		isUnknown(v1alpha1.ReasonClaimNotFound, "The claim of the repository does not exist."),
		isUnknown(v1alpha1.ReasonQuotaExceeded, "An object would exceed a ResourceQuota of the namespace."),
		isUnknown(v1alpha1.ReasonPodRefused, "The API server rejected an object, or a value in the spec cannot be read. The message contains the error."),
		isUnknown(v1alpha1.ReasonPodStarting, "The pod is starting."),
		isUnknown(v1alpha1.ReasonUnschedulable, "No node can run the pod. The message quotes the scheduler."),
		isUnknown(v1alpha1.ReasonClaimNotBound, "The pod has waited for a PersistentVolumeClaim for more than a minute."),
		isUnknown(v1alpha1.ReasonVolumesNotMounted, "The node has not mounted the pod's volumes for more than a minute."),
		isUnknown(v1alpha1.ReasonImagePullFailed, "An image cannot be pulled."),
		isUnknown(v1alpha1.ReasonContainerNotStarted, "A container cannot be created, usually because the Secret of the repository does not exist."),
		isUnknown(v1alpha1.ReasonRunning, "restic is running."),
	}
}

func runFailures() []Entry {
	return []Entry{
		isFalse(v1alpha1.ReasonRepositoryNotConfigured, Error, "No repository is set, the repository's Secret lacks a key, or the claim that is "+
			"specified for the repository is a world's claim."),
		isFalse(v1alpha1.ReasonWrongPassword, Error, "`RESTIC_PASSWORD` does not open the repository."),
		isFalse(v1alpha1.ReasonRepositoryUnreachable, Error, "The repository's storage does not respond, or its certificate is not trusted."),
		isFalse(v1alpha1.ReasonRepositoryAccessDenied, Error, "The repository's storage rejects the credentials or the user."),
		isFalse(v1alpha1.ReasonRepositoryNotFound, Error, "The repository does not exist."),
		isFalse(v1alpha1.ReasonRepositoryLocked, Error, "Another restic process holds a lock on the repository."),
		isFalse(v1alpha1.ReasonRepositoryDamaged, Error, "The repository has lost data, or its data is damaged. The message explains how to repair the repository."),
		isFalse(v1alpha1.ReasonStartTimeout, Error, "restic did not start in time. The message gives the last cause."),
		isFalse(v1alpha1.ReasonDeadlineExceeded, Error, "The pod did not finish within 12 hours."),
		isFalse(v1alpha1.ReasonInterrupted, Error, "The pod was deleted, evicted or killed, or its server or claim changed. This reason is also used if a drill is canceled so that another backup or restore can run."),
		isFalse(v1alpha1.ReasonOutOfMemory, Error, "The pod ran out of memory.").says("The backup program ran out of memory."),
		isFalse(v1alpha1.ReasonResticFailed, Error, "The pod failed for another reason. The message quotes its output."),
	}
}
