// SPDX-License-Identifier: Apache-2.0

//go:build !unix

package migrate

// Free space and locks are not checked on Windows.

func freeBytes(string) (int64, bool) { return 0, false }

func isLocked(string) bool { return false }
