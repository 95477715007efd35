// SPDX-License-Identifier: Apache-2.0

package podspec

// Labels on the pod of a Backup or a Restore. Each holds the name of that object.
const (
	LabelBackup  = prefix + "backup"
	LabelRestore = prefix + "restore"
)

// ContainerRestic is the main container in the pod of a Backup or a Restore.
const ContainerRestic = "restic"
