// SPDX-License-Identifier: Apache-2.0

// Package boosts computes the combined effect of a group's ScaleBoosts.
package boosts

import (
	"cmp"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Boost is one ScaleBoost of a group.
type Boost struct {
	Name string
	Mode v1alpha1.BoostMode
	// Schedule names the entry of spec.scaling.schedules for which the group created the boost. It is
	// empty for any other boost.
	Schedule string
	// Replicas is the number of servers to add, or the exact size for a pin.
	Replicas int
	// CreatedAt decides which of several pins is the newest.
	CreatedAt time.Time
	// ExpiresAt is the time at which the boost expires. It is zero if the boost never expires.
	ExpiresAt time.Time
}

// Live reports whether the boost is active. It is no longer active at ExpiresAt.
func (b Boost) Live(now time.Time) bool {
	return b.ExpiresAt.IsZero() || b.ExpiresAt.After(now)
}

// compareAge puts the older boost first. The name breaks ties, because creation timestamps have a
// resolution of one second.
func compareAge(a, b Boost) int {
	return cmp.Or(a.CreatedAt.Compare(b.CreatedAt), cmp.Compare(a.Name, b.Name))
}

// Effect is the combined effect of a group's boosts.
type Effect struct {
	// Added is the number of servers that the active boosts of mode Add request, before maxReplicas
	// is applied. It is 0 while the group is pinned.
	Added int
	Pin   model.Pin
	// NextExpiry is the next time at which the effect changes because a boost expires. It is always
	// in the future. It is zero if there is no such time.
	NextExpiry time.Time
}

// EffectAt returns the effect of the boosts at the given time. Boosts of mode Add are summed, and the
// newest boost of mode Exact pins the group. A persistent group is sized by spec.replicas and
// cannot be pinned.
func EffectAt(now time.Time, group v1alpha1.GroupType, boosts []Boost) Effect {
	var added Effect
	var pin Boost
	for _, b := range boosts {
		switch {
		case !b.Live(now):
		case b.Mode == v1alpha1.BoostExact:
			if group == v1alpha1.GroupEphemeral && (pin.Name == "" || compareAge(b, pin) > 0) {
				pin = b
			}
		default:
			added.Added += max(0, b.Replicas)
			added.NextExpiry = model.Earliest(added.NextExpiry, b.ExpiresAt)
		}
	}
	if pin.Name != "" {
		return Effect{Pin: model.Pin{Name: pin.Name, Replicas: max(0, pin.Replicas), Until: pin.ExpiresAt}, NextExpiry: pin.ExpiresAt}
	}
	return added
}
