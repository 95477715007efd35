// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

func fromYAML[T any](t *testing.T, layers ...string) *T {
	t.Helper()
	object := new(T)
	for _, layer := range layers {
		if err := yaml.UnmarshalStrict([]byte("{"+layer+"}"), object); err != nil {
			t.Fatal(err)
		}
	}
	return object
}

func TestAnUpdateRequestIsLaterThanEveryEarlierOne(t *testing.T) {
	for name, tc := range map[string]struct {
		group string
		want  time.Duration
	}{
		"an old group":           {`metadata: {creationTimestamp: "2026-01-01T00:00:00Z"}`, 0},
		"created in this second": {`metadata: {creationTimestamp: "2026-10-09T18:00:00Z"}`, time.Second},
		"a request in the future": {
			`metadata: {annotations: {spawnery.cloud/update-requested-at: "2026-10-09T19:00:00Z"}}`, time.Hour + time.Second,
		},
		"a handled request": {`status: {software: {updatedFor: "2026-10-09T18:00:05Z"}}`, 6 * time.Second},
	} {
		if got := nextRequest(fromYAML[v1alpha1.ServerGroup](t, tc.group), now.Add(time.Second/2)); !got.Equal(now.Add(tc.want)) {
			t.Errorf("%s: the request is at %s, want %s", name, got, now.Add(tc.want))
		}
	}
}

func TestOnlyUpdateRequestsAnUpdate(t *testing.T) {
	for line, want := range map[string]bool{"update survival": true, "restart survival": false} {
		c := clusterWithWorld(t, func(runningWorld) {})
		if _, err := tryToStop(t, c, line); err != nil {
			t.Fatal(err)
		}
		group, err := (&operation{Client: c}).readGroup(t.Context(), "survival")
		if err != nil || group.Annotations[v1alpha1.AnnotationRestartedAt] == "" || (podspec.UpdateRequest(group) > 0) != want {
			t.Errorf("%s: error %v, group %+v", line, err, group)
		}
	}
}

func TestUpdateRefusesAWorldWithoutRoomForItsCopy(t *testing.T) {
	for name, tc := range map[string]struct {
		line, repository string
		wantRefused      bool
	}{
		"an update":            {line: "update survival", wantRefused: true},
		"a forced update":      {line: "update survival --force-stop"},
		"a group with backups": {line: "update survival", repository: "s3"},
		"a restart":            {line: "restart survival"},
	} {
		stopped, err := tryToStop(t, clusterWithWorld(t, func(w runningWorld) {
			w.server.Status.Disk.LacksRoomForCopy, w.group.Spec.Backup.Repository.SecretRef.Name = new(true), tc.repository
		}), tc.line)
		if stopped == tc.wantRefused || strings.Contains(fmt.Sprint(err), "the update is held for survival-0") != tc.wantRefused {
			t.Errorf("%s: stopped = %t, error %v", name, stopped, err)
		}
	}
}

func TestUpdateSaysWhenTheVersionStays(t *testing.T) {
	const itzg = "image: itzg/minecraft-server, "
	for spec, want := range map[string]bool{
		itzg + `env: [{name: VERSION, value: "26.3"}]`: true,
		itzg + "env: []": true,
		itzg + "env: [{name: VERSION, value: latest}]":                                   false,
		itzg + "env: [{name: TYPE, value: MODRINTH}]":                                    false,
		itzg + "env: [{name: VERSION, valueFrom: {configMapKeyRef: {name: a, key: b}}}]": false,
		"image: own/paper": false,
	} {
		if got := keepsVersion(fromYAML[v1alpha1.ServerGroup](t, "spec: {"+spec+"}")); got != want {
			t.Errorf("%s: keepsVersion() = %t", spec, got)
		}
	}
}

// updateCase holds status.software before and after an update. An empty one stands for no server.
type updateCase struct {
	spec, before, after string
	want                string
	wantWait, wantError bool
}

func (c updateCase) view(t *testing.T, software string) softwareView {
	t.Helper()
	status := "status: {software: {" + software + "}}"
	view := softwareView{group: fromYAML[v1alpha1.ServerGroup](t, "metadata: {name: smp}, spec: {type: Persistent}", "spec: {"+c.spec+"}", status)}
	if software != "" {
		view.servers = []v1alpha1.Server{*fromYAML[v1alpha1.Server](t, "metadata: {name: smp-0}, status: {phase: Ready}", status)}
	}
	return view
}

func checkUpdateResults(t *testing.T, cases map[string]updateCase) {
	t.Helper()
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var out strings.Builder
			o, result := &operation{Cmd: &cobra.Command{}}, &updateResult{request: now, before: tc.view(t, tc.before), after: tc.view(t, tc.after)}
			o.Cmd.SetOut(&out)
			if err := o.reportUpdate(result); (err != nil) != tc.wantError || result.isReported() == tc.wantWait {
				t.Errorf("error %v, isReported() = %t", err, result.isReported())
			}
			if diff := cmp.Diff(tc.want, out.String()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

const (
	build104 = `name: Paper, version: "26.3", build: "104"`
	build110 = `name: Paper, version: "26.3", build: "110"`
	handled  = `, updatedFor: "2026-10-09T18:00:00Z"`
)

func TestUpdateEndsWhenAWorldFailsWithItsNewSoftware(t *testing.T) {
	const changed = `, change: new plugins/a.jar, changedAt: "2026-10-09T18:01:00Z"`
	for after, want := range map[string]bool{build110 + handled + changed: true, build104 + handled: false, build110 + changed: false} {
		o, result := &operation{Cmd: &cobra.Command{}}, &updateResult{request: now, before: updateCase{}.view(t, build104), after: updateCase{}.view(t, after)}
		if got := o.describeFailure(result); got != "" {
			t.Errorf("a Ready world with %s ends the update with %q", after, got)
		}
		result.after.servers[0].Status.Phase = v1alpha1.ServerFailed
		if got := o.describeFailure(result); strings.Contains(got, "restore smp-0 --before") != want {
			t.Errorf("a failed world with %s ends the update with %q, want a rollback: %t", after, got, want)
		}
	}
}

func TestUpdateReportsEachWorld(t *testing.T) {
	const (
		earlier  = `, change: old, changedAt: "2026-09-01T00:00:00Z"`
		changed  = `, change: new plugins/a.jar, changedAt: "2026-10-09T18:01:00Z"`
		updated  = "Updated smp-0: new plugins/a.jar.\n"
		rollBack = "To roll back smp-0, and lose what players have built since: kubectl spawnery "
		undo     = rollBack + "restore smp-0 --before 2026-10-09T18:01:00Z --restart\n"
		current  = "smp-0 is already up to date: Paper 26.3 build 104.\n"
		partial  = "smp-0 was not fully updated, because no room. It runs Paper 26.3 build 104.\n"
	)
	checkUpdateResults(t, map[string]updateCase{
		"a change":          {before: build104 + earlier, after: build110 + handled + changed, want: updated + undo},
		"an earlier change": {before: build104 + earlier, after: build104 + handled + earlier, want: current},
		"a node whose clock is behind": {
			before: build104, after: build110 + handled + `, change: new plugins/a.jar, changedAt: "2026-10-09T17:00:00Z"`,
			want: updated + rollBack + "restore smp-0 --before 2026-10-09T17:00:00Z --restart\n",
		},
		"a group with backups": {
			spec: "backup: {repository: {secretRef: {name: s3}}}", before: build104, after: build110 + handled + changed,
			want: updated + undo,
		},
		"a waived copy": {
			before: build104, after: build110 + handled + changed + ", usedConfirmations: [a]",
			want: updated + "As confirmed, smp-0 was not copied, so it cannot be rolled back.\n",
		},
		"a woken world with an earlier change": {after: build104 + handled + earlier, want: current},
		"a woken world with a change":          {after: build110 + handled + changed, want: updated + undo},
		"a problem":                            {before: build104, after: build104 + handled + ", updateProblem: no room", want: partial, wantError: true},
		"a problem and a change": {
			before: build104, after: build104 + handled + changed + ", updateProblem: no room", want: updated + partial + undo, wantError: true,
		},
		"another image": {
			before: build104 + ", image: a@1", after: build104 + handled + ", image: a@2", want: current + "The image of smp has changed from a@1 to a@2.\n",
		},
		"no report": {
			before: build104, after: build104 + `, updatedFor: "2026-10-09T17:59:59Z"`, wantWait: true, wantError: true,
			want: "smp-0 has restarted, but has not reported the result of the update.\n",
		},
		"all worlds rest": {want: "No server of smp is running. The update applies when one starts.\n"},
	})
}

func TestUpdateReportsAnEphemeralGroupAsAWhole(t *testing.T) {
	const spec = "type: Ephemeral"
	checkUpdateResults(t, map[string]updateCase{
		"a new build":    {spec: spec, before: build104, after: build110 + handled, want: "Updated smp: Paper 26.3 build 104 to Paper 26.3 build 110.\n"},
		"the same build": {spec: spec, before: build104, after: build104 + handled, want: "smp is already up to date: Paper 26.3 build 104.\n"},
		"no earlier one": {spec: spec, after: build110 + handled, want: "smp is up to date: Paper 26.3 build 110.\n"},
		"the name is still missing": {
			spec: spec, before: build104, after: "specHash: a" + handled, wantWait: true,
			want: "smp has restarted. Its image does not report which software it runs.\n",
		},
	})
}
