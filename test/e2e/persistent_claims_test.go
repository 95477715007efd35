// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// expandedSize is the size to which the specs expand claims of 16Mi.
const expandedSize = "32Mi"

func requestedSize(claim *corev1.PersistentVolumeClaim) string {
	return claim.Spec.Resources.Requests.Storage().String()
}

// simulateVolumeResize acts as a CSI driver's external resizer. It reports that the volume was
// expanded at the given time, and that the file system still has to grow.
func simulateVolumeResize(ctx context.Context, claim *corev1.PersistentVolumeClaim, at time.Time) {
	GinkgoHelper()
	kubectl(ctx, "patch", "pv", claim.Spec.VolumeName, "--type=merge", "-p", `{"spec":{"capacity":{"storage":"`+expandedSize+`"}}}`)
	kubectl(ctx, "patch", "pvc", claim.Name, inNetwork, "--subresource=status", "--type=merge", "-p",
		`{"status":{"conditions":[{"type":"FileSystemResizePending","status":"True",`+
			`"lastTransitionTime":"`+at.UTC().Format(time.RFC3339)+`",`+
			`"message":"Waiting for user to (re-)start a pod to finish file system resize of volume on node."}]}}`)
}

// simulateFileSystemResize acts as a CSI node plugin, which grows the file system when a pod starts.
func simulateFileSystemResize(ctx context.Context, claim *corev1.PersistentVolumeClaim) {
	GinkgoHelper()
	kubectl(ctx, "patch", "pvc", claim.Name, inNetwork, "--subresource=status", "--type=merge", "-p",
		`{"status":{"capacity":{"storage":"`+expandedSize+`"},"conditions":null}}`)
}

// createLocalClaim creates the PersistentVolumeClaim of the server <group>-0 in advance, like a
// user who imports a world. The volume has the type local, so that the kubelet applies the pod's
// fsGroup to it.
func createLocalClaim(ctx context.Context, group string) {
	GinkgoHelper()
	apply(ctx, fmt.Sprintf(`
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: %s
  namespace: %s
  annotations: {volumeType: local}
  labels: {%s: %s, %s: %s}
spec:
  storageClassName: %s
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 16Mi}}
`, naming.DataClaimName(naming.PersistentServerName(group, 0)), framework.Namespace,
		naming.LabelManagedBy, naming.ManagedBy, naming.LabelGroup, group, localClass))
}

// parseOwnership maps each file in the output of ls -lan to its mode, user ID and group ID.
func parseOwnership(listing string) map[string]string {
	files := map[string]string{}
	for line := range strings.Lines(listing) {
		if fields := strings.Fields(line); len(fields) > 4 {
			files[fields[len(fields)-1]] = strings.Join([]string{fields[0], fields[2], fields[3]}, " ")
		}
	}
	return files
}
