// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/shorten"
)

// reportResize sets the StorageResize condition. It names a server whose claim could not be
// resized, or the servers whose file system resize is pending.
func reportResize(conditions *status.Conditions, group *v1alpha1.ServerGroup, observed observation) {
	for i := range observed.objects {
		if resizeErr := observed.objects[i].Status.StorageResizeError; resizeErr != "" {
			conditions.False(v1alpha1.ConditionStorageResize, v1alpha1.ReasonStorageResizeRefused,
				fmt.Sprintf("the volume of %s was not resized: %s", observed.objects[i].Name, resizeErr))
			return
		}
	}
	messages := []string{"all claims request at least spec.storage.size"}
	if group.Sleeps() || len(group.Spec.StoppedOrdinals) > 0 {
		messages[0] = "the claims of running worlds request at least spec.storage.size; other claims are expanded when their worlds start"
	}
	var pending []string
	for i := range observed.servers {
		if observed.servers[i].Resize == model.ResizePending {
			pending = append(pending, observed.servers[i].Name)
		}
	}
	if len(pending) > 0 {
		messages = append(messages, shorten.Join(pending, maxListedServers)+": the volume was resized, and the file system is resized when the server restarts; servers restart one at a time")
	}
	conditions.True(v1alpha1.ConditionStorageResize, v1alpha1.ReasonStorageResized, strings.Join(messages, ". "))
}
