// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"archive/tar"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"
	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/limited"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
	"github.com/spawnery/spawnery-operator/internal/objects/savedrules"
)

const (
	skipRulesFlag = "skip-join-rules"
	// maxRulesBytes is the most that a ConfigMap can have given to a backup.
	maxRulesBytes = 1 << 20
	// parallelRules is the number of rules that are created at once.
	parallelRules = 8
	// maxListedRules limits the lines of the output, and maxListedEntries the names in one.
	maxListedRules, maxListedEntries = 50, 10
)

// recoverRules restores the JoinRules that are stored with the snapshot of a finished Restore.
func (f *follower) recoverRules(ctx context.Context, finished *v1alpha1.Restore, network string) error {
	if finished.Status.JoinRulesOrigin == "" {
		return nil
	}
	plan, err := f.planRules(ctx, finished, network)
	if err == nil {
		err = f.createRules(ctx, plan)
	}
	if err != nil {
		return fmt.Errorf("restoring the JoinRules of the snapshot: %w. To go on without its bans and its allowlist, add --%s", err, skipRulesFlag)
	}
	if len(plan.Create) > 0 {
		f.Say("Restored %s for network %s:", english.Plural(len(plan.Create), "JoinRule", ""), plan.Create[0].Spec.NetworkRef.Name)
	}
	// The rules that close the network come last in the plan, and matter most.
	for i := len(plan.Create) - 1; i >= max(0, len(plan.Create)-maxListedRules); i-- {
		f.Say("  %s", describeRule(&plan.Create[i]))
	}
	if len(plan.Create) > maxListedRules {
		f.Say("To list them all, run: %s", f.command("get joinrules"))
	}
	return nil
}

func (f *follower) planRules(ctx context.Context, finished *v1alpha1.Restore, network string) (savedrules.Recovery, error) {
	current, err := savedrules.Read(ctx, f.Client, f.Client.Namespace)
	if err != nil || current.Origin == finished.Status.JoinRulesOrigin {
		return savedrules.Recovery{}, cluster.NameRole(err, "spawnery-admin")
	}
	f.Cmd.PrintErrln("Reading the JoinRules of the snapshot.")
	stored, err := f.fetchRules(ctx, finished)
	if err != nil {
		return savedrules.Recovery{}, err
	}
	var existing v1alpha1.JoinRuleList
	if err := f.Client.List(ctx, &existing, client.InNamespace(f.Client.Namespace)); err != nil {
		return savedrules.Recovery{}, err
	}
	return stored.Recover(current, savedrules.Target{
		Network: types.NamespacedName{Namespace: f.Client.Namespace, Name: network}, Rules: existing.Items, Now: time.Now(),
	}), nil
}

func (f *follower) fetchRules(ctx context.Context, finished *v1alpha1.Restore) (savedrules.Document, error) {
	spec := v1alpha1.RestoreSpec{
		GroupRef: finished.Spec.GroupRef, Repository: finished.Spec.Repository, Paths: []string{job.RulesFile},
		Source: v1alpha1.RestoreSource{SnapshotID: finished.Status.SnapshotID},
	}
	var encoded []byte
	err := f.readFiles(ctx, &v1alpha1.Restore{ObjectMeta: f.metadata(spec.GroupRef.Name, nil, "rules"), Spec: spec}, func(archive *tar.Reader) error {
		var err error
		encoded, err = readOnlyFile(archive, limited.Limit{Bytes: maxRulesBytes})
		return err
	})
	if err != nil {
		return savedrules.Document{}, err
	}
	return savedrules.Decode(encoded)
}

// createRules records the recovery last, so that an interrupted one is repeated.
func (f *follower) createRules(ctx context.Context, plan savedrules.Recovery) error {
	var creations errgroup.Group
	creations.SetLimit(parallelRules)
	for i := range plan.Create {
		rule := plan.Create[i].DeepCopy()
		if len(joinrules.Entries(&rule.Spec)) == 0 && creations.Wait() != nil {
			break
		}
		creations.Go(func() error { return client.IgnoreAlreadyExists(f.Client.Create(ctx, rule, strict)) })
	}
	if err := creations.Wait(); err != nil || plan.MarkOn == "" {
		return err
	}
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, savedrules.AnnotationRecovered, plan.Mark)
	marked := &v1alpha1.JoinRule{Namespace: f.Client.Namespace, Name: plan.MarkOn}
	return f.Client.Patch(ctx, marked, client.RawPatch(types.MergePatchType, patch))
}

func describeRule(rule *v1alpha1.JoinRule) string {
	text := strings.TrimSpace(fmt.Sprint(joinrules.Kind(&rule.Spec), " ", shorten.Join(joinrules.Entries(&rule.Spec), maxListedEntries), rule.Spec.GroupRef.Name))
	if expiry := rule.Spec.ExpiresAt; expiry != nil {
		text += " until " + model.FormatTime(expiry.Time)
	}
	return text + " (" + rule.Name + ")"
}
