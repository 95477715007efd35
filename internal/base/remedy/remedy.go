// SPDX-License-Identifier: Apache-2.0

// Package remedy keeps the cause of an error apart from its remedy, so that a caller who knows more can
// give another remedy.
package remedy

import "strings"

// Error is a failure with advice for the owner.
type Error struct {
	Cause, Remedy string
}

// Error joins both parts, as two sentences or as two clauses.
func (e Error) Error() string {
	if strings.HasSuffix(e.Cause, ".") {
		return e.Cause + " " + e.Remedy
	}
	return e.Cause + "; " + e.Remedy
}
