// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"context"
	"fmt"
	"maps"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// record stores a setup.Rollback on the old workload, so that it is deleted with it.
func (m *move) record(ctx context.Context, old setup.Workload) error {
	record := setup.Rollback{Replicas: old.Replicas, Services: map[string]corev1.ServiceSpec{}, Annotations: map[string]map[string]*string{}}
	for _, group := range m.objectsOf("ServerGroup", "ProxyGroup") {
		record.Groups = append(record.Groups, group.GetName())
	}
	for _, ref := range m.keptFromHelm() {
		record.Annotations[ref.String()] = map[string]*string{keepPolicy: nil}
	}
	for _, ref := range slices.Concat(m.ServiceRefs(), m.Repointed) {
		if !hasService(old, ref) {
			continue
		}
		spec := m.Objects[ref].Service
		record.Services[ref.Name] = corev1.ServiceSpec{Selector: spec.Selector, Ports: spec.Ports}
		if annotations := m.oldAnnotations(ref); len(annotations) > 0 {
			maps.Copy(annotations, record.Annotations[ref.String()])
			record.Annotations[ref.String()] = annotations
		}
	}
	return m.annotate(ctx, setup.RollbackAnnotation, setup.ToJSON(record), old.Ref())
}

func hasService(old setup.Workload, ref setup.Ref) bool {
	return slices.ContainsFunc(old.Services, func(service corev1.Service) bool { return service.Name == ref.Name })
}

// oldAnnotations returns the annotations of a Service that a manifest may change. Those that it lacks are nil.
func (m *move) oldAnnotations(ref setup.Ref) map[string]*string {
	values := map[string]*string{}
	for _, old := range m.Servers {
		if !slices.ContainsFunc(old.Services, func(service corev1.Service) bool { return service.Name == ref.Name && old.MayBeScaledBy(service) }) {
			continue
		}
		for _, key := range translate.RouterScaling {
			values[key] = nil
			if value, was := m.Objects[ref].Annotations[key]; was {
				values[key] = &value
			}
		}
	}
	return values
}

// keepClaims must precede the stop of a StatefulSet, which could otherwise delete the world.
func (m *move) keepClaims(ctx context.Context, w *world) error {
	if err := m.patch(ctx, w.Old.Ref(), fields{"spec": fields{"persistentVolumeClaimRetentionPolicy": fields{"whenDeleted": "Retain", "whenScaled": "Retain"}}}); err != nil {
		return err
	}
	return each(w.Old.Pod.Volumes, func(volume corev1.Volume) error {
		if volume.PersistentVolumeClaim == nil {
			return nil
		}
		return m.patch(ctx, setup.Ref{Kind: setup.Claim, Name: volume.PersistentVolumeClaim.ClaimName}, fields{"metadata": fields{"ownerReferences": nil}})
	})
}

// oldPods leaves out the new pod and the pods of jobs, which may have the same labels. It also leaves out pods
// that have ended, because an evicted pod outlasts the stop of its workload.
func (m *move) oldPods(ctx context.Context, old setup.Workload) ([]corev1.Pod, error) {
	var pods corev1.PodList
	selector, err := labels.Parse(old.Selector + ",!" + naming.LabelManagedBy + ",!" + batchv1.JobNameLabel)
	if err == nil {
		err = m.client.List(ctx, &pods, client.InNamespace(m.Namespace), client.MatchingLabelsSelector{Selector: selector})
	}
	return slices.DeleteFunc(pods.Items, func(pod corev1.Pod) bool { return podstatus.Finished(&pod) }), wrap(err, "listing the pods of %s", old.Ref())
}

// scale also sets the fence, or removes it for nil.
func (m *move) scale(ctx context.Context, old setup.Workload, replicas int32, fence any, options ...client.PatchOption) error {
	return m.patch(ctx, old.Ref(), fields{"spec": fields{"replicas": replicas, "template": fields{"spec": fields{"nodeSelector": fields{setup.Fence: fence}}}}}, options...)
}

func (m *move) stopOld(ctx context.Context) error {
	if m.Compose != nil {
		return m.stopContainers(ctx)
	}
	return each(m.Workloads(), func(old setup.Workload) error {
		if err := m.scale(ctx, old, 0, "true"); err != nil {
			return err
		}
		return m.until(ctx, "the pods of "+old.Ref().String()+" to stop", func(ctx context.Context) (bool, error) {
			pods, err := m.oldPods(ctx, old)
			return len(pods) == 0, err
		})
	})
}

func (m *move) startOld(ctx context.Context) error {
	if m.Compose != nil {
		return m.startContainers(ctx)
	}
	return inOrder(ctx, bind(m.restoreService, slices.Concat(m.ServiceRefs(), m.Repointed)...),
		bind(func(ctx context.Context, old setup.Workload) error { return m.scale(ctx, old, old.Replicas, nil) }, m.Workloads()...))
}

func (m *move) releaseOld(ctx context.Context) error {
	return inOrder(ctx, m.showReleases, bind(func(ctx context.Context, old setup.Workload) error {
		return m.annotate(ctx, setup.RollbackAnnotation, nil, old.Ref())
	}, m.Workloads()...))
}

func (m *move) deleteWorkload(ctx context.Context, old setup.Workload) error {
	return wrap(client.IgnoreNotFound(m.client.Delete(ctx, m.object(old.Ref()), client.PropagationPolicy(metav1.DeletePropagationBackground))), "deleting %s", old.Ref())
}

// point replaces a Service's selector and ports, which an apply would merge with the old ones.
func (m *move) point(ctx context.Context, ref setup.Ref, spec corev1.ServiceSpec, options ...client.PatchOption) error {
	patch := fmt.Appendf(nil, `[{"op":"add","path":"/spec/selector","value":%s},{"op":"add","path":"/spec/ports","value":%s}]`, setup.ToJSON(spec.Selector), setup.ToJSON(spec.Ports))
	return wrap(m.client.Patch(ctx, m.object(ref), client.RawPatch(types.JSONPatchType, patch), options...), "changing %s", ref)
}

// pointAtNew leaves a missing Service to the apply that follows.
func (m *move) pointAtNew(ctx context.Context, name string, options ...client.PatchOption) error {
	var service corev1.Service
	if err := m.decode("Service", name, &service); err != nil {
		return err
	}
	return client.IgnoreNotFound(m.point(ctx, setup.Ref{Kind: setup.Service, Name: name}, service.Spec, options...))
}

// pointServices also resets the Services that only an attempt with other flags has used.
func (m *move) pointServices(ctx context.Context) error {
	abandoned := slices.DeleteFunc(slices.Clone(m.Repointed), func(ref setup.Ref) bool { return slices.Contains(m.ServiceRefs(), ref) })
	return inOrder(ctx, bind(m.restoreService, abandoned...), bind(func(ctx context.Context, service *corev1.Service) error {
		if err := m.pointAtNew(ctx, service.Name); err != nil {
			return err
		}
		return m.apply(ctx, m.find("Service", service.Name))
	}, m.Services...))
}

// restoreService creates a Service again that was deleted with the manifest. If it cannot, the server still starts.
func (m *move) restoreService(ctx context.Context, ref setup.Ref) error {
	if _, err := m.read(ctx, ref); apierrors.IsNotFound(err) {
		if service := m.find("Service", ref.Name); service != nil {
			err = m.apply(ctx, service)
		}
		if err != nil {
			m.note(fmt.Sprintf("Warning: %v. Create that Service again from your own files, or players cannot connect through it.", err))
			return nil
		}
	}
	if err := m.point(ctx, ref, m.Objects[ref].Service); err != nil {
		return err
	}
	return m.patch(ctx, ref, fields{"metadata": fields{"annotations": m.oldAnnotations(ref)}})
}
