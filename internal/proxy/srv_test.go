// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"errors"
	"os"
	"regexp"
	"testing"

	"sigs.k8s.io/yaml"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

const cloudflarePrefix = "_dc-srv.0a1b2c3d4e5f._minecraft._tcp."

// srvRecipe matches the name and the target of the manual's SRV record, and the manifest after it.
var srvRecipe = regexp.MustCompile("(?s)\n_minecraft\\._tcp\\.(\\S+)\\. +SRV +\\d+ \\d+ \\d+ (\\S+)\n.*?```yaml\n(.*?)```")

func TestSRVRecipeOfTheManual(t *testing.T) {
	page, err := os.ReadFile("../../docs/guides/routing.md")
	recipe := srvRecipe.FindStringSubmatch(string(page))
	if recipe == nil {
		t.Fatalf("the page has no SRV record with a manifest: %v", err)
	}
	var group v1alpha1.ProxyGroup
	if err := yaml.UnmarshalStrict([]byte(recipe[3]), &group); err != nil {
		t.Fatal(err)
	}
	typed, target, routing := recipe[1], recipe[2], group.Spec.Routing
	n := newNetwork(t)
	n.settings.FallbackGroups, n.settings.RefuseUnknownHosts = routing.FallbackGroups, true
	for _, forced := range routing.ForcedHosts {
		n.settings.ForcedHosts = append(n.settings.ForcedHosts, &agentv1alpha1.ForcedHost{Host: forced.Host, Groups: forced.Groups})
	}
	n.addServer("hub-a", serverOptions{})
	n.addServer("survival-0", serverOptions{})
	p := n.startProxy()
	for name, host := range map[string]string{"Typed": typed, "Target": target, "Both": target + "?_o=" + typed, "Cloudflare": cloudflarePrefix + typed + "."} {
		if len(answerTo(t, p, handshakeFor(host, rawProtocol, protocol.IntentStatus), framed(protocol.StatusRequest, nil))) == 0 {
			t.Errorf("the ping to %s got no answer", host)
		}
		if got := n.waitForServer(n.connect(p, name, withHost(host))); got != "survival-0" {
			t.Errorf("the login to %s has led to %s, want survival-0", host, got)
		}
	}
}

// The owner's name leads to Cloudflare's own proxy, which does not carry the game.
func TestTransferLeadsToCloudflaresTarget(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	b := n.connect(p, "Ada", withHost(cloudflarePrefix+survivalHost+"."))
	n.waitForServer(b, "lobby-a")
	n.cordon(p, 1)
	<-b.Done()
	if sent, ok := errors.AsType[*mctest.TransferError](b.Err()); !ok || sent.To.Host != cloudflarePrefix+survivalHost {
		t.Errorf("the session ended with %v, want a transfer to the generated target", b.Err())
	}
}
