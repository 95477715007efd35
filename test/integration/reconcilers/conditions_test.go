// SPDX-License-Identifier: Apache-2.0

package reconcilers

import (
	"reflect"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
)

// This check needs the conditions from all other specs. Ginkgo shuffles top-level Describes, and
// the negative priority makes this one run last.
var _ = Describe("The conditions catalogue", Label("conditions"), SpecPriority(-1), func() {
	It("lists exactly the conditions that the other specs observed", func() {
		if specsAreFiltered() {
			Skip("this check needs a run of all specs")
		}
		documented := sets.New[string]()
		for _, entry := range catalogue.Conditions() {
			documented.Insert(conditionKey(entry.Kind, entry.Type, entry.Status, entry.Reason))
		}
		var problems []string
		for _, key := range sets.List(documented.Difference(observedConditions)) {
			problems = append(problems, key+": no spec reaches it; add one to test/integration/reconcilers")
		}
		for _, key := range sets.List(observedConditions.Difference(documented)) {
			problems = append(problems, key+": it is not in the catalogue; add it to internal/manager/status/catalogue")
		}
		Expect(problems).To(BeEmpty())
	})
})

// observedConditions holds the conditionKey of every condition that any spec's reconcile left in a
// status.
var observedConditions = sets.New[string]()

func conditionKey(kind, conditionType string, status metav1.ConditionStatus, reason string) string {
	return kind + " " + conditionType + " " + string(status) + " " + reason
}

// recordConditions adds an object's conditions to observedConditions.
func recordConditions(object client.Object) {
	kind := reflect.TypeOf(object).Elem().Name()
	for _, c := range conditionsOf(object) {
		observedConditions.Insert(conditionKey(kind, c.Type, c.Status, c.Reason))
	}
}

func conditionsOf(object client.Object) []metav1.Condition {
	switch object := object.(type) {
	case *v1alpha1.Network:
		return object.Status.Conditions
	case *v1alpha1.ProxyGroup:
		return object.Status.Conditions
	case *v1alpha1.ServerGroup:
		return object.Status.Conditions
	case *v1alpha1.ExternalServer:
		return object.Status.Conditions
	case *v1alpha1.Backup:
		return object.Status.Conditions
	case *v1alpha1.Restore:
		return object.Status.Conditions
	case *v1alpha1.Server:
		return object.Status.Conditions
	}
	return nil
}

// specsAreFiltered reports whether a command-line flag selects a subset of the specs.
func specsAreFiltered() bool {
	config, _ := GinkgoConfiguration()
	patterns := len(config.FocusStrings) + len(config.SkipStrings) + len(config.FocusFiles) + len(config.SkipFiles)
	return patterns > 0 || config.LabelFilter != ""
}
