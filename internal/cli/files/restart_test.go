// SPDX-License-Identifier: Apache-2.0

package files

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

func (h *harness) worldRuns() bool {
	return h.client.Get(h.Context(), client.ObjectKey{Namespace: namespace, Name: "survival-0"}, &v1alpha1.Server{}) == nil
}

func (h *harness) editGroup(change func(*v1alpha1.ServerGroup)) {
	h.Helper()
	h.must(h.client.Get(h.Context(), client.ObjectKeyFromObject(h.group), h.group))
	change(h.group)
	h.must(h.client.Update(h.Context(), h.group))
}

func TestWorldOnADeletedClaimIsNeverStopped(t *testing.T) {
	h := newHarness(t, tree{"world/level.dat": "only copy"}, tree{"a.jar": ""})
	h.startWorld()
	claim := podspec.BuildDataClaim(h.group, 0)
	h.must(h.client.Patch(h.Context(), claim, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":["a/b"]}}`))), h.client.Delete(h.Context(), claim))
	h.fails("put survival a.jar plugins/ --restart --yes", "--force-stop")
	for _, line := range []string{"put survival a.jar plugins/", "export survival"} {
		if said := h.run(line); strings.Contains(said, "stop") || !strings.Contains(said, "files get survival-0 / survival-0") {
			t.Errorf("%s says %q, want the rescue and no stop", line, said)
		}
	}
	h.succeeds("get survival-0 / survival-0", "Copied 1 file")
	if !h.worldRuns() || len(h.pods) > 0 {
		t.Errorf("the world runs: %t, files pods: %d", h.worldRuns(), len(h.pods))
	}
}

func TestUpgradingWorldIsNotStoppedAndNoMessageAdvisesThat(t *testing.T) {
	h := newHarness(t, tree{"world/level.dat": "old"}, tree{"a.jar": ""})
	pod := h.startWorld()
	pod.Status.Conditions = nil
	var server v1alpha1.Server
	h.must(h.client.Status().Update(h.Context(), pod), h.client.Get(h.Context(), client.ObjectKeyFromObject(pod), &server))
	server.Status.Phase = v1alpha1.ServerStarting
	server.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonUpgradingWorld}}
	h.must(h.client.Update(h.Context(), &server))
	for _, line := range []string{"put survival a.jar plugins/ --restart --yes", "put survival a.jar plugins/", "put survival a.jar world/", "export survival"} {
		if said := h.run(line); !strings.Contains(said, "upgrading") || strings.Contains(said, "spawnery stop") || strings.Contains(said, "spawnery restart") {
			t.Errorf("%s says %q, want the upgrade and no stop", line, said)
		}
	}
	if !h.worldRuns() {
		t.Error("the world was stopped")
	}
}

func TestClaimIsReadWithoutPermissionForItsServer(t *testing.T) {
	h := newHarness(t, tree{"a": "content"}, nil)
	pod, reads := h.startWorld(), 0
	h.client = interceptor.NewClient(h.client, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
			if _, isServer := object.(*v1alpha1.Server); isServer {
				reads++
				return apierrors.NewForbidden(schema.GroupResource{Resource: "servers"}, key.Name, errors.New("no role"))
			}
			return c.Get(ctx, key, object, options...)
		},
	})
	h.succeeds("cat pvc/survival-0-data a", "content")
	pod.Status.Conditions, reads = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}, 0
	h.must(h.client.Status().Update(h.Context(), pod))
	if h.succeeds("cat pvc/survival-0-data a", "content"); reads > 0 {
		t.Errorf("the Server of a ready pod was read %d times", reads)
	}
}

func TestRestartFlagRefusesDuringAHold(t *testing.T) {
	h := newHarness(t, nil, tree{"a.jar": ""})
	h.startWorld()
	h.editGroup(func(g *v1alpha1.ServerGroup) { g.Status.StartProblem = "VERSION is held" })
	if h.fails("put survival a.jar plugins/ --restart --yes", "would not be able to start again: VERSION is held"); !h.worldRuns() {
		t.Error("the world was stopped")
	}
}

func TestRestartFlagHoldsTheClaimFirstAndKeepsAnotherStop(t *testing.T) {
	h := newHarness(t, nil, tree{"a.jar": ""})
	h.startWorld()
	h.editGroup(func(g *v1alpha1.ServerGroup) { g.Status.ConsecutiveFailures = new(int32(6)) })
	h.client = interceptor.NewClient(h.client, interceptor.Funcs{Delete: func(ctx context.Context, c client.WithWatch, o client.Object, _ ...client.DeleteOption) error {
		if _, isServer := o.(*v1alpha1.Server); !isServer {
			return c.Delete(ctx, o)
		}
		if len(h.pods) != 1 || !claims.MountOf(h.group, 0).IsHeldBy(h.pods[0]) || h.pods[0].Spec.Affinity.PodAntiAffinity == nil {
			t.Error("the Server is deleted before a waiting pod holds its claim")
		}
		err := c.Get(ctx, client.ObjectKeyFromObject(h.group), h.group)
		h.group.Spec.StoppedOrdinals = append(h.group.Spec.StoppedOrdinals, 0)
		return errors.Join(err, c.Update(ctx, h.group), c.Delete(ctx, o))
	}})
	h.succeeds("put survival a.jar plugins/ --restart --yes", "survival-0 stays stopped")
	h.must(h.client.Get(h.Context(), client.ObjectKeyFromObject(h.group), h.group))
	if !slices.Equal(h.group.Spec.StoppedOrdinals, []int32{0}) || h.group.Annotations[v1alpha1.AnnotationRetry] == "" {
		t.Errorf("stoppedOrdinals = %v, annotations = %v, want only the other stop, and a retry", h.group.Spec.StoppedOrdinals, h.group.Annotations)
	}
}
