// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/archive"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/old"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
)

// A move of 0.6.0 or 0.7.0 has no record. It has left these marks on its claim, and some files in its directory.
const (
	copyingLabel  = v1alpha1.GroupName + "/copying"
	returnedLabel = v1alpha1.GroupName + "/returned"
	movedFrom     = v1alpha1.GroupName + "/moved-from"
	oldDigest     = v1alpha1.GroupName + "/old-digest"
	copiedFor     = v1alpha1.GroupName + "/copied-for"
	downSince     = v1alpha1.GroupName + "/down-since"
)

func savedAnswers(group string) map[string]string {
	answers := map[string]string{}
	for _, key := range []string{record.JavaRelease, record.OnlineMode} {
		if answer, err := os.ReadFile(group + "." + key); err == nil {
			answers[key] = strings.TrimSpace(string(answer))
		}
	}
	return answers
}

// readMarks returns the record of a world that has none yet.
func readMarks(ctx context.Context, m *move, w *world) (*record.World, error) {
	r := &record.World{Claim: w.Claim, SubPath: claims.MountOf(w.Group, 0).SubPath, Answers: savedAnswers(w.name)}
	claim, err := objects.Get[corev1.PersistentVolumeClaim](ctx, m.cluster, "claim", w.Claim)
	if claim == nil || !w.IsCopied && claim.Labels[v1alpha1.LabelWorldOf] != w.name && !w.old.IsFenced {
		return r, err
	}
	r.Origin, r.Phase = claim.Annotations[movedFrom], phaseOf(claim, w.name)
	r.OldDigest, r.CopiedFor = claim.Annotations[oldDigest], types.UID(claim.Annotations[copiedFor])
	r.DownSince, _ = time.Parse(time.RFC3339Nano, claim.Annotations[downSince])
	if err := adoptObjects(ctx, m, claim); err != nil || !w.IsCopied {
		return r, err
	}
	if _, err := m.cluster.CheckFree(ctx, w.claimRef()); err != nil {
		return nil, err
	}
	if w.old.KeepsFiles {
		r.Original = findOriginal(w.name, r.OldDigest)
		return r, readOldFiles(r, w, m.oldFiles(ctx, w), claim.CreationTimestamp.Time)
	}
	// The rollback of a pod has ended in the phase Returning.
	if r.Original, r.OldHolds = findOriginal(w.name, ""), record.Nothing; r.Phase == record.Returning && !w.old.IsFenced {
		r.Phase = record.Returned
	}
	return r, nil
}

func phaseOf(claim *corev1.PersistentVolumeClaim, group string) record.Phase {
	returned, unpacked := claim.Labels[returnedLabel], group+archive.Return+".tar"
	// The steps of 0.6.0 renamed that archive at their end. One that is older than the claim belongs to an earlier move.
	wasUnpacked := modified("unpacked-"+unpacked).After(claim.CreationTimestamp.Time) && modified(unpacked).IsZero() && claim.Annotations[oldDigest] == ""
	switch {
	case claim.Labels[v1alpha1.LabelWorldOf] != "":
		return record.HandedOver
	case returned == "true" && !wasUnpacked:
		return record.Returning
	case returned != "true" && claim.Labels[copyingLabel] != "":
		return record.Copying
	case returned != "":
		return record.Returned
	case claim.Annotations[movedFrom] != "" && claim.Annotations[oldDigest] == "":
		return record.New
	}
	// Someone has removed the labels, or the record. The claim may have the newest world.
	return record.Returning
}

func modified(file string) time.Time {
	info, err := os.Stat(file)
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// adoptObjects leaves out the objects that are older than the claim, because the owner has made those.
func adoptObjects(ctx context.Context, m *move, claim *corev1.PersistentVolumeClaim) error {
	return sequence.Each(m.edited.Of("Network", "ServerGroup", "ProxyGroup", "ConfigMap"), func(object *unstructured.Unstructured) error {
		live, err := m.cluster.Reread(ctx, object)
		if err == nil && !live.GetCreationTimestamp().Time.Before(claim.CreationTimestamp.Time) && live.GetAnnotations()[corev1.LastAppliedConfigAnnotation] != "" {
			m.cluster.Adopt(live)
		}
		return client.IgnoreNotFound(err)
	})
}

// archivesOf returns the newest archive of a kind first. Those of 0.6.0 have no time in their names.
func archivesOf(group, kind string) []string {
	names, _ := filepath.Glob(group + kind + ".[0-9]*.tar")
	if slices.Reverse(names); !modified(group + kind + ".tar").IsZero() {
		names = append(names, group+kind+".tar")
	}
	return names
}

// findOriginal takes the oldest archive that has the digest, because a rollback into a volume has archived the old place
// again, with any mixture that it had left. Without a digest, it takes the newest.
func findOriginal(group, digest string) record.Archive {
	var found record.Archive
	for _, name := range archivesOf(group, archive.World) {
		contents, err := archive.Survey(archive.Open(name))
		if err != nil || digest != "" && contents.Digest() != digest {
			continue
		}
		// The name of a pod's archive has the pod's UID.
		parts := append(strings.Split(strings.TrimSuffix(name, ".tar"), "."), "", "")
		if found = (record.Archive{Name: name, Digest: contents.Digest(), Run: parts[2], Version: contents.Version}); digest == "" {
			break
		}
	}
	return found
}

// readOldFiles finds out what the old place holds. Where there is no digest, only the times of the files tell.
func readOldFiles(r *record.World, w *world, files archive.Source, begun time.Time) error {
	returned := modified(cmp.Or(append(archivesOf(w.name, archive.Return), "unpacked-"+w.name+archive.Return+".tar")...))
	if !returned.After(modified(r.Original.Name)) || !returned.After(begun) {
		// It is of an earlier move.
		returned = time.Time{}
	}
	if r.Phase == record.Returned && !returned.IsZero() {
		r.OldHolds = record.ReturnedFiles
	}
	if !r.Phase.HasOwnWorld() {
		return nil
	} else if w.old.Runs {
		compareOldFiles(r, w, &archive.Contents{Newest: time.Now()}, returned)
		return nil
	}
	contents, err := archive.Survey(files)
	if err == nil {
		compareOldFiles(r, w, contents, returned)
	} else if !errors.Is(err, old.ErrNoContainer) {
		return err
	}
	return nil
}

// compareOldFiles takes the time at which a rollback has archived the claim, or zero.
func compareOldFiles(r *record.World, w *world, contents *archive.Contents, returned time.Time) {
	switch {
	case contents.Digest() == r.OldDigest:
	case r.Phase == record.Returning && !returned.IsZero():
		if r.OldHolds = record.Partial; !contents.Newest.After(returned) {
			r.OldRun = w.old.Run
		}
	case r.OldDigest == "" && !contents.Newest.After(modified(w.name+".moved")):
		r.OldDigest = contents.Digest()
	}
}

// removeMarks follows the first write of the record. A later loss of the record must not bring outdated marks back.
func removeMarks(ctx context.Context, c *objects.Cluster, w *world) error {
	if w.claim == nil {
		return nil
	}
	labels, annotations := objects.Fields{}, objects.Fields{}
	for _, key := range []string{copyingLabel, returnedLabel, movedFrom, oldDigest, copiedFor, downSince} {
		if w.claim.Labels[key] != "" {
			labels[key] = nil
		} else if w.claim.Annotations[key] != "" {
			annotations[key] = nil
		}
	}
	if len(labels)+len(annotations) == 0 {
		return nil
	}
	return patchClaim(ctx, c, w.claim.Name, objects.Fields{"labels": labels, "annotations": annotations})
}
