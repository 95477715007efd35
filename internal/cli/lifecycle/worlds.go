// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"fmt"

	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/stopcheck"
)

// bindWorlds completes a command whose argument may name a world without a Server.
func (o *operation) bindWorlds(cmd *cobra.Command, connection *cluster.Connection, run func(context.Context, string) error) *cobra.Command {
	o.AddFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := o.Connect(connection); err != nil {
			return err
		}
		return run(cmd.Context(), args[0])
	}
	return cmd
}

// worldsView is a Persistent group with its servers, by name.
type worldsView struct {
	group   *v1alpha1.ServerGroup
	servers map[string]*v1alpha1.Server
	state   stopcheck.GroupState
}

func (o *operation) readWorlds(ctx context.Context, name string) (worldsView, error) {
	group, err := o.readGroup(ctx, name)
	if err != nil {
		return worldsView{}, err
	}
	state, err := stopcheck.Observer{Client: o.Client}.ObserveGroup(ctx, group)
	if err != nil {
		return worldsView{}, err
	}
	servers, err := o.listServers(ctx, name)
	view := worldsView{group, map[string]*v1alpha1.Server{}, state}
	for i := range servers {
		view.servers[servers[i].Name] = &servers[i]
	}
	return view, err
}

// checkWorlds is checkGroup for a request that needs a new server.
func (o *operation) checkWorlds(name string, judge func(worldsView) progress) func(context.Context) (progress, error) {
	return o.checkGroup(name, func(view worldsView) progress {
		if view.state.Problem != "" {
			return view.notAccepted()
		}
		return judge(view)
	})
}

func (v worldsView) notAccepted() progress {
	return progress{undone, fmt.Sprintf("the request is stored, but has no effect until %s is accepted: %s", v.group.Name, v.state.Problem)}
}

func (v worldsView) condition(kind string) metav1.Condition {
	return ptr.Deref(apimeta.FindStatusCondition(v.group.Status.Conditions, kind), metav1.Condition{})
}

// checkGroup returns a check that reads a group, and asks judge once the manager acts on its spec.
func (o *operation) checkGroup(name string, judge func(worldsView) progress) func(context.Context) (progress, error) {
	return func(ctx context.Context) (progress, error) {
		view, err := o.readWorlds(ctx, name)
		switch {
		case apierrors.IsNotFound(err):
			return progress{undone, "group " + name + " was deleted"}, nil
		case err != nil:
			return progress{}, err
		case !worlds.IsObserved(view.group), awaitsRetry(view.group):
			return progress{stage: requested}, nil
		}
		return judge(view), nil
	}
}

// awaitsRetry reports whether the status is older than the retry annotation, which changes no generation.
func awaitsRetry(group *v1alpha1.ServerGroup) bool {
	requested := plan.RequestedRetry(group)
	return requested != "" && requested != group.Status.ObservedRetry
}

func (v worldsView) world(ordinal int32) cluster.World {
	return cluster.World{Group: v.group, Ordinal: ordinal}
}

// bootProgress returns the progress of a world that must run.
func (v worldsView) bootProgress(world cluster.World) progress {
	name, status := world.Name(), world.Status()
	switch server := v.servers[name]; {
	case server != nil && isReady(server) && server.Spec.RetireReason == v1alpha1.RetireNone && !world.IsAtRest():
		return progress{done, name + " is ready."}
	case v.cannotStart(world):
		return progress{undone, fmt.Sprintf("%s cannot start; to see the reason and the fix, run: kubectl spawnery why %[1]s", name)}
	case status.Delay == v1alpha1.WakeAfterBackup:
		return progress{running, name + " is waiting for its backup to finish"}
	case status.Delay == v1alpha1.WakeAfterBackOff:
		return progress{running, name + " waits, because a start has failed"}
	case server != nil:
		return progress{running, describeServer(server) + obstacles(v.group.Status.Conditions)}
	}
	return progress{running, name + " has no server yet" + obstacles(v.group.Status.Conditions)}
}

// cannotStart asks the group only about a world without a status. Where worlds sleep, the others still
// start after the group has given up on one.
func (v worldsView) cannotStart(world cluster.World) bool {
	if server := v.servers[world.Name()]; server != nil && observe.StartIsHeld(server) {
		return true
	}
	if status := world.Status(); status.State != "" {
		return status.Delay == v1alpha1.WakeFailed
	}
	return v.servers[world.Name()] == nil && v.condition(v1alpha1.ConditionBackingOff).Reason == v1alpha1.ReasonGaveUp
}

// restingWorlds counts the worlds that need no server, because they sleep or are stopped.
func restingWorlds(group *v1alpha1.ServerGroup) int {
	var resting int
	for _, world := range cluster.WorldsOf(group) {
		if world.IsAtRest() {
			resting++
		}
	}
	return resting
}

// restProgress returns the end of a restart after which a world stays without a server.
func restProgress(world cluster.World) progress {
	if world.IsStopped() {
		return progress{undone, (&cluster.NoServerError{World: world}).Error()}
	}
	return progress{done, world.Name() + " has stopped and is asleep, because nothing keeps it awake. It starts when a player joins."}
}

// noteRestingWorlds says that a restart of a group wakes no world.
func (o *operation) noteRestingWorlds(object client.Object) {
	if group, ok := object.(*v1alpha1.ServerGroup); ok && restingWorlds(group) > 0 {
		o.Say("Skipping %s. A restart is not needed, because a world gets a new server each time it starts.", english.Plural(restingWorlds(group), "sleeping or stopped world", ""))
	}
}
