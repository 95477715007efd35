// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"fmt"
	"reflect"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// mapEntries counts the entries of all maps in a struct and its nested structs. It therefore also finds a
// map that a controller keeps beside its memory.Store.
func mapEntries(value reflect.Value) int {
	entries := 0
	if value.Kind() == reflect.Map {
		entries = value.Len()
	}
	if value.Kind() == reflect.Struct {
		for _, field := range value.Fields() {
			entries += mapEntries(field)
		}
	}
	return entries
}

var _ = Describe("The memory of a controller", func() {
	const objects = 100
	network := v1alpha1.NetworkReference{Name: "production"}

	DescribeTable("is empty after 100 objects have been deleted", func(kind client.Object, build func(metav1.ObjectMeta) client.Object) {
		f.createNetwork()
		remembered := func() int { return mapEntries(reflect.ValueOf(f.controllers[reflect.TypeOf(kind)]).Elem()) }
		create := func(i int) client.Object {
			object := build(metav1.ObjectMeta{Name: fmt.Sprint("object-", i)})
			if i%2 == 0 {
				object.SetFinalizers([]string{v1alpha1.FinalizerDrain})
			}
			f.create(object)
			f.reconcile(kind, object.GetName())
			return object
		}
		var created []client.Object
		for i := range objects {
			created = append(created, create(i))
		}
		Expect(remembered()).To(Equal(objects))

		By("recreating some without a reconcile in between")
		for i := range 10 {
			f.forceDelete(created[i])
			created[i] = create(i)
		}
		Expect(remembered()).To(Equal(objects))

		By("deleting all, and removing the finalizers by force")
		for _, object := range created {
			f.delete(object)
			if len(object.GetFinalizers()) > 0 {
				f.forceDelete(object)
			}
			f.reconcile(kind, object.GetName())
		}
		Expect(remembered()).To(BeZero())
	},
		Entry("for ServerGroups", serverGroupKind, func(meta metav1.ObjectMeta) client.Object {
			return &v1alpha1.ServerGroup{ObjectMeta: meta, Spec: newEphemeralGroup().Spec}
		}),
		Entry("for Servers", serverKind, func(meta metav1.ObjectMeta) client.Object {
			return &v1alpha1.Server{ObjectMeta: meta, Spec: v1alpha1.ServerSpec{NetworkRef: network, GroupRef: v1alpha1.GroupReference{Name: "hub"}}}
		}),
		Entry("for ProxyGroups", proxyGroupKind, func(meta metav1.ObjectMeta) client.Object {
			return &v1alpha1.ProxyGroup{ObjectMeta: meta, Spec: v1alpha1.ProxyGroupSpec{
				NetworkRef: network, Replicas: 1, Expose: exposeClusterIP(), Routing: v1alpha1.Routing{FallbackGroups: []string{"hub"}},
			}}
		}),
	)
})
