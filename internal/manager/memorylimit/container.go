// SPDX-License-Identifier: Apache-2.0

package memorylimit

// ForContainer returns the limit that Follow sets in a container with the given limit, in bytes.
func ForContainer(limit int64) int64 { return int64(float64(limit) * runtimeShare) }
