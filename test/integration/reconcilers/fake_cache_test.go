// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"context"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/controllers"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// fakeCache imitates the manager's cache on top of a live client. It supports the manager's indexes
// and its filter on the managed-by label, and it trims objects in the same way. It is stale only if
// a spec calls freeze or sets hideServers or hidePods.
type fakeCache struct {
	client.Client
	indexes map[reflect.Type]map[string]client.IndexerFunc
	// hideServers and hidePods remove all objects of that kind from lists.
	hideServers, hidePods bool
	frozen                map[reflect.Type]map[client.ObjectKey]client.Object
	// afterWrite is called after every Patch and Apply.
	afterWrite func()
	// statusWrites counts the attempts to write a status, including those that fail.
	statusWrites int
	// scans names the kinds that were listed without an index.
	scans []string
}

func (c *fakeCache) Status() client.SubResourceWriter {
	c.statusWrites++
	return c.Client.Status()
}

func (c *fakeCache) Patch(ctx context.Context, object client.Object, patch client.Patch, options ...client.PatchOption) error {
	defer c.notifyWrite()
	return c.Client.Patch(ctx, object, patch, options...)
}

func (c *fakeCache) Apply(ctx context.Context, object runtime.ApplyConfiguration, options ...client.ApplyOption) error {
	defer c.notifyWrite()
	return c.Client.Apply(ctx, object, options...)
}

func (c *fakeCache) notifyWrite() {
	if c.afterWrite != nil {
		c.afterWrite()
	}
}

// IndexField implements client.FieldIndexer.
func (c *fakeCache) IndexField(_ context.Context, object client.Object, field string, extract client.IndexerFunc) error {
	kind := reflect.TypeOf(object)
	if c.indexes[kind] == nil {
		c.indexes[kind] = map[string]client.IndexerFunc{}
	}
	c.indexes[kind][field] = extract
	return nil
}

func (c *fakeCache) Get(ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	if snapshot, ok := c.frozen[reflect.TypeOf(object)]; ok {
		if snapshot[key] == nil {
			return apierrors.NewNotFound(schema.GroupResource{Resource: "frozen"}, key.Name)
		}
		reflect.ValueOf(object).Elem().Set(reflect.ValueOf(snapshot[key].DeepCopyObject()).Elem())
		return trim(object)
	}
	if err := c.Client.Get(ctx, key, object, options...); err != nil {
		return err
	}
	if isFilteredOut(object) {
		return apierrors.NewNotFound(schema.GroupResource{Resource: "hidden"}, key.Name)
	}
	return trim(object)
}

var cacheOptions = controllers.CacheOptions()

// trim removes the fields that the manager's cache does not keep, so that a spec fails if a
// reconciler depends on one of them.
func trim(object runtime.Object) error {
	transform := cacheOptions.DefaultTransform
	for kind, options := range cacheOptions.ByObject {
		if reflect.TypeOf(kind) == reflect.TypeOf(object) && options.Transform != nil {
			transform = options.Transform
		}
	}
	trimmed, err := transform(object)
	if err == nil {
		reflect.ValueOf(object).Elem().Set(reflect.ValueOf(trimmed).Elem())
	}
	return err
}

// isFilteredOut reports whether the label selector of the manager's cache excludes an object.
func isFilteredOut(object client.Object) bool {
	switch object.(type) {
	case *corev1.Pod, *corev1.PersistentVolumeClaim, *corev1.Service, *policyv1.PodDisruptionBudget:
		return object.GetLabels()[naming.LabelManagedBy] != naming.ManagedBy
	}
	return false
}

func (c *fakeCache) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	listOptions := (&client.ListOptions{}).ApplyOptions(options)
	fields := listOptions.FieldSelector
	if fields == nil {
		c.scans = append(c.scans, fmt.Sprintf("%T", list))
	}
	listOptions.FieldSelector = nil
	if err := c.Client.List(ctx, list, listOptions); err != nil {
		return err
	}
	all, err := apimeta.ExtractList(list)
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(item runtime.Object) bool {
		object, ok := item.(client.Object)
		if !ok || isFilteredOut(object) || c.isKindHidden(object) || !c.restoreFrozen(object) {
			return true
		}
		if fields == nil {
			return false
		}
		for _, requirement := range fields.Requirements() {
			if !c.matches(object, requirement.Field, requirement.Value) {
				return true
			}
		}
		return false
	})
	// A real cache returns objects in no fixed order.
	rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	if err := apimeta.SetList(list, all); err != nil {
		return err
	}
	return apimeta.EachListItem(list, trim)
}

// restoreFrozen overwrites an object with its state in the snapshot, if freeze was called for its
// kind. It returns false if the object is not in the snapshot.
func (c *fakeCache) restoreFrozen(object client.Object) bool {
	snapshot, ok := c.frozen[reflect.TypeOf(object)]
	if !ok {
		return true
	}
	frozenObject := snapshot[client.ObjectKeyFromObject(object)]
	if frozenObject != nil {
		reflect.ValueOf(object).Elem().Set(reflect.ValueOf(frozenObject.DeepCopyObject()).Elem())
	}
	return frozenObject != nil
}

func (c *fakeCache) isKindHidden(object client.Object) bool {
	switch object.(type) {
	case *v1alpha1.Server:
		return c.hideServers
	case *corev1.Pod:
		return c.hidePods
	}
	return false
}

func (c *fakeCache) matches(object client.Object, field, value string) bool {
	extract := c.indexes[reflect.TypeOf(object)][field]
	if extract == nil {
		panic(fmt.Sprintf("%T has no index on %s", object, field))
	}
	return slices.Contains(extract(object), value)
}

// freeze simulates a stale cache: it takes a snapshot of these kinds, and reads return the snapshot
// until unfreeze is called.
func (c *fakeCache) freeze(kinds ...client.Object) {
	GinkgoHelper()
	c.frozen = map[reflect.Type]map[client.ObjectKey]client.Object{}
	for _, kind := range kinds {
		gvk, err := f.Client.GroupVersionKindFor(kind)
		Expect(err).NotTo(HaveOccurred())
		list, err := f.Scheme.New(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
		Expect(err).NotTo(HaveOccurred())
		Expect(f.Client.List(f.ctx, list.(client.ObjectList), client.InNamespace(f.namespace))).To(Succeed())
		snapshot := map[client.ObjectKey]client.Object{}
		Expect(apimeta.EachListItem(list, func(item runtime.Object) error {
			object := item.(client.Object)
			snapshot[client.ObjectKeyFromObject(object)] = object
			return nil
		})).To(Succeed())
		c.frozen[reflect.TypeOf(kind)] = snapshot
	}
}

func (c *fakeCache) unfreeze() { c.frozen = nil }
