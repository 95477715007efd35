// SPDX-License-Identifier: Apache-2.0

package live

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/operator-framework/api/pkg/manifests"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// objects are what the test creates. They are unstructured, so that the API server sees a misspelled
// field of an example.
type objects struct {
	network, group *unstructured.Unstructured
}

// buildObjects takes the first Ephemeral ServerGroup in alm-examples and the Network that it refers
// to. It renames both, and limits the group to one server.
func buildObjects(bundle *manifests.Bundle, gameImage string) (objects, error) {
	var examples []unstructured.Unstructured
	if err := json.Unmarshal([]byte(bundle.CSV.Annotations["alm-examples"]), &examples); err != nil {
		return objects{}, fmt.Errorf("decode alm-examples: %w", err)
	}
	group := findExample(examples, "ServerGroup", string(v1alpha1.GroupEphemeral), "spec", "type")
	if group == nil {
		return objects{}, errors.New("alm-examples has no ServerGroup of type Ephemeral")
	}
	networkName, _, _ := unstructured.NestedString(group.Object, "spec", "networkRef", "name")
	network := findExample(examples, "Network", networkName, "metadata", "name")
	if network == nil {
		return objects{}, fmt.Errorf("alm-examples has no Network %q, which its ServerGroup refers to", networkName)
	}
	err := errors.Join(
		unstructured.SetNestedField(group.Object, Name, "spec", "networkRef", "name"),
		unstructured.SetNestedField(group.Object, int64(1), "spec", "scaling", "minReplicas"),
		unstructured.SetNestedField(group.Object, int64(1), "spec", "scaling", "maxReplicas"),
	)
	if gameImage != "" {
		err = errors.Join(err, unstructured.SetNestedField(group.Object, gameImage, "spec", "image"))
		// The example's resources are sized for its own image.
		unstructured.RemoveNestedField(group.Object, "spec", "resources")
	}
	if err != nil {
		return objects{}, fmt.Errorf("edit the ServerGroup of alm-examples: %w", err)
	}
	return objects{network: network, group: group}, nil
}

// findExample returns the first example of a kind that has a value at a path, or nil. The result has
// the test's name, and no other metadata and no status.
func findExample(examples []unstructured.Unstructured, kind, value string, path ...string) *unstructured.Unstructured {
	for _, example := range examples {
		if found, _, _ := unstructured.NestedString(example.Object, path...); example.GetKind() == kind && found == value {
			example.Object["metadata"] = map[string]any{"name": Name}
			delete(example.Object, "status")
			return &example
		}
	}
	return nil
}
