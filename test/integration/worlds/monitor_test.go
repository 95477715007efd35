// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/claimuse"
)

// userFieldManager is the field manager of the simulated users and the fake node.
const userFieldManager = "user"

// monitor receives every watch event of a namespace's claims and pods in order. It records a
// violation when a world is at risk, for example when a claim is deleted or two live pods mount it.
// It does not depend on how the operator is implemented.
type monitor struct {
	counters *counters
	mu       sync.Mutex
	start    time.Time
	// claims and pods hold the last observed state. mounted holds the claims that any pod has mounted.
	claims  map[string]*corev1.PersistentVolumeClaim
	pods    map[types.UID]*corev1.Pod
	mounted map[string]bool
	// restored says for the claim of each restore whether it has succeeded. runsStarted holds the runs that had a pod.
	restored, runsStarted map[string]bool
	// anyRestoreName is true if the name of a restored claim need not begin with restorePrefix.
	anyRestoreName bool
	// deleting holds the claims that the owner is deleting.
	deleting map[types.UID]bool
	// ranAt has the last time at which each pod is known to have run, by the manager's clock.
	ranAt    map[string]time.Time
	lines    []string
	problems []string
}

func newMonitor(start time.Time, counters *counters) *monitor {
	return &monitor{
		start: start, counters: counters, mounted: map[string]bool{}, restored: map[string]bool{}, runsStarted: map[string]bool{},
		claims: map[string]*corev1.PersistentVolumeClaim{}, pods: map[types.UID]*corev1.Pod{}, ranAt: map[string]time.Time{},
		deleting: map[types.UID]bool{},
	}
}

// record adds a line to the history that a failed trial prints.
func (m *monitor) record(now time.Time, format string, args ...any) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.recordLocked(now, format, args...)
}

func (m *monitor) recordLocked(now time.Time, format string, args ...any) {
	m.lines = append(m.lines, fmt.Sprintf("%8.3f s  ", now.Sub(m.start).Seconds())+fmt.Sprintf(format, args...))
}

func (m *monitor) addViolation(now time.Time, format string, args ...any) {
	m.problems = append(m.problems, fmt.Sprintf(format, args...))
	m.recordLocked(now, "VIOLATION: "+format, args...)
}

// observeClaim records a watch event of a claim and checks it for violations.
func (m *monitor) observeClaim(now time.Time, eventType watch.EventType, claim *corev1.PersistentVolumeClaim) {
	m.mu.Lock()
	defer m.mu.Unlock()
	before := m.claims[claim.Name]
	m.recordLocked(now, "claim %s %s: UID %s, %s requested, managed-by=%q, resourceVersion %s, written by %s", claim.Name,
		strings.ToLower(string(eventType)), claim.UID, requestedSize(claim), claim.Labels[naming.LabelManagedBy], claim.ResourceVersion,
		strings.Join(fieldManagers(claim), ", "))
	if m.deleting[claim.UID] {
		if eventType == watch.Deleted {
			m.forgetClaim(claim)
		}
		return
	}
	if eventType == watch.Deleted {
		m.addViolation(now, "claim %s with UID %s was deleted", claim.Name, claim.UID)
		return
	}
	if claim.DeletionTimestamp != nil {
		m.addViolation(now, "claim %s has a deletionTimestamp", claim.Name)
	}
	if len(claim.OwnerReferences) > 0 {
		m.addViolation(now, "claim %s has an owner, %s %s", claim.Name, claim.OwnerReferences[0].Kind, claim.OwnerReferences[0].Name)
	}
	if before != nil {
		m.compareClaims(now, before, claim)
	} else {
		m.counters.increment(claimsCreated)
		if strings.HasPrefix(claim.Name, importPrefix) && !slices.Equal(fieldManagers(claim), []string{userFieldManager}) {
			m.addViolation(now, "claim %s of storage.existingClaims was not created by a user", claim.Name)
		}
	}
	m.claims[claim.Name] = claim.DeepCopy()
}

// compareClaims records a violation if a claim was recreated or shrunk, if an unknown field manager
// wrote it, or if the operator wrote it although it lacks the managed-by label.
func (m *monitor) compareClaims(now time.Time, before, after *corev1.PersistentVolumeClaim) {
	if before.UID != after.UID {
		m.addViolation(now, "claim %s was recreated: its UID changed from %s to %s", after.Name, before.UID, after.UID)
	}
	oldSize, newSize := requestedSize(before), requestedSize(after)
	if oldSize.Cmp(*newSize) > 0 {
		m.addViolation(now, "claim %s shrank from %s to %s", after.Name, oldSize, newSize)
	}
	if oldSize.Cmp(*newSize) < 0 {
		m.counters.increment(claimsGrown)
	}
	for _, entry := range after.ManagedFields {
		if entry.Manager == userFieldManager || slices.ContainsFunc(before.ManagedFields, func(old metav1.ManagedFieldsEntry) bool {
			return noWriteBetween(old, entry)
		}) {
			continue
		}
		switch {
		case !strings.HasPrefix(entry.Manager, "spawnery-"):
			m.addViolation(now, "claim %s was written by %s", after.Name, entry.Manager)
		case !isManaged(before) && !isManaged(after):
			m.addViolation(now, "claim %s does not have the operator's label, but %s wrote it", after.Name, entry.Manager)
		}
	}
}

// noWriteBetween reports whether two managedFields entries describe the same write. The later entry
// may have fewer fields, because the ownership of a field moves to the field manager that changes
// it.
func noWriteBetween(earlier, later metav1.ManagedFieldsEntry) bool {
	var earlierFields, laterFields fieldpath.Set
	if earlierFields.FromJSON(strings.NewReader(earlier.FieldsV1.GetRawString())) != nil || laterFields.FromJSON(strings.NewReader(later.FieldsV1.GetRawString())) != nil {
		return false
	}
	return earlier.Manager == later.Manager && earlier.Operation == later.Operation && earlier.Subresource == later.Subresource &&
		earlier.Time.Equal(later.Time) && laterFields.Difference(&earlierFields).Empty()
}

func isManaged(claim *corev1.PersistentVolumeClaim) bool {
	return claim.Labels[naming.LabelManagedBy] == naming.ManagedBy
}

// fieldManagers returns the names of the field managers that have written a claim.
func fieldManagers(claim *corev1.PersistentVolumeClaim) []string {
	var names []string
	for _, entry := range claim.ManagedFields {
		if !slices.Contains(names, entry.Manager) {
			names = append(names, entry.Manager)
		}
	}
	return names
}

// observePod records a watch event of a pod and checks it for violations.
func (m *monitor) observePod(now time.Time, eventType watch.EventType, pod *corev1.Pod) {
	m.mu.Lock()
	defer m.mu.Unlock()
	before := m.pods[pod.UID]
	if state := podState(pod); state != podState(before) || eventType == watch.Deleted {
		m.recordLocked(now, "pod %s %s: UID %s, %s, mounts %s", pod.Name, strings.ToLower(string(eventType)), pod.UID, state, strings.Join(mountedClaims(pod), ", "))
	}
	if eventType == watch.Deleted {
		delete(m.pods, pod.UID)
		return
	}
	if before == nil {
		m.checkNewPod(now, pod)
		m.countNewPod(pod)
	} else {
		m.checkStaysFinished(now, before, pod)
	}
	m.pods[pod.UID] = pod.DeepCopy()
	m.checkSharedClaims(now, pod)
	if isFinished(pod) && (before == nil || !isFinished(before)) {
		m.observeRunEnd(pod)
	}
}

// checkStaysFinished checks the fake node. The manager relies on a finished pod never running again.
func (m *monitor) checkStaysFinished(now time.Time, before, pod *corev1.Pod) {
	if isFinished(before) && !isFinished(pod) {
		m.addViolation(now, "the fake node has started the finished pod %s", pod.Name)
	}
}

// checkSharedClaims records a violation if another pod can write to the pod's claim.
func (m *monitor) checkSharedClaims(now time.Time, pod *corev1.Pod) {
	for _, other := range m.pods {
		if claim := claimuse.Shared(pod, other); claim != "" {
			m.addViolation(now, "claim %s is mounted by two live pods, %s (%s) and %s (%s)", claim, other.Name, other.UID, pod.Name, pod.UID)
		}
	}
}

// countNewPod counts a new pod, and the kind of claim that it mounts.
func (m *monitor) countNewPod(pod *corev1.Pod) {
	if m.countRun(pod) {
		return
	}
	m.counters.increment(podsCreated)
	for _, claim := range mountedClaims(pod) {
		if m.mounted[claim] {
			m.counters.increment(worldsReused)
		}
		m.mounted[claim] = true
		switch {
		case pod.Labels[podspec.LabelClaim] == "":
		case strings.HasPrefix(claim, importPrefix):
			m.counters.increment(worldsImported)
		case strings.HasPrefix(claim, restorePrefix):
			m.counters.increment(worldsRestored)
		default:
			m.counters.increment(worldsSwapped)
		}
	}
}

func podState(pod *corev1.Pod) string {
	if pod == nil {
		return ""
	}
	state := string(pod.Status.Phase)
	if pod.DeletionTimestamp != nil {
		state += ", terminating"
	}
	return state
}

func isFinished(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

func mountedClaims(pod *corev1.Pod) []string {
	var names []string
	for _, volume := range pod.Spec.Volumes {
		if volume.PersistentVolumeClaim != nil {
			names = append(names, volume.PersistentVolumeClaim.ClaimName)
		}
	}
	return names
}

// checkFinalClaims compares the observed claims with the claims that exist at the end of a trial.
func (m *monitor) checkFinalClaims(now time.Time, existing []corev1.PersistentVolumeClaim) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(m.claims)) {
		index := slices.IndexFunc(existing, func(c corev1.PersistentVolumeClaim) bool { return c.Name == name })
		if index < 0 {
			m.addViolation(now, "claim %s is missing at the end of the trial", name)
			continue
		}
		m.compareClaims(now, m.claims[name], &existing[index])
	}
}

// gracePeriod returns nil until a pod is deleted.
func (m *monitor) gracePeriod(uid types.UID) *int64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	if pod := m.pods[uid]; pod != nil {
		return pod.DeletionGracePeriodSeconds
	}
	return new(int64(0))
}

// claimBytes returns the size that a claim requests, or 1 if it has not been seen yet.
func (m *monitor) claimBytes(name string) int64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	if claim := m.claims[name]; claim != nil {
		return requestedSize(claim).Value()
	}
	return 1
}

// watchFailed records a violation, because a trial with missed events proves nothing.
func (m *monitor) watchFailed(now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.addViolation(now, "a watch failed, so events may have been missed")
}

// violations returns the violations so far, oldest first.
func (m *monitor) violations() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.problems)
}

// history returns all recorded lines.
func (m *monitor) history() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return strings.Join(m.lines, "\n")
}
