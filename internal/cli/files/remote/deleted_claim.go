// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"errors"
	"fmt"

	"github.com/spawnery/spawnery-operator/internal/base/remedy"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

func (t *Target) isBeingDeleted() bool { return t.claim != nil && t.claim.DeletionTimestamp != nil }

// CheckDeletion fails if the claim is being deleted. Only the server's own agent can still read it.
func (t *Target) CheckDeletion() error {
	if !t.isBeingDeleted() {
		return nil
	}
	return fmt.Errorf("claim %s is being deleted, so no new pod can mount it, and its data is lost when its last pod ends.%s", t.claim.Name, t.rescues())
}

// rescues lists the ways to save the data, each on a new line.
func (t *Target) rescues() string {
	var text string
	if server := t.inputs.Server; agentRuns(server) {
		if podstatus.Ready(server) {
			text = "\n" + claims.Rescue(server.Namespace, server.Name)
		}
		text += fmt.Sprintf("\nTo copy all files as they are: kubectl spawnery files get %s / %[1]s -n %s", server.Name, server.Namespace)
	}
	if volume := t.claim.Spec.VolumeName; volume != "" {
		text += "\nTo keep the volume: kubectl patch pv " + volume + ` -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`
	}
	return text
}

// withRescue replaces the remedy of a failed export, because the agent does not know that a stop would
// delete the world. An agent of an earlier release sends one text, so the warning overrules it.
func (t *Target) withRescue(err error) error {
	cause := err.Error()
	if parts, ok := errors.AsType[remedy.Error](err); ok {
		cause = parts.Cause
	}
	return fmt.Errorf("%s\nDo not stop or restart this world, whatever other messages advise. The %w", cause, t.CheckDeletion())
}
