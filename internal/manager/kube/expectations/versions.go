// SPDX-License-Identifier: Apache-2.0

package expectations

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/internal/manager/kube/syncmap"
)

// Versions remembers the resource version that a controller's last write of each object replaced.
// While the cache still shows that version, another write would end in a conflict, which costs the
// API server nearly as much as a success. The zero value is ready to use, and it is safe for
// concurrent use by the reconciles of different objects.
type Versions struct {
	replaced syncmap.Map[types.UID, string]
}

// RecordWrite records a write that changed the object's resource version from before to its current
// one. It ignores a write that changed nothing, because no watch event follows it.
func (v *Versions) RecordWrite(object metav1.Object, before string) {
	if object.GetResourceVersion() != before {
		v.replaced.Set(object.GetUID(), before)
	}
}

// Outdated reports whether the cached object is the version that the last write replaced.
func (v *Versions) Outdated(cached metav1.Object) bool {
	if version, ok := v.replaced.Get(cached.GetUID()); ok && version == cached.GetResourceVersion() {
		return true
	}
	v.replaced.Delete(cached.GetUID())
	return false
}

// Forget drops the entry of a deleted object.
func (v *Versions) Forget(object types.UID) {
	v.replaced.Delete(object)
}
