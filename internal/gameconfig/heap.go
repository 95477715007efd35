// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// The heap's share of the container's memory limit.
const (
	initialHeapPercent = 50
	maxHeapPercent     = 75
)

// jvmOptionVariables hold JVM flags. The image passes the first two on, and the
// JVM reads the others itself.
var jvmOptionVariables = []string{"JVM_OPTS", "JVM_XX_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"}

var (
	maxHeapFlag     = regexp.MustCompile(`(^|\s)(-Xmx|-XX:Max(HeapSize|RAM|RAMPercentage|RAMFraction)=)`)
	initialHeapFlag = regexp.MustCompile(`(^|\s)(-Xms|-XX:Initial(HeapSize|RAMPercentage|RAMFraction)=)`)
)

// heapVariables size the part of the heap that the owner has not sized.
// itzg/minecraft-server 2026.8.1 takes INIT_MEMORY and MAX_MEMORY from MEMORY,
// which is 1G when unset, whatever flags it is given. An empty MEMORY makes it
// add no flag of its own (scripts/start-configuration, start-finalExec).
func heapVariables(container Container) []Variable {
	noDefault := Variable{"MEMORY", ""}
	switch {
	case container.sets("MEMORY"), container.sets("MAX_MEMORY"):
		return nil
	case container.hasJVMFlag(maxHeapFlag):
		return []Variable{noDefault}
	case container.MemoryLimit == 0:
		return nil
	}
	maximum := Variable{"MAX_MEMORY", container.heapSize(maxHeapPercent)}
	switch {
	case container.sets("INIT_MEMORY"):
		return []Variable{maximum}
	case container.hasJVMFlag(initialHeapFlag):
		return []Variable{noDefault, maximum}
	}
	return []Variable{{"INIT_MEMORY", container.heapSize(initialHeapPercent)}, maximum}
}

func (c Container) hasJVMFlag(flag *regexp.Regexp) bool {
	return slices.ContainsFunc(jvmOptionVariables, func(name string) bool { return flag.MatchString(c.Env[name].Text) })
}

// heapSize is a percentage where possible, because that gives way to an -Xmx
// that the operator cannot see. The image needs megabytes to choose among
// Aikar's flags: its arithmetic fails on a percentage (scripts/start-utils).
func (c Container) heapSize(percent int64) string {
	hidden := slices.ContainsFunc(jvmOptionVariables, func(name string) bool {
		return c.Env[name].FromSource || strings.Contains(c.Env[name].Text, "$(")
	})
	if c.sets("USE_AIKAR_FLAGS") && !hidden {
		const megabyte = 1 << 20
		return fmt.Sprintf("%dM", c.MemoryLimit/megabyte*percent/100)
	}
	return fmt.Sprintf("%d%%", percent)
}
