// SPDX-License-Identifier: Apache-2.0

// Package procstat reads the CPU time and the memory of a process on Linux.
package procstat

import (
	"fmt"
	"time"

	"github.com/prometheus/procfs"
)

// Usage is what a process has used so far.
type Usage struct {
	// CPU is the user and system time of all threads. The kernel reports it in steps of 10 ms.
	CPU time.Duration
	// Resident is the resident memory in bytes. It includes the mapped pages of the program's file.
	Resident uint64
	// PeakResident is the highest value of Resident since the process started.
	PeakResident uint64
	// Anonymous is the part of Resident that no file backs. The kernel cannot drop these pages, so
	// they decide whether a container exceeds its memory limit.
	Anonymous uint64
}

// Read returns the usage of a running process.
func Read(pid int) (Usage, error) {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return Usage{}, fmt.Errorf("finding process %d: %w", pid, err)
	}
	stat, err := process.Stat()
	if err != nil {
		return Usage{}, fmt.Errorf("reading the CPU time of process %d: %w", pid, err)
	}
	status, err := process.NewStatus()
	if err != nil {
		return Usage{}, fmt.Errorf("reading the memory of process %d: %w", pid, err)
	}
	return Usage{
		CPU:          time.Duration(stat.CPUTime() * float64(time.Second)),
		Resident:     status.VmRSS,
		PeakResident: status.VmHWM,
		Anonymous:    status.RssAnon,
	}, nil
}

// CoresSince returns the average number of cores that the process used since an earlier reading.
func (u Usage) CoresSince(earlier Usage, elapsed time.Duration) float64 {
	return (u.CPU - earlier.CPU).Seconds() / elapsed.Seconds()
}

// MiB converts bytes to mebibytes.
func MiB(bytes uint64) float64 { return float64(bytes) / (1 << 20) }
