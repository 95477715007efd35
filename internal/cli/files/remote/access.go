// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// Access is what a Session needs.
type Access int

const (
	// Read takes the files as they are. It needs no manager.
	Read Access = iota
	// ReadStill needs a world that holds still: no game runs, or its agent can pause autosave.
	ReadStill
	// Write changes files, and changes worlds while no game runs.
	Write
)

const ephemeralFiles = "%s is ephemeral, so its files can only be listed and read; change its template or its image instead"

// Check finds out whether a files pod could give an access.
func (t *Target) Check(access Access) error {
	if t.IsEphemeral() {
		return fmt.Errorf(ephemeralFiles, t.Name)
	}
	if err := t.checkClaim(); err != nil || access == Read {
		return err
	}
	switch server := t.inputs.Server; {
	case claims.IsRestoring(t.claim):
		return errors.New(t.mount.Check(t.claim).Message)
	case t.writer != nil && (access == ReadStill || t.writer.Labels[naming.LabelManagedBy] != naming.ManagedBy):
		return errors.New(t.mount.InUseBy(t.writer).Message)
	case access == ReadStill && server != nil && !podstatus.Ready(server):
		return fmt.Errorf("%s is not ready, so it cannot pause autosave for the export; %s", server.Name,
			t.adviseStop("wait until the server is ready, or stop it"))
	}
	return nil
}

func (t *Target) checkClaim() error {
	switch problem := claims.CheckVolume(t.claim); {
	case problem.Found():
		return errors.New(problem.Message)
	case t.isBeingDeleted():
		return t.CheckDeletion()
	case t.inputs.Server != nil && slices.Contains(t.claim.Spec.AccessModes, corev1.ReadWriteOncePod):
		return fmt.Errorf("claim %s has the ReadWriteOncePod access mode, so no second pod can mount the claim while %s runs; %s",
			t.claim.Name, t.Server(), t.adviseStop("stop the server first"))
	}
	return nil
}

// adviseStop completes advice with the stop command. During an upgrade, it advises waiting instead.
func (t *Target) adviseStop(advice string) string {
	if t.Upgrading {
		return t.Server() + " is upgrading its world (" + v1alpha1.ReasonUpgradingWorld + "), so wait until the server is ready, and then try again"
	}
	return advice + ": kubectl spawnery stop " + t.Server()
}

// place describes the directory in a files pod.
func (t *Target) place(access Access) files.Place {
	place := t.inputs.Place()
	if access != Write {
		place.ReadOnly = "this connection is read-only"
	}
	if t.World != nil {
		place.ClaimBytes = podspec.ClaimBytes(t.World.Group)
	}
	if t.World == nil && t.Server() == "" {
		place.OtherVolumes = nil
	}
	switch {
	case t.Server() != "":
		place.InUse = t.adviseStop("Add --restart to the put, rm, edit or import command. Or stop the game, and then repeat the command or reconnect your SFTP client")
	case t.writer != nil:
		place.InUse = "The " + t.mount.InUseBy(t.writer).Message
	}
	return place
}

// placeInAgent describes the directory in the server's own pod.
func (t *Target) placeInAgent() files.Place {
	place := t.place(Read)
	place.Mount, place.SubPath = t.inputs.DataDir(), ""
	if t.IsEphemeral() {
		place.ReadOnly, place.InUse = fmt.Sprintf(ephemeralFiles, t.Name), ""
	}
	return place
}
