// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import "time"

// InEffect reports whether the rule has not expired and is not being deleted.
func (r *JoinRule) InEffect(now time.Time) bool {
	return r.DeletionTimestamp == nil && (r.Spec.ExpiresAt == nil || now.Before(r.Spec.ExpiresAt.Time))
}

// Outlasts reports whether the rule ends later than another.
func (r *JoinRule) Outlasts(other *JoinRule) bool {
	return other.Spec.ExpiresAt != nil && (r.Spec.ExpiresAt == nil || r.Spec.ExpiresAt.After(other.Spec.ExpiresAt.Time))
}
