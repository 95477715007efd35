// SPDX-License-Identifier: Apache-2.0

//go:build !purego

package protocol

import (
	"crypto/aes"
	"crypto/fips140"
	"sync"

	"golang.org/x/sys/cpu"
)

// maxAssemblyBytes limits one call of the assembly to about 0.1 ms. The runtime cannot preempt
// assembly, so a longer call would delay other goroutines and the garbage collector.
const maxAssemblyBytes = 4096

// roundKeys is an expanded AES-128 key.
type roundKeys [11][aes.BlockSize]byte

// assemblyCFB8 uses the processor's AES instructions. No branch and no memory address depends on
// the key or on the content of the stream.
type assemblyCFB8 struct {
	keys      roundKeys
	register  [aes.BlockSize]byte
	direction cfb8Direction

	// While the stream is in a batch, pending is the rest of its data, and its writer waits for encrypted.
	pending   []byte
	encrypted sync.WaitGroup
}

// newAssemblyCFB8 returns false if the processor lacks an instruction. It also returns false in
// FIPS 140 mode, so that AES comes from Go's cryptographic module.
func newAssemblyCFB8(key, iv [aes.BlockSize]byte, direction cfb8Direction) (cfb8, bool) {
	if !cpu.X86.HasAES || !cpu.X86.HasSSSE3 || !cpu.X86.HasSSE41 || fips140.Enabled() {
		return nil, false
	}
	x := &assemblyCFB8{register: iv, direction: direction}
	expandKey(&x.keys, &key)
	return x, true
}

func (x *assemblyCFB8) xor(p []byte) {
	if x.direction == cfb8Encrypt && len(p) >= minBatchBytes && cpu.X86.HasAVX {
		sharedBatcher.encrypt(x, p)
		return
	}
	for len(p) > 0 {
		n := min(len(p), maxAssemblyBytes)
		x.xorPart(p[:n])
		p = p[n:]
	}
}

// xorPart is not inlined, because its prologue is where the runtime preempts a long xor.
//
//go:noinline
func (x *assemblyCFB8) xorPart(p []byte) {
	if x.direction == cfb8Encrypt {
		encryptCFB8(&x.keys, &x.register, p)
	} else {
		decryptCFB8(&x.keys, &x.register, p)
	}
}

//go:noescape
func expandKey(keys *roundKeys, key *[aes.BlockSize]byte)

//go:noescape
func encryptCFB8(keys *roundKeys, register *[aes.BlockSize]byte, p []byte)

//go:noescape
func decryptCFB8(keys *roundKeys, register *[aes.BlockSize]byte, p []byte)
