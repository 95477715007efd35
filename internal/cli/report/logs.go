// SPDX-License-Identifier: Apache-2.0

package report

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/workqueue"

	"github.com/spawnery/spawnery-operator/internal/cli/installation"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

const (
	maxLogBytes  = 1 << 20
	logTimeout   = 20 * time.Second
	parallelLogs = 8
)

// containerLog is the log of one run of a container.
type containerLog struct {
	pod     *corev1.Pod
	options corev1.PodLogOptions
	text    string
	err     error
}

func (l *containerLog) path() string {
	name := l.options.Container
	if l.options.Previous {
		name += ".previous"
	}
	return path.Join(l.pod.Namespace, "logs", l.pod.Name, name+".log")
}

// urgency puts the pods first whose logs most likely show a problem.
func urgency(pod *corev1.Pod) int {
	switch role := naming.Role(pod.Labels[naming.LabelRole]); {
	case role == "":
		return 0
	case !podstatus.Available(pod):
		return 1
	case role == naming.RoleProxy:
		return 2
	}
	return 3
}

// chooseLogs returns the logs to read, and notes those that it leaves out.
func (c *collection) chooseLogs(pods []corev1.Pod) []*containerLog {
	slices.SortStableFunc(pods, func(a, b corev1.Pod) int { return cmp.Compare(urgency(&a), urgency(&b)) })
	if len(pods) > c.maxPods {
		c.leaveOut(fmt.Sprintf("the logs of %d pods", len(pods)-c.maxPods), "--max-pods limits them")
		pods = pods[:c.maxPods]
	}
	containers := []string{installation.ManagerContainer, naming.ContainerProxy, naming.ContainerAgent}
	if c.gameLogs {
		containers = slices.Concat(containers, naming.PreparingContainers(), []string{naming.ContainerServer})
	} else {
		c.leaveOut("the logs of games and of the containers that prepare their files", "these logs can contain chat and configuration; to include them, use --game-logs")
	}
	var logs []*containerLog
	for i := range pods {
		for _, status := range slices.Concat(pods[i].Status.InitContainerStatuses, pods[i].Status.ContainerStatuses) {
			// A user's sidecar in a server pod can have any name that the pod does not use.
			if !slices.Contains(containers, status.Name) || !belongsTo(&pods[i], status.Name) {
				continue
			}
			options := corev1.PodLogOptions{Container: status.Name, TailLines: &c.tail}
			logs = append(logs, &containerLog{pod: &pods[i], options: options})
			if options.Previous = true; status.RestartCount > 0 {
				logs = append(logs, &containerLog{pod: &pods[i], options: options})
			}
		}
	}
	return logs
}

func belongsTo(pod *corev1.Pod, container string) bool {
	role := naming.RoleServer
	switch container {
	case installation.ManagerContainer:
		role = ""
	case naming.ContainerProxy:
		role = naming.RoleProxy
	case naming.ContainerAgent:
		if naming.ExternalOf(pod) != "" {
			return true
		}
	}
	return pod.Labels[naming.LabelRole] == string(role)
}

func (c *collection) readLogs(ctx context.Context, pods []corev1.Pod) {
	logs := c.chooseLogs(pods)
	workqueue.ParallelizeUntil(ctx, parallelLogs, len(logs), func(i int) { logs[i].text, logs[i].err = c.readLog(ctx, logs[i]) })
	for _, log := range logs {
		if log.err != nil {
			c.leaveOut(log.path(), string(cmp.Or(installation.GapOf(log.err, "get pods/log", log.pod.Namespace), "the pod is gone")))
			continue
		}
		if len(log.text) >= maxLogBytes {
			// A part of a line could hold a part of a secret, which the scrubber would not recognize.
			log.text = log.text[:strings.LastIndex(log.text, "\n")+1]
			c.leaveOut("the end of "+log.path(), "each log is limited to 1 MiB; lower --tail")
		}
		c.logs[log.path()] = log.text
	}
}

func (c *collection) readLog(ctx context.Context, log *containerLog) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	stream, err := c.client.Kube.CoreV1().Pods(log.pod.Namespace).GetLogs(log.pod.Name, &log.options).Stream(ctx)
	if err != nil {
		return "", err
	}
	defer stream.Close()
	content, err := io.ReadAll(io.LimitReader(stream, maxLogBytes))
	return string(content), err
}
