// SPDX-License-Identifier: Apache-2.0

//go:build linux

package procstat

import (
	"bytes"
	"math"
	"os"
	"runtime"
	"testing"
	"time"
)

func readSelf(t *testing.T) Usage {
	t.Helper()
	usage, err := Read(os.Getpid())
	if err != nil {
		t.Fatal(err)
	}
	return usage
}

func TestReadCountsMemoryInBytes(t *testing.T) {
	const size = 32 << 20
	block := bytes.Repeat([]byte{1}, size)
	got := readSelf(t)
	runtime.KeepAlive(block)
	if got.Anonymous < size/2 || got.Resident <= got.Anonymous || got.PeakResident < size/2 {
		t.Errorf("usage = %+v, want about %d anonymous bytes, and more resident bytes", got, size)
	}
}

func TestReadCountsCPUTime(t *testing.T) {
	before := readSelf(t)
	for deadline := time.Now().Add(time.Minute); readSelf(t).CPU <= before.CPU; {
		if time.Now().After(deadline) {
			t.Fatal("the CPU time of a busy process does not rise")
		}
	}
}

func TestReadFailsWithoutAProcess(t *testing.T) {
	if _, err := Read(math.MaxInt32); err == nil {
		t.Error("got no error")
	}
}

func TestCoresSince(t *testing.T) {
	if got := (Usage{CPU: 3 * time.Second}).CoresSince(Usage{CPU: time.Second}, 8*time.Second); got != 0.25 {
		t.Errorf("cores = %v, want 0.25", got)
	}
}
