// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/spawnery/spawnery-operator/internal/base/table"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// deleteWarning is the warning that is printed with a list of orphans.
const deleteWarning = "Deleting a claim deletes its world. This cannot be undone."

// Listing is the machine-readable form of an inventory. Its lists are never null.
type Listing struct {
	Orphans []Claim          `json:"orphans"`
	Waiting []WaitingOrdinal `json:"waiting"`
	// BeingDeleted and Unrelated list the claims that have the state of the same name.
	BeingDeleted []Claim `json:"beingDeleted"`
	Unrelated    []Claim `json:"unrelated"`
}

// Listing returns the inventory without the claims in the state InService.
func (i *Inventory) Listing() Listing {
	return Listing{
		Orphans:      append([]Claim{}, i.InState(Orphaned)...),
		Waiting:      append([]WaitingOrdinal{}, i.Waiting...),
		BeingDeleted: append([]Claim{}, i.InState(BeingDeleted)...),
		Unrelated:    append([]Claim{}, i.InState(Unrelated)...),
	}
}

// Text formats the inventory as tables. The scope names what was listed, for example "namespace
// minecraft".
func (i *Inventory) Text(scope string, now time.Time) string {
	var text strings.Builder
	if orphans := i.InState(Orphaned); len(orphans) > 0 {
		text.WriteString(claimTable(orphans, now))
		fmt.Fprintf(&text, "\n%s\nThe operator never deletes claims. Use --commands to print the delete commands.\n", deleteWarning)
	} else {
		fmt.Fprintf(&text, "no orphans in %s\n", scope)
	}
	if len(i.Waiting) > 0 {
		text.WriteString("\nRequired by their groups and waiting for a server (not orphans):\n")
		text.WriteString(waitTable(i.Waiting))
	}
	if deleting := i.InState(BeingDeleted); len(deleting) > 0 {
		text.WriteString("\nBeing deleted:\n" + claimTable(deleting, now))
	}
	if unrelated := i.InState(Unrelated); len(unrelated) > 0 {
		fmt.Fprintf(&text, "\nLabelled %s=%s, but not named like a world's claim:\n%s", naming.LabelManagedBy, naming.ManagedBy, claimTable(unrelated, now))
	}
	return text.String()
}

// Commands returns a kubectl command to delete each orphaned claim, except claims that a pod uses.
func (i *Inventory) Commands(scope string, now time.Time) string {
	orphans := i.InState(Orphaned)
	if len(orphans) == 0 {
		return fmt.Sprintf("# no orphans in %s\n", scope)
	}
	var text strings.Builder
	fmt.Fprintf(&text, "# %s\n", deleteWarning)
	for _, claim := range orphans {
		fmt.Fprintf(&text, "\n# %s: %s; %s, %s old, last used: %s\n",
			claim.Name, claim.Message, claim.size(), claim.age(now), claim.Usage.text(now))
		if claim.Usage.State == InUse {
			text.WriteString("# A pod uses this claim. Find that pod before you delete the claim.\n")
			continue
		}
		if claim.Ordinal < 0 {
			text.WriteString("# This claim may hold a world whose entry in storage.existingClaims was lost. If you are sure that the world is not needed, run:\n# ")
		}
		fmt.Fprintf(&text, "kubectl delete pvc %s -n %s\n", claim.Name, claim.Namespace)
	}
	return text.String()
}

func claimTable(claims []Claim, now time.Time) string {
	rows := [][]string{{"NAMESPACE", "CLAIM", "GROUP", "SIZE", "AGE", "LAST USED", "WHY"}}
	for _, claim := range claims {
		rows = append(rows, []string{
			claim.Namespace, claim.Name, cmp.Or(claim.Group, "-"), claim.size(), claim.age(now), claim.Usage.text(now), claim.Message,
		})
	}
	return table.Left(rows)
}

func waitTable(waits []WaitingOrdinal) string {
	rows := [][]string{{"NAMESPACE", "SERVER", "CLAIM", "REASON", "WHY"}}
	for _, wait := range waits {
		server := naming.PersistentServerName(wait.Group, wait.Ordinal.Ordinal)
		rows = append(rows, []string{wait.Namespace, server, cmp.Or(wait.Claim, "none yet"), string(wait.Reason), wait.Message})
	}
	return table.Left(rows)
}

// size formats the requested and the provisioned size.
func (c *Claim) size() string {
	if c.Capacity.IsZero() {
		return c.Requested.String() + "/-"
	}
	return c.Requested.String() + "/" + c.Capacity.String()
}

func (c *Claim) age(now time.Time) string { return duration.HumanDuration(now.Sub(c.Created.Time)) }

func (u Usage) text(now time.Time) string {
	switch u.State {
	case InUse:
		return "in use"
	case Unused:
		return duration.HumanDuration(now.Sub(u.Since.Time)) + " ago"
	case UsageUnknown:
	}
	return "not known"
}
