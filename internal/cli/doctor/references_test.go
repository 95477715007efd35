// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

const referringSpecs = `
Networks:
- spec:
    forwardingSecretRef: {name: a}
    luckPerms: {secretRef: {name: a}}
    defaults: {imagePullSecrets: [{name: a}, {name: present}]}
ProxyGroups:
- spec:
    upstream: {secretRef: {name: a}}
    config: {favicon: {name: a}, protocols: {name: a}, messages: {name: a}}
ServerGroups:
- spec:
    replicas: 1
    env:
    - {name: A, valueFrom: {secretKeyRef: {name: a}}}
    - {name: B, valueFrom: {configMapKeyRef: {name: a}}}
    - {name: C, valueFrom: {secretKeyRef: {name: a, optional: true}}}
    - {name: D, value: a}
    envFrom: [{secretRef: {name: a}}, {configMapRef: {name: a, optional: true}}]
    initContainers: [{name: i, envFrom: [{configMapRef: {name: a}}]}]
    sidecars: [{name: s, env: [{name: A, valueFrom: {secretKeyRef: {name: a}}}]}]
    mounts: [{mountPath: /m, secret: {name: a}}, {mountPath: /o, configMap: {name: a}}]
    volumes:
    - {name: u, secret: {secretName: a}}
    - {name: v, configMap: {name: a}}
    - {name: w, persistentVolumeClaim: {claimName: a}}
    - {name: x, secret: {secretName: a, optional: true}}
    configOverlay: [{configMap: {name: a}}]
    server: {template: [{persistentVolumeClaim: {name: a}}]}
    storage: {existingClaims: [{ordinal: 0, name: a}, {ordinal: 1, name: unused}]}
    backup: {repository: {secretRef: {name: a}, claimName: a}}
Externals:
- spec: {forwardingSecretRef: {name: b}}`

// metadataReader has one object, named "present".
type metadataReader struct {
	client.Reader
	t        *testing.T
	requests int
}

func (r *metadataReader) Get(_ context.Context, key client.ObjectKey, object client.Object, _ ...client.GetOption) error {
	r.requests++
	if _, ok := object.(*metav1.PartialObjectMetadata); !ok {
		r.t.Errorf("requested a whole %T", object)
	}
	if key.Name == "present" {
		return nil
	}
	return apierrors.NewNotFound(schema.GroupResource{}, key.Name)
}

func TestEachMissingObjectIsNamedWithItsField(t *testing.T) {
	var namespace Namespace
	if err := yaml.UnmarshalStrict([]byte(referringSpecs), &namespace); err != nil {
		t.Fatal(err)
	}
	reader := &metadataReader{t: t}
	namespace.Targets = lookUpTargets(t.Context(), reader, &namespace)
	var found findings
	checkReferences(nil, &namespace, &found)
	got := make([]string, len(found))
	for i, finding := range found {
		reference, _, _ := strings.Cut(finding.Message, ", which does not exist")
		got[i] = string(finding.Result) + " " + reference
	}
	want := []string{
		"failed spec.forwardingSecretRef names Secret a",
		"warning spec.luckPerms.secretRef names Secret a",
		"warning spec.defaults.imagePullSecrets names Secret a",
		"failed spec.upstream.secretRef names Secret a",
		"warning spec.config.favicon names ConfigMap a",
		"warning spec.config.protocols names ConfigMap a",
		"warning spec.config.messages names ConfigMap a",
		"failed spec.env[A] names Secret a",
		"failed spec.env[B] names ConfigMap a",
		"failed spec.envFrom names Secret a",
		"failed spec.initContainers[i].envFrom names ConfigMap a",
		"failed spec.sidecars[s].env[A] names Secret a",
		"failed spec.mounts[/m] names Secret a",
		"failed spec.mounts[/o] names ConfigMap a",
		"failed spec.volumes[u] names Secret a",
		"failed spec.volumes[v] names ConfigMap a",
		"failed spec.volumes[w] names PersistentVolumeClaim a",
		"failed spec.configOverlay names ConfigMap a",
		"failed spec.server.template names PersistentVolumeClaim a",
		"failed spec.storage.existingClaims names PersistentVolumeClaim a",
		"failed spec.backup.repository.secretRef names Secret a",
		"failed spec.backup.repository.claimName names PersistentVolumeClaim a",
		"failed spec.forwardingSecretRef names Secret b",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("findings (-want +got):\n%s", diff)
	}
	if reader.requests != 5 {
		t.Errorf("sent %d requests, want one for each of the 5 objects", reader.requests)
	}
}
