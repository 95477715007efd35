// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const operatorImage = "images.test/spawnery-operator:v1.2.3"

// serverPods returns a pod for each of the main ServerGroups in testdata, by group name.
func serverPods(t *testing.T) map[string]*corev1.Pod {
	t.Helper()
	pods := map[string]*corev1.Pod{}
	for _, name := range []string{"lobby", "survival", "modded", "classic", "overlaid"} {
		pods[name] = serverPod(t, load[v1alpha1.Network](t, "network"), load[v1alpha1.ServerGroup](t, name))
	}
	return pods
}

func serverPod(t *testing.T, network *v1alpha1.Network, group *v1alpha1.ServerGroup) *corev1.Pod {
	t.Helper()
	pod, err := podspec.BuildServerPod(podspec.ResolveServer(network, group), podspec.Runtime{
		Server:        serverOf(group),
		OperatorImage: operatorImage,
		StopToken:     "a-stop-token",
	})
	if err != nil {
		t.Fatal(err)
	}
	return pod
}

func serverOf(group *v1alpha1.ServerGroup) *v1alpha1.Server {
	server := &v1alpha1.Server{
		Namespace: group.Namespace,
		Name:      naming.EphemeralServerName(group.Name, func(int) int { return 1 }),
		UID:       types.UID("99999999-9999-9999-9999-999999999999"),
		Spec: v1alpha1.ServerSpec{
			GroupRef:   v1alpha1.GroupReference{Name: group.Name},
			NetworkRef: group.Spec.NetworkRef,
		},
	}
	if !group.IsEphemeral() {
		server.Name, server.Spec.Ordinal = naming.PersistentServerName(group.Name, 1), new(int32(1))
	}
	return server
}

func proxyPod(t *testing.T, network, group string) *corev1.Pod {
	t.Helper()
	proxies := load[v1alpha1.ProxyGroup](t, group)
	return podspec.BuildProxyPod(podspec.ResolveProxy(load[v1alpha1.Network](t, network), proxies), podspec.ProxyRuntime{
		Group:         proxies,
		Name:          naming.ProxyPodName(group, func(int) int { return 1 }),
		OperatorImage: operatorImage,
	})
}

func TestPodsAreGolden(t *testing.T) {
	for name, pod := range serverPods(t) {
		t.Run(name, func(t *testing.T) { golden(t, "pod-"+name, pod) })
	}
	t.Run("with the Network's defaults", func(t *testing.T) {
		network := load[v1alpha1.Network](t, "network-chosen")
		golden(t, "pod-lobby-defaults", serverPod(t, network, load[v1alpha1.ServerGroup](t, "lobby")))
	})
	t.Run("proxy", func(t *testing.T) { golden(t, "pod-front", proxyPod(t, "network", "front")) })
	t.Run("proxy with custom settings", func(t *testing.T) { golden(t, "pod-edge", proxyPod(t, "network-chosen", "edge")) })
	t.Run("proxy with ConfigMaps", func(t *testing.T) { golden(t, "pod-dressed", proxyPod(t, "network", "dressed")) })
	t.Run("proxy with a host port", func(t *testing.T) { golden(t, "pod-gate", proxyPod(t, "network", "gate")) })
}

func TestEveryContainerIsRestricted(t *testing.T) {
	pods := serverPods(t)
	pods["front"], pods["edge"] = proxyPod(t, "network", "front"), proxyPod(t, "network-chosen", "edge")
	for name, pod := range pods {
		t.Run(name, func(t *testing.T) {
			security := pod.Spec.SecurityContext
			if !isTrue(security.RunAsNonRoot) || security.SeccompProfile.Type != corev1.SeccompProfileTypeRuntimeDefault {
				t.Errorf("pod security %v is not restricted", security)
			}
			if !isFalse(pod.Spec.AutomountServiceAccountToken) || !isFalse(pod.Spec.EnableServiceLinks) {
				t.Error("token automount or service links are enabled, want both disabled")
			}
			for _, container := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
				checkContainer(t, container)
			}
		})
	}
}

func checkContainer(t *testing.T, container corev1.Container) {
	t.Helper()
	security := container.SecurityContext
	if !isFalse(security.AllowPrivilegeEscalation) || !slices.Contains(security.Capabilities.Drop, "ALL") {
		t.Errorf("container security %v of %s is not restricted", security, container.Name)
	}
	if container.Name != naming.ContainerServer && !isTrue(security.ReadOnlyRootFilesystem) {
		t.Errorf("%s has a writable root file system, want read-only", container.Name)
	}
	if container.LivenessProbe != nil || container.StartupProbe != nil {
		t.Errorf("%s has a liveness or startup probe, want none", container.Name)
	}
}

func TestVolumesAreMountedOnlyWhereNeeded(t *testing.T) {
	want := map[string][]string{
		serverspec.RunDir:            {"agent", "prepare"},
		serverspec.ForwardingDir:     {"agent", "prepare"},
		serverspec.ChannelDir:        {"agent"},
		"/var/run/secrets/spawnery":  {"agent"},
		"/srv/world":                 {"agent", "prepare", "server", "spawnery-image"},
		serverspec.ProgramDir:        {"prepare", "server", "spawnery-image"},
		"/tmp":                       {"server"},
		"/srv/world/plugins/Greeter": {"server"},
		"/srv/keys/licence.txt":      {"server"},
	}
	got := map[string][]string{}
	pod := serverPods(t)["survival"]
	for _, container := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		for _, mount := range container.VolumeMounts {
			got[mount.MountPath] = append(got[mount.MountPath], container.Name)
			slices.Sort(got[mount.MountPath])
		}
	}
	compare(t, want, got)
}

func TestPodPassesSpecToAgent(t *testing.T) {
	group := load[v1alpha1.ServerGroup](t, "survival")
	group.Spec.Server.Properties = map[string]string{"motd": `Win $$$ with $(SPAWNERY_SERVER)!`}
	pod := serverPod(t, load[v1alpha1.Network](t, "network"), group)
	for _, name := range []string{naming.ContainerPrepare, naming.ContainerAgent} {
		container := containerNamed(t, pod, name)
		value := variable(t, container, serverspec.Variable)
		// The kubelet replaces $$ with $ in a variable's value. Do the same before decoding it.
		spec, err := serverspec.Decode([]byte(strings.ReplaceAll(value, "$$", "$")))
		if err != nil {
			t.Fatalf("%s: %v", container.Name, err)
		}
		compare(t, serverspec.Spec{
			Server: "survival-1", Group: "survival", Ordinal: new(int32(1)),
			Flavor: "Paper", DataDir: "/srv/world", DataVolume: "the claim survival-1-data", MountPoints: []string{"plugins/Greeter"},
			Port: 25570, MaxPlayers: 20, Forwarding: "Velocity", OnlineMode: true, AcceptEULA: true,
			Properties:   map[string]string{"motd": `Win $$$ with $(SPAWNERY_SERVER)!`},
			GraceSeconds: 180, StopToken: "a-stop-token",
			Software: serverspec.Software{Image: "images.test/purpur:26.1"},
		}, spec)
	}
}

func TestPreStopHookSendsStopToken(t *testing.T) {
	hook := serverPods(t)["lobby"].Spec.Containers[0].Lifecycle.PreStop.HTTPGet
	compare(t, serverspec.StopPath, hook.Path)
	compare(t, serverspec.Port, hook.Port.IntValue())
	compare(t, []corev1.HTTPHeader{{Name: serverspec.StopHeader, Value: "a-stop-token"}}, hook.HTTPHeaders)
}

func TestBuildServerPodRejectsInvalidSpec(t *testing.T) {
	group := load[v1alpha1.ServerGroup](t, "lobby")
	group.Spec.Server.Flavor = v1alpha1.FlavorVanilla
	inputs := podspec.ResolveServer(load[v1alpha1.Network](t, "network"), group)
	pod, err := podspec.BuildServerPod(inputs, podspec.Runtime{Server: serverOf(group), StopToken: "x"})
	if err == nil || !strings.Contains(err.Error(), "forwarding must be None with flavor Vanilla") {
		t.Errorf("BuildServerPod() = %v, %v, want an error about forwarding", pod, err)
	}
}

func TestHeapIsSizedOnlyWithMemoryLimit(t *testing.T) {
	pods := serverPods(t)
	compare(t, "75%", variable(t, pods["survival"].Spec.Containers[0], "MAX_MEMORY"))
	compare(t, "", variable(t, pods["lobby"].Spec.Containers[0], "MAX_MEMORY"))
	compare(t, "", variable(t, pods["modded"].Spec.Containers[0], "MAX_MEMORY"))
	compare(t, "6G", variable(t, pods["modded"].Spec.Containers[0], "MEMORY"))
}

func TestPodsShareNoMemory(t *testing.T) {
	group := load[v1alpha1.ServerGroup](t, "survival")
	inputs := podspec.ResolveServer(load[v1alpha1.Network](t, "network"), group)
	runtime := podspec.Runtime{Server: serverOf(group), OperatorImage: operatorImage, StopToken: "x"}
	first, err := podspec.BuildServerPod(inputs, runtime)
	if err != nil {
		t.Fatal(err)
	}
	before := encode(t, first)
	second, err := podspec.BuildServerPod(inputs, runtime)
	if err != nil {
		t.Fatal(err)
	}
	second.Spec.NodeSelector["x"] = "y"
	second.Spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution[0].Weight = 1
	second.Spec.Tolerations[0].Key = "x"
	second.Spec.Containers[0].Resources.Limits["x"] = second.Spec.Containers[0].Resources.Limits["memory"]
	second.Spec.Containers[0].Env[0].Value = "x"
	second.Labels["x"], second.Annotations["x"] = "y", "y"
	group.Spec.Resources.Limits["z"] = group.Spec.Resources.Limits["memory"]
	group.Spec.Scheduling.NodeSelector["z"] = "y"
	compare(t, before, encode(t, first))
	third, err := podspec.BuildServerPod(inputs, runtime)
	if err != nil {
		t.Fatal(err)
	}
	compare(t, before, encode(t, third))
}

func TestProxyPodHasGracePeriodAndSessionServer(t *testing.T) {
	network, group := load[v1alpha1.Network](t, "network"), load[v1alpha1.ProxyGroup](t, "edge")
	compare(t, int64(630), podspec.ProxyGraceSeconds(group))
	compare(t, int64(3630), podspec.ProxyGraceSeconds(load[v1alpha1.ProxyGroup](t, "front")))
	pod := podspec.BuildProxyPod(podspec.ResolveProxy(network, group), podspec.ProxyRuntime{
		Group: group, Name: "edge-proxy-abcd", SessionServer: "http://sessions.test",
	})
	compare(t, int64(630), *pod.Spec.TerminationGracePeriodSeconds)
	if args := pod.Spec.Containers[0].Args; !slices.Contains(args, "--session-server=http://sessions.test") {
		t.Errorf("args = %q, want --session-server", args)
	}
}

func TestProxyTransferAndDrainDefaults(t *testing.T) {
	tests := map[string]struct {
		expose   v1alpha1.ExposeType
		transfer v1alpha1.TransferMode
		timeout  int32
		want     v1alpha1.TransferMode
		drain    int32
	}{
		"LoadBalancer enables transfers": {expose: v1alpha1.ExposeLoadBalancer, want: v1alpha1.TransferEnabled, drain: 3600},
		"ClusterIP enables transfers":    {expose: v1alpha1.ExposeClusterIP, want: v1alpha1.TransferEnabled, drain: 3600},
		"NodePort disables transfers":    {expose: v1alpha1.ExposeNodePort, want: v1alpha1.TransferDisabled, drain: 3600},
		"HostPort disables transfers":    {expose: v1alpha1.ExposeHostPort, want: v1alpha1.TransferDisabled, drain: 3600},
		"explicitly enabled":             {expose: v1alpha1.ExposeNodePort, transfer: v1alpha1.TransferEnabled, want: v1alpha1.TransferEnabled, drain: 3600},
		"explicitly disabled":            {expose: v1alpha1.ExposeLoadBalancer, transfer: v1alpha1.TransferDisabled, want: v1alpha1.TransferDisabled, drain: 3600},
		"explicit drain timeout":         {expose: v1alpha1.ExposeLoadBalancer, timeout: 77, want: v1alpha1.TransferEnabled, drain: 77},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			group := &v1alpha1.ProxyGroup{Spec: v1alpha1.ProxyGroupSpec{
				Expose: v1alpha1.Expose{Type: tt.expose}, Update: v1alpha1.ProxyUpdate{Transfer: tt.transfer},
				Drain: v1alpha1.ProxyDrain{TimeoutSeconds: tt.timeout},
			}}
			compare(t, tt.want, podspec.ProxyTransfer(group))
			compare(t, tt.drain, podspec.ProxyDrainSeconds(group))
		})
	}
}

func variable(t *testing.T, container corev1.Container, name string) string {
	t.Helper()
	value, found := "", false
	for _, variable := range container.Env {
		if variable.Name != name {
			continue
		}
		if found {
			t.Errorf("%s has %s twice", container.Name, name)
		}
		value, found = variable.Value, true
	}
	return value
}

func encode(t *testing.T, object any) string {
	t.Helper()
	document, err := json.MarshalIndent(object, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	return string(document)
}

func isTrue(value *bool) bool  { return value != nil && *value }
func isFalse(value *bool) bool { return value != nil && !*value }

func TestDisabledManagementServerIsPassedToGameAndAgent(t *testing.T) {
	group := load[v1alpha1.ServerGroup](t, "lobby")
	group.Spec.Server.ManagementServer = v1alpha1.ManagementServerDisabled
	pod := serverPod(t, load[v1alpha1.Network](t, "network"), group)
	if want := (corev1.EnvVar{Name: "MANAGEMENT_SERVER_ENABLED", Value: "FALSE"}); !slices.Contains(pod.Spec.Containers[0].Env, want) {
		t.Errorf("game env = %v, want it to contain %v", pod.Spec.Containers[0].Env, want)
	}
	for _, container := range pod.Spec.InitContainers {
		if spec, err := serverspec.Decode([]byte(container.Env[0].Value)); err != nil || !spec.ManagementDisabled {
			t.Errorf("%s: spec = %+v, %v, want ManagementDisabled", container.Name, spec, err)
		}
	}
}

func compare[T any](t *testing.T, want, got T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("unexpected (-want +got):\n%s", diff)
	}
}
