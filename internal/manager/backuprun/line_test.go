// SPDX-License-Identifier: Apache-2.0

package backuprun_test

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/backuprun"
)

// pool is a cache with one queued Backup and seven stored ones for each world.
type pool struct {
	client.Client

	group          v1alpha1.ServerGroup
	queued, stored []v1alpha1.Backup
	clock          *clocktesting.FakeClock
	driver         *backuprun.Driver
}

func newPool(worlds int) *pool {
	p := &pool{clock: clocktesting.NewFakeClock(now), stored: make([]v1alpha1.Backup, 7*worlds)}
	p.driver = &backuprun.Driver{Client: p, Clock: p.clock}
	p.group.Name, p.group.Spec.Type, p.group.Spec.Backup.Repository = "islands", v1alpha1.GroupPersistent, repository("restic")
	for i := range int32(worlds) {
		var backup v1alpha1.Backup
		backup.Name = fmt.Sprintf("islands-%03d", i)
		backup.UID, backup.Spec.GroupRef.Name, backup.Spec.Ordinal = types.UID(backup.Name), "islands", &i
		p.queued = append(p.queued, backup)
		p.group.Status.Worlds = append(p.group.Status.Worlds, v1alpha1.WorldStatus{Ordinal: &i, State: v1alpha1.WorldAsleep})
	}
	for i := range p.stored {
		p.stored[i].Status.Phase = v1alpha1.RunSucceeded
	}
	return p
}

func (*pool) Get(context.Context, client.ObjectKey, client.Object, ...client.GetOption) error {
	return nil
}

// List leaves the stored Backups out if it is given an index.
func (p *pool) List(_ context.Context, into client.ObjectList, options ...client.ListOption) error {
	switch list := into.(type) {
	case *v1alpha1.ServerGroupList:
		list.Items = []v1alpha1.ServerGroup{p.group}
	case *v1alpha1.BackupList:
		if list.Items = slices.Clone(p.queued); (&client.ListOptions{}).ApplyOptions(options).FieldSelector == nil {
			list.Items = append(list.Items, p.stored...)
		}
	}
	return nil
}

func (p *pool) turnOf(t testing.TB, at int) backuprun.Decision {
	t.Helper()
	observed, err := p.driver.Observe(t.Context(), p, backuprun.OfBackup(&p.queued[at]), v1alpha1.BackupRepository{})
	if err != nil {
		t.Fatal(err)
	}
	observed.Claim = backuprun.PlannedClaim(&p.queued[at], observed.Group)
	return observed.TakeTurn()
}

// round checks each queued Backup once, and returns how many may start.
func (p *pool) round(t testing.TB) int {
	t.Helper()
	p.clock.Step(5 * time.Second)
	started := 0
	for i := range p.queued {
		if p.turnOf(t, i).Start {
			started++
		}
	}
	return started
}

func BenchmarkRound(b *testing.B) {
	for _, worlds := range []int{100, 1000} {
		b.Run(strconv.Itoa(worlds), func(b *testing.B) {
			p := newPool(worlds)
			for b.Loop() {
				p.round(b)
			}
		})
	}
}

func TestRoundOverQueuedBackupsGrowsLinearly(t *testing.T) {
	allocated := func(worlds int) uint64 {
		p := newPool(worlds)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if started := p.round(t); started != 1 {
			t.Errorf("%d of %d Backups may start, want 1", started, worlds)
		}
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	if small, large := allocated(100), allocated(1000); large > 12*small {
		t.Errorf("a round allocates %d bytes for 100 worlds, and %d for 1,000", small, large)
	}
}

func TestRunLeavesTheBackOfALine(t *testing.T) {
	const last = 29
	for name, change := range map[string]func(*pool){
		"its world wakes":       func(p *pool) { p.group.Status.Worlds[last].State = v1alpha1.WorldWaking },
		"it has another Secret": func(p *pool) { p.group.Spec.Backup.Repository, p.queued = repository("other"), p.queued[last:] },
		"the others have ended": func(p *pool) { p.queued = p.queued[last:]; p.clock.Step(time.Second) },
		"the others are blocked": func(p *pool) {
			for i := range last {
				p.queued[i].Status.BlockedSince = ago(0)
			}
			p.clock.Step(time.Second)
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPool(last + 1)
			if got := p.turnOf(t, last); got.Recheck == 0 || !strings.HasPrefix(got.Message, "10 or more backups or restores are ahead in the queue") {
				t.Fatalf("got %+v, want a wait behind the head", got)
			}
			change(p)
			if got := p.turnOf(t, len(p.queued)-1); !got.Start {
				t.Errorf("got %+v, want a start", got)
			}
		})
	}
}
