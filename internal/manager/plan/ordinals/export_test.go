// SPDX-License-Identifier: Apache-2.0

package ordinals

// The size of the table of stops.
const (
	CauseCount    = causeCount
	ObstacleCount = len(checks)
)

// HasRow reports whether the table of stops knows a cause.
func HasRow(why Cause) bool {
	_, found := waitsFor[why]
	return found
}

// ObstaclesOf returns the positions of the checks that apply to the first server.
func ObstaclesOf(in Input) []int {
	var found []int
	for i, check := range checks {
		if check.find(&in, &in.Servers[0]) != "" {
			found = append(found, i)
		}
	}
	return found
}
