// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1apply "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// creator creates the objects that are not in the manifest.
type creator struct {
	*move

	worlds []*world
}

func named(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Name: name} }

// create saves the record before the first claim exists, because a claim without a record may have any world.
func (c creator) create(ctx context.Context) error {
	isNew, err := c.cluster.LacksNamespace(ctx)
	if isNew {
		namespace := metav1.ObjectMeta{Name: c.Namespace, Labels: map[string]string{naming.LabelPodSecurity: "restricted"}}
		err = c.cluster.Create(ctx, setup.Namespace, &corev1.Namespace{ObjectMeta: namespace})
	}
	if err != nil {
		return err
	}
	return sequence.Run(ctx, c.cluster.Save, sequence.For(c.createSecrets, c.worlds...), sequence.For(c.createClaims, c.worlds...),
		sequence.For(func(ctx context.Context, name string) error {
			spec := corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, ExternalName: os.Getenv("OLD_HOST")}
			return c.cluster.Create(ctx, setup.Service, &corev1.Service{ObjectMeta: named(name), Spec: spec})
		}, c.Dependencies...), c.cluster.Save)
}

func claimSpec(w *world, size resource.Quantity) corev1.PersistentVolumeClaimSpec {
	return corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, StorageClassName: w.edited.Spec.Storage.StorageClassName,
		Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: size}},
	}
}

func (c creator) createClaims(ctx context.Context, w *world) error {
	return sequence.Each(w.NewClaims, func(claim translate.NewClaim) error {
		if claim.Name == w.Claim {
			if claim.Size = *w.edited.Spec.Storage.Size; c.recordOf(w).Claim != w.Claim {
				// A restore has replaced it.
				return nil
			}
		}
		return c.cluster.Create(ctx, setup.Claim, &corev1.PersistentVolumeClaim{ObjectMeta: named(claim.Name), Spec: claimSpec(w, claim.Size)})
	})
}

// createSecrets creates no Secret if a value cannot be read. It updates one that an earlier run has made, unless its password is random.
func (c creator) createSecrets(ctx context.Context, w *world) error {
	return sequence.Each(w.NewSecrets, func(secret translate.NewSecret) error {
		if live, err := c.cluster.Read(ctx, setup.Ref{Kind: setup.Secret, Name: secret.Name}); err == nil && !c.cluster.Owns(live) {
			return nil
		}
		if key := secret.Keys[0]; key.Container == "" && key.File.Target == "" {
			return c.cluster.Create(ctx, setup.Secret, &corev1.Secret{ObjectMeta: named(secret.Name), Data: map[string][]byte{key.Name: []byte(rand.Text())}})
		}
		data := map[string][]byte{}
		for _, key := range secret.Keys {
			value, err := c.old.Password(ctx, w.World, key)
			if data[key.Name] = value; err != nil {
				return fmt.Errorf("reading %s for the Secret %s: %w", key.Name, secret.Name, err)
			}
		}
		err := c.client.Apply(ctx, corev1apply.Secret(secret.Name, c.Namespace).WithData(data), objects.Creator)
		return sequence.Wrapf(err, "creating the Secret %s", secret.Name)
	})
}
