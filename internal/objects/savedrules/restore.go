// SPDX-License-Identifier: Apache-2.0

package savedrules

import (
	"encoding/json"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
)

// AnnotationRecovered holds Marks as JSON. A recovery sets it on one rule when all rules exist, and the
// manager takes it into the copy.
const AnnotationRecovered = v1alpha1.GroupName + "/recovered-rules"

// Marks holds, for each origin, the creation time of the newest rule that was recovered from it. If a rule
// of that age is missing, it has been lifted since.
type Marks map[string]int64

func (m Marks) add(other Marks) {
	for origin, created := range other {
		m[origin] = max(m[origin], created)
	}
}

// with returns the marks together with those that the rules carry.
func (m Marks) with(rules []v1alpha1.JoinRule) Marks {
	all := Marks{}
	maps.Copy(all, m)
	for i := range rules {
		var carried Marks
		if text := rules[i].Annotations[AnnotationRecovered]; text != "" && json.Unmarshal([]byte(text), &carried) == nil {
			all.add(carried)
		}
	}
	return all
}

// Target is the Network that gets the rules.
type Target struct {
	// Network may lack a name. Each rule then keeps its own.
	Network types.NamespacedName
	// Rules are the JoinRules that exist.
	Rules []v1alpha1.JoinRule
	Now   time.Time
}

// wanted returns the unexpired rules that keep selects. Lists come before the rules that close the network, so
// that no player on the allowlist is refused meanwhile.
func (t Target) wanted(rules []Rule, keep func(Rule) bool) []v1alpha1.JoinRule {
	var lists, closures []v1alpha1.JoinRule
	for _, rule := range rules {
		switch object := rule.object(t.Network); {
		case !keep(rule), !object.InEffect(t.Now):
		case len(joinrules.Entries(&object.Spec)) > 0:
			lists = append(lists, object)
		default:
			closures = append(closures, object)
		}
	}
	return append(lists, closures...)
}

func (t Target) missing(wanted []v1alpha1.JoinRule) []v1alpha1.JoinRule {
	existing := sets.New[string]()
	for i := range t.Rules {
		existing.Insert(t.Rules[i].Name)
	}
	return slices.DeleteFunc(wanted, func(rule v1alpha1.JoinRule) bool { return existing.Has(rule.Name) })
}

// Inherited returns the rules that a Network lacks, and that commands had made for an earlier one. Other rules
// come back with their manifests, whose tools may refuse an object that already exists.
func (d Document) Inherited(target Target) []v1alpha1.JoinRule {
	return target.missing(target.wanted(d.Rules, func(rule Rule) bool { return rule.Command }))
}

// Recovery is what a snapshot's rules add to a Network.
type Recovery struct {
	Create []v1alpha1.JoinRule
	// Mark is the value of AnnotationRecovered for the rule named MarkOn. Both are empty if there is nothing to record.
	Mark, MarkOn string
}

// Recover plans the recovery of a snapshot's rules. current is the namespace's copy. If it continues the
// snapshot's history, it knows better which rules still apply.
func (d Document) Recover(current Document, target Target) Recovery {
	known := current.Recovered.with(target.Rules)
	wanted := target.wanted(d.Rules, func(rule Rule) bool { return rule.Created > known[d.Origin] })
	if d.Origin == current.Origin || len(wanted) == 0 {
		return Recovery{}
	}
	known.add(d.Recovered)
	for _, rule := range d.Rules {
		known.add(Marks{d.Origin: rule.Created})
	}
	// A map of numbers can always be encoded.
	mark, _ := json.Marshal(known)
	markOn := wanted[len(wanted)-1].Name
	return Recovery{Create: target.missing(wanted), Mark: string(mark), MarkOn: markOn}
}
