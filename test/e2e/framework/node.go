// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// StorageLimit is the limit of ephemeral-storage that ProvokeEviction exceeds.
	StorageLimit = "16Mi"
	// shutdownGrace is what Talos gives ordinary pods.
	shutdownGrace = 20 * time.Second
	// shutdownStatus is what the kubelet writes for a pod that exits cleanly during a graceful node shutdown
	// (kubernetes/kubernetes v1.37.2, pkg/kubelet/nodeshutdown).
	shutdownStatus = `{"status":{"phase":"Succeeded","conditions":[{"type":"Ready","status":"False"},` +
		`{"type":"DisruptionTarget","status":"True","reason":"TerminationByKubelet"}]}}`
)

// ProvokeEviction fills a container that has StorageLimit, and returns when the kubelet has ended its program.
func (c *Cluster) ProvokeEviction(ctx context.Context, podUID, program string) error {
	pid, err := FindProcess(podUID, program)
	if err != nil {
		return err
	}
	// The kubelet measures a container's own file system more often than its volumes.
	limit := resource.MustParse(StorageLimit)
	if err := os.WriteFile(fmt.Sprintf("/proc/%d/root/ballast", pid), make([]byte, 2*limit.Value()), 0o600); err != nil {
		return err
	}
	return c.WaitFor(ctx, "the eviction", 3*time.Minute, func(context.Context) (string, bool) { return program + " runs", syscall.Kill(pid, 0) != nil })
}

// ShutDown simulates a graceful shutdown of a node, which has no systemd to announce one. It takes the
// kubelet's place: it sends SIGTERM to the processes of all pods, waits for them, and writes the pods' final
// status. It runs no preStop hook. It then kills the node, even after an error.
func (c *Cluster) ShutDown(ctx context.Context, host TestCluster, node string) error {
	number := strings.TrimPrefix(node, "node")
	var pods corev1.PodList
	if err := c.List(ctx, &pods, client.MatchingFields{"spec.nodeName": node, "status.phase": string(corev1.PodRunning)}); err != nil {
		return err
	}
	errs := []error{host.Control(ctx, "component", "kill", "kubelet", number)}
	var pids []int
	for i := range pods.Items {
		pids = append(pids, findProcesses(string(pods.Items[i].UID), func(name string) bool { return name != "pause" })...)
	}
	survivors := func(signal syscall.Signal) int {
		pids = slices.DeleteFunc(pids, func(pid int) bool { return syscall.Kill(pid, signal) != nil })
		return len(pids)
	}
	survivors(syscall.SIGTERM)
	_ = c.WaitFor(ctx, "the end of the pods", shutdownGrace, func(context.Context) (string, bool) { return "some run", survivors(0) == 0 })
	survivors(syscall.SIGKILL)
	// Like the kubelet, this does not wait long for an API server that is down.
	writing, cancel := context.WithTimeout(ctx, shutdownGrace)
	defer cancel()
	for i := range pods.Items {
		err := c.watchClient.Status().Patch(writing, &pods.Items[i], client.RawPatch(types.StrategicMergePatchType, []byte(shutdownStatus)))
		if apierrors.IsInvalid(err) {
			errs = append(errs, err)
		}
	}
	return errors.Join(append(errs, host.Control(ctx, "node", "stop", number))...)
}
