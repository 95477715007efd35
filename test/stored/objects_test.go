// SPDX-License-Identifier: Apache-2.0

package stored

import (
	"encoding/json"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/config/crd"
	"github.com/spawnery/spawnery-operator/internal/crdschema"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func TestObjectsDecodeStrictlyAndLoseNoField(t *testing.T) {
	scheme := runtime.NewScheme()
	must(t, v1alpha1.AddToScheme(scheme))
	decoder := serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDeserializer()
	forEachRelease(t, firstRelease, func(t *testing.T, r *recording) {
		for _, object := range r.customResources(t) {
			stored, err := json.Marshal(object.Object)
			must(t, err)
			typed, _, err := decoder.Decode(stored, nil, nil)
			must(t, err)
			expectSameJSON(t, object.GetKind()+" "+object.GetName(), stored, typed)
		}
	})
}

func TestObjectsAreValidForTodaysCRDs(t *testing.T) {
	forEachRelease(t, firstRelease, func(t *testing.T, r *recording) {
		for _, object := range r.customResources(t) {
			name, today := object.GetKind()+" "+object.GetName(), schemaOf(t, object.GetKind())
			if err := crdschema.Admit(t.Context(), object.DeepCopy().Object); err != nil {
				t.Errorf("%s: %v", name, err)
			}
			// Admit ignores the status.
			read := withDefaults(t, &object).Object
			if pruned := pruning.PruneWithOptions(read, today.structural, true, schema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true}); len(pruned) > 0 {
				t.Errorf("%s loses %v", name, pruned)
			}
			if problems := validation.ValidateCustomResource(nil, read, today.validator); len(problems) > 0 {
				t.Errorf("%s: %v", name, problems)
			}
		}
	})
}

func TestNoPodIsOutdated(t *testing.T) {
	forEachRelease(t, firstRelease, func(t *testing.T, r *recording) {
		network := named[v1alpha1.Network](t, r, "Network", "production")
		for _, server := range all[v1alpha1.Server](t, r, "Server") {
			group := named[v1alpha1.ServerGroup](t, r, "ServerGroup", server.Spec.GroupRef.Name)
			digest := podspec.ServerDigest(podspec.Digest(podspec.ResolveServer(network, group)), group, &server)
			expectEqual(t, "the digest of "+server.Name, server.Spec.PodHash, digest)
		}
		var stored []string
		for _, pod := range all[corev1.Pod](t, r, "Pod") {
			if pod.Labels[naming.LabelRole] == string(naming.RoleProxy) {
				stored = append(stored, pod.Annotations[naming.AnnotationPodHash])
			}
		}
		digest := podspec.ProxyDigest(podspec.ResolveProxy(network, named[v1alpha1.ProxyGroup](t, r, "ProxyGroup", "edge")))
		expectEqual(t, "the digests of the proxies", stored, []string{digest})
	})
}

func (r *recording) customResources(t *testing.T) []unstructured.Unstructured {
	t.Helper()
	var found []unstructured.Unstructured
	for _, object := range r.objects {
		if object.GroupVersionKind().Group == v1alpha1.GroupName {
			found = append(found, object)
		}
	}
	if len(found) == 0 {
		t.Fatal("the recording has no custom resource")
	}
	return found
}

// withDefaults returns an object as an API server with today's CRDs reads it from its storage.
func withDefaults(t *testing.T, object *unstructured.Unstructured) *unstructured.Unstructured {
	t.Helper()
	object = object.DeepCopy()
	if object.GroupVersionKind().Group == v1alpha1.GroupName {
		defaulting.Default(object.Object, schemaOf(t, object.GetKind()).structural)
	}
	return object
}

type kindSchema struct {
	structural *schema.Structural
	validator  validation.SchemaValidator
}

// schemas caches a kindSchema for each kind.
var schemas sync.Map

func schemaOf(t *testing.T, kind string) kindSchema {
	t.Helper()
	if cached, found := schemas.Load(kind); found {
		return cached.(kindSchema)
	}
	content, err := crd.Bases.ReadFile("bases/" + v1alpha1.GroupName + "_" + strings.ToLower(kind) + "s.yaml")
	must(t, err)
	var definition apiextensionsv1.CustomResourceDefinition
	must(t, yaml.Unmarshal(content, &definition))
	var internal apiextensions.JSONSchemaProps
	must(t, apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(definition.Spec.Versions[0].Schema.OpenAPIV3Schema, &internal, nil))
	structural, err := schema.NewStructural(&internal)
	must(t, err)
	validator, _, err := validation.NewSchemaValidator(&internal)
	must(t, err)
	schemas.Store(kind, kindSchema{structural, validator})
	return kindSchema{structural, validator}
}
