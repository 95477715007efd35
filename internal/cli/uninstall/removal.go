// SPDX-License-Identifier: Apache-2.0

package uninstall

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/installation"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/objects/savedworlds"
)

const pollInterval = 500 * time.Millisecond

var notFinished = fields.ParseSelectorOrDie("status.phase!=Failed,status.phase!=Succeeded")

// removal makes and carries out a plan. Its only state is the cluster, so it can be repeated.
type removal struct {
	// force is the value of --force-stop.
	force  bool
	client *cluster.Client
	// namespace is the manager's namespace, if the user named it.
	namespace string
	progress  io.Writer
}

func (r *removal) plan(ctx context.Context) (*survey, plan, error) {
	s, err := takeSurvey(ctx, r.client, r.namespace)
	if err != nil {
		return nil, plan{}, err
	}
	p, err := decide(s)
	if err == nil && !r.force {
		err = checkWorlds(ctx, r.client, p)
	}
	if err != nil {
		return nil, plan{}, err
	}
	return s, p, checkClaims(ctx, r.client, s, p)
}

// carryOut checks the cluster again before each half, because a confirmation and a drain take time.
// It deletes only what both the approved plan and the current one name.
func (r *removal) carryOut(ctx context.Context, approved plan) error {
	s, _, err := r.plan(ctx)
	if err != nil {
		return err
	}
	if err := r.removeNetworks(ctx, s, approved.networks); err != nil || len(approved.operator) == 0 {
		return err
	}
	s, current, err := r.plan(ctx)
	if err != nil {
		return err
	}
	if len(current.networks) > 0 {
		return createdMeanwhile(current.networks[0])
	}
	if !slices.EqualFunc(approved.operator, current.operator, func(a, b object) bool { return a.UID == b.UID }) {
		return fmt.Errorf("the installation in namespace %s has changed since the plan was shown; repeat the command to see the new plan", s.namespace)
	}
	return r.removeOperator(ctx, s, current.operator)
}

func createdMeanwhile(o object) error {
	return fmt.Errorf("%s was created in the meantime; stop whatever creates it, and repeat the command", describe(o))
}

func (r *removal) removeNetworks(ctx context.Context, s *survey, approved []object) error {
	if err := r.removeAll(ctx, ofKind(approved, "ServerGroup", "ProxyGroup", "ExternalServer", "Backup", "Restore")); err != nil {
		return err
	}
	if err := r.waitFor(ctx, func(ctx context.Context) (string, error) { return r.drain(ctx, s) }); err != nil {
		return err
	}
	// No group is left that would take them back at once.
	if err := r.saveAssignments(ctx, ofKind(approved, "WorldAssignment")); err != nil {
		return err
	}
	// The proxies get their list of servers from the Network, so it outlives them. A JoinRule that is deleted
	// before its Network would count as lifted.
	if err := r.removeAll(ctx, slices.Concat(ofKind(approved, "Network"), ofKind(approved, "ScaleBoost", "JoinRule", "WorldAssignment"))); err != nil {
		return err
	}
	return r.waitUntilGone(ctx, where(approved, func(o object) bool { return !isWorkload(o) }))
}

// saveAssignments keeps the members of private worlds, which exist only in the cluster.
func (r *removal) saveAssignments(ctx context.Context, assignments []object) error {
	namespaces := sets.New[string]()
	for _, assignment := range assignments {
		namespaces.Insert(assignment.Namespace)
	}
	for _, namespace := range sets.List(namespaces) {
		var list v1alpha1.WorldAssignmentList
		err := r.client.List(ctx, &list, client.InNamespace(namespace))
		if err == nil && len(list.Items) > 0 {
			err = savedworlds.Save(ctx, r.client, list.Items)
		}
		if err != nil {
			return fmt.Errorf("no WorldAssignment was deleted, because those of namespace %s could not be saved; "+
				"export and delete them yourself, and repeat the command: %w", namespace, err)
		}
		r.say("Saved the WorldAssignments in ConfigMap " + namespace + "/" + savedworlds.ConfigMap + ".")
	}
	return nil
}

// drain deletes the Servers, and after them the pods that are left. It returns what it waits for.
func (r *removal) drain(ctx context.Context, s *survey) (string, error) {
	objects, err := listNetworks(ctx, r.client, s.watched)
	if err != nil {
		return "", err
	}
	alive := func(o object) bool { return o.DeletionTimestamp == nil }
	if groups := where(ofKind(objects, "ServerGroup", "ProxyGroup", "ExternalServer"), alive); len(groups) > 0 {
		return "", createdMeanwhile(groups[0])
	}
	left, why := ofKind(objects, "Server"), "A server stops when its players have left, or after its group's drain.timeoutSeconds."
	if len(left) == 0 {
		left, why = ofKind(objects, "Pod"), "A proxy pod keeps running while players wait on it, for up to routing.holdSeconds. Other pods stop within their grace period, unless their node is down."
	} else if problem := r.managerProblem(ctx, s.namespace); problem != "" {
		why = "They need the manager, but " + problem + "."
	}
	for _, o := range where(left, alive) {
		if err := remove(ctx, r.client, o); err != nil {
			return "", err
		}
	}
	return waitingFor(left, why), nil
}

// managerProblem only explains a wait, so it ignores errors.
func (r *removal) managerProblem(ctx context.Context, namespace string) string {
	found, err := installation.Find(ctx, r.client)
	if err != nil {
		return ""
	}
	manager, _ := chooseManager(found, namespace)
	return managerProblem(found, manager)
}

func (r *removal) removeOperator(ctx context.Context, s *survey, objects []object) error {
	if s.manager != nil {
		if err := r.stopManager(ctx, deploymentOf(s.manager)); err != nil {
			return err
		}
	}
	crds := ofKind(objects, crdKind)
	if err := r.removeAll(ctx, crds); err != nil {
		return err
	}
	if err := r.waitUntilGone(ctx, crds); err != nil {
		return err
	}
	return r.removeAll(ctx, where(objects, func(o object) bool { return o.Kind != crdKind }))
}

// stopManager comes before the roles are deleted, so that no call of the manager is denied.
func (r *removal) stopManager(ctx context.Context, deployment object) error {
	r.say("Stopping " + describe(deployment) + ".")
	if err := r.client.Patch(ctx, deployment, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"replicas":0}}`))); err != nil {
		return fmt.Errorf("scaling the manager to zero: %w", err)
	}
	return r.waitFor(ctx, func(ctx context.Context) (string, error) {
		// A pod that was evicted earlier stays until its ReplicaSet is deleted.
		running := client.MatchingFieldsSelector{Selector: notFinished}
		pods, err := list(ctx, r.client, []string{deployment.Namespace}, core("Pod"), installation.ManagerLabels(), running)
		return waitingFor(pods, "The manager is stopping."), err
	})
}

func (r *removal) removeAll(ctx context.Context, objects []object) error {
	for _, o := range objects {
		if err := remove(ctx, r.client, o); err != nil {
			return err
		}
		r.say("Deleted " + describe(o) + ".")
	}
	return nil
}

func (r *removal) waitUntilGone(ctx context.Context, objects []object) error {
	return r.waitFor(ctx, func(ctx context.Context) (string, error) {
		var err error
		// An object that is gone stays gone, so the next poll does not read it.
		objects, err = whereConcurrently(ctx, objects, func(ctx context.Context, o object) (bool, error) {
			current := reference(o.GroupVersionKind(), o.Namespace, o.Name)
			if err := r.client.Get(ctx, client.ObjectKeyFromObject(o), current); ignoreAbsent(err) != nil {
				return false, fmt.Errorf("reading %s: %w", describe(o), err)
			}
			return current.UID == o.UID, nil
		})
		return waitingFor(objects, "Finalizers delay their deletion."), err
	})
}

func waitingFor(objects []object, why string) string {
	const shown = 3
	if len(objects) == 0 {
		return ""
	}
	return "Waiting for " + shorten.Join(describeAll(objects), shown) + ". " + why
}

// waitFor polls until pending returns "", and prints each new text that it returns.
func (r *removal) waitFor(ctx context.Context, pending func(context.Context) (string, error)) error {
	var shown string
	err := wait.PollUntilContextCancel(ctx, pollInterval, true, func(ctx context.Context) (bool, error) {
		text, err := pending(ctx)
		if err == nil && text != "" && text != shown {
			shown = text
			r.say(text)
		}
		return text == "", err
	})
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("%w. %s", context.Cause(ctx), shown)
	}
	return err
}

func (r *removal) say(text string) { _, _ = fmt.Fprintln(r.progress, terminal.Clean(text)) }
