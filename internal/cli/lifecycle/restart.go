// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// restartOwner is the field manager of the restart annotation. Flux removes the fields of every
// manager whose name starts with "kubectl", which would start a second rollout (fluxcd/pkg at
// 126e8592, ssa/patch.go, and the cleanup options of fluxcd/kustomize-controller).
const restartOwner = client.FieldOwner("spawnery-restart")

// NewRestartCommand returns the restart command.
func NewRestartCommand(connection *cluster.Connection) *cobra.Command {
	var o operation
	cmd := &cobra.Command{
		Use:   "restart SERVER|PROXY|GROUP",
		Short: "Replace a server or a proxy, or all servers or proxies of a group",
		Long: "Drains a server and waits for its replacement. For a ServerGroup or a ProxyGroup, the command\n" +
			"sets the spawnery.cloud/restartedAt annotation, which starts the group's normal rollout.\n" +
			"One proxy is replaced in the same way: its replacement starts first, and then it is drained.\n" +
			"A restart never updates the software, even with VERSION=LATEST or a moving image tag. The update command does.\n" +
			"The command asks for confirmation if players would have nowhere to go. Ctrl-C does not cancel the operation.",
		Example: "  kubectl spawnery restart survival-0\n  kubectl spawnery restart hub --timeout 30m\n  kubectl spawnery restart proxygroup/edge",
		Args:    cluster.Arguments("SERVER or GROUP"),
	}
	o.addStopFlags(cmd)
	return o.bind(cmd, connection, (*operation).restart, cluster.Server, cluster.ServerGroup, cluster.ProxyGroup, cluster.Proxy)
}

// member is a server or a proxy of a group.
type member struct {
	podHash string
	ready   bool
}

// groupState is what a restart needs to know about a ServerGroup or a ProxyGroup.
type groupState struct {
	object metav1.Object
	// noun is "servers" or "proxies".
	noun       string
	members    []member
	minimum    int
	conditions []metav1.Condition
}

func (o *operation) restart(ctx context.Context, object client.Object) error {
	switch typed := object.(type) {
	case *v1alpha1.Server:
		return o.expectSaved(ctx, stopOf(typed), func() error { return o.restartServer(ctx, typed) })
	case *corev1.Pod:
		return o.replaceProxy(ctx, typed)
	case *v1alpha1.ProxyGroup:
		if err := o.confirmProxyRestart(ctx, typed); err != nil {
			return err
		}
		return o.restartGroup(ctx, typed, o.readProxies)
	case *v1alpha1.ServerGroup:
		if !typed.IsEphemeral() {
			return o.expectSaved(ctx, stops{group: typed.Name}, func() error { return o.restartWorlds(ctx, typed) })
		}
	}
	return o.restartGroup(ctx, object, o.readServers)
}

func (o *operation) restartWorlds(ctx context.Context, group *v1alpha1.ServerGroup) error {
	if err := o.confirmWorlds(ctx, group); err != nil {
		return err
	}
	return o.restartGroup(ctx, group, o.readServers)
}

// confirmWorlds checks the drains of a Persistent group's rollout. A deferred update without a latest
// time moves no player.
func (o *operation) confirmWorlds(ctx context.Context, group *v1alpha1.ServerGroup) error {
	servers, err := o.listServers(ctx, group.Name)
	if err != nil {
		return err
	}
	if deferral := group.Spec.DeferUpdate; deferral.Until != "" && deferral.MaxDelaySeconds == 0 {
		return o.checkStop(ctx, ordinals.ForRestartCommand, servers...)
	}
	return o.approveStop(ctx, ordinals.ForRestartCommand, servers...)
}

func (o *operation) restartGroup(ctx context.Context, group client.Object, read groupReader) error {
	started, err := o.startRollout(ctx, group, read, nil)
	if err != nil {
		return err
	}
	o.Say("Restarting the %s of %s.", started.before.noun, group.GetName())
	if servers, ok := group.(*v1alpha1.ServerGroup); ok {
		o.explainWait(servers)
	} else {
		o.Say("%s", roundsOutlastProxies)
	}
	o.noteRestingWorlds(group)
	return o.follow(ctx, "the restart of "+group.GetName(), started.check)
}

// groupReader reads the group that has a name.
type groupReader func(context.Context, string) (groupState, error)

// rollout is a restart of a group that has been requested.
type rollout struct {
	read   groupReader
	before groupState
	// version is the group's resource version right after the request.
	version string
}

// startRollout sets the restart annotation, and the other annotations in the same patch.
func (o *operation) startRollout(ctx context.Context, group client.Object, read groupReader, others map[string]string) (rollout, error) {
	name := group.GetName()
	before, err := read(ctx, name)
	if err != nil {
		return rollout{}, err
	}
	// With the fraction of the second, every restart has a new value.
	annotations := map[string]string{v1alpha1.AnnotationRestartedAt: time.Now().UTC().Format(time.RFC3339Nano)}
	maps.Copy(annotations, others)
	// Strings can always be encoded.
	encoded, _ := json.Marshal(annotations)
	patch := fmt.Appendf(nil, `{"metadata":{"uid":%q,"annotations":%s}}`, group.GetUID(), encoded)
	if err := o.Client.Patch(ctx, group, client.RawPatch(types.MergePatchType, patch), restartOwner); err != nil {
		return rollout{}, fmt.Errorf("annotating group %s: %w", name, cluster.NameRole(err, "spawnery-admin"))
	}
	return rollout{read, before, group.GetResourceVersion()}, nil
}

func (r rollout) check(ctx context.Context) (progress, error) {
	name := r.before.object.GetName()
	current, err := r.read(ctx, name)
	if apierrors.IsNotFound(err) {
		return progress{undone, "group " + name + " was deleted"}, nil
	} else if err != nil {
		return progress{}, err
	}
	return rolloutProgress(r.before, current, r.version), nil
}

// explainWait says why the restart of a group may take long.
func (o *operation) explainWait(group *v1alpha1.ServerGroup) {
	switch until := group.Spec.DeferUpdate.Until; {
	case group.IsEphemeral() && ptr.Deref(group.Status.OnlinePlayers, 0) > 0:
		o.Say("Each old server keeps running until its players leave. To move the players now: %s", cluster.Hint(o.Cmd, "drain", "SERVER"))
	case !group.IsEphemeral() && until != "":
		o.Say("Each world waits until it is %s, because of spec.deferUpdate. To restart a world now: %s",
			strings.ToLower(string(until)), cluster.Hint(o.Cmd, "restart", "SERVER"))
	}
}

// rolloutReasons are the reasons of the condition Progressing whose message describes a rollout.
var rolloutReasons = []string{v1alpha1.ReasonRollingOut, v1alpha1.ReasonNoNodeToSurge, v1alpha1.ReasonUpdateDeferred, v1alpha1.ReasonRolloutQueued}

// rolloutProgress compares a group with its state before the restart. An annotation does not change
// the group's generation, so the status alone cannot show that the restart is over. version is the
// group's resource version right after the annotation was set.
func rolloutProgress(before, current groupState, version string) progress {
	name, key := current.object.GetName(), v1alpha1.AnnotationRestartedAt
	if current.object.GetAnnotations()[key] == before.object.GetAnnotations()[key] {
		return progress{undone, fmt.Sprintf("the %s annotation of %s was reverted; if a GitOps tool sets the annotation, change it in that tool's manifests", key, name)}
	}
	old, ready := current.count(before)
	if old == 0 && ready >= current.minimum {
		return progress{done, fmt.Sprintf("Restarted %s. Ready %s: %d.", name, current.noun, ready)}
	}
	text := fmt.Sprintf("old %s: %d, new and ready: %d", current.noun, old, ready)
	rollout := apimeta.FindStatusCondition(current.conditions, v1alpha1.ConditionProgressing)
	if rollout != nil && slices.Contains(rolloutReasons, rollout.Reason) {
		text = rollout.Message
	} else if apimeta.IsStatusConditionFalse(current.conditions, v1alpha1.ConditionAccepted) {
		// The status of such a group may not change, even if a manager runs.
		return progress{running, text + "; " + apimeta.FindStatusCondition(current.conditions, v1alpha1.ConditionAccepted).Message}
	} else if current.object.GetResourceVersion() == version {
		return progress{stage: requested}
	}
	return progress{running, text + obstacles(current.conditions)}
}

// count returns the number of members with a pod hash from before, and of the others that are ready.
func (g groupState) count(before groupState) (int, int) {
	hashes := map[string]bool{}
	for _, m := range before.members {
		hashes[m.podHash] = true
	}
	var old, ready int
	for _, m := range g.members {
		if hashes[m.podHash] {
			old++
		} else if m.ready {
			ready++
		}
	}
	return old, ready
}

func (o *operation) readServers(ctx context.Context, name string) (groupState, error) {
	group, err := o.readGroup(ctx, name)
	if err != nil {
		return groupState{}, err
	}
	servers, err := o.listServers(ctx, name)
	state := groupState{object: group, noun: "servers", minimum: floorOf(group), conditions: group.Status.Conditions}
	for i := range servers {
		// A failed server is only kept for diagnosis.
		if server := &servers[i]; server.Status.Phase != v1alpha1.ServerFailed {
			state.members = append(state.members, member{server.Spec.PodHash, isReady(server)})
		}
	}
	return state, err
}

func (o *operation) readProxies(ctx context.Context, name string) (groupState, error) {
	group, err := o.readProxyGroup(ctx, name)
	if err != nil {
		return groupState{}, err
	}
	var pods corev1.PodList
	selector := client.MatchingLabels{naming.LabelRole: string(naming.RoleProxy), naming.LabelGroup: name}
	if err := o.Client.List(ctx, &pods, client.InNamespace(o.Client.Namespace), selector); err != nil {
		return groupState{}, fmt.Errorf("listing the proxies of %s: %w", name, err)
	}
	state := groupState{object: group, noun: "proxies", minimum: int(group.MinReplicas()), conditions: group.Status.Conditions}
	for i := range pods.Items {
		pod := &pods.Items[i]
		state.members = append(state.members, member{pod.Annotations[naming.AnnotationPodHash], podstatus.IsTrue(pod, corev1.PodReady)})
	}
	return state, nil
}
