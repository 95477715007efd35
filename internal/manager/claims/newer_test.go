// SPDX-License-Identifier: Apache-2.0

package claims_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/losses"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func TestRecreatedGroupDoesNotOpenAnOlderWorld(t *testing.T) {
	const recreatedOn, own, first, second = 10, "survival-0-data", "survival-0-restored-a", "survival-0-restored-b"
	day := func(n int) metav1.Time { return metav1.NewTime(time.Date(2027, 1, n, 0, 0, 0, 0, time.UTC)) }
	for name, test := range map[string]struct {
		// created has the day on which each claim was created.
		created  map[string]int
		entry    string
		recorded bool
		want     string
	}{
		"a restore that the manifest lacks":     {created: map[string]int{own: 1, first: 2}, want: "{ordinal: 0, name: " + first + "}"},
		"the way to choose the default claim":   {created: map[string]int{own: 1, first: 2}, want: "{ordinal: 0, name: " + own + "}"},
		"the newest of two restores":            {created: map[string]int{own: 1, first: 2, second: 3}, want: "continue on " + second},
		"a second restore after the manifest's": {created: map[string]int{first: 2, second: 3}, entry: first, want: "kubectl label pvc " + second},
		"a claim that was handed over":          {created: map[string]int{"mc-world": 1}, want: "claim mc-world has its earlier world"},
		"one that is older than the default":    {created: map[string]int{"mc-world": 1, own: 2}, want: "continue on mc-world"},
		"the choice of the restored claim":      {created: map[string]int{own: 1, first: 2, second: 3}, entry: second},
		"the choice of the default claim":       {created: map[string]int{own: 1, first: 2}, entry: own},
		"a restore from before the world":       {created: map[string]int{first: 1, own: 2}},
		"a restore by this group":               {created: map[string]int{own: 1, first: recreatedOn + 1}},
		"a restore of another ordinal":          {created: map[string]int{own: 1, "survival-1-restored-a": 2}},
		"a world that this group has run":       {created: map[string]int{own: 1, first: 2}, recorded: true},
	} {
		t.Run(name, func(t *testing.T) {
			group := &v1alpha1.ServerGroup{Name: "survival", UID: "uid", CreationTimestamp: day(recreatedOn)}
			group.Spec.Type, group.Spec.Replicas = v1alpha1.GroupPersistent, new(int32(1))
			if test.entry != "" {
				group.Spec.Storage.ExistingClaims = []v1alpha1.ExistingClaim{{Ordinal: new(int32(0)), Name: test.entry}}
			}
			if test.recorded {
				group.Status.Integrity = losses.Status([]losses.Record{{Claim: "c"}}, "uid")
			}
			var all []corev1.PersistentVolumeClaim
			for name, created := range test.created {
				meta := metav1.ObjectMeta{Name: name, CreationTimestamp: day(created), Labels: naming.ManagedLabels()}
				if name != own {
					meta.Labels[v1alpha1.LabelWorldOf] = group.Name
				}
				if strings.Contains(name, "restored") {
					meta.Annotations = map[string]string{v1alpha1.AnnotationRestoreUID: name}
				}
				all = append(all, corev1.PersistentVolumeClaim{ObjectMeta: meta})
			}
			if got := claims.NewSurvey(group, nil, all).World(0).Problem; got.Found() != (test.want != "") || !strings.Contains(got.Message, test.want) {
				t.Errorf("the problem is %+v, want %q", got, test.want)
			}
		})
	}
}
