// SPDX-License-Identifier: Apache-2.0

//go:build !purego

package protocol

import (
	"runtime"
	"runtime/metrics"
	"slices"
	"sync"
)

// CFB8 encryption leaves most of a core idle, because each AES round waits for the one before. The
// streams of different players are independent, so a core encrypts four almost as fast as one. A
// server sends to all its players in the same tick, which makes their goroutines ready together.
const (
	lanes = 4
	// minBatchBytes is the shortest write for which a batch saves more than its goroutine switches cost.
	minBatchBytes = 1024
	// minRunQueue is the number of ready goroutines from which a writer lets them join its batch. Most
	// of them relay small packets, so a shorter queue only delays the writer.
	minRunQueue = 4 * lanes
)

// batch holds streams whose pending bytes are encrypted together.
type batch struct {
	streams [lanes]*assemblyCFB8
	size    int
}

// batcher combines the writes of different goroutines. It never waits for data or for a socket, so
// a slow peer cannot delay another.
type batcher struct {
	// isBusy reports whether enough goroutines wait for a processor to fill a batch.
	isBusy func() bool

	mu   sync.Mutex
	open batch // is never full
}

var sharedBatcher = batcher{isBusy: newRunQueue().isLong}

// encrypt encrypts p in place. In a busy process, it first gives the ready goroutines one turn to join
// its batch. The goroutine that fills the batch, or else the first that runs again, encrypts for all.
func (b *batcher) encrypt(x *assemblyCFB8, p []byte) {
	x.pending = p
	x.encrypted.Add(1)
	taken := b.join(x)
	if taken.size == 0 {
		if b.isBusy() {
			runtime.Gosched()
		}
		taken = b.takeIfHolds(x)
	}
	taken.encrypt()
	x.encrypted.Wait()
}

// join adds x to the open batch. It takes that batch if it is now full, and otherwise returns an empty one.
func (b *batcher) join(x *assemblyCFB8) batch {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.open.streams[b.open.size] = x
	if b.open.size++; b.open.size < lanes {
		return batch{}
	}
	return b.takeLocked()
}

// takeIfHolds takes the open batch. It returns an empty one if another goroutine has taken x.
func (b *batcher) takeIfHolds(x *assemblyCFB8) batch {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !slices.Contains(b.open.streams[:], x) {
		return batch{}
	}
	return b.takeLocked()
}

func (b *batcher) takeLocked() batch {
	taken := b.open
	b.open = batch{}
	return taken
}

// encrypt encrypts all pending bytes, and releases each stream as soon as it is finished.
func (b batch) encrypt() {
	streams := b.streams[:b.size]
	slices.SortFunc(streams, func(x, y *assemblyCFB8) int { return len(x.pending) - len(y.pending) })
	for i, shortest := range streams {
		for len(shortest.pending) > 0 {
			advance(streams[i:], min(len(shortest.pending), maxAssemblyBytes))
		}
		shortest.pending = nil
		shortest.encrypted.Done()
	}
}

// advance encrypts the next n pending bytes of each stream. Like xorPart, it is not inlined.
//
//go:noinline
func advance(streams []*assemblyCFB8, n int) {
	if len(streams) == 1 {
		streams[0].xorPart(streams[0].pending[:n])
	} else {
		// A spare lane repeats a stream, and writes the same bytes.
		var filled [lanes]*assemblyCFB8
		for i := range filled {
			filled[i] = streams[i%len(streams)]
		}
		encryptCFB8Lanes(&filled, n)
	}
	for _, x := range streams {
		x.pending = x.pending[n:]
	}
}

// encryptCFB8Lanes encrypts the first n pending bytes of each stream. n must be positive.
//
//go:noescape
func encryptCFB8Lanes(streams *[lanes]*assemblyCFB8, n int)

// runQueue reads the number of goroutines that wait for a processor, without allocating.
type runQueue struct {
	mu     sync.Mutex
	sample [1]metrics.Sample
}

func newRunQueue() *runQueue {
	return &runQueue{sample: [1]metrics.Sample{{Name: "/sched/goroutines/runnable:goroutines"}}}
}

func (q *runQueue) isLong() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	metrics.Read(q.sample[:])
	value := q.sample[0].Value
	return value.Kind() == metrics.KindUint64 && value.Uint64() >= minRunQueue
}
