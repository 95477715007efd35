// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/starts"
	"github.com/spawnery/spawnery-operator/internal/manager/stopcheck"
)

// reportTimeout is how long the servers may take to report their software after the rollout.
const reportTimeout = 15 * time.Second

// NewUpdateCommand returns the update command.
func NewUpdateCommand(connection *cluster.Connection) *cobra.Command {
	var o operation
	cmd := &cobra.Command{
		Use:   "update GROUP",
		Short: "Restart a ServerGroup with the newest software that its spec allows",
		Long: "Restarts the servers of a ServerGroup with the newest stable build, modpack release, mods, plugins and\n" +
			"image that the spec allows, and prints what has changed. With VERSION=LATEST, it also takes the newest\n" +
			"version of Minecraft that the proxies support. Each world is first backed up, or copied on its claim.\n" +
			"A sleeping or stopped world updates at its next start. The exit code is 1 if a part of the update has failed.\n" +
			"The command asks for confirmation if players would have nowhere to go. Ctrl-C does not cancel the operation.",
		Example: "  kubectl spawnery update survival\n  kubectl spawnery update hub --timeout 30m",
		Args:    cluster.Arguments("GROUP"),
	}
	o.addStopFlags(cmd)
	return o.bind(cmd, connection, (*operation).update, cluster.ServerGroup)
}

func (o *operation) update(ctx context.Context, object client.Object) error {
	group, err := o.readGroup(ctx, object.GetName())
	if err != nil {
		return err
	}
	request, affected := nextRequest(group, o.Client.Clock.Now()), stops{}
	if !group.IsEphemeral() {
		affected.group = group.Name
		if err := o.checkUpdate(ctx, group, request); err != nil {
			return err
		}
		if err := o.confirmWorlds(ctx, group); err != nil {
			return err
		}
	}
	before, err := o.readSoftware(ctx, group.Name)
	if err != nil {
		return err
	}
	result := &updateResult{request: request, before: before}
	err = o.expectSaved(ctx, affected, func() error { return o.rollOutUpdate(ctx, group, result) })
	if result.isFinal {
		return errors.Join(o.reportUpdate(result), err)
	}
	return err
}

// nextRequest returns the first whole second from now on that the manager counts as a new request.
func nextRequest(group *v1alpha1.ServerGroup, now time.Time) time.Time {
	last := max(group.CreationTimestamp.Unix(), podspec.UpdateRequest(group), podspec.HandledUpdate(group))
	return time.Unix(max(now.Unix(), last+1), 0)
}

// checkUpdate refuses an update that would be held for a running world. A world without room for its copy
// would restart without the update.
func (o *operation) checkUpdate(ctx context.Context, group *v1alpha1.ServerGroup, request time.Time) error {
	if o.force {
		return nil
	}
	servers, err := o.listServers(ctx, group.Name)
	if err != nil {
		return err
	}
	requested := group.DeepCopy()
	metav1.SetMetaDataAnnotation(&requested.ObjectMeta, v1alpha1.AnnotationUpdateRequestedAt, model.FormatTime(request))
	for i := range servers {
		server := &servers[i]
		if server.Spec.Ordinal == nil || server.DeletionTimestamp != nil || !stopcheck.IsWanted(group, *server.Spec.Ordinal) {
			continue
		}
		// As in the check before every stop, a pod that the caller may not read is skipped.
		pod, err := observe.Get[corev1.Pod](ctx, o.Client, "pod", client.ObjectKeyFromObject(server))
		if err != nil && !apierrors.IsForbidden(err) {
			return err
		}
		if hold := stopcheck.NextHold(requested, server, pod); hold.Found() {
			return fmt.Errorf("nothing was changed: %s\nTo restart the group anyway, add --force-stop", starts.Describe(server, hold, time.Now()))
		}
	}
	return nil
}

// rollOutUpdate requests the update, and follows it until it has completed the result.
func (o *operation) rollOutUpdate(ctx context.Context, group *v1alpha1.ServerGroup, result *updateResult) error {
	request := map[string]string{v1alpha1.AnnotationUpdateRequestedAt: model.FormatTime(result.request)}
	rollout, err := o.startRollout(ctx, group, o.readServers, request)
	if err != nil {
		return err
	}
	o.explainUpdate(group)
	var rolledOutAt time.Time
	return o.follow(ctx, "the update of "+group.Name, func(ctx context.Context) (progress, error) {
		current, err := rollout.check(ctx)
		if err != nil || current.stage == undone {
			return current, err
		}
		if result.after, err = o.readSoftware(ctx, group.Name); err != nil {
			return progress{}, err
		}
		if failure := o.describeFailure(result); failure != "" {
			return progress{undone, failure}, nil
		}
		if current.stage != done {
			rolledOutAt = time.Time{}
			return current, nil
		}
		if rolledOutAt.IsZero() {
			rolledOutAt = time.Now()
		}
		if result.isFinal = result.isReported() || time.Since(rolledOutAt) >= reportTimeout; !result.isFinal {
			return progress{running, "waiting for the servers to report their software"}, nil
		}
		return progress{stage: done}, nil
	})
}

func (o *operation) explainUpdate(group *v1alpha1.ServerGroup) {
	o.Say("Updating the servers of %s.", group.Name)
	if keepsVersion(group) {
		o.Say("The version of Minecraft stays the same. To change it, set VERSION in spec.env.")
	}
	o.explainWait(group)
	if resting := restingWorlds(group); resting > 0 {
		o.Say("%s at the next start.", english.Plural(resting, "sleeping or stopped world updates", "sleeping or stopped worlds update"))
	}
}

// keepsVersion is false if a modpack, the image or a hidden value may bring another version of Minecraft.
func keepsVersion(group *v1alpha1.ServerGroup) bool {
	env := podspec.EnvOf(&group.Spec)
	return env.FollowsVersion() && !env.AsksForNewest() && !env[itzg.VersionVariable].FromSource &&
		(env.Has(itzg.VersionVariable) || itzg.IsImage(group.Spec.Image))
}
