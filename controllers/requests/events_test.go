// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
)

// fakeSink is a fake event sink that sends each new event to a channel.
type fakeSink struct{ outcome chan *eventsv1.Event }

func (s fakeSink) Create(_ context.Context, event *eventsv1.Event) (*eventsv1.Event, error) {
	s.outcome <- event
	return event, nil
}

func (fakeSink) Update(_ context.Context, event *eventsv1.Event) (*eventsv1.Event, error) {
	return event, nil
}

func (fakeSink) Patch(_ context.Context, event *eventsv1.Event, _ []byte) (*eventsv1.Event, error) {
	return event, nil
}

// instantPlayers is a fake session store whose Connect reports success immediately.
type instantPlayers struct{ *sessions.Store }

func (instantPlayers) Connect(_ context.Context, request sessions.Request) (*agentv1alpha1.PluginResponse, *agentv1alpha1.Player) {
	return newResponse(agentv1alpha1.Result_RESULT_DONE, ""), request.Ask.GetConnect().GetPlayer()
}

func boostRequest(id string, replicas int32) *agentv1alpha1.PluginRequest {
	return &agentv1alpha1.PluginRequest{Id: id, Request: &agentv1alpha1.PluginRequest_AddBoost{AddBoost: &agentv1alpha1.AddBoost{Replicas: replicas, Seconds: 60}}}
}

// This test uses the real event broadcaster of client-go, because it merges events that differ only
// in their message. Different requests must still get separate events.
func TestEachAuditedRequestGetsSeparateEvent(t *testing.T) {
	outcome := fakeSink{make(chan *eventsv1.Event, 100)}
	broadcaster := events.NewBroadcaster(outcome)
	defer broadcaster.Shutdown()
	if err := broadcaster.StartRecordingToSinkWithContext(t.Context()); err != nil {
		t.Fatal(err)
	}
	eventRecorder, ok := broadcaster.NewRecorder(newScheme(t), "spawnery-asks").(recorder.EventRecorder)
	if !ok {
		t.Fatal("the broadcaster's recorder does not implement recorder.EventRecorder")
	}
	f := newFixture(t, eventRecorder, "one")
	f.handler.Players = instantPlayers{f.Store}
	session := f.openSession("one")
	retire := &agentv1alpha1.PluginRequest{Id: "8", Request: &agentv1alpha1.PluginRequest_Retire{Retire: &agentv1alpha1.Retire{}}}
	for _, request := range []*agentv1alpha1.PluginRequest{
		connectRequest("1", "Ada"), connectRequest("2", "Ben"), connectRequest("3", "Cid"), connectRequest("4", "Dan"), connectRequest("5", "Ada"),
		boostRequest("6", 2), boostRequest("7", 2), retire, boostRequest("9", 3),
	} {
		f.send(session, request)
		if err := f.handler.HandleNext(t.Context()); err != nil {
			t.Fatal(err)
		}
		f.waitForResponse(session)
	}
	want := []string{
		"lobby-a: a plugin requested 2 more servers: the boost would raise the minimum number of servers to 2 (minReplicas 0 + active boosts 0 + requested 2), but maxReplicas of lobby is 0",
		"lobby-a: a plugin requested 3 more servers: the boost would raise the minimum number of servers to 3 (minReplicas 0 + active boosts 0 + requested 3), but maxReplicas of lobby is 0",
		"lobby-a: a plugin requested its retirement: lobby-a is not ready yet; a server can be retired after it has been ready for 1m0s",
		"lobby-a: a plugin sent Ada to duels", "lobby-a: a plugin sent Ben to duels",
		"lobby-a: a plugin sent Cid to duels", "lobby-a: a plugin sent Dan to duels",
	}
	var notes []string
	for len(notes) < len(want) {
		select {
		case event := <-outcome.outcome:
			if event.Related.Kind != "Server" || event.Related.Name != "lobby-a" || event.Regarding.Name != "lobby" {
				t.Errorf("event regards %v and is related to %v, want lobby and Server lobby-a", event.Regarding, event.Related)
			}
			notes = append(notes, event.Note)
		case <-time.After(30 * time.Second):
			t.Fatalf("timed out waiting for events, got only %q", notes)
		}
	}
	slices.Sort(notes)
	if diff := cmp.Diff(want, notes); diff != "" {
		t.Error(diff)
	}
}
