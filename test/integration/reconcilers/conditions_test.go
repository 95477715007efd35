// SPDX-License-Identifier: Apache-2.0

package reconcilers

import (
	"reflect"
	"testing"

	. "github.com/onsi/ginkgo/v2"
	"github.com/onsi/ginkgo/v2/types"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
)

// conditionEntry names the entries in a spec's report that each hold a conditionKey.
const conditionEntry = "condition"

// observedConditions holds the conditionKey of every condition that a reconcile of this process has
// left in a status.
var observedConditions = sets.New[string]()

// checkCatalogue compares the conditions that the specs of all processes observed with the catalogue.
func checkCatalogue(t *testing.T, specs types.SpecReports) {
	t.Helper()
	observed, documented := sets.New[string](), sets.New[string]()
	for _, spec := range specs {
		for _, entry := range spec.ReportEntries {
			if entry.Name == conditionEntry {
				observed.Insert(entry.StringRepresentation())
			}
		}
	}
	for _, entry := range catalogue.Conditions() {
		documented.Insert(conditionKey(entry.Kind, entry.Type, entry.Status, entry.Reason))
	}
	for _, key := range sets.List(documented.Difference(observed)) {
		t.Errorf("%s: no spec reaches it; add one to test/integration/reconcilers", key)
	}
	for _, key := range sets.List(observed.Difference(documented)) {
		t.Errorf("%s: it is not in the catalogue; add it to internal/manager/status/catalogue", key)
	}
}

func conditionKey(kind, conditionType string, status metav1.ConditionStatus, reason string) string {
	return kind + " " + conditionType + " " + string(status) + " " + reason
}

// recordConditions adds an object's conditions to the spec's report, unless they were observed before.
func recordConditions(object client.Object) {
	kind := reflect.TypeOf(object).Elem().Name()
	for _, c := range conditionsOf(object) {
		if key := conditionKey(kind, c.Type, c.Status, c.Reason); !observedConditions.Has(key) {
			observedConditions.Insert(key)
			AddReportEntry(conditionEntry, key, ReportEntryVisibilityNever)
		}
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
