// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/backuprun"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// startTimeout is how long the pod may take to start restic. It includes provisioning the volume.
const startTimeout = 15 * time.Minute

// observation is the state that one reconcile of a Restore reads.
type observation struct {
	*backuprun.Observation
	restore *v1alpha1.Restore
	// claim is the claim that the Restore writes to, or nil.
	claim *corev1.PersistentVolumeClaim
	// mount and server are set only until a Restore with spec.stage starts. server may be nil.
	mount  claims.Mount
	server *corev1.Pod
}

// ownsClaim reports whether this Restore created the claim. An earlier Restore with the same name has
// another UID.
func (o *observation) ownsClaim() bool {
	return o.claim != nil && o.claim.Annotations[v1alpha1.AnnotationRestoreUID] == string(o.restore.UID)
}

// decide returns the next state of a Restore that has not ended.
func decide(o *observation) backuprun.Decision {
	if o.Started() {
		return decideStarted(o)
	}
	return backuprun.FirstDecision(o.checkClaim, o.awaitGroup, o.CheckRepository, o.checkOtherUses, o.TakeTurn)
}

// checkClaim allows only a claim that this Restore has created for a pod that was then refused.
func (o *observation) checkClaim() backuprun.Decision {
	var remedy string
	switch {
	case o.claim == nil, o.ownsClaim() && claims.IsRestoring(o.claim) && o.claim.DeletionTimestamp == nil:
		return backuprun.Decision{}
	case o.claim.DeletionTimestamp != nil:
		remedy = "The claim is being deleted. Create a new Restore when the claim is gone"
	case claims.IsRestoring(o.claim):
		remedy = "Restore " + o.claim.Labels[v1alpha1.LabelRestoring] + " has not finished writing to the claim. If that Restore has failed or is " +
			"gone, delete the claim and create a new Restore"
	case claims.IsFromRestore(o.claim):
		remedy = "An earlier Restore has already written to the claim. Delete this Restore, or restore again with another spec.claimName"
	default:
		remedy = "Create a new Restore with another spec.claimName"
	}
	return backuprun.Fail(v1alpha1.ReasonClaimExists, fmt.Sprintf("claim %s exists and was not changed, because a restore never overwrites data. %s", o.Claim, remedy))
}

// awaitGroup waits for a group that may be applied together with the Restore.
func (o *observation) awaitGroup() backuprun.Decision {
	if o.Group == nil && (o.Repository.SecretRef.Name == "" || o.restore.Spec.Size == nil && !o.restore.FetchesFiles()) {
		return backuprun.Block(v1alpha1.ReasonGroupNotFound, fmt.Sprintf("namespace %s has no Persistent ServerGroup %s. Create it, or set "+
			"spec.repository and spec.size in a new Restore", o.restore.Namespace, o.Run.Group))
	}
	return backuprun.Decision{}
}

// checkOtherUses refuses a claim that pods would mount without looking at its labels.
func (o *observation) checkOtherUses() backuprun.Decision {
	for i := range o.Groups {
		group := &o.Groups[i]
		inVolumes := slices.ContainsFunc(group.Spec.Volumes, func(v v1alpha1.Volume) bool { return v.PersistentVolumeClaim.ClaimName == o.Claim })
		inTemplate := slices.ContainsFunc(group.Spec.Server.Template, func(l v1alpha1.TemplateLayer) bool { return l.PersistentVolumeClaim.Name == o.Claim })
		if inVolumes || inTemplate || backuprun.PolicyOf(group).Repository.ClaimName == o.Claim {
			return backuprun.Block(v1alpha1.ReasonClaimInUse, fmt.Sprintf("ServerGroup %s names claim %s in volumes, server.template or "+
				"backup.repository, so its pods would mount the claim before it is restored. Remove the claim from those fields, or use "+
				"another spec.claimName", group.Name, o.Claim))
		}
	}
	return backuprun.Decision{}
}

func decideStarted(o *observation) backuprun.Decision {
	decision := o.FollowPod(startTimeout)
	switch {
	case decision.Phase == v1alpha1.RunFailed || o.Pod == nil:
	case !o.ownsClaim() || o.claim.DeletionTimestamp != nil:
		return backuprun.Fail(v1alpha1.ReasonInterrupted, fmt.Sprintf("claim %s was deleted during the restore", o.Claim))
	}
	return decision
}

func (o *observation) describeSuccess(success backuprun.Decision, target *int32) string {
	message := fmt.Sprintf("%s is restored to claim %s and verified. ", backuprun.Describe(success.Result), o.Claim)
	if success.Message != "" {
		message += strings.TrimSuffix(success.Message, ".") + ". "
	}
	message += o.describeSoftware(success.Result.Software)
	for _, entry := range cmp.Or(o.Group, &v1alpha1.ServerGroup{}).Spec.Storage.ExistingClaims {
		switch {
		case entry.Name != o.Claim:
		case entry.SubPath != "":
			return message + "The world is at the root of the claim, so remove subPath from the claim's entry in ServerGroup " + o.Run.Group
		default:
			return message + fmt.Sprintf("ServerGroup %s gives it to ordinal %d", o.Run.Group, *entry.Ordinal)
		}
	}
	if o.restore.Spec.Source.Title == "" && o.Group != nil && o.Group.HasPrivateWorlds() {
		return message + "The claim has no title, so no private world can use it. To use the snapshot for a player's private world, " +
			"create a new Restore with that world's title in source.title"
	}
	ordinal := "<number of the server that gets the world>"
	if target != nil {
		ordinal = strconv.Itoa(int(*target))
	}
	if target != nil && o.Claim == naming.DataClaimName(naming.PersistentServerName(o.Run.Group, *target)) {
		return message + "Ordinal " + ordinal + " uses the restored claim, unless storage.existingClaims names another claim"
	}
	return message + fmt.Sprintf("To use the restored claim, add this entry to spec.storage.existingClaims of ServerGroup %s: {ordinal: %s, name: "+
		"%s}", o.Run.Group, ordinal, o.Claim)
}

// describeSoftware returns a sentence if the group would open the world with other software.
func (o *observation) describeSoftware(last serverspec.Software) string {
	if o.Group == nil || last.Image == "" || last.SameSettings(podspec.SoftwareOfGroup(o.Group)) {
		return ""
	}
	return "The group's server software differs from the snapshot's (see status.software), and may convert the world to another version. " +
		"To roll back to the snapshot's software, change the group's image and env before the world starts. "
}

// addRemedy says what becomes of the claim of a Restore that fails.
func (o *observation) addRemedy(decision backuprun.Decision) backuprun.Decision {
	if decision.Phase == v1alpha1.RunFailed && o.ownsClaim() && claims.IsRestoring(o.claim) && o.claim.DeletionTimestamp == nil {
		decision.Message = fmt.Sprintf("%s. Claim %s is incomplete, and no server starts on it. Delete the claim before you restore to that name "+
			"again: kubectl delete pvc %s -n %s", strings.TrimSuffix(decision.Message, "."), o.Claim, o.Claim, o.restore.Namespace)
	}
	return decision
}

func podInputs(o *observation, claim *corev1.PersistentVolumeClaim) podspec.Run {
	source := o.restore.Spec.Source
	inputs := o.PodInputs()
	inputs.Job = job.Spec{
		World: job.World{
			Namespace: cmp.Or(source.Namespace, o.restore.Namespace), Group: cmp.Or(source.Group, o.Run.Group), Ordinal: source.Ordinal, Title: source.Title,
		},
		SnapshotID: source.SnapshotID, CapacityBytes: claim.Spec.Resources.Requests.Storage().Value(), Paths: o.restore.Spec.Paths,
	}
	if source.Before != nil {
		inputs.Job.Before = source.Before.UTC()
	}
	return inputs
}
