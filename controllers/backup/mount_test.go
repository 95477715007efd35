// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestVolumeThatCannotBeMountedTwice(t *testing.T) {
	onClaim := func(o *observation) { o.Repository.ClaimName = "backups" }
	for name, tt := range map[string]struct {
		change         func(*observation)
		want, wantText string
	}{
		"the world is the only claim":    {func(*observation) {}, "Failed ClaimNotUsable", "may be unable to mount claim survival-0-data a second time"},
		"before the timeout":             {func(o *observation) { o.Now = o.Now.Add(-time.Second) }, "Pending VolumesNotMounted", "a second time"},
		"the repository may be at fault": {onClaim, "Failed StartTimeout", "If claim backups is not the cause"},
		"a known driver": {func(o *observation) {
			onClaim(o)
			o.claim.Annotations = map[string]string{"volume.kubernetes.io/storage-provisioner": "zfs.csi.openebs.io"}
		}, "Failed ClaimNotUsable", "zfs.csi.openebs.io cannot mount"},
		"the world is stopped":    {func(o *observation) { o.serverPod = nil }, "Failed StartTimeout", "Create what is missing"},
		"another server runs":     {func(o *observation) { o.serverPod.UID = "other" }, "Failed StartTimeout", "Create what is missing"},
		"the volumes are mounted": {func(o *observation) { o.Pod.Status.Conditions[0].Status = corev1.ConditionTrue }, "Failed StartTimeout", "PodStarting"},
	} {
		t.Run(name, func(t *testing.T) {
			o, start := observeRunningWorld("survival-0-data"), metav1.Unix(1e9, 0)
			o.Run.Status.StartedAt, o.Now = &start, start.Add(startTimeout)
			o.Pod = &corev1.Pod{Spec: corev1.PodSpec{NodeName: "node"}, Status: corev1.PodStatus{
				Phase:      corev1.PodPending,
				Conditions: []corev1.PodCondition{{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionFalse, LastTransitionTime: start}},
			}}
			tt.change(o)
			if got := decide(o); string(got.Phase)+" "+got.Reason != tt.want || !strings.Contains(got.Message, tt.wantText) {
				t.Errorf("got %s %s: %s, want %s with %q", got.Phase, got.Reason, got.Message, tt.want, tt.wantText)
			}
		})
	}
}
