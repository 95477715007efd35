// SPDX-License-Identifier: Apache-2.0

package pluginapi

import (
	"net/http"
	"strconv"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
)

// refusingPublisher refuses each call that the agent can refuse with its status.
type refusingPublisher struct {
	*FakeAgent
	status int
}

func refusePublishing(status int) func(*FakeAgent) Agent {
	return func(fake *FakeAgent) Agent { return &refusingPublisher{fake, status} }
}

func (p *refusingPublisher) UpdateLabels(map[string]string) error {
	return &StatusError{Status: p.status}
}

func (p *refusingPublisher) AddGate(string) error {
	return &StatusError{Status: p.status}
}

func (p *refusingPublisher) RemoveGate(string) error {
	if p.status != http.StatusInternalServerError {
		return nil
	}
	return &StatusError{Status: p.status}
}

func TestInvalidLabelsChangeNothing(t *testing.T) {
	base := serve(t, newFake())
	send(t, "PATCH", base+LabelsPath, `{"labels": {"map": "dojo"}}`)
	for labels, want := range map[string]string{
		`{"map": "ice", "mode": "\u001b[2J"}`: "label mode has to be plain text",
		`{"map": null, "Map": null}`:          `the label key \"Map\"`,
		`{"round": 3}`:                        "must be a string",
		`["map"]`:                             "must be an object of strings",
		`null`:                                "labels is missing",

		`{"a":"1","b":"1","c":"1","d":"1","e":"1","f":"1","g":"1","h":"1"}`: "at most 8 labels, not 9",
	} {
		if status, body := send(t, "PATCH", base+LabelsPath, `{"labels": `+labels+`}`); status != http.StatusBadRequest || !strings.Contains(body, want) {
			t.Errorf("%s: %d %s, want 400 and %q", labels, status, body, want)
		}
	}
	_, body := send(t, "GET", base+SelfPath, "")
	if diff := gocmp.Diff(map[string]string{"map": "dojo"}, parseSelf(t, body).Labels); diff != "" {
		t.Errorf("labels (-want +got):\n%s", diff)
	}
}

func TestEmptyValueInASelectorIsRefused(t *testing.T) {
	status, body := send(t, "POST", serve(t, newFake())+ConnectPath, `{"player": "Ada", "to": "arena", "labels": {"map": null}}`)
	if status != http.StatusBadRequest || !strings.Contains(body, "label map has 0 bytes") {
		t.Errorf("response = %d %s, want 400 that names the label", status, body)
	}
}

func TestPluginsAddAtMostEightGates(t *testing.T) {
	base := serve(t, newFake()) + "/v1/readiness-gates/"
	for i := range 16 {
		if status, body := send(t, "PUT", base+strconv.Itoa(i%8), ""); status != http.StatusOK {
			t.Fatalf("gate %d: %d %s", i%8, status, body)
		}
	}
	if status, body := send(t, "PUT", base+"ninth", ""); status != http.StatusConflict {
		t.Errorf("ninth gate: %d %s, want 409", status, body)
	}
	_, body := send(t, "DELETE", base+"0", "")
	if got, want := parseSelf(t, body).Detail, "waiting for plugins to remove the readiness gates 1, 2, 3, 4 and 3 more"; got != want {
		t.Errorf("detail = %q, want %q", got, want)
	}
}
