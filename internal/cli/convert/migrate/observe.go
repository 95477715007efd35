// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// world is a translate.World with the group of the owner's manifest, and what a run knows about it.
type world struct {
	translate.World
	newServer

	name  string
	claim *corev1.PersistentVolumeClaim
	state state
	keep  side
	// oldRuns is true if the old game runs now. In a cluster, oldPod is its pod.
	oldRuns bool
	oldPod  *corev1.Pod
	// keepsPod is true if the world of oldPod is the one to copy. Otherwise that of the newest archive is.
	keepsPod bool
	// digest is that of the stopped old server's files, or "" if they were not read.
	digest string
	// pinned is the image that this run has chosen, and archive the last one that it has written.
	pinned, archive string
}

// newServer holds the objects of a world. Each is nil if it does not exist.
type newServer struct {
	group  *v1alpha1.ServerGroup
	server *v1alpha1.Server
	pod    *corev1.Pod
}

func get[T any, P interface {
	*T
	client.Object
}](ctx context.Context, m *move, noun, name string) (*T, error) {
	return observe.Get[T, P](ctx, m.client, noun, client.ObjectKey{Namespace: m.Namespace, Name: name})
}

func (m *move) readNew(ctx context.Context, w *world) (newServer, error) {
	name := naming.PersistentServerName(w.name, 0)
	group, groupErr := get[v1alpha1.ServerGroup](ctx, m, "group", w.name)
	server, serverErr := get[v1alpha1.Server](ctx, m, "server", name)
	pod, err := get[corev1.Pod](ctx, m, "pod", name)
	if pod != nil && pod.Labels[naming.LabelManagedBy] == "" {
		// An old StatefulSet's pod has the same name.
		pod = nil
	}
	if groupErr != nil {
		return newServer{}, fmt.Errorf("%w; to check the installation: kubectl spawnery doctor", groupErr)
	}
	return newServer{group, server, pod}, errors.Join(serverErr, err)
}

func (m *move) observe(ctx context.Context) error {
	return each(m.worlds, func(w *world) error {
		var err error
		if w.newServer, err = m.readNew(ctx, w); err != nil {
			return err
		}
		if w.claim, err = get[corev1.PersistentVolumeClaim](ctx, m, "claim", w.Claim); err != nil {
			return err
		}
		if err := errors.Join(m.checkOwners(w), m.checkDeletion(w), m.findOld(ctx, w)); err != nil {
			return err
		}
		w.state, w.keep, w.digest = stateOf(w.claim), newSide, ""
		if !w.IsCopied {
			return nil
		}
		if w.state == takenBack && w.wasReturnedBySteps() {
			w.state = superseded
		}
		return m.chooseWorld(ctx, w)
	})
}

func (m *move) chooseWorld(ctx context.Context, w *world) error {
	var err error
	f := facts{state: w.state, choice: side(m.keep[w.name]), goingBack: m.rollback, oldRestarted: !m.rollback && w.hasRestarted()}
	if w.state.hasOwnWorld() {
		// In a cluster, the stop has deleted the original, so even an unused copy is a world of its own.
		f.newRan = m.Compose == nil || w.newRan()
		f.oldRan, err = m.oldRan(ctx, w)
	}
	if m.finalize && errors.Is(err, errNoContainer) {
		// Nothing is left to remove, and the volumes stay.
		f.oldRan, err = false, nil
	}
	w.keep = decide(f)
	w.keepsPod = w.oldPod != nil && w.keep == oldSide && (!f.oldRestarted || f.choice == oldSide)
	return err
}

// hasRestarted reads the name of the newest archive, which has the UID of its pod.
func (w *world) hasRestarted() bool {
	archive := w.latest(worldArchive)
	return w.oldPod != nil && archive != "" && !strings.Contains(archive, string(w.oldPod.UID))
}

// wasReturnedBySteps recognizes the end of a rollback with the steps of 0.6.0. An archive that is older than
// the claim belongs to an earlier move.
func (w *world) wasReturnedBySteps() bool {
	archive := w.name + returnArchive + ".tar"
	info, err := os.Stat("unpacked-" + archive)
	return err == nil && info.ModTime().After(w.claim.CreationTimestamp.Time) && !exists(archive) && w.claim.Annotations[oldDigest] == ""
}

// checkOwners keeps every mode away from the objects of another world.
func (m *move) checkOwners(w *world) error {
	if w.group != nil && claims.MountOf(w.group, 0).Claim != w.Claim {
		return fmt.Errorf("the ServerGroup %s exists and does not use the claim %s; choose another namespace with -n, or rename the old server", w.name, w.Claim)
	}
	if w.claim == nil {
		return nil
	}
	if owner := w.claim.Labels[v1alpha1.LabelWorldOf]; owner != "" && owner != w.name {
		return fmt.Errorf("the claim %s belongs to the ServerGroup %s; choose another namespace with -n, or rename the old server", w.Claim, owner)
	}
	if !w.IsCopied {
		return nil
	}
	if other := w.claim.Annotations[movedFrom]; other != "" && other != m.origin(w) {
		return fmt.Errorf("the claim %s was created for %s, not for %s; choose another namespace with -n, or rename the old server.\nIf both are the same server, run: %s",
			w.Claim, other, m.origin(w), m.Kubectl("annotate", "pvc", w.Claim, "--overwrite", movedFrom+"="+m.origin(w)))
	}
	return checkCreated("claim", w.claim)
}

// origin tells old servers of the same name apart. Compose names a project after the directory of its file.
func (m *move) origin(w *world) string {
	if m.Compose == nil {
		return w.Old.Ref().String()
	}
	host, _ := os.Hostname()
	place, _ := filepath.Abs(cmp.Or(w.folder(), filepath.Dir(m.File)))
	resolved, _ := filepath.EvalSymlinks(place)
	return w.Old.Name + " in " + cmp.Or(resolved, place) + " on " + host
}

// checkDeletion stops every mode, because a claim that is being deleted lasts only as long as its last pod.
func (m *move) checkDeletion(w *world) error {
	switch {
	case w.claim == nil || w.claim.DeletionTimestamp == nil:
		return nil
	case w.pod != nil:
		return fmt.Errorf("the claim %s is being deleted, so a stop would lose its world. %s", w.Claim, claims.Rescue(m.Namespace, w.pod.Name))
	}
	return fmt.Errorf("the claim %s is being deleted, and its files are lost when its last pod stops; copy any that you need, and wait until the claim is gone", w.Claim)
}

// checkCreated refuses an object that no move has created.
func checkCreated(noun string, object client.Object) error {
	if slices.ContainsFunc(object.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool { return entry.Manager == string(creator) }) {
		return nil
	}
	return fmt.Errorf("the %s %s exists, and no migration has created it; choose another namespace with -n, or rename the old server", noun, object.GetName())
}

func (m *move) findOld(ctx context.Context, w *world) error {
	if m.Compose != nil {
		ids, err := m.containers(ctx, w.Old.Name)
		if w.oldRuns = len(ids) > 0; w.oldRuns || err != nil {
			return err
		}
		return checkUnlocked(w)
	}
	pods, err := m.oldPods(ctx, w.Old.Workload)
	at := slices.IndexFunc(pods, func(pod corev1.Pod) bool {
		return pod.Status.Phase == corev1.PodRunning && pod.DeletionTimestamp == nil
	})
	if w.oldRuns, w.oldPod = at >= 0, nil; w.oldRuns {
		w.oldPod = &pods[at]
	}
	return err
}

// newRan also asks the pod, because the status is late while no manager runs.
func (w *world) newRan() bool {
	if uid := w.claim.Annotations[copiedFor]; w.group == nil || uid == "" || uid != string(w.group.UID) || w.group.Status.LastStart != (v1alpha1.GameStart{}) {
		return true
	}
	return w.pod != nil && podstatus.HasStarted(podstatus.Container(w.pod.Status.ContainerStatuses, naming.ContainerServer))
}

// oldRan compares the old server's files with those of the hand-over. Times decide only where there is no
// digest: for a copy by the steps of 0.6.0, and for files that an interrupted rollback has begun to replace.
func (m *move) oldRan(ctx context.Context, w *world) (bool, error) {
	if m.Compose == nil {
		// The files of a stopped pod cannot be read. A rollback does not touch them.
		return !m.rollback && (w.oldRuns || w.state == takenBack), nil
	}
	if w.oldRuns {
		return true, nil
	}
	if err := m.checkContainer(ctx, w); err != nil {
		return true, err
	}
	newest, err := m.survey(ctx, w, io.Discard)
	recorded := w.claim.Annotations[oldDigest]
	isAfterNewest := func(file string) bool {
		info, err := os.Stat(file)
		return err == nil && !newest.After(info.ModTime())
	}
	unchanged := w.digest == recorded || recorded == "" && isAfterNewest(w.name+".moved") || w.state == takenBack && isAfterNewest(w.latest(returnArchive))
	return !unchanged, err
}
