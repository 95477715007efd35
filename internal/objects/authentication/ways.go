// SPDX-License-Identifier: Apache-2.0

package authentication

import (
	"fmt"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// PassesTo reports whether the proxies of a group pass clients through to a world: whether its group is the
// first of a forced host, or the first fallback group while unknown hosts are admitted. Behind Velocity, they
// pass none through.
func PassesTo(proxies *v1alpha1.ProxyGroup, group string) bool {
	routing := &proxies.Spec.Routing
	isFirst := func(groups []string) bool { return slices.Index(routing.Allowed(groups), group) == 0 }
	return len(proxies.Spec.Upstream.TrustedCIDRs) == 0 && (isFirst(routing.FallbackGroups) && !routing.RefusesUnknownHosts() ||
		slices.ContainsFunc(routing.ForcedHosts, func(host v1alpha1.ForcedHost) bool { return isFirst(host.Groups) }))
}

// PassedGroups returns the names of the groups, among those of all Networks, to which proxies pass clients through.
func PassedGroups(proxies *v1alpha1.ProxyGroup, groups []v1alpha1.ServerGroup) []string {
	var names []string
	for i := range groups {
		if group := &groups[i]; group.Spec.NetworkRef == proxies.Spec.NetworkRef && InEffect(group).GameAuthenticates() && PassesTo(proxies, group.Name) {
			names = append(names, group.Name)
		}
	}
	return names
}

// IsExposed reports whether a group asks for a Service for direct players.
func IsExposed(group *v1alpha1.ServerGroup) bool { return group.Spec.Expose.Type != "" }

// Guards are the settings of a Network that direct players bypass.
type Guards struct {
	Offline, Allowlist bool
}

// Closure says why the Service of spec.expose leads nowhere. The zero value means that it is open.
type Closure struct {
	// Reason is a reason of the condition Accepted.
	Reason, Message string
}

// CheckExposure decides whether direct players may reach a group.
func CheckExposure(group Group, guards Guards) Closure {
	var risk string
	switch {
	case !group.GameAuthenticates():
		return Closure{
			v1alpha1.ReasonAuthenticationUnsupported,
			"spec.expose does not admit players unless server.authentication: Game is in effect. Set that field, or remove spec.expose",
		}
	case ptr.Deref(group.Spec.Expose.ConfirmBypass, false):
		return Closure{}
	case guards.Offline:
		risk = "the Network is in offline mode, so players who connect directly could use any name, and no JoinRule would stop them"
	case guards.Allowlist:
		risk = "players who connect directly would bypass the Network's allowlist"
	case group.Sleeps():
		risk = "players who connect directly could not wake the world when it sleeps (spec.sleep)"
	default:
		return Closure{}
	}
	return Closure{v1alpha1.ReasonConfirmationRequired, fmt.Sprintf("spec.expose does not admit players, because %s. Remove spec.expose. Or, to "+
		"let players bypass the proxies anyway, run: "+
		`kubectl patch servergroup %s -n %s --type merge -p '{"spec":{"expose":{"confirmBypass":true}}}'`, risk, group.Name, group.Namespace)}
}
