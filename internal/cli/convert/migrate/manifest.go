// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/google/renameio/v2/maybe"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/crdschema"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
)

const separator = "\n---"

func (m *move) readManifest(context.Context) error {
	content, err := setup.ReadFile(m.manifest)
	if err != nil {
		return fmt.Errorf("reading the manifest: %w; save the output of convert in that file", err)
	}
	m.documents, m.answers = strings.Split(string(content), separator), map[string]string{}
	for i, document := range m.documents {
		object := &unstructured.Unstructured{}
		if err := utilyaml.Unmarshal([]byte(document), &object.Object); err != nil {
			return fmt.Errorf("reading document %d of %s: %w", i+1, m.manifest, err)
		}
		if namespace := object.GetNamespace(); namespace != "" && namespace != m.Namespace {
			return fmt.Errorf("%s is for the namespace %s, not for %s; pass the same flags as to convert, such as -n %[2]s", m.manifest, namespace, m.Namespace)
		}
		if len(object.Object) > 0 {
			object.SetNamespace(m.Namespace)
			m.objects = append(m.objects, object)
		}
	}
	for _, converted := range m.Worlds {
		w := &world{World: converted, name: converted.Group.Name}
		w.Group, m.worlds = &v1alpha1.ServerGroup{}, append(m.worlds, w)
		if err := m.decode("ServerGroup", w.name, w.Group); err != nil {
			return err
		}
		if claims.MountOf(w.Group, 0).Claim != w.Claim || w.Group.Spec.Storage.Size == nil {
			return fmt.Errorf("the ServerGroup %s in %s needs storage.size, and the claim %s for ordinal 0 in storage.existingClaims; undo that edit", w.name, m.manifest, w.Claim)
		}
	}
	return nil
}

func (m *move) objectsOf(kinds ...string) []*unstructured.Unstructured {
	return slices.DeleteFunc(slices.Clone(m.objects), func(object *unstructured.Unstructured) bool { return !slices.Contains(kinds, object.GetKind()) })
}

func (m *move) find(kind, name string) *unstructured.Unstructured {
	for _, object := range m.objectsOf(kind) {
		if object.GetName() == name {
			return object
		}
	}
	return nil
}

func (m *move) decode(kind, name string, into any) error {
	object := m.find(kind, name)
	if object == nil {
		return fmt.Errorf("%s has no %s %s; pass the same input and flags as to convert, or run convert again", m.manifest, kind, name)
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, into); err != nil {
		return fmt.Errorf("reading the %s %s in %s: %w", kind, name, m.manifest, err)
	}
	return nil
}

var javaRelease = regexp.MustCompile(`^\d+$`)

// pinJava asks as the image's own scripts do (itzg/docker-minecraft-server f61f721, scripts/start-configuration).
// It keeps an image that the owner has edited.
func (m *move) pinJava(ctx context.Context, w *world) error {
	floating := m.Worlds[slices.Index(m.worlds, w)].Group.Spec.Image
	if w.JavaImage == "" || w.Group.Spec.Image != floating {
		return nil
	}
	java, err := m.ask(ctx, w, w.name+".java-release", "mc-image-helper", "java-release")
	if err == nil && !javaRelease.MatchString(java) {
		err = fmt.Errorf("%s has answered %q", w.Old.Name, java)
	}
	line := regexp.MustCompile(`(?ms)(^  name: "?` + w.name + `"?$.*?^  image: )"?` + regexp.QuoteMeta(floating) + `"?$`)
	at := slices.IndexFunc(m.documents, line.MatchString)
	if err == nil && at < 0 {
		err = errors.New("the image's line was not found")
	}
	if err != nil {
		return fmt.Errorf("locking the Java version, because the newest Java can break mods: %w. Alternatively, give the image in %s a tag such as java21", err, m.manifest)
	}
	w.pinned = w.JavaImage + java
	m.documents[at] = line.ReplaceAllString(m.documents[at], "${1}"+w.pinned)
	return unstructured.SetNestedField(m.find("ServerGroup", w.name).Object, w.pinned, "spec", "image")
}

func (m *move) saveManifest(context.Context) error {
	return maybe.WriteFile(m.manifest, []byte(strings.Join(m.documents, separator)), 0o666)
}

// checkManifest asks the API server, unless the namespace is still to be created.
func (m *move) checkManifest(ctx context.Context) error {
	isNew, err := m.lacksNamespace(ctx)
	if err != nil {
		return err
	}
	if err := each(m.Services, func(service *corev1.Service) error { return m.pointAtNew(ctx, service.Name, client.DryRunAll) }); err != nil {
		return err
	}
	return each(m.objects, func(object *unstructured.Unstructured) error {
		if !isNew {
			return m.apply(ctx, object, client.DryRunAll)
		}
		if object.GroupVersionKind().Group != v1alpha1.GroupName {
			return nil
		}
		return wrap(crdschema.Admit(ctx, object.DeepCopy().Object), "the %s %s in %s is invalid", object.GetKind(), object.GetName(), m.manifest)
	})
}

// apply acts as kubectl apply --server-side. With that field manager and the annotation, the owner's next
// plain kubectl apply also removes the fields that have left the file.
func (m *move) apply(ctx context.Context, object *unstructured.Unstructured, options ...client.ApplyOption) error {
	applied := object.DeepCopy()
	applied.SetAnnotations(labels.Merge(object.GetAnnotations(), labels.Set{corev1.LastAppliedConfigAnnotation: setup.ToJSON(object.Object)}))
	err := m.client.Apply(ctx, client.ApplyConfigurationFromUnstructured(applied), append(options, client.FieldOwner("kubectl"), client.ForceOwnership)...)
	return wrap(err, "applying the %s %s of %s", object.GetKind(), object.GetName(), m.manifest)
}

// applyManifest leaves out the old Services, which still lead to the old server. A new server does not
// start before its claim is handed over.
func (m *move) applyManifest(ctx context.Context) error {
	return each(m.objects, func(object *unstructured.Unstructured) error {
		if object.GetKind() == "Service" && slices.Contains(m.ServiceRefs(), setup.Ref{Kind: setup.Service, Name: object.GetName()}) {
			return nil
		}
		// An interrupted rollback may have deleted the object, which would vanish after the apply.
		if err := m.awaitDeletion(ctx, object); err != nil {
			return err
		}
		return m.apply(ctx, object)
	})
}
