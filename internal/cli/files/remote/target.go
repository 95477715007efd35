// SPDX-License-Identifier: Apache-2.0

// Package remote reaches the files of a world, a claim or an ephemeral server, with the caller's
// permissions. It reads through a server's agent where it can, and otherwise starts a files pod.
package remote

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// Target is a directory in the cluster, and what uses it at one moment.
type Target struct {
	// Name selects it on a command line.
	Name string
	// World is nil for an ephemeral server, and for a claim that no ordinal has.
	World *cluster.World
	// Upgrading is true if the game that runs on the claim is upgrading its world.
	Upgrading bool

	inputs podspec.Files
	// mount is zero and claim is nil for an ephemeral server.
	mount claims.Mount
	claim *corev1.PersistentVolumeClaim
	// writer is a pod that can write to the claim, and is neither its server nor a files pod.
	writer *corev1.Pod
}

// Find returns what an argument names: a world, a group with one world, a server, or pvc/NAME.
func Find(ctx context.Context, c *cluster.Client, argument string) (*Target, error) {
	t := &Target{Name: argument, inputs: podspec.Files{Namespace: c.Namespace}}
	var err error
	if kind, name, found := strings.Cut(argument, "/"); found && slices.Contains([]string{"pvc", "persistentvolumeclaim"}, kind) {
		err = t.findClaim(ctx, c, name)
	} else {
		err = t.findServer(ctx, c)
	}
	if err == nil && !t.IsEphemeral() {
		err = t.findUsers(ctx, c)
	}
	return t, cluster.NameRole(err, role)
}

// IsEphemeral reports whether the files are those of an ephemeral server.
func (t *Target) IsEphemeral() bool { return t.claim == nil }

// Server returns the name of the server that has a pod on the files, or "".
func (t *Target) Server() string { return cmp.Or(t.inputs.Server, &corev1.Pod{}).Name }

// Path turns an owner's path into one of the protocol. It also takes a path as the game's log shows it.
func (t *Target) Path(given string) (string, error) {
	name := given
	if t.World != nil || t.IsEphemeral() {
		name = strings.TrimPrefix(given+"/", t.inputs.DataDir()+"/")
	}
	name = path.Join(".", name)
	if name == ".." || strings.HasPrefix(name, "../") {
		return "", fmt.Errorf("%s is outside the directory of %s; specify a path inside that directory, such as plugins", given, t.Name)
	}
	return name, nil
}

func (t *Target) findServer(ctx context.Context, c *cluster.Client) error {
	object, err := c.FindWithWorlds(ctx, t.Name, cluster.Server, cluster.ServerGroup)
	if err != nil {
		return err
	}
	if group, ok := object.(*v1alpha1.ServerGroup); ok && group.IsEphemeral() {
		return fmt.Errorf("%s is an Ephemeral group; specify one of its servers, or its template claim as pvc/NAME", group.Name)
	}
	if server, ok := object.(*v1alpha1.Server); ok && server.Spec.Ordinal == nil {
		t.inputs.Server, err = getPod(ctx, c, server.Name)
		if err == nil && !agentRuns(t.inputs.Server) {
			return fmt.Errorf("%s is ephemeral, so its files can be read only while its pod runs; for its log: kubectl spawnery logs %[1]s", server.Name)
		}
		return err
	}
	return t.findWorld(ctx, c)
}

func (t *Target) findWorld(ctx context.Context, c *cluster.Client) error {
	world, err := worlds.Find(ctx, c, t.Name)
	if err != nil {
		return err
	}
	t.setWorld(world)
	pod, err := getPod(ctx, c, world.Name())
	if err != nil {
		return err
	}
	if mounted := podspec.WorldClaim(pod); mounted != "" && mounted != t.mount.Claim && !podstatus.Finished(pod) {
		return fmt.Errorf("%s is about to switch to another claim; specify pvc/%s for the old claim, or pvc/%s for the new claim", world.Name(), mounted, t.mount.Claim)
	}
	if t.claim, err = live.Claim(ctx, c, c.Namespace, t.mount.Claim); err == nil && t.claim == nil {
		return fmt.Errorf("%s has no files, because its claim %s does not exist yet; to see when the world starts, run: kubectl spawnery why %[1]s", world.Name(), t.mount.Claim)
	}
	return err
}

func (t *Target) setWorld(world cluster.World) {
	t.World, t.inputs.Group, t.mount = &world, world.Group, claims.MountOf(world.Group, world.Ordinal)
	// The searches for other pods leave the mount's own server out.
	t.mount.Server = ""
}

// findClaim treats the claim of an ordinal like that ordinal, so that naming it passes no guard.
func (t *Target) findClaim(ctx context.Context, c *cluster.Client, name string) error {
	t.mount = claims.Mount{Namespace: c.Namespace, Claim: name, Existing: true}
	var groups v1alpha1.ServerGroupList
	var err error
	if t.claim, err = live.Claim(ctx, c, c.Namespace, name); err == nil && t.claim == nil {
		return fmt.Errorf("namespace %s has no claim %q; to list the claims: kubectl get pvc -n %[1]s", c.Namespace, name)
	}
	if err := cmp.Or(err, c.List(ctx, &groups, client.InNamespace(c.Namespace))); err != nil {
		return err
	}
	for i := range groups.Items {
		group := &groups.Items[i]
		if group.Name == naming.GroupOfClaim(t.claim) {
			t.inputs.Group = group
		}
		for _, world := range cluster.WorldsOf(group) {
			if claims.MountOf(group, world.Ordinal).Claim == name {
				t.setWorld(world)
				return nil
			}
		}
	}
	return nil
}

func (t *Target) findUsers(ctx context.Context, c *cluster.Client) error {
	pods, err := t.listPods(ctx, c)
	if err != nil {
		return err
	}
	t.inputs.Claim, t.inputs.SubPath, t.inputs.Server = t.mount.Claim, t.mount.SubPath, t.mount.FindServer(pods)
	if at := slices.IndexFunc(pods, t.isAttachedFor); at >= 0 {
		t.inputs.Neighbour = &pods[at]
	}
	if t.inputs.Server == nil {
		t.writer = t.mount.FindUser(slices.DeleteFunc(slices.Clone(pods), func(pod corev1.Pod) bool { return naming.IsFilesPod(&pod) }))
		return nil
	}
	if podstatus.Ready(t.inputs.Server) {
		return nil
	}
	server, err := observe.Get[v1alpha1.Server](ctx, c, "server", client.ObjectKeyFromObject(t.inputs.Server))
	if apierrors.IsForbidden(err) {
		// The upgrade only changes the advice. A stop makes its own check.
		return nil
	}
	t.Upgrading = server != nil && observe.IsUpgrading(&server.Status)
	return err
}

// listPods reads the whole namespace only for a claim that other workloads may have.
func (t *Target) listPods(ctx context.Context, c *cluster.Client) ([]corev1.Pod, error) {
	if !t.mount.Existing {
		return live.WorldPods(ctx, c, t.mount)
	}
	var pods corev1.PodList
	err := c.List(ctx, &pods, client.InNamespace(c.Namespace))
	return pods.Items, err
}

func (t *Target) isAttachedFor(pod corev1.Pod) bool {
	return pod.Spec.NodeName != "" && pod.DeletionTimestamp == nil && claims.Mounts(&pod, t.mount.Claim)
}

func getPod(ctx context.Context, c *cluster.Client, name string) (*corev1.Pod, error) {
	return observe.Get[corev1.Pod](ctx, c, "pod", client.ObjectKey{Namespace: c.Namespace, Name: name})
}

func agentRuns(pod *corev1.Pod) bool {
	if pod == nil {
		return false
	}
	status := podstatus.Container(pod.Status.InitContainerStatuses, naming.ContainerAgent)
	return status != nil && status.State.Running != nil
}
