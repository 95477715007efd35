// SPDX-License-Identifier: Apache-2.0

package backuprun

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// maxBackups is the number of backups that may run at the same time in one namespace. A restore does
// not wait for it.
const maxBackups = 4

const oneAtATime = "only one Backup or Restore at a time uses the repository in "

// Entry is a run that waits for its turn.
type Entry struct {
	*Run
	// Claim is the claim that it backs up or restores. Repository is a podspec.RepositoryKey.
	Claim, Repository string
	// Awaited is true for a backup of a world that is waking.
	Awaited bool
}

// isAwaited reports whether a run is a backup of a world that is waking. After a change of the image,
// that world would otherwise wait for the backups of all worlds that sleep.
func (o *Observation) isAwaited(run *Run) bool {
	backup, isBackup := run.Object.(*v1alpha1.Backup)
	if !isBackup || backup.Spec.Ordinal == nil {
		return false
	}
	group := o.findGroup(run.Group)
	return group != nil && claims.WorldStatus(group, *backup.Spec.Ordinal).State == v1alpha1.WorldWaking
}

// rank orders restores first, then awaited backups, other backups and drills.
func (e Entry) rank() int {
	switch {
	case e.Drill:
		return 3
	case e.Awaited:
		return 1
	case e.Kind == podspec.KindBackup:
		return 2
	}
	return 0
}

// compareEntries orders by rank, and older runs first.
func compareEntries(a, b Entry) int {
	return cmp.Or(
		cmp.Compare(a.rank(), b.rank()), a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time), strings.Compare(a.GetName(), b.GetName()))
}

// slots holds what the running pods and the earlier entries use. A repository serves one run at a
// time: its claim may be ReadWriteOnce, and restic locks it to remove snapshots.
type slots struct {
	// claims and repositories name the last run in the line for each.
	claims, repositories map[string]string
	backups              int
}

// obstacle describes what an entry waits for, or returns "". It names only the run directly ahead, so
// that the end of one run does not change the status of all others.
func (s *slots) obstacle(entry Entry) string {
	switch {
	case s.isTaken(entry.Claim):
		return s.claims[entry.Claim] + " comes first, because it also uses claim " + entry.Claim
	case s.repositories[entry.Repository] != "":
		return s.repositories[entry.Repository] + " comes first, because " + oneAtATime + entry.Repository
	case entry.Kind == podspec.KindBackup && s.backups >= maxBackups:
		return fmt.Sprintf("other Backups are ahead in the queue, because at most %d run at the same time in a namespace", maxBackups)
	}
	return ""
}

// isTaken reports whether a run is in the line for a claim. The claim of a drill is "".
func (s *slots) isTaken(claim string) bool { return claim != "" && s.claims[claim] != "" }

func (s *slots) take(kind podspec.Kind, repository, run string) {
	s.repositories[repository] = run
	if kind == podspec.KindBackup {
		s.backups++
	}
}

// add puts an earlier entry into the lines for its claim and its repository.
func (s *slots) add(entry Entry) {
	run := fmt.Sprintf("%s %s", entry.Kind, entry.GetName())
	switch {
	case entry.Status.BlockedSince != nil, s.isTaken(entry.Claim):
	case s.repositories[entry.Repository] != "":
		s.repositories[entry.Repository] = run
	case s.obstacle(entry) == "":
		s.take(entry.Kind, entry.Repository, run)
	}
	s.claims[entry.Claim] = run
}

// TakeTurn starts the run if no pod and no earlier run needs its claim or its repository. A run that
// is blocked keeps its place for its claim, but lets others use the repository.
func (o *Observation) TakeTurn() Decision {
	if problem := o.unreadable(); problem != "" {
		return Block(v1alpha1.ReasonPodRefused, problem)
	}
	own := o.ownEntry()
	if o.FarBack {
		return Queue(fmt.Sprintf("%d or more backups or restores are ahead in the queue, because %s", headLength, oneAtATime+own.Repository))
	}
	used := o.slotsOfPods()
	for _, entry := range o.Others {
		if compareEntries(entry, own) >= 0 {
			break
		}
		used.add(entry)
	}
	if obstacle := used.obstacle(own); obstacle != "" {
		return Queue(obstacle)
	}
	return Start()
}

func (o *Observation) slotsOfPods() slots {
	used := slots{claims: map[string]string{}, repositories: map[string]string{}}
	for i := range o.Pods {
		if pod := &o.Pods[i]; o.isWorking(pod) && (o.Run.Drill || !naming.IsDrillPod(pod)) {
			kind := podspec.KindRestore
			if pod.Labels[naming.LabelRole] == naming.RunRoleBackup {
				kind = podspec.KindBackup
			}
			run := "pod " + pod.Name
			if owner := metav1.GetControllerOfNoCopy(pod); owner != nil {
				run = owner.Kind + " " + owner.Name
			}
			used.claims[podspec.RunClaim(pod)] = run
			used.take(kind, pod.Annotations[podspec.AnnotationRepository], run)
		}
	}
	return used
}

// GiveWay ends a drill whose pod may keep the repository's claim from the pod of a Backup or a Restore.
// A server may be waiting for that run. The cache usually lacks the claim, so the API server has the last word.
func (o *Observation) GiveWay() Decision {
	shared := o.RepositoryClaim != nil && slices.Contains(o.RepositoryClaim.Spec.AccessModes, corev1.ReadWriteMany)
	if o.Repository.ClaimName == "" || shared {
		return Decision{}
	}
	for i := range o.Pods {
		if pod := &o.Pods[i]; o.isWorking(pod) && !naming.IsDrillPod(pod) && pod.Annotations[podspec.AnnotationRepository] == podspec.RepositoryKey(o.Repository) {
			return Fail(v1alpha1.ReasonInterrupted, fmt.Sprintf("the drill has no result, because it was canceled so that pod %s could run. That pod also needs "+
				"claim %s, which is not ReadWriteMany. Run the drill again when no backup is running", pod.Name, o.Repository.ClaimName))
		}
	}
	return Decision{}
}

// isWorking reports whether restic may run in a pod, now or later. A pod that outlasts its grace
// period is on a dead node, and must not block other runs.
func (o *Observation) isWorking(pod *corev1.Pod) bool {
	return !podstatus.Finished(pod) && (pod.DeletionTimestamp == nil || o.Now.Before(pod.DeletionTimestamp.Time))
}
