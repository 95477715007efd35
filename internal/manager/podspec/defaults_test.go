// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

func TestAPIDefaultingKeepsPodAndDigest(t *testing.T) {
	network := load[v1alpha1.Network](t, "network")
	schema := specSchema(t, "servergroups")
	for _, name := range []string{"lobby", "survival", "modded", "classic"} {
		t.Run(name, func(t *testing.T) {
			written := load[v1alpha1.ServerGroup](t, name)
			filled := written.DeepCopy()
			filled.Spec = defaulted(t, schema, written.Spec)
			if filled.Spec.Server.DataDir == "" || filled.Spec.TerminationGracePeriodSeconds == 0 {
				t.Fatal("no defaults were applied")
			}
			if podspec.Digest(podspec.ResolveServer(network, written)) != podspec.Digest(podspec.ResolveServer(network, filled)) {
				t.Error("a default of the CRD changes the digest, so an upgrade would replace all pods; " +
					"apply the same default in ResolveServer (inputs.go), and leave it out with omitDefault in Digest (digest.go)")
			}
			compare(t, encode(t, serverPod(t, network, written)), encode(t, serverPod(t, network, filled)))
		})
	}
}

// The API server drops a field that the CRD lacks.
func TestCRDHasEveryField(t *testing.T) {
	spec := specSchema(t, "servergroups")
	for _, path := range slices.Concat(fieldsOf[v1alpha1.ServerGroupSpec]("server"), keys(leaves(reflect.TypeFor[v1alpha1.ServerGroupSpec](), ""))) {
		schema := spec
		for name := range strings.SplitSeq(path, ".") {
			if schema.Items != nil {
				schema = *schema.Items.Schema
			}
			var found bool
			if schema, found = schema.Properties[name]; !found {
				t.Fatalf("the CRD lacks spec.%s; run make generate manifests docs bundle", path)
			}
		}
	}
}

// The API reference and kubectl explain tell users that all other fields apply to running servers.
func TestSpecNamesTheFieldsThatReplaceServers(t *testing.T) {
	listed, _, _ := strings.Cut(specSchema(t, "servergroups").Description, "replaces the servers")
	named := strings.Fields(strings.ReplaceAll(listed, ",", " "))
	for path, change := range serverFieldChanges() {
		if field, _, _ := strings.Cut(path, "."); change.affectsPod && !slices.Contains(named, field) {
			t.Errorf("a change of %s replaces the servers; say so in the comment on ServerGroup.Spec, and run make manifests docs bundle", field)
		}
	}
}

func TestExplicitDefaultsKeepDigest(t *testing.T) {
	tests := map[string]func(*v1alpha1.Network, *v1alpha1.ServerGroup){
		"default forwarding secret name": func(n *v1alpha1.Network, _ *v1alpha1.ServerGroup) {
			n.Spec.ForwardingSecretRef.Name = "production-forwarding"
		},
		"online mode not yet in the status": func(n *v1alpha1.Network, _ *v1alpha1.ServerGroup) {
			n.Status.OnlineMode = nil
		},
		"empty network defaults": func(n *v1alpha1.Network, _ *v1alpha1.ServerGroup) {
			n.Spec.Defaults = &v1alpha1.NetworkDefaults{
				Resources: &corev1.ResourceRequirements{}, Scheduling: &v1alpha1.Scheduling{}, User: &v1alpha1.ServerUser{},
			}
		},
		"empty group fields": func(_ *v1alpha1.Network, g *v1alpha1.ServerGroup) {
			g.Spec.Env, g.Spec.Mounts = []v1alpha1.EnvVar{}, []v1alpha1.Mount{}
			g.Spec.Server.Properties = map[string]string{}
			g.Spec.Resources = &corev1.ResourceRequirements{Requests: corev1.ResourceList{}}
			g.Spec.Scheduling = &v1alpha1.Scheduling{}
		},
		"empty scheduling fields": func(_ *v1alpha1.Network, g *v1alpha1.ServerGroup) {
			g.Spec.Scheduling = &v1alpha1.Scheduling{
				NodeSelector: map[string]string{}, Tolerations: []corev1.Toleration{}, Affinity: &corev1.Affinity{},
				TopologySpreadConstraints: []corev1.TopologySpreadConstraint{},
			}
		},
		"default user": func(_ *v1alpha1.Network, g *v1alpha1.ServerGroup) {
			g.Spec.Server.User = &v1alpha1.ServerUser{Policy: v1alpha1.UserFixed, UID: 1000, GID: 1000, FSGroup: 1000}
		},
	}
	want := podspec.Digest(podspec.ResolveServer(load[v1alpha1.Network](t, "network"), load[v1alpha1.ServerGroup](t, "lobby")))
	for name, change := range tests {
		t.Run(name, func(t *testing.T) {
			network, group := load[v1alpha1.Network](t, "network"), load[v1alpha1.ServerGroup](t, "lobby")
			change(network, group)
			compare(t, want, podspec.Digest(podspec.ResolveServer(network, group)))
		})
	}
}

func TestEquivalentSpecsHaveSameDigest(t *testing.T) {
	tests := map[string]func(*v1alpha1.ServerGroup){
		"quantities in a different notation": func(g *v1alpha1.ServerGroup) {
			g.Spec.Resources.Limits = corev1.ResourceList{"memory": resource.MustParse("4096Mi")}
			g.Spec.Resources.Requests = corev1.ResourceList{
				"memory": resource.MustParse("4294967296"), "cpu": resource.MustParse("2000m"),
			}
		},
		"mounts in a different order": func(g *v1alpha1.ServerGroup) {
			g.Spec.Mounts[0], g.Spec.Mounts[1] = g.Spec.Mounts[1], g.Spec.Mounts[0]
		},
		"explicit default GID": func(g *v1alpha1.ServerGroup) { g.Spec.Server.User.GID = 1000 },
	}
	network := load[v1alpha1.Network](t, "network")
	want := podspec.Digest(podspec.ResolveServer(network, load[v1alpha1.ServerGroup](t, "survival")))
	for name, change := range tests {
		t.Run(name, func(t *testing.T) {
			group := load[v1alpha1.ServerGroup](t, "survival")
			change(group)
			compare(t, want, podspec.Digest(podspec.ResolveServer(network, group)))
		})
	}
}

func TestPullSecretOrderKeepsDigest(t *testing.T) {
	network, group := load[v1alpha1.Network](t, "network"), load[v1alpha1.ServerGroup](t, "lobby")
	defaults(network).ImagePullSecrets = []v1alpha1.LocalReference{{Name: "a"}, {Name: "b"}}
	want := podspec.Digest(podspec.ResolveServer(network, group))
	defaults(network).ImagePullSecrets = []v1alpha1.LocalReference{{Name: "b"}, {Name: "a"}}
	compare(t, want, podspec.Digest(podspec.ResolveServer(network, group)))
}

func TestGroupValueReplacesNetworkDefault(t *testing.T) {
	network, group := load[v1alpha1.Network](t, "network-chosen"), load[v1alpha1.ServerGroup](t, "survival")
	pod := serverPod(t, network, group)
	game := pod.Spec.Containers[0]
	compare(t, encode(t, group.Spec.Resources), encode(t, game.Resources))
	compare(t, group.Spec.Scheduling.NodeSelector, pod.Spec.NodeSelector)
	compare(t, new(int64(10001)), pod.Spec.SecurityContext.RunAsUser)
	compare(t, []corev1.LocalObjectReference{{Name: "registry"}}, pod.Spec.ImagePullSecrets)
}

func TestDigestUsesOnlineModeFromStatus(t *testing.T) {
	network, group := load[v1alpha1.Network](t, "network"), load[v1alpha1.ServerGroup](t, "lobby")
	want := podspec.Digest(podspec.ResolveServer(network, group))
	network.Spec.OnlineMode = new(false)
	compare(t, want, podspec.Digest(podspec.ResolveServer(network, group)))
}

// specSchema returns the schema of the spec field from the CustomResourceDefinition with the given
// plural name.
func specSchema(t *testing.T, plural string) apiextensionsv1.JSONSchemaProps {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(repository, "config", "crd", "bases", "spawnery.cloud_"+plural+".yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var definition apiextensionsv1.CustomResourceDefinition
	if err := yaml.Unmarshal(content, &definition); err != nil {
		t.Fatal(err)
	}
	return definition.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"]
}

// defaulted applies the schema's defaults to the object, in the same way as the API server.
func defaulted[T any](t *testing.T, schema apiextensionsv1.JSONSchemaProps, object T) T {
	t.Helper()
	var value any
	decode(t, []byte(encode(t, object)), &value)
	applyDefaults(t, schema, value)
	var result T
	decode(t, []byte(encode(t, value)), &result)
	return result
}

func applyDefaults(t *testing.T, schema apiextensionsv1.JSONSchemaProps, value any) {
	t.Helper()
	switch value := value.(type) {
	case map[string]any:
		for name, property := range schema.Properties {
			if _, ok := value[name]; !ok && property.Default != nil {
				var defaultValue any
				decode(t, property.Default.Raw, &defaultValue)
				value[name] = defaultValue
			}
			applyDefaults(t, property, value[name])
		}
	case []any:
		for _, item := range value {
			applyDefaults(t, *schema.Items.Schema, item)
		}
	}
}

func decode(t *testing.T, document []byte, into any) {
	t.Helper()
	if err := json.Unmarshal(document, into); err != nil {
		t.Fatal(err)
	}
}
