// SPDX-License-Identifier: Apache-2.0

//go:build !amd64 || purego

package protocol

import "crypto/aes"

// newAssemblyCFB8 returns false, because this build has no assembly implementation.
func newAssemblyCFB8(_, _ [aes.BlockSize]byte, _ cfb8Direction) (cfb8, bool) { return nil, false }
