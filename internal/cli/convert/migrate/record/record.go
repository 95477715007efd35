// SPDX-License-Identifier: Apache-2.0

// Package record stores what the moves of a namespace have done, in one ConfigMap. Later releases must be able to read it.
package record

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
)

const dataKey = "record.json"

// OriginKey returns the ConfigMap's key for the Origin of a group. It has its own key, so that an owner can correct it.
func OriginKey(group string) string { return group + ".origin" }

// Record is written before each step that a later run could not observe. It holds no secret.
type Record struct {
	// Worlds are keyed by the name of the group.
	Worlds map[string]*World `json:"worlds"`
	// Created holds the UIDs of the objects that a move has created. An empty UID means that the creation has begun.
	Created map[Key]types.UID `json:"created"`
	// Borrowed holds the owner's objects that a move has changed, until the rollback or the finalization.
	Borrowed map[Key]*Borrowed `json:"borrowed"`

	stored corev1.ConfigMap
}

// Key names an object by its kind, its namespace and its name.
type Key string

// KeyOf returns the Key of an object that has its kind set.
func KeyOf(object client.Object) Key {
	return Key(object.GetObjectKind().GroupVersionKind().Kind + "/" + object.GetNamespace() + "/" + object.GetName())
}

// Borrowed is how an object was before a move changed it.
type Borrowed struct {
	Owners []metav1.ManagedFieldsEntry `json:"owners,omitempty"`
	Fields []Field                     `json:"fields,omitempty"`
}

// Field is the earlier value of a field. A nil Value means that it was not set.
type Field struct {
	Path  []string `json:"path"`
	Value any      `json:"value"`
}

// Load returns an empty Record if the namespace has none.
func Load(ctx context.Context, c client.Reader, namespace string) (*Record, error) {
	r := &Record{Worlds: map[string]*World{}, Created: map[Key]types.UID{}, Borrowed: map[Key]*Borrowed{}}
	r.stored.Namespace, r.stored.Name = namespace, setup.RecordName
	if err := c.Get(ctx, client.ObjectKeyFromObject(&r.stored), &r.stored); apierrors.IsNotFound(err) {
		return r, nil
	} else if err != nil {
		return nil, fmt.Errorf("reading the ConfigMap %s: %w", setup.RecordName, err)
	}
	if err := json.Unmarshal([]byte(r.stored.Data[dataKey]), r); err != nil || !r.isValid() {
		return nil, fmt.Errorf("the ConfigMap %s is not a record that this version of migrate can read; use the version that began the migration, "+
			"or save the ConfigMap and delete it. migrate then asks which world to keep", setup.RecordName)
	}
	for group, world := range r.Worlds {
		world.Origin = r.stored.Data[OriginKey(group)]
	}
	return r, nil
}

func (r *Record) isValid() bool {
	for _, world := range r.Worlds {
		if world == nil || !world.isValid() {
			return false
		}
	}
	return r.Worlds != nil && r.Created != nil && r.Borrowed != nil
}

// IsStored reports whether the ConfigMap has a group.
func (r *Record) IsStored(group string) bool { return r.stored.Data[OriginKey(group)] != "" }

// Save writes the Record if it has changed. It fails if another run has written it since Load.
func (r *Record) Save(ctx context.Context, c client.Writer) error {
	next := r.stored.DeepCopy()
	next.Data = map[string]string{dataKey: setup.ToJSON(r)}
	for group, world := range r.Worlds {
		next.Data[OriginKey(group)] = world.Origin
	}
	var err error
	switch {
	case maps.Equal(next.Data, r.stored.Data):
	case next.ResourceVersion == "":
		err = c.Create(ctx, next)
	default:
		err = c.Update(ctx, next)
	}
	if err != nil {
		return fmt.Errorf("writing the ConfigMap %s, which only one migration can use at a time: %w", setup.RecordName, err)
	}
	r.stored = *next
	return nil
}
