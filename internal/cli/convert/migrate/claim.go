// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	filescommand "github.com/spawnery/spawnery-operator/internal/cli/files"
	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// call runs another command of the plugin.
func (m *move) call(ctx context.Context, cmd *cobra.Command, stdout io.Writer, args ...string) error {
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetArgs(args)
	cmd.SetOut(stdout)
	cmd.SetErr(m.errOut)
	return cmd.ExecuteContext(ctx)
}

func (m *move) files(ctx context.Context, w *world, verb string, args ...string) error {
	//nolint:contextcheck // The command gets ctx from cobra.
	return m.call(ctx, filescommand.NewCommandThrough(m.client, m.exec), io.Discard, append([]string{verb, "pvc/" + w.Claim}, args...)...)
}

func (m *move) onClaim(ctx context.Context, w *world, access remote.Access, work func(*remote.Session) error) error {
	return remote.Connector{Client: m.client, Run: m.exec, Note: m.note}.With(ctx, "pvc/"+w.Claim, access, work)
}

// markClaim changes labels and annotations in one request, so that no interruption separates them.
func (m *move) markClaim(ctx context.Context, w *world, labels, annotations fields) error {
	metadata := fields{}
	for key, values := range map[string]fields{"labels": labels, "annotations": annotations} {
		if len(values) > 0 {
			metadata[key] = values
		}
	}
	return m.patch(ctx, setup.Ref{Kind: setup.Claim, Name: w.Claim}, fields{"metadata": metadata})
}

// checkAccess also measures the claim for its archive. It cannot try a claim that only one pod may mount.
func (m *move) checkAccess(ctx context.Context, w *world) error {
	if slices.Contains(w.claim.Spec.AccessModes, corev1.ReadWriteOncePod) {
		return nil
	}
	return m.onClaim(ctx, w, remote.Read, func(s *remote.Session) error {
		entries, err := s.List(ctx, files.Request{Operation: files.List, Paths: []string{"."}, Folder: true})
		var bytes int64
		for _, entry := range entries {
			bytes += entry.Size
		}
		return cmp.Or(err, m.checkFreeSpace(w, bytes))
	})
}

func (m *move) archiveClaim(ctx context.Context, w *world, kind string) error {
	name := w.newName(kind, ".tar")
	if err := m.files(ctx, w, "get", "--tar", "/", name); err != nil {
		return err
	}
	w.archive = name
	m.note("Saved " + name)
	return nil
}

// hasSpareCopy reports whether the claim has an unused copy of files that are still here. A pod's are only in its archive.
func (m *move) hasSpareCopy(w *world) bool {
	return w.state == unused && w.claim.Labels[copying] != "" && (m.Compose != nil || w.latest(worldArchive) != "")
}

// emptyClaim lets a copy start with nothing, so that no two worlds are mixed. It archives whatever is not a
// spare copy. No session stays open meanwhile, because an idle one ends after files.Lease.
func (m *move) emptyClaim(ctx context.Context, w *world) error {
	var names []string
	err := m.onClaim(ctx, w, remote.Write, func(s *remote.Session) error {
		entries, err := s.List(ctx, files.Request{Operation: files.List, Paths: []string{"."}})
		for _, entry := range entries {
			if entry.Name != "lost+found" {
				names = append(names, entry.Name)
			}
		}
		return err
	})
	marks := fields{copying: "true"}
	if err == nil && len(names) > 0 && !m.hasSpareCopy(w) {
		marks[returned], err = settled, m.archiveClaim(ctx, w, backupArchive)
	}
	if err != nil {
		return err
	}
	if err := m.markClaim(ctx, w, marks, nil); err != nil || len(names) == 0 {
		return err
	}
	return m.onClaim(ctx, w, remote.Write, func(s *remote.Session) error {
		// The directory has the mount points of the group's other volumes.
		s.Place.OtherVolumes = nil
		return s.Call(ctx, files.Request{Operation: files.Remove, Paths: names, Folder: true}, func(stream files.Stream) error { return stream.Receive(&files.Reply{}) })
	})
}

func (m *move) copyToClaim(ctx context.Context, w *world) error {
	if m.Compose == nil && !w.keepsPod {
		w.archive = w.latest(worldArchive)
	}
	return m.files(ctx, w, "put", "--tar", w.archive, "/")
}

// stopForMove records the start of the downtime, unless an interrupted run has begun it.
func (m *move) stopForMove(ctx context.Context) error {
	m.downSince, _ = time.Parse(time.RFC3339Nano, cmp.Or(m.worlds[0].claim, &corev1.PersistentVolumeClaim{}).Annotations[downSince])
	if m.worlds[0].oldRuns || m.downSince.IsZero() && !m.isMoved() {
		m.downSince, m.isMeasured = time.Now(), true
		if err := m.markClaim(ctx, m.worlds[0], nil, fields{downSince: m.downSince.UTC().Format(time.RFC3339Nano)}); err != nil {
			return err
		}
	}
	return m.stopOld(ctx)
}

// handOver records which files the old server has now, so that a later run can tell whether it has run again.
func (m *move) handOver(ctx context.Context, w *world) error {
	now, err := m.readNew(ctx, w)
	if err == nil && now.group == nil {
		err = fmt.Errorf("the ServerGroup %s has been deleted", w.name)
	}
	if err == nil && m.Compose != nil && w.digest == "" {
		_, err = m.survey(ctx, w, io.Discard)
	}
	if err != nil {
		return err
	}
	annotations := fields{}
	if w.IsCopied {
		annotations[oldDigest] = cmp.Or(w.digest, "none")
	}
	if w.needsCopy() {
		annotations[copiedFor] = now.group.UID
	}
	if err := m.markClaim(ctx, w, fields{naming.LabelManagedBy: naming.ManagedBy, v1alpha1.LabelWorldOf: w.name, copying: nil, returned: nil}, annotations); err != nil {
		return err
	}
	if _, err = worlds.Start(ctx, m.client, cluster.World{Group: now.group}); err != nil {
		return err
	}
	// The owner may have repaired a failed start without an edit of the manifest.
	return worlds.Retry(ctx, m.client, cluster.World{Group: now.group})
}

// stopNew stops a world, unless its group is gone.
func (m *move) stopNew(ctx context.Context, w *world) error {
	now, err := m.readNew(ctx, w)
	if err == nil && now.group != nil && now.group.DeletionTimestamp == nil {
		_, err = worlds.Stop(ctx, m.client, cluster.World{Group: now.group})
	}
	if err != nil {
		return err
	}
	return m.awaitStop(ctx, w)
}

// awaitStop returns when the manager has seen the group's spec, and the world has neither a Server nor a pod.
func (m *move) awaitStop(ctx context.Context, w *world) error {
	return m.until(ctx, "the new server to stop; to see why it does not: kubectl spawnery why servergroup/"+w.name, func(ctx context.Context) (bool, error) {
		now, err := m.readNew(ctx, w)
		return now.server == nil && now.pod == nil && (now.group == nil || worlds.IsObserved(now.group)), err
	})
}

// takeBack stops a copied world first, so that nobody plays on a claim that is marked as outdated.
func (m *move) takeBack(ctx context.Context, w *world) error {
	labels := fields{naming.LabelManagedBy: nil, v1alpha1.LabelWorldOf: nil}
	if w.IsCopied && w.mayRun() {
		if err := m.stopNew(ctx, w); err != nil {
			return err
		}
		labels[copying], labels[returned] = nil, map[side]string{oldSide: settled, newSide: "true"}[w.keep]
	}
	return m.markClaim(ctx, w, labels, fields{copiedFor: nil, downSince: nil})
}

// packBack needs the Network and the group, which give the copy its directory and its user. They may have been
// deleted. A group that is created again does not start, because it no longer has the claim.
func (m *move) packBack(ctx context.Context, w *world) error {
	if err := m.takeBack(ctx, w); err != nil {
		return err
	}
	if err := each(append(m.objectsOf("Network"), m.find("ServerGroup", w.name)), func(object *unstructured.Unstructured) error {
		err := m.awaitDeletion(ctx, object)
		if err == nil {
			_, err = m.reread(ctx, object)
		}
		if apierrors.IsNotFound(err) {
			return m.apply(ctx, object)
		}
		return err
	}); err != nil {
		return err
	}
	return m.archiveClaim(ctx, w, returnArchive)
}

// deleteGroups returns when no new game runs.
func (m *move) deleteGroups(ctx context.Context) error {
	groups := m.objectsOf("ServerGroup", "ProxyGroup")
	return inOrder(ctx, bind(func(ctx context.Context, group *unstructured.Unstructured) error {
		return wrap(client.IgnoreNotFound(m.client.Delete(ctx, group.DeepCopy(), client.PropagationPolicy(metav1.DeletePropagationForeground))), "deleting the group %s", group.GetName())
	}, groups...), bind(m.awaitDeletion, groups...), bind(m.awaitStop, m.worlds...))
}
