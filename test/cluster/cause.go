// SPDX-License-Identifier: Apache-2.0

package main

import (
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
)

// errorLine matches an error in the log of any component, or of a node's init process.
var errorLine = regexp.MustCompile(strings.Join([]string{
	`^[EF]\d{4} `,                   // Kubernetes
	`level=(error|fatal)`,           // containerd
	`"level":"(error|fatal|panic)"`, // etcd
	`^\S+ \S+ [CE] \| `,             // etcd 3.4
	`^(Error|error|panic|fatal error|flag provided but not defined|containerd|ctr|cluster): `,
}, "|"))

// causeInLog returns the text in a log that most likely explains why its program exited.
func causeInLog(file string) string {
	lines := readTail(file)
	if line := lastError(lines); line != "" {
		return line
	}
	if len(lines) == 0 {
		return "its log is empty"
	}
	return strings.Join(lines[max(0, len(lines)-3):], "\n  ")
}

// lastError returns the last line that is an error, or "". A usage text or a stack trace may follow
// that line.
func lastError(lines []string) string {
	for _, line := range slices.Backward(lines) {
		if errorLine.MatchString(line) {
			return line
		}
	}
	return ""
}

// readTail returns the lines in the last 256 KiB of a file, or nil if it cannot be read.
func readTail(file string) []string {
	const size = 256 << 10
	f, err := os.Open(file)
	if err != nil {
		return nil
	}
	defer func() { _ = f.Close() }()
	// Seek fails for a shorter file, which is then read from its start.
	_, _ = f.Seek(-size, io.SeekEnd)
	content, err := io.ReadAll(f)
	if err != nil {
		return nil
	}
	return strings.FieldsFunc(string(content), func(r rune) bool { return r == '\n' })
}
