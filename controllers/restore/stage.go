// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/backuprun"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// observeStage reads the claim of the world that a snapshot is staged for, and the server on it.
func observeStage(ctx context.Context, reader client.Reader, o *observation) error {
	if o.Started() {
		o.Claim = cmp.Or(podspec.RunClaim(cmp.Or(o.Pod, &corev1.Pod{})), o.restore.Status.ClaimName)
		return nil
	}
	if o.Group == nil || o.restore.Spec.TargetOrdinal == nil {
		return nil
	}
	o.mount = claims.MountOf(o.Group, *o.restore.Spec.TargetOrdinal)
	// The search for pods leaves the mount's own server out.
	o.mount.Server, o.Claim = "", o.mount.Claim
	var err error
	if o.claim, err = live.Claim(ctx, reader, o.restore.Namespace, o.Claim); err != nil {
		return err
	}
	pods, err := live.WorldPods(ctx, reader, o.mount)
	if server := o.mount.FindServer(pods); server != nil && server.Spec.NodeName != "" {
		o.server = server
	}
	return err
}

// decideStage returns the next state of a Restore with spec.stage that has not ended.
func decideStage(o *observation) backuprun.Decision {
	if o.Started() {
		return o.FollowPod(startTimeout)
	}
	return backuprun.FirstDecision(o.checkWorld, o.CheckRepository, o.TakeTurn)
}

func (o *observation) checkWorld() backuprun.Decision {
	var problem string
	switch {
	case o.Claim == "":
		problem = fmt.Sprintf("spec.stage needs spec.targetOrdinal and a Persistent ServerGroup %s. Create a new Restore", o.Run.Group)
	case o.mount.CheckSource(o.claim).Found():
		problem = o.mount.CheckSource(o.claim).Message + ". Restore to a new claim instead"
	case claims.TitleOf(o.claim) != o.restore.Spec.Source.Title:
		problem = fmt.Sprintf("claim %s holds the world with the title %q, which differs from source.title. Restore to a new claim instead",
			o.Claim, claims.TitleOf(o.claim))
	case o.server != nil && slices.Contains(o.claim.Spec.AccessModes, corev1.ReadWriteOncePod):
		problem = fmt.Sprintf("claim %s has the ReadWriteOncePod access mode, so a second pod cannot mount it while server %s runs. "+
			"Stop the world first: kubectl spawnery stop %[2]s -n %s", o.Claim, o.server.Name, o.server.Namespace)
	default:
		return backuprun.Decision{}
	}
	return backuprun.Fail(v1alpha1.ReasonClaimNotUsable, problem)
}

func (r *Reconciler) startStage(ctx context.Context, lock *backuprun.Lock, o *observation) (backuprun.Decision, error) {
	inputs := podInputs(o, o.claim)
	inputs.Server, inputs.SubPath, inputs.SettlesImport, inputs.Job.Stage = o.server, o.mount.SubPath, true, true
	return r.Launch(ctx, lock, o.Observation, backuprun.Objects{Pod: inputs})
}

func finishStage(_ context.Context, o *observation, success backuprun.Decision) (backuprun.Decision, error) {
	success.Message = strings.TrimSpace(fmt.Sprintf("%s is verified in %s on claim %s, and the world is unchanged. %s",
		backuprun.Describe(success.Result), serverspec.StageDir(success.Result.SnapshotID), o.Claim, success.Message))
	return success, nil
}
