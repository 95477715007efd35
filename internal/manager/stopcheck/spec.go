// SPDX-License-Identifier: Apache-2.0

package stopcheck

import (
	"fmt"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/joinable"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

// Problem keeps a group from starting servers until its owner acts. The zero value means none.
type Problem struct {
	// Reason and Message are those of the group's Accepted condition.
	Reason, Message string
	// Note is the short text for status.lastDecision.
	Note string
}

// Found reports whether there is a problem.
func (p Problem) Found() bool { return p.Reason != "" }

// NetworkProblem returns why the manager leaves all servers of a group alone.
func NetworkProblem(group *v1alpha1.ServerGroup, network observe.GroupNetwork) Problem {
	name := group.Spec.NetworkRef.Name
	note := "Network " + name + " is missing or not accepted"
	switch {
	case network.Unreadable != "":
		return Problem{v1alpha1.ReasonPodRefused, network.Unreadable + ". Running servers are kept", "a value in the spec cannot be read"}
	case !network.NetworkExists:
		message := fmt.Sprintf("Network %s does not exist in namespace %s; create it. Running servers are kept", name, group.Namespace)
		return Problem{v1alpha1.ReasonNetworkNotFound, message, note}
	case network.Network == nil:
		return Problem{v1alpha1.ReasonNetworkNotAccepted, "Network " + name + " is not accepted; see its Accepted condition. Running servers are kept", note}
	}
	return Problem{}
}

// Spec is what decides whether a group's spec can produce a pod.
type Spec struct {
	// Group has the authentication and the VERSION that are in effect.
	Group   authentication.Group
	Allowed v1alpha1.AllowedVersion
	// VersionHold explains a held change of VERSION.
	VersionHold string
	// KubernetesVersion is empty if it is unknown.
	KubernetesVersion string
}

// Problem returns why the group creates no server with this spec.
func (s Spec) Problem() Problem {
	switch {
	case s.Group.Refusal != "":
		return Problem{v1alpha1.ReasonAuthenticationUnsupported, s.Group.Refusal, "the authentication mode conflicts with another field"}
	case !joinable.MayStart(s.Group, s.Allowed):
		return Problem{v1alpha1.ReasonVersionHeld, s.VersionHold, "the change of VERSION is held"}
	}
	if err := podspec.ValidateMounts(s.Group.ServerGroup); err != nil {
		return Problem{v1alpha1.ReasonInvalidMount, err.Error(), "a mount is invalid"}
	}
	if err := podspec.ValidateEnv(s.Group.ServerGroup); err != nil {
		return Problem{v1alpha1.ReasonPodRefused, err.Error(), "a variable is invalid"}
	}
	if err := podspec.ValidateTemplate(s.Group.ServerGroup, s.KubernetesVersion); err != nil {
		return Problem{v1alpha1.ReasonTemplateUnsupported, err.Error(), "a layer of the template is unsupported"}
	}
	return Problem{}
}
