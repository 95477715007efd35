// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"fmt"
	"regexp"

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

// adviceToStop matches a last clause that recommends a stop or a restart.
var adviceToStop = regexp.MustCompile(`(?i)[;.] [^;.]*\b(stop|stopped|restart)\b[^;.]*\.?$`)

// withoutAdviceToStop replaces the remedy of a failed export. The agent does not know that a stop would
// delete the world, and may be of an earlier release.
func (t *Target) withoutAdviceToStop(err error) error {
	return fmt.Errorf("%s\nThe %w", adviceToStop.ReplaceAllString(err.Error(), ""), t.CheckDeletion())
}
