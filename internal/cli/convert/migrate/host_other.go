// SPDX-License-Identifier: Apache-2.0

//go:build !unix

package migrate

func freeBytes(string) (int64, bool) { return 0, false }
