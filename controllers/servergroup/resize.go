// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/starts"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// reportResize sets the StorageResize condition. It names a server whose claim could not be
// resized, the worlds whose disk is nearly full, or the servers whose file system resize is pending.
func reportResize(conditions *status.Conditions, group *v1alpha1.ServerGroup, observed observation, worlds []v1alpha1.WorldStatus) {
	full := describeFullDisks(group.Name, observed.servers, worlds)
	if len(full) > 0 {
		full[len(full)-1] += describeCopies(observed)
	}
	for i := range observed.objects {
		if resizeErr := observed.objects[i].Status.StorageResizeError; resizeErr != "" {
			refusal := fmt.Sprintf("the volume of %s was not resized: %s", observed.objects[i].Name, resizeErr)
			conditions.False(v1alpha1.ConditionStorageResize, v1alpha1.ReasonStorageResizeRefused, strings.Join(append(full, refusal), "; "))
			return
		}
	}
	if len(full) > 0 {
		conditions.False(v1alpha1.ConditionStorageResize, v1alpha1.ReasonDiskNearlyFull, strings.Join(full, "; "))
		return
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
		messages = append(messages, shorten.Join(pending, maxListedServers)+
			": the volume was resized, and the file system is resized when the server restarts; servers restart one at a time")
	}
	conditions.True(v1alpha1.ConditionStorageResize, v1alpha1.ReasonStorageResized, strings.Join(messages, ". "))
}

// describeCopies names the copies of the first worlds whose disks are nearly full.
func describeCopies(observed observation) string {
	var described []string
	for _, object := range observed.objects {
		if disk := &object.Status.Disk; disk.UsedPercent >= v1alpha1.DiskNearlyFullPercent && len(described) < maxListedServers {
			described = append(described, starts.DescribeCopies(object, disk.Copies, observed.now))
		}
	}
	return strings.Join(described, "")
}

// describeFullDisks returns a warning for each remedy that a world needs. The warnings contain no
// measurement, so a disk that keeps filling does not change them.
func describeFullDisks(group string, servers []model.Server, worlds []v1alpha1.WorldStatus) []string {
	var own, shared, resting, warnings []string
	for i := range servers {
		switch server := &servers[i]; {
		case server.Disk.UsedPercent < v1alpha1.DiskNearlyFullPercent:
		case server.Disk.Shared:
			shared = append(shared, server.Name)
		default:
			own = append(own, server.Name)
		}
	}
	for i := range worlds {
		if worlds[i].DiskUsedPercent < v1alpha1.DiskNearlyFullPercent {
			continue
		}
		if name := naming.PersistentServerName(group, int32(i)); !slices.Contains(own, name) {
			resting = append(resting, name)
		}
	}
	warn := func(names []string, remedy string) {
		if len(names) > 0 {
			warnings = append(warnings, "the disk of "+shorten.Join(names, maxListedServers)+" is nearly full (low on space or inodes). "+
				"The world is stopped before the disk is full. "+remedy)
		}
	}
	warn(own, "Raise spec.storage.size, or delete files that the world does not need")
	warn(shared, "The disk is much larger than the claim, so a larger claim may not help. Free space on the node or the file server")
	warn(resting, "Raise spec.storage.size. The volume is expanded and measured again when its world wakes")
	return warnings
}
