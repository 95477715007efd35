// SPDX-License-Identifier: Apache-2.0

package causes

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/starts"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// OfServer returns why a Server is Pending, Starting or Failed. pod is nil if the Server has none.
// The pod's status takes precedence over the Server's conditions, because it still shows the
// original cause after the Server has missed its startup deadline.
func OfServer(server *v1alpha1.Server, pod *corev1.Pod, now time.Time) Cause {
	// Check for a node that is down first, because the status of a pod on such a node is outdated.
	if ready, ok := falseCondition(server, v1alpha1.ConditionReady); ok && ready.Reason == v1alpha1.ReasonNodeNotReady {
		return Cause{Reason: ready.Reason, problem: fmt.Sprintf("server %s is waiting for a node", server.Name), quote: ready.Message}
	}
	if accepted, ok := falseCondition(server, v1alpha1.ConditionAccepted); ok && accepted.Reason == v1alpha1.ReasonCheckingRepository {
		return after(accepted.LastTransitionTime.Add(volumeGrace), now, ofServerConditions(server))
	}
	if pod == nil {
		return ofServerConditions(server)
	}
	if hold := starts.Held(pod); hold.Found() {
		return Cause{Reason: starts.Reason(hold), problem: starts.Describe(server, hold, now)}
	}
	waiting := ofWaitingPod(pod, now)
	if waiting.Found() {
		return waiting
	}
	readySince := model.FromAPITime(server.Status.ReadySince)
	if exit := ofServerExits(pod, readySince).Or(ofSidecars(pod)); exit.Found() && !podstatus.Interrupted(pod) {
		return exit
	}
	return ofServerConditions(server).Or(waiting)
}

const oldSpecRemedy = "This Server has an old spec. To start its world with the new spec now: "

// WithOldSpec replaces the remedy for a Server whose group has been edited since.
func (c Cause) WithOldSpec(server *v1alpha1.Server) Cause {
	c.remedy = oldSpecRemedy + fmt.Sprintf("kubectl delete server %s -n %s", server.Name, server.Namespace)
	return c
}

// OfOutdatedStart returns the cause for a world whose first start still runs with an old spec.
func OfOutdatedStart(server *v1alpha1.Server) Cause {
	return Cause{
		Reason:  v1alpha1.ReasonOutdatedStart,
		problem: fmt.Sprintf("server %s is still starting; the operator does not interrupt the start, because the game may be converting the world", server.Name),
	}.WithOldSpec(server)
}

// ofServerConditions returns the cause that the Server's Accepted, ForwardingActive or Ready
// condition reports. The messages of the first two already contain a remedy.
func ofServerConditions(server *v1alpha1.Server) Cause {
	if accepted, ok := falseCondition(server, v1alpha1.ConditionAccepted); ok && server.Status.PodUID == "" {
		if cause := OfRejection(accepted); cause.Found() {
			return cause
		}
		return Cause{
			Reason:  v1alpha1.ReasonServerNotAccepted,
			problem: fmt.Sprintf("server %s gets no pod (%s)", server.Name, accepted.Reason), quote: accepted.Message,
		}
	}
	if forwarding, ok := falseCondition(server, v1alpha1.ConditionForwardingActive); ok {
		return Cause{
			Reason:  v1alpha1.ReasonNotForwarding,
			problem: fmt.Sprintf("server %s cannot take players from the proxies", server.Name), quote: forwarding.Message,
		}
	}
	if ready, ok := falseCondition(server, v1alpha1.ConditionReady); ok && server.Status.Phase == v1alpha1.ServerFailed {
		cause := Cause{Reason: v1alpha1.ReasonServerFailed, problem: fmt.Sprintf("server %s failed (%s)", server.Name, ready.Reason), quote: ready.Message}
		if server.Status.PodUID != "" {
			cause.remedy = fmt.Sprintf("Read the log: kubectl logs %s --all-containers -n %s", server.Name, server.Namespace)
		}
		return cause
	}
	return Cause{}
}

func falseCondition(server *v1alpha1.Server, conditionType string) (metav1.Condition, bool) {
	condition := apimeta.FindStatusCondition(server.Status.Conditions, conditionType)
	if condition == nil || condition.Status != metav1.ConditionFalse {
		return metav1.Condition{}, false
	}
	return *condition, true
}
