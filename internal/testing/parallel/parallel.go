// SPDX-License-Identifier: Apache-2.0

// Package parallel lets a package whose tests mostly wait run more of them at once than there are cores.
package parallel

import (
	"flag"
	"strconv"
	"testing"
)

// Run runs up to n parallel tests at once, and returns the exit code. The flag -parallel overrides n.
func Run(m *testing.M, n int) int {
	if err := flag.Set("test.parallel", strconv.Itoa(n)); err != nil {
		panic(err)
	}
	return m.Run()
}
