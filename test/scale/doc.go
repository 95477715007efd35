// SPDX-License-Identifier: Apache-2.0

// Package scale measures the manager's binary against a real API server and a simulated fleet.
// BenchmarkScale is make bench-scale, and BenchmarkSleep is make bench-sleep. TestCounts is the short
// form of both, which checks counts and no times. docs/development/benchmarks.md describes the method.
package scale
