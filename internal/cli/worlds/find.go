// SPDX-License-Identifier: Apache-2.0

// Package worlds stops, starts and wakes the worlds of Persistent groups, with the caller's
// permissions. It prints nothing and does not wait, so that any front end can use it.
package worlds

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
)

// Selection is one world, or all worlds of a group.
type Selection struct {
	Group *v1alpha1.ServerGroup
	// Ordinal is nil for the whole group.
	Ordinal *int32
}

// Name returns the name of the world or of the group.
func (s Selection) Name() string {
	if s.Ordinal == nil {
		return s.Group.Name
	}
	return s.Worlds()[0].Name()
}

// Worlds returns the selected worlds.
func (s Selection) Worlds() []cluster.World {
	if s.Ordinal == nil {
		return cluster.WorldsOf(s.Group)
	}
	return []cluster.World{{Group: s.Group, Ordinal: *s.Ordinal}}
}

// Wakeable returns the selected worlds that are not stopped.
func (s Selection) Wakeable() []cluster.World {
	return slices.DeleteFunc(s.Worlds(), cluster.World.IsStopped)
}

// Select returns the world or the Persistent group that an argument names.
func Select(ctx context.Context, c *cluster.Client, argument string) (Selection, error) {
	object, err := c.FindWithWorlds(ctx, argument, cluster.Server, cluster.ServerGroup)
	if err != nil {
		return Selection{}, err
	}
	var selection Selection
	switch typed := object.(type) {
	case *v1alpha1.ServerGroup:
		selection.Group = typed
	case *v1alpha1.Server:
		selection = Selection{&v1alpha1.ServerGroup{}, typed.Spec.Ordinal}
		if err := c.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: typed.Spec.GroupRef.Name}, selection.Group); err != nil {
			return Selection{}, fmt.Errorf("reading the group of %s: %w", typed.Name, err)
		}
	}
	if group := selection.Group; group.IsEphemeral() {
		return Selection{}, fmt.Errorf("%s is an Ephemeral group, which keeps no worlds; use boost or pin to change its size, or drain to stop a server", group.Name)
	}
	return selection, nil
}

// Find returns the one world that an argument names. A group with one world stands for it.
func Find(ctx context.Context, c *cluster.Client, argument string) (cluster.World, error) {
	selection, err := Select(ctx, c, argument)
	if err != nil {
		return cluster.World{}, err
	}
	if selection.Ordinal == nil && (len(selection.Worlds()) != 1 || selection.Group.HasPrivateWorlds()) {
		return cluster.World{}, fmt.Errorf("%s is a group; name one of its worlds, such as %[1]s-0", selection.Name())
	}
	return selection.Worlds()[0], nil
}

func checkExists(world cluster.World) error {
	if !world.Exists() {
		return errors.New(world.BeyondReplicas())
	}
	return nil
}
