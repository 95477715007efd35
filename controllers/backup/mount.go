// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"fmt"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/backuprun"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/status/causes"
)

// explainSecondMount describes a pod that does not get its volumes beside a running server. Its timeout
// becomes ClaimNotUsable, after which an update stops the world for its backup. Only the pod's events name
// the volume, so the timeout stays if the repository's claim may be at fault: a stop would not help then.
func (o *observation) explainSecondMount(decision backuprun.Decision) backuprun.Decision {
	timedOut := decision.Reason == v1alpha1.ReasonStartTimeout
	if !timedOut && decision.Reason != v1alpha1.ReasonVolumesNotMounted || o.serverPod == nil || o.serverChanged() ||
		causes.OfRun(o.Pod, o.Now).Reason != v1alpha1.ReasonVolumesNotMounted {
		return decision
	}
	driver, subject := claims.SingleMountDriver(o.claim), "the storage driver may be unable to"
	if driver != "" {
		subject = "the storage driver " + driver + " cannot"
	}
	problem := fmt.Sprintf("%s mount claim %s a second time while server %s runs. Back up the world while the server is stopped, or move the "+
		"world to another StorageClass", subject, o.Claim, o.serverPod.Name)
	if driver == "" && o.Repository.ClaimName != "" {
		decision.Message += fmt.Sprintf(". If claim %s is not the cause, %s", o.Repository.ClaimName, problem)
		return decision
	}
	decision.Message = fmt.Sprintf("pod %s is still waiting for its volumes or its network: %s. To see the node's error, run: kubectl events -n "+
		"%s --for pod/%[1]s",
		o.Pod.Name, problem, o.Pod.Namespace)
	if timedOut {
		decision.Reason = v1alpha1.ReasonClaimNotUsable
	}
	return decision
}
