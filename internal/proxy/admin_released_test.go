// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"encoding/json"
	"os"
	"slices"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// adminStep is one command of the plugin, or requests that the plugin sends only in a race.
type adminStep struct {
	Args      []string        `json:"args,omitempty"`
	Output    string          `json:"output,omitempty"`
	Exchanges []adminExchange `json:"exchanges"`
}

type adminExchange struct {
	Proxy    string `json:"proxy"`
	Request  string `json:"request"`
	Response string `json:"response"`
}

// releasedSteps returns what the plugin and the proxies of 0.7.0 (commit 2a867226) exchanged in the network of
// startAdminNetwork. Running proxies and installed plugins rely on it, so never regenerate the file.
func releasedSteps(t *testing.T) []adminStep {
	t.Helper()
	var steps []adminStep
	content, err := os.ReadFile("testdata/admin-0.7.0.json")
	if err == nil {
		err = json.Unmarshal(content, &steps)
	}
	if err != nil || len(steps) == 0 {
		t.Fatalf("read %d steps: %v", len(steps), err)
	}
	return steps
}

// startAdminNetwork starts front-a with Ada on duels-a, and front-b with Pia in a game that authenticates her.
func startAdminNetwork(t *testing.T) map[string]*Proxy {
	t.Helper()
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	n.addServer("duels-a", serverOptions{})
	a := n.startProxy()
	n.join(a, "Ada", "lobby-a")
	n.eventually("Ada has arrived", func() bool { return a.player("Ada").Location().Destination == "" })
	serveAdmin(n.ctx, a, `{"verb":"send","player":"Ada","to":"duels-a"}`)
	f := newPassFixture(newSerialNetwork(t))
	f.startWorld(0)
	f.play("Pia")
	f.expectPassed(1)
	return map[string]*Proxy{"front-a": a, "front-b": f.proxy}
}

func TestProxyAnswersTheReleasedPlugin(t *testing.T) {
	proxies := startAdminNetwork(t)
	for _, step := range releasedSteps(t) {
		for _, want := range step.Exchanges {
			if got := serveAdmin(t.Context(), proxies[want.Proxy], want.Request); got != want.Response {
				t.Errorf("%s got %s\nresponse = %s\nwant       %s", want.Proxy, want.Request, got, want.Response)
			}
		}
	}
}

func TestPluginAsksTheReleasedProxy(t *testing.T) {
	kube := kubeWithLobby(t)
	addProxyPods(t, kube, "front-a", "front-b")
	for _, step := range releasedSteps(t) {
		if step.Args == nil {
			continue
		}
		var mu sync.Mutex
		output := runPlugin(t, kube, func(pod, request string) string {
			mu.Lock()
			defer mu.Unlock()
			i := slices.IndexFunc(step.Exchanges, func(e adminExchange) bool { return e.Proxy == pod && e.Request == request })
			if i < 0 {
				t.Errorf("%q sends %s to %s, which 0.7.0 did not", step.Args, request, pod)
				return ""
			}
			response := step.Exchanges[i].Response
			step.Exchanges = slices.Delete(step.Exchanges, i, i+1)
			return response
		}, step.Args...)
		if diff := cmp.Diff(step.Output, output); diff != "" || len(step.Exchanges) > 0 {
			t.Errorf("%q has not sent %v; output (-want +got):\n%s", step.Args, step.Exchanges, diff)
		}
	}
}
