// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// poolSize leaves one ordinal free when there are maxWorlds.
	poolSize, maxWorlds = 4, 3
	// stepsPerOwner is the number of random steps of an owner. Most steps have several actions.
	stepsPerOwner = 5
)

// world is a world that the owner wants to keep.
type world struct {
	ordinal int32
	// title is empty in a public group. A private world has one member, whose name is the title.
	title string
	// seed is that of the world's content, and claim the claim that it lives on. Both are unset until
	// the first visit.
	seed  int
	claim string
	awake bool
}

func (w *world) name() string { return naming.PersistentServerName(groupName, w.ordinal) }

func (w *world) String() string {
	return fmt.Sprintf("%s (title %q, seed %d)", w.name(), w.title, w.seed)
}

// selector returns the plugin's flag that the manual uses for the world.
func (w *world) selector() string {
	if w.title == "" {
		return fmt.Sprintf("--ordinal=%d", w.ordinal)
	}
	return "--title=" + w.title
}

// owner runs a group by the manual, makes mistakes, and believes what the product says. The owner
// knows which content each world must have, and compares that with the volumes.
type owner struct {
	*trial
	skipper *skippingClock
	// cached makes polling cheap.
	cached client.Reader

	private bool
	worlds  []*world
	// titles has the present title for the seed of each world, also after its deletion.
	titles map[int]string
	// names counts the titles and other names that have been made up.
	names int
	// secret is the group's Secret, and bucket the location in it. edited is true if the last change
	// of the location was made inside the Secret, which the manager cannot read.
	secret, bucket string
	edited         bool
	// mistake is nil unless the owner has yet to undo one.
	mistake *mistake
	// tested has the results of the restores that the checks have made.
	tested map[restoreTest]restoreResult
}

func newOwnerTrial(seed uint64) *trial {
	t := newTrial(seed, false)
	t.storage = &storage{games: map[types.UID]game{}}
	return t
}

func (t *trial) hasOwner() bool { return t.storage != nil }

// runOwner is the body of an owner's trial.
func (t *trial) runOwner(background *sync.WaitGroup) {
	o := &owner{
		trial: t, skipper: t.clock.(*skippingClock), private: t.random.IntN(4) > 0,
		titles: map[int]string{}, tested: map[restoreTest]restoreResult{},
	}
	objects, err := cache.New(t.Config, cache.Options{Scheme: t.Scheme, Mapper: t.mapper, DefaultNamespaces: map[string]cache.Config{t.namespace: {}}})
	t.Expect(err).NotTo(HaveOccurred())
	background.Go(func() { _ = objects.Start(t.ctx) })
	objects.WaitForCacheSync(t.ctx)
	o.cached = objects
	if *realRestic {
		o.Expect(os.CopyFS(o.storage.path(firstBucket), os.DirFS(o.tools.weakRepository))).To(Succeed())
	}
	if t.careless != nil {
		t.careless.owner = o
		t.careless.run()
		return
	}
	o.openGroup()
	for _, name := range stepNames(stepsPerOwner) {
		o.takeOneOf(slices.DeleteFunc(ownersSteps(), func(s ownerStep) bool { return name != "" && s.name != name }))
	}
}

// stepNames returns the steps of -steps, or else an empty name for each random step.
func stepNames(count int) []string {
	if *fixedSteps != "" {
		return strings.Split(*fixedSteps, ",")
	}
	return make([]string, count)
}

// openGroup creates a group with one world. Most owners then test their backups.
func (o *owner) openGroup() {
	o.install()
	createNetwork(o.trial)
	o.createSecret(firstBucket)
	spec := persistentSpec(1, resource.MustParse("1Gi"), expandableClass)
	// The schedule is due only when the owner skips to it.
	schedule := fmt.Sprintf("%d * * * *", o.start.UTC().Add(-time.Minute).Minute())
	spec.Backup = v1alpha1.BackupPolicy{Schedule: schedule, Keep: 1 + o.random.Int32N(2)}
	spec.Backup.Repository.SecretRef.Name, spec.Sleep.AfterSeconds = o.secret, 1
	if o.random.IntN(3) == 0 {
		spec.Backup.DrillSchedule = schedule
	}
	spec.Backup.KeepDaily = o.random.Int32N(3)
	if o.private {
		makePool(&spec)
	}
	o.createGroup(spec)
	o.startManager()
	o.visit(o.addWorld(0))
	if o.random.IntN(4) > 0 {
		o.leaveSometimes()
		_, _ = o.plugin("backup", groupName)
		if o.random.IntN(3) == 0 {
			_, _ = o.plugin("drill", groupName)
		}
	}
	o.settle()
}

func makePool(spec *v1alpha1.ServerGroupSpec) {
	spec.Replicas, spec.PrivateWorlds.MaxAwake = new(int32(poolSize)), poolSize
}

func (o *owner) newName(prefix string) string {
	o.names++
	return prefix + strconv.Itoa(o.names)
}

func (o *owner) create(object client.Object, description string) {
	o.user.record(nil, "create %s", description)
	o.Expect(o.userClient.Create(o.ctx, object)).To(Succeed())
}

func (o *owner) createGroup(spec v1alpha1.ServerGroupSpec) {
	o.create(&v1alpha1.ServerGroup{ObjectMeta: o.user.objectMeta(groupName), Spec: spec}, "the group")
}

func (o *owner) buildSecret() *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: o.user.objectMeta(o.secret),
		StringData: map[string]string{"RESTIC_REPOSITORY": o.bucket, "RESTIC_PASSWORD": "tests-only-password"},
	}
}

func (o *owner) createSecret(bucket string) {
	o.secret, o.bucket, o.edited = o.newName("backups-"), bucket, false
	o.create(o.buildSecret(), "Secret "+o.secret+" for "+bucket)
}

func (o *owner) group() *v1alpha1.ServerGroup {
	var group v1alpha1.ServerGroup
	o.Expect(o.userClient.Get(o.ctx, o.user.key(groupName), &group)).To(Succeed())
	return &group
}

// contentOf returns the zero value if the claim does not exist.
func (o *owner) contentOf(name string) content { return o.storage.read(o.uidOf(name)) }

func (o *owner) uidOf(name string) types.UID {
	var claim corev1.PersistentVolumeClaim
	o.Expect(client.IgnoreNotFound(o.userClient.Get(o.ctx, o.user.key(name), &claim))).To(Succeed())
	return claim.UID
}

// visited returns the worlds that have content.
func (o *owner) visited() []*world {
	return slices.DeleteFunc(slices.Clone(o.worlds), func(w *world) bool { return w.seed == 0 })
}

// await waits until a check passes with the cache, and then with the API server.
func (o *owner) await(failure string, check func(client.Reader) error) {
	o.eventually(func() error {
		if err := check(o.cached); err != nil {
			return err
		}
		return check(o.userClient)
	}).WithTimeout(*patience).WithPolling(100*time.Millisecond).Should(Succeed(), failure)
}

// awaitGroup waits until a check passes with a status that describes the group's present spec.
func (o *owner) awaitGroup(failure string, check func(*v1alpha1.ServerGroup, client.Reader) error) {
	o.await(failure, func(reader client.Reader) error {
		var group v1alpha1.ServerGroup
		if err := reader.Get(o.ctx, o.user.key(groupName), &group); err != nil {
			return err
		}
		if ptr.Deref(group.Status.ObservedGeneration, 0) != group.Generation {
			return errors.New("the group's status describes an older spec")
		}
		if err := check(&group, reader); err != nil {
			return fmt.Errorf("%w\n%s", err, describeConditions(&group))
		}
		return nil
	})
}

func describeConditions(group *v1alpha1.ServerGroup) string {
	var lines []string
	for _, c := range group.Status.Conditions {
		lines = append(lines, fmt.Sprintf("%s=%s %s: %s", c.Type, c.Status, c.Reason, c.Message))
	}
	return strings.Join(lines, "\n")
}

// settle waits until no run is active. Unless there is a mistake, it also waits until exactly the
// requested worlds run. It then skips a second, because the status has no finer times.
func (o *owner) settle() {
	o.awaitGroup("the group does not reach the requested state", func(group *v1alpha1.ServerGroup, reader client.Reader) error {
		if o.mistake == nil {
			// This owner's manifest always has the claims that are wanted.
			o.user.rejectNewerWorld(group)
			if err := cmp.Or(o.compareStates(group), o.comparePods(group, reader)); err != nil {
				return err
			}
		}
		return o.findActiveRun(reader)
	})
	o.checkAdmissions()
	o.skipper.skip(time.Second)
}

func (o *owner) worldAt(ordinal int32) *world {
	if at := slices.IndexFunc(o.worlds, func(w *world) bool { return w.ordinal == ordinal }); at >= 0 {
		return o.worlds[at]
	}
	return nil
}

func (o *owner) compareStates(group *v1alpha1.ServerGroup) error {
	if len(group.Status.Worlds) != int(*group.Spec.Replicas) {
		return errors.New("the status lacks worlds")
	}
	for _, got := range group.Status.Worlds {
		state, title := v1alpha1.WorldUnassigned, ""
		if w := o.worldAt(*got.Ordinal); w != nil {
			state, title = v1alpha1.WorldAsleep, w.title
			if w.awake {
				state = v1alpha1.WorldAwake
			}
		}
		if got.State != state || got.Title != title {
			return fmt.Errorf("ordinal %d is %s with the title %q, want %s with %q", *got.Ordinal, got.State, got.Title, state, title)
		}
	}
	return nil
}

func (o *owner) comparePods(group *v1alpha1.ServerGroup, reader client.Reader) error {
	var pods corev1.PodList
	if err := reader.List(o.ctx, &pods, client.InNamespace(o.namespace), client.UnsafeDisableDeepCopy); err != nil {
		return err
	}
	got, want := map[string]string{}, map[string]string{}
	for _, pod := range pods.Items {
		got[pod.Name] = podState(&pod) + " on " + podspec.WorldClaim(&pod)
	}
	for _, w := range o.worlds {
		if w.awake {
			want[w.name()] = "Running on " + claimOf(group, w.ordinal)
		}
	}
	if !maps.Equal(got, want) {
		return fmt.Errorf("the pods are %v, want %v", got, want)
	}
	return nil
}

func (o *owner) findActiveRun(reader client.Reader) error {
	if runs := o.unfinishedRunsIn(reader); len(runs) > 0 {
		return fmt.Errorf("%s %s has not ended: %+v", runs[0].Kind, runs[0].GetName(), runs[0].Status.Conditions)
	}
	return nil
}

// deleteClaim also does the work of Kubernetes' claim protection: it releases the claim when no pod uses it.
func (o *owner) deleteClaim(name string) {
	claim := &corev1.PersistentVolumeClaim{}
	if apierrors.IsNotFound(o.userClient.Get(o.ctx, o.user.key(name), claim)) {
		return
	}
	o.monitor.allowDeletion(claim.UID)
	o.user.record(o.userClient.Delete(o.ctx, claim), "delete claim %s", name)
	o.eventually(func() error { return o.monitor.checkUnused(name) }).Should(Succeed())
	release := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
	o.Expect(client.IgnoreNotFound(o.userClient.Patch(o.ctx, claim, release))).To(Succeed())
	o.eventually(func() error { return o.monitor.checkDeleted(claim.UID) }).Should(Succeed())
}
