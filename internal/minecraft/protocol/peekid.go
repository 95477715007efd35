// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bytes"
	"encoding/binary"
	"math/bits"
)

// peekID returns the packet ID at the start of a zlib stream (RFC 1950 and 1951). It decodes only
// the first symbol, which costs much less than the tables that an inflater builds. It returns false
// unless that symbol is in a Huffman block and is a whole ID, from 0 to 127. It does not validate
// the stream.
func peekID(compressed []byte) (int32, bool) {
	if len(compressed) < 2 {
		return 0, false
	}
	// The header must select deflate, a window of at most 32 KiB, and no dictionary.
	if header := binary.BigEndian.Uint16(compressed); header&0x8f20 != 0x0800 || header%31 != 0 {
		return 0, false
	}
	r := bitReader{data: compressed[2:]}
	symbol := noSymbol
	switch blockType := r.read(3) >> 1; blockType {
	case fixedBlock:
		// The literals from 0 to 143 have the 8-bit codes from 0x30 upwards.
		symbol = int(bits.Reverse8(uint8(r.read(8)))) - 0x30
	case dynamicBlock:
		symbol = r.firstDynamicSymbol()
	}
	return int32(symbol), symbol >= 0 && symbol < 0x80 && r.position <= 8*uint(len(r.data))
}

const (
	fixedBlock   = 1
	dynamicBlock = 2
	noSymbol     = -1
)

// bitReader reads bits, starting with the lowest bit of each byte. After the end it reads zeros.
type bitReader struct {
	data     []byte
	position uint // in bits
}

// peek returns the next n bits, at most 9.
func (r *bitReader) peek(n uint) int {
	word, i := 0, r.position/8
	if i+1 < uint(len(r.data)) {
		word = int(r.data[i]) | int(r.data[i+1])<<8
	} else if i < uint(len(r.data)) {
		word = int(r.data[i])
	}
	return word >> (r.position % 8) & (1<<n - 1)
}

func (r *bitReader) read(n uint) int {
	v := r.peek(n)
	r.position += n
	return v
}

// firstDynamicSymbol reads the code lengths of a block (RFC 1951, 3.2.7) and its first symbol.
func (r *bitReader) firstDynamicSymbol() int {
	literals := r.read(5) + 257
	distances := r.read(5) + 1
	table := r.readLengthTable()
	var buffer [288 + 32]byte
	lengths := buffer[:literals+distances]
	for i := 0; i < len(lengths); {
		entry := table[r.peek(7)]
		r.position += uint(entry.bits)
		switch entry.symbol {
		case 16: // repeats the previous length
			end := i + 3 + r.read(2)
			if i == 0 || end > len(lengths) {
				return noSymbol
			}
			for ; i < end; i++ {
				lengths[i] = lengths[i-1]
			}
		case 17: // a short run of zeros
			i += 3 + r.read(3)
		case 18: // a long run of zeros
			i += 11 + r.read(7)
		default:
			lengths[i] = entry.symbol
			i++
		}
	}
	return r.readSymbol(lengths[:literals])
}

// lengthTable decodes the code in which code lengths are written. The index is the next 7 bits.
type lengthTable [1 << 7]struct{ symbol, bits uint8 }

func (r *bitReader) readLengthTable() lengthTable {
	order := [...]uint8{16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15}
	var lengths [len(order)]uint8
	for _, symbol := range order[:r.read(4)+4] {
		lengths[symbol] = uint8(r.read(3))
	}
	var table lengthTable
	var code uint8 // the next free code, in the highest bits
	for length := uint8(1); length <= 7; length++ {
		for symbol := range lengths {
			if lengths[symbol] != length {
				continue
			}
			for i := int(bits.Reverse8(code)); i < len(table); i += 1 << length {
				table[i].symbol, table[i].bits = uint8(symbol), length
			}
			code += 1 << (8 - length)
		}
	}
	return table
}

// readSymbol decodes one symbol without a table. Codes are assigned in order of length, and then of
// symbol (RFC 1951, 3.2.2).
func (r *bitReader) readSymbol(lengths []byte) int {
	rank := 0 // of the bits so far, among the codes of that length
	for length := byte(1); length <= 15; length++ {
		rank = rank<<1 | r.read(1)
		if count := bytes.Count(lengths, []byte{length}); rank >= count {
			rank -= count
			continue
		}
		symbol := noSymbol
		for range rank + 1 {
			symbol += 1 + bytes.IndexByte(lengths[symbol+1:], length)
		}
		return symbol
	}
	return noSymbol
}
