// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/cli/installation"
)

func TestGamesAndPlatforms(t *testing.T) {
	const (
		itzg      = "servergroups: [{spec: {type: Ephemeral, image: itzg/minecraft-server, env: [%]}}]"
		world     = "servergroups: [{spec: {type: Persistent, image: 'itzg/minecraft-server:%'}}]"
		backedUp  = "servergroups: [{spec: {backup: {repository: {secretRef: {name: s3}}}}}]\n"
		level     = "networks: [{spec: {defaults: {seLinuxLevel: 's0:c1,c2'}}}]\n"
		openShift = "pods: {items: [{metadata: {annotations: {openshift.io/scc: restricted-v2}}}]}\n"
		edge      = "proxygroups: [{metadata: {name: edge}, spec: {expose: {type: LoadBalancer}, update: {minReadySeconds: %}}}]\n"
		service   = "services: {items: [{metadata: {name: edge-proxy, annotations: {%}}, spec: {loadBalancerClass: '%'}}]}\n"
		complete  = awsPrefix + "scheme: internet-facing, " + awsPrefix +
			"target-group-attributes: 'preserve_client_ip.enabled=true,target_health_state.unhealthy.connection_termination.enabled=false'"
	)
	fill := func(text string, values ...string) string {
		for _, value := range values {
			text = strings.Replace(text, "%", value, 1)
		}
		return text
	}
	for name, tc := range map[string]struct {
		namespace string
		want      []string
	}{
		"a literal version":   {fill(itzg, "{name: VERSION, value: 26.1.2}"), nil},
		"latest":              {fill(itzg, "{name: VERSION, value: latest}"), nil},
		"the image's default": {fill(itzg, "{name: TYPE, value: PAPER}"), nil},
		"a modpack":           {fill(itzg, "{name: TYPE, value: modrinth}"), nil},
		"a pinned modpack":    {fill(itzg, "{name: TYPE, value: modrinth}, {name: MODRINTH_VERSION, value: v1}"), nil},
		"a modpack that cannot keep its release": {
			"servergroups: [{spec: {type: Ephemeral, image: 'itzg/minecraft-server:2025.1.0', env: [{name: TYPE, value: MODRINTH}]}}]",
			[]string{"newest release", "CVE-", "old image"},
		},
		"a pack in an old image": {
			"servergroups: [{spec: {image: 'itzg/minecraft-server:2025.1.0', env: [{name: TYPE, value: FTB}]}}]", []string{"CVE-", "old image"},
		},
		"a heap above the default limit": {"networks: [{spec: {defaults: {resources: {limits: {memory: 4Gi}}}}}]\nservergroups: [{spec: {env: [{name: MEMORY, value: 8G}]}}]", []string{"heap of 8G"}},
		"backups of an old game":         {level + "servergroups: [{spec: {backup: {repository: {secretRef: {name: s3}}}}, status: {game: {version: 1.12.2}}}]", []string{"can crash"}},
		"a version from a ConfigMap":     {fill(itzg, "{name: VERSION, valueFrom: {configMapKeyRef: {name: a, key: b}}}"), nil},
		"an unreachable server":          {"externals: [{status: {conditions: [{type: Joinable, status: 'False', message: blocked}]}}]", []string{"blocked"}},
		"a held version":                 {"servergroups: [{status: {conditions: [{reason: VersionHeld, message: held}]}}]", []string{"held"}},
		"a world that keeps its version": {fill(world, "java25"), nil},
		"a world in an old image":        {fill(world, "2025.1.0"), []string{"newest Minecraft", "CVE-"}},
		"an image with a flawed Java":    {fill(world, "2026.8.1-java25"), []string{"minecraft-server:2026.8.1-java25 has a critical security flaw"}},
		"an image with the fix":          {fill(world, "2026.11.1-java25"), nil},
		"a held mode":                    {"servergroups: [{spec: {server: {authentication: Game, forwarding: None}}, status: {firstRegisteredAt: '2026-01-01T00:00:00Z'}}]", []string{"new UUID"}},
		"a world without forwarding":     {"networks: [{}]\nservergroups: [{spec: {server: {forwarding: None}, storage: {existingClaims: [{}]}}}]", []string{"different UUIDs"}},
		"a mesh":                         {"pods: {items: [{spec: {initContainers: [{name: istio-proxy}]}}]}", []string{"istio-proxy"}},
		"Bottlerocket":                   {backedUp, []string{"SELinux prevents a backup"}},
		"Bottlerocket with a level":      {backedUp + level, nil},
		"OpenShift with a level":         {openShift + level, []string{"OpenShift assigns one", "manager restarts"}},
		"another load balancer":          {fill(edge+service, "0", "", ""), nil},
		"a Service without a class":      {fill(edge+service, "0", complete, ""), []string{"may be ignored"}},
		"the defaults of Auto Mode":      {fill(edge+service, "0", "", awsAutoModeClass), []string{"private", "disconnects", "hide", "rollout"}},
		"Auto Mode as in the manual":     {fill(edge+service, "180", complete, awsAutoModeClass), nil},
	} {
		var namespace Namespace
		if err := yaml.UnmarshalStrict([]byte(tc.namespace), &namespace); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		manager := &installation.Manager{Deployment: &appsv1.Deployment{}}
		manager.Lease.Object = &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{LeaseDurationSeconds: new(int32(12))}}
		facts := &Facts{Selected: []*Manager{{Manager: manager}}}
		facts.Nodes.Items = []corev1.Node{{Status: corev1.NodeStatus{NodeInfo: corev1.NodeSystemInfo{OSImage: "Bottlerocket OS 1.12.0"}}}}
		var found findings
		checkGames(facts, &namespace, &found)
		checkPlatform(facts, &namespace, &found)
		if !slices.EqualFunc(found, tc.want, func(got Finding, want string) bool { return strings.Contains(got.Message, want) }) {
			t.Errorf("%s: found %v, want messages with %q", name, found, tc.want)
		}
	}
}

func TestAnExposedWorldNeedsNoProxy(t *testing.T) {
	const exposed = "servergroups: [{metadata: {name: world}, spec: {expose: {type: NodePort}}}]\n"
	const service = exposed + "services: {items: [{metadata: {name: world-game}, spec: {selector: {spawnery.cloud/game-login: "
	for text, want := range map[string][]string{
		service + "online}}}]}": nil, service + "closed}}}]}": {"has disconnected the Service"}, exposed: {"has not created the Service"}, "servergroups: [{}]": {"no ProxyGroup"},
	} {
		var namespace Namespace
		if err := yaml.UnmarshalStrict([]byte(text), &namespace); err != nil {
			t.Fatal(err)
		}
		var found findings
		checkAddresses(&Facts{}, &namespace, &found)
		if !slices.EqualFunc(found, want, func(got Finding, want string) bool { return strings.Contains(got.Message, want) }) {
			t.Errorf("%s: found %v, want messages with %q", text, found, want)
		}
	}
}
