// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"os"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	corev1apply "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/await"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// creator is the field manager of the objects that a move creates.
const creator = client.FieldOwner("spawnery-convert")

var kinds = map[string]schema.GroupVersionKind{
	setup.Secret: corev1.SchemeGroupVersion.WithKind("Secret"), setup.ConfigMap: corev1.SchemeGroupVersion.WithKind("ConfigMap"),
	setup.Claim: corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim"), setup.Service: corev1.SchemeGroupVersion.WithKind("Service"),
	setup.Namespace: corev1.SchemeGroupVersion.WithKind("Namespace"),
	"deployment":    appsv1.SchemeGroupVersion.WithKind("Deployment"), "statefulset": appsv1.SchemeGroupVersion.WithKind("StatefulSet"),
}

// fields is a part of a merge patch, in which nil removes a key.
type fields = map[string]any

// wrap says what was being done, unless err is nil.
func wrap(err error, format string, arguments ...any) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", fmt.Sprintf(format, arguments...), err)
}

func (m *move) object(ref setup.Ref) *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(kinds[ref.Kind])
	if object.SetName(ref.Name); ref.Kind != setup.Namespace {
		object.SetNamespace(m.Namespace)
	}
	return object
}

func (m *move) reread(ctx context.Context, object *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	current := &unstructured.Unstructured{}
	current.SetGroupVersionKind(object.GroupVersionKind())
	return current, wrap(m.client.Get(ctx, client.ObjectKeyFromObject(object), current), "reading the %s %s", object.GetKind(), object.GetName())
}

func (m *move) read(ctx context.Context, ref setup.Ref) (*unstructured.Unstructured, error) {
	return m.reread(ctx, m.object(ref))
}

// patch makes a change that Flux does not undo.
func (m *move) patch(ctx context.Context, ref setup.Ref, change fields, options ...client.PatchOption) error {
	patch := client.RawPatch(types.MergePatchType, []byte(setup.ToJSON(change)))
	return wrap(m.client.Patch(ctx, m.object(ref), patch, append(options, client.FieldOwner(naming.LastingOwner))...), "changing %s", ref)
}

// annotate accepts a missing object if it removes the key, and a missing Service, which the manifest brings back.
func (m *move) annotate(ctx context.Context, key string, value any, refs ...setup.Ref) error {
	return each(refs, func(ref setup.Ref) error {
		err := m.patch(ctx, ref, fields{"metadata": fields{"annotations": fields{key: value}}})
		if value == nil || ref.Kind == setup.Service {
			return client.IgnoreNotFound(err)
		}
		return err
	})
}

// until polls for at most the timeout.
func (m *move) until(ctx context.Context, what string, holds func(context.Context) (bool, error)) error {
	err := wait.PollUntilContextTimeout(ctx, await.PollInterval, m.timeout, true, func(context.Context) (bool, error) { return holds(ctx) })
	if wait.Interrupted(err) {
		return fmt.Errorf("stopped waiting for %s", what)
	}
	return err
}

// awaitDeletion returns at once for an object that is not being deleted.
func (m *move) awaitDeletion(ctx context.Context, object *unstructured.Unstructured) error {
	return m.until(ctx, "the deletion of "+object.GetName(), func(ctx context.Context) (bool, error) {
		current, err := m.reread(ctx, object)
		return current.GetDeletionTimestamp() == nil, client.IgnoreNotFound(err)
	})
}

// lacksNamespace allows for an owner who may not read the Namespace itself.
func (m *move) lacksNamespace(ctx context.Context) (bool, error) {
	_, err := m.read(ctx, setup.Ref{Kind: setup.Namespace, Name: m.Namespace})
	if apierrors.IsForbidden(err) {
		return false, nil
	}
	return apierrors.IsNotFound(err), client.IgnoreNotFound(err)
}

func (m *move) meta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: m.Namespace, Name: name}
}

// create accepts an object that an earlier run has created, and no other of that name.
func (m *move) create(ctx context.Context, noun string, object client.Object) error {
	existing, _ := object.DeepCopyObject().(client.Object)
	err := m.client.Get(ctx, client.ObjectKeyFromObject(object), existing)
	if err == nil {
		return checkCreated(noun, existing)
	}
	if apierrors.IsNotFound(err) {
		err = m.client.Create(ctx, object, creator)
	}
	return wrap(err, "creating the %s %s", noun, object.GetName())
}

func (w *world) claimSpec(size resource.Quantity) corev1.PersistentVolumeClaimSpec {
	return corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, StorageClassName: w.Group.Spec.Storage.StorageClassName,
		Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: size}},
	}
}

func (m *move) createObjects(ctx context.Context) error {
	for file, answer := range m.answers {
		if err := os.WriteFile(file, []byte(answer), 0o666); err != nil {
			return err
		}
	}
	isNew, err := m.lacksNamespace(ctx)
	if isNew {
		err = m.create(ctx, "namespace", &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: m.Namespace, Labels: map[string]string{naming.LabelPodSecurity: "restricted"}}})
	}
	if err != nil {
		return err
	}
	return inOrder(ctx, bind(m.createSecrets, m.worlds...), bind(m.createClaims, m.worlds...), bind(func(ctx context.Context, name string) error {
		return m.create(ctx, "Service", &corev1.Service{ObjectMeta: m.meta(name), Spec: corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, ExternalName: os.Getenv("OLD_HOST")}})
	}, m.Dependencies...))
}

func (m *move) createClaims(ctx context.Context, w *world) error {
	return each(w.NewClaims, func(claim translate.NewClaim) error {
		if claim.Name == w.Claim {
			claim.Size = *w.Group.Spec.Storage.Size
		}
		object := &corev1.PersistentVolumeClaim{ObjectMeta: m.meta(claim.Name), Spec: w.claimSpec(claim.Size)}
		object.Annotations = map[string]string{movedFrom: m.origin(w)}
		return m.create(ctx, "claim", object)
	})
}

// createSecrets creates no Secret if a value cannot be read. It updates one that an earlier run has
// made, unless its password is random.
func (m *move) createSecrets(ctx context.Context, w *world) error {
	return each(w.NewSecrets, func(secret translate.NewSecret) error {
		if key := secret.Keys[0]; key.Container == "" && key.File.Target == "" {
			return m.create(ctx, "Secret", &corev1.Secret{ObjectMeta: m.meta(secret.Name), Data: map[string][]byte{key.Name: []byte(rand.Text())}})
		}
		data := map[string][]byte{}
		for _, key := range secret.Keys {
			value, err := m.password(ctx, w.Old, key)
			if data[key.Name] = value; err != nil {
				return fmt.Errorf("reading %s for the Secret %s: %w", key.Name, secret.Name, err)
			}
		}
		return wrap(m.client.Apply(ctx, corev1apply.Secret(secret.Name, m.Namespace).WithData(data), creator), "creating the Secret %s", secret.Name)
	})
}

func (m *move) password(ctx context.Context, old *setup.Server, key translate.SecretKey) ([]byte, error) {
	variable, err := key.Variable, error(nil)
	switch {
	case key.File.Path != "":
		return os.ReadFile(key.File.Path)
	case key.File.Target != "":
		var value strings.Builder
		err := m.compose(ctx, nil, &value, "run", "--rm", "--no-deps", "-T", "--entrypoint", "cat", old.Name, key.File.Target)
		return []byte(value.String()), err
	case variable.ValueFrom != nil:
		ref, name := translate.KeyOf(variable.ValueFrom)
		object, err := m.read(ctx, ref)
		value, found, _ := unstructured.NestedString(object.Object, "data", name)
		if err == nil && !found {
			err = fmt.Errorf("%s has no key %s", ref, name)
		}
		if err != nil || ref.Kind != setup.Secret {
			return []byte(value), err
		}
		return base64.StdEncoding.DecodeString(value)
	case m.Compose == nil:
		variable, err = m.liveVariable(ctx, old, key)
		variable, _ = translate.WithoutReservedProperties(variable)
	}
	// Kubernetes reads $$ as $ in a value, but not in a Secret.
	return []byte(strings.ReplaceAll(variable.Value, "$$", "$")), err
}

// liveVariable reads the cluster, because helm template can render another password than the release has.
func (m *move) liveVariable(ctx context.Context, old *setup.Server, key translate.SecretKey) (corev1.EnvVar, error) {
	var workload appsv1.StatefulSet
	object, err := m.read(ctx, old.Ref())
	if err == nil {
		err = runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &workload)
	}
	if err != nil {
		return corev1.EnvVar{}, err
	}
	for _, container := range slices.Concat(workload.Spec.Template.Spec.Containers, workload.Spec.Template.Spec.InitContainers) {
		for _, variable := range slices.Backward(container.Env) {
			if container.Name == key.Container && variable.Name == key.Variable.Name && variable.ValueFrom == nil {
				return variable, nil
			}
		}
	}
	return corev1.EnvVar{}, fmt.Errorf("%s no longer has that value; save the input and run convert again", old.Ref())
}
