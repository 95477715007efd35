// SPDX-License-Identifier: Apache-2.0

package expectations

import (
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Versions remembers the resource version that a controller's last write of each object replaced.
// While the cache still shows that version, another write would end in a conflict, which costs the
// API server nearly as much as a success. The zero value is ready to use, and it is safe for
// concurrent use.
type Versions struct {
	mu       sync.Mutex
	replaced map[types.UID]string
}

// RecordWrite records a write that changed the object's resource version from before to its current
// one. It ignores a write that changed nothing, because no watch event follows it.
func (v *Versions) RecordWrite(object metav1.Object, before string) {
	if object.GetResourceVersion() == before {
		return
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.replaced == nil {
		v.replaced = map[types.UID]string{}
	}
	v.replaced[object.GetUID()] = before
}

// Outdated reports whether the cached object is the version that the last write replaced.
func (v *Versions) Outdated(cached metav1.Object) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	if version, ok := v.replaced[cached.GetUID()]; ok && version == cached.GetResourceVersion() {
		return true
	}
	delete(v.replaced, cached.GetUID())
	return false
}

// Forget drops the entry of a deleted object.
func (v *Versions) Forget(object types.UID) {
	v.mu.Lock()
	defer v.mu.Unlock()
	delete(v.replaced, object)
}
