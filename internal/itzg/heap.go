// SPDX-License-Identifier: Apache-2.0

package itzg

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	// The initial and maximum heap size, as percentages of the container's memory limit.
	initialHeapPercent = 50
	maxHeapPercent     = 75
	// smallHeap is the initial size beside flags that cannot be read. Java refuses an -Xms above their -Xmx.
	smallHeap = "128M"
)

// flagVariables hold JVM flags, and a later one wins. The JVM reads the first two itself. The image puts
// the flags for its memory variables before the last (scripts/start-finalExec).
var flagVariables = []string{"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "JVM_XX_OPTS", "JVM_OPTS"}

var (
	maxHeapFlag     = regexp.MustCompile(`(^|\s)(-Xmx|-XX:Max(HeapSize|RAM|RAMPercentage|RAMFraction)=)`)
	initialHeapFlag = regexp.MustCompile(`(^|\s)(-Xms|-XX:Initial(HeapSize|RAMPercentage|RAMFraction)=)`)
	lastMaxHeapSize = regexp.MustCompile(`(?s).*(?:^|\s)(?:-Xmx|-XX:MaxHeapSize=)(\S+)`)
	heapSize        = regexp.MustCompile(`^(\d+(?:\.\d+)?)([KMGT%]?)$`)
)

// DecidesHeap reports whether a variable can set the size of the heap.
func DecidesHeap(name string) bool {
	return name == "MEMORY" || name == "INIT_MEMORY" || name == "MAX_MEMORY" || slices.Contains(flagVariables, name)
}

// HeapVariables returns variables for the heap limits that the user has not set. INIT_MEMORY and
// MAX_MEMORY default to MEMORY, and MEMORY defaults to 1G, regardless of any JVM flags. If MEMORY is
// empty, the image adds no default flag (scripts/start-configuration, start-finalExec).
func (c Container) HeapVariables() []Variable {
	noDefault := Variable{"MEMORY", ""}
	switch {
	case c.Env.Has("MEMORY"), c.Env.Has("MAX_MEMORY"):
		return nil
	case c.hasFlag(maxHeapFlag):
		return []Variable{noDefault}
	case c.MemoryLimit == 0:
		return nil
	}
	initial, maximum := c.heapSizes()
	switch {
	case c.Env.Has("INIT_MEMORY"):
		return []Variable{{"MAX_MEMORY", maximum}}
	case c.hasFlag(initialHeapFlag):
		return []Variable{noDefault, {"MAX_MEMORY", maximum}}
	}
	return []Variable{{"INIT_MEMORY", initial}, {"MAX_MEMORY", maximum}}
}

// heapSizes returns the initial and the maximum size. It prefers percentages, because a user's -Xmx then
// wins from any source. The image's Java 8u312 refuses a whole percentage. With cgroup v2, it takes any
// other of the node's memory, as Java 11 does before 11.0.16 (JDK-8230305). The image's arithmetic for
// Aikar's flags and for a server pack fails on a percentage too (scripts/start-utils).
func (c Container) heapSizes() (string, string) {
	switch {
	case c.sizesAikarsFlags(), !c.hidesFlags() && (c.hasOldJava() || c.runsPackScript()):
		return c.megabytes(initialHeapPercent), c.megabytes(maxHeapPercent)
	case c.hasOldJava():
		return smallHeap, c.megabytes(maxHeapPercent)
	}
	return fmt.Sprintf("%d%%", initialHeapPercent), fmt.Sprintf("%d%%", maxHeapPercent)
}

func (c Container) megabytes(percent int64) string {
	return fmt.Sprintf("%dM", (c.MemoryLimit>>20)*percent/100)
}

func (c Container) hasFlag(flag *regexp.Regexp) bool {
	return slices.ContainsFunc(flagVariables, func(name string) bool { return flag.MatchString(c.Env[name].Text) })
}

func (c Container) hidesFlags() bool { return c.HasEnvFrom || c.Env.hides(flagVariables...) }

func (c Container) sizesAikarsFlags() bool {
	return c.Env.Has("USE_AIKAR_FLAGS") && !c.Env.hides(flagVariables...)
}

func (c Container) runsPackScript() bool {
	const script = "USE_MODPACK_START_SCRIPT"
	return c.Env.Type() == serverPack && (!c.Env.hasValue(script) || IsTrue(c.Env[script].Text))
}

// ShadowedByHeap returns the variables that would have no effect in envFrom, because of HeapVariables.
func (c Container) ShadowedByHeap() []string {
	var names []string
	for _, variable := range c.HeapVariables() {
		names = append(names, "MEMORY", variable.Name)
		if variable.Name == "MAX_MEMORY" && c.sizesAikarsFlags() {
			names = append(names, flagVariables...)
		}
	}
	return names
}

// HeapProblem returns sentences about a heap of the user that leaves no room below the memory limit, or "".
func (c Container) HeapProblem() string {
	variable, size := c.ownMaxHeap()
	if c.MemoryLimit == 0 || c.bytesOf(size) < c.MemoryLimit {
		return ""
	}
	return fmt.Sprintf("%s in spec.env allows a heap of %s, and the memory limit is %dMi, so the game is killed when its heap fills. Lower the "+
		"heap to %s, or raise spec.resources.limits.memory.", variable, size, c.MemoryLimit>>20, c.megabytes(maxHeapPercent))
}

// MaxHeapBytes returns the maximum heap that the user's variables give, or 0 if they do not settle it.
func (c Container) MaxHeapBytes() int64 {
	variable, size := c.ownMaxHeap()
	if variable == "" && !c.Env.Has("MEMORY") {
		size = "1G"
	}
	return c.bytesOf(size)
}

// bytesOf returns 0 for a text that is no size.
func (c Container) bytesOf(size string) int64 {
	match := heapSize.FindStringSubmatch(strings.ToUpper(size))
	if match == nil {
		return 0
	}
	unit := map[string]float64{"": 1, "K": 1 << 10, "M": 1 << 20, "G": 1 << 30, "T": 1 << 40, "%": float64(c.MemoryLimit) / 100}[match[2]]
	number, _ := strconv.ParseFloat(match[1], 64)
	return int64(min(math.Round(number*unit), 1<<60))
}

// ownMaxHeap returns the variable that decides the maximum, among those that can be read, and its size.
func (c Container) ownMaxHeap() (string, string) {
	for _, name := range []string{"JVM_OPTS", "MAX_MEMORY", "MEMORY", "JVM_XX_OPTS", "JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS"} {
		if !slices.Contains(flagVariables, name) && c.Env.hasValue(name) {
			return name, c.Env[name].Text
		}
		if match := lastMaxHeapSize.FindStringSubmatch(c.Env[name].Text); match != nil {
			return name, match[1]
		}
	}
	return "", ""
}
