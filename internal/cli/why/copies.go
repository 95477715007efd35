// SPDX-License-Identifier: Apache-2.0

package why

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// maxCopies limits the logs that one command reads.
const maxCopies = 5

// readCopies describes the copies that the pods of a world, or of a group's worlds, are making. Only the log of
// the prepare container has their progress, so a user who cannot read it gets none.
func readCopies(ctx context.Context, c *cluster.Client, servers []v1alpha1.Server, name string) []string {
	var sentences []string
	for i, read := 0, 0; i < len(servers) && read < maxCopies; i++ {
		server := &servers[i]
		if server.Name != name && server.Spec.GroupRef.Name != name ||
			server.Spec.Ordinal == nil || server.Status.Phase != v1alpha1.ServerPending || server.Status.PodName == "" {
			continue
		}
		read++
		options := &corev1.PodLogOptions{Container: naming.ContainerPrepare, TailLines: new(int64(1)), LimitBytes: new(int64(4 << 10))}
		line, _ := c.Kube.CoreV1().Pods(server.Namespace).GetLogs(server.Status.PodName, options).Do(ctx).Raw()
		if sentence := describeCopy(server.Name, line); sentence != "" {
			sentences = append(sentences, sentence)
		}
	}
	return sentences
}

// describeCopy returns "" unless the line reports the progress of a copy.
func describeCopy(server string, line []byte) string {
	var logged struct {
		Message  string `json:"msg"`
		Before   string `json:"before"`
		Progress string `json:"progress"`
	}
	if json.Unmarshal(line, &logged) != nil || logged.Message != serverspec.CopyProgress {
		return ""
	}
	return fmt.Sprintf("%s is copying its world to %s before %s: %s.", server, serverspec.CopyDir, logged.Before, logged.Progress)
}
