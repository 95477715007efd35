// SPDX-License-Identifier: Apache-2.0

package backups

import "time"

// OverdueAt returns when a backup that is due at a time counts as missed. lastSuccess is that of any
// world of the group.
func OverdueAt(due, lastSuccess time.Time) time.Time {
	return overdueAt(due, lastSuccess, overdueAfter)
}
