// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"fmt"
	"regexp"

	corev1 "k8s.io/api/core/v1"
)

// customize applies the Network's defaults.storagePods. The pod gets none of the game's labels, because
// the game's Services, policies and anti-affinity select by them.
func (r Run) customize(pod *corev1.Pod) {
	if r.Network == nil || r.Network.Spec.Defaults == nil || r.Network.Spec.Defaults.StoragePods == nil {
		return
	}
	settings := r.Network.Spec.Defaults.StoragePods
	resolveMetadata(&settings.PodMetadata).addTo(&pod.ObjectMeta)
	pod.Spec.PriorityClassName = settings.PriorityClassName
}

// storagePodTopics matches a refusal by its text, because each admission policy chooses its own status code.
var storagePodTopics = regexp.MustCompile(`(?i)label|annotation|priority`)

// SuggestStoragePods adds a remedy to the error from creating a run's pod or a files pod, if
// defaults.storagePods may help. It returns other errors, and nil, as they are.
func SuggestStoragePods(err error) error {
	if err == nil || !storagePodTopics.MatchString(err.Error()) {
		return err
	}
	return fmt.Errorf("%w. Set the labels, annotations and priority class of this pod in the Network's defaults.storagePods", err)
}
