// SPDX-License-Identifier: Apache-2.0

package checks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/operator-framework/api/pkg/manifests"
	"k8s.io/apimachinery/pkg/util/sets"
)

// RelatedImages checks that spec.relatedImages lists exactly the images that the operator runs, so
// that a mirror of them is complete. The game images in the examples are the user's choice.
func RelatedImages(bundle *manifests.Bundle) []string {
	used, related := usedImages(bundle), sets.New[string]()
	for _, image := range bundle.CSV.Spec.RelatedImages {
		related.Insert(image.Image)
	}
	var problems []string
	for _, image := range sets.List(used.Difference(related)) {
		problems = append(problems, fmt.Sprintf("the image %q is missing from spec.relatedImages", image))
	}
	for _, image := range sets.List(related.Difference(used)) {
		problems = append(problems, fmt.Sprintf("the image %q is in spec.relatedImages, but is not used", image))
	}
	return problems
}

// usedImages returns the images in the annotation containerImage, in the containers and in their
// variables.
func usedImages(bundle *manifests.Bundle) sets.Set[string] {
	used := sets.New(bundle.CSV.Annotations["containerImage"])
	for _, deployment := range bundle.CSV.Spec.InstallStrategy.StrategySpec.DeploymentSpecs {
		pod := deployment.Spec.Template.Spec
		for _, container := range slices.Concat(pod.InitContainers, pod.Containers) {
			used.Insert(container.Image)
			for _, variable := range container.Env {
				if strings.HasSuffix(variable.Name, "_IMAGE") || strings.HasPrefix(variable.Name, "RELATED_IMAGE_") {
					used.Insert(variable.Value)
				}
			}
		}
	}
	return used
}
