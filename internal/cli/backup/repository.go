// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
)

var errNoRepository = errors.New("has no repository")

// repositoryFlags select a repository other than the group's.
type repositoryFlags struct {
	secret, claim, image string
}

func (r *repositoryFlags) addTo(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&r.secret, "secret", "", "the Secret of a repository to use instead of the group's")
	flags.StringVar(&r.claim, "repository-claim", "", "with --secret: the claim that holds the repository")
	flags.StringVar(&r.image, "restic-image", "", "with --secret: the restic image; the default is the group's")
}

func (r *repositoryFlags) validate() error {
	if r.secret == "" && (r.claim != "" || r.image != "") {
		return errors.New("--repository-claim and --restic-image need --secret, which names the Secret with RESTIC_PASSWORD")
	}
	return nil
}

// resolve returns the repository for the spec of a run. It is empty if the group's applies. The
// group is nil if it does not exist.
func (r *repositoryFlags) resolve(name string, group *v1alpha1.ServerGroup) (v1alpha1.BackupRepository, error) {
	var own v1alpha1.BackupRepository
	if group != nil {
		own = group.Spec.Backup.Repository
	}
	switch {
	case r.secret != "":
		return v1alpha1.BackupRepository{
			SecretRef: v1alpha1.LocalReference{Name: r.secret}, ClaimName: r.claim, Image: cmp.Or(r.image, own.Image), Resources: own.Resources,
		}, nil
	case group == nil:
		return own, fmt.Errorf("ServerGroup %s does not exist, so the repository is unknown; name its Secret with --secret, or check -n", name)
	case own.SecretRef.Name == "":
		return own, fmt.Errorf("ServerGroup %s %w; set spec.backup.repository, or name a repository's Secret with --secret", name, errNoRepository)
	}
	return v1alpha1.BackupRepository{}, nil
}

// isInOtherRepository reports whether a backup is known to be outside the group's repository. Different
// names do not prove that, because an owner can rename a Secret or copy a whole repository.
func isInOtherRepository(backup *v1alpha1.BackupStatus, group *v1alpha1.ServerGroup) bool {
	if group == nil || backup.Repository == "" || backup.Repository == group.Spec.Backup.Repository.Key() {
		return false
	}
	current := group.Status.Backup.RepositoryID
	return current != "" && backup.RepositoryID != "" && backup.RepositoryID != current
}

// readGroup returns a Persistent group, or nil if no group has the name.
func readGroup(ctx context.Context, c *cluster.Client, name string) (*v1alpha1.ServerGroup, error) {
	group := &v1alpha1.ServerGroup{}
	switch err := c.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, group); {
	case apierrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("reading ServerGroup %s: %w", name, cluster.Explain(err))
	case group.IsEphemeral():
		return nil, fmt.Errorf("%s is an Ephemeral group, whose servers have no persistent worlds; specify a Persistent group", name)
	}
	return group, nil
}
