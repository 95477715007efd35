// SPDX-License-Identifier: Apache-2.0

package setup

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// RecordName is the ConfigMap in which migrate records what it has done.
	RecordName = "spawnery-migration"
	// RollbackAnnotation holds the Rollback of an old workload, as JSON. Later releases must be able to read it.
	RollbackAnnotation = v1alpha1.GroupName + "/rollback"
	// Fence is a node label that no node has. In the old workload's nodeSelector, it keeps a second game off
	// the world, even if an autoscaler, mc-router or a GitOps tool scales the workload up.
	Fence = v1alpha1.GroupName + "/moved"
)

// Rollback is what a move overwrites. With it, convert gives the same result during a move as before.
type Rollback struct {
	Replicas int32 `json:"replicas"`
	// Groups names the new groups.
	Groups []string `json:"groups"`
	// Services holds the old selectors and ports, by name.
	Services map[string]corev1.ServiceSpec `json:"services,omitempty"`
	// Annotations holds the old values, by the object's Ref. A nil value means that the key was not set.
	Annotations map[string]map[string]*string `json:"annotations,omitempty"`
}

// beforeMove returns the objects as they were before a move changed them.
func (r *objectReader) beforeMove(objects []*unstructured.Unstructured) ([]*unstructured.Unstructured, error) {
	for _, workload := range slices.Clone(objects) {
		unstructured.RemoveNestedField(workload.Object, "spec", "template", "spec", "nodeSelector", Fence)
		text := workload.GetAnnotations()[RollbackAnnotation]
		// A ReplicaSet inherits the annotation.
		if text == "" || !isWorkload(workload) {
			continue
		}
		var record Rollback
		err := errors.Join(json.Unmarshal([]byte(text), &record), record.restoreWorkload(workload))
		objects = slices.DeleteFunc(objects, record.isNew)
		for _, object := range objects {
			if object.GetNamespace() == workload.GetNamespace() || object.GetKind() == "Namespace" {
				err = errors.Join(err, record.restoreAnnotations(object), r.restoreService(object, record))
			}
		}
		if err != nil {
			return nil, fmt.Errorf("reading the %s annotation of %s: %w; remove the annotation, or run kubectl spawnery migrate with the input from before the migration", RollbackAnnotation, refOf(workload), err)
		}
		r.Notef("The migration of %s has begun. Run kubectl spawnery migrate to continue it, or add --rollback to go back to the old server.", refOf(workload))
	}
	return objects, nil
}

func refOf(object *unstructured.Unstructured) Ref {
	return Ref{strings.Replace(strings.ToLower(object.GetKind()), "persistentvolumeclaim", Claim, 1), object.GetName()}
}

// isNew reports whether the operator has created an object for the new groups or their Network.
func (record *Rollback) isNew(object *unstructured.Unstructured) bool {
	set := object.GetLabels()
	group, hasGroup := set[naming.LabelGroup]
	return set[naming.LabelManagedBy] != "" && refOf(object).Kind != Claim && (!hasGroup || slices.Contains(record.Groups, group))
}

// restoreWorkload keeps the replicas of a workload that runs, because they may be newer than the record.
func (record *Rollback) restoreWorkload(workload *unstructured.Unstructured) error {
	unstructured.RemoveNestedField(workload.Object, "metadata", "annotations", RollbackAnnotation)
	if replicas, found, _ := unstructured.NestedFloat64(workload.Object, "spec", "replicas"); !found || replicas > 0 {
		return nil
	}
	return unstructured.SetNestedField(workload.Object, int64(record.Replicas), "spec", "replicas")
}

func (record *Rollback) restoreAnnotations(object *unstructured.Unstructured) error {
	for key, value := range record.Annotations[refOf(object).String()] {
		if value == nil {
			unstructured.RemoveNestedField(object.Object, "metadata", "annotations", key)
		} else if err := unstructured.SetNestedField(object.Object, *value, "metadata", "annotations", key); err != nil {
			return err
		}
	}
	return nil
}

// restoreService leaves a Service alone that does not lead to a group, because it may be newer than the record.
func (r *objectReader) restoreService(object *unstructured.Unstructured, record Rollback) error {
	old, isRecorded := record.Services[object.GetName()]
	group, _, _ := unstructured.NestedString(object.Object, "spec", "selector", naming.LabelGroup)
	if !isRecorded || group == "" {
		return nil
	}
	r.Repointed = append(r.Repointed, refOf(object))
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&old)
	for name, value := range fields {
		err = errors.Join(err, unstructured.SetNestedField(object.Object, value, "spec", name))
	}
	return err
}
