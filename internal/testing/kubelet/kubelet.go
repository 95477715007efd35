// SPDX-License-Identifier: Apache-2.0

// Package kubelet does the work of the scheduler and the kubelet for tests that have only an API
// server. Each suite decides when a pod takes these steps.
package kubelet

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/rpc"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// tokenSeconds outlasts every test, so that tokens need no rotation.
const tokenSeconds int64 = 24 * 60 * 60

// Bind schedules a pod to a node.
func Bind(ctx context.Context, c client.Client, pod *corev1.Pod, node string) error {
	return c.SubResource("binding").Create(ctx, pod, &corev1.Binding{
		Name: pod.Name, UID: pod.UID, Target: corev1.ObjectReference{Kind: "Node", Name: node},
	})
}

// Remove removes a pod whose containers have stopped. It keeps a newer pod with the same name.
func Remove(ctx context.Context, c client.Client, pod *corev1.Pod) error {
	return c.Delete(ctx, pod, client.GracePeriodSeconds(0), client.Preconditions{UID: &pod.UID})
}

// SetReady sets the status of a pod whose containers all run and are ready. The caller writes it.
func SetReady(pod *corev1.Pod, ip string) {
	pod.Status.Phase, pod.Status.PodIP, pod.Status.PodIPs = corev1.PodRunning, ip, []corev1.PodIP{{IP: ip}}
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	pod.Status.ContainerStatuses = nil
	for _, container := range pod.Spec.Containers {
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{
			Name: container.Name, Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}},
		})
	}
}

// SetEnded sets the status of a pod whose containers have all exited for good. The caller writes it.
func SetEnded(pod *corev1.Pod, exit corev1.ContainerStateTerminated) {
	pod.Status.Phase, pod.Status.Conditions, pod.Status.ContainerStatuses = corev1.PodSucceeded, nil, nil
	if exit.ExitCode != 0 {
		pod.Status.Phase = corev1.PodFailed
	}
	for _, container := range pod.Spec.Containers {
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{
			Name: container.Name, State: corev1.ContainerState{Terminated: &exit},
		})
	}
}

// Exited returns the status of one container after an exit. Unless the pod's restartPolicy is Never,
// the container has exited many times, and is in CrashLoopBackOff.
func Exited(pod *corev1.Pod, container string, exit corev1.ContainerStateTerminated) corev1.ContainerStatus {
	if pod.Spec.RestartPolicy == corev1.RestartPolicyNever {
		return corev1.ContainerStatus{Name: container, State: corev1.ContainerState{Terminated: &exit}}
	}
	return corev1.ContainerStatus{
		Name: container, RestartCount: 9, LastTerminationState: corev1.ContainerState{Terminated: &exit},
		State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}},
	}
}

// Token returns a token of the pod's ServiceAccount that is bound to the pod. Without an audience,
// it is for the API server.
func Token(ctx context.Context, c client.Client, pod *corev1.Pod, audiences ...string) (string, error) {
	account := &corev1.ServiceAccount{Namespace: pod.Namespace, Name: pod.Spec.ServiceAccountName}
	request := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{
		Audiences: audiences, ExpirationSeconds: new(tokenSeconds),
		BoundObjectRef: &authenticationv1.BoundObjectReference{Kind: "Pod", APIVersion: "v1", Name: pod.Name, UID: pod.UID},
	}}
	if err := c.SubResource("token").Create(ctx, account, request); err != nil {
		return "", fmt.Errorf("requesting a token for %s: %w", account.Name, err)
	}
	return request.Status.Token, nil
}

// MountChannel writes the files with which a pod reaches the manager into a folder: the keys of the
// channel's ConfigMap, the name in the manager's certificate, and a token.
func MountChannel(ctx context.Context, c client.Client, pod *corev1.Pod, managerNamespace, folder string) error {
	var config corev1.ConfigMap
	if err := c.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: naming.ChannelConfigMap}, &config); err != nil {
		return err
	}
	token, err := Token(ctx, c, pod, podspec.TokenAudience)
	if err != nil {
		return err
	}
	files := map[string]string{"serverName": rpc.ServiceName + "." + managerNamespace + ".svc", "token": token}
	maps.Copy(files, config.Data)
	return WriteFiles(folder, files)
}

// WriteFiles writes the files of a volume into a folder, which it creates if necessary.
func WriteFiles(folder string, files map[string]string) error {
	err := os.MkdirAll(folder, 0o755)
	for name, content := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(folder, name), []byte(content), 0o644))
	}
	return err
}

// IsTrial reports whether a pod tries an edit before a world is stopped. It ends by itself.
func IsTrial(pod *corev1.Pod) bool { return pod.Labels[naming.LabelRole] == string(naming.RoleTrial) }
