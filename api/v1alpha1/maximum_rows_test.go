// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"cmp"
	"fmt"
	"strings"
)

// maxima are the upper bounds of numbers that no other row breaks.
var maxima = []struct {
	base, field string
	most        int64
	spec        string // with %d for the number; empty: the field alone
}{
	{base: "proxygroup", field: "config.maxHeld", most: 10000},
	{base: "proxygroup", field: "config.playerLimit", most: 1_000_000},
	{base: "proxygroup", field: "config.rateLimits.loginBurst", most: 100_000},
	{base: "proxygroup", field: "config.rateLimits.loginsPerSecond", most: 100_000},
	{base: "proxygroup", field: "config.rateLimits.statusBurst", most: 100_000},
	{base: "proxygroup", field: "config.rateLimits.statusPerSecond", most: 100_000},
	{base: "proxygroup", field: "drain.timeoutSeconds", most: 604_800},
	{base: "proxygroup", field: "expose.nodePort.port", most: 65535},
	{base: "proxygroup", field: "replicas", most: 1000},
	{base: "proxygroup", field: "routing.holdSeconds", most: 3600},
	{base: "network", field: "defaults.user.fsGroup", most: 2_147_483_647},
	{base: "network", field: "defaults.user.gid", most: 2_147_483_647},
	{base: "network", field: "defaults.user.uid", most: 2_147_483_647},
	{base: "network", field: "networkPolicyEgress[0].ports[0].port", most: 65535, spec: "{networkPolicy: Strict, networkPolicyEgress: [{cidr: 10.0.0.0/8, ports: [{port: %d}]}]}"},
	{base: "server", field: "ordinal", most: 999},
	{base: "boost", field: "replicas", most: 1000},
	{base: "ephemeral", field: "drain.timeoutSeconds", most: 604_800},
	{base: "ephemeral", field: "failedRetentionSeconds", most: 604_800},
	{base: "ephemeral", field: "maxPlayers", most: 100_000},
	{base: "ephemeral", field: "ports[0].port", most: 65535, spec: "{ports: [{name: a, port: %d}]}"},
	{base: "persistent", field: "replicas", most: 1000},
	{base: "ephemeral", field: "scaling.maxReplicas", most: 1000},
	{base: "ephemeral", field: "scaling.scaleDownStabilizationSeconds", most: 604_800},
	{base: "ephemeral", field: "scaling.spareSlots", most: 1_000_000},
	{base: "ephemeral", field: "server.port", most: 65535},
	{base: "ephemeral", field: "server.user.fsGroup", most: 2_147_483_647},
	{base: "ephemeral", field: "server.user.gid", most: 2_147_483_647},
	{base: "ephemeral", field: "server.user.uid", most: 2_147_483_647},
	{base: "ephemeral", field: "startupDeadlineSeconds", most: 604_800},
	{base: "ephemeral", field: "terminationGracePeriodSeconds", most: 604_800},
	{base: "ephemeral", field: "update.maxStaleSeconds", most: 604_800},
	{base: "ephemeral", field: "update.maxUnavailable", most: 1000},
}

// maximumRows accept each bound and refuse one more.
func maximumRows() map[string]admissionRow {
	rows := map[string]admissionRow{
		// Beyond these bounds a second rule cannot be kept.
		"playableSlots has a bound": {
			base:   "ephemeral",
			accept: `spec: {maxPlayers: 100000, playableSlots: 100000}`,
			reject: `spec: {maxPlayers: 100000, playableSlots: 100001}`,
			want:   aboveMaximum("playableSlots", 100_000) + "\nspec: Invalid value: playableSlots must not exceed maxPlayers",
		},
		"minReplicas has a bound": {
			base:   "ephemeral",
			accept: `spec: {scaling: {maxReplicas: 1000, minReplicas: 1000}}`,
			reject: `spec: {scaling: {maxReplicas: 1000, minReplicas: 1001}}`,
			want:   aboveMaximum("scaling.minReplicas", 1000) + "\nspec.scaling: Invalid value: minReplicas must not exceed maxReplicas",
		},
		"minAvailable has a bound": {
			base:   "ephemeral",
			accept: `spec: {scaling: {maxReplicas: 1000}, update: {minAvailable: 999}}`,
			reject: `spec: {scaling: {maxReplicas: 1000}, update: {minAvailable: 1001}}`,
			want:   aboveMaximum("update.minAvailable", 1000) + "\nspec: Invalid value: update.minAvailable must be less than scaling.maxReplicas",
		},
	}
	for _, m := range maxima {
		path := strings.Split(m.field, ".")
		spec := "spec: " + cmp.Or(m.spec, "{"+strings.Join(path, ": {")+": %d"+strings.Repeat("}", len(path)))
		rows[fmt.Sprintf("%s of %s is at most %d", m.field, m.base, m.most)] = admissionRow{
			base: m.base, accept: fmt.Sprintf(spec, m.most), reject: fmt.Sprintf(spec, m.most+1),
			want: aboveMaximum(m.field, m.most),
		}
	}
	return rows
}

func aboveMaximum(field string, most int64) string {
	return fmt.Sprintf("spec.%s: Invalid value: %d: spec.%[1]s in body should be less than or equal to %[3]d", field, most+1, most)
}
