// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"strings"
	"testing"

	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/retirement"
)

func TestRetireAnnotation(t *testing.T) {
	type state = retirement.State
	requested, pinned := state{Reason: v1alpha1.RetireRequested}, state{Reason: v1alpha1.RetirePin}
	kept := state{Reason: v1alpha1.RetirePin, Kept: true}
	for name, tt := range map[string]struct {
		value        string
		group        v1alpha1.GroupType
		phase        v1alpha1.ServerPhase
		before, want state
		wantEvent    string
	}{
		"retires":                          {value: "true", want: requested, wantEvent: "ServerRetired"},
		"retires right after an unretire":  {value: "true", phase: v1alpha1.ServerRetiring, want: requested, wantEvent: "ServerRetired"},
		"repeats a request":                {value: "true", before: requested, want: requested},
		"outlasts a pin":                   {value: "true", before: pinned, want: kept, wantEvent: "ServerRetired"},
		"refuses a world":                  {value: "true", group: v1alpha1.GroupPersistent, wantEvent: "persistent group"},
		"unretires":                        {value: "false", before: requested, wantEvent: "ServerTakenBack"},
		"cancels a request during a pin":   {value: "false", before: kept, want: pinned, wantEvent: "ServerTakenBack"},
		"cancels a request after a pin":    {value: "false", before: state{Reason: v1alpha1.RetireRequested, Kept: true}, wantEvent: "ServerTakenBack"},
		"refuses to undo the group's work": {value: "false", before: pinned, want: pinned, wantEvent: "retired by its group"},
		"refuses to undo a drain":          {value: "false", phase: v1alpha1.ServerDraining, before: requested, want: requested, wantEvent: "already stopping"},
		"refuses another value":            {value: "yes", wantEvent: "must be true or false"},
	} {
		t.Run(name, func(t *testing.T) {
			objects := lobbyObjects("one")
			objects[0].(*v1alpha1.ServerGroup).Spec.Type = tt.group
			server := objects[1].(*v1alpha1.Server)
			server.Spec.RetireReason, server.Status.Phase = tt.before.Reason, tt.phase
			server.Annotations = map[string]string{v1alpha1.AnnotationRetire: tt.value}
			if tt.before.Kept {
				server.Annotations[v1alpha1.AnnotationKeepRetired] = "true"
			}
			kube, recorder := fake.NewClientBuilder().WithScheme(newScheme(t)).WithObjects(objects...).Build(), events.NewFakeRecorder(10)
			key := client.ObjectKeyFromObject(server)
			var before, after v1alpha1.Server
			if err := kube.Get(t.Context(), key, &before); err != nil {
				t.Fatal(err)
			}
			if _, err := (&Handler{Client: kube, Events: recorder}).Reconcile(t.Context(), &before); err != nil {
				t.Fatal(err)
			}
			if err := kube.Get(t.Context(), key, &after); err != nil {
				t.Fatal(err)
			}
			if got := retirement.StateOf(&after); got != tt.want || after.Annotations[v1alpha1.AnnotationRetire] != "" {
				t.Errorf("state = %+v with annotations %v, want %+v and no request", got, after.Annotations, tt.want)
			}
			close(recorder.Events)
			if got := <-recorder.Events; !strings.Contains(got, tt.wantEvent) || (got == "") != (tt.wantEvent == "") {
				t.Errorf("event = %q, want %q", got, tt.wantEvent)
			}
		})
	}
}
