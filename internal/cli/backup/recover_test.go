// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"fmt"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// poolToRecover has two ordinals, and a snapshot of Ada's world at the first.
type poolToRecover struct {
	recoveryInput

	assignments []v1alpha1.WorldAssignment
	claims      []corev1.PersistentVolumeClaim
}

func (p *poolToRecover) assign(ordinal int32, title string) {
	p.assignments = append(p.assignments, v1alpha1.WorldAssignment{Spec: v1alpha1.WorldAssignmentSpec{Ordinal: &ordinal, Title: title}})
}

func (p *poolToRecover) play(ordinal int32) {
	p.claims = append(p.claims, *podspec.WithTitle(podspec.BuildDataClaim(p.group, ordinal), "ada"))
}

func (p *poolToRecover) restore(phase v1alpha1.RunPhase) {
	restore := buildRecovery(new(claims.NewSurvey(p.group, nil, nil).World(0)), p.stored[0])
	restore.Name, restore.UID, restore.Status.Phase = "earlier", "1", phase
	p.restores, p.claims = []v1alpha1.Restore{*restore}, append(p.claims, *podspec.BuildRestoredClaim(restore, p.group))
	if phase == v1alpha1.RunSucceeded {
		delete(p.claims[0].Labels, v1alpha1.LabelRestoring)
	}
}

func (p *poolToRecover) name(subPath string) {
	p.group.Spec.Storage.ExistingClaims = []v1alpha1.ExistingClaim{{Ordinal: new(int32(0)), Name: "own", SubPath: subPath}}
}

func TestWhatARecoveryDoesForAWorld(t *testing.T) {
	type pool = poolToRecover
	for name, test := range map[string]struct {
		change func(*pool)
		// wantStep is the Restore's name, its claim, and whether an assignment is written.
		wantStep, wantText string
	}{
		"an empty cluster":              {func(*pool) {}, "/islands-0-data/true", "[] []"},
		"a snapshot of 0.3.0":           {func(p *pool) { p.stored[0].Players = nil }, "/islands-0-data/false", "members of islands-0 (ada) are not known"},
		"an entry in existingClaims":    {func(p *pool) { p.name("") }, "/own/true", "[] []"},
		"an entry with a subPath":       {func(p *pool) { p.name("data") }, "", "remove subPath"},
		"a newer assignment":            {func(p *pool) { p.assign(1, "ada") }, "/islands-1-data/false", "[] []"},
		"an ordinal of another player":  {func(p *pool) { p.assign(0, "ben") }, "", "assigned to ben. islands-0 has no snapshot"},
		"a claim that exists":           {func(p *pool) { p.play(0) }, "", "claim islands-0-data exists"},
		"the title on another ordinal":  {func(p *pool) { p.play(1) }, "", "claim islands-1-data holds that world"},
		"an older claim of the ordinal": {func(p *pool) { p.play(0); p.name("") }, "/own/true", "[] []"},
		"private since its backup":      {func(p *pool) { p.stored[0].Title = ""; p.assign(0, "ada") }, "", "--snapshot abcdef01 --title ada"},
		"fewer replicas":                {func(p *pool) { *p.group.Spec.Replicas = 0 }, "", "not below spec.replicas"},
		"a Restore that still runs":     {func(p *pool) { p.restore(v1alpha1.RunRunning); p.assign(0, "ada") }, "earlier/islands-0-data/false", "[] []"},
		"a Restore that has failed":     {func(p *pool) { p.restore(v1alpha1.RunFailed) }, "", "kubectl delete pvc islands-0-data"},
		"a world taken away after that": {func(p *pool) { p.restore(v1alpha1.RunSucceeded) }, "", "is not changed"},
		"a restored claim of another group": {func(p *pool) {
			p.restore(v1alpha1.RunSucceeded)
			p.claims[0].Labels[v1alpha1.LabelWorldOf] = "original"
		}, "", "does not belong to islands"},
		"a claim of an earlier recovery": {func(p *pool) {
			p.restore(v1alpha1.RunSucceeded)
			p.group.CreationTimestamp.Time = p.claims[0].CreationTimestamp.AddDate(1, 0, 0)
		}, "", "older than the group"},
	} {
		var p pool
		p.group = &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{
			Type: v1alpha1.GroupPersistent, Replicas: new(int32(2)), PrivateWorlds: v1alpha1.PrivateWorlds{MaxAwake: 1},
		}}
		p.group.Name, p.stored = "islands", []v1alpha1.StoredWorld{{Ordinal: new(int32(0)), SnapshotID: "abcdef01", Title: "ada", Players: []string{"Ada"}}}
		test.change(&p)
		p.survey = claims.NewSurvey(p.group, p.assignments, p.claims)
		plan := planRecovery(p.recoveryInput)
		var steps []string
		for _, step := range plan.steps {
			steps = append(steps, fmt.Sprintf("%s/%s/%t", step.restore.Name, naming.RestoredClaimName(step.restore), step.assignment != nil))
		}
		if text := fmt.Sprint(plan.notes, plan.problems); strings.Join(steps, " ") != test.wantStep || !strings.Contains(text, test.wantText) {
			t.Errorf("%s: got the steps %q and %s, want %q and %q", name, steps, text, test.wantStep, test.wantText)
		}
	}
}

func TestAssignedTitleThatIsNotListedIsLookedFor(t *testing.T) {
	var p poolToRecover
	p.group = &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{Replicas: new(int32(4))}}
	for ordinal, title := range []string{"listed", "moved", "ada"} {
		p.assign(int32(ordinal), title)
	}
	p.play(2)
	if got := unlistedTitles(claims.NewSurvey(p.group, p.assignments, p.claims), []v1alpha1.StoredWorld{{Title: "listed"}}); fmt.Sprint(got) != "[moved]" {
		t.Errorf("unlistedTitles() = %v, want moved", got)
	}
}

func TestManifestIsReadAsOwnersSaveIt(t *testing.T) {
	const group = "kind: ServerGroup\nmetadata: {name: smp}\nspec: {replicas: 2}\n"
	wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(group)
	for name, test := range map[string]struct{ file, wantError string }{
		"several documents from Windows": {file: "\ufeff" + strings.ReplaceAll("---\n# none\n---\nkind: Network\nmetadata: {name: smp}\n---\n"+group, "\n", "\r\n")},
		"UTF-16":                         {file: wide},
		"the output of kubectl get":      {file: `{"kind":"List","items":[7,{"kind":"ServerGroup","metadata":{"name":"smp","uid":"1"},"spec":{"replicas":2},"status":{}}]}`},
		"another group":                  {strings.ReplaceAll(group, "smp", "hub"), "no ServerGroup named smp"},
		"no YAML":                        {"kind: Network\n---\n\t{", "document 2 is not a valid manifest"},
		"too large":                      {strings.Repeat("#", maxManifestBytes+1), "larger than 8 MiB"},
	} {
		got, err := readManifest(strings.NewReader(test.file), "smp")
		if test.wantError != "" && !strings.Contains(fmt.Sprint(err), test.wantError) ||
			test.wantError == "" && (err != nil || fmt.Sprint(got.Object) != "map[kind:ServerGroup metadata:map[name:smp] spec:map[replicas:2]]") {
			t.Errorf("%s: got %v, %v, want the error %q", name, got, err, test.wantError)
		}
	}
}
