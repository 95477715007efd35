// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package v1alpha1_test

import (
	"maps"
	"strings"
)

// runRows returns the cases of the rules that Backup and Restore share.
func runRows() map[string]admissionRow {
	const invalidClaim = `: Invalid value: "World": claimName must be the name of a PersistentVolumeClaim: lower case letters, digits, dashes and dots`
	rows := map[string]admissionRow{}
	for _, base := range []string{"backup", "restore"} {
		maps.Copy(rows, map[string]admissionRow{
			base + " name fits a label": {
				base:   base,
				accept: "metadata: {name: " + strings.Repeat("a", 63) + "}",
				reject: "metadata: {name: " + strings.Repeat("a", 64) + "}",
				want:   "<nil>: Invalid value: the name must have at most 63 characters",
			},
			base + " repository claim has a valid name": {
				base:   base,
				accept: "spec: {repository: {secretRef: {name: restic}, claimName: world}}",
				reject: "spec: {repository: {secretRef: {name: restic}, claimName: World}}",
				want:   "spec.repository.claimName" + invalidClaim,
			},
			base + " claim has a valid name": {
				base: base, accept: "spec: {ordinal: null, claimName: world}", reject: "spec: {ordinal: null, claimName: World}",
				want: "spec.claimName" + invalidClaim,
			},
		})
	}
	return rows
}

func backupRows() map[string]admissionRow {
	return map[string]admissionRow{
		"a backup selects one world": {
			base: "backup", accept: "spec: {ordinal: null, claimName: old}", reject: "spec: {claimName: old}",
			want: "spec: Invalid value: set either ordinal or claimName",
		},
		"the name of a kept backup": {
			base: "backup", accept: "spec: {keepAs: Season_1.0}", reject: `spec: {keepAs: "a,b"}`,
			want: `spec.keepAs: Invalid value: "a,b": spec.keepAs in body should match '^[a-zA-Z0-9][a-zA-Z0-9._-]*$'`,
		},
		"backup ordinal is not negative": {
			base: "backup", accept: "spec: {ordinal: 0}", reject: "spec: {ordinal: -1}",
			want: "spec.ordinal: Invalid value: -1: spec.ordinal in body should be greater than or equal to 0",
		},
		"backup ordinal is at most 999": {
			base: "backup", accept: "spec: {ordinal: 999}", reject: "spec: {ordinal: 1000}", want: aboveMaximum("ordinal", 999),
		},
	}
}

func restoreRows() map[string]admissionRow {
	source := func(fields string) string { return "spec: {source: {" + fields + "}}" }
	const byID = "ordinal: null, snapshotID: 0123abcd"
	return map[string]admissionRow{
		"a restore selects one snapshot": {
			base: "restore", accept: source(byID), reject: source("snapshotID: 0123abcd"),
			want: "spec.source: Invalid value: set either snapshotID or ordinal",
		},
		"a snapshot ID needs no namespace": {
			base: "restore", accept: source("namespace: old"), reject: source(byID + ", namespace: old"),
			want: "spec.source: Invalid value: before, group and namespace are only allowed with ordinal",
		},
		"a snapshot ID is hexadecimal": {
			base: "restore", accept: source(byID), reject: source("ordinal: null, snapshotID: yesterday"),
			want: `spec.source.snapshotID: Invalid value: "yesterday": spec.source.snapshotID in body should match '^[0-9a-f]+$'`,
		},
		"restore ordinal is not negative": {
			base: "restore", accept: source("ordinal: 0"), reject: source("ordinal: -1"),
			want: "spec.source.ordinal: Invalid value: -1: spec.source.ordinal in body should be greater than or equal to 0",
		},
		"restore ordinal is at most 999": {
			base: "restore", accept: source("ordinal: 999"), reject: source("ordinal: 1000"), want: aboveMaximum("source.ordinal", 999),
		},
		"a target ordinal is not negative": {
			base: "restore", accept: `spec: {targetOrdinal: 0}`, reject: `spec: {targetOrdinal: -1}`,
			want: "spec.targetOrdinal: Invalid value: -1: spec.targetOrdinal in body should be greater than or equal to 0",
		},
		"a target ordinal is at most 999": {
			base: "restore", accept: `spec: {targetOrdinal: 999}`, reject: `spec: {targetOrdinal: 1000}`, want: aboveMaximum("targetOrdinal", 999),
		},
		"restore size is positive": {
			base: "restore", accept: "spec: {size: 1Mi}", reject: `spec: {size: "0"}`,
			want: `spec.size: Invalid value: "0": size must be greater than zero`,
		},
		"a restore does not fill the default claim of an ordinal": {
			base: "restore", accept: "spec: {claimName: survival-0-restored}", reject: "spec: {claimName: survival-0-data}",
			want: "<nil>: Invalid value: the new claim must not be named like <group>-<ordinal>-data, because a server creates that claim itself; " +
				"set another spec.claimName and name it in the group's storage.existingClaims",
		},
	}
}
