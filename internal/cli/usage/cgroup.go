// SPDX-License-Identifier: Apache-2.0

package usage

import (
	"errors"
	"math"
	"strconv"
	"strings"
)

const root = "/sys/fs/cgroup/"

// files has the names of cgroup v2 and v1, as in containerd/cgroups v3.1.3. The clock comes right before
// the CPU's counters, so that a slow connection does not distort the rate.
var files = []string{
	"/proc/uptime", root + "cpu.stat", root + "cpuacct/cpuacct.usage", root + "cpu/cpu.stat",
	root + "cpu.max", root + "cpu/cpu.cfs_quota_us", root + "cpu/cpu.cfs_period_us",
	root + "memory.current", root + "memory.max", root + "memory.stat",
	root + "memory/memory.usage_in_bytes", root + "memory/memory.limit_in_bytes", root + "memory/memory.stat",
}

// noMemoryLimit is the value above which cgroup v1 means "no limit". It and the definition of the working set
// are those of containerd v2.4.2, internal/cri/server.
const noMemoryLimit = 1 << 62

var errNoCgroup = errors.New("the container runtime does not expose the container's cgroup")

// values holds numbers by "FILE", or by "FILE KEY" for a file with one key in each line.
type values map[string]float64

func (v values) add(line string) {
	switch fields := strings.Fields(line); {
	case len(fields) == 3 && strings.HasSuffix(fields[0], ".stat"):
		v.set(fields[0]+" "+fields[1], fields[2])
	case len(fields) == 3 && fields[0] == "cpu.max":
		v.set("cpu.max quota", fields[1])
		v.set("cpu.max period", fields[2])
	case len(fields) >= 2:
		v.set(fields[0], fields[1])
	}
}

// set stores each form of "no limit" as 0.
func (v values) set(name, text string) {
	if number, err := strconv.ParseFloat(text, 64); text == "max" || number < 0 || number > noMemoryLimit {
		v[name] = 0
	} else if err == nil && !math.IsNaN(number) {
		v[name] = number
	}
}

// sample holds times in seconds, and memory in bytes.
type sample struct {
	at, cpu, quota, period, throttledPeriods float64
	memory, memoryLimit                      float64
}

// sample fails if any value is missing. The node's root cgroup, for example, has a usage but no cpu.max.
func (v values) sample() (sample, error) {
	var err error
	get := func(name string) float64 {
		value, found := v[name]
		if !found {
			err = errNoCgroup
		}
		return value
	}
	s := sample{at: get("uptime"), throttledPeriods: get("cpu.stat nr_throttled")}
	if _, isV1 := v["cpuacct.usage"]; isV1 {
		s.cpu, s.quota, s.period = get("cpuacct.usage")/1e9, get("cpu.cfs_quota_us")/1e6, get("cpu.cfs_period_us")/1e6
		s.memory, s.memoryLimit = get("memory.usage_in_bytes")-get("memory.stat total_inactive_file"), get("memory.limit_in_bytes")
	} else {
		s.cpu, s.quota, s.period = get("cpu.stat usage_usec")/1e6, get("cpu.max quota")/1e6, get("cpu.max period")/1e6
		s.memory, s.memoryLimit = get("memory.current")-get("memory.stat inactive_file"), get("memory.max")
	}
	return s, err
}

// between relates throttling to the elapsed time. The kernel's own nr_periods leaves out idle periods.
func between(first, second sample) (Usage, error) {
	elapsed := second.at - first.at
	if elapsed <= 0 || second.period <= 0 {
		return Usage{}, errNoCgroup
	}
	round := func(value float64) int64 { return int64(math.Round(max(0, value))) }
	return Usage{
		CPUMillicores: round(1000 * (second.cpu - first.cpu) / elapsed), CPULimitMillicores: round(1000 * second.quota / second.period),
		ThrottledPercent: min(100, round(100*(second.throttledPeriods-first.throttledPeriods)*second.period/elapsed)),
		MemoryBytes:      round(second.memory), MemoryLimitBytes: round(second.memoryLimit),
	}, nil
}
