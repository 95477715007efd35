// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// World is one ordinal of a Persistent group. It has no Server while it sleeps or is stopped.
type World struct {
	Group   *v1alpha1.ServerGroup
	Ordinal int32
}

// WorldsOf returns the worlds below a group's spec.replicas, except unassigned ones. An Ephemeral group has none.
func WorldsOf(group *v1alpha1.ServerGroup) []World {
	if group.IsEphemeral() {
		return nil
	}
	worlds := make([]World, ptr.Deref(group.Spec.Replicas, 0))
	for i := range worlds {
		worlds[i] = World{group, int32(i)}
	}
	return slices.DeleteFunc(worlds, World.IsUnassigned)
}

// WorldTitled returns the private world of a group that has a title.
func WorldTitled(group *v1alpha1.ServerGroup, title string) (World, error) {
	for _, world := range WorldsOf(group) {
		if world.Status().Title == title {
			return world, nil
		}
	}
	return World{}, fmt.Errorf("%s has no world with the title %q; to list the titles, run: kubectl get worldassignments", group.Name, title)
}

// IsUnassigned reports whether the world is private and has no valid WorldAssignment.
func (w World) IsUnassigned() bool { return w.Group.HasPrivateWorlds() && w.Status().Title == "" }

// Name returns the name that the world's Server has while it runs.
func (w World) Name() string { return naming.PersistentServerName(w.Group.Name, w.Ordinal) }

// Exists reports whether the group's spec.replicas includes the world.
func (w World) Exists() bool {
	return !w.Group.IsEphemeral() && w.Ordinal < ptr.Deref(w.Group.Spec.Replicas, 0)
}

// IsStopped reports whether spec.stoppedOrdinals lists the world. Its server may still be draining.
func (w World) IsStopped() bool { return slices.Contains(w.Group.Spec.StoppedOrdinals, w.Ordinal) }

// Status returns the world's entry of status.worlds. It is zero if there is none.
func (w World) Status() v1alpha1.WorldStatus {
	worlds := w.Group.Status.Worlds
	if i := slices.IndexFunc(worlds, func(world v1alpha1.WorldStatus) bool { return ptr.Equal(world.Ordinal, &w.Ordinal) }); i >= 0 {
		return worlds[i]
	}
	return v1alpha1.WorldStatus{}
}

// IsAtRest reports whether the world is asleep or stopped, or on its way there.
func (w World) IsAtRest() bool {
	return slices.Contains([]v1alpha1.WorldState{v1alpha1.WorldAsleep, v1alpha1.WorldStopped, v1alpha1.WorldStopping, v1alpha1.WorldFailed}, w.Status().State)
}

// Placeholder returns a Server with the world's name, group and ordinal, which is not in the cluster.
func (w World) Placeholder() *v1alpha1.Server {
	server := &v1alpha1.Server{}
	server.Namespace, server.Name = w.Group.Namespace, w.Name()
	server.Spec.GroupRef.Name, server.Spec.NetworkRef, server.Spec.Ordinal = w.Group.Name, w.Group.Spec.NetworkRef, &w.Ordinal
	return server
}

// NoServerError is the error of Find for a world that has no Server.
type NoServerError struct{ World World }

// Error says why the world has no Server, and how it gets one.
func (e *NoServerError) Error() string {
	switch name := e.World.Name(); {
	case e.World.IsStopped():
		return fmt.Sprintf("%s is stopped, so it has no server; to start it: kubectl spawnery start %[1]s", name)
	case e.World.IsUnassigned():
		return fmt.Sprintf("%s has no valid WorldAssignment, so it has no server; to list the invalid assignments, run: kubectl spawnery why %s", name, e.World.Group.Name)
	case e.World.Status().State == v1alpha1.WorldAsleep:
		return fmt.Sprintf("%s is asleep, so it has no server; to wake it: kubectl spawnery wake %[1]s", name)
	default:
		return fmt.Sprintf("%s has no server yet; to see the reason, run: kubectl spawnery why %[1]s", name)
	}
}

// AbsentWorld returns the world of a NoServerError.
func AbsentWorld(err error) (World, bool) {
	if absent, ok := errors.AsType[*NoServerError](err); ok {
		return absent.World, true
	}
	return World{}, false
}

// FindWithWorlds is like Find, but returns a placeholder for a world that has no Server. It is for
// commands that need only a server's name.
func (c *Client) FindWithWorlds(ctx context.Context, argument string, kinds ...Kind) (client.Object, error) {
	object, err := c.Find(ctx, argument, kinds...)
	if world, absent := AbsentWorld(err); absent {
		return world.Placeholder(), nil
	}
	return object, err
}

// worldNamed returns the ordinal of a Persistent group that has the name. It may be beyond replicas.
func (c *Client) worldNamed(ctx context.Context, name string) (World, bool) {
	groupName, ordinal, ok := naming.OrdinalOfDataClaim(naming.DataClaimName(name))
	if !ok {
		return World{}, false
	}
	group := &v1alpha1.ServerGroup{}
	err := c.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: groupName}, group)
	return World{group, ordinal}, err == nil && !group.IsEphemeral()
}

// BeyondReplicas says why a world does not exist.
func (w World) BeyondReplicas() string {
	return fmt.Sprintf("spec.replicas of %s is %d, and must be at least %d for %s to run", w.Group.Name, ptr.Deref(w.Group.Spec.Replicas, 0), w.Ordinal+1, w.Name())
}
