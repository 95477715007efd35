// SPDX-License-Identifier: Apache-2.0

package crashes

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

const (
	// ConfigMap holds the lines of all groups of a namespace. With one fixed name, RBAC can grant it
	// without any other ConfigMap.
	ConfigMap = "spawnery-crashes"
	// maxLines keeps the ConfigMap below the API server's limit of 1 MiB.
	maxLines = 1000
)

// Key returns the key of a crash's line in the ConfigMap. Keys sort by time.
func Key(group string, crash v1alpha1.Crash) string {
	return identity(crash) + "_" + group
}

func identity(crash v1alpha1.Crash) string {
	return crash.Time.UTC().Format("20060102T150405Z") + "_" + crash.Server
}

// Index returns the position of a crash in a list, or -1.
func Index(recent []v1alpha1.Crash, crash v1alpha1.Crash) int {
	return slices.IndexFunc(recent, func(other v1alpha1.Crash) bool { return identity(other) == identity(crash) })
}

// Add returns the latest crashes, newest first. A crash that is already listed can only get a cause.
func Add(recent []v1alpha1.Crash, crash v1alpha1.Crash) []v1alpha1.Crash {
	recent = slices.Clone(recent)
	if i := Index(recent, crash); i >= 0 {
		recent[i].Cause = cmp.Or(crash.Cause, recent[i].Cause)
		recent[i].DownloadOutage = cmp.Or(crash.DownloadOutage, recent[i].DownloadOutage)
		return recent
	}
	recent = append(recent, crash)
	slices.SortFunc(recent, func(a, b v1alpha1.Crash) int { return cmp.Compare(Key("", b), Key("", a)) })
	return recent[:min(len(recent), v1alpha1.MaxRecentCrashes)]
}

// Remove returns the other crashes, or nil if there are none.
func Remove(recent []v1alpha1.Crash, crash v1alpha1.Crash) []v1alpha1.Crash {
	if i := Index(recent, crash); i >= 0 {
		return slices.Concat(recent[:i], recent[i+1:])
	}
	return recent
}

// ExpiredKeys returns the keys to remove from the ConfigMap, given the groups of its namespace. It does
// not depend on their statuses, so an outdated copy of one cannot cost a line.
func ExpiredKeys(lines map[string]string, groups []v1alpha1.ServerGroup) []string {
	room, total := make(map[string]int, len(groups)), 0
	for i := range groups {
		room[groups[i].Name] = v1alpha1.MaxRecentCrashes
	}
	var expired []string
	for _, key := range slices.Backward(slices.Sorted(maps.Keys(lines))) {
		group := key[strings.LastIndex(key, "_")+1:]
		if room[group] == 0 || total == maxLines {
			expired = append(expired, key)
			continue
		}
		room[group]--
		total++
	}
	return expired
}
