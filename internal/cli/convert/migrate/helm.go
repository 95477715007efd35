// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
)

// helm uninstall deletes all that the chart has rendered, which may include the claim and the namespace. It
// ignores annotations that kubectl has set. So a move hides the release instead: Helm finds its records by
// the label owner=helm (helm/helm e9b85e4, pkg/storage/storage.go).
const (
	shownOwner  = "helm"
	hiddenOwner = "helm-before-spawnery"
	recordType  = "helm.sh/release.v1"
	// keepPolicy protects an object from helm upgrade (pkg/kube/client.go), and the manager demands it of a claim.
	keepPolicy = "helm.sh/resource-policy"
)

// release names a Helm release, and the namespace of its records.
type release struct{ name, namespace string }

func (m *move) findReleases(ctx context.Context) error {
	return each(m.Workloads(), func(old setup.Workload) error {
		if !old.Installer.InRelease {
			return nil
		}
		object, err := m.read(ctx, old.Ref())
		found := release{cmp.Or(old.Installer.Release, object.GetAnnotations()[setup.ReleaseAnnotation]), m.Namespace}
		if err == nil && old.Installer.Tool == setup.FluxHelmRelease {
			object, err = m.readSource(ctx, old.Installer)
			found.namespace, _, _ = unstructured.NestedString(object.Object, "status", "storageNamespace")
			found.namespace = cmp.Or(found.namespace, old.Installer.Source.Namespace)
		}
		if err != nil || slices.Contains(m.releases, found) {
			return err
		}
		m.releases = append(m.releases, found)
		_, err = m.records(ctx, found)
		return err
	})
}

// records fails if there are none, because the release would then stay unprotected.
func (m *move) records(ctx context.Context, r release) ([]corev1.Secret, error) {
	var secrets corev1.SecretList
	if err := m.client.List(ctx, &secrets, client.InNamespace(r.namespace), client.MatchingLabels{"name": r.name}); err != nil {
		return nil, fmt.Errorf("listing the records of the Helm release %s: %w", r.name, err)
	}
	records := slices.DeleteFunc(secrets.Items, func(secret corev1.Secret) bool { return secret.Type != recordType })
	if len(records) == 0 {
		return nil, m.incomplete(fmt.Sprintf("names the Helm release %q, of which the namespace %s has no Secret", r.name, r.namespace), nil)
	}
	return records, nil
}

func (m *move) relabel(ctx context.Context, r release, owner string) error {
	records, err := m.records(ctx, r)
	patch := client.RawPatch(types.MergePatchType, []byte(setup.ToJSON(fields{"metadata": fields{"labels": fields{"owner": owner}}})))
	return cmp.Or(err, each(records, func(record corev1.Secret) error {
		return wrap(m.client.Patch(ctx, &record, patch), "labelling the Secret %s", record.Name)
	}))
}

// firstRecord has a name that must stay taken, although Helm prunes the record in time. A new installation would
// adopt the claim, and delete it after a failure. Helm stops before that if it cannot create this record, even
// with --take-ownership (pkg/action/install.go).
func (r release) firstRecord() *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, Name: "sh.helm.release.v1." + r.name + ".v1"}}
}

func (m *move) hideReleases(ctx context.Context) error {
	return inOrder(ctx, bind(func(ctx context.Context, r release) error {
		if err := client.IgnoreAlreadyExists(m.client.Create(ctx, r.firstRecord())); err != nil {
			return fmt.Errorf("blocking a new installation of %s: %w", r.name, err)
		}
		return m.relabel(ctx, r, hiddenOwner)
	}, m.releases...), func(ctx context.Context) error { return m.annotate(ctx, keepPolicy, "keep", m.keptFromHelm()...) })
}

func (m *move) showReleases(ctx context.Context) error {
	if err := m.annotate(ctx, keepPolicy, nil, m.keptFromHelm()...); err != nil {
		return err
	}
	return each(m.releases, func(r release) error {
		if err := m.relabel(ctx, r, shownOwner); err != nil {
			return err
		}
		first := r.firstRecord()
		err := m.client.Get(ctx, client.ObjectKeyFromObject(first), first)
		if err == nil && first.Type != recordType {
			err = m.client.Delete(ctx, first)
		}
		return wrap(client.IgnoreNotFound(err), "deleting the Secret %s", first.Name)
	})
}

// keptFromHelm returns the needed objects that a hidden release may have.
func (m *move) keptFromHelm() []setup.Ref {
	return slices.DeleteFunc(m.Kept(), func(ref setup.Ref) bool {
		object := m.Objects[ref]
		return object.Annotations[keepPolicy] != "" || !slices.ContainsFunc(m.Workloads(), func(old setup.Workload) bool {
			name := object.Annotations[setup.ReleaseAnnotation]
			return old.Installer.InRelease && object.Installer.InRelease && (name == "" || name == old.Installer.Release)
		})
	})
}
