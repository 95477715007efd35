// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// generatedName matches the suffix that Kustomize derives from an object's content (kustomize/api v0.21.1, hasher).
var generatedName = regexp.MustCompile(`-[24-9bcdfghkmt]{10}$`)

// need records an object that the manifest refers to, and returns its name. An optional one that the
// input lacks may not exist, so it is only named.
func (t *translation) need(kind, name string, optional *bool) string {
	ref := setup.Ref{Kind: kind, Name: name}
	if _, known := t.Objects[ref]; !known && ptr.Deref(optional, false) {
		t.Notef("The new server uses %s if it exists. Keep that object in the cluster and in Git.", ref)
	} else if !slices.Contains(t.needed, ref) {
		t.needed = append(t.needed, ref)
	}
	if generatedName.MatchString(name) {
		t.Notef("Kustomize renames %s when its content changes, but does not update the reference in a ServerGroup. After each change, update the name in the manifest.", ref)
	}
	return name
}

// noteUnused names the objects that the manifest neither has nor needs.
func (t *translation) noteUnused() {
	var names []string
	for _, ref := range t.Refs(setup.Secret, setup.ConfigMap, setup.Claim, setup.Service, setup.Namespace) {
		isKept := ref.Kind == setup.Service && t.keepsService(ref.Name) || ref == setup.Ref{Kind: setup.Namespace, Name: t.Namespace}
		// Kubernetes puts that ConfigMap into every namespace.
		if !isKept && !slices.Contains(t.needed, ref) && ref.Name != "kube-root-ca.crt" && ref.Name != setup.RecordName {
			names = append(names, ref.String())
		}
	}
	if len(names) > 0 {
		t.Routine.Addf("The following objects are kept, but the new server does not use them: %s.", strings.Join(names, ", "))
	}
}

// checkNotMoved refuses the objects of a cluster in which the steps have already changed a Service without a
// setup.Rollback. Its old selector is gone, so the result would lack the Service.
func (t *translation) checkNotMoved() error {
	for _, ref := range t.Refs(setup.Service) {
		group := strings.TrimSuffix(t.Objects[ref].Service.Selector[naming.LabelGroup], proxySuffix)
		if slices.ContainsFunc(t.Servers, func(old *setup.Server) bool { return groupName(old.Name) == group }) {
			return fmt.Errorf("the Service %s already routes to a group named %s, and its old selector is not recorded; "+
				"if you have already started the migration, continue with the steps that "+
				"convert printed before, or convert the files or the chart that you installed the old server from", ref.Name, group)
		}
	}
	return nil
}

// hasPolicies reports whether the owner's policies decide who reaches a server. Policies add up, so the
// operator's own would admit more clients, and the new Network has none.
func (t *translation) hasPolicies() bool {
	return slices.ContainsFunc(t.Servers, func(old *setup.Server) bool { return len(old.Policies) > 0 })
}

// checkPolicies reports a loss if players could get around the owner's policies.
func (g *group) checkPolicies() {
	for _, policy := range g.old.Policies {
		switch {
		case g.options.Network != "":
			g.Losef(setup.Opens, "the group's own NetworkPolicy would admit clients that the %s blocks; set networkPolicy: Disabled in the Network", policy)
		case len(g.proxies) > 0 || g.losesLabels:
			g.Losef(setup.Opens, "the %s might not select the pods that players now connect to; unless the policy selects all pods, add a copy of the policy that selects the label %s=%s", policy, naming.LabelNetwork, g.network)
		default:
			g.Notef("The Network has networkPolicy: Disabled, so that only your own network policies decide which clients can connect.")
		}
	}
}

var consequences = map[setup.LossKind]string{
	setup.Opens:       "more clients can reach the server",
	setup.EndsBackups: "the world has no backups",
}

// checkLosses stops at the losses that no flag accepts, and repeats the others as notes.
func (t *translation) checkLosses() error {
	for _, g := range t.groups {
		g.checkPolicies()
		g.checkOldProxy()
	}
	var refusals []error
	for _, loss := range t.Losses {
		if t.options.Accepted[loss.Kind] {
			t.Warnings.Addf("%s: %s.", strings.ToUpper(consequences[loss.Kind]), loss.Text)
		} else {
			refusals = append(refusals, fmt.Errorf("%s. To accept that %s until then, add --%s", loss.Text, consequences[loss.Kind], loss.Kind))
		}
	}
	return errors.Join(refusals...)
}
