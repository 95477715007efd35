// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"container/heap"
	"time"
)

// deadline is a call that the first sweep at or after a given time makes.
type deadline struct {
	at  time.Time
	run func(now time.Time)
	// position is the index in the heap plus 1. It is 0 if the deadline is not set.
	position int
}

// deadlines is a heap with the earliest deadline first. It lets a sweep skip everything that is not
// due.
type deadlines []*deadline

// set sets or moves a deadline.
func (h *deadlines) set(d *deadline, at time.Time) {
	d.at = at
	if d.position == 0 {
		heap.Push(h, d)
		return
	}
	heap.Fix(h, d.position-1)
}

func (h *deadlines) cancel(d *deadline) {
	if d.position != 0 {
		heap.Remove(h, d.position-1)
	}
}

// runDue removes and runs the deadlines that have passed. Those that they set wait for the next call.
func (h *deadlines) runDue(now time.Time) {
	var due []*deadline
	for len(*h) > 0 && !(*h)[0].at.After(now) {
		due = append(due, (*h)[0])
		heap.Pop(h)
	}
	for _, d := range due {
		d.run(now)
	}
}

// Len implements heap.Interface.
func (h *deadlines) Len() int { return len(*h) }

// Less implements heap.Interface.
func (h *deadlines) Less(i, j int) bool { return (*h)[i].at.Before((*h)[j].at) }

// Swap implements heap.Interface.
func (h *deadlines) Swap(i, j int) {
	all := *h
	all[i], all[j] = all[j], all[i]
	all[i].position, all[j].position = i+1, j+1
}

// Push implements heap.Interface.
func (h *deadlines) Push(value any) {
	if d, ok := value.(*deadline); ok {
		*h = append(*h, d)
		d.position = len(*h)
	}
}

// Pop implements heap.Interface.
func (h *deadlines) Pop() any {
	last := len(*h) - 1
	d := (*h)[last]
	(*h)[last], *h, d.position = nil, (*h)[:last], 0
	return d
}
