// SPDX-License-Identifier: Apache-2.0

// Package usage measures the CPU and memory of a game's container against their limits. It reads the
// container's own cgroup through pods/exec, with the caller's permissions. The Metrics API would not do:
// many clusters lack it, and it does not report throttling.
package usage

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// Window is the time between the two samples of a measurement.
	Window = 2 * time.Second
	// timeout is generous, because a tight CPU limit also slows the shell down.
	timeout = 15 * time.Second
	// maxOutput limits the bytes that are read from the container.
	maxOutput = 64 << 10
)

// script prints the files in its arguments, and then an empty line, for each line of its input. It uses only
// shell builtins, because starting a program would count towards the game's CPU limit.
const script = `while read -r line; do
for file; do [ -r "$file" ] && while read -r line; do echo "${file##*/} $line"; done <"$file"; done
echo
done`

var errNoSample = errors.New("the container's shell exited without a measurement")

// Usage is one measurement. A limit is 0 if the container has none.
type Usage struct {
	CPUMillicores      int64 `json:"cpuMillicores"`
	CPULimitMillicores int64 `json:"cpuLimitMillicores,omitempty"`
	// ThrottledPercent is the share of the scheduler's periods in which the game used up its CPU limit.
	ThrottledPercent int64 `json:"throttledPercent"`
	// MemoryBytes is the working set, which kubectl top shows too.
	MemoryBytes      int64 `json:"memoryBytes"`
	MemoryLimitBytes int64 `json:"memoryLimitBytes,omitempty"`
}

// Measure takes at least Window. The game's image must have sh.
func Measure(ctx context.Context, run podexec.Runner, pod string) (Usage, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("the pod did not respond within %s", timeout))
	defer cancel()
	stdin, next := io.Pipe()
	output, stdout := io.Pipe()
	go func() {
		err := run.UntilDone(ctx, podexec.Process{
			Pod: pod, Container: naming.ContainerServer, Command: append([]string{"sh", "-c", script, "sh"}, files...),
			Stdin: io.MultiReader(strings.NewReader("\n"), stdin), Stdout: stdout, Stderr: io.Discard,
		})
		_, _ = stdin.Close(), stdout.CloseWithError(explain(err))
	}()
	lines := bufio.NewScanner(io.LimitReader(output, maxOutput))
	first, err := readSample(lines)
	if err != nil {
		return Usage{}, err
	}
	// If either step fails, the next read returns the cause. The end of its input ends the shell.
	_ = waiting.Sleep(ctx, clock.RealClock{}, Window)
	_, _ = io.WriteString(next, "\n")
	_ = next.Close()
	second, err := readSample(lines)
	if err != nil {
		return Usage{}, err
	}
	return between(first, second)
}

func explain(err error) error {
	// This is the text of Go's exec.ErrNotFound, which runc passes on.
	if err != nil && strings.Contains(err.Error(), "executable file not found") {
		return errors.New("the game's image has no shell; try kubectl top pod --containers")
	}
	return podexec.Explain(err)
}

func readSample(lines *bufio.Scanner) (sample, error) {
	values := values{}
	for lines.Scan() {
		if lines.Text() == "" {
			return values.sample()
		}
		values.add(lines.Text())
	}
	return sample{}, cmp.Or(lines.Err(), errNoSample)
}
