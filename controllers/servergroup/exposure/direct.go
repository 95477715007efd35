// SPDX-License-Identifier: Apache-2.0

package exposure

import (
	"context"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/owned"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Members is what Direct and Observe need to know about a group.
type Members struct {
	Now   time.Time
	Group authentication.Group
	// Network is nil unless it is accepted.
	Network *v1alpha1.Network
	Pods    map[types.UID]*corev1.Pod
}

// Direct reconciles the Service and the NetworkPolicy of spec.expose. A problem is reported and does not block
// servers. Without an accepted Network, both objects are kept.
func (r Reconciler) Direct(ctx context.Context, m Members) result.Outcome {
	if m.Network == nil {
		return result.Continue()
	}
	login, closed := r.decideLogin(ctx, m)
	if closed.Err != nil {
		return closed
	}
	name := naming.ExposedName(m.Group.Name)
	var pods []*corev1.Pod
	if login != naming.NoLogin {
		pods = slices.Collect(maps.Values(m.Pods))
	}
	group := m.Group.ServerGroup
	serviceErr := owned.SyncOrDelete(ctx, r.Clients, group, name, podspec.BuildExposedService(group, login))
	policyErr := owned.SyncOrDelete(ctx, r.Clients, group, name, podspec.BuildExposedPolicy(m.Network, group, login, pods...))
	return result.Join(closed, kube.OutcomeOfWrite(serviceErr, v1alpha1.ReasonServiceRefused), kube.OutcomeOfWrite(policyErr, v1alpha1.ReasonPolicyRefused))
}

// decideLogin returns which pods direct players may reach, and the problem to report.
func (r Reconciler) decideLogin(ctx context.Context, m Members) (naming.Login, result.Outcome) {
	if !authentication.IsExposed(m.Group.ServerGroup) {
		return naming.NoLogin, result.Continue()
	}
	rules, err := kube.ListJoinRules(ctx, r.Client, m.Network.Namespace, m.Network.Name)
	if err != nil {
		return naming.NoLogin, result.Retry(err)
	}
	state := joinrules.State{Rules: joinrules.InEffect(rules, m.Network.Name, m.Now)}
	guards := authentication.Guards{Offline: !authentication.IsOnline(m.Network), Allowlist: state.AllowlistIsOn()}
	if closure := authentication.CheckExposure(m.Group, guards); closure.Reason != "" {
		closed := result.Block(closure.Reason, closure.Message)
		// A rule from a manifest outlives its expiry, so no watch reports that moment.
		closed.After = result.Until(state.AllowlistEnd(), m.Now)
		return naming.NoLogin, closed
	}
	if err := podspec.ValidateExposedPorts(m.Group.ServerGroup); err != nil {
		return podspec.LoginIn(m.Network), result.Block(v1alpha1.ReasonServiceRefused, err.Error())
	}
	return podspec.LoginIn(m.Network), result.Continue()
}
