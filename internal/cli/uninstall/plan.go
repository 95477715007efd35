// SPDX-License-Identifier: Apache-2.0

package uninstall

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/installation"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// plan says what is deleted and what stays.
type plan struct {
	// networks are deleted while the manager runs, and the operator's objects after it has stopped.
	networks, operator []object
	stays, next        []string
	hasManager         bool
}

// Summary is a plan as it is printed.
type Summary struct {
	Networks []string `json:"networks,omitempty"`
	Operator []string `json:"operator,omitempty"`
	Stays    []string `json:"stays"`
	// Next holds the steps that are left to the user.
	Next []string `json:"next,omitempty"`

	hasManager bool
}

// decide makes the plan, or says why the removal must not start.
func decide(s *survey) (plan, error) {
	if err := checkManager(s); err != nil {
		return plan{}, err
	}
	if err := checkNetworks(s); err != nil {
		return plan{}, err
	}
	p := plan{networks: s.networks, stays: describeAll(s.kept), hasManager: s.manager != nil}
	p.addOperator(s)
	if s.sharedWith != "" {
		p.stays = append(p.stays, "the CRDs, the ClusterRoles and the admission policy, because "+s.sharedWith)
	}
	if len(s.unseen) > 0 {
		p.stays = append(p.stays, "objects that you are not allowed to read, of the following kinds: "+strings.Join(s.unseen, ", "))
	}
	p.stays = append(p.stays, "every namespace, including "+s.namespace+", and every other claim, Secret and ConfigMap")
	return p, nil
}

func checkManager(s *survey) error {
	if s.manager != nil && s.manager.WatchedUnknown {
		return errUnknownNamespaces
	}
	for _, o := range s.networks {
		for _, other := range s.Watching(o.Namespace) {
			if other != s.manager {
				return fmt.Errorf("the manager in namespace %s also watches namespace %s; first change --watch-namespaces so that only one manager watches each namespace", other.Namespace, o.Namespace)
			}
		}
	}
	needed := len(ofKind(s.networks, "Server")) > 0 || s.manager == nil && len(s.networks) > 0
	if problem := managerProblem(s.Installation, s.manager); needed && problem != "" {
		return fmt.Errorf("no manager runs (%s), and only a manager drains servers; nothing was deleted. "+
			`To find out how to start the manager, run kubectl spawnery doctor. To skip the drain, see "If the operator was removed first" in the manual`, problem)
	}
	return nil
}

func checkNetworks(s *survey) error {
	var problems []string
	for _, o := range s.networks {
		// The labels of a pod may come from the user's spec.
		if owner := installation.OwnerOf(o); owner.Tool != "" && o.DeletionTimestamp == nil && !isWorkload(o) {
			problems = append(problems, fmt.Sprintf("%s belongs to %s: %s", describe(o), owner.Name, owner.Removal))
		} else if s.protected[o.UID] {
			problems = append(problems, "you are not allowed to delete "+describe(o))
		}
	}
	if len(problems) > 0 {
		return fmt.Errorf("nothing was deleted; resolve these problems first, while the manager still runs:\n  %s", strings.Join(problems, "\n  "))
	}
	return nil
}

// addOperator deletes nothing of the operator while its manager stays.
func (p *plan) addOperator(s *survey) {
	if s.manager != nil && !p.mayDelete(s, deploymentOf(s.manager)) {
		p.stays = append(p.stays, "the rest of the operator, until the manager's Deployment is deleted")
		p.next = append(p.next, "kubectl spawnery uninstall -n "+s.namespace+" (again, to remove what remains)")
		return
	}
	// The Deployment comes last, so that a repeated command still knows the watched namespaces.
	p.operator = where(slices.Concat(s.shared, s.own), func(o object) bool { return p.mayDelete(s, o) })
}

// mayDelete reports whether the command deletes one of the operator's objects, and otherwise notes why not.
func (p *plan) mayDelete(s *survey, o object) bool {
	owner := installation.OwnerOf(o)
	leftBehind := s.manager == nil &&
		(owner.Tool == installation.OLM || owner.Tool == installation.Helm && o.Annotations["helm.sh/resource-policy"] == "keep")
	switch {
	case owner.Tool != "" && !leftBehind:
		p.stays = append(p.stays, describe(o)+", which belongs to "+owner.Name)
		if !slices.Contains(p.next, owner.Removal) {
			p.next = append(p.next, owner.Removal)
		}
	case s.protected[o.UID]:
		p.stays = append(p.stays, describe(o)+", which you are not allowed to delete")
	default:
		return true
	}
	return false
}

func (p *plan) summary() Summary {
	networks := describeAll(where(p.networks, func(o object) bool { return !isWorkload(o) }))
	if servers, pods := len(ofKind(p.networks, "Server")), len(ofKind(p.networks, "Pod")); servers+pods > 0 {
		networks = append(networks, fmt.Sprintf("their Servers (%d) and pods (%d)", servers, pods))
	}
	return Summary{Networks: networks, Operator: describeAll(p.operator), Stays: p.stays, Next: p.next, hasManager: p.hasManager}
}

func (s Summary) text() string {
	operator, nothing := "Deletes:", "There is nothing to delete.\n"
	if s.hasManager {
		operator, nothing = "Stops the manager and deletes:", "The operator is still installed, but this command cannot delete it.\n"
	}
	text := section("Drains and deletes the following, which disconnects all players:", s.Networks) + section(operator, s.Operator)
	return cmp.Or(text, nothing) + section("Stays:", s.Stays) + section("Left for you to do afterwards:", s.Next)
}

func section(title string, lines []string) string {
	if len(lines) == 0 {
		return ""
	}
	var text strings.Builder
	text.WriteString(title + "\n")
	for _, line := range lines {
		text.WriteString("  " + terminal.Clean(line) + "\n")
	}
	return text.String()
}
