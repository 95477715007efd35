// SPDX-License-Identifier: Apache-2.0

package backups

import "strings"

// A Backup has no field for a warning, so the warning follows the first sentence in the message of its
// condition Succeeded. Stored Backups have this format, and only this file knows it.
const warningSeparator = ". "

// SuccessMessage returns the message of a successful Backup. saved is one sentence, and warning may be empty.
func SuccessMessage(saved, warning string) string {
	if warning == "" {
		return saved
	}
	return saved + warningSeparator + warning
}

// WarningIn returns the warning in a result of SuccessMessage, or "".
func WarningIn(message string) string {
	_, warning, _ := strings.Cut(message, warningSeparator)
	return warning
}
