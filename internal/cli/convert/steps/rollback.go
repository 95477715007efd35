// SPDX-License-Identifier: Apache-2.0

package steps

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
)

// record stores a setup.Rollback on the old workload, so that it is deleted with it.
func (w writer) record(old setup.Workload) []string {
	record := setup.Rollback{Replicas: old.Replicas, Services: map[string]corev1.ServiceSpec{}, Annotations: map[string]map[string]*string{}}
	record.Groups = each(w.Worlds, func(world translate.World) []string { return []string{world.Group.Name} })
	for _, proxy := range w.Proxies {
		record.Groups = append(record.Groups, proxy.Name)
	}
	for _, ref := range w.keptFromHelm() {
		record.Annotations[ref.String()] = map[string]*string{keepPolicy: nil}
	}
	for _, service := range old.Services {
		ref := setup.Ref{Kind: setup.Service, Name: service.Name}
		if !slices.Contains(w.serviceRefs(), ref) && !slices.Contains(w.Repointed, ref) {
			continue
		}
		record.Services[ref.Name] = corev1.ServiceSpec{Selector: service.Spec.Selector, Ports: w.Objects[ref].Service.Ports}
		if annotations := w.oldAnnotations(ref); len(annotations) > 0 {
			maps.Copy(annotations, record.Annotations[ref.String()])
			record.Annotations[ref.String()] = annotations
		}
	}
	return []string{w.annotate([]setup.Ref{old.Ref()}, setup.RollbackAnnotation+"="+setup.ToJSON(record))}
}

// oldAnnotations returns the annotations of a Service that a manifest may change. Those that it lacks are nil.
func (w writer) oldAnnotations(ref setup.Ref) map[string]*string {
	values := map[string]*string{}
	for _, old := range w.Servers {
		if !slices.ContainsFunc(old.Services, func(service corev1.Service) bool { return service.Name == ref.Name && old.MayBeScaledBy(service) }) {
			continue
		}
		for _, key := range translate.RouterScaling {
			values[key] = nil
			if value, was := w.Objects[ref].Annotations[key]; was {
				values[key] = &value
			}
		}
	}
	return values
}

// abandonedServices returns the Services that an attempt with other flags has repointed, and that the manifest lacks.
func (w writer) abandonedServices() []setup.Ref {
	var refs []setup.Ref
	for _, old := range w.workloads() {
		for _, service := range old.Services {
			if ref := (setup.Ref{Kind: setup.Service, Name: service.Name}); slices.Contains(w.Repointed, ref) && !slices.Contains(w.serviceRefs(), ref) {
				refs = append(refs, ref)
			}
		}
	}
	return refs
}

func (w writer) restoreService(ref setup.Ref) []string {
	commands := []string{w.point(ref.Name, w.Objects[ref].Service)}
	if annotations := w.oldAnnotations(ref); len(annotations) > 0 {
		commands = append(commands, w.kubectl("patch", ref.String(), "--type", "merge", "-p", `{"metadata":{"annotations":`+setup.ToJSON(annotations)+`}}`))
	}
	return commands
}
