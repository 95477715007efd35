// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backoff"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/cron"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Sleep is the input for the worlds of a persistent group that sleep or are stopped.
type Sleep struct {
	// Awaited names the worlds that players wait for. Pods names the group's pods.
	Awaited, Pods []string
	// Titles has the title of each private world that has a valid assignment, by ordinal.
	Titles map[int]string
	// PartlyPublic is true if the group lacks spec.privateWorlds, but has assignments or claims with a
	// title below replicas. No server is then created or restarted.
	PartlyPublic bool
}

// Worlds describes the worlds of a persistent group that sleep or are stopped.
type Worlds struct {
	// Status and Sleeping are status.worlds and status.sleepingReplicas.
	Status   []v1alpha1.WorldStatus
	Sleeping *int32
	// InvalidWindow and InvalidRequest describe the first window and the first annotation that cannot be
	// read. They are empty if there is none.
	InvalidWindow, InvalidRequest string
	// NextWindow is the time at which the next window opens.
	NextWindow time.Time
	// MostFailures is the longest failure streak of a private world.
	MostFailures int
}

// readWorlds collects what decides whether each world runs.
func (p *Plan) readWorlds(in Input) ordinals.Worlds {
	group := in.Group
	worlds := ordinals.Worlds{
		Stopped: stoppedOrdinals(group), Pods: ordinalsOf(group, in.Sleep.Pods),
		Failures: p.Failures.Streak.Attempts(), Records: recordsOf(group), PartlyPublic: in.Sleep.PartlyPublic,
	}
	if !group.Sleeps() {
		return worlds
	}
	worlds.After = time.Duration(group.SleepSeconds()) * time.Second
	worlds.Awaited, worlds.Requests = ordinalsOf(group, in.Sleep.Awaited), p.Worlds.readRequests(in)
	if group.HasPrivateWorlds() {
		p.readPool(in, &worlds)
		return worlds
	}
	worlds.WindowEnd = p.Worlds.readWindows(in)
	if p.Worlds.InvalidWindow != "" {
		worlds.AllAwake = v1alpha1.AwakeInvalidSchedule
	}
	return worlds
}

// readWindows returns the time at which the open windows of spec.sleep.awake end, or zero.
func (w *Worlds) readWindows(in Input) time.Time {
	var end time.Time
	for i, spec := range in.Group.Spec.Sleep.Awake {
		schedule, err := cron.Parse(spec.Schedule, spec.TimeZone)
		if err != nil {
			w.InvalidWindow = fmt.Sprintf("spec.sleep.awake[%d].%v", i, err)
			return time.Time{}
		}
		window := cron.Window{Schedule: schedule, Length: time.Duration(spec.DurationSeconds) * time.Second}
		if start := window.OpenSince(in.Now); !start.IsZero() {
			end = model.Later(end, start.Add(window.Length))
		}
		w.NextWindow = model.Earliest(w.NextWindow, schedule.Next(in.Now))
	}
	return end
}

// readRequests returns, by ordinal, the times in the annotations that keep worlds awake. A request that
// has ended may name a world that no longer exists.
func (w *Worlds) readRequests(in Input) map[int]time.Time {
	requests := map[int]time.Time{}
	for _, key := range slices.Backward(slices.Sorted(maps.Keys(in.Group.Annotations))) {
		name, isRequest := strings.CutPrefix(key, v1alpha1.AnnotationAwakePrefix)
		if !isRequest {
			continue
		}
		until, err := time.Parse(time.RFC3339, in.Group.Annotations[key])
		switch ordinal, exists := ordinalOf(in.Group, name); {
		case err != nil:
			w.InvalidRequest = "the " + key + " annotation is ignored, because its value is not a time such as 2030-01-31T18:00:00Z"
		case exists:
			requests[ordinal] = until.Truncate(time.Second)
		case until.After(in.Now):
			w.InvalidRequest = "the " + key + " annotation is ignored, because the group has no world with that name"
		}
	}
	return requests
}

// addWorlds adds the steps for the worlds to the plan.
func (p *Plan) addWorlds(in Input, worlds *ordinals.WorldPlan) {
	p.Retire, p.Unretire = append(p.Retire, worlds.Retire...), append(p.Unretire, worlds.Unretire...)
	p.Remove = append(p.Remove, worlds.Remove...)
	p.Recheck = model.Earliest(p.Recheck, p.Worlds.NextWindow)
	asleep := int32(0)
	for i := range worlds.Records {
		p.Worlds.Status = append(p.Worlds.Status, worldStatus(&worlds.Records[i]))
		if i < len(in.ClaimStates) {
			p.Worlds.Status[i].Claim = in.ClaimStates[i]
		}
		if worlds.Records[i].State == v1alpha1.WorldAsleep {
			asleep++
		}
	}
	if !in.Group.Sleeps() {
		return
	}
	p.Worlds.Sleeping = &asleep
	if in.Group.HasPrivateWorlds() {
		// The group serves the other players, whatever becomes of one world.
		p.Floor = 0
	}
	if len(p.Create) > 0 {
		p.CreateNote = "each world that must be awake needs a server"
	}
}

// resetRuleOf returns the rule that ends the failure streak of a persistent group, and the ordinals that
// the rule waits for.
func resetRuleOf(in Input) (backoff.ResetRule, []int) {
	stopped, failed := stoppedOrdinals(in.Group), map[int]bool{}
	for i := range in.Servers {
		if !in.Servers[i].FailedAt.IsZero() {
			failed[in.Servers[i].Ordinal] = true
		}
	}
	records := in.Group.Status.Worlds
	var required []int
	for ordinal := range int(ptr.Deref(in.Group.Spec.Replicas, 0)) {
		hasFailed := failed[ordinal] || (ordinal < len(records) && records[ordinal].FailedAt != nil)
		if !stopped[ordinal] && (hasFailed || !in.Group.Sleeps()) {
			required = append(required, ordinal)
		}
	}
	if in.Group.Sleeps() {
		return backoff.AllFailedReady, required
	}
	return backoff.AllRequiredReady, required
}

func stoppedOrdinals(group *v1alpha1.ServerGroup) map[int]bool {
	stopped := make(map[int]bool, len(group.Spec.StoppedOrdinals))
	for _, ordinal := range group.Spec.StoppedOrdinals {
		stopped[int(ordinal)] = true
	}
	return stopped
}

// ordinalOf returns the ordinal of a Server's name, and whether it is one of the group's worlds.
func ordinalOf(group *v1alpha1.ServerGroup, name string) (int, bool) {
	ordinal, err := strconv.ParseInt(strings.TrimPrefix(name, group.Name+"-"), 10, 32)
	inRange := err == nil && ordinal >= 0 && int32(ordinal) < ptr.Deref(group.Spec.Replicas, 0)
	return int(ordinal), inRange && naming.PersistentServerName(group.Name, int32(ordinal)) == name
}

func ordinalsOf(group *v1alpha1.ServerGroup, names []string) map[int]bool {
	found := make(map[int]bool, len(names))
	for _, name := range names {
		if ordinal, ok := ordinalOf(group, name); ok {
			found[ordinal] = true
		}
	}
	return found
}

// recordsOf reads status.worlds. worldStatus writes its entries.
func recordsOf(group *v1alpha1.ServerGroup) []ordinals.World {
	records := make([]ordinals.World, 0, len(group.Status.Worlds))
	for ordinal, world := range group.Status.Worlds {
		records = append(records, ordinals.World{
			Ordinal: ordinal, State: world.State, Reason: world.Reason, Delay: world.Delay,
			AwakeUntil: model.FromAPITime(world.AwakeUntil), StoppedAt: model.FromAPITime(world.StoppedAt),
			FailedAt: model.FromAPITime(world.FailedAt), LastStart: time.Duration(world.LastStartSeconds) * time.Second,
			Title: world.Title, Failures: int(world.Failures), WaitingSince: model.FromAPITime(world.WaitingSince),
			DiskUsed: world.DiskUsedPercent, Outages: int(world.OutageAttempts),
		})
	}
	return records
}

func worldStatus(record *ordinals.World) v1alpha1.WorldStatus {
	return v1alpha1.WorldStatus{
		Ordinal: new(int32(record.Ordinal)), State: record.State, Reason: record.Reason, Delay: record.Delay,
		AwakeUntil: model.ToAPITime(record.AwakeUntil), StoppedAt: model.ToAPITime(record.StoppedAt),
		FailedAt: model.ToAPITime(record.FailedAt), LastStartSeconds: int32(record.LastStart / time.Second),
		Title: record.Title, Failures: int32(record.Failures), WaitingSince: model.ToAPITime(record.WaitingSince),
		DiskUsedPercent: record.DiskUsed, OutageAttempts: int32(record.Outages),
	}
}
