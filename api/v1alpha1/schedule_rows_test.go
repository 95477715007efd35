// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package v1alpha1_test

func scheduleRows() map[string]admissionRow {
	const repository = "repository: {secretRef: {name: restic}}"
	backup := func(fields string) string { return "spec: {backup: {" + fields + "}}" }
	warning := func(seconds string) string {
		return "spec: {scheduledRestart: {schedule: '@daily', warningSeconds: " + seconds + "}}"
	}
	rows := map[string]admissionRow{
		"an ephemeral group has no backup policy": {
			base: "ephemeral", accept: "spec: {backup: null}", reject: backup(repository),
			want: "spec: Invalid value: backup is only allowed for type Persistent",
		},
		"a group keeps at least one backup": {
			base: "persistent", accept: backup(repository + ", keep: 1"), reject: backup(repository + ", keep: 0"),
			want: "spec.backup.keep: Invalid value: 0: spec.backup.keep in body should be greater than or equal to 1",
		},
		"a group keeps at most 1000 backups": {
			base: "persistent", accept: backup(repository + ", keep: 1000"), reject: backup(repository + ", keep: 1001"),
			want: aboveMaximum("backup.keep", 1000),
		},
		"the claim of a group's repository has a valid name": {
			base:   "persistent",
			accept: backup("repository: {secretRef: {name: restic}, claimName: backups}"),
			reject: backup("repository: {secretRef: {name: restic}, claimName: Backups}"),
			want: `spec.backup.repository.claimName: Invalid value: "Backups": ` +
				"claimName must be the name of a PersistentVolumeClaim: lower case letters, digits, dashes and dots",
		},
		"warningSeconds is not negative": {
			base: "persistent", accept: warning("0"), reject: warning("-1"),
			want: "spec.scheduledRestart.warningSeconds: Invalid value: -1: spec.scheduledRestart.warningSeconds in body should be greater than or equal to 0",
		},
		"warningSeconds is at most 1800": {
			base: "persistent", accept: warning("1800"), reject: warning("1801"),
			want: aboveMaximum("scheduledRestart.warningSeconds", 1800),
		},
	}
	for _, field := range []string{"keepDaily", "keepWeekly", "keepMonthly"} {
		with := func(count string) string { return backup(repository + ", " + field + ": " + count) }
		rows[field+" is at least 1"] = admissionRow{
			base: "persistent", accept: with("1"), reject: with("0"),
			want: "spec.backup." + field + ": Invalid value: 0: spec.backup." + field + " in body should be greater than or equal to 1",
		}
		rows[field+" is at most 1000"] = admissionRow{base: "persistent", accept: with("1000"), reject: with("1001"), want: aboveMaximum("backup."+field, 1000)}
	}
	return rows
}
