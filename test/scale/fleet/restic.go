// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
)

const (
	// RepositoryID is the ID that every run reports.
	RepositoryID = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
	// runTime is how long restic runs in each pod. A real pod takes longer, which leaves the manager more time.
	runTime = 5 * time.Second
)

// SnapshotID returns the ID of a world's snapshot with a number.
func SnapshotID(ordinal int32, number int) string {
	return fmt.Sprintf("%04x%04x%056d", ordinal, number, 0)
}

// runRestic lets the pod of a Backup or a Restore succeed. A backup removes its world's snapshot 0.
func (f *Fleet) runRestic(ctx context.Context, pod *corev1.Pod) {
	if err := f.succeed(ctx, pod); client.IgnoreNotFound(err) != nil && ctx.Err() == nil {
		f.config.OnFailure(fmt.Errorf("running pod %s: %w", pod.Name, err))
	}
}

func (f *Fleet) succeed(ctx context.Context, pod *corev1.Pod) error {
	var spec job.Spec
	if err := json.Unmarshal([]byte(pod.Spec.Containers[0].Env[0].Value), &spec); err != nil {
		return err
	}
	ordinal := ptr.Deref(spec.World.Ordinal, 0)
	result := job.Result{RepositoryID: RepositoryID, SnapshotID: SnapshotID(ordinal, 0xffff), SnapshotTime: time.Now(), Files: 1, SizeBytes: 1}
	if spec.Keep > 0 {
		result.Removed = []string{SnapshotID(ordinal, 0)[:job.ShortID]}
	}
	message, err := json.Marshal(result)
	if err != nil {
		return err
	}
	if err := kubelet.Bind(ctx, f.config.Client, pod, nodeName(0)); err != nil {
		return err
	}
	status := readyStatus(pod, nodeIP(0), nodeIP(0))
	if err := f.setStatus(ctx, pod, status); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return nil
	case <-time.After(runTime):
	}
	exit := corev1.ContainerStateTerminated{Reason: "Completed", Message: string(message)}
	return f.setStatus(ctx, pod, corev1.PodStatus{
		Phase: corev1.PodSucceeded, ContainerStatuses: []corev1.ContainerStatus{kubelet.Exited(pod, pod.Spec.Containers[0].Name, exit)},
	})
}
