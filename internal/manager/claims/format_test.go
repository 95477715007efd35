// SPDX-License-Identifier: Apache-2.0

package claims_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
)

func withUnusedCondition(status corev1.ConditionStatus, since time.Duration) func(*corev1.PersistentVolumeClaim) {
	return func(c *corev1.PersistentVolumeClaim) {
		c.Status.Conditions = []corev1.PersistentVolumeClaimCondition{
			{Type: corev1.PersistentVolumeClaimUnused, Status: status, LastTransitionTime: ago(since)},
		}
	}
}

// sampleInventory returns an inventory with a claim in every state.
func sampleInventory() claims.Inventory {
	return claims.Classify(claims.Input{
		Claims: []corev1.PersistentVolumeClaim{
			claim("survival-0-data", withUnusedCondition(corev1.ConditionFalse, time.Hour)),
			claim("survival-1-data"),
			claim("survival-2-data", withUnusedCondition(corev1.ConditionTrue, 26*time.Hour)),
			claim("survival-3-data", withUnusedCondition(corev1.ConditionFalse, time.Minute)),
			claim("creative-0-data", func(c *corev1.PersistentVolumeClaim) { c.Status.Capacity = nil }),
			claim("survival-4-data", deleted),
			claim("backup"),
		},
		Servers: []v1alpha1.Server{server("survival", 0)},
		Groups: []v1alpha1.ServerGroup{
			group("survival", 2, condition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, "6 attempts in a row failed")),
			group("skyblock", 1),
		},
	})
}

func expectText(t *testing.T, want, got string) {
	t.Helper()
	if diff := cmp.Diff(strings.TrimPrefix(want, "\n"), got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestTextHasTableForEachState(t *testing.T) {
	inventory := sampleInventory()
	expectText(t, `
NAMESPACE   CLAIM             GROUP      SIZE        AGE   LAST USED   WHY
minecraft   creative-0-data   creative   10Gi/-      2d    not known   there is no ServerGroup creative
minecraft   survival-2-data   survival   10Gi/12Gi   2d    26h ago     ServerGroup survival has replicas 2
minecraft   survival-3-data   survival   10Gi/12Gi   2d    in use      ServerGroup survival has replicas 2

Deleting a claim deletes its world. This cannot be undone.
The operator never deletes claims. Use --commands to print the delete commands.

Required by their groups and waiting for a server (not orphans):
NAMESPACE   SERVER       CLAIM             REASON   WHY
minecraft   skyblock-0   none yet          Due      not created yet, and the group does not report why; check that the operator is running
minecraft   survival-1   survival-1-data   GaveUp   6 attempts in a row failed

Being deleted:
NAMESPACE   CLAIM             GROUP      SIZE        AGE   LAST USED   WHY
minecraft   survival-4-data   survival   10Gi/12Gi   2d    not known   the claim was deleted and remains until no pod uses it

Labelled spawnery.cloud/managed-by=spawnery-operator, but not named like a world's claim:
NAMESPACE   CLAIM    GROUP   SIZE        AGE   LAST USED   WHY
minecraft   backup   -       10Gi/12Gi   2d    not known   no server mounts a claim of this name
`, inventory.Text("namespace minecraft", now))
}

func TestOutputWithoutOrphans(t *testing.T) {
	none := claims.Classify(claims.Input{Claims: []corev1.PersistentVolumeClaim{claim("a-0-data")}, Servers: []v1alpha1.Server{server("a", 0)}})
	expectText(t, "no orphans in namespace minecraft\n", none.Text("namespace minecraft", now))
	expectText(t, "# no orphans in any namespace\n", none.Commands("any namespace", now))
}

func TestCommandsSkipOrphansInUse(t *testing.T) {
	inventory := sampleInventory()
	expectText(t, `
# Deleting a claim deletes its world. This cannot be undone.

# creative-0-data: there is no ServerGroup creative; 10Gi/-, 2d old, last used: not known
kubectl delete pvc creative-0-data -n minecraft

# survival-2-data: ServerGroup survival has replicas 2; 10Gi/12Gi, 2d old, last used: 26h ago
kubectl delete pvc survival-2-data -n minecraft

# survival-3-data: ServerGroup survival has replicas 2; 10Gi/12Gi, 2d old, last used: in use
# A pod uses this claim. Find that pod before you delete the claim.
`, inventory.Commands("namespace minecraft", now))
}

func TestListingJSONHasNoNullLists(t *testing.T) {
	empty := claims.Inventory{}
	content, err := json.Marshal(empty.Listing())
	if err != nil {
		t.Fatal(err)
	}
	expectText(t, `{"orphans":[],"waiting":[],"beingDeleted":[],"unrelated":[]}`, string(content))

	inventory := sampleInventory()
	listing := inventory.Listing()
	content, err = json.Marshal(listing.Orphans[1])
	if err != nil {
		t.Fatal(err)
	}
	expectText(t, `{"namespace":"minecraft","claim":"survival-2-data","group":"survival","ordinal":2,"state":"Orphaned",`+
		`"why":"ServerGroup survival has replicas 2","requested":"10Gi","capacity":"12Gi","created":"2026-11-28T12:00:00Z",`+
		`"use":{"state":"Unused","since":"2026-11-29T10:00:00Z"}}`, string(content))
	content, err = json.Marshal(listing.Waiting[1])
	if err != nil {
		t.Fatal(err)
	}
	expectText(t, `{"namespace":"minecraft","group":"survival","ordinal":1,"claim":"survival-1-data","reason":"GaveUp","why":"6 attempts in a row failed"}`, string(content))
	if len(listing.BeingDeleted) != 1 || len(listing.Unrelated) != 1 || len(listing.Orphans) != 3 {
		t.Errorf("listing = %+v, want 1 claim being deleted, 1 unrelated claim and 3 orphans", listing)
	}
}

func TestDeletionOfAClaimThatMayHaveLostItsEntryIsAComment(t *testing.T) {
	inventory := claims.Classify(claims.Input{
		Claims: []corev1.PersistentVolumeClaim{claim("imported", worldOf("survival"))}, Groups: []v1alpha1.ServerGroup{group("survival", 1)},
	})
	if got := inventory.Commands("", now); !strings.Contains(got, "\n# kubectl delete pvc imported ") {
		t.Errorf("the commands are:\n%s", got)
	}
}
