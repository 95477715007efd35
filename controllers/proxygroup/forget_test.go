// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
)

func TestAGroupThatIsDeletedWithoutAFinalizerIsForgotten(t *testing.T) {
	r := &Reconciler{}
	r.sizes.Set("deleted", sizeMemory{})
	r.sizes.Set("other", sizeMemory{})
	kube.OnDelete(r.forget).Delete(t.Context(), event.DeleteEvent{Object: &v1alpha1.ProxyGroup{ObjectMeta: metav1.ObjectMeta{UID: "deleted"}}}, nil)
	_, deleted := r.sizes.Get("deleted")
	if _, other := r.sizes.Get("other"); deleted || !other {
		t.Errorf("the deleted group is remembered: %t, and the other one: %t", deleted, other)
	}
}
