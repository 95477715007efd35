// SPDX-License-Identifier: Apache-2.0

// Package stopcheck reads whether one world could come back after a stop. The controllers and the
// kubectl plugin share it, and the table in package ordinals decides.
package stopcheck

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/joinable"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// ErrNoAnswer is returned by an Observer's Try to leave the decision to the manager's last dry run.
var ErrNoAnswer = errors.New("the dry run says nothing about the pod")

// Observer reads the objects. It skips what the caller may not read.
type Observer struct {
	// Client may be a cache, and Live must not be.
	Client, Live client.Reader
	Now          time.Time
	// DrainTaints are additional taint keys that mark a node as about to be removed.
	DrainTaints []string
	// Try calls Replacement.Try with the caller's client and image. If it is nil, there is no dry run.
	Try func(context.Context, Replacement) (Problem, error)
}

// Observe returns the prospect of a Server. It is zero for an ephemeral one, and for one that only waits
// until a deleted claim is gone.
func (o Observer) Observe(ctx context.Context, server *v1alpha1.Server) (ordinals.Prospect, error) {
	if server.Spec.Ordinal == nil || server.Status.PodUID == "" && observe.ClaimStateOf(server) == model.ClaimTerminating {
		return ordinals.Prospect{}, nil
	}
	w, err := o.read(ctx, server)
	if err != nil {
		return ordinals.Prospect{}, fmt.Errorf("checking whether %s could start again: %w", server.Name, err)
	}
	return w.prospect(o.Now), nil
}

func (o Observer) read(ctx context.Context, server *v1alpha1.Server) (*world, error) {
	w := &world{server: server}
	var errs [3]error
	w.pod, errs[0] = observe.Get[corev1.Pod](ctx, o.Client, "pod", client.ObjectKeyFromObject(server))
	w.claim, errs[1] = live.Claim(ctx, o.Client, server.Namespace, podspec.CurrentClaim(server, w.pod))
	w.group, errs[2] = observe.Get[v1alpha1.ServerGroup](ctx, o.Client, "group", client.ObjectKey{Namespace: server.Namespace, Name: server.Spec.GroupRef.Name})
	if err := errors.Join(ignoreForbidden(errs[0]), ignoreForbidden(errs[1]), errs[2]); err != nil || !w.isWanted() {
		return w, err
	}
	if err := o.readGroup(ctx, w); err != nil {
		return w, err
	}
	return w, errors.Join(ignoreForbidden(o.readTrial(ctx, w)), ignoreForbidden(o.readNext(ctx, w)))
}

// readGroup checks that the group would create the next pod, and that the API server would accept it.
// The refusal of another world's pod counts only if this world's own dry run gives no answer.
func (o Observer) readGroup(ctx context.Context, w *world) error {
	var err error
	if w.state, err = o.ObserveGroup(ctx, w.group); err != nil || w.state.Problem != "" {
		return err
	}
	w.refusal = w.state.podRefusal
	isRefused := w.refusal != "" && w.group.Status.RefusedServer == w.server.Name
	if isRefused || w.state.network == nil || w.pod == nil || o.Try == nil {
		return nil
	}
	group, _ := joinable.Recorded(w.group)
	switch own, err := o.Try(ctx, Replacement{Network: w.state.network, Group: group.ServerGroup, Server: w.server}); {
	case err == nil:
		w.refusal = own.Message
	case !errors.Is(err, ErrNoAnswer):
		return err
	}
	return nil
}

// readNext checks the claim and the node that the world's next pod needs.
func (o Observer) readNext(ctx context.Context, w *world) error {
	mount, claim := claims.NextMount(w.group, w.server), w.claim
	var err error
	if claim == nil || claim.Name != mount.Claim {
		if claim, err = live.Claim(ctx, o.Live, mount.Namespace, mount.Claim); err != nil {
			return err
		}
	}
	w.problem = cmp.Or(mount.Check(claim), claims.CheckVolume(claim))
	if mount.Existing && !w.problem.Found() {
		others, err := live.ForeignPods(ctx, o.Live, mount.Namespace)
		if err != nil {
			return err
		}
		// A files pod ends by itself.
		w.problem = mount.InUseBy(mount.FindUser(slices.DeleteFunc(others, func(pod corev1.Pod) bool { return naming.IsFilesPod(&pod) })))
	}
	return o.readNode(ctx, w, claim)
}

func (o Observer) readNode(ctx context.Context, w *world, claim *corev1.PersistentVolumeClaim) error {
	if w.pod == nil || claim == nil || !apimeta.IsStatusConditionTrue(w.group.Status.Conditions, v1alpha1.ConditionNodeDraining) {
		return nil
	}
	view, nodesErr := observe.Nodes(ctx, o.Client, o.DrainTaints)
	volume, volumeErr := observe.Volume(ctx, o.Live, claim)
	network, networkErr := observe.Get[v1alpha1.Network](ctx, o.Client, "network", client.ObjectKey{Namespace: w.group.Namespace, Name: w.group.Spec.NetworkRef.Name})
	err := cmp.Or(nodesErr, volumeErr, networkErr)
	if apierrors.IsForbidden(err) {
		// The group reports a leaving node, and this user cannot see whether another one would do.
		w.node = model.NodeDepartingVolumeBound
	} else if err == nil && network != nil {
		next := podspec.WithScheduling(w.pod, podspec.ResolveServer(network, w.group))
		w.node = view.StateForWorld(w.pod, next, cmp.Or(volume, &corev1.PersistentVolume{}).Spec.NodeAffinity)
	}
	return err
}

func ignoreForbidden(err error) error {
	if apierrors.IsForbidden(err) {
		return nil
	}
	return err
}
