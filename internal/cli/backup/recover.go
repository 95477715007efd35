// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/doctor"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// restoresAhead is the number of Restores that wait in the manager's queue. A repository serves one at a
// time, and a long queue is expensive for the manager.
const restoresAhead = 8

// strict keeps the CRDs of an earlier release from dropping a field, which would change what is restored.
const strict = client.FieldValidation(metav1.FieldValidationStrict)

// recoverOptions holds the flags of the recover command.
type recoverOptions struct {
	follower

	file, before                  string
	source                        v1alpha1.RestoreSource
	allowOtherSoftware, skipRules bool
	// listing is a finished listing. Its status describes the newest snapshot.
	listing *v1alpha1.Restore
}

// NewRecoverCommand returns the recover command.
func NewRecoverCommand(connection *cluster.Connection) *cobra.Command {
	var o recoverOptions
	cmd := &cobra.Command{
		Use:   "recover GROUP [-f FILE]",
		Short: "Restore all missing worlds of a group, with their assignments",
		Long: "Restores the newest snapshot of each ordinal that has no claim, and writes the assignments\n" +
			"of private worlds. If the network's JoinRules were lost too, it restores and lists them first.\n" +
			"If the group does not exist, it is created from FILE. The group does not\n" +
			"create new worlds until the command has succeeded. No claim is overwritten. After an interruption\n" +
			"or a failure, run the same command again.",
		Example:           "  kubectl spawnery recover survival -f survival.yaml\n  kubectl spawnery recover islands --source-namespace minecraft",
		Args:              cluster.Arguments("GROUP"),
		ValidArgsFunction: connection.CompleteNames(0, cluster.ServerGroup),
		RunE:              func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), connection, args[0]) },
	}
	flags := cmd.Flags()
	flags.StringVarP(&o.file, "filename", "f", "", "the file with the group's manifest, or - for standard input; its other objects are ignored")
	flags.StringVar(&o.before, "before", "", `ignore snapshots made after this time: a local time, such as "2026-10-09 17:00", or a duration before now, such as 3h or 2d`)
	flags.StringVar(&o.source.Namespace, "source-namespace", "", "the namespace in which the snapshots were made; the default is the current one")
	flags.StringVar(&o.source.Group, "source-group", "", "the group in which the snapshots were made; the default is GROUP")
	flags.BoolVar(&o.allowOtherSoftware, "allow-other-software", false, "continue even if the group's image, version or modpack differs from that of its newest snapshot")
	cmd.Flags().BoolVar(&o.skipRules, skipRulesFlag, false, "do not restore the bans, the allowlist and the maintenance of a lost network")
	o.Cmd = cmd
	return cmd
}

func (o *recoverOptions) run(ctx context.Context, connection *cluster.Connection, name string) error {
	var err error
	if o.source.Before, err = parseBefore(o.before, time.Now()); err != nil {
		return err
	}
	if err := o.connect(connection); err != nil { //nolint:contextcheck // It gets ctx from cobra.
		return err
	}
	group, err := o.hold(ctx, name)
	if err != nil {
		return err
	}
	// The warnings come first, so that the owner can act during the restore, and again at the end if they still apply.
	o.warnOfSecrets(ctx, group)
	plan, err := o.plan(ctx, group)
	if err == nil && !o.skipRules {
		// A world starts as soon as it is restored.
		err = o.recoverRules(ctx, o.listing, group.Spec.NetworkRef.Name)
	}
	if err == nil {
		err = o.restoreAll(ctx, plan)
		o.repeatWarnings(plan)
		o.warnOfSecrets(ctx, group)
	}
	if err != nil {
		return fmt.Errorf("%w\nThe recovery is not complete, so %s does not create new worlds. Run this command again to continue. To abandon the missing worlds: %s",
			err, name, o.command("annotate servergroup "+name+" "+v1alpha1.AnnotationRecovering+"-"))
	}
	if err := o.annotate(ctx, group, "null"); err != nil || !plan.isInVain() {
		return err
	}
	return fmt.Errorf("nothing was restored, because the worlds already have claims. If the group has started with an empty world, restore the old one with: %s",
		o.command("spawnery restore "+plan.occupied[0]))
}

// warnOfSecrets does not stop the recovery, because no world is lost while its pod waits for a Secret.
func (o *recoverOptions) warnOfSecrets(ctx context.Context, group *v1alpha1.ServerGroup) {
	for _, sentence := range doctor.MissingSecrets(ctx, o.Client, group) {
		o.Cmd.PrintErrln("Warning: " + terminal.Clean(sentence))
	}
}

// checkSoftware comes before the first Restore, because a world starts as soon as it is restored. A copy in
// another group is meant for other software.
func (o *recoverOptions) checkSoftware(group *v1alpha1.ServerGroup) error {
	way := findWayBack(group, o.listing.Status.Software)
	if way == nil {
		return nil
	}
	out := o.Cmd.OutOrStdout()
	_, _ = fmt.Fprint(out, terminal.CleanLines(way.notice()))
	if o.allowOtherSoftware || cmp.Or(o.source.Group, group.Name) != group.Name {
		o.Say("The restored worlds will start with the group's current server software. The snapshots are not changed.")
		return nil
	}
	if way.hasOtherWorlds(0) {
		_, _ = fmt.Fprintln(out, otherWorldsWarning)
	}
	_, _ = fmt.Fprint(out, "To roll back the server software, make this edit in the group's manifest:\n\n", terminal.CleanLines(way.edit(nil, o.command)))
	return errors.New("nothing was restored; roll back the server software, or add --allow-other-software")
}

// hold makes sure that the group exists, and that it creates no world. It returns the group as it will be
// after the recovery.
func (o *recoverOptions) hold(ctx context.Context, name string) (*v1alpha1.ServerGroup, error) {
	probe := &v1alpha1.Restore{ObjectMeta: o.metadata(name, nil, "list"), Spec: podspec.BuildListing(&v1alpha1.ServerGroup{}, 0).Spec}
	probe.Spec.GroupRef.Name = name
	if err := o.Client.Create(ctx, probe, strict, client.DryRunAll); err != nil {
		return nil, fmt.Errorf("checking that the cluster supports this command, which needs Spawnery 0.4.0 or later: %w", explainRefusal(err))
	}
	group, err := readGroup(ctx, o.Client, name)
	switch {
	case err != nil:
	case group == nil:
		group, err = o.createGroup(ctx, name)
	case group.Spec.Backup.Repository.SecretRef.Name == "":
		err = fmt.Errorf("ServerGroup %s has no repository; set spec.backup.repository", name)
	default:
		o.Say("ServerGroup %s already exists, so its spec is not changed.", name)
		err = o.annotate(ctx, group, `"true"`)
	}
	if err != nil {
		return nil, err
	}
	delete(group.Annotations, v1alpha1.AnnotationRecovering)
	return group, nil
}

// annotate sets AnnotationRecovering to a value in JSON.
func (o *recoverOptions) annotate(ctx context.Context, group *v1alpha1.ServerGroup, value string) error {
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%s}}}`, v1alpha1.AnnotationRecovering, value)
	if err := o.Client.Patch(ctx, group, client.RawPatch(types.MergePatchType, patch)); err != nil {
		return fmt.Errorf("changing the %s annotation of ServerGroup %s: %w", v1alpha1.AnnotationRecovering, group.Name, explainRefusal(err))
	}
	return nil
}

// list asks for one page of the repository's worlds after the other.
func (o *recoverOptions) list(ctx context.Context, group *v1alpha1.ServerGroup) ([]v1alpha1.StoredWorld, error) {
	var stored []v1alpha1.StoredWorld
	for from := int32(0); from <= claims.MaxOrdinal; from = *stored[len(stored)-1].Ordinal + 1 {
		o.Cmd.PrintErrf("Listing the repository's worlds, starting at ordinal %d.\n", from)
		page, err := o.listPage(ctx, group, from, "")
		if err != nil {
			return nil, err
		} else if len(page) == 0 {
			break
		}
		stored = append(stored, page...)
	}
	if len(stored) == 0 {
		return nil, errors.New("the repository has no world of this group; check --source-namespace, --source-group and --before")
	}
	return stored, nil
}

// listPage lists the worlds from an ordinal on. A title selects one world.
func (o *recoverOptions) listPage(ctx context.Context, group *v1alpha1.ServerGroup, from int32, title string) ([]v1alpha1.StoredWorld, error) {
	listing := podspec.BuildListing(group, from)
	listing.GenerateName, listing.Spec.Source = group.Name+"-list-", o.source
	listing.Spec.Source.Ordinal, listing.Spec.Source.Title = &from, title
	if err := o.Client.Create(ctx, listing, strict); err != nil {
		return nil, fmt.Errorf("creating the Restore that lists the worlds: %w", explainRefusal(err))
	}
	run := drillRun(listing)
	if err := cmp.Or(o.follow(ctx, run), run.failure()); err != nil {
		return nil, err
	}
	// The group owns the listing, so one that stays does no harm.
	_ = o.Client.Delete(ctx, listing.DeepCopy())
	if title == "" {
		o.listing = listing
	}
	return listing.Status.Worlds, nil
}

// plan reads the Restores before the claims, so that one that ends meanwhile does not look abandoned.
func (o *recoverOptions) plan(ctx context.Context, group *v1alpha1.ServerGroup) (recovery, error) {
	stored, err := o.list(ctx, group)
	if err != nil {
		return recovery{}, err
	}
	var restores v1alpha1.RestoreList
	if err := o.Client.List(ctx, &restores, client.InNamespace(group.Namespace)); err != nil {
		return recovery{}, fmt.Errorf("listing the Restores: %w", explainRefusal(err))
	}
	survey, err := o.survey(ctx, group)
	if err != nil {
		return recovery{}, err
	}
	for _, title := range unlistedTitles(survey, stored) {
		o.Cmd.PrintErrf("Looking for %s in the older snapshots of all ordinals.\n", title)
		found, err := o.listPage(ctx, group, 0, title)
		if err != nil {
			return recovery{}, err
		}
		stored = append(stored, found...)
	}
	plan := planRecovery(recoveryInput{group: group, survey: survey, stored: stored, restores: restores.Items})
	o.Say("The repository has %s, of which %d must be restored.", english.Plural(len(stored), "world", ""), len(plan.steps))
	if len(plan.steps) == 0 {
		return plan, nil
	}
	return plan, o.checkSoftware(group)
}

// restoreAll goes on after a world has failed, because the others may be intact.
func (o *recoverOptions) restoreAll(ctx context.Context, plan recovery) error {
	started := 0
	for i, step := range plan.steps {
		for ; started < min(i+restoresAhead, len(plan.steps)); started++ {
			if err := o.start(ctx, plan.steps[started]); err != nil {
				return errors.Join(append(plan.problems, err)...)
			}
		}
		run, status := restoreRun(step.restore), &step.restore.Status
		if err := o.follow(ctx, run); err != nil {
			return errors.Join(append(plan.problems, err)...)
		}
		if err := run.failure(); err != nil {
			o.Say("[%d/%d] %s has failed.", i+1, len(plan.steps), step.name)
			plan.problems = append(plan.problems, err)
			continue
		}
		o.Say("[%d/%d] Restored %s from snapshot %s%s.", i+1, len(plan.steps), step.name, shortID(status.SnapshotID), madeAt(o.Client, status.SnapshotTime))
	}
	for _, note := range plan.notes {
		o.Say("%s", note)
	}
	return errors.Join(plan.problems...)
}

// repeatWarnings comes last, because the progress of a pool would bury the warnings.
func (o *recoverOptions) repeatWarnings(plan recovery) {
	warned := false
	for _, step := range slices.Concat(plan.earlier, plan.steps) {
		if warning := step.restore.Status.Warning; warning != "" {
			o.Say("Warning for %s: %s", step.name, warning)
			warned = true
		}
	}
	if warned {
		o.Say("To restore another snapshot of a world, run: %s", o.command("spawnery restore WORLD --snapshot ID"))
	}
}

// start writes the assignment first. A later run could not tell a missing assignment of a restored world
// from one that the owner has deleted.
func (o *recoverOptions) start(ctx context.Context, step recoveryStep) error {
	if step.assignment != nil {
		if err := o.Client.Create(ctx, step.assignment); client.IgnoreAlreadyExists(err) != nil {
			return fmt.Errorf("creating the WorldAssignment of %s: %w", step.name, explainRefusal(err))
		}
	}
	if restore := step.restore; restore.Name == "" {
		restore.ObjectMeta = o.metadata(restore.Spec.GroupRef.Name, restore.Spec.TargetOrdinal, "recovered")
		if err := o.Client.Create(ctx, restore, strict); err != nil {
			return fmt.Errorf("creating the Restore of %s: %w", step.name, explainRefusal(err))
		}
	}
	return nil
}
