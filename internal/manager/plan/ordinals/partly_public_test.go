// SPDX-License-Identifier: Apache-2.0

package ordinals_test

import (
	"testing"

	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
)

func TestPrivateWorldOfAPartlyPublicGroup(t *testing.T) {
	private := func(in *ordinals.Input) {
		in.Worlds.PartlyPublic = true
		recorded(0, func(w *ordinals.World) { w.Title = "ada" })(in)
	}
	worldCases{
		"stays asleep":                          {[]change{private}, "Asleep"},
		"keeps running":                         {[]change{private, idleWorld(0, withPlayer)}, "Awake"},
		"reports a failure to a waiting player": {[]change{private, awaitWorld}, "Waking Failed"},
	}.run(t)
}
