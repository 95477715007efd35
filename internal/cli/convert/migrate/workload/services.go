// SPDX-License-Identifier: Apache-2.0

package workload

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// services includes those that only an attempt with other flags has used.
func (s *Set) services() []setup.Ref { return slices.Concat(s.Input.ServiceRefs(), s.Input.Repointed) }

// routerAnnotations returns the annotations of a Service that a manifest may change. Those that it lacks are nil.
func routerAnnotations(input *translate.Result, ref setup.Ref) map[string]*string {
	values := map[string]*string{}
	for _, server := range input.Servers {
		if !slices.ContainsFunc(server.Services, func(service corev1.Service) bool { return service.Name == ref.Name && server.MayBeScaledBy(service) }) {
			continue
		}
		for _, key := range translate.RouterScaling {
			values[key] = nil
			if value, was := input.Objects[ref].Annotations[key]; was {
				values[key] = &value
			}
		}
	}
	return values
}

// recallFromInput records the earlier values of a Service that leads to a group already, because it was created from the
// manifest or the record is younger than the move. Only the input has them then.
func (s *Set) recallFromInput(ref setup.Ref, live *unstructured.Unstructured) {
	group, _, _ := unstructured.NestedString(live.Object, "spec", "selector", naming.LabelGroup)
	if before := s.Cluster.Record.Borrowed[record.KeyOf(live)]; group == "" || before != nil && len(before.Fields) > 0 {
		return
	}
	before := &record.Borrowed{}
	add := func(value any, path ...string) {
		field := record.Field{Path: path}
		// The values are API types, which can always be decoded.
		_ = json.Unmarshal([]byte(setup.ToJSON(value)), &field.Value)
		before.Fields = append(before.Fields, field)
	}
	add(s.Input.Objects[ref].Service.Selector, "spec", "selector")
	add(s.Input.Objects[ref].Service.Ports, "spec", "ports")
	add(nil, "metadata", "annotations", corev1.LastAppliedConfigAnnotation)
	for key, value := range routerAnnotations(s.Input.Result, ref) {
		add(value, "metadata", "annotations", key)
	}
	s.Cluster.Record.Borrowed[record.KeyOf(live)] = before
}

// point replaces a Service's selector and ports, which an apply would merge with the old ones. It leaves a missing Service to the apply.
func (s *Set) point(ctx context.Context, name string, options ...client.PatchOption) error {
	var service corev1.Service
	if err := s.Manifest.Decode("Service", name, &service); err != nil {
		return err
	}
	const replace = `[{"op":"add","path":"/spec/selector","value":%s},{"op":"add","path":"/spec/ports","value":%s}]`
	patch := client.RawPatch(types.JSONPatchType, fmt.Appendf(nil, replace, setup.ToJSON(service.Spec.Selector), setup.ToJSON(service.Spec.Ports)))
	err := s.Cluster.Client.Patch(ctx, s.Cluster.Object(setup.Ref{Kind: setup.Service, Name: name}), patch, append(options, objects.Editor)...)
	return sequence.Wrapf(client.IgnoreNotFound(err), "changing the Service %s", name)
}

// CheckServices tries the change of each Service.
func (s *Set) CheckServices(ctx context.Context) error {
	return sequence.Each(s.Input.ServiceRefs(), func(ref setup.Ref) error { return s.point(ctx, ref.Name, client.DryRunAll) })
}

// pathsOf returns all that an apply of a Service may change.
func pathsOf(service *unstructured.Unstructured) [][]string {
	paths := [][]string{{"metadata", "annotations", corev1.LastAppliedConfigAnnotation}}
	for _, parent := range [][]string{{"metadata", "labels"}, {"metadata", "annotations"}, {"spec"}} {
		values, _, _ := unstructured.NestedMap(service.Object, parent...)
		for _, key := range setup.FieldsOf(values) {
			paths = append(paths, append(slices.Clone(parent), key))
		}
	}
	return paths
}

// PointServices points the old Services at the new pods, and restores those that the manifest no longer has.
func (s *Set) PointServices(ctx context.Context) error {
	return sequence.Each(s.services(), func(ref setup.Ref) error {
		if !slices.Contains(s.Input.ServiceRefs(), ref) {
			return s.restoreService(ctx, ref)
		}
		service := s.Manifest.Find("Service", ref.Name)
		live, err := s.Cluster.Reread(ctx, service)
		if err == nil {
			s.recallFromInput(ref, live)
			err = s.Cluster.Borrow(ctx, service, pathsOf(service)...)
		}
		if err = client.IgnoreNotFound(err); err == nil {
			err = s.point(ctx, ref.Name)
		}
		if err != nil {
			return err
		}
		return s.Cluster.Apply(ctx, service)
	})
}

// restoreService creates a Service again that was deleted with the manifest. If it cannot, the server still starts.
func (s *Set) restoreService(ctx context.Context, ref setup.Ref) error {
	live, err := s.Cluster.Read(ctx, ref)
	if apierrors.IsNotFound(err) {
		if live = s.Manifest.Find("Service", ref.Name); live != nil {
			err = s.Cluster.Apply(ctx, live)
		}
		if err != nil {
			s.Note(fmt.Sprintf("Warning: %v. Create that Service again from your own files, or players cannot connect through it.", err))
			return nil
		}
	} else if err != nil {
		return err
	}
	s.recallFromInput(ref, live)
	return s.Cluster.Restore(ctx, s.Cluster.Object(ref))
}
