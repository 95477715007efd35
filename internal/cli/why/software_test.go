// SPDX-License-Identifier: Apache-2.0

package why

import (
	"testing"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

const (
	paper        = `name: Paper, version: "26.3", build: "104"`
	exitsAtStart = `conditions: [{type: StartBlocked, status: "True", reason: GameExited}]`
	undoAnEdit   = "apply the previous spec again"
)

func TestTheInstalledSoftwareIsNamed(t *testing.T) {
	const installed = "status: {software: {" + paper + `, installedAt: "2026-08-29T18:00:00Z"}}`
	const incomplete = "status: {software: {updateProblem: the claim is full}}"
	named := []string{"Its software is Paper 26.3 build 104, installed at 2026-08-29T18:00:00Z (41d ago)."}
	problem := []string{"The last update of hub-a is incomplete, because the claim is full.", "kubectl spawnery update hub -n mc"}
	check(t, target{overview.KindServer, "mc", "hub-a"}, map[string]situation{
		"a build":              {server: installed, want: named, wantNot: []string{"update"}},
		"only a version":       {server: `status: {software: {version: "26.3"}}`, want: []string{"Its software is Minecraft 26.3."}},
		"nothing":              {wantNot: []string{"software"}},
		"an incomplete update": {server: incomplete, want: problem},
	})
	check(t, target{overview.KindServerGroup, "mc", "hub"}, map[string]situation{
		"a group's build":  {group: installed, want: named},
		"a group's update": {group: incomplete, want: []string{"The last update of hub is incomplete"}},
		"a world's update": {group: "spec: {type: Persistent}", server: incomplete, want: problem},
	})
}

func TestAChangeBeforeACrashIsNamed(t *testing.T) {
	const changed, undo = "before it crashed or failed: new plugins/a.jar.", "restore hub-a --before 2026-10-09T17:00:00Z --restart -n mc"
	crashed := func(at, spec, cause string) string {
		return `spec: {type: Persistent` + spec + `}, status: {` + exitsAtStart + `, recentCrashes: [{server: hub-a, time: "` + at + `"` + cause + `}]}`
	}
	world := func(at, software, status string) string {
		return `spec: {ordinal: 0}, status: {software: {change: new plugins/a.jar, changedAt: "` + at + `"` + software + `}` + status + `}`
	}
	const before, after, longAgo, soonAfterThat = "2026-10-09T17:00:00Z", "2026-10-09T17:01:00Z", "2026-09-01T00:00:00Z", "2026-09-01T00:01:00Z"
	unrelated := []string{changed, "roll back"}
	situations := map[string]situation{
		"an update": {
			group: crashed(after, "", ""), server: world(before, `, updatedFor: "2026-10-09T16:59:00Z"`, ""),
			want: []string{changed, "The update may be the cause", undo}, wantNot: []string{undoAnEdit, "Revert the edit"},
		},
		"an edit or a file": {
			group: crashed(after, "", ""), server: world(before, `, updatedFor: "`+longAgo+`"`, ""),
			want: []string{changed, "Revert the edit or the file", undo},
		},
		"a group with backups": {
			group: crashed(after, ", backup: {repository: {secretRef: {name: s3}}}", ""), server: world(before, "", ""),
			want: []string{undo},
		},
		"a missed deadline": {
			group: "spec: {type: Persistent}", server: world(before, "", `, phase: Failed, failedAt: "`+after+`"`), want: []string{changed},
		},
		"a world that is still down": {group: crashed(soonAfterThat, "", ""), server: world(longAgo, "", ", phase: Failed"), want: []string{changed}},
		"a world that has recovered": {group: crashed(soonAfterThat, "", ""), server: world(longAgo, "", ""), wantNot: unrelated},
		"an old change":              {group: crashed(after, "", ""), server: world(longAgo, "", ""), wantNot: unrelated},
		"a change after the crash":   {group: crashed(before, "", ""), server: world(after, "", ""), wantNot: unrelated},
		"a slow stop":                {group: crashed(after, "", ", cause: StopTimeout"), server: world(before, "", ""), wantNot: unrelated},
	}
	check(t, target{overview.KindServer, "mc", "hub-a"}, situations)
	check(t, target{overview.KindServerGroup, "mc", "hub"}, situations)
}

func TestAnUpdateThatCrashesAnEphemeralGroupCanBeWithdrawn(t *testing.T) {
	const withdraw = "kubectl annotate servergroup/hub spawnery.cloud/update-requested-at- -n mc"
	group := func(specHash, handled string) string {
		return `metadata: {annotations: {spawnery.cloud/update-requested-at: "2026-10-09T17:00:00Z"}}, status: {` + exitsAtStart +
			`, software: {` + paper + `, specHash: "` + specHash + `", updatedFor: "` + handled + `"}}`
	}
	current := podspec.SoftwareHash(&v1alpha1.ServerGroup{})
	check(t, target{overview.KindServerGroup, "mc", "hub"}, map[string]situation{
		"a pending update": {group: group(current, "2026-09-01T00:00:00Z"), want: []string{withdraw, "run Paper 26.3 build 104"}, wantNot: []string{undoAnEdit}},
		"a handled update": {group: group(current, "2026-10-09T17:00:00Z"), want: []string{undoAnEdit}, wantNot: []string{withdraw}},
		"an edit too":      {group: group("other", "2026-09-01T00:00:00Z"), want: []string{undoAnEdit}, wantNot: []string{withdraw}},
	})
}
