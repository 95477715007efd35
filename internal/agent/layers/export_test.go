// SPDX-License-Identifier: Apache-2.0

package layers

import "testing"

// LimitRecordedFiles lowers the size of a record for one test.
func LimitRecordedFiles(t *testing.T, files int) {
	t.Helper()
	before := maxRecordedFiles
	maxRecordedFiles = files
	t.Cleanup(func() { maxRecordedFiles = before })
}
