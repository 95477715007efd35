// SPDX-License-Identifier: Apache-2.0

package claims_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
)

func sleeps(g *v1alpha1.ServerGroup) { g.Spec.Sleep.AfterSeconds = 60 }

func stopsFirst(g *v1alpha1.ServerGroup) { g.Spec.StoppedOrdinals = []int32{0} }

func firstIs(state v1alpha1.WorldState) func(*v1alpha1.ServerGroup) {
	return func(g *v1alpha1.ServerGroup) {
		g.Status.Worlds = []v1alpha1.WorldStatus{{Ordinal: new(int32(0)), State: state}}
	}
}

func gives(ordinal int32, name string) func(*v1alpha1.ServerGroup) {
	return func(g *v1alpha1.ServerGroup) {
		g.Spec.Storage.ExistingClaims = append(g.Spec.Storage.ExistingClaims, v1alpha1.ExistingClaim{Ordinal: &ordinal, Name: name})
	}
}

func TestRestingWorldIsNeitherOrphanedNorWaiting(t *testing.T) {
	const data = "survival-0-data"
	asleep := firstIs(v1alpha1.WorldAsleep)
	leaving := func(g *v1alpha1.ServerGroup) { g.DeletionTimestamp = new(ago(0)) }
	for name, test := range map[string]struct {
		claim string
		group v1alpha1.ServerGroup
		want  claims.State
	}{
		"asleep":                      {data, group("survival", 1, sleeps, asleep), claims.InService},
		"asleep on an existing claim": {"old", group("survival", 1, sleeps, asleep, gives(0, "old")), claims.InService},
		"falling asleep":              {data, group("survival", 1, sleeps, firstIs(v1alpha1.WorldStopping)), claims.InService},
		"stopped":                     {data, group("survival", 1, stopsFirst), claims.InService},
		"waking":                      {data, group("survival", 1, sleeps, firstIs(v1alpha1.WorldWaking)), claims.Waiting},
		"without a status":            {data, group("survival", 1, sleeps), claims.Waiting},
		"after sleep was removed":     {data, group("survival", 1, asleep), claims.Waiting},
		"in a group that is deleted":  {data, group("survival", 1, sleeps, asleep, leaving), claims.Waiting},
		"stopped, and scaled away":    {data, group("survival", 0, stopsFirst), claims.Orphaned},
	} {
		t.Run(name, func(t *testing.T) {
			got := claims.Classify(claims.Input{Claims: []corev1.PersistentVolumeClaim{claim(test.claim)}, Groups: []v1alpha1.ServerGroup{test.group}})
			if got.Claims[0].State != test.want || (len(got.Waiting) > 0) != (test.want == claims.Waiting) {
				t.Errorf("the claim is %s, and %d ordinals wait; want %s", got.Claims[0].State, len(got.Waiting), test.want)
			}
			if commands := got.Commands("the namespace", now); strings.Contains(commands, "kubectl delete") != (test.want == claims.Orphaned) {
				t.Errorf("the commands are:\n%s", commands)
			}
		})
	}
}
