// SPDX-License-Identifier: Apache-2.0

package checks

import (
	"fmt"
	"maps"
	"slices"

	"github.com/operator-framework/api/pkg/manifests"
	olm "github.com/operator-framework/api/pkg/operators/v1alpha1"
)

// UpgradeEdges checks that a catalog lists the bundle, with the bundle's channels, spec.replaces and
// olm.skipRange.
func UpgradeEdges(bundle *manifests.Bundle, catalog *Catalog) []string {
	var problems []string
	channels := slices.Sorted(maps.Keys(catalog.Channels))
	if annotated := slices.Sorted(slices.Values(bundle.Channels)); !slices.Equal(annotated, channels) {
		problems = append(problems, fmt.Sprintf("the bundle has the channels %q, but the catalog has %q", annotated, channels))
	}
	if bundle.DefaultChannel != catalog.DefaultChannel {
		problems = append(problems, fmt.Sprintf("the bundle has the default channel %q, but the catalog has %q", bundle.DefaultChannel, catalog.DefaultChannel))
	}
	if replaced := bundle.CSV.Spec.Replaces; replaced != "" && catalog.Images[replaced] == "" && !isOldest(bundle.Name, catalog) {
		problems = append(problems, fmt.Sprintf("spec.replaces names %s, which is not in the catalog", replaced))
	}
	// A release candidate is in only one of the channels.
	listing := slices.DeleteFunc(channels, func(name string) bool { return catalog.Channels[name][bundle.Name].Name == "" })
	if len(listing) == 0 {
		problems = append(problems, fmt.Sprintf("no channel of the catalog lists %s; use the scorecard image of that version", bundle.Name))
	}
	for _, name := range listing {
		problems = append(problems, checkEntry(bundle.CSV, name, catalog.Channels[name])...)
	}
	return problems
}

// isOldest reports whether only olm.skipRange leads to a bundle, because the catalog has dropped the earlier ones.
func isOldest(name string, catalog *Catalog) bool {
	listed := false
	for _, channel := range catalog.Channels {
		entry, found := channel[name]
		if found && (entry.Replaces != "" || len(entry.Skips) > 0 || entry.SkipRange == "") {
			return false
		}
		listed = listed || found
	}
	return listed
}

// checkEntry compares a CSV with its entry in a channel.
func checkEntry(csv *olm.ClusterServiceVersion, name string, channel Channel) []string {
	var problems []string
	entry := channel[csv.Name]
	if skipRange := csv.Annotations["olm.skipRange"]; skipRange != entry.SkipRange {
		problems = append(problems, fmt.Sprintf("olm.skipRange is %q, but the channel %s has %q", skipRange, name, entry.SkipRange))
	}
	if !hasUpgradeEdge(channel, entry, csv.Spec.Replaces) {
		problems = append(problems, fmt.Sprintf("spec.replaces is %q, but the channel %s has %q", csv.Spec.Replaces, name, entry.Replaces))
	}
	return problems
}

// hasUpgradeEdge reports whether a channel entry replaces or skips the version in its CSV's
// spec.replaces. It also returns true in the two cases where the catalog template creates no such
// edge: the channel lacks that version, or a patch release skips the entry.
func hasUpgradeEdge(channel Channel, entry Entry, replaced string) bool {
	if _, ok := channel[replaced]; replaced != "" && !ok {
		return true
	}
	for _, other := range channel {
		if slices.Contains(other.Skips, entry.Name) {
			return true
		}
	}
	return entry.Replaces == replaced || slices.Contains(entry.Skips, replaced)
}
