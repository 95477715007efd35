// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// nextStep is the change of a group that starts a server on a restored claim.
type nextStep struct {
	// name is the name of the group. The group is nil if it does not exist.
	name  string
	group *v1alpha1.ServerGroup
	// ordinal is nil if it is unknown.
	ordinal *int32
	claim   string
	// title is that of a private world.
	title string
	// software is what last ran the restored world.
	software v1alpha1.WorldSoftware
	// command turns arguments into a kubectl command line.
	command func(arguments string) string
}

func (n nextStep) text() string {
	switch way := findWayBack(n.group, n.software); {
	case n.group == nil && n.software.Image+n.software.Version != "":
		return "The world last ran with " + describeSoftware(serverspec.Software(n.software)) + ".\n" + n.claimOnly()
	case way == nil:
		return n.claimOnly()
	case n.user() != nil:
		return way.notice() + n.claimOnly() + "If the server has already started on the restored claim, the world may have been converted.\n" +
			"In that case, rolling back requires another restore.\n"
	case n.ordinal == nil || n.lacksTitle():
		return way.notice() + n.claimOnly() + "\nTo roll back the server software for the whole group, change this in the same edit:\n\n" + way.manifest(nil)
	case way.hasOtherWorlds(*n.ordinal):
		return way.notice() + otherWorldsWarning + " Restore them all, and add their entries to this one edit:\n\n" + way.manifest(n.entries()) +
			"\nTo keep the group's current software instead, follow the steps below.\n" + n.claimOnly()
	default:
		return way.notice() + "To use the new claim and roll back the server software, make this one edit in the group's manifest.\n" +
			"To keep the group's software, change only existingClaims.\n\n" + way.edit(n.entries(), n.command) + n.outcome()
	}
}

const otherWorldsWarning = "A rollback changes the software of all worlds of the group, and an older version can damage\nworlds that a newer version has opened."

func (n nextStep) lacksTitle() bool {
	return n.title == "" && n.group != nil && n.group.HasPrivateWorlds()
}

// claimOnly returns the change that leaves the software as it is.
func (n nextStep) claimOnly() string {
	if ordinal := n.user(); ordinal != nil {
		return fmt.Sprintf("ServerGroup %s already gives the claim to %s.\n", n.name, naming.PersistentServerName(n.name, *ordinal))
	}
	if n.lacksTitle() {
		return "The restored claim has no world title, so no private world can use it. To use the snapshot for a player's private world,\n" +
			"restore it again with --title.\n"
	}
	if n.ordinal == nil {
		return n.withoutOrdinal()
	}
	server, entries := naming.PersistentServerName(n.name, *n.ordinal), n.entries()
	text := fmt.Sprintf("No server uses the claim yet. To start %s on it, put this into the manifest of ServerGroup %s:\n\n%s\n",
		server, n.name, render(entries))
	if n.group == nil {
		return text + "Add the entries of the group's other worlds before you apply the manifest.\n"
	}
	patch := fmt.Sprintf("patch servergroup %s --type merge -p %s", n.name,
		quoteJSON(map[string]any{"spec": map[string]any{"storage": map[string]any{"existingClaims": entries}}}))
	text += fmt.Sprintf("If no GitOps tool, such as Flux, manages the group, you can use the command below. Edit the manifest too,\n"+
		"because the server would use claim %s if the group were recreated without the entry.\n\n%s\n\n", naming.DataClaimName(server), n.command(patch))
	return text + n.outcome()
}

// outcome says when the server starts on the claim.
func (n nextStep) outcome() string {
	server := naming.PersistentServerName(n.name, *n.ordinal)
	if *n.ordinal >= ptr.Deref(n.group.Spec.Replicas, 0) {
		return fmt.Sprintf("%s starts when replicas is at least %d.\n", server, *n.ordinal+1)
	}
	if n.title != "" && !hasClaim(claims.WorldStatus(n.group, *n.ordinal)) || claims.WorldStatus(n.group, *n.ordinal).State == v1alpha1.WorldUnassigned {
		return server + " uses the new claim the next time a player visits the world.\n"
	}
	old := claims.MountOf(n.group, *n.ordinal).Claim
	return fmt.Sprintf("%s %s. Its claim %s is kept, so you can undo the change.\n", server, n.effect(), old)
}

// user returns the ordinal to which the group's spec gives the claim, or nil.
func (n nextStep) user() *int32 {
	for _, entry := range n.current() {
		if entry.Name == n.claim && entry.SubPath == "" {
			return entry.Ordinal
		}
	}
	if n.group != nil && n.ordinal != nil {
		if mount := claims.MountOf(n.group, *n.ordinal); !mount.Existing && mount.Claim == n.claim {
			return n.ordinal
		}
	}
	return nil
}

func (n nextStep) withoutOrdinal() string {
	entry := fmt.Sprintf("%s    - {ordinal: ORDINAL, name: %q}\n", listStart, n.claim)
	if n.title != "" {
		return fmt.Sprintf("The claim holds the private world %s, which has no valid WorldAssignment. Create a WorldAssignment with\n"+
			"the world's title and an unused ordinal. Then add the entry below to the manifest of ServerGroup %s,\n"+
			"and replace ORDINAL with the ordinal that you chose.\n\n%s", n.title, n.name, entry)
	}
	return fmt.Sprintf("No server uses the claim yet. Add this entry to the manifest of ServerGroup %s, in place of any other\n"+
		"entry of that ordinal. Replace ORDINAL with the number of the server that gets the world.\n\n%s", n.name, entry)
}

// effect says what the change does to a world below spec.replicas.
func (n nextStep) effect() string {
	switch world := (cluster.World{Group: n.group, Ordinal: *n.ordinal}); {
	case world.IsStopped():
		return "is stopped, and uses the new claim after " + n.command("spawnery start "+world.Name())
	case world.IsAtRest():
		return "is asleep, and uses the new claim when it wakes"
	}
	return "is then drained and restarted"
}

func (n nextStep) current() []v1alpha1.ExistingClaim {
	if n.group == nil {
		return nil
	}
	return n.group.Spec.Storage.ExistingClaims
}

// entries returns the whole new list, because a manifest and a merge patch both replace it.
func (n nextStep) entries() []v1alpha1.ExistingClaim {
	entries := []v1alpha1.ExistingClaim{{Ordinal: n.ordinal, Name: n.claim}}
	for _, entry := range n.current() {
		if !ptr.Equal(entry.Ordinal, n.ordinal) {
			entries = append(entries, entry)
		}
	}
	slices.SortFunc(entries, func(a, b v1alpha1.ExistingClaim) int { return cmp.Compare(*a.Ordinal, *b.Ordinal) })
	return entries
}

const listStart = "spec:\n  storage:\n    existingClaims:\n"

// render quotes the names, because YAML would read a name such as 2026 as a number.
func render(entries []v1alpha1.ExistingClaim) string {
	var text strings.Builder
	text.WriteString(listStart)
	for _, entry := range entries {
		fmt.Fprintf(&text, "    - {ordinal: %d, name: %q", *entry.Ordinal, entry.Name)
		if entry.SubPath != "" {
			fmt.Fprintf(&text, ", subPath: %q", entry.SubPath)
		}
		text.WriteString("}\n")
	}
	return text.String()
}
