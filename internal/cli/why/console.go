// SPDX-License-Identifier: Apache-2.0

package why

import (
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

// The web console shows the same explanations and events as the command.
type (
	// Explanation says why an object is as it is, and what would change it.
	Explanation = explanation
	// Event is an event of an object.
	Event = event
)

// Placeholder returns the object that stands for a world without a Server in Explain and ReadEvents.
func Placeholder(world cluster.World) client.Object { return withGroupAsOwner(world) }

// Explain explains an object, without its events. The kind is cluster.Worlds for a world that has no
// Server. It returns nil if the object is not among the objects.
func Explain(objects *overview.Objects, kind cluster.Kind, object client.Object, now time.Time, hints cluster.Hints) *Explanation {
	return explain(objects, target{string(kind), object.GetNamespace(), object.GetName()}, now, hints)
}
