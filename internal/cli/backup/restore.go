// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	filescli "github.com/spawnery/spawnery-operator/internal/cli/files"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// restoreOptions holds the flags of the restore command.
type restoreOptions struct {
	follower
	repository repositoryFlags

	ordinal                      ordinalFlag
	snapshot, before, title      string
	sourceNamespace, sourceGroup string
	claim, size, storageClass    string
	paths                        []string
	directory                    string
	allowOtherSoftware           bool
	putBack                      filescli.PutBack
}

// NewRestoreCommand returns the restore command.
func NewRestoreCommand(connection *cluster.Connection) *cobra.Command {
	var o restoreOptions
	cmd := &cobra.Command{
		Use:   "restore BACKUP|GROUP|SERVER",
		Short: "Put back a world, a player, a region or a folder, or restore a world to a new claim",
		Long: "With --restart, it puts a world back on its own claim, from a snapshot or from the copy before an update.\n" +
			"It uses the newest snapshot, unless you specify a Backup, --snapshot or --before. The snapshot is fetched\n" +
			"and verified while the game runs. The replaced files are kept for --undo, so the claim needs room for both.\n" +
			"The bans, the whitelist, the operators and the manifest do not change.\n" +
			"With --player, --region, --region-at or --path, it replaces only that part. A player must be offline.\n" +
			"The other parts need a stopped game, or --restart. With --file, it only copies files to this machine.\n" +
			"Without any of these flags, it fills a new claim, stops no server, and prints the edit that uses the claim.\n" +
			"With --secret and --size, the group then does not have to exist. Ctrl-C does not cancel that restore.",
		Example: "  kubectl spawnery restore survival --restart\n" +
			"  kubectl spawnery restore survival-0 --before 2d --restart\n" +
			"  kubectl spawnery restore survival --before update --restart\n" +
			"  kubectl spawnery restore survival --snapshot season-1 --restart\n" +
			"  kubectl spawnery restore survival --before 12h --player Ada\n" +
			"  kubectl spawnery restore survival --region-at 350,-1200 --dimension the_nether --restart\n" +
			"  kubectl spawnery restore survival --path plugins/Shop --restart\n" +
			"  kubectl spawnery restore survival --before 24h --file world/players/data/UUID.dat\n" +
			"  kubectl spawnery restore survival-0-manual-x7k2p --new-claim survival-copy\n" +
			"  kubectl spawnery restore survival --ordinal 0 --secret backups --size 10Gi --source-namespace minecraft",
		Args:              cluster.Arguments("BACKUP or GROUP"),
		ValidArgsFunction: connection.CompleteNames(0, "Backup", cluster.ServerGroup),
		RunE:              func(cmd *cobra.Command, args []string) error { return o.run(cmd, connection, args[0]) },
	}
	flags := cmd.Flags()
	flags.Var(&o.ordinal, "ordinal", "restore the newest snapshot of this ordinal of GROUP; with --snapshot, this flag selects the ordinal that will use the restored world")
	flags.StringVar(&o.title, "title", "", "restore the private world of GROUP that has this title; the default is the title that is currently assigned to the selected ordinal")
	flags.StringVar(&o.snapshot, "snapshot", "", "restore the snapshot with this ID, or with this name from backup --keep")
	flags.StringVar(&o.before, "before", "",
		`go back to before a local time such as "2026-10-09 17:00", a duration such as 3h or 2d, or "update", the last update`)
	flags.StringVar(&o.sourceNamespace, "source-namespace", "", "the namespace in which the snapshot was made; the default is the current one")
	flags.StringVar(&o.sourceGroup, "source-group", "", "the group in which the snapshot was made; the default is GROUP")
	flags.StringVar(&o.claim, "new-claim", "", "the name of the new claim; the default is the name of the Restore")
	flags.StringVar(&o.size, "size", "", "the size of the new claim, such as 10Gi; the default is the group's")
	flags.StringVar(&o.storageClass, "storage-class", "", "the storage class of the new claim; the default is the group's")
	o.repository.addTo(cmd)
	o.AddFlags(cmd)
	flags.BoolVar(&o.allowOtherSoftware, "allow-other-software", false, "with --restart: put the world back even if the group's software would convert it")
	flags.StringArrayVar(&o.paths, "file", nil, "copy only this file or folder of the data directory to this machine; may be repeated")
	flags.StringVar(&o.directory, "to", "restored", "with --file: the local directory to copy the files to; they keep their relative paths")
	o.putBack.AddFlags(cmd)
	return cmd
}

func (o *restoreOptions) run(cmd *cobra.Command, connection *cluster.Connection, name string) error {
	ctx := cmd.Context()
	if err := cmp.Or(o.putBack.Parse(), o.connect(connection)); err != nil {
		return err
	}
	if datadir.Within(name, datadir.ReplacedDir) {
		return fmt.Errorf("%s is a copy on a claim; specify its world, and add --undo %[1]s --restart", name)
	}
	// kubectl get -o name puts the kind in front.
	name = name[strings.LastIndex(name, "/")+1:]
	if o.putBack.IsUndo() {
		return o.undo(ctx, name)
	}
	return o.restore(ctx, name)
}

func (o *restoreOptions) restore(ctx context.Context, name string) error {
	name, err := o.findWorld(ctx, name)
	if err != nil {
		return err
	}
	spec, err := o.parse(time.Now())
	if err != nil {
		return err
	}
	err = o.resolve(ctx, name, &spec)
	if o.putBack.IsWhole() {
		return o.restoreInPlace(ctx, spec, err)
	}
	if err == nil && o.wishFor(spec.Source).needsListing() {
		spec.Source, err = o.findSnapshot(ctx, spec)
	}
	if errors.Is(err, errNoRepository) {
		return fmt.Errorf("%w\nTo go back to the copy from before an update, use --before update --restart", err)
	} else if err != nil {
		return err
	}
	return o.restoreFrom(ctx, spec)
}

func (o *restoreOptions) restoreFrom(ctx context.Context, spec v1alpha1.RestoreSpec) error {
	switch {
	case o.putBack.Wanted():
		return o.restorePart(ctx, spec)
	case len(spec.Paths) > 0:
		return o.fetch(ctx, spec)
	}
	return o.restoreWorld(ctx, spec)
}

func (o *restoreOptions) restoreWorld(ctx context.Context, spec v1alpha1.RestoreSpec) error {
	restore := &v1alpha1.Restore{ObjectMeta: o.metadata(spec.GroupRef.Name, o.ordinal.value, "restored"), Spec: spec}
	if err := o.Client.Create(ctx, restore); err != nil {
		return fmt.Errorf("creating the Restore: %w", explainRefusal(err))
	}
	o.Say("Created Restore %s, which fills the new claim %s.", restore.Name, cmp.Or(spec.ClaimName, restore.Name))
	if !o.Wait {
		return nil
	}
	run := restoreRun(restore)
	if err := cmp.Or(o.follow(ctx, run), run.failure()); err != nil {
		return err
	}
	return o.report(ctx, restore)
}

// findWorld sets the ordinal that the argument stands for, and returns the name of a Backup or a group.
func (o *restoreOptions) findWorld(ctx context.Context, name string) (string, error) {
	switch key := (client.ObjectKey{Namespace: o.Client.Namespace, Name: name}); {
	case o.title != "":
		return name, o.findTitle(ctx, name)
	case o.ordinal.value != nil, o.snapshot == "" && !apierrors.IsNotFound(o.Client.Get(ctx, key, &v1alpha1.Backup{})):
		return name, nil
	}
	switch group, err := readGroup(ctx, o.Client, name); {
	case err != nil:
		return "", err
	case group == nil:
		return o.findServer(ctx, name)
	case ptr.Deref(group.Spec.Replicas, 0) == 1:
		o.ordinal.value = new(int32(0))
	case o.snapshot == "":
		return "", fmt.Errorf("ServerGroup %s has %d worlds; specify a server, such as %[1]s-0, or name a group with --ordinal or --snapshot",
			name, ptr.Deref(group.Spec.Replicas, 0))
	}
	return name, nil
}

// findServer reads only the group, because a resting world has no Server.
func (o *restoreOptions) findServer(ctx context.Context, name string) (string, error) {
	groupName, ordinal, isWorld := naming.OrdinalOfDataClaim(naming.DataClaimName(name))
	if isWorld {
		if group, err := readGroup(ctx, o.Client, groupName); group != nil || err != nil {
			o.ordinal.value = &ordinal
			return groupName, err
		}
	}
	if o.snapshot != "" {
		return name, nil
	}
	return "", fmt.Errorf("namespace %s has no Backup, group or world named %q; if the group was deleted, add --ordinal or --snapshot; "+
		"to list the Backups: %s",
		o.Client.Namespace, name, cluster.Hint(o.Cmd, "backups"))
}

// findTitle sets the ordinal from --title, unless --ordinal is set.
func (o *restoreOptions) findTitle(ctx context.Context, name string) error {
	if err := checkTitle(o.title); err != nil || o.ordinal.value != nil || snapshotID.MatchString(o.snapshot) {
		return err
	}
	group, err := readGroup(ctx, o.Client, name)
	if err == nil {
		o.ordinal.value, err = o.ordinalOfTitle(ctx, name, group, o.title)
	}
	return err
}

var (
	snapshotID = regexp.MustCompile(`^[0-9a-f]{8,64}$`)
	// serverClaim matches the names that the Restore's CRD refuses for a new claim.
	serverClaim = regexp.MustCompile(`-[0-9]+-data$`)
)

// parse returns the part of the spec that the flags determine.
func (o *restoreOptions) parse(now time.Time) (v1alpha1.RestoreSpec, error) {
	spec := v1alpha1.RestoreSpec{ClaimName: o.claim}
	if serverClaim.MatchString(o.claim) {
		return spec, fmt.Errorf("--new-claim is %q, but names of the form GROUP-ORDINAL-data are reserved for the servers' default claims; "+
			"choose another name, or omit the flag. After the restore, the command shows how to assign the claim to a server", o.claim)
	}
	if o.Cmd.Flags().Changed("storage-class") {
		spec.StorageClassName = &o.storageClass
	}
	if o.size != "" {
		size, err := resource.ParseQuantity(o.size)
		if err != nil || size.Sign() <= 0 {
			return spec, fmt.Errorf("--size is %q; use a size such as 10Gi", o.size)
		}
		spec.Size = &size
	}
	var err, pathErr error
	spec.Paths, pathErr = o.parsePaths()
	spec.Source, err = o.parseSource(now)
	return spec, cmp.Or(err, o.repository.validate(), pathErr)
}

// parseSource returns an empty source if the argument is a Backup.
func (o *restoreOptions) parseSource(now time.Time) (v1alpha1.RestoreSource, error) {
	source := v1alpha1.RestoreSource{SnapshotID: o.snapshot}
	if o.snapshot != "" && !snapshotID.MatchString(o.snapshot) {
		if checkKeptName(o.snapshot) != nil || o.ordinal.value == nil || o.before != "" {
			return source, fmt.Errorf("--snapshot is %q; use 8 to 64 hexadecimal digits, as in the SNAPSHOT column of kubectl spawnery backups, "+
				"or the name of one world's kept backup, without --before", o.snapshot)
		}
		return v1alpha1.RestoreSource{Ordinal: o.ordinal.value, Group: o.sourceGroup, Namespace: o.sourceNamespace}, nil
	}
	if o.snapshot != "" || o.ordinal.value == nil {
		if o.before+o.sourceGroup+o.sourceNamespace != "" {
			return source, errors.New("--before, --source-group and --source-namespace require --ordinal or a world's name, and cannot be used with --snapshot")
		}
		return source, nil
	}
	var err error
	source.Ordinal, source.Group, source.Namespace = o.ordinal.value, o.sourceGroup, o.sourceNamespace
	source.Before, err = parseBefore(o.before, now)
	return source, err
}

// parseBefore reads an age, or a time. A time without a zone is in the zone of now.
func parseBefore(text string, now time.Time) (*metav1.Time, error) {
	if text == "" || text == beforeUpdate {
		return nil, nil
	}
	if age, ok := requestrules.ParseDuration(text); ok && age > 0 {
		return new(metav1.NewTime(now.Add(-age))), nil
	}
	for _, layout := range []string{time.RFC3339, time.DateTime, "2006-01-02 15:04", time.DateOnly} {
		if before, err := time.ParseInLocation(layout, text, now.Location()); err == nil {
			return new(metav1.NewTime(before)), nil
		}
	}
	return nil, fmt.Errorf(`--before is %q; use a time such as "2026-10-09 17:00" or 2026-10-09T15:00:00Z, an age such as 3h or 2d, or "update"`, text)
}

// resolve completes the spec from the Backup or the group that the argument names.
func (o *restoreOptions) resolve(ctx context.Context, name string, spec *v1alpha1.RestoreSpec) error {
	spec.GroupRef.Name = name
	backup := o.backupOfSnapshot(ctx)
	if spec.Source == (v1alpha1.RestoreSource{}) {
		var err error
		if backup, err = o.readBackup(ctx, name); err != nil {
			return err
		}
		spec.GroupRef, spec.Source.SnapshotID, spec.Repository = backup.Spec.GroupRef, backup.Status.SnapshotID, backup.Spec.Repository
		o.ordinal.value, o.title = backup.Spec.Ordinal, cmp.Or(o.title, backup.Annotations[v1alpha1.AnnotationWorldTitle])
	}
	group, err := readGroup(ctx, o.Client, spec.GroupRef.Name)
	if err != nil {
		return err
	}
	spec.Source.Title = cmp.Or(o.title, titleOfOrdinal(group, o.ordinal.value), backup.Annotations[v1alpha1.AnnotationWorldTitle])
	if o.repository.secret != "" || spec.Repository.SecretRef.Name == "" {
		if spec.Repository, err = o.repositoryOf(backup, group).resolve(spec.GroupRef.Name, group); err != nil {
			return err
		}
	}
	if group == nil && spec.Size == nil && len(spec.Paths) == 0 && !o.putBack.Wanted() && !o.putBack.IsWhole() {
		return fmt.Errorf("ServerGroup %s does not exist, so the size of the new claim is unknown; set --size", spec.GroupRef.Name)
	}
	return nil
}

// backupOfSnapshot returns the Backup that made --snapshot, or an empty one. Without the title that it
// has recorded, the restore of a private world fails and names the title.
func (o *restoreOptions) backupOfSnapshot(ctx context.Context) *v1alpha1.Backup {
	var list v1alpha1.BackupList
	if snapshotID.MatchString(o.snapshot) {
		_ = o.Client.List(ctx, &list, client.InNamespace(o.Client.Namespace))
	}
	for i := range list.Items {
		if backup := &list.Items[i]; strings.HasPrefix(backup.Status.SnapshotID, o.snapshot) {
			return backup
		}
	}
	return &v1alpha1.Backup{}
}

// repositoryOf returns the flags that select the repository with a Backup's snapshot. The user's flags win.
func (o *restoreOptions) repositoryOf(backup *v1alpha1.Backup, group *v1alpha1.ServerGroup) *repositoryFlags {
	if o.repository.secret != "" || !isInOtherRepository(&backup.Status, group) {
		return &o.repository
	}
	secret, claim, _ := strings.Cut(backup.Status.Repository, "/")
	o.Say("Backup %s is not in the group's repository. Reading the backup with Secret %s; to use another Secret, set --secret.", backup.Name, secret)
	return &repositoryFlags{secret: secret, claim: claim}
}

// readBackup returns a Backup that has a snapshot.
func (o *restoreOptions) readBackup(ctx context.Context, name string) (*v1alpha1.Backup, error) {
	backup := &v1alpha1.Backup{}
	switch err := o.Client.Get(ctx, client.ObjectKey{Namespace: o.Client.Namespace, Name: name}, backup); {
	case err != nil:
		return nil, fmt.Errorf("reading Backup %s: %w", name, explainRefusal(err))
	case backup.Status.Phase != v1alpha1.RunSucceeded:
		return nil, fmt.Errorf("the phase of Backup %s is %s, so it has no snapshot; choose a Backup that has succeeded: %s",
			name, cmp.Or(backup.Status.Phase, v1alpha1.RunPending), cluster.Hint(o.Cmd, "backups"))
	case hasReason(backup, v1alpha1.ReasonSnapshotRemoved):
		return nil, fmt.Errorf("a later backup has removed the snapshot of Backup %s because of backup.keep, so it cannot be restored; "+
			"choose a Backup that is listed as Succeeded: %s", name, cluster.Hint(o.Cmd, "backups", backup.Spec.GroupRef.Name))
	}
	return backup, nil
}

// report prints the result, and how to use the claim. It reads the group again, because its other
// entries may have changed during the restore.
func (o *restoreOptions) report(ctx context.Context, restore *v1alpha1.Restore) error {
	status := &restore.Status
	o.Say("Restored snapshot %s%s to claim %s: %s.",
		shortID(status.SnapshotID), madeAt(o.Client, status.SnapshotTime), status.ClaimName, describeFiles(status.Files, status.SizeBytes))
	group, err := readGroup(ctx, o.Client, restore.Spec.GroupRef.Name)
	if err != nil {
		return fmt.Errorf("the restore is complete; to use the restored world, add the claim to storage.existingClaims. The exact entry to add cannot be shown: %w", err)
	}
	next := nextStep{
		name: restore.Spec.GroupRef.Name, group: group, ordinal: o.targetOf(ctx, restore, group), claim: status.ClaimName,
		title: restore.Spec.Source.Title, software: status.Software, command: o.command,
	}
	_, err = fmt.Fprint(o.Cmd.OutOrStdout(), "\n", terminal.CleanLines(next.text()))
	return err
}

// targetOf returns the ordinal of the restored world, or nil. That of a private world's snapshot may now be
// another player's.
func (o *restoreOptions) targetOf(ctx context.Context, restore *v1alpha1.Restore, group *v1alpha1.ServerGroup) *int32 {
	if restore.Spec.Source.Title == "" || group == nil {
		return o.ordinal.value
	}
	ordinal, _ := o.ordinalOfTitle(ctx, group.Name, group, restore.Spec.Source.Title)
	return ordinal
}

// madeAt returns the words that add a snapshot's local time to its ID, or "".
func madeAt(c *cluster.Client, snapshotTime *metav1.Time) string {
	if snapshotTime == nil {
		return ""
	}
	return " of " + c.Local(snapshotTime.Time).Format("2006-01-02 15:04:05 MST")
}
