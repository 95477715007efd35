// SPDX-License-Identifier: Apache-2.0

package backuprun

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/decoding"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Observation is what both controllers read about a run. Its objects may share memory with the cache
// and must not be modified.
type Observation struct {
	Now time.Time
	Run *Run
	// Pod is the run's pod, or nil.
	Pod *corev1.Pod
	// Claim is the claim that the run backs up or restores. The controller sets it.
	Claim string
	// Ordinal is that of a Backup's world, or nil for a claim that no ordinal uses. The controller sets it.
	Ordinal *int32

	// Groups are all ServerGroups of the namespace. Group is the run's, or nil if it does not exist or
	// is not Persistent.
	Groups []v1alpha1.ServerGroup
	Group  *v1alpha1.ServerGroup
	// Repository is the run's own or the group's. It is zero if neither has one.
	Repository v1alpha1.BackupRepository

	// The other fields are set only until the run has started, and always for a drill.

	// Network is the accepted Network of the namespace, or nil.
	Network *v1alpha1.Network
	// RepositoryClaim is nil if the repository has no claim or the claim does not exist.
	RepositoryClaim *corev1.PersistentVolumeClaim
	// Pods are the pods of all runs in the namespace.
	Pods []corev1.Pod
	// Others are the other runs that wait, in order.
	Others []Entry
	// FarBack is true if the run is behind the head of its repository's line. Pods and Others are then not read.
	FarBack bool
}

// Observe reads the state of a run from reader, which is the cache or the API server. repository is
// the one in the run's spec.
func (d *Driver) Observe(ctx context.Context, reader client.Reader, run *Run, repository v1alpha1.BackupRepository) (*Observation, error) {
	observed := &Observation{Now: d.Clock.Now(), Run: run}
	var err error
	if observed.Pod, err = readPod(ctx, reader, run); err != nil {
		return nil, err
	}
	var groups v1alpha1.ServerGroupList
	if err := list(ctx, reader, run, &groups); err != nil {
		return nil, err
	}
	observed.Groups = groups.Items
	observed.Group = observed.findGroup(run.Group)
	observed.Repository = resolveRepository(repository, observed.Group)
	if observed.Started() && !run.Drill {
		return observed, nil
	}
	if err := observeSettings(ctx, reader, observed); err != nil {
		return nil, err
	}
	return observed, d.observeQueue(ctx, reader, observed)
}

func list(ctx context.Context, reader client.Reader, run *Run, into client.ObjectList, options ...client.ListOption) error {
	err := reader.List(ctx, into, append(options, client.InNamespace(run.GetNamespace()), client.UnsafeDisableDeepCopy)...)
	return kube.Wrap(err, "read the %T of namespace %s", into, run.GetNamespace())
}

// readPod returns the run's pod, or nil. A pod with that name and another owner is not the run's.
func readPod(ctx context.Context, reader client.Reader, run *Run) (*corev1.Pod, error) {
	pod, err := observe.Get[corev1.Pod](ctx, reader, "pod", client.ObjectKey{Namespace: run.GetNamespace(), Name: run.PodName()})
	if pod == nil || !kube.OwnedBy(pod, run.GetUID()) {
		return nil, err
	}
	return pod, nil
}

func (o *Observation) findGroup(name string) *v1alpha1.ServerGroup {
	for i := range o.Groups {
		if group := &o.Groups[i]; group.Name == name && !group.IsEphemeral() {
			return group
		}
	}
	return nil
}

// unreadable names a value that could not be read in one of the specs that the pod is built from.
func (o *Observation) unreadable() string {
	return cmp.Or(decoding.Problem(o.Run), decoding.GroupProblem(cmp.Or(o.Group, &v1alpha1.ServerGroup{}), cmp.Or(o.Network, &v1alpha1.Network{})))
}

// PolicyOf returns a group's spec.backup. It is zero if the group is nil or has none.
func PolicyOf(group *v1alpha1.ServerGroup) v1alpha1.BackupPolicy {
	if group == nil {
		return v1alpha1.BackupPolicy{}
	}
	return group.Spec.Backup
}

func resolveRepository(own v1alpha1.BackupRepository, group *v1alpha1.ServerGroup) v1alpha1.BackupRepository {
	return cmp.Or(own, PolicyOf(group).Repository)
}

// observeSettings reads the Network and the repository's claim. The cache usually lacks that claim.
func observeSettings(ctx context.Context, reader client.Reader, observed *Observation) error {
	var networks v1alpha1.NetworkList
	if err := list(ctx, reader, observed.Run, &networks); err != nil {
		return err
	}
	for i := range networks.Items {
		if apimeta.IsStatusConditionTrue(networks.Items[i].Status.Conditions, v1alpha1.ConditionAccepted) {
			observed.Network = &networks.Items[i]
		}
	}
	if observed.Repository.ClaimName == "" {
		return nil
	}
	var err error
	observed.RepositoryClaim, err = live.Claim(ctx, reader, observed.Run.GetNamespace(), observed.Repository.ClaimName)
	return err
}

// PlannedClaim returns the claim that a Backup's spec and its group's spec select. It returns "" for
// an ordinal of a group that is nil.
func PlannedClaim(backup *v1alpha1.Backup, group *v1alpha1.ServerGroup) string {
	ordinal := backup.Spec.Ordinal
	if ordinal == nil || group == nil {
		return backup.Spec.ClaimName
	}
	return claims.MountOf(group, *ordinal).Claim
}

// CheckRepository fails a run that has no repository, or whose repository is on the claim of a world.
func (o *Observation) CheckRepository() Decision {
	name := o.Repository.ClaimName
	switch {
	case o.Repository.SecretRef.Name == "":
		return Fail(v1alpha1.ReasonRepositoryNotConfigured, fmt.Sprintf(
			"ServerGroup %s has no backup.repository; set that field, or set spec.repository in a new %s", o.Run.Group, o.Run.Kind))
	case name != "" && o.isWorld(name):
		return Fail(v1alpha1.ReasonRepositoryNotConfigured, fmt.Sprintf(
			"repository.claimName is %s, which is the claim of a world; give the repository a claim of its own", name))
	}
	return Decision{}
}

func (o *Observation) isWorld(name string) bool {
	byName, _, _ := naming.OrdinalOfDataClaim(name)
	if name == o.Claim || o.findGroup(byName) != nil {
		return true
	}
	if claim := o.RepositoryClaim; claim != nil && claim.Labels[naming.LabelManagedBy] == naming.ManagedBy && naming.GroupOfClaim(claim) != "" {
		return true
	}
	return slices.ContainsFunc(o.Groups, func(group v1alpha1.ServerGroup) bool {
		return slices.ContainsFunc(group.Spec.Storage.ExistingClaims, func(entry v1alpha1.ExistingClaim) bool { return entry.Name == name })
	})
}

// PodInputs returns the inputs of the pod that both kinds have.
func (o *Observation) PodInputs() podspec.Run {
	return podspec.Run{Kind: o.Run.Kind, Owner: o.Run.Object, Drill: o.Run.Drill, Network: o.Network, Group: o.Group, Repository: o.Repository, Claim: o.Claim}
}
