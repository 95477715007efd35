// SPDX-License-Identifier: Apache-2.0

// Package backup has the commands that create and list Backups and Restores: backup, backups,
// restore, recover and drill. The manager does the work. No command changes a group's spec.
package backup

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// maxNamed is the most worlds that one sentence names.
const maxNamed = 10

// backupOptions holds the flags of the backup command.
type backupOptions struct {
	follower
	repository   repositoryFlags
	ordinal      ordinalFlag
	claim, title string
	keepAs       string
}

// NewCommand returns the backup command.
func NewCommand(connection *cluster.Connection) *cobra.Command {
	var o backupOptions
	cmd := &cobra.Command{
		Use:   "backup GROUP|SERVER",
		Short: "Back up the worlds of a group, or one world, now",
		Long: "Creates a Backup for each world of a Persistent group, or for one world, and shows the\n" +
			"progress. Players stay connected. The repository is the group's spec.backup.repository,\n" +
			"unless --secret specifies another. The command fails if a backup fails, and prints the cause.\n" +
			"Ctrl-C does not cancel the operation.",
		Example: "  kubectl spawnery backup survival\n" +
			"  kubectl spawnery backup survival-0 --keep season-1\n" +
			"  kubectl spawnery backup survival --ordinal 2\n" +
			"  kubectl spawnery backup --claim survival-2-data",
		Args:              o.checkArguments,
		ValidArgsFunction: connection.CompleteNames(0, cluster.ServerGroup, cluster.Worlds),
		RunE:              func(cmd *cobra.Command, args []string) error { return o.run(cmd, connection, args) },
	}
	cmd.Flags().Var(&o.ordinal, "ordinal", "back up only this ordinal of GROUP, even if its world is stopped")
	cmd.Flags().StringVar(&o.title, "title", "", "back up only the private world of GROUP that has this title")
	cmd.Flags().StringVar(&o.claim, "claim", "", "back up the world on this claim, such as an orphaned claim, instead of GROUP or SERVER")
	cmd.Flags().StringVar(&o.keepAs, "keep", "", "keep the snapshot under this name, which retention never removes")
	o.repository.addTo(cmd)
	o.AddFlags(cmd)
	return cmd
}

func (o *backupOptions) checkArguments(cmd *cobra.Command, args []string) error {
	if err := checkKeptName(o.keepAs); err != nil && cmd.Flags().Changed("keep") {
		return err
	}
	if o.claim == "" {
		return cluster.Arguments("GROUP or SERVER")(cmd, args)
	}
	if len(args) > 0 || o.ordinal.value != nil || o.title != "" {
		return errors.New("--claim selects the world; leave out GROUP, SERVER, --ordinal and --title")
	}
	return nil
}

func (o *backupOptions) run(cmd *cobra.Command, connection *cluster.Connection, args []string) error {
	ctx := cmd.Context()
	if err := errors.Join(o.repository.validate(), o.connect(connection)); err != nil {
		return err
	}
	specs, err := o.plan(ctx, args)
	if err != nil {
		return err
	}
	backups, runs := make([]*v1alpha1.Backup, len(specs)), make([]*run, len(specs))
	for i := range specs {
		backups[i] = &v1alpha1.Backup{ObjectMeta: o.metadata(specs[i].GroupRef.Name, specs[i].Ordinal, "manual"), Spec: specs[i]}
		if err := o.Client.Create(ctx, backups[i], strict); err != nil {
			return fmt.Errorf("creating the Backup of %s: %w", worldOf(&specs[i]), explainRefusal(err))
		}
		o.Say("Created Backup %s of %s.", backups[i].Name, worldOf(&specs[i]))
		runs[i] = backupRun(backups[i])
	}
	return o.followAll(ctx, runs, func(i int) {
		status := &backups[i].Status
		o.Say("Backed up %s as snapshot %s: %s, %s added to the repository.", worldOf(&backups[i].Spec),
			shortID(status.SnapshotID), describeFiles(status.Files, status.SizeBytes), describeSize(status.AddedBytes))
		if o.keepAs != "" && backups[i].Spec.Ordinal != nil {
			o.Say("It is kept. To go back to it: %s", cluster.Hint(cmd, "restore", worldOf(&backups[i].Spec), "--snapshot", o.keepAs, "--restart"))
		}
	})
}

// plan returns the spec of each Backup to create.
func (o *backupOptions) plan(ctx context.Context, args []string) ([]v1alpha1.BackupSpec, error) {
	spec, err := o.findWorld(ctx, args)
	if err != nil {
		return nil, err
	}
	name := spec.GroupRef.Name
	group, err := readGroup(ctx, o.Client, name)
	if err != nil {
		return nil, err
	}
	if spec.Repository, err = o.repository.resolve(name, group); err != nil {
		return nil, err
	}
	if o.title == "" {
		return o.eachWorld(spec, group)
	}
	if spec.Ordinal != nil {
		return nil, errors.New("--title selects the world; specify its group, and leave out --ordinal")
	}
	spec.Ordinal, err = o.ordinalOfTitle(ctx, name, group, o.title)
	return []v1alpha1.BackupSpec{spec}, err
}

// eachWorld returns a spec that selects a world, or else a copy of it for each ordinal below replicas.
func (f *follower) eachWorld(spec v1alpha1.BackupSpec, group *v1alpha1.ServerGroup) ([]v1alpha1.BackupSpec, error) {
	if spec.Ordinal != nil || spec.ClaimName != "" {
		return []v1alpha1.BackupSpec{spec}, nil
	}
	if group == nil || ptr.Deref(group.Spec.Replicas, 0) == 0 {
		return nil, fmt.Errorf("%s has no replicas; select a stopped world with --ordinal", spec.GroupRef.Name)
	}
	var specs []v1alpha1.BackupSpec
	var unvisited []string
	for ordinal := range *group.Spec.Replicas {
		switch status := claims.WorldStatus(group, ordinal); {
		case !group.HasPrivateWorlds() || hasClaim(status):
			spec.Ordinal = &ordinal
			specs = append(specs, spec)
		case status.Title != "":
			unvisited = append(unvisited, naming.PersistentServerName(group.Name, ordinal))
		}
	}
	if len(unvisited) > 0 {
		f.Say("These worlds have no claim yet, and are skipped: %s.", shorten.Join(unvisited, maxNamed))
	}
	if len(specs) == 0 {
		return nil, fmt.Errorf("no world of %s has been visited by a player, so there is nothing to back up", group.Name)
	}
	return specs, nil
}

// findWorld returns a spec without a repository. For a whole group, it selects no world.
func (o *backupOptions) findWorld(ctx context.Context, args []string) (v1alpha1.BackupSpec, error) {
	spec := v1alpha1.BackupSpec{Ordinal: o.ordinal.value, ClaimName: o.claim, KeepAs: o.keepAs}
	if o.claim != "" {
		var err error
		spec.GroupRef.Name, err = o.groupOfClaim(ctx)
		return spec, err
	}
	object, err := o.Client.FindWithWorlds(ctx, args[0], cluster.ServerGroup, cluster.Server)
	if err != nil {
		return spec, err
	}
	spec.GroupRef.Name = object.GetName()
	if server, ok := object.(*v1alpha1.Server); ok {
		if spec.Ordinal != nil {
			return spec, fmt.Errorf("%s is a Server, which has its own ordinal; leave out --ordinal, or name a group", server.Name)
		}
		if server.Spec.Ordinal == nil {
			return spec, fmt.Errorf("%s is a server of an Ephemeral group, and keeps no world; specify a server of a Persistent group", server.Name)
		}
		spec.GroupRef, spec.Ordinal = server.Spec.GroupRef, server.Spec.Ordinal
	}
	return spec, nil
}

func (o *backupOptions) groupOfClaim(ctx context.Context) (string, error) {
	var claim corev1.PersistentVolumeClaim
	if err := o.Client.Get(ctx, client.ObjectKey{Namespace: o.Client.Namespace, Name: o.claim}, &claim); err != nil {
		return "", fmt.Errorf("reading the claim of --claim: %w", explainRefusal(err))
	}
	group := naming.GroupOfClaim(&claim)
	if group == "" {
		return "", fmt.Errorf("claim %s does not belong to a group; to assign the claim to a group, add the labels %s=%s and %s=GROUP",
			o.claim, naming.LabelManagedBy, naming.ManagedBy, v1alpha1.LabelWorldOf)
	}
	return group, nil
}

// metadata returns the metadata of a new run. The run has no owner, so that it outlives its group.
func (f *follower) metadata(group string, ordinal *int32, word string) metav1.ObjectMeta {
	prefix := group + "-"
	if ordinal != nil {
		prefix += strconv.Itoa(int(*ordinal)) + "-"
	}
	return metav1.ObjectMeta{Namespace: f.Client.Namespace, GenerateName: prefix + word + "-", Labels: map[string]string{naming.LabelGroup: group}}
}

var keptName = regexp.MustCompile(`^[a-zA-Z0-9][a-zA-Z0-9._-]{0,39}$`)

// checkKeptName also refuses a name that --snapshot would take for an ID.
func checkKeptName(name string) error {
	if !keptName.MatchString(name) || snapshotID.MatchString(name) {
		return fmt.Errorf("--keep is %q; use up to 40 letters, digits, dots, dashes and underscores, such as season-1, but not only hexadecimal digits", name)
	}
	return nil
}

func describeKept(name string) string {
	if name == "" {
		return ""
	}
	return "Kept as " + name + "."
}

func explainRefusal(err error) error { return cluster.NameRole(cluster.Explain(err), "spawnery-admin") }

// ordinalFlag is the value of --ordinal. Its value is nil if the flag is not set.
type ordinalFlag struct{ value *int32 }

// String implements pflag.Value.
func (f *ordinalFlag) String() string {
	if f.value == nil {
		return ""
	}
	return strconv.Itoa(int(*f.value))
}

// Type implements pflag.Value.
func (*ordinalFlag) Type() string { return "int" }

// Set implements pflag.Value.
func (f *ordinalFlag) Set(text string) error {
	ordinal, err := strconv.ParseInt(text, 10, 32)
	if err != nil || ordinal < 0 || ordinal > claims.MaxOrdinal {
		return fmt.Errorf("use the number at the end of a server's name, from 0 to %d", claims.MaxOrdinal)
	}
	f.value = new(int32(ordinal))
	return nil
}
