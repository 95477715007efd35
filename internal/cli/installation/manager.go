// SPDX-License-Identifier: Apache-2.0

package installation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/spawnery/spawnery-operator/internal/objects/leaderversion"
)

// ManagerContainer is the name of the manager's container.
const ManagerContainer = "manager"

// leaseAge is the age at which a Lease counts as abandoned. It is far more than the Lease's
// duration, because the clock of the leader's node may differ from the API server's.
const leaseAge = time.Minute

// Manager is a manager's Deployment, with the settings in its arguments.
type Manager struct {
	*appsv1.Deployment
	Lease One[coordinationv1.Lease]

	Image string
	// AgentImage is the image of new agents and proxies.
	AgentImage string
	// Watched is empty if the manager watches all namespaces, or if WatchedUnknown is set.
	Watched []string
	// WatchedUnknown means that the list comes from a ConfigMap or a Secret.
	WatchedUnknown bool
	ElectsLeader   bool
	// UsesService is false if agents connect to a custom endpoint.
	UsesService bool
}

// NewManager reads the settings of a Deployment.
func NewManager(deployment *appsv1.Deployment) *Manager {
	containers := deployment.Spec.Template.Spec.Containers
	container := containers[max(0, slices.IndexFunc(containers, func(c corev1.Container) bool { return c.Name == ManagerContainer }))]
	variables := variablesOf(container, deployment.Namespace)
	var args []string
	for _, arg := range slices.Concat(container.Command, container.Args) {
		args = append(args, variables.Replace(arg))
	}
	manager := &Manager{
		Deployment: deployment, Image: container.Image, AgentImage: container.Image,
		UsesService: len(flagValues(args, "agent-endpoint")) == 0,
	}
	for _, image := range append([]string{variables.Replace("$(OPERATOR_IMAGE)")}, flagValues(args, "operator-image")...) {
		if !strings.Contains(image, "$(") {
			manager.AgentImage = image
		}
	}
	for _, value := range flagValues(args, "leader-elect") {
		manager.ElectsLeader = value != "false"
	}
	watched := strings.Join(flagValues(args, "watch-namespaces"), ",")
	if manager.WatchedUnknown = strings.Contains(watched, "$("); !manager.WatchedUnknown {
		manager.Watched = slices.Compact(slices.Sorted(slices.Values(strings.Fields(strings.ReplaceAll(watched, ",", " ")))))
	}
	return manager
}

// variablesOf replaces $(NAME) with those variables whose values are in the Deployment.
func variablesOf(container corev1.Container, namespace string) *strings.Replacer {
	var pairs []string
	for _, variable := range container.Env {
		switch source := variable.ValueFrom; {
		case source == nil:
			pairs = append(pairs, "$("+variable.Name+")", variable.Value)
		case source.FieldRef != nil && source.FieldRef.FieldPath == "metadata.namespace":
			pairs = append(pairs, "$("+variable.Name+")", namespace)
		}
	}
	return strings.NewReplacer(pairs...)
}

// flagValues returns a value for each use of a flag. Without "=", it is the next argument.
func flagValues(args []string, name string) []string {
	var values []string
	for i, arg := range args {
		flag, value, joined := strings.Cut(arg, "=")
		if flag != "--"+name && flag != "-"+name {
			continue
		}
		if !joined && i+1 < len(args) {
			value = args[i+1]
		}
		values = append(values, value)
	}
	return values
}

// Watches reports whether the manager watches a namespace, or may watch it.
func (m *Manager) Watches(namespace string) bool {
	return len(m.Watched) == 0 || slices.Contains(m.Watched, namespace)
}

// Account returns the name of the manager's ServiceAccount.
func (m *Manager) Account() string {
	return cmp.Or(m.Spec.Template.Spec.ServiceAccountName, "default")
}

// Version returns the manager's version, or "" if it is unknown. Managers before 0.3.0 do not
// publish theirs, so the image's tag and the labels of OLM and Helm follow.
func (m *Manager) Version() string {
	var published string
	if m.Lease.Object != nil {
		published = leaderversion.Of(m.Lease.Object)
	}
	_, bundle, _ := strings.Cut(m.Labels[labelOLMOwner], ".v")
	return cmp.Or(semantic(published), ImageVersion(m.Image), semantic(bundle), semantic(m.Labels["app.kubernetes.io/version"]))
}

// ImageVersion returns the version in an image's tag, or "".
func ImageVersion(image string) string {
	name, _, _ := strings.Cut(image, "@")
	return semantic(name[strings.LastIndex(name, ":")+1:])
}

func semantic(text string) string {
	parsed, err := version.ParseSemantic(text)
	if err != nil {
		return ""
	}
	return parsed.String()
}

// LeaseProblem says why the Lease shows that no manager leads. It is empty if one leads, and if
// the Lease is not used or could not be read.
func (m *Manager) LeaseProblem(now time.Time) string {
	switch lease := m.Lease.Object; {
	case !m.ElectsLeader, m.Lease.Gap != "":
		return ""
	case lease == nil:
		return "no manager has created the Lease"
	case leaderversion.Holder(lease) == "", lease.Spec.RenewTime == nil:
		return "no manager holds the Lease"
	case now.Sub(lease.Spec.RenewTime.Time) > leaseAge:
		return fmt.Sprintf("pod %s has not renewed the Lease since %s", leaderversion.Holder(lease), lease.Spec.RenewTime.UTC().Format(time.RFC3339))
	}
	return ""
}
