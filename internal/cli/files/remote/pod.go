// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

const (
	pollInterval = 150 * time.Millisecond
	// quietTime is how long a pod may take before the wait is explained, and the polls slow down.
	quietTime = 5 * time.Second
	// networkTimeout is the time in which the manager prepares the namespace of a new Network.
	networkTimeout = 15 * time.Second
	deleteTimeout  = 10 * time.Second
)

// errServerStarted means that a game has started just before the files pod was created.
var errServerStarted = errors.New("the world has just started; try again")

// startPod creates a files pod, and returns it when it may be used.
func (c Connector) startPod(ctx context.Context, t *Target, access Access) (*corev1.Pod, error) {
	pod, err := c.createPod(ctx, t, access)
	if err != nil {
		return nil, err
	}
	if err := c.awaitPod(ctx, t, pod.Name, access); err != nil {
		c.deletePod(ctx, pod)
		return nil, err
	}
	return pod, nil
}

func (c Connector) createPod(ctx context.Context, t *Target, access Access) (*corev1.Pod, error) {
	inputs := t.inputs
	inputs.Writes = access == Write
	inputs.WithoutSELinux = inputs.Writes && c.agentSeesNoSELinux(ctx, t)
	var err error
	if inputs.Network, err = c.findNetwork(ctx, inputs.Group); err != nil {
		return nil, err
	}
	if inputs.OperatorImage, err = c.findImage(ctx); err != nil {
		return nil, err
	}
	pod := podspec.BuildFilesPod(inputs)
	err = c.Client.Create(ctx, pod)
	if withoutIDs, ok := podspec.WithoutDefaultIDs(inputs.Inputs(), pod); ok && podspec.IsSCCRefusal(err) {
		pod = withoutIDs
		err = c.Client.Create(ctx, pod)
	}
	if err != nil {
		return nil, fmt.Errorf("creating a pod on claim %s: %w", inputs.Claim, podspec.SuggestStoragePods(err))
	}
	return pod, nil
}

// agentSeesNoSELinux saves the pod an init container, which costs more than a second.
func (c Connector) agentSeesNoSELinux(ctx context.Context, t *Target) bool {
	ctx, cancel := context.WithTimeout(ctx, quietTime)
	defer cancel()
	return agentRuns(t.inputs.Server) && c.Run.UntilDone(ctx, podexec.Process{
		Pod: t.Server(), Container: naming.ContainerAgent, Command: []string{"/agent", files.CommandSELinux}, Stdout: io.Discard, Stderr: io.Discard,
	}) == nil
}

func (c Connector) findNetwork(ctx context.Context, group *v1alpha1.ServerGroup) (*v1alpha1.Network, error) {
	var networks v1alpha1.NetworkList
	if err := c.Client.List(ctx, &networks, client.InNamespace(c.Client.Namespace)); err != nil {
		return nil, err
	}
	if len(networks.Items) == 0 {
		return nil, fmt.Errorf("namespace %s has no Network, which provides the user and the image of the file access pod; apply the Network first", c.Client.Namespace)
	}
	name := cmp.Or(group, &v1alpha1.ServerGroup{}).Spec.NetworkRef.Name
	return &networks.Items[max(0, slices.IndexFunc(networks.Items, func(network v1alpha1.Network) bool { return network.Name == name }))], nil
}

// findImage also proves that the manager is new enough to keep servers off a claim that a files pod holds.
func (c Connector) findImage(ctx context.Context) (string, error) {
	var config corev1.ConfigMap
	err := wait.PollUntilContextTimeout(ctx, time.Second, networkTimeout, true, func(context.Context) (bool, error) {
		err := c.Client.Get(ctx, client.ObjectKey{Namespace: c.Client.Namespace, Name: naming.ChannelConfigMap}, &config)
		return config.Data[naming.ChannelImageKey] != "", client.IgnoreNotFound(err)
	})
	if wait.Interrupted(err) && ctx.Err() == nil {
		return "", fmt.Errorf("the ConfigMap %s does not specify an image, so the operator is older than this kubectl-spawnery plugin or does not watch the namespace; "+
			"to check the operator: kubectl spawnery doctor", naming.ChannelConfigMap)
	}
	return config.Data[naming.ChannelImageKey], err
}

func (c Connector) awaitPod(ctx context.Context, t *Target, name string, access Access) error {
	var said string
	for began, delay := time.Now(), pollInterval; ; {
		cause, err := c.obstacle(ctx, t, name, access)
		if cause == "" || err != nil {
			return err
		}
		if time.Since(began) >= quietTime && cause != said {
			c.Note("Waiting: " + cause)
			said, delay = cause, time.Second
		}
		select {
		case <-ctx.Done():
			return errInterrupted
		case <-time.After(delay):
		}
	}
}

// obstacle says why a pod cannot be used yet, or returns "".
func (c Connector) obstacle(ctx context.Context, t *Target, name string, access Access) (string, error) {
	pod, err := getPod(ctx, c.Client, name)
	switch {
	case err != nil:
		return "", err
	case pod == nil:
		return "", fmt.Errorf("pod %s was deleted before it could be used; for the cause: kubectl events -n %s --for pod/%[1]s", name, c.Client.Namespace)
	case podstatus.Finished(pod):
		return "", fmt.Errorf("pod %s has ended: %s", name, describe(pod))
	case access != Read && t.mount.IsHeldBy(pod) && pod.Annotations[naming.AnnotationAdmitted] == "":
		return c.whyNotAdmitted(ctx, t, pod)
	case pod.Status.Phase == corev1.PodRunning:
		return "", nil
	case pod.Spec.NodeName != "" && c.answers(ctx, pod):
		// The kubelet reports a start up to a second late.
		return "", nil
	}
	return fmt.Sprintf("pod %s has not started: %s", name, describe(pod)), nil
}

func (c Connector) answers(ctx context.Context, pod *corev1.Pod) bool {
	return (&Session{Connector: c, pod: pod.Name, container: naming.ContainerFiles}).ping(ctx) == nil
}

func (c Connector) whyNotAdmitted(ctx context.Context, t *Target, pod *corev1.Pod) (string, error) {
	if pod.Status.Phase == corev1.PodRunning {
		// The wait can outlast the pod's lease, which any request renews.
		c.answers(ctx, pod)
	}
	pods, err := live.WorldPods(ctx, c.Client, t.mount)
	switch {
	case err != nil:
		return "", err
	case cmp.Or(t.mount.FindServer(pods), &corev1.Pod{}).DeletionTimestamp != nil && t.inputs.After != nil:
		return t.mount.InUseBy(t.mount.FindServer(pods)).Message, nil
	case t.mount.FindServer(pods) != nil:
		return "", errServerStarted
	case t.mount.CheckBackups(pods).Found():
		return "a Backup is copying this world; to see the Backup: kubectl spawnery backups", nil
	}
	return "the manager has not confirmed that the world stays stopped while you access its files; to check the manager: kubectl spawnery doctor", nil
}

// describe returns the most specific message in a pod's status.
func describe(pod *corev1.Pod) string {
	messages := []string{pod.Status.Message, podstatus.Condition(pod, corev1.PodScheduled).Message}
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		messages = append(messages, cmp.Or(status.State.Terminated, &corev1.ContainerStateTerminated{}).Message,
			cmp.Or(status.State.Waiting, &corev1.ContainerStateWaiting{}).Message)
	}
	return strings.TrimSpace(cmp.Or(append(messages, fmt.Sprintf("see kubectl events -n %s --for pod/%s", pod.Namespace, pod.Name))...))
}

// deletePod also works after Ctrl-C.
func (c Connector) deletePod(ctx context.Context, pod *corev1.Pod) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), deleteTimeout)
	defer cancel()
	if err := client.IgnoreNotFound(c.Client.Delete(ctx, pod)); err != nil {
		c.Note(fmt.Sprintf("Pod %s could not be deleted, but exits by itself within a minute: %v", pod.Name, err))
	}
}
