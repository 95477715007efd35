// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"fmt"
	"time"

	"github.com/dustin/go-humanize/english"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/installation"
	"github.com/spawnery/spawnery-operator/internal/manager/health"
	"github.com/spawnery/spawnery-operator/internal/objects/heartbeat"
	"github.com/spawnery/spawnery-operator/internal/objects/leaderversion"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

const unknownNamespaces installation.Gap = "the manager takes --watch-namespaces from a ConfigMap or a Secret"

// managersGap says why there is no manager to check, or "".
func (f *Facts) managersGap() installation.Gap {
	if len(f.Selected) > 0 {
		return ""
	}
	return cmp.Or(f.Gap, "no manager is installed")
}

// silentNetwork returns the Network whose manager is silent, or nil.
func (n *Namespace) silentNetwork(now time.Time) *v1alpha1.Network {
	for i := range n.Networks {
		if heartbeat.IsSilent(&n.Networks[i], now) {
			return &n.Networks[i]
		}
	}
	return nil
}

func checkManagers(facts *Facts, found *findings) {
	for _, namespace := range facts.Namespaces {
		if network := namespace.silentNetwork(facts.Now); network != nil {
			found.fail(describe("Network", network), health.DescribeSilence(network),
				"Check the manager's pod and its log, or ask the cluster's administrator to do so.")
		}
	}
	if len(facts.Selected) == 0 {
		if !found.skip(facts.Gap) {
			found.fail(named("Deployment", installation.DefaultNamespace, "spawnery-manager"),
				"No namespace has a manager, so groups do not scale and servers are not replaced.",
				`Install the operator. See "Install on an existing cluster" in the manual.`)
		}
		return
	}
	for _, manager := range facts.Selected {
		if checkReplicas(manager, found) {
			checkLease(facts, manager, found)
			checkRestarts(facts, manager, found)
		}
		checkChannelService(manager, found)
	}
	for _, namespace := range facts.Namespaces {
		checkWatchers(facts, namespace, found)
	}
}

// checkReplicas reports whether a pod is ready.
func checkReplicas(manager *Manager, found *findings) bool {
	object, wanted := describe("Deployment", manager), ptr.Deref(manager.Spec.Replicas, 1)
	cause, remedy := podProblem(manager)
	switch ready := manager.Status.ReadyReplicas; {
	case wanted == 0:
		found.fail(object, "The manager is scaled to zero, so groups do not scale and servers are not replaced.",
			fmt.Sprintf("To start the manager, run: kubectl scale deployment %s -n %s --replicas=1", manager.Name, manager.Namespace))
		return false
	case ready == 0:
		found.fail(object, "No pod is ready."+cause, remedy)
		return false
	case ready < wanted, cause != "":
		found.warn(object, fmt.Sprintf("%d of %d pods are ready.%s", ready, max(wanted, manager.Status.Replicas), cause), remedy)
	default:
		found.skip(manager.Pods.Gap)
	}
	if wanted > 1 && !manager.ElectsLeader {
		found.fail(object, "The manager has several replicas without leader election, so the replicas conflict with each other.", "Add the --leader-elect argument.")
	}
	return true
}

// podProblem returns a sentence on why a pod is not ready, after a space, and a remedy.
func podProblem(manager *Manager) (string, string) {
	for _, condition := range manager.Status.Conditions {
		if condition.Type == appsv1.DeploymentReplicaFailure && condition.Status == corev1.ConditionTrue {
			return " The API server refuses a pod: " + sentence(condition.Message), "Correct the quota, the policy or the ServiceAccount that the API server's error names."
		}
	}
	for i := range manager.Pods.Items {
		if pod := &manager.Pods.Items[i]; pod.DeletionTimestamp == nil && pod.Status.Phase != corev1.PodFailed {
			if cause, remedy := problemOf(pod); cause != "" {
				return " Pod " + pod.Name + " " + cause, remedy
			}
		}
	}
	return "", "To see the cause in the events of the manager's pods, run: kubectl describe pods -n " + manager.Namespace
}

func problemOf(pod *corev1.Pod) (string, string) {
	if scheduled := podstatus.Condition(pod, corev1.PodScheduled); scheduled.Status == corev1.ConditionFalse {
		return "cannot be scheduled: " + sentence(scheduled.Message), "Add a node that can run the pod, or change the Deployment's requests, affinity or replicas."
	}
	container := podstatus.Container(pod.Status.ContainerStatuses, installation.ManagerContainer)
	if container == nil || container.Ready {
		return "", ""
	}
	switch exit, exited := podstatus.LastExit(pod, container); {
	case podstatus.PullFailed(container.State.Waiting):
		return fmt.Sprintf("cannot pull image %s (%s).", container.Image, container.State.Waiting.Reason), "Correct the image, or add a pull secret."
	case !exited:
		return "", ""
	default:
		return describeExit(exit)
	}
}

// describeExit returns the end of a sentence, and a remedy.
func describeExit(exit podstatus.Exit) (string, string) {
	if exit.OutOfMemory() {
		return "ran out of memory.", `Raise the memory limit of the manager's Deployment. See "Size the manager" in the manual.`
	}
	return fmt.Sprintf("exited with code %d.", exit.ExitCode), fmt.Sprintf("Read the manager's log: kubectl logs %s -n %s --previous", exit.Pod.Name, exit.Pod.Namespace)
}

// recentRestart is how long a restart of the manager is reported.
const recentRestart = time.Hour

// checkRestarts finds a manager that is ready between two crashes.
func checkRestarts(facts *Facts, manager *Manager, found *findings) {
	for i := range manager.Pods.Items {
		pod := &manager.Pods.Items[i]
		container := podstatus.Container(pod.Status.ContainerStatuses, installation.ManagerContainer)
		exit, ended := podstatus.LastEnd(pod, container)
		if !ended || !container.Ready || pod.DeletionTimestamp != nil {
			continue
		}
		if age := facts.Now.Sub(exit.FinishedAt.Time); age < recentRestart {
			cause, remedy := describeExit(exit)
			found.warn(describe("Pod", pod), fmt.Sprintf("The manager is ready, but has restarted %s. The last time, %s ago, it %s",
				english.Plural(int(container.RestartCount), "time", ""), duration.HumanDuration(max(0, age)), cause), remedy)
		}
	}
}

func checkLease(facts *Facts, manager *Manager, found *findings) {
	if !manager.ElectsLeader || found.skip(manager.Lease.Gap) {
		return
	}
	if problem := manager.LeaseProblem(facts.Now); problem != "" {
		found.fail(named("Lease", manager.Namespace, leaderversion.LeaseName), "No manager is active, because "+problem+".",
			fmt.Sprintf("Read the manager's log: kubectl logs deployment/%s -n %s", manager.Name, manager.Namespace))
	}
}

func checkChannelService(manager *Manager, found *findings) {
	object := named("Service", manager.Namespace, installation.ChannelService)
	switch service := manager.Service.Object; {
	case !manager.UsesService, found.skip(manager.Service.Gap):
	case service == nil:
		found.fail(object, "The Service is missing, so agents and proxies cannot reach the manager.", applyAgain)
	case !labels.SelectorFromSet(service.Spec.Selector).Matches(labels.Set(manager.Spec.Template.Labels)):
		found.fail(object, "The Service does not select the manager's pods, so agents and proxies cannot reach them.", "Correct its selector.")
	}
}

func checkWatchers(facts *Facts, namespace *Namespace, found *findings) {
	var watchers []string
	for _, manager := range facts.Watching(namespace.Name) {
		if manager.WatchedUnknown {
			found.skip(unknownNamespaces)
			return
		}
		watchers = append(watchers, manager.Namespace+"/"+manager.Name)
	}
	switch object := named("Namespace", "", namespace.Name); {
	case len(watchers) > 1:
		found.fail(object, "Several managers watch this namespace and scale the same groups: "+some(watchers)+".",
			"Remove all managers except one, or give each manager different namespaces in --watch-namespaces.")
	case len(watchers) == 0 && !found.skip(facts.Gap):
		found.fail(object, "No manager watches it.", "Bind a manager's role in this namespace, and add the namespace to that manager's --watch-namespaces.")
	}
	for i := range namespace.Networks {
		network := &namespace.Networks[i]
		degraded := apimeta.FindStatusCondition(network.Status.Conditions, v1alpha1.ConditionChannelDegraded)
		if degraded != nil && degraded.Status == metav1.ConditionTrue {
			found.fail(describe("Network", network), "Most agents cannot reach the manager: "+sentence(degraded.Message),
				"Check that pods can resolve the spawnery-agent Service and connect to its port 9443.")
		}
	}
}
