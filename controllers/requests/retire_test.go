// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"context"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func TestRetireRequestIsRetriedAfterConflict(t *testing.T) {
	for name, tt := range map[string]struct {
		change      func(*v1alpha1.Server)
		wantVerdict agentv1alpha1.Result
		wantReason  v1alpha1.RetireReason
		wantEvents  int
	}{
		"the status changed": {
			func(s *v1alpha1.Server) { s.Status.Slots = new(int32(20)) }, agentv1alpha1.Result_RESULT_DONE, v1alpha1.RetireRequested, 1,
		},
		"the group retired the server": {
			func(s *v1alpha1.Server) { s.Spec.RetireReason = v1alpha1.RetirePin }, agentv1alpha1.Result_RESULT_DONE, v1alpha1.RetirePin, 1,
		},
		"the group consolidated the server, and could unretire it": {
			func(s *v1alpha1.Server) { s.Spec.RetireReason = v1alpha1.RetireConsolidation }, agentv1alpha1.Result_RESULT_DONE, v1alpha1.RetireRequested, 1,
		},
		"the pod was replaced": {
			func(s *v1alpha1.Server) { s.Status.PodUID = "another" }, agentv1alpha1.Result_RESULT_FAILED, v1alpha1.RetireNone, 0,
		},
	} {
		t.Run(name, func(t *testing.T) {
			objects := lobbyObjects("one")
			objects[0].(*v1alpha1.ServerGroup).Spec.Type = v1alpha1.GroupEphemeral
			objects[0].(*v1alpha1.ServerGroup).Spec.Scaling.Consolidation = v1alpha1.ConsolidationReversible
			server := objects[1].(*v1alpha1.Server)
			server.Status.Phase, server.Status.ReadySince = v1alpha1.ServerReady, &metav1.Time{Time: time.Now().Add(-time.Hour)}
			// The Server changes between the handler's read and its first patch.
			changed := false
			kube := fake.NewClientBuilder().WithScheme(newScheme(t)).WithObjects(objects...).WithInterceptorFuncs(interceptor.Funcs{
				Patch: func(ctx context.Context, c client.WithWatch, object client.Object, patch client.Patch, options ...client.PatchOption) error {
					if !changed {
						changed = true
						tt.change(server)
						if err := c.Update(ctx, server); err != nil {
							t.Error(err)
						}
					}
					return c.Patch(ctx, object, patch, options...)
				},
			}).Build()
			recorder := events.NewFakeRecorder(10)
			f := newFixture(t, recorder)
			f.handler.Client, f.handler.Live = kube, kube
			session := f.openSession("one")
			f.send(session, &agentv1alpha1.PluginRequest{Id: "a", Request: &agentv1alpha1.PluginRequest_Retire{Retire: &agentv1alpha1.Retire{}}})
			if err := f.handler.HandleNext(t.Context()); err != nil {
				t.Fatal(err)
			}
			if got := f.waitForResponse(session); got.GetResult() != tt.wantVerdict {
				t.Errorf("response = %v, want %s", got, tt.wantVerdict)
			}
			if err := kube.Get(t.Context(), client.ObjectKeyFromObject(server), server); err != nil {
				t.Fatal(err)
			}
			if server.Spec.RetireReason != tt.wantReason || len(recorder.Events) != tt.wantEvents {
				t.Errorf("retire reason, events = %q, %d, want %q, %d", server.Spec.RetireReason, len(recorder.Events), tt.wantReason, tt.wantEvents)
			}
			if kept := server.Annotations[v1alpha1.AnnotationKeepRetired] != ""; kept != (tt.wantReason == v1alpha1.RetirePin) {
				t.Errorf("annotations = %v, want the request to be kept only during the group's retirement", server.Annotations)
			}
		})
	}
}
