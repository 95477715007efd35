// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package v1alpha1_test

import (
	"cmp"
	"fmt"
	"strings"
)

// maxima lists the numeric upper bounds that no other test case covers.
var maxima = []struct {
	base, field string
	limit       int64
	spec        string // spec is a template with %d for the number. If empty, only the field is set.
}{
	{base: "proxygroup", field: "config.maxHeld", limit: 10000},
	{base: "proxygroup", field: "config.playerLimit", limit: 1_000_000},
	{base: "proxygroup", field: "config.rateLimits.loginBurst", limit: 100_000},
	{base: "proxygroup", field: "config.rateLimits.loginsPerSecond", limit: 100_000},
	{base: "proxygroup", field: "config.rateLimits.statusBurst", limit: 100_000},
	{base: "proxygroup", field: "config.rateLimits.statusPerSecond", limit: 100_000},
	{base: "proxygroup", field: "drain.timeoutSeconds", limit: 604_800},
	{base: "proxygroup", field: "expose.nodePort.port", limit: 65535},
	{base: "proxygroup", field: "replicas", limit: 1000},
	{base: "proxygroup", field: "routing.holdSeconds", limit: 3600},
	{base: "proxygroup", field: "scaling.maxReplicas", limit: 1000, spec: "{scaling: {playersPerProxy: 1, maxReplicas: %d}}"},
	{base: "proxygroup", field: "scaling.playersPerProxy", limit: 1_000_000, spec: "{scaling: {maxReplicas: 1, playersPerProxy: %d}}"},
	{base: "proxygroup", field: "scaling.scaleDownStabilizationSeconds", limit: 86400, spec: "{scaling: {maxReplicas: 1, playersPerProxy: 1, scaleDownStabilizationSeconds: %d}}"},
	{base: "proxygroup", field: "update.minReadySeconds", limit: 3600},
	{base: "network", field: "defaults.user.fsGroup", limit: 2_147_483_647},
	{base: "network", field: "defaults.user.gid", limit: 2_147_483_647},
	{base: "network", field: "defaults.user.uid", limit: 2_147_483_647},
	{base: "network", field: "networkPolicyEgress[0].ports[0].port", limit: 65535, spec: "{networkPolicy: Strict, networkPolicyEgress: [{cidr: 10.0.0.0/8, ports: [{port: %d}]}]}"},
	{base: "server", field: "ordinal", limit: 999},
	{base: "boost", field: "replicas", limit: 1000},
	{base: "ephemeral", field: "drain.timeoutSeconds", limit: 604_800},
	{base: "ephemeral", field: "failedRetentionSeconds", limit: 604_800},
	{base: "ephemeral", field: "maxPlayers", limit: 100_000},
	{base: "ephemeral", field: "ports[0].port", limit: 65535, spec: "{ports: [{name: a, port: %d}]}"},
	{base: "persistent", field: "replicas", limit: 1000},
	{base: "ephemeral", field: "scaling.maxReplicas", limit: 1000},
	{base: "ephemeral", field: "scaling.scaleDownStabilizationSeconds", limit: 604_800},
	{base: "ephemeral", field: "scaling.spareSlots", limit: 1_000_000},
	{base: "ephemeral", field: "server.port", limit: 65535},
	{base: "ephemeral", field: "server.user.fsGroup", limit: 2_147_483_647},
	{base: "ephemeral", field: "server.user.gid", limit: 2_147_483_647},
	{base: "ephemeral", field: "server.user.uid", limit: 2_147_483_647},
	{base: "ephemeral", field: "slowRetrySeconds", limit: 604_800},
	{base: "ephemeral", field: "startupDeadlineSeconds", limit: 604_800},
	{base: "ephemeral", field: "terminationGracePeriodSeconds", limit: 604_800},
	{base: "ephemeral", field: "update.maxStaleSeconds", limit: 604_800},
	{base: "ephemeral", field: "update.maxUnavailable", limit: 1000},
}

// maximumRows returns test cases that accept each maximum and reject the next number.
func maximumRows() map[string]admissionRow {
	rows := map[string]admissionRow{
		// These cases are written out, because a value above their maximum always violates a second
		// rule too.
		"playableSlots is at most 100000": {
			base:   "ephemeral",
			accept: `spec: {maxPlayers: 100000, playableSlots: 100000}`,
			reject: `spec: {maxPlayers: 100000, playableSlots: 100001}`,
			want:   aboveMaximum("playableSlots", 100_000) + "\nspec: Invalid value: playableSlots must not exceed maxPlayers",
		},
		"minReplicas is at most 1000": {
			base:   "ephemeral",
			accept: `spec: {scaling: {maxReplicas: 1000, minReplicas: 1000}}`,
			reject: `spec: {scaling: {maxReplicas: 1000, minReplicas: 1001}}`,
			want:   aboveMaximum("scaling.minReplicas", 1000) + "\nspec.scaling: Invalid value: minReplicas must not exceed maxReplicas",
		},
		"minReplicas of proxies is at most 1000": {
			base:   "proxygroup",
			accept: `spec: {scaling: {playersPerProxy: 1, maxReplicas: 1000, minReplicas: 1000}}`,
			reject: `spec: {scaling: {playersPerProxy: 1, maxReplicas: 1000, minReplicas: 1001}}`,
			want:   aboveMaximum("scaling.minReplicas", 1000) + "\nspec.scaling: Invalid value: minReplicas must not exceed maxReplicas",
		},
		"a ServerGroup's minReadySeconds is at most a day": {
			base:   "ephemeral",
			accept: `spec: {update: {minReadySeconds: 86400}}`,
			reject: `spec: {update: {minReadySeconds: 86401}}`,
			want:   aboveMaximum("update.minReadySeconds", 86400),
		},
		"minAvailable is at most 1000": {
			base:   "ephemeral",
			accept: `spec: {scaling: {maxReplicas: 1000}, update: {minAvailable: 999}}`,
			reject: `spec: {scaling: {maxReplicas: 1000}, update: {minAvailable: 1001}}`,
			want:   aboveMaximum("update.minAvailable", 1000) + "\nspec: Invalid value: update.minAvailable must be less than scaling.maxReplicas",
		},
	}
	for _, m := range maxima {
		path := strings.Split(m.field, ".")
		spec := "spec: " + cmp.Or(m.spec, "{"+strings.Join(path, ": {")+": %d"+strings.Repeat("}", len(path)))
		rows[fmt.Sprintf("%s of %s is at most %d", m.field, m.base, m.limit)] = admissionRow{
			base: m.base, accept: fmt.Sprintf(spec, m.limit), reject: fmt.Sprintf(spec, m.limit+1),
			want: aboveMaximum(m.field, m.limit),
		}
	}
	return rows
}

func aboveMaximum(field string, limit int64) string {
	return fmt.Sprintf("spec.%s: Invalid value: %d: spec.%[1]s in body should be less than or equal to %[3]d", field, limit+1, limit)
}
