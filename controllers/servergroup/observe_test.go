// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

func TestProxiesAreListedOnlyForAServerThatOnlyTheyCanShowEmpty(t *testing.T) {
	f := newFixture(t, "empty", "full", "silent", "silent-full")
	for end := now.Add(model.RosterConfirmDelay); !f.clock.Now().After(end); {
		f.clock.Step(time.Second)
		f.reportProxy(map[string][]string{"full": fullA, "silent-full": fullB})
	}
	f.reportAgent("empty", nil)
	f.reportAgent("full", fullA)
	type outcome struct{ listed, occupied bool }
	want := map[string]outcome{"empty": {}, "full": {occupied: true}, "silent": {listed: true}, "silent-full": {occupied: true}}
	for i := range f.objects {
		var got outcome
		presence, err := (&Reconciler{Sessions: f.store}).presenceOf(f.objects[i], func() ([]types.UID, error) {
			got.listed = true
			return []types.UID{"front"}, nil
		})
		got.occupied = presence.Occupied(f.clock.Now())
		if name := f.objects[i].Name; got != want[name] || err != nil {
			t.Errorf("%s: got %+v, %v, want %+v", name, got, err, want[name])
		}
	}
}
