// SPDX-License-Identifier: Apache-2.0

package simulator

import (
	"math"
	"time"
)

// queue holds the scheduled tasks in a min-heap ordered by time. The heap entries contain no
// pointers, because a run processes millions of them.
type queue struct {
	// now is the time since the start of the scenario.
	now time.Duration
	// immediate holds the tasks that were scheduled for the current time. They need no sorting.
	// taken counts the immediate tasks that have already run.
	immediate []func()
	taken     int

	heap     []heapEntry
	tasks    []func()
	free     []int32
	sequence uint64
}

// heapEntry points to a task and holds its time. Tasks with the same time run in the order in which
// they were scheduled.
type heapEntry struct {
	at    time.Duration
	order uint64
	task  int32
}

func (d *heapEntry) before(other *heapEntry) bool {
	return d.at < other.at || d.at == other.at && d.order < other.order
}

// add schedules a task. A task for a past time runs now.
func (q *queue) add(at time.Duration, task func()) {
	if at <= q.now {
		q.immediate = append(q.immediate, task)
		return
	}
	q.sequence++
	slot := int32(len(q.tasks))
	if last := len(q.free) - 1; last >= 0 {
		slot = q.free[last]
		q.free = q.free[:last]
		q.tasks[slot] = task
	} else {
		if slot == math.MaxInt32 {
			panic("too many scheduled tasks")
		}
		q.tasks = append(q.tasks, task)
	}
	q.heap = append(q.heap, heapEntry{at: at, order: q.sequence, task: slot})
	for child := len(q.heap) - 1; child > 0; {
		parent := (child - 1) / 2
		if !q.heap[child].before(&q.heap[parent]) {
			return
		}
		q.heap[child], q.heap[parent] = q.heap[parent], q.heap[child]
		child = parent
	}
}

// next removes the earliest task and advances the clock to it. If no task is due by end, it
// advances the clock to end and returns nil.
func (q *queue) next(end time.Duration) func() {
	// Heap entries for the current time were scheduled earlier, so they run first.
	if len(q.immediate) > 0 && (len(q.heap) == 0 || q.heap[0].at > q.now) {
		task := q.immediate[q.taken]
		if q.taken++; q.taken == len(q.immediate) {
			q.immediate, q.taken = q.immediate[:0], 0
		}
		return task
	}
	if len(q.heap) == 0 || q.heap[0].at > end {
		q.now = end
		return nil
	}
	first, last := q.heap[0], len(q.heap)-1
	q.heap[0] = q.heap[last]
	q.heap = q.heap[:last]
	q.siftDown()
	task := q.tasks[first.task]
	q.tasks[first.task] = nil
	q.free = append(q.free, first.task)
	q.now = first.at
	return task
}

// siftDown restores the heap order after the root was replaced.
func (q *queue) siftDown() {
	for parent := 0; ; {
		smallest := parent
		for child := 2*parent + 1; child <= 2*parent+2 && child < len(q.heap); child++ {
			if q.heap[child].before(&q.heap[smallest]) {
				smallest = child
			}
		}
		if smallest == parent {
			return
		}
		q.heap[parent], q.heap[smallest] = q.heap[smallest], q.heap[parent]
		parent = smallest
	}
}

// alarm is the time of an object's next reconcile. As in a work queue, only the earlier of two
// requested times is kept. Each reconcile schedules the next reconcile.
type alarm struct {
	at  time.Duration
	set bool
}

// setAlarm schedules callback, unless the alarm is already set for that time or earlier. The
// callback must call alarm.fire, because the alarm's time may have changed in the meantime.
func (q *queue) setAlarm(a *alarm, at time.Duration, callback func()) {
	at = max(at, q.now)
	if a.set && a.at <= at {
		return
	}
	a.at, a.set = at, true
	q.add(at, callback)
}

// fire clears the alarm and returns true if it is set for now.
func (a *alarm) fire(now time.Duration) bool {
	if !a.set || a.at != now {
		return false
	}
	a.set = false
	return true
}
