// SPDX-License-Identifier: Apache-2.0

package backups

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// RevisionLength is the number of hexadecimal digits of Input.Revision.
const RevisionLength = 6

// The names are deterministic, so that a stale cache or a restart creates no Backup twice.
var suffixes = map[v1alpha1.BackupTrigger]*regexp.Regexp{
	v1alpha1.TriggerSchedule:    regexp.MustCompile(`^-[0-9]{8}-[0-9]{4}(-[0-9])?$`),
	v1alpha1.TriggerImageChange: regexp.MustCompile(`^-image-[0-9a-f]{` + strconv.Itoa(RevisionLength) + `}-[0-9]+$`),
}

const dueLayout = "-20060102-1504"

func scheduledName(server string, due time.Time) string {
	return server + due.UTC().Format(dueLayout)
}

// DueTimeOf returns the due time in the name of a scheduled Backup. It returns false for a repeated attempt.
func DueTimeOf(name string) (time.Time, bool) {
	due, err := time.Parse(dueLayout, name[max(0, len(name)-len(dueLayout)):])
	return due, err == nil
}

// attemptPrefix returns the name of a Backup before an image change, without the number of the attempt.
func attemptPrefix(server, revision string) string { return server + "-image-" + revision + "-" }

// TriggerOf returns why the operator created a Backup of a server's world, or "" if a user created it.
// The label alone is not enough, because a user may copy a Backup with its labels.
func TriggerOf(name, server, label string) v1alpha1.BackupTrigger {
	trigger := v1alpha1.BackupTrigger(label)
	suffix, ok := strings.CutPrefix(name, server)
	if pattern := suffixes[trigger]; ok && pattern != nil && pattern.MatchString(suffix) {
		return trigger
	}
	return ""
}
