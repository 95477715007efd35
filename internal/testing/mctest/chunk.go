// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"bytes"
	"compress/zlib"
	"math/rand/v2"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// ChunkSize is the size of the payload of a ChunkFrame before compression.
const ChunkSize = 20_000

// ChunkFrame returns an encoded packet with synthetic terrain, which compresses to about 28 %. The
// same seed gives the same packet.
func ChunkFrame(id int32, seed uint64) []byte {
	packet := append(protocol.AppendVarInt(nil, id), terrain(seed)...)
	body := bytes.NewBuffer(protocol.AppendVarInt(nil, int32(len(packet))))
	// Writing to memory cannot fail.
	compressor := zlib.NewWriter(body)
	_, _ = compressor.Write(packet)
	_ = compressor.Close()
	return append(protocol.AppendVarInt(nil, int32(body.Len())), body.Bytes()...)
}

// terrain returns blocks of four bits each. They form runs of random length, and a few kinds of
// block are much more common than the others. Unlike periodic data, this is slow to decompress.
func terrain(seed uint64) []byte {
	const meanRun, meanKind = 8, 2.5
	random := rand.New(rand.NewPCG(seed, 0))
	var block byte
	next := func() byte {
		if random.IntN(meanRun) == 0 {
			block = byte(min(random.ExpFloat64()*meanKind, 15))
		}
		return block
	}
	data := make([]byte, ChunkSize)
	for i := range data {
		data[i] = next()<<4 | next()
	}
	return data
}
