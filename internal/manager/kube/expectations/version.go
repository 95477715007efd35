// SPDX-License-Identifier: Apache-2.0

package expectations

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Version remembers the resource version that a controller's last write of an object replaced.
// While the cache still shows that version, another write would end in a conflict, which costs the
// API server nearly as much as a success. The zero value is ready to use.
type Version struct{ replaced string }

// RecordWrite records a write that changed the object's resource version from before to its current
// one. It ignores a write that changed nothing, because no watch event follows it.
func (v *Version) RecordWrite(object metav1.Object, before string) {
	if object.GetResourceVersion() != before {
		v.replaced = before
	}
}

// Outdated reports whether the cached object is the version that the last write replaced.
func (v *Version) Outdated(cached metav1.Object) bool {
	if v.replaced != cached.GetResourceVersion() {
		v.replaced = ""
	}
	return v.replaced != ""
}
