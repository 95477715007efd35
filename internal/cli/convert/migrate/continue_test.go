// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/steps"
)

// recordOf060 is what the steps of 0.6.0 record for helmRelease.
const recordOf060 = `{"replicas":1,"groups":["mc"],"services":{"mc":{"ports":[{"port":25565,"targetPort":0}],"selector":{"app":"mc"}}},` +
	`"annotations":{"namespace/games":{"helm.sh/resource-policy":null},"pvc/world":{"helm.sh/resource-policy":null},"service/mc":{"helm.sh/resource-policy":null}}}`

// helmStepsOf060 returns what the printed steps of 0.6.0 do to helmRelease: first the move, and then the rollback.
func helmStepsOf060(h *harness) []func() {
	patch := func(kind, name, change string) func() {
		return func() {
			object := (&move{Writer: steps.Writer{Result: h.result}}).object(setup.Ref{Kind: kind, Name: name})
			h.must(h.store.Patch(h.Context(), object, client.RawPatch(types.MergePatchType, []byte(change))))
		}
	}
	const fence = `{"spec":{"template":{"spec":{"nodeSelector":{"spawnery.cloud/moved":%s}}}}}`
	return []func(){
		patch("deployment", "mc", fmt.Sprintf(`{"metadata":{"annotations":{"spawnery.cloud/rollback":%q}}}`, recordOf060)),
		func() { h.ensure(true, release{name: "r"}.firstRecord()) },
		patch(setup.Secret, "sh.helm.release.v1.r.v11", `{"metadata":{"labels":{"owner":"helm-before-spawnery"}}}`),
		patch(setup.Claim, "world", `{"metadata":{"annotations":{"helm.sh/resource-policy":"keep"}}}`),
		patch("deployment", "mc", `{"spec":{"replicas":0}}`),
		patch("deployment", "mc", fmt.Sprintf(fence, `"true"`)),
		func() { h.add(h.result.Manifest) },
		patch(setup.Claim, "world", `{"metadata":{"labels":{"spawnery.cloud/managed-by":"spawnery-operator","spawnery.cloud/world-of":"mc"}}}`),

		patch(setup.Claim, "world", `{"metadata":{"labels":{"spawnery.cloud/managed-by":null,"spawnery.cloud/world-of":null}}}`),
		func() { h.ensure(false, find[v1alpha1.ServerGroup](h, "mc")) },
		func() {
			service := find[corev1.Service](h, "mc")
			service.Spec.Selector = map[string]string{"app": "mc"}
			h.must(h.store.Update(h.Context(), service))
		},
		patch("deployment", "mc", fmt.Sprintf(fence, "null")),
		patch("deployment", "mc", `{"spec":{"replicas":1}}`),
	}
}

func TestAHelmMoveOf060Continues(t *testing.T) {
	for last := range helmStepsOf060(nil) {
		for next, want := range map[string]side{forward: newSide, back: oldSide} {
			t.Run(fmt.Sprintf("after step %d, %s", last+1, next), func(t *testing.T) {
				h := newHarness(t, helmRelease, helmRecord, tree{"mc.java-release": "17\n", "mc.online-mode": "online-mode=true\n"})
				for _, step := range helmStepsOf060(h)[:last+1] {
					step()
					h.settle()
					h.play()
				}
				h.succeeds(next)
				h.expectOn(want)
				if record := find[appsv1.Deployment](h, "mc").Annotations[setup.RollbackAnnotation]; (record == recordOf060) != (want == newSide) {
					t.Errorf("the record is %q", record)
				}
			})
		}
	}
}
