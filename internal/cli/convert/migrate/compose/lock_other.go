// SPDX-License-Identifier: Apache-2.0

//go:build !unix

package compose

func isLocked(string) bool { return false }
