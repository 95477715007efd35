// SPDX-License-Identifier: Apache-2.0

// Package backup runs one pod for each Backup, and records its result.
package backup

// +kubebuilder:rbac:groups=spawnery.cloud,resources=backups,verbs=get;list;watch;create;delete
// +kubebuilder:rbac:groups=spawnery.cloud,resources=backups/status,verbs=get;patch
