// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// listOptions holds the flags of the backups command.
type listOptions struct {
	follower

	allNamespaces bool
	format        terminal.Format
	repositories  map[string]storedSnapshots
}

// NewListCommand returns the backups command.
func NewListCommand(connection *cluster.Connection) *cobra.Command {
	o := listOptions{repositories: map[string]storedSnapshots{}}
	cmd := &cobra.Command{
		Use:   "backups [GROUP|SERVER]",
		Short: "List the snapshots and copies that can be restored, and the causes of failed backups",
		Long: "Lists the Backups of a namespace, a group or one world, and the other snapshots in their repository,\n" +
			"the newest last. For one world, it also lists the copies on its claim. A Backup is shown as Removed once\n" +
			"backup.keep has removed its snapshot, and as Lost if the repository no longer has it.\n" +
			"Reading the repository and the claim takes a few seconds, and needs the spawnery-admin role. Without\n" +
			"that role, or with -A, -o or --wait=false, the command lists only the Backup objects.",
		Example:           "  kubectl spawnery backups\n  kubectl spawnery backups survival-0\n  kubectl spawnery backups -A -o json",
		Args:              cluster.OptionalArgument,
		ValidArgsFunction: connection.CompleteNames(0, cluster.ServerGroup, cluster.Worlds),
		RunE:              connection.Run(o.run),
	}
	cmd.Flags().BoolVarP(&o.allNamespaces, "all-namespaces", "A", false, "list the backups of all namespaces")
	cmd.Flags().BoolVar(&o.Wait, "wait", true, "also read the repository and the claim")
	o.format.AddFlag(cmd)
	return cmd
}

// run compares the name as text, because a Backup outlives its group and its server.
func (o *listOptions) run(cmd *cobra.Command, c *cluster.Client, args []string) error {
	namespace, scope := c.Namespace, "Namespace "+c.Namespace+" has no Backup"
	if o.allNamespaces {
		namespace, scope = "", "The cluster has no Backup"
	}
	var list v1alpha1.BackupList
	if err := c.List(cmd.Context(), &list, client.InNamespace(namespace)); err != nil {
		return fmt.Errorf("listing the backups: %w", cluster.NameRole(cluster.Explain(err), "spawnery-viewer"))
	}
	c.WarnIfStale(cmd, namespace)
	name := strings.Join(args, "")
	if name != "" {
		scope += " of " + name
		list.Items = slices.DeleteFunc(list.Items, func(b v1alpha1.Backup) bool { return b.Spec.GroupRef.Name != name && worldOf(&b.Spec) != name })
	}
	arrange(&list)
	o.Cmd, o.Client, o.started = cmd, c, time.Now()
	rows := o.rowsOf(cmd.Context(), list.Items, name)
	if len(rows) == 0 && o.format == "" {
		cmd.PrintErrln(terminal.Clean(scope) + ".")
		return nil
	}
	return o.format.Print(cmd.OutOrStdout(), &list, func() string {
		return cluster.HintsOf(cmd.Flags()).Complete(o.table(rows, c.Clock.Now()))
	})
}

// arrange sorts a list, and makes it look like the output of kubectl get.
func arrange(list *v1alpha1.BackupList) {
	slices.SortFunc(list.Items, func(a, b v1alpha1.Backup) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("BackupList"))
	list.ListMeta = metav1.ListMeta{}
	for i := range list.Items {
		list.Items[i].SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("Backup"))
		list.Items[i].ManagedFields = nil
	}
}

// row is a line of the table: a Backup, a snapshot without one, or a copy on a claim.
type row struct {
	Summary

	namespace, world, version string
}

func rowOf(backup *v1alpha1.Backup) row {
	summary, world := summarizeBackup(backup), withTitle(worldOf(&backup.Spec), backup.Annotations[v1alpha1.AnnotationWorldTitle])
	if summary.Cause == "" && backup.Labels[v1alpha1.LabelBackupTrigger] == string(v1alpha1.TriggerImageChange) {
		summary.Cause = fromUpdate
	}
	return row{summary, backup.Namespace, world, backup.Status.Software.Version}
}

func (o *listOptions) table(listed []row, now time.Time) string {
	rows := [][]string{{"NAMESPACE", "NAME", "WORLD", "AGE", "PHASE", "SIZE", "SNAPSHOT", "VERSION", "CAUSE"}}
	for _, r := range listed {
		rows = append(rows, []string{r.namespace, r.Name, r.world, duration.HumanDuration(now.Sub(r.Time)), r.Phase, r.Size, r.Snapshot, r.version, r.Cause})
	}
	if !o.allNamespaces {
		for i := range rows {
			rows[i] = rows[i][1:]
		}
	}
	return terminal.Table(rows)
}

// hasReason reports whether a Backup's condition Succeeded has a reason.
func hasReason(backup *v1alpha1.Backup, reason string) bool {
	succeeded := apimeta.FindStatusCondition(backup.Status.Conditions, v1alpha1.ConditionSucceeded)
	return succeeded != nil && succeeded.Reason == reason
}

// warningOf returns the warning of a successful Backup, or "".
func warningOf(backup *v1alpha1.Backup) string {
	succeeded := apimeta.FindStatusCondition(backup.Status.Conditions, v1alpha1.ConditionSucceeded)
	if warning := backups.WarningIn(ptr.Deref(succeeded, metav1.Condition{}).Message); warning != "" {
		return "Warning: " + terminal.Clean(warning)
	}
	return ""
}

// worldOf returns the name of the server or of the claim that a Backup selects.
func worldOf(spec *v1alpha1.BackupSpec) string {
	if spec.Ordinal == nil {
		return spec.ClaimName
	}
	return naming.PersistentServerName(spec.GroupRef.Name, *spec.Ordinal)
}

// shortID returns the part of a snapshot's ID that restic prints.
func shortID(id string) string { return id[:min(8, len(id))] }

func describeSize(bytes *int64) string { return humanize.IBytes(uint64(ptr.Deref(bytes, 0))) }

func describeFiles(files, bytes *int64) string {
	return describeSize(bytes) + " in " + english.Plural(int(ptr.Deref(files, 0)), "file", "")
}
