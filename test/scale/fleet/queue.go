// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"fmt"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// Enqueue lets new players wait in the queue of a group, at each proxy in turn.
func (f *Fleet) Enqueue(group string, players int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for range players {
		id, through := uuid.New(), f.proxies[f.enqueued%len(f.proxies)]
		f.enqueued++
		through.queued = append(through.queued, &agentv1alpha1.RosterEntry{
			Player: &agentv1alpha1.Player{Uuid: id[:], Name: fmt.Sprintf("Queued_%06d", f.enqueued)},
			Queue:  &agentv1alpha1.QueueEntry{Id: uint64(f.enqueued), Group: group},
		})
		through.changed.requestReport()
	}
}

// Dequeue lets the player who has waited longest leave, which changes every position.
func (f *Fleet) Dequeue() {
	f.mu.Lock()
	defer f.mu.Unlock()
	through := f.proxies[f.dequeued%len(f.proxies)]
	f.dequeued++
	through.queued = through.queued[1:]
	through.changed.requestReport()
}

// confirmNumbers reports the numbers that the manager has given to new entries. The caller holds the lock.
func (p *proxy) confirmNumbers(queues *agentv1alpha1.Queues) {
	for _, queue := range queues.GetQueues() {
		for _, place := range queue.GetPlaces() {
			if place.GetNumber() == 0 || len(p.queued) == 0 || place.GetId() < p.queued[0].GetQueue().GetId() {
				continue
			}
			at := int(place.GetId()-p.queued[0].GetQueue().GetId()) / len(p.fleet.proxies)
			p.queued[at] = &agentv1alpha1.RosterEntry{
				Player: p.queued[at].GetPlayer(), Queue: &agentv1alpha1.QueueEntry{Id: place.GetId(), Group: queue.GetGroup(), Number: place.GetNumber()},
			}
			p.changed.requestReport()
		}
	}
}

// countNumbered needs the lock.
func (f *Fleet) countNumbered() int {
	count := 0
	for _, p := range f.proxies {
		for _, entry := range p.queued {
			if entry.GetQueue().GetNumber() != 0 {
				count++
			}
		}
	}
	return count
}
