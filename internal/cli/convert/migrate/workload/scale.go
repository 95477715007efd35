// SPDX-License-Identifier: Apache-2.0

package workload

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/installer"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/old"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

type fields = objects.Fields

// scaled also sets the fence, or removes it for nil.
func scaled(replicas int32, fence any) fields {
	return fields{"spec": fields{"replicas": replicas, "template": fields{"spec": fields{"nodeSelector": fields{setup.Fence: fence}}}}}
}

// Annotate stores a setup.Rollback on each workload, for convert, which does not read the cluster.
func (s *Set) Annotate(ctx context.Context) error {
	return sequence.Each(s.Input.Workloads(), func(workload setup.Workload) error {
		before := setup.Rollback{Replicas: workload.Replicas, Services: map[string]corev1.ServiceSpec{}, Annotations: map[string]map[string]*string{}}
		for _, group := range s.Manifest.Groups() {
			before.Groups = append(before.Groups, group.GetName())
		}
		for _, ref := range installer.KeptFromHelm(s.Input.Result) {
			before.Annotations[ref.String()] = map[string]*string{installer.KeepPolicy: nil}
		}
		for _, ref := range slices.DeleteFunc(s.services(), func(ref setup.Ref) bool { return !workload.HasService(ref) }) {
			spec := s.Input.Objects[ref].Service
			before.Services[ref.Name] = corev1.ServiceSpec{Selector: spec.Selector, Ports: spec.Ports}
			if annotations := routerAnnotations(s.Input.Result, ref); len(annotations) > 0 {
				maps.Copy(annotations, before.Annotations[ref.String()])
				before.Annotations[ref.String()] = annotations
			}
		}
		return s.Cluster.Annotate(ctx, setup.RollbackAnnotation, setup.ToJSON(before), workload.Ref())
	})
}

// keepClaims must precede the stop of a StatefulSet, which could otherwise delete the world. A rollback restores only
// the policy, from which the controller derives the owners of the claims again.
func keepClaims(ctx context.Context, c *objects.Cluster, server *setup.Server) error {
	const policy = "persistentVolumeClaimRetentionPolicy"
	var undone [][]string
	if server.Replicas > 0 {
		undone = [][]string{{"spec", policy}}
	}
	retain := fields{"spec": fields{policy: fields{"whenDeleted": "Retain", "whenScaled": "Retain"}}}
	if err := c.Patch(ctx, c.Object(server.Ref()), retain, undone...); err != nil {
		return err
	}
	return sequence.Each(server.Pod.Volumes, func(volume corev1.Volume) error {
		if volume.PersistentVolumeClaim == nil {
			return nil
		}
		claim := c.Object(setup.Ref{Kind: setup.Claim, Name: volume.PersistentVolumeClaim.ClaimName})
		return c.Patch(ctx, claim, fields{"metadata": fields{"ownerReferences": nil}})
	})
}

// Stop returns the unclean exits, by workload.
func (s *Set) Stop(ctx context.Context) (map[string]string, error) {
	exits, games := map[string]string{}, map[setup.Ref]string{}
	for _, server := range s.Input.Servers {
		if games[server.Ref()] = server.Game().Name; server.DeletesClaims {
			if err := keepClaims(ctx, s.Cluster, server); err != nil {
				return nil, err
			}
		}
	}
	return exits, sequence.Each(s.Input.Workloads(), func(workload setup.Workload) error {
		exit, err := stop(ctx, s.Cluster, workload, games[workload.Ref()])
		if games[workload.Ref()] != "" {
			exits[workload.Name] = exit
		}
		return err
	})
}

// stop watches the pods, because a pod shows its exit code only in the moment before it is gone. game may be empty.
func stop(ctx context.Context, c *objects.Cluster, workload setup.Workload, game string) (string, error) {
	pods, err := listPods(ctx, c, workload)
	if err != nil {
		return "", err
	}
	options, _ := podsOf(c.Client.Namespace, workload)
	changes, err := c.Client.Watch(ctx, &corev1.PodList{}, options...)
	if err != nil {
		return "", sequence.Wrapf(err, "watching the pods of %s", workload.Ref())
	}
	defer changes.Stop()
	exit := make(chan string, 1)
	go func() { exit <- exitOf(changes, pods, game) }()
	// The wait never ends before the owner's stop period does.
	patient := *c
	for _, pod := range pods {
		patient.Timeout = max(patient.Timeout, c.Timeout+time.Duration(ptr.Deref(pod.Spec.TerminationGracePeriodSeconds, 0))*time.Second)
	}
	if err = c.Patch(ctx, c.Object(workload.Ref()), scaled(0, "true")); err == nil {
		err = patient.Until(ctx, "the pods of "+workload.Ref().String()+" to stop", func(ctx context.Context) (bool, error) {
			left, err := listPods(ctx, c, workload)
			return len(left) == 0, err
		})
	}
	// The watch may be a little behind the list.
	defer time.AfterFunc(time.Second, changes.Stop).Stop()
	return <-exit, err
}

// exitOf returns when the pods have ended, or the watch has.
func exitOf(changes watch.Interface, pods []corev1.Pod, game string) string {
	var exit string
	for left := slices.Clone(pods); len(left) > 0; {
		event, isOpen := <-changes.ResultChan()
		if !isOpen {
			break
		}
		pod, _ := event.Object.(*corev1.Pod)
		at := slices.IndexFunc(left, func(other corev1.Pod) bool { return pod != nil && other.UID == pod.UID })
		if at < 0 {
			continue
		}
		if status := podstatus.Container(pod.Status.ContainerStatuses, game); status != nil && status.State.Terminated != nil {
			exit = cmp.Or(exit, old.DescribeExit(status.State.Terminated.ExitCode))
		}
		if event.Type == watch.Deleted || podstatus.Finished(pod) {
			left = slices.Delete(left, at, at+1)
		}
	}
	return exit
}

// Start also points the Services at the old pods again.
func (s *Set) Start(ctx context.Context) error {
	return sequence.Run(ctx, sequence.For(s.restoreService, s.services()...), sequence.For(func(ctx context.Context, workload setup.Workload) error {
		return s.Cluster.Patch(ctx, s.Cluster.Object(workload.Ref()), scaled(workload.Replicas, nil))
	}, s.Input.Workloads()...))
}

// borrowed returns all objects of the owner that a move may have changed.
func (s *Set) borrowed() []setup.Ref {
	refs := slices.Concat(s.Input.Kept(), s.Input.Repointed)
	for _, workload := range s.Input.Workloads() {
		refs = append(refs, workload.Ref())
	}
	return refs
}

// Restore ends a rollback. It leaves the owner's objects as they were.
func (s *Set) Restore(ctx context.Context) error {
	return sequence.Run(ctx, sequence.For(func(ctx context.Context, workload setup.Workload) error {
		return s.Cluster.Annotate(ctx, setup.RollbackAnnotation, nil, workload.Ref())
	}, s.Input.Workloads()...), sequence.For(func(ctx context.Context, ref setup.Ref) error {
		return s.Cluster.Restore(ctx, s.Cluster.Object(ref))
	}, s.borrowed()...))
}

// Remove deletes the workloads.
func (s *Set) Remove(ctx context.Context) error {
	return sequence.Run(ctx, sequence.For(func(ctx context.Context, workload setup.Workload) error {
		err := s.Cluster.Client.Delete(ctx, s.Cluster.Object(workload.Ref()), client.PropagationPolicy(metav1.DeletePropagationBackground))
		return sequence.Wrapf(client.IgnoreNotFound(err), "deleting %s", workload.Ref())
	}, s.Input.Workloads()...), sequence.For(func(ctx context.Context, ref setup.Ref) error {
		return s.Cluster.Forget(ctx, s.Cluster.Object(ref))
	}, s.borrowed()...))
}
