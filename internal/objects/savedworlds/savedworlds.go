// SPDX-License-Identifier: Apache-2.0

// Package savedworlds keeps the WorldAssignments of a namespace in a ConfigMap, from an uninstallation until their groups exist again.
package savedworlds

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/limited"
)

// ConfigMap has a key for each group. Its value is a list of WorldAssignments as JSON, compressed with gzip, because
// the 32 members of 1,000 worlds would not fit otherwise.
const ConfigMap = "spawnery-assignments"

const maxBytes = 16 << 20

// Save adds the assignments of one namespace. It keeps saved ones with other names, which an interrupted removal has already deleted.
func Save(ctx context.Context, c client.Client, assignments []v1alpha1.WorldAssignment) error {
	stored := &corev1.ConfigMap{Namespace: assignments[0].Namespace, Name: ConfigMap}
	if err := c.Get(ctx, client.ObjectKeyFromObject(stored), stored); client.IgnoreNotFound(err) != nil {
		return err
	}
	byGroup := map[string][]v1alpha1.WorldAssignment{}
	for _, a := range assignments {
		saved := v1alpha1.WorldAssignment{Name: a.Name, Labels: a.Labels, Annotations: a.Annotations, Spec: a.Spec}
		byGroup[a.Spec.GroupRef.Name] = append(byGroup[a.Spec.GroupRef.Name], saved)
	}
	if stored.BinaryData == nil {
		stored.BinaryData = map[string][]byte{}
	}
	for group, present := range byGroup {
		earlier, err := Of(stored, group)
		if err == nil {
			stored.BinaryData[group], err = encode(append(present, Missing(earlier, present)...))
		}
		if err != nil {
			return err
		}
	}
	if stored.UID == "" {
		return c.Create(ctx, stored)
	}
	return c.Update(ctx, stored)
}

func encode(assignments []v1alpha1.WorldAssignment) ([]byte, error) {
	var encoded bytes.Buffer
	compressor := gzip.NewWriter(&encoded)
	err := errors.Join(json.NewEncoder(compressor).Encode(assignments), compressor.Close())
	return encoded.Bytes(), err
}

// Of returns the saved assignments of a group.
func Of(stored *corev1.ConfigMap, group string) ([]v1alpha1.WorldAssignment, error) {
	if stored.BinaryData[group] == nil {
		return nil, nil
	}
	saved, err := decode(stored.BinaryData[group])
	if err != nil {
		return nil, fmt.Errorf("the key %s of ConfigMap %s is damaged; remove it, and create the group's WorldAssignments yourself: %w", group, ConfigMap, err)
	}
	// Anyone who can write the ConfigMap could have edited an entry, so its namespace and its group are not taken from it.
	for i, a := range saved {
		saved[i] = v1alpha1.WorldAssignment{Namespace: stored.Namespace, Name: a.Name, Labels: a.Labels, Annotations: a.Annotations, Spec: a.Spec}
		saved[i].Spec.GroupRef.Name = group
	}
	return saved, nil
}

func decode(encoded []byte) ([]v1alpha1.WorldAssignment, error) {
	reader, err := gzip.NewReader(bytes.NewReader(encoded))
	if err != nil {
		return nil, err
	}
	document, err := limited.Limit{Bytes: maxBytes}.ReadAll(reader)
	if err != nil {
		return nil, err
	}
	var saved []v1alpha1.WorldAssignment
	err = json.Unmarshal(document, &saved)
	return saved, err
}

// Missing returns the saved assignments whose ordinal and title are both free.
func Missing(saved, present []v1alpha1.WorldAssignment) []v1alpha1.WorldAssignment {
	return slices.DeleteFunc(saved, func(a v1alpha1.WorldAssignment) bool {
		return slices.ContainsFunc(present, func(other v1alpha1.WorldAssignment) bool {
			return other.Name == a.Name || other.Spec.Title == a.Spec.Title
		})
	})
}
